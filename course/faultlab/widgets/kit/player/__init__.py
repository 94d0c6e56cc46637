"""The trace player, which can show a run of any protocol, and the wire format that gets traces to it.

    trace_panel(trace)                           play a finished trace
    world_panel({"A": Ping, "B": Pong}, 5)       run nodes, and inject faults interactively
    save_page(trace, "run.html")                 write a page that needs no kernel or network

1. The cluster view, space-time diagram, state table, and log share one cursor, and show the state after its event.
   Playing, scrubbing, stepping, and finding an event's causal past all happen in the browser.
2. Injected faults are a list in `params`, so Share, Reset, and scenarios treat them like any other control.
3. Injecting a fault forks the run. Python replays it from the same seed, so earlier events don't change, and only the
   later ones are sent (see `Wire`).
4. Node state and messages are formatted much like their `repr` (see `sim/text.py`), and cut off at `TEXT_MAX`
   characters. They're sent in a string table, and never treated as HTML.

To build a panel on the player, subclass `PlayerPanel`. It can add its own views with `playerPicture` in `player.js`.
"""

import json
import re
import secrets
import sys
from array import array
from base64 import b64encode
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from html import escape
from pathlib import Path
from typing import Any, NamedTuple

from faultlab import i18n
from faultlab.atomic import output_path
from faultlab.i18n import N_, _, ngettext
from faultlab.sim.faults import Fault, Schedule, flat
from faultlab.sim.handler_errors import with_location
from faultlab.sim.node import Factory, label
from faultlab.sim.plain import Plain
from faultlab.sim.properties import Property, _handler_typos, judge
from faultlab.sim.scenario import Client, Network, Scenario
from faultlab.sim.text import readable
from faultlab.sim.timeline import Timeline
from faultlab.sim.trace import GONE, KINDS, Trace
from faultlab.widgets.kit import modules
from faultlab.widgets.kit.panel import Json, Panel, assemble_spec, hidden_list, style
from faultlab.widgets.kit.player.looks import ROLE_FIELDS
from faultlab.widgets.kit.player.narrator import narrate, parse_script
from faultlab.widgets.kit.player.values import as_json
from faultlab.wording import said

SCRIPT = Path(__file__).parent / "player.js"
TEXT_MAX = 2000
FAULTS_MAX = 200
NAMES_MAX = 127  # an index into the nodes and clients is sent as a signed byte
SIMPLE = frozenset({int, str, bool, type(None)})  # the types whose `repr` is already readable
NUMBER_OF = {kind: i for i, kind in enumerate(KINDS)}  # each event kind's code on the wire
_HOW_TO_READ = N_("Each message is drawn as it travels from one node to another.")

Answers = Callable[[Trace], Mapping[str, Mapping[str, str]]]


def _display_text(value: Plain) -> str:
    # Fast path: most values are scalars or flat tuples, for which `repr` gives the same text as `readable`.
    is_flat_tuple = type(value) is tuple and SIMPLE.issuperset(map(type, value))
    text = repr(value) if is_flat_tuple or type(value) in SIMPLE else readable(value)
    return text if len(text) <= TEXT_MAX else f"{text[:TEXT_MAX]}… ({len(text)})"


def _pack(typecode: str, values: Sequence[float]) -> str:
    """Encode numbers as a little-endian `array` in base64."""
    numbers = array(typecode, values)
    if sys.byteorder == "big":
        numbers.byteswap()
    return b64encode(numbers.tobytes()).decode("ascii")


