"""The automatic failover panel: what happens to writes when a controller replaces an unresponsive primary.

A new client sends one write every half second. Half of the clients send theirs to the current primary. The others keep
using A's address until A rejects one of their writes, so a deposed primary still gets traffic. A write is *lost* if it
was acknowledged, but the primary with the highest epoch doesn't have it at the end.

The servers and the built-in controllers are in `models/takeover.py`. A learner's `Node` class can be the controller.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from operator import itemgetter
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
from faultlab.widgets.kit.answers import option_for, share_option
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Panel
from faultlab.widgets.kit.parts import choice, group, number, outcome, preset, question, slider, text_number, toggle
from faultlab.widgets.kit.player.values import as_json

END_S = 16.0
BEHIND_S = 2.0  # when B starts missing writes, if `behind` is on
AWAY_S = 3.0  # when the controller crashes, if `away` is on
SPACING_S = 0.5  # between two writes
WRITES_S = [0.3 + SPACING_S * n for n in range(30)]
ACKNOWLEDGED, REFUSED, UNANSWERED, LOST = "acknowledged", "refused", "unanswered", "lost"
DIES, CUT_OFF, STILL = "dies", "cut", "still"  # how A fails: a crash, a partition, or a pause
_STATUS_AFTER = {"crash": "down", "pause": "still", "start": "up", "resume": "up"}  # by kind of trace event

Json = dict[str, Any]


@dataclass(frozen=True)
class Write:
    """A write sent to `server`, and its fate. `done_s` is when the response came, if it did."""

    at_s: float
    server: str
    fate: str
    done_s: float | None


@dataclass(frozen=True)
class Lead:
    """A server's promotion to primary."""

    at_s: float
    server: str
    epoch: int


def _outage_s(params: Mapping[str, Any]) -> tuple[float, float]:
    return params["from_s"], params["from_s"] + params["silent_s"]


def faults_of(params: Mapping[str, Any]) -> tuple[Fault, ...]:
    from_s, back_s = _outage_s(params)
    outages = {
        DIES: [crash(FIRST, from_s), restart(FIRST, back_s)],
        CUT_OFF: partition(f"{FIRST} | B C {CONTROLLER}", from_s),
        STILL: pause(FIRST, from_s, back_s),
    }
    stall = [cut(FIRST, "B", BEHIND_S)] if params["behind"] else []
    controller_crash = [crash(CONTROLLER, AWAY_S)] if params["away"] else []
    return flat([stall, outages[params["what"]], controller_crash, heal(back_s)])


def _simulate(controller: Callable[[], Node], params: Mapping[str, Any]) -> Trace:
    """Simulate twice. Clients' targets are fixed in advance, so a dry run finds the primary at each time."""

    def run(targets: Sequence[str]) -> Trace:
        clients = [
            Client(f"w{n}", [("write", n)], to=server, start_s=at_s, timeout_s=END_S)
            for n, (at_s, server) in enumerate(zip(WRITES_S, targets, strict=True))
        ]
        scenario = Scenario(END_S, network=Network(Constant(0.05)), faults=faults_of(params), clients=clients)
        nodes = servers(copies=MAJORITY if params["majority"] else 1, fenced=params["fenced"])
        return World({**nodes, CONTROLLER: controller}, scenario).run().trace()

    dry_run = run([FIRST] * len(WRITES_S))
    promotions = list(_promotions(dry_run))
    # The odd-numbered clients are the ones that stick with A. Client n's request ID is "w<n>.1".
    sticky_requests = {f"w{n}.1" for n in range(1, len(WRITES_S), 2)}
    rejections_s = [event.at_s for event in dry_run.of("refuse") if event.detail[0] in sticky_requests]
    rejected_s = min(rejections_s, default=END_S)

    def target(n: int, at_s: float) -> str:
        if n % 2 and at_s <= rejected_s:
            return FIRST
        return max((lead for lead in promotions if lead.at_s <= at_s), key=epoch_of).server

    return run([target(n, at_s) for n, at_s in enumerate(WRITES_S)])


