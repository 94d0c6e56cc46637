"""The panel of a failover: what was measured when a real PostgreSQL primary was killed under its clients.

1. Inside each server are the payments that it holds: acknowledged and kept, acknowledged and lost, or unanswered.
2. Between them runs the link that carries the log. While it is stuck, an asynchronous primary goes on confirming
   alone, and a synchronous one keeps its clients waiting.
3. Time is counted from the kill. The whole story is one stretch of it, the recovery another, which shows the phases:
   detection, decision, promotion, first payment.
4. Nothing is computed anew: the panel shows runs of `postgres_failover()`, or the two of the package, and says which.

    postgres_panel(postgres_failover(synchronous=True))

Left out: the log between the servers, and the old primary that comes back (`postgres_lab()` has both).
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from faultlab.i18n import N_, _, ngettext
from faultlab.live.postgres.failover import FAILED, KEPT, LOST, OUTCOMES, UNKNOWN, Failover, recorded_failovers
from faultlab.live.postgres.measurement import describe_host
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import Panel, choice, number, outcome, preset, question, text_number

WHOLE, RECOVERY = "whole", "recovery"
AROUND = {WHOLE: (0.35, 0.44), RECOVERY: (0.27, 0.34)}  # shown before a part and after it, as shares of its length
# The answers to "how many": up to so many payments.
LOSSES = (("none", 0), ("few", 5), ("some", 25))
MANY = "many"
SAME_SHARE = 0.25  # runs of one kind differ by as much
LESS, SAME, MORE = "less", "same", "more"
PHASES = {
    "detection": N_("Detection"),
    "decision": N_("Fencing"),
    "promotion": N_("Promotion"),
    "first write": N_("First payment"),
}


class PostgresPanel(Panel):
    topic = "postgres"

    def __init__(self, runs: Sequence[Failover], **params: Any) -> None:
        self.runs = runs
        # The first run of each kind, by whether it was synchronous: the questions are about these.
        self.first = {run.synchronous: i for i, run in reversed(list(enumerate(runs, 1)))}
        super().__init__(**params)

    # -------- what it consists of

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
        def scenario(name: str, label: str, watch: str, asked: Any, synchronous: bool, part: str) -> dict[str, Any]:
            run = {"run": str(self.first[synchronous])} if len(self.runs) > 1 else {}
            return preset(name, label, watch, asked, part=part, **run)

        found = []
        if False in self.first:
            watch = _("An asynchronous primary acknowledges payments that the standby doesn't have yet.")
            asked = ask_lost(self.runs[self.first[False] - 1])
            found.append(scenario("asynchronous", _("Asynchronous replication"), watch, asked, False, WHOLE))
        if True in self.first:
            watch = _("A synchronous primary keeps its clients waiting while replication is stalled.")
            asked = ask_lost(self.runs[self.first[True] - 1])
            found.append(scenario("synchronous", _("Synchronous replication"), watch, asked, True, WHOLE))
        watch = _("Detection time depends on the health check interval, not on the hardware.")
        found.append(scenario("phases", _("Failover phases"), watch, ask_longest(), False not in self.first, RECOVERY))
        if len(self.first) == 2:
            watch = _("A failover has the same steps in both modes.")
            found.append(scenario("compared", _("Failover time by mode"), watch, ask_compared(), True, RECOVERY))
        return found

    # -------- what it computes

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        run = self.runs[int(params.get("run", 1)) - 1]
        # The kill stands at a round number of seconds, so that the ticks of the axis are round when counted from it.
        zero_s = 10.0 * math.ceil(run.killed_s / 10)
        shift_s = zero_s - run.killed_s
        begins_s = run.stuck_s if params["part"] == WHOLE else run.killed_s
        before_s, after_s = (share * (run.first_write_s - begins_s) for share in AROUND[params["part"]])
        from_s = max(0.0, begins_s - before_s)
        to_s = min(run.first_write_s + after_s, max(p.at_s + p.took_s for p in run.payments))
        moments = [run.stuck_s, run.killed_s, run.detected_s, run.decided_s, run.promoted_s, run.first_write_s]
        answers = {
            "lost": outcome(lost_answer(run.count(LOST)), _lost_sentence(run)),
            "longest": outcome(max(run.phases(), key=run.phases().__getitem__), _phases_sentence(run)),
        }
        if len(self.first) == 2:
            answers["compared"] = self._compared()
        compared = self.first.values() if len(self.first) == 2 and run.synchronous and params["part"] != WHOLE else ()
        edges, names = moments[1:], [_(PHASES[name]) for name in run.phases()]
        if params["part"] == WHOLE:
            edges = [from_s, run.stuck_s, run.killed_s, run.first_write_s, to_s]
            stalled = _("{s} s stall", s=text_number(run.killed_s - run.stuck_s, 1))
            names = [_("In sync"), stalled, _("Downtime"), _("Serving again")]
        spans = list(zip(edges, edges[1:], names, strict=False))
        spans += [(run.killed_s, run.killed_s + self.runs[i - 1].recovery_s, run_name(self.runs, i)) for i in compared]
        return {
            "guide": _steps(run, [moment + shift_s for moment in moments], to_s + shift_s, params["part"]),
            "part": params["part"],
            "zero_s": zero_s,
            "from_s": round(from_s + shift_s, 4),
            "time_end_s": round(to_s + shift_s, 4),
            "events": [round(moment + shift_s, 4) for moment in moments],
            "servers": servers(run),
            "synchronous": run.synchronous,
            "payments": [
                [round(p.at_s + shift_s, 4), round(p.at_s + p.took_s + shift_s, 4),
                 servers(run).index(p.server), OUTCOMES.index(p.outcome)]
                for p in sorted(run.payments, key=lambda p: p.at_s + p.took_s)
            ],
            "spans": [[begin + shift_s, end + shift_s, name] for begin, end, name in spans],
            "source": source(run),
            "answers": answers,
            "columns": [run_name(self.runs, i) for i in range(1, len(self.runs) + 1)],
            "numbers": numbers(self.runs),
            "summary": f"{_lost_sentence(run)} {_phases_sentence(run)} {source(run)}",
            "log": log(run, moments),
        }  # fmt: skip

    def _compared(self) -> dict[str, str]:
        alone, waiting = (self.runs[self.first[mode] - 1] for mode in (False, True))
        told = _(
            "Failover took {a} s with synchronous replication and {b} s with asynchronous replication.",
            a=text_number(waiting.recovery_s, 2), b=text_number(alone.recovery_s, 2),
        )  # fmt: skip
        return outcome(compared_answer(waiting.recovery_s, alone.recovery_s), told)


# ---------------------------------------------------------------- what a run says


def servers(run: Failover) -> list[str]:
    """The old primary and the new one."""
    return list(dict.fromkeys(payment.server for payment in run.payments))


def silent_from_s(run: Failover) -> float:
    """When the last payment was confirmed before the recovery; from then on no client hears of a success."""
    ends = [p.at_s + p.took_s for p in run.payments if p.outcome in (KEPT, LOST)]
    return max((end_s for end_s in ends if end_s < run.first_write_s - 1e-3), default=run.killed_s)


def lost_answer(lost: int) -> str:
    return next((name for name, most in LOSSES if lost <= most), MANY)


def compared_answer(this_s: float, other_s: float) -> str:
    if abs(this_s - other_s) <= SAME_SHARE * other_s:
        return SAME
    return LESS if this_s < other_s else MORE


def run_name(runs: Sequence[Failover], number: int) -> str:
    """What a run is called among the others: by its kind, and by its number where that is not enough."""
    run = runs[number - 1]
    name = _("Synchronous") if run.synchronous else _("Asynchronous")
    alike = sum(other.synchronous == run.synchronous for other in runs)
    return f"{number}: {name}" if alike > 1 else name


def source(run: Failover) -> str:
    """Which run this is, in one line."""
    origin = describe_host(run.software, run.machine, run.cores)
    return _("Recorded run: {origin}.", origin=origin) if run.recorded else _("Live run: {origin}.", origin=origin)


# ---------------------------------------------------------------- in words


def ask_lost(run: Failover) -> dict[str, Any]:
    stuck_s = text_number(run.killed_s - run.stuck_s, 1)
    mode = _("Synchronous replication") if run.synchronous else _("Asynchronous replication")
    stall = _("{mode} stalls for {s} s, and then the primary is killed.", mode=mode, s=stuck_s)
    asked = _("How many acknowledged payments are lost?")
    few, some = LOSSES[1][1], LOSSES[2][1]
    options = [
        ("none", "0"),
        ("few", _("1 to {n}", n=few)),
        ("some", _("{a} to {b}", a=few + 1, b=some)),
        (MANY, _("More than {n}", n=some)),
    ]
    recent = sum(run.stuck_s / 2 <= payment.at_s < run.stuck_s for payment in run.payments)
    load = _("Clients make about {n} payments per second.", n=text_number(round(2 * recent / run.stuck_s, -1)))
    return question(f"{load} {stall} {asked}", options, name="lost")


def ask_longest() -> dict[str, Any]:
    text = _("The primary is killed, and the standby takes over. Which phase of the failover takes the longest?")
    return question(text, [(phase, _(name)) for phase, name in PHASES.items()], name="longest")


def ask_compared() -> dict[str, Any]:
    return question(
        _("How long does failover take with synchronous replication, compared with asynchronous?"),
        [(LESS, _("Noticeably less time")), (SAME, _("About the same time")), (MORE, _("Noticeably more time"))],
        name="compared",
    )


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
    def row(label: str, value: Any, digits: int = 0) -> dict[str, Any]:
        return number(label, *(text_number(value(run), digits) for run in runs))

    phases = [
        row(_("{phase} (ms)", phase=_(PHASES[name])), lambda run, name=name: 1000 * run.phases()[name])
        for name in PHASES
    ]
    return [
        row(_("Acknowledged payments"), lambda run: run.count(KEPT) + run.count(LOST)),
        row(_("Acknowledged but lost payments"), lambda run: run.count(LOST)),
        row(_("Payments with no response"), lambda run: run.count(FAILED) + run.count(UNKNOWN)),
        row(_("Median payment latency (ms)"), lambda run: run.usual_ms, 1),
        *phases,
        row(_("Total failover time (ms)"), lambda run: 1000 * run.recovery_s),
        row(_("Time without acknowledgments (ms)"), lambda run: 1000 * (run.first_write_s - silent_from_s(run))),
    ]


def _events(run: Failover) -> list[str]:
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
    stalled, killed, detected, fenced, promoted, paid = map(step, _events(run), moments)
    if part == WHOLE:
        alone = _("The primary doesn't wait for the standby, so it keeps acknowledging payments.")
        says = _("{n} only on {old}", n=run.count(LOST), old=servers(run)[0])
        if run.synchronous:
            alone, says = _("The primary can't acknowledge a payment until the standby has it."), _("Clients wait")
        return [
            stalled | {"travel_ms": 700},
            step(alone, killed["at"] - 2e-4, key=True, says=says),
            killed | {"at": detected["at"]},
            promoted | {"travel_ms": 400},
            step("", end_s, travel_ms=300),
        ]
    return [killed, detected | {"key": True}, fenced, promoted, paid, step("", end_s)]


def log(run: Failover, moments: Sequence[float]) -> list[str]:
    said = _events(run)
    return [f"{signed(at_s - run.killed_s)} {_('s')}: {text}" for at_s, text in zip(moments, said, strict=True)]


def signed(seconds: float) -> str:
    return text_number(seconds, 3).replace("-", "−")


def postgres_panel(runs: Failover | Iterable[Failover] | None = None, **params: Any) -> PostgresPanel:
    """The panel of a killed PostgreSQL primary: of the two recorded runs, or of `postgres_failover()`, one or a list.

    `run` is the number of the run to begin with ("1", "2"), `part` "whole" or "recovery"; `reveal=True` shows the
    outcome without asking for a prediction. ValueError for what is no such run.
    """
    given = recorded_failovers() if runs is None else runs
    found = list(given) if isinstance(given, Iterable) else [given]
    if not found or not all(isinstance(run, Failover) for run in found):
        raise ValueError(
            _(
                "postgres_panel() can't display this value. Pass the result of postgres_failover(), or a "
                "list of such results."
            )
        )
    return PostgresPanel(found, **params)
