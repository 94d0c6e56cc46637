"""Describe a Raft run for the cluster view: its nodes, its messages, and a table of logs or votes."""

from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from faultlab.i18n import _
from faultlab.models.raft import ELECTION, FOLLOWER, LEADER
from faultlab.widgets.raft import role_word
from faultlab.widgets.raft.moments import Message, Run, client_name

LABELED_ENTRIES_MAX = 4  # in a longer log, entries show their index instead of their client


def _message_label(message: Message) -> str:
    if message.kind == "append_entries":
        match message.entries:
            case [(_term, (str(request), ("write", *_rest)))]:
                return _("{client}'s write", client=client_name(request.split(".")[0]))
        return _("log entries") if message.entries else _("heartbeat")
    if message.kind == "appended":
        return _("ack") if message.granted else _("rejected: term {term}", term=message.term)
    if message.kind in ("vote", "pre_vote"):
        return _("vote: yes") if message.granted else _("vote: no")
    return _("vote for me?") if message.kind == "request_vote" else _("would you vote for me?")


def _hue(run: Run, term: int, candidate: str | None) -> int:
    """Return a color's number: the term, or the candidate's position in a counterexample that's only about votes."""
    if run.log_changes or not run.trace.untimed:
        return int(term)
    return run.trace.nodes.index(candidate) + 1 if candidate else 0


def describe_cluster(run: Run, slots_max: int) -> dict[str, Any]:
    """Return a story's `cluster` (see `kit/player/story.py`), with up to `slots_max` table cells for each node."""
    styles = []
    initial_roles = {change.node: change._replace(event=-1) for change in reversed(run.role_changes)}
    for event, node, role, term in [*initial_roles.values(), *run.role_changes]:
        hue = _hue(run, term, None if role == FOLLOWER else node)
        style = {"inner": _("term {n}", n=term), "hue": hue, "lead": role == LEADER, "crown": role == LEADER}
        style["note" if role == FOLLOWER else "title"] = role_word(role)
        styles.append([event, run.trace.nodes.index(node), style])
    messages = {}
    for message in run.messages:
        candidate = message.receiver if message.kind in ("vote", "pre_vote", "appended") else message.sender
        messages[str(message.number)] = [_message_label(message), _hue(run, message.term, candidate)]
    logs = list(_log_rows(run) if run.log_changes else _vote_rows(run, slots_max))
    table: dict[str, Any] = {"empty": _("no writes"), "earlier": _("entries {range}")}
    table["legend"] = _("Dashed = not committed") if run.log_changes else ""
    table["slots"] = min(slots_max, max(2, _max_log_length(logs)))
    timers = {"timers": [ELECTION], "timer_label": _("election timer")}
    return {"looks": styles, "messages": messages, "logs": logs, "table": table, "tidy": True, **timers}


def _max_log_length(changes: list[list[Any]]) -> int:
    return max((kept + len(added) for _event, _node, kept, added in changes), default=0)


def _log_rows(run: Run) -> Iterator[list[Any]]:
    """Yield each change to a log. The first entry that it overwrites stays in view, struck out."""
    is_compact = _max_log_length(run.log_changes) > LABELED_ENTRIES_MAX
    logs: dict[int, list[Any]] = defaultdict(list)
    for event, node, kept, added in run.log_changes:
        log = logs[node]
        erased = [entry | {"gone": True, "replaced": None, "note": _("erased")} for entry in log[kept : kept + 1]]
        del log[kept:]
        for index, (term, client, _command) in enumerate(added, kept + 1):
            name = client_name(client)
            if is_compact:
                entry: dict[str, Any] = {"text": str(index), "long": f"{index}. {name}", "note": ""}
            else:
                entry = {"text": name, "long": _("{client}'s write", client=name), "note": _("term {n}", n=term)}
            if not client:  # a new leader's no-op
                entry["long"] = None
            entry["replaced"] = erased[0] if erased and index == kept + 1 else None
            log.append(entry | {"hue": term, "committed": run.commits.get((index, term))})
        yield [run.shown_from(event), node, kept, log[kept:] or erased]


def _vote_cell(run: Run, candidate: str | None, term: int, medium: str) -> dict[str, Any]:
    storage = {"icon": medium, "note": _("on disk") if medium == "disk" else _("in memory")}
    if not candidate:
        return storage | {"text": _("no vote"), "blank": True}
    texts = {"text": _("for {node}", node=candidate), "long": _("voted for {name}", name=candidate)}
    return storage | texts | {"hue": _hue(run, term, candidate), "committed": -1}  # solid from the start


def _vote_rows(run: Run, slots: int) -> Iterator[list[Any]]:
    """Yield each node's vote in memory and on disk. A crash strikes out a vote that was only in memory."""
    fields = {"voted_for", "term", "disk.voted_for"}
    vote_changes = [event for event, changed in run.trace.changes.items() if fields & changed.keys()]
    in_memory: dict[str, dict[str, Any]] = {}
    for event in sorted(vote_changes + run.crashes):
        node = run.events[event].node
        state: Any = run.trace.state(event)[node]
        on_disk = state.get("disk.voted_for")
        term = state.get("term", state.get("disk.term", 0))
        if event in run.crashes and not on_disk and "blank" not in in_memory[node]:
            in_memory[node] = in_memory[node] | {"gone": True}
        # A lost vote stays in view through the restart, until the node votes again or a message changes its state.
        elif state.get("voted_for") or run.cause(event) or "gone" not in in_memory.get(node, ()):
            in_memory[node] = _vote_cell(run, state.get("voted_for"), term, "memory")
        entries = [in_memory[node], _vote_cell(run, on_disk, term, "disk")]
        yield [run.shown_from(event), run.trace.nodes.index(node), 0, entries[:slots]]


def leader_spans(run: Run) -> Iterator[dict[str, Any]]:
    """Yield each leader's time in office, followed by the possibly empty gap until the next one is elected."""
    starts_s = [*(run.events[won_at].at_s for won_at in run.wins.values()), run.trace.end_s]
    exits = [*(change.event for change in run.role_changes), *run.crashes]  # the events that can end a leadership
    for ((node, term), won_at), (from_s, next_s) in zip(run.wins.items(), pairwise(starts_s), strict=True):
        to_s = min([next_s, *(run.events[i].at_s for i in exits if i > won_at and run.events[i].node == node)])
        yield {"from": from_s, "to": to_s, "text": f"{node}, " + _("term {n}", n=term), "short": node, "hue": term}
        yield {"from": to_s, "to": next_s, "text": _("no leader"), "short": "×", "hue": "failed"}