def epoch_of(lead: Lead) -> tuple[int, float]:
    return lead.epoch, lead.at_s


def _promotions(trace: Trace) -> Iterator[Lead]:
    """Yield each promotion, starting with that of the initial primary."""
    epochs = dict.fromkeys(SERVERS, 1)
    for index, fields in trace.changes.items():
        at_s, _kind, name = trace.rows[index][:3]
        if name in epochs:
            epochs[name] = fields.get("epoch", epochs[name])
            if fields.get("role") == PRIMARY:
                yield Lead(at_s, name, epochs[name])


def _writes(trace: Trace) -> list[Write]:
    responses = {event.detail[0]: event for event in trace.of("reply", "refuse")}
    final = trace.at(END_S)
    primaries = [final[name] for name in SERVERS if final[name].get("role") == PRIMARY]
    final_log = max(primaries, key=itemgetter("epoch"))["log"] if primaries else None
    writes = []
    for event in trace.of("request"):
        request, (_write, value) = event.detail
        response = responses.get(request)
        if response is None:
            fate = UNANSWERED
        elif response.kind == "refuse":
            fate = REFUSED
        elif final_log is not None and value not in final_log:
            fate = LOST
        else:
            fate = ACKNOWLEDGED
        writes.append(Write(event.at_s, event.node, fate, done_s=response.at_s if response else None))
    return writes


def row_of(trace: Trace, name: str) -> Json:
    """Return a server's timeline, with one entry for each change.

    An entry of `parts` is [time, status, is primary, epoch], and an entry of `log` is [time, length, log epoch]."""
    status, role, epoch = "up", "", 1
    length, log_epoch = 0, 1
    states: list[list[Any]] = []
    logs: list[list[Any]] = []
    for index, (at_s, kind, node, *_rest) in enumerate(trace.rows):
        if node != name:
            continue
        fields = trace.changes.get(index, {})
        status = _STATUS_AFTER.get(kind, status)
        role = fields.get("role", role)
        epoch = fields.get("epoch", epoch)
        if isinstance(fields.get("log"), list):
            length = len(fields["log"])
        if isinstance(fields.get("log_epoch"), int):
            log_epoch = fields["log_epoch"]
        for history, values in ((states, [status, role == PRIMARY, epoch]), (logs, [length, log_epoch])):
            if not history or history[-1][1:] != values:
                history.append([round(at_s, 3), *values])
    return {"name": name, "parts": states, "log": logs}


def _controller_actions(trace: Trace) -> list[Json]:
    """Return the controller's actions: "seal" starts an epoch, "lead" promotes a server, and "ask" is a health check.

    The controller checks a primary's health by repeating its "lead" message."""
    replies = [(event.at_s, event.other) for event in trace.of("deliver") if event.node == CONTROLLER]
    actions: list[Json] = []
    seen: list[tuple[str, str, Any]] = [("lead", FIRST, 1)]  # a list, because a learner's epoch may be unhashable
    for event in trace.of("send"):
        message = event.detail
        due_s = event.at_s + ASK_S
        if event.node != CONTROLLER or due_s > END_S or not isinstance(message, (tuple, list)) or len(message) < 2:
            continue
        kind, epoch = message[:2]
        if kind not in ("lead", "seal"):
            continue
        server = event.other if kind == "lead" else ""
        if (kind, server, epoch) not in seen:
            seen.append((kind, server, epoch))
        elif kind == "lead":
            kind = "ask"
        else:
            continue  # a seal goes to every server, but it's one action
        answered = any(event.at_s < at_s <= due_s and sender == event.other for at_s, sender in replies)
        action = {"kind": kind, "epoch": as_json(epoch), "server": server, "answered": answered}
        actions.append({"at_s": round(event.at_s, 3), **action})
    return actions


