"""Stops code that never returns: `Watchdog` guards a run of many handlers, and `TimeLimit` guards a single call.

Setting a timer for each handler would cost more than most handlers do. Instead, one monitor thread polls every
`LOOK_S` seconds to see which handler is running. Once the same handler has used `work_s` of CPU time or `wait_s` of
wall-clock time, the monitor raises an exception in the handler's thread. The CPU limit keeps a busy machine from
causing timeouts, and the longer wall-clock limit catches a handler that's blocked. Most hangs are recognized and
stopped much sooner (`hangs.py`).

How the exception is delivered depends on where the handler runs:

1. In the main thread, a signal handler raises it, which interrupts even a sleep or a wait for a lock.
2. In any other thread, it's an asynchronous exception, which arrives only when the thread next runs Python code. A
   call that's blocked in C can't be interrupted, so `TimeLimit` moves its call to a new thread that it can abandon.
   That also keeps a late exception away from the caller. Notebooks need this, because some kernels handle widget
   messages outside the main thread.
3. In a browser, which has no threads, a tick (`ticks.py`) does the polling on the handler's own stack and raises the
   exception directly. It can't interrupt C code either.
"""

import contextvars
import ctypes
import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from itertools import takewhile
from types import FrameType, TracebackType
from typing import Any, TypeVar

from faultlab.sim import hangs, lanes, ticks, unwinding

WORK_S = 1.0  # the default limit on CPU time
WAIT_S = 8.0  # the default limit on wall-clock time
LOOK_S = 0.02  # the polling interval
REST_S = 1.0  # the grace period in which interrupted code can clean up

Result = TypeVar("Result")

latest_hang: hangs.Hang | None = None  # where a watchdog last stopped a call in this process, as a new object each time


class HandlerTimeout(BaseException):
    """A handler ran too long. This isn't an Exception, so that `except Exception` in a loop can't swallow it."""


