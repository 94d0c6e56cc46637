"""The schema of `BACKUP_PLAN` (exercise 3.3, task 3)."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import product
from typing import Any

from faultlab import formatting
from faultlab.checks.judging import schema
from faultlab.checks.judging.schema import Parser, ValidationError, optional
from faultlab.i18n import N_, _
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import BANK, KINDS, LOG, PLACES, PLANNED, STANDBY, WAYS, Component, Copy, Plan
from faultlab.models.prices import CLASSES, STANDARD
from faultlab.quantities import DAY_S, HOUR_S

# The model's name for a key or choice -> the name in the exercise. Earlier releases used the model's names in plans, so
# the parser accepts both. Locations have their own table because "zone" and "region" also name disasters.
NAMES = {
    "copies": "backups", "first": "first_action", "practice": "restore_tests", "alarm": "alerts",
    "place": "location", "every": "interval", "keep": "retention", "store": "storage_class", "locked": "immutable",
    "changes": "incremental", "switch": "failover", "journal": "audit_log",
    "mistake": "deletion", "damage": "corruption", "ransom": "ransomware",
}  # fmt: skip
LOCATIONS = {"here": "same_zone", "zone": "other_zone", "region": "other_region"}


@dataclass(frozen=True)
class ParsedPlan:
    plan: Plan  # for the valid datasets
    errors: Mapping[str, ValidationError]  # for the others


def public_name(name: str) -> str:
    return NAMES.get(name, name)


def _record(fields: Mapping[str, Any]) -> Parser[dict[str, Any]]:
    """Return a record parser that accepts either name for each key. `fields` and its result use the model's names."""
    parse = schema.record({public_name(key): field for key, field in fields.items()}, renamed=NAMES)
    model_names = {public_name(key): key for key in fields}
    return lambda value, path: {model_names[key]: item for key, item in parse(value, path).items()}


def _choice(options: Iterable[str], names: Mapping[str, str] = NAMES) -> Parser[str]:
    return schema.choice({names.get(option, option): option for option in options}, renamed=names)


BACKUP_FIELDS = {
    "kind": _choice(KINDS),
    "place": _choice(PLACES, LOCATIONS),
    "every": schema.duration(positive=True),
    "keep": schema.duration(),
    "store": optional(schema.choice(CLASSES), STANDARD),
    "locked": optional(schema.boolean, False),
    "synchronous": optional(schema.boolean, False),
}
UNUSED_BY_STANDBYS = dict.fromkeys(("every", "keep", "store"), optional(schema.anything))


def parse_copy(value: Any, path: str) -> Copy:
    is_standby = isinstance(value, dict) and schema.intended(value.get("kind"), KINDS) == STANDBY
    fields = (BACKUP_FIELDS | UNUSED_BY_STANDBYS) if is_standby else BACKUP_FIELDS
    entry = _record(fields)(value, path)
    if entry["kind"] == STANDBY:
        return Copy(STANDBY, entry["place"], synchronous=entry["synchronous"])
    every_h, keep_d = entry["every"] / HOUR_S, entry["keep"] / DAY_S
    return Copy(entry["kind"], entry["place"], every_h, keep_d, store=entry["store"], locked=entry["locked"])


def describe_overlap(dataset: Component, copy: Copy, path: str) -> str:
    message = N_("{path}: this backup takes {takes}, so it can't run every {every}.")
    takes = formatting.duration(copy.takes_h(dataset) * HOUR_S)
    return _(message, path=path, takes=takes, every=formatting.duration(copy.every_h * HOUR_S))


def _backup(dataset: Component, value: Any, path: str) -> Copy:
    copy = parse_copy(value, path)
    if copy.kind == STANDBY and dataset.files:
        raise ValidationError(_("{path}: an object store can't have a standby. Use a backup instead.", path=path))
    if copy.kind not in (STANDBY, LOG) and copy.takes_h(dataset) > copy.every_h:
        raise ValidationError(describe_overlap(dataset, copy, path))
    return copy


def _restore_test(dataset: Component) -> Parser[float]:
    """Return a parser for the interval between restore tests, which can't be shorter than one restore."""
    restore_h = model.OPEN_H if dataset.files else dataset.size_gb / model.LOAD_GB_H
    return schema.duration(restore_h * HOUR_S)


def _by_dataset(parsers: Mapping[str, Parser[Any]]) -> Any:
    return optional(_record({name: optional(parse) for name, parse in parsers.items()}), {})


PLAN = _record(
    {
        "copies": _by_dataset({name: schema.isolated(schema.list_of(partial(_backup, BANK[name]))) for name in BANK}),
        "first": optional(_record(dict.fromkeys(PLANNED, optional(_choice(WAYS)))), {}),
        "practice": _by_dataset({name: schema.isolated(_restore_test(BANK[name])) for name in BANK}),
        "alarm": _by_dataset(dict.fromkeys(BANK, schema.duration())),
    }
)


def parse(data: Any, names: Sequence[str] = tuple(BANK)) -> ParsedPlan | None:
    """Parse the plan for the datasets in `names`. Returns None if they have no backups yet."""
    sections = PLAN(data, "BACKUP_PLAN")
    copies, tests, alerts = sections["copies"], sections["practice"], sections["alarm"]
    if not any(copies.get(name) for name in names):
        return None
    errors = {}
    for name, section in product(names, (tests, copies)):  # an error in the backups replaces one in the tests
        if isinstance(section.get(name), ValidationError):
            errors[name] = section[name]
    valid = [name for name in names if name not in errors]
    plan = Plan(
        copies={name: copies.get(name, ()) for name in valid},
        first=sections["first"],
        practice_d={name: tests[name] / DAY_S for name in valid if name in tests},
        alarm_h={name: alerts[name] / HOUR_S for name in valid if name in alerts},
    )
    return ParsedPlan(plan, errors)


def plan_in(data: Any, names: Sequence[str] = tuple(BANK)) -> Plan | None:
    """Like `parse`, but an invalid dataset raises `ValidationError`."""
    parsed = parse(data, names)
    if parsed and parsed.errors:
        raise next(iter(parsed.errors.values()))
    return parsed.plan if parsed else None


def with_units(data: object, unit: str = "") -> object:
    """Add the likeliest unit to each bare duration outside "alerts", so that only the strict budget check fails."""
    if isinstance(data, dict):
        interval_unit = "min" if data.get("kind") == LOG else "h"
        units = {"interval": interval_unit, "retention": "d", "restore_tests": "d"}
        return {key: with_units(value, units.get(key, unit)) for key, value in data.items()}
    if isinstance(data, list):
        return [with_units(item) for item in data]
    if unit and str(data).replace(".", "").isdigit():
        return f"{data} {unit}"
    return data
