"""The primary is silent, and a controller puts another server in its place: what becomes of the changes?

1. The cluster view shows which servers have each write. The timeline shows each server's role.
2. A change is written every half second. Every other writer asks the controller who leads; the others keep A's address
   until A refuses. So an old primary goes on being asked.
3. A change is lost if it was acknowledged and the newest primary does not have it in the end.

All comes from `models/takeover.py`. A learner's `Node` class takes the place of its `Controller`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from faultlab.i18n import _, ngettext, plural_forms
from faultlab.models.replication import FIRST, PRIMARY, SERVERS
from faultlab.models.takeover import ASK_S, CONTROLLER, MAJORITY, Controller, HastyController, servers
from faultlab.sim.faults import Fault, crash, cut, flat, heal, partition, pause, restart
from faultlab.sim.latency import Constant
from faultlab.sim.node import Node
from faultlab.sim.scenario import Client, Network, Scenario
from faultlab.sim.trace import Trace
from faultlab.sim.world import World
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import (
    Panel,
    choice,
    group,
    number,
    outcome,
    preset,
    question,
    slider,
    text_number,
    toggle,
)
from faultlab.widgets.kit.player.values import as_json

END_S, BEHIND_S, AWAY_S = 16.0, 2.0, 3.0
SPACING_S = 0.5
WRITES_S = [0.3 + SPACING_S * n for n in range(30)]
ACKNOWLEDGED, REFUSED, UNANSWERED, LOST = "acknowledged", "refused", "unanswered", "lost"
DIES, CUT_OFF, STILL = "dies", "cut", "still"

Json = dict[str, Any]


@dataclass(frozen=True)
class Write:
    """What became of one change: who was asked, and when the answer came."""

    at_s: float
    server: str
    fate: str
    done_s: float | None


@dataclass(frozen=True)
class Lead:
    """A server that began to lead."""

    at_s: float
    server: str
    epoch: int


# ---------------------------------------------------------------- the run


def faults_of(params: Mapping[str, Any]) -> tuple[Fault, ...]:
    from_s, back_s = params["from_s"], params["from_s"] + params["silent_s"]
    silent = {
        DIES: [crash(FIRST, from_s), restart(FIRST, back_s)],
        CUT_OFF: partition(f"{FIRST} | B C {CONTROLLER}", from_s),
        STILL: pause(FIRST, from_s, back_s),
    }[params["what"]]
    behind = [cut(FIRST, "B", BEHIND_S)] if params["behind"] else []
    away = [crash(CONTROLLER, AWAY_S)] if params["away"] else []
    return flat([behind, silent, away, heal(back_s)])


def played(controller: Callable[[], Node], params: Mapping[str, Any]) -> Trace:
    """Two runs: only the first one tells who leads when, and in the second one the writers know it."""

    def run(asked: Sequence[str]) -> Trace:
        clients = [
            Client(f"w{n}", [("write", n)], server, at_s, timeout_s=END_S)
            for n, (at_s, server) in enumerate(zip(WRITES_S, asked, strict=True))
        ]
        scenario = Scenario(END_S, network=Network(Constant(0.05)), faults=faults_of(params), clients=clients)
        nodes = {**servers(MAJORITY if params["majority"] else 1, params["fenced"]), CONTROLLER: controller}
        return World(nodes, scenario).run().trace()

    first = run([FIRST] * len(WRITES_S))
    leads = list(led(first))
    refused_s = min((event.at_s for event in first.of("refuse") if int(event.detail[0][1:-2]) % 2), default=END_S)

    def leader(at_s: float) -> str:
        return max((lead for lead in leads if lead.at_s <= at_s), key=epoch_of).server

    return run([FIRST if n % 2 and at_s <= refused_s else leader(at_s) for n, at_s in enumerate(WRITES_S)])


def epoch_of(lead: Lead) -> tuple[int, float]:
    return lead.epoch, lead.at_s


def led(trace: Trace) -> Iterator[Lead]:
    """Each time when a server began to lead."""
    epochs = dict.fromkeys(SERVERS, 1)
    for index, fields in trace.changes.items():
        at_s, _kind, name = trace.rows[index][:3]
        if name in epochs:
            epochs[name] = fields.get("epoch", epochs[name])
            if fields.get("role") == PRIMARY:
                yield Lead(at_s, name, epochs[name])


def written(trace: Trace) -> list[Write]:
    """What became of each change."""
    answers = {event.detail[0]: event for event in trace.of("reply", "refuse")}
    last = trace.at(END_S)
    leading = [last[name] for name in SERVERS if last[name].get("role") == PRIMARY]
    kept = max(leading, key=lambda node: node["epoch"])["log"] if leading else None
    found = []
    for event in trace.of("request"):
        request, (_write, value) = event.detail
        answer = answers.get(request)
        fate = UNANSWERED if answer is None else ACKNOWLEDGED if answer.kind == "reply" else REFUSED
        if fate == ACKNOWLEDGED and kept is not None and value not in kept:
            fate = LOST
        found.append(Write(event.at_s, event.node, fate, answer and answer.at_s))
    return found


def row_of(trace: Trace, name: str) -> Json:
    """A server's life: from when to when it was up, led or not, and in which epoch; and how long its log was."""
    now: Json = {"status": "up", "role": "", "epoch": 1}
    log: Json = {"length": 0, "epoch": 1}
    parts: list[list[Any]] = []
    logs: list[list[Any]] = []
    for index, (at_s, kind, node, *_rest) in enumerate(trace.rows):
        if node != name:
            continue
        fields = trace.changes.get(index, {})
        now |= {key: fields[key] for key in ("role", "epoch") if key in fields}
        now |= {"status": {"crash": "down", "pause": "still", "start": "up", "resume": "up"}.get(kind, now["status"])}
        log |= {"length": len(fields["log"])} if isinstance(fields.get("log"), list) else {}
        log |= {"epoch": fields["log_epoch"]} if isinstance(fields.get("log_epoch"), int) else {}
        state = [now["status"], now["role"] == PRIMARY, now["epoch"]]
        if not parts or parts[-1][1:] != state:
            parts.append([round(at_s, 3), *state])
        if not logs or logs[-1][1:] != [*log.values()]:
            logs.append([round(at_s, 3), *log.values()])
    return {"name": name, "parts": parts, "log": logs}


