"""The disaster recovery plan (3.4): its rules and its proportions."""

import copy
import re
from dataclasses import replace
from itertools import permutations

import pytest

from faultlab.authoring.build import ROOT
from faultlab.checks import judging
from faultlab.checks.designs import design_of
from faultlab.checks.dr_plan import dr_report
from faultlab.checks.exercises.disaster_recovery.dr_plan.delays import delayed
from faultlab.checks.exercises.disaster_recovery.dr_plan.owners import ROSTER, owner_problems, staffed
from faultlab.checks.exercises.disaster_recovery.dr_plan.runbook_rules import CONSEQUENCES
from faultlab.checks.exercises.disaster_recovery.plan_schema import plan_in
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models.dr_month import ordinary_month, prerequisites
from faultlab.models.dr_plan import ACTIONS, STEP_NAMES, run_book
from tests.answers import tasks

STEPS = ["detect", "decide", "scale_up", "fence", "promote", "redirect", "verify", "notify"]  # the reference's order


def changed(**changes):
    """The reference plan, after updating each named component, step, or section with a dict."""
    names = {}
    exec(tasks()["dr_plan"].reference, names)
    plan = names["DR_PLAN"]
    parts = plan | plan["components"] | dict(zip(STEPS, plan["runbook"], strict=True))
    for name, values in changes.items():
        parts[name].update(copy.deepcopy(values))
    return plan


def verdicts(plan):
    subject = Subject(LocalChannel({"PLAN": plan}))
    checks = tasks()["dr_plan"].points
    return {name: judging.judge(judging.find(name), subject, [named("PLAN")], shorten=False) for name in checks}


def points(plan):
    worth = tasks()["dr_plan"].points
    return sum(verdict.fraction * worth[name] for name, verdict in verdicts(plan).items())


def is_green(plan):
    design = design_of("DR_PLAN")
    views = [design.view(plan, scenario) for scenario in design.scenarios]
    return all(requirement.is_met for view in views for requirement in [*view.requirements, view.budget])


@pytest.mark.parametrize(
    ("changes", "check", "message"),
    [
        ({"fence": {"owner": "incident commander", "after": ["detect"]}}, "runbook", "makes fence wait for decide"),
        ({"fence": {"owner": "incident commander", "after": ["detect"]}}, "money", "largest item is false alarms"),
        ({"promote": {"after": ["decide"]}}, "runbook", "Safety violation"),
        ({"verify": {"owner": "network admin", "after": ["promote", "scale_up"]}}, "runbook", "verify wait for"),
        ({"notify": {"after": ["detect"]}}, "runbook", "makes notify wait for decide"),
        ({"notify": {"after": ["detect"]}}, "money", "hear about every false alarm"),
        ({"notify": {"after": ["verify"]}}, "runbook", "A late verify holds up notify"),
        ({"notify": {"owner": "platform engineer"}}, "runbook", "holds up notify, because they have the same owner"),
        ({"fence": {"after": ["decide", "scale_up"]}}, "runbook", "scale_up holds up fence, which doesn't need it"),
        ({"fence": {"owner": "Ben"}}, "runbook", "holds up fence, because they have the same owner"),
        ({"promote": {"after": ["fence", "scale_up"]}}, "runbook", "A late scale_up holds up promote"),
        ({"verify": {"owner": "Chen"}}, "runbook", "A late notify holds up verify"),
        ({"promote": {"owner": "Emil"}}, "runbook", "It needs one of: Dina (database admin), Chen (on-call SRE)."),
        (
            {
                "redirect": {"owner": "Chen"},
                "promote": {"owner": "Chen"},
                "fence": {"owner": "Chen"},
                "notify": {"owner": "Ana"},
            },
            "runbook",
            "Too much rests on Chen",
        ),
        ({"verify": {"owner": "Dina"}}, "runbook", "someone else must verify"),
        ({"verify": {"after": ["redirect", "notify"]}}, "runbook", "verify is listed above notify"),
        ({"redirect": {"owner": "TBD"}}, "runbook", 'redirect has the wrong "owner"'),
        ({"notify": {"owner": "Бен"}}, "runbook", "holds up notify, because they have the same owner"),
        ({"database": {"backups": "1 h"}}, "mistake", "a retry takes another 6 min"),
        ({"analytics": {"backups": "1 day"}}, "region", "a retry takes another 2 h"),
        ({"region": {"ttl": "2 min"}}, "promises", "10% margin"),
        ({"region": {"ttl": "15 s"}}, "money", "Changing ttl to 1 min would save $796"),
        ({"region": {"ttl": "30 s"}, "analytics": {"strategy": "pilot_light"}}, "money", "Waste totals $525"),
        ({"database": {"backups": "29 min"}}, "money", "more than 10% of the time"),
        ({"redirect": {"owner": "Ana"}}, "runbook", 'redirect has the wrong "owner"'),
        ({"testing": {"restore_tests": "2 days"}}, "money", "Changing restore_tests"),
        ({"notification": {"strategy": "warm_standby"}}, "money", "Changing notification to pilot_light"),
        ({"app": {"backups": "1 h"}}, "money", "app stores no data"),
        ({"payment": {"rpo": "6 s"}}, "promises", "60 s behind"),
        ({"app": {"rto": "14.5 min"}}, "promises", "its RTO (14 min 30 s) can't be shorter than 15 min"),
        ({"app": {"strategy": "active_active"}}, "money", "half of its requests cross regions"),
        ({"sessions": {"backups": "1 s"}}, "money", "The interval must be at least 30 min"),
    ],
)
def test_a_rule_applies_in_the_checks_the_report_and_the_workbench(changes, check, message):
    plan = changed(**changes)
    assert message in " ".join(verdicts(plan)[f"dr_plan.{check}"].message.split())
    assert not dr_report(plan) and not is_green(plan)


