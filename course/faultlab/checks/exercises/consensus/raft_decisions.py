"""Single decisions of a Raft node, held to the contract handler by handler (exercise 3.5, task 1).

1. A search finds a mistake only where it does harm within a few steps. A rule here knows what a node held and what it
   was told, so it sees a wrong decision at once, and can name the values that decided.
2. A case is a script (`models/raft_stages.py`) that brings such a decision about, and the rule that judges it. All
   nodes are the learner's: nobody gets a message in a form that its own class would not send.
3. A case is judged as far as the nodes follow its script. What stops them is the matter of another example.
4. Earlier copies of the exercise leave methods, further fields and further keys on the disk to the learner, and promise
   three to five nodes. So the rules read only messages and the fields of `raft_view.FIELDS`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

from faultlab.checks.exercises.consensus.paxos_rules import Handled, handled
from faultlab.checks.exercises.consensus.raft_situations import ALL, FIVE
from faultlab.checks.exercises.consensus.raft_view import frozen
from faultlab.i18n import N_, _
from faultlab.models.raft import CANDIDATE, FOLLOWER, LEADER
from faultlab.models.raft_stages import Script
from faultlab.sim.trace import Trace

Fields = dict[str, Any]
# The event at which a rule is broken, and the sentence for the learner.
Breaches = Iterator[tuple[int, str]]
# A rule takes a trace whose fields are in form (`raft_view.in_form`).
Rule = Callable[[Trace], Breaches]


def transitions(trace: Trace) -> Iterator[tuple[Handled, Fields, Fields]]:
    """Each handler except a node's first, with the node's fields before and after it."""
    known: dict[str, Fields] = {}
    for step in handled(trace):
        before = known.get(step.node, {})
        known[step.node] = {**before, **trace.changes.get(step.at, {})}
        if before:
            yield step, before, known[step.node]


def received(trace: Trace, name: str) -> Iterator[tuple[Handled, Fields, Fields]]:
    """The transitions that handle a message of this name."""
    return (found for found in transitions(trace) if found[0].kind == "deliver" and found[0].given[0] == name)


def expect(step: Handled, actual: Fields, context: str, **expected: Any) -> Breaches:
    """A violation for each field that doesn't have its expected value. `context` says what happened."""
    for field, value in expected.items():
        if actual[field] != value:
            shown = {"field": field, "expected": repr(value), "actual": repr(actual[field])}
            yield step.at, f"{context} " + _("Expected `{field}` to be {expected}, but it's {actual}.", **shown)


def terms_of(log: Any) -> list[int]:
    return [entry[0] for entry in log]


# Rules


def stands(trace: Trace) -> Breaches:
    """Candidacy."""
    for step, before, after in transitions(trace):
        if (step.kind, step.given) == ("timer", "election") and before["role"] != LEADER:
            context = _(
                "Candidacy: {node}'s election timer fired in term {term}, so it must start the next term and vote for "
                "itself.",
                node=step.node,
                term=before["term"],
            )
            yield from expect(step, after, context, role=CANDIDATE, term=before["term"] + 1, voted_for=step.node)


