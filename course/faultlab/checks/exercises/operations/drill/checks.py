"""Checks for the on-call drills (exercise 3.8, task 3). The answer is a runbook, which `rules.py` grades."""

from faultlab.checks.exercises.operations.drill.rules import grade_runbook
from faultlab.checks.judging import Schedule, Trial, register
from faultlab.i18n import N_


def _register_drill(level: str, title: str) -> None:
    # A hidden case is one number, which picks a whole set of drills, because credit depends on all of them together.
    @register(f"drill.{level}", title=title, examples=[[]], generate=lambda rng: [rng.getrandbits(32)], hidden=1)
    def score_drill(t: Trial, case: Schedule) -> float:
        return grade_runbook(t, level, draw=case[0] if case else None)


_register_drill("easy", N_("Stops an outage that's confined to one part of the system"))
_register_drill("medium", N_("Stops an outage that comes from traffic or a dependency"))
_register_drill("hard", N_("Stops an outage that needs a risky or counterintuitive action"))
