"""Checks for the load balancers (exercise 3.7, task 4)."""

import math
import random
from collections import Counter
from collections.abc import Iterator
from typing import Any, ClassVar

from faultlab.checks.judging import Code, Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import Beyond, HardCases, Isolation
from faultlab.formatting import first_few, seconds
from faultlab.i18n import N_, _

PENALTY_S = 10  # how long a failed request counts as in flight
_NEAR_S = 0.0625  # how close a test gets to a penalty's expiry; exact in binary
_ROUNDING_S = 0.0011  # a solution may count in milliseconds, so this close to an expiry, either result is allowed
_MANY = 1_100
_NAMES = [*(f"w{number}" for number in range(1, 13)), "W1", "w"]
REQUESTS = 1000  # the sample size for `TwoChoices`
NOISE = 80  # five standard deviations of a worker's count


def example(*steps: tuple[str, float] | tuple[str, float, bool]) -> str:
    """Build a test case. A step (request, now_s) starts a request, and (request, now_s, ok) finishes it."""
    forms = {2: "{} = balancer.choose({})", 3: "balancer.done({}, {}, {})"}
    return "\n".join(["balancer = Balancer(['B', 'A'])", *(forms[len(step)].format(*step) for step in steps)])


# B has failed twice, at 1 s and at 5 s. A has r4 in flight, and it was chosen last.
_TWO_FAILURES = (("r1", 0), ("r2", 0), ("r3", 0), ("r4", 0), ("r2", 0, True), ("r1", 1, False), ("r3", 5, False))


