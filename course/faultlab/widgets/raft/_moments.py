"""Finds the elections and writes in a Raft trace and puts them into words. It reports what the nodes really did, so the
captions also fit a learner's buggy class."""

from __future__ import annotations

from bisect import bisect
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from faultlab.i18n import _
from faultlab.models.raft import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player._story import Moment, listed
from faultlab.widgets.raft import log_changes

# How long to watch vote requests leave. Messages in the panel's scenarios take at least 5 ms.
LINGER_S = 0.004


@dataclass
class Message:
    number: int
    sender: str
    receiver: str
    body: Any
    sent: int
    delivered: int = -1


def callout(node: str, text: str, tone: str = "plain", **more: Any) -> dict[str, Any]:
    return {"node": node, "text": text, "tone": tone, **more}


class Run:
    """An index of a trace's messages, role changes, and commits."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self.log_changes = log_changes(trace)
        self.roles: list[tuple[int, str, str, int]] = []
        # The event at which each (index, term) was first committed.
        self.commits: dict[tuple[int, int], int] = {}
        # The lesson of the run, such as the rule that a node was seen to break.
        self.takeaway = ""
        self.verdict = "", "plain"  # the last picture's headline and its tone
        self.by_number: dict[int, Message] = {}
        self.by_term: dict[tuple[str, int], list[Message]] = defaultdict(list)
        self.first_requests: dict[str, int] = {}  # by request ID
        states: dict[str, dict[str, Any]] = defaultdict(dict)
        for event, (_at_s, kind, node, other, number, body) in enumerate(trace.rows):
            if kind == "send":
                self.by_number[number] = Message(number, node, other, body, event)
                self.by_term[body[0], body[1]].append(self.by_number[number])
            elif kind == "request":
                self.first_requests.setdefault(body[0], event)
            elif kind == "deliver" and number in self.by_number:
                self.by_number[number].delivered = event
            changed, state = trace.changes.get(event, {}), states[node]
            known = state.get("commit_index", 0)
            state.update(changed)
            if "role" in changed or "term" in changed:
                self.roles.append((event, node, state["role"], state["term"]))
            for index, entry in enumerate(state.get("log", ())[known : state.get("commit_index", 0)], known + 1):
                self.commits.setdefault((index, entry[0]), self.since(event))
        self.wins = {(node, term): event for event, node, role, term in self.roles if role == LEADER}
        self.crashes = [event for event, row in enumerate(trace.rows) if row[1] == "crash"]
        self.messages = list(self.by_number.values())

    def terms_in_log(self, node: str, event: int) -> list[int]:
        state: Any = self.trace.state(event)[node]
        return [entry[0] for entry in state.get("log", state.get("disk.log", ()))]

    def copies(self, index: int, term: int, event: int) -> list[str]:
        """The spots of an entry, one for each node that has it."""
        holders = [name for name in self.trace.nodes if self.terms_in_log(name, event)[index - 1 : index] == [term]]
        return [f"entry-{name}-{index}" for name in holders]

    def since(self, event: int) -> int:
        """A recording begins with each node's state, which was true all along."""
        return -1 if event < len(self.trace.nodes) else event

    def delayed(self, event: int) -> list[Message]:
        """The requests that are on their way at `event`, and arrive later."""
        waiting = [one for one in self.messages if one.sent <= event < one.delivered]
        return [one for one in waiting if one.body[0] in ("request_vote", "append_entries")]

    def leaders(self, event: int) -> dict[str, Any]:
        return {name: state["term"] for name, state in self.trace.state(event).items() if state.get("role") == LEADER}

    def is_retry(self, event: int) -> bool:
        _at_s, kind, _node, _client, _number, body = self.trace.rows[event]
        return bool(kind == "request" and self.first_requests[body[0]] < event)

    def cause(self, event: int) -> Message | None:
        return self.by_number.get(self.trace.rows[event][4]) if self.trace.rows[event][1] == "deliver" else None


def client_name(client: str) -> str:
    names = {"ann": _("Ann"), "bob": _("Bob"), "cid": _("Cid"), "dan": _("Dan"), "cat": _("Kate"), "probe": _("Probe")}
    return names.get(client, client.capitalize())


def _moment(kind: str, text: str, messages: list[Message], last: int, node: str, **more: Any) -> Moment:
    first = min([last, *(one.sent for one in messages)])
    return Moment(kind, text, first, last, node, messages=sorted(one.number for one in messages), **more)


