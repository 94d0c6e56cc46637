"""`BACKUP_PLAN` in the design workbench: the scenarios, and what a plan looks like in each one."""

from collections.abc import Iterator, Sequence
from itertools import product
from typing import Any

from faultlab.checks.exercises.backup import plan_report as report
from faultlab.checks.exercises.backup import recovery_view
from faultlab.checks.exercises.backup.backup_plan import advice, history_view, month_view, outcomes, targets
from faultlab.checks.exercises.backup.backup_plan.controls import entry_label, groups
from faultlab.checks.exercises.backup.backup_plan.labels import LABELS, PLACES
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.checks.exercises.backup.plan_schema import plan_in
from faultlab.checks.judging.plans.design_parts import ORDINARY_MONTH, limit
from faultlab.formatting import price
from faultlab.i18n import N_, _
from faultlab.models import backup_plan as model
from faultlab.quantities import HOUR_S
from faultlab.widgets.workbench.view import Box, Design, Lane, Requirement, View, Zone

ALL_DATASETS = list(model.BANK)
ORDINARY = ["zone", "region", "mistake", "damage"]
BACKUP_KEYS = "kind place every keep store"
# Each scenario's label, datasets, and disasters, and the plan keys that it has controls for.
SCENARIOS = {
    "deletion": (N_("Deletion"), ["transactions"], ["mistake"], "every"),
    "outage": (N_("Outage"), ["transactions"], ["region", "zone"], "place every synchronous"),
    "corruption": (N_("Corruption"), ["transactions"], ["damage", "unreadable"], "kind every keep"),
    "documents": (N_("Documents"), ["documents"], ["region", "mistake", "damage"], BACKUP_KEYS),
    "drill": (N_("Game day"), ["profiles", "journal"], ORDINARY, f"{BACKUP_KEYS} practice"),
    "month": (ORDINARY_MONTH, ALL_DATASETS, ORDINARY, "place every synchronous alarm"),
    "retention": (N_("Seven years"), ALL_DATASETS, ORDINARY, f"{BACKUP_KEYS} locked"),
    "stalled": (N_("Stalled jobs"), ALL_DATASETS, ["stopped"], "every keep alarm"),
    "unreadable": (N_("Bad backup"), targets.optional_for("unreadable"), ["unreadable"], BACKUP_KEYS),
    "ransomware": (N_("Ransomware"), ALL_DATASETS, ["ransom"], "locked keep"),
}
OPTIONAL = ("stalled", "unreadable", "ransomware")
DETAILED_CASES_MAX = 3  # with more cases than this, each one shows only its tightest objective


def _label(case: Case, names: list[str], disasters: list[str]) -> str:
    dataset, disaster = _(LABELS[case.dataset]), _(LABELS[case.disaster.name])
    if len(names) == 1:
        return disaster
    return dataset if len(disasters) == 1 else f"{dataset}, {disaster.lower()}"


def _requirements(cases: dict[str, Case], *, is_brief: bool) -> Iterator[Requirement]:
    for label, case in cases.items():
        if len(cases) <= DETAILED_CASES_MAX:
            yield from recovery_view.objectives(label, case)
        else:
            yield max(
                recovery_view.objectives(label, case, is_brief=is_brief), key=lambda objective: objective.ratio or 0
            )


def _lanes(cases: dict[str, Case]) -> list[Lane]:
    # The timeline labels only the last lane's target, so each other target is named on the first lane that has it.
    labeled_s = {list(cases.values())[-1].recovery.rto_s}
    lanes = []
    for label, case in cases.items():
        lanes.append(recovery_view.lane(label, case, shows_target=case.recovery.rto_s not in labeled_s))
        labeled_s.add(case.recovery.rto_s)
    return lanes


def _backup_boxes(plan: model.Plan, place: str, case: Case, *, is_shared: bool) -> Iterator[Box]:
    """Yield a box for each of a dataset's backups in `place`, or with `is_shared`, one box for all of them."""
    entries = plan.copies.get(case.dataset, ())
    indexes_here = [index for index, copy in enumerate(entries) if copy.place == place]
    indexes_by_box = [indexes_here] if is_shared and indexes_here else [[index] for index in indexes_here]
    for indexes in indexes_by_box:
        copies = [entries[index] for index in indexes]
        changes = recovery_view.fate(copies, case)
        subject = case.dataset if is_shared else copies[0].kind
        usd = sum(model.cost_usd_month(model.BANK[case.dataset], copy) for copy in copies)
        group = entry_label(plan, case.dataset, indexes[-1], with_dataset=is_shared)
        yield Box(_(LABELS[subject]), note=price(usd), state="standby", changes=changes, group=group)


def _zone(plan: model.Plan, place: str, cases: Sequence[Case]) -> Zone:
    boxes = [box for case in cases for box in _backup_boxes(plan, place, case, is_shared=len(cases) > 1)]
    places_used = {copy.place for case in cases for copy in plan.copies.get(case.dataset, ())}
    return recovery_view.zone(place, cases, boxes, places_used)


def view(data: Any, scenario: str) -> View:
    _title, names, disasters, keys = SCENARIOS[scenario]
    plan = plan_in(data) or model.Plan({})
    budget = limit(_("Cost per month"), model.total_usd_month(plan, model.BANK), targets.BUDGET_USD_MONTH, price)
    controls = groups(data, plan, names=names, disasters=disasters, keys=keys.split())
    if scenario == "month":
        return month_view.view(plan, controls, budget)
    if scenario == "retention":
        return history_view.view(plan, controls, budget)

    cases = [outcomes.case(plan, name, targets.DISASTERS[disaster]) for name, disaster in product(names, disasters)]
    labeled = {_label(case, names, disasters): case for case in cases}
    # The diagram and the story show the worst miss, if there is one.
    focus = max((case for case in cases if not case.recovery.met), key=lambda case: case.severity, default=cases[0])
    zones = [_zone(plan, place, [case for case in cases if case.disaster == focus.disaster]) for place in PLACES]
    # A label that also names the disaster has to be brief to fit on one line.
    requirements = list(_requirements(labeled, is_brief=len(disasters) > 1))
    lanes = _lanes(labeled)
    if scenario in ("corruption", "ransomware"):
        # A restore also discards the writes made since the incident.
        lanes.append(Lane(_("Writes to redo"), [], lost_s=cases[0].disaster.since_h * HOUR_S, lost_target_s=0))

    is_optional = scenario in OPTIONAL
    story = report.summary(focus)
    if is_optional and focus.recovery.met:
        story = (
            f"{story} {report.challenge()}" if budget.is_met else _("Everything recovers, but the plan is over budget.")
        )
    elif is_optional and (budget.ratio or 0) > focus.severity:
        story = report.cost_and_budget(plan)  # the headline names the budget, which is the larger miss
    reviewed = names if "damage" in disasters else []
    questions = [question for name in reviewed for question in advice.on_recovery(plan, name, _(LABELS[name]))]
    return View(story, controls, zones, requirements, lanes, budget, defers_budget=not is_optional, advice=questions)


BACKUP_PLAN = Design({name: label for name, (label, *_settings) in SCENARIOS.items()}, view)
