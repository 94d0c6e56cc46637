"""The guarantees of the five classes in the bug hunt (exercise 3.7).

Each `play_` function runs a schedule on a class and returns how it violated its guarantee, or "". An event that can't
happen raises `Impossible`, or is skipped if `lenient`, since a repaired class may behave differently from the original.
"""

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from types import UnionType
from typing import Any

from faultlab.checks.exercises.replication.hunt.given import (
    LagMonitor,
    PatientClient,
    Replica,
    TaskController,
    TextJoiner,
)
from faultlab.checks.judging.specs.spec import equal, show
from faultlab.i18n import N_, _

Event = Sequence[Any]  # a name and its arguments, such as ("write", "x", 1)
Call = Callable[..., Any]  # calls a method of the object under test by name
Make = Callable[..., Call]  # constructs that object

WORKERS = ("A", "B")
PARTS = ("To be, ", "or not ", "to be.")
REFRAIN = ("row, ", "row, ", "boat")  # has equal parts, and isn't in alphabetical order
_START_S = 100.0  # not 0, so that a time can't pass for a duration
_LAG_TOLERANCE_S = 0.001
HOLDS = N_("The original class keeps its guarantee under this schedule.")


class Impossible(Exception):
    """An event that can't happen at this point in the schedule."""


@dataclass(frozen=True)
class Case:
    given: type  # the buggy class
    events: dict[str, tuple[type | UnionType, ...]]  # each event's argument types, by its name
    play: Callable[[Make, Sequence[Event], bool], str]  # runs a schedule


def _first_violation(events: Sequence[Event], lenient: bool, apply: Callable[..., str | None]) -> str:
    for number, event in enumerate(events, 1):
        try:
            if violation := apply(*event):
                return violation
        except Impossible as why:
            if not lenient:
                message = _("Event {n}, {event}, can't happen: {why}.", n=number, event=show(event), why=why)
                raise Impossible(message) from None
    return ""


def _require(is_possible: bool, why: str) -> None:
    if not is_possible:
        raise Impossible(why)


def _seconds(value: Any) -> float:
    _require(type(value) in (int, float) and 0 <= value < 1e9, _("the wait must be a nonnegative number of seconds"))
    return float(value)


def play_tasks(make: Make, events: Sequence[Event], lenient: bool) -> str:
    call = make(list(WORKERS))
    alive = list(WORKERS)
    running: dict[str, Any] = {}
    waiting: list[Any] = []

    def apply(event: str, task_or_worker: str) -> str:
        if event == "submit":
            waiting.append(task_or_worker)
        elif event == "finished":
            _require(task_or_worker in running, _("that worker isn't running a task"))
            del running[task_or_worker]
        else:
            _require(task_or_worker in alive and len(alive) > 1, _("only one worker can die, either A or B"))
            alive.remove(task_or_worker)
            if task_or_worker in running:
                waiting.append(running.pop(task_or_worker))
        assignments = call(event, task_or_worker)
        if not isinstance(assignments, dict):
            return _("Expected a dict of workers and their new tasks, got {got}.", got=show(assignments))
        for worker, task in assignments.items():
            placeholders = {"worker": show(worker), "task": show(task)}
            if worker not in WORKERS:
                return _("Task {task} went to worker {worker}, which doesn't exist.", **placeholders)
            if worker not in alive:
                return _("Task {task} went to worker {worker}, which is dead.", **placeholders)
            if worker in running:
                return _("Task {task} went to worker {worker}, which is still busy.", **placeholders)
            if task not in waiting:
                return _("Task {task} went to worker {worker}, but that task wasn't waiting.", **placeholders)
            running[worker] = waiting.pop(waiting.index(task))
        return ""

    violation = _first_violation(events, lenient, apply)
    while running and not violation:  # let the workers finish, which must drain the queue
        violation = apply("finished", min(running))
    if waiting and not violation:
        return _("Every live worker is idle, but task {task} was never completed.", task=show(waiting[0]))
    return violation


