"""The PostgreSQL failover panel: a replay of what was measured when a real primary was killed under load.

Replication stalls shortly before the kill. During the stall, an asynchronous primary keeps acknowledging payments that
the standby never gets, while a synchronous one makes its clients wait. The panel shows either the whole run, or only
the phases of the failover: detection, fencing, promotion, and the first payment.

Nothing is simulated. The data comes from the two runs that ship with the package, or from the learner's own:

    postgres_panel(postgres_failover(synchronous=True))

For the WAL itself, and for what happens when the old primary comes back, see `postgres_lab()`.
"""

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.live.postgres.failover import FAILED, KEPT, LOST, OUTCOMES, UNKNOWN, Failover, recorded_failovers
from faultlab.live.postgres.measurement import describe_host
from faultlab.widgets.kit.answers import option_for
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, number, outcome, preset, question, text_number

WHOLE, RECOVERY = "whole", "recovery"
# The margins before and after each time range, as fractions of its length.
AROUND = {WHOLE: (0.35, 0.44), RECOVERY: (0.27, 0.34)}
# The options for the number of lost payments, each with its upper limit.
LOSSES = (("none", 0), ("few", 5), ("some", 25))
MANY = "many"
SAME_SHARE = 0.25  # failover times this close count as equal, since repeated runs vary this much
LESS, SAME, MORE = "less", "same", "more"
PHASES = {
    "detection": N_("Detection"),
    "decision": N_("Fencing"),
    "promotion": N_("Promotion"),
    "first write": N_("First payment"),
}

_Span = tuple[float, float, str]  # a labeled interval of the time axis


