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
from faultlab.widgets.kit.player._history import history
from faultlab.widgets.kit.player._looks import ROLE_FIELDS, changing_fields, cluster, in_words, phrases
from faultlab.widgets.kit.player._story import Moment, faults, guide, listed, violations
from faultlab.wording import said

TURNS_PER_FAULT, OPENING_TURNS, LEAD_UP_TURNS, SENTENCES_MAX = 8, 6, 3, 4
EFFECTS = ("send", "reply", "refuse", "note", "error")
DROPPED = "dropped by hand"
CALLS = {"request": 0, "reply": "ok", "refuse": "failed"}
MESSAGES = {"lead": N_("you're primary"), "promote": N_("you're primary"), "vote for me": N_("vote for me")}
SENTENCES = {
    "start": N_("{node} starts."),
    "send": N_("It sends “{what}” to {other}."),
    "deliver": N_("{node} receives “{what}” from {other}."),
    "late": N_("Only now does {node} receive “{what}” from {other}."),
    "lose": N_("The message “{what}” from {other} to {node} is lost."),
    "duplicate": N_("The network duplicates “{what}” from {node} to {other}."),
    "timer": N_("A timer fires on {node}."),
    "request": N_("{node} receives “{what}” from client {other}."),
    "reply": N_("It reports success to client {other}."),
    "refuse": N_("{node} rejects the request from client {other}."),
    "give up": N_("Client {other} times out."),
}


