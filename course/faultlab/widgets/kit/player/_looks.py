"""How the nodes of any protocol look in the cluster view: their roles and a few of their fields, in words."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from textwrap import shorten
from typing import Any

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
ITEMS_MAX, VALUE_CHARS_MAX, NOTE_CHARS_MAX, NAME_CHARS_MAX = 5, 40, 22, 4
FIELDS_MAX, CHANGES_MAX = 3, 200


def in_words(value: Plain) -> str:
    """A value without quotes or brackets, shortened to fit a caption."""
    value = word_among(value, ROLES)
    if isinstance(value, bool):
        return _("yes") if value else _("no")
    if isinstance(value, set | frozenset):
        value = sorted(value, key=in_words)
    if isinstance(value, dict):
        value = list(value.items())
    if isinstance(value, list | tuple):
        separator = ", " if isinstance(value, list) else " "
        value = separator.join(map(in_words, value[:ITEMS_MAX])) + "…" * (len(value) > ITEMS_MAX)
    if value is None or value is GONE or value == "":
        return _("empty")
    text = f"{value:g}" if isinstance(value, float) else str(value)
    return _(text) if text in ROLES else text[:VALUE_CHARS_MAX] + "…" * (len(text) > VALUE_CHARS_MAX)


def phrases(state: Mapping[str, Plain], fields: Sequence[str]) -> list[str]:
    def phrase(field: str) -> str:
        value = in_words(state[field])
        if field in PHRASES:
            return _(PHRASES[field][not state[field]], value=value)
        return value if field in ROLE_FIELDS else f"{field}: {value}"

    return [phrase(field) for field in fields if field in state]


def changing_fields(trace: Trace) -> dict[str, list[str]]:
    """Each node's first few fields that change. Those that change all the time would only flicker."""
    counts = Counter((trace.rows[event][2], field) for event, changed in trace.changes.items() for field in changed)
    fields: dict[str, list[str]] = {node: [] for node in trace.nodes}
    for (node, field), count in counts.items():
        if 1 < count <= CHANGES_MAX and field not in ROLE_FIELDS and len(fields[node]) < FIELDS_MAX:
            fields[node].append(field)
    return fields


def leads(state: Mapping[str, Plain]) -> bool:
    """Whether a node is in a state that only one node should be in."""
    roles = [word_among(state.get(field), ROLES) for field in ROLE_FIELDS]
    return "leader" in roles or "primary" in roles or state.get("holds") is True


def _look(trace: Trace, node: str, state: Mapping[str, Plain], fields: Sequence[str]) -> dict[str, Any]:
    title = [in_words(node)] if len(node) > NAME_CHARS_MAX else []
    title += [in_words(state[field]) for field in ROLE_FIELDS if state.get(field) is not None][:1]
    note = shorten("; ".join(phrases(state, fields)), NOTE_CHARS_MAX, placeholder="…")
    # A vote has the color of the candidate that it's for, and each epoch has its own.
    side = None if node == "controller" else state.get("voted_for", state.get("epoch", 1))
    hue = trace.nodes.index(side) + 1 if side in trace.nodes else side if type(side) is int else 0
    epoch = f" #{in_words(state['epoch'])}" if leads(state) and "epoch" in state else ""
    texts = {"title": ": ".join(title) + epoch, "note": note} if title else {"title": note}
    return texts | {"hue": hue, "lead": leads(state), "crown": leads(state)}


def cluster(trace: Trace, fields: Mapping[str, Sequence[str]], notes: Mapping[int, str]) -> dict[str, Any]:
    """`notes` labels events. In a counterexample, a node's ring runs down until its last noted timeout."""
    nodes = {name: {"text": name if len(name) <= NAME_CHARS_MAX else ""} for name in trace.nodes}
    states: dict[str, dict[str, Plain]] = {name: {} for name in trace.nodes}
    due = {trace[i].node: trace[i].at_s for i in sorted(notes) if trace.untimed and trace[i].kind == "timer"}
    shown = {node: {*fields[node], *ROLE_FIELDS, "epoch", "voted_for"} for node in trace.nodes}
    looks: list[Any] = []
    for event, (at_s, kind, actor, _other, _number, detail) in enumerate(trace.rows):
        trace._advance(states, event)
        is_new = kind in ("start", "crash") or any(name in shown[actor] for name in trace.changes.get(event, ()))
        for who, node in enumerate(trace.nodes if due or is_new else ()):
            if 0 < at_s <= due.get(node, 0) or (node == actor and is_new):
                look = _look(trace, node, states[node], fields[node])
                if fired := [i for i in notes if node in due and i <= event and trace[i].node == node]:
                    look["note"] = notes[max(fired)]
                if at_s < due.get(node, 0):
                    look |= {"timer": 1 - at_s / due[node], "note": look.get("note") or _("timer running")}
                # The opening frame comes before the first event, and should already show the initial state.
                looks.append([-1 if (kind, detail) == ("start", "first") else event, who, look])
                if word_among(states[node].get("role"), ROLES) in DATABASE_ROLES:
                    nodes[node]["shape"] = "database"
    return {"nodes": nodes, "looks": looks}


def table(trace: Trace, field: str, title: str, entry: str, slots: int) -> dict[str, Any]:
    """Each node's items in a field."""
    hues = {name: i for i, name in enumerate(trace.nodes, 1)}
    logs: list[list[Any]] = []
    for event, changed in trace.changes.items():
        if isinstance(items := changed.get(field), list | set):
            names = sorted(map(in_words, items))
            entries = [{"text": entry.replace("{}", n), "hue": hues.get(n, 1), "committed": -1} for n in names]
            if erased := not items and trace[event].at_s and trace.state(event - 1)[trace[event].node].get(field):
                entries = [{"text": entry.replace("{}", in_words(erased)), "hue": "failed", "gone": True}]
            logs.append([event if trace[event].at_s else -1, trace.nodes.index(trace[event].node), 0, entries])
    names = [trace.nodes[log[1]] for log in logs]
    rack = {"heading": title, "clients": bool(trace.of("request"))}
    return {"logs": logs, "table": {"rack": rack, "slots": slots, "names": names, "empty": _("empty")}}
