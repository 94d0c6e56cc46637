"""The audit judges a saga by what the services did, and stops one that never ends."""

import pytest

from faultlab.models.saga import ORDERS, Outcome, place_orders


def until_known(call, action):
    while (reply := call(action)) == "timeout":
        pass
    return reply


@pytest.mark.parametrize(
    ("actions", "outcome"),
    [
        ([], Outcome.MISREPORTED),
        (["reserve"], Outcome.STILL_RESERVED),
        (["reserve", "release"], Outcome.MISREPORTED),
        (["reserve", "charge"], Outcome.CHARGED_FOR_NOTHING),
    ],
)
def test_an_order_that_was_not_shipped_is_wrong_if_the_saga_says_it_was(actions, outcome):
    def saga(call):
        for action in actions:
            until_known(call, action)
        return "shipped"

    assert place_orders(saga) == {outcome: ORDERS}


def test_a_refund_without_a_charge_is_wrong():
    def saga(call):
        return "canceled" if until_known(call, "refund") == "ok" else "stuck"

    assert set(place_orders(saga)) == {Outcome.REFUNDED_FOR_NOTHING, Outcome.STUCK}


def test_a_saga_that_retries_a_rejection_is_stopped():
    def saga(call):
        while call("ship") != "ok":
            pass

    with pytest.raises(RuntimeError, match="still calling ship"):
        place_orders(saga)


def test_a_misspelled_action_is_named():
    with pytest.raises(ValueError, match="no action refnud"):
        place_orders(lambda call: call("refnud"))
