"""`STORES` in the design workbench."""

from math import inf
from typing import Any

from faultlab.checks.exercises.bank.bank_plans import keeping_in
from faultlab.checks.exercises.bank.recovery.checks import LEDGER, store_requirements
from faultlab.checks.exercises.bank.rules import stores as rules
from faultlab.checks.exercises.bank.workbench.common import MONTH_S, design, event_on, harm_on, toggle, usd
from faultlab.checks.judging.plans.design_parts import ORDINARY_MONTH, durations, limit
from faultlab.formatting import duration
from faultlab.i18n import N_, _
from faultlab.models.bank import stores
from faultlab.models.bank.month import FAILED_BACKUP_DAY, after_failed_backup
from faultlab.quantities import MINUTE_S
from faultlab.widgets.workbench import view as ui

INTERVALS = ("7 days", "1 day", "18 h", "12 h", "6 h", "1 h", "30 min", "15 min", "10 min", "5 min", "1 min")


def _controls(name: str, protection: stores.Keeping) -> ui.Group:
    store = stores.STORES[name]
    intervals = [ui.Option(None, _("No backups")), *durations(*INTERVALS)]
    backup_cost = usd(stores.cost_usd_month({name: stores.Keeping(copies_min=protection.copies_min)}))
    choices = [
        ui.Choice((name, "backup_interval"), _("Backup interval"), intervals, "slider", note=backup_cost),
        toggle((name, "wal_archive"), _("WAL archive"), usd(store.log_usd)),
        toggle((name, "standby"), _("Standby server"), usd(store.standby_usd)),
    ]
    return ui.Group(name, choices, usd(stores.cost_usd_month({name: protection})))


def _recovery(name: str, protection: stores.Keeping, is_deletion: bool) -> tuple[ui.Requirement, ui.Lane, str]:
    """Return a store's requirement and lane, and the check's message about it."""
    store = stores.STORES[name]
    verdicts = store_requirements(name, protection)  # for a server failure, and then for a deletion
    if is_deletion and store.mistake_min:
        loss = stores.after_mistake(store, protection)
        objectives_min, verdict = store.mistake_min, verdicts[1]
    else:
        loss = stores.after_failure(store, protection)
        objectives_min, verdict = (store.rto_min, store.rpo_min), verdicts[0]
    down_s, lost_s, rto_s, rpo_s = (MINUTE_S * value for value in (loss.down_min, loss.loss_min, *objectives_min))
    if down_s == inf:
        actual = _("Unrecoverable")
        span = ui.Span(actual, 0, inf, "down")
    else:
        actual = f"{duration(down_s)} / {duration(lost_s)}"
        method = _("Failover") if protection.standby and not is_deletion else _("Restore from backup")
        span = ui.Span(method, 0, down_s)
    requirement = ui.Requirement(f"{name}: RTO / RPO", actual, f"≤ {duration(rto_s)} / {duration(rpo_s)}", verdict.met)
    return requirement, ui.Lane(name, [span], target_s=rto_s, lost_s=lost_s, lost_target_s=rpo_s), verdict.text


def _zones(protections: dict[str, stores.Keeping], is_deletion: bool) -> list[ui.Zone]:
    standby_state: ui.State = "down" if is_deletion else "up"  # a standby replicates the deletion
    backups, standbys = [], []
    for name, protection in protections.items():
        note = "+ WAL" if protection.log else ""
        backups.append(ui.Box(name, note, state="absent" if protection.copies_min == inf else "up", group=name))
        standbys.append(ui.Box(name, state=standby_state if protection.standby else "absent", group=name))
    return [
        ui.Zone(_("Backups"), backups, [ui.Link(direction="left")]),
        ui.Zone(_("Primaries"), [ui.Box(name, state="down", group=name) for name in protections], [ui.Link()]),
        ui.Zone(_("Standbys"), standbys),
    ]


