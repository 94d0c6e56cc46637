"""Narrate any trace, for protocols that have no narrator of their own.

The trace is split into turns. A turn is one cause and its immediate effects, such as a delivery and the messages sent
in response. A counterexample captions every turn after startup, and a timed run only the notable ones.

An author can supply the captions in a script, the `story` argument of `world_panel` and `trace_panel`. A script refers
to events by cues: "A deliver 2" is A's second delivery, and "C suspects 2" is the second value of C's `suspects` field.
"A end 1" is the end of the run, and so is "A idle 1" if nothing happens after the previous step.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Any

from faultlab.i18n import N_, _, number
from faultlab.sim.node import label
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.player.history import Json, history
from faultlab.widgets.kit.player.looks import ROLE_FIELDS, changing_fields, cluster, in_words, phrases, table
from faultlab.widgets.kit.player.story import Moment, faults, guide, listed, violations
from faultlab.wording import said

# A timed run gets captions for this many turns at its start, after each fault, and before a violation.
OPENING_TURNS, TURNS_PER_FAULT, LEAD_UP_TURNS = 6, 8, 3
SENTENCES_MAX = 4
EFFECT_KINDS = ("send", "reply", "refuse", "note", "error")
SLOW_HUE = 3  # for a message that is overtaken, or stuck in a backlog
DROPPED = "dropped by hand"  # the detail of a "lose" event that a drop fault caused
CALL_HUES = {"request": 0, "reply": "ok", "refuse": "failed"}
FLAGS = {"key", "failed"}  # may follow a step's cue, callout, and caption: pause there, or use the failure tone
# An example value for each key of a script. `listener` limits the diagram to the messages that one node receives.
EXAMPLES: dict[str, Any] = dict.fromkeys(("setup", "takeaway", "goal", "listener"), "text") | {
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


def parse_script(script: Any, nodes: Iterable[str]) -> Mapping[str, Any]:
    """Validate an author's script, treating None as empty. Raises a ValueError that shows the expected form."""
    script = {} if script is None else script
    if not isinstance(script, Mapping) or not script.keys() <= EXAMPLES.keys():
        raise ValueError(_("story must be a dict with any of these keys: {keys}", keys=", ".join(EXAMPLES)))
    is_cue = re.compile(rf"({'|'.join(map(re.escape, nodes))}) \S+ [1-9]\d*").fullmatch  # such as "A deliver 2"
    for key, value in script.items():
        match key, value:
            case "steps", [*steps]:
                has_cues = all(_is_string_list(row) and len(row) > 2 and is_cue(row[0]) for row in steps)
                valid = has_cues and all({*row[3:]} <= FLAGS for row in steps)
            case "labels" | "notes", dict():
                valid = _is_string_list([*value, *value.values()]) and (key == "labels" or all(map(is_cue, value)))
            case "table", [*texts, int()]:
                valid = _is_string_list(texts) and len(texts) == 3
            case _:
                valid = isinstance(value, str) and EXAMPLES[key] == "text"
        if not valid:
            raise ValueError(_("story[{key}] must look like {example}", key=repr(key), example=repr(EXAMPLES[key])))
    return script


def _is_string_list(items: Any) -> bool:
    return isinstance(items, list | tuple) and all(isinstance(item, str) for item in items)


def _overtaken_messages(trace: Trace) -> Iterator[int]:
    """Yield the number of each message that arrived after a later one on the same link."""
    newest: dict[tuple[str, str], int] = {}
    for delivery in trace.of("deliver"):
        link = delivery.other, delivery.node
        newest[link] = max(delivery.number, newest.get(link, 0))
        if delivery.number < newest[link]:
            yield delivery.number


def narrate(trace: Trace, fields: Sequence[str] = (), script: Mapping[str, Any] | None = None) -> Json:
    # Imported here because the Raft panel is built on the player.
    from faultlab.widgets.raft.story import raft_story

    return raft_story(trace) or Narrator(trace, fields, script or {}).story()