class PostgresPanel(Panel):
    topic = "postgres"

    def __init__(self, runs: Sequence[Failover], **params: Any) -> None:
        self.runs = runs
        # Maps `synchronous` to the number (from 1) of the first run in that mode. The questions refer to these runs.
        self.first = {run.synchronous: i for i, run in reversed(list(enumerate(runs, 1)))}
        self._has_both_modes = len(self.first) == 2
        super().__init__(**params)

    def describe(self) -> dict[str, Any]:
        controls = [choice("part", _("Time range"), WHOLE, [(WHOLE, _("Whole run")), (RECOVERY, _("Failover only"))])]
        if len(self.runs) > 1:
            names = [(str(i), run_name(self.runs, i)) for i in range(1, len(self.runs) + 1)]
            controls.insert(0, choice("run", _("Replication mode"), "1", names))
        presets = self._presets()
        return {
            "title": _("PostgreSQL failover on real servers"),
            "chance": False,
            "question": presets[0]["question"],
            "reading": _("Each dot is a payment on a real PostgreSQL server."),
            "controls": controls,
            "presets": presets,
            "words": _words(),
            "time": {"end_s": 1.0, "speeds": [0.05, 0.2, 1]},
        }

    def _presets(self) -> list[dict[str, Any]]:
        modes = sorted(self.first)  # asynchronous first
        presets = [self._loss_preset(synchronous) for synchronous in modes]
        takeaway = _("Detection time depends on the health check interval, not on the hardware.")
        params = self._params(RECOVERY, synchronous=modes[0])
        presets.append(preset("phases", _("Failover phases"), takeaway, ask_longest(), **params))
        if self._has_both_modes:
            takeaway = _("A failover has the same steps in both modes.")
            params = self._params(RECOVERY, synchronous=True)
            presets.append(preset("compared", _("Failover time by mode"), takeaway, ask_compared(), **params))
        return presets

    def _loss_preset(self, synchronous: bool) -> dict[str, Any]:
        name = "synchronous" if synchronous else "asynchronous"
        if synchronous:
            takeaway = _("A synchronous primary keeps its clients waiting while replication is stalled.")
        else:
            takeaway = _("An asynchronous primary acknowledges payments that the standby doesn't have yet.")
        run = self._first_run(synchronous)
        return preset(name, _mode(run), takeaway, ask_lost(run), **self._params(WHOLE, synchronous))

    def _params(self, part: str, synchronous: bool) -> dict[str, Any]:
        """Return the control values that show the first run in a mode."""
        if len(self.runs) == 1:
            return {"part": part}  # there's no `run` control
        return {"part": part, "run": str(self.first[synchronous])}

    def _first_run(self, synchronous: bool) -> Failover:
        return self.runs[self.first[synchronous] - 1]

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        run = self.runs[int(params.get("run", 1)) - 1]
        part = params["part"]
        from_s, to_s = _time_range(run, part)
        # The axis counts from the kill. Shift the kill to a round time, so that the ticks are round too.
        zero_s = 10.0 * math.ceil(run.killed_s / 10)
        shift_s = zero_s - run.killed_s

        def shifted(at_s: float) -> float:
            return round(at_s + shift_s, 4)

        moments = [run.stuck_s, run.killed_s, run.detected_s, run.decided_s, run.promoted_s, run.first_write_s]
        spans = _run_spans(run, from_s, to_s) if part == WHOLE else self._failover_spans(run, moments)
        names = servers(run)
        return {
            "guide": _steps(run, [moment + shift_s for moment in moments], to_s + shift_s, part),
            "part": part,
            "zero_s": zero_s,
            "from_s": shifted(from_s),
            "time_end_s": shifted(to_s),
            "events": [shifted(moment) for moment in moments],
            "servers": names,
            "synchronous": run.synchronous,
            "payments": [  # [start, end, index into `servers`, index into `OUTCOMES`]
                [shifted(p.at_s), shifted(p.at_s + p.took_s), names.index(p.server), OUTCOMES.index(p.outcome)]
                for p in sorted(run.payments, key=lambda p: p.at_s + p.took_s)
            ],
            "spans": [[begin + shift_s, end + shift_s, label] for begin, end, label in spans],
            "source": source(run),
            "answers": self._answers(run),
            "columns": [run_name(self.runs, i) for i in range(1, len(self.runs) + 1)],
            "numbers": numbers(self.runs),
            "summary": f"{_lost_sentence(run)} {_phases_sentence(run)} {source(run)}",
            "log": log(run, moments),
        }

    def _failover_spans(self, run: Failover, moments: Sequence[float]) -> list[_Span]:
        """Return a span for each phase. If both modes were run, a synchronous run also gets each one's total."""
        spans = list(zip(moments[1:], moments[2:], (_(PHASES[name]) for name in run.phases()), strict=False))
        if run.synchronous and self._has_both_modes:
            for i in self.first.values():
                spans.append((run.killed_s, run.killed_s + self.runs[i - 1].recovery_s, run_name(self.runs, i)))
        return spans

    def _answers(self, run: Failover) -> dict[str, Any]:
        phases = run.phases()
        answers = {
            "lost": outcome(lost_answer(run.count(LOST)), _lost_sentence(run)),
            "longest": outcome(max(phases, key=phases.__getitem__), _phases_sentence(run)),
        }
        if self._has_both_modes:
            sync_s = self._first_run(synchronous=True).recovery_s
            async_s = self._first_run(synchronous=False).recovery_s
            text = _("Failover took {a} s with synchronous replication and {b} s with asynchronous replication.")
            because = text.format(a=text_number(sync_s, 2), b=text_number(async_s, 2))
            answers["compared"] = outcome(compared_answer(sync_s, async_s), because)
        return answers


def _time_range(run: Failover, part: str) -> tuple[float, float]:
    """Return the start and end of the time axis, including its margins."""
    begin_s = run.stuck_s if part == WHOLE else run.killed_s
    before_s, after_s = (share * (run.first_write_s - begin_s) for share in AROUND[part])
    last_payment_s = max(payment.at_s + payment.took_s for payment in run.payments)
    return max(0.0, begin_s - before_s), min(run.first_write_s + after_s, last_payment_s)


