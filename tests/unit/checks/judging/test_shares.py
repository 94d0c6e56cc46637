"""The one-sentence scoring rule of the current plan tasks."""

import math
from types import SimpleNamespace

import pytest

from faultlab.checks.judging import Failed
from faultlab.checks.judging.plans.shares import score_shares
from faultlab.checks.judging.scoring import all_of, at_most, safety, target


def trial():
    def fail(message):
        raise Failed(message)

    notes = []
    return SimpleNamespace(note=notes.append, notes=notes, fail=fail, remark="")


@pytest.mark.parametrize(
    ("downtime", "earned"), [(15, 1), (15.01, 0.625), (18, 0.625), (18.01, 0.25), (70, 0.25), (math.inf, 0.25)]
)
def test_a_near_miss_earns_half_of_its_share_and_a_larger_one_nothing(downtime, earned):
    requirements = [at_most(downtime, 15, "Downtime.", weight=3), target(True, "Cost.")]
    assert score_shares(trial(), requirements) == pytest.approx(earned)


def test_a_group_is_scored_by_its_worst_result():
    both = all_of([at_most(16, 15, ""), at_most(5, 1, "")], "Objectives.")
    assert score_shares(trial(), [both, target(True, "Cost.")]) == 0.5


def test_the_card_leads_with_the_miss_that_costs_the_most():
    t = trial()
    score_shares(t, [target(False, "Reports."), at_most(16, 15, "Payments.", weight=8), target(True, "Cost.")])
    assert t.remark == "Payments. This costs 40% of the check. Other unmet requirements cost 10% more."
    assert t.notes == ["✗ Reports. This costs 10% of the check.", "✓ Cost."]


def test_a_tiny_share_still_costs_something():
    t = trial()
    assert score_shares(t, [target(False, "Reports."), target(True, "Payments.", weight=999)]) == 0.99
    assert t.remark == "Reports. This costs 1% of the check."


def test_a_safety_violation_forfeits_the_check():
    with pytest.raises(Failed, match=r"Safety violation.*Two primaries"):
        score_shares(trial(), [target(False, "Cost."), target(True, "Downtime."), safety(False, "Two primaries.")])


def test_missing_everything_fails_the_check():
    with pytest.raises(Failed):
        score_shares(trial(), [safety(True, ""), *(target(False, "Missed.", weight=0.1) for _ in range(10))])