class Wire:
    """Encodes successive traces for one widget, as deltas when the browser has the previous one.

    Events are sent as packed columns. Each string is an index into a table that grows from one delta to the next, and
    -1 means none."""

    def __init__(self) -> None:
        self.id = ""
        self._strings: dict[str, int] = {}

    def message(self, trace: Trace, kept: int = 0, have: str | None = None) -> dict[str, Json]:
        """Encode `trace`, whose first `kept` events and states match the previous call's.

        Those events are omitted if `have`, the ID of the browser's trace, is the ID of the previous message."""
        base = self.id if self.id and have == self.id else None
        start = kept if base else 0
        if base is None:
            self._strings = {}
        strings_kept = len(self._strings)
        if len(trace.nodes) + len(trace.clients) > NAMES_MAX:
            raise ValueError(f"The player can show at most {NAMES_MAX} nodes and clients. Use a smaller cluster.")
        columns = self._columns(trace, start)
        self.id = secrets.token_hex(6)
        return {
            "id": self.id,
            "base": base,
            "kept": start,
            "texts_kept": strings_kept,
            "texts": list(self._strings)[strings_kept:],
            "nodes": list(trace.nodes),
            "clients": list(trace.clients),
            "untimed": trace.untimed,
            "end_s": trace.end_s,
            "faults": list((trace.scenario or {}).get("faults", ())),
            # Scripts look up a property by its untranslated `name`, so the translation goes in `title`.
            "findings": [{**vars(f), "title": said(f.name), "because": said(f.because)} for f in trace.findings],
            **columns,
        }

    def _intern(self, text: str) -> int:
        return self._strings.setdefault(text, len(self._strings))

    def _columns(self, trace: Trace, start: int) -> dict[str, Json]:
        index_of = {name: i for i, name in enumerate((*trace.nodes, *trace.clients))} | {"": -1}
        rows = trace.rows[start:]
        at_s, kinds, nodes, others, numbers, raw_details = zip(*rows, strict=True) if rows else ((),) * 6
        details = list(raw_details)
        for index, traceback in trace.tracebacks.items():
            if start <= index < len(trace):
                details[index - start] = with_location(details[index - start], traceback)
        encoded = self._encode_details(kinds, details)
        changes = self._flatten_updates(trace.changes, start)
        timers = self._flatten_updates(trace.timers, start)
        return {
            "at": _pack("d", at_s),
            "kind": _pack("B", [NUMBER_OF[kind] for kind in kinds]),
            "node": _pack("b", [index_of[name] for name in nodes]),
            "other": _pack("b", [index_of[name] for name in others]),
            "number": _pack("i", [n if n < 2**31 else -1 for n in numbers]),  # a client's time may not fit
            "detail": _pack("i", [detail for detail, _extra in encoded]),
            "extra": _pack("i", [extra for _detail, extra in encoded]),
            "change_event": _pack("i", [event for event, _field, _value in changes]),
            "change_field": _pack("i", [field for _event, field, _value in changes]),
            "change_value": _pack("i", [self._encode_value(value) for _event, _field, value in changes]),
            "timer_event": _pack("i", [event for event, _name, _due in timers]),
            "timer_name": _pack("i", [name for _event, name, _due in timers]),
            "timer_due": _pack("d", [float("nan") if due is None else due for _event, _name, due in timers]),
        }

    def _flatten_updates(self, updates: Mapping[int, Mapping[str, Plain]], start: int) -> list[tuple[int, int, Plain]]:
        """Return (event, interned name, value) for each update from the event `start` on."""
        recent = [(event, values) for event, values in updates.items() if event >= start]
        return [(event, self._intern(name), value) for event, values in recent for name, value in values.items()]

    def _encode_value(self, value: Plain) -> int:
        if type(value) is int:  # fast path
            return self._intern(repr(value))
        return -1 if value is GONE else self._intern(_display_text(value))

    def _encode_details(self, kinds: Sequence[str], details: Sequence[Plain]) -> list[tuple[int, int]]:
        # A broadcast sends one object many times, so cache by identity. `details` keeps every ID from being reused.
        cache: dict[int, tuple[int, int]] = {id(None): (-1, -1)}
        encoded = []
        for kind, detail in zip(kinds, details, strict=True):
            pair = cache.get(id(detail)) if kind in ("send", "deliver") else None
            if pair is None:
                pair = self._encode_detail(kind, detail)
                if kind == "send":
                    cache[id(detail)] = pair
            encoded.append(pair)
        return encoded

    def _encode_detail(self, kind: str, detail: Plain) -> tuple[int, int]:
        """Return (detail, extra). `extra` is a send's label, a duplicate's original number, or a call's request ID."""
        if kind == "send":
            return self._intern(_display_text(detail)), self._intern(label(detail))
        if kind == "duplicate":
            return -1, detail
        if detail is None:
            return -1, -1
        if kind in ("request", "reply", "refuse", "give up") and isinstance(detail, tuple):
            request_id, body = detail[:2]
            return self._intern(_display_text(body)), self._intern(str(request_id))
        if kind == "cut":
            return self._intern(json.dumps(list(detail))), -1
        if not isinstance(detail, str):
            return self._intern(_display_text(detail)), -1
        return self._intern(said(detail) if kind in ("note", "error", "end") else detail), -1


