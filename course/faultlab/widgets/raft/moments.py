"""Find the elections and writes in a Raft trace, and caption them.

Captions report what the nodes actually did, not what Raft prescribes, so they also fit a learner's buggy class.
Throughout, `event` is an index into the trace, and `index` is a position in a log, counting from 1.
"""

from bisect import bisect
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from faultlab.i18n import _
from faultlab.models.raft import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE
from faultlab.sim.trace import Trace
from faultlab.widgets.kit.player.story import Moment, listed
from faultlab.widgets.raft import log_changes

# How long to watch vote requests leave. Messages in the panel's scenarios take at least 5 ms.
LINGER_S = 0.004


@dataclass
class Message:
    """A Raft RPC. `sent` and `delivered` are events, and `delivered` is -1 if it never arrives."""

    number: int
    sender: str
    receiver: str
    kind: str
    term: int
    body: Any  # the whole tuple, (kind, term, ...), as listed in `models/raft.py`
    sent: int
    delivered: int = -1

    @property
    def granted(self) -> bool:
        """Whether a response grants a vote or accepts entries."""
        return bool(self.body[2])

    @property
    def entries(self) -> Any:  # of an AppendEntries request
        return self.body[4]


class RoleChange(NamedTuple):
    event: int
    node: str
    role: str
    term: int


@dataclass(frozen=True)
class Entry:
    """A log entry, and the leader that's replicating or overwriting it."""

    leader: str
    index: int
    term: int
    client: str


def callout(node: str, text: str, tone: str = "plain", **more: Any) -> dict[str, Any]:
    return {"node": node, "text": text, "tone": tone, **more}


class Run:
    """An index of a trace's messages, role changes, and commits. Narration fills in `takeaway` and `verdict`."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self.events = list(trace)
        self.log_changes = log_changes(trace)
        self.role_changes: list[RoleChange] = []
        self.commits: dict[tuple[int, int], int] = {}  # the event that first committed each (index, term)
        self.takeaway = ""  # the run's lesson, such as the rule that a node broke
        self.verdict = "", "plain"  # the last picture's headline and its tone
        self.by_number: dict[int, Message] = {}
        self.by_term: dict[tuple[str, int], list[Message]] = defaultdict(list)  # by (kind, term)
        self.first_requests: dict[str, int] = {}  # the event of each request ID's first attempt
        states: dict[str, dict[str, Any]] = defaultdict(dict)
        for event, (_at_s, kind, node, peer, number, body) in enumerate(trace.rows):
            if kind == "send":
                message = Message(number, node, peer, kind=body[0], term=body[1], body=body, sent=event)
                self.by_number[number] = message
                self.by_term[message.kind, message.term].append(message)
            elif kind == "request":
                self.first_requests.setdefault(body[0], event)
            elif kind == "deliver" and number in self.by_number:
                self.by_number[number].delivered = event
            changed, state = trace.changes.get(event, {}), states[node]
            old_commit = state.get("commit_index", 0)
            state.update(changed)
            if "role" in changed or "term" in changed:
                self.role_changes.append(RoleChange(event, node, state["role"], state["term"]))
            newly_committed = state.get("log", ())[old_commit : state.get("commit_index", 0)]
            for index, entry in enumerate(newly_committed, old_commit + 1):
                self.commits.setdefault((index, entry[0]), self.shown_from(event))
        self.wins = {(node, term): event for event, node, role, term in self.role_changes if role == LEADER}
        self.crashes = [i for i, event in enumerate(self.events) if event.kind == "crash"]
        self.messages = list(self.by_number.values())

    def terms_in_log(self, node: str, event: int) -> list[int]:
        state: Any = self.trace.state(event)[node]
        return [entry[0] for entry in state.get("log", state.get("disk.log", ()))]

    def entry_ids(self, index: int, term: int, event: int) -> list[str]:
        """Return the IDs by which a step highlights an entry, one for each node that has it."""
        holders = [name for name in self.trace.nodes if self.terms_in_log(name, event)[index - 1 : index] == [term]]
        return [f"entry-{name}-{index}" for name in holders]

    def shown_from(self, event: int) -> int:
        """Return `event`, or -1 if it only gives a node's initial state, which should show from the start."""
        return -1 if event < len(self.trace.nodes) else event

    def requests_in_flight(self, event: int) -> list[Message]:
        """Return the RPC requests that are in flight at `event`, and are delivered later."""
        in_flight = [message for message in self.messages if message.sent <= event < message.delivered]
        return [message for message in in_flight if message.kind in ("request_vote", "append_entries")]

    def leaders(self, event: int) -> dict[str, Any]:
        """Return the term of each node that considers itself leader."""
        return {name: state["term"] for name, state in self.trace.state(event).items() if state.get("role") == LEADER}

    def next_role_change(self, node: str, after: int) -> int:
        """Return the event that next changes a node's role or term, or else the trace's length."""
        events = (change.event for change in self.role_changes if change.node == node and change.event > after)
        return next(events, len(self.events))

    def is_retry(self, event: int) -> bool:
        request = self.events[event]
        return request.kind == "request" and self.first_requests[request.detail[0]] < event

    def cause(self, event: int) -> Message | None:
        """Return the message that an event delivers, if any."""
        return self.by_number.get(self.events[event].number) if self.events[event].kind == "deliver" else None

    def causes(self, events: list[int]) -> list[Message]:
        return [message for message in map(self.cause, events) if message]


