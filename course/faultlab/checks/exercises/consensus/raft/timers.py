"""When a Raft node may reset its election timer (exercise 3.5, task 1).

An extra reset never breaks safety, and it only makes elections slower on average, so neither the model checker nor a
few seeded runs would notice it. These cases deliver each kind of message to a follower and to a candidate, and look at
what the handler did to the timer. A delivery's `step.given` is the message, which starts with its kind and its term.
"""

from faultlab.checks.exercises.consensus.paxos.rules import Handled
from faultlab.checks.exercises.consensus.raft import rules
from faultlab.checks.exercises.consensus.raft import scripts as do
from faultlab.checks.exercises.consensus.raft.rules import Breaches, Case, Fields, _case, transitions
from faultlab.checks.exercises.consensus.raft.scripts import A_LEADS, SILENCE
from faultlab.i18n import N_, _
from faultlab.models.raft import LEADER
from faultlab.sim.trace import Trace


def violations(trace: Trace) -> Breaches:
    """Yield each delivery after which a node's election timer breaks the contract."""
    is_running = dict.fromkeys(trace.nodes, True)
    for step, before, after in transitions(trace):
        timer_changes = trace.timers.get(step.at, {})  # each timer's new deadline, or None if it was canceled
        if "election" in timer_changes:
            is_running[step.node] = timer_changes["election"] is not None
        elif (step.kind, step.given) == ("timer", "election"):
            is_running[step.node] = False
        yield from after_delivery(step, before, after, is_running[step.node], "election" in timer_changes)


def after_delivery(step: Handled, before: Fields, after: Fields, is_running: bool, was_set: bool) -> Breaches:
    if step.kind != "deliver" or after["role"] == LEADER:
        return
    if not is_running:
        text = N_(
            "Election timer: {node} has no election timer running after it handled `{kind}` from {other}, so it "
            "can't start an election. Every follower and candidate needs one, including a leader that steps down."
        )
        yield step.at, _(text, node=step.node, kind=step.given[0], other=step.other)
    elif was_set and before["role"] != LEADER and not _may_reset(step, before):
        rule = _(
            "A follower or candidate may reset it only when it starts an election, grants a vote, or receives "
            "AppendEntries from the current leader. Extra resets let nodes that can't win hold back one that can."
        )
        yield step.at, f"{_describe_reset(step, before)} {rule}"


def _may_reset(step: Handled, before: Fields) -> bool:
    kind, term = step.given[:2]
    if kind == "append_entries":  # it's from the current leader, unless its term is stale
        return bool(term >= before["term"])
    return rules._responded_yes(step, "vote")


def _describe_reset(step: Handled, before: Fields) -> str:
    kind, term = step.given[:2]
    if term < before["term"]:
        text = N_(
            "Election timer: {node} is in term {current}, but it reset its timer on a stale `{kind}` from {other} "
            "in term {term}."
        )
    elif kind == "request_vote":
        text = N_("Election timer: {node} rejected {other}'s vote request for term {term}, but still reset its timer.")
    elif term > before["term"]:
        text = N_(
            "Election timer: {node} reset its timer just because {other}'s `{kind}` response carried a higher term "
            "({term})."
        )
    else:
        text = N_("Election timer: {node} reset its timer when it received a `{kind}` response from {other}.")
    return _(text, node=step.node, other=step.other, kind=kind, term=term, current=before["term"])


def _late_responses(timeouts: str, *meanwhile: tuple[str, ...]) -> Case:
    """B's response to a heartbeat deposes A before the responses from C, D, and E arrive.

    A leads term 1, and each letter in `timeouts` is one election timeout on that node. So "CEE" puts C in term 2 and E
    in term 3, and leaves D in term 1. `meanwhile` runs right after A steps down."""
    return _case(
        violations,
        *do.A_LEADS_FIVE,
        *(("timeout", name) for name in f"B{timeouts}"),
        SILENCE,
        *do.heartbeat("B C D E"),
        ("deliver", "B", "A", "appended"),
        *meanwhile,
        *(("deliver", name, "A", "appended") for name in "CDE"),
        nodes="A B C D E",
    )


ELECTION_CASES = {
    # A is in term 1. It hears of term 2 as a candidate and of term 3 as a follower, and then gets a stale vote.
    "timer: responses from other terms": _case(
        violations,
        *(("timeout", name) for name in "BBCCC"),
        *do.canvass("A", "B"),
        *do.ask_for_vote("A", "C"),
        *do.ask_for_vote("A", "D"),
        nodes="A B C D",
    ),
    # A and B compete in term 1, and then B starts term 2 with messages still in flight.
    "timer: rival candidates": _case(
        violations,
        ("timeout", "A"),
        ("timeout", "B"),
        *do.ask_for_vote("A", "C"),
        *do.ask_for_vote("A", "B"),
        ("deliver", "B", "C", "request_vote"),
        ("deliver", "B", "D", "request_vote"),
        ("timeout", "B"),
        ("deliver", "C", "B", "vote"),
        ("deliver", "B", "D", "request_vote"),
        *do.ask_for_vote("A", "D"),
        ("deliver", "B", "E", ("request_vote", 2, 0, 0)),  # the request for term 2, not the one for term 1
        ("crash", "B"),
        ("restart", "B"),
        ("deliver", "E", "B", "vote"),
        nodes="A B C D E",
    ),
    # A still leads term 1, while C is a follower in term 2 and then a candidate in term 3.
    "timer: a stale leader": _case(
        violations,
        *A_LEADS,
        *do.canvass("B", "C"),
        SILENCE,
        *do.heartbeat("C"),
        ("timeout", "C"),
        SILENCE,
        *do.heartbeat("C"),
        ("deliver", "C", "A", "appended"),
    ),
    # A is a follower in term 2, and C, D, and E respond from terms 2, 1, and 3.
    "timer: late responses to a follower": _late_responses("CEE"),
    # A is a candidate in term 3, and C, D, and E respond from terms 2, 3, and 4.
    "timer: late responses to a candidate": _late_responses("CDDEEE", ("timeout", "A")),
}
# Logs are empty in step 1, so only step 2 can reject a request that has a higher term.
REPLICATION_CASES = {
    # C lacks an entry. It's rejected by a follower, the leader, and a candidate.
    "timer: a candidate that can't win": _case(
        violations,
        *A_LEADS,
        *do.replicate("ann", "A", "B"),
        *do.canvass("C", "B"),
        *do.ask_for_vote("C", "A"),
        ("timeout", "B"),
        ("timeout", "C"),
        *do.canvass("C", "B"),
    ),
}
CASES = ELECTION_CASES | REPLICATION_CASES
