"""What rollbacks and failovers do over time, and why each expert incident takes more than its usual lever."""

from dataclasses import replace

import pytest

from faultlab.models.oncall.actions import parse_log
from faultlab.models.oncall.cleanup import leftovers
from faultlab.models.oncall.debrief import outcome
from faultlab.models.oncall.drill import HISTORY_STEP_S, Drill, history
from faultlab.models.oncall.incidents import EXPERT, built_in
from faultlab.models.oncall.memory import NORMAL_MEMORY
from faultlab.models.oncall.responder import good_response
from faultlab.models.oncall.scenario import choose
from faultlab.models.oncall.system import RPO_S, STEP_S
from tests.oncall import debrief, expert_scenarios, played, scenario_at, share_reaching_80
from tests.sampling import examples


def memory_at(drill, elapsed_s):
    return drill.frames[(drill.paged_s + elapsed_s) // STEP_S - 1].services[drill.scenario.target].memory


def rollback_of_deploy(scenario):
    return f"0:00 rollback {Drill(scenario).bank.controls.deploy_of(scenario.target).id}"


def test_a_rollback_frees_leaked_memory_as_it_replaces_the_processes():
    scenario = choose("hard", 504209)
    drill = played(scenario, rollback_of_deploy(scenario))
    full = memory_at(drill, 0)
    assert memory_at(drill, 60) == pytest.approx((full + NORMAL_MEMORY) / 2, abs=0.01)
    assert memory_at(drill, 120) == pytest.approx(NORMAL_MEMORY, abs=0.01)
    assert debrief(scenario, rollback_of_deploy(scenario)).effects == ["helped"]


def test_new_instances_start_with_fresh_memory():
    drill = played(scenario_at("memory-leak", "payments"), "0:00 scale payments 12")
    assert memory_at(drill, 180) == pytest.approx(memory_at(drill, 170) / 3 + 2 * NORMAL_MEMORY / 3, abs=0.01)


@pytest.mark.parametrize("name", ["memory-leak", "returning-leak"])
def test_the_history_shows_a_leak_begin_after_the_last_deploy_has_finished(name):
    for seed in range(5):
        drill = Drill(choose(name, seed))
        scenario = drill.scenario
        began_s = scenario.onset_s - scenario.incident.fills_s
        assert drill.bank.controls.deploy_of(scenario.target).rollout_at(began_s) == 1
        memory = [point["memory"] for point in history(scenario).graph(scenario.target, "saturation")]
        climbing_s = HISTORY_STEP_S * sum(used > NORMAL_MEMORY + 0.01 for used in memory)
        assert climbing_s == pytest.approx(max(0, -began_s), abs=2 * HISTORY_STEP_S)
        assert memory[-1] == pytest.approx(drill.frames[0].services[scenario.target].memory, abs=0.02)


def test_a_short_fraud_timeout_counts_the_transfers_that_skip_the_check():
    report = debrief(scenario_at("slow-dependency", "fraud"), "3:00 timeout fraud 0.1")
    assert 1_800_000 < report.yours.unchecked_transfers < 2_100_000
    assert report.nothing.unchecked_transfers < 1000
    assert debrief(scenario_at("slow-dependency", "bureau"), "3:00 timeout bureau 0.1").yours.unchecked_transfers == 0


def test_a_needed_failover_always_loses_writes_and_shedding_first_loses_fewer():
    for seed in range(examples(5)):
        bank = Drill(choose("failing-primary", seed)).bank
        assert bank.unreplicated_writes > 1000 and bank.lag_s < RPO_S
    scenario = choose("failing-primary", 1)
    direct = debrief(scenario, "3:00 failover")
    careful = debrief(scenario, "2:00 shed payments 80", "3:00 failover", "4:00 shed payments 0")
    assert direct.score == 100 and careful.score > 95
    assert 0 < careful.yours.lost_writes < direct.yours.lost_writes / 3
    assert careful.effects == ["helped", "helped", "undone"]


@pytest.mark.parametrize("name", ["primary-and-lag", "gray-zone", "false-alarm"])
def test_a_failover_beyond_the_rpo_or_without_need_scores_nothing(name):
    report = debrief(choose(name, 1), "0:00 failover")
    assert report.is_loss_avoidable and (report.effects, report.score) == (["hurt"], 0)


@pytest.mark.parametrize(("retries", "expected_s"), [(3, 2.0), (1, 1.0), (0, 0.5)])
def test_the_gateways_latency_includes_every_attempt(retries, expected_s):
    lossy = replace(scenario_at("gray-zone", "zone-a"), size=0.9)
    telemetry = played(lossy, "0:00 timeout gateway 0.5", f"0:00 retries {retries}").telemetry
    assert telemetry.point("gateway", "latency")["all"] == pytest.approx(expected_s, rel=0.08)
    assert telemetry.point("accounts", "latency")["all"] == pytest.approx(0.5, rel=0.08)


def test_undoing_a_mitigation_is_free_but_repeating_a_default_is_not():
    scenario = scenario_at("noisy-tenant", "payroll")
    report = debrief(scenario, "0:00 throttle payroll", "1:00 throttle tax-app", "2:00 unthrottle tax-app")
    assert (report.effects, report.score) == (["helped", "no effect", "undone"], 85)
    assert debrief(scenario, "0:00 throttle payroll", "1:00 unthrottle tax-app").effects == ["helped", "no effect"]


def test_a_mitigation_is_left_over_unless_it_was_undone_and_is_needed_if_errors_would_return():
    scenario = scenario_at("gray-zone", "zone-a")
    log = ["0:00 drain zone-a", "0:00 scale workers 6", "0:00 retries 0", "5:00 retries 2"]
    found = {action.command: is_needed for action, is_needed in leftovers(played(scenario, *log))}
    assert found == {"drain zone-a": True, "scale workers 6": False}


def test_a_mitigation_is_not_called_needless_while_other_errors_hide_its_effect():
    log = ["0:00 timeout fraud 0.1", "0:00 shed accounts 50"]  # Seed 1 needs its retries turned off too.
    found = {action.command: is_needed for action, is_needed in leftovers(played(choose("slow-dependency", 1), *log))}
    assert found == {"timeout fraud 0.1": True, "shed accounts 50": False}


def test_backing_out_of_a_trap_costs_only_the_errors_that_it_caused():
    scenario = choose("forgotten-drain", 0)
    bad, drained = scenario.target, scenario.second_fault.target
    report = debrief(
        scenario, f"1:00 drain {bad}", f"2:00 restore {bad}", f"2:00 restore {drained}", f"3:00 drain {bad}"
    )
    assert (report.effects, report.penalty) == (["too early", "undone", "helped", "helped"], 0)


def test_an_action_that_was_right_before_the_second_fault_is_not_penalized():
    scenario = choose("primary-and-lag", 0)
    report = debrief(scenario, "1:00 reads primary", *map(str, good_response(scenario).actions))
    assert (report.effects[0], report.penalty) == ("backfired", 0)


def test_the_right_setting_with_the_wrong_value_is_not_enough_but_only_once():
    report = debrief(scenario_at("slow-dependency", "fraud"), "1:00 timeout fraud 2", "2:00 timeout fraud 0.5")
    assert report.effects == ["not enough", "no effect"]


def test_an_undo_that_overloads_a_database_is_not_free():
    log = ["0:00 shed accounts 80", "1:00 shed accounts 0", "2:00 shed accounts 80", "12:00 shed accounts 0"]
    assert debrief(choose("cache-stampede", 1), *log).effects == ["helped", "hurt", "helped", "undone"]


def test_a_setting_that_is_changed_and_put_back_is_still_a_needless_action():
    assert debrief(choose("false-alarm", 1), "0:00 shed accounts 80", "0:00 shed accounts 0").score == 50


def test_breaking_payments_before_a_failover_does_not_count_as_saving_writes():
    report = debrief(choose("failing-primary", 0), "0:00 restart payments", "0:30 failover")
    assert report.needless_actions == 1


# Each lever would end the incident's first fault by itself, or looks as if it would.
USUAL_LEVERS = {
    "primary-and-lag": "reads primary",
    "zone-at-peak": "drain {target}",
    "forgotten-drain": "drain {target}",
    "returning-leak": "restart {target}",
    "lag-and-connections": "reads primary",
    "runaway-autoscaler": "throttle {target}",
    "poison-producer": "dead-letter {target}",
    "cold-start": "rollback {culprit}",
    "expensive-query": "failover",
    "retrying-partner": "rollback {culprit}",
}


@pytest.mark.parametrize("name", [name for name, incident in built_in().items() if incident.level == EXPERT])
def test_the_usual_lever_does_not_end_an_expert_incident(name):
    for seed in range(examples(2)):
        scenario = choose(name, seed)
        command = USUAL_LEVERS[name].format(target=scenario.target, culprit=scenario.culprit_id)
        assert outcome(played(scenario, f"1:00 {command}")).mitigated_s is None, seed


def test_a_restart_only_postpones_a_fast_leak_and_an_unfinished_outage_costs_points():
    scenario = scenario_at("returning-leak", "accounts")
    drill = played(scenario, "0:00 restart accounts")
    assert memory_at(drill, 60) < 0.5 and memory_at(drill, 480) == 1
    report = debrief(scenario, *(f"{minute}:00 restart accounts" for minute in (0, 6, 12, 18, 24)))
    assert report.yours.mitigated_s is not None and (report.is_unfinished, report.score) == (True, 70)


# `make bench` searches for the best scripts, and tries them on many more seeds.
@pytest.mark.slow
@pytest.mark.parametrize(
    "log",
    [
        ["0:00 reads primary", "0:00 scale payments 4", "0:00 scale accounts 4"],
        ["0:00 shed payments 80", "7:00 failover", "8:00 shed payments 0"],
        ["0:00 retries 0", "0:00 restart accounts"],
        ["0:00 timeout gateway 0.5", "0:00 retries 3"],
    ],
    ids=range(4),
)
def test_a_fixed_script_rarely_reaches_80_at_the_expert_level(log):
    assert share_reaching_80(parse_log(log), expert_scenarios(range(examples(2)))) <= 0.1
