"""The checks of the learner's own cart tests."""

import itertools
import random
from contextlib import suppress

import pytest

from faultlab.checks import judging
from faultlab.checks.exercises.consistency.cart import cart_tests, carts
from faultlab.checks.judging import subject
from tests.replicated import right, verdict_on

OF_TESTS = [name for name in judging.names("cart") if ".tests_" in name]


def both(*made):
    for cart in made:
        for other in made:
            other.merge(cart.state())


def test_alone(Cart):
    cart = Cart("phone")
    cart.add("milk", 2)
    cart.add("milk")
    assert cart.items() == {"milk": 3}
    cart.set_quantity("milk", 2)
    cart.add("milk", 2)
    assert cart.items() == {"milk": 4}
    cart.remove("milk")
    assert cart.items() == {}
    for quantity in (0, -1):
        with pytest.raises(ValueError):
            cart.add("milk", quantity)


test_alone.__test__ = False


def removal(Cart):
    phone, tablet = Cart("phone"), Cart("tablet")
    phone.add("milk", 2)
    old = phone.state()
    tablet.merge(old)
    tablet.remove("milk")
    phone.add("milk", 3)
    both(phone, tablet)
    assert phone.items() == {"milk": 3}
    tablet.merge(old)
    tablet.merge(phone.state())
    assert tablet.items() == {"milk": 3}
    tablet.add("tea")
    both(phone, tablet)
    assert tablet.items() == phone.items() == {"milk": 3, "tea": 1}


def conflict(Cart):
    phone, tablet = Cart("phone"), Cart("tablet")
    for quantities, shown, asked in (((3, 5), 5, {"milk": [3, 5]}), ((4, 4), 4, {})):
        for cart, quantity in zip((phone, tablet), quantities, strict=True):
            cart.set_quantity("milk", quantity)
        both(phone, tablet, phone)
        assert phone.items() == tablet.items() == {"milk": shown} and phone.conflicts() == asked
        phone.set_quantity("milk", 1)
        both(phone, tablet)
        assert tablet.conflicts() == {} and tablet.items() == {"milk": 1}


def by_way_of_others(Cart):
    phone, tablet, laptop = map(Cart, ("phone", "tablet", "laptop"))
    phone.add("milk", 2)
    tablet.merge(phone.state())
    laptop.merge(tablet.state())
    assert laptop.items() == {"milk": 2}
    old = phone.state()
    again = Cart("phone")
    again.merge(old)
    again.add("milk")
    laptop.merge(again.state())
    laptop.merge(old)
    assert laptop.items() == {"milk": 3}
    before = len(repr(again.state()))
    for _change in range(30):
        again.add("milk")
    assert len(repr(again.state())) < before + 20


SUITE = [test_alone, removal, conflict, by_way_of_others]


@pytest.mark.parametrize("name", OF_TESTS)
def test_tests_that_tell_right_from_wrong_are_right(name):
    right(SUITE, name, [0])


@pytest.mark.parametrize("name", OF_TESTS)
@pytest.mark.parametrize("always", [True, False])
def test_tests_that_always_or_never_fail_are_worth_nothing(name, always):
    def test(Cart):
        assert not always

    assert verdict_on([test], name).status == judging.WRONG


@pytest.mark.parametrize("name", OF_TESTS)
def test_tests_that_throw_dice_are_worth_nothing(name):
    rng = random.Random(name)

    def dice(Cart):
        assert rng.random() < 0.6

    assert verdict_on([dice], name, hidden=True).status == judging.WRONG


def test_one_false_alarm_costs_all_and_says_what_the_test_did():
    def alarm(Cart):
        cart = Cart("phone")
        cart.add("milk", 2)
        assert cart.items() == {"milk": 1}

    for name in OF_TESTS:
        verdict = verdict_on([*SUITE, alarm], name)
        assert verdict.status == judging.WRONG
        line = alarm.__code__.co_firstlineno + 3
        assert f"alarm (line {line}) failed on a correct cart: AssertionError" in verdict.message
        told = [line for line, _outcome in verdict.log]
        assert any("phone.add('milk', 2)" in line for line in told) and any("# {'milk': 2}" in line for line in told)


