"""Plays a protocol's failing trace, or the scenes of a Raft demo, in the trace player."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from faultlab.formatting import shorten
from faultlab.i18n import _, number
from faultlab.sim.plain import Plain
from faultlab.sim.text import readable
from faultlab.sim.trace import Finding, Trace
from faultlab.widgets.kit.guide import Step
from faultlab.widgets.kit.panel import Json
from faultlab.widgets.kit.player import TracePanel, still_view
from faultlab.widgets.kit.player.looks import ROLE_FIELDS, VALUE_CHARS_MAX
from faultlab.widgets.kit.player.narrator import CALL_HUES, EFFECT_KINDS, Narrator
from faultlab.widgets.kit.player.story import Moment, guide
from faultlab.widgets.kit.player.values import as_json
from faultlab.widgets.raft.story import raft_story
from faultlab.wording import said

# A failure gets steps for this many turns before it, and for this many of the earlier faults.
LEAD_UP_TURNS, EARLIER_FAULTS = 7, 3
RUN_TURNS = 12
LABEL_CHARS_MAX = 26
ENTRIES_MAX = 4
READER = "reader"  # the client in a Raft demo whose response is the point
# The fields that the exercises' provided code keeps. The first two are drawn as entries under each node.
STORED_FIELDS = ("log", "store")
SHOWN_FIELDS = (*STORED_FIELDS, "promised", "accepted_value", "value", "epoch", "unanswered")

# A caption, the length of the trace by the end of the scene, and maybe a node and what's wrong with it.
Scene = tuple[str, int, tuple[str, str] | None]


class StoryPanel(TracePanel):
    def __init__(self, trace: Trace, title: str, story: Mapping[str, Json]) -> None:
        self.story = {**story, "conclusion": "", "takeaway": "", "reading": None}
        super().__init__(trace, title=title, reveal=True)

    def describe(self) -> dict[str, Json]:
        # "compact" keeps a sequence diagram short enough for its caption to fit on a laptop's screen.
        return super().describe() | {"autoplay": True, "compact": True}

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        return still_view(self.trace) | as_json(self.story)


def turn_end(trace: Trace, event: int) -> int:
    """Return the last event that the same handler produced."""
    while event + 1 < len(trace) and trace[event + 1].kind in EFFECT_KINDS:
        event += 1
    return event


def blame(trace: Trace, event: int, message: str) -> Moment:
    """Return the step that points at the node where things went wrong, with the messages it received and sent."""
    first, last = event, turn_end(trace, event)
    while first > 0 and trace[first].kind in EFFECT_KINDS:
        first -= 1
    node = next((row[2] for row in reversed(trace.rows[: event + 1]) if row[2] in trace.nodes), trace.nodes[0])
    messages = [trace[i].number for i in range(first, last + 1) if trace[i].kind in ("deliver", "send")]
    says = {"node": node, "text": _("It goes wrong here"), "tone": "failed"}
    return Moment("violation", message.replace("`", ""), first, last, node, messages=messages, says=says)


class LeadUpNarrator(Narrator):
    """Narrates the turns that lead up to the step `ending`, and skips the routine ones, such as heartbeats."""

    def __init__(self, trace: Trace, ending: Moment, turns: int = LEAD_UP_TURNS) -> None:
        super().__init__(trace, SHOWN_FIELDS, {})
        self.ending, self.turns_max = ending, turns

    def subject(self, index: int) -> str:
        """Include a message's contents, since the bug is often there."""
        event = self.events[index]
        if event.kind not in ("send", "deliver", "lose", "duplicate"):
            return super().subject(index)
        match body := self.events[self.sent.get(event.number, index)].detail:
            case [str(kind), *contents]:
                return shorten(f"{kind} {', '.join(map(readable, contents))}".strip(), LABEL_CHARS_MAX)
        return shorten(readable(body), LABEL_CHARS_MAX)

    def changes_in_words(self, index: int) -> list[str]:
        """Spell values as the learner's code does."""
        changed = self.trace.changes.get(index, {})
        fields = [field for field in (*ROLE_FIELDS, *SHOWN_FIELDS) if field in changed]
        return [f"{field} = {shorten(readable(changed[field]), VALUE_CHARS_MAX)}" for field in fields]

    def is_notable(self, turn: range) -> bool:
        cause = self.events[turn[0]]
        if self.ending.last in turn:
            return True
        if cause.kind == "start" and cause.detail == "first":
            return False
        is_call = any(self.events[index].kind in CALL_HUES for index in turn)
        has_changed = any(self.trace.changes.get(index) for index in turn)
        return self.trace.untimed or is_call or has_changed or turn[0] in self.fault_captions

    def moments(self) -> Iterator[Moment]:
        turns = [turn for turn in self.turns if turn[0] <= self.ending.last and self.is_notable(turn)]
        faults = [turn for turn in turns[: -self.turns_max] if turn[0] in self.fault_captions]
        moments = [self.moment(turn, key=False) for turn in [*faults[-EARLIER_FAULTS:], *turns[-self.turns_max :]]]
        # The last step plays to the end of the trace, so the learner sees the mistaken messages arrive.
        for moment in [*moments, replace(self.ending, last=len(self.events) - 1)]:
            turn = range(moment.first, min(moment.last, self.ending.last) + 1)
            calls = [self.call(index, silent=False) for index in turn if self.events[index].kind in CALL_HUES]
            arrivals = [self.events[index].number for index in turn if self.events[index].kind in ("deliver", "lose")]
            first = min([moment.first, *(self.sent.get(number, moment.first) for number in arrivals)])
            if moment.text:
                yield replace(moment, first=first, calls=calls, key=False)

    def story(self) -> dict[str, Json]:
        story = super().story()
        cluster = story["cluster"]
        cluster["messages"] = {str(number): [self.subject(index), 1] for number, index in self.sent.items()}
        cluster["links"] = sorted(
            {tuple(sorted((self.events[i].node, self.events[i].other))) for i in self.sent.values()}
        )
        story["guide"][-1] |= {"messages": self.ending.messages, "both_ways": True}
        if logs := list(self.stored_entries()):
            story["history"] = None
            slots = max(2, min(ENTRIES_MAX, max(len(entries) for *_where, entries in logs)))
            rack = {"clients": bool(self.trace.clients)}
            cluster |= {"logs": logs, "table": {"rack": rack, "slots": slots, "empty": _("empty")}}
            for _event, _node, look in cluster["looks"]:
                look["note" if "note" in look else "title"] = ""  # it would repeat the entries
        return story

    def stored_entries(self) -> Iterator[list[Json]]:
        """Yield the cluster's `logs` (see `kit/player/story.py`)."""
        for event, changed in self.trace.changes.items():
            for stored in (changed[field] for field in STORED_FIELDS if isinstance(changed.get(field), list | dict)):
                entries = [{"text": text, "hue": 1, "committed": -1} for text in entry_texts(stored)]
                yield [event, self.trace.nodes.index(self.events[event].node), 0, entries]


