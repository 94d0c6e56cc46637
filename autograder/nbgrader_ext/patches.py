"""Fixes to nbgrader that its configuration can't express. They replace names inside nbgrader and nowhere else.

None of these names is a public API. `pyproject.toml` therefore caps nbgrader's version, `replace` rejects a name that
no longer exists, and `tests/grading/nbgrader_ext/test_nbgrader_internals.py` tests our assumptions.
"""

import fnmatch
import html
import logging
import os
from collections.abc import Callable
from functools import cache, wraps
from pathlib import Path
from typing import Any

import nbgrader.apps
from nbconvert.preprocessors import ExecutePreprocessor
from nbconvert.writers import FilesWriter
from nbgrader.api import Comment, Grade
from nbgrader.converters import Autograde, GenerateAssignment, base
from nbgrader.exchange.abc import ExchangeReleaseFeedback
from nbgrader.server_extensions.formgrader import base as formgrader_base
from nbgrader.server_extensions.formgrader.apihandlers import (
    AssignmentHandler,
    CommentHandler,
    GradeHandler,
    StudentHandler,
)
from nbgrader.server_extensions.formgrader.formgrader import FormgradeExtension
from nbgrader.validator import Validator
from traitlets import import_item

from autograder.logs import escape_record
from autograder.nbgrader_ext import (
    formgrader,
    formgrader_scores,
    literal_paths,
    release_step,
    score_audit,
    settings,
    source_hooks,
    stale_edits,
    taking_turns,
)
from autograder.submissions import files as submission_files
from autograder.submissions import sanitize
from faultlab.atomic import atomic_write
from faultlab.authoring import markers
from faultlab.i18n import N_, _, speaking

STAFF_COMMANDS = (
    *("GenerateAssignment", "ReleaseAssignment", "Collect", "Autograde", "GenerateFeedback", "ReleaseFeedback"),
    *("DbStudentAdd", "DbStudentImport", "DbStudentRemove", "DbAssignmentAdd", "DbAssignmentImport"),
    *("DbAssignmentRemove", "Export"),
)


@cache  # once per process
def apply() -> None:
    literal_paths.take_names_literally()
    markers.extend_nbgrader()
    replace(base, "find_all_files", supporting_files)
    replace(base, "FilesWriter", AtomicFilesWriter)
    # Each of nbgrader's commands logs under its class name, and its Python API logs under "traitlets".
    for name in ("traitlets", *(app for app in dir(nbgrader.apps) if app.endswith("App"))):
        logging.getLogger(name).addFilter(escape_record)
    replace(Autograde, "start", _only_in_sandbox(Autograde.start))
    replace(GenerateAssignment, "start", source_hooks.around_generating(GenerateAssignment.start))
    api = nbgrader.apps.NbGraderAPI
    replace(api, "get_assignments", source_hooks.before_listing(api.get_assignments))
    for name in ("autograde", "collect", "generate_assignment", "generate_feedback", "release_feedback"):
        replace(api, name, taking_turns.button(getattr(api, name)))
    for app in (getattr(nbgrader.apps, f"{name}App") for name in STAFF_COMMANDS):
        replace(app, "start", taking_turns.command(app.start))
    replace(ExchangeReleaseFeedback, "start", release_step.rendering_first(ExchangeReleaseFeedback.start))
    replace(formgrader_base, "NbGraderAPI", formgrader_scores.PenalizedAPI)
    put_grade = score_audit.recording(GradeHandler.put)
    replace(GradeHandler, "put", stale_edits.rejecting_stale(put_grade, Grade, "manual_score", "extra_credit"))
    replace(CommentHandler, "put", stale_edits.rejecting_stale(CommentHandler.put, Comment, "manual_comment"))
    for handler in (GradeHandler, CommentHandler):
        replace(handler, "put", taking_turns.edit(handler.put, is_mark=True))
    for handler in (AssignmentHandler, StudentHandler):
        replace(handler, "put", taking_turns.edit(handler.put))
    replace(Validator, "validate", _reporting_duplicates(Validator.validate))
    replace(FormgradeExtension, "init_tornado_settings", formgrader.escaping(FormgradeExtension.init_tornado_settings))