def decided(trace: Trace) -> list[Json]:
    """What the controller did: it asked the primary (and was answered or not), sealed an epoch, gave it a primary."""
    heard = [(event.at_s, event.other) for event in trace.of("deliver") if event.node == CONTROLLER]
    found: list[Json] = []
    known: list[tuple[str, str, Any]] = [("lead", FIRST, 1)]  # an epoch of a learner may be anything
    for event in trace.of("send"):
        message = event.detail
        due_s = event.at_s + ASK_S
        if event.node != CONTROLLER or due_s > END_S or not isinstance(message, (tuple, list)) or len(message) < 2:
            continue
        kind, epoch = message[:2]
        server = event.other if kind == "lead" else ""
        if kind not in ("lead", "seal"):
            continue
        new = (kind, server, epoch) not in known
        known.append((kind, server, epoch))
        if new or kind == "lead":
            answered = any(event.at_s < at_s <= due_s and who == event.other for at_s, who in heard)
            found.append({"at_s": round(event.at_s, 3), "kind": kind if new else "ask", "epoch": as_json(epoch),
                          "server": server, "answered": answered})  # fmt: skip
    return found


def both_lead_s(rows: Sequence[Json]) -> float:
    """For how long two servers that were up believed that they led."""
    moments = sorted({part[0] for row in rows for part in row["parts"]} | {END_S})

    def leading(at_s: float) -> int:
        parts = [[part for part in row["parts"] if part[0] <= at_s][-1] for row in rows]
        return sum(status != "down" and leads for _at_s, status, leads, _epoch in parts)

    return sum(to_s - from_s for from_s, to_s in pairwise(moments) if leading(from_s) > 1)


