"""Released names of `faultlab.widgets.raft`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from faultlab.i18n import N_, _
from faultlab.legacy._widgets.labels import released
from faultlab.models import raft, raft_properties
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.panel import number
from faultlab.widgets.raft import _election_words, _in_words, _raft_words, steps
from faultlab.wording import SENTENCES, said

raft_words = released("raft.raft_words", _raft_words)
election_words = released("raft.election_words", _election_words)
EVENT_WORDS = {
    raft.TIMEOUT: N_("election timeout"),
    raft.MAJORITY: N_("votes from a quorum"),
    raft.LEADER_HEARD: N_("finds the leader"),
    raft.HIGHER_TERM: N_("sees a higher term"),
}
REASONS = SENTENCES


def reason(text: str) -> str:
    """Translate a message from `raft_properties` into the learner's language. Other text is returned unchanged."""
    return said(text)


def in_words(trace: Trace, logs: bool = True) -> dict[str, Any]:
    """Who led, what was committed, and what was broken: the summary, and the table of numbers."""
    seen = [now for _at_s, _name, now in steps(trace)]
    rows = [
        number(_("Highest term"), max((now.get("term", 0) for now in seen), default=0)),
        number(_("Leaders elected"), len(raft_properties.elections(trace))),
        number(_("Entries committed"), max((now.get("commit_index", 0) for now in seen), default=0)),
        number(_("Messages sent"), sum(row[1] == "send" for row in trace.rows)),
    ]
    return _in_words(trace, logs) | {"numbers": rows}


def terms(trace: Trace) -> list[list[list[int]]]:
    """For each node [event, term], wherever it begins one."""
    found: list[list[list[int]]] = [[] for _name in trace.nodes]
    places = {name: i for i, name in enumerate(trace.nodes)}
    for event, changed in trace.changes.items():
        term = changed.get("term")
        if type(term) is int and trace.rows[event][2] in places:
            found[places[trace.rows[event][2]]].append([event, term])
    return found


def turns(trace: Trace, table: Mapping[tuple[str, str], str]) -> list[list[Any]]:
    """Every turn of a node in the picture of roles: [event, node's place, from, what happened or None, to].

    None: no row of the table leads from the one role to the other.
    """
    places = {name: i for i, name in enumerate(trace.nodes)}
    states: dict[str, dict[str, Any]] = {name: {} for name in trace.nodes}
    found: list[list[Any]] = []
    for event, row in enumerate(trace.rows):
        name = row[2]
        if row[1] in ("crash", "start"):
            states[name] = {}
        changed = trace.changes.get(event, {})
        before = states.get(name, {})
        if name not in places:
            continue
        states[name] = now = {**before, **changed} if changed else before
        old, new = before.get("role"), now.get("role")
        ran_out = row[1] == "timer" and row[5] == raft.ELECTION
        if old is None or (old == new and not ran_out):
            continue
        what = _cause(ran_out, new, before.get("term") != now.get("term"))
        found.append([event, places[name], old, what if table.get((old, what)) == new else None, new])
    return found


def _cause(ran_out: bool, new: str | None, new_term: bool) -> str:
    if ran_out:
        return raft.TIMEOUT
    if new == raft.FOLLOWER:
        return raft.HIGHER_TERM if new_term else raft.LEADER_HEARD
    return raft.MAJORITY
