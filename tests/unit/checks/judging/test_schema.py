"""The plan schema: its messages, and seeded properties over random schemas and corrupted plans."""

from __future__ import annotations

import copy
import math
import random
from types import SimpleNamespace

import pytest

from faultlab.checks.judging import schema as s
from faultlab.i18n import speaking

POOL = s.record(
    {
        "size": s.integer(1, 64),
        "timeout": s.optional(s.duration(positive=True), 1.0),
        "mode": s.optional(s.choice({"reject": 0, "queue": 1}, renamed={"refuse": "reject"})),
        "shared": s.optional(s.boolean, False),
    },
    renamed={"threads": "size"},
)
PLAN = s.record({"pools": s.optional(s.list_of(POOL), []), "load": s.optional(s.map_of(s.percentage, ["eu"]), {})})


def test_defaults_and_old_names() -> None:
    assert PLAN({}, "PLAN") == {"pools": (), "load": {}}
    parsed = POOL({"threads": 2, "mode": " Refuse", "shared": None}, "POOL")
    assert parsed == {"size": 2, "timeout": 1.0, "mode": 0, "shared": False}


@pytest.mark.parametrize(
    ("pool", "message"),
    [
        ({"size": 0}, '["size"] is 0. Expected an integer from 1 to 64.'),
        ({"threads": True}, '["threads"] is True. Expected an integer from 1 to 64.'),
        ({}, ' is missing the key "size".'),
        ({"sise": 1}, ' has an unknown key "sise". Valid keys: "size", "timeout", "mode", "shared". '
                      'Did you mean "size"?'),
        ({"size": 1, "threads": 1}, ' has both "threads" and "size", which mean the same thing. Remove "threads".'),
        ({"size": 1, "mode": "queu"}, '["mode"] is "queu". Expected one of "reject", "queue". Did you mean "queue"?'),
        ({"size": 1, "mode": None}, '["mode"] is None. Expected one of "reject", "queue".'),
        ({"size": 1, "timeout": "0 s"}, '["timeout"] is "0 s". Expected a duration greater than zero.'),
        ([1], ' is [1]. Expected a dict with the keys "size", "timeout", "mode", "shared".'),
    ],
)  # fmt: skip
def test_an_error_gives_the_path_the_value_and_what_is_allowed(pool, message) -> None:
    with pytest.raises(s.ValidationError) as error:
        PLAN({"pools": [pool]}, "PLAN")
    assert str(error.value) == 'PLAN["pools"][0]' + message


def test_an_isolated_error_leaves_the_other_entries_alone() -> None:
    parsed = s.map_of(s.isolated(s.integer()))({"a": "one", "b": 2}, "PLAN")
    assert isinstance(parsed["a"], s.ValidationError)
    assert parsed["b"] == 2


def test_lenient_parsing_corrects_typos_and_skips_invalid_optional_values() -> None:
    plan = {"pool": [{"size": 2, "mode": "queu", "timeout": 5, "color": "red"}]}
    notes = []
    t = SimpleNamespace(objects=[plan], value=lambda given: given, note=notes.append)
    parsed = s.parse_plan(t, lambda data: PLAN(data, "PLAN"), lenient=True)
    assert parsed["pools"] == ({"size": 2, "timeout": 1.0, "mode": 1, "shared": False},)
    assert notes[0].startswith('Warning: PLAN has an unknown key "pool".')
    with pytest.raises(s.ValidationError):
        PLAN(plan, "PLAN")


LEAVES = [
    (s.integer(1, 9), 9, 9),
    (s.number(0), 2, 2.0),
    (s.duration(60), "1,5 мин", 90.0),
    (s.percentage, "25%", 0.25),
    (s.boolean, True, True),
    (s.string, "text", "text"),
    (s.choice(["dns", "proxy"], renamed={"address": "dns"}), "Address", "dns"),
]
JUNK = [None, ..., True, -1, 0, 10**400, 10**5000, math.nan, math.inf, "", "a\nb", "x" * 999, "9" * 59, "1e5 s", b"x",
        [], [[]], [None], {1: 2}, {(): {}}, {"a\n": 1}, {1}, 1j]  # fmt: skip


def random_schema(rng, depth=3):
    """A parser, a valid value, and the expected result."""
    shape = rng.choice(["record", "record", "list", "map", "leaf"]) if depth else "leaf"
    if shape == "leaf":
        return rng.choice(LEAVES)
    if shape != "record":
        item, value, result = random_schema(rng, depth - 1)
        if shape == "list":
            return s.list_of(item), [value, copy.deepcopy(value)], (result, result)
        return s.map_of(item), {"eu": value}, {"eu": result}
    fields, value, result = {}, {}, {}
    for key in rng.sample(["alpha", "bravo", "delta"], rng.randint(1, 3)):
        item, given, result[key] = random_schema(rng, depth - 1)
        fields[key] = rng.choice([item, s.optional(item, "default")])
        if fields[key] is item or rng.random() < 0.7:
            value[rng.choice([key, f"old_{key}"])] = given
        else:
            result[key] = "default"
    return s.record(fields, renamed={f"old_{key}": key for key in fields}), value, result


def corrupted(rng, value, path):
    """A copy of `value` with junk in one place, and that place's path."""
    if not value or not isinstance(value, dict | list) or rng.random() < 0.2:
        return rng.choice(JUNK), path
    key = rng.choice(list(value) if isinstance(value, dict) else range(len(value)))
    changed = copy.copy(value)
    changed[key], path = corrupted(rng, value[key], s.at(path, key))
    return changed, path


@pytest.mark.parametrize("language", ["en", "ru"])
def test_valid_plans_parse_and_junk_gets_one_line_that_locates_it(language) -> None:
    rejected = 0
    with speaking(language):
        for seed in range(500):
            rng = random.Random(seed)
            parse, value, result = random_schema(rng)
            before = copy.deepcopy(value)
            assert parse(value, "PLAN") == result, seed
            assert value == before, seed
            junk, path = corrupted(rng, value, "PLAN")
            error = s.isolated(parse)(junk, "PLAN")
            if isinstance(error, s.ValidationError):
                rejected += 1
                assert path in str(error), seed
                assert len(str(error).splitlines()) == 1, seed
                assert len(str(error)) < 300, seed
    assert rejected > 350
