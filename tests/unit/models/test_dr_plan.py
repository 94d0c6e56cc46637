"""A plan for a platform: what its runbook leads to when a region is lost, and what all of it costs."""

import math
from dataclasses import replace

import pytest

from faultlab.models.dr_plan import (
    ACTIONS,
    CHECK,
    DATABASE,
    DECIDE,
    FENCE,
    FILES,
    NOTICE,
    PLATFORM,
    PROMOTE,
    REDIRECT,
    START,
    TELL,
    Choice,
    Outcome,
    Plan,
    cost_usd_month,
    expected_usd_month,
    lose_region,
    loss_usd,
    mistake,
    run_book,
)
from faultlab.models.failover import Step
from faultlab.models.region_loss import ACTIVE, BACKUP, PILOT, WARM

OWNERS = {
    NOTICE: "",
    DECIDE: "ann",
    FENCE: "ben",
    PROMOTE: "ben",
    START: "cem",
    REDIRECT: "cem",
    CHECK: "dora",
    TELL: "ann",
}
AFTER = {DECIDE: NOTICE, FENCE: DECIDE, PROMOTE: FENCE, START: NOTICE, REDIRECT: PROMOTE, CHECK: REDIRECT, TELL: DECIDE}
RUNBOOK = tuple(Step(name, ACTIONS[name], (AFTER[name],) if name in AFTER else (), OWNERS[name]) for name in ACTIONS)


def plan(way=WARM, **changed):
    """One way for everything, with a runbook that is practised."""
    choices = {name: Choice(way, 60, 60, 60) for name in PLATFORM}
    return replace(Plan(choices, RUNBOOK, 0.5, ttl_min=1, drill_d=30, restore_d=30), **changed)


def without(steps, name):
    """The steps without one: what came after it comes after what it came after."""
    gone = next(step for step in steps if step.name == name)
    left = []
    for step in steps:
        if step.name != name:
            after = dict.fromkeys(a for before in step.after for a in (gone.after if before == name else (before,)))
            left.append(Step(step.name, step.minutes, tuple(after), step.owner, step.best, step.worst))
    return tuple(left)


def changed(name, **values):
    return tuple(replace(step, **values) if step.name == name else step for step in RUNBOOK)


def test_the_other_region_takes_over_when_the_addresses_lead_there():
    failover = run_book(plan())
    assert (failover.switched_min, failover.two_primaries, failover.trouble) == (9, False, ())
    assert failover.path == [NOTICE, DECIDE, FENCE, PROMOTE, REDIRECT, CHECK]


@pytest.mark.parametrize(
    ("runbook", "trouble"),
    [
        (without(RUNBOOK, NOTICE), [NOTICE]),
        (without(RUNBOOK, DECIDE), [DECIDE]),
        (without(RUNBOOK, START), [REDIRECT]),
        (without(RUNBOOK, CHECK), [CHECK]),
        (changed(REDIRECT, after=(DECIDE,), owner="eve"), [REDIRECT]),
    ],
)
def test_what_a_runbook_leaves_out_or_does_too_early_costs_time(runbook, trouble):
    assert [name for name, _minutes in run_book(plan(runbook=runbook)).trouble] == trouble


@pytest.mark.parametrize("runbook", [without(RUNBOOK, FENCE), changed(PROMOTE, after=(DECIDE,), owner="eve")])
def test_who_promotes_before_the_old_primary_is_fenced_has_two_and_loses_writes(runbook):
    assert run_book(plan(runbook=runbook)).two_primaries
    outcomes = lose_region(plan(runbook=runbook))
    assert {name for name, outcome in outcomes.items() if outcome.loss_min == 30} == {DATABASE, "payment"}


def test_what_nobody_practises_takes_three_times_as_long_apart_from_the_machine():
    assert run_book(plan(drill_d=200)).switched_min == 2 + 3 * 7


def test_the_four_ways_after_the_loss_of_a_region():
    down_min = {way: lose_region(plan(way, ready=1))[DATABASE].down_min for way in (ACTIVE, WARM, PILOT, BACKUP)}
    assert list(down_min.values()) == sorted(down_min.values())
    assert down_min[WARM] == 9 + 1
    assert down_min[PILOT] == 9 + 1 + 10
    assert lose_region(plan(BACKUP, restore_d=90))[DATABASE].down_min == math.inf


def test_replicas_do_not_help_against_a_mistake_whatever_the_way():
    for way in (ACTIVE, WARM, BACKUP):
        found = mistake(plan(way))
        assert found[DATABASE].loss_min == found[FILES].loss_min == 60
    assert mistake(plan(ACTIVE, restore_d=90))[DATABASE].loss_min == math.inf
    assert "app" not in found  # it has no data


def test_an_outage_costs_as_much_as_the_dearest_that_is_down():
    downs = {"app": 30, "payment": 90, "sessions": 20, "analytics": 600, "notification": 120}
    by_minute = sum(
        max((PLATFORM[name].usd_hour / 60 for name, down_min in downs.items() if down_min > minute), default=0)
        for minute in range(700)
    )
    assert loss_usd({name: Outcome(down_min, 0) for name, down_min in downs.items()}) == pytest.approx(by_minute)


def test_a_better_way_costs_more_and_it_is_the_objective_that_asks_for_it():
    usd_month = [sum(cost_usd_month(plan(way)).values()) for way in (BACKUP, PILOT, WARM, ACTIVE)]
    assert usd_month == sorted(usd_month)
    pilot, warm = plan(PILOT), plan(WARM)
    assert expected_usd_month(pilot) < expected_usd_month(warm)
    rto_min = PLATFORM[DATABASE].rto_min_max
    assert lose_region(warm)[DATABASE].down_min < rto_min < lose_region(pilot)[DATABASE].down_min
