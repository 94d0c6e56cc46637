"""The workbenches and panels show what the predictions' answers say.

`test_notebooks_run.py` checks the demos that print their result, since it runs them anyway.
"""

import re
from functools import cache
from itertools import pairwise

import pytest

from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks.designs import design_of
from faultlab.widgets import paxos_panel
from faultlab.widgets.workbench.source import changed, read
from tests.notebooks.predictions import prediction_for, predictions_of

EXERCISES = sorted(path.stem for path in (build.ROOT / ASSIGNMENTS).glob("*.md"))
DESIGN_CALL = re.compile(r'design_panel\("(\w+)", "(\w+)"\)')
WORKBENCHES = [
    pytest.param(name, prediction, *call.groups(), id="-".join(call.groups()))
    for name in EXERCISES
    for prediction in predictions_of(name)
    if (call := DESIGN_CALL.match(prediction.demo))
]


def pool(name, threads, queue, **limits):
    return {"name": name, "threads": threads, "queue": queue, **limits}


def backup(kind, interval, retention, **options):
    return {"kind": kind, "location": "other_region", "interval": interval, "retention": retention, **options}


def transactions(*backups):
    return {("backups", "transactions"): list(backups), ("first_action", "corruption"): "restore"}


def api_queue(length):
    return {("pools",): [pool("main", 20, length), pool("reports", 8, 20)], ("routes", "reports"): "reports"}


LOG = backup("log", "10 s", "35 days")
RUNBOOK = {
    ("runbook", 5, "after"): ["decide", "fence"],
    **{("runbook", step, "owner"): "Chen" for step in (4, 5, 7)},
    ("runbook", 2, "owner"): "Ana",
    ("region", "ttl"): "1 min",
    ("testing", "drills"): "92 days",
}
# What a prompt has the learner try, as changes to the starter. The default is to change nothing.
TRIALS = {
    ("BULKHEAD", "reports_hang"): [{("pools",): [pool("main", 64, 1000)]}],
    ("BULKHEAD", "api_surge"): [api_queue(1000), api_queue(0)],
    ("BULKHEAD", "incident"): [
        {("pools",): [pool("main", 32, 24), pool("admin", 8, 6)], ("routes", "admin"): "admin"},
    ],
    ("BACKUP_PLAN", "outage"): [transactions(backup("full", "1 day", "7 days"), LOG)],
    ("BACKUP_PLAN", "corruption"): [transactions(backup("full", "1 day", f"{days} days"), LOG) for days in (8, 9)],
    ("BACKUP_PLAN", "drill"): [{("restore_tests", name): "7 days" for name in ("profiles", "audit_log")}],
    ("BACKUP_PLAN", "month"): [
        {("backups", "profiles"): [backup("incremental", "3 h", "35 days")], ("alerts", "profiles"): "3 h"}
    ],
    ("BACKUP_PLAN", "retention"): [
        {("backups",): {"transactions": [backup("full", "1 day", "7 years")]}},
        {("backups",): {"documents": [backup("incremental", "1 day", "7 years")]}},
    ],
    ("DR_PLAN", "deletion"): [{("testing", "restore_tests"): "30 days"}, {}],
    ("DR_PLAN", "outage"): [RUNBOOK],
    ("DR_PLAN", "month"): [{("components", "app", "strategy"): "active_active"}],
    ("CAP", "records"): [{("history", "merge"): "union", ("audit", "merge"): "union"}],
    ("BULKHEADS", "slow"): [
        {
            ("pools",): {
                "web": 60,
                "mobile": 90,
                "atm": 15,
                "call_center": 15,
                "payments": 120,
                "credit": 20,
                "reports": 80,
            },
            ("services", "fraud", "timeout"): "500 ms",
        },
    ],
    ("RECOVERY", "region"): [{("region", "trigger"): "automatic", ("sync_standby",): "region"}],
}


@cache
def released(name, language):
    source = build.read_source(build.ROOT / ASSIGNMENTS / f"{name}.md")
    return build.with_summary(source, language).cells


def starter_of(name, variable):
    code = next(cell.source for cell in released(name, "en") if re.search(f"^{variable} = ", cell.source, re.M))
    return read(code.partition("### BEGIN SOLUTION")[0], variable)


def as_text(view):
    """What the workbench shows, one item to a line."""
    lines = [view.story]
    for one in filter(None, [*view.requirements, view.budget]):
        lines.append(f"{'✓' if one.is_met else '✗'} {one.label}: {one.actual}")
    lines += [f"{zone.label} / {box.label}: {box.note}" for zone in view.zones for box in zone.boxes]
    for lane in view.lanes:
        lines.append(f"{lane.label}: " + ", ".join(f"{s.kind} {s.start_s:.0f}-{s.end_s:.0f}" for s in lane.spans))
    return "\n".join(lines) + "\n"


@pytest.mark.parametrize("language", build.LANGUAGES)
@pytest.mark.parametrize("name", EXERCISES)
def test_every_prompt_before_a_demo_asks_for_a_prediction(name, language):
    cells = released(name, language)
    for prompt, demo in pairwise(cells):
        if re.search(r"\*\*(Predict|Прогноз)", prompt.source) and demo.cell_type == "code":
            assert "nbgrader" in demo.metadata or "prediction" in demo.metadata.faultlab, prompt.source


@pytest.mark.parametrize(("name", "prediction", "variable", "scenario"), WORKBENCHES)
def test_a_workbench_shows_the_stated_answer(name, prediction, variable, scenario):
    views = []
    for changes in TRIALS.get((variable, scenario), [{}]):
        plan = starter_of(name, variable)
        for path, value in changes.items():
            plan = changed(plan, path, value)
        views.append(as_text(design_of(variable).view(plan, scenario)))
    prediction.check("\n".join(views))
    assert prediction.is_deferred


def test_the_paxos_duel_shows_the_stated_answer():
    view = paxos_panel(preset="duel", reveal=True).view
    prediction_for("3.5-consensus", 'paxos_panel(preset="duel"').check(view["answers"]["main"]["because"])