def _run_spans(run: Failover, from_s: float, to_s: float) -> list[_Span]:
    return [
        (from_s, run.stuck_s, _("In sync")),
        (run.stuck_s, run.killed_s, _("{s} s stall", s=text_number(run.killed_s - run.stuck_s, 1))),
        (run.killed_s, run.first_write_s, _("Downtime")),
        (run.first_write_s, to_s, _("Serving again")),
    ]


def _mode(run: Failover) -> str:
    return _("Synchronous replication") if run.synchronous else _("Asynchronous replication")


def servers(run: Failover) -> list[str]:
    """Return the names of the old primary and the new one."""
    return list(dict.fromkeys(payment.server for payment in run.payments))


def silent_from_s(run: Failover) -> float:
    """Return the time of the last acknowledgment before the outage."""
    ends = [p.at_s + p.took_s for p in run.payments if p.outcome in (KEPT, LOST)]
    return max((end_s for end_s in ends if end_s < run.first_write_s - 1e-3), default=run.killed_s)


def lost_answer(lost: int) -> str:
    return option_for(lost, dict(LOSSES), otherwise=MANY)


def compared_answer(this_s: float, other_s: float) -> str:
    if abs(this_s - other_s) <= SAME_SHARE * other_s:
        return SAME
    return LESS if this_s < other_s else MORE


def run_name(runs: Sequence[Failover], number: int) -> str:
    """Name a run by its replication mode, adding its number (from 1) if another run has the same mode."""
    run = runs[number - 1]
    name = _("Synchronous") if run.synchronous else _("Asynchronous")
    same_mode = sum(other.synchronous == run.synchronous for other in runs)
    return f"{number}: {name}" if same_mode > 1 else name


def source(run: Failover) -> str:
    origin = describe_host(run.software, run.machine, run.cores)
    return _("Recorded run: {origin}.", origin=origin) if run.recorded else _("Live run: {origin}.", origin=origin)


def ask_lost(run: Failover) -> dict[str, Any]:
    stall_s = text_number(run.killed_s - run.stuck_s, 1)
    stall = _("{mode} stalls for {s} s, and then the primary is killed.", mode=_mode(run), s=stall_s)
    prompt = _("How many acknowledged payments are lost?")
    few, some = LOSSES[1][1], LOSSES[2][1]
    options = [
        ("none", "0"),
        ("few", _("1 to {n}", n=few)),
        ("some", _("{a} to {b}", a=few + 1, b=some)),
        (MANY, _("More than {n}", n=some)),
    ]
    # Measure the load over the second half of the time before the stall.
    payments = sum(run.stuck_s / 2 <= payment.at_s < run.stuck_s for payment in run.payments)
    load = _("Clients make about {n} payments per second.", n=text_number(round(2 * payments / run.stuck_s, -1)))
    return question(f"{load} {stall} {prompt}", options, name="lost")


def ask_longest() -> dict[str, Any]:
    text = _("The primary is killed, and the standby takes over. Which phase of the failover takes the longest?")
    return question(text, [(phase, _(name)) for phase, name in PHASES.items()], name="longest")


def ask_compared() -> dict[str, Any]:
    text = _("How long does failover take with synchronous replication, compared with asynchronous?")
    options = [(LESS, _("Noticeably less time")), (SAME, _("About the same time")), (MORE, _("Noticeably more time"))]
    return question(text, options, name="compared")


def _words() -> dict[str, Any]:
    return {
        "roles": [[_("Primary"), _("Killed primary")], [_("Standby"), _("New primary")]],
        "holds": _("{n} copied"),
        "lost": _("Lost: {n}"),
        "told": _("{n} acknowledged"),
        "missing": _("Never copied"),
        "kill": _("Killed"),
        "clients": _("Clients"),
        "replication": _("Replication"),
        "stalled": _("Stalled"),
        "ms": _("{n} ms"),
        "unanswered": _("No response"),
    }


def _lost_sentence(run: Failover) -> str:
    old, new = servers(run)
    if not run.count(LOST):
        return _("Every payment that {old} acknowledged is also on {new}.", old=old, new=new)
    return _("Of the payments that {old} acknowledged, {n} never reached {new}.", old=old, n=run.count(LOST), new=new)