def both_lead_s(rows: Sequence[Json]) -> float:
    """Return the total split-brain time, during which two servers that haven't crashed both hold the primary role."""
    moments = sorted({at_s for row in rows for at_s, *_state in row["parts"]} | {END_S})

    def count_primaries(at_s: float) -> int:
        states = [[part for part in row["parts"] if part[0] <= at_s][-1] for row in rows]
        return sum(status != "down" and is_primary for _at_s, status, is_primary, _epoch in states)

    return sum(to_s - from_s for from_s, to_s in pairwise(moments) if count_primaries(from_s) > 1)


class TakeoverPanel(Panel):
    topic = "takeover"

    def __init__(self, controller: Callable[[], Node] | None = None, **params: Any) -> None:
        self.controllers: dict[str, Callable[[], Node]] = {"seals": Controller, "hasty": HastyController}
        if controller is not None:
            self.controllers = {"mine": controller, **self.controllers}
        super().__init__(**params)

    def describe(self) -> Json:
        has_own = "mine" in self.controllers
        text = _(
            "Primary A acknowledges a write once two servers have it. B misses four writes, A crashes, and B is "
            "promoted. How many acknowledged writes are lost?"
        )
        if has_own:
            text = _(
                "Primary A acknowledges a write once two servers have it. B misses four writes, A crashes, and your "
                "controller steps in. How many acknowledged writes are lost?"
            )
        return {
            "title": _("Automatic failover"),
            "chance": False,
            "question": _loss_question(text),
            "controls": self._controls(),
            "presets": _presets(has_own),
            "reading": _("The controller checks the primary's health and replaces it if it stops responding."),
            "views": {"cluster": _("Cluster"), "run": _("Timeline")},
            "time": {"end_s": END_S, "speeds": [0.5, 1, 3]},
            "words": _words(),
        }

    def _controls(self) -> list[Json]:
        failures = [(DIES, _("Process crash")), (CUT_OFF, _("Network partition")), (STILL, _("Process pause"))]
        strategies = [("seals", _("Seal, then promote")), ("hasty", _("Next server in list"))]
        default = "hasty"
        if "mine" in self.controllers:
            class_name = getattr(self.controllers["mine"], "__name__", "?")
            strategies.insert(0, ("mine", _("Your class ({name})", name=class_name)))
            default = "mine"
        return [
            *group(
                _("Primary A"),
                choice("what", _("Failure type"), DIES, failures, menu=True),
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
                choice("decides", _("Failover strategy"), default, strategies, menu=True),
                toggle("away", _("Controller crash at {n}\u00a0s", n=round(AWAY_S)), False),
            ),
        ]

    def compute(self, params: Mapping[str, Any]) -> Json:
        trace = _simulate(self.controllers[params["decides"]], params)
        rows = [row_of(trace, name) for name in SERVERS]
        writes = _writes(trace)
        actions = _controller_actions(trace)
        leads = list(_promotions(trace))
        fates = [write.fate for write in writes]
        counts = {fate: fates.count(fate) for fate in (ACKNOWLEDGED, LOST, REFUSED, UNANSWERED)}
        acknowledged = counts[ACKNOWLEDGED] + counts[LOST]
        split_brain_s = both_lead_s(rows)
        failovers_s = [lead.at_s for lead in leads if lead.epoch > 1]
        state_changes_s = {at_s for row in rows for at_s, *_state in row["parts"]}
        errors = trace.of("error")  # a server raises if it can't parse the controller's message
        notable = [action for action in actions if action["kind"] != "ask" or not action["answered"]]
        featured = "behind" if params["what"] == DIES else "majority"
        return {
            "guide": _steps(trace, params, writes),
            "featured": "silent_s" if params["away"] else featured,
            "messages": _messages(trace),
            "logs": {name: _log_history(trace, name) for name in SERVERS},
            "cuts": [[event.at_s, [" ".join(pair) for pair in event.detail]] for event in trace.of("cut")],
            "rows": rows,
            "decisions": actions,
            "away_s": AWAY_S if params["away"] else None,
            "writes": [[write.at_s, write.server, write.fate, write.done_s] for write in writes],
            "counts": counts,
            "events": sorted(state_changes_s | {action["at_s"] for action in actions}),
            "rest_s": min(END_S, failovers_s[0] + 1) if failovers_s else params["from_s"] + 1,
            "answers": _answers(params, writes, leads, counts[LOST]),
            "numbers": [
                number(_("Acknowledged writes"), acknowledged),
                number(_("Acknowledged writes lost"), counts[LOST]),
                number(_("Rejected writes"), counts[REFUSED]),
                number(_("Writes with no response"), counts[UNANSWERED]),
                number(_("Time with two primaries (s)"), text_number(split_brain_s, 1)),
            ],
            "summary": _summary(acknowledged, counts[LOST], split_brain_s),
            "log": [_describe_action(action) for action in notable],
            "notice": _("Error in your class: {what}", what=errors[0].detail) if errors else None,
        }


