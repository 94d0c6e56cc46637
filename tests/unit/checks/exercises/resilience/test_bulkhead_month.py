"""The bulkhead design's ordinary month, and the limits on reservations and queues."""

from dataclasses import replace

import pytest

from faultlab.checks.designs import design_of
from faultlab.checks.exercises.resilience.bulkhead import month
from faultlab.checks.exercises.resilience.bulkhead.checks import MACHINE, TRAFFIC
from faultlab.checks.judging.in_kernel import find_check, judge_here
from faultlab.models.bulkhead import Design, PoolSpec, Scenario, simulate
from faultlab.widgets.workbench.source import changed
from tests.answers import tasks

API, REPORTS, ADMIN = range(3)  # the reference solution's pools


def plan_with(pool, **settings):
    scope = {}
    exec(tasks()["bulkhead"].reference, scope)
    plan = scope["BULKHEAD"]
    for key, value in settings.items():
        plan = changed(plan, ("pools", pool, key), value)
    return plan


def judge(name, plan):
    return judge_here(find_check(f"bulkhead.{name}"), ["plan"], {"plan": plan}, {}, False)


def is_green(plan, scenario):
    view = design_of("BULKHEAD").view(plan, scenario)
    return all(requirement.is_met for requirement in view.requirements)


@pytest.mark.parametrize(
    ("pool", "setting", "enough", "too_little", "event"),
    [
        (API, "cpu_share", 0.667, 0.666, "Daily peak"),
        (REPORTS, "cpu_share", 0.25, 0.249, "Daily peak"),
        (API, "connections", 7, 6, "Slow databases"),
        (REPORTS, "threads", 7, 6, "Slow databases"),
        (REPORTS, "connections", 6, 5, "Slow databases"),
        (ADMIN, "connections", 2, 1, "Long admin query"),
        (ADMIN, "threads", 2, 1, "Long admin query"),
        (REPORTS, "queue", 10, 9, "Burst"),
        (API, "queue", 17, 16, "Brief stall"),
        (ADMIN, "cpu_share", 0.04, 0.039, "Burst"),
        (API, "memory_mb", 667, 666, "Large results"),
        (REPORTS, "memory_mb", 6945, 6944, "Large results"),
        (ADMIN, "memory_mb", 200, 199, "Large results"),
        (REPORTS, "memory_mb", 7000, None, "Memory leak"),
        (API, "memory_mb", 2048, None, "Memory leak"),
        (ADMIN, "memory_mb", 256, None, "Memory leak"),
    ],
)
def test_each_event_needs_what_the_notebook_says(pool, setting, enough, too_little, event):
    assert is_green(plan_with(pool, **{setting: enough}), "month")
    view = design_of("BULKHEAD").view(plan_with(pool, **{setting: too_little}), "month")
    harmful = [lane.label for lane in view.lanes if lane.spans[0].kind == "down"]
    # With a single thread or connection, the admin page is also too slow for its burst.
    assert harmful == ([event, "Burst"] if event == "Long admin query" else [event])
    words = {"cpu_share": "CPU share", "memory_mb": "memory"}.get(setting, setting)
    assert view.story.startswith(event) and words in view.story


@pytest.mark.parametrize(
    ("plan", "check", "scenario", "message", "fraction"),
    [
        (plan_with(API, queue=0), "api_surge", "month", "threads + queue. It needs 37 and has 20.", 1 / 3),
        (plan_with(API, memory_mb=None), "api_surge", "month", "has no memory limit", 2 / 3),
        (plan_with(ADMIN, cpu_share=0.03), "api_surge", "month", "must finish 16 requests", 5 / 6),
        (plan_with(REPORTS, queue=70), "api_surge", "api_surge", "sets queue to 70 (limit: 64).", 11 / 12),
        (plan_with(ADMIN, threads=5), "idle", "day", "sets threads to 5 (limit: 4).", 0),
        (plan_with(API, memory_mb=2800), "idle", "day", "it uses only 200 MB.", 0.5),
        (plan_with(REPORTS, memory_mb=9000), "idle", "day", "half of the machine's memory.", 0.5),
    ],
)
def test_a_broken_rule_costs_its_share(plan, check, scenario, message, fraction):
    verdict = judge(check, plan)
    assert message in verdict.message and verdict.fraction == pytest.approx(fraction)
    assert not is_green(plan, scenario)


def test_an_infinite_loop_starves_only_the_pools_that_share_its_cpu():
    plan = plan_with(REPORTS, cpu_share=None)
    assert is_green(plan, "month")
    design = Design.from_data(changed(plan, ("pools", ADMIN, "cpu_share"), None))
    failed = {name: [failure.failed for failure in month.failures(design, name, TRAFFIC)] for name in TRAFFIC}
    assert failed == {"api": [], "reports": [90], "admin": [60]}


def test_a_leak_kills_every_workload_in_its_pool():
    design = Design.from_data(changed(plan_with(API), ("routes", "admin"), "api"))
    causes = [str(failure) for failure in month.failures(design, "admin", TRAFFIC)]
    assert 'Memory leak: a leak in api kills pool "api", which also serves admin.' in causes


@pytest.mark.parametrize("queue", [0, 8, 20])
def test_the_formula_for_a_stall_is_close_to_the_simulator(queue):
    design = Design((PoolSpec("api", 20, queue, connections=8),), {"api": "api"})
    api = replace(TRAFFIC["api"], hangs=((1, 1 + month.STALL_S),))
    arrivals = [(n / api.rate_per_s, api, api.wait_s) for n in range(200)]
    simulated = simulate(design, Scenario((api,), 2, MACHINE), arrivals=arrivals).classes["api"].rejected
    failures = month.failures(design, "api", TRAFFIC)
    computed = sum(one.failed / len(one.event.days) for one in failures if one.event.label == "Brief stall")
    assert computed == pytest.approx(simulated, abs=2)