def votes(trace: Trace, compares_logs: bool = True) -> Breaches:
    """Voting, and log comparison if the class `compares_logs`."""
    for step, before, after in received(trace, "request_vote"):
        _name, term, last_index, last_term = step.given
        log, vote = before["log"], None if term > before["term"] else before["voted_for"]
        if after["term"] < term or not (isinstance(last_index, int) and isinstance(last_term, int)):
            return
        theirs, own = (last_term, last_index), (log[-1][0] if log else 0, len(log))
        due = term >= before["term"] and vote in (None, step.other) and theirs >= own
        granted = any(message[2] for _at, _to, message in step.named("vote"))
        shown = {"node": step.node, "candidate": step.other, "term": term}
        if granted == due:
            context = (
                _("Voting: {node} voted for {candidate} in term {term}.", **shown)
                if granted
                else _("Voting: {node} rejected {candidate}'s vote request for term {term}.", **shown)
            )
            yield from expect(step, after, context, voted_for=step.other if due else vote)
            continue
        if term < before["term"]:
            text = N_(
                "Voting: {node} is in term {current}, but it granted {candidate}'s vote request for term {term}. "
                "It must reject a candidate whose term is lower than its own."
            )
        elif vote not in (None, step.other):
            text = N_(
                "Voting: {node} voted for {candidate} in term {term}, but it had already voted for {vote}. A node "
                "can vote for only one candidate per term."
            )
        elif granted:
            text = N_(
                "Log comparison: {node} voted for {candidate} in term {term}. It must reject a candidate whose log "
                "is less up to date than its own. The last entry's (term, index) is {theirs} for {candidate} and {own} "
                "for {node}."
            )
        elif vote is not None:
            text = N_(
                "Voting: {node} had voted for {candidate} in term {term}, but it didn't grant the vote again when "
                "{candidate} repeated its request. It must, because the first response may have been lost."
            )
        elif compares_logs:
            text = N_(
                "Log comparison: {node} didn't vote for {candidate} in term {term}. It must, because it hasn't "
                "voted in that term and the candidate's log is at least as up to date as its own. The last entry's "
                "(term, index) is {theirs} for {candidate} and {own} for {node}."
            )
        else:
            text = N_(
                "Voting: {node} didn't vote for {candidate} in term {term}. It must, because it hasn't voted in "
                "that term."
            )
        yield step.at, _(text, current=before["term"], vote=vote, theirs=theirs, own=own, **shown)


def wins(trace: Trace) -> Breaches:
    """Quorum."""
    given: dict[tuple[str, int], set[str]] = {}
    for step, before, after in received(trace, "vote"):
        _name, term, granted = step.given
        if term > before["term"]:
            continue
        if before["role"] != CANDIDATE or term < before["term"] or not granted:
            if after["role"] != before["role"] or step.named("append_entries"):
                text = _(
                    "Counting: {node} counted {sent} from {voter} while its role was {role} in term {term}. Only "
                    "a candidate counts votes, and only those granted in its current term.",
                    node=step.node,
                    sent=repr(step.given),
                    voter=step.other,
                    role=repr(before["role"]),
                    term=before["term"],
                )
                yield step.at, text
            continue
        voters = given.setdefault((step.node, term), {step.node})
        voters.add(step.other)
        quorum = len(trace.nodes) // 2 + 1
        context = _(
            "Quorum: In term {term}, candidate {node} has votes from {voters}. That's {n} of {nodes}, and a "
            "quorum is {quorum}.",
            node=step.node,
            term=term,
            voters=", ".join(sorted(voters)),
            n=len(voters),
            nodes=len(trace.nodes),
            quorum=quorum,
        )
        yield from expect(step, after, context, role=LEADER if len(voters) >= quorum else CANDIDATE)


def saw_higher_term(step: Handled, before: Fields) -> str:
    return _(
        "Step-down: {node} was in term {current} when it received a message from {other} in term {term}. It must move "
        "to that term as a follower, with no known leader and no vote cast.",
        node=step.node,
        current=before["term"],
        other=step.other,
        term=step.given[1],
    )


def adopts(trace: Trace) -> Breaches:
    """Step-down."""
    for step, before, after in transitions(trace):
        if step.kind == "deliver" and step.given[1] > before["term"]:
            context = saw_higher_term(step, before)
            yield from expect(step, after, context, term=step.given[1], role=FOLLOWER)
            if step.given[0] in ("vote", "appended"):
                yield from expect(step, after, context, voted_for=None)


def forgets_leader(trace: Trace) -> Breaches:
    """Step-down: only AppendEntries can tell a node the leader of its new term."""
    for step, before, after in transitions(trace):
        if step.kind == "deliver" and step.given[1] > before["term"] and step.given[0] != "append_entries":
            yield from expect(step, after, saw_higher_term(step, before), leader=None)


def restarted(node: str) -> str:
    return _(
        "Persistence: {node} crashed and restarted with its disk intact. It must come back as a follower that doesn't "
        "contradict anything it told other nodes.",
        node=node,
    )