def test_a_cart_that_was_missed_is_told_by_the_rule_that_it_breaks():
    verdict = verdict_on([test_alone], "cart.tests_conflicts")
    assert verdict.message.startswith("All your tests passed on a buggy cart.") and "(rule 6)" in verdict.message


def test_a_cart_tells_nothing_of_itself_but_by_its_answers():
    seen = []

    def looks(Cart):
        cart = Cart("phone")
        public = [name for name in dir(cart) if not name.startswith("_")]
        seen.append((Cart.__name__, type(cart).__name__, type(cart).__mro__[1:], tuple(public), cart.__doc__))

    verdict_on([looks], "cart.tests_removal")
    assert len(seen) >= 8 and len(set(seen)) == 1
    assert seen[0] == ("Cart", "Cart", (object,), tuple(sorted(carts.METHODS)), None)


def test_the_order_of_the_carts_is_another_one_each_time():
    orders = []

    def notes(Cart):
        cart = Cart("phone")
        cart.add("milk", 2)
        cart.add("milk", 1)
        orders[-1].append(cart.items() == {"milk": 3})
        assert orders[-1][-1]

    for _time in range(4):
        orders.append([])
        verdict_on([notes], "cart.tests_local")
    assert len({tuple(order) for order in orders}) > 1


@pytest.mark.parametrize("given", [[], [1], "tests", {"a": 1}])
def test_what_is_no_list_of_functions_is_told_so(given):
    assert "CART_TESTS must be a list of functions" in verdict_on(given, "cart.tests_right").message


def test_whatever_a_test_gives_to_a_cart_is_no_mistake_of_the_check():
    def strange(Cart):
        cart = Cart(["phone"])
        for call in (cart.add, cart.merge, cart.remove, cart.items):
            for item in (None, [1], object(), "x" * 10, 10**20):
                try:
                    call(item)
                except TypeError, ValueError:
                    continue
        assert Cart("phone").items() == {}

    assert verdict_on([strange], "cart.tests_right").status == judging.WRONG


def test_a_test_that_never_stops_calling_is_stopped():
    def endless(Cart):
        cart = Cart("phone")
        while True:
            cart.items()

    assert "more than 3,000 calls in one test" in verdict_on([endless], "cart.tests_right").message


@pytest.mark.parametrize(("calls", "message"), [(40, "passed on a buggy cart"), (80, "did not return")])
def test_only_calls_past_the_limit_use_up_the_timeout(monkeypatch, calls, message):
    monkeypatch.setattr(cart_tests, "CALLS_IN_ALL", 50)
    # On this clock, every message takes a second.
    monkeypatch.setattr(subject, "_countdown", lambda _seconds: itertools.count(10, -1).__next__)

    def long(Cart):
        cart = Cart("phone")
        for _call in range(calls):
            with suppress(RuntimeError):
                cart.items()

    assert message in verdict_on([long], "cart.tests_right").message


def test_all_tests_together_have_a_number_of_calls_too(monkeypatch):
    monkeypatch.setattr(cart_tests, "CALLS_IN_ALL", 50)

    def long(Cart):
        cart = Cart("phone")
        for _call in range(26):
            cart.items()

    assert verdict_on([long], "cart.tests_right").message.startswith("All your tests passed on a buggy cart.")
    assert "more than 50 calls in total" in verdict_on([long, long], "cart.tests_right").message


def test_who_passes_every_cart_once_and_fails_it_when_asked_again_has_found_nothing():
    calls = []

    def counts(Cart):
        calls.append(Cart)
        assert len(calls) <= 8

    verdict = verdict_on([counts], "cart.tests_sync")
    assert verdict.status == judging.WRONG and "isn't deterministic" in verdict.message
