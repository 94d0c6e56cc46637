"""Recognizes a hang long before its time limit, and says where it is. A `limit.Watchdog` then stops the call.

Time alone can't tell an endless loop from a slow one, so a call is stopped early only on other evidence:

- A loop keeps returning to the same state (`loop_state.py`), and no other thread could change that state.
- A loop has no exit, or retries forever (`loops.py`), and has used its `BUDGETS_S` of CPU time.
- The call waits for a lock that no other thread could release.

The watchdog's samples of the stack find the suspects, so code that returns promptly pays nothing. `sys.monitoring` then
follows the one suspect function. It stays on for a loop that has hung, which makes the next hang there nearly free.
A hang without such evidence takes its whole time limit once, then `REPEAT_S`, and half as long each time after that.
"""

import _thread
import linecache
import math
import os
import re
import sys
import threading
from collections.abc import Callable, Hashable, Iterable
from dataclasses import dataclass, field
from functools import reduce
from itertools import takewhile
from types import CodeType, FrameType
from typing import NamedTuple

from faultlab.sim import loop_state, loops, ticks, unwinding

# A loop's state is examined once a single run has used this much CPU time or memory, or has slept through these looks.
SUSPECT_S, SUSPECT_BYTES, SUSPECT_LOOKS = 0.25, 64 << 20, 100
BUDGETS_S = {"no exit": 0.5, "retry": 2.0}
# The same for a loop that has hung before, which can also be counted in iterations.
REPEAT_S, REPEAT_LOOKS, REPEAT_ITERATIONS = 0.3, 5, 200
REPEAT_S_MIN = 0.04
REPEAT_BUDGETS = {"no exit": REPEAT_ITERATIONS, "retry": 10_000}
STATES_MAX = 64  # a loop that reaches more distinct states is making progress
SAME_STATES = 2  # in a row, to count as endless
LOCK_LOOKS = 50  # a thread that has just got a lock looks the same as one that waits, until it's scheduled
TEXT_CHARS_MAX = 100
LOOP, LOCK, SLEEP, LATE = "loop", "lock", "sleep", "late"
_TAKES_LOCK = re.compile(r"with ([\w.]+):.*|([\w.]+)\.acquire\(\)")
_EVENTS = sys.monitoring.events
_TOOL = 4  # `sys.monitoring` reserves the IDs 0 to 2 and 5


class Hang(NamedTuple):
    kind: str  # LOOP, LOCK, SLEEP, or LATE, which means only that the time ran out there
    function: str
    line: int
    code: str


NOWHERE = Hang(LATE, "", 0, "")  # in none of the learner's code


def hang_at(kind: str, frame: FrameType, line: int = 0) -> Hang:
    line = line or frame.f_lineno or 0
    function, path = frame.f_code.co_qualname.rpartition("<locals>.")[2], frame.f_code.co_filename
    if frame.f_globals.get("__name__") != "__main__" and path.endswith(".py"):
        function = f"{function} ({os.path.basename(path)})"
    return Hang(kind, function[:TEXT_CHARS_MAX], line, linecache.getline(path, line).strip()[:TEXT_CHARS_MAX])


def parse(data: object) -> Hang | None:
    """Validate a hang that another process has reported."""
    match data:
        case [str(kind), str(function), int(line), str(code)] if kind in (LOOP, LOCK, SLEEP, LATE):
            return Hang(kind, function[:TEXT_CHARS_MAX], line, code[:TEXT_CHARS_MAX])
    return None


def learner_frames(frames: Iterable[FrameType]) -> list[FrameType]:
    """Leave out libraries, and the program of a test case (`checks/runtime/program.py`)."""
    return [frame for frame in frames if unwinding.is_learner_code(frame) and frame.f_code.co_filename != "<test case>"]


@dataclass
class _Run:
    """One run of a loop, from when it was first seen."""

    started_cpu_s: float
    started_bytes: int
    looks: int = 0
    iterations: int = 0
    is_suspect: bool = False
    is_progressing: bool = False
    states: set[Hashable] = field(default_factory=set)
    same_states: int = 0

    def is_stalled(self, frame: FrameType, loop: loops.Loop) -> bool:
        state = loop_state.capture(frame, loop.names)
        self.same_states = self.same_states + 1 if state in self.states and not _has_company() else 0
        self.states.add(state)
        self.is_progressing = state is None or len(self.states) > STATES_MAX
        return self.same_states >= SAME_STATES