def remembers(*fields: str) -> Rule:
    """Persistence, for scripts in which a node has told others of these fields before it crashes."""

    def rule(trace: Trace) -> Breaches:
        for step, before, after in transitions(trace):
            if step.kind == "start":
                kept = {field: before[field] for field in fields}
                yield from expect(step, after, restarted(step.node), role=FOLLOWER, **kept)

    return rule


def merges(trace: Trace) -> Breaches:
    """Log repair."""
    for step, before, after in received(trace, "append_entries"):
        log = before["log"]
        if not any(message[2] for _at, _to, message in step.named("appended")):
            continue
        match frozen(step.given):
            case (_, _, int(prev), _, tuple(entries), _) if all(type(entry) is tuple and entry for entry in entries):
                due = log if terms_of(log[prev : prev + len(entries)]) == terms_of(entries) else log[:prev] + entries
                if terms_of(after["log"]) != terms_of(due):
                    text = _(
                        "Log repair: {node}'s log had the terms {before} when it received entries with the terms "
                        "{entries} and prev_log_index={index}. It must add the entries it lacks and truncate only "
                        "at a conflict. Expected the log's terms to be {expected}, but they're {actual}.",
                        node=step.node,
                        before=terms_of(log),
                        entries=terms_of(entries),
                        index=prev,
                        expected=terms_of(due),
                        actual=terms_of(after["log"]),
                    )
                    yield step.at, text


