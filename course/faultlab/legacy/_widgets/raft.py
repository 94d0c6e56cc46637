"""Released names of `faultlab.widgets.raft`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from faultlab.i18n import N_
from faultlab.legacy._widgets.labels import released
from faultlab.models import raft
from faultlab.sim.trace import Trace
from faultlab.widgets.raft import _election_words, _raft_words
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
