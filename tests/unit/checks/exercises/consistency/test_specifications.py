"""The specifications of exercise 3.6. The mutation tests cover which mistakes they catch."""

import random
import threading
from collections import Counter, defaultdict, deque, namedtuple
from dataclasses import dataclass, field
from enum import Enum
from functools import cache
from types import SimpleNamespace

import pytest

from autograder.calibration.harness import submission
from autograder.calibration.loading import Candidate, tasks
from faultlab.checks import judging
from faultlab.checks.exercises.consistency.cart import carts
from faultlab.checks.exercises.consistency.cart import checks as cart
from faultlab.checks.exercises.consistency.or_set import checks as or_set
from faultlab.checks.exercises.consistency.pn_counter import checks as pn_counter
from faultlab.checks.exercises.consistency.resolution import checks as resolution
from faultlab.checks.exercises.consistency.vector_clock import checks as vector_clock
from faultlab.checks.judging.results.card import NOT_HERE
from faultlab.checks.judging.specs import replicas
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.checks.runtime.transfer import scalars, transmit
from faultlab.workspace.material import ROOT
from tests.replicated import verdict_on, with_schedule

REPLICATED = [resolution.Register, pn_counter.PNCounter, or_set.ORSet, cart.Cart]
SPECS = [*REPLICATED, vector_clock.Clock, vector_clock.Comparison, resolution.LastWriter, resolution.MergeCounter]


@cache
def reference(topic, name):
    task = next(task for task in tasks(ROOT) if task.title == f"3.6-consistency/{topic}")
    return submission(Candidate("reference", task.reference))[name]


def failures(spec, answer, **options):
    subject = Subject(LocalChannel({"Answer": answer}))
    checks = {rule: judging.find(f"{spec.topic}.{rule}") for rule in spec.rules}
    verdicts = {rule: judging.judge(check, subject, [named("Answer")], **options) for rule, check in checks.items()}
    return {rule: verdict for rule, verdict in verdicts.items() if not verdict}


@pytest.mark.slow
@pytest.mark.parametrize("spec", SPECS)
def test_generated_cases_exercise_every_rule_and_the_reference_passes(spec):
    subject = Subject(LocalChannel({"Answer": reference(spec.topic, spec.objects[0])}))
    name = f"{spec.topic}.{next(iter(spec.rules))}"
    cases = [case for seed in range(10) for case in judging.find(name).hidden_cases(seed)]
    for case in [*cases, *judging.find(name).batches[0].cases(name, 0)]:
        assert judging.judge(with_schedule(name, list(case)), subject, [named("Answer")])
    reports = [report for findings in subject.memo.values() for report in findings.reports.values()]
    assert not any(report.violations or report.stopped for report in reports)
    assert set().union(*(report.satisfied for report in reports)) == set(spec.rules)


@pytest.mark.parametrize("spec", REPLICATED)
def test_a_case_stays_valid_when_shrinking_deletes_lines(spec):
    rng, name = random.Random(0), f"{spec.topic}.{spec.merge_rule}"
    for case in judging.find(name).hidden_cases(0):
        part = [line for line in case if rng.random() < 0.85]
        verdict = verdict_on(reference(spec.topic, spec.objects[0]), name, with_schedule(name, part))
        assert verdict, verdict.to_text()


@pytest.mark.parametrize("spec", REPLICATED)
def test_an_unwritten_class_is_not_attempted(spec):
    def unwritten(name):
        raise NotImplementedError

    assert [verdict.status for verdict in failures(spec, unwritten).values()] == [judging.NOT_ATTEMPTED] * len(
        spec.rules
    )


def test_a_counter_that_ignores_merges_earns_only_the_local_rules():
    ignores = type("Ignores", (reference("pn_counter", "PNCounter"),), {"merge": lambda self, state: None})
    failed = failures(pn_counter.PNCounter, ignores, hidden=True, shorten=False)
    assert set(failed) == {"merge", "repeated", "restart", "size"}


@pytest.mark.parametrize("wrap", [lambda state: state, lambda state: Hidden(state)], ids=["dict", "helper class"])
def test_a_counter_must_copy_its_state(wrap):
    class Aliased(reference("pn_counter", "PNCounter")):
        def state(self):
            return wrap({"added": self._added, "subtracted": self._subtracted})

        def merge(self, state):
            super().merge(getattr(state, "history", state))

    subject, check = Subject(LocalChannel({"Answer": Aliased})), judging.find("pn_counter.repeated")
    verdict = judging.judge(check, subject, [named("Answer")], hidden=True, seeds=[0], shorten=False)
    assert verdict.status == judging.WRONG


