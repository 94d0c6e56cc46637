"""The workbench changes a plan in the learner's own text, and nothing else."""

import pprint
import random

import pytest

from faultlab.widgets.workbench import source

CELL = """# План 🙂
PLAN = {
    "база": {'every': '1 h', "copies": 2},  # why
    "steps": [
        "fence",  # first
        "promote"
    ],
    "empty": [  # later
    ],
}
OTHER = 1
"""


def edited(text, path, value):
    return source.write(text, "PLAN", source.changed(source.read(text, "PLAN"), path, value))


@pytest.mark.parametrize(
    ("path", "value", "old", "new"),
    [
        (["база", "copies"], 3, '"copies": 2', '"copies": 3'),
        (["база", "copies"], None, ', "copies": 2', ""),
        (["база", "every"], None, "'every': '1 h', ", ""),
        (["база", "every"], "1 h", "", ""),
        (["база", "lock", "days"], 7, "2}", '2, "lock": {"days": 7}}'),
        (["steps", 2], "verify", '"promote"\n', '"promote",\n        "verify",\n'),
        (["steps", 1], None, '        "promote"\n', ""),
        (["steps", 0], None, '"fence",  #', "#"),
        (["empty", 0], True, "later\n    ]", "later\n    True]"),
    ],
)
def test_an_edit_touches_only_its_item(path, value, old, new):
    assert edited(CELL, path, value) == CELL.replace(old, new)


@pytest.mark.parametrize(
    "text",
    ["", "PLAN = dict(a=1)", "PLAN = {**BASE}", "PLAN = {}\nPLAN['a'] = 1", "PLAN = {}\ntune(PLAN)", "PLAN = {[]: 1}"],
)
def test_a_plan_that_code_builds_is_left_alone(text):
    with pytest.raises(source.ComputedPlan):
        source.read(text, "PLAN")


def test_the_last_assignment_is_the_plan():
    assert edited("PLAN = [1]\nPLAN = [2]\nprint(PLAN)", [0], 3) == "PLAN = [1]\nPLAN = [3]\nprint(PLAN)"


def test_a_syntax_error_names_its_line():
    with pytest.raises(ValueError, match=r"^Line 2 "):
        source.read("\nPLAN = {1 2}", "PLAN")


def test_an_edit_that_would_break_the_code_is_rejected():
    with pytest.raises(ValueError, match="Type it in the answer cell"):
        edited("PLAN = {'a': (1)}", ["b"], 2)


def random_value(rng, depth):
    if depth == 0 or rng.random() < 0.2:
        return rng.choice([0, 1, True, -2.5, "", "5 мин", 'a "#", \\', "🙂"])
    items = [random_value(rng, depth - 1) for _ in range(rng.randrange(4))]
    return items if rng.random() < 0.4 else dict(zip(rng.sample("abcя", 4), items, strict=False))


@pytest.mark.parametrize("seed", range(10))
def test_any_plan_can_be_rewritten_into_any_other(seed):
    rng = random.Random(seed)
    for _ in range(20):
        before, after = ({"a": random_value(rng, 3), "b": random_value(rng, 2)} for _ in range(2))
        layout = rng.choice([repr(before), pprint.pformat(before, width=60), source.literal(before, "")])
        text = source.write("# top\nPLAN = " + layout.replace("\n", "  # note\n") + "\nLAST = 1", "PLAN", after)
        names = {}
        exec(text, names)
        assert names["PLAN"] == after
        assert text.startswith("# top\n") and text.endswith("\nLAST = 1")
