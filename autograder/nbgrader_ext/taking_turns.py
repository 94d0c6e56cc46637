"""Makes nbgrader's own commands and Formgrader's buttons take the grading lock, as `faultlab` commands do.

An edit in Formgrader doesn't need it, because that's one transaction, so it only updates the spare copy.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack, nullcontext
from functools import wraps
from pathlib import Path
from typing import Any

from traitlets import import_item

from autograder.grades.enrollment import EnrollmentError
from autograder.nbgrader_ext.spare import Spare
from faultlab.i18n import _
from faultlab.workspace import layout

# Formgrader works on the Jupyter server's event loop, so the whole server stalls while it waits.
BUTTON_TIMEOUT_S = 15.0


def _is_ours(owner: Any) -> bool:
    return bool(owner.config.get("Faultlab", {}).get("active"))


def _refusals() -> tuple[type[Exception], ...]:
    return import_item("autograder.workflow.course.CourseError"), EnrollmentError, layout.LayoutError


def _lock(owner: Any, timeout_s: float | None) -> AbstractContextManager[None]:
    if not _is_ours(owner):
        return nullcontext()
    # A top-level import of `workflow` would be circular.
    course = import_item("autograder.workflow.course.Course")(Path(owner.coursedir.root))
    locking = import_item("autograder.workflow.locking")
    if course.role == "student":
        return nullcontext()
    if timeout_s is None:
        return locking.lock(course, locking.announce_wait)
    return locking.lock_within(course, timeout_s)


def command(start: Callable[[Any], None]) -> Callable[[Any], None]:
    """Wrap the `start` method of an nbgrader command, so that it waits for its turn."""

    @wraps(start)
    def lock_and_start(self: Any) -> None:
        with ExitStack() as stack:
            try:
                if _is_ours(self):
                    layout.find()  # raises if the command was typed in another course
                stack.enter_context(_lock(self, timeout_s=None))
            except _refusals() as error:
                self.fail("%s", error)
            start(self)

    return lock_and_start


def button(action: Callable[..., object]) -> Callable[..., object]:
    """Wrap a method of `NbGraderAPI`, so that it reports a failure if the lock stays taken."""

    @wraps(action)
    def lock_and_run(self: Any, *arguments: object, **options: object) -> object:
        with ExitStack() as stack:
            try:
                stack.enter_context(_lock(self, BUTTON_TIMEOUT_S))
            except TimeoutError:
                message = _("Another command is using the gradebook, so nothing was changed. Try again when it's done.")
                return {"success": False, "error": message, "log": ""}
            except _refusals() as error:
                return {"success": False, "error": str(error), "log": ""}
            return action(self, *arguments, **options)

    return lock_and_run


def edit(put: Callable[[Any, str], None], is_mark: bool = False) -> Callable[[Any, str], None]:
    """Wrap the `put` method of a Formgrader handler. `is_mark` says that it edits one grade or comment."""

    @wraps(put)
    def put_and_save(self: Any, row_id: str) -> None:
        put(self, row_id)
        spare = Spare(Path(self.coursedir.root, "grading"), self.db_url)
        if not spare.path.exists():  # as in another nbgrader course
            return
        if is_mark:
            spare.save_marks([row_id])
        else:
            spare.save()

    return put_and_save
