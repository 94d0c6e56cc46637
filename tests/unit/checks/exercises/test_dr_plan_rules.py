"""Revision 3 of the disaster recovery plan (3.4): its rules, its proportions, and the copies that predate it."""

import copy
from dataclasses import replace
from itertools import permutations

import pytest

from faultlab.checks import judging
from faultlab.checks._designs import design_for_copy
from faultlab.checks.dr_plan import dr_report
from faultlab.checks.exercises.disaster_recovery._delays import delayed
from faultlab.checks.exercises.disaster_recovery._owners import lacks_owner
from faultlab.checks.exercises.disaster_recovery._runbook_rules import CONSEQUENCES
from faultlab.checks.exercises.disaster_recovery.plan_schema import plan_in
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models._dr_month import ordinary_month, prerequisites
from faultlab.models.dr_plan import ACTIONS, STEP_NAMES, run_book
from faultlab.models.failover import Step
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


def verdicts(plan, revision=3):
    subject = Subject(LocalChannel({"PLAN": plan}))
    subject._revisions = {"dr_plan": revision}
    checks = tasks()["dr_plan"].points
    return {name: judging.judge(judging.find(name), subject, [named("PLAN")], shorten=False) for name in checks}


def points(plan, revision=3):
    worth = tasks()["dr_plan"].points
    return sum(verdict.fraction * worth[name] for name, verdict in verdicts(plan, revision).items())


def is_green(plan, revision):
    design = design_for_copy("DR_PLAN", {"dr_plan": revision})
    views = [design.view(plan, scenario) for scenario in design.scenarios]
    return all(requirement.is_met for view in views for requirement in [*view.requirements, view.budget])


def report(plan, revision):
    return eval("report(plan)", {"report": dr_report, "plan": plan, "_CONTRACT_REVISIONS": {"dr_plan": revision}})


@pytest.mark.parametrize(
    ("changes", "check", "message"),
    [
        ({"fence": {"owner": "commander", "after": ["detect"]}}, "runbook", "makes fence wait for decide"),
        ({"fence": {"owner": "commander", "after": ["detect"]}}, "money", "largest item is false alarms"),
        ({"promote": {"after": ["decide"]}}, "runbook", "Safety violation"),
        ({"verify": {"owner": "network admin", "after": ["promote", "scale_up"]}}, "runbook", "verify wait for"),
        ({"notify": {"after": ["detect"]}}, "runbook", "makes notify wait for decide"),
        ({"notify": {"after": ["detect"]}}, "money", "hear about every false alarm"),
        ({"notify": {"after": ["verify"]}}, "runbook", "notify waits for verify"),
        ({"notify": {"owner": "operator"}}, "runbook", "notify waits for scale_up or for its owner"),
        ({"verify": {"after": ["redirect", "notify"]}}, "runbook", "verify waits for notify"),
        ({"redirect": {"owner": "TBD"}}, "runbook", "no one to page for redirect"),
        ({"payment": {"rpo": "6 s"}}, "promises", "60 s behind"),
        ({"app": {"rto": "13 min"}}, "promises", "its RTO (13 min) can't be shorter than 15 min"),
        ({"app": {"strategy": "active_active"}}, "money", "half of its requests cross regions"),
        ({"sessions": {"backups": "1 s"}}, "money", "The interval must be at least 5 min"),
    ],
)
def test_a_new_rule_applies_only_to_new_copies_in_the_checks_the_report_and_the_workbench(changes, check, message):
    plan = changed(**changes)
    assert message in " ".join(verdicts(plan)[f"dr_plan.{check}"].message.split())
    assert not report(plan, 3) and not is_green(plan, 3)
    assert points(plan, 2) == 36
    assert report(plan, 2) and is_green(plan, 2)


def test_the_reference_passes_everywhere():
    assert points(changed()) == 36
    assert report(changed(), 3) and is_green(changed(), 3)


@pytest.mark.parametrize(
    ("changes", "before", "after"),
    [
        ({"app": {"strategy": "backup_restore"}}, 32.9, 23.9),
        ({"payment": {"strategy": "backup_restore", "backups": "1 min"}}, 31.8, 24.9),
        ({"testing": {"restore_tests": "100 years"}}, 28.7, 23.8),
        ({"analytics": {"backups": "2 days"}}, 32.9, 35.8),
    ],
)
def test_a_miss_costs_in_proportion_to_the_downtime_cost(changes, before, after):
    plan = changed(**changes)
    assert (round(points(plan, 2), 1), round(points(plan), 1)) == (before, after)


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
    "owner", ["?", "-", "7", "nobody", "No one", "TBD2", "n/a", "the team", "whoever is awake", "кто-нибудь", "script"]
)
def test_a_placeholder_is_not_an_owner(owner):
    assert lacks_owner(Step("decide", 3, owner=owner))


@pytest.mark.parametrize("owner", ["A", "Ana", "team lead", "DBA 2", "on-call SRE", "automation lead", "Никита", "李"])
def test_a_name_or_a_role_is_an_owner(owner):
    assert not lacks_owner(Step("decide", 3, owner=owner))