def _player_words() -> dict[str, str]:
    return {
        "space": _("Space-time diagram"),
        "space_help": _(
            "Each line is a message from its sender down to its receiver. A cross marks where a message was lost."
        ),
        "states_after": _("Node state after this event (▸ marks changes)"),
        "log": _("Event log"),
        "field": _("Field"),
        "disk": _("disk"),
        "on_disk": _("Stored on disk, so it survives a crash"),
        "timers": _("Timers"),
        "timer_at": _("{name} at {t} s"),
        "was": _("Previous value: {value}"),
        "nothing_before": _("No previous value"),
        "full": _("{node}, {field}: {value}"),
        "partition": _("partition"),
        "before_all": _("Before the first event"),
        "event_of": _("event {i} of {n}"),
        "time_down": _("Time ↓"),
        "step_unit": _("step"),
        "time_unit": _("s"),
        "mode": _("Time axis"),
        "mode_scale": _("To scale"),
        "mode_rows": _("By event"),
        "zoom_in": _("Zoom in"),
        "zoom_out": _("Zoom out"),
        "times": _("{n}×"),
        "per_second": _("{n} events/s"),
        "jump": _("Jump to"),
        "previous_kind": _("Previous event of this type (p)"),
        "next_kind": _("Next event of this type (n)"),
        "all": _("Any event"),
        "messages": _("Messages"),
        "losses": _("Lost messages"),
        "fault_events": _("Faults"),
        "timer_events": _("Timers"),
        "notes": _("Notes"),
        "clients": _("Client requests"),
        "state_changes": _("State changes"),
        "past": _("What led to this?"),
        "past_help": _("Highlight the events that could have influenced this one (c)"),
        "past_count": _("Earlier events that could have influenced this one: {past} of {before}."),
        "keys": _(
            "Press ← or → to step, Space to play or pause, and Home or End to go to the start or end. Press n or p "
            "for the next or previous event of the selected type, c to show what led to it, and Esc to hide it. To "
            "move through time, drag the diagram or use Shift+scroll. To zoom, use + and − or Ctrl+scroll."
        ),
        **_event_words(),
        **_fault_words(),
        **_sign_words(),
    }


def _event_words() -> dict[str, str]:
    return {
        "start": _("{node} starts"),
        "start_again": _("{node} restarts"),
        "start_without": _("{node} restarts with an empty disk"),
        "send": _("{node} sends {detail} to {other}"),
        "duplicate": _("The network duplicates {detail} from {node} to {other}"),
        "deliver": _("{node} receives {detail} from {other}"),
        "lose": _("Lost message: {detail} from {other} to {node} ({why})"),
        "lose_unknown": _("A message is lost"),
        "timer": _("{node}: timer {detail} fires"),
        "request": _("{other} sends request {detail} to {node}"),
        "reply": _("{node} responds to {other}: {detail}"),
        "refuse": _("{node} rejects a request from {other}: {detail}"),
        "give_up": _("{other} times out waiting for {detail}"),
        "crash": _("{node} crashes"),
        "crash_error": _("{node} crashes with an unhandled exception"),
        "error": _("{node}: {detail}"),
        "pause": _("{node} is paused"),
        "resume": _("{node} resumes"),
        "cut": _("Network partition: {groups}"),
        "heal": _("The partition heals"),
        "loss": _("Message loss rate changes to {detail}"),
        "skew": _("Clock skew on {node}: {detail}"),
        "note": _("{node}: {detail}"),
        "end": _("Run ends: {detail}"),
        "always_ok": _("invariant held in every state"),
        "always_violated": _("invariant violated"),
        "always_open": _("invariant check inconclusive"),
        "sometimes_ok": _("held in at least one state"),
        "sometimes_violated": _("didn't hold in any state"),
        "sometimes_open": _("not observed in this run"),
        "eventually_ok": _("held by the end of the run"),
        "eventually_violated": _("never held in this run"),
        "eventually_open": _("still pending when the run stopped"),
        "property_error": _("error in the property"),
        "why_chance": _("random loss"),
        "why_cut": _("link down"),
        "why_hand": _("dropped manually"),
        "why_down": _("{node} is down"),
        "why_crashed": _("{node} crashed"),
    }


