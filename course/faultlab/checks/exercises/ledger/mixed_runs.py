"""Generates long test cases that mix a rule's operations with those of all the earlier rules.

Each crash or race happens at one fixed point, so a case can have many of them and still run only once.

A service may post a refund early, and restore lost payments in any order. So only `RICH`, which never runs short, has
declined payments or several lost ones at once, and no step reads its balance or its statement.
"""

from collections.abc import Callable, Iterator
from random import Random

from faultlab.checks.exercises.ledger.cases import BANK_ACCOUNTS, MISSING_ACCOUNT, Step, _line
from faultlab.checks.exercises.ledger.edge_cases import AWKWARD, LOOKALIKES, SWITCH
from faultlab.checks.exercises.ledger.examples import EXAMPLES
from faultlab.checks.exercises.ledger.model import Model
from faultlab.checks.exercises.ledger.processor import Processor

Lines = Iterator[str]

RULES = list(EXAMPLES)
# About how many lines each rule's run has after its setup.
LENGTHS = {
    **dict.fromkeys(("statements", "key_reuse", "declined", "reconcile_overdraft"), 40),
    **dict.fromkeys(("retry_crash", "deadlock", "outbox_crash", "relay_race", "reconcile_crash", "reconcile_race"), 24),
    "atomic": 14,
}
RICH, RICH_BALANCE = "rich", 10**9
RELAY, RECONCILE = Step("relay"), Step("reconcile")