def entry_texts(stored: Plain) -> list[str]:
    if isinstance(stored, dict):
        return [shorten(f"{key}: {readable(value)}", LABEL_CHARS_MAX) for key, value in stored.items()]
    return [shorten(readable(value), LABEL_CHARS_MAX) for value in stored]


def raft_failure(trace: Trace, cause: Moment, outcome: int, symptom: str) -> dict[str, Json] | None:
    """Return Raft's own story, with a step for the cause, and one for the event `outcome` if that comes later."""
    story = raft_story(trace)
    if story is None:
        return None
    moments = [cause]
    if outcome > cause.last:
        text = _("Outcome: {symptom}", symptom=symptom.replace("`", ""))
        moments = [replace(cause, key=True), Moment("outcome", text, outcome, len(trace) - 1)]
    ours = guide(trace, moments)
    steps: list[Step] = [step | {"key": False} for step in story["guide"] if step["events"][1] < outcome]
    # A lost election is routine, so only the violation is marked in red.
    steps = [step | {"says": step["says"] | {"tone": "plain"}} if step.get("says") else step for step in steps]
    steps = sorted([*steps, ours[0] | {"both_ways": True}], key=lambda step: step["events"][1])
    return story | {"guide": [*steps, *ours[1:]]}


def failure_panel(trace: Trace, title: str, message: str, at: int | None) -> StoryPanel:
    """Play a check's trace, with `message` at the event `at`. Raft's continues to a later violation, if it has one."""
    event = len(trace) - 1 if at is None else max(0, min(at, len(trace) - 1))
    violations = [finding for finding in trace.findings if finding.status == "violated"]
    later = [finding for finding in violations if finding.event >= event]
    fallback = Finding(_("the check"), "always", "violated", message, event)
    latest = max(later, key=lambda finding: finding.event, default=fallback)
    if len(violations) > 1 and message.startswith(said(violations[0].because)):
        message = said(violations[0].because)  # the rest of the message is about the outcome
    trace = trace.with_findings(latest)
    cause, outcome = blame(trace, event, message), min(latest.event, len(trace) - 1)
    head = trace.head(turn_end(trace, outcome) + 1)
    if story := raft_failure(head, cause, outcome, said(latest.because)):
        return StoryPanel(head, title, story)
    arrivals = [i for i, row in enumerate(trace.rows) if row[1] in ("deliver", "lose") and row[4] in cause.messages]
    head = trace.head(max([cause.last, *(() if trace.untimed else arrivals)]) + 1)
    return StoryPanel(head, title, LeadUpNarrator(head, cause).story())