def _phases_sentence(run: Failover) -> str:
    ms = {name: _("{n} ms", n=text_number(1000 * took_s)) for name, took_s in run.phases().items()}
    return " ".join(f"{_(PHASES[name])}: {took}." for name, took in ms.items())


def numbers(runs: Sequence[Failover]) -> list[dict[str, Any]]:
    def row(label: str, value: Callable[..., float], digits: int = 0) -> dict[str, Any]:
        return number(label, *(text_number(value(run), digits) for run in runs))

    phases = [
        row(_("{phase} (ms)", phase=_(PHASES[name])), lambda run, name=name: 1000 * run.phases()[name])
        for name in PHASES
    ]
    return [
        row(_("Acknowledged payments"), lambda run: run.count(KEPT) + run.count(LOST)),
        row(_("Acknowledged but lost payments"), lambda run: run.count(LOST)),
        row(_("Payments with no response"), lambda run: run.count(FAILED) + run.count(UNKNOWN)),
        row(_("Median payment latency (ms)"), lambda run: run.usual_ms, digits=1),
        *phases,
        row(_("Total failover time (ms)"), lambda run: 1000 * run.recovery_s),
        row(_("Time without acknowledgments (ms)"), lambda run: 1000 * (run.first_write_s - silent_from_s(run))),
    ]


def _event_captions(run: Failover) -> list[str]:
    """Describe the stall, the kill, and the end of each failover phase, in that order."""
    old, new = servers(run)
    return [
        _("Replication from {old} to {new} stalls.", old=old, new=new),
        _("The primary, {old}, is killed.", old=old),
        ngettext(
            "After {n} failed health check, the controller declares {old} dead.",
            "After {n} failed health checks, the controller declares {old} dead.",
            run.misses,
            old=old,
        ),
        _("The controller fences {old} so that it can't restart as a primary.", old=old),
        _("The standby, {new}, is promoted to primary.", new=new),
        _("The new primary, {new}, acknowledges its first payment.", new=new),
    ]


def _steps(run: Failover, moments: Sequence[float], end_s: float, part: str) -> list[Step]:
    stalled, killed, detected, fenced, promoted, paid = map(step, _event_captions(run), moments)
    if part == RECOVERY:
        return [killed, detected | {"key": True}, fenced, promoted, paid, step("", end_s)]
    if run.synchronous:
        text = _("The primary can't acknowledge a payment until the standby has it.")
        callout = _("Clients wait")
    else:
        text = _("The primary doesn't wait for the standby, so it keeps acknowledging payments.")
        callout = _("{n} only on {old}", n=run.count(LOST), old=servers(run)[0])
    return [
        stalled | {"travel_ms": 700},
        step(text, killed["at"] - 2e-4, key=True, says=callout),  # pause just before the kill
        killed | {"at": detected["at"]},
        promoted | {"travel_ms": 400},
        step("", end_s, travel_ms=300),
    ]


def log(run: Failover, moments: Sequence[float]) -> list[str]:
    events = _event_captions(run)
    return [f"{signed(at_s - run.killed_s)} {_('s')}: {text}" for at_s, text in zip(moments, events, strict=True)]


def signed(seconds: float) -> str:
    return text_number(seconds, 3).replace("-", "−")


def postgres_panel(runs: Failover | Iterable[Failover] | None = None, **params: Any) -> PostgresPanel:
    """Show one or more results of `postgres_failover()`, or by default the two recorded runs.

    `run` selects the run to open with ("1", "2", ...), and `part` is "whole" or "recovery". `reveal=True` skips the
    prediction. Raises ValueError if `runs` holds anything else."""
    if runs is None:
        runs = recorded_failovers()
    failovers = list(runs) if isinstance(runs, Iterable) else [runs]
    if not failovers or not all(isinstance(run, Failover) for run in failovers):
        message = _(
            "postgres_panel() can't display this value. Pass the result of postgres_failover(), or a "
            "list of such results."
        )
        raise ValueError(message)
    return PostgresPanel(failovers, **params)