def _fault_words() -> dict[str, str]:
    return {
        "fault_at": _("Action at {t} s"),
        "to_node": _("node {node}"),
        "to_network": _("network"),
        "to_message": _("{name} {source} → {target}"),
        "do_crash": _("Crash"),
        "do_restart": _("Restart"),
        "do_restart_empty": _("Restart with an empty disk"),
        "do_pause": _("Pause node"),
        "do_resume": _("Resume node"),
        "do_partition": _("Add partition"),
        "do_heal": _("Heal"),
        "do_drop": _("Drop"),
        "do_delay": _("Delay"),
        "do_duplicate": _("Duplicate"),
        "apart": _("Nodes to isolate:"),
        "none_yet": _("No faults yet. Move to a point in the run, then choose a fault to inject."),
        "remove": _("Remove fault: {fault}"),
        "f_crash": _("crash {node}"),
        "f_restart": _("restart {node}"),
        "f_restart_empty": _("restart {node} with an empty disk"),
        "f_pause": _("pause {node}"),
        "f_resume": _("resume {node}"),
        "f_partition": _("partition {groups}"),
        "f_cut": _("cut link {node} → {other}"),
        "cut_link": _("cut the link {node}–{other}"),
        "click_hint": _("Click a node to crash it, or a link to cut it."),
        "f_heal": _("heal the network"),
        "f_loss": _("set loss rate to {rate}"),
        "f_skew": _("skew the clock on {node}"),
        "f_drop": _("drop message #{number} from {node} to {other}"),
        "f_delay": _("delay message #{number} from {node} to {other} by {by} s"),
        "f_duplicate": _("duplicate message #{number} from {node} to {other}"),
        "f_at": _("{t} s: {fault}"),
    }


def _sign_words() -> dict[str, str]:
    return {
        "sign_message": _("message"),
        "sign_reply": _("response message"),
        "sign_lost": _("lost message"),
        "sign_copy": _("duplicate message"),
        "sign_timer": _("timer fired"),
        "sign_note": _("note"),
        "sign_error": _("handler exception"),
        "sign_crashed": _("crashed"),
        "sign_paused": _("paused"),
        "sign_partition": _("network partition"),
        "sign_leader": _("leader"),
        "sign_candidate": _("candidate"),
    }


class Setup(NamedTuple):
    """The nodes and scenario to run.

    Return the same factory objects for the same parameters. Otherwise, every run restarts from the beginning instead of
    from the point where it diverges."""

    nodes: Mapping[str, Factory]
    scenario: Scenario
    properties: Sequence[Property] = ()


def fault_list(faults: Schedule | Iterable[Any]) -> list[dict[str, Json]]:
    """Convert a fault schedule to the JSON in `params["faults"]`. A list that's already JSON is returned as is."""
    items: list[Any] = list(faults)
    if all(isinstance(fault, dict) for fault in items):
        return items
    return [fault.to_json() for fault in flat(items)]


