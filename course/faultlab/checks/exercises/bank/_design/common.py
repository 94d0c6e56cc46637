"""Controls and results that the bank's plans share, and support for notebooks from earlier releases."""

from collections.abc import Callable, Mapping
from copy import deepcopy
from dataclasses import replace
from math import ceil
from typing import Any

from faultlab.checks.exercises.bank._inherited import PLANS
from faultlab.checks.exercises.bank.bank_plans import _OLD_KEYS
from faultlab.checks.exercises.bank.requirements import percent_down
from faultlab.checks.judging.quantities import spoken
from faultlab.checks.judging.schema import duration
from faultlab.i18n import _, number
from faultlab.widgets._workbench.view import Action, Choice, Design, Group, Option, Path, Requirement, View


def usd(amount: float) -> str:
    return f"${number(ceil(amount))}"


def switch(path: Path, label: str, note: str = "") -> Choice:
    return Choice(path, label, [Option(False, _("No")), Option(True, _("Yes"), note)], default=False)


def durations(*typed: str) -> list[Option]:
    return [Option(text, spoken(duration()(text, ""))) for text in typed]


def limit(label: str, actual: float, most: float = 0, show: Callable[[float], str] = number) -> Requirement:
    target = f"≤ {show(most)}" if most else "0"
    return Requirement(label, show(actual), target, actual <= most, actual / most if most else None)


def rate(label: str, actual: float, least: float = 1) -> Requirement:
    return Requirement(label, percent_down(actual), "≥ " * (least < 1) + percent_down(least), actual >= least)


def holds(label: str, is_met: bool) -> Requirement:
    return Requirement(label, _("Yes") if is_met else _("No"), _("Yes"), is_met)


def design(name: str, scenarios: Mapping[str, str], draw: Callable[[Any, str], View]) -> Design:
    def view(plan: Any, scenario: str) -> View:
        # A blank store is simply unprotected. Elsewhere, setting one key of a blank part would make it invalid.
        filled = plan if name == "STORES" else _filled(plan, PLANS[name])
        drawn = draw(filled, scenario)
        if filled != plan:
            fill = Action((), _("Fill in the inherited settings"), filled)
            return replace(drawn, groups=[Group(_("Part of this plan is blank"), [], actions=[fill])])
        groups = [
            replace(group, choices=[replace(one, path=_as_typed(plan, one.path)) for one in group.choices])
            for group in drawn.groups
        ]
        return replace(drawn, groups=groups)

    return Design(scenarios, view)


def _filled(plan: Any, inherited: Any) -> Any:
    if plan in ({}, [], "", None):
        return deepcopy(inherited)
    if not (isinstance(plan, dict) and isinstance(inherited, dict)):
        return plan
    missing = {key: deepcopy(part) for key, part in inherited.items() if isinstance(part, dict)}
    return missing | {key: _filled(part, inherited.get(_OLD_KEYS.get(key, key), part)) for key, part in plan.items()}


def _as_typed(plan: Any, path: Path) -> Path:
    """Follow the plan's own spelling, because it can't have both the old and the new name of a key."""
    if not path or not isinstance(plan, dict):
        return path
    key = next((key for key in plan if _OLD_KEYS.get(key) == path[0]), path[0])
    return key, *_as_typed(plan.get(key), path[1:])
