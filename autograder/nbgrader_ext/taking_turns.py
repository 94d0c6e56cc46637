"""Makes nbgrader's own commands and Formgrader's buttons take the grading lock, as `faultlab` commands do.

An edit to a single score doesn't need it, because that's one transaction.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack, nullcontext
from functools import wraps
from pathlib import Path
from typing import Any

from traitlets import import_item

from faultlab.i18n import _

# Formgrader works on the Jupyter server's event loop, so the whole server stalls while it waits.
BUTTON_TIMEOUT_S = 15.0


def _lock(owner: Any, timeout_s: float | None) -> AbstractContextManager[None]:
    if not owner.config.get("Faultlab", {}).get("active"):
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
        with _lock(self, timeout_s=None):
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
            return action(self, *arguments, **options)

    return lock_and_run
