"""Hidden test cases that combine a rule with earlier ones, in ways that a random run would rarely hit."""

from random import Random
from string import ascii_letters

from faultlab.checks.exercises.ledger.cases import _line
from faultlab.checks.exercises.ledger.edge_cases import ALICE, EMPTY_BOB, HUGE, RECONCILE, RELAY, SWITCH
from faultlab.checks.exercises.ledger.examples import (
    BILL,
    BOB,
    DECLINES,
    DEPOSIT,
    DOWN,
    LOST,
    OTHER_DECLINED,
    OTHER_LOST,
    OTHER_PENDING,
    PENDING,
    SPEND,
    TOO_MUCH,
    TRANSFER,
    UP,
)

LONGEST = "z" * 1199  # one more byte reaches the contract's limit
# PostgreSQL compresses a repeated character, so only random text can overflow an index entry.
RANDOM_KEY, RANDOM_ACCOUNT, RANDOM_PAYEE = ("".join(Random(seed).choices(ascii_letters, k=1200)) for seed in range(3))
STATEMENT, STATUS = 'statement("alice")', 'payment_status("b1")'
OTHER_BILL = 'pay_bill("b2", "alice", "water", 2000)'
LARGE_BILL = 'pay_bill("b3", "alice", "gas", 8000)'
# Unlike the other customers, she sorts after the bank's accounts, so locking in name order takes her lock last.
ZOE = 'account("zoe", balance=10000)'
ZOES_BILL = 'pay_bill("b3", "zoe", "gas", 1000)'
INVALID_AMOUNTS = (0, -1, 12.5, 100.0, "100", None, 20000.0)
REJECTED_RETRY = [ALICE, LOST, SPEND, BILL]
CONDITIONS = ("amount > 0", "amount < 0", "key = 't1'", "key <> 't1'")

# A later task's class can override any method or table, so each one has to follow the first task's rules again.
VALIDATION = [
    ALICE,
    *(_line("transfer", f"i{n}", "alice", "cash", amount) for n, amount in enumerate(INVALID_AMOUNTS)),
    'transfer("t1", "cash", "alice", -1)',
    'transfer("t2", "alice", "alice", 20000)',
    'transfer("t3", "nobody", "alice", 1)',
    'transfer("t4", "cash", "nobody", 1)',
    SWITCH,
    'account("nobody", credit_limit=None)',
    'transfer("t5", "alice", "nobody", 10000)',
    SWITCH,
    _line("transfer", "t6", "nobody", "alice", 7 * HUGE),
    _line("transfer", "t7", "alice", "nobody", 7 * HUGE),
]
HISTORY = [STATEMENT, 'tamper("UPDATE entries SET amount = -amount")', 'tamper("DELETE FROM entries")']