def _log_history(trace: Trace, name: str) -> list[list[Any]]:
    """Return each version of a server's log as [time, writes], where a write is an index into `_writes(trace)`."""
    requested = [value for _id, (_write, value) in (event.detail for event in trace.of("request"))]
    return [
        [trace.rows[index][0], [requested.index(value) for value in fields["log"] if value in requested]]
        for index, fields in trace.changes.items()
        if trace.rows[index][2] == name and isinstance(fields.get("log"), list)
    ]


def _messages(trace: Trace) -> list[Json]:
    """Return the messages to animate: the controller's, and those that replicate the log."""
    lost = {event.number for event in trace.of("lose")}
    return [
        {"at_s": round(event.at_s, 3), "from": event.node, "to": event.other, "lost": event.number in lost}
        for event in trace.of("send")
        if event.node == CONTROLLER or event.detail[0] == "log"
    ]


def _steps(trace: Trace, params: Mapping[str, Any], writes: Sequence[Write]) -> list[Step]:
    from_s, back_s = _outage_s(params)
    back_s = min(END_S, back_s)
    opening = _("A copies each write to both replicas.")
    if params["behind"]:
        opening = _("Writes stop reaching B, but A keeps acknowledging them.")
    failures = {
        DIES: _("A crashes and stops responding."),
        CUT_OFF: _("A partition cuts off A, but clients can still reach it."),
        STILL: _("The primary, A, freezes."),
    }
    steps = [
        _step(opening, from_s - 0.05) | {"since": BEHIND_S - 0.05, "skip_ms": 0, "travel_ms": 4000},
        _step(failures[params["what"]], from_s + 0.1),
    ]

    successor = next((lead for lead in _promotions(trace) if lead.server != FIRST), None)
    if params["away"]:
        steps.append(_step(_("The controller is down, so nothing can replace A."), back_s - 0.05, key=True))
    elif successor is None:
        steps.append(_step(_("No failover happens, so A remains the primary."), back_s - 0.05, key=True))
    else:
        steps += _failover_steps(trace, params, successor, back_s)

    loses_later_writes = any(write.fate == LOST and write.at_s > from_s for write in writes)
    if back_s < END_S and (successor is None or loses_later_writes):
        steps.append(_step("", back_s + 0.45))  # play on until A is back
    if not steps[-1]["key"]:
        steps[-1]["text"] = ""  # the player fills in the result
    return steps


def _failover_steps(trace: Trace, params: Mapping[str, Any], successor: Lead, back_s: float) -> list[Step]:
    """Return the promotion and its aftermath. If the new primary lacks writes, the aftermath is the key step."""
    before = trace.at(params["from_s"] - 0.01)
    lags = len(before[successor.server].get("log", ())) < len(before[FIRST].get("log", ()))
    texts = {
        "hasty": _("The controller promotes the next server in its list without comparing logs."),
        "seals": _("The controller promotes {server} because no replica has a longer log.", server=successor.server),
        "mine": _("The controller promotes {server}.", server=successor.server),
    }
    note = _("Promoted with a short log") if lags else _("New primary")
    promotion = _step(texts[params["decides"]], successor.at_s + 0.001, node=successor.server, note=note, key=not lags)
    if params["what"] == CUT_OFF and successor.at_s < back_s - 0.1:
        text = _("A hasn't heard about the failover and still takes writes.")
        return [promotion, _step(text, back_s - 0.05, key=lags)]
    text = _("Replicas copy the new primary's log and delete any writes it lacks.")
    return [promotion, _step(text, successor.at_s + 0.1, key=lags)]


