"""Lanes: calls of which one can stand still while another goes on. They are threads; in a browser they are stacks.

Python has no threads in a browser. But it may leave a stack of calls where it waits for something of JavaScript's, and
take it up again later ("JavaScript Promise Integration"; Chromium has it since version 137). That is all that a check
needs of threads:

1. `start` runs a function on a stack of its own, until it waits or ends.
2. To wait for a `Queue` is to leave the stack. Whoever puts something into it has it taken up again.
3. Python's own locks know nothing of this, and would wait for ever. `use_locks` puts others in their place, for which a
   lane waits as it does for a queue.
4. `give_up` ends the lanes that would wait for ever.

Each change of stacks costs about a millisecond. What needs no lane had better run in place.
"""

from __future__ import annotations

import queue
import threading
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from importlib import import_module
from typing import Any

from faultlab.sim import ticks

LATER = """
(after_ms) => {
  const later = Promise.withResolvers();
  if (after_ms !== undefined) later.timer = setTimeout(later.resolve, after_ms);
  return later;
}
"""
BEGIN = "(call, ended) => { call.callPromising().finally(() => { call.destroy(); setTimeout(ended); }); }"


# After which a lock counts as one that is never released.
DEADLOCK_S = 10.0


class NoLanes(RuntimeError):
    """This browser cannot leave a stack and take it up again."""


class _GivenUp(BaseException):
    """Nobody waits for this lane any more."""


class _Stacks:
    """The lanes of a browser. `now` is the number of the one that runs; 0 is whoever began the others."""

    def __init__(self) -> None:
        run_js, self._js = import_module("pyodide.code").run_js, import_module("pyodide.ffi")
        self._begin, self._later = run_js(BEGIN), run_js(LATER)
        self.now = self._last = 0
        self.alive = 0  # lanes that have not ended
        self._ended = self._js.create_proxy(self._one_has_ended)
        self._waiting: dict[int, Callable[[], None]] = {}
        self._given_up = 0  # the last lane that was

    def start(self, function: Callable[[], None]) -> None:
        if not self._js.can_run_sync():
            raise NoLanes
        self._last += 1
        number = self._last

        def run() -> None:
            self.now = number
            with suppress(_GivenUp):
                function()
            # What runs next is a lane, which says so itself, or the next cell of a notebook.
            self.now = 0

        self.alive += 1
        self._begin(self._js.create_proxy(run), self._ended)

    def _one_has_ended(self) -> None:
        # Called by a timer: by then, whoever was left has gone on, and has ended or waits for another lane.
        self.alive -= 1

    def give_up(self) -> None:
        """End all lanes that wait, as soon as somebody does."""
        self._given_up = self._last
        for wake in self._waiting.values():
            wake()

    def wait(self, timeout_s: float | None, wakes: Callable[[Callable[[], None]], None]) -> None:
        """Leave this stack until what `wakes` is given has been called, or until the time is over."""
        if not self._js.can_run_sync():
            raise NoLanes
        me = self.now
        later = self._later() if timeout_s is None else self._later(1000 * timeout_s)
        wakes(later.resolve)
        self._waiting[me] = later.resolve
        try:
            self._js.run_sync(later.promise)
        finally:
            self.now = me
            del self._waiting[me]
        if 0 < me <= self._given_up:
            raise _GivenUp


class _StackQueue:
    """`queue.SimpleQueue` for stacks."""

    def __init__(self) -> None:
        self._items: deque[Any] = deque()
        self._wake: Callable[[], None] | None = None

    def put(self, item: Any) -> None:
        self._items.append(item)
        if self._wake is not None:
            self._wake()

    def get(self, timeout: float | None = None) -> Any:
        if not self._items:
            stacks().wait(timeout, self._is_woken_by)
            self._wake = None
        if not self._items:
            raise queue.Empty
        return self._items.popleft()

    def _is_woken_by(self, wake: Callable[[], None]) -> None:
        self._wake = wake


class _StackLocal:
    """`threading.local` for stacks, as far as the attribute `id` goes."""

    def __init__(self) -> None:
        self._ids: dict[int, Any] = {}

    @property
    def id(self) -> Any:
        return self._ids.get(now())

    @id.setter
    def id(self, value: Any) -> None:
        self._ids[now()] = value


class _StackLock:
    """`threading.Lock` for stacks, and with `again` `threading.RLock`."""

    def __init__(self, again: bool = False) -> None:
        self._again, self._owner, self._count = again, -1, 0
        self._waiting: deque[Callable[[], None]] = deque()

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        until_s = time.monotonic() + (timeout if timeout >= 0 else DEADLOCK_S)
        while self._count and not (self._again and self._is_owned()):
            left_s = until_s - time.monotonic()
            if not blocking or (timeout >= 0 and left_s <= 0):
                return False
            if left_s <= 0 or not _stacks or not _stacks[0].alive:
                raise RuntimeError("this lock is never released: nobody is left who could do it")
            stacks().wait(left_s, self._waiting.append)
        self._owner, self._count = now(), self._count + 1
        return True

    def release(self) -> None:
        if not self._count:
            raise RuntimeError("release unlocked lock")
        self._count -= 1
        while not self._count and self._waiting:
            self._waiting.popleft()()

    def locked(self) -> bool:
        return self._count > 0

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, *exc: object) -> None:
        self.release()

    def _at_fork_reinit(self) -> None:
        """A browser never forks, but `concurrent.futures` looks this up when it's imported."""

    # What `threading.Condition` asks of a lock.

    def _is_owned(self) -> bool:
        return self._count > 0 and self._owner == now()

    def _release_save(self) -> int:
        count, self._count = self._count, 1
        self.release()
        return count

    def _acquire_restore(self, count: int) -> None:
        self.acquire()
        self._count = count


def use_locks() -> None:
    """From now on, locks and what is built on them (conditions, events, semaphores, queues) work between stacks."""
    if ticks.NEEDED:
        # Identify as a real lock, so that a node that stores one fails in a browser just as it does in the grader.
        _StackLock.__module__, _StackLock.__name__ = "threading", "lock"
        threading.Lock = threading._allocate_lock = _StackLock  # type: ignore[attr-defined,misc,assignment]
        threading.RLock = partial(_StackLock, again=True)  # type: ignore[misc,assignment]


_stacks: list[_Stacks] = []


def stacks() -> _Stacks:
    """The stacks of this browser."""
    if not _stacks:
        _stacks.append(_Stacks())
    return _stacks[0]


def start(function: Callable[..., None], *given: Any, name: str = "lane") -> None:
    """Run `function` in a lane of its own; NoLanes where there can be none."""
    if ticks.NEEDED:
        stacks().start(lambda: function(*given))
    else:
        threading.Thread(target=function, args=given, daemon=True, name=name).start()


def give_up() -> None:
    """Nobody waits for any lane any more. Threads are left alone: they stand in nobody's way."""
    if _stacks:
        _stacks[0].give_up()


def are_stacks() -> bool:
    """Whether what needs no lane should run in place."""
    return ticks.NEEDED


def now() -> int:
    """The number of the stack that runs: 0 is the one where the lanes were begun, and the only one among threads."""
    return _stacks[0].now if _stacks else 0


def in_place() -> bool:
    """Whether the caller runs where the lanes were begun, and there are stacks."""
    return ticks.NEEDED and now() == 0


Queue: Any = _StackQueue if ticks.NEEDED else queue.SimpleQueue
Local: Any = _StackLocal if ticks.NEEDED else threading.local
