"""What actions do follows from the model, including when they're the wrong ones."""

import pytest

from faultlab.models.oncall.debrief import outcome
from faultlab.models.oncall.drill import Drill
from faultlab.models.oncall.logs import lines_in
from faultlab.models.oncall.scenario import choose
from faultlab.models.oncall.system import STEP_S
from faultlab.models.oncall.traces import traces_in
from tests.oncall import debrief, played, scenario_at

CALM = choose("false-alarm", 1)


def at(drill, elapsed_s):
    return drill.frames[(drill.paged_s + elapsed_s) // STEP_S - 1]


def test_restarting_the_cache_empties_it_and_starts_an_outage_that_does_not_end():
    drill = played(CALM, "0:00 restart cache")
    assert at(drill, 0).cache_hit_ratio > 0.9 > 0.1 > at(drill, 120).cache_hit_ratio
    assert drill.frames[-1].databases["replica"].timed_out > 0.9


@pytest.mark.parametrize(("service", "database"), [("accounts", "replica"), ("payments", "primary")])
def test_scaling_too_far_exhausts_the_connections_once_the_instances_are_up(service, database):
    drill = played(CALM, f"0:00 scale {service} 12")
    assert at(drill, 170).databases[database].refused == 0 < at(drill, 180).databases[database].refused
    assert drill.frames[-1].error_rate > 5 * played(CALM, f"0:00 scale {service} 6").frames[-1].error_rate


def test_a_failover_loses_as_many_writes_as_the_replica_lacks():
    lagging = choose("replica-lag", 1)
    drill = played(lagging, "2:00 failover")
    before = at(drill, 120)
    assert drill.bank.lost_writes == pytest.approx(before.lag_s * before.services["payments"].total_per_s, rel=0.05)
    assert outcome(drill).mitigated_s is not None
    assert debrief(lagging, "2:00 failover").score == 0
    assert 100 < played(CALM, "0:00 failover").bank.lost_writes < 400


def test_a_second_failover_changes_nothing():
    once, twice = played(CALM, "0:00 failover"), played(CALM, "0:00 failover", "0:30 failover", "5:00 failover")
    assert outcome(once).error_rates == outcome(twice).error_rates
    assert once.bank.lost_writes == twice.bank.lost_writes


def test_the_bank_can_lose_one_zone_but_not_two_and_keeps_its_last():
    assert played(CALM, "0:00 drain zone-a").frames[-1].error_rate < 0.001
    drill = played(CALM, "0:00 drain zone-a", "0:00 drain zone-b", "0:00 drain zone-c")
    assert drill.bank.controls.zones == ["zone-c"]
    assert drill.frames[-1].error_rate > 0.2


@pytest.mark.parametrize("cure", [["retries 0"], ["timeout gateway 2"], ["shed payments 80", "shed payments 0"]])
def test_anything_that_drains_the_queue_ends_a_retry_storm(cure):
    log = [f"{2 * number}:00 {command}" for number, command in enumerate(cure)]
    assert outcome(played(scenario_at("retry-storm", "payments"), *log)).mitigated_s < 240


@pytest.mark.parametrize(
    ("incident", "target", "command"),
    [
        ("retry-storm", "payments", "restart payments"),
        ("retry-storm", "payments", "scale payments 6"),
        ("poison-message", "p1", "restart workers"),
        ("poison-message", "p1", "dead-letter p2"),
        ("gray-zone", "zone-a", "drain zone-b"),
        ("noisy-tenant", "payroll", "throttle checkout"),
        ("slow-dependency", "fraud", "timeout fraud 2"),
        ("cache-stampede", "cache", "scale accounts 6"),
        ("bad-deploy", "accounts", "restart accounts"),
    ],
)
def test_a_plausible_wrong_action_does_not_mitigate(incident, target, command):
    assert outcome(played(scenario_at(incident, target), f"0:00 {command}")).mitigated_s is None


def test_letting_traffic_back_too_soon_restarts_a_stampede():
    stampede = choose("cache-stampede", 1)
    assert outcome(played(stampede, "0:00 shed accounts 80", "1:00 shed accounts 0")).mitigated_s is None
    assert outcome(played(stampede, "0:00 shed accounts 80", "12:00 shed accounts 0")).mitigated_s is not None


@pytest.mark.slow
def test_the_score_falls_with_delay_and_with_extra_actions():
    scenario = scenario_at("gray-zone", "zone-a")
    scores = [debrief(scenario, f"{minute}:00 drain zone-a").score for minute in (3, 10, 25)]
    assert scores == [100, 73, 17]
    flailing = ["3:00 drain zone-a", *(f"3:00 dead-letter p{number}" for number in range(4))]
    assert debrief(scenario, *flailing).score == 40
    assert debrief(CALM, "0:00 dead-letter p0").score == 50


def test_a_replay_without_each_action_says_whether_it_helped():
    log = [
        "0:00 rollback c1",
        "0:00 shed accounts 50",
        "1:00 shed accounts 0",
        "2:00 drain zone-a",
        "3:00 drain zone-a",
    ]
    report = debrief(scenario_at("gray-zone", "zone-a"), *log)
    assert report.effects == ["no effect", "hurt", "undone", "helped", "no effect"]
    assert debrief(choose("replica-lag", 1), "2:00 failover").effects == ["hurt"]


def test_the_textbook_cure_and_tuning_a_setting_are_never_penalized():
    storm = debrief(
        scenario_at("retry-storm", "accounts"), "0:00 scale accounts 12", "2:30 retries 0", "4:00 scale accounts 4"
    )
    assert storm.effects == ["helped", "redundant", "undone"]
    tuned = debrief(scenario_at("slow-dependency", "fraud"), "0:00 timeout fraud 2", "1:00 timeout fraud 0.1")
    assert (tuned.effects, tuned.score) == (["not enough", "helped"], 100)


def test_eager_retries_can_keep_an_overload_going_after_its_cause_is_fixed():
    scenario = next(one for seed in range(50) if (one := choose("noisy-tenant", seed)).settings)
    cure = f"0:00 throttle {scenario.target}"
    assert outcome(played(scenario, cure)).mitigated_s is None
    assert debrief(scenario, cure, "2:00 retries 0").effects == ["helped", "helped"]


def test_no_symptom_is_logged_before_the_change_that_caused_it():
    for seed in range(5):
        drill = Drill(choose("bad-config", seed))
        changed_s = drill.bank.controls.changes[drill.scenario.culprit_id].at_s
        logged_s = [line.time_s for frame in drill.frames for line in lines_in(frame, seed) if ": 50" in line.text]
        assert changed_s < min(logged_s) < changed_s + 60


def test_the_same_seed_and_actions_give_the_same_run_whatever_was_looked_at():
    def screens(drill, frames):
        return [(lines_in(frame, 7), traces_in(frame, 7)) for frame in frames], drill.telemetry.graph(
            "payments", "errors"
        )

    first, second = (played(choose("any", 7), "1:00 restart payments") for _run in range(2))
    second.telemetry.graph("gateway", "latency", "zone")
    traces_in(second.frames[3], 7)
    assert screens(first, first.frames[-3:]) == screens(second, second.frames[-3:])


def test_logs_and_traces_show_the_symptoms():
    drill = played(scenario_at("slow-dependency", "fraud"))
    before, during = (
        " ".join(line.text for frame in frames for line in lines_in(frame, 1))
        for frames in (drill.frames[:40], drill.frames[-40:])
    )
    assert "no response from payments" in during and "no response" not in before
    worst = next(trace for trace in traces_in(drill.frames[-1], 1) if trace.service == "payments")
    assert (worst.status, [span.name for span in worst.spans]) == (504, ["queue", "payments", "fraud", "primary"])
    stale = traces_in(played(choose("replica-lag", 1)).frames[-1], 1)[0]
    assert [(span.name, span.is_failed) for span in stale.spans[-2:]] == [("cache", False), ("replica", True)]
