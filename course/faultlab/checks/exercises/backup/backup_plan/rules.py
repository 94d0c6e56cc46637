"""How a dataset fares in a disaster, and the basic rules for its backups, shared by the checks and the workbench.

`review.py` builds on these."""

from collections.abc import Container, Iterator
from dataclasses import replace
from typing import NamedTuple

from faultlab.checks.exercises.backup.backup_plan.labels import LABELS
from faultlab.checks.exercises.backup.backup_plan.targets import NEEDS, YEARS, needs_of, recovery_of
from faultlab.i18n import _
from faultlab.models import backup_plan as model

# An accidental deletion also destroys the part of the log that hasn't been archived yet.
DISASTERS = model.DISASTERS | {"mistake": replace(model.MISTAKE, _destroys_unarchived_log=True)}


class Rule(NamedTuple):
    label: str
    is_met: bool
    consequence: str  # what goes wrong if the rule isn't met


def outcome(plan: model.Plan, name: str, disaster: str) -> model.Outcome:
    return model.suffer(plan, model.BANK[name], DISASTERS[disaster], needs_of(name, disaster))


def transaction_rules(plan: model.Plan, disasters: Container[str]) -> Iterator[Rule]:
    """Yield the rules that the transactions must meet in these disasters, in addition to their RTO and RPO."""
    if "region" in disasters:
        remote = [copy for copy in plan.copies.get("transactions", ()) if copy.place == model.REGION]
        is_synchronous = any(copy.synchronous for copy in remote if copy.kind == model.STANDBY)
        consequence = _("Every payment now waits for a round trip to the second region, even on a good day.")
        yield Rule(_("Commits stay local"), not is_synchronous, consequence)

        kinds = {copy.kind for copy in remote}
        has_history = model.LOG in kinds and (model.FULL in kinds or model.CHANGES in kinds)
        consequence = _("A region outage takes the backup or the log with it, so you can no longer undo a mistake.")
        yield Rule(_("History survives"), has_history, consequence)
    if "damage" in disasters:
        consequence = _("After corruption, the runbook sends the team to a standby that has the same bad data.")
        yield Rule(_("Restore comes first"), plan.first.get("damage") != model.SWITCH, consequence)


def single_chain_warning(plan: model.Plan, name: str) -> str:
    """Return a warning if the dataset's long-term history is a single incremental chain, or else ""."""
    copies = plan.copies.get(name, ())
    archives = [copy for copy in copies if model.kept_years(model.Plan({name: (copy,)}), model.BANK[name]) >= YEARS]
    if len(archives) == 1 and archives[0].kind == model.CHANGES:
        return _("{name}: all seven years depend on the base copy of a single chain.", name=_(LABELS[name]))
    return ""


def expiry_warning(plan: model.Plan, name: str) -> str:
    """Return a warning if a recovery depends on a backup or log that expires between two restore tests, or else ""."""
    test_interval_d = plan.practice_d.get(name, 0)
    copies = plan.copies.get(name, ())
    unexpired = tuple(copy for copy in copies if copy.kind == model.STANDBY or copy.keep_d > test_interval_d)
    for disaster, needs in NEEDS[name].items():
        after_expiry = outcome(replace(plan, copies={name: unexpired}), name, disaster)
        if not recovery_of(after_expiry, needs).met and after_expiry != outcome(plan, name, disaster):
            return _("{name}: the last good backup can expire before the next restore test.", name=_(LABELS[name]))
    return ""


def recovery_violations(plan: model.Plan, name: str) -> list[str]:
    """Return a message for each rule about recovery, as opposed to retention, that a dataset breaks."""
    rules = transaction_rules(plan, DISASTERS) if name == "transactions" else ()
    broken = [rule.consequence for rule in rules if not rule.is_met]
    warning = expiry_warning(plan, name)
    return [*broken, warning] if warning else broken


def with_units(data: object, unit: str = "") -> object:
    """Add the likeliest unit to each bare duration outside "alerts", so that only the strict budget check fails."""
    if isinstance(data, dict):
        interval_unit = "min" if data.get("kind") == model.LOG else "h"
        units = {"interval": interval_unit, "retention": "d", "restore_tests": "d"}
        return {key: with_units(value, units.get(key, unit)) for key, value in data.items()}
    if isinstance(data, list):
        return [with_units(item) for item in data]
    if unit and str(data).replace(".", "").isdigit():
        return f"{data} {unit}"
    return data
