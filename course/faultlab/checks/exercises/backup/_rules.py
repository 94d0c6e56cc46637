"""The rules that revision 2 added to the backup plan, shared by the checks and the workbench."""

from dataclasses import replace

from faultlab.checks.exercises.backup.plan_schema import public_name
from faultlab.i18n import _
from faultlab.models import backup_plan as model

BUDGET_USD_MONTH = 3_000
MISS_CREDIT_MAX = 0.5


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
    """A warning if one unreadable backup would lose the dataset. Missing restore tests are charged elsewhere."""
    outcome = model.suffer(replace(plan, practice_d={name: 1}), model.BANK[name], model.UNREADABLE)
    text = _("{name}: one unreadable base copy would leave nothing to restore.", name=public_name(name))
    return text if outcome.reason else ""
