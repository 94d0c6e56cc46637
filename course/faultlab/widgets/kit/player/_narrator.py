"""The story of any trace, for protocols that have no narrator of their own.

A turn is the range of events that one cause sets off, such as a delivery and the messages sent in response. Each step
of the model checker is one turn and gets a caption. In a timed run, only the turns that bring something new do.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Any

from faultlab.i18n import N_, _, number
from faultlab.sim.node import label
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._looks import ROLE_FIELDS, assignments, changing_fields, cluster, in_words
from faultlab.widgets.kit.player._story import Moment, faults, guide, listed, violations
from faultlab.wording import said

TURNS_PER_FAULT, SENTENCES_MAX, ARROWS_MAX = 3, 4, 12
EFFECTS = ("send", "reply", "refuse", "note", "error")
DROPPED = "dropped by hand"
CALLS = {"request": 0, "reply": "ok", "refuse": "failed"}
SENTENCES = {
    "start": N_("{node} starts."),
    "send": N_("It sends “{what}” to {other}."),
    "deliver": N_("{node} receives “{what}” from {other}."),
    "late": N_("Only now does {node} receive “{what}” from {other}."),
    "lose": N_("The message “{what}” from {other} to {node} is lost."),
    "duplicate": N_("The network duplicates “{what}” from {node} to {other}."),
    "timer": N_("{node} wakes up on its “{what}” timer."),
    "request": N_("{node} receives “{what}” from client {other}."),
    "reply": N_("It reports success to client {other}."),
    "refuse": N_("{node} rejects the request from client {other}."),
    "give up": N_("Client {other} times out."),
}


def narrate(trace: Trace, fields: Sequence[str] = ()) -> dict[str, Any]:
    # Imported here because the Raft panel is built on the player.
    from faultlab.widgets.raft._story import raft_story

    return raft_story(trace) or Narrator(trace, fields).story()


def _verdict(trace: Trace) -> str:
    violated = [finding for finding in trace.findings if finding.status == "violated"]
    if not violated:
        return said(str(trace.errors[0])) if trace.errors else ""
    finding = min(violated, key=lambda one: (one.event < 0, one.event))
    text = _("The property “{name}” is violated", name=said(finding.name))
    return f"{text}: {said(finding.because).rstrip('.')}." if finding.because else f"{text}."


class Narrator:
    def __init__(self, trace: Trace, fields: Sequence[str]) -> None:
        self.trace, self.rows = trace, trace.rows
        asked = [field for field in fields if field not in ROLE_FIELDS]
        self.watched = {*ROLE_FIELDS, *asked}
        self.fields = dict.fromkeys(trace.nodes, asked) if fields else changing_fields(trace)
        self.faults = {one.last: one.text for one in faults(trace)}
        # By message number, the event that sent it.
        self.sent = {row[4]: event for event, row in enumerate(self.rows) if row[1] == "send"}
        for copy in trace.of("duplicate"):
            self.sent[copy.number] = self.sent.get(copy.detail, 0)
        self.in_flight: dict[int, int] = {}

    def story(self) -> dict[str, Any]:
        starts = [event for event in range(len(self.rows)) if event == 0 or self.starts_turn(event)]
        turns = [range(*ends) for ends in pairwise([*starts, len(self.rows)])]
        moments = list(self.steps(turns) if self.trace.untimed else self.highlights(turns))
        labels = {str(n): [self.subject(self.sent[n]), 1] for one in moments for n in one.messages}
        scene = cluster(self.trace, self.fields) | {"messages": labels}
        return {"cluster": scene, "guide": guide(self.trace, moments), "conclusion": self.conclusion() or None}

    def starts_turn(self, event: int) -> bool:
        at_s, kind, _node, _other, message, detail = self.rows[event]
        is_effect = kind in EFFECTS or (kind == "lose" and detail != DROPPED and self.sent.get(message) == event - 1)
        return at_s != self.rows[event - 1][0] or not (self.trace.untimed or is_effect)

    def subject(self, event: int) -> str:
        """The name of an event's message or timer, or the contents of its request or response."""
        _at_s, kind, _node, _other, message, detail = self.rows[event]
        if kind in CALLS:
            return "OK" if kind == "reply" and isinstance(detail[1], tuple | None) else in_words(detail[1])
        if kind != "timer" and message in self.sent:
            detail = self.rows[self.sent[message]][5]
        name = label(detail)
        return in_words(detail if name.startswith(("(", "[", "{")) else name)

    def sentences(self, turn: range, late: bool) -> Iterator[str]:
        receivers = defaultdict(list)
        for event in turn:
            if self.rows[event][1] == "send":
                receivers[self.subject(event)].append(self.rows[event][3])
        for event in turn:
            kind, node, other = self.rows[event][1:4]
            what = self.subject(event)
            if kind == "send":
                other = listed(dict.fromkeys(receivers.pop(what, ())))
            if event in self.faults:
                yield self.faults[event]
            elif kind in SENTENCES and (other or kind != "send"):
                template = SENTENCES["late" if late and kind == "deliver" else kind]
                yield _(template, node=node, other=other, what=what)
            changes = assignments(self.trace.changes.get(event, {}), [*ROLE_FIELDS, *self.fields.get(node, ())])
            if changes and kind != "start":
                yield _("It sets {changes}.", changes=changes)
            elif kind == "deliver" and len(turn) == 1 and event not in self.trace.changes:
                yield _("Its state doesn't change.")

    def moment(self, turn: range, late: bool = False) -> Moment:
        text = " ".join(list(self.sentences(turn, late))[:SENTENCES_MAX])
        cause = self.trace[turn[0]]
        moment = Moment(cause.kind, text, turn[0], turn[-1], spot=f"node-{cause.node}" if cause.kind != "lose" else "")
        for event in turn:
            kind, node, other, message = self.rows[event][1:5]
            if kind in CALLS:
                shown = _("rejected") if kind == "refuse" else self.subject(event)
                call = {"event": event, "client": other, "node": node, "text": shown, "hue": CALLS[kind]}
                moment.calls.append(call | {"reply": kind != "request"})
            elif message in self.sent and len(moment.messages) < ARROWS_MAX:
                # A link shows only the last message listed, which should be the cause rather than the response.
                moment.messages.insert(0, message)
        return moment

    def steps(self, turns: list[range]) -> Iterator[Moment]:
        newest: dict[tuple[str, str], int] = {}
        for turn in turns:
            overtaken = False
            for event in turn:
                kind, node, other, message = self.rows[event][1:5]
                if kind == "send":
                    self.in_flight[message] = event
                elif kind in ("deliver", "lose"):
                    self.in_flight.pop(message, None)
                if kind == "deliver":
                    newest[other, node] = max(message, newest.get((other, node), message))
                    overtaken = message < newest[other, node]
            if count := int(self.rows[turn[0]][0]):
                moment = self.moment(turn, overtaken)
                moment.text = _("Step {i} of {n}. {text}", i=count, n=int(self.rows[-1][0]), text=moment.text)
                moment.messages[:0] = list(self.in_flight)[:ARROWS_MAX]
                moment.key = overtaken or turn is turns[-1]
                yield moment

    def notable(self, turns: list[range]) -> Iterator[range]:
        """Every fault, and after each one, the first few turns that are new or that change a watched field."""
        seen: set[tuple[Any, ...]] = set()
        last_fault, room, told_s = -1, TURNS_PER_FAULT, -1.0
        for turn in turns:
            event = turn[0]
            at_s, kind, node, _other, _message, detail = self.rows[event]
            if event in self.faults or (kind == "lose" and detail == DROPPED):
                last_fault, room = event, TURNS_PER_FAULT
                yield turn
            elif room and at_s > told_s and (kind != "start" or len(turn) > 1):
                changes = kind != "start" and self.watched.intersection(self.trace.changes.get(event, ()))
                news = (last_fault, node) if changes else (kind, self.subject(event))
                if news not in seen:
                    seen.add(news)
                    room, told_s = room - 1, at_s
                    yield turn

    def highlights(self, turns: list[range]) -> Iterator[Moment]:
        """The story of a timed run, up to its first violation."""
        violation = violations(self.trace)
        if violation:
            turns = [turn for turn in turns if turn[0] <= violation[0].last]
        lead_up = turns[-TURNS_PER_FAULT:] if violation else []
        last, final_messages = len(self.rows) - 1, []
        for turn in sorted({*self.notable(turns), *lead_up}, key=min):
            moment, cause = self.moment(turn), self.trace[turn[0]]
            moment.key = turn in lead_up[-1:] or cause.kind == "lose"
            if cause.kind in ("deliver", "lose"):
                moment.first = self.sent.get(cause.number, moment.first)
            elif moment.messages:
                following = self.trace[min(self.trace.index_at(cause.at_s) + 1, last)]
                moment.linger_s = 0.7 * (following.at_s - cause.at_s)
            final_messages = moment.messages if last in turn else []
            if moment.text:
                yield moment
        if turns and not violation:
            text = _("The run ends at {t} s.", t=number(self.trace.end_s, 3))
            rest_s = self.trace.end_s - self.rows[last][0]
            yield Moment("end", text, last, last, messages=final_messages, linger_s=rest_s)

    def conclusion(self) -> str:
        verdict = _verdict(self.trace)
        delayed = [event for event in self.in_flight.values() if self.rows[event][0] < self.rows[-1][0]]
        if verdict and delayed:
            waiting = [(self.subject(event), *self.rows[event][2:4]) for event in delayed]
            what, node, other = Counter(waiting).most_common(1)[0][0]
            delay = _("{other} still hasn't received “{what}” from {node}.", what=what, node=node, other=other)
            return f"{verdict} {delay}"
        states = self.trace.state(len(self.rows) - 1)
        shown = {node: assignments(state, [*ROLE_FIELDS, *self.fields[node]]) for node, state in states.items()}
        endings = [_("{node} ends with {state}.", node=node, state=state) for node, state in shown.items() if state]
        return verdict or " ".join(endings[:3])