@register_spec
class Balancer(Spec):
    topic = "balancer"
    objects = ("Balancer",)
    rules: ClassVar = {
        "fewest": N_("Rule 1: The worker with the fewest in-flight requests gets the next one"),
        "turns": N_("Rule 2: A tie goes to the worker that was chosen least recently"),
        "failures": N_("Rule 3: A failed request counts as in flight for another 10 s"),
    }
    examples: ClassVar = {
        "fewest": [
            example(("r1", 0), ("r2", 1), ("r2", 2, True), ("r3", 3)),
            example(("r1", 0), ("r2", 0), ("r1", 0, True))
            + "\nBalancer(['B', 'A']).choose(0)\nr3 = balancer.choose(1)",
        ],
        "turns": [
            example(("r1", 0), ("r1", 0, True), ("r2", 0), ("r2", 0, True), ("r3", 0)),
            example(("r1", 0), ("r2", 0), ("r3", 0), ("r1", 0, True), ("r4", 1)),
            example(("r1", 0), ("r2", 0), ("r1", 1, False), ("r3", 2)),
            example(("r1", 0), ("r2", 0), ("r2", 1, True), ("r1", 1, True), ("r3", 2)),
            "balancer = Balancer(names := ['B', 'A'])\nBalancer(names).choose(0)\nr1 = balancer.choose(1)",
        ],
        "failures": [
            example(("r1", 0), ("r1", 0.5, False), ("r2", 1), ("r2", 1, True), ("r3", 10.25)),
            example(("r1", 0), ("r2", 0), ("r2", 0.5, False), ("r3", 10.75)),
            *(example(*_TWO_FAILURES, ("r5", now_s)) for now_s in (6, 12)),
            *(example(*_TWO_FAILURES, ("r4", 5, True), ("r5", now_s)) for now_s in (12, 20)),
        ],
    }
    cases_per_seed = 3
    time_factor = 2
    _isolation = Isolation("turns", per_batch=4)
    _hard_cases = (
        HardCases("_odd_times", 8),
        HardCases("_many_workers", 2),
        HardCases("_backlog", 1),
        HardCases("_hung", 1),
    )
    _beyond = (
        Beyond("_large_pool", covered=len(_NAMES) - 1, largest=256),
        Beyond("_backlog", largest=10_000),
        Beyond("_hung"),
    )
    prelude = """
def start_requests(balancer, count, now_s):
    return [balancer.choose(now_s) for _ in range(count)]
def finish_requests(balancer, count, worker, now_s, ok):
    for _ in range(count):
        balancer.done(worker, now_s, ok)
def serve_requests(balancer, count, now_s):
    chosen = []
    for _ in range(count):
        chosen.append(balancer.choose(now_s))
        balancer.done(chosen[-1], now_s, True)
    return chosen
"""

    @operation("balancer = Balancer({workers})", shrink=["workers"])
    def new(self, result: Result, workers: list[str]) -> None:
        self.assume(bool(workers))
        self.workers, self.order = workers, list(workers)  # `order` starts with the least recently chosen
        self.in_flight: dict[str, str] = {}  # each request's worker
        self._active = dict.fromkeys(workers, 0)
        self.failed: Counter[tuple[str, float]] = Counter()  # by worker and time

    @operation("balancer = Balancer(names := {workers})")
    def _new_with_named_list(self, result: Result, workers: list[str]) -> None:
        """Naming the list lets a test case give the same one to a second balancer."""
        self.new(result, workers)

    @operation("Balancer({workers}).choose(0)")
    def another_balancer(self, result: Result, workers: list[str]) -> None:
        """Using a second balancer must not affect the first."""

    @operation("balancer.done({request}, {now_s}, {ok})")
    def done(self, result: Result, request: str, now_s: float, ok: bool) -> None:
        self.assume(request in self.in_flight)
        self._finish(result, 1, self.in_flight.pop(request), now_s, ok)

    @operation("finish_requests(balancer, {count}, {worker}, {now_s}, {ok})")
    def _finish(self, result: Result, count: int, worker: str, now_s: float, ok: bool) -> None:
        self.assume(0 < count <= self._active.get(worker, 0))
        self._active[worker] -= count
        if not ok:
            self.failed[worker, now_s] += count
        if result.error:
            self.value_of(self._load_rules(), result)

    def _load_rules(self) -> list[str]:
        """Return the rules that could be at fault if a worker's load is miscounted."""
        return ["failures", "fewest"] if self.failed else ["fewest"]

    @operation("{request} = balancer.choose({now_s})")
    def choose(self, result: Result, request: str, now_s: float) -> None:
        self._judge_choice(result, now_s)
        self.in_flight[request] = result.value

    @operation("start_requests(balancer, {count}, {now_s})")
    def _start(self, result: Result, count: int, now_s: float) -> None:
        for chosen in result.value if isinstance(result.value, list) else [None]:
            self._judge_choice(Result(value=chosen, error=result.error), now_s)
            self.assume(not self.violations)

    @operation("serve_requests(balancer, {count}, {now_s})")
    def _serve(self, result: Result, count: int, now_s: float) -> None:
        for chosen in result.value if isinstance(result.value, list) else [None]:
            self._judge_choice(Result(value=chosen, error=result.error), now_s)
            self.assume(not self.violations)
            self._active[str(chosen)] -= 1

    def _judge_choice(self, result: Result, now_s: float) -> None:
        active, load = self._active, dict(self._active)
        for (worker, at_s), count in self.failed.items():
            self.assume(abs(now_s - at_s - PENALTY_S) > _ROUNDING_S)
            load[worker] += count * (now_s - at_s < PENALTY_S)
        best = min(self.order, key=load.__getitem__)
        chosen: Any = result.value
        explanation = _("In flight: {active}.", active=active) if chosen != best else ""
        if self.failed and chosen != best:
            ages = (f"{worker}: {seconds(now_s - at_s)}" for worker, at_s in self.failed.elements())
            explanation += " " + _("Time since each failure: {ages}.", ages=first_few(ages, 12))
        if chosen not in self.workers or load[chosen] > load[best]:
            self.expect(self._load_rules(), result, best, explanation, what="choose")
        # A rule counts as satisfied only where it decides the outcome.
        self.satisfied.add("fewest")
        if best != min(self.order, key=active.__getitem__):
            self.satisfied.add("failures")
        if chosen != best:
            explanation += " " + _("Least recently chosen first: {order}.", order=self.order)
            rules = ["turns", *self._load_rules()]
            if any(now_s - at_s > PENALTY_S for _worker, at_s in self.failed):
                rules.insert(0, "failures")  # it's more likely to have missed an expiry than to break this tie wrongly
            self.expect(rules, result, best, explanation, what="choose", keep_going=True)
        elif best != min(self.workers, key=load.__getitem__):
            self.expect("turns", result, best, what="choose", keep_going=True)
        active[chosen] += 1
        self.order.sort(key=lambda worker: worker == chosen)  # moves it to the end

    def describe(self, result: Result) -> str:
        return str(result) if ".choose" in result.line else super().describe(result)

    def generate(self, rng: random.Random) -> Iterator[str]:
        return self._case(rng, rng.sample("ABCD", rng.choice([1, 2, 2, 3, 3, 4])), [0.375, 3], _NEAR_S)

    def _odd_times(self, rng: random.Random) -> Iterator[str]:
        return self._case(rng, rng.sample(_NAMES, 2), [1 / 3, 0.007, rng.choice([61.3, 90_000.1, 1.7e9])], 0.002, 45)

    def _many_workers(self, rng: random.Random) -> Iterator[str]:
        workers = rng.sample(_NAMES, len(_NAMES))
        yield self.line("new", rng, workers=workers)
        yield self.line("_start", rng, count=3 * len(workers), now_s=0)
        for worker in rng.sample(workers, 9):
            yield self.line("_finish", rng, count=rng.randint(1, 3), worker=worker, now_s=1, ok=rng.random() < 0.7)
        for now_s in (2, 12):
            yield self.line("_start", rng, count=2 * len(workers), now_s=now_s)

    def _hung(self, rng: random.Random, many: int = _MANY) -> Iterator[str]:
        """One request never finishes, so its worker stays the busiest, however long ago it was chosen."""
        yield self.line("new", rng, workers=["A", "B"])
        yield self.line("_start", rng, count=1, now_s=0)
        yield self.line("_serve", rng, count=many, now_s=1)

    def _large_pool(self, rng: random.Random, size: int) -> Iterator[str]:
        workers = [f"w{number}" for number in range(size)]
        yield self.line("new", rng, workers=workers)
        yield self.line("_start", rng, count=2 * size, now_s=0)
        yield self.line("_finish", rng, count=1, worker=workers[-1], now_s=1, ok=True)
        yield self.line("_start", rng, count=2, now_s=1)

    def _backlog(self, rng: random.Random, many: int = _MANY) -> Iterator[str]:
        """Build up long queues, and then probe each rule where a miscount can't pass for a tie."""
        one, other = rng.sample("AB", 2)
        yield self.line("new", rng, workers=[one, other])
        yield from [self.line("_start", rng, count=math.ceil(many / 2), now_s=0)] * 4
        day_s = 90_000
        # How many requests finish, where, and how; and how many start afterward, and when.
        for finished, worker, ok, started, now_s in (
            (2, other, True, 4, day_s),
            (300, one, True, 302, day_s),
            (many, one, False, 0, day_s),
            (2, other, True, 4, day_s + 9),
            (many - 2, other, True, 4, day_s + 11),
        ):
            yield self.line("_finish", rng, count=finished, worker=worker, now_s=now_s, ok=ok)
            yield self.line("_start", rng, count=started, now_s=now_s)

    def _case(
        self, rng: random.Random, workers: list[str], waits_s: list[float], near_s: float, length: int = 30
    ) -> Iterator[str]:
        failure_rate = rng.choice([0, 0.3, 0.7])
        yield self.line("new", rng, workers=workers)
        now_s = rng.choice([0, 0.75, 500.5])
        requests: list[Code] = []
        expiries: list[float] = []
        for number in range(1, length + 1):
            # Sometimes jump to just before or after a penalty expires.
            edges = [at_s + rng.choice([-near_s, near_s]) for at_s in expiries if at_s > now_s + near_s]
            now_s = rng.choice([now_s] * 5 + [now_s + rng.choice(waits_s), *edges[-2:]])
            if rng.random() < 0.03:
                yield self.line("another_balancer", rng, workers=workers)
            elif len(requests) < rng.randint(1, 6):
                requests.append(Code(f"r{number}"))
                yield self.line("choose", rng, request=requests[-1], now_s=now_s)
            else:
                request = requests.pop(rng.randrange(len(requests)))
                ok = rng.random() >= failure_rate
                if not ok:
                    expiries.append(now_s + PENALTY_S)
                yield self.line("done", rng, request=request, now_s=now_s, ok=ok)


