"""`CONSISTENCY` in the design workbench."""

from typing import Any

from faultlab.checks.exercises.bank.bank_plans import route_in
from faultlab.checks.exercises.bank.consistency.checks import NEEDS, _simulate, findings
from faultlab.checks.exercises.bank.workbench.common import design
from faultlab.formatting import percent_up
from faultlab.i18n import N_, _
from faultlab.widgets.workbench.view import Box, Choice, Group, Option, Requirement, View, Zone

ROUTES = {"primary": N_("Primary only"), "session": N_("Session replica"), "any": N_("Any node")}


def _view(plan: Any, scenario: str) -> View:
    boxes: dict[str, list[Box]] = {route: [] for route in ROUTES}
    requirements, causes = [], []
    for name, need in NEEDS.items():
        route = route_in(plan, name) or "any"
        guarantees_hold, primary_share = _simulate(need, route)
        problems = [text for is_met, text in findings(name, route) if not is_met]
        is_fresh = all(guarantees_hold)
        actual = _("{share} on the primary", share=percent_up(primary_share)) if is_fresh else _("Too stale")
        target = f"≤ {percent_up(need.primary_max)}" if is_fresh else _("Fresh enough")
        requirements.append(Requirement(name, actual, target, is_met=not problems))
        boxes[route].append(Box(name, state="degraded" if problems else "up"))
        causes += problems
    options = [Option(route, route) for route in ROUTES]
    group = Group(_("Read routing"), [Choice((name,), name, options) for name in NEEDS])
    summary = causes[0] if causes else _("Every read is fresh enough, and the primary has capacity to spare.")
    return View(summary, [group], [Zone(_(label), boxes[route]) for route, label in ROUTES.items()], requirements)


CONSISTENCY = design("CONSISTENCY", {"lag": N_("Replication lag")}, _view)