class Watchdog:
    """A context manager that raises `error` in any handler that runs too long on the current thread.

    `running()` must return a different number for each handler call, and None between calls, when no limit applies.
    A handler that swallows `error` gets it again after half as much CPU time, and can't catch it the second time.
    `hang` is where the latest handler that it stopped had hung."""

    def __init__(
        self,
        running: Callable[[], int | None],
        work_s: float = WORK_S,
        wait_s: float = WAIT_S,
        error: type[BaseException] = HandlerTimeout,
    ) -> None:
        self._running, self._error = running, error
        self._work_s = work_s * ticks.SLOWER
        self._wait_s = wait_s * ticks.SLOWER
        self._thread_id = threading.get_ident()
        self._lane = lanes.now()
        self._cpu_clock = _thread_cpu_clock()
        self._previous_handler: Any = None
        self._signal = signal.SIGUSR2 if _signals_reach_this_thread() else None
        self._watched_call: int | None = None
        self._started_cpu_s = self._started_s = 0.0
        self._interruptions = 0  # of the watched call
        self._signal_pending = self._sent_async = False
        self._caller: FrameType | None = None
        self._to_raise = error
        self._previous_trace = sys.gettrace()
        self._replaced_trace = False
        self._observer: hangs.Observer | None = None  # of the watched call; most return before they need one
        self.limit_s = wait_s  # the real time that a handler has, which its caller may enforce instead
        self.hang: hangs.Hang | None = None
        self.ends_on_any_hang = False  # see `TimeLimit`

    def __enter__(self) -> "Watchdog":
        self._caller = sys._getframe(1)
        if self._signal is not None:
            self._previous_handler = signal.signal(self._signal, self._on_signal)
        _monitor.add(self)
        return self

    def __exit__(self, *_exc_info: object) -> None:
        _monitor.remove(self)
        self._caller, self._to_raise, self._observer = None, self._error, None
        if self._replaced_trace:
            sys.settrace(self._previous_trace)
        if self._signal is not None:
            signal.signal(self._signal, self._previous_handler or signal.SIG_DFL)
        elif self._sent_async:
            # Cancel the exception. If the handler returned before it arrived, it would hit whatever runs next.
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(self._thread_id), None)

    def look(self) -> None:
        """Interrupt the handler if it's over a limit. The monitor thread or a browser tick calls this."""
        # A tick raises in whichever lane is running, which may not be the handler's.
        call = self._running() if self._lane == lanes.now() or not ticks.NEEDED else None
        if call is None:
            self._watched_call = None
            return
        if call != self._watched_call:
            self._watch(call)
            return
        frames = self._frames()
        work_s = self._work_s * 0.5**self._interruptions
        wait_s = max(self._wait_s, REST_S) if self._interruptions else self._wait_s
        if self._cpu_clock() - self._started_cpu_s > work_s or time.monotonic() - self._started_s > wait_s:
            self._interrupt(self._observed().blame(frames, self._work_s))
        elif self._is_in_charge() and (hang := self._observed().look(frames)) and self._running() == call:
            lock = hangs.awaited_lock(frames[0]) if hang.kind == hangs.LOCK and self._signal is None else None
            self._interrupt(hang)
            if lock is not None:
                with suppress(RuntimeError):
                    lock.release()  # the thread takes it again, and only then can the exception arrive

    def time_out(self) -> None:
        """Interrupt the handler, for a caller that keeps the time itself and has waited for `limit_s`."""
        with _monitor.lock:
            if self in _monitor.watchdogs and self.hang is None:
                self._interrupt(self._observed().blame(self._frames(), self.limit_s))

    def _is_in_charge(self) -> bool:
        return _in_charge(self._thread_id, self._lane) is self

    def _watch(self, call: int | None) -> None:
        self._watched_call, self._interruptions, self._observer = call, 0, None
        self._started_cpu_s, self._started_s = self._cpu_clock(), time.monotonic()

    def _observed(self) -> hangs.Observer:
        observer = self._observer = self._observer or hangs.Observer(self._cpu_clock)
        return observer

    def _frames(self) -> list[FrameType]:
        is_here = self._thread_id == threading.get_ident()
        top = sys._getframe() if is_here else sys._current_frames().get(self._thread_id)
        return hangs.learner_frames(takewhile(lambda frame: frame is not self._caller, unwinding.stack(top)))

    def _record(self, hang: hangs.Hang | None) -> type[BaseException]:
        """Count an interruption, and return the exception for it."""
        global latest_hang
        self._started_cpu_s, self._started_s = self._cpu_clock(), time.monotonic()
        self._interruptions += 1
        self._to_raise = self._error
        if self._interruptions == 1:
            self.hang = latest_hang = hang or hangs.NOWHERE._replace()
        else:  # the handler swallowed the first exception
            self._to_raise = unwinding.uncatchable(self._error, self._caller)
            self._replaced_trace = True
        return self._to_raise

    def _interrupt(self, hang: hangs.Hang | None) -> None:
        self._record(hang)
        self._signal_pending = True
        if self._signal is not None:
            signal.pthread_kill(self._thread_id, self._signal)
        elif self._thread_id == threading.get_ident():  # a browser tick
            raise self._to_raise
        else:
            self._sent_async = True
            thread_id = ctypes.c_ulong(self._thread_id)
            ctypes.pythonapi.PyThreadState_SetAsyncExc(thread_id, ctypes.py_object(self._to_raise))

    def _on_signal(self, signum: int, frame: object) -> None:
        # Nested watchdogs share one signal, so this one may be meant for an outer watchdog.
        if not self._signal_pending:
            if callable(self._previous_handler):
                self._previous_handler(signum, frame)
            return
        self._signal_pending = False
        # The handler may have returned since the signal was sent.
        if self._running() is not None:
            raise self._to_raise


def _in_charge(thread_id: int, lane: int) -> Watchdog | None:
    """Return the watchdog that stops a recognized hang in this lane, which is normally the innermost."""
    chosen = None
    for watchdog in [*_monitor.watchdogs]:
        if watchdog._thread_id == thread_id and watchdog._lane == lane and watchdog._running() is not None:
            chosen = watchdog
            if watchdog.ends_on_any_hang:
                break
    return chosen


def _guarding() -> Watchdog | None:
    """Return the watchdog of the code that calls this, which the monitor may not have looked at yet."""
    watchdog = _in_charge(threading.get_ident(), lanes.now())
    if watchdog and (call := watchdog._running()) != watchdog._watched_call:
        watchdog._watch(call)
    return watchdog


def _on_line(frame: FrameType, line: int) -> None:
    if (watchdog := _guarding()) and (hang := watchdog._observed().on_line(frame, line)):
        raise watchdog._record(hang)


hangs.listen(_on_line)


