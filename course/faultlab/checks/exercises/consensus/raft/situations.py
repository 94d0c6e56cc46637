"""Starting states for the Raft model checker, and fully scripted runs (exercise 3.5, task 1).

1. A situation is a script (`models/raft_stages.py`) that drives the nodes to a state, plus the budget for searching
   from there. Scripts rely only on the contract, so they work with any correct implementation.
2. `STORIES` are scripts without a search. Each yields a single trace, so it can be checked for properties that depend
   on history, which a search over states can't see.
3. Each depth limit is a few steps more than it takes to expose the known bugs.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from faultlab.checks.exercises.consensus.raft import scripts as do
from faultlab.checks.exercises.consensus.raft.scripts import A_LEADS, ALL, SILENCE
from faultlab.models import raft_stages as stages
from faultlab.sim.scenario import Client


@dataclass(frozen=True)
class Situation:
    """A search's starting state, cluster size, and budget. `how` has the options for `Stage.then` and `explore`."""

    stage: Callable[..., stages.Stage] | None = None
    nodes: int = 3
    how: Mapping[str, Any] = field(default_factory=dict)


def _writers(script: stages.Script) -> list[Client]:
    """Return a client with one write for each request in the script."""
    return stages.asking(*(arguments[0] for command, *arguments in script if command == "ask"))


def _script(*steps: tuple[Any, ...]) -> Callable[..., stages.Stage]:
    return partial(stages.staged, script=steps, clients=_writers(steps))


def _story(*steps: tuple[Any, ...], clients: Sequence[Client] = ()) -> tuple[stages.Script, Sequence[Client]]:
    return steps, clients or _writers(steps)


# Ann and Bob send their writes to A.
_ANN, _BOB = ("ask", "ann", "A"), ("ask", "bob", "A")
# A sends a heartbeat to B, whose response has a higher term.
_B_DEPOSES_A = (*do.heartbeat("B"), ("deliver", "B", "A", "appended"))

# A has stepped down because of a response from B, which then crashed. C's vote is still available.
DEPOSED = _script(*A_LEADS, ("timeout", "B"), SILENCE, *_B_DEPOSES_A, ("crash", "B"), SILENCE)
# D leads term 2 with votes from B and E. A had B's vote in term 1. In term 2, it has its own, and C's is in flight.
VOTES_OF_TWO_TERMS = _script(
    ("timeout", "A"),
    *do.ask_for_vote("A", "B"),
    ("timeout", "D"),
    SILENCE,
    ("timeout", "A"),
    ("timeout", "D"),
    ("deliver", "A", "C", "request_vote"),
    *(("deliver", "D", voter, "request_vote") for voter in "BE"),
    *(("deliver", voter, "D", "vote") for voter in "BE"),
    ("silence", "C", "A"),
)
ASKED = _script(*A_LEADS, _ANN)
ASKED_OF_FIVE = _script(*do.A_LEADS_FIVE, _ANN)
ASKED_OF_THREE_LEFT = _script(*do.A_LEADS_FIVE, ("crash", "D"), ("crash", "E"), _ANN)
# A has two client requests, and a single message carries both entries to B. C is down.
ASKED_TWICE = _script(*A_LEADS, ("crash", "C"), _ANN, SILENCE, _BOB)
# A has an unreplicated entry and has missed two elections, won by B and then C. C has just received a request.
THIRD_LEADER = _script(
    *A_LEADS,
    *do.submit("ann", "A", "B C"),
    _BOB,
    SILENCE,
    *do.elect("B", "C"),
    *do.submit("dan", "B", "C"),
    SILENCE,
    *do.elect("C", "B"),
    ("ask", "eve", "C"),
)
# B leads term 2. Every node has an uncommitted entry from term 1, which B's next entry will commit too.
OLD_ENTRY = _script(
    *A_LEADS, _ANN, ("deliver", "A", "B", "append_entries"), SILENCE, ("timeout", "B"), ALL, ("ask", "bob", "B")
)
# C has missed two entries, which A has committed with B.
_C_MISSES_TWO = (*A_LEADS, *do.submit("ann", "A", "B"), *do.submit("bob", "A", "B"), SILENCE)
BEHIND = _script(*_C_MISSES_TWO)


def _c_can_win(*before: tuple[Any, ...], down: str) -> Situation:
    """Elect A, run `before` to fill the logs, and crash `down`. Then C, which is able to win, times out."""
    return Situation(_script(*A_LEADS, *before, ("crash", down), SILENCE, ("timeout", "C")), how={"restarts": False})


# A's entries from term 1 stay unreplicated. B wins term 2 and replicates an entry to C.
REPLACED = (SILENCE, *do.elect("B", "C"), *do.submit("cid", "B", "C"))
ELECTABLE = {
    "one entry against none": _c_can_win(*do.submit("ann", "A", "C"), down="A"),
    "the same log": _c_can_win(_ANN, ALL, down="A"),
    "the longer log of one term": _c_can_win(_ANN, ALL, *do.submit("bob", "A", "C"), down="A"),
    "newer and shorter": _c_can_win(_ANN, _BOB, *REPLACED, down="B"),
}

