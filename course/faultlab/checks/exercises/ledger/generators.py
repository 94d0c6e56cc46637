"""The hidden test cases. They test the same rules as the examples, with other names, amounts, and orders."""

from collections.abc import Callable
from functools import partial
from random import Random

from faultlab.checks.exercises.ledger.cases import _line as line
from faultlab.checks.exercises.ledger.cases import literal
from faultlab.checks.exercises.ledger.edge_cases import LOOKALIKES, RECONCILE, RELAY, SWITCH

NAMES = ("ana", "boris", "chen", "dara", "emil", "farah", "goran", "hana")
PAYEES = ("gas", "water", "phone", "rent")

# More than the small amounts of any one case add up to, so that an account runs short only where a case intends it.
FUNDS = 50_000


def _with_lookalikes(rng: Random, texts: list[str]) -> list[str]:
    """Replace the first two texts with a pair that's easy to confuse, prefixed with the first text, and shuffle."""
    if len(texts) < 2:
        return texts
    lookalikes = [texts[0] + suffix for suffix in rng.choice(LOOKALIKES)]
    return rng.sample(lookalikes + texts[2:], len(texts))


def _keys(rng: Random, count: int) -> list[str]:
    return _with_lookalikes(rng, [f"k{number}" for number in rng.sample(range(1, 1000), count)])


def _small_amount(rng: Random) -> int:
    return rng.randint(1, 4000)


def _accounts(rng: Random, count: int) -> tuple[list[str], list[str]]:
    names = _with_lookalikes(rng, rng.sample(NAMES, count))
    return names, [f"account({literal(name)}, balance={FUNDS})" for name in names]


def _transfers(rng: Random, count: int) -> tuple[list[str], list[str], list[str]]:
    """Return the names of two accounts, the lines that open them, and `count` transfers."""
    names, setup = _accounts(rng, 2)
    accounts = [*names, "cash"]
    transfers = [line("transfer", key, *rng.sample(accounts, 2), _small_amount(rng)) for key in _keys(rng, count)]
    return names, setup, transfers


def _bills(rng: Random, count: int) -> tuple[list[str], list[tuple[str, str, str, int]]]:
    names, setup = _accounts(rng, min(count, 2))
    return setup, [(key, rng.choice(names), rng.choice(PAYEES), _small_amount(rng)) for key in _keys(rng, count)]


def postings(rng: Random) -> list[str]:
    _names, setup, transfers = _transfers(rng, 5)
    return setup + transfers