# ---------------------------------------------------------------- the panel


class TakeoverPanel(Panel):
    """Three servers, their controller, and the changes; see the module's docstring."""

    topic = "takeover"

    def __init__(self, controller: Callable[[], Node] | None = None, **params: Any) -> None:
        self.controllers: dict[str, Callable[[], Node]] = {"seals": Controller, "hasty": HastyController}
        if controller is not None:
            self.controllers = {"mine": controller, **self.controllers}
        super().__init__(**params)

    def describe(self) -> Json:
        labels = {"seals": _("Seal, then promote"), "hasty": _("Next server in list")}
        if "mine" in self.controllers:
            labels["mine"] = _("Your class ({name})", name=getattr(self.controllers["mine"], "__name__", "?"))
        return {
            "title": _("Automatic failover"),
            "chance": False,
            "question": _gone(
                _("Primary A acknowledges a write once two servers have it. B misses four writes, A crashes, and B is "
                  "promoted. How many acknowledged writes are lost?")
                if "mine" not in self.controllers else
                _("Primary A acknowledges a write once two servers have it. B misses four writes, A crashes, and your "
                  "controller steps in. How many acknowledged writes are lost?")
            ),
            "controls": [
                *group(
                    _("Primary A"),
                    choice("what", _("Failure type"), DIES,
                           [(DIES, _("Process crash")), (CUT_OFF, _("Network partition")),
                            (STILL, _("Process pause"))], menu=True),
                    slider("from_s", _("Outage start"), 4.0, 3.0, 8.0, 0.5, _("s"), more=True),
                    slider("silent_s", _("Outage duration"), 8.0, 0.5, 12.0, 0.5, _("s")),
                ),
                *group(
                    _("Replication"),
                    toggle("majority", _("Majority writes"), True),
                    toggle("fenced", _("Epoch fencing"), True),
                    toggle("behind", _("B misses writes"), True),
                ),
                *group(
                    _("Controller"),
                    choice("decides", _("Failover strategy"), "mine" if "mine" in self.controllers else "hasty",
                           [(name, labels[name]) for name in self.controllers], menu=True),
                    toggle("away", _("Controller crash at {n}\u00a0s", n=round(AWAY_S)), False),
                ),
            ],
            "presets": _presets("mine" in self.controllers),
            "reading": _("The controller checks the primary's health and replaces it if it stops responding."),
            "views": {"cluster": _("Cluster"), "run": _("Timeline")},
            "time": {"end_s": END_S, "speeds": [0.5, 1, 3]},
            "words": _words(),
        }  # fmt: skip

    def compute(self, params: Mapping[str, Any]) -> Json:
        trace = played(self.controllers[params["decides"]], params)
        rows = [row_of(trace, name) for name in SERVERS]
        writes, decisions, leads = written(trace), decided(trace), list(led(trace))
        counts = {
            fate: sum(write.fate == fate for write in writes) for fate in (ACKNOWLEDGED, LOST, REFUSED, UNANSWERED)
        }
        both_s = both_lead_s(rows)
        errors = trace.of("error")  # a server raises if it cannot read what the controller sends
        numbers = [
            number(_("Acknowledged writes"), counts[ACKNOWLEDGED] + counts[LOST]),
            number(_("Acknowledged writes lost"), counts[LOST]),
            number(_("Rejected writes"), counts[REFUSED]),
            number(_("Writes with no response"), counts[UNANSWERED]),
            number(_("Time with two primaries (s)"), text_number(both_s, 1)),
        ]
        changes = [lead.at_s for lead in leads if lead.epoch > 1]
        return {
            "guide": _steps(trace, params, writes),
            "featured": "silent_s" if params["away"] else "behind" if params["what"] == DIES else "majority",
            "messages": _messages(trace),
            "logs": {name: _log_history(trace, name) for name in SERVERS},
            "cuts": [[event.at_s, [" ".join(pair) for pair in event.detail]] for event in trace.of("cut")],
            "rows": rows,
            "decisions": decisions,
            "away_s": AWAY_S if params["away"] else None,
            "writes": [[write.at_s, write.server, write.fate, write.done_s] for write in writes],
            "counts": counts,
            "events": sorted({part[0] for row in rows for part in row["parts"]} | {one["at_s"] for one in decisions}),
            "rest_s": min(END_S, changes[0] + 1) if changes else params["from_s"] + 1,
            "answers": _answers(params, writes, leads, counts[LOST]),
            "numbers": numbers,
            "summary": _summary(counts[ACKNOWLEDGED] + counts[LOST], counts[LOST], both_s),
            "log": [_in_words(one) for one in decisions if one["kind"] != "ask" or not one["answered"]],
            "notice": _("Error in your class: {what}", what=errors[0].detail) if errors else None,
        }  # fmt: skip