@register_spec
class TwoChoices(Spec):
    """A statistical test: `count_choices` sets up the given loads, and then counts where further requests go.

    It can't choose a worker, so it starts requests until each has at least its load, and then finishes the surplus.
    The other operations need no statistics, because a worker that's busier than all the others can never win."""

    topic = "balancer"
    objects = ("TwoChoices",)
    rules: ClassVar = {"two_choices": N_("The less loaded of two randomly sampled workers gets the request")}
    examples: ClassVar = {
        "two_choices": ["count_choices({'A': 2, 'B': 1})", "count_choices({'A': 0, 'B': 2, 'C': 1, 'D': 3})"]
    }
    cases_per_seed = 1
    time_factor = 2
    _isolation = Isolation("two_choices", per_batch=4)
    _hard_cases = (HardCases("_distribution", 4), HardCases("_many_workers", 2), HardCases("_backlog", 1))
    prelude = f"""
import collections, random
random.seed(0)
{Balancer.prelude}
def count_choices(in_flight):
    random.seed(repr(in_flight))  # so a submission always gets the same grade
    balancer, wanted, started = TwoChoices(list(in_flight)), collections.Counter(in_flight), collections.Counter()
    def choose():
        if (worker := balancer.choose(0.0)) not in list(in_flight):
            raise ValueError(f"choose returned {{worker!r}}, which isn't a worker")
        return worker
    for request in range(50):  # otherwise, counting only `done` would rank the workers correctly too
        balancer.done(choose(), 0.0, True)
    while wanted - started and started.total() < 400:
        started[choose()] += 1
    for worker in (started - wanted).elements():
        balancer.done(worker, 0.0, True)
    chosen = dict.fromkeys(in_flight, 0)
    for request in range({REQUESTS}):
        chosen[worker := choose()] += 1
        balancer.done(worker, 0.0, request % 2 == 0)
    return chosen
"""

    @operation("count_choices({loads})", loads=lambda _spec, rng: {name: rng.randint(0, 4) for name in "ABCDE"})
    def count_choices(self, result: Result, loads: dict[str, int]) -> None:
        counts = self.value_of("two_choices", result)
        pairs = math.comb(len(loads), 2)
        why = _("With {loads} in flight, 1,000 more requests ran one at a time, half with ok=False.", loads=loads)
        for worker, load in loads.items():
            # The worker wins the pairs in which the other one is busier, and it may win the ties.
            min_rate = sum(load < rival for rival in loads.values()) / pairs
            max_rate = (sum(load <= rival for rival in loads.values()) - 1) / pairs
            expected = round(REQUESTS * (min_rate + max_rate) / 2)
            tolerance = round(REQUESTS * (max_rate - min_rate) / 2) + NOISE if max_rate else 0
            actual = counts.get(worker) if isinstance(counts, dict) else None
            label = _("Requests sent to {name}", name=worker)
            self.expect("two_choices", actual, expected, why, what=label, tolerance=tolerance)

    @operation("balancer = TwoChoices({workers})")
    def _new(self, result: Result, workers: list[str]) -> None:
        self.assume(len(set(workers)) > 1)
        self._active = dict.fromkeys(workers, 0)

    @operation("start_requests(balancer, {count}, {now_s})")
    def _start(self, result: Result, count: int, now_s: float) -> None:
        choices = self.value_of("two_choices", result)
        for chosen in choices if isinstance(choices, list) else [choices]:
            second_highest = sorted(self._active.values())[-2]
            allowed = [worker for worker, load in self._active.items() if load <= second_highest]
            if chosen not in allowed:
                why = _("In flight: {active}.", active=self._active)
                self.expect("two_choices", chosen, allowed[0], why, what="choose")
            self._active[chosen] += 1
        self.satisfied.add("two_choices")

    @operation("finish_requests(balancer, {count}, {worker}, {now_s}, {ok})", ok=[True, False])
    def _finish(self, result: Result, count: int, worker: str, now_s: float, ok: bool) -> None:
        self.assume(0 < count <= self._active.get(worker, 0))
        self._active[worker] -= count

    def generate(self, rng: random.Random, scale: int = 1) -> Iterator[str]:
        """Two workers' loads must even out, so the generator knows them without seeing the choices."""
        now_s = 0.0
        yield self.line("_new", rng, workers=rng.sample("AB", 2))
        yield self.line("_start", rng, count=6 * scale, now_s=now_s)
        for _round in range(4):
            now_s += rng.choice([0, 1 / 3, 11, 90_000])
            count = rng.randint(1, 3) * min(scale, 10)
            yield self.line("_finish", rng, count=count, worker=rng.choice("AB"), now_s=now_s)
            yield self.line("_start", rng, count=count + rng.choice([0, 2]), now_s=now_s)

    def _backlog(self, rng: random.Random) -> Iterator[str]:
        return self.generate(rng, scale=_MANY // 3)

    def _distribution(self, rng: random.Random) -> Iterator[str]:
        for names in ("ABC", "ABCD", "ABCDEF"):
            yield self.line("count_choices", rng, loads=dict(zip(names, rng.sample(range(6), 6), strict=False)))
        yield self.line("count_choices", rng)

    def _many_workers(self, rng: random.Random) -> Iterator[str]:
        """Only the least loaded workers get more than `NOISE` requests, so put one where sampling might miss it."""
        loads = {name: rng.randint(1, 4) for name in _NAMES}
        yield self.line("count_choices", rng, loads=loads | {_NAMES[-1]: 0})
