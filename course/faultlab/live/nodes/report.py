"""The result of a leader-kill drill, and how a notebook or a terminal shows it."""

import statistics
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any, NamedTuple

from faultlab import html_tags
from faultlab.console import escape_controls
from faultlab.html_tags import tag
from faultlab.i18n import N_, _, ngettext, number
from faultlab.live.nodes.window import window
from faultlab.sim.handler_errors import HandlerError, with_location
from faultlab.sim.history import OK, UNKNOWN, VIOLATED, Operation, Verdict, linearizable
from faultlab.sim.messages import msg
from faultlab.sim.trace import Trace
from faultlab.wording import said

LOST_SHOWN, FAILOVERS_SHOWN, VALUE_CHARS_MAX = 5, 5, 60
# A failover's window opens about one heartbeat before the kill. If writes never resume, it ends after STUCK_SHOWN_S.
BEFORE_S, AFTER_S, STUCK_SHOWN_S = 0.06, 0.01, 1.0
INFO = "info"
_STATUSES = {OK: html_tags.PASSED, VIOLATED: html_tags.FAILED, UNKNOWN: html_tags.UNKNOWN, INFO: html_tags.INFO}
SIGNS = {name: status.sign for name, status in _STATUSES.items()}
COLORS = {name: status.color for name, status in _STATUSES.items()}


class Failover(NamedTuple):
    """The leader `node` failed at `at_s` in the trace, and a write succeeded again `duration_s` later.

    If it was `isolated` first, the failure starts with the partition. `duration_s` is None if no write succeeded."""

    node: str
    at_s: float
    duration_s: float | None
    isolated: bool


class LostWrite(NamedTuple):
    """A write that was acknowledged at `acknowledged_s`, although a later read returned `found`."""

    key: str
    value: Any
    found: Any
    acknowledged_s: float


