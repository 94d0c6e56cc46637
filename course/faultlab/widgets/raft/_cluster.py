"""How a Raft run looks in the cluster view: its nodes, its messages, and a table of logs or votes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from faultlab.i18n import _
from faultlab.models.raft import ELECTION, FOLLOWER, LEADER
from faultlab.widgets.raft import role_word
from faultlab.widgets.raft._moments import Run, client_name

LABELED_ENTRIES_MAX = 4


def _label(message: Any) -> str:
    kind = message[0]
    if kind == "append_entries":
        match message[4]:
            case [(_term, (str(request), ("write", *_rest)))]:
                return _("{client}'s write", client=client_name(request.split(".")[0]))
        return _("log entries") if message[4] else _("heartbeat")
    if kind == "appended":
        return _("ack") if message[2] else _("rejected: term {term}", term=message[1])
    if kind in ("vote", "pre_vote"):
        return _("vote: yes") if message[2] else _("vote: no")
    return _("vote for me?") if kind == "request_vote" else _("would you vote for me?")


def _hue(run: Run, term: int, candidate: str | None) -> int:
    """Hues stand for terms, or for the rivals in a counterexample that's only about votes."""
    if run.log_changes or not run.trace.untimed:
        return int(term)
    return run.trace.nodes.index(candidate) + 1 if candidate else 0


def cluster_of(run: Run, slots_max: int) -> dict[str, Any]:
    looks = []
    firsts = {node: (-1, node, role, term) for _event, node, role, term in reversed(run.roles)}
    for event, node, role, term in [*firsts.values(), *run.roles]:
        hue = _hue(run, term, None if role == FOLLOWER else node)
        look = {"inner": _("term {n}", n=term), "hue": hue, "lead": role == LEADER, "crown": role == LEADER}
        look["note" if role == FOLLOWER else "title"] = role_word(role)
        looks.append([event, run.trace.nodes.index(node), look])
    messages = {}
    for one in run.messages:
        candidate = one.receiver if one.body[0] in ("vote", "pre_vote", "appended") else one.sender
        messages[str(one.number)] = [_label(one.body), _hue(run, one.body[1], candidate)]
    logs = list(_logs(run) if run.log_changes else _votes(run, slots_max))
    table: dict[str, Any] = {"empty": _("no writes"), "earlier": _("entries {range}")}
    table["legend"] = _("Dashed = not committed") if run.log_changes else ""
    table["slots"] = min(slots_max, max([2, *(kept + len(added) for _event, _who, kept, added in logs)]))
    timers = {"timers": [ELECTION], "timer_label": _("election timer")}
    return {"looks": looks, "messages": messages, "logs": logs, "table": table, "tidy": True, **timers}


def _long_name(client: str, index: int, compact: bool) -> str:
    return f"{index}. {client}" if compact else _("{client}'s write", client=client)


def _logs(run: Run) -> Iterator[list[Any]]:
    """An overwritten entry stays in view, struck out."""
    compact = max(kept + len(added) for _event, _who, kept, added in run.log_changes) > LABELED_ENTRIES_MAX
    logs: dict[int, list[Any]] = defaultdict(list)
    for event, who, kept, added in run.log_changes:
        gone = [entry | {"gone": True, "replaced": None, "note": _("erased")} for entry in logs[who][kept : kept + 1]]
        logs[who][kept:] = [
            {
                "text": str(index) if compact else client_name(client),
                "long": _long_name(client_name(client), index, compact) if client else None,
                "note": "" if compact else _("term {n}", n=term),
                "hue": term,
                "replaced": gone[0] if gone and index == kept + 1 else None,
                "committed": run.commits.get((index, term)),
            }
            for index, (term, client, _command) in enumerate(added, kept + 1)
        ]
        yield [run.since(event), who, kept, logs[who][kept:] or gone]


def _vote(run: Run, candidate: str | None, term: int, icon: str) -> dict[str, Any]:
    place = {"icon": icon, "note": _("on disk") if icon == "disk" else _("in memory")}
    if not candidate:
        return place | {"text": _("no vote"), "blank": True}
    texts = {"text": _("for {node}", node=candidate), "long": _("voted for {name}", name=candidate)}
    return place | texts | {"hue": _hue(run, term, candidate), "committed": -1}


def _votes(run: Run, slots: int) -> Iterator[list[Any]]:
    """Each node's vote in memory, and then on disk. A vote that only the memory had is struck out after a crash."""
    fields = {"voted_for", "term", "disk.voted_for"}
    voting = [event for event, changed in run.trace.changes.items() if fields & changed.keys()]
    memory: dict[str, dict[str, Any]] = {}
    for event in sorted(voting + run.crashes):
        node = run.trace.rows[event][2]
        state: Any = run.trace.state(event)[node]
        saved, term = state.get("disk.voted_for"), state.get("term", state.get("disk.term", 0))
        if event in run.crashes and not saved and "hue" in memory[node]:
            memory[node] = memory[node] | {"gone": True}
        elif state.get("voted_for") or run.cause(event) or "gone" not in memory.get(node, ()):
            memory[node] = _vote(run, state.get("voted_for"), term, "memory")
        entries = [memory[node], _vote(run, saved, term, "disk")]
        yield [run.since(event), run.trace.nodes.index(node), 0, entries[:slots]]


def reigns(run: Run) -> Iterator[dict[str, Any]]:
    """The time from the first election on, divided by who the newest leader is."""
    rows, wins = run.trace.rows, list(run.wins.items())
    starts = [*(rows[won][0] for _winner, won in wins), run.trace.end_s]
    ends = [*(one[:2] for one in run.roles), *((event, rows[event][2]) for event in run.crashes)]
    for ((node, term), won), (from_s, next_s) in zip(wins, pairwise(starts), strict=True):
        to_s = min([next_s, *(rows[event][0] for event, name in ends if event > won and name == node)])
        yield {"from": from_s, "to": to_s, "text": f"{node}, " + _("term {n}", n=term), "short": node, "hue": term}
        yield {"from": to_s, "to": next_s, "text": _("no leader"), "short": "×", "hue": "failed"}
