"""`BACKUP_PLAN` in the design workbench: the scenarios, and what a plan looks like in each one."""

import math
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import product
from typing import Any, NamedTuple

from faultlab.checks.exercises.backup import plan_report as report
from faultlab.checks.exercises.backup.backup_plan import month_view, review
from faultlab.checks.exercises.backup.backup_plan import rules as backup_plan_rules
from faultlab.checks.exercises.backup.backup_plan import waste as backup_plan_waste
from faultlab.checks.exercises.backup.backup_plan.checks import ORDINARY
from faultlab.checks.exercises.backup.backup_plan.controls import entry_label, groups
from faultlab.checks.exercises.backup.backup_plan.labels import LABELS, PLACES
from faultlab.checks.exercises.backup.backup_plan.targets import YEARS, needs_of, recovery_of
from faultlab.checks.exercises.backup.plan_schema import plan_in
from faultlab.checks.judging.plans import recovery_targets
from faultlab.checks.judging.plans.design_parts import ORDINARY_MONTH, limit
from faultlab.formatting import duration, price
from faultlab.i18n import N_, _, years
from faultlab.models import backup_plan as model
from faultlab.quantities import DAY_S, HOUR_S, against, lost
from faultlab.widgets.workbench.view import Box, Design, Group, Lane, Link, Requirement, Span, State, View, Zone

ALL_DATASETS = list(model.BANK)
BACKUP_KEYS = "kind place every keep store"
# Each scenario's label, datasets, and disasters, and the plan keys that it has controls for.
SCENARIOS = {
    "deletion": (N_("Deletion"), ["transactions"], ["mistake"], "every"),
    "outage": (N_("Outage"), ["transactions"], ["region", "zone"], "place every synchronous"),
    "corruption": (N_("Corruption"), ["transactions"], ["damage"], "every keep"),
    "documents": (N_("Documents"), ["documents"], ["region", "mistake", "damage"], BACKUP_KEYS),
    "drill": (N_("Game day"), ["profiles", "journal"], ORDINARY, f"{BACKUP_KEYS} practice"),
    "month": (ORDINARY_MONTH, ALL_DATASETS, ORDINARY, "kind place every synchronous practice alarm"),
    "retention": (N_("Seven years"), ALL_DATASETS, ORDINARY, f"{BACKUP_KEYS} locked"),
    "stalled": (N_("Stalled jobs"), ALL_DATASETS, ["stopped"], "every keep alarm"),
    "unreadable": (N_("Bad backup"), ALL_DATASETS, ["unreadable"], BACKUP_KEYS),
    "ransomware": (N_("Ransomware"), ALL_DATASETS, ["ransom"], "locked keep"),
}
DISASTER_SENTENCES = {
    "zone": N_("The primary zone goes down, along with {data}."),
    "region": N_("The whole region goes down, along with {data}."),
    "mistake": N_("Someone deletes {data}."),
    "damage": N_("A bug has been corrupting {data} for a week."),
    "ransom": N_("Ransomware has encrypted {data}."),
    "unreadable": N_("Someone deletes {data}, and the best backup won't load."),
    "stopped": N_("Someone deletes {data} while backups are stalled."),
}
DATASET_NOUNS = {"transactions": N_("the transactions"), "profiles": N_("the profiles"),
                 "documents": N_("the documents"), "journal": N_("the audit log")}  # fmt: skip
DETAILED_CASES_MAX = 3  # with more cases than this, each one shows only its tightest objective


class Case(NamedTuple):
    label: str
    dataset: str
    disaster: model.Disaster
    outcome: model.Outcome
    recovery: recovery_targets.Recovery


def _cases(plan: model.Plan, names: list[str], disasters: list[str]) -> Iterator[Case]:
    for name, disaster in product(names, disasters):
        if len(names) == 1:
            label = _(LABELS[disaster])
        elif len(disasters) == 1:
            label = _(LABELS[name])
        else:
            label = f"{_(LABELS[name])}, {_(LABELS[disaster])}"
        outcome = backup_plan_rules.outcome(plan, name, disaster)
        recovery = recovery_of(outcome, needs_of(name, disaster))
        yield Case(label.capitalize(), name, model.DISASTERS[disaster], outcome, recovery)


