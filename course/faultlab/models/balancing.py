"""Load balancing: the same requests, handed to the same workers by different rules.

    choose(now_s)               a request has come: the name of the worker that gets it
    done(worker, now_s, ok)     the oldest open request of this worker has ended, well or badly
    join(worker)                there is a new worker

1. Each worker has a queue, and serves one request after the other.
2. A balancer sees no queue. It knows what it has handed out and what has come back.
3. `RoundRobin` gives in turn. `Weighted` does so too, and a worker of weight 3 gets three turns.
4. `LeastConnections` takes the worker with the fewest open requests, among equals the one whose last turn is longest
   ago. Without that the first of the list gets every request of a quiet hour.
5. `FastestResponse` takes the worker that promises the soonest answer: how long its answers took of late, times its
   open requests and the new one. A worker that fails at once looks very fast.
6. `AtRandom` draws a worker. `TwoChoices` draws two and takes the one with fewer open requests. Many balancers beside
   each other stay apart, where they would all run to the same emptiest worker.
7. A new worker has no open requests and no past, while its caches are still cold. Whoever looks for the emptiest fills
   it up to the others first; whoever looks for the fastest sends it everything until its first answer is there.
8. A worker that fails fast is always free, and so attracts requests. With `failure_s` a failure counts as an open
   request for so long.

Left out: workers that serve several requests at a time, connections that are kept, the way there and back.

Sources: M. Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing", 2001; nginx,
`ngx_http_upstream_module`; NetScaler, "Least response time method"; Google, "Site Reliability Engineering", 2016,
chapter 20 (a failure counts as an active request).
"""

from __future__ import annotations

import random
from collections import deque
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from heapq import heappop, heappush
from math import inf
from typing import NamedTuple, Protocol

from faultlab.sim.streams import stream

FAIL_S = 0.002  # what a worker takes that fails at once
LEARNED = 0.2  # the share of the newest answer in the mean response time


class Balancer(Protocol):
    """What decides which worker gets a request."""

    def choose(self, now_s: float) -> str:
        """A request has come: who gets it?"""

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        """The oldest open request of this worker has ended."""

    def join(self, worker: str) -> None:
        """There is a new worker."""


class RoundRobin:
    """In turn."""

    def __init__(self, workers: Sequence[str]) -> None:
        self.turns = deque(workers)

    def choose(self, now_s: float) -> str:
        self.turns.rotate(-1)
        return self.turns[-1]

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        """Nothing is learned."""

    def join(self, worker: str) -> None:
        self.turns.append(worker)


class Weighted:
    """In turn, and a worker of weight 3 has three turns, spread over the round as nginx spreads them."""

    def __init__(self, weights: Mapping[str, int]) -> None:
        self.weights = dict(weights)
        self.credit = dict.fromkeys(weights, 0)

    def choose(self, now_s: float) -> str:
        for worker, weight in self.weights.items():
            self.credit[worker] += weight
        chosen = max(self.credit, key=lambda worker: self.credit[worker])
        self.credit[chosen] -= sum(self.weights.values())
        return chosen

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        """Nothing is learned."""

    def join(self, worker: str) -> None:
        self.weights[worker], self.credit[worker] = 1, 0


class LeastConnections:
    """The fewest open requests; rules 4 and 8."""

    def __init__(self, workers: Sequence[str], failure_s: float = 0.0) -> None:
        self.open = dict.fromkeys(workers, 0)  # in the order of their last turn
        self.failure_s = failure_s
        self.failed: dict[str, list[float]] = {worker: [] for worker in workers}

    def load(self, worker: str, now_s: float) -> int:
        """The open requests, and the failures that still count."""
        if self.failed[worker]:
            self.failed[worker] = [at_s for at_s in self.failed[worker] if now_s < at_s + self.failure_s]
        return self.open[worker] + len(self.failed[worker])

    def take(self, worker: str) -> str:
        self.open[worker] = self.open.pop(worker) + 1  # to the end of the order
        return worker

    def choose(self, now_s: float) -> str:
        return self.take(self.emptiest(self.open, now_s))

    def emptiest(self, workers: Iterable[str], now_s: float) -> str:
        """The first of those that have the lowest load."""
        if not self.failure_s:
            return min(workers, key=self.open.__getitem__)
        return min(workers, key=lambda worker: self.load(worker, now_s))

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        self.open[worker] -= 1
        if not ok and self.failure_s:
            self.failed[worker].append(now_s)

    def join(self, worker: str) -> None:
        self.open, self.failed[worker] = {worker: 0, **self.open}, []


class AtRandom:
    """Whoever is drawn."""

    def __init__(self, workers: Sequence[str], rng: random.Random) -> None:
        self.names, self.rng = list(workers), rng

    def choose(self, now_s: float) -> str:
        return self.rng.choice(self.names)

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        """Nothing is learned."""

    def join(self, worker: str) -> None:
        self.names.append(worker)


class TwoChoices(LeastConnections):
    """The better one of two that are drawn."""

    def __init__(self, workers: Sequence[str], rng: random.Random, failure_s: float = 0.0) -> None:
        super().__init__(workers, failure_s)
        self.names, self.rng = list(workers), rng

    def choose(self, now_s: float) -> str:
        drawn = self.rng.sample(self.names, min(2, len(self.names)))
        return self.take(self.emptiest(drawn, now_s))

    def join(self, worker: str) -> None:
        super().join(worker)
        self.names.append(worker)