def client_name(client: str) -> str:
    names = {"ann": _("Ann"), "bob": _("Bob"), "cid": _("Cid"), "dan": _("Dan"), "cat": _("Kate"), "probe": _("Probe")}
    return names.get(client, client.capitalize())


def _moment(kind: str, text: str, messages: list[Message], last: int, node: str, **more: Any) -> Moment:
    """Return a moment that runs from the sending of its earliest message to the event `last`."""
    first = min([last, *(message.sent for message in messages)])
    return Moment(kind, text, first, last, node, messages=sorted(message.number for message in messages), **more)


def elections(run: Run) -> Iterator[Moment]:
    campaigns = {(change.node, change.term) for change in run.role_changes if change.role == CANDIDATE}
    previous_roles: dict[str, str] = {}
    for change in run.role_changes:
        event, node, role, term = change
        cause = run.cause(event)
        if role == CANDIDATE:
            yield from _election(run, change)
        elif role == PRE_CANDIDATE and (node, term + 1) not in campaigns:
            yield _failed_pre_vote(run, change)
        elif cause and previous_roles.get(node) == LEADER:
            yield _step_down(run, change, cause)
        elif cause and previous_roles.get(node) == "restarted" and cause.kind == "append_entries":
            text = _("{node} hears from {other}, the leader in term {term}, and follows it.")
            yield _moment("caught up", text.format(node=node, other=cause.sender, term=term), [cause], event, node)
        # Only a restart makes a node a follower without a message.
        has_restarted = node in previous_roles and role == FOLLOWER and not cause
        previous_roles[node] = "restarted" if has_restarted else role
    yield from _double_votes(run)


def _failed_pre_vote(run: Run, change: RoleChange) -> Moment:
    event, node, _role, _term = change
    later = range(event + 1, len(run.events))
    retry = next((i for i in later if run.events[i].kind == "timer" and run.events[i].node == node), later.stop)
    sent = [message for message in run.messages if event < message.sent < retry]
    polls = [request for request in sent if request.kind == "request_pre_vote" and request.sender == node]
    ended_at = run.next_role_change(node, event)  # the node ignores any later replies
    polls += [vote for vote in sent if vote.kind == "pre_vote" and vote.receiver == node and vote.delivered <= ended_at]
    text = _("{node} times out and polls the others first. It finds no majority, so its term stays the same.")
    return _moment("poll", text.format(node=node), polls, max([event, *(poll.delivered for poll in polls)]), node)


def _step_down(run: Run, change: RoleChange, cause: Message) -> Moment:
    event, node, _role, term = change
    messages = [cause]
    if cause.kind == "appended" and (rejected := run.cause(cause.sent - 1)):  # the delivery that it responds to
        text = _("{other} is in term {term} and rejects {node}'s message, so {node} steps down.")
        messages.append(rejected)
    elif cause.kind == "request_vote":
        text = _("{other} misses heartbeats and runs for term {term}, so {node} steps down.")
    else:
        text = _("{node} learns of the newer term {term} from {other}, so it steps down.")
    text = text.format(node=node, term=term, other=cause.sender)
    says = callout(node, _("Sees term {term}, steps down", term=term))
    return _moment("deposed", text, messages, event, node, says=says, key=True)


