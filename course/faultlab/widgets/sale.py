"""The sale of exercise 3.2, which runs the learner's retry and breaker in their API's thread pool.

It's here and not in the notebook so that grading, which skips this package, doesn't wait for it. Learners' copies
import this module, so keep its names.
"""

import heapq
import random
import traceback
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any

from faultlab.errors import CircuitOpenError
from faultlab.i18n import _

type Learners = Any  # one of the learner's objects, which may be anything at all
type Client = Callable[[Callable[[], str], Learners, Payment], object]  # takes the call, a retry, and a breaker

REQUESTS, REQUESTS_PER_S, COLUMNS, COLUMN_S = 12_000, 100, 48, 2.5
HEALTHY_S, TIMEOUT_S = 0.07, 2


class Paused(BaseException):
    """A payment has to wait until the time in its argument."""


class Payment:
    """Overlaps with others without threads: after each wait, it reruns and replays its log."""

    def __init__(self, store: Store) -> None:
        self.store, self.step = store, 0
        self.log: list[Learners] = []
        self.is_served = self.was_dropped = False

    def once(self, action: Callable[[], Learners]) -> Learners:
        if self.step == len(self.log):
            try:
                self.log.append(action())
            except CircuitOpenError as error:
                self.log.append(error)
        result = self.log[self.step]
        self.step += 1
        if isinstance(result, CircuitOpenError):
            raise result
        return result

    def sleep(self, wait_s: float) -> None:
        ends_s = self.once(lambda: self.store.now_s + wait_s)
        if self.store.now_s < ends_s:
            raise Paused(ends_s)

    def status(self) -> str:
        wait_s, error = self.once(self.store.respond)
        self.sleep(wait_s)
        self.is_served, self.was_dropped = error is None, error is ConnectionResetError
        if error:
            raise error
        return "paid"

    def call(self, request: Callable[[], object]) -> object:
        """Replaces the breaker's own `call`, which would record a result again on every rerun."""
        breaker = self.store.breaker
        ticket = self.once(breaker._let_through)
        try:
            result = request()
        except Exception as error:
            failed = breaker._is_failure(error)
            self.once(lambda: breaker._record(ticket, failed))
            raise
        self.once(lambda: breaker._record(ticket, False))
        return result

    def run(self, client: Client) -> None:
        self.step = 0
        retry = self.store.notebook["Retry"](
            attempts_max=3,
            base_s=0.1,
            cap_s=1,
            deadline_s=10,
            is_retryable=self.store.notebook["s3_retryable"],
            clock=lambda: self.once(lambda: self.store.now_s),
            sleep=self.sleep,
            uniform=lambda low, high: self.once(lambda: self.store.rng.uniform(low, high)),
        )
        with suppress(OSError, CircuitOpenError):
            client(self.status, retry, self)


class Store:
    """One sale, in which the payment service hangs for `hang_s`."""

    def __init__(self, notebook: Mapping[str, Learners], hang_s: float, recovery_time_s: float) -> None:
        self.notebook, self.hang_s, self.rng = notebook, hang_s, random.Random(1)
        self.now_s = 0.0
        self.hung_calls = self.drops_seen = 0
        self.breaker = notebook["RateBreaker"](lambda: self.now_s)
        self.breaker._recovery_time_s = recovery_time_s
        self.asked: Counter[tuple[str, int]] = Counter()  # by workload and column
        self.served: Counter[tuple[str, int]] = Counter()
        self.busy, self.was_open = [0.0] * COLUMNS, [False] * COLUMNS

    def is_hung(self, at_s: float) -> bool:
        return 20 <= at_s < 20 + self.hang_s

    def respond(self) -> tuple[float, type[OSError] | None]:
        if self.is_hung(self.now_s):
            self.hung_calls += 1
            return TIMEOUT_S, TimeoutError
        return HEALTHY_S, ConnectionResetError if self.rng.random() < 0.03 else None

    def run(self, client: Client, threads: int, payment_threads: int) -> None:
        free = {"catalog": threads - payment_threads, "payments": payment_threads}
        payments = [Payment(self) if self.rng.random() < 0.2 else None for _request in range(REQUESTS)]
        events = [(n / REQUESTS_PER_S, n, True) for n in range(REQUESTS)]
        while events:
            self.now_s, n, is_new = heapq.heappop(events)
            payment, column = payments[n], n * COLUMNS // REQUESTS
            kind = "payments" if payment else "catalog"
            pool = kind if payment_threads else "catalog"
            if is_new:
                self.asked[kind, column] += 1
                self.was_open[column] = self.breaker.state != "CLOSED"
                self.busy[column] = max(self.busy[column], 1 - sum(free.values()) / threads)
                if free[pool] <= 0:
                    continue
                free[pool] -= 1
            try:
                if payment:
                    payment.run(client)
                    self.drops_seen += payment.was_dropped
                elif is_new:
                    raise Paused(self.now_s + HEALTHY_S)
            except Paused as pause:
                heapq.heappush(events, (pause.args[0], n, False))
                continue
            self.served[kind, column] += payment is None or payment.is_served
            free[pool] += 1

    def percent(self, kind: str, columns: Sequence[int]) -> int:
        return 100 * sum(self.served[kind, n] for n in columns) // sum(self.asked[kind, n] for n in columns)

    def goals(self) -> dict[str, tuple[bool, object]]:
        """Return whether each goal is met, and the result."""
        catalog = min(self.percent("catalog", [n]) for n in range(COLUMNS))
        payments = self.percent("payments", [n for n in range(COLUMNS) if not self.is_hung(n * COLUMN_S)])
        return {
            _("calls to the hung service ≤ 25"): (self.hung_calls <= 25, self.hung_calls),
            _("catalog, worst 2.5 s ≥ 95%"): (catalog >= 95, f"{catalog}%"),
            _("payments outside the hang ≥ 90%"): (payments >= 90, f"{payments}%"),
            _("drops that customers see ≤ 5"): (self.drops_seen <= 5, self.drops_seen),
        }

    def draw(self, label: str) -> None:
        def row(name: str, marks: Iterable[bool]) -> None:
            print(f"  {name:14}", "".join("#" if mark else "." for mark in marks))

        print(f"{label:17}0       20      40      60      80      {_('{n} s', n=100)}")
        row(_("{n} s hang", n=self.hang_s), (self.is_hung(n * COLUMN_S) for n in range(COLUMNS)))
        print(f"  {_('busy threads'):14}", "".join("▁▂▃▄▅▆▇█"[int(7 * fraction)] for fraction in self.busy))
        row(_("circuit open"), self.was_open)
        row(_("catalog down"), (self.percent("catalog", [n]) < 75 for n in range(COLUMNS)))
        row(_("payments down"), (self.percent("payments", [n]) < 75 for n in range(COLUMNS)))