def _step(text: str, at_s: float, *, node: str = "", note: str = "", key: bool = False) -> Step:
    return step(text, at_s, key=key, since=at_s - 0.3, says={"node": node, "text": note})


def _summary(acknowledged: int, lost: int, split_brain_s: float) -> str:
    writes = ngettext(
        "The cluster acknowledged {n} write and lost {lost}.",
        "The cluster acknowledged {n} writes and lost {lost} of them.",
        acknowledged,
        lost=lost,
    )
    overlap = _("For {s} s, two servers both believed they were the primary.", s=text_number(split_brain_s, 1))
    return f"{writes} {overlap}" if round(split_brain_s, 1) else writes


def _describe_action(action: Json) -> str:
    texts = {
        "seal": _("At {at} s, the controller starts epoch {epoch} and seals the servers."),
        "lead": _("At {at} s, the controller promotes {server} to primary for epoch {epoch}."),
        "ask": _("At {at} s, server {server} misses a health check."),
    }
    at = text_number(action["at_s"], 1)
    return texts[action["kind"]].format(at=at, server=action["server"], epoch=action["epoch"])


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


def _loss_question(text: str) -> Json:
    options = [("none", _("None of the writes")), ("one", _("One write")), ("more", _("Several writes"))]
    return question(text, options, name="gone")


def _presets(has_own: bool) -> list[Json]:
    takeaway = _("Majority writes don't help if you promote a lagging replica.")
    scenarios = [preset("next", _("Next server in list"), takeaway)]
    if has_own:
        advice = _("Next, test your controller against a network partition, under Explore.")
        scenarios = [preset("mine", _("Your implementation"), advice)]

    text = _(
        "Replica B stops replicating at 2 s, and the primary, A, crashes at 4 s. The controller compares the replicas' "
        "logs before promoting one. Which server ends up as the primary?"
    )
    prediction = question(text, [("A", _("A, after it restarts")), ("B", "B"), ("C", "C")], name="leads")
    takeaway = _("Every majority includes a server with all the acknowledged writes.")
    scenarios.append(preset("far", _("Comparing logs first"), takeaway, prediction, decides="seals"))

    text = _(
        "Writes need a majority. The primary, A, is partitioned from the other servers for 8 s, but some clients keep "
        "writing to it. How many of their writes does A acknowledge during the partition?"
    )
    options = [("none", _("None of the writes")), ("some", _("Some of the writes")), ("all", _("All of the writes"))]
    prediction = question(text, options, name="old")
    takeaway = _("Only the primary with a majority can acknowledge writes.")
    settings: dict[str, Any] = {"decides": "seals", "what": CUT_OFF, "behind": False}
    scenarios.append(preset("two", _("Partitioned primary"), takeaway, prediction, **settings))

    text = _(
        "Replication is asynchronous. The old primary, A, is partitioned and accepts more writes than the new primary, "
        "B. Whose writes survive when the partition heals?"
    )
    options = [("A", _("Only A's writes")), ("B", _("Only B's writes")), ("both", _("Both servers' writes"))]
    prediction = question(text, options, name="remains")
    takeaway = _("Diverging logs are never merged.")
    settings = {"decides": "seals", "what": CUT_OFF, "behind": False, "majority": False}
    scenarios.append(preset("longer", _("Diverging logs"), takeaway, prediction, **settings))

    text = _(
        "The controller crashes at 3 s and stays down. The primary, A, crashes at 4 s and restarts at 12 s. When do "
        "writes start succeeding again?"
    )
    options = [("soon", _("Before A restarts")), ("back", _("After A restarts")), ("never", _("Never"))]
    prediction = question(text, options, name="again")
    takeaway = _(
        "A lone controller is a single point of failure. Chapter 3.5 shows how several nodes can share the job by "
        "using consensus."
    )
    settings = {"decides": "seals", "behind": False, "away": True}
    scenarios.append(preset("away", _("Controller failure"), takeaway, prediction, **settings))

    text = _(
        "Replication is asynchronous. The primary, A, freezes for 8 s while clients keep sending it writes, then "
        "resumes after a failover. How many acknowledged writes are lost?"
    )
    takeaway = _("A resumes unaware of the failover and acknowledges queued writes.")
    settings = {"decides": "seals", "what": STILL, "behind": False, "majority": False}
    scenarios.append(preset("still", _("Paused primary"), takeaway, _loss_question(text), **settings))
    return scenarios