def _election(run: Run, candidacy: RoleChange) -> Iterator[Moment]:
    """Yield a candidate's timeout, and then its win or loss."""
    event, node, _role, term = candidacy
    size = len(run.trace.nodes)
    won_at = run.wins.get((node, term))
    all_requests = run.by_term["request_vote", term]
    requests = [request for request in all_requests if request.sender == node]
    if run.trace.untimed:  # a counterexample shows only the requests that arrive
        requests = [request for request in requests if request.delivered >= 0]
    last_request = max([event, *(request.sent for request in requests[: size - 1])])
    if rivals := [request.sender for request in all_requests if request.receiver == node and request.sent < event]:
        text = _("{node} times out before {other}'s request reaches it, so it runs too.", node=node, other=rivals[0])
    else:
        text = _("{node} times out waiting for a leader's heartbeat, so it asks for votes in term {term}.")
        text = text.format(node=node, term=term)
    says = callout(node, _("Calls an election"))
    kind = "timeout" if won_at else "futile timeout"
    yield _moment(kind, text, requests, last_request, node, linger_s=LINGER_S, says=says)

    votes = [vote for vote in run.by_term["vote", term] if vote.receiver == node and vote.delivered >= 0]
    # Votes can arrive long after the candidate has moved on.
    ended_at = run.next_role_change(node, event)
    last = won_at or max([last_request, *(vote.delivered for vote in votes if vote.delivered < ended_at)])
    last_s = run.events[last].at_s
    voters = sorted({vote.sender for vote in votes if vote.granted and run.events[vote.delivered].at_s <= last_s})
    values = {"node": node, "term": term, "votes": len(voters) + 1, "size": size}
    deciding_votes = [vote for vote in votes if vote.granted == bool(won_at) and vote.sent <= last]
    log_reason, log_callout = _log_comparison(run, node, deciding_votes)
    says = log_callout or callout(node, _("{votes} of {size} votes", **values), "plain" if won_at else "failed")
    if not won_at:
        text = _("{node} gets {votes} of {size} votes in term {term}, short of a majority.", **values)
        yield _moment("lost", log_reason or text, requests + votes, last, node, says=says)
        return
    text = _("{node} is elected leader for term {term} with {votes} of {size} votes.", **values)
    text = f"{text} {log_reason or _win_context(run, node, term, won_at)}".strip()
    # If the logs mattered, highlight the last entry of the winner and of each voter whose log conflicts with it.
    logs = {name: run.terms_in_log(name, won_at) for name in [node, *voters]}
    conflicting = [name for name in voters if logs[name] != logs[node][: len(logs[name])]]
    spot = " ".join(f"entry-{name}-{len(logs[name])}" for name in [node, *conflicting]) if log_callout else ""
    yield _moment("won", text, requests + votes, won_at, node, key=bool(log_callout), says=says, spot=spot)
    if term == 1:
        yield from _heartbeats(run, node)


def _win_context(run: Run, winner: str, term: int, won_at: int) -> str:
    for node, other_term in run.leaders(won_at).items():
        if node != winner and other_term == term:
            return _("But {node} already leads the same term.", node=node)
        if node != winner:
            return _("{node} hasn't heard, and still acts as a leader.", node=node)
    return _("Terms number the elections.") if term == 1 and not run.trace.untimed else ""


def _heartbeats(run: Run, leader: str) -> Iterator[Moment]:
    """Yield the first leader's second round of heartbeats, when the followers' timers have visibly run down."""
    followers = len(run.trace.nodes) - 1
    appends = [message for message in run.by_term["append_entries", 1] if message.sender == leader]
    beats = appends[followers : 2 * followers]
    if beats and all(beat.delivered >= 0 and not beat.entries for beat in beats):
        text = _("{node} keeps sending heartbeats. Each one resets a follower's election timer.", node=leader)
        says = callout(beats[0].receiver, _("Timer reset"))
        yield _moment("heartbeat", text, beats, max(beat.delivered for beat in beats), leader, says=says)


