"""The checks of the bulkhead exercise, held to a design that keeps the objectives and to small wrong ones."""

import copy
import json
import random
import re

import pytest

from faultlab.checks import judging
from faultlab.checks.exercises.resilience.bulkhead import checks
from faultlab.checks.exercises.resilience.plan_schema import scaled_to_fit
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import use_language
from faultlab.models.bulkhead import Design, PoolSpec, simulate
from tests.replicated import with_schedule

NAMES = judging.names("bulkhead")

RIGHT = {
    "pools": [
        {"name": "api", "threads": 16, "queue": 24, "connections": 8, "cpu_share": 0.7, "memory_mb": 600},
        {"name": "reports", "threads": 8, "queue": 30, "connections": 6, "cpu_share": 0.25, "memory_mb": 5600},
        {"name": "admin", "threads": 2, "queue": 8, "connections": 2, "cpu_share": 0.05, "memory_mb": 160},
    ],
    "routes": {"api": "api", "reports": "reports", "admin": "admin"},
}
LEAST = {"pools": [{"name": "all", "threads": 1}], "routes": dict.fromkeys(("api", "reports", "admin"), "all")}


def changed(path, value):
    """The right design with one value replaced; `path` leads to it."""
    design = copy.deepcopy(RIGHT)
    place = design
    for step in path[:-1]:
        place = place[step]
    place[path[-1]] = value
    return design


def verdict_on(design, name="bulkhead.budget", check=None, **options):
    subject = Subject(LocalChannel({"BULKHEAD": design}), answer_timeout_s=5.0)
    return judging.judge(check or judging.find(name), subject, [named("BULKHEAD")], **options)


@pytest.mark.parametrize("name", NAMES)
def test_a_design_that_keeps_the_objectives_is_right(name):
    verdict = verdict_on(RIGHT, name)
    assert verdict.status == judging.RIGHT, verdict.to_text()


@pytest.mark.parametrize("name", NAMES)
def test_one_thread_for_everybody_fails_even_an_empty_schedule(name):
    verdict = verdict_on(LEAST, name, with_schedule(name, []))
    assert (verdict.status, verdict.fraction) == (judging.WRONG, 0.0)


@pytest.mark.parametrize("name", NAMES)
def test_schedules_are_plain_seeds(name):
    found = judging.find(name)
    for seed in range(5 if found.generate else 0):
        schedule = found.generate(random.Random(seed))
        assert schedule == found.generate(random.Random(seed)) == json.loads(json.dumps(schedule))


@pytest.mark.parametrize("name", NAMES)
def test_an_empty_design_is_not_attempted(name):
    assert verdict_on({"pools": [], "routes": {}}, name).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize(
    ("design", "message"),
    [
        ("pools", 'BULKHEAD is "pools". Expected a dict with the keys "pools", "routes".'),
        ({"pools": []}, 'BULKHEAD is missing the key "routes".'),
        (changed(["pools", 1], "reports"), 'BULKHEAD["pools"][1] is "reports". Expected a dict'),
        (changed(["pools", 1, "name"], "api"), 'Two pools are named "api".'),
        (changed(["pools", 0, "threads"], 0), '["threads"] is 0. Expected an integer from 1 to 10000.'),
        (changed(["pools", 0, "threads"], object()), "Expected an integer from 1"),
        (changed(["pools", 0, "queue"], -1), '["queue"] is -1. Expected an integer from 0'),
        (changed(["pools", 0, "cpu_share"], 70), '["cpu_share"] is 70. Expected a number from 0.001 to 1.'),
        (changed(["pools", 0, "memory_mb"], float("inf")), '["memory_mb"] is inf. Expected a number from 1'),
        (changed(["pools", 0, "thread"], 4), 'unknown key "thread". Valid keys: "name", "threads", "queue"'),
        (changed(["routes"], {"api": "api", "reports": "reports"}), '["routes"] is missing the key "admin".'),
        (changed(["routes", "admin"], "office"), 'is "office". Expected the name of a pool ("api", "reports"'),
        (changed(["routes", "mail"], "api"), 'unknown key "mail"'),
        (changed(["pools", 0, "connections"], 16), "Total connections: 24 (the machine has 16)."),
    ],
)
def test_bad_data_gets_one_line(design, message):
    verdict = verdict_on(design)
    assert verdict.status == judging.WRONG and message in verdict.message and "\n" not in verdict.message