@dataclass(frozen=True, repr=False, eq=False)
class DrillReport:
    """The result of `kill_leaders`. As a condition, it's true only if your class finished the drill and passed.

    `problem` says why the drill stopped early, or is empty. If `recorded` is true, this is a stored run of the
    reference Raft, which says nothing about your class. Each `call` in `history` is ("write", key, value),
    ("read", key), or ("cas", key, expected, new)."""

    history: Sequence[Operation]
    failovers: Sequence[Failover]
    _build_trace: Callable[[], Trace]
    errors: Sequence[HandlerError] = ()
    problem: str = ""
    recorded: bool = False

    @cached_property
    def trace(self) -> Trace:
        """Everything that happened, in the same form as a simulated run. A recording has only its first failover."""
        return self._build_trace()

    @cached_property
    def acknowledged(self) -> list[Operation]:
        """The writes that the cluster acknowledged. Each one has its own key."""
        return completed(self.history, "write")

    @cached_property
    def lost(self) -> list[LostWrite]:
        lost = []
        for write, read in self._writes_read_back:
            _method, key, value = write.call
            if read.result != value:
                lost.append(LostWrite(key, value, read.result, write.returned_s or 0.0))
        return lost

    @cached_property
    def _writes_read_back(self) -> list[tuple[Operation, Operation]]:
        """Each acknowledged write whose key was read back, paired with the last read of that key."""
        reads = {read.call[1]: read for read in completed(self.history, "read")}
        return [(write, reads[write.call[1]]) for write in self.acknowledged if write.call[1] in reads]

    @cached_property
    def verdict(self) -> Verdict:
        return linearizable(self.history)

    def failover_trace(self, kill: int = 1) -> Trace:
        """Return the part of `trace` around one kill (the first is 1), short enough for `trace_panel`."""
        if type(kill) is not int or not 1 <= kill <= len(self.failovers):
            text = _("There's no kill number {kill}. Kills in this run: {n}.", kill=repr(kill), n=len(self.failovers))
            raise ValueError(text)
        return self._window(kill)

    def _window(self, kill: int) -> Trace:  # a recorded run overrides this
        node, at_s, duration_s, _isolated = self.failovers[kill - 1]
        if self.trace.end_s < at_s + (duration_s or 0.0):
            raise ValueError(_("The trace hit its size limit before kill {kill}. Choose an earlier one.", kill=kill))
        shown_s = STUCK_SHOWN_S if duration_s is None else duration_s + AFTER_S
        end_s = min(at_s + shown_s, self.trace.end_s)
        title = msg("Failover {kill} on a real cluster: leader {node} fails", kill=kill, node=node)
        return window(self.trace, at_s - BEFORE_S, end_s, title)

    def __bool__(self) -> bool:
        return self._headline()[0] == OK

    def __repr__(self) -> str:
        status, headline = self._headline()
        lines = [f"{SIGNS[status]} {headline}"]
        lines += [f"  {SIGNS[line_status]} {text}" for line_status, text in self._details()]
        return escape_controls("\n".join(lines))

    def _repr_html_(self) -> str:
        status, headline = self._headline()
        lines = [tag("b", SIGNS[status], " ", headline)]
        for line_status, text in self._details():
            icon = tag("b", SIGNS[line_status], style="flex:0 0 1em")
            lines.append(tag("div", icon, tag("span", text), style="display:flex;gap:.5em;margin-top:.3em"))
        return str(html_tags.card(COLORS[status], lines, style="overflow-wrap:anywhere"))

    def _headline(self) -> tuple[str, str]:
        """Return the overall status and its sentence. The most serious problem wins."""
        if self.recorded:
            return INFO, _("This is a recording of the reference Raft. Your code didn't run.")
        if self.errors:
            return VIOLATED, _error_line(self.errors[0])
        if self.problem:
            return VIOLATED, self.problem
        if not self.acknowledged:
            return VIOLATED, _("The cluster didn't acknowledge any writes.")
        if self.lost:
            n = len(self.lost)
            text = ngettext("The cluster lost {n} acknowledged write.", "The cluster lost {n} acknowledged writes.", n)
            return VIOLATED, text
        if self.verdict.status == VIOLATED:
            return VIOLATED, _("No writes were lost, but the cluster returned inconsistent results.")
        if self.verdict.status == UNKNOWN or len(self._writes_read_back) < len(self.acknowledged):
            return UNKNOWN, _("The drill was inconclusive. Run it again with fewer kills or clients.")
        kills = len(self.failovers)
        return OK, ngettext("The cluster survived {n} leader kill.", "The cluster survived {n} leader kills.", kills)

    def _details(self) -> Iterator[tuple[str, str]]:  # (status, sentence) for each line below the headline
        if not self.acknowledged:
            return
        yield from self._write_details()
        reason = said(self.verdict.because)
        summaries = {
            OK: _("The history is linearizable: {reason}.", reason=reason),
            VIOLATED: _("The history isn't linearizable: {reason}.", reason=reason),
            UNKNOWN: _("Linearizability is undecided: {reason}.", reason=reason),
        }
        yield self.verdict.status, summaries[self.verdict.status]
        for error in self.errors[1:]:
            yield VIOLATED, _error_line(error)
        yield from self._failover_details()

    def _write_details(self) -> Iterator[tuple[str, str]]:
        acknowledged, read_back = len(self.acknowledged), len(self._writes_read_back)
        status = OK if read_back == acknowledged else UNKNOWN
        if self.lost:
            status = VIOLATED
        text = N_("Writes: {acknowledged} acknowledged, {read} read back after a restart of all nodes, {lost} lost.")
        yield status, _(text, acknowledged=number(acknowledged), read=number(read_back), lost=number(len(self.lost)))
        for key, value, actual, at_s in self.lost[:LOST_SHOWN]:
            values = {"key": key, "value": value, "at": number(at_s, 2), "found": repr(actual)[:VALUE_CHARS_MAX]}
            yield VIOLATED, _("{key} = {value} was acknowledged at {at} s, but read back as {found}.", **values)
        if len(self.lost) > LOST_SHOWN:
            yield INFO, _("The report's .lost attribute lists all the lost writes.")

    def _failover_details(self) -> Iterator[tuple[str, str]]:
        times_ms = [1000 * failover.duration_s for failover in self.failovers if failover.duration_s is not None]
        if len(self.failovers) > FAILOVERS_SHOWN and times_ms:
            values = {"median": number(statistics.median(times_ms)), "longest": number(max(times_ms))}
            yield INFO, _("Failover time: the median was {median} ms, and the longest was {longest} ms.", **values)
            return
        for kill, (node, _at_s, duration_s, isolated) in enumerate(self.failovers, 1):
            if isolated:
                fault = _("Kill {kill}: leader {node} was isolated, then killed.", kill=kill, node=node)
            else:
                fault = _("Kill {kill}: leader {node} was killed.", kill=kill, node=node)
            if duration_s is None:
                yield VIOLATED, fault + " " + _("Writes never resumed.")
            else:
                yield INFO, fault + " " + _("Failover took {ms} ms.", ms=number(1000 * duration_s))


def completed(history: Sequence[Operation], name: str) -> list[Operation]:
    return [op for op in history if op.call[0] == name and not op.pending and not op.failed]


def _error_line(error: HandlerError) -> str:
    values = {"name": error.node, "error": said(with_location(error.error, error.traceback))}
    if "NotImplementedError" in error.error:
        return _("The class isn't finished yet. Node {name} crashed: {error}", **values)
    return _("Node {name} crashed: {error}", **values)
