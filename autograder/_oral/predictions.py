"""Short cases to predict, taken from the checks' generators. Each answer is what the student's code really did."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from random import Random
from typing import Any, NamedTuple

from autograder._oral.session import Part, Session, new_seed
from autograder._oral.sheet import Exhibit, Log, Question, annotated, rounded
from autograder.judge import postgres
from faultlab.checks.judging import Check, Failed, Schedule, Trial
from faultlab.checks.judging.engine import _ENGINES, Engine, Findings, Report
from faultlab.checks.judging.evidence import HANDLER_EVENTS
from faultlab.checks.judging.story import Story, _told
from faultlab.checks.judging.subject import Ref
from faultlab.i18n import N_, _
from faultlab.sim.text import readable
from faultlab.sim.trace import GONE, Trace
from faultlab.sim.world import World

LINES_MAX, CHARS_MAX = 8, 560
CALLS_MIN, STATEMENTS_MAX = 4, 10
ATTEMPTS = 4
SHRINK_RUNS_MAX = 80
# Nobody can work out a random number in their head, and running out of time shows nothing about the design.
UNPREDICTABLE = ("uniform_at('random')", "count_choices(", "within(")
# What the helpers in a test case do, by a string that shows that the case uses one.
HELPERS = {
    "request(": N_("request(x) returns or raises x."),
    "operation(": N_("operation([...]) returns or raises each item in turn, and repeats the last one."),
    "uniform_at(": N_("uniform_at(p) picks the point p of a range, from 0 (lowest) to 1 (highest)."),
    "begin(": N_("begin starts a call and leaves its request running until finish."),
    "repeat(": N_("repeat(n, f) calls f n times."),
    "words_by_length(": N_(
        'A worker returns (length, word) for each word except "the". dies_after says how many parts it finishes.'
    ),
}


class Case(NamedTuple):
    shown: list[Exhibit]
    answer: list[Exhibit]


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
        return _program
    if check.name.partition(".")[0] in postgres.TOPICS:
        return _payment
    return _observed


def _is_short(lines: list[str]) -> bool:
    return len(lines) <= LINES_MAX and sum(map(len, lines)) <= CHARS_MAX


def _one_of_each_kind(groups: Mapping[Any, list[Any]], rng: Random) -> Iterator[Any]:
    """Choosing by kind makes a rare outcome, such as a failed probe, as likely as the routine one."""
    for kind in rng.sample(list(groups), len(groups)):
        yield rng.choice(groups[kind])


def _shape(text: str) -> str:
    return re.sub(r"'[^']*'|[-\d.]+", "", text)[:60]


# Objects and functions: a test case is a program.


def _program(session: Session, check: Check, rng: Random) -> Case | None:
    engine, seed = _ENGINES[check.name], new_seed(rng)
    prefixes: dict[str, list[Schedule]] = {}
    for case in check.hidden_cases(seed):
        if any(helper in line for line in case for helper in UNPREDICTABLE):
            continue
        report = _run(engine, session.trial(Trial, seed), case)
        for end, (result, _now_s) in enumerate(report.results, start=1):
            outcome = engine.spec().describe(result)
            if outcome and not _is_setup(result.line, session.part):
                prefixes.setdefault(_shape(outcome), []).append(case[:end])
    for _attempt, prefix in zip(range(ATTEMPTS), _one_of_each_kind(prefixes, rng), strict=False):
        if lines := _shortened(session, check, prefix, seed):
            return _program_case(engine, _run(engine, session.trial(Trial, seed), lines))
    return None


def _run(engine: Engine, trial: Trial, case: Schedule) -> Report:
    return engine._compare(case, engine._run(trial, case, Findings()), keep=True)


def _is_setup(line: str, part: Part) -> bool:
    if line.startswith("clock.") or " = copy(" in line:
        return True
    return any(f" = {name}(" in line for name in part.objects)


def _shortened(session: Session, check: Check, case: Schedule, seed: int) -> Schedule | None:
    """Shrink a case while its last line does the same. Stop once it's short, or every student would get one minimum."""
    engine = _ENGINES[check.name]

    def ending(trial: Trial, lines: Schedule) -> tuple[str, str] | None:
        report = _run(engine, trial, lines)
        # The model stops early if shrinking made the case invalid. A violation stops it too, but that's worth asking.
        if len(report.results) < len(lines) or (report.stopped and not report.violations):
            return None
        last = report.results[-1][0]
        return last.line.partition("(")[0], engine.spec().describe(last)

    wanted = ending(session.trial(Trial, seed), case)
    if wanted is None:
        return None
    is_stateful = " = " in case[0]
    if is_stateful and ending(session.trial(Trial, seed), [case[0], case[-1]]) == wanted:
        return None  # The history doesn't matter, so the case would be trivial.
    best = case if is_stateful else case[-1:]

    def ends_the_same(trial: Trial, lines: Schedule) -> None:
        nonlocal best
        if ending(trial, lines) == wanted:
            best = lines
            trial.fail("")  # The shrinker keeps the cases that fail.

    target = replace(check, run=ends_the_same)
    verdict = session.play(target, best, seed)
    if verdict or verdict.lost:
        return None  # The code behaved differently the second time.
    session.shrink(target, verdict, SHRINK_RUNS_MAX, is_done=lambda: _is_short(best))
    return best if _is_short(best) else None


def _program_case(engine: Engine, report: Report) -> Case:
    log = engine._log(report.results)
    program = "\n".join(line for line, _outcome in log)
    last = report.results[-1][0]
    prompt = _("What does the last line do?") if len(log) > 1 else _("What does this call do?")
    if last.then and last.then.line != "clock()":
        prompt = _("What does the last line do, and what is {query} afterward?", query=last.then.line)
    shown = [Exhibit(prompt, program)]
    if legend := [_(text) for helper, text in HELPERS.items() if helper in program]:
        shown.append(Exhibit(" ".join(legend)))
    answer = _log_answer(prompt, log)
    if report.violations:
        answer.append(Exhibit(_("Their code breaks the contract here. {what}", what=report.violations[0].message)))
    return Case(shown, answer)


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
    for index in _one_of_each_kind(kinds, rng):
        event = trace[index]
        before = _fields(trace.state(index - 1)[event.node])
        trigger, result = rounded(_told(event, sent)), [*effects[index], *_fields(trace.changes[index])]
        if _is_short([", ".join(before), trigger]) and _is_short(result) and "…" not in trigger:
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
        if log[end - 1][1] and not lines[end - 1].startswith(tuple(methods[:2])) and _is_short(lines[:end]):
            ends.append(end)
    if not ends:
        return None
    end = rng.choice(ends[-3:])
    prompt = _("What does the last call return?")
    return Case([Exhibit(prompt, "\n".join(lines[:end]))], _log_answer(prompt, log[:end]))


def _log_answer(prompt: str, log: Log) -> list[Exhibit]:
    return [Exhibit(prompt, annotated(log)), Exhibit(_("Answer: {outcome}", outcome=log[-1][1]), is_key=True)]


# The payment service: a test case is a list of requests.


def _payment(session: Session, check: Check, rng: Random) -> Case | None:
    from faultlab.checks.exercises.ledger import cases, evidence, replay

    seed = new_seed(rng)
    lines: list[str] = []
    steps = []
    generated = _first(check, seed)
    for line, step in zip(generated, cases.parse(generated), strict=True):
        # A crash or a race stands for many runs, so it has no single outcome.
        if step.name in (*cases.FAULTS, "many", "tamper") or not _is_short([*lines, line]):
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
