"""Runs nbgrader's steps in this process, with its output sent to a log file and each failure reduced to one line.

nbgrader takes seconds to import, so each function imports what it needs when it's called.
"""

import logging
import os
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any

from autograder import errors
from autograder.logs import LogFile


class StepError(Exception):
    """An nbgrader step failed. The message gives the cause in one line."""


def open_api(load_config: Callable[[], Any], log: Path) -> Any:
    """Patch nbgrader and return an `NbGraderAPI` that logs to `log`."""
    log.parent.mkdir(parents=True, exist_ok=True)
    _log_to_file(log)
    import nbgrader.api
    from nbgrader.apps import NbGraderAPI
    from sqlalchemy.exc import SAWarning

    from autograder.nbgrader_ext import copying, database, patches, settings

    patches.apply()
    database.share_engines()
    # nbgrader's own queries cause these warnings, so our users can't act on them.
    warnings.filterwarnings("ignore", category=SAWarning)
    patches.replace(nbgrader.api, "get_alembic_version", copying.newest_schema)
    config = load_config()  # last, so that a course's own nbgrader_config.py sees the patched nbgrader
    settings.prepare(config)
    return NbGraderAPI(config=config)


def run(
    api: Any, step_class: Callable[..., Any], assignment: str, student: str, gradebook: Path, **settings: Any
) -> Any:
    """Run a converter or an exchange step and return it. `student` can be "*" for everyone.

    Raises StepError if the step fails. `gradebook` is the name to use for the database in that message."""
    from nbgrader.converters.base import NbGraderException
    from nbgrader.exchange import ExchangeError

    options = {"coursedir": api.coursedir, "parent": api}
    is_converter = getattr(step_class, "__module__", "").split(".")[:2] == ["nbgrader", "converters"]
    if not is_converter:
        options["authenticator"] = api.authenticator
    # A step reads its assignment and student from the shared `CourseDirectory`.
    coursedir = api.coursedir
    previous_ids = coursedir.assignment_id, coursedir.student_id
    coursedir.assignment_id, coursedir.student_id = assignment, student
    first_error = _FirstError(logging.ERROR)
    api.log.addHandler(first_error)
    try:
        step = step_class(**options)
        for name, value in settings.items():
            setattr(step, name, value)
        step.start()
        return step
    except (NbGraderException, ExchangeError) as error:
        # These exceptions only say that something failed. The cause is in what nbgrader logged first.
        raise StepError(errors.of_text(first_error.message or str(error), gradebook)) from error
    except Exception as error:
        api.log.exception("%s", step_class.__name__)
        raise StepError(errors.of(error, gradebook)) from error
    finally:
        api.log.removeHandler(first_error)
        coursedir.assignment_id, coursedir.student_id = previous_ids


class _FirstError(logging.Handler):
    """Keeps the first logged message that isn't one of nbgrader's generic summaries."""

    message = ""

    def emit(self, record: logging.LogRecord) -> None:
        text = record.getMessage().strip()
        if not self.message and not text.startswith(("There was an error processing", "Please see the")):
            self.message = text


def _log_to_file(path: Path) -> None:
    log = logging.getLogger("traitlets")
    log.handlers = []
    log.propagate = False
    file_or_folder = path if path.exists() else path.parent
    if not os.access(file_or_folder, os.W_OK):
        return
    handler = LogFile(path, encoding="utf-8", delay=True, errors="backslashreplace")
    handler.setFormatter(logging.Formatter("%(asctime)s %(levelname)s %(message)s"))
    log.addHandler(handler)
    # The gradebook writes full tracebacks to Tornado's logger.
    gradebook_log = logging.getLogger("tornado.application")
    gradebook_log.handlers = [handler]
    gradebook_log.propagate = False
