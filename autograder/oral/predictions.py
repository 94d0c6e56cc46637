"""Short cases to predict, taken from the checks' generators. Each answer is what the student's code really did."""

import re
from collections.abc import Mapping
from random import Random
from typing import Any

from autograder.judge import postgres
from autograder.oral.cases import LINES_MAX, Case, from_log, is_short, one_of_each_kind, with_plain_names
from autograder.oral.choices import Choice
from autograder.oral.programs import mistake_case, program_case
from autograder.oral.session import Session, new_seed
from autograder.oral.sheet import Exhibit, Log, Question, rounded
from faultlab.checks.judging import Check, Failed, Schedule, Trial
from faultlab.checks.judging.protocols.evidence import HANDLER_EVENTS
from faultlab.checks.judging.results.story import Story, _told
from faultlab.checks.judging.specs.engine import _ENGINES
from faultlab.checks.judging.subject import Ref, SubjectError
from faultlab.i18n import N_, _
from faultlab.sim.text import readable
from faultlab.sim.trace import GONE, Trace
from faultlab.sim.world import World

CALLS_MIN, STATEMENTS_MAX = 4, 10  # calls in a case from a call log, and SQL statements in an answer
ATTEMPTS = 4  # checks to try for one question
EXAMPLES_MAX = 4  # of a failed check, to search for the mistake


def predicted_mistake(session: Session, rng: Random) -> Question | None:
    """Ask the student to predict a case that their code gets wrong, or return None if there's no short one."""
    # A specification's checks share their cases, so one of them is enough.
    checks = list({_ENGINES.get(check.name, check.name): check for check in session.part.failed}.values())
    for check in rng.sample(checks, min(len(checks), ATTEMPTS)):
        if check.name.partition(".")[0] in postgres.TOPICS:
            continue
        find = mistake_case if check.name in _ENGINES else _observed_mistake
        if case := find(session, check, rng):
            return _question(session, case)
    return None


def prediction(session: Session, own: list[Choice], rng: Random) -> Question | None:
    """Ask the student to predict a case, or return None if none of the part's checks produces a short one."""
    checks = [check for check in session.part.checks if check.generate]
    # A long random schedule makes a poor question, so a task that has only those gets its examples with a new seed.
    checks = checks or [check for check in session.part.checks if check._has_hidden_cases]
    cases = []
    for check in rng.sample(checks, min(len(checks), ATTEMPTS)):
        if check.name in _ENGINES:
            case = program_case(session, check, own, rng)
        elif check.name.partition(".")[0] in postgres.TOPICS:
            case = _payment_case(session, check, rng)
        else:
            case = _observed_case(session, check, rng)
        if case:
            cases.append(case)
            if case.is_own and case.is_round:
                break
    return _question(session, max(cases, key=lambda case: (case.is_own, case.is_round))) if cases else None


def _question(session: Session, case: Case) -> Question:
    return Question(_("Predict"), session.part.task, case.shown, case.answer)


class _Observer(Trial):
    """Keeps each simulation that a check starts, with the names of the student's nodes in it."""

    worlds: list[tuple[World, list[str]]]
    failure = ""  # the check's message

    def world(self, nodes: Mapping[str, Any], *args: Any, **kwargs: Any) -> World:
        world = super().world(nodes, *args, **kwargs)
        self.worlds.append((world, [name for name, node in nodes.items() if isinstance(node, Ref)]))
        return world


def _observe(session: Session, check: Check, case: Schedule, seed: int) -> _Observer:
    observer = session.trial(_Observer, seed)
    observer.worlds = []
    try:
        check.run(observer, case)
    except Failed as failure:  # What the code did is worth asking about, whether or not the check accepts it.
        observer.failure = str(failure)
    return observer


def _observed_mistake(session: Session, check: Check, rng: Random) -> Case | None:
    """Ask about the step at which a protocol or a handwritten check fails."""
    seed = new_seed(rng)
    for example in [*check.examples[:EXAMPLES_MAX], *check.hidden_cases(seed)]:
        try:
            observer = _observe(session, check, example, seed)
        except SubjectError:
            continue
        if observer.failure and (case := _failing_step(observer, rng)):
            # Unlike a specification, such a check may notice a mistake only some steps after it happens.
            note = _("Their code fails a check at this step. {what}", what=rounded(observer.failure))
            return Case(case.shown, [*case.answer, Exhibit(note)], is_own=True)
    return None


def _failing_step(observer: _Observer, rng: Random) -> Case | None:
    if observer.worlds and observer.trace is not None and observer.at is not None:
        _world, nodes = observer.worlds[-1]
        return _handler_case(observer.trace, nodes, rng, at=observer.at)
    log = observer.log or _call_log(observer.story)
    if log and log[-1][1] and is_short([line for line, _outcome in log]):
        return from_log(_("What does the last call return?"), log)
    return None


