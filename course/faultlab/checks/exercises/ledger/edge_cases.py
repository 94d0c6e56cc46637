"""The visible test cases with unusual values: awkward text, huge amounts, and backlogs.

The values stay within what the contract allows and what any PostgreSQL schema can hold. No client's key has a colon, no
string has a NUL, every string fits in an index entry, and every balance fits in a bigint.
"""

import re
from collections.abc import Iterator, Sequence

from faultlab.checks.exercises.ledger.cases import Step, _line

TEXT, AMOUNTS, BACKLOG = "text", "amounts", "backlog"
PLAIN_TEXT = re.compile(r"[a-z][a-z0-9-]{0,19}")

# Different strings that are equal after case folding, trimming, normalization, parsing, LIKE, or truncation.
LOOKALIKES = [
    ("ann", "Ann"),
    ("bo ", "bo"),
    ("c d", "c  d"),
    ("jos\u00e9", "jose\u0301"),
    ("Ёж 💳", "Юг 💳"),
    ("007", "7"),
    ("e_f", "e-f"),
    ("g%", "g1"),
    ("x" * 300 + "1", "x" * 300 + "2"),
]
# Strings that break quoting, formatting, or a test for a missing value. The last two have the same CRC-32.
AWKWARD = ["", "NULL", "None", 'o\'b "q" \\', "$1 %s %(a)s {0}", " a,b|c;\t\n-- d", "plumless", "buckeroo"]
TEXT_GROUPS = [[text for pair in LOOKALIKES for text in pair], AWKWARD]
LONG = "y" * 1100  # past the usual column limits, such as varchar(255) and varchar(1024)
HUGE = 2**60 + 1  # Past 32 bits, a float's 53 bits, and 18 digits. It's odd, so rounding changes it.
DELIMITERS = ["", ":", "|", ",", " ", "-", "/", "_", ";", "\n", "\t", "\x1f", ", ", "->"]

ALICE, EMPTY_BOB = 'account("alice", balance=10000)', 'account("bob")'
RICH_ALICE = _line("account", "alice", 3 * HUGE)
RELAY, RECONCILE, SWITCH = "relay()", "reconcile()", "switch_instance()"


def themes(steps: Sequence[Step]) -> set[str]:
    """Return the kinds of unusual values that a case has."""
    case_themes = {BACKLOG for step in steps if step.name == "many"}
    for call in (call for step in steps for call in step.calls if call.name != "tamper"):
        # The fourth argument is an amount. A string there is invalid rather than unusual, so it isn't checked.
        if any(isinstance(value, str) and not PLAIN_TEXT.fullmatch(value) for value in call.args[:3]):
            case_themes.add(TEXT)
        if any(isinstance(value, int) and value >= 2**31 for value in call.args):
            case_themes.add(AMOUNTS)
    return case_themes


def _accounts(names: Sequence[str], balance: int = 0) -> list[str]:
    return [_line("account", name, balance) for name in names]


def _alice_pays_bob(amounts: Sequence[int]) -> list[str]:
    return [_line("transfer", f"t{n}", "alice", "bob", cents) for n, cents in enumerate(amounts)]


def _postings() -> Iterator[list[str]]:
    for names in (*TEXT_GROUPS, ["Cash", "cash:1", "a:refund", LONG]):
        deposits = [_line("transfer", name.replace(":", ""), "cash", name, 100 + n) for n, name in enumerate(names)]
        yield [*_accounts(names), *deposits, _line("transfer", "t1", names[0], names[1], 30)]
    yield [RICH_ALICE, EMPTY_BOB, *_alice_pays_bob([2**15, 2**31, HUGE, 1])]


def _limits() -> Iterator[list[str]]:
    yield [_line("account", "alice", HUGE, HUGE), EMPTY_BOB, *_alice_pays_bob([2 * HUGE + 1, 2 * HUGE, 1])]
    yield [
        *(_line("account", name, 0, limit) for name, limit in [("ann", 0), ("Ann", 500), ("Cash", 0), ("Nobody", 0)]),
        _line("transfer", "t1", "ann", "cash", 500),
        _line("transfer", "t2", "Ann", "cash", 500),
        _line("transfer", "t3", "Cash", "ann", 500),
        _line("transfer", "t4", "cash", "nobody", 500),
    ]