def elections(run: Run) -> Iterator[Moment]:
    campaigns = {(node, term) for _event, node, role, term in run.roles if role == CANDIDATE}
    rows = run.trace.rows
    roles: dict[str, str] = {}
    for event, node, role, term in run.roles:
        cause = run.cause(event)
        if role == CANDIDATE:
            yield from _election(run, event, node, term, run.wins.get((node, term)))
        elif role == PRE_CANDIDATE and (node, term + 1) not in campaigns:
            retry = next((i for i in range(event + 1, len(rows)) if rows[i][1:3] == ("timer", node)), len(rows))
            exchange = run.by_term["request_pre_vote", term + 1] + run.by_term["pre_vote", term]
            polls = [one for one in exchange if node in (one.sender, one.receiver) and event < one.sent < retry]
            text = _("{node} times out and polls the others first. It finds no majority, so its term stays the same.")
            yield _moment("poll", text.format(node=node), polls, max([event, *(one.delivered for one in polls)]), node)
        elif cause:
            values = {"node": node, "term": term, "other": cause.sender}
            if roles.get(node) == LEADER:
                text = _("{node} learns of the newer term {term} from {other}, so it steps down.", **values)
                if cause.body[0] == "request_vote":
                    text = _("{other} misses heartbeats and runs for term {term}, so {node} steps down.", **values)
                rejected = run.cause(cause.sent - 1) if cause.body[0] == "appended" else None
                if rejected:
                    text = _("{other} is in term {term} and rejects {node}'s message, so {node} steps down.", **values)
                says = callout(node, _("Sees term {term}, steps down", term=term))
                yield _moment(
                    "deposed", text, [rejected, cause] if rejected else [cause], event, node, says=says, key=True
                )
            elif roles.get(node) == "restarted" and cause.body[0] == "append_entries":
                text = _("{node} hears from {other}, the leader in term {term}, and follows it.", **values)
                yield _moment("caught up", text, [cause], event, node)
        roles[node] = "restarted" if node in roles and role == FOLLOWER and not cause else role
    yield from _double_votes(run)


def _election(run: Run, event: int, node: str, term: int, won: int | None) -> Iterator[Moment]:
    rows, size = run.trace.rows, len(run.trace.nodes)
    requests = [one for one in run.by_term["request_vote", term] if one.sender == node]
    replies = [one for one in run.by_term["vote", term] if one.receiver == node and one.delivered >= 0]
    requests = [one for one in requests if one.delivered >= 0 or not run.trace.untimed]
    asked = max([event, *(one.sent for one in requests[: size - 1])])
    # Replies can arrive long after the candidate has moved on.
    ended = next((later for later, name, _role, _term in run.roles if later > event and name == node), len(rows))
    last = won or max([asked, *(one.delivered for one in replies if one.delivered < ended)])
    voters = sorted({one.sender for one in replies if one.body[2] and rows[one.delivered][0] <= rows[last][0]})
    values = {"node": node, "term": term, "votes": len(voters) + 1, "size": size}
    text = _("{node} times out waiting for a leader's heartbeat, so it asks for votes in term {term}.", **values)
    if rivals := [one.sender for one in run.by_term["request_vote", term] if one.receiver == node and one.sent < event]:
        text = _("{node} times out before {other}'s request reaches it, so it runs too.", node=node, other=rivals[0])
    says = callout(node, _("Calls an election"))
    yield _moment("timeout" if won else "futile timeout", text, requests, asked, node, linger_s=LINGER_S, says=says)
    reason, remark = _log_comparison(
        run, node, [one for one in replies if bool(one.body[2]) == bool(won) and one.sent <= last]
    )
    says = remark or callout(node, _("{votes} of {size} votes", **values), "plain" if won else "failed")
    if not won:
        text = _("{node} gets {votes} of {size} votes in term {term}, short of a majority.", **values)
        yield _moment("lost", reason or text, requests + replies, last, node, says=says)
        return
    text = _("{node} is elected leader for term {term} with {votes} of {size} votes.", **values)
    ours = run.terms_in_log(node, won)
    diverged = [name for name in voters if (theirs := run.terms_in_log(name, won)) != ours[: len(theirs)]]
    compared = [node, *diverged] if remark else []
    spot = " ".join(f"entry-{name}-{len(run.terms_in_log(name, won))}" for name in compared)
    stale = [name for name in run.leaders(won) if name != node]
    if stale and not reason:
        reason = _("{node} hasn't heard, and still acts as a leader.", node=stale[0])
        if run.leaders(won)[stale[0]] == term:
            reason = _("But {node} already leads the same term.", node=stale[0])
    if term == 1 and not (reason or run.trace.untimed):
        reason = _("Terms number the elections.")
    text = f"{text} {reason}".strip()
    yield _moment("won", text, requests + replies, won, node, key=bool(remark), says=says, spot=spot)
    # The second round of heartbeats, when the followers' timers have visibly run down.
    beats = [one for one in run.by_term["append_entries", term] if one.sender == node][size - 1 : 2 * (size - 1)]
    if term == 1 and beats and all(one.delivered >= 0 and not one.body[4] for one in beats):
        text = _("{node} keeps sending heartbeats. Each one resets a follower's election timer.", node=node)
        says = callout(beats[0].receiver, _("Timer reset"))
        yield _moment("heartbeat", text, beats, max(one.delivered for one in beats), node, says=says)


