"""The grading lock, which makes the commands that grade take turns, and keeps the gradebook's spare copy current."""

import contextlib
import sys
from collections.abc import Callable, Iterator

from autograder.nbgrader_ext import origin
from autograder.workflow.course import Course
from faultlab.i18n import _
from faultlab.locks import locked


@contextlib.contextmanager
def lock(course: Course, wait: Callable[[], None], timeout_s: float = -1) -> Iterator[None]:
    """Hold the lock, which only staff may do. If it's taken, call `wait` and then block until it's free.

    A thread that holds the lock can take it again."""
    course.require_staff()
    with locked(course.grading / ".lock", wait, timeout_s):
        course.spare.check()
        fingerprint = course.spare.fingerprint()
        try:
            yield
        finally:  # a command that fails may have saved part of its work
            origin.record(course.config)
            course.spare.save(fingerprint)


def lock_within(course: Course, timeout_s: float) -> contextlib.AbstractContextManager[None]:
    """Like `lock`, but raises TimeoutError if the lock is still taken after `timeout_s`."""
    return lock(course, lambda: None, timeout_s)


def announce_wait() -> None:
    print(_("Waiting for another faultlab command to finish with the gradebook..."), file=sys.stderr, flush=True)
