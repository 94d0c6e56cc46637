"""Each example in exercise 3.6 shows the failure that its text describes, and each step can be finished alone."""

import re
from functools import cache

import pytest

from autograder.calibration.loading import mutants
from faultlab.authoring import build
from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from tests.answers import tasks


@cache
def cells():
    return build.in_language(build.read_source(build.ROOT / build.ASSIGNMENTS / "3.6-consistency.md"), "en").cells


def example(title):
    return next(cells()[i + 1].source for i, cell in enumerate(cells()) if title in cell.source.partition("\n")[0])


def failing(topic, code, step, revisions=None):
    """Which of the checks that this step lists fail on `code`."""
    text = "\n".join(cell.source for cell in cells() if cell.cell_type == "markdown")
    parts = [part for part in text.split("\n##") if part.startswith(f"# Step {step}.")]
    checks = re.findall(rf"`({topic}\.\w+)`", "".join(parts))
    assert checks
    names = {}
    exec(code, names)
    subject, objects = Subject(LocalChannel(names)), tasks()[topic].objects
    subject._revisions = revisions
    return [name for name in checks if not judging.judge(judging.find(name), subject, [*map(named, objects[name])])]


OUTPUTS = {
    "Stamp each edit": """(2, ['gate 4711', "don't ring"]) tuesday = (2, ["don't ring", 'thanks'])""",
    "Compare two stamps": "can_discard(ann, bob) = True can_discard(bob, ann) = False",
    "Pick a winner": "4711 tablet: gate 4711 skew_s = -3 phone: gate 9020 tablet: gate 4711 "
    "phone: gate 4711 tablet: gate 9020 phone: gate 9020 tablet: gate 4711",
    "Keep concurrent edits": """[({'A': 3}, "don't ring")]""",
    "Sync two replicas": """A: ["gate 4711, don't ring", "don't ring", 'gate 4711']""",
    "its own subtotal": "-> 13",
    "Star and unstar": "#2 -> tablet: [] #1 -> tablet: ['tea']",
    "A year of orders": "52, favorites = ['milk'] ShortcutSet: tags = 1, favorites = []",
    "Add and sync": "-> {'milk': 5} tablet: {'milk': 3} -> {'milk': 5}",
    "Remove an item": "-> {'milk': 1}",
    "Type a quantity": "-> {'milk': 2}",
}
STEPS = {"vector_clock": 2, "resolution": 4, "pn_counter": 0, "or_set": 2, "cart": 3}
GAP = re.compile(r"# Step (\d):.*?### BEGIN SOLUTION\n(?: {4,}[^#\s][^\n]*\n| +# [^\n]*\n)+", re.DOTALL)


def solved(topic, steps):
    reference = tasks()[topic].reference
    code = GAP.sub(lambda gap: gap[0] if int(gap[1]) <= steps else "raise NotImplementedError()\n", reference)
    # The OR-Set's second step adds a line to the first step's gap.
    return code.replace("self.remove(item)  #", "#") if steps < 2 else code


def test_each_example_shows_its_failure_without_any_answer(capsys):
    names = {}
    for title, ending in OUTPUTS.items():
        exec(example(title), names)
        assert " ".join(capsys.readouterr().out.split()).endswith(ending), title


@pytest.mark.parametrize(
    ("topic", "step", "old", "new"),
    [
        ("or_set", 1, "self._seen[self._replica] = number", "pass"),
        ("cart", 1, "max(mine[count], theirs[count])", "mine[count] + theirs[count]"),
        ("cart", 1, 'self._device)["added"]', '"shared")["added"]'),
    ],
)
def test_a_step_catches_the_mistake_that_it_warns_about(topic, step, old, new):
    assert failing(topic, solved(topic, step).replace(old, new), step)


@pytest.mark.parametrize(("topic", "step"), [(topic, i + 1) for topic, count in STEPS.items() for i in range(count)])
def test_a_step_turns_its_checks_green_while_later_gaps_are_blank(topic, step):
    assert failing(topic, solved(topic, step - 1), step)
    assert not failing(topic, solved(topic, step), step)


def test_the_finished_classes_converge_on_a_bad_network(capsys):
    exec("\n".join([*(tasks()[topic].reference for topic in STEPS), example("Run it on a bad network")]), {})
    expected = [["don't ring", "gate 4711"], -5, ["tea"], {"milk": 6}]
    assert re.findall("-> (.*)", capsys.readouterr().out) == [str(value) for value in expected for _device in range(3)]


def test_only_new_copies_get_the_example_of_a_double_removal():
    code = next(mutant.code for mutant in mutants(tasks()["cart"]) if mutant.name == "subtracts_twice")
    code = GAP.sub(lambda gap: gap[0] if int(gap[1]) <= 2 else "raise NotImplementedError()\n", code)
    assert failing("cart", code, 2, {"cart": 2}) == ["cart.removal"]
    assert failing("cart", code, 2, {}) == []