class Narrator:
    """Indexes one trace, and builds its `story` from the script's steps if they apply, or else from its turns."""

    def __init__(self, trace: Trace, fields: Sequence[str], script: Mapping[str, Any]) -> None:
        self.trace = trace
        self.script = script
        self.events = events = list(trace)
        self.labels: dict[str, str] = script.get("labels", {})
        requested = [field for field in fields if field not in ROLE_FIELDS]
        self.watched = {*ROLE_FIELDS, *requested}
        self.fields = dict.fromkeys(trace.nodes, requested) if fields else changing_fields(trace)
        self.fault_captions = {moment.last: moment.text for moment in faults(trace)}
        self.has_faults = bool((trace.scenario or {}).get("faults"))
        # By message number, the index of the event that sent it, and of the one that delivered or lost it.
        self.sent = {event.number: i for i, event in enumerate(events) if event.kind == "send"}
        for duplicate in trace.of("duplicate"):
            self.sent[duplicate.number] = self.sent.get(duplicate.detail, 0)
        self.ended = {event.number: i for i, event in enumerate(events) if event.kind in ("deliver", "lose")}
        starts = [i for i in range(len(events)) if i == 0 or self.starts_turn(i)]
        self.turns = [range(start, end) for start, end in pairwise([*starts, len(events)])]
        # The deliveries that had no effect at all.
        self.ignored = {turn[-1] for turn in self.turns if events[turn[-1]].kind == "deliver"}
        self.ignored -= {*trace.changes, *trace.timers}
        self.overtaken = set(_overtaken_messages(trace))

    def story(self) -> Json:
        trace, script = self.trace, self.script
        scripted = self.scripted_steps()
        steps = scripted or [generated | {"messages": None} for generated in guide(trace, self.moments())]
        notes = self.notes(is_scripted=bool(scripted))
        scene = cluster(trace, self.fields, notes)
        if "table" in script:
            scene |= table(trace, *script["table"])
        diagram = self.diagram(scene, steps, notes, is_scripted=bool(scripted))
        view = {"cluster": scene, "history": diagram, "guide": steps, "reading": script.get("setup")}
        if "goal" in script:  # a puzzle, which the learner solves by injecting faults until a property is violated
            unmet_text = _("✗ Goal not met") if self.has_faults else _("Goal: {goal}", goal=script["goal"])
            view["goal"] = _("✓ Goal met: {goal}", goal=script["goal"]) if trace.violated else unmet_text
        if not scripted:
            return view | {"conclusion": self.conclusion()}

        for story_step in steps:
            for message in story_step["messages"] + story_step["pending"]:
                scene.setdefault("messages", {})[message] = self.message_look(message, scene["looks"])
        links = {tuple(sorted([self.events[i].node, self.events[i].other])) for i in self.sent.values()}
        scene |= {"clock": True, "links": sorted(links), "delayed": _("delayed")}
        scene["timer_label"] = _("time until timeout")
        finale = steps[-1]["says"]
        if "table" in scene:
            scene["table"]["rack"]["verdict"] = [finale["text"], finale["tone"]]
        return view | {"conclusion": "", "takeaway": script.get("takeaway"), "finale": finale}

    def message_look(self, message: int, looks: list[list[Any]]) -> list[Any]:
        """Return a message's label, its sender's hue at the time, and a note if its receiver ignored it."""
        sent = self.sent.get(message, 0)
        sender = self.events[sent].node
        hues = [look["hue"] for event, node, look in looks if event <= sent and self.trace.nodes[node] == sender]
        note = _("ignored") if self.ended.get(message) in self.ignored else ""
        return [self.subject(sent), hues[-1] if hues else 1, note]

    def diagram(self, scene: Json, steps: list[Step], notes: Mapping[int, str], is_scripted: bool) -> Json | None:
        times = {0.0, *(story_step["at"] for story_step in steps)}
        arrows = list(self.arrows(times, complete=is_scripted or "goal" in self.script))
        listener = self.script.get("listener") if is_scripted and len(steps) > 1 else None
        if listener:
            # Draw the messages to the listener up to the second-to-last step, and then only the final batch.
            since_s = steps[0]["since"] or 0.0
            until_s = steps[-2]["at"]
            inbox = [arrow | {"hue": "ok"} for arrow in arrows if arrow["to"] == listener and arrow["sent"] >= since_s]
            arrows = [arrow for arrow in inbox if arrow["sent"] <= until_s or arrow["sent"] == inbox[-1]["sent"]]
            times.discard(0.0)
            steps[0]["skip_ms"] = 0  # there's nothing earlier to fast-forward through
        diagram = history(self.trace, self.fields, sorted(times), arrows, notes)
        if diagram is None:
            return None
        unnamed = [name for name in diagram["columns"] if not scene["nodes"].get(name, {}).get("text")]
        diagram["titles"] = {name: in_words(name) for name in unnamed} | self.labels
        if notes:  # they replace the state of a node that the author has labeled
            for row in diagram["rows"]:
                row["states"] |= {name: [] for name in self.trace.nodes if name in self.labels}
        if listener:  # draw its wait to scale, and compress the rest of the run
            diagram["hues"] = dict.fromkeys(diagram["columns"], "ok") | {listener: 1}
            for row in diagram["rows"]:
                row["depth"] = min(row["at"], until_s + (until_s - since_s) / 3)
                row["skips"] = row["at"] > until_s
                row["tick"] = _("{n} s", n=number(row["at"], 1))
                row["states"] |= {name: [_("running")] for name in self.trace.nodes}
        return diagram

    def notes(self, is_scripted: bool) -> dict[int, str]:
        """Return the author's notes by event. If the scripted steps don't apply, only a puzzle with a goal has any."""
        notes = {}
        for cue, text in self.script.get("notes", {}).items():
            # Injected faults renumber messages, so a cue that counts them may point to the wrong one.
            is_stable = cue.split()[-2] not in ("send", "deliver")
            applies = is_scripted or ("goal" in self.script and is_stable)
            if applies and (index := self.find_cue(cue)) >= 0:
                notes[index] = text
        return notes

    def find_cue(self, cue: str) -> int:
        """Return the index of the event that a cue names, or -1 if the run doesn't reach it."""
        node, trigger, count = cue.rsplit(" ", 2)
        node_events = [i for i, event in enumerate(self.events) if event.node == node]
        matches = [i for i in node_events if trigger == self.events[i].kind or trigger in self.trace.changes.get(i, ())]
        return matches[int(count) - 1] if int(count) <= len(matches) else -1

    def scripted_steps(self) -> list[Step]:
        """Return the author's steps, or an empty list if the run doesn't reach their cues in order."""
        steps: list[Step] = []
        first = 0
        for cue, callout, text, *flags in self.script.get("steps", ()):
            node, trigger, _count = cue.rsplit(" ", 2)
            cue_index = self.find_cue(cue)
            if cue_index >= first:
                at_s = self.events[cue_index].at_s
            elif trigger == "end" or (trigger == "idle" and first == len(self.events)):
                at_s = self.trace.end_s
            else:
                return []
            last = self.trace.index_at(at_s)
            messages = self.latest_messages(node, trigger, first, cue_index, last) if cue_index >= first else []
            sends = [self.events[self.sent.get(message, 0)] for message in messages]
            # Also draw the in-flight messages that have the same contents, or that the previous step showed waiting.
            bodies = [send.detail for send in sends]
            was_pending = self.ended.keys() & steps[-1]["pending"] if steps else set()
            in_flight = {n: i for n, i in self.sent.items() if i <= last < self.ended.get(n, len(self.events))}
            details = {
                "since": min((send.at_s for send in sends), default=None),
                "events": [first, last],
                "messages": messages,
                "pending": [n for n, i in in_flight.items() if self.events[i].detail in bodies or n in was_pending],
                "calls": [self.call(i, silent=i < first) for i in range(last + 1) if self.events[i].kind in CALL_HUES],
                "says": {"node": node, "text": callout, "tone": "failed" if "failed" in flags else "plain"},
                "both_ways": True,
            }
            steps.append(step(text, at_s, key="key" in flags) | details)
            first = last + 1
        return steps

    def latest_messages(self, node: str, trigger: str, first: int, cue_index: int, last: int) -> list[int]:
        """Return the last message on each link in a step. For a delivery cue, only the links of `node` count."""
        start, kinds = (cue_index, ["send"]) if trigger == "send" else (first, ["deliver", "lose"])
        latest = {(e.node, e.other): e.number for e in self.events[start : last + 1] if e.kind in kinds}
        return [message for link, message in latest.items() if trigger != "deliver" or node in link]

    def call(self, index: int, silent: bool) -> Json:
        """Describe a client's request or its response. A `silent` call shows the client, but no arrow."""
        event = self.events[index]
        parties = {"client": self.labels.get(event.other, event.other), "node": event.node}
        look = {"text": self.subject(index), "hue": CALL_HUES[event.kind], "silent": silent}
        return {"event": index, "reply": event.kind != "request", **parties, **look}

    def arrows(self, times: set[float], complete: bool) -> Iterator[Json]:
        """Yield the messages and calls that start or end at one of `times`. With `complete`, also those in between."""
        # In a counterexample, the link with the longest backlog is the likely cause of the violation.
        undelivered = [self.events[i] for message, i in self.sent.items() if message not in self.ended]
        backlog = Counter((send.node, send.other) for send in undelivered)
        slow_links = [link for link, count in backlog.most_common(1) if count > 1 and self.trace.untimed]
        last_s = max(times)
        for index, (at_s, kind, node, other, message, _detail) in enumerate(self.events):
            if kind not in ("send", "duplicate", *CALL_HUES) or node == other:
                continue
            end = None if kind in CALL_HUES else self.ended.get(message)
            end_s = self.events[end or index].at_s
            is_clutter = "goal" in self.script and end in self.ignored and message not in self.overtaken
            is_wanted = (not is_clutter) if complete else (at_s in times)
            if end_s > last_s or not (is_wanted or end_s in times):
                continue
            text = self.subject(index)
            arrow = {"from": node, "to": other, "sent": at_s, "arrived": end_s, "text": text, "number": message}
            if kind == "request":
                arrow |= {"from": other, "to": node}
            if kind in CALL_HUES:
                yield arrow | {"hue": CALL_HUES[kind]}
            elif end and self.events[end].kind == "lose":
                yield arrow | {"arrived": None, "lost": True, "hue": "failed", "text": _("{what}: lost", what=text)}
            elif message in self.overtaken or (not end and (node, other) in slow_links):
                yield arrow | {"hue": SLOW_HUE, "slow": True, "arrived": end_s if end else None}
            elif end:
                yield arrow

    def starts_turn(self, index: int) -> bool:
        at_s, kind, _node, _other, message, detail = self.events[index]
        if at_s != self.events[index - 1].at_s:
            return True
        is_lost_on_send = kind == "lose" and detail != DROPPED and self.sent.get(message) == index - 1
        return not (self.trace.untimed or kind in EFFECT_KINDS or is_lost_on_send)

    def subject(self, index: int) -> str:
        """Return the label of an event's message or timer, or the contents of its request or response."""
        _at_s, kind, _node, other, message, detail = self.events[index]
        sent = self.sent.get(message, index)
        if kind in CALL_HUES:
            name = "OK" if kind == "reply" and isinstance(detail[1], tuple | None) else in_words(detail[1])
        else:
            body = detail if kind == "timer" else self.events[sent].detail
            name = in_words(body if label(body).startswith(("(", "[", "{")) else label(body))
        # An author's label can be specific to the receiver, the sender, or the kind of event that caused the send.
        sender, cause = self.events[sent].node, self.events[sent - 1].kind
        keys = (f"{name} to {other}", f"{name} from {sender}", f"{name} on {cause}", name)
        return next((self.labels[key] for key in keys if self.labels.get(key)), name)

    def changes_in_words(self, index: int) -> list[str]:
        fields = [*ROLE_FIELDS, *self.fields.get(self.events[index].node, ())]
        return phrases(self.trace.changes.get(index, {}), fields)

    def sentences(self, turn: range, is_late: bool) -> Iterator[str]:
        # A broadcast gets one sentence, at its first send.
        receivers = defaultdict(list)
        for index in turn:
            if self.events[index].kind == "send":
                receivers[self.subject(index)].append(self.events[index].other)
        for index in turn:
            _at_s, kind, node, other, _number, _detail = self.events[index]
            subject = self.subject(index)
            if kind == "send":
                other = listed(dict.fromkeys(receivers.pop(subject, ())))
            if index in self.fault_captions:
                yield self.fault_captions[index]
            elif kind in SENTENCES and (other or kind != "send"):
                template = SENTENCES["late" if is_late and kind == "deliver" else kind]
                yield _(template, node=node, other=other, what=subject)
            changes = self.changes_in_words(index)
            if changes and kind != "start":
                yield _("Its state is now “{changes}.”", changes=", ".join(changes))
            elif index in self.ignored:
                yield _("It ignores the message.")

    def moment(self, turn: range, key: bool) -> Moment:
        cause = self.events[turn[0]]
        is_late = cause.kind == "deliver" and cause.number in self.overtaken
        text = " ".join(list(self.sentences(turn, is_late))[:SENTENCES_MAX])
        spot = f"node-{cause.node}" if cause.kind != "lose" else ""
        return Moment(cause.kind, text, turn[0], turn[-1], spot=spot, key=key or is_late)

    def moments(self) -> Iterable[Moment]:
        if not self.trace.untimed:
            return self.timed_moments()
        # Step 0 of a counterexample only starts the nodes.
        return [self.moment(turn, key=turn is self.turns[-1]) for turn in self.turns if self.events[turn[0]].at_s]

    def notable_turns(self, turns: list[range]) -> Iterator[range]:
        """Yield the opening turns, every fault, and the first few changes to watched fields after each."""
        remaining = TURNS_PER_FAULT
        previous_s = -1.0
        for position, turn in enumerate(turns):
            index = turn[0]
            cause = self.events[index]
            if index in self.fault_captions or (cause.kind == "lose" and cause.detail == DROPPED):
                remaining = TURNS_PER_FAULT
                yield turn
            elif remaining and (cause.kind != "start" or len(turn) > 1):
                is_change = cause.kind != "start" and not self.watched.isdisjoint(self.trace.changes.get(index, ()))
                is_opening = position < OPENING_TURNS and cause.at_s > previous_s and index not in self.ignored
                if is_change or is_opening:
                    remaining -= 1
                    previous_s = cause.at_s
                    yield turn

    def timed_moments(self) -> Iterator[Moment]:
        """Yield the moments of a timed run, up to its first violation."""
        violation = next(iter(violations(self.trace)), None)
        last = violation.last if violation else len(self.events) - 1
        turns = [turn for turn in self.turns if turn[0] <= last]
        lead_up = turns[-LEAD_UP_TURNS:] if violation else []
        for turn in sorted({*self.notable_turns(turns), *lead_up}, key=min):
            cause = self.events[turn[0]]
            moment = self.moment(turn, key=turn in lead_up[-1:] or cause.kind == "lose")
            if cause.kind in ("deliver", "lose"):
                moment.first = self.sent.get(cause.number, moment.first)
            if moment.text:
                yield moment
        if turns and not violation:
            text = _("The run ends at {t} s.", t=number(self.trace.end_s, 3))
            yield Moment("end", text, last, last, linger_s=self.trace.end_s - self.events[last].at_s)

    def conclusion(self) -> str:
        if violated := [finding for finding in self.trace.findings if finding.status == "violated"]:
            first = min(violated, key=lambda finding: (finding.event < 0, finding.event))
            if first.because and first.name in ("the check", _("the check")):  # a failed check has no named property
                return said(first.because)
            text = _("The property “{name}” is violated", name=said(first.name))
            return f"{text}: {said(first.because).rstrip('.')}." if first.because else f"{text}."
        if self.trace.errors:
            return said(str(self.trace.errors[0]))
        if "goal" in self.script and self.has_faults:
            return _("Click the message again to undo, then try another.")
        kinds = Counter(event.kind for event in self.events)
        return _("Messages delivered: {n}. Lost: {lost}.", n=kinds["deliver"], lost=kinds["lose"])