def play_replica(make: Make, events: Sequence[Event], lenient: bool) -> str:
    call, now_s = make(), _START_S
    writes: list[tuple[Any, ...]] = []  # (number, at_s, key, value)

    def apply(event: str, *args: Any) -> str:
        nonlocal now_s
        if event == "wait":
            now_s += _seconds(args[0])
            return ""
        if event == "write":
            writes.append((len(writes) + 1, now_s, *args))
        number = len(writes) if event == "write" else args[0]
        _require(1 <= number <= len(writes), _("there's no write with that number yet"))
        call("apply", *writes[number - 1])
        primary_data = {key: value for _number, _at_s, key, value in writes}
        for key, value in primary_data.items():
            actual = call("read", key)
            if repr(actual) != repr(value):  # unlike ==, this tells 0 from False
                return _mismatch(f"read({key!r})", show(value), actual)
        return ""

    return _first_violation(events, lenient, apply)


def play_lag(make: Make, events: Sequence[Event], lenient: bool) -> str:
    call, now_s = make(), _START_S
    pending_s: list[float] = []  # the time of each write that the replica hasn't replayed

    def apply(event: str, *args: Any) -> str:
        nonlocal now_s
        if event == "wait":
            now_s += _seconds(args[0])
        elif event == "write":
            pending_s.append(now_s)
            call("wrote", now_s)
        else:
            _require(bool(pending_s), _("the replica has no pending write"))
            pending_s.pop(0)
            call("replay")
        expected_s = now_s - min(pending_s, default=now_s)
        actual_s = call("lag_s", now_s)
        if equal(actual_s, expected_s, _LAG_TOLERANCE_S):
            return ""
        return _mismatch(f"lag_s({now_s})", f"{round(expected_s, 6)} ± {_LAG_TOLERANCE_S}", actual_s)

    return _first_violation(events, lenient, apply)


def play_text(make: Make, events: Sequence[Event], lenient: bool) -> str:
    def apply(call: Call, parts: Sequence[str], _event: str, part: int) -> None:
        _require(1 <= part <= len(parts), _("the parts are numbered 1 to 3"))
        call("finished", part, parts[part - 1])

    scheduled_parts = [part for _event, part in events]
    closing_events = [("finished", part) for part in (1, 2, 3) if part not in scheduled_parts]
    documents = [PARTS, REFRAIN] if lenient else [PARTS]  # only a repaired class gets the harder one
    for parts in documents:
        call = make()
        _first_violation([*events, *closing_events], lenient, partial(apply, call, parts))
        for _attempt in range(2):  # `result` must not consume the parts
            if (actual := call("result")) != "".join(parts):
                return _mismatch("result()", show("".join(parts)), actual)
    return ""


def play_client(make: Make, events: Sequence[Event], lenient: bool) -> str:
    written: list[tuple[Any, ...]] = []
    received: list[tuple[Any, ...]] = []
    writes_left = math.inf  # until the primary goes down

    def send(key: Any, value: Any) -> None:
        nonlocal writes_left
        if writes_left <= 0:
            raise ConnectionError("the primary is down")
        writes_left -= 1
        received.append((key, value))

    def apply(event: str, *args: Any) -> None:
        nonlocal writes_left
        if event == "write":
            written.append(args)
            call("write", *args)
        elif event == "down after":
            _require(type(args[0]) is int and args[0] >= 0, _("the number of writes must be a nonnegative integer"))
            writes_left = args[0]
        else:
            writes_left = 0 if event == "down" else math.inf

    call = make(send)
    _first_violation(events, lenient, apply)
    # One more write gives the client a chance to flush its buffer.
    _first_violation([("up",), ("write", "end", len(written))], lenient, apply)
    return "" if repr(received) == repr(written) else _mismatch(_("Writes on the primary"), show(written), received)


def _mismatch(what: str, expected: str, got: Any) -> str:
    return _("{what}: expected {expected}, got {got}.", what=what, expected=expected, got=show(got))


_KEY_VALUE = (str | int, object)
CASES: dict[str, Case] = {
    "tasks": Case(TaskController, {"submit": (str,), "finished": (str,), "died": (str,)}, play_tasks),
    "replica": Case(Replica, {"write": _KEY_VALUE, "wait": (object,), "redeliver": (int,)}, play_replica),
    "lag": Case(LagMonitor, {"write": (), "replay": (), "wait": (object,)}, play_lag),
    "text": Case(TextJoiner, {"finished": (int,)}, play_text),
    "client": Case(PatientClient, {"write": _KEY_VALUE, "down": (), "down after": (object,), "up": ()}, play_client),
}
