"""Checks for the bug hunt (exercise 3.7): the learner's schedule exposes a bug, and their class fixes it.

Schedules aren't built on `Spec`. The same schedule has to run on both the original and the repaired class, and it's
the learner's data, so it must never become code that the grader runs. `long_runs.py` has the hard cases.
"""

import ast
import random
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from faultlab.checks.exercises.replication.hunt.long_runs import RULE, SPECS
from faultlab.checks.exercises.replication.hunt.rules import CASES, HOLDS, Call, Case, Event, Impossible
from faultlab.checks.judging import Check, Schedule, Trial, register
from faultlab.checks.judging.registry import add
from faultlab.checks.judging.schema import ValidationError, parse_plan
from faultlab.checks.judging.specs.engine import Engine, SpecBatch
from faultlab.checks.judging.specs.spec import show
from faultlab.i18n import N_, _

EVENTS_MAX = 10  # in the learner's schedule
HIDDEN = 2  # generated schedules for each repaired class
OLD_EVENT_NAMES = {"again": "redeliver"}
# For each class, the titles of its two checks: one for the schedule, and one for the repair.
TITLES = {
    "tasks": (N_("Your schedule leaves a task unfinished"), N_("Every submitted task is eventually completed")),
    "replica": (N_("Your schedule makes the replica diverge"), N_("The replica always matches the primary")),
    "lag": (N_("Your schedule makes the monitor misreport the lag"), N_("Lag is the age of the oldest pending write")),
    "text": (N_("Your schedule garbles the document"), N_("The document is complete and in its original order")),
    "client": (N_("Your schedule loses, duplicates, or reorders a write"), N_("Every write arrives once and in order")),
}
X1, X2 = ["write", "x", 1], ["write", "x", 2]
EXAMPLES: dict[str, list[Schedule]] = {
    "tasks": [
        *([*(["submit", task] for task in tasks), ["died", worker]] for tasks in ("a", "abc") for worker in "AB"),
        [["died", "A"], ["submit", "a"], ["submit", "b"]],
    ],
    "replica": [
        [X1, X2, ["redeliver", 1]],
        [X1, X2, ["wait", 1], ["write", "x", 0], ["redeliver", 1], ["redeliver", 2]],
        [["write", 7, 1], ["write", "7", 2]],
    ],
    "lag": [[["write"], ["wait", 4], ["write"], ["wait", 0.5], ["replay"], ["wait", 5], ["replay"], ["write"]]],
    "text": [[["finished", 1], ["finished", 1]], [["finished", 3], ["finished", 2]]],
    "client": [[["down"], X1, X1, X2, ["write", "y", 3], ["down after", 1], ["write", "y", 4]]],
}
# The values that each argument of an event can have in a generated schedule.
DOMAINS: dict[str, dict[str, list[Sequence[Any]]]] = {
    "tasks": {"finished": ["AB"], "died": ["AB"]},
    "replica": {"write": [["x", "y", 7], [0, False, 1, "", "a"]], "wait": [[0, 1, 3600]], "redeliver": [range(1, 6)]},
    "lag": {"wait": [[0.25, 0.5, 2, 3600]]},
    "text": {"finished": [[1, 2, 3]]},
    "client": {"write": ["zyx", range(5)], "down after": [range(4)]},
}


def events_of(case: Case, value: Any) -> list[Event] | None:
    """Parse the learner's schedule. Returns None if it's still empty."""
    if not isinstance(value, list | tuple):
        raise ValidationError(_("The schedule must be a list of events, not {value}.", value=show(value)))
    if len(value) > EVENTS_MAX:
        template = N_("The schedule is too long: the limit is {limit} events, and it has {n}.")
        raise ValidationError(_(template, limit=EVENTS_MAX, n=len(value)))
    return [_parse_event(case, number, event) for number, event in enumerate(value, 1)] or None


def _parse_event(case: Case, number: int, event: Any) -> Event:
    is_sequence = isinstance(event, list | tuple) and len(event) > 0
    name, *args = event if is_sequence else [event]  # a learner who types ("up") means ("up",)
    name = OLD_EVENT_NAMES.get(name, name) if isinstance(name, str) else ""
    where = {"n": number, "event": show(event)}
    if name not in case.events:
        names = ", ".join(case.events)
        raise ValidationError(_("Event {n}, {event}, must start with one of: {names}.", names=names, **where))
    arg_types = case.events[name]
    if len(args) != len(arg_types) or not all(map(isinstance, args, arg_types)):
        form = ", ".join([repr(name), *(getattr(kind, "__name__", str(kind)) for kind in arg_types)])
        raise ValidationError(_("Event {n}, {event}, has the wrong arguments. Expected ({form}).", form=form, **where))
    return (name, *args)