class GuardedSleep:
    """A `time.sleep` that stops a call which would sleep past its limit. Nothing could interrupt the sleep itself.

    Like the original, and unlike a function, it doesn't become a method when it's stored in a class."""

    def __init__(self) -> None:
        self._sleep, self.__name__ = time.sleep, "sleep"

    def __call__(self, seconds: float, /) -> None:
        if (watchdog := _guarding()) and seconds > watchdog.limit_s and (frames := watchdog._frames()):
            raise watchdog._record(hangs.hang_at(hangs.SLEEP, frames[0]))
        self._sleep(seconds)


def _signals_reach_this_thread() -> bool:
    return hasattr(signal, "pthread_kill") and threading.current_thread() is threading.main_thread()


def _thread_cpu_clock() -> Callable[[], float]:
    """Return a clock for this thread's CPU time that other threads can read. The fallback counts every thread."""
    if ticks.NEEDED or not hasattr(time, "pthread_getcpuclockid"):
        return time.process_time
    clock = time.pthread_getcpuclockid(threading.get_ident())

    def used_s() -> float:
        try:
            return time.clock_gettime(clock)
        except OSError:  # the thread has exited
            return 0.0

    return used_s


class _Monitor:
    """Polls all the process's watchdogs from one thread, which sleeps while there are none. A browser uses ticks."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self._active = threading.Event()
        self.watchdogs: dict[Watchdog, None] = {}  # outermost first
        self._thread: threading.Thread | None = None

    def add(self, watchdog: Watchdog) -> None:
        with self.lock:
            if ticks.NEEDED and not self.watchdogs:
                ticks.begin(self._poll)
            self.watchdogs[watchdog] = None
            if not self._active.is_set():  # cheaper than `set`, which takes a lock
                self._active.set()
            if not ticks.NEEDED and self._thread is None:
                thread = threading.Thread(target=self._poll_forever, daemon=True, name="handler watchdog")
                with suppress(RuntimeError):  # no thread is available, so the next call retries
                    thread.start()
                    self._thread = thread

    def remove(self, watchdog: Watchdog) -> None:
        with self.lock:
            self.watchdogs.pop(watchdog, None)
            if ticks.NEEDED and not self.watchdogs:
                ticks.end(self._poll)

    def _poll_forever(self) -> None:
        while True:
            self._active.wait()
            time.sleep(LOOK_S)
            with self.lock:
                if not self.watchdogs:  # not in `remove`, which the grader calls thousands of times a second
                    self._active.clear()
                self._poll()

    def _poll(self) -> None:
        for watchdog in [*self.watchdogs]:
            watchdog.look()


_monitor = _Monitor()


def _reset_after_fork() -> None:
    # A forked child inherits the monitor's state, but not its thread.
    global _monitor
    _monitor = _Monitor()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_reset_after_fork)


@dataclass(frozen=True)
class TimeLimit:
    """Limits one call to `work_s` of CPU time and `wait_s` of wall-clock time, by raising `error` inside it.

    If a blocked call can't be interrupted, `run` raises `error` itself `REST_S` later and abandons its thread.
    With `ends_on_any_hang`, a node's handler that hangs ends the whole call, instead of crashing only its node."""

    work_s: float = WORK_S
    wait_s: float = WAIT_S
    error: type[BaseException] = HandlerTimeout
    ends_on_any_hang: bool = False

    def run(self, function: Callable[[], Result]) -> Result:
        results: list[Result] = []
        errors: list[BaseException] = []

        def call() -> None:
            try:
                watchdog = Watchdog(lambda: None if results or errors else 1, self.work_s, self.wait_s, self.error)
                watchdog.ends_on_any_hang = self.ends_on_any_hang
                with watchdog:
                    results.append(function())
            except BaseException as error:
                errors.append(error)

        thread = None
        if ticks.NEEDED or _signals_reach_this_thread():
            call()
        else:
            # Jupyter uses context variables to route printed output to the right cell.
            context = contextvars.copy_context()
            thread = threading.Thread(target=context.run, args=(call,), daemon=True, name="time limit")
            thread.start()
            thread.join(self.wait_s + REST_S)
        if results:
            return results[0]
        if thread is not None and not errors:
            raise self.error().with_traceback(_place_of(thread))
        try:
            raise errors[0]
        finally:
            # Break the cycle between the error and this frame, which would keep every local in the traceback alive.
            errors[0] = self.error()


def _place_of(thread: threading.Thread) -> TracebackType | None:
    """Build a traceback from another thread's current stack."""
    frame = sys._current_frames().get(thread.ident or 0)
    traceback = None
    for caller in unwinding.stack(frame):
        traceback = TracebackType(traceback, caller, caller.f_lasti, caller.f_lineno)
    return traceback