class PlayerPanel(Panel):
    """The base class for panels that run a protocol.

    A subclass sets `topic`, implements `describe` and `scenario`, and may add a `picture.js`. The state table lists
    `first_fields` first. A node's role is the first of `role_fields` that it has. `self.trace` is the trace on screen.
    """

    topic = ""
    picture = SCRIPT
    first_fields: tuple[str, ...] = ()
    role_fields: tuple[str, ...] = ROLE_FIELDS
    hide_after_s = 0.0

    def __init__(self, **params: Any) -> None:
        self.trace: Trace | None = None
        self._browser_trace_id: str | None = None
        self._wire = Wire()
        self._nodes: Mapping[str, Factory] = {}
        self._timeline: Timeline | None = None
        self._checked_properties: list[Property] = []
        if "faults" in params:
            params["faults"] = fault_list(params["faults"])
        super().__init__(**params)

    def scenario(self, params: Mapping[str, Json]) -> Setup:
        """Return what to run for these control values, not counting the learner's injected faults."""
        raise NotImplementedError

    def answers(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Mapping[str, str]]:
        """Return each question's `outcome`, by name."""
        return {}

    def extra(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Json]:
        """Return more keys for the view: data for the subclass's picture, or `numbers`, `columns`, and `summary`."""
        return {}

    def _story(self, trace: Trace, view: Mapping[str, Json]) -> dict[str, Json]:
        """Return the cluster view and its guided steps. See `story.py`."""
        return narrate(trace, self.first_fields)

    def first_faults(self) -> Schedule:
        """Return the faults that the panel opens with. The learner can remove them."""
        return ()

    def describe_whole(self) -> dict[str, Json]:
        spec = super().describe_whole()
        spec["controls"] = [*spec.get("controls", ()), hidden_list("faults", fault_list(self.first_faults()))]
        for preset in spec["presets"]:
            if "faults" in preset["params"]:
                preset["params"] = {**preset["params"], "faults": fault_list(preset["params"]["faults"])}
        spec["reading"] = spec.get("reading") or _(_HOW_TO_READ)
        spec["views"] = view_names() | spec.get("views", {})
        spec["player"] = player_spec(
            editable=True, fields=self.first_fields, roles=self.role_fields, hide_after_s=self.hide_after_s
        )
        return spec

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        if len(params["faults"]) > FAULTS_MAX:
            message = ngettext(
                "A run can have at most {n} fault. Remove one before adding another.",
                "A run can have at most {n} faults. Remove one before adding another.",
                FAULTS_MAX,
            )
            raise ValueError(message)
        faults = [Fault.from_json(fault) for fault in params["faults"]]
        setup = self.scenario(params)
        # Clear the trace first, so that if this run times out, the next one doesn't reuse stale findings.
        previous, self.trace = self.trace, None
        trace, kept = self._run(setup, setup.scenario.with_faults(*faults))
        self.trace = self._judge(trace, kept, setup.properties, previous)
        view = {"summary": summary(self.trace), "answers": dict(self.answers(self.trace, params))}
        view |= as_json(dict(self.extra(self.trace, params)))
        view |= as_json(self._story(self.trace, view))
        return view | {"trace": self._wire.message(self.trace, kept, self._browser_trace_id)}

    def _judge(self, trace: Trace, kept: int, properties: Sequence[Property], previous: Trace | None) -> Trace:
        """Check the properties, reusing the previous run's findings for the first `kept` events."""
        previous_properties, self._checked_properties = self._checked_properties, list(properties)
        if not self._checked_properties:
            return trace
        if previous is None or previous_properties != self._checked_properties:
            return judge(trace, properties)
        return judge(trace, properties, since=kept, before=previous.findings)

    def _run(self, setup: Setup, scenario: Scenario) -> tuple[Trace, int]:
        timeline = self._timeline if self._nodes == setup.nodes else None
        # Keep the timeline only if the run finishes. After an interrupted run, it wouldn't match the browser's trace.
        self._timeline = None
        timeline = timeline or Timeline(setup.nodes)
        run = timeline.run(scenario)
        self._nodes = dict(setup.nodes)
        self._timeline = timeline
        return run.trace, run.kept

    def _answer(self, params: Mapping[str, Json]) -> None:
        self._browser_trace_id = params.get("have")
        super()._answer(params)

    def view_of(self, values: Mapping[str, Json]) -> dict[str, Json]:
        self._browser_trace_id = None
        return super().view_of(values)


class WorldPanel(PlayerPanel):
    """The panel that `world_panel` opens."""

    topic = "player"

    def __init__(
        self,
        setup: Setup,
        *,
        title: str,
        question: Json,
        presets: Sequence[Json],
        answers: Answers | None,
        faults: Schedule,
        fields: Sequence[str],
        hide_after_s: float,
        story: Json = None,
        **params: Any,
    ) -> None:
        self._setup = setup
        self._description = {"title": title or _("Simulated run"), "question": question, "presets": list(presets)}
        self._answers = answers
        self._faults = faults
        self._script = parse_script(story, setup.nodes)
        self.first_fields = tuple(fields)
        self.hide_after_s = hide_after_s
        super().__init__(**params)

    def describe(self) -> dict[str, Json]:
        return {**self._description, "controls": []}

    def scenario(self, params: Mapping[str, Json]) -> Setup:
        settings = vars(self._setup.scenario) | {"seed": params["seed"]}
        return self._setup._replace(scenario=Scenario(**settings))

    def answers(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Mapping[str, str]]:
        return self._answers(trace) if self._answers else {}

    def extra(self, trace: Trace, params: Mapping[str, Json]) -> Mapping[str, Json]:
        return error_notice(trace)

    def _story(self, trace: Trace, view: Mapping[str, Json]) -> dict[str, Json]:
        # The author's steps describe the run with its original faults.
        edited = list((trace.scenario or {}).get("faults", ())) != fault_list(self._faults)
        script = {**self._script, "steps": ()} if edited else self._script
        return narrate(trace, self.first_fields, script)

    def first_faults(self) -> Schedule:
        return self._faults