def replace(owner: Any, name: str, value: Any) -> None:
    """Like `setattr`, but raises AttributeError if nbgrader has renamed the attribute, rather than having no effect."""
    getattr(owner, name)
    setattr(owner, name, value)


def supporting_files(path: str, exclude: list[str] | None = None) -> list[str]:
    """Return the files that nbgrader copies along with a notebook, leaving out virtual environments."""

    def is_wanted(name: str) -> bool:
        return not any(fnmatch.fnmatchcase(name, pattern) for pattern in exclude or ())

    paths: list[str] = []
    for parent, folders, filenames in os.walk(path):
        if parent != path and submission_files.is_environment(os.path.basename(parent), [*folders, *filenames]):
            folders.clear()
            continue
        folders[:] = filter(is_wanted, folders)  # in place, so that `os.walk` skips the others
        paths += [os.path.join(parent, name) for name in filenames if is_wanted(name)]
    return list(filter(os.path.isfile, paths))


class AtomicFilesWriter(FilesWriter):
    def write(self, output: str, resources: dict[str, Any], notebook_name: str = "", **options: Any) -> Any:
        # Only a course's own preprocessors extract files, and the base class knows where those go.
        if resources.get("outputs") or resources.get("attachments") or self.files:
            return super().write(output, resources, notebook_name, **options)
        path = Path(self.build_directory, notebook_name + resources["output_extension"])
        path.parent.mkdir(parents=True, exist_ok=True)
        atomic_write(path, output)
        return path


def _only_in_sandbox(start: Callable[[Any], None]) -> Callable[[Any], None]:
    """Grade a Faultlab course only with our configuration, and never with nbgrader's own executor."""

    @wraps(start)
    def check_and_start(self: Any) -> None:
        if message := _reason_not_to_grade(self):
            self.log.error("%s", message)
            raise base.NbGraderException(message)
        return start(self)

    return check_and_start


def _reason_not_to_grade(autograde: Any) -> str:
    if not autograde.config.get("Faultlab", {}).get("active"):
        text = N_(
            "Nothing was graded because nbgrader didn't load Faultlab's configuration, which sets up the sandbox. "
            "Reinstall Faultlab, then restart JupyterLab."
        )
        return _(text) if settings.is_course(Path(autograde.coursedir.root)) else ""
    for step in [*getattr(autograde, "sanitize_preprocessors", ()), *getattr(autograde, "autograde_preprocessors", ())]:
        # A preprocessor can be configured as an import path, a class, or an instance.
        preprocessor = import_item(step) if isinstance(step, str) else step
        step_class = preprocessor if isinstance(preprocessor, type) else type(preprocessor)
        if issubclass(step_class, ExecutePreprocessor):
            text = N_(
                "Nothing was graded because {name} would run submissions outside the sandbox. Remove it from the "
                "Autograde preprocessors in your nbgrader configuration."
            )
            return _(text, name=step_class.__name__)
    return ""


def _reporting_duplicates(validate: Callable[[Any, str], Any]) -> Callable[[Any, str], Any]:
    """Make Validate report which cell is a duplicate. nbgrader fails with a traceback about corrupted metadata."""

    @wraps(validate)
    def validate_or_report(self: Any, filename: str) -> Any:
        try:
            notebook = sanitize.read(Path(filename).read_bytes())
        except sanitize.Ungradable:
            return validate(self, filename)
        text = N_("Cell {n} is a copy of cell {first} (`{id}`). Merge them or delete one, then validate again.")
        first_cell_by_id: dict[str | None, int] = {}
        failures = []
        with speaking(sanitize.language_of(notebook)):
            for cell in sanitize.cells_in(notebook):
                original = first_cell_by_id.setdefault(cell.claim, cell.number)
                if cell.claim and original != cell.number:
                    error = _(text, n=cell.number, first=original, id=cell.claim)
                    failures.append({"source": cell.source.strip(), "error": html.escape(error), "raw_error": error})
        return {"failed": failures} if failures else validate(self, filename)

    return validate_or_report