def _log_history(trace: Trace, name: str) -> list[list[Any]]:
    """Each version of a server's log as [time, writes], where a write is an index into `written(trace)`."""
    order = [event.detail[1][1] for event in trace.of("request")]
    return [
        [trace.rows[index][0], [order.index(value) for value in fields["log"] if value in order]]
        for index, fields in trace.changes.items()
        if trace.rows[index][2] == name and isinstance(fields.get("log"), list)
    ]


def _messages(trace: Trace) -> list[Json]:
    lost = {event.number for event in trace.of("lose")}
    return [
        {"at_s": round(event.at_s, 3), "from": event.node, "to": event.other, "lost": event.number in lost}
        for event in trace.of("send")
        if event.node == CONTROLLER or event.detail[0] == "log"
    ]


def _steps(trace: Trace, params: Mapping[str, Any], writes: Sequence[Write]) -> list[Step]:
    def add(text: str, at_s: float, node: str = "", says: str = "", key: bool = False) -> None:
        steps.append(step(text, at_s, key=key, since=at_s - 0.3, says={"node": node, "text": says}))

    steps: list[Step] = []
    from_s, back_s = params["from_s"], min(END_S, params["from_s"] + params["silent_s"])
    start = _("Writes stop reaching B, but A keeps acknowledging them.")
    add(start if params["behind"] else _("A copies each write to both replicas."), from_s - 0.05)
    steps[0] |= {"since": BEHIND_S - 0.05, "skip_ms": 0, "travel_ms": 4000}
    lead = next((one for one in led(trace) if one.server != FIRST), None)
    outage = {
        DIES: _("A crashes and stops responding."),
        CUT_OFF: _("A partition cuts off A, but clients can still reach it."),
        STILL: _("The primary, A, freezes."),
    }
    add(outage[params["what"]], from_s + 0.1)
    if params["away"]:
        add(_("The controller is down, so nothing can replace A."), back_s - 0.05, key=True)
    elif lead is None:
        add(_("No failover happens, so A remains the primary."), back_s - 0.05, key=True)
    else:
        promoted = _("The controller promotes {server}.", server=lead.server)
        own, full = (len(trace.at(from_s - 0.01)[name].get("log", ())) for name in (lead.server, FIRST))
        says = _("Promoted with a short log") if (short := own < full) else _("New primary")
        if params["decides"] == "hasty":
            promoted = _("The controller promotes the next server in its list without comparing logs.")
        elif params["decides"] == "seals":
            promoted = _("The controller promotes {server} because no replica has a longer log.", server=lead.server)
        add(promoted, lead.at_s + 0.001, lead.server, says, key=not short)
        if params["what"] == CUT_OFF and lead.at_s < back_s - 0.1:
            add(_("A hasn't heard about the failover and still takes writes."), back_s - 0.05, key=short)
        else:
            add(_("Replicas copy the new primary's log and delete any writes it lacks."), lead.at_s + 0.1, key=short)
    if back_s < END_S and (lead is None or any(write.fate == LOST and write.at_s > from_s for write in writes)):
        add("", back_s + 0.45)
    return steps if steps[-1]["key"] else [*steps[:-1], steps[-1] | {"text": ""}]