class CantRun(Exception):
    """The message says what the learner has to fix."""


class Sale:
    """`notebook` has the learner's variables. `tasks` has those that the sale needs, and the task that defines each."""

    def __init__(self, notebook: Mapping[str, Learners], tasks: Mapping[str, str]) -> None:
        self._notebook, self._tasks = notebook, tasks

    def __call__(
        self,
        label: str,
        client: Client,
        payment_threads: int = 0,
        recovery_time_s: float = 30,
        hangs_s: Sequence[float] = (15, 30, 35, 45),
    ) -> None:
        try:
            stores = self._run(client, payment_threads, recovery_time_s, hangs_s)
        except CantRun as problem:
            print("✗", problem)
            return
        worst = min(stores, key=lambda store: sum(is_met for is_met, _result in store.goals().values()))
        if not worst.hung_calls and not worst.percent("payments", range(COLUMNS)):
            print("✗", _("No payment was checked. Does anything call status()?"))
            return
        worst.draw(label)
        print(f"\n  {_('Goal, for a hang of'):32}", *(f"{_('{n} s', n=hang_s):>6} " for hang_s in hangs_s))
        for goal in worst.goals():
            results = [store.goals()[goal] for store in stores]
            print(f"  {goal:32}", *(f"{value:>4} {'✓' if is_met else '✗'} " for is_met, value in results))
        print()

    def _run(self, client: Client, payment_threads: int, recovery_s: float, hangs_s: Sequence[float]) -> list[Store]:
        for name, task in self._tasks.items():
            if name not in self._notebook:
                raise CantRun(_("Finish {name} ({task}) and run its cell first.", name=name, task=task))
        plan = self._notebook["BULKHEAD"]
        threads = next(pool["threads"] for pool in plan["pools"] if pool["name"] == plan["routes"]["api"])
        if payment_threads not in range(threads):
            raise CantRun(
                _(
                    "payment_threads must be an integer from 0 to {most}: your API pool has {threads}.",
                    most=threads - 1,
                    threads=threads,
                )
            )
        if not isinstance(recovery_s, int | float) or recovery_s < 0:
            raise CantRun(_("recovery_time_s must be a number of seconds, 0 or more."))
        try:
            stores = [Store(self._notebook, hang_s, recovery_s) for hang_s in hangs_s]
            for store in stores:
                store.run(client, threads, payment_threads)
        except NotImplementedError as error:
            frame, _line = list(traceback.walk_tb(error.__traceback__))[-1]
            name = frame.f_code.co_qualname
            task = self._tasks.get(name.partition(".")[0], _("your code"))
            raise CantRun(_("Finish {name} ({task}) first.", name=name, task=task)) from None
        except TypeError as error:
            raise CantRun(_("{error}. Does each call() get a function, such as a lambda?", error=error)) from None
        except AttributeError as error:
            if not isinstance(error.obj, self._notebook["RateBreaker"]):
                raise
            raise CantRun(
                _(
                    "Your breaker has no {name}. To overlap calls, this simulator needs the starter's methods.",
                    name=error.name,
                )
            ) from None
        return stores
