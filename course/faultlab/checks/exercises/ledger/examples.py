"""The visible test cases, in the language of `cases.py`.

A rule's first example is a basic one that's never skipped. A case avoids the other rules where it can: for example,
only `limits` goes right up to a credit limit. The cases with unusual values are in `edge_cases.py`.
"""

from faultlab.checks.exercises.ledger import callers
from faultlab.checks.exercises.ledger.edge_cases import ALICE, EDGE_CASES, EMPTY_BOB, RECONCILE, RELAY, SWITCH

BOB = 'account("bob", balance=5000)'
CAROL = 'account("carol", balance=8000)'
TRANSFER = 'transfer("t1", "alice", "bob", 3000)'
TOO_MUCH = 'transfer("t1", "alice", "bob", 12000)'
_OTHER_PAIRS = [("alice", "carol"), ("carol", "bob"), ("bob", "alice")]
_REUSES = [f'transfer("t1", "{source}", "{target}", 3000)' for source, target in _OTHER_PAIRS]
DEPOSIT = 'transfer("d1", "cash", "alice", 9000)'
BILL = 'pay_bill("b1", "alice", "gas", 3000)'
PENDING = 'pending("b1", "alice", "gas", 3000)'
OTHER_PENDING = 'pending("b2", "alice", "water", 2000)'
_THIRD_PENDING = 'pending("b3", "alice", "phone", 1000)'
_LOSES_RESPONSE = 'processor_times_out("b1", processed=True)'
_DROPS_THIRD = 'processor_times_out("b3", processed=False)'
LOST = 'processor_has("b1", "alice", "gas", 3000, "paid")'  # paid, but a failover lost the ledger's debit
OTHER_LOST = 'processor_has("b2", "alice", "water", 2000, "paid")'
OTHER_DECLINED = 'processor_has("b2", "alice", "water", 2000, "declined")'
DECLINES = 'processor_declines("b1")'
SPEND = 'transfer("w1", "alice", "cash", 9000)'
DOWN, UP = "processor_down()", "processor_up()"
WITHDRAWALS = 'race(transfer("w1", "alice", "cash", 8000), transfer("w2", "alice", "cash", 7000))'

