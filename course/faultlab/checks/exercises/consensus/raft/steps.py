"""Cases that let a step of the Raft task catch its own mistakes while the later steps are unwritten (exercise 3.5).

`probes.py` has the cases that no script can set up.
"""

from faultlab.checks.exercises.consensus.raft import rules, timers
from faultlab.checks.exercises.consensus.raft import scripts as do
from faultlab.checks.exercises.consensus.raft.rules import Case

_STEP_DOWN = rules.CASES["a candidate is two terms behind"]
CASES = {
    "a candidate steps down": _STEP_DOWN,
    "timer: a higher term": Case(timers.violations, _STEP_DOWN.script),
    # Both logs end in term 1, but B has two entries and C has one. Each asks the other for a vote.
    "same term and shorter": Case(
        rules.votes,
        (
            *do.A_LEADS,
            *do.replicate("ann", "A", "B C"),
            *do.replicate("bob", "A", "B"),
            *do.canvass("C", "B"),
            *do.canvass("B", "C"),
        ),
    ),
    # B knows that Ann's write is committed, and then it wins term 2. Its commit index must stay where it is.
    "a new leader has nothing to commit": Case(
        rules.commits, (*do.A_LEADS, *do.submit("ann", "A", "B C"), *do.heartbeat("B"), *do.elect("B", "C"))
    ),
}
