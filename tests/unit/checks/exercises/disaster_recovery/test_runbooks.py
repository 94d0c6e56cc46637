"""A plan on paper is held against itself."""

from faultlab.checks.exercises.disaster_recovery.dr_plan.runbooks import System, contradictions
from faultlab.models.failover import IN_TURN, TOGETHER

TWO = ("Ann", "Bo")


def test_a_runbook_of_15_minutes_does_not_fit_an_rto_of_5():
    found = contradictions(System("core banking", 5, 0.5), {"operator": TWO}, IN_TURN)
    assert found[0].startswith("The runbook takes 15 min, but the RTO for core banking is 5 min.")
    assert any("isn't fenced" in line for line in found)
    assert any("replication lag" in line for line in found)


def test_a_role_needs_two_people_and_a_place_in_the_matrix():
    found = contradictions(System("shop", 60, 5), {"operator": ("Ann",)}, IN_TURN)
    assert any("if Ann is unreachable" in line for line in found)
    assert any("operator role owns steps" in line for line in contradictions(System("shop", 60, 5), {}, IN_TURN))


def test_nothing_is_found_where_everything_fits():
    people = {step.owner: TWO for step in TOGETHER if step.owner}
    assert contradictions(System("shop", 15, 5), people, TOGETHER) == []
