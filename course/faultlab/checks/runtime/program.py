"""Runs a test case next to the learner's code. A test case is a short Python program, so it takes only one message.

A line can use the learner's objects, the prelude, the exceptions in `faultlab.errors`, `inf`, `nan`, and these names:

    clock(), clock.advance(s)       a virtual clock that starts at 0
    stub(name, *outcomes, lasts_s)  a function that returns or raises each outcome in turn, and repeats the last one
    spy(name, function)             `function`, with its calls recorded like a stub's
    subclass(error, **attributes)   a copy of `error`, whose class is a new subclass with these class attributes
    begin(key, method)              starts `method(request)` in a thread, and returns once it's inside `request`
    finish(key, outcome)            ends that request, and returns or raises what `method` then does

A line that starts with "twin: " runs in a second program, which has its own variables and clock. A first line of
`forbid_changes()` or `forbid_sharing()` watches the arguments and results of the learner's code (`sharing.py`).

This file is copied into the sandbox. It only records what happens; `specs/spec.py` judges the record from outside.
"""

from __future__ import annotations

import itertools
import math
import queue
import re
import sys
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache
from traceback import walk_tb
from types import CodeType, TracebackType
from typing import Any

from faultlab import errors
from faultlab.checks.runtime import sharing
from faultlab.checks.runtime.lane_pool import LanePool
from faultlab.checks.runtime.wire import CASE_FILE, _exception_parts, encode, learner_frames
from faultlab.sim import hangs, lanes, limit, ticks, unwinding
from faultlab.sim.limit import Watchdog

_COMPUTING_SHARE_MIN = 0.05  # a line that uses less of a CPU than this counts as blocked
_SLOWDOWN_MAX = 8
WAITS = 8  # `blocked_s` is split into this many waits, so a pause of the whole process uses up only one of them
ERRORS = {name: value for name, value in vars(errors).items() if isinstance(value, type)}


class Stuck(BaseException):
    """A line didn't return. Neither this nor `TooManyCalls` is an Exception, so a retry loop won't swallow them."""

    hang: hangs.Hang


class TooManyCalls(BaseException):
    """A line keeps calling its stubs."""


class InvalidCase(Exception):
    """A line uses a variable that no earlier line assigned, for example because shrinking deleted that line."""


class Clock:
    def __init__(self) -> None:
        self._now_s = 0.0

    def __call__(self) -> float:
        return self._now_s

    def advance(self, seconds: float) -> None:
        if not 0 <= seconds < math.inf:
            raise ValueError(f"can't wait for {seconds!r} seconds")
        self._now_s += seconds


def _subclass(error: BaseException, *, is_falsy: bool = False, **attributes: object) -> BaseException:
    if not isinstance(error, BaseException):
        raise TypeError("not an exception")
    if is_falsy:  # like an exception that wraps an empty list of errors
        attributes["__len__"] = lambda _error: 0
    derived: type[BaseException] = type("CustomError", (type(error),), attributes)
    copy = derived.__new__(derived)
    copy.args = error.args
    vars(copy).update(vars(error))
    return copy


@lru_cache(maxsize=32)
def _compile_prelude(prelude: str, is_guarded: bool) -> CodeType:
    return compile(sharing.guarded(prelude, "exec") if is_guarded else prelude, CASE_FILE, "exec")


@lru_cache(maxsize=4096)
def _compile_line(line: str, is_guarded: bool) -> tuple[str, CodeType]:
    """Return the variable that a line assigns (or "") and its compiled expression."""
    variable = ""
    if assignment := re.match(r"(\w+) = ", line):
        variable, line = assignment[1], line[assignment.end() :]
    return variable, compile(sharing.guarded(line, "eval") if is_guarded else line, CASE_FILE, "eval")


def _no_reference(_value: Any) -> int:
    return 0  # the judge never calls back into a program's objects, so they needn't be kept


