"""Ends the threads that are still in a learner's service after a run, as the end of a real process would.

A check has hundreds of runs, so waiting until it ends would let a loop or a background thread slow down the later ones.
This file is copied into the sandbox.
"""

import threading
from collections.abc import Iterator
from contextlib import contextmanager

_threads_in_call: set[threading.Thread] = set()
# Threads that existed before the run or have called the service. They're spared unless they're still in a call.
_bystanders: set[threading.Thread] = set()


@contextmanager
def watched() -> Iterator[None]:
    """Mark this thread as being inside a call to the service."""
    thread = threading.current_thread()
    if not _bystanders:
        _bystanders.update(threading.enumerate())
    _threads_in_call.add(thread)
    _bystanders.add(thread)
    try:
        yield
    finally:
        _threads_in_call.discard(thread)


def stop_all() -> None:
    spared = (_bystanders - _threads_in_call) | {threading.current_thread()}
    has_leftovers = bool(_bystanders) and not spared.issuperset(threading.enumerate())
    _bystanders.clear()
    _threads_in_call.clear()
    if has_leftovers:
        # Imported here, because it loads the simulator, which most runs don't need.
        from faultlab.checks.runtime import leftover_threads

        leftover_threads.stop(spared)
