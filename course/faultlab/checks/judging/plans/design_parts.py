"""Controls and requirements that several plans share in the design workbench."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from faultlab.formatting import duration, percent_down
from faultlab.i18n import N_, number
from faultlab.quantities import duration_s
from faultlab.widgets.workbench.view import Option, Path, Requirement, View

ORDINARY_MONTH = N_("An ordinary month")


def durations(*texts: str) -> list[Option]:
    return [Option(text, duration(duration_s(text))) for text in texts]


def limit(label: str, actual: float, maximum: float = 0, show: Callable[[float], str] = number) -> Requirement:
    if not maximum:
        return Requirement(label, show(actual), "0", is_met=actual <= 0)
    return Requirement(label, show(actual), f"≤ {show(maximum)}", is_met=actual <= maximum, ratio=actual / maximum)


def rate(label: str, actual: float, minimum: float = 1) -> Requirement:
    target = f"≥ {percent_down(minimum)}" if minimum < 1 else percent_down(minimum)
    return Requirement(label, percent_down(actual), target, is_met=actual >= minimum)


def as_typed(view: View, plan: Any, renamed: Mapping[str, str]) -> View:
    """Point the controls at the keys that the plan uses, since it can't have both a key's old and new names."""

    def translate(part: Any, path: Path) -> Path:
        if not path or not part:
            return path
        if isinstance(path[0], int):
            return path[0], *translate(part[path[0]], path[1:])
        key = next((old_key for old_key in part if renamed.get(old_key) == path[0]), path[0])
        return key, *translate(part.get(key), path[1:])

    groups = [replace(g, choices=[replace(c, path=translate(plan, c.path)) for c in g.choices]) for g in view.groups]
    return replace(view, groups=groups)
