"""The replication strategies: the ordinary month, long partitions, and the rules for each setting."""

from dataclasses import replace
from itertools import pairwise

import pytest

from faultlab.checks import judging
from faultlab.checks.cap_strategy import strategy_report
from faultlab.checks.designs import design_of
from faultlab.checks.exercises.cap.cap_strategy.review import KINDS
from faultlab.checks.exercises.cap.cap_strategy.starter import STARTER
from faultlab.checks.exercises.cap.plan_schema import strategy_in
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models import cap_month as month
from faultlab.models.cap_strategy import ANSWERED, READ, Cut, simulate
from tests.unit.checks.exercises.cap.test_cap_strategy import CLINICS, GAME, RIGHT

TWO_OF = {"read_quorum": 2, "write_quorum": 2}
ANY_ONE = {"read_quorum": 1, "write_quorum": 1}


def verdict(name, plan):
    subject = Subject(LocalChannel({"plan": plan}), answer_timeout_s=30)
    check = replace(judging.find(f"cap_strategy.{name}"), examples=[[1]])
    return judging.judge(check, subject, [named("plan")])


def workbench(name, plan):
    return design_of("CAP_STRATEGY").view(plan, name)


@pytest.mark.parametrize(
    ("name", "changes", "fraction", "explanation"),
    [
        ("position", {"max_staleness_s": 30}, 0, "max_staleness_s rejects reads"),
        ("position", {"cache_ttl_s": 0.5}, 0.5, "hides clients' own writes"),
        ("score", {"read_quorum": 2, "partition_read": "serve_stale"}, 0.5, "can still miss a write"),
        ("trade", {"replicas": GAME, "read_quorum": 3, "write_quorum": 3}, 0.5, "already overlap"),
        ("results", {"max_staleness_s": 1e9}, 0.25, "stays isolated, up to 100% of requests"),
        ("files", {"cache_ttl_s": 1e9, "partition_read": "reject"}, 0.5, "stays isolated"),
        ("files", {"cache_ttl_s": 1300}, 0.75, "less than 10% of the budget"),
        ("pages", {"replicas": ["us"]}, 0.5, "If us stays isolated, up to 100% of requests in eu fail"),
        ("pages", {"replicas": ["us"], "partition_write": "accept"}, 0.5, "can't reach any replica"),
        ("takedowns", {"partition_write": "accept"}, 0.5, "takedowns that other regions miss"),
        ("takedowns", {"max_staleness_s": 60}, 0.75, "5 s of headroom"),
        ("score", {"read_quorum": 4, "partition_read": "serve_stale"}, 0.5, "37 min 20 s of downtime"),
        ("trade", {"partition_read": "serve_stale", "max_staleness_s": 6}, 0.75, "sold items for over 5 s"),
        ("allergies", {"replicas": ["city", "second", "north"], **TWO_OF}, 0.25, "If west stays isolated"),
        ("dispensing", {"replicas": CLINICS[:2], **TWO_OF}, 0, "A quorum needs every replica"),
        ("dispensing", {"replicas": CLINICS[:3], **TWO_OF, "partition_write": "accept"}, 0, "later discards"),
        ("files", {"cache_ttl_s": 600}, 0.5, "remote calls per 100 requests"),
        ("takedowns", {"replicas": ["eu"], **ANY_ONE}, 0, "stored in at least 2 regions"),
        ("takedowns", {"cache_ttl_s": 60, "max_staleness_s": 60}, 0.25, "isolated for 25 s"),
    ],
)
def test_an_unsound_design_loses_points(name, changes, fraction, explanation):
    plan = {name: RIGHT[name] | changes}
    new = verdict(name, plan)
    assert new.fraction == fraction
    assert explanation in new.to_text()
    assert not strategy_report(plan, name)
    assert not all(row.is_met for row in workbench(name, plan).requirements)


def test_a_clinic_may_not_rely_on_its_cache():
    plan = {"dispensing": RIGHT["dispensing"] | {"replicas": CLINICS[:3], **TWO_OF}}
    assert verdict("dispensing", plan).fraction == 0.25


def test_the_month_passes_the_reference_and_explains_the_starters_downtime():
    assert all(row.is_met for row in workbench("month", RIGHT).requirements)
    assert "A quorum needs every replica" in workbench("month", STARTER).story


def test_the_months_events_do_not_overlap():
    events = month.events(tuple(GAME))
    assert all(one.start_s + one.duration_s <= after.start_s for one, after in pairwise(events))


@pytest.mark.parametrize(
    ("name", "changes"),
    [
        ("pages", {"partition_read": "reject"}),
        ("pages", {"max_staleness_s": 45}),
        ("takedowns", {}),
        ("takedowns", {"replicas": GAME, "write_quorum": 3, "max_staleness_s": 30}),
        ("takedowns", {"replicas": GAME, **ANY_ONE, "cache_ttl_s": 0, "max_staleness_s": 30}),
    ],
)
def test_the_closed_form_agrees_with_the_simulator(name, changes):
    partition = Cut(300, 380, ("asia",))
    system = replace(KINDS[name].system, cuts=(partition,), duration_s=partition.to_s)
    kind = replace(KINDS[name], system=system)
    strategy = strategy_in({name: RIGHT[name] | changes}, kind)
    runs = [simulate(kind, strategy, seed) for seed in range(4)]
    reads = [op for run in runs for op in run.operations if op.kind == READ and op.start_s >= partition.from_s]
    event = month.Event("isolation", "asia", partition.to_s - partition.from_s)
    for region in ("eu", "asia"):
        have_failed = [op.outcome != ANSWERED for op in reads if op.region == region]
        expected = month.read_impact(kind, strategy, event, region).failed_s / event.duration_s
        assert sum(have_failed) / len(have_failed) == pytest.approx(expected, abs=0.1)

    healthy = simulate(replace(kind, system=replace(system, cuts=())), strategy)
    calls = 100 * healthy.asked / len(healthy.operations)
    assert calls == pytest.approx(month.remote_calls_per_100(kind, strategy), rel=0.2)