def credit(design, name):
    return verdict_on(design, check=with_schedule(f"bulkhead.{name}", [])).fraction


def test_an_oversized_design_or_a_typo_is_charged_once():
    oversized, typo = changed(["pools", 0, "connections"], 9), changed(["routes", "admin"], "admn")
    assert [credit(design, "budget") for design in (oversized, typo)] == [0.5, 0]
    assert [credit(design, "reports_hang") for design in (oversized, typo)] == [1, 1]


def test_an_invalid_pool_costs_only_its_own_workload():
    assert credit(changed(["pools", 2, "threads"], 1.5), "day") == pytest.approx(5 / 6)
    assert credit({**LEAST, "pools": [{"name": "all"}]}, "idle") == 0


def test_less_capacity_for_the_api_never_earns_more():
    credits = [credit(changed(["pools", 0, "cpu_share"], share), "day") for share in (0.7, 0.59, 0.54, 0.4)]
    assert credits == pytest.approx([1, 2 / 3, 1 / 3, 1 / 3])


def test_any_design_is_scaled_to_fit():
    rng = random.Random(0)
    for _ in range(200):
        pools = [PoolSpec(str(n), rng.randint(1, 99), 0, rng.choice([None, 0, 1, 9]), rng.uniform(0.001, 1),
                          rng.uniform(1, 2e4)) for n in range(rng.randint(1, 5))]  # fmt: skip
        fitted = scaled_to_fit(Design(tuple(pools), {}))
        assert not checks.MACHINE.overcommitted(fitted) and scaled_to_fit(fitted) == fitted
        assert all(0 < new.threads <= old.threads for old, new in zip(pools, fitted.pools, strict=True))


def test_a_pool_for_which_nothing_is_left_is_named():
    design = changed(["pools", 0, "connections"], 10)
    del design["pools"][2]["connections"]
    assert 'Pool "admin" doesn\'t set connections' in verdict_on(design).message


def test_limits_may_be_left_out():
    bare = [{"name": pool["name"], "threads": pool["threads"]} for pool in RIGHT["pools"]]
    assert verdict_on({**RIGHT, "pools": bare}).status == judging.RIGHT


def test_a_failure_says_what_became_of_the_requests():
    verdict = verdict_on(changed(["routes", "admin"], "reports"), "bulkhead.incident")
    assert re.search(r"admin.* Success rate: [\d.]+% \(minimum: 99%\)\..* timed out: \d+", verdict.message)
    assert verdict.schedule == []  # any seed shows it


def test_the_scenarios_differ_from_the_ordinary_day_as_the_assignment_says():
    day = {kind.name: kind for kind in checks.SCENARIOS["day"].classes}
    for name, touched in {"reports_hang": {"reports"}, "report_storm": {"reports"}, "api_surge": {"api"}}.items():
        other = {kind.name: kind for kind in checks.SCENARIOS[name].classes}
        assert {key for key in day if day[key] != other[key]} == touched


def test_the_machine_holds_the_right_design():
    assert not checks.MACHINE.overcommitted(Design.from_data(RIGHT))


def test_a_verdict_speaks_the_language_of_the_learner():
    use_language("ru")
    verdict = verdict_on(LEAST, "bulkhead.day")
    assert "при требуемых 99,5%" in verdict.message and "обычном трафике" in verdict.to_text()


@pytest.mark.slow
@pytest.mark.parametrize("data", [RIGHT, changed(("pools", 1, "connections"), 0), changed(("routes", "admin"), "api")])
def test_simulating_compartments_separately_changes_no_result(data):
    design, trial = Design.from_data(data), judging.Trial(Subject(LocalChannel({})), [], 0, False)
    for name, scenario in checks.SCENARIOS.items():
        apart, together = checks._simulate(trial, design, name, 1), simulate(design, scenario, 1)
        for workload in checks.TARGETS[name]:
            pool = design.routes[workload]
            assert (apart.classes[workload], apart.pools[pool]) == (together.classes[workload], together.pools[pool])