def _log_comparison(run: Run, candidate: str, votes: list[Message]) -> tuple[str, dict[str, Any] | None]:
    """Return a sentence and a callout about the first voter whose log is newer, or who votes yes despite a conflict.

    A yes from a node with a newer log is a bug, so that case also sets `run.takeaway`."""
    for vote in votes:
        ours, theirs = run.terms_in_log(candidate, vote.sent), run.terms_in_log(vote.sender, vote.sent)
        is_behind = (ours[-1:], len(ours)) < (theirs[-1:], len(theirs))  # Raft 5.4.1: last term, then length
        values = {"voter": vote.sender, "node": candidate, "term": max([0, *ours]), "other": max([0, *theirs])}
        if is_behind and vote.granted:
            run.takeaway = _("The bug: a vote for a stale log. Compare the last entries' terms first, then lengths.")
            text = _("{voter} should have voted no: its own last entry is newer.", **values)
            if len(ours) > len(theirs):
                text = _("{voter} votes for the longer log ({long} entries vs. {short}), although its own is newer.")
                text = text.format(voter=vote.sender, long=len(ours), short=len(theirs))
            return text, callout(vote.sender, _("Its log ends in term {other}", **values), "failed")
        if is_behind:
            text = _("{voter} adopts the new term but refuses to vote for {node}, which missed a write.", **values)
            return text, callout(vote.sender, _("{node} is out of date", **values))
        if vote.granted and ours[: len(theirs)] != theirs:
            text = _("Its log ends in term {term}, so it counts as more up to date than {voter}'s.", **values)
            return text, callout(candidate, _("Last entry: term {term} > term {other}", **values))
    return "", None


def _double_votes(run: Run) -> Iterator[Moment]:
    first_votes: dict[tuple[str, int], Message] = {}
    for vote in (message for message in run.messages if message.kind == "vote" and message.granted):
        node = vote.sender
        first_vote = first_votes.setdefault((node, vote.term), vote)
        if first_vote.receiver != vote.receiver:
            run.takeaway = _("The bug: {node} voted twice in one term.", node=node)
            if crashes := [i for i in run.crashes if first_vote.sent < i < vote.sent and run.events[i].node == node]:
                run.takeaway += " " + _("It forgot its first vote when it crashed.")
                says = callout(node, _("Forgets its vote for {node}", node=first_vote.receiver), "failed")
                yield _moment("forgot", _("Its vote doesn't survive the crash."), [], crashes[-1], node, says=says)
            text = _("{other}'s request arrives, and {node} votes again.", node=node, other=vote.receiver)
            says = callout(node, _("Second vote in term {term}", term=vote.term), "failed")
            yield _moment("revote", text, [vote], vote.sent, node, linger_s=LINGER_S, says=says)


def _log_updates(run: Run) -> dict[tuple[bool, Entry, int], list[int]]:
    """Group the events that change logs by (whether they overwrite, the entry, the epoch).

    A new epoch begins at each restart or change in connectivity, so a node that catches up later gets its own group."""
    epoch_starts = [i for i, event in enumerate(run.events) if event.kind in ("cut", "start")]
    logs: dict[str, list[Any]] = defaultdict(list)
    groups = defaultdict(list)
    for event, position, kept, added in run.log_changes:
        node, cause = run.trace.nodes[position], run.cause(event)
        dropped = logs[node][kept:]
        logs[node][kept:] = added
        if run.events[event].kind == "request" or (cause and cause.kind == "append_entries"):
            term, client, _command = dropped[0] if dropped else added[-1]
            index = kept + 1 if dropped else len(logs[node])
            leader = cause.sender if cause else node
            groups[bool(dropped), Entry(leader, index, term, client), bisect(epoch_starts, event)].append(event)
    return groups


def replication(run: Run) -> Iterator[Moment]:
    groups = _log_updates(run)
    overwriters = set()
    for (overwrites, entry, epoch), events in groups.items():
        causes = run.causes(events)
        if overwrites:
            # Also draw the messages that append the replacement on nodes that had nothing to overwrite.
            for (other_overwrites, other, other_epoch), appends in groups.items():
                is_same_slot = other.leader == entry.leader and other.index == entry.index
                if is_same_slot and other_epoch == epoch and not other_overwrites:
                    causes += run.causes(appends)
            yield _overwrite(run, entry, events, causes, key=entry.leader not in overwriters)
            overwriters.add(entry.leader)
            continue
        is_uncommitted = run.commits.get((entry.index, entry.term), len(run.events)) > events[0]
        is_inherited = is_uncommitted and any(cause.term != entry.term for cause in causes)  # from an earlier leader
        # After an overwrite, only the learner's own writes add to the story.
        is_notable = entry.client and (entry.leader not in overwriters or entry.client.startswith("you"))
        if is_notable and (is_inherited or run.events[events[0]].kind == "request"):
            yield _write(run, entry, events)


