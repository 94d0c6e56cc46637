"""The drills can be solved from their telemetry, and can't be solved without it. `make bench` tries more seeds."""

from dataclasses import replace
from statistics import mean

import pytest

from faultlab.models.oncall.incidents import EXPERT, LEVELS, built_in
from faultlab.models.oncall.scenario import LOAD, choose
from faultlab.models.oncall.system import STEP_S
from tests.oncall import BLIND, debrief, is_solved, scenario_at
from tests.sampling import THOROUGH, examples

pytestmark = pytest.mark.slow


SINGLE_FAULTS = [name for name, incident in built_in().items() if incident.level != EXPERT]


@pytest.mark.parametrize("name", built_in())
def test_a_responder_that_sees_only_telemetry_solves_it_and_doing_nothing_does_not(name):
    for seed in range(100, 100 + examples(2)):
        scenario = choose(name, seed)
        report = debrief(scenario)
        assert is_solved(report, scenario.incident.level == EXPERT), (seed, report.good.actions)
        assert bool(report.good.lost_writes) == (name in ("failing-primary", "primary-and-lag"))
        assert report.score == (100 if name == "false-alarm" else 0)
        assert (report.nothing.mitigated_s is None) == (name != "false-alarm")
        earliest_s = scenario.onset_s - (scenario.incident.fills_s if name == "returning-leak" else 0)
        assert earliest_s <= report.clue.time_s <= len(report.nothing.error_rates) * STEP_S - 30 * 60


@pytest.mark.parametrize("name", built_in())
def test_the_smallest_and_the_largest_incident_that_a_seed_can_pick_are_solvable(name):
    incident = built_in()[name]
    for target in incident.targets if THOROUGH else incident.targets[-1:]:
        for size, load in zip(incident.size, LOAD, strict=True):
            scenario = replace(scenario_at(name, target), size=size, load=load)
            assert is_solved(debrief(scenario), incident.level == EXPERT), (target, size)


# A long log takes a replay per action, so `make test-all` tries it on only a few kinds.
@pytest.mark.parametrize("response", BLIND)
def test_a_response_that_ignores_the_telemetry_scores_poorly(response):
    log = BLIND[response]
    names = SINGLE_FAULTS if THOROUGH or len(log) <= 3 else ["bad-config", "retry-storm"][: 40 // len(log)]
    assert mean(debrief(choose(name, 1), *log).score for name in names) < 30


def test_a_seed_varies_the_location_the_timing_the_size_and_the_red_herrings():
    scenarios = [choose("bad-deploy", seed) for seed in range(40)]
    assert {one.target for one in scenarios} == {"accounts", "payments"}
    assert len({one.onset_s for one in scenarios}) > 10
    assert len({one.size for one in scenarios}) == 40
    assert len({tuple(change.summary for change in one.changes) for one in scenarios}) > 30
    assert {one.culprit_id for one in scenarios} == {"c5", "c6"}


def test_every_incident_comes_up_and_only_the_false_alarm_has_no_level():
    assert {choose("any", seed).incident.name for seed in range(100)} == set(SINGLE_FAULTS)
    in_levels = {choose(level, seed).incident.name for level in LEVELS for seed in range(60)}
    assert set(built_in()) - in_levels == {"false-alarm"}


# Shared links are replayed, so a change to any of these changes what they show.
@pytest.mark.parametrize(
    ("level", "seed", "action", "incident", "score"),
    [
        ("easy", 1, "10:00 dead-letter p2", "poison-message", 61),
        ("easy", 3, "10:00 rollback c6", "bad-deploy", 73),
        ("easy", 4, "10:00 rollback c6", "bad-config", 74),
        ("easy", 6, "10:00 drain zone-c", "gray-zone", 73),
        ("medium", 1, "10:00 scale payments 6", "traffic-surge", 72),
        ("medium", 6, "10:00 reads primary", "replica-lag", 74),
        ("medium", 10, "10:00 throttle budget-app", "noisy-tenant", 74),
        ("medium", 11, "10:00 timeout fraud 0.1", "slow-dependency", 74),
        ("hard", 1, "10:00 restart accounts", "memory-leak", 73),
        ("hard", 3, "10:00 retries 0", "retry-storm", 74),
        ("hard", 4, "10:00 shed accounts 80", "cache-stampede", 0),
        ("hard", 6, "10:00 failover", "failing-primary", 73),
    ],
)
def test_a_shared_run_keeps_its_score(level, seed, action, incident, score):
    scenario = choose(level, seed)
    assert (scenario.incident.name, debrief(scenario, action).score) == (incident, score)