def _log_comparison(run: Run, candidate: str, votes: list[Message]) -> tuple[str, dict[str, Any] | None]:
    """Explains a vote by a node that has an entry that the candidate lacks, in a sentence and a callout."""
    for vote in votes:
        ours, theirs = run.terms_in_log(candidate, vote.sent), run.terms_in_log(vote.sender, vote.sent)
        behind = (ours[-1:], len(ours)) < (theirs[-1:], len(theirs))
        values = {"voter": vote.sender, "node": candidate, "term": max([0, *ours]), "other": max([0, *theirs])}
        if behind and vote.body[2]:
            run.takeaway = _("The bug: a vote for a stale log. Compare the last entries' terms first, then lengths.")
            text = _("{voter} should have voted no: its own last entry is newer.", **values)
            if len(ours) > len(theirs):
                text = _("{voter} votes for the longer log ({long} entries vs. {short}), although its own is newer.")
                text = text.format(voter=vote.sender, long=len(ours), short=len(theirs))
            return text, callout(vote.sender, _("Its log ends in term {other}", **values), "failed")
        if behind:
            text = _("{voter} adopts the new term but refuses to vote for {node}, which missed a write.", **values)
            return text, callout(vote.sender, _("{node} is out of date", **values))
        if vote.body[2] and ours[: len(theirs)] != theirs:
            text = _("Its log ends in term {term}, so it counts as more up to date than {voter}'s.", **values)
            return text, callout(candidate, _("Last entry: term {term} > term {other}", **values))
    return "", None


def _double_votes(run: Run) -> Iterator[Moment]:
    firsts: dict[tuple[str, int], Message] = {}
    for vote in (one for one in run.messages if one.body[0] == "vote" and one.body[2]):
        node, term = vote.sender, vote.body[1]
        first = firsts.setdefault((node, term), vote)
        if first.receiver != vote.receiver:
            run.takeaway = _("The bug: {node} voted twice in one term.", node=node)
            if crashes := [i for i in run.crashes if first.sent < i < vote.sent and run.trace.rows[i][2] == node]:
                run.takeaway += " " + _("It forgot its first vote when it crashed.")
                says = callout(node, _("Forgets its vote for {node}", node=first.receiver), "failed")
                yield _moment("forgot", _("Its vote doesn't survive the crash."), [], crashes[-1], node, says=says)
            text = _("{other}'s request arrives, and {node} votes again.", node=node, other=vote.receiver)
            says = callout(node, _("Second vote in term {term}", term=term), "failed")
            yield _moment("revote", text, [vote], vote.sent, node, linger_s=LINGER_S, says=says)


