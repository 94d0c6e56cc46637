"""Two limits for code that never returns: a watchdog for handlers, and a time limit for one call.

Setting a timer before each handler would cost more than most handlers do. So one thread looks a few times a second at
which handler is running. If that has been the same one while its thread used up `work_s` of processor time, or while
`wait_s` passed, an exception is raised in the thread that runs it.

Processor time, so that a busy machine stops nobody; real time too, because a handler that waits for a lock uses none.
How far that reaches depends on the thread:

1. In the main thread a signal wakes even code that sleeps.
2. In any other thread the exception comes with the next line of Python. A call that never returns from C, such as
   taking a lock that nobody releases, cannot be stopped there.
3. So `TimeLimit` does not run its call in such a thread itself, but in one that can be given up. That also keeps an
   exception that comes too late from whatever the calling thread does next. Notebooks need this: some kernels deliver
   what a widget says in a thread of its own.

Python in a browser has no threads and no timers. There a tick (`ticks.py`) interrupts the handler itself, which looks
after its own time. Nothing wakes it from a call that never returns from C.
"""

from __future__ import annotations

import contextvars
import ctypes
import gc
import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from types import FrameType, TracebackType
from typing import Any, TypeVar

from faultlab.sim import _unwinding, lanes, ticks

WORK_S, WAIT_S, LOOK_S = 1.0, 8.0, 0.1
# What was stopped may have an end to write, and somebody who waits for it.
REST_S = 1.0

Result = TypeVar("Result")


class HandlerTimeout(BaseException):
    """A handler does not return. Not an Exception, so that `except Exception` in its loop does not swallow it."""


class Watchdog:
    """`with Watchdog(running):` around a run. `running()` is another number for each handler, and None while there is
    none: a run that computes for long between two handlers is not to be stopped.

    A handler that swallows even `error` gets it again after half as much work, and can't catch it then."""

    def __init__(
        self,
        running: Callable[[], int | None],
        work_s: float = WORK_S,
        wait_s: float = WAIT_S,
        error: type[BaseException] = HandlerTimeout,
    ) -> None:
        self._running, self._error = running, error
        self._work_s, self._wait_s = work_s * ticks.SLOWER, wait_s * ticks.SLOWER
        self._target, self._stack = threading.get_ident(), lanes.now()
        self._clock = _processor_clock()
        self._before: Any = None
        self._signal = signal.SIGUSR2 if _signals_reach_this_thread() else None
        self._seen: int | None = None
        self._since_work_s = self._since_s = 0.0
        self._patience = 1.0
        self._due = self._sent = self.stopped = False
        self._caller: FrameType | None = None
        self._raised = error
        self._trace, self._replaced_trace = sys.gettrace(), False

    def __enter__(self) -> Watchdog:
        self._caller = sys._getframe(1)
        if self._signal is not None:
            self._before = signal.signal(self._signal, self._raise)
        _watch.add(self)
        return self

    def __exit__(self, *_raised: object) -> None:
        _watch.remove(self)
        self._caller, self._raised = None, self._error
        if self._replaced_trace:
            sys.settrace(self._trace)
        if self._signal is not None:
            signal.signal(self._signal, self._before or signal.SIG_DFL)
        elif self._sent:
            # It may have come too late for its handler, and must not strike whatever this thread does next.
            _drop_what_is_pending()

    def look(self) -> None:
        """Stop the handler if it is time; called by the watching thread, or by a tick in the handler's own."""
        # In a browser a tick may come while another stack runs than that of the handler.
        now = self._running() if self._stack == lanes.now() or not ticks.NEEDED else None
        if now is None:
            self._seen = None
            return
        work_s, moment_s = self._clock(), time.monotonic()
        is_late = now == self._seen
        if not is_late:
            self._patience = 1.0
        else:
            wait_s = self._wait_s if self._patience == 1.0 else max(self._wait_s, REST_S)
            if work_s - self._since_work_s <= self._work_s * self._patience and moment_s - self._since_s <= wait_s:
                return
            self._patience /= 2
        self._seen, self._since_work_s, self._since_s = now, work_s, moment_s
        if is_late:
            self._stop()

    def _stop(self) -> None:
        self._raised = self._error
        if self._patience < 0.5:  # This handler has been stopped before.
            self._raised, self._replaced_trace = _unwinding.uncatchable(self._error, self._caller), True
        self._due = self.stopped = True
        if self._signal is not None:
            signal.pthread_kill(self._target, self._signal)
        elif self._target == threading.get_ident():
            raise self._raised
        else:
            self._sent = True
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(self._target), ctypes.py_object(self._raised))

    def _raise(self, signum: int, frame: object) -> None:
        # All watchdogs of the main thread share one signal: it may be meant for one further out.
        if not self._due:
            if callable(self._before):
                self._before(signum, frame)
            return
        self._due = False
        # The handler may have returned since the signal was sent.
        if self._running() is not None:
            raise self._raised