def _incident_view(plan: Any, scenario: str) -> ui.View:
    protections = dict.fromkeys(stores.STORES, stores.Keeping()) | (keeping_in(plan) or {})
    is_deletion = scenario == "deletion"
    # Only the stores with durable data have objectives for a deletion.
    shown = {name: protections[name] for name, store in stores.STORES.items() if store.mistake_min or not is_deletion}
    requirements, lanes, misses = [], [], []
    for name, protection in shown.items():
        requirement, lane, message = _recovery(name, protection, is_deletion)
        requirements.append(requirement)
        lanes.append(lane)
        if not requirement.is_met:
            misses.append(message)
    summary = misses[0] if misses else _("Every store recovers within its objectives.")
    *groups, analytics = [_controls(name, protection) for name, protection in shown.items()]
    budget = limit(_("Monthly cost"), stores.cost_usd_month(protections), rules.BUDGET_USD, usd)
    # The last store, analytics, has an RTO that would dwarf the others, so the axis reaches it only once they're met.
    rtos_s = sorted(lane.target_s or 0 for lane in lanes)
    others_met = all(requirement.is_met for requirement in requirements[:-1])
    axis_s = rtos_s[-1] if others_met else rtos_s[-2]
    zones = _zones(shown, is_deletion)
    return ui.View(summary, [analytics, *groups], zones, requirements, lanes=lanes, budget=budget, end_s=1.2 * axis_s)


def _backup_lane(name: str, protection: stores.Keeping, is_met: bool) -> ui.Lane:
    if protection.copies_min == inf:
        return ui.Lane(name, [ui.Span(_("No backups"), 0, MONTH_S, "up" if is_met else "down")])
    spans = [event_on(FAILED_BACKUP_DAY, _("Failed job"))]
    if not is_met:
        gap_min = after_failed_backup(stores.STORES[name], protection).copies_min
        spans.append(harm_on(FAILED_BACKUP_DAY, _("Gap between backups"), gap_min * MINUTE_S))
    return ui.Lane(name, spans)


def _month_view(plan: Any) -> ui.View:
    protections = dict.fromkeys(stores.STORES, stores.Keeping()) | (keeping_in(plan) or {})
    results = {
        name: rules.worst_in_month(name, protection, store_requirements) for name, protection in protections.items()
    }
    waste = [rules.no_waste(name, protection) for name, protection in protections.items()]
    boxes, lanes = [], []
    for name, protection in protections.items():
        is_met = results[name].met
        jobs = _("Backups: {n}", n=rules.jobs_in_month(protection.copies_min))
        boxes.append(ui.Box(name, jobs, "up" if is_met else "degraded", group=name))
        lanes.append(_backup_lane(name, protection, is_met))
    requirements = [
        limit(_("Stores that miss an objective"), sum(not result.met for result in results.values())),
        limit(_("Stores with needless work"), sum(not result.met for result in waste)),
    ]
    misses = [verdict.text for verdict in [*results.values(), *waste] if not verdict.met]
    summary = misses[0] if misses else _("A backup job failed, and every store still met its objectives.")
    groups = [_controls(name, protection) for name, protection in protections.items()]
    zones = [ui.Zone(_("Ledger"), boxes[: len(LEDGER)]), ui.Zone(_("Other stores"), boxes[len(LEDGER) :])]
    budget = limit(_("Monthly cost"), stores.cost_usd_month(protections), rules.BUDGET_USD, usd)
    return ui.View(summary, groups, zones, requirements, lanes=lanes, budget=budget, end_s=MONTH_S)


def _view(plan: Any, scenario: str) -> ui.View:
    return _month_view(plan) if scenario == "month" else _incident_view(plan, scenario)


# The month comes first, so that a panel on any scenario offers it.
SCENARIOS = {"month": ORDINARY_MONTH, "server": N_("Server failure"), "deletion": N_("Accidental deletion")}
STORES = design("STORES", SCENARIOS, _view)