def _objectives(case: Case, *, is_brief: bool = False) -> Iterator[Requirement]:
    recovery = case.recovery
    downtime_s, loss_s = recovery.downtime_s, recovery.loss_s
    label = f"{case.label}: {'RTO' if is_brief else _('downtime')}"
    actual = _("no recovery") if math.isinf(downtime_s) else against(downtime_s, recovery.rto_s)
    rto = f"≤ {duration(recovery.rto_s)}"
    yield Requirement(label, actual, rto, is_met=recovery.meets_rto, ratio=downtime_s / recovery.rto_s)

    metric = _("prior writes lost") if case.disaster.since_h else _("loss")
    if is_brief:
        metric = "RPO"
    actual = lost(loss_s, recovery.rpo_s)
    rpo = f"≤ {duration(recovery.rpo_s)}"
    yield Requirement(f"{case.label}: {metric}", actual, rpo, is_met=recovery.meets_rpo, ratio=loss_s / recovery.rpo_s)


def _tightest_objective(case: Case, *, is_brief: bool) -> Requirement:
    return max(_objectives(case, is_brief=is_brief), key=lambda objective: objective.ratio or 0)


def _count(label: str, violations: Sequence[str]) -> Requirement:
    return Requirement(label, str(len(violations)), "0", is_met=not violations)


def _retention_results(plan: model.Plan, cases: Sequence[Case]) -> tuple[list[Requirement], list[str]]:
    """Return the requirements of the "retention" scenario, and a remark on each retention problem."""
    requirements, remarks = [], []
    for name, dataset in model.BANK.items():
        label = _("{name}: history", name=_(LABELS[name]))
        kept = duration(model.kept_years(plan, dataset) * model.YEAR_D * DAY_S)
        is_legal, _evidence = report.retention(plan, name)
        requirements.append(Requirement(label, kept, f"≥ {years(YEARS)}", is_legal))
        if not is_legal:
            text = N_("The auditor asks for {data} from seven years ago, but no backup qualifies.")
            remarks.append(_(text, data=_(DATASET_NOUNS[name])))
    on_target = sum(case.recovery.met for case in cases)
    requirements.append(
        Requirement(_("Recoveries on target"), str(on_target), str(len(cases)), on_target == len(cases))
    )
    risks = [violation for name in model.BANK for violation in review.history_violations(plan, name)]
    waste = backup_plan_waste.violations(plan)
    requirements.append(_count(_("Rules broken"), risks + waste))
    return requirements, remarks + risks + waste


def _history_lane(plan: model.Plan, name: str) -> Lane:
    kept_years = model.kept_years(plan, model.BANK[name])
    kept_s, required_s = kept_years * model.YEAR_D * DAY_S, YEARS * model.YEAR_D * DAY_S
    spans = [Span(_("retained"), 0, kept_s, "up")]
    if kept_s < required_s:
        spans.append(Span(_("missing history"), kept_s, required_s, "down"))
    return Lane(_(LABELS[name]), spans, target_s=required_s)


def _storage_zone(plan: model.Plan, place: str) -> Zone:
    """Draw one location on a normal day, with each dataset's longest retention there and its cost."""
    boxes = [Box(_("Live data"))] if place == model.HERE else []
    for name, copies in plan.copies.items():
        indexes = [index for index, copy in enumerate(copies) if copy.place == place]
        if not indexes:
            continue
        longest = max(indexes, key=lambda index: copies[index].keep_d)
        note = price(sum(model.cost_usd_month(model.BANK[name], copies[index]) for index in indexes))
        if copies[longest].keep_d:
            note = f"{duration(copies[longest].keep_d * DAY_S)} · {note}"
        group = entry_label(plan, name, longest, with_dataset=True)
        boxes.append(Box(_(LABELS[name]), note=note, state="standby", group=group))
    return Zone(_(PLACES[place]), boxes)


def _lanes(cases: Sequence[Case]) -> list[Lane]:
    # The timeline labels only the last lane's target, so each other target is named on the first lane that has it.
    labeled_s = {cases[-1].recovery.rto_s}
    lanes = []
    for case in cases:
        lanes.append(_lane(case, shows_target=case.recovery.rto_s not in labeled_s))
        labeled_s.add(case.recovery.rto_s)
    return lanes