def limits(rng: Random) -> list[str]:
    credit_limits = {name: rng.choice([0, 2500, 70_000]) for name in rng.sample(NAMES, 2)}
    lines = [f'account("{name}", balance=100, credit_limit={limit})' for name, limit in credit_limits.items()]
    available = {name: limit + 100 for name, limit in credit_limits.items()}
    for key in _keys(rng, 6):
        source, target = rng.sample(list(available), 2)
        amount = max(1, rng.choice([available[source], available[source] + 1, available[source] // 2]))
        lines.append(line("transfer", key, source, target, amount))
        if amount <= available[source]:
            available[source] -= amount
            available[target] += amount
    return lines


def statements(rng: Random) -> list[str]:
    names, setup, transfers = _transfers(rng, 5)
    return setup + transfers + [line("statement", name) for name in [*names, "cash"]]


def append_only(rng: Random) -> list[str]:
    (name,), setup = _accounts(rng, 1)
    attempts = ["UPDATE entries SET key = key || 'x'", f"DELETE FROM entries WHERE account = '{name}'"]
    return setup + [line("tamper", sql) for sql in attempts]


def crash(retries: bool, rng: Random) -> list[str]:
    _names, setup, (interrupted, following) = _transfers(rng, 2)
    lines = [*setup, f"crash({interrupted})", following]
    return [*lines, interrupted] if retries else lines


def retry(rng: Random) -> list[str]:
    names, setup, transfers = _transfers(rng, 2)
    transfers.append(line("transfer", "it's 100%s", *names, FUNDS * 2))
    transfers.append(line("transfer", "top-up", "cash", names[0], FUNDS * 2))
    return [*setup, *transfers, SWITCH, *rng.sample(transfers, len(transfers))]


def key_reuse(rng: Random) -> list[str]:
    (source, target, third), setup = _accounts(rng, 3)
    (key,) = _keys(rng, 1)
    amount = _small_amount(rng)
    changed = [(third, target, amount), (source, third, amount), (source, target, amount + 1)]
    original = line("transfer", key, source, target, amount)
    reuses = [line("transfer", key, *args) for args in rng.sample(changed, 3)]
    return [*setup, original, SWITCH, *reuses, original]


def retry_race(rng: Random) -> list[str]:
    names, setup = _accounts(rng, 2)
    (key,) = _keys(rng, 1)
    amount = _small_amount(rng)
    # The two share no account, so only their key can make one of them wait.
    first, second = (
        line("transfer", key, names[0], "cash", amount),
        line("transfer", key, names[1], "processor", amount),
    )
    return [*setup, f"race({first}, {second})"]


def overdraft(rng: Random) -> list[str]:
    source, *targets = rng.sample(NAMES, 3)
    limit = rng.randint(6000, 9000)  # enough for either transfer, but not for both
    first, second = (line("transfer", f"to-{target}", source, target, rng.randint(5000, 5900)) for target in targets)
    setup = [f'account("{source}", credit_limit={limit})', *(line("account", target) for target in targets)]
    return [*setup, f"race({first}, {second}, preemptions=2)"]


def lost_update(rng: Random) -> list[str]:
    (name, recipient), setup = _accounts(rng, 2)
    deposit = line("transfer", "in", "cash", name, _small_amount(rng))
    payment = line("transfer", "out", name, recipient, _small_amount(rng))
    return [*setup, f"race({deposit}, {payment})"]


def deadlock(rng: Random) -> list[str]:
    (name,), setup = _accounts(rng, 1)
    deposit = line("transfer", "in", "cash", name, _small_amount(rng))
    withdrawal = line("transfer", "out", name, "cash", _small_amount(rng))
    return [*setup, f"race({deposit}, {withdrawal})"]


def outbox(rng: Random) -> list[str]:
    setup, bills = _bills(rng, 4)
    calls = [line("pay_bill", *bill) for bill in bills] + [RELAY, SWITCH]
    return [*setup, *rng.sample(calls, len(calls)), RELAY]


def timeouts(rng: Random) -> list[str]:
    setup, bills = _bills(rng, 4)
    faults = [line("processor_times_out", key, rng.random() < 0.5) for key, *_details in rng.sample(bills, 2)]
    payments = [line("pay_bill", *bill) for bill in bills]
    return [*setup, *faults, *payments, RELAY, SWITCH, "processor_up()", RELAY]


def declined(rng: Random) -> list[str]:
    setup, bills = _bills(rng, 4)
    faults = [line("processor_declines", key) for key, *_details in rng.sample(bills, 2)]
    return [*setup, *faults, *(line("pay_bill", *bill) for bill in bills), RELAY, SWITCH, RELAY]


def outbox_crash(rng: Random) -> list[str]:
    setup, (bill,) = _bills(rng, 1)
    call = line("pay_bill", *bill)
    return [*setup, line("processor_declines", bill[0]), f"crash({call})", call, RELAY]


def relay_race(rng: Random) -> list[str]:
    setup, bills = _bills(rng, 2)
    faults = [line("processor_declines", bills[0][0]), line("processor_times_out", bills[1][0], False)]
    pending = [line("pending", *bill) for bill in bills]
    return [*setup, *pending, *faults, f"race({RELAY}, {RELAY})", "processor_up()", RELAY]


def reconcile(rng: Random) -> list[str]:
    setup, bills = _bills(rng, 5)
    pending = [line("pending", *bill) for bill in bills[:3]]
    records = [line("processor_has", *bill, rng.choice(["paid", "paid", "declined"])) for bill in bills[1:]]
    return [*setup, *pending, *rng.sample(records, len(records)), RECONCILE, SWITCH, RECONCILE, RELAY]


def reconcile_overdraft(rng: Random) -> list[str]:
    name, limit = rng.choice(NAMES), _small_amount(rng)
    bills = [(key, name, rng.choice(PAYEES), limit + _small_amount(rng)) for key in _keys(rng, 2)]
    records = [line("processor_has", *bill, "paid") for bill in bills]
    retries = [line("pay_bill", *bill) for bill in bills]
    return [f'account("{name}", credit_limit={limit})', *records, retries[0], RECONCILE, *retries, RELAY]


def reconcile_crash(rng: Random) -> list[str]:
    setup, (bill,) = _bills(rng, 1)
    record = line("processor_has", *bill, "paid")
    return [*setup, record, f"crash({RECONCILE})", RELAY, RECONCILE, line("pay_bill", *bill)]


def reconcile_race(rng: Random) -> list[str]:
    setup, (bill,) = _bills(rng, 1)
    record = line("processor_has", *bill, "declined")
    return [*setup, line("pending", *bill), record, f"race({RECONCILE}, {RECONCILE})", RECONCILE]


# Each function is named after its rule. A crash or a race takes dozens of runs, so each rule gets one hidden case.
_BY_TASK = (
    (postings, limits, statements, append_only),
    (retry, key_reuse, retry_race),
    (overdraft, lost_update, deadlock),
    (outbox, timeouts, declined, outbox_crash, relay_race),
    (reconcile, reconcile_overdraft, reconcile_crash, reconcile_race),
)
GENERATORS: dict[str, Callable[[Random], list[str]]] = {rule.__name__: rule for task in _BY_TASK for rule in task}
GENERATORS |= {"atomic": partial(crash, False), "retry_crash": partial(crash, True)}
