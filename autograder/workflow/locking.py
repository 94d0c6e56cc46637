"""The grading lock, which makes the commands that grade take turns. It's advisory, and does nothing on Windows."""

import contextlib
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from autograder.workflow.course import Course
from faultlab.i18n import _

POLL_S = 0.05
_holders: set[tuple[int, Path]] = set()  # each thread that holds a lock, with its grading folder


@contextlib.contextmanager
def lock(course: Course, wait: Callable[[], None]) -> Iterator[None]:
    """Hold the lock, which only staff may do. If it's taken, call `wait` and then block until it's free.

    A thread that holds the lock can take it again."""
    course.require_staff()
    holder = (threading.get_ident(), course.grading.resolve())
    if holder in _holders:
        yield
        return
    with _file_lock(course, wait):
        _holders.add(holder)
        try:
            yield
        finally:
            _holders.remove(holder)


@contextlib.contextmanager
def lock_within(course: Course, timeout_s: float) -> Iterator[None]:
    """Like `lock`, but raises TimeoutError if the lock is still taken after `timeout_s`."""

    def give_up() -> None:
        raise TimeoutError

    deadline = time.monotonic() + timeout_s
    with contextlib.ExitStack() as stack:
        while True:
            try:
                stack.enter_context(lock(course, give_up))
                break
            except TimeoutError:
                if time.monotonic() >= deadline:
                    raise
            time.sleep(POLL_S)
        yield


def announce_wait() -> None:
    print(_("Waiting for another faultlab command to finish with the gradebook..."), file=sys.stderr, flush=True)


@contextlib.contextmanager
def _file_lock(course: Course, wait: Callable[[], None]) -> Iterator[None]:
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
