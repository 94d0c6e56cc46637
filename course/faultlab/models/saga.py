"""The services that a saga calls, and an audit of what they really did.

An order reserves an item, charges the customer's card, and ships the item. Each action belongs to a service with its
own database, so no transaction spans them. "release" compensates for "reserve", and "refund" for "charge".

1. A service decides each action once per order, as it would with an idempotency key, and repeats that decision.
2. A request or its reply may be lost. The caller sees "timeout" either way.
3. The warehouse may reject a shipment, and the customer's bank may reject a refund, for example to a closed account.

Left out: crashes of the saga itself, and concurrent orders for the same item.
"""

import random
from collections import Counter
from collections.abc import Callable
from enum import Enum, auto

from faultlab.sim.error_text import error_text

ORDERS = 10_000
LOSS_RATE = 0.01  # For a request, and again for its reply.
REJECTION_RATES = {"reserve": 0.0, "charge": 0.0, "ship": 0.05, "release": 0.0, "refund": 0.02}
CALLS_MAX = 1_000  # Per order, so that a saga that retries a rejection forever doesn't hang the notebook.

Call = Callable[[str], str]
Saga = Callable[[Call], str]


class Outcome(Enum):
    SHIPPED = auto()
    CANCELED = auto()
    STUCK = auto()
    CHARGED_FOR_NOTHING = auto()
    SHIPPED_FOR_FREE = auto()
    STILL_RESERVED = auto()
    REFUNDED_FOR_NOTHING = auto()
    MISREPORTED = auto()


class Order:
    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.decisions: dict[str, str] = {}
        self.calls = 0

    def call(self, action: str) -> str:
        """Ask a service to perform an action, and return "ok", "rejected", or "timeout"."""
        if action not in REJECTION_RATES:
            actions = ", ".join(REJECTION_RATES)
            raise ValueError(
                error_text("There's no action {name}. Use one of these: {actions}.", name=action, actions=actions)
            )
        self.calls += 1
        if self.calls > CALLS_MAX:
            raise RuntimeError(
                error_text("The saga is still calling {name}. A rejection is final, so don't retry it.", name=action)
            )
        if self.rng.random() < LOSS_RATE:
            return "timeout"
        if action not in self.decisions:
            is_rejected = self.rng.random() < REJECTION_RATES[action]
            self.decisions[action] = "rejected" if is_rejected else "ok"
        if self.rng.random() < LOSS_RATE:
            return "timeout"
        return self.decisions[action]

    def outcome(self, reported: str) -> Outcome:
        done = {action for action, decision in self.decisions.items() if decision == "ok"}
        is_paid = "charge" in done and "refund" not in done
        if reported == "stuck":
            return Outcome.STUCK
        if "refund" in done and "charge" not in done:
            return Outcome.REFUNDED_FOR_NOTHING
        if "ship" in done and not is_paid:
            return Outcome.SHIPPED_FOR_FREE
        if "ship" in done:
            return Outcome.SHIPPED if reported == "shipped" else Outcome.MISREPORTED
        if is_paid:
            return Outcome.CHARGED_FOR_NOTHING
        if "reserve" in done and "release" not in done:
            return Outcome.STILL_RESERVED
        return Outcome.CANCELED if reported == "canceled" else Outcome.MISREPORTED


def place_orders(saga: Saga, seed: int = 1) -> Counter[Outcome]:
    """Run `saga` once for each order, and count the outcomes by what the services did."""
    rng = random.Random(seed)
    outcomes: Counter[Outcome] = Counter()
    for _number in range(ORDERS):
        order = Order(rng)
        reported = saga(order.call)
        outcomes[order.outcome(reported)] += 1
    return outcomes
