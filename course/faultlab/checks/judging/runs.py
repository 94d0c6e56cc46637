"""Runs a learner's nodes, and fails a check with a trace that opens at the event where things went wrong.

    trace = run(t, dict.fromkeys("ABC", t.objects[0]), scenario)  # fails if a handler raises
    if is_stale(read):
        wrong(t, trace, "B returned a stale value.", at=read.index)  # always fails

An instructor's check can instead state properties, for `search` to model-check or for `hold` to test on one trace.
`words` then maps each property's name to the message, in the learner's language, that explains its violation.
"""

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any, NoReturn

from faultlab.checks.judging.protocols.evidence import Cause
from faultlab.checks.judging.results.hangs import with_place
from faultlab.checks.judging.subject import Ref
from faultlab.checks.judging.trial import Trial
from faultlab.i18n import N_, _, number
from faultlab.sim import hangs
from faultlab.sim.cluster import NO_FAILURE
from faultlab.sim.explore import Exploration
from faultlab.sim.messages import Message
from faultlab.sim.node import Factory
from faultlab.sim.properties import OK, SOMETIMES, VIOLATED, Property, judge
from faultlab.sim.property_errors import is_raised
from faultlab.sim.scenario import Scenario
from faultlab.sim.trace import Finding, Trace
from faultlab.wording import said

__all__ = ["PREFIX", "Nodes", "Words", "explain", "hold", "run", "search", "sound", "wrong"]

PREFIX = "prefix"  # the key in `words` for the message to show if the nodes can't follow a search's `prefix`

Nodes = Mapping[str, Ref | Factory]
Words = Mapping[str, str]


def search(t: Trial, nodes: Nodes, properties: Iterable[Property], words: Words, **how: Any) -> Exploration:
    """Run `Trial.explore`. Fail if a property is violated, a `sometimes` isn't reached, or a handler raises.

    Any other property that the search's bounds leave undecided counts as holding."""
    try:
        result = t.explore(nodes, properties, **{"audit": False, **how})
    except ValueError:
        if how.get("prefix") and PREFIX in words:
            t.fail(words[PREFIX])
        raise
    for finding in result.findings:
        if finding.status == VIOLATED and finding.name in result.paths:
            trace = result.trace(finding.name)
            _fail(t, trace, next(other for other in trace.findings if other.name == finding.name), words)
    for finding in result.findings:
        if finding.kind == SOMETIMES and finding.status != OK:  # otherwise, a protocol that does nothing would pass
            t.fail(words.get(finding.name) or _("The model checker found no run in which {what}.", what=finding.name))
    return result


def run(t: Trial, nodes: Nodes, scenario: Scenario) -> Trace:
    """Simulate the scenario to its end, and return the trace. Fail if a handler raises or it hits the event limit."""
    return sound(t, t.world(nodes, scenario).run().trace())


def sound(t: Trial, trace: Trace) -> Trace:
    """Fail if a handler raised or the run hit the event limit. Otherwise, keep the trace for later failures."""
    t.keep(trace)
    failed = next((i for i, row in enumerate(trace.rows) if row[1] == "error"), None)
    if failed is not None:
        event = trace[failed]
        wrong(t, trace, _handler_error_message(event.node, str(event.detail)), failed, trace.tracebacks.get(failed, ""))
    if trace.stopped:
        wrong(t, trace, _event_limit_message(trace))
    return trace


def hold(t: Trial, trace: Trace, properties: Iterable[Property], words: Words) -> Trace:
    """Evaluate the properties after every event of a trace, and fail at the first violation."""
    judged = judge(trace, properties)
    if violations := [finding for finding in judged.findings if finding.status == VIOLATED]:
        _fail(t, judged, min(violations, key=lambda violation: violation.event), words)
    t.keep(trace)
    return judged


def wrong(
    t: Trial, trace: Trace, message: str, at: int | None = None, traceback: str = "", *, harmful: bool = False
) -> NoReturn:
    """Fail with `message`, and attach the trace, opened at event `at`. `harmful` is as in `Trial.fail`."""
    event = len(trace) - 1 if at is None else at
    t.keep(trace.with_findings(Finding(_("the check"), "always", VIOLATED, message, event)), at)
    t.traceback = traceback
    t.fail(message, harmful=harmful)


def explain(t: Trial, trace: Trace, symptom: str, at: int, cause: Cause | None, *, harmful: bool = False) -> NoReturn:
    """Fail with a symptom seen at event `at`. If its cause is known, add that and open the trace there instead."""
    if cause is None:
        wrong(t, trace, symptom, at, harmful=harmful)
    wrong(t, trace, f"{symptom} {cause.text}", cause.event, harmful=harmful)


def _message(violation: Finding, words: Words) -> str:
    """Explain a violation. A property that raised an exception gets a generic message instead of its own."""
    if is_raised(violation.because):
        text = N_("The check couldn't read your nodes' state or messages: {why}. Check their names and types.")
        return _(text, why=said(violation.because))
    return words.get(violation.name) or said(violation.because or violation.name)


def _fail(t: Trial, trace: Trace, violation: Finding, words: Words) -> NoReturn:
    message = _message(violation, words)
    t.traceback = ""
    if violation.name == NO_FAILURE:
        failure = trace.errors[0]
        message = _handler_error_message(failure.node, failure.error)
        t.traceback = next(iter(trace.tracebacks.values()), "")
    at = violation.event if violation.event >= 0 else len(trace) - 1
    t.keep(trace.with_findings(replace(violation, because=message)), at)
    t.fail(message)


def _event_limit_message(trace: Trace) -> str:
    kinds = Counter(row[1] for row in trace.rows)
    return _(
        "The simulator reached its event limit after {seconds} s of simulated time. Messages sent: {messages}. Timers "
        "fired: {timers}.",
        seconds=number(trace.end_s, 3),
        messages=number(kinds["send"]),
        timers=number(kinds["timer"]),
    )


def _handler_error_message(node: str, error: str) -> str:
    if isinstance(error, Message) and "exception" not in error.values:  # it timed out
        text = N_("Node {node}: {handler} ran too long and was stopped. Check it for an infinite loop.")
        hang = None
        with suppress(KeyError, ValueError, RecursionError):  # it comes from the learner's process
            hang = hangs.parse(json.loads(str(error.values["hang"])))
        return with_place(_(text, node=node, handler=error.values["handler"]), hang)
    return _("Node {node} raised {error}.", node=node, error=said(error))
