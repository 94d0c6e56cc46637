"""Describe nodes for the cluster view. The course's own roles and fields get special wording, colors, and shapes."""

from collections import Counter
from collections.abc import Mapping, Sequence
from textwrap import shorten
from typing import Any

from faultlab import formatting
from faultlab.i18n import N_, _
from faultlab.sim.plain import Plain
from faultlab.sim.trace import GONE, Trace
from faultlab.widgets.kit.player.values import word_among

ROLE_FIELDS = ("role", "state", "status")
DATABASE_ROLES = (N_("primary"), N_("standby"), N_("replica"))
OTHER_ROLES = (N_("leader"), N_("follower"), N_("candidate"), N_("lock server"), N_("worker"), N_("controller"))
ROLES = (*DATABASE_ROLES, *OTHER_ROLES)
# How the fields of the course's protocols read when they're set, and when they're empty.
PHRASES = {
    "holds": (N_("has the lock"), N_("no lock")),
    "holder": (N_("given to {value}"), N_("lock is free")),
    "suspects": (N_("suspects {value}"), N_("trusts all")),
    "voted_for": (N_("voted for {value}"), N_("hasn't voted")),
    "pings": (N_("pings received: {value}"),) * 2,
    "pongs": (N_("pongs received: {value}"),) * 2,
}
ITEMS_MAX = 5
VALUE_CHARS_MAX = 40
NOTE_CHARS_MAX = 22
NAME_CHARS_MAX = 4  # a longer name goes in the node's title instead of inside it
FIELDS_MAX = 3
CHANGES_MAX = 200  # a field that changes more often would only flicker


def in_words(value: Plain) -> str:
    """Format a value without quotes or brackets, shortened to fit a caption."""
    value = word_among(value, ROLES)
    if isinstance(value, bool):
        return _("yes") if value else _("no")
    if isinstance(value, set | frozenset):
        value = sorted(value, key=in_words)
    if isinstance(value, dict):
        value = list(value.items())
    if isinstance(value, list | tuple):
        separator = ", " if isinstance(value, list) else " "
        ellipsis = "…" if len(value) > ITEMS_MAX else ""
        value = separator.join(map(in_words, value[:ITEMS_MAX])) + ellipsis
    if value is None or value is GONE or value == "":
        return _("empty")
    text = f"{value:g}" if isinstance(value, float) else str(value)
    return _(text) if text in ROLES else formatting.shorten(text, VALUE_CHARS_MAX)


def phrases(state: Mapping[str, Plain], fields: Sequence[str]) -> list[str]:
    return [_phrase(field, state[field]) for field in fields if field in state]


def _phrase(field: str, value: Plain) -> str:
    text = in_words(value)
    if field in PHRASES:
        if_set, if_empty = PHRASES[field]
        return _(if_set if value else if_empty, value=text)
    return text if field in ROLE_FIELDS else f"{field}: {text}"


def changing_fields(trace: Trace) -> dict[str, list[str]]:
    """Choose the fields to show for each node: the first few that change after they're initialized."""
    counts = Counter((trace[event].node, field) for event, changed in trace.changes.items() for field in changed)
    fields: dict[str, list[str]] = {node: [] for node in trace.nodes}
    for (node, field), count in counts.items():
        if 1 < count <= CHANGES_MAX and field not in ROLE_FIELDS and len(fields[node]) < FIELDS_MAX:
            fields[node].append(field)
    return fields


def is_leader(state: Mapping[str, Plain]) -> bool:
    """Return whether a node is a leader, a primary, or a lock holder, of which there should be only one."""
    roles = [word_among(state.get(field), ROLES) for field in ROLE_FIELDS]
    return "leader" in roles or "primary" in roles or state.get("holds") is True


def _hue(trace: Trace, node: str, state: Mapping[str, Plain]) -> int:
    """Color a node by its `voted_for` field if it has one, or else by its epoch. The controller gets hue 0."""
    if node == "controller":
        return 0
    vote_or_epoch = state.get("voted_for", state.get("epoch", 1))
    if vote_or_epoch in trace.nodes:
        return trace.nodes.index(vote_or_epoch) + 1
    return vote_or_epoch if type(vote_or_epoch) is int else 0