class _Nothing(BaseException):
    """Raised in place of what came too late."""


def _drop_what_is_pending() -> None:
    """Take back an exception that this thread was sent and has not seen yet: another takes its place, and is caught.

    Python 3.11 has one mark for all threads, "an exception is to come", which goes only when a thread sees one. While
    it stands, no function begins that is traced, by a debugger or by a check that counts lines. To send None would
    leave it there.
    """
    try:
        ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(threading.get_ident()), ctypes.py_object(_Nothing))
        for _chance in range(1000):
            pass
    except _Nothing:
        pass


def _signals_reach_this_thread() -> bool:
    return hasattr(signal, "pthread_kill") and threading.current_thread() is threading.main_thread()


def _processor_clock() -> Callable[[], float]:
    """What this thread has used of the processor, to be read from another one: the kernel may be busy with a cell."""
    if ticks.NEEDED or not hasattr(time, "pthread_getcpuclockid"):
        return time.process_time
    clock = time.pthread_getcpuclockid(threading.get_ident())

    def used_s() -> float:
        try:
            return time.clock_gettime(clock)
        except OSError:
            # The thread is gone, and does no more work.
            return 0.0

    return used_s


class _Watch:
    """The one thread that looks after all watchdogs of the process; it sleeps while there is none. Without threads,
    ticks do its work."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._wanted = threading.Event()
        self._dogs: set[Watchdog] = set()
        self._thread: threading.Thread | None = None

    def add(self, dog: Watchdog) -> None:
        with self._lock:
            if ticks.NEEDED and not self._dogs:
                ticks.begin(self._look_once)
            self._dogs.add(dog)
            if not self._wanted.is_set():
                self._wanted.set()
            if not ticks.NEEDED and self._thread is None:
                self._thread = threading.Thread(target=self._look, daemon=True, name="handler watchdog")
                self._thread.start()

    def remove(self, dog: Watchdog) -> None:
        with self._lock:
            self._dogs.discard(dog)
            if ticks.NEEDED and not self._dogs:
                ticks.end(self._look_once)

    def _look(self) -> None:
        while True:
            self._wanted.wait()
            time.sleep(LOOK_S)
            with self._lock:
                if not self._dogs:  # not in `remove`, which the grader calls thousands of times a second
                    self._wanted.clear()
                if any(dog.stopped for dog in self._dogs):
                    # Who waits in C has not seen its exception, and keeps it; but the mark has to go.
                    _drop_what_is_pending()
                self._look_once()

    def _look_once(self) -> None:
        for dog in [*self._dogs]:
            dog.look()


_watch = _Watch()


def _forked() -> None:
    # A forked child has a copy of everything here, but not the thread.
    global _watch
    _watch = _Watch()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forked)


@dataclass(frozen=True)
class TimeLimit:
    """`TimeLimit(work_s, wait_s).run(function)` is what `function()` returns or raises.

    `error` is raised in `function` once it has used `work_s` of processor time or `wait_s` have passed. Where a wait
    cannot be interrupted the caller gets `error` after `REST_S` more, and the thread that waits is left behind."""

    work_s: float = WORK_S
    wait_s: float = WAIT_S
    error: type[BaseException] = HandlerTimeout

    def run(self, function: Callable[[], Result]) -> Result:
        results: list[Result] = []
        errors: list[BaseException] = []

        def call() -> None:
            try:
                with Watchdog(lambda: None if results or errors else 1, self.work_s, self.wait_s, self.error):
                    results.append(function())
            except BaseException as error:
                errors.append(error)

        thread = None if ticks.NEEDED or _signals_reach_this_thread() else _started(call)
        if thread is None:
            call()
        else:
            thread.join(self.wait_s + REST_S)
        if results:
            return results[0]
        if thread is not None and not errors:
            raise self.error().with_traceback(_place_of(thread))
        try:
            raise errors[0]
        finally:
            # The error knows this frame, which must not know the error: both would stay, with all that was in hand.
            errors[0] = self.error()


def _started(call: Callable[[], None]) -> threading.Thread:
    """`call` in a thread of its own."""
    # The copied context says which cell shows what the function prints.
    context = contextvars.copy_context()
    thread = threading.Thread(target=context.run, args=(call,), daemon=True, name="time limit")
    thread.start()
    return thread


def _place_of(thread: threading.Thread) -> TracebackType | None:
    """Where a thread is now, as if it had raised something there."""
    # With hundreds of threads the list of frames sets off the collection of garbage, whose callbacks may let another
    # thread run. In Python 3.11 that one and the list then wait for each other, for ever.
    collects = gc.isenabled()
    gc.disable()
    try:
        place, frame = None, sys._current_frames().get(thread.ident or 0)
    finally:
        if collects:
            gc.enable()
    while frame is not None:
        place, frame = TracebackType(place, frame, frame.f_lasti, frame.f_lineno), frame.f_back
    return place
