"""File locks, which make processes and threads take turns. The OS releases one even if its holder is killed."""

import contextlib
import errno
from collections.abc import Callable, Iterator
from pathlib import Path

from faultlab.i18n import N_, _

_UNSUPPORTED = (errno.ENOLCK, errno.ENOSYS, errno.EOPNOTSUPP)


@contextlib.contextmanager
def locked(path: Path, on_wait: Callable[[], None] = lambda: None, timeout_s: float = -1) -> Iterator[None]:
    """Hold the lock in the file `path`. If it's taken, call `on_wait`, and wait forever or until `timeout_s`.

    A thread that holds the lock can take it again. Raises TimeoutError, or OSError if the file system has no locks."""
    from filelock import FileLock, Timeout  # not in the browser, which still imports this module

    path.parent.mkdir(parents=True, exist_ok=True)
    # filelock's fallback is a marker file, which would stay locked after a crash on another host, or in a backup.
    lock = FileLock(path.parent.resolve() / path.name, is_singleton=True, fallback_to_soft=False)
    try:
        lock.acquire(blocking=False)
    except Timeout:
        on_wait()
        lock.acquire(timeout=timeout_s)
    except OSError as error:
        if error.errno not in _UNSUPPORTED:
            raise
        text = N_("This file system doesn't support locks. Enable them, or move the course to a local disk.")
        raise OSError(error.errno, _(text), str(path.parent)) from error
    try:
        yield
    finally:
        lock.release()
