"""The capstone's table of what a saga did to its orders."""

from faultlab.i18n import N_
from faultlab.models.saga import Outcome, Saga, place_orders
from faultlab.widgets.comparisons import Comparison

NAMES = {
    Outcome.SHIPPED: N_("paid and shipped"),
    Outcome.CANCELED: N_("canceled cleanly"),
    Outcome.STUCK: N_("reported as stuck"),
    Outcome.CHARGED_FOR_NOTHING: N_("wrong: charged, not shipped"),
    Outcome.SHIPPED_FOR_FREE: N_("wrong: shipped, not paid for"),
    Outcome.STILL_RESERVED: N_("wrong: item still reserved"),
    Outcome.REFUNDED_FOR_NOTHING: N_("wrong: refunded, not charged"),
    Outcome.MISREPORTED: N_("wrong: false status"),
}


def audit_orders(saga: Saga, seed: int = 1) -> Comparison:
    outcomes = place_orders(saga, seed)
    return Comparison([N_("orders")], {name: [outcomes[outcome]] for outcome, name in NAMES.items()})