def _parse_case(case: Case, engine: Engine, text: str) -> Schedule:
    if f" = {case.given.__name__}(" in text:
        return engine.parse(text)
    try:
        events = [ast.literal_eval(line.strip()) for line in text.splitlines() if line.strip()]
    except SyntaxError, ValueError:
        raise ValidationError(_("Each line of the test case must be one event, written as a tuple.")) from None
    return [_parse_event(case, number, event) for number, event in enumerate(events, 1)]


def _run_logged(case: Case, t: Trial, events: Sequence[Event], new: Callable[..., Call], lenient: bool) -> str:
    """Run a schedule on the objects that `new` constructs, and log the calls to the latest one."""

    def annotate_last_line(text: str) -> None:
        line, annotation = t.log[-1]
        t.log[-1] = [line, f"{annotation}; {text}" if annotation else text]

    def logged_send(function: Call, key: Any, value: Any) -> None:
        try:
            function(key, value)
        except ConnectionError:
            annotate_last_line(f"send({show(key)}, {show(value)}) " + _("raised {error}", error="ConnectionError"))
            raise
        annotate_last_line(f"send({show(key)}, {show(value)})")

    def logged_call(target: Call, method: str, *args: Any) -> Any:
        t.log.append([f"obj.{method}({', '.join(map(show, args))})", ""])
        if (value := target(method, *args)) is not None:
            annotate_last_line(_("returned {value}", value=show(value)))
        return value

    def make(*args: Any) -> Call:
        shown = ", ".join("send" if callable(arg) else show(arg) for arg in args)  # the only callback is `send`
        t.log[:] = [[f"obj = {case.given.__name__}({shown})", ""]]
        logged_args = [partial(logged_send, arg) if callable(arg) else arg for arg in args]
        return partial(logged_call, new(*logged_args))

    try:
        return case.play(make, events, lenient)
    except Impossible as why:
        t.fail(str(why))


def _exposes_bug(case: Case, t: Trial, events: Sequence[Event]) -> bool:
    def new(*values: Any) -> Call:
        original = case.given(*values)
        return lambda method, *arguments: getattr(original, method)(*arguments)

    return bool(_run_logged(case, t, events, new, lenient=False))


def _check_schedule(case: Case, t: Trial, _schedule: Schedule) -> None:
    t.expect(_exposes_bug(case, t, parse_plan(t, partial(events_of, case))), _(HOLDS))


def _check_repair(case: Case, engine: Engine, t: Trial, schedule: Schedule) -> None:
    """Run `schedule` on the repaired class. An empty one stands for the learner's own schedule."""
    if schedule and isinstance(schedule[0], str):  # a program, not a list of events
        engine.judge(RULE, t, schedule)
        return
    own = parse_plan(t, partial(events_of, case), t.objects[1])
    # Otherwise, a failure card for the unchanged class would give the bug away.
    t.expect(_exposes_bug(case, t, own), _("Your fix is graded only once your schedule reproduces the bug."))
    t.minimal_case = [repr(tuple(event)) for event in schedule]
    violation = _run_logged(case, t, schedule or own, lambda *args: partial(t.call, t.new(*args)), lenient=True)
    t.expect(not violation, violation)


def _generate(name: str, rng: random.Random) -> Schedule:
    kinds = list(CASES[name].events)
    boosts = {"write": 2, "submit": 2, "finished": 2}  # favor the events that make progress over faults
    weights = [rng.choice([0.3, 1, 3]) * boosts.get(kind, 1) for kind in kinds]
    events = []
    for number, kind in enumerate(rng.choices(kinds, weights, k=rng.randint(4, 24))):
        if kind == "submit":
            events.append([kind, f"t{number}"])
        else:
            events.append([kind, *map(rng.choice, DOMAINS[name].get(kind, ()))])
    return events


for _name, _case in CASES.items():
    _engine = Engine(SPECS[_name])
    register(f"hunt.{_name}", title=TITLES[_name][0], examples=[[]])(partial(_check_schedule, _case))
    # `register` doesn't take `parse`, which reads a test case that's written as text.
    _repaired = Check(
        name=f"hunt.{_name}_repaired",
        title=TITLES[_name][1],
        run=partial(_check_repair, _case, _engine),
        examples=[[], *EXAMPLES[_name]],
        generate=partial(_generate, _name),
        hidden=HIDDEN,
        parse=partial(_parse_case, _case, _engine),
        batches=[SpecBatch(_engine, {f"hunt.{_name}_repaired": RULE})],
    )
    add(_repaired)