@pytest.mark.parametrize("step", ["decide", "scale_up", "verify"])
def test_a_harmless_step_that_starts_early_loses_only_the_order_share(step):
    plan = changed(**{step: {"after": [], "owner": "Ana" if step == "decide" else "Ben"}})
    missed = {name: verdict.fraction for name, verdict in verdicts(plan).items() if verdict.fraction < 1}
    assert missed == {"dr_plan.runbook": 0.75}


@pytest.mark.parametrize("check", ["runbook", "region", "promises"])
def test_a_penalty_names_its_step(check):
    plan = changed(scale_up={"after": []}, fence={"after": []})
    assert "fence starts at minute 0, but detect" in verdicts(plan)[f"dr_plan.{check}"].message


def test_a_modest_capacity_margin_is_not_waste():
    assert points(changed(region={"capacity": "60%"})) == 36


def test_the_reference_passes_everywhere():
    assert points(changed()) == 36
    assert dr_report(changed()) and is_green(changed())


@pytest.mark.parametrize(
    ("changes", "earned"),
    [
        ({"app": {"strategy": "backup_restore"}}, 23.9),
        ({"payment": {"strategy": "backup_restore", "backups": "1 min"}}, 16.0),
        ({"testing": {"restore_tests": "100 years"}}, 23.8),
        ({"analytics": {"backups": "2 days"}}, 35.8),
    ],
)
def test_a_miss_costs_in_proportion_to_the_downtime_cost(changes, earned):
    plan = changed(**changes)
    assert round(points(plan), 1) == earned


@pytest.mark.parametrize(("earlier", "later"), CONSEQUENCES)
def test_each_ordering_rule_is_enforced(earlier, later):
    plan = changed()
    step = plan["runbook"][STEPS.index(STEP_NAMES[later])]
    step["after"].remove(STEP_NAMES[earlier])
    assert verdicts(plan)["dr_plan.runbook"].fraction < 1


def test_a_step_waits_for_exactly_the_steps_whose_delay_it_survives():
    plan = plan_in(changed()).plan
    plan = replace(plan, runbook=tuple(replace(step, owner=step.name) for step in plan.runbook))
    for earlier, later in permutations(ACTIONS, 2):
        timed = run_book(delayed(plan, earlier, by_min=1000)).timed
        assert (timed[later].begin >= timed[earlier].end) == (earlier in prerequisites(plan, later))


def test_only_the_steps_that_skip_the_decision_cost_money_on_a_false_alarm():
    plans = changed(scale_up={"after": ["decide"]}), changed(), changed(fence={"after": ["detect"]})
    assert [ordinary_month(plan_in(plan).plan).false_alarms_usd for plan in plans] == [0, 75, 50_075]


@pytest.mark.parametrize(
    ("changes", "lost"),
    [
        ({"region": {"ttl": "7 min"}}, {"runbook", "region", "promises"}),
        ({"region": {"capacity": "49%"}}, {"region", "promises"}),
        ({"database": {"backups": "1 h"}}, {"mistake"}),
    ],
)
def test_a_near_miss_keeps_the_points_for_the_month(changes, lost):
    missed = {name for name, verdict in verdicts(changed(**changes)).items() if verdict.fraction < 1}
    assert missed == {f"dr_plan.{name}" for name in lost}


def decider(owner):
    return staffed(plan_in(changed(decide={"owner": owner}))).plan.runbook[1]


@pytest.mark.parametrize("owner", ["?", "x", "the team", "Jenkins", "Ana's script", "Ana or Ben", "Ana 2", "Ben"])
def test_no_one_but_the_commander_may_decide(owner):
    problem = owner_problems(staffed(plan_in(changed(decide={"owner": owner}))).plan)[0]
    assert problem.startswith('decide has the wrong "owner"')


@pytest.mark.parametrize("owner", ["ANA.", "Ана", "the Incident Commander", "Ана (руководитель инцидента)"])
def test_a_name_and_a_role_are_the_same_person_in_either_language(owner):
    assert decider(owner).owner == "Ana"


@pytest.mark.parametrize("language", ["en", "ru"])
def test_the_notebook_lists_the_whole_roster_in_words_that_a_plan_can_use(language):
    notebook = (ROOT / "exercises" / language / "3.4-disaster-recovery" / "3.4-disaster-recovery.ipynb").read_text(
        "utf-8"
    )
    rule = re.search(r"4\. \*\*(?:Owners|Исполнители).*", notebook)[0]
    listed = re.findall(r"(\w+) \(([^)]+)\)", rule)
    recognized = sorted((decider(name).owner, decider(role).owner) for name, role in listed)
    assert recognized == [(person.name, person.name) for person in ROSTER]
