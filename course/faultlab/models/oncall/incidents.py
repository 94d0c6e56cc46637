"""Kinds of incident. Each is a table in a TOML file, in the format that docs/incidents.md describes."""

import re
import tomllib
from collections.abc import Callable
from dataclasses import dataclass, fields
from functools import cache
from pathlib import Path
from typing import Any, TypeVar

from faultlab.models.oncall.actions import Action, parse_command
from faultlab.models.oncall.system import (
    DATABASE_CORES,
    DEPENDENCY_S,
    INSTANCES_PER_ZONE,
    PARTITIONS,
    PARTNERS,
    SERVICES,
    ZONES,
)
from faultlab.models.oncall.telemetry import SIGNALS, SPLITS
from faultlab.sim.error_text import error_text

FILE_BYTES_MAX = 100_000
EXPERT = "expert"
LEVELS = ("easy", "medium", "hard", EXPERT)
SETTINGS = ("retries", "timeout", "reads")
DEPLOYED = (*SERVICES, "workers")  # The components that have instances and versions.
AFTER_S = (-400, 1200)  # The range of `SecondFault.after_s`. The first fault comes at least 480 s into the run.

# For each effect: what it can target, and its largest size.
EFFECTS: dict[str, tuple[tuple[str, ...], float]] = {
    "errors": (tuple(SERVICES), 1),
    "slow": ((*SERVICES, *DATABASE_CORES, *DEPENDENCY_S), 100),
    "leak": (tuple(SERVICES), 100),
    "traffic": ((*SERVICES, *PARTNERS), 10),
    "packet-loss": (ZONES, 1),
    "eviction": (("cache",), 1),
    "lag": (("replica",), 1),
    "poison": (PARTITIONS, 1),
    "probes": (("gateway",), 1),
    "disk": (("primary",), 1),
    "instances": (DEPLOYED, 12),
    "drained": (ZONES, 1),
}

_URL = r"(https?://\S+)?"

Value = TypeVar("Value")


@dataclass(frozen=True)
class FaultKind:
    """A change to one input of the model. Pairs are the (low, high) range that a seed picks from."""

    effect: str
    targets: tuple[str, ...]
    size: tuple[float, float]
    ramp_s: tuple[float, float]
    lasts_s: tuple[float, float]
    fills_s: int  # How long a leak takes to fill the memory of a new process.
    log: str  # A line that's logged while the fault is active.


@dataclass(frozen=True)
class SecondFault(FaultKind):
    """Its targets pair up with the first fault's by position, unless there's only one."""

    after_s: tuple[float, float]


@dataclass(frozen=True)
class Incident(FaultKind):
    """One kind of incident, with its first fault. Dicts hold text by language."""

    name: str
    title: dict[str, str]
    cause: dict[str, str]
    remedy: dict[str, str]
    level: str
    change: str  # The kind of change that causes the first fault: "deploy", "config", or "" for none.
    changed: str  # The service that got the change, if it isn't the target.
    also: SecondFault | None
    settings: tuple[Action, ...]  # Applied before the drill starts, with probability `settings_chance`.
    settings_chance: float
    clue: str  # The graph that reveals the cause (see `clue_for`).
    chapter: str
    source: str
    url: str


@cache
def built_in() -> dict[str, Incident]:
    return load(Path(__file__).with_name("incidents.toml"))


def load(path: Path) -> dict[str, Incident]:
    """The incidents in a file, by name. Raises ValueError with the file, the incident, and the key that's wrong."""
    try:
        with path.open("rb") as file:
            content = file.read(FILE_BYTES_MAX + 1)
        if len(content) > FILE_BYTES_MAX:
            raise ValueError(error_text("the file is larger than {max} bytes", max=FILE_BYTES_MAX))
        # The "utf-8-sig" codec would make the site download the standard library.
        tables = tomllib.loads(content.decode().removeprefix("\ufeff"))
        if not tables:
            raise ValueError(error_text("the file has no incidents"))
        return {name: _parse_incident(name, table) for name, table in tables.items()}
    except OSError as error:
        raise ValueError(f"{path}: {error.strerror}") from None
    except UnicodeDecodeError:
        raise ValueError(f"{path}: " + error_text("save the file as UTF-8")) from None
    except (ValueError, RecursionError) as error:
        raise ValueError(f"{path}: {error}") from None


class _Table:
    """A TOML table whose keys are the fields of a dataclass. Its errors start with the key's full name."""

    def __init__(self, name: str, table: object, record: type[FaultKind]) -> None:
        if not isinstance(table, dict):
            raise ValueError(error_text("{key} must be inside a table, such as [my-incident]", key=name))
        self._name, self._table = name, table
        known = [field.name for field in fields(record) if field.name != "name"]
        for key in table:
            if key not in known:
                message = error_text("unknown key (choose from {known})", known=", ".join(known))
                raise ValueError(f"{name}.{key}: {message}")

    def read(self, key: str, parse: Callable[[Any], Value], default: object = None) -> Value:
        """Parse one key, which is required unless it has a default."""
        try:
            if default is None and key not in self._table:
                raise ValueError(error_text("this key is required"))
            return parse(self._table.get(key, default))
        except ValueError as error:
            raise ValueError(f"{self._name}.{key}: {error}") from None


