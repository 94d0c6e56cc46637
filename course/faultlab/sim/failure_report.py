"""Plain-text reports on failed results, for pytest: what failed, the steps that led there, and how to replay them.

A report's first line is a summary that makes sense on its own. Like pytest's output, reports are in English.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from textwrap import indent
from typing import Any, TypeGuard, TypeVar

from faultlab.sim.error_text import truncate
from faultlab.sim.explore import Exploration, warnings_of
from faultlab.sim.handler_errors import with_location
from faultlab.sim.history.operations import Operation
from faultlab.sim.history.verdict import Verdict
from faultlab.sim.properties import ERROR, OK, OPEN, SOMETIMES, VIOLATED, _follows
from faultlab.sim.replay import prefix_argument
from faultlab.sim.text import readable
from faultlab.sim.trace import GONE, Finding, Trace, _description

RESULT_TYPES = (Exploration, Trace, Verdict)
REPORTS_MAX = 3
ITEMS_SEARCHED_MAX = 1000  # per list, tuple, or dict in the assertion
EVENTS_MAX = 60
OPERATIONS_MAX = 30
STATE_CHARS_MAX = 100
STATUSES_WORST_FIRST = (VIOLATED, ERROR, OPEN, OK)
RUN_TITLES = {
    VIOLATED: "Counterexample",
    ERROR: "Steps to the state in which it raised",
    OPEN: "The run in which the timer is held back",
}

_T = TypeVar("_T")


def reports(values: Sequence[object]) -> list[str]:
    """Return reports for the first few failed results among an assertion's values, or directly inside them."""
    failed = [result for result in _distinct(_results(values)) if not result]
    # In `assert linearizable(trace.history())`, the verdict is the point, even if the trace has open properties.
    failed.sort(key=lambda result: not isinstance(result, Verdict))
    return ["\n\n".join(filter(None, _paragraphs(result, values))) for result in failed[:REPORTS_MAX]]


def _paragraphs(result: Exploration | Trace | Verdict, values: Sequence[object]) -> Iterator[str]:
    if isinstance(result, Exploration):
        return _search_report(result)
    return _run_report(result) if isinstance(result, Trace) else _verdict_report(result, values)


def _results(values: Iterable[Any]) -> Iterator[Exploration | Trace | Verdict]:
    for value in values:
        if isinstance(value, RESULT_TYPES):
            yield value
        elif type(value) in (list, tuple, dict):
            items = value.values() if type(value) is dict else value
            yield from (item for item in islice(items, ITEMS_SEARCHED_MAX) if isinstance(item, RESULT_TYPES))


def _distinct(items: Iterable[_T]) -> list[_T]:
    return list({id(item): item for item in items}.values())


def _search_report(result: Exploration) -> Iterator[str]:
    findings = _worst_first(result.findings)
    failures = [finding for finding in findings if finding.status in (VIOLATED, ERROR)]
    for finding in failures[:REPORTS_MAX]:
        yield _headline(finding)
        yield from _counterexample(result, finding)
    if not failures:
        yield from _inconclusive_search(result, findings)
    yield "\n".join([result.summary, *map(_status_line, result.findings)])
    yield "\n".join(f"Warning: {warning}" for warning in warnings_of(result))


def _counterexample(result: Exploration, finding: Finding) -> Iterator[str]:
    path = (result.paths | result._error_paths).get(finding.name)
    if finding.kind == SOMETIMES and finding.status == VIOLATED:
        yield "No reachable state satisfies the property, so there's no counterexample to show."
        if result.cluster is not None and result.cluster.prefix:
            yield "The search started at the end of its prefix. Remove the prefix to search from the beginning."
    if path is None or result.cluster is None:
        return
    trace = result.trace(finding.name)
    title = RUN_TITLES[finding.status]
    events = _format_events(trace, end=len(trace), expression=f"result.trace({finding.name!r})")
    yield f"{title}:\n{events}"
    if not path:
        return
    placement = "in place of its prefix" if result.cluster.prefix else "as an extra argument"
    steps = "the steps up to the loop" if finding.name in result.loops else "these steps"
    yield f"To replay {steps}, pass this to the same explore() call {placement}:"
    yield indent(prefix_argument(result.cluster, path), "    ")


def _inconclusive_search(result: Exploration, findings: Sequence[Finding]) -> Iterator[str]:
    if result.suspicions:
        yield f"The search is inconclusive: {result.suspicions[0]}"
    elif result.exhausted:
        yield _headline(findings[0])
        yield from _counterexample(result, findings[0])
    else:
        yield f"The search is inconclusive: {result.stopped}"
        yield (
            "It found no violation, but only an exhaustive search passes. Use fewer nodes, calls, faults, or\n"
            "timers, or raise the limit with bounds=Bounds(...) or depth_max. To accept a partial search,\n"
            'assert that no finding in result.findings has the status "violated" or "error".'
        )