# Monitoring belongs to one code object, and a cell that's run again makes an equal one, so these two use its ID.
_monitored: dict[int, tuple[CodeType, set[loops.Loop]]] = {}
_endless: set[tuple[int, loops.Loop]] = set()  # stopped on evidence
_timed_out: dict[tuple[CodeType, loops.Loop], float] = {}  # used up a time limit, and now gets this much CPU time
_deadlocks: set[Hang] = set()


class Observer:
    """Follows one call. `look` runs in the watchdog's thread, and `on_line` in the call's."""

    def __init__(self, cpu_clock: Callable[[], float]) -> None:
        self._cpu_clock = cpu_clock
        self._runs: dict[tuple[FrameType, loops.Loop], _Run] = {}
        self._waiting_at: tuple[FrameType, int] | None = None
        self._waiting_looks = 0

    def look(self, frames: list[FrameType]) -> Hang | None:
        """Take a sample of the learner's frames, innermost first. Returns a hang that should be stopped now."""
        cpu_s, peak_bytes = self._cpu_clock(), _peak_bytes()
        places = [(frame, loop) for frame in frames for loop in loops.around(frame.f_code, frame.f_lineno or 0)[::-1]]
        runs = {place: self._runs.get(place) or _Run(cpu_s, peak_bytes) for place in places}
        self._runs = dict(runs)  # a copy, because the call's thread changes it
        for (frame, loop), run in runs.items():
            run.looks += 1
            used_s = (cpu_s - run.started_cpu_s) / ticks.SLOWER
            is_known = (id(frame.f_code), loop) in _endless
            budget_s = BUDGETS_S.get(loop.kind, math.inf)
            if is_known and (loop.kind in BUDGETS_S or not run.is_progressing):
                budget_s = REPEAT_S
            # An outer loop isn't to blame for the time that one of its iterations takes.
            if used_s > budget_s and run.iterations > 1:
                return _convict(frame, loop)
            if used_s > (budget_s := _timed_out.get((frame.f_code, loop), math.inf)):
                _timed_out[frame.f_code, loop] = max(budget_s / 2, REPEAT_S_MIN)
                return hang_at(LATE, frame, loop.lines.start)
            has_grown = peak_bytes - run.started_bytes > SUSPECT_BYTES
            has_waited = run.looks > (REPEAT_LOOKS if is_known else SUSPECT_LOOKS)
            if loop.kind != "driven" and not run.is_suspect and (used_s > SUSPECT_S or has_grown or has_waited):
                run.is_suspect = True
                _monitor(frame.f_code, loop)
        return self._deadlock(frames) if frames else None

    def on_line(self, frame: FrameType, line: int) -> Hang | None:
        """Follow a monitored function to its next line. Returns a hang only between two iterations."""
        code, monitored = _monitored.get(id(frame.f_code), (frame.f_code, set()))
        for loop in [*monitored]:
            if line not in loop.lines:
                self._runs.pop((frame, loop), None)
            if line != loop.lines.start:
                continue
            is_known = (id(code), loop) in _endless
            if (run := self._runs.get((frame, loop))) is None:
                if not is_known:
                    _release(code, loop)
                    continue
                run = self._runs[frame, loop] = _Run(self._cpu_clock(), _peak_bytes())
            run.iterations += 1
            if is_known and run.iterations > REPEAT_BUDGETS.get(loop.kind, math.inf):
                return _convict(frame, loop)
            if run.is_progressing:
                if not is_known:
                    _release(code, loop)
            elif (run.is_suspect or run.iterations > REPEAT_ITERATIONS) and run.is_stalled(frame, loop):
                return _convict(frame, loop)
        return None

    def blame(self, frames: list[FrameType], limit_s: float) -> Hang | None:
        """Say where a call is when its time runs out, and remember a loop that used most of that time."""
        for (frame, loop), run in [*self._runs.items()]:
            if self._cpu_clock() - run.started_cpu_s > max(limit_s / 4, 2 * REPEAT_S):
                _timed_out[frame.f_code, loop] = REPEAT_S
                return hang_at(LATE, frame, loop.lines.start)
        return hang_at(LATE, frames[0]) if frames else None

    def _deadlock(self, frames: list[FrameType]) -> Hang | None:
        frame = frames[0]
        place = (frame, frame.f_lasti)
        self._waiting_looks = self._waiting_looks + 1 if place == self._waiting_at else 0
        self._waiting_at = place
        if self._waiting_looks < 2:
            return None
        hang, lock = hang_at(LOCK, frame), awaited_lock(frame)
        held = (_stored(each, text) for each in frames for text in loops.entered(each.f_code, each.f_lineno or 0))
        if lock is None or (not any(each is lock for each in held) and _has_company(frame)):
            self._waiting_looks = 0
        elif hang in _deadlocks or self._waiting_looks > LOCK_LOOKS:
            _deadlocks.add(hang)
            self._waiting_looks = 0
            return hang
        return None