def replication(run: Run) -> Iterator[Moment]:
    rows = run.trace.rows
    repairs = [event for event, row in enumerate(rows) if row[1] in ("cut", "start")]
    logs: dict[str, list[Any]] = defaultdict(list)
    # The events in which one leader copies or overwrites one entry. A node that rejoins later starts a new group.
    groups: dict[tuple[bool, str, int, int, str, int], list[int]] = defaultdict(list)
    for event, who, kept, added in run.log_changes:
        node, cause = run.trace.nodes[who], run.cause(event)
        dropped = logs[node][kept:]
        logs[node][kept:] = added
        if rows[event][1] == "request" or (cause and cause.body[0] == "append_entries"):
            term, client, _command = dropped[0] if dropped else added[-1]
            index = kept + 1 if dropped else len(logs[node])
            leader = cause.sender if cause else node
            groups[bool(dropped), leader, index, term, client, bisect(repairs, event)].append(event)
    overwriters = set()
    for (overwrites, leader, index, term, client, epoch), events in groups.items():
        causes = [cause for event in events if (cause := run.cause(event))]
        is_old = (
            any(cause.body[1] != term for cause in causes) and run.commits.get((index, term), len(rows)) > events[0]
        )
        # After an overwrite, a scenario's own writes add nothing to the story.
        is_news = client and (leader not in overwriters or client.startswith("you"))
        if overwrites:
            appended = [group for key, group in groups.items() if (*key[:3], key[5]) == (False, leader, index, epoch)]
            causes += [cause for group in appended for event in group if (cause := run.cause(event))]
            names = sorted({rows[event][2] for event in events})
            values = {"node": leader, "client": client_name(client) or "no-op", "names": listed(names)}
            text = _("{node} overwrites {client}'s entry on {names}.", **values)
            spot = " ".join(f"entry-{name}-{index}" for name in names)
            says = callout(names[0], _("{client}'s entry is erased", **values), "failed", erased=True)
            last = max(event for event, row in enumerate(rows) if row[0] == rows[events[-1]][0])
            yield _moment("overwrite", text, causes, last, client, spot=spot, says=says, key=leader not in overwriters)
            overwriters.add(leader)
        elif is_news and (is_old or rows[events[0]][1] == "request"):
            yield _write(run, events, leader, index, term, client_name(client))


def _request_caption(run: Run, event: int) -> str:
    if run.is_retry(event):
        return _("{client} retries the same request on {node}.")
    match run.trace.rows[event][5]:
        case (_, ("read", *_)):
            return _("{client} sends {node} a read.")
    return _("{client} sends {node} a write.")


def _write(run: Run, events: list[int], leader: str, index: int, term: int, client: str) -> Moment:
    """An entry's way from the leader to the followers that it reaches."""
    trace, first = run.trace, events[0]
    leader_term = trace.state(first)[trace.rows[first][2]]["term"]
    commit = run.commits.get((index, term), first - 1)
    committed = commit >= first and not any(row[1] in ("cut", "start", "crash") for row in trace.rows[first:commit])
    committed = committed and trace.rows[commit][2] == leader
    messages = [cause for event in events if (cause := run.cause(event))]
    following = trace.rows[first : first + 2 * len(trace.nodes)] if trace.rows[first][1] == "request" else ()
    messages += [run.by_number[row[4]] for row in following if row[1:3] == ("send", leader)][: len(trace.nodes) - 1]
    last = commit if committed else max([*events, *(one.sent for one in messages)])
    if committed:
        acks = [run.by_number[row[4]] for row in trace.rows[first:commit] if row[1] == "send" and row[3] == leader]
        # An ack for a later entry may still be on its way.
        messages += [one for one in acks if one.body[-1] == index or one.delivered == commit]
    spots = run.copies(index, term, last)
    copies, spot = len(spots), " ".join(spots)
    values = {"node": leader, "client": client, "term": term, "copies": copies, "size": len(trace.nodes)}
    if committed:
        result = _("It reaches {copies} of {size} nodes, and {node} commits it.", **values)
    elif 2 * copies > len(trace.nodes):
        result = _("It's now on {copies} of {size} nodes, a majority.", **values)
    else:
        result = _("It's on {copies} of {size} nodes, but a commit needs a majority.", **values)
    if term != leader_term:
        says = callout(leader, _("On {copies} of {size} nodes", **values))
        if committed and run.terms_in_log(leader, last)[-1] != leader_term:
            run.takeaway = _(
                "The bug: {node} committed an entry from an earlier term just because a majority had it.", **values
            )
        text = _("{node} replicates {client}'s entry from the earlier term {term}.", **values)
        return _moment("old entry", f"{text} {result}", messages, last, client, spot=spot, says=says, key=committed)
    text = _request_caption(run, first).format(**values)
    calls = [{"event": first, "client": client, "node": leader}]
    if committed:
        calls.append(calls[0] | {"event": commit, "reply": True, "hue": "ok"})
    says = callout(client, _("Saved"), "ok") if committed else callout(client, _("No reply yet"))
    kind = "write" if committed else "stuck write"
    return _moment(
        kind, f"{text} {result}", messages, last, client, spot=spot, says=says, calls=calls, linger_s=LINGER_S
    )