class Workload:
    def __init__(self, rule: str, rng: Random) -> None:
        self._rule, self._rng = rule, rng
        self._has_races = rule.endswith(("race", "deadlock"))
        self._has_crashes = self._has_races or rule.endswith(("crash", "atomic"))
        self._customers = list(rng.choice(LOOKALIKES))
        self._unused_keys = [f"k{number}" for number in range(60, 0, -1)]
        self._unused_keys += [*rng.sample(AWKWARD, 2), *rng.choice(LOOKALIKES), *rng.sample([*BANK_ACCOUNTS, RICH], 1)]
        self._requests: list[Step] = []
        self._estimate = Model(Processor())  # ignores faults, and serves only to aim amounts at the credit limits

    def generate(self) -> list[str]:
        setup = list(self._open_accounts())
        lines: list[str] = []
        while len(lines) < LENGTHS[self._rule]:
            # Shuffling, unlike sampling, gets every kind of operation into even a short run.
            operations = self._operations()
            for operation in self._rng.sample(operations, len(operations)):
                lines += [SWITCH] * (self._rng.random() < 0.4) + list(operation())
        if self._covers("outbox"):
            lines += ["processor_up()", str(RELAY)]
        return [*setup, *lines, *self._read(), str(self._new_transfer())]

    def _covers(self, rule: str) -> bool:
        return RULES.index(rule) <= RULES.index(self._rule)

    def _operations(self) -> list[Callable[[], Lines]]:
        if self._covers("reconcile"):
            return [self._failover, self._failover, self._bill, self._relay, self._retry, self._read]
        if self._covers("outbox"):
            return [*[self._bill] * 3, self._relay, self._relay, self._transfer, self._retry, self._reject, self._read]
        return [*[self._transfer] * 3, self._reject, self._read, *[self._retry] * 2 * self._covers("retry")]

    def _open_accounts(self) -> Lines:
        scale = self._rng.choice([1, 1, 2**40 + 1])
        accounts = [(name, self._rng.randint(1, 9999) * scale, n * 2501) for n, name in enumerate(self._customers)]
        for name, balance, limit in [*accounts, (RICH, RICH_BALANCE, 0)]:
            self._estimate.limits[name] = limit
            self._estimate.apply(Step("transfer", (f":{name}", "cash", name, balance)))
            yield _line("account", name, balance, limit)

    def _new_request(self, method: str, source: str, recipient: str) -> Step:
        amount = self._rng.choice([1, 100, 100, self._rng.randint(1, 4000)])
        if source in self._customers:
            available = int(self._estimate.available(source))
            amount = max(1, self._rng.choice([amount, available // 2 + 1, available, available + 1]))
        request = Step(method, (self._unused_keys.pop(), source, recipient, amount))
        self._estimate.apply(request)
        self._requests.append(request)
        return request

    def _new_transfer(self) -> Step:
        return self._new_request("transfer", *self._rng.sample([*self._customers, self._rng.choice(BANK_ACCOUNTS)], 2))

    def _new_bill(self, account: str) -> Step:
        return self._new_request("pay_bill", account, self._rng.choice(["gas", "gas", "", account, *BANK_ACCOUNTS]))

    def _crash(self, call: Step) -> str:
        return f"crash({call}, after={self._rng.randint(2, 8 if call.args else 12)})"

    def _attempts(self, call: Step, rival: Callable[[], Step]) -> Lines:
        """Send a call until it gets a response."""
        if self._has_crashes:
            for _crash in range(self._rng.choice([0, 0, 0, 1] if self._has_races else [0, 1, 1, 2])):
                yield self._crash(call)
        if self._has_races:
            yield f"race({call}, {rival()}, schedule={[self._rng.randrange(2), self._rng.randint(2, 7)]})"
        else:
            yield str(call)

    def _transfer(self) -> Lines:
        transfer = self._new_transfer()
        if self._rule == "atomic":  # in task 1, each key is used only once
            yield self._crash(transfer)
        else:
            yield from self._attempts(transfer, self._rng.choice([lambda: transfer, *[self._new_transfer] * 3]))

    def _retry(self) -> Lines:
        if self._requests:
            request = self._rng.choice(self._requests)
            yield from self._attempts(request, lambda: request)

    def _reject(self) -> Lines:
        """Send an invalid request. Its error must not leave a lock or a transaction behind for the other instance."""
        if self._covers("key_reuse") and self._requests and self._rng.random() < 0.6:
            request = self._rng.choice(self._requests)
            yield from (_line(request.name, *request.args[:3], request.args[3] + 1), SWITCH, str(request))
        else:
            source = self._rng.choice(self._customers)
            target, amount = self._rng.choice([(source, 1), (MISSING_ACCOUNT, 1), ("cash", 0), ("cash", -1)])
            yield from (_line("transfer", self._unused_keys.pop(), source, target, amount), SWITCH)

    def _read(self) -> Lines:
        for account in self._customers:
            yield _line("balance", account)
            if not self._has_crashes:  # those runs belong to steps that may come before statements, or have races
                yield _line("statement", account)

    def _bill(self) -> Lines:
        bill = self._new_bill(self._rng.choice([RICH, RICH, RICH, *self._customers]))
        key, account = bill.args[:2]
        if account == RICH and self._rng.random() < 0.6:
            yield _line("processor_declines", key)
        if self._rng.random() < 0.4:
            yield _line("processor_times_out", key, self._rng.random() < 0.5)
        yield _line("payment_status", key)
        yield from self._attempts(bill, lambda: self._rng.choice([bill, RELAY]))

    def _relay(self) -> Lines:
        yield from self._rng.choice([[], [], ["processor_up()"], ["processor_up()"], ["processor_down()"]])
        yield from self._attempts(RELAY, lambda: RELAY)

    def _failover(self) -> Lines:
        rng = self._rng
        lost = [self._new_bill(account) for account in rng.sample([RICH, RICH, rng.choice(self._customers)], 2)]
        for bill in lost:
            yield _line("processor_has", *bill.args, "paid")
        if rng.random() < 0.4:
            yield _line("processor_has", self._unused_keys.pop(), RICH, "gas", 100, "declined")
        yield from map(str, rng.sample([*lost, RELAY], rng.randint(0, 2)))
        yield from self._attempts(RECONCILE, lambda: rng.choice([RECONCILE, RELAY, *lost]))
        if self._has_races:
            yield str(RECONCILE)
        yield str(rng.choice(lost))
