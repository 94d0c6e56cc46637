"""The rules that revision 2 added to the backup plan, shared by the checks and the workbench."""

from dataclasses import replace

from faultlab.checks.exercises.backup._targets import NEEDS, YEARS, needs_of, recovery_of
from faultlab.checks.exercises.backup.plan_schema import public_name
from faultlab.i18n import _
from faultlab.models import backup_plan as model

BUDGET_USD_MONTH = 3_000
MISS_CREDIT_MAX = 0.5
DISASTERS = model.DISASTERS | {"mistake": replace(model.MISTAKE, _destroys_unarchived_log=True)}


def outcome(plan: model.Plan, name: str, disaster: str) -> model.Outcome:
    return model.suffer(plan, model.BANK[name], DISASTERS[disaster], needs_of(name, disaster))


def transaction_rules(plan: model.Plan) -> list[tuple[str, str, bool, str]]:
    """Each rule's disaster, its label, whether it's met, and what happens if it isn't."""
    remote = [copy for copy in plan.copies.get("transactions", ()) if copy.place == model.REGION]
    kinds = {copy.kind for copy in remote}
    return [
        ("region", _("Commits stay local"), not any(c.synchronous for c in remote if c.kind == model.STANDBY),
         _("Every payment now waits for a round trip to the second region, even on a good day.")),
        ("region", _("History survives"), model.LOG in kinds and bool(kinds & {model.FULL, model.CHANGES}),
         _("A region outage takes the backup or the log with it, so you can no longer undo a mistake.")),
        ("damage", _("Restore comes first"), plan.first.get("damage") != model.SWITCH,
         _("After corruption, the runbook sends the team to a standby that has the same bad data.")),
    ]  # fmt: skip


def missing_fallback(plan: model.Plan, name: str) -> str:
    """A warning if one unreadable base copy would lose the dataset's long-term history."""
    archives = [copy for copy in plan.copies.get(name, ())
                if model.kept_years(model.Plan({name: (copy,)}), model.BANK[name]) >= YEARS]  # fmt: skip
    text = _("{name}: all seven years depend on the base copy of a single chain.", name=public_name(name))
    return text if [copy.kind for copy in archives] == [model.CHANGES] else ""


def late_test(plan: model.Plan, name: str) -> str:
    """A warning if a recovery depends on a backup or log that expires between two restore tests."""
    test_d = plan.practice_d.get(name, 0)
    lasting = [copy for copy in plan.copies.get(name, ()) if copy.kind == model.STANDBY or copy.keep_d > test_d]
    for disaster, needs in NEEDS[name].items():
        without = outcome(replace(plan, copies={name: tuple(lasting)}), name, disaster)
        if not recovery_of(without, needs).met and without != outcome(plan, name, disaster):
            return _("{name}: the last good backup can expire before the next restore test.", name=public_name(name))
    return ""


def violations(plan: model.Plan, name: str) -> list[str]:
    rules = transaction_rules(plan) if name == "transactions" else []
    broken = [why for _disaster, _label, is_met, why in rules if not is_met]
    return [why for why in (*broken, late_test(plan, name), missing_fallback(plan, name)) if why]


def with_units(data: object, unit: str = "") -> object:
    """Give each bare number its likeliest unit, so that a missing unit fails only the strict check."""
    if isinstance(data, dict):
        units = {"interval": "min" if data.get("kind") == model.LOG else "h", "retention": "d", "restore_tests": "d"}
        return {key: with_units(value, units.get(key, unit)) for key, value in data.items()}
    if isinstance(data, list):
        return [with_units(item) for item in data]
    return f"{data} {unit}" if unit and str(data).replace(".", "").isdigit() else data