def commits(trace: Trace) -> Breaches:
    """Commit. It stops when a node loses its disk, because the leader may or may not lower its match index."""
    known: dict[tuple[str, int], dict[str, int]] = {}
    end = next((at for at, row in enumerate(trace.rows) if row[1::4] == ("start", "without its disk")), len(trace))
    for step, before, after in received(trace.head(end), "appended"):
        _name, term, success, index = step.given
        if (before["role"], before["term"]) != (LEADER, term) or not success or not isinstance(index, int):
            continue
        terms = terms_of(before["log"])
        held = known.setdefault((step.node, term), dict.fromkeys(sorted(trace.nodes), 0))
        held |= {step.node: len(terms), step.other: max(index, held[step.other])}
        most = sorted(held.values(), reverse=True)[len(held) // 2]
        due = max(before["commit_index"], most if terms[:most][-1:] == [term] else 0)
        context = _(
            "Commit: {node} is the leader in term {term}, and its log has the terms {terms}. The highest "
            "index known to be stored on each node is {held}. It must commit the highest entry from its own term "
            "that's stored on a quorum, and nothing beyond that.",
            node=step.node,
            term=term,
            terms=terms,
            held=held,
        )
        yield from expect(step, after, context, commit_index=due)


# Cases


@dataclass(frozen=True)
class Case:
    """A script, the names of its nodes, and the rule that judges it."""

    rule: Rule
    script: Script
    nodes: str = "A B C"


SILENCE = ("silence",)
A_LEADS = (("timeout", "A"), ALL)


def _asks_vote(node: str, voter: str) -> Script:
    """One of three nodes stands for election, and one voter answers. The third hears nothing of it."""
    return SILENCE, ("timeout", node), ("deliver", node, voter, "request_vote"), ("deliver", voter, node, "vote")


def _written(client: str, leader: str, others: str = "") -> Script:
    """A call gets into the logs of the leader and of these others."""
    return SILENCE, ("ask", client, leader), ("talk", f"{leader} {others}"), SILENCE


# What stands in the log when A leads in term 1, and Ann and Bob have asked it.
ENTRIES = (1, ("ann.1", ("write", "x", 1))), (1, ("bob.1", ("write", "x", 2)))
# A leads again in term 3, and its entry of term 1 replaces B's of term 2.
OLDER_WINS = (
    *A_LEADS,
    *_written("ann", "A"),
    *_asks_vote("B", "C"),
    *_written("bob", "B"),
    ("timer", "A", "heartbeat"),
    ("talk", "A C"),
    *_asks_vote("A", "C"),
    ("talk", "A B"),
)

CASES = {
    "a voter stands twice": Case(stands, (*A_LEADS, ("timeout", "B"), ("timeout", "B"))),
    # C learns of term 2 from its leader. Then it is asked in term 1, in term 2, and in term 1 by the same candidate.
    "late questions": Case(
        partial(votes, compares_logs=False),
        (
            *(("timeout", name) for name in "BAA"),
            ("talk", "A B"),
            ("deliver", "A", "C", "append_entries"),
            ("deliver", "B", "C", "request_vote"),
            ("deliver", "A", "C", ("request_vote", 2, 0, 0)),
            ("talk", "A C"),
        ),
    ),
    # Names of several letters tell {name} from set(name).
    "a no before the yeses": Case(
        wins,
        (("timeout", "n1"), ("timeout", "n2"), ("talk", "n1 n2"), ("talk", "n1 n3 n4")),
        "n1 n2 n3 n4 n5",
    ),
    "votes for a follower": Case(wins, (("timeout", "A"), ("crash", "A"), ("restart", "A"), ALL)),
    "a candidate is two terms behind": Case(adopts, (*[("timeout", "B")] * 3, SILENCE, *A_LEADS)),
    "a candidate restarts": Case(remembers("term", "voted_for"), (("timeout", "A"), ("crash", "A"), ("restart", "A"))),
    # C has voted in term 1 and not in term 2.
    "a term without a vote": Case(
        remembers("term", "voted_for"),
        (*A_LEADS, *_asks_vote("B", "A"), ("deliver", "B", "C", "append_entries"), ("crash", "C"), ("restart", "C")),
    ),
    # B refuses C, which lacks an entry. Then D, which has it, asks in the same term.
    "the second candidate is better": Case(
        votes,
        (
            ("timeout", "A"),
            FIVE,
            *_written("ann", "A", "B D"),
            ("timeout", "C"),
            ("timeout", "D"),
            ("talk", "B C"),
            ("talk", "B D"),
        ),
        "A B C D E",
    ),
    # The terms in the logs are 1, 1, 1 for A, and 1, 2 for the others.
    "older and longer": Case(
        votes,
        (
            *A_LEADS,
            *_written("ann", "A", "B C"),
            *_written("bob", "A"),
            *_written("cid", "A"),
            *_asks_vote("B", "C"),
            *_written("dan", "B", "C"),
            *_asks_vote("C", "A"),
            *_asks_vote("A", "B"),
        ),
    ),
    # B gets the newest message first, then the one with a single entry and the empty one.
    "old messages": Case(
        merges,
        (
            *_asks_vote("A", "C"),
            ("ask", "ann", "A"),
            ("ask", "bob", "A"),
            ("deliver", "A", "B", ("append_entries", 1, 0, 0, ENTRIES, 0)),
            ("talk", "A B"),
        ),
    ),
    # A gets one entry in place of its last two.
    "a longer tail differs": Case(
        merges,
        (
            *A_LEADS,
            *_written("ann", "A", "B"),
            *_written("bob", "A"),
            *_written("cid", "A"),
            *_asks_vote("B", "C"),
            *_written("dan", "B", "A"),
        ),
    ),
    "an older entry wins": Case(merges, OLDER_WINS),
    "a log is replaced by one as long": Case(remembers("log"), (*OLDER_WINS, ("crash", "B"), ("restart", "B"))),
    # Of three entries B holds one and C two.
    "followers hold different parts": Case(
        commits,
        (
            ("timeout", "A"),
            ("talk", "A B C D"),
            *_written("ann", "A", "B"),
            ("ask", "bob", "A"),
            ("deliver", "A", "C", "append_entries"),
            ("ask", "cid", "A"),
            ("deliver", "C", "A", "appended"),
            SILENCE,
            ("timer", "A", "heartbeat"),
            ("talk", "A B C D"),
        ),
        "A B C D",
    ),
    # B has an entry of its own term when it learns that a majority holds the one before.
    "an old entry before a new one": Case(
        commits,
        (
            *A_LEADS,
            ("ask", "ann", "A"),
            ("deliver", "A", "B", "append_entries"),
            ("deliver", "A", "C", "append_entries"),
            *_asks_vote("B", "C"),
            ("deliver", "B", "C", "append_entries"),
            ("ask", "bob", "B"),
            ("deliver", "C", "B", "appended"),
        ),
    ),
}