def run_panel(trace: Trace, title: str) -> StoryPanel:
    """Play the last turns of a run in which nothing goes wrong."""
    last = len(trace) - 1
    ending = Moment("end", _("The run ends at {t} s.", t=number(trace.end_s, 3)), last, last)
    return StoryPanel(trace, title, LeadUpNarrator(trace, ending, turns=RUN_TURNS).story())


def scenes_panel(trace: Trace, title: str, scenes: Sequence[Scene]) -> TracePanel:
    """Play a Raft demo, with a step for each scene."""
    story = raft_story(trace)
    if story is None:
        return TracePanel(trace, title=title, reveal=True)
    moments, first = [], len(trace.nodes)  # the first events only start the nodes
    for position, (caption, end, problem) in enumerate(scenes, 1):
        moment = Moment("scene", f"{position}. {caption}.", min(first, end - 1), end - 1)
        moment.messages = [event.number for event in list(trace)[first:end] if event.kind == "deliver"]
        # Raft's own narration says what the nodes did in the scene, and knows how to draw the clients' requests.
        details = [step for step in story["guide"][:-1] if first <= step["events"][1] < end]
        moment.text = " ".join([moment.text, *(step["text"] for step in details[-2:])])
        moment.calls = [call for step in details for call in step["calls"]]
        for event, reply in enumerate(list(trace)[first:end], first):
            if reply.kind == "reply" and reply.other == READER:
                value = f"x={reply.detail[1]}"
                moment.text += (
                    " " + _("{node} responds to {other}: {detail}", node=reply.node, other=READER, detail=value) + "."
                )
                moment.calls.append(
                    {"event": event, "client": READER, "node": reply.node, "text": value, "reply": True}
                )
                story["cluster"]["table"]["rack"]["clients"] = True
        if problem:
            moment.says = {"node": problem[0], "text": problem[1], "tone": "failed"}
            story["cluster"]["table"]["rack"]["verdict"] = [problem[1].capitalize(), "failed"]
        moments.append(moment)
        first = end
    steps = [step | {"travel_ms": 4000} for step in guide(trace, moments)]
    return StoryPanel(trace, title, story | {"guide": steps})