def _answers(params: Mapping[str, Any], writes: Sequence[Write], leads: Sequence[Lead], lost: int) -> Json:
    from_s, back_s = _outage_s(params)
    during_outage = [write for write in writes if from_s <= write.at_s < back_s]
    primary = max(leads, key=epoch_of)

    promotion = _("No failover happens, so A remains the primary.")
    if any(lead.at_s > from_s for lead in leads):
        text = _("The controller promotes {server}, which becomes the primary for epoch {epoch} at {at} s.")
        promotion = text.format(server=primary.server, epoch=primary.epoch, at=text_number(primary.at_s, 1))

    loss = _("No acknowledged writes were lost.")
    if lost:
        loss = ngettext(
            "Replicas must match the new primary, {server}, whose log is missing {n} acknowledged write.",
            "Replicas must match the new primary, {server}, whose log is missing {n} acknowledged writes.",
            lost,
            server=primary.server,
        )
    divergence = loss
    if lost and params["fenced"]:
        divergence = ngettext(
            "The log from the higher epoch wins even if it's shorter, so {n} acknowledged write is lost.",
            "The log from the higher epoch wins even if it's shorter, so {n} acknowledged writes are lost.",
            lost,
        )
    return {
        "gone": outcome(option_for(lost, {"none": 0, "one": 1}, otherwise="more"), loss),
        "leads": outcome(primary.server, promotion),
        "old": _old_primary_outcome(during_outage, back_s),
        "remains": outcome(_whose_writes_survive(during_outage), divergence),
        "again": _recovery_outcome(writes, from_s, back_s),
    }


def _old_primary_outcome(writes: Sequence[Write], back_s: float) -> dict[str, str]:
    sent = [write for write in writes if write.server == FIRST]
    acked = sum(write.done_s is not None and write.done_s < back_s and write.fate != REFUSED for write in sent)
    because = ngettext(
        "During the outage, clients sent {n} write to A, and it acknowledged {done}.",
        "During the outage, clients sent {n} writes to A, and it acknowledged {done}.",
        len(sent),
        done=acked,
    )
    return outcome(share_option(acked, len(sent)), because)


def _whose_writes_survive(writes: Sequence[Write]) -> str:
    survivors = {write.server for write in writes if write.fate == ACKNOWLEDGED}
    if FIRST not in survivors:
        return "B"
    return "A" if len(survivors) == 1 else "both"


def _recovery_outcome(writes: Sequence[Write], from_s: float, back_s: float) -> dict[str, str]:
    acks_s = [write.done_s for write in writes if write.done_s and write.fate in (ACKNOWLEDGED, LOST)]
    # Skip the acknowledgments of writes that were already in flight when A failed.
    first_ack_s = min((at_s for at_s in acks_s if at_s > from_s + 0.2), default=None)
    if first_ack_s is None:
        return outcome("never", _("No writes are acknowledged for the rest of the run."))
    because = _("The cluster starts acknowledging writes again at {at} s.", at=text_number(first_ack_s, 1))
    return outcome("soon" if first_ack_s < back_s else "back", because)


def takeover_panel(controller: Callable[[], Node] | None = None, **params: Any) -> TakeoverPanel:
    """Show the panel. To use your own controller, pass its `Node` class as `controller`.

    `params` set the controls, as in `what="cut"`. An invalid one raises ValueError."""
    return TakeoverPanel(controller, **params)