class FastestResponse:
    """The soonest answer, as rule 5 expects it; who has not answered yet counts as instant."""

    def __init__(self, workers: Sequence[str]) -> None:
        self.mean_s = dict.fromkeys(workers, 0.0)
        self.since_s: dict[str, deque[float]] = {worker: deque() for worker in workers}

    def choose(self, now_s: float) -> str:
        chosen = min(self.mean_s, key=self.expected)
        self.since_s[chosen].append(now_s)
        return chosen

    def expected(self, worker: str) -> tuple[float, int]:
        """The seconds until one more request is answered; among equals the fewest open requests decide."""
        waiting = len(self.since_s[worker])
        return self.mean_s[worker] * (waiting + 1), waiting

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        took_s = now_s - self.since_s[worker].popleft()
        self.mean_s[worker] += LEARNED * (took_s - self.mean_s[worker])

    def join(self, worker: str) -> None:
        self.mean_s[worker], self.since_s[worker] = 0.0, deque()


# The workers


@dataclass(frozen=True)
class Episode:
    """What befalls a worker from one moment to another: `speed` 0.2 is slow, 0 stands still; `fails` answers every
    request at once, with an error."""

    worker: str
    from_s: float
    to_s: float = inf
    speed: float = 1.0
    fails: bool = False


@dataclass(frozen=True)
class Traffic:
    """Requests at random moments. Each keeps a worker busy for `service_s` on average, and together they are `load` of
    what the first `workers` can do. `joins` says when further workers come."""

    workers: Sequence[str] = ("A", "B", "C", "D")
    load: float = 0.8
    until_s: float = 60.0
    service_s: float = 0.1
    episodes: Sequence[Episode] = ()
    joins: Mapping[str, float] = field(default_factory=dict)
    seed: int = 1

    def requests(self) -> list[tuple[float, float]]:
        """When each request comes, and how long it keeps a worker of speed 1: the same for every balancer."""
        rng = stream(self.seed, "requests")
        found, at_s = [], 0.0
        gap_s = self.service_s / (self.load * len(self.workers))
        while (at_s := at_s + rng.expovariate(1 / gap_s)) < self.until_s:
            found.append((at_s, rng.expovariate(1 / self.service_s)))
        return found


class Served(NamedTuple):
    """One request: who had it, when it came and when its answer did, and whether the answer was good."""

    worker: str
    at_s: float
    end_s: float
    ok: bool

    def __bool__(self) -> bool:
        return self.ok


@dataclass
class Tally:
    """What a balancer achieved: all requests in the order in which they came."""

    served: list[Served] = field(default_factory=list)

    def percentile_s(self, percent: float) -> float:
        """The time that so many percent of the good answers did not exceed; infinite if there was none."""
        return self.percentiles_s([percent])[0]

    def percentiles_s(self, percents: Sequence[float]) -> list[float]:
        """Several of them, for which the times are sorted once."""
        times = sorted([one.end_s - one.at_s for one in self.served if one.ok]) or [inf]
        return [times[max(0, -int(-len(times) * percent // 100) - 1)] for percent in percents]

    @property
    def failed(self) -> float:
        """The share of requests that were answered with an error."""
        return sum(not one.ok for one in self.served) / max(1, len(self.served))

    def open_at(self, worker: str, at_s: float) -> int:
        """How many requests this worker had at that moment, in its queue and in work."""
        return sum(one.worker == worker and one.at_s <= at_s < one.end_s for one in self.served)


def _span(episodes: Sequence[Episode], begin_s: float, needs_s: float) -> tuple[float, bool]:
    """When a request ends that its worker begins at `begin_s`, and whether well."""
    if not episodes:
        return begin_s + needs_s, True
    at_s = begin_s
    while True:
        now = next((e for e in episodes if e.from_s <= at_s < e.to_s), None)
        if now is not None and now.fails:
            return at_s + FAIL_S, False
        speed = 1.0 if now is None else now.speed
        until_s = now.to_s if now else min((e.from_s for e in episodes if e.from_s > at_s), default=inf)
        if needs_s <= (until_s - at_s) * speed or until_s == inf:
            return (at_s + needs_s / speed if speed else inf), True
        needs_s -= (until_s - at_s) * speed
        at_s = until_s


def balance(balancer: Balancer, traffic: Traffic, requests: Sequence[tuple[float, float]] | None = None) -> Tally:
    """Hand the requests of `traffic` to its workers as `balancer` says. KeyError if it names a worker that is none."""
    free_s = dict.fromkeys([*traffic.workers, *traffic.joins], 0.0)
    episodes = {worker: [e for e in traffic.episodes if e.worker == worker] for worker in free_s}
    joining = sorted(traffic.joins.items(), key=lambda pair: -pair[1])
    ends: list[tuple[float, int, str, bool]] = []
    tally = Tally()
    for number, (at_s, needs_s) in enumerate(traffic.requests() if requests is None else requests):
        while ends and ends[0][0] <= at_s:
            end_s, _number, worker, ok = heappop(ends)
            balancer.done(worker, end_s, ok)
        while joining and joining[-1][1] <= at_s:
            balancer.join(joining.pop()[0])
        worker = balancer.choose(at_s)
        end_s, ok = _span(episodes[worker], max(at_s, free_s[worker]), needs_s)
        free_s[worker] = end_s
        heappush(ends, (end_s, number, worker, ok))
        tally.served.append(Served(worker, at_s, end_s, ok))
    return tally


STRATEGIES: dict[str, Callable[[Sequence[str], int], Balancer]] = {
    "round robin": lambda workers, seed: RoundRobin(workers),
    "least connections": lambda workers, seed: LeastConnections(workers),
    "fastest response": lambda workers, seed: FastestResponse(workers),
    "two choices": lambda workers, seed: TwoChoices(workers, stream(seed, "choices")),
}