EXAMPLES: dict[str, list[list[str]]] = {
    "postings": [
        [ALICE, BOB, TRANSFER],
        [ALICE, EMPTY_BOB, 'balance("bob")', TRANSFER, 'transfer("t2", "alice", "bob", 3000)'],
        [ALICE, BOB, TRANSFER, SWITCH, 'transfer("w1", "bob", "cash", 1050)', SWITCH, 'balance("bob")'],
        [ALICE, 'account("a%")', """account("o'brien")""", """transfer("it's 100%s", "alice", "o'brien", 1)"""],
        ['account("alice")', 'transfer("d1", "cash", "alice", 5000000001)'],
    ],
    "limits": [
        [ALICE, BOB, 'transfer("t1", "alice", "bob", 10001)', 'transfer("t2", "alice", "bob", 10000)'],
        [
            'account("alice", balance=10000, credit_limit=5000)',
            BOB,
            'transfer("t1", "alice", "bob", 12000)',
            'transfer("t2", "alice", "bob", 3001)',
            'transfer("t3", "alice", "bob", 3000)',
            'transfer("t4", "bob", "alice", 1000)',
        ],
        ['account("alice")', BOB, 'transfer("t1", "alice", "bob", 1)', 'transfer("t2", "processor", "bob", 1)'],
        [
            ALICE,
            BOB,
            'transfer("t1", "alice", "bob", -3000)',
            'transfer("t2", "alice", "bob", 0)',
            'transfer("t3", "alice", "alice", 3000)',
            'transfer("t4", "alice", "nobody", 3000)',
            'transfer("t5", "nobody", "bob", 3000)',
            'transfer("t6", "alice", "bob", 12.5)',
            'transfer("t7", "alice", "bob", "3000")',
            'transfer("t8", "alice", "bob", 3000.0)',
            'transfer("t9", "alice", "bob", None)',
            'transfer("t10", "cash", "cash", 3000)',
            'transfer("t11", "alice", "nobody", 12000)',
        ],
    ],
    "statements": [
        [ALICE, BOB, TRANSFER, 'statement("alice")'],
        [
            ALICE,
            EMPTY_BOB,
            'statement("bob")',
            'transfer("rent", "alice", "bob", 3000)',
            'transfer("lunch", "bob", "alice", 1000)',
            'transfer("books", "alice", "bob", 3000)',
            'statement("alice")',
            'statement("bob")',
        ],
    ],
    "append_only": [
        [ALICE, 'tamper("UPDATE entries SET amount = amount * 2")'],
        [ALICE, 'tamper("DELETE FROM entries")'],
        [ALICE, BOB, """tamper("UPDATE entries SET account = 'bob' WHERE account = 'alice'")""", TRANSFER],
    ],
    "atomic": [[ALICE, BOB, f"crash({TRANSFER})", 'transfer("t2", "bob", "alice", 1000)']],
    "retry": [
        [ALICE, BOB, TRANSFER, TRANSFER],
        [ALICE, BOB, TRANSFER, 'transfer("t2", "alice", "bob", 3000)', SWITCH, TRANSFER],
        [ALICE, BOB, TOO_MUCH, DEPOSIT, TOO_MUCH, SWITCH, TOO_MUCH],
        [ALICE, BOB, *['transfer("t1", "alice", "bob", 8000)'] * 3],
    ],
    "key_reuse": [
        [ALICE, BOB, TRANSFER, 'transfer("t1", "alice", "bob", 4000)'],
        [ALICE, BOB, CAROL, TRANSFER, *_REUSES, TRANSFER],
        [ALICE, BOB, TOO_MUCH, TRANSFER],
    ],
    "retry_crash": [
        [ALICE, EMPTY_BOB, f"crash({TRANSFER})", TRANSFER],
        [ALICE, EMPTY_BOB, f"crash({TOO_MUCH})", TOO_MUCH, DEPOSIT, TOO_MUCH],
    ],
    "retry_race": [
        [ALICE, EMPTY_BOB, f"race({TRANSFER}, {TRANSFER}, preemptions=2)"],
        [ALICE, EMPTY_BOB, 'race(transfer("t1", "alice", "bob", 8000), transfer("t1", "alice", "bob", 8000))'],
        [ALICE, EMPTY_BOB, f"race({TOO_MUCH}, {TOO_MUCH})"],
    ],
    "overdraft": [
        [ALICE, WITHDRAWALS],
        [
            'account("alice", credit_limit=10000)',
            EMPTY_BOB,
            'race(transfer("t1", "alice", "bob", 8000), transfer("w1", "alice", "cash", 7000))',
        ],
    ],
    "lost_update": [
        [ALICE, EMPTY_BOB, CAROL, f'race({TRANSFER}, transfer("t2", "carol", "bob", 2000))'],
        ['account("alice")', EMPTY_BOB, f'race({DEPOSIT}, transfer("d2", "cash", "bob", 2000))'],
        [ALICE, WITHDRAWALS],
    ],
    "deadlock": [
        [ALICE, BOB, f'race({TRANSFER}, transfer("t2", "bob", "alice", 2000))'],
        [ALICE, WITHDRAWALS],
    ],
    "outbox": [
        [ALICE, DOWN, BILL, 'payment_status("b1")', UP, RELAY, RELAY],
        [ALICE, PENDING, """pending("it's 100%s", "alice", "o'brien", 2000)""", SWITCH, RELAY],
        [ALICE, BILL, BILL, RELAY, BILL, RELAY],
        [ALICE, 'pay_bill("b1", "alice", "gas", 12000)', RELAY, 'payment_status("b1")', 'payment_status("b2")'],
        [ALICE, 'pay_bill("b1", "alice", "gas", -3000)', 'pay_bill("b2", "nobody", "gas", 3000)', RELAY],
        [ALICE, BILL, 'pay_bill("b1", "alice", "water", 3000)', 'transfer("b1", "alice", "processor", 3000)', RELAY],
        [ALICE, BOB, TRANSFER, 'pay_bill("t1", "alice", "bob", 3000)', RELAY, 'payment_status("t1")'],
        [ALICE, 'race(pay_bill("b1", "alice", "gas", 8000), transfer("w1", "alice", "cash", 7000))', RELAY],
    ],
    "timeouts": [
        [ALICE, _LOSES_RESPONSE, BILL, RELAY, UP, RELAY],
        [ALICE, PENDING, 'processor_times_out("b1", processed=False)', *[RELAY] * 6, UP, RELAY],
        [ALICE, PENDING, OTHER_PENDING, _THIRD_PENDING, _LOSES_RESPONSE, _DROPS_THIRD, RELAY, UP, RELAY],
    ],
    "declined": [
        [ALICE, DECLINES, BILL, RELAY, RELAY],
        [ALICE, PENDING, OTHER_PENDING, DECLINES, RELAY, BILL, RELAY, 'transfer("w1", "alice", "cash", 7500)'],
        [ALICE, PENDING, DECLINES, _LOSES_RESPONSE, RELAY, UP, RELAY],
    ],
    "outbox_crash": [
        [ALICE, f"crash({BILL})", RELAY, BILL, RELAY],
        [ALICE, PENDING, OTHER_PENDING, f"crash({RELAY})", RELAY],
        [ALICE, PENDING, DECLINES, f"crash({RELAY})", RELAY],
    ],
    "relay_race": [
        [ALICE, PENDING, f"race({RELAY}, {RELAY})", RELAY],
        [ALICE, PENDING, DECLINES, f"race({RELAY}, {RELAY}, preemptions=2)", RELAY],
        [ALICE, PENDING, DECLINES, 'processor_times_out_once("b1")', f"race({RELAY}, {RELAY})", RELAY],
        [ALICE, OTHER_PENDING, 'processor_declines("b2")', f"race({RELAY}, {BILL})", RELAY],
    ],
    "reconcile": [
        [ALICE, LOST, RECONCILE, RECONCILE],
        [ALICE, LOST, OTHER_LOST, RECONCILE, BILL, RELAY, 'pay_bill("b1", "alice", "gas", 4000)'],
        [ALICE, BILL, RELAY, OTHER_LOST, RECONCILE],
        [ALICE, PENDING, OTHER_PENDING, LOST, RECONCILE, RELAY],
        [ALICE, OTHER_PENDING, OTHER_DECLINED, RECONCILE, RECONCILE, RELAY],
        [ALICE, OTHER_DECLINED, LOST, RECONCILE, RELAY],
        [ALICE, LOST, DOWN, BILL, UP, RECONCILE, RELAY],
    ],
    "reconcile_overdraft": [
        [ALICE, LOST, SPEND, RECONCILE],
        [ALICE, LOST, SPEND, BILL, RECONCILE, BILL, RECONCILE],
        [ALICE, LOST, SPEND, RECONCILE, 'transfer("w2", "alice", "cash", 500)', 'transfer("d1", "cash", "alice", 500)'],
    ],
    "reconcile_crash": [
        [ALICE, LOST, OTHER_LOST, f"crash({RECONCILE})", RECONCILE],
        [ALICE, LOST, f"crash({RECONCILE})", BILL, RECONCILE, RELAY],
        [ALICE, OTHER_PENDING, OTHER_DECLINED, f"crash({RECONCILE})", RECONCILE],
    ],
    "reconcile_race": [
        [ALICE, LOST, f"race({RECONCILE}, {RECONCILE}, preemptions=2)", RECONCILE],
        [ALICE, LOST, f"race({RECONCILE}, {BILL})", RECONCILE],
        [ALICE, OTHER_PENDING, LOST, OTHER_DECLINED, f"race({RECONCILE}, {RELAY})", RELAY],
    ],
}
for _rule, _cases in EDGE_CASES.items():
    EXAMPLES[_rule] += _cases