def _lane(case: Case, *, shows_target: bool) -> Lane:
    outcome, recovery = case.outcome, case.recovery
    spans = []
    end_h = 0.0
    for step, hours in outcome.steps:
        end_h += hours
        spans.append(Span(_(report.STEPS[step]), (end_h - hours) * HOUR_S, end_h * HOUR_S))
    if outcome.reason and not spans:
        spans.append(Span(_("no recovery"), 0, math.inf, "down"))
    target = f"≤ {duration(recovery.rto_s)}".replace(" ", "\u00a0")
    label = f"{case.label} {target}" if shows_target else case.label
    return Lane(label, spans, target_s=recovery.rto_s, lost_s=recovery.loss_s, lost_target_s=recovery.rpo_s)


def _explanation(case: Case) -> str:
    outcome, recovery = case.outcome, case.recovery
    if outcome.reason:
        return _(report.REASONS[outcome.reason])
    if outcome.remark:
        return _(report.REMARKS[outcome.remark])
    if not recovery.meets_rto:
        step, hours = max(outcome.steps, key=lambda step: step[1])
        if step == "try the standby":
            return _("The team loses an hour trying a standby that was hit too.")
        return _("The team spends {time} on {step} alone.", step=_(report.STEPS[step]), time=duration(hours * HOUR_S))
    if not recovery.meets_rpo:
        if "replay the log" in dict(outcome.steps):
            return _("The last {time} of the log hadn't been archived yet.", time=duration(recovery.loss_s))
        return _("No usable backup or log has the last {time} of writes.", time=duration(recovery.loss_s))
    text = _("Service is back after {time}.", time=duration(recovery.downtime_s))
    if since_s := case.disaster.since_h * HOUR_S:
        text += " " + _("The last {time} of writes still have to be reconciled.", time=duration(since_s))
    return text


def _is_destroyed(copy: model.Copy, disaster: model.Disaster) -> bool:
    has_bad_data = copy.kind == model.STANDBY and disaster.since_h > 0
    return copy.place in disaster.lost or has_bad_data or (disaster.intruder and not copy.locked)


def _backup_boxes(plan: model.Plan, place: str, case: Case, *, is_shared: bool) -> Iterator[Box]:
    """Yield a box for each of a dataset's backups in `place`, or with `is_shared`, one box for all of them."""
    entries = plan.copies.get(case.dataset, ())
    indexes_here = [index for index, copy in enumerate(entries) if copy.place == place]
    indexes_by_box = [indexes_here] if is_shared and indexes_here else [[index] for index in indexes_here]
    for indexes in indexes_by_box:
        copies = [entries[index] for index in indexes]
        changes: list[tuple[float, State]] = []
        if case.outcome.copy in copies:
            changes.append((case.recovery.downtime_s, "up"))
        elif case.outcome.reason or all(_is_destroyed(copy, case.disaster) for copy in copies):
            changes.append((0, "down"))
        subject = case.dataset if is_shared else copies[0].kind
        usd = sum(model.cost_usd_month(model.BANK[case.dataset], copy) for copy in copies)
        group = entry_label(plan, case.dataset, indexes[-1], with_dataset=is_shared)
        yield Box(_(LABELS[subject]), note=price(usd), state="standby", changes=changes, group=group)


def _zone(plan: model.Plan, place: str, cases: Sequence[Case]) -> Zone:
    """Draw one location. `cases` has one entry per dataset, all for the same disaster."""
    disaster = cases[0].disaster
    boxes = []
    if place == model.HERE:
        changes: list[tuple[float, State]] = [(0, "down")]
        restored_s = max(case.recovery.downtime_s for case in cases)
        if not disaster.lost and restored_s < math.inf:
            changes.append((restored_s, "up"))
        boxes.append(Box(_("Live data"), changes=changes, group=_("Runbook")))
    for case in cases:
        boxes += _backup_boxes(plan, place, case, is_shared=len(cases) > 1)
    is_down = place in disaster.lost
    farther = model.PLACES[model.PLACES.index(place) + 1 :]
    has_link = any(copy.place in farther for case in cases for copy in plan.copies.get(case.dataset, ()))
    links = [Link(is_cut=is_down)] if has_link else []
    return Zone(_(PLACES[place]), boxes, links, is_down=is_down)


