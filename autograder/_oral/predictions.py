"""Short cases to predict, taken from the checks' generators. Each answer is what the student's code really did."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from random import Random
from typing import Any

from autograder._oral.cases import LINES_MAX, Case, from_log, is_short, one_of_each_kind
from autograder._oral.programs import program_case
from autograder._oral.session import Part, Session, new_seed
from autograder._oral.sheet import Exhibit, Log, Question, rounded
from autograder.judge import postgres
from faultlab.checks.judging import Check, Failed, Schedule, Trial
from faultlab.checks.judging.engine import _ENGINES
from faultlab.checks.judging.evidence import HANDLER_EVENTS
from faultlab.checks.judging.story import Story, _told
from faultlab.checks.judging.subject import Ref
from faultlab.i18n import _
from faultlab.sim.text import readable
from faultlab.sim.trace import GONE, Trace
from faultlab.sim.world import World

CALLS_MIN, STATEMENTS_MAX = 4, 10
ATTEMPTS = 4


def prediction(session: Session, rng: Random) -> Question | None:
    """A case for this part, or None if none of its checks produces a short one."""
    checks = [check for check in session.part.checks if check.generate]
    for check in rng.sample(checks, min(len(checks), ATTEMPTS)):
        if case := _maker(check)(session, check, rng):
            return Question(_("Predict"), session.part.task, case.shown, case.answer)
    return None


def has_cases(part: Part) -> bool:
    return any(check.generate for check in part.checks)


def _maker(check: Check) -> Callable[[Session, Check, Random], Case | None]:
    if check.name in _ENGINES:
        return program_case
    if check.name.partition(".")[0] in postgres.TOPICS:
        return _payment
    return _observed


# Protocols and hand-written checks: run a test case, and ask about one moment in it.


class _Observer(Trial):
    """Keeps each simulation that a check starts, with the names of the student's nodes in it."""

    worlds: list[tuple[World, list[str]]]

    def world(self, nodes: Mapping[str, Any], *args: Any, **kwargs: Any) -> World:
        world = super().world(nodes, *args, **kwargs)
        self.worlds.append((world, [name for name, node in nodes.items() if isinstance(node, Ref)]))
        return world


def _observed(session: Session, check: Check, rng: Random) -> Case | None:
    seed = new_seed(rng)
    observer = session.trial(_Observer, seed)
    observer.worlds = []
    with suppress(Failed):  # What the code did is worth asking about, whether or not the check accepts it.
        check.run(observer, _first(check, seed))
    if observer.worlds:
        world, nodes = rng.choice(observer.worlds)
        return _handler(world.trace(), nodes, rng)
    return _opening_calls(observer.log or _call_log(observer.story), rng)


def _first(check: Check, seed: int) -> Schedule:
    return next(check.hidden_cases(seed))


def _handler(trace: Trace, nodes: list[str], rng: Random) -> Case | None:
    """One event at one of the student's nodes, with the node's state before it."""
    sent: dict[int, Any] = {}
    effects: dict[int, list[str]] = {}
    handler = -1
    for index, event in enumerate(trace):
        if event.kind == "send":
            sent[event.number] = event.detail
        elif event.kind == "duplicate":
            sent[event.number] = sent.get(event.detail)
        if event.kind in HANDLER_EVENTS:
            handler = index
            if event.node in nodes and event.kind != "start":
                effects[index] = []
        elif event.kind in ("send", "reply", "refuse") and handler in effects:
            effects[handler].append(rounded(_told(event, sent)))
    kinds: dict[tuple[Any, ...], list[int]] = {}
    for index, lines in effects.items():
        if changed := trace.changes.get(index):
            kinds.setdefault((trace[index].kind, len(lines), *changed), []).append(index)
    for index in one_of_each_kind(kinds, rng):
        event = trace[index]
        before = _fields(trace.state(index - 1)[event.node])
        trigger, result = rounded(_told(event, sent)), [*effects[index], *_fields(trace.changes[index])]
        if is_short([", ".join(before), trigger]) and is_short(result) and "…" not in trigger:
            shown = [
                Exhibit(
                    _(
                        "The nodes are {nodes}. Your node {node} is in this state:",
                        nodes=", ".join(trace.nodes),
                        node=event.node,
                    ),
                    ", ".join(before),
                ),
                Exhibit(_("What does it send after this event, and which fields change?"), trigger),
            ]
            return Case(shown, [*shown, Exhibit(_("Answer:"), "\n".join(result), is_key=True)])
    return None


def _fields(state: Mapping[str, Any]) -> list[str]:
    return [f"del {name}" if value is GONE else rounded(f"{name}={readable(value)}") for name, value in state.items()]


def _call_log(story: Story) -> Log:
    log: Log = []
    for event in story.events:
        if event.kind == "call":
            log.append([event.text, ""])
        elif event.kind == "reply" and log:
            log[-1][0] += "  # " + _("callback: {outcome}", outcome=event.text)
        elif event.kind == "done" and log and event.text != "None":
            log[-1][1] = event.text
    return log


def _opening_calls(log: Log, rng: Random) -> Case | None:
    """The first few calls of a test case, up to one that returns a value."""
    log = [entry for entry in log if not entry[0].startswith("#")][:LINES_MAX]
    lines = [line for line, _outcome in log]
    methods = [line.partition("(")[0] for line in lines]
    ends = []
    for end in range(CALLS_MIN, len(log) + 1):
        # The first method after the constructor feeds the object. The others show what it made of the input.
        if log[end - 1][1] and not lines[end - 1].startswith(tuple(methods[:2])) and is_short(lines[:end]):
            ends.append(end)
    if not ends:
        return None
    return from_log(_("What does the last call return?"), log[: rng.choice(ends[-3:])])


# The payment service: a test case is a list of requests.


def _payment(session: Session, check: Check, rng: Random) -> Case | None:
    from faultlab.checks.exercises.ledger import cases, evidence, replay

    seed = new_seed(rng)
    lines: list[str] = []
    steps = []
    generated = _first(check, seed)
    for line, step in zip(generated, cases.parse(generated), strict=True):
        # A crash or a race stands for many runs, so it has no single outcome.
        if step.name in (*cases.FAULTS, "many", "tamper") or not is_short([*lines, line]):
            break
        lines.append(line)
        steps.append(step)
    requests = [
        end for end, step in enumerate(steps, start=1) if step.name in ("transfer", "pay_bill", "relay", "reconcile")
    ]
    if not requests:
        return None
    end = rng.choice(requests[-2:])
    try:
        history = replay.Replay(session.trial(Trial, seed), steps[:end]).play().state.history
    except replay.Violation:
        return None
    rows = list(evidence._rows(history.done[-1]._replace(in_full=True)))[1:]
    statements = [
        re.sub(r"\s*\n\s*", " ", row["text"]) + (f"  -> {row['outcome']}" if row["outcome"] else "") for row in rows
    ]
    if len(statements) > STATEMENTS_MAX:
        return None
    shown = [
        Exhibit(_("Which SQL statements does the last call run, and what does it return?"), "\n".join(lines[:end]))
    ]
    return Case(shown, [*shown, Exhibit(_("Answer:"), "\n".join(statements), is_key=True)])
