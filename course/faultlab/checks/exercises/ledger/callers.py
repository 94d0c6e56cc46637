"""Test cases for the rule that an idempotency key belongs to its caller, the paying account."""

from collections.abc import Sequence

from faultlab.checks.exercises.ledger.cases import _line
from faultlab.checks.exercises.ledger.edge_cases import ALICE, RECONCILE, RELAY, SWITCH

BOB = 'account("bob", balance=5000)'
ALICES_BILL, BOBS_BILL = (_line("pay_bill", "b1", name, "gas", 3000) for name in ("alice", "bob"))
ALICES_PENDING, BOBS_PENDING = (_line("pending", "b1", name, "gas", 3000) for name in ("alice", "bob"))
ALICES_PAID, BOBS_PAID = (_line("processor_has", "b1", name, "gas", 3000, "paid") for name in ("alice", "bob"))
BOBS_DECLINED = 'processor_has("b1", "bob", "gas", 3000, "declined")'
BOTH_PENDING = [ALICE, BOB, ALICES_PENDING, BOBS_PENDING]
RENT = [
    *(ALICE, BOB, 'account("landlord")'),
    'transfer("rent-may", "bob", "cash", 1)',
    'transfer("rent-may", "alice", "landlord", 8000)',
]


def _lookalikes(method: str, delimiters: Sequence[str], *details: object) -> list[str]:
    """Send pairs of requests whose account and key are the same string when they're joined, in either order."""
    names = [f"a{delimiter}a" for delimiter in delimiters]
    lines = [_line("account", name, 1000) for name in ("a", *names)]
    for name in names:
        lines += [_line(method, "a", name, *details), _line(method, name, "a", *details)]
    return lines


_WITHDRAWALS = [_line("transfer", "w1", name, "cash", 7000) for name in ("alice", "bob")]
EXAMPLES = {
    "key_reuse": [
        # Only Alice has the money, so a retry that gets the other caller's response is wrong.
        [ALICE, BOB, *_WITHDRAWALS, SWITCH, *_WITHDRAWALS, 'transfer("w1", "alice", "cash", 100)'],
        _lookalikes("transfer", ["", "-", "_", "/", "|", ",", " ", "."], "cash", 100),
        [
            *(_line("account", name, 100) for name in ("ann", "Ann", "ann ")),
            *(_line("transfer", "t1", name, "cash", 100) for name in ("ann", "Ann", "ann ")),
        ],
    ],
    "outbox": [
        [ALICE, BOB, ALICES_PENDING, 'payment_status("b1", "bob")', RELAY, BOBS_PENDING, RELAY],
        [*_lookalikes("pending", ["", "-"], "gas", 100), RELAY],
    ],
    "declined": [
        [*BOTH_PENDING, 'processor_declines("b1", "bob")', RELAY],
        [*BOTH_PENDING, 'processor_declines("b1")', RELAY],
    ],
    "reconcile": [
        [ALICE, BOB, BOBS_BILL, RELAY, ALICES_PAID, RECONCILE, ALICES_BILL, BOBS_BILL],
        [ALICE, BOB, ALICES_PAID, BOBS_PAID, RECONCILE],
        [*BOTH_PENDING, BOBS_DECLINED, RECONCILE, 'payment_status("b1", "alice")', RELAY],
    ],
    "reconcile_overdraft": [
        # Restoring Alice's bill must not overwrite the rejection that Bob got under the same key.
        [ALICE, BOB, _WITHDRAWALS[1], _line("processor_has", "w1", "alice", "gas", 1, "paid"), RECONCILE, *_WITHDRAWALS]
    ],
}
