"""A specification's hard cases find shared state and size limits, and charge each mistake once."""

from typing import ClassVar

import pytest

from faultlab.checks import judging
from faultlab.checks.judging import Spec, operation, register_spec, registry
from faultlab.checks.judging.specs.hard_cases import Beyond, HardCases, Isolation
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.checks.runtime.sharing import FORBID_SHARING

RULES = ("keeps", "counts", "isolated")
CORRECT = """
class Bag:
    def __init__(self, items):
        self.items = list(items)
    def add(self, item):
        self.items.append(list(item))
    def contents(self):
        return [list(item) for item in self.items]
    def count(self):
        return len(self.items)
"""


class BagSpec(Spec):
    topic = "bag"
    objects = ("Bag",)
    rules: ClassVar = {rule: rule for rule in RULES}
    examples: ClassVar = {
        "keeps": ["bag = Bag([])\nbag.add([1])\nbag.contents()"],
        "counts": ["bag = Bag([])\nbag.add([1])\nbag.count()"],
        "isolated": ["bag = Bag([])\nbag.count()"],
    }
    length, cases_per_seed = 8, 1
    _isolation = Isolation("isolated", directive=FORBID_SHARING)
    _hard_cases = (HardCases("backlog", per_batch=1),)
    _beyond = (Beyond("backlog", covered=299, largest=500),)

    @operation("bag = Bag({items})", items=[[], [[0]]])
    def new(self, result, items):
        self.items = list(items)

    @operation("bag.add({item})", item=[[1], [2, 3]])
    def add(self, result, item):
        self.items.append(item)

    @operation("bag.contents()")
    def contents(self, result):
        self.expect("keeps", result, self.items)

    @operation("bag.count()")
    def count(self, result):
        self.expect("counts", result, len(self.items))

    def backlog(self, rng, size=300):
        yield "bag = Bag([])"
        yield from ["bag.add([1])"] * size
        yield "bag.count()"


@pytest.fixture(autouse=True)
def bag_checks():
    register_spec(BagSpec)
    yield
    for rule in RULES:
        del registry.CHECKS[f"bag.{rule}"]


def failures(*replacements, preamble=""):
    code = preamble + CORRECT
    for old, new in zip(replacements[::2], replacements[1::2], strict=True):
        assert old in code
        code = code.replace(old, new)
    namespace = {"__name__": "__main__"}
    exec(compile(code, "<answer>", "exec"), namespace)
    subject = Subject(LocalChannel(namespace))
    verdicts = {
        rule: judging.judge(judging.find(f"bag.{rule}"), subject, [named("Bag")], hidden=True) for rule in RULES
    }
    return {rule: verdict for rule, verdict in verdicts.items() if not verdict}


def test_a_correct_answer_passes():
    assert failures() == {}


SHARING = {
    "changed an argument that belongs": ("append(list(item))", "append(list(item)); item.clear()"),
    "changed an argument that was passed to `Bag`": ("= list(items)", "= items"),
    "kept a reference": ("append(list(item))", "append(item)"),
    "returned a part": ("[list(item) for item in self.items]", "list(self.items)"),
}


@pytest.mark.parametrize("message", SHARING)
def test_sharing_data_with_the_caller_fails_only_its_own_rule(message):
    ((rule, verdict),) = failures(*SHARING[message]).items()
    assert rule == "isolated"
    assert message in verdict.message
    assert verdict.schedule[0] == FORBID_SHARING
    assert len(verdict.schedule) <= 4


@pytest.mark.parametrize(
    "replacements",
    [
        ("self.items = list(items)", "self.items = ITEMS; ITEMS.extend(items)"),
        ("self.items = list(items)", "Bag.items.extend(items)", "class Bag:", "class Bag:\n    items = []"),
        ("self, items):", "self, items, own=[]):", "= list(items)", "= own; own.extend(items)"),
        ("return len(self.items)", "return N", "self.items.append(", "global N; N += 1; self.items.append(",
         "self.items = list", "global N; N += len(items); self.items = list"),
    ],
    ids=["global", "class attribute", "default argument", "rebound global"],
)  # fmt: skip
def test_state_that_instances_share_fails_only_its_own_rule(replacements):
    ((rule, verdict),) = failures(*replacements, preamble="ITEMS, N = [], 0\n").items()
    assert rule == "isolated"
    assert "twin" in verdict.message
    assert "    twin: bag = Bag(" in verdict.snippet


def test_a_size_limit_is_found_and_shrunk_to_just_past_the_limit():
    ((rule, verdict),) = failures("len(self.items)", "min(100, len(self.items))").items()
    assert rule == "counts"
    assert verdict.schedule.count("bag.add([1])") == 101
    assert verdict.snippet == 'check("bag.counts", Bag, seed=0)'


def test_hard_cases_add_no_charge_while_an_example_fails():
    found = failures("len(self.items)", "len(self.items) * 2", *SHARING["kept a reference"])
    assert "counts" in found
    assert not any("kept a reference" in verdict.message for verdict in found.values())


def test_a_case_exceeds_a_limit_that_appears_in_the_code():
    assert list(failures("len(self.items)", "min(len(self.items), 400)")) == ["counts"]


def test_a_timeout_at_that_size_is_not_a_failure():
    assert not failures("return len(self.items)", "while len(self.items) > 400: pass\n        return len(self.items)")