def _summary(acknowledged: int, lost: int, both_s: float) -> str:
    writes = ngettext(
        "The cluster acknowledged {n} write and lost {lost}.",
        "The cluster acknowledged {n} writes and lost {lost} of them.",
        acknowledged,
        lost=lost,
    )
    overlap = _("For {s} s, two servers both believed they were the primary.", s=text_number(both_s, 1))
    return f"{writes} {overlap}" if round(both_s, 1) else writes


def _in_words(one: Json) -> str:
    at = text_number(one["at_s"], 1)
    if one["kind"] == "seal":
        return _("At {at} s, the controller starts epoch {epoch} and seals the servers.", at=at, epoch=one["epoch"])
    if one["kind"] == "lead":
        return _(
            "At {at} s, the controller promotes {server} to primary for epoch {epoch}.",
            at=at,
            server=one["server"],
            epoch=one["epoch"],
        )
    return _("At {at} s, server {server} misses a health check.", at=at, server=one["server"])


def _words() -> Json:
    return {
        "leads": _("Primary, epoch {n}"),
        "epoch": _("Epoch {n}"),
        "primary": _("Primary"),
        "replica": _("Replica"),
        "clients": _("Clients"),
        "logs": _("Logs (✓ = acknowledged write)"),
        "lost": plural_forms("{n} write lost", "{n} writes lost"),
        "list": _("Next in line:"),
        "stalled": _("link stalled"),
        "overwrite": _("copy my log"),
        "orders": {"ask": _("health check"), "seal": _("seal"), "lead": _("promote")},
        "hint": _("Click A, the controller, or a link to change the fault."),
        "stall": _("B misses writes"),
        "down": _("Crashed"),
        "still": _("Frozen"),
        "controller": _("Controller"),
        "lead": _("Promote {server}"),
        "sealed": _("Seal, then promote {server}"),
        "silent": {DIES: _("A is down"), CUT_OFF: _("A is partitioned"), STILL: _("A is paused")},
        "seconds": _("{n} s"),
        "fates": {
            ACKNOWLEDGED: _("Acked and kept"),
            LOST: _("Acked but lost"),
            REFUSED: _("Write rejected"),
            UNANSWERED: _("Unanswered"),
        },
    }


# ---------------------------------------------------------------- questions


def _gone(text: str) -> Json:
    return question(
        text, [("none", _("None of the writes")), ("one", _("One write")), ("more", _("Several writes"))], name="gone"
    )


def _presets(mine: bool) -> list[Json]:
    first = preset("next", _("Next server in list"), _("Majority writes don't help if you promote a lagging replica."))
    if mine:
        advice = _("Next, test your controller against a network partition, under Explore.")
        first = preset("mine", _("Your implementation"), advice)
    leads = question(
        _("Replica B stops replicating at 2 s, and the primary, A, crashes at 4 s. The controller compares the "
          "replicas' logs before promoting one. Which server ends up as the primary?"),
        [("A", _("A, after it restarts")), ("B", "B"), ("C", "C")],
        name="leads",
    )  # fmt: skip
    old = question(
        _("Writes need a majority. The primary, A, is partitioned from the other servers for 8 s, but some clients "
          "keep writing to it. How many of their writes does A acknowledge during the partition?"),
        [("none", _("None of the writes")), ("some", _("Some of the writes")), ("all", _("All of the writes"))],
        name="old",
    )  # fmt: skip
    remains = question(
        _("Replication is asynchronous. The old primary, A, is partitioned and accepts more writes than the new "
          "primary, B. Whose writes survive when the partition heals?"),
        [("A", _("Only A's writes")), ("B", _("Only B's writes")), ("both", _("Both servers' writes"))],
        name="remains",
    )  # fmt: skip
    again = question(
        _("The controller crashes at 3 s and stays down. The primary, A, crashes at 4 s and restarts at 12 s. When "
          "do writes start succeeding again?"),
        [("soon", _("Before A restarts")), ("back", _("After A restarts")), ("never", _("Never"))],
        name="again",
    )  # fmt: skip
    sealing = {"decides": "seals"}
    return [
        first,
        preset("far", _("Comparing logs first"),
               _("Every majority includes a server with all the acknowledged writes."), leads, **sealing),
        preset("two", _("Partitioned primary"), _("Only the primary with a majority can acknowledge writes."), old,
               what=CUT_OFF, behind=False, **sealing),
        preset("longer", _("Diverging logs"), _("Diverging logs are never merged."), remains,
               what=CUT_OFF, behind=False, majority=False, **sealing),
        preset("away", _("Controller failure"), _("A lone controller is a single point of failure. Chapter 3.5 shows "
                                              "how several nodes can share the job by using consensus."), again,
               behind=False, away=True, **sealing),
        preset("still", _("Paused primary"), _("A resumes unaware of the failover and acknowledges queued writes."),
               _gone(_("Replication is asynchronous. The primary, A, freezes for 8 s while clients keep sending it "
                       "writes, then resumes after a failover. How many acknowledged writes are lost?")),
               what=STILL, behind=False, majority=False, **sealing),
    ]  # fmt: skip