# B was elected with an empty log, and A has a conflicting entry at index 1. C is down.
FIRST_DIFFERS = _script(
    *A_LEADS, _ANN, SILENCE, *do.elect("B", "C"), ("crash", "C"), ("ask", "bob", "B"), ("ask", "cid", "B")
)
# B was elected with one entry, and C has none. C will reject two messages in a row, but B can back up only once.
TWO_REFUSALS = _script(
    *A_LEADS, *do.submit("ann", "A", "B"), ("crash", "A"), *do.canvass("B", "C"), ("ask", "bob", "B")
)
# In term 1, A replicated two entries to B. C then became the leader and overwrote them. Now A leads again and has an
# unreplicated second entry, so it must not reuse its old match index for B.
LEADS_AGAIN = _script(
    *do.elect("A", "D E"),
    _ANN,
    *do.submit("bob", "A", "B"),
    SILENCE,
    ("timeout", "C"),
    *do.elect("C", "D E"),
    ("ask", "cid", "C"),
    *(("deliver", "C", follower, "append_entries") for follower in "AABB"),
    SILENCE,
    *do.elect("A", "D E"),
    SILENCE,
    ("ask", "dan", "A"),
)

SITUATIONS = {
    **ELECTABLE,
    "start": Situation(how={"timers": 1, "depth_max": 1}),
    "one timeout": Situation(how={"timers": 1}),
    "two timeouts": Situation(how={"timers": 2, "network": "fifo", "depth_max": 8}),
    "rivals": Situation(stages.rivals),
    "rivals and a crash": Situation(stages.rivals, how={"crashes": 1, "depth_max": 8}),
    "four nodes": Situation(stages.rivals, nodes=4, how={"depth_max": 5}),
    "old votes": Situation(stages.old_votes, how={"depth_max": 5}),
    "votes of two terms": Situation(VOTES_OF_TWO_TERMS, nodes=5),
    "votes that come twice": Situation(stages.split_vote, nodes=5, how={"duplicates": 1, "depth_max": 5}),
    "tie": Situation(stages.tie, how={"timers": 1}),
    "deposed": Situation(DEPOSED, how={"timers": 1, "restarts": False}),
    "a leader": Situation(stages.leader, how={"timers": 1, "depth_max": 7}),
    "calls": Situation(stages.leader, how={"depth_max": 3}),
    "a call on its way": Situation(ASKED),
    "five nodes": Situation(ASKED_OF_FIVE, nodes=5),
    "two of five are down": Situation(ASKED_OF_THREE_LEFT, nodes=5, how={"restarts": False}),
    "two entries at once": Situation(ASKED_TWICE, how={"restarts": False}),
    "two calls": Situation(stages.busy_leader),
    "stale leader": Situation(stages.stale_leader, how={"timers": 1, "depth_max": 7}),
    "third leader": Situation(THIRD_LEADER),
    "the first entry differs": Situation(FIRST_DIFFERS, how={"restarts": False}),
    "two refusals": Situation(TWO_REFUSALS, how={"restarts": False}),
    "an old entry": Situation(OLD_ENTRY),
    "behind": Situation(BEHIND, how={"timers": 1, "depth_max": 4}),
    "rejoin": Situation(stages.rejoin, how={"timers": 1, "depth_max": 6}),
    "old answers": Situation(stages.old_answers, nodes=5, how={"depth_max": 6}),
    "a leader leads again": Situation(LEADS_AGAIN, nodes=5, how={"depth_max": 3}),
    "Figure 8": Situation(stages.figure_8, nodes=5, how={"timers": 1, "depth_max": 6}),
    "succession": Situation(stages.succession, how={"depth_max": 7}),
}

# B wins with C's vote, and commits Bob's write.
_B_COMMITS = (*do.elect("B", "C"), *do.submit("bob", "B", "C"))
_READERS = [Client(name, [("read", "x")], to="A B C") for name in ("cid", "dan")]
_BUSY_ANN = Client("ann", [("write", "x", 1), ("read", "y"), ("read", "x")], to="A B C")

STORIES = {
    # Clients call three nodes that aren't leaders: C is idle, A is a candidate, and B has voted for A.
    "nobody leads yet": _story(
        ("ask", "ann", "C"), ("timeout", "A"), _BOB, ("deliver", "A", "B", "request_vote"), ("ask", "cid", "B")
    ),
    # A wins with C's vote and restarts. Then B requests its vote for the term that A led.
    "a leader restarts": _story(
        ("timeout", "A"),
        *do.ask_for_vote("A", "C"),
        ("crash", "A"),
        SILENCE,
        ("timeout", "B"),
        ("restart", "A"),
        ("talk", "A B"),
    ),
    # C has started term 2 when B's vote request for term 1 arrives.
    "an old question": _story(("timeout", "B"), ("timeout", "C"), ("timeout", "C"), *do.ask_for_vote("B", "C")),
    # B has started term 2 when the leader of term 1 sends its next heartbeat.
    "an old leader": _story(*A_LEADS, ("timeout", "B"), *_B_DEPOSES_A),
    # B leads term 2 with two entries. C has none, so it fails the consistency check.
    "a leader is refused": _story(
        *_C_MISSES_TWO, ("timeout", "B"), ("talk", "A B"), ("deliver", "B", "C", "request_vote"), ("talk", "B C")
    ),
    # A crashes with an unreplicated entry, and B commits a different one at that index.
    "an entry that was given up": _story(*A_LEADS, _ANN, SILENCE, ("crash", "A"), *_B_COMMITS, ("restart", "A"), ALL),
    # B rejects Ann's second request, so the log has her requests 1 and 3.
    "a number is skipped": _story(*A_LEADS, _ANN, ALL, ("ask", "ann", "B"), _ANN, ALL, clients=[_BUSY_ANN]),
    # B has replaced A, but A doesn't know. Clients read x from A and from C.
    "an old leader is asked": _story(
        *A_LEADS,
        *do.submit("ann", "A", "B C"),
        *_B_COMMITS,
        ("ask", "cid", "A"),
        ("ask", "dan", "C"),
        clients=[*stages.asking("ann", "bob"), *_READERS],
    ),
}