class Program:
    """One run. A line may use `cpu_s` of CPU time and take `limit_s`, or `blocked_s` while another call is paused."""

    def __init__(
        self, objects: Mapping[str, Any], prelude: str, calls_max: int, limit_s: float, blocked_s: float, cpu_s: float
    ) -> None:
        self._calls_max = calls_max
        self._limit_s, self._blocked_s, self._cpu_s = limit_s, blocked_s, cpu_s
        self._clock = Clock()
        self._objects, self._prelude = objects, prelude
        self._is_guarded = False
        self._twin: Program | None = None
        self._is_over = False
        self._results: list[Any] = []  # [value, error, stub calls] for each finished line
        self._calls: list[Any] = []  # [name, arguments, time] for each stub call of the current line
        self._raised: dict[int, int] = {}  # the id of a stub's exception -> the index of the call that raised it
        self._paused: dict[Any, tuple[Any, Any]] = {}  # a paused call's key -> its queues of outcomes and events
        self._lanes = LanePool()
        self._thread_id = 0
        self._interrupted_at: TracebackType | None = None
        self._watchdogs: list[Watchdog] = []  # of the threads that are in a call, or were stopped in one
        tools = {"clock": self._clock, "stub": self.stub, "spy": self.spy, "begin": self.begin, "finish": self.finish}
        self._namespace = {**ERRORS, "inf": math.inf, "nan": math.nan, "subclass": _subclass, **tools, **objects}
        exec(_compile_prelude(prelude, False), self._namespace)

    def run(self, lines: Sequence[str]) -> list[Any]:
        """Return an encoded [value, error, stub calls] for each line, until the program ends or can't continue."""
        try:
            if lanes.are_stacks():
                self._run_with_watchdog(lambda: self._run_lines(lines), self._cpu_s / ticks.SLOWER)
            else:
                # A thread that waits for a lock can't be interrupted, so use one that can be abandoned.
                self._wait(self._start(lambda: self._run_lines(lines), self._cpu_s), self._limit_s)
        except Stuck as error:
            if not learner_frames(error):
                # The watchdog may have unwound the stuck thread just as the wait for it timed out.
                error.__traceback__ = self._stuck_traceback() or self._interrupted_at
            if self._watchdogs and not self._paused:
                self._watchdogs[-1].time_out()
            error.hang = limit.latest_hang = self._hang() or _last_line(error)
            return [*self._results, self._error_result(error)]
        finally:
            self._is_over = True
            self._lanes.close()
            for outcomes, _events in list(self._paused.values()):
                outcomes.put(None)
        return self._results

    def _hang(self) -> hangs.Hang | None:
        return next((watchdog.hang for watchdog in [*self._watchdogs] if watchdog.hang), None)

    def _stuck_traceback(self) -> TracebackType | None:
        """Build a traceback from the stuck thread's stack, since a timeout's own shows only the waiting thread."""
        traceback = None
        for frame in unwinding.stack(sys._current_frames().get(self._thread_id)):
            if frame.f_code.co_filename == CASE_FILE:
                return traceback
            traceback = TracebackType(traceback, frame, frame.f_lasti, frame.f_lineno or frame.f_code.co_firstlineno)
        return None

    def _run_lines(self, lines: Sequence[str]) -> None:
        self._thread_id = threading.get_ident()
        for line in lines:
            if self._is_over:  # this thread was abandoned, and has since been unblocked
                return
            self._calls, self._raised = [], {}
            try:
                result = [encode(self._evaluate(line), _no_reference), None, self._calls]
            except Stuck as error:
                self._interrupted_at = error.__traceback__
                raise
            except BaseException as error:
                result = self._error_result(error)
                if isinstance(error, (InvalidCase, lanes.NoLanes, sharing.SharedData)):
                    self._results.append(result)
                    return
            if self._hang():  # the learner's code caught `Stuck`
                raise Stuck
            self._results.append(result)

    def _evaluate(self, line: str) -> Any:
        if line.startswith(sharing.TWIN):
            return self._evaluate_in_twin(line.removeprefix(sharing.TWIN))
        if line in sharing.DIRECTIVES:
            return self._start_guard(is_strict=line == sharing.FORBID_SHARING)
        variable, code = _compile_line(line, self._is_guarded)
        try:
            # In a browser, the program runs in place, where nothing can time out a wait for a lock.
            if self._paused and lanes.are_stacks() and not line.startswith(("begin(", "finish(")):
                value = self._wait(self._start(lambda: eval(code, self._namespace), self._blocked_s))
            else:
                value = eval(code, self._namespace)
        except NameError as error:
            innermost, _line = list(walk_tb(error.__traceback__))[-1]
            is_unassigned = error.name in code.co_names and error.name not in self._namespace
            if is_unassigned and innermost.f_code.co_filename == CASE_FILE:
                raise InvalidCase(str(error)) from None
            raise
        if variable:
            self._namespace[variable] = value
        return value

    def _evaluate_in_twin(self, line: str) -> None:
        if self._twin is None:
            limits = (self._calls_max, self._limit_s, self._blocked_s, self._cpu_s)
            self._twin = Program(self._objects, self._prelude, *limits)
            self._twin._lanes = self._lanes
        self._twin._calls = []
        # The twin is there only to disturb this program, so nothing judges its results.
        with suppress(Exception, KeyboardInterrupt, SystemExit, TooManyCalls):
            self._twin._evaluate(line)

    def _start_guard(self, is_strict: bool) -> None:
        self._is_guarded = True
        self._namespace[sharing.HOOK] = sharing.Guard(self._objects.values(), is_strict).wrap
        self._namespace.update(self._objects)  # the prelude may have replaced one with a wrapper that has no guard
        exec(_compile_prelude(self._prelude, True), self._namespace)

    def _error_result(self, error: BaseException) -> list[Any]:
        types, message, attributes = _exception_parts(error, _no_reference)
        raised_by = self._raised.get(id(error))
        encoded = {"$d": list(map(list, attributes.items()))}
        traceback = learner_frames(error) if raised_by is None else ""
        return [None, [types, message, encoded, raised_by, traceback], list(self._calls)]

    def spy(self, name: str, function: Callable[..., Any]) -> Callable[..., Any]:
        def recorded(*args: Any, **kwargs: Any) -> Any:
            index = len(self._calls)
            if index >= self._calls_max:
                raise TooManyCalls(f"more than {self._calls_max} calls")
            arguments = [encode(a, _no_reference) for a in (*args, *kwargs.values())] if args or kwargs else []
            self._calls.append([name, arguments, self._clock()])
            try:
                return function(*args, **kwargs)
            except BaseException as error:
                self._raised[id(error)] = index
                raise

        recorded.__name__ = recorded.__qualname__ = name
        return recorded

    def stub(self, name: str, *outcomes: Any, lasts_s: float = 0.0) -> Callable[..., Any]:
        # The stub keeps every outcome alive. Otherwise a new exception could get the id of one that it raised.
        call_numbers = itertools.count()

        def respond(*_args: Any, **_kwargs: Any) -> Any:
            self._clock.advance(lasts_s)
            return _return_or_raise(outcomes[min(next(call_numbers), len(outcomes) - 1)])

        return self.spy(name, respond)

    def begin(self, key: Any, method: Callable[[Callable[[], Any]], Any]) -> Any:
        if key in self._paused:
            raise InvalidCase(f"call {key!r} has already begun")
        outcomes, events = lanes.Queue(), lanes.Queue()
        received: list[Any] = []  # the outcome from `finish`, which a retry gets again without pausing

        def respond() -> Any:
            if not received:
                self._paused[key] = (outcomes, events)
                events.put((None, None))  # lets `begin` return while the call waits here
                received.append(outcomes.get())
            self._raised[id(received[0])] = 0  # an exception counts as raised by the first stub call
            return _return_or_raise(received[0])

        return self._wait(self._start(lambda: method(self.spy("request", respond)), self._blocked_s, events))

    def finish(self, key: Any, outcome: Any) -> Any:
        if key not in self._paused:  # the call never reached its request
            return None
        outcomes, events = self._paused.pop(key)
        outcomes.put(outcome)
        return self._wait(events)

    def _run_with_watchdog(self, function: Callable[[], Any], work_s: float) -> Any:
        watchdog = Watchdog(lambda: len(self._results), work_s, math.inf, Stuck)
        watchdog.limit_s = self._limit_s
        self._watchdogs.append(watchdog)
        try:
            with watchdog:
                return function()
        finally:
            if watchdog.hang is None:
                self._watchdogs.remove(watchdog)

    def _start(self, function: Callable[[], Any], work_s: float, events: Any = None) -> Any:
        """Run `function` in a thread. The returned queue gets its (value, error)."""
        events = events or lanes.Queue()
        self._lanes.submit(lambda: self._run_with_watchdog(function, work_s), events.put)
        return events

    def _wait(self, events: Any, limit_s: float | None = None) -> Any:
        """Return the value that arrives on `events`, or raise its error. Each finished line restarts the timeout."""
        poll_s = self._blocked_s / WAITS
        waited_s = 0.0
        lines_done = len(self._results)
        started_cpu_s = time.process_time()
        while waited_s < self._timeout_s(limit_s) or self._is_starved(waited_s, time.process_time() - started_cpu_s):
            try:
                value, error = events.get(timeout=poll_s)
            except queue.Empty:
                waited_s += poll_s
                if lines_done != len(self._results):
                    waited_s, started_cpu_s, lines_done = 0.0, time.process_time(), len(self._results)
                continue
            if error is not None:
                raise error
            return value
        raise Stuck

    def _is_starved(self, waited_s: float, used_s: float) -> bool:
        """Whether a line is late only because the machine is busy: it's computing, and has CPU time left."""
        if waited_s >= _SLOWDOWN_MAX * self._limit_s:  # other threads may be what's computing
            return False
        cpu_s = self._blocked_s if self._paused else self._cpu_s
        return not lanes.are_stacks() and waited_s * _COMPUTING_SHARE_MIN < used_s < cpu_s

    def _timeout_s(self, limit_s: float | None) -> float:
        return limit_s if limit_s and not self._paused else self._blocked_s


def _last_line(error: Stuck) -> hangs.Hang:
    frames = hangs.learner_frames(frame for frame, _line in walk_tb(error.__traceback__))
    return hangs.hang_at(hangs.LATE, frames[-1]) if frames else hangs.NOWHERE._replace()


def _return_or_raise(outcome: Any) -> Any:
    if isinstance(outcome, BaseException):
        raise outcome.with_traceback(None)
    return outcome