COMBINATIONS: dict[str, list[list[str]]] = {
    "postings": [
        [
            *(_line("account", LONGEST + end) for end in "12"),
            _line("transfer", LONGEST + "3", "cash", LONGEST + "1", 5),
            'many(12, transfer("d", "cash", "processor", 1))',
            'balance("processor")',
        ]
    ],
    "limits": [VALIDATION],
    "append_only": [
        [
            *(ALICE, BOB, TRANSFER),
            *(_line("tamper", f"DELETE FROM entries WHERE {condition}") for condition in CONDITIONS),
            *(_line("tamper", f"UPDATE entries SET amount = -amount WHERE {condition}") for condition in CONDITIONS),
        ]
    ],
    "atomic": [[ALICE, f"crash({DEPOSIT})", SPEND]],
    "retry": [
        [ALICE, BOB, TOO_MUCH, *[DEPOSIT, TOO_MUCH] * 12, 'many(12, transfer("d", "cash", "bob", 1))', TOO_MUCH],
        [EMPTY_BOB, *(_line("transfer", LONGEST + end, "cash", "bob", 100) for end in "1212")],
    ],
    "key_reuse": [[*VALIDATION, *HISTORY]],
    "retry_race": [[ALICE, EMPTY_BOB, f"race({TOO_MUCH}, {TRANSFER})", TRANSFER, TOO_MUCH]],
    "overdraft": [
        [
            'account("zoe", balance=1, credit_limit=2)',
            'race(transfer("w1", "zoe", "cash", 1), transfer("w2", "zoe", "processor", 3))',
        ]
    ],
    "lost_update": [[ALICE, ZOE, f'race({SPEND}, transfer("w2", "zoe", "cash", 1))', 'statement("cash")']],
    "deadlock": [[*VALIDATION, *HISTORY]],
    "outbox": [
        [
            *(f'account("{name}", credit_limit=None)' for name in (RANDOM_ACCOUNT, RANDOM_PAYEE)),
            f'transfer("{RANDOM_KEY[::-1]}", "{RANDOM_ACCOUNT}", "{RANDOM_PAYEE}", 1)',
            f'pay_bill("{RANDOM_KEY}", "{RANDOM_ACCOUNT}", "{RANDOM_PAYEE}", 1)',
            RELAY,
        ],
        [ALICE, f"race({BILL}, {LARGE_BILL})"],
        [ALICE, BOB, f'race({BILL}, transfer("b1", "bob", "cash", 3000))', RELAY],
        [
            ALICE,
            *(_line("pay_bill", f"i{n}", "alice", "gas", amount) for n, amount in enumerate(INVALID_AMOUNTS)),
            'pay_bill("c1", "cash", "gas", 1)',
            _line("pay_bill", "c2", "alice", LONGEST + "1", 1),
            _line("pay_bill", "c2", "alice", LONGEST + "2", 1),
            'transfer("t1", "alice", "processor", 10000)',
            'pay_bill("t1", "alice", "gas", 1)',
            'pay_bill("c3", "alice", "gas", 10000)',
            'transfer("c3", "alice", "cash", 1)',
            'pay_bill("c3", "alice", "water", 10000)',
            'transfer("t2", "alice", "processor", 1)',
            'payment_status("t2")',
            'pay_bill("c4", "alice", "gas", 9998)',
            RELAY,
        ],
    ],
    "declined": [
        [
            *(ALICE, PENDING, DECLINES, 'transfer("t1", "processor", "cash", 5000)'),
            _line("pending", LONGEST + "1", "alice", "gas", 1),
            _line("processor_times_out", LONGEST + "1", False),
            _line("processor_declines", LONGEST + "1"),
            *(RELAY, SWITCH, UP, RELAY, BILL, 'payment_status("b1:refund")', *HISTORY),
        ]
    ],
    "outbox_crash": [
        [ALICE, PENDING, DECLINES, *[f"crash({RELAY}, after={n})" for n in (1, 2, 3, 4) for _time in range(4)], RELAY]
    ],
    # A call that handles several payments may still hold the first one's locks when it starts on the second.
    "relay_race": [
        [
            *(ALICE, ZOE, 'pending("b1", "zoe", "gas", 3000)', OTHER_PENDING, DECLINES, 'processor_declines("b2")'),
            f'race({RELAY}, pay_bill("b3", "alice", "gas", 1000))',
        ],
        [ZOE, 'pending("b1", "zoe", "gas", 3000)', DECLINES, f"race({RELAY}, {ZOES_BILL})"],
    ],
    "reconcile": [
        [
            *(ALICE, RECONCILE, OTHER_LOST, RECONCILE, DEPOSIT, LOST, STATUS, DOWN, RECONCILE),
            *('pay_bill("b1", "alice", "water", 3000)', 'transfer("b1", "alice", "processor", 3000)', *HISTORY),
        ],
        [ALICE, OTHER_DECLINED, RECONCILE, OTHER_BILL, RELAY, RECONCILE],
        [ALICE, OTHER_DECLINED, RECONCILE, OTHER_PENDING, RECONCILE],
        [ALICE, DECLINES, BILL, RELAY, RECONCILE, BILL, RELAY],
    ],
    "reconcile_overdraft": [
        [ALICE, OTHER_DECLINED, SPEND, OTHER_BILL, RECONCILE, RELAY],
        [
            *(ALICE, 'pending("b4", "alice", "gas", 500)', 'processor_declines("b4")', LOST, SPEND, RECONCILE, RELAY),
            *(OTHER_LOST, RECONCILE, DEPOSIT, 'transfer("w2", "alice", "cash", 5001)', LARGE_BILL, STATEMENT),
        ],
    ],
    "reconcile_crash": [[*REJECTED_RETRY, f"crash({RECONCILE})", RECONCILE, BILL]],
    "reconcile_race": [
        [*REJECTED_RETRY, f"race({RECONCILE}, {RECONCILE})", BILL],
        [ALICE, LOST, SPEND, f"race({RECONCILE}, {BILL})", BILL],
        [
            ZOE,
            *(_line("processor_has", key, "zoe", "gas", 1000, "paid") for key in ("b2", "b3")),
            f"race({RECONCILE}, {ZOES_BILL})",
        ],
    ],
}