class TracePanel(Panel):
    """The panel that `trace_panel` opens. It can't inject faults, because a trace has no code to rerun."""

    topic = "player"
    picture = SCRIPT

    def __init__(
        self,
        trace: Trace,
        *,
        title: str = "",
        question: Json = None,
        answers: Answers | None = None,
        fields: Sequence[str] = (),
        start: int | None = None,
        hide_after_s: float = 0.0,
        reveal: bool = False,
        story: Json = None,
    ) -> None:
        self.trace = trace
        self._fields = fields
        self._answers = answers
        self._script = parse_script(story, trace.nodes)
        self._description = still_spec(trace, title, question, fields, start, hide_after_s)
        super().__init__(reveal=reveal)

    def describe(self) -> dict[str, Json]:
        return self._description

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        story = narrate(self.trace, self._fields, self._script)
        return still_view(self.trace, self._answers) | as_json(story) | error_notice(self.trace)


def view_names() -> dict[str, str]:
    names = {"cluster": _("Cluster"), "run": _("Timeline"), "messages": _("Messages"), "fields": _("State")}
    return names | {"findings": _("Properties"), "schedule": _("Faults")}


def player_spec(
    editable: bool, fields: Sequence[str], roles: Sequence[str], hide_after_s: float, start: int = -1
) -> dict[str, Json]:
    """Return the player's settings. `editable` allows injecting faults, and `start` is the event to open at."""
    settings = {"editable": editable, "fields": list(fields), "roles": list(roles)}
    return settings | {"hide_after_s": hide_after_s, "start": start, "words": _player_words()}


def still_spec(
    trace: Trace, title: str, question: Json, fields: Sequence[str], start: int | None, hide_after_s: float
) -> dict[str, Json]:
    """Return the description of a read-only player, which never calls back into Python."""
    if start is None:
        start = min((f.event for f in trace.findings if f.status == "violated"), default=None)
    if start is None:
        start = max((f.event for f in trace.findings if f.status == "error"), default=-1)
    if not title and trace.title in trace.violated:
        title = _("Checking “{name}”", name=said(trace.title))
    return {
        "title": title or said(trace.title) or _("Execution trace"),
        "question": question,
        "controls": [],
        "still": True,
        "reading": _(_HOW_TO_READ),
        "views": view_names(),
        "player": player_spec(editable=False, fields=fields, roles=ROLE_FIELDS, hide_after_s=hide_after_s, start=start),
    }


def still_view(trace: Trace, answers: Answers | None = None) -> dict[str, Json]:
    outcomes = dict(answers(trace)) if answers else {}
    return {"summary": summary(trace), "answers": outcomes, "trace": Wire().message(trace)}


def error_notice(trace: Trace) -> dict[str, Json]:
    """Return a status line for the first handler exception or misspelled handler, which is easy to miss in a trace."""
    problems = [str(error) for error in trace.errors] + [typo.warning for typo in _handler_typos(trace)]
    return {"notice": said(problems[0])} if problems else {}


def summary(trace: Trace) -> str:
    kinds = Counter(kind for _at_s, kind, *_rest in trace.rows)
    sent = kinds["send"] + kinds["duplicate"]
    counts = {"nodes": len(trace.nodes), "events": len(trace), "sent": sent, "lost": kinds["lose"]}
    if trace.untimed:
        return _("Nodes: {nodes}. Events: {events}. Messages: {sent} sent, {lost} lost.", **counts)
    text = _("Nodes: {nodes}. Duration: {end} s. Events: {events}. Messages: {sent} sent, {lost} lost.")
    return text.format(end=i18n.number(trace.end_s, 3), **counts)


def trace_panel(
    trace: Trace,
    *,
    title: str = "",
    question: Json = None,
    answers: Answers | None = None,
    fields: Sequence[str] = (),
    start: int | None = None,
    hide_after_s: float = 0.0,
    reveal: bool = False,
    story: Json = None,
) -> TracePanel:
    """Play a finished trace, timed or untimed.

    To ask for a prediction, pass a `question` and an `answers` function that maps the trace to {name: outcome(...)}.
    Until the learner predicts, playback stops at `hide_after_s` seconds (or steps). The state table lists `fields`
    first. It opens at the event `start`, by default the first violation or else a property error, if any."""
    return TracePanel(
        trace,
        title=title,
        question=question,
        answers=answers,
        fields=fields,
        start=start,
        hide_after_s=hide_after_s,
        reveal=reveal,
        story=story,
    )