def _observed_case(session: Session, check: Check, rng: Random) -> Case | None:
    """Run one test case of a protocol or a handwritten check, and ask about one moment in it."""
    seed = new_seed(rng)
    case = next(check.hidden_cases(seed)) if check.generate else rng.choice(check.examples)
    observer = _observe(session, check, case, seed)
    if observer.worlds:
        world, nodes = rng.choice(observer.worlds)
        return _handler_case(world.trace(), nodes, rng)
    return _call_case(observer.log or _call_log(observer.story), rng)


def _handler_case(trace: Trace, nodes: list[str], rng: Random, at: int | None = None) -> Case | None:
    """Ask how one of the student's `nodes` handles an event, given its state: the one `at` an index, or any."""
    messages, effects = _handler_effects(trace, nodes)
    by_kind: dict[tuple[Any, ...], list[int]] = {}  # event indexes by (kind, number of effects, *changed fields)
    for index, lines in effects.items():
        if changed := trace.changes.get(index):
            by_kind.setdefault((trace[index].kind, len(lines), *changed), []).append(index)
    indexes = list(one_of_each_kind(by_kind, rng))
    if at is not None:
        handlers = [index for index, event in enumerate(trace) if index <= at and event.kind in HANDLER_EVENTS]
        indexes = [index for index in handlers[-1:] if index in effects]
    for index in indexes:
        event = trace[index]
        state = ", ".join(_fields(trace.state(index - 1)[event.node]))
        trigger = rounded(_told(event, messages))
        result = [*effects[index], *_fields(trace.changes.get(index, {}))] or [_("no change")]
        if is_short([state, trigger]) and is_short(result) and "…" not in trigger:
            intro = N_("The nodes are {nodes}. Your node {node} is in this state:")
            shown = [
                Exhibit(_(intro, nodes=", ".join(trace.nodes), node=event.node), state),
                Exhibit(_("What does it send after this event, and which fields change?"), trigger),
            ]
            return Case(shown, [*shown, Exhibit(_("Answer:"), "\n".join(result), is_key=True)], is_own=True)
    return None


def _handler_effects(trace: Trace, nodes: list[str]) -> tuple[dict[int, Any], dict[int, list[str]]]:
    """Return the trace's messages by number, and what `nodes` sent in response to each event, by the event's index."""
    messages: dict[int, Any] = {}
    effects: dict[int, list[str]] = {}
    handler: int | None = None  # the index of the event that's being handled
    for index, event in enumerate(trace):
        if event.kind == "send":
            messages[event.number] = event.detail
        elif event.kind == "duplicate":
            messages[event.number] = messages.get(event.detail)
        if event.kind in HANDLER_EVENTS:
            handler = index
            if event.node in nodes and event.kind != "start":
                effects[index] = []
        elif event.kind in ("send", "reply", "refuse") and handler in effects:
            effects[handler].append(rounded(_told(event, messages)))
    return messages, effects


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


def _call_case(log: Log, rng: Random) -> Case | None:
    log = [entry for entry in log if not entry[0].startswith("#")][:LINES_MAX]
    lines = [line for line, _outcome in log]
    methods = [line.partition("(")[0] for line in lines]
    ends = []  # the lengths of the prefixes that end with a call worth asking about
    for end in range(CALLS_MIN, len(log) + 1):
        line, outcome = log[end - 1]
        # The first two calls are the constructor and the method that takes input, so ask about some other method.
        if outcome and not line.startswith(tuple(methods[:2])) and is_short(lines[:end]):
            ends.append(end)
    if not ends:
        return None
    return from_log(_("What does the last call return?"), log[: rng.choice(ends[-3:])])


def _payment_case(session: Session, check: Check, rng: Random) -> Case | None:
    from faultlab.checks.exercises.ledger import cases, evidence, replay

    seed = new_seed(rng)
    lines = with_plain_names(next(check.hidden_cases(seed)))
    steps = cases.parse(lines)
    ends = []  # the lengths of the prefixes that end with a request
    for end, step in enumerate(steps, start=1):
        # A crash or a race stands for many runs, so it has no single outcome.
        if step.name in (*cases.FAULTS, "many", "tamper") or not is_short(lines[:end]):
            break
        if step.name in ("transfer", "pay_bill", "relay", "reconcile"):
            ends.append(end)
    if not ends:
        return None
    end = rng.choice(ends[:3])
    try:
        history = replay.Replay(session.trial(Trial, seed), steps[:end]).play().state.history
    except replay.Violation:
        return None
    rows = list(evidence._rows(history.done[-1]._replace(in_full=True)))[1:]  # The first row is the call itself.
    statements = []
    for row in rows:
        sql = re.sub(r"\s*\n\s*", " ", row["text"])
        statements.append(f"{sql}  -> {row['outcome']}" if row["outcome"] else sql)
    if len(statements) > STATEMENTS_MAX:
        return None
    prompt = _("Which SQL statements does the last call run, and what does it return?")
    shown = [Exhibit(prompt, "\n".join(lines[:end]))]
    return Case(shown, [*shown, Exhibit(_("Answer:"), "\n".join(statements), is_key=True)], is_own=True)