def awaited_lock(frame: FrameType) -> _thread.LockType | None:
    """Return the held `threading.Lock` that the frame's current line takes, if it names one."""
    if not (match := _TAKES_LOCK.match(linecache.getline(frame.f_code.co_filename, frame.f_lineno or 0).strip())):
        return None
    lock = _stored(frame, match[1] or match[2])
    return lock if isinstance(lock, _thread.LockType) and lock.locked() else None


def _stored(frame: FrameType, dotted_name: str) -> object:
    name, *attributes = dotted_name.split(".")
    return reduce(_stored_attribute, attributes, frame.f_locals.get(name, frame.f_globals.get(name)))


def _stored_attribute(owner: object, name: str) -> object:
    """Unlike `getattr`, this never runs a property."""
    namespaces = (getattr(owner, "__dict__", {}), *map(vars, type(owner).__mro__))
    return next((namespace[name] for namespace in namespaces if name in namespace), None)


def _has_company(frame: FrameType | None = None) -> bool:
    """Whether a thread other than the frame's (by default, this one) is in the learner's code or is about to be."""
    if ticks.NEEDED:
        return False
    own = frame or sys._getframe()
    tops = sys._current_frames()
    for thread in threading.enumerate():
        frames = list(unwinding.stack(tops.get(thread.ident or 0)))
        if thread is threading.main_thread():  # a cell that waits for a check or a panel can't act until that returns
            frames = list(
                takewhile(lambda each: not str(each.f_globals.get("__name__")).startswith("faultlab."), frames)
            )
        if own not in frames and (isinstance(thread, threading.Timer) or learner_frames(frames)):
            return True
    return False


def _convict(frame: FrameType, loop: loops.Loop) -> Hang:
    _endless.add((id(frame.f_code), loop))
    _monitor(frame.f_code, loop)
    return hang_at(LOOP, frame, loop.lines.start)


def listen(on_line: Callable[[FrameType, int], None]) -> None:
    """Have the monitored functions call `on_line` before each line. Whatever it raises, they raise."""

    def on_jump(_code: CodeType, source: int, target: int) -> None:
        frame = sys._getframe(1)
        lines = (line for start, end, line in frame.f_code.co_lines() if start <= target < end)
        if target <= source and next(lines) == frame.f_lineno:  # a loop on one line has no line events
            on_line(frame, frame.f_lineno)

    if sys.monitoring.get_tool(_TOOL) is None:
        sys.monitoring.use_tool_id(_TOOL, "faultlab")
    sys.monitoring.register_callback(_TOOL, _EVENTS.LINE, lambda _code, line: on_line(sys._getframe(1), line))
    sys.monitoring.register_callback(_TOOL, _EVENTS.JUMP, on_jump)


def _monitor(code: CodeType, loop: loops.Loop) -> None:
    monitored = _monitored.setdefault(id(code), (code, set()))[1]
    monitored.add(loop)
    has_one_liner = any(len(each.lines) == 1 for each in [*monitored])
    sys.monitoring.set_local_events(_TOOL, code, _EVENTS.LINE | (_EVENTS.JUMP if has_one_liner else 0))


def _release(code: CodeType, loop: loops.Loop) -> None:
    monitored = _monitored[id(code)][1]
    monitored.discard(loop)
    if not monitored:
        sys.monitoring.set_local_events(_TOOL, code, 0)


def _peak_bytes() -> int:
    if ticks.NEEDED:
        return 0
    import resource

    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * (1 if sys.platform == "darwin" else 1024)