def _parse_fault(table: _Table) -> FaultKind:
    effect = table.read("effect", lambda value: _one_of(value, tuple(EFFECTS)))
    allowed_targets, size_max = EFFECTS[effect]
    size_min = INSTANCES_PER_ZONE if effect == "instances" else 0
    return FaultKind(
        effect=effect,
        targets=table.read("targets", lambda value: tuple(_one_of(item, allowed_targets) for item in _as_list(value))),
        size=table.read("size", lambda value: _parse_range(value, size_max, lowest=size_min)),
        ramp_s=table.read("ramp_s", lambda value: _parse_range(value, 600), 0),
        lasts_s=table.read("lasts_s", lambda value: _parse_range(value, 86_400), 86_400),
        fills_s=table.read("fills_s", _parse_fill_time, 3000),
        log=table.read("log", _parse_text, ""),
    )


def _parse_second_fault(name: str, content: object, first: FaultKind) -> SecondFault:
    if not isinstance(content, dict):
        raise ValueError(f"{name}: " + error_text("expected a table, such as [{name}]", name=name))
    table = _Table(name, content, SecondFault)
    fault = _parse_fault(table)
    if len(fault.targets) not in (1, len(first.targets)):
        raise ValueError(f"{name}.targets: " + error_text("expected one target, or one for each of the first fault's"))
    after_s = table.read("after_s", lambda value: _parse_range(value, AFTER_S[1], lowest=AFTER_S[0]), 0)
    return SecondFault(**vars(fault), after_s=after_s)


def _parse_incident(name: str, content: Any) -> Incident:
    table = _Table(name, content, Incident)
    fault = _parse_fault(table)
    changed = table.read("changed", lambda value: _one_of(value, ("", *DEPLOYED)), "")
    return Incident(
        **vars(fault),
        name=name,
        title=table.read("title", _parse_translations),
        cause=table.read("cause", _parse_translations),
        remedy=table.read("remedy", _parse_translations, ""),
        level=table.read("level", lambda value: _one_of(value, ("", *LEVELS)), ""),
        change=table.read("change", lambda value: _parse_change(value, fault, changed), ""),
        changed=changed,
        also=_parse_second_fault(f"{name}.also", content["also"], fault) if "also" in content else None,
        settings=table.read("settings", _parse_settings, []),
        settings_chance=table.read("settings_chance", lambda value: _parse_range(value, 1)[0], 1),
        clue=table.read("clue", lambda value: _parse_clue(value, fault.targets)),
        chapter=table.read("chapter", lambda value: _parse_matching(value, r"[\w.-]*", "3.2-resilience"), ""),
        source=table.read("source", _parse_text, ""),
        url=table.read("url", lambda value: _parse_matching(value, _URL, "https://example.org/postmortem"), ""),
    )


def _parse_text(value: Any) -> str:
    if not isinstance(value, str):
        raise ValueError(error_text("expected text in quotes"))
    return value


def _parse_matching(value: Any, pattern: str, example: str) -> str:
    if not re.fullmatch(pattern, _parse_text(value)):
        raise ValueError(error_text("expected something like “{example}”", example=example))
    return str(value)


def _parse_translations(value: Any) -> dict[str, str]:
    if isinstance(value, dict) and value:
        return {language: _parse_text(text) for language, text in value.items()}
    return {"en": _parse_text(value)}


def _one_of(value: Any, allowed: tuple[str, ...]) -> str:
    if value not in allowed:
        known = ", ".join(filter(None, allowed))
        raise ValueError(error_text("{value} isn't allowed here (choose from {known})", value=repr(value), known=known))
    return str(value)


def _as_list(value: Any) -> list[Any]:
    """A single value counts as a list of one."""
    return value if isinstance(value, list) and value else [value]


def _parse_range(value: Any, highest: float, lowest: float = 0) -> tuple[float, float]:
    bounds = _as_list(value)
    are_numbers = all(type(bound) in (int, float) for bound in bounds)
    if len(bounds) > 2 or not are_numbers or not lowest <= bounds[0] <= bounds[-1] <= highest:
        message = error_text("expected a number or [lowest, highest], from {min} to {max}", min=lowest, max=highest)
        raise ValueError(message)
    return bounds[0], bounds[-1]


def _parse_fill_time(value: Any) -> int:
    if type(value) is not int or not 60 <= value <= 3000:
        raise ValueError(error_text("expected a whole number from {min} to {max}", min=60, max=3000))
    return value


def _parse_change(value: Any, fault: FaultKind, changed: str) -> str:
    # Only a service has versions. A leak is shared by all instances, so it can't come from a partly rolled-out deploy.
    hits_a_version = fault.effect in ("errors", "slow") and set(fault.targets) <= set(SERVICES)
    if hits_a_version or (changed and fault.effect != "leak"):
        return _one_of(value, ("", "config", "deploy"))
    return _one_of(value, ("", "config"))


def _parse_settings(value: Any) -> tuple[Action, ...]:
    if value == []:
        return ()
    actions = tuple(parse_command(_parse_text(item)) for item in _as_list(value))
    for action in actions:
        _one_of(action.verb, SETTINGS)
    return actions


def _parse_clue(value: Any, targets: tuple[str, ...]) -> str:
    for target in targets:
        component, signal, split = clue_for(_parse_text(value), target)
        _one_of(component, tuple(SIGNALS))
        _one_of(signal, SIGNALS[component])
        _one_of(split, ("", *SPLITS.get(component, ())))
    return str(value)


def clue_for(clue: str, target: str) -> tuple[str, str, str]:
    """The component, signal, and split of a clue such as "{target} errors by version"."""
    graph, _by, split = clue.replace("{target}", target).partition(" by ")
    component, _space, signal = graph.partition(" ")
    return component, signal, split
