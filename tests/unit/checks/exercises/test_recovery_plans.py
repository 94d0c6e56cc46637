"""Scoring of the backup plan (3.3) and the disaster recovery plan (3.4), starting from the reference solutions."""

import copy
import random
from functools import cache

import pytest

from autograder.calibration.loading import tasks
from faultlab.checks import judging
from faultlab.checks.dr_plan import dr_report
from faultlab.checks.exercises.disaster_recovery.plan_schema import plan_in
from faultlab.checks.judging.schema import ValidationError
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.quantities import duration_s
from faultlab.widgets import failover_panel
from tests.answers import answers
from tests.compatibility.plans import reference_plans
from tests.compatibility.releases import RELEASES


@cache
def _references():
    names = {}
    for task in tasks():
        if task.name in ("backup_plan", "dr_plan"):
            exec(task.reference, names)
    return names


def _reference(topic):
    return _references()[topic.upper()]


def changed(topic, path=(), value=None):
    """The reference plan, with one value replaced (or deleted, if `value` is None)."""
    plan = place = copy.deepcopy(_reference(topic))
    for key in path[:-1]:
        place = place[key]
    if value is not None:
        place[path[-1]] = value
    elif path:
        del place[path[-1]]
    return plan


def verdicts(topic, plan):
    subject = Subject(LocalChannel({"PLAN": plan}))
    found = (judging.judge(judging.find(n), subject, [named("PLAN")], shorten=False) for n in judging.names(topic))
    return {verdict.check.partition(".")[2]: verdict for verdict in found}


def credits(topic, plan):
    found = verdicts(topic, plan)
    assert all(verdict.status != judging.GRADER_ERROR for verdict in found.values())
    return {name: verdict.fraction for name, verdict in found.items()}


@pytest.mark.parametrize(
    ("topic", "path", "value", "expected"),
    [
        # Safety violations forfeit a check.
        ("dr_plan", ("components", "database", "backups"), "1 day", {"mistake": 0, "money": 0}),
        ("backup_plan", ("backups", "profiles", 1, "retention"), "6 years", {"years": 0}),
        # Misses cost in proportion.
        ("dr_plan", ("components", "database", "backups"), "1 h", {"mistake": 1 - 50 / 212.5}),
        ("dr_plan", ("components", "sessions", "backups"), "1 day", {"mistake": 1 - 20 / 212.5}),
        ("dr_plan", ("runbook", 7, "after"), [], {"runbook": 7 / 8, "money": 6 / 7}),
        ("backup_plan", ("first_action", "region"), None, {"transactions": 0.8, "documents": 0.8, "budget": 0.675}),
        # Typos are charged once.
        ("dr_plan", ("components", "database", "strategy"), "warm_stanby", {"promises": 0}),
        ("dr_plan", ("components", "database", "rto"), 15, {"promises": 0}),
        ("dr_plan", ("runbook", 4, "after"), "fence", {"promises": 0}),
        ("dr_plan", ("runbook", 1, "owner"), None, {"promises": 0, "runbook": 7 / 8}),
        ("dr_plan", ("runbook", 0, "after"), ["verify"], {"promises": 0}),
        ("backup_plan", ("first_action", "zone"), "fail over", {"budget": 0}),
        ("backup_plan", ("notes",), "draft", {"budget": 0}),
    ],
)
def test_what_a_mistake_costs(topic, path, value, expected):
    lost = {name: credit for name, credit in credits(topic, changed(topic, path, value)).items() if credit < 1}
    assert lost == pytest.approx(expected)


def test_a_cheap_plan_that_protects_nothing_earns_nothing():
    nightly = {"kind": "full", "location": "same_zone", "interval": "1 week", "retention": "1 day"}
    plan = {"backups": {name: [nightly] for name in _reference("backup_plan")["backups"]}}
    assert not any(credits("backup_plan", plan).values())


def longer(rng, entry, key, factor=1):
    if key in entry:
        entry[key] = f"{duration_s(entry[key]) * rng.uniform(1, 3) ** factor:.0f} s"


def weaken_backups(rng, plan):
    name = rng.choice(list(plan["backups"]))
    backups = plan["backups"][name]
    backup = rng.choice(backups)
    match rng.randrange(6):
        case 0:
            longer(rng, backup, "interval")
        case 1:
            longer(rng, backup, "retention", -2)
        case 2:
            backup |= rng.choice([{"immutable": False}, {"location": "same_zone"}, {"storage_class": "deep"}])
        case 3 if len(backups) > 1:
            backups.remove(backup)
        case 4:
            longer(rng, plan["restore_tests"], name)
        case _:
            plan["first_action"].pop(rng.choice(["zone", "region", "deletion", "corruption"]), None)