# Each step's own checks cover everything that it states, even where another step's checks would find the mistake too.
_ALICE_WITH_CREDIT = 'account("alice", balance=10000, credit_limit=5000)'
_LARGE_BILL = 'pay_bill("b1", "alice", "gas", 12000)'
EXAMPLES["postings"].append([_ALICE_WITH_CREDIT, BOB, TRANSFER])
EXAMPLES["append_only"].append([ALICE, """tamper("UPDATE entries SET key = 'other'")"""])
EXAMPLES["retry_race"].append([ALICE, EMPTY_BOB, f'race({TRANSFER}, transfer("t1", "alice", "bob", 4000))'])
EXAMPLES["outbox"] += [
    [ALICE, BOB, BILL, 'pay_bill("b1", "alice", "gas", 4000)', 'pay_bill("b1", "bob", "gas", 3000)'],
    [ALICE, _LARGE_BILL, DEPOSIT, _LARGE_BILL],
    [_ALICE_WITH_CREDIT, _LARGE_BILL],
    [ALICE, f"race({BILL}, {BILL})"],
]

EXAMPLES["key_reuse"].insert(1, callers.RENT)  # early, because the notebook's demo shows the first failure
for _rule, _cases in callers.EXAMPLES.items():
    EXAMPLES[_rule] += _cases
