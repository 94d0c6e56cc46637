"""What the tests of the on-call drills share."""

from __future__ import annotations

from itertools import combinations, count

from faultlab.models.oncall.actions import CHANGE_IDS, parse_log
from faultlab.models.oncall.debrief import debrief_of, outcome
from faultlab.models.oncall.drill import replay
from faultlab.models.oncall.incidents import EXPERT, built_in
from faultlab.models.oncall.responder import DIAGNOSIS_S, good_response
from faultlab.models.oncall.scenario import choose
from faultlab.models.oncall.system import PARTITIONS, PARTNERS, RPO_S

HARMLESS_LEVERS = [
    *(f"rollback {change}" for change in CHANGE_IDS),
    *(f"throttle {partner}" for partner in PARTNERS),
    *(f"dead-letter {partition}" for partition in PARTITIONS),
    "retries 0",
    "timeout fraud 0.1",
    "timeout bureau 0.1",
    "scale payments 6",
    "scale accounts 6",
]
DRASTIC_LEVERS = [
    "drain zone-a",
    "shed accounts 50",
    "restart accounts",
    "restart payments",
    "restart cache",
    "failover",
]
# Responses that never look at the telemetry. Each acts the moment the page arrives, which no person could beat.
BLIND = {
    "do nothing": [],
    "roll back the last change": ["0:00 rollback c6"],
    "roll back everything": [f"0:00 rollback {change}" for change in CHANGE_IDS],
    "pull every lever": [f"0:00 {command}" for command in HARMLESS_LEVERS + DRASTIC_LEVERS],
    "pull every harmless lever": [f"0:00 {command}" for command in HARMLESS_LEVERS],
    "pull the three best levers": ["0:00 rollback c6", "0:00 timeout fraud 0.1", "0:00 retries 0"],
}


def scenario_at(incident, target):
    """A scenario with this target, and without any settings that only some seeds have."""
    for seed in count():
        scenario = choose(incident, seed)
        if scenario.target == target and not (scenario.settings and scenario.incident.settings_chance < 1):
            return scenario


def played(scenario, *log):
    return replay(scenario, parse_log(log))


def is_solved(report, is_expert=False):
    """Whether the good response stopped the outage in good time, without flailing or exceeding the RPO."""
    minutes_max, actions_max, spent_max = (20, 5, 0.8) if is_expert else (12, 3, 0.5)
    good = report.good
    is_mitigated = good.mitigated_s is not None and good.mitigated_s <= minutes_max * 60
    if report.nothing.mitigated_s == 0:
        return is_mitigated and not good.actions
    is_worth_it = good.budget_spent < spent_max * report.nothing.budget_spent
    return is_mitigated and is_worth_it and good.lost_s <= RPO_S and len(good.actions) <= actions_max


def debrief(scenario, *log):
    return debrief_of(played(scenario, *log))


def expert_scenarios(seeds):
    return [choose(name, seed) for name, kind in built_in().items() if kind.level == EXPERT for seed in seeds]


def memorized_scripts(scenarios):
    """What a student could copy from these drills' debriefs, to type in at the page.

    One needless action still leaves 85 points, so this also merges every two scripts that differ in one action."""
    scripts = set()
    for scenario in scenarios:
        actions = good_response(scenario).actions
        scripts.add(tuple(action._replace(at_s=action.at_s - DIAGNOSIS_S) for action in actions))
    for first, second in combinations(sorted(scripts), 2):
        only_first = {action.command for action in first} - {action.command for action in second}
        only_second = [action for action in second if action.command not in {other.command for other in first}]
        if len(only_first) == len(only_second) == 1:
            scripts.add(tuple(sorted([*first, *only_second])))
    return sorted(scripts)


def share_reaching_80(script, scenarios):
    reached = 0
    for scenario in scenarios:
        drill = replay(scenario, script)
        # A debrief takes several replays, and an unfinished outage can't score 80 anyway.
        if outcome(drill).mitigated_s is not None and debrief_of(drill).score >= 80:
            reached += 1
    return reached / len(scenarios)
