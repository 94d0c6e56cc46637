"""The story of any trace, for protocols that have no narrator of their own.

A turn is the range of events that one cause sets off, such as a delivery and the messages sent in response. Each step
of the model checker is one turn and gets a caption. In a timed run, only the turns that bring something new do.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Any

from faultlab.i18n import N_, _, number
from faultlab.sim.node import label
from faultlab.sim.trace import Trace
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.player._history import history
from faultlab.widgets.kit.player._looks import ROLE_FIELDS, changing_fields, cluster, in_words, phrases, table
from faultlab.widgets.kit.player._story import Moment, faults, guide, listed, violations
from faultlab.wording import said

TURNS_PER_FAULT, OPENING_TURNS, LEAD_UP_TURNS, SENTENCES_MAX = 8, 6, 3, 4
EFFECTS = ("send", "reply", "refuse", "note", "error")
SLOW_HUE = 3
DROPPED = "dropped by hand"
CALLS = {"request": 0, "reply": "ok", "refuse": "failed"}
FLAGS = {"key", "failed"}
# An example of each part of an author's story. A `listener` limits the diagram to that node's inbox and its wait.
# A note on a timer event draws a stopwatch. One cued by a message is left out of runs that the steps don't describe.
SCRIPT: dict[str, Any] = dict.fromkeys(("setup", "takeaway", "goal", "listener"), "text") | {
    "steps": [("<node> deliver 1", "callout", "caption", "key")],
    "labels": {"name": "label", "name on timer": "label"},
    "notes": {"<node> timer 1": "note"},
    "table": ("field", "title", "entry {}", 2),
}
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


def checked(script: Any, nodes: Iterable[str]) -> Any:
    """An author's `story`, or a ValueError that says what's wrong with it."""
    if not isinstance(script, Mapping | None) or not set(script or ()) <= set(SCRIPT):
        raise ValueError(_("story must be a dict with any of these keys: {keys}", keys=", ".join(SCRIPT)))
    cue = re.compile(rf"({'|'.join(map(re.escape, nodes))}) \S+ [1-9]\d*").fullmatch
    for key, value in (script or {}).items():
        match key, value:
            case "steps", [*steps]:
                valid = all(_are_texts(one) and len(one) > 2 and cue(one[0]) and {*one[3:]} <= FLAGS for one in steps)
            case "labels" | "notes", dict():
                valid = _are_texts([*value, *value.values()]) and (key == "labels" or all(map(cue, value)))
            case "table", [*texts, int()]:
                valid = _are_texts(texts) and len(texts) == 3
            case _:
                valid = isinstance(value, str) and SCRIPT[key] == "text"
        if not valid:
            raise ValueError(_("story[{key}] must look like {example}", key=repr(key), example=repr(SCRIPT[key])))
    return script


def _are_texts(items: Any) -> bool:
    return isinstance(items, list | tuple) and all(isinstance(one, str) for one in items)


def narrate(trace: Trace, fields: Sequence[str] = (), script: Mapping[str, Any] | None = None) -> dict[str, Any]:
    # Imported here because the Raft panel is built on the player.
    from faultlab.widgets.raft._story import raft_story

    return raft_story(trace) or Narrator(trace, fields, script or {}).story()


class Narrator:
    def __init__(self, trace: Trace, fields: Sequence[str], script: Mapping[str, Any]) -> None:
        self.trace, self.rows, self.script = trace, trace.rows, script
        self.labels: dict[str, str] = script.get("labels", {})
        asked = [field for field in fields if field not in ROLE_FIELDS]
        self.watched = {*ROLE_FIELDS, *asked}
        self.fields = dict.fromkeys(trace.nodes, asked) if fields else changing_fields(trace)
        self.faults = {one.last: one.text for one in faults(trace)}
        self.has_faults = bool((trace.scenario or {}).get("faults"))
        # By message number, the event that sent it.
        self.sent = {row[4]: event for event, row in enumerate(self.rows) if row[1] == "send"}
        for copy in trace.of("duplicate"):
            self.sent[copy.number] = self.sent.get(copy.detail, 0)
        self.ends = {row[4]: event for event, row in enumerate(self.rows) if row[1] in ("deliver", "lose")}
        starts = [event for event in range(len(self.rows)) if event == 0 or self.starts_turn(event)]
        self.turns = [range(*ends) for ends in pairwise([*starts, len(self.rows)])]
        self.ignored = {turn[-1] for turn in self.turns if self.rows[turn[-1]][1] == "deliver"}
        self.ignored -= {*trace.changes, *trace.timers}
        self.overtaken: set[int] = set()
        newest: dict[tuple[str, str], int] = {}
        for one in trace.of("deliver"):
            newest[one.other, one.node] = max(one.number, newest.get((one.other, one.node), 0))
            if one.number < newest[one.other, one.node]:
                self.overtaken.add(one.number)

    def story(self) -> dict[str, Any]:
        trace, script, turns = self.trace, self.script, self.turns
        scripted = self.scripted()
        every_turn = (self.moment(turn, turn is turns[-1]) for turn in turns if self.rows[turn[0]][0])
        moments = every_turn if trace.untimed else self.highlights()
        steps = scripted or [one | {"messages": None} for one in guide(trace, moments)]
        times = {0.0, *(one["at"] for one in steps)}
        arrows = list(self.arrows(times, complete=bool(scripted) or "goal" in script))
        if listener := len(scripted) > 1 and script.get("listener"):
            since, until = steps[0]["since"] or 0.0, steps[-2]["at"]
            arrows = [one | {"hue": "ok"} for one in arrows if one["to"] == listener and one["sent"] >= since]
            arrows = [one for one in arrows if one["sent"] <= until or one["sent"] == arrows[-1]["sent"]]
            times.discard(0.0)
            steps[0]["skip_ms"] = 0  # Nothing before it is drawn.
        cues = script.get("notes", {}) if scripted or "goal" in script else {}
        cues = {cue: text for cue, text in cues.items() if scripted or cue.split()[-2] not in ("send", "deliver")}
        notes = {i: text for cue, text in cues.items() for i in self.cued(cue)}
        scene = cluster(trace, self.fields, notes) | (table(trace, *script["table"]) if "table" in script else {})
        sends = {n: self.sent.get(n, 0) for one in scripted for n in one["messages"] + one["pending"]}
        for n, i in sends.items():
            looks = [look for event, who, look in scene["looks"] if event <= i and trace.nodes[who] == trace[i].node]
            fate = _("ignored") if self.ends.get(n) in self.ignored else ""
            scene.setdefault("messages", {})[n] = [self.subject(i), looks[-1]["hue"] if looks else 1, fate]
        if diagram := history(trace, self.fields, sorted(times), arrows, notes):
            unnamed = [name for name in diagram["columns"] if not scene["nodes"].get(name, {}).get("text")]
            diagram["titles"] = {name: in_words(name) for name in unnamed} | self.labels
            for row in diagram["rows"] if notes else ():  # The notes say what a labeled node's state would.
                row["states"] |= {name: [] for name in trace.nodes if name in self.labels}
            if listener:  # Its wait is drawn to scale.
                diagram["hues"] = dict.fromkeys(diagram["columns"], "ok") | {listener: 1}
                for row in diagram["rows"]:
                    row["depth"], row["skips"] = min(row["at"], until + (until - since) / 3), row["at"] > until
                    row["tick"] = _("{n} s", n=number(row["at"], 1))
                    row["states"] |= {name: [_("running")] for name in trace.nodes}
        view = {"cluster": scene, "history": diagram, "guide": steps, "reading": script.get("setup")}
        if "goal" in script:
            unmet = _("✗ Goal not met") if self.has_faults else _("Goal: {goal}", goal=script["goal"])
            view["goal"] = _("✓ Goal met: {goal}", goal=script["goal"]) if trace.violated else unmet
        if scripted:
            scene |= {"clock": True, "links": sorted({tuple(sorted(self.rows[i][2:4])) for i in self.sent.values()})}
            scene |= {"delayed": _("delayed"), "timer_label": _("time until timeout")}
            if "table" in scene:
                scene["table"]["rack"]["verdict"] = [steps[-1]["says"][key] for key in ("text", "tone")]
            return view | {"conclusion": "", "takeaway": script.get("takeaway"), "finale": steps[-1]["says"]}
        return view | {"conclusion": self.conclusion()}

    def cued(self, cue: str) -> list[int]:
        """The event that a cue names, if the run reaches it."""
        node, what, count = cue.rsplit(" ", 2)
        own = [event for event, row in enumerate(self.rows) if row[2] == node]
        found = [event for event in own if what in (self.rows[event][1], *self.trace.changes.get(event, ()))]
        return found[int(count) - 1 : int(count)]

    def scripted(self) -> list[Step]:
        """The author's steps, or none if the run doesn't reach their cues in order."""
        trace, first = self.trace, 0
        steps: list[Step] = []
        for cue, says, text, *flags in self.script.get("steps", ()):
            node, what, _count = cue.rsplit(" ", 2)
            cued = [event for event in self.cued(cue) if event >= first]
            if not (cued or what == "end" or (what == "idle" and first == len(trace))):
                return []
            at_s = trace[cued[0]].at_s if cued else trace.end_s
            start, kinds = (cued[0], ["send"]) if what == "send" else (first, ["deliver", "lose"])
            last = trace.index_at(at_s)
            latest = {row[2:4]: row[4] for row in self.rows[start : last + 1] if row[1] in kinds}
            latest = {link: n for link, n in latest.items() if cued and (what != "deliver" or node in link)}
            callout = {"node": node, "text": says, "tone": "failed" if "failed" in flags else "plain"}
            shown = {"events": [first, last], "messages": [*latest.values()], "says": callout, "both_ways": True}
            told = [self.rows[self.sent.get(n, 0)][5] for n in latest.values()]
            waiting = [n for n, i in self.sent.items() if i <= last < self.ends.get(n, len(trace))]
            awaited = {n for one in steps[-1:] for n in one["pending"] if n in self.ends}
            shown["pending"] = [n for n in waiting if self.rows[self.sent[n]][5] in told or n in awaited]
            shown["calls"] = [self.call(i, i < first) for i in range(last + 1) if self.rows[i][1] in CALLS]
            since = min((trace[self.sent.get(message, 0)].at_s for message in latest.values()), default=None)
            steps.append(step(text, at_s, key="key" in flags, since=since) | shown)
            first = last + 1
        return steps

    def call(self, event: int, silent: bool) -> dict[str, Any]:
        kind, node, client = self.rows[event][1:4]
        who = {"client": self.labels.get(client, client), "node": node, "reply": kind != "request"}
        return who | {"event": event, "text": self.subject(event), "hue": CALLS[kind], "silent": silent}

    def arrows(self, times: set[float], complete: bool) -> Iterator[dict[str, Any]]:
        """The messages that are sent or end at these times. If `complete`, also the rest."""
        # The link with the longest backlog is the likely cause of a violation.
        backlog = Counter(self.rows[event][2:4] for message, event in self.sent.items() if message not in self.ends)
        slow = [link for link, count in backlog.most_common(1) if count > 1 and self.trace.untimed]
        last_s = max(times)
        for event, (at_s, kind, node, other, message, _detail) in enumerate(self.rows):
            end = None if kind in CALLS else self.ends.get(message)
            end_s, fate = self.rows[end][:2] if end else (at_s, "")
            if kind not in ("send", "duplicate", *CALLS) or node == other or end_s > last_s:
                continue
            clutter = "goal" in self.script and end in self.ignored and message not in self.overtaken
            if end_s not in times and (clutter if complete else at_s not in times):
                continue
            what = self.subject(event)
            arrow = {"from": node, "to": other, "sent": at_s, "arrived": end_s, "text": what, "number": message}
            if kind == "request":
                arrow |= {"from": other, "to": node}
            if kind in CALLS:
                yield arrow | {"hue": CALLS[kind]}
            elif fate == "lose":
                yield arrow | {"arrived": None, "lost": True, "hue": "failed", "text": _("{what}: lost", what=what)}
            elif message in self.overtaken or (not fate and (node, other) in slow):
                yield arrow | {"hue": SLOW_HUE, "slow": True, "arrived": end_s if fate else None}
            elif fate:
                yield arrow

    def starts_turn(self, event: int) -> bool:
        at_s, kind, _node, _other, message, detail = self.rows[event]
        is_effect = kind in EFFECTS or (kind == "lose" and detail != DROPPED and self.sent.get(message) == event - 1)
        return at_s != self.rows[event - 1][0] or not (self.trace.untimed or is_effect)

    def subject(self, event: int) -> str:
        """The name of an event's message or timer, or the contents of its request or response."""
        _at_s, kind, _node, other, message, detail = self.rows[event]
        if kind in CALLS:
            name = "OK" if kind == "reply" and isinstance(detail[1], tuple | None) else in_words(detail[1])
        else:
            detail = self.rows[self.sent[message]][5] if kind != "timer" and message in self.sent else detail
            name = in_words(detail if label(detail).startswith(("(", "[", "{")) else label(detail))
        sent = self.sent.get(message, event)
        keys = (f"{name} to {other}", f"{name} from {self.rows[sent][2]}", f"{name} on {self.rows[sent - 1][1]}", name)
        return next(filter(None, map(self.labels.get, keys)), name)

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
            elif event in self.ignored:
                yield _("It ignores the message.")

    def moment(self, turn: range, key: bool) -> Moment:
        cause = self.trace[turn[0]]
        late = cause.kind == "deliver" and cause.number in self.overtaken
        text = " ".join(list(self.sentences(turn, late))[:SENTENCES_MAX])
        spot = f"node-{cause.node}" if cause.kind != "lose" else ""
        return Moment(cause.kind, text, turn[0], turn[-1], spot=spot, key=key or late)

    def notable(self, turns: list[range]) -> Iterator[range]:
        """The opening, every fault, and the first few changes to watched fields."""
        room, told_s = TURNS_PER_FAULT, -1.0
        for turn in turns:
            event = turn[0]
            at_s, kind, _node, _other, _message, detail = self.rows[event]
            if event in self.faults or (kind == "lose" and detail == DROPPED):
                room = TURNS_PER_FAULT
                yield turn
            elif room and (kind != "start" or len(turn) > 1):
                changes = kind != "start" and self.watched.intersection(self.trace.changes.get(event, ()))
                if changes or (turn in turns[:OPENING_TURNS] and at_s > told_s and event not in self.ignored):
                    room, told_s = room - 1, at_s
                    yield turn

    def highlights(self) -> Iterator[Moment]:
        """The story of a timed run, up to its first violation."""
        violation = violations(self.trace)
        last = violation[0].last if violation else len(self.rows) - 1
        turns = [turn for turn in self.turns if turn[0] <= last]
        lead_up = turns[-LEAD_UP_TURNS:] if violation else []
        for turn in sorted({*self.notable(turns), *lead_up}, key=min):
            cause = self.trace[turn[0]]
            moment = self.moment(turn, turn in lead_up[-1:] or cause.kind == "lose")
            if cause.kind in ("deliver", "lose"):
                moment.first = self.sent.get(cause.number, moment.first)
            if moment.text:
                yield moment
        if turns and not violation:
            text = _("The run ends at {t} s.", t=number(self.trace.end_s, 3))
            rest_s = self.trace.end_s - self.rows[last][0]
            yield Moment("end", text, last, last, linger_s=rest_s)

    def conclusion(self) -> str:
        if violated := [finding for finding in self.trace.findings if finding.status == "violated"]:
            finding = min(violated, key=lambda one: (one.event < 0, one.event))
            text = _("The property “{name}” is violated", name=said(finding.name))
            return f"{text}: {said(finding.because).rstrip('.')}." if finding.because else f"{text}."
        if self.trace.errors:
            return said(str(self.trace.errors[0]))
        if "goal" in self.script and self.has_faults:
            return _("Click the message again to undo, then try another.")
        kinds = Counter(row[1] for row in self.rows)
        return _("Messages delivered: {n}. Lost: {lost}.", n=kinds["deliver"], lost=kinds["lose"])
