"""Lists a plan's settings, and the values to try for each."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import pairwise

from faultlab.checks._designs import design_of
from faultlab.checks.judging.quantities import duration_s
from faultlab.widgets._workbench.source import value_at
from faultlab.widgets._workbench.view import Choice, Path

COUNTS = [0, 1, 2, 3, 4, 5, 7, *(step * 10**power for power in range(4) for step in (10, 15, 20, 30, 50, 70)), 10**6]
FRACTIONS = [0.0, 0.01, 0.02, 0.03, 0.05, 0.07, 0.1, 0.15, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 1.0]
DURATIONS = [
    f"{amount} {unit}"
    for unit, amounts in {
        "ms": (1, 10, 20, 50, 70, 100, 150, 200, 300, 500, 700),
        "s": (1, 2, 3, 5, 10, 15, 20, 30, 45),
        "min": (1, 2, 3, 5, 10, 15, 20, 30, 45),
        "h": (1, 2, 3, 4, 6, 8, 12, 18),
        "day": (1,),
        "days": (2, 3, 5, 7, 14, 21, 30, 45, 60, 90, 180, 365),
        "years": (2, 5, 7, 10, 20, 50),
    }.items()
    for amount in amounts
]
OMITTED = "omitted"
FREE_TEXT = ("name", "owner")  # keys whose options are only suggestions
NAMING_KEYS = ("name", "step", "kind")  # these tell the entries of a list apart


@dataclass(frozen=True)
class Setting:
    """The values to try at `path`, by label. `scale` has the numeric ones in ascending order. None removes the item."""

    name: str
    path: Path
    current: str
    scale: dict[str, object]
    others: dict[str, object]

    @property
    def values(self) -> dict[str, object]:
        return self.scale | self.others


def settings_of(variable: str, plan: object) -> list[Setting]:
    """Return everything that the plan contains, followed by the keys that only the workbench offers."""
    design = design_of(variable)
    views = [design.view(plan, scenario) for scenario in design.scenarios]
    choices: dict[Path, list[Choice]] = {}
    for choice in (choice for view in views for group in view.groups for choice in group.choices):
        choices.setdefault(choice.path, []).append(choice)
    paths = dict.fromkeys([*paths_in(plan), *choices])
    return [setting_at(variable, plan, path, choices.get(path, [])) for path in paths]


def is_flat_list(value: object) -> bool:
    return isinstance(value, list) and not any(isinstance(item, dict | list) for item in value)


def paths_in(value: object, path: Path = ()) -> Iterator[Path]:
    if path or is_flat_list(value):
        yield path
    if isinstance(value, dict):
        for key, item in value.items():
            yield from paths_in(item, (*path, key))
    elif isinstance(value, list) and not is_flat_list(value):
        for index, item in enumerate(value):
            yield from paths_in(item, (*path, index))


def name_of(variable: str, plan: object, path: Path) -> str:
    """Return a name such as "DR_PLAN.runbook.3-fence.after"."""
    parts = [variable]
    for length, key in enumerate(path, 1):
        entry = value_at(plan, path[:length])
        labels = [entry[name] for name in NAMING_KEYS if name in entry] if isinstance(entry, dict) else []
        parts.append(f"{key}-{labels[0]}" if isinstance(key, int) and labels else str(key))
    return ".".join(parts)


def setting_at(variable: str, plan: object, path: Path, choices: Sequence[Choice]) -> Setting:
    name = name_of(variable, plan, path)
    current = value_at(plan, path)
    options = [option.value for choice in choices for option in choice.options if option.value is not None]
    kinds = {choice.kind for choice in choices}
    omitted = {OMITTED: None} if path else {}
    if is_flat_list(current) or "many" in kinds:
        edits = list_edits(current or [], options, is_ordered="order" in kinds)
        return Setting(name, path, "as is", {}, {"as is": current} | edits | (omitted if current is not None else {}))
    if isinstance(current, dict | list):
        return Setting(name, path, "as is", {}, {"as is": current, **omitted})

    if path[-1] in FREE_TEXT:
        options = []
    default = next((choice.default for choice in choices if choice.default is not None), None)
    if default in options:  # omitting the key is the same as choosing its default
        omitted = {}
        current = default if current is None else current
    known = options if current is None else [current, *options]
    if isinstance(current, bool):
        known.append(not current)
    scale = scale_for(known, current)
    others = {str(value): value for value in known if magnitude(value) is None}
    return Setting(name, path, OMITTED if current is None else str(current), scale, others | omitted)


def list_edits(items: list[object], options: Sequence[object], *, is_ordered: bool) -> dict[str, object]:
    edits: dict[str, object] = {f"without {item}": [other for other in items if other != item] for item in items}
    edits |= {f"with {option}": [*items, option] for option in options if option not in items}
    if is_ordered:
        for index, (first, second) in enumerate(pairwise(items)):
            edits[f"{second} before {first}"] = [*items[:index], second, first, *items[index + 2 :]]
    return edits


def magnitude(value: object) -> float | None:
    """Return the size of a number, a duration, a percentage, or a dollar amount, and None for anything else."""
    if isinstance(value, bool):
        return None
    if isinstance(value, int | float):
        return value
    if amount := re.fullmatch(r"\$(\d+)|(\d+)%", str(value)):
        return int(amount[1] or amount[2])
    with suppress(ValueError):
        return duration_s(value)
    return None


def scale_for(known: Sequence[object], current: object) -> dict[str, object]:
    """Return a fixed scale in the unit of the known values. It goes far past what the workbench offers."""
    numeric = [value for value in known if magnitude(value) is not None]
    if not numeric:
        return {}
    example = numeric[0]
    steps: Sequence[object] = DURATIONS
    if isinstance(example, float) and example <= 1:
        steps = FRACTIONS
    elif isinstance(example, int | float):
        steps = COUNTS
    elif str(example).startswith("$"):
        steps = [f"${count}" for count in COUNTS]
    elif str(example).endswith("%"):
        steps = [f"{percent}%" for percent in range(0, 101, 10)]
    by_size = {size: value for value in [*steps, current] if (size := magnitude(value)) is not None}
    return {str(by_size[size]): by_size[size] for size in sorted(by_size)}
