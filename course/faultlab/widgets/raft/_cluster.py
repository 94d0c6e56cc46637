"""How a Raft run looks in the cluster view: its nodes, its messages, and a table of logs or votes."""

from __future__ import annotations

from typing import Any

from faultlab.i18n import _
from faultlab.models.raft import CANDIDATE, ELECTION, FOLLOWER, LEADER
from faultlab.widgets.raft import role_word
from faultlab.widgets.raft._moments import Run, client_name

LABELED_ENTRIES_MAX = 4


def _label(message: Any) -> str:
    kind = message[0]
    if kind == "append_entries":
        return _("log entries") if message[4] else _("heartbeat")
    if kind == "appended":
        return _("ack") if message[2] else _("rejected: term {term}", term=message[1])
    if kind in ("vote", "pre_vote"):
        return _("vote: yes") if message[2] else _("vote: no")
    return _("vote for me?") if kind == "request_vote" else _("would you vote for me?")


def _hue(message: Any, logs: bool) -> int | str:
    if message[0] in ("vote", "pre_vote", "appended") and not message[2]:
        return "failed"
    return int(message[1]) if logs else 1


def cluster_of(run: Run, logs: bool) -> dict[str, Any]:
    # Hues tie nodes to the log entries of their term.
    logs = logs and bool(run.log_changes)
    looks = []
    firsts = {node: (-1, node, role, term) for _event, node, role, term in reversed(run.roles)}
    for event, node, role, term in [*firsts.values(), *run.roles]:
        look = {"inner": _("term {n}", n=term), "hue": max(term, 1) if logs else 1}
        look |= {
            "lead": role == LEADER,
            "crown": role == LEADER,
            "note" if role == FOLLOWER else "title": role_word(role),
        }
        looks.append([event, run.trace.nodes.index(node), look])
    messages = {str(one.number): [_label(one.body), _hue(one.body, logs)] for one in run.messages}
    cluster = {
        "looks": looks,
        "messages": messages,
        "timers": [ELECTION],
        "timer_label": _("election timer"),
        "tidy": not run.trace.untimed,
    }
    return cluster | (_logs(run) if logs else _votes(run))


def _logs(run: Run) -> dict[str, Any]:
    longest = max(kept + len(added) for _event, _who, kept, added in run.log_changes)
    # Long logs fit only if each entry is just its index.
    compact = longest > LABELED_ENTRIES_MAX
    logs = []
    for event, who, kept, added in run.log_changes:
        entries = [
            {
                "text": str(index) if compact else client_name(client),
                "note": "" if compact else _("term {n}", n=term),
                "hue": term,
                "committed": run.commits.get((index, term)),
            }
            for index, (term, client, _command) in enumerate(added, kept + 1)
        ]
        logs.append([event, who, kept, entries])
    table = {"title": _("Each server's log"), "legend": [_("committed"), _("uncommitted")], "slots": max(3, longest)}
    return {"logs": logs, "table": table | {"dropped": "" if compact else _("← was {name}")}}


def _votes(run: Run) -> dict[str, Any]:
    """A row for each campaign, with the nodes that voted for the candidate."""
    campaigns = [(event, node, term) for event, node, role, term in run.roles if role == CANDIDATE]
    changes = []
    for place, (event, node, term) in enumerate(campaigns):
        row: dict[str, Any] = {"name": _("term {n}", n=term).capitalize(), "entries": [{"text": node, "hue": 1}]}
        row["text"] = _("for {node}", node=node)
        changes.append([event, place, row])
        granted = [one for one in run.by_term["vote", term] if one.body[2]]
        won = run.wins.get((node, term))
        for vote in (one for one in granted if one.receiver == node and one.sent <= (won or one.sent)):
            again = any(one.sender == vote.sender and one.receiver != node and one.sent < vote.sent for one in granted)
            row = row | {"entries": [*row["entries"], {"text": vote.sender, "hue": "failed" if again else 1}]}
            changes.append([vote.sent, place, row])
        replies = [one.delivered for one in run.by_term["vote", term] if one.receiver == node and one.delivered >= 0]
        if won:
            changes.append([won, place, row | {"text": _("{node} wins", node=node), "tone": "ok"}])
        elif replies:
            changes.append([max(replies), place, row | {"text": _("{node} loses", node=node), "tone": "failed"}])
    title = _("Votes ({n} to win)", n=len(run.trace.nodes) // 2 + 1)
    return {"table": {"title": title, "changes": changes}}