def _node_look(trace: Trace, node: str, state: Mapping[str, Plain], fields: Sequence[str]) -> dict[str, Any]:
    look = {"hue": _hue(trace, node, state), "lead": is_leader(state), "crown": is_leader(state)}
    title = [in_words(node)] if len(node) > NAME_CHARS_MAX else []
    if roles := [state[field] for field in ROLE_FIELDS if state.get(field) is not None]:
        title.append(in_words(roles[0]))
    note = shorten("; ".join(phrases(state, fields)), NOTE_CHARS_MAX, placeholder="…")
    if not title:
        return {**look, "title": note}
    epoch = f" #{in_words(state['epoch'])}" if is_leader(state) and "epoch" in state else ""
    return {**look, "title": ": ".join(title) + epoch, "note": note}


def cluster(trace: Trace, fields: Mapping[str, Sequence[str]], notes: Mapping[int, str]) -> dict[str, Any]:
    """Return `nodes`, and `looks` as [event, node index, look] (see `story.py`). `notes` labels events by index."""
    nodes = {name: {"text": name if len(name) <= NAME_CHARS_MAX else ""} for name in trace.nodes}
    states: dict[str, dict[str, Plain]] = {name: {} for name in trace.nodes}
    # A counterexample has no clock, so a node's timer ring runs down over the steps until its last noted timeout.
    timeout_s = {trace[i].node: trace[i].at_s for i in sorted(notes) if trace.untimed and trace[i].kind == "timer"}
    visible = {node: {*fields[node], *ROLE_FIELDS, "epoch", "voted_for"} for node in trace.nodes}
    looks: list[list[Any]] = []
    for event, (at_s, kind, actor, _other, _number, detail) in enumerate(trace.rows):
        trace._advance(states, event)
        has_changed = kind in ("start", "crash") or any(name in visible[actor] for name in trace.changes.get(event, ()))
        if not (has_changed or timeout_s):
            continue
        for position, node in enumerate(trace.nodes):
            is_counting_down = 0 < at_s <= timeout_s.get(node, 0)
            if is_counting_down or (node == actor and has_changed):
                look = _node_look(trace, node, states[node], fields[node])
                noted_events = [i for i in notes if i <= event and trace[i].node == node]
                if noted_events and node in timeout_s:
                    look["note"] = notes[max(noted_events)]
                if at_s < timeout_s.get(node, 0):
                    look |= {"timer": 1 - at_s / timeout_s[node], "note": look.get("note") or _("timer running")}
                # The opening frame comes before the first event, and should already show the initial state.
                is_initial = kind == "start" and detail == "first"
                looks.append([-1 if is_initial else event, position, look])
                if word_among(states[node].get("role"), ROLES) in DATABASE_ROLES:
                    nodes[node]["shape"] = "database"
    return {"nodes": nodes, "looks": looks}


def table(trace: Trace, field: str, title: str, entry: str, slots: int) -> dict[str, Any]:
    """Return a story's `logs` and `table`, listing each node's items in `field`. `entry` is an item's template."""
    hues = {name: i for i, name in enumerate(trace.nodes, 1)}
    logs: list[list[Any]] = []
    for index, changed in trace.changes.items():
        if isinstance(items := changed.get(field), list | set):
            event = trace[index]
            texts = sorted(map(in_words, items))
            # An entry is dashed until its `committed` event, so -1 makes it solid from the start.
            entries = [{"text": entry.replace("{}", text), "hue": hues.get(text, 1), "committed": -1} for text in texts]
            # When the field is emptied, its old items stay in view, struck out.
            if not items and event.at_s and (erased := trace.state(index - 1)[event.node].get(field)):
                entries = [{"text": entry.replace("{}", in_words(erased)), "hue": "failed", "gone": True}]
            # [event (-1 at the start), node index, entries kept, entries added]. Keeping 0 replaces the whole list.
            logs.append([index if event.at_s else -1, trace.nodes.index(event.node), 0, entries])
    names = [trace.nodes[position] for _event, position, _kept, _added in logs]
    rack = {"heading": title, "clients": bool(trace.of("request"))}  # a row of servers; see `cluster/rack.js`
    return {"logs": logs, "table": {"rack": rack, "slots": slots, "names": names, "empty": _("empty")}}