def _results(plan: model.Plan, cases: Sequence[Case], disasters: list[str]) -> tuple[list[Requirement], list[str]]:
    """Return a scenario's requirements, and a remark on each transaction rule that the plan breaks."""
    if len(cases) <= DETAILED_CASES_MAX:
        requirements = [objective for case in cases for objective in _objectives(case)]
    else:
        is_brief = len(disasters) > 1  # each label also names the disaster, and has to fit on one line
        requirements = [_tightest_objective(case, is_brief=is_brief) for case in cases]
    is_transactions_only = all(case.dataset == "transactions" for case in cases)
    rules = list(backup_plan_rules.transaction_rules(plan, disasters)) if is_transactions_only else []
    requirements += [Requirement(rule.label, _("Yes") if rule.is_met else _("No"), "", rule.is_met) for rule in rules]
    return requirements, [rule.consequence for rule in rules if not rule.is_met]


def _summary(case: Case) -> str:
    opening = _(DISASTER_SENTENCES[case.disaster.name], data=_(DATASET_NOUNS[case.dataset]))
    return f"{opening} {_explanation(case)}"


def _review_results(plan: model.Plan, names: list[str], disasters: list[str]) -> tuple[list[Requirement], list[str]]:
    """Return the requirement and the remarks for the design-review rules that a scenario breaks."""
    if "damage" in disasters:
        violations = [violation for name in names for violation in review.recovery_violations(plan, name)]
    else:
        violations = [violation for name in names for violation in review.optional_violations(plan, name, disasters[0])]
    return [_count(_("Rules broken"), violations)] if violations else [], violations


def _retention_view(plan: model.Plan, cases: Sequence[Case], controls: Sequence[Group], budget: Requirement) -> View:
    requirements, remarks = _retention_results(plan, cases)
    # Cheaper storage or a shorter retention can break an earlier fix.
    remarks += [_summary(case) for case in cases if not case.recovery.met]
    if not remarks and (warnings := _expiry_warnings(plan, ALL_DATASETS)):
        requirements.append(Requirement(_("Tested before expiry"), _("No"), "", is_met=False))
        remarks += warnings
    if not budget.is_met:
        remarks.append(_("Everything recovers, but the plan is over budget."))
    story = remarks[0] if remarks else _("The auditor can have any month of the last seven years.")
    zones = [_storage_zone(plan, place) for place in PLACES]
    lanes = [_history_lane(plan, name) for name in model.BANK]
    return View(story, controls, zones, requirements, lanes=lanes, budget=budget)


def _expiry_warnings(plan: model.Plan, names: list[str]) -> list[str]:
    return [warning for name in names if (warning := backup_plan_rules.expiry_warning(plan, name))]


def view(data: Any, scenario: str) -> View:
    _label, names, disasters, keys = SCENARIOS[scenario]
    plan = plan_in(data) or model.Plan({})
    budget = limit(_("Cost per month"), model.total_usd_month(plan), review.BUDGET_USD_MONTH, price)
    controls = partial(groups, data, plan, names=names, disasters=disasters)
    if scenario == "month":
        return month_view.view(plan, controls(keys=keys.split()), budget)
    cases = list(_cases(plan, names, disasters))
    if scenario == "retention":
        return _retention_view(plan, cases, controls(keys=keys.split()), budget)

    # The diagram and the summary show the first case that misses its objectives, if any does.
    focus = next((case for case in cases if not case.recovery.met), cases[0])
    zones = [_zone(plan, place, [case for case in cases if case.disaster == focus.disaster]) for place in PLACES]
    requirements, remarks = _results(plan, cases, disasters)
    if "damage" in disasters and focus.recovery.met and (warnings := _expiry_warnings(plan, names)):
        requirements.append(Requirement(_("Tested before expiry"), _("No"), "", is_met=False))
        remarks += warnings
        keys += " practice"  # show the control that fixes this
    if focus.recovery.met and not remarks:
        broken, violations = _review_results(plan, names, disasters)
        requirements += broken
        if violations:
            back = _("Service is back after {time}.", time=duration(focus.recovery.downtime_s))
            remarks.append(f"{back} {violations[0]}")
    if names == ALL_DATASETS and not budget.is_met:
        remarks.append(_("Everything recovers, but the plan is over budget."))

    lanes = _lanes(cases)
    if scenario in ("corruption", "ransomware"):
        lanes.append(Lane(_("To redo"), [], lost_s=focus.disaster.since_h * HOUR_S, lost_target_s=0))
    summary = remarks[0] if remarks and focus.recovery.met else _summary(focus)
    defers_budget = names != ALL_DATASETS
    return View(summary, controls(keys=keys.split()), zones, requirements, lanes, budget, defers_budget=defers_budget)


BACKUP_PLAN = Design({name: label for name, (label, *_settings) in SCENARIOS.items()}, view)
