"""Each example in exercise 3.6 shows the failure that its text describes, and each step can be finished alone."""

import re
from functools import cache
from itertools import pairwise

import pytest

from autograder.calibration.loading import mutants
from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from tests.answers import tasks


@cache
def cells():
    return build.in_language(build.read_source(build.ROOT / ASSIGNMENTS / "3.6-consistency.md"), "en").cells


def example(title):
    return next(cells()[i + 1].source for i, cell in enumerate(cells()) if title in cell.source.partition("\n")[0])


def failing(topic, code, step):
    """Which of the checks that this step lists fail on `code`."""
    text = "\n".join(cell.source for cell in cells() if cell.cell_type == "markdown")
    parts = [part for part in text.split("\n##") if part.startswith(f"# Step {step}.")]
    checks = re.findall(rf"`({topic}\.\w+)`", "".join(parts))
    assert checks
    names = {}
    exec(code, names)
    subject, objects = Subject(LocalChannel(names)), tasks()[topic].objects
    return [name for name in checks if not judging.judge(judging.find(name), subject, [*map(named, objects[name])])]


OUTPUTS = {
    "Stamp each edit": """#2 ['hi', "don't ring"] ✗""",
    "Compare two stamps": "can_discard(ann, bob) = True can_discard(bob, ann) = False",
    "Pick a winner": "✗ edit lost Bob corrects 4711 to 9020. His clock is 3 s slow. "
    "sync 1 phone: gate 9020 tablet: gate 4711 ✗ diverged sync 2 phone: gate 4711 tablet: gate 9020 ✗",
    "Keep concurrent edits": """["don't ring"] ✗""",
    "Sync two replicas": "bell, gate, joint ✗",
    "its own subtotal": "13 13 ✗",
    "Star and unstar": "[] ['tea'] ✗",
    "A year of orders": "[] [] ✗",
    "Add and sync": "{'milk': 5} {'milk': 5} ✗",
    "Remove an item": "{'milk': 1} ✗",
    "Type a quantity": "{'milk': 2} ✗",
    "Two people type": "{'milk': 12} ✗",
}
STEPS = {"vector_clock": 2, "resolution": 4, "pn_counter": 0, "or_set": 2, "cart": 3}
GAP = re.compile(r"# Step (\d):(?:.*\n +#)+?## BEGIN SOLUTION\n(?: {4,}[^#\s][^\n]*\n| +# [^\n]*\n)+")


def solved(topic, steps):
    reference = tasks()[topic].reference
    code = GAP.sub(lambda gap: gap[0] if int(gap[1]) <= steps else "raise NotImplementedError()\n", reference)
    # The OR-Set's second step adds a line to the first step's gap.
    return code.replace("self.remove(item)  #", "#") if steps < 2 else code


def test_each_example_shows_its_failure_without_any_answer(capsys):
    names = {}
    for title, failure in OUTPUTS.items():
        exec(example(title), names)
        assert failure in " ".join(capsys.readouterr().out.split()), title


@pytest.mark.parametrize(
    ("topic", "step", "old", "new"),
    [
        ("or_set", 1, "self._seen[self._replica] = number", "pass"),
        ("cart", 1, "max(mine[count], theirs[count])", "mine[count] + theirs[count]"),
        ("cart", 1, 'self._device)["added"]', '"shared")["added"]'),
        ("cart", 2, 'entry["removed"] = entry["added"]', 'entry["added"] = 0'),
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
    expected = (
        """note ["don't ring", 'gate 4711'], points -5 """
        "favorites ['tea'], cart {'milk': 5}, conflicts {'milk': [3, 5]}"
    )
    assert " ".join(capsys.readouterr().out.split()).count(expected) == 3


def test_the_finished_classes_survive_every_script(capsys):
    names = {}
    exec("\n".join([*map(example, OUTPUTS), *(tasks()[topic].reference for topic in STEPS)]), names)
    capsys.readouterr()
    for text, code in pairwise(cells()):
        if text.source.startswith("**Try yours.**"):
            exec(code.source, names)
    assert re.findall("before|concurrent|[✓✗]", capsys.readouterr().out) == ["before", "concurrent", *"✓" * 9]


def test_a_cart_needs_no_assignments_until_step_4():
    code = solved("cart", 3).replace('entry["sets"] += 1', "self.add(item, quantity)")
    assert [step for step in (1, 2, 3, 4) if failing("cart", code, step)] == [4]


def test_the_first_step_must_copy_its_stamps():
    code = solved("vector_clock", 1).replace("return self.vector()", "return self._entries")
    assert failing("vector_clock", code, 1) == ["vector_clock.tick"]


def test_the_removal_step_has_an_example_of_a_double_removal():
    code = next(mutant.code for mutant in mutants(tasks()["cart"]) if mutant.name == "subtracts_twice")
    code = GAP.sub(lambda gap: gap[0] if int(gap[1]) <= 2 else "raise NotImplementedError()\n", code)
    assert failing("cart", code, 2) == ["cart.removal"]


def test_the_removal_check_catches_an_old_quantity_that_comes_back():
    code = solved("cart", 4).replace('theirs["sets"] > mine["sets"]', 'theirs["wanted"] > mine["wanted"]')
    assert failing("cart", code, 2) == ["cart.removal"]


def marks(capsys, helper, solution):
    """The marks that a practice cell prints for its starter, and then for `solution`."""
    names = {}
    exec(tasks()["cart"].reference, names)
    for cell in cells():
        if cell.cell_type == "code" and (helper in cell.source or "def has_cart" in cell.source):
            exec(cell.source, names)
    starter = capsys.readouterr().out
    names[helper](solution)
    return ["".join(re.findall("[✓✗]", out)) for out in (starter, capsys.readouterr().out)]


def test_the_dialog_must_offer_totals(capsys):
    def dialog(cart, item):
        if typed := cart.conflicts().get(item):
            return "How many?", [quantity + cart.items()[item] - max(typed) for quantity in typed]
        return None

    assert marks(capsys, "try_dialog", dialog) == ["✓✓✗", "✓✓✓"]


@pytest.mark.parametrize("answer", [[3, 5], "How many?", ("", [3, 5]), 3])
def test_a_malformed_dialog_gets_one_line(answer, capsys):
    assert marks(capsys, "try_dialog", lambda cart, item: answer)[1] == "✗"


def test_a_growth_test_catches_the_quadratic_merge(capsys):
    # Counting comparisons stands in for timing, which would be flaky on a busy machine.
    class Name(str):
        comparisons = 0
        __hash__ = str.__hash__

        def __eq__(self, other):
            Name.comparisons += 1
            return super().__eq__(other)

    def work(kind, size):
        source = kind("phone")
        for i in range(size):
            source.add(Name(i))
        Name.comparisons = 0
        kind("tablet").merge(source.state())
        return size + Name.comparisons

    def assert_scales(kind):
        assert work(kind, 200) < 30 * work(kind, 20)

    assert marks(capsys, "try_performance_test", assert_scales) == ["✓✗", "✓✓"]