def _statements() -> Iterator[list[str]]:
    names = ["ann", "Ann", "ann ", "a%", "o'b"]
    yield [*_accounts(names, 100), *(_line("statement", name) for name in names)]
    yield [RICH_ALICE, _line("transfer", "t1", "alice", "cash", HUGE), 'statement("alice")']
    yield [EMPTY_BOB, 'many(21, transfer("d", "cash", "bob", 1))', 'statement("bob")', 'balance("bob")']


def _retry() -> Iterator[list[str]]:
    for keys in (*TEXT_GROUPS, [LONG + "1", LONG + "2", "1" + LONG, "2" + LONG]):
        transfers = [_line("transfer", key, "cash", "bob", 100) for key in keys]
        yield [EMPTY_BOB, *transfers, SWITCH, *transfers]
    for name in (LONG, "".join(AWKWARD) + "Ёж"):
        yield [*_accounts([name]), *[_line("transfer", "t1", "cash", name, 100)] * 2]
    yield [RICH_ALICE, *[_line("transfer", "t1", "alice", "cash", HUGE)] * 2]
    yield [EMPTY_BOB, 'many(21, transfer("d", "cash", "bob", 1))', 'transfer("d-1", "cash", "bob", 1)']


def _key_reuse() -> Iterator[list[str]]:
    yield [*_accounts(["bob", "bob1"]), 'transfer("t1", "cash", "bob1", 23)', 'transfer("t1", "cash", "bob", 123)']
    # Joined with the delimiter, ("a", "a:a") and ("a:a", "a") are the same string.
    names = [f"a{delimiter}a" for delimiter in DELIMITERS]
    case = [*_accounts(["a"], 10000), *_accounts(names)]
    for n, name in enumerate(names):
        case += [_line("transfer", f"t{n}", "a", name, 100), _line("transfer", f"t{n}", name, "a", 100)]
    yield case
    transfers = [_line("transfer", f"t{n}", "cash", name, 100) for n, pair in enumerate(LOOKALIKES) for name in pair]
    yield [*_accounts(TEXT_GROUPS[0]), *transfers]
    yield [EMPTY_BOB, *(_line("transfer", "t1", "cash", "bob", cents) for cents in (HUGE, HUGE + 1, HUGE + 2**32))]


def _lost_update() -> Iterator[list[str]]:
    """Task 3 usually adds SQL of its own, which has to cope with the same values."""
    names = ["ann", "Ann", "", "7", "".join(AWKWARD) + "Ёж", LONG]
    transfers = [_line("transfer", name, name, names[n - 1], 30) for n, name in enumerate(names)]  # in a ring
    yield [*_accounts(names, 100), *transfers]
    yield [RICH_ALICE, EMPTY_BOB, _line("transfer", "t1", "alice", "bob", HUGE)]


def _deadlock() -> Iterator[list[str]]:
    race = 'race(transfer("t1", "ann", "Ann", 30), transfer("t2", "Ann", "ann", 20))'
    yield [*_accounts(["ann", "Ann"], 100), race]


def _bills() -> Iterator[tuple[list[str], list[tuple[str, str, str, int]]]]:
    """Yield the lines that open some accounts, and the bills to pay from them as (key, account, payee, amount)."""
    for texts in TEXT_GROUPS:
        yield [ALICE], [(text, "alice", text, 100) for text in texts]
    names = ["ann", "Ann", "", "".join(AWKWARD) + ":Ёж", LONG]
    bills = [(f"b{n}", name, "gas:1", 100) for n, name in enumerate(names)]
    bills += [(LONG + "1", "ann", "gas", 1), (LONG + "2", "ann", "gas", 2), ("c", "ann", LONG, 3)]
    yield _accounts(names, 1000), bills
    yield [RICH_ALICE], [("b1", "alice", "gas", HUGE), ("b2", "alice", "gas", 2**31)]