def _run_report(trace: Trace) -> Iterator[str]:
    if not len(trace):
        yield "The trace has no events."
        return
    findings = _worst_first(trace.findings)
    errors = trace.errors
    end = len(trace)
    if errors and not trace.violated:
        yield f"A handler raised an exception on {errors[0]}"
        end = errors[0].event + 1
    elif trace.stopped and all(finding.status in (OK, OPEN) for finding in findings):
        yield f"The run is inconclusive: {trace.stopped}"
    else:
        yield _headline(findings[0])
        if findings[0].event >= 0:  # -1 if no single event decided it
            end = findings[0].event + 1
    while end < len(trace) and _follows(trace, end):  # include the rest of that step
        end += 1
    yield f"Events:\n{_format_events(trace, end, 'trace')}"
    yield _replay_instructions(trace)
    if findings:
        yield "\n".join(["Properties:", *map(_status_line, trace.findings)])


def _replay_instructions(trace: Trace) -> str:
    if trace.scenario is None:
        return ""
    seed = trace.scenario["seed"]
    return f"To replay this run, call simulate() with this seed and the same other arguments:\n\n    seed={seed!r},"


def _format_events(trace: Trace, end: int, expression: str) -> str:
    """Format the last events before `end`, with their state changes. `expression` is Python code for the trace."""
    payloads: dict[int, Any] = {}  # by message number
    lines = []
    start = max(0, end - EVENTS_MAX)
    if start:
        lines.append(f"    (showing the last {EVENTS_MAX} of {end}; to see all, print {expression}.to_text())")
    previous_time = ""
    for index in range(end):
        event = trace[index]
        if event.kind == "send":
            payloads[event.number] = event.detail
        elif event.kind == "duplicate":  # its detail is the original's number
            payloads[event.number] = payloads.get(event.detail)
        if index < start:
            continue
        time = f"{event.at_s:4.0f}" if trace.untimed else f"{event.at_s:9.4f} s"
        margin = " " * len(time)
        text = with_location(_description(event, payloads), trace.tracebacks.get(index, ""))
        lines.append(f"{margin if time == previous_time else time}  {text}")
        previous_time = time
        for field, value in trace.changes.get(index, {}).items():
            change = "is deleted" if value is GONE else f"= {readable(value)}"
            lines.append(f"{margin}      {event.node}.{field} {truncate(change, STATE_CHARS_MAX, '...')}")
    return "\n".join(lines)


def _verdict_report(verdict: Verdict, values: Sequence[object]) -> Iterator[str]:
    outcome = "is violated" if verdict.status == VIOLATED else "is undecided"
    yield f"{verdict.model!r} {outcome}: {verdict.because}"
    # A verdict doesn't keep its history, so the history is known only if the assertion mentions exactly one.
    histories = _distinct(filter(_is_history, values))
    if len(histories) == 1:
        yield _format_history(histories[0], verdict.operations)
    traces = _distinct(value for value in values if isinstance(value, Trace))
    if len(traces) == 1:
        yield _replay_instructions(traces[0])


def _is_history(value: object) -> TypeGuard[Sequence[Operation]]:
    return isinstance(value, list | tuple) and bool(value) and all(isinstance(item, Operation) for item in value)


def _format_history(history: Sequence[Operation], marked: Sequence[int]) -> str:
    """Format the `marked` operations and a window around the first one, most of it before that operation."""
    focus = marked[0] if marked else 0
    start = max(0, min(focus - OPERATIONS_MAX * 3 // 4, len(history) - OPERATIONS_MAX))
    shown = [i for i in range(len(history)) if start <= i < start + OPERATIONS_MAX or i in marked]
    title = "History" if len(shown) == len(history) else f"History, {len(shown)} of {len(history)} operations"
    lines = [f"{title} (> marks the evidence):" if marked else f"{title}:"]
    for index in shown:
        operation = history[index]
        returned = "never" if operation.returned_s is None else f"{operation.returned_s:.4f} s"
        mark = ">" if index in marked else " "
        lines.append(f"  {mark} {index:3}  called {operation.called_s:.4f} s, returned {returned}  {operation}")
    return "\n".join(lines)


def _worst_first(findings: Iterable[Finding]) -> list[Finding]:
    return sorted(findings, key=lambda finding: STATUSES_WORST_FIRST.index(finding.status))


def _headline(finding: Finding) -> str:
    outcome = {VIOLATED: "is violated", ERROR: "has an error", OPEN: "is undecided"}[finding.status]
    reason = f": {finding.because}" if finding.because else ""
    return f"{finding.name!r} {outcome}{reason}"


def _status_line(finding: Finding) -> str:
    return f"  {finding.kind} {finding.name!r}: {finding.status}"
