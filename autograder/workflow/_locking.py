"""The lock that keeps two processes from writing grades or releases at the same time."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator

from autograder.workflow.course import Course


@contextlib.contextmanager
def lock(course: Course, wait: Callable[[], None]) -> Iterator[None]:
    """Hold the grading lock, so two commands never write grades concurrently. Calls `wait` if it's taken."""
    course.require_staff()
    try:
        import fcntl
    except ImportError:  # Windows
        yield
        return
    course.grading.mkdir(parents=True, exist_ok=True)
    with (course.grading / ".lock").open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            wait()
            fcntl.flock(file, fcntl.LOCK_EX)
        except OSError:  # some network file systems have no locks
            pass
        yield
