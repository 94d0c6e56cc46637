"""Tells whether another check already charges for a mistake, so that the long runs don't charge for it again."""

from collections.abc import Iterable

from faultlab.checks.exercises.consensus.raft.view import ELECTION, RAFT, REPLICATION
from faultlab.checks.judging import play
from faultlab.checks.judging.subject import named
from faultlab.checks.judging.trial import Trial

# Steps 1 to 8 of the Raft task: the class that each one's checks take, and their names.
RAFT_STEPS = (
    (ELECTION, ("candidate",)),
    (ELECTION, ("elected", "election_safety", "terms", "split_vote", "stable")),
    (ELECTION, ("vote_kept",)),
    (REPLICATION, ("log_matching", "append_only")),
    (REPLICATION, ("up_to_date",)),
    (REPLICATION, ("replicated", "durability", "figure_8", "catch_up")),
    (RAFT, ("answers", "applied", "refusals", "early_answers", "sessions")),
    (RAFT, ("reads",)),
)
CLASSES = {f"raft.{check}": kind for kind, checks in RAFT_STEPS for check in checks}


def through_raft_step(step: int) -> list[str]:
    return [f"raft.{check}" for _kind, checks in RAFT_STEPS[:step] for check in checks]


def all_pass(t: Trial, checks: Iterable[str], hidden: bool = False) -> bool:
    # Each check gets the class that it grades, or a mistake that only a subclass has would cost nothing anywhere.
    is_from_notebook = t.objects[0] in map(named, CLASSES.values())
    objects = {name: [named(kind)] for name, kind in CLASSES.items()} if is_from_notebook else None
    return play.all_pass(t, checks, hidden=hidden, objects=objects)