def narrate(trace: Trace, fields: Sequence[str] = ()) -> dict[str, Any]:
    # Imported here because the Raft panel is built on the player.
    from faultlab.widgets.raft._story import raft_story

    return raft_story(trace) or Narrator(trace, fields).story()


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
        self.overtaken: set[int] = set()

    def story(self) -> dict[str, Any]:
        starts = [event for event in range(len(self.rows)) if event == 0 or self.starts_turn(event)]
        turns = [range(*ends) for ends in pairwise([*starts, len(self.rows)])]
        moments = list(self.steps(turns) if self.trace.untimed else self.highlights(turns))
        scene = cluster(self.trace, self.fields)
        steps = [one | {"messages": None} for one in guide(self.trace, moments)]
        times = sorted({0.0, *(self.trace.end_s if one.kind == "end" else self.rows[one.last][0] for one in moments)})
        arrows = list(self.arrows(times))
        conclusion, callout = self.conclusion(arrows)
        if diagram := history(self.trace, self.fields, times, arrows):
            diagram |= {"callout": callout, "good": not self.trace.violated}
        return {"cluster": scene, "history": diagram, "guide": steps, "conclusion": conclusion or None}

    def arrows(self, times: Sequence[float]) -> Iterator[dict[str, Any]]:
        """The messages that are sent or end at these times. A `brief` one is drawn only as it's sent."""
        ends = {row[4]: row[:2] for row in self.rows if row[1] in ("deliver", "lose")}
        # The link with the longest backlog is the likely cause of a violation.
        backlog = Counter(self.rows[event][2:4] for message, event in self.sent.items() if message not in ends)
        slow = [link for link, count in backlog.most_common(1) if count > 1 and self.trace.untimed]
        for event, (at_s, kind, node, other, message, _detail) in enumerate(self.rows):
            end_s, fate = ends.get(message, (None, ""))
            if kind not in ("send", "duplicate", *CALLS) or (at_s not in times and end_s not in times):
                continue
            what = self.subject(event)
            arrow = {"from": node, "to": other, "sent": at_s, "arrived": end_s, "text": what, "hue": 1}
            if kind == "request":
                yield arrow | {"from": other, "to": node, "arrived": at_s}
            elif kind in CALLS:
                yield arrow | {"arrived": at_s, "hue": CALLS[kind]}
            elif fate == "lose":
                yield arrow | {"arrived": None, "lost": True, "hue": "failed", "text": _("{what}: lost", what=what)}
            elif message in self.overtaken or (not fate and (node, other) in slow):
                yield arrow | {"late": what, "hue": "failed", "text": _("{what}: delayed", what=what)}
            else:
                yield arrow | {"brief": not fate or (at_s == times[-1] and end_s != at_s)}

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
        if name in MESSAGES:
            return _(MESSAGES[name])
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
            changes = phrases(self.trace.changes.get(event, {}), [*ROLE_FIELDS, *self.fields.get(node, ())])
            if changes and kind != "start":
                yield _("Its state is now “{changes}.”", changes=", ".join(changes))
            elif kind == "deliver" and len(turn) == 1 and event not in self.trace.changes:
                yield _("It ignores the message.")

    def moment(self, turn: range, late: bool = False) -> Moment:
        text = " ".join(list(self.sentences(turn, late))[:SENTENCES_MAX])
        cause = self.trace[turn[0]]
        return Moment(cause.kind, text, turn[0], turn[-1], spot=f"node-{cause.node}" if cause.kind != "lose" else "")

    def steps(self, turns: list[range]) -> Iterator[Moment]:
        newest: dict[tuple[str, str], int] = {}
        for turn in turns:
            overtaken = False
            for event in turn:
                kind, node, other, message = self.rows[event][1:5]
                if kind == "deliver":
                    newest[other, node] = max(message, newest.get((other, node), message))
                    overtaken = message < newest[other, node]
                    self.overtaken |= {message} if overtaken else set()
            if self.rows[turn[0]][0]:
                moment = self.moment(turn, overtaken)
                moment.key = overtaken or turn is turns[-1]
                yield moment

    def notable(self, turns: list[range]) -> Iterator[range]:
        """The opening, every fault, the first turn that no one hears, and the first few changes to watched fields."""
        lost = {row[4] for row in self.rows if row[1] == "lose"}
        room, told_s = TURNS_PER_FAULT, -1.0
        for turn in turns:
            event = turn[0]
            at_s, kind, _node, _other, _message, detail = self.rows[event]
            if event in self.faults or (kind == "lose" and detail == DROPPED):
                room = TURNS_PER_FAULT
                yield turn
            elif room and (kind != "start" or len(turn) > 1):
                changes = kind != "start" and self.watched.intersection(self.trace.changes.get(event, ()))
                sent = {self.rows[one][4] for one in turn if self.rows[one][1] == "send"}
                unheard = sent and sent <= lost and event > min(self.faults, default=0)
                if unheard:
                    lost.clear()
                if changes or unheard or (turn in turns[:OPENING_TURNS] and at_s > told_s):
                    room, told_s = room - 1, at_s
                    yield turn

    def highlights(self, turns: list[range]) -> Iterator[Moment]:
        """The story of a timed run, up to its first violation."""
        violation = violations(self.trace)
        if violation:
            turns = [turn for turn in turns if turn[0] <= violation[0].last]
        lead_up = turns[-LEAD_UP_TURNS:] if violation else []
        last = len(self.rows) - 1
        for turn in sorted({*self.notable(turns), *lead_up}, key=min):
            moment, cause = self.moment(turn), self.trace[turn[0]]
            moment.key = turn in lead_up[-1:] or cause.kind == "lose"
            if cause.kind in ("deliver", "lose"):
                moment.first = self.sent.get(cause.number, moment.first)
            if moment.text:
                yield moment
        if turns and not violation:
            text = _("The run ends at {t} s.", t=number(self.trace.end_s, 3))
            rest_s = self.trace.end_s - self.rows[last][0]
            yield Moment("end", text, last, last, linger_s=rest_s)

    def conclusion(self, arrows: Sequence[dict[str, Any]]) -> tuple[str, str]:
        """The final caption, and the callout under the diagram."""
        violated = [finding for finding in self.trace.findings if finding.status == "violated"]
        if not violated and self.trace.errors:
            return said(str(self.trace.errors[0])), ""
        if not violated:
            kinds = Counter(row[1] for row in self.rows)
            totals = _("Messages delivered: {n}. Lost: {lost}.", n=kinds["deliver"], lost=kinds["lose"])
            held = [said(one.name) for one in self.trace.findings if (one.kind, one.status) == ("always", "ok")]
            return totals, _("“{name}” wasn't violated in this run", name=held[0]) if held else ""
        finding = min(violated, key=lambda one: (one.event < 0, one.event))
        text, because = (
            _("The property “{name}” is violated", name=said(finding.name)),
            said(finding.because).rstrip("."),
        )
        if not because:
            states = self.trace.state(finding.event % len(self.rows)).items()
            return f"{text}.", ", ".join(
                f"{node} {one}" for node, state in states for one in phrases(state, self.fields[node])
            )
        if late := next((arrow for arrow in arrows if "late" in arrow), None):
            names = {"what": late["late"], "node": late["from"], "other": late["to"], "result": because}
            return _("The network delayed “{what}” from {node} to {other}, and now {result}.", **names), because
        return f"{text}: {because}.", because