def _answers(params: Mapping[str, Any], writes: Sequence[Write], leads: Sequence[Lead], lost: int) -> Json:
    from_s, back_s = params["from_s"], params["from_s"] + params["silent_s"]
    later = [lead for lead in leads if lead.at_s > from_s]
    leader = max(leads, key=epoch_of)
    asked = [write for write in writes if write.server == FIRST and from_s <= write.at_s < back_s]
    heard = [write for write in asked if write.done_s is not None and write.done_s < back_s and write.fate != REFUSED]
    share = "none" if not heard else "all" if len(heard) == len(asked) else "some"
    kept = {write.server == FIRST for write in writes if write.fate == ACKNOWLEDGED and from_s <= write.at_s < back_s}
    again_s = min(
        (
            write.done_s
            for write in writes
            if write.done_s and write.done_s > from_s + 0.2 and write.fate in (ACKNOWLEDGED, LOST)
        ),
        default=None,
    )
    gone = ngettext(
        "Replicas must match the new primary, {server}, whose log is missing {n} acknowledged write.",
        "Replicas must match the new primary, {server}, whose log is missing {n} acknowledged writes.",
        lost, server=leader.server,
    ) if lost else _("No acknowledged writes were lost.")  # fmt: skip
    return {
        "gone": outcome("none" if not lost else "one" if lost == 1 else "more", gone),
        "leads": outcome(leader.server, _("The controller promotes {server}, which becomes the primary for epoch "
                                          "{epoch} at {at} s.", server=leader.server,
                                          epoch=leader.epoch, at=text_number(leader.at_s, 1))
                         if later else _("No failover happens, so A remains the primary.")),
        "old": outcome(share, ngettext(
            "During the outage, clients sent {n} write to A, and it acknowledged {done}.",
            "During the outage, clients sent {n} writes to A, and it acknowledged {done}.",
            len(asked), done=len(heard))),
        "remains": outcome("both" if len(kept) == 2 else "A" if True in kept else "B", ngettext(
            "The log from the higher epoch wins even if it's shorter, so {n} acknowledged write is lost.",
            "The log from the higher epoch wins even if it's shorter, so {n} acknowledged writes are lost.",
            lost) if params["fenced"] and lost else gone),
        "again": outcome("never" if again_s is None else "soon" if again_s < back_s else "back",
                         _("No writes are acknowledged for the rest of the run.") if again_s is None else
                         _("The cluster starts acknowledging writes again at {at} s.", at=text_number(again_s, 1))),
    }  # fmt: skip


def takeover_panel(controller: Callable[[], Node] | None = None, **params: Any) -> TakeoverPanel:
    """The panel of a change of the primary; `controller` is your `Node` class for the role `takeover.CONTROLLER`.

    `params` set the controls at the start: `takeover_panel(what="cut")`; ValueError for one that it does not have.
    """
    return TakeoverPanel(controller, **params)