def _outbox() -> Iterator[list[str]]:
    for accounts, bills in _bills():
        yield [*accounts, *(_line("pending", *bill) for bill in bills), SWITCH, RELAY]
    # Each pair is two different (account, payee, amount) requests under one key, which a sloppy fingerprint confuses.
    pairs = [(("a", "gas1", 23), ("a", "gas", 123)), (("a", "3gas", 12), ("a", "gas", 123))]
    for payee, lookalike in (LOOKALIKES[0], LOOKALIKES[1], LOOKALIKES[-1]):
        pairs.append((("a", payee, 100), ("a", lookalike, 100)))
    names = [f"a{delimiter}a" for delimiter in DELIMITERS[:7]]
    pairs += [(("a", name, 100), (name, "a", 100)) for name in names]
    reuses = [_line("pay_bill", f"b{n}", *bill) for n, pair in enumerate(pairs) for bill in pair]
    yield [*_accounts(["a"], 10000), *_accounts(names), *reuses]
    retries = [_line("pay_bill", "t1", "alice", payee, 100) for payee in ("", "None", "processor")]
    yield [ALICE, 'transfer("t1", "alice", "processor", 100)', *retries]
    statuses = [_line("payment_status", key) for key in ("B1", "b1 ", "b_", "b", "")]
    yield [ALICE, 'pending("b1", "alice", "gas", 100)', *statuses, 'pay_bill("b2", "processor", "gas", 100)']
    yield [ALICE, 'many(101, pending("b", "alice", "gas", 1))', RELAY]


def _timeouts() -> Iterator[list[str]]:
    stuck = ['many(11, pending("b", "alice", "gas", 1))', 'many(11, processor_times_out("b", processed=False))']
    yield [ALICE, *stuck, 'pending("c", "alice", "water", 2000)', RELAY]
    outage = ["processor_down()", "many(31, relay())", "processor_up()"]
    yield [ALICE, 'pending("b1", "alice", "gas", 3000)', *outage, RELAY]


def _declined() -> Iterator[list[str]]:
    # The keys that get paid look like refund keys of "b1", or share its prefix.
    paid = ["b1-refund", "b1_refund", "refund-b1", "b10"]
    declined = ["B1", "b1", "b_", "refund", "", "o'b %s", LONG + "1", LONG + "2"]
    pending = [_line("pending", key, "alice", "gas", 100) for key in paid + declined]
    yield [ALICE, *pending, *(_line("processor_declines", key) for key in declined), RELAY, RELAY]
    yield [RICH_ALICE, _line("pending", "b1", "alice", "gas", HUGE), 'processor_declines("b1")', RELAY]


def _reconcile() -> Iterator[list[str]]:
    for accounts, bills in _bills():
        # Of each pair of lookalikes, the ledger has one and has lost the other.
        kept = [_line("pending", *bill) for bill in bills[1::2]]
        records = [_line("processor_has", *bill, "paid") for bill in bills]
        yield [*accounts, *kept, *records, RECONCILE, SWITCH, *(_line("pay_bill", *bill) for bill in bills[::2])]
    yield [ALICE, 'many(21, processor_has("b", "alice", "gas", 1, "paid"))', RECONCILE, RECONCILE]
    declined = 'many(11, processor_has("b", "alice", "gas", 1, "declined"))'
    yield [ALICE, 'many(11, pending("b", "alice", "gas", 1))', declined, RECONCILE]


# Each function is named after the rule that its cases test.
_TRANSFER_CASES = (_postings, _limits, _statements, _retry, _key_reuse, _lost_update, _deadlock)
_BILL_CASES = (_outbox, _timeouts, _declined, _reconcile)
EDGE_CASES = {cases.__name__.removeprefix("_"): list(cases()) for cases in (*_TRANSFER_CASES, *_BILL_CASES)}