def weaken_recovery(rng, plan):
    component = rng.choice(list(plan["components"].values()))
    match rng.randrange(5):
        case 0:
            longer(rng, component, "backups")
        case 1:
            longer(rng, plan["region"], "ttl", 2)
        case 2:
            longer(rng, plan["testing"], rng.choice(list(plan["testing"])))
        case 3:
            plan["region"]["capacity"] = "40%"
        case _:
            component["strategy"] = "pilot_light" if component["strategy"] == "warm_standby" else "backup_restore"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("topic", "weaken", "cost_check"),
    [("backup_plan", weaken_backups, "budget"), ("dr_plan", weaken_recovery, "money")],
)
def test_less_protection_never_earns_more(topic, weaken, cost_check):
    for seed in range(4):
        rng, plan = random.Random(seed), changed(topic)
        before = credits(topic, plan)
        for _ in range(8):
            weaken(rng, plan)
            after = credits(topic, plan)
            # A weaker plan can be cheaper, so the check on its cost may improve.
            assert all(after[name] <= before[name] + 1e-9 for name in after if name != cost_check), (seed, plan)
            before = after
        assert min(before.values()) < 1


def test_spending_more_for_the_same_protection_never_earns_more():
    plans = [changed("dr_plan", ("region", "capacity"), capacity) for capacity in ("50%", "70%", "100%")]
    money = [credits("dr_plan", plan)["money"] for plan in plans]
    assert 1 == money[0] > money[1] > money[2] > 0
    plans = [changed("backup_plan", ("backups", "transactions", 2, "retention"), f"{n} years") for n in (0.1, 2, 7)]
    budget = [credits("backup_plan", plan)["budget"] for plan in plans]
    assert 1 == budget[0] > budget[1] > budget[2]


def test_the_card_and_the_report_name_a_lack_of_capacity():
    plan = changed("dr_plan", ("region", "capacity"), "30%")
    for text in (verdicts("dr_plan", plan)["region"].message, str(dr_report(plan))):
        assert "capacity is 30% and a warm standby needs 50%" in text


def test_the_card_shows_a_broken_retention_law():
    plan = changed("backup_plan", ("backups", "profiles", 1, "retention"), "6 years")
    assert "profiles: monthly backups are retained for 6 years." in verdicts("backup_plan", plan)["years"].message


def test_a_report_charges_for_the_budget_only_in_the_scenarios_that_deal_with_it():
    report = dr_report(changed("dr_plan", ("region", "capacity"), "100%"))
    assert "".join(section.status.sign for section in report.sections) == "✓✓✓✗✗"
    assert "✗ Monthly cost with downtime" in str(report)


@pytest.mark.parametrize(
    ("path", "value", "minutes"),
    [
        ((), None, 10),
        (("region", "ttl"), "6 min", 15),
        (("region", "ttl"), "390 s", 15.5),
        (("testing", "drills"), None, 24),
        (("runbook", 5, "after"), ["decide"], 17),
    ],
)
def test_the_panel_agrees_with_the_runbook_check(path, value, minutes):
    plan = changed("dr_plan", path, value)
    view = failover_panel(plan).view
    assert view["whole_min"] == minutes
    assert f"RTO in {100 if verdicts('dr_plan', plan)['runbook'] else 0}% of runs" in view["summary"]


def test_the_panel_takes_a_blank_plan_or_just_the_runbook():
    assert failover_panel({"components": {}, "runbook": []}).view == failover_panel().view
    assert "RTO in 100% of runs" in failover_panel(_reference("dr_plan")["runbook"]).view["summary"]


def test_the_panel_reads_the_same_runbook_ttl_and_drills_as_the_checks():
    plans = [reference_plans(release).get("DR_PLAN") for release in RELEASES]
    for answer in answers("dr_plan"):
        exec(answer.code, names := {})
        plans.append(names["DR_PLAN"])
    compared = 0
    for plan in plans:
        try:
            parsed = plan_in(plan)
        except ValidationError:
            continue
        if parsed and parsed.plan.runbook:
            shown, graded = failover_panel(plan).plan, parsed.plan
            assert (shown.runbook, shown.ttl_min, shown.drill_d) == (graded.runbook, graded.ttl_min, graded.drill_d)
            compared += 1
    assert compared > 50


@pytest.mark.parametrize(
    ("path", "value", "message"),
    [
        (("region", "ttl"), 60, "no unit"),
        (("runbook",), ["detect"], "list of dicts"),
        (("runbook", 1, "step"), "detect", "the same name"),
        (("runbook", 1, "step"), "reboot", "Unknown step"),
    ],
)
def test_the_panel_rejects_a_plan_that_it_cannot_time(path, value, message):
    with pytest.raises(ValueError, match=message):
        failover_panel(changed("dr_plan", path, value))