def _overwrite(run: Run, entry: Entry, events: list[int], messages: list[Message], key: bool) -> Moment:
    names = sorted({run.events[event].node for event in events})
    client = client_name(entry.client) or "no-op"
    text = _("{node} overwrites {client}'s entry on {names}.", node=entry.leader, client=client, names=listed(names))
    spot = " ".join(f"entry-{name}-{entry.index}" for name in names)
    says = callout(names[0], _("{client}'s entry is erased", client=client), "failed", erased=True)
    last = run.trace.index_at(run.events[events[-1]].at_s)
    return _moment("overwrite", text, messages, last, entry.client, spot=spot, says=says, key=key)


def _request_caption(run: Run, event: int) -> str:
    if run.is_retry(event):
        return _("{client} retries the same request on {node}.")
    match run.events[event].detail:
        case (_, ("read", *_)):
            return _("{client} sends {node} a read.")
    return _("{client} sends {node} a write.")


def _write(run: Run, entry: Entry, events: list[int]) -> Moment:
    """Follow an entry from the leader to the followers, and on to its commit if no fault comes first."""
    leader, index, term = entry.leader, entry.index, entry.term
    client = client_name(entry.client)
    size, first = len(run.trace.nodes), events[0]
    commit_at = run.commits.get((index, term), -1)
    has_fault = any(event.kind in ("cut", "start", "crash") for event in run.events[first : max(first, commit_at)])
    committed = commit_at >= first and not has_fault and run.events[commit_at].node == leader
    messages = run.causes(events)
    if run.events[first].kind == "request":  # draw the leader's whole broadcast, including what never arrives
        sends = [send for send in run.messages if send.sender == leader and first <= send.sent < first + 2 * size]
        messages += sends[: size - 1]
    last = commit_at if committed else max([*events, *(message.sent for message in messages)])
    if committed:
        replies = [reply for reply in run.messages if reply.receiver == leader and first <= reply.sent < commit_at]
        acks = [reply for reply in replies if reply.kind == "appended" and reply.granted]
        # An ack ends with its match index. One for a later entry is drawn only if it caused the commit.
        messages += [ack for ack in acks if ack.body[-1] == index or ack.delivered == commit_at]
    copies = run.entry_ids(index, term, last)
    spot = " ".join(copies)
    values = {"node": leader, "client": client, "term": term, "copies": len(copies), "size": size}
    if committed:
        progress = _("It reaches {copies} of {size} nodes, and {node} commits it.", **values)
    elif 2 * len(copies) > size:
        progress = _("It's now on {copies} of {size} nodes, a majority.", **values)
    else:
        progress = _("It's on {copies} of {size} nodes, but a commit needs a majority.", **values)

    leader_term = run.trace.state(first)[run.events[first].node]["term"]
    if term != leader_term:
        says = callout(leader, _("On {copies} of {size} nodes", **values))
        if committed and run.terms_in_log(leader, last)[-1] != leader_term:  # forbidden by Raft 5.4.2
            bug = _("The bug: {node} committed an entry from an earlier term just because a majority had it.")
            run.takeaway = bug.format(node=leader)
        text = _("{node} replicates {client}'s entry from the earlier term {term}.", **values)
        return _moment("old entry", f"{text} {progress}", messages, last, client, spot=spot, says=says, key=committed)
    text = f"{_request_caption(run, first).format(**values)} {progress}"
    calls = [{"event": first, "client": client, "node": leader}]
    if committed:
        calls.append(calls[0] | {"event": commit_at, "reply": True, "hue": "ok"})
    says = callout(client, _("Saved"), "ok") if committed else callout(client, _("No reply yet"))
    kind = "write" if committed else "stuck write"
    return _moment(kind, text, messages, last, client, spot=spot, says=says, calls=calls, linger_s=LINGER_S)