def world_panel(
    nodes: Mapping[str, Factory],
    until_s: float = 10.0,
    *,
    seed: int = 1,
    network: Network | None = None,
    faults: Schedule = (),
    clients: Iterable[Client] = (),
    properties: Sequence[Property] = (),
    presets: Sequence[Json] = (),
    question: Json = None,
    answers: Answers | None = None,
    title: str = "",
    fields: Sequence[str] = (),
    hide_after_s: float = 0.0,
    reveal: bool = False,
    story: Json = None,
) -> WorldPanel:
    """Run `nodes` for `until_s` seconds of virtual time, and let the learner inject faults at the cursor.

    The panel opens with `faults`, which the learner can remove, and a preset can bring its own with `faults=[...]`. The
    other arguments are as for `simulate` and `trace_panel`. Raises ValueError for an invalid scenario."""
    scenario = Scenario(until_s, seed=seed, network=network, clients=clients)
    scenario.with_faults(*flat(faults)).check(nodes)
    setup = Setup(dict(nodes), scenario, tuple(properties))
    return WorldPanel(
        setup,
        title=title,
        question=question,
        presets=presets,
        answers=answers,
        faults=faults,
        fields=fields,
        hide_after_s=hide_after_s,
        seed=seed,
        reveal=reveal,
        story=story,
    )


PAGE = """<!doctype html>
<html lang="{language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<style>
body {{ margin: 0; padding: 8px 16px; background: var(--jp-layout-color1, #fff); font-family: system-ui, sans-serif; }}
[data-jp-theme-light="false"] {{
  color-scheme: dark;
  --jp-layout-color1: #212121; --jp-layout-color2: #333; --jp-content-font-color1: #f0f0f0;
  --jp-content-font-color2: #bdbdbd; --jp-border-color1: #616161; --jp-border-color2: #424242;
}}
{style}
.fl-panel {{ margin-inline: auto; }}
@media (width < 520px) {{ body {{ padding: 0; }} .fl-panel {{ margin: 0; border: 0; }} }}
</style>
</head>
<body>
<main id="player"></main>
<script type="application/json" id="data">{data}</script>
<script>
const dark = matchMedia("(prefers-color-scheme: dark)");
(dark.onchange = () => {{ document.documentElement.dataset.jpThemeLight = String(!dark.matches); }})();
{script}
mountPlayer(document.getElementById("player"), JSON.parse(document.getElementById("data").textContent));
</script>
</body>
</html>
"""


def page(
    trace: Trace, language: str | None = None, *, title: str = "", fields: Sequence[str] = (), start: int | None = None
) -> str:
    """Return a self-contained HTML page that plays `trace`. `start` and `fields` are as for `trace_panel`."""
    with i18n.speaking(language):
        description = still_spec(trace, title, question=None, fields=fields, start=start, hide_after_s=0.0)
        spec = assemble_spec(description, "player", seed=1, reveal=True)
        view = {"seq": 0, **still_view(trace), **as_json(narrate(trace, fields))}
        model = {"spec": spec, "params": {"seed": 1, "seq": 0}, "view": view}
        # This is ASCII without "<", so nothing in a node's state or messages can close the script element.
        data = json.dumps(model, allow_nan=False).replace("<", "\\u003c")
        lines = (line.lstrip() for line in modules.joined([SCRIPT], "").split("\n"))
        script = "\n".join(line for line in lines if line and not line.startswith("// "))
        css = re.sub(r"/\*.*?\*/", "", style(SCRIPT), flags=re.DOTALL).replace(" { ", "{").replace("; }", "}")
        css = re.sub(r"([:;,])\s+", r"\1", css)
        title = escape(spec["title"])
        return PAGE.format(language=i18n.language(), title=title, style=css, script=script, data=data)


def save_page(trace: Trace, path: str | Path, language: str | None = None, **options: Any) -> Path:
    """Write `page(trace)` to a file, and return its path."""
    target = Path(path)
    with output_path(target) as temporary:
        temporary.write_text(page(trace, language, **options), encoding="utf-8")
    return target


__all__ = [
    "PlayerPanel",
    "Setup",
    "TracePanel",
    "Wire",
    "WorldPanel",
    "page",
    "save_page",
    "trace_panel",
    "world_panel",
]