def test_a_cart_without_the_optional_assignments_loses_only_their_checks():
    class Basic(carts.Cart):
        def set_quantity(self, item, quantity):
            self.check(quantity, 0)
            self.remove(item)
            if quantity:
                self.add(item, quantity)

    assert set(failures(cart.Cart, Basic, hidden=True, shorten=False)) == {"conflicts", "settles"}


@pytest.mark.parametrize("correct", carts.RIGHT_CARTS)
def test_the_correct_sample_carts_follow_the_contract(correct):
    assert not failures(cart.Cart, correct)


@pytest.mark.slow
@pytest.mark.parametrize("buggy", [one for group in carts.WRONG_CARTS.values() for one in group])
def test_the_buggy_sample_carts_violate_the_contract(buggy):
    assert failures(cart.Cart, buggy, shorten=False)


def test_the_call_log_shows_the_state_that_was_passed():
    verdict = verdict_on(carts.GreaterQuantity, "cart.sums")
    assert verdict.message == (
        "phone.items(): expected {'milk': 5}, got {'milk': 3}. "
        "`phone` should reflect these calls: phone.add('milk', 2), tablet.add('milk', 3)."
    )
    assert verdict.log[-1] == [
        "phone.merge(copy(tablet.state()))",
        "✗ passed {'milk': {'tablet': [3, 0, 0, 0, 0]}}; phone.items() returned {'milk': 3}",
    ]


def test_a_state_that_cannot_be_copied_names_the_field():
    locked = type("Locked", (carts.Cart,), {"state": lambda self: {"guard": threading.Lock()}})
    assert "data['guard']: lock objects can't be copied" in verdict_on(locked, "cart.offline").message


@dataclass
class Hidden:
    history: list = field(repr=False, compare=False)


def with_attribute(base, history):
    made = type("Smuggler", (base,), {})()
    made.history = history
    return made


@pytest.mark.parametrize(
    "hide",
    [
        Hidden,
        deque,
        lambda history: bytes(32 * len(history)),
        lambda history: with_attribute(dict, history),
        lambda history: with_attribute(bytes, history),
        lambda history: defaultdict(lambda: history),
        lambda history: SimpleNamespace(**{"x" * 32 * len(history): None}),
    ],
    ids=["dataclass", "deque", "bytes", "dict attribute", "bytes attribute", "closure", "field name"],
)
def test_data_inside_an_object_counts_toward_the_size(hide):
    class Hoarder(carts.Cart):
        adds = 0

        def add(self, item, quantity=1):
            super().add(item, quantity)
            self.adds += 1

        def state(self):
            return super().state(), hide([0] * self.adds)

        def merge(self, state):
            super().merge(state[0])

    assert "The size of the state is" in verdict_on(Hoarder, "cart.size").message


def test_everyday_types_have_the_size_of_their_built_in_equivalents():
    dot = namedtuple("Dot", "replica number")
    typed = Hidden([defaultdict(lambda: 0, a=1), Counter(b=2), frozenset({dot("A", 1)}), deque(), Enum("E", "X").X])
    assert replicas.size(scalars(typed)) == replicas.size([{"a": 1}, {"b": 2}, {("A", 1)}, [], 1]) == 8


def test_a_factory_that_refers_to_the_sender_stays_behind():
    replica = SimpleNamespace(name="A")
    replica.lines = defaultdict(lambda: Hidden([replica.name]))
    replica.lines["milk"].history.append(2)
    assert transmit(replica.lines)["milk"].history == ["A", 2]


def test_a_copy_keeps_its_types_and_a_dict_view_still_arrives_as_a_list():
    assert type(transmit([bytearray(b"x")])[0]) is bytearray
    assert transmit(Counter(a=1)).most_common() == [("a", 1)]
    assert transmit({"seen": {"A": 1}.items()}) == {"seen": [("A", 1)]}


def test_size_counts_scalars_and_empty_containers():
    assert replicas.size({"A": [1, 2.5, None], "B": ()}) == 6
    assert [replicas.size(value) for value in ("x" * 33, 1 << 64, "", {("A", 1): {"x"}})] == [2, 2, 1, 3]


@pytest.mark.parametrize("case", [[], [["do", "tablet", "add", "milk", 3]]])
def test_a_saved_case_that_is_no_program_gets_one_line(case):
    check = with_schedule("cart.sums", case)
    verdict = verdict_on(carts.GreaterQuantity, check.name, check)
    assert (verdict.status, verdict.traceback) == (NOT_HERE, "")
    assert verdict.message.startswith("This test case was saved in a format that can't be replayed.")
