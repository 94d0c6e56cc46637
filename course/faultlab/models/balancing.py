"""Load-balancing strategies, and a simulator that compares them on identical traffic.

1. Each worker has a FIFO queue and serves one request at a time.
2. A balancer can't see the queues. It knows only which requests it has assigned and which have completed.
3. `RoundRobin` cycles through the workers. `Weighted` does too, but a worker of weight 3 gets three turns per cycle.
4. `LeastConnections` picks the worker with the fewest in-flight requests. Ties go to the least recently used worker,
   since otherwise the first one would get every request under light load.
5. `FastestResponse` picks the worker with the lowest expected latency: its recent average, multiplied by its in-flight
   requests plus one. A worker that fails fast looks very attractive to it.
6. `AtRandom` picks a random worker. `TwoChoices` samples two and picks the less loaded one. The randomness keeps
   independent balancers from all piling onto the same idle worker.
7. A new worker has cold caches, but also no load and no history. `LeastConnections` fills it up to the level of the
   others, and `FastestResponse` sends it everything until its first response arrives.
8. A worker that fails fast always looks idle, so it attracts traffic. To prevent that, `failure_s` counts each failure
   as an in-flight request for that many seconds.

Left out: workers that serve requests concurrently, persistent connections, and network latency.

Sources: M. Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing", 2001; nginx,
`ngx_http_upstream_module`; NetScaler, "Least response time method"; Google, "Site Reliability Engineering", 2016,
chapter 20 (counting failures as active requests).
"""

import random
from collections import deque
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from heapq import heappop, heappush
from math import ceil, inf
from typing import NamedTuple, Protocol

from faultlab.models.poisson import arrival_times
from faultlab.sim.streams import stream

FAIL_S = 0.002  # How long a failing worker takes to return an error.
LEARNED = 0.2  # The weight of the newest sample in the moving average of latency.


class Balancer(Protocol):
    def choose(self, now_s: float) -> str:
        """Return the worker that should handle a new request."""

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        """Record that the worker's oldest in-flight request has completed."""

    def join(self, worker: str) -> None:
        """Add a worker."""


class RoundRobin:
    def __init__(self, workers: Sequence[str]) -> None:
        self.turns = deque(workers)

    def choose(self, now_s: float) -> str:
        self.turns.rotate(-1)
        return self.turns[-1]

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        pass

    def join(self, worker: str) -> None:
        self.turns.append(worker)


class Weighted:
    """nginx's smooth weighted round robin, which spreads each worker's turns evenly over the cycle."""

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
        pass

    def join(self, worker: str) -> None:
        self.weights[worker] = 1
        self.credit[worker] = 0


class LeastConnections:
    def __init__(self, workers: Sequence[str], failure_s: float = 0.0) -> None:
        self.open = dict.fromkeys(workers, 0)  # In-flight requests per worker, least recently used first.
        self.failure_s = failure_s
        self.failed: dict[str, list[float]] = {worker: [] for worker in workers}  # The times of recent failures.

    def load(self, worker: str, now_s: float) -> int:
        """Return the worker's in-flight requests plus its recent failures, and forget the older ones."""
        if self.failed[worker]:
            self.failed[worker] = [at_s for at_s in self.failed[worker] if now_s < at_s + self.failure_s]
        return self.open[worker] + len(self.failed[worker])

    def take(self, worker: str) -> str:
        self.open[worker] = self.open.pop(worker) + 1  # Reinserting makes it the most recently used.
        return worker

    def choose(self, now_s: float) -> str:
        return self.take(self.emptiest(self.open, now_s))

    def emptiest(self, workers: Iterable[str], now_s: float) -> str:
        """Return the least loaded of `workers`, or the first of them in a tie."""
        if not self.failure_s:  # A faster equivalent, since there are no failures to count.
            return min(workers, key=self.open.__getitem__)
        return min(workers, key=lambda worker: self.load(worker, now_s))

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        self.open[worker] -= 1
        if not ok and self.failure_s:
            self.failed[worker].append(now_s)

    def join(self, worker: str) -> None:
        self.open = {worker: 0, **self.open}
        self.failed[worker] = []


class AtRandom:
    def __init__(self, workers: Sequence[str], rng: random.Random) -> None:
        self.names, self.rng = list(workers), rng

    def choose(self, now_s: float) -> str:
        return self.rng.choice(self.names)

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        pass

    def join(self, worker: str) -> None:
        self.names.append(worker)


class TwoChoices(LeastConnections):
    def __init__(self, workers: Sequence[str], rng: random.Random, failure_s: float = 0.0) -> None:
        super().__init__(workers, failure_s)
        self.names, self.rng = list(workers), rng

    def choose(self, now_s: float) -> str:
        candidates = self.rng.sample(self.names, min(2, len(self.names)))
        return self.take(self.emptiest(candidates, now_s))

    def join(self, worker: str) -> None:
        super().join(worker)
        self.names.append(worker)


class FastestResponse:
    """Picks the worker with the lowest expected latency (rule 5). A worker with no history counts as instant."""

    def __init__(self, workers: Sequence[str]) -> None:
        self.mean_s = dict.fromkeys(workers, 0.0)
        self.since_s: dict[str, deque[float]] = {worker: deque() for worker in workers}  # In-flight start times.

    def choose(self, now_s: float) -> str:
        chosen = min(self.mean_s, key=self.expected)
        self.since_s[chosen].append(now_s)
        return chosen

    def expected(self, worker: str) -> tuple[float, int]:
        """Return the expected latency of one more request, and the in-flight count as a tiebreaker."""
        in_flight = len(self.since_s[worker])
        return self.mean_s[worker] * (in_flight + 1), in_flight

    def done(self, worker: str, now_s: float, ok: bool) -> None:
        latency_s = now_s - self.since_s[worker].popleft()
        self.mean_s[worker] += LEARNED * (latency_s - self.mean_s[worker])

    def join(self, worker: str) -> None:
        self.mean_s[worker] = 0.0
        self.since_s[worker] = deque()


@dataclass(frozen=True)
class Episode:
    """A period in which a worker is degraded. It runs at `speed` (0 is a stall), or fails fast if `fails` is set."""

    worker: str
    from_s: float
    to_s: float = inf
    speed: float = 1.0
    fails: bool = False


@dataclass(frozen=True)
class Traffic:
    """A workload with Poisson arrivals and exponential service times that average `service_s`.

    `load` is the utilization of the initial `workers`. `joins` maps each additional worker to the time it joins."""

    workers: Sequence[str] = ("A", "B", "C", "D")
    load: float = 0.8
    until_s: float = 60.0
    service_s: float = 0.1
    episodes: Sequence[Episode] = ()
    joins: Mapping[str, float] = field(default_factory=dict)
    seed: int = 1

    def requests(self) -> list[tuple[float, float]]:
        """Return each request's arrival time and its service time at normal speed."""
        rng = stream(self.seed, "requests")
        mean_gap_s = self.service_s / (self.load * len(self.workers))
        arrivals_s = arrival_times(rng, 1 / mean_gap_s, self.until_s)
        return [(at_s, rng.expovariate(1 / self.service_s)) for at_s in arrivals_s]


class Served(NamedTuple):
    """A completed request, which is truthy if it succeeded."""

    worker: str
    at_s: float
    end_s: float
    ok: bool

    def __bool__(self) -> bool:
        return self.ok


@dataclass
class Tally:
    """The requests of one run, in arrival order."""

    served: list[Served] = field(default_factory=list)

    def percentile_s(self, percent: float) -> float:
        """Return a latency percentile of the successful requests, or infinity if there are none."""
        return self.percentiles_s([percent])[0]

    def percentiles_s(self, percents: Sequence[float]) -> list[float]:
        """Return several nearest-rank percentiles, sorting the latencies only once."""
        latencies_s = sorted([request.end_s - request.at_s for request in self.served if request.ok]) or [inf]
        ranks = [max(1, ceil(len(latencies_s) * percent / 100)) for percent in percents]
        return [latencies_s[rank - 1] for rank in ranks]

    @property
    def failed(self) -> float:
        """The error rate, from 0 to 1."""
        return sum(not request.ok for request in self.served) / max(1, len(self.served))

    def open_at(self, worker: str, at_s: float) -> int:
        """Return the worker's in-flight requests at `at_s`, including queued ones."""
        return sum(request.worker == worker and request.at_s <= at_s < request.end_s for request in self.served)


def _serve(episodes: Sequence[Episode], start_s: float, work_s: float) -> tuple[float, bool]:
    """Return when a worker with these `episodes` finishes a request, and whether the request succeeds."""
    if not episodes:  # A shortcut for the common case.
        return start_s + work_s, True
    at_s = start_s
    # Each iteration covers one interval of constant speed.
    while True:
        active = next((episode for episode in episodes if episode.from_s <= at_s < episode.to_s), None)
        if active is None:
            speed = 1.0
            until_s = min((episode.from_s for episode in episodes if episode.from_s > at_s), default=inf)
        elif active.fails:
            return at_s + FAIL_S, False
        else:
            speed, until_s = active.speed, active.to_s
        if work_s <= (until_s - at_s) * speed or until_s == inf:
            end_s = at_s + work_s / speed if speed else inf  # A permanent stall never finishes.
            return end_s, True
        work_s -= (until_s - at_s) * speed
        at_s = until_s


def balance(balancer: Balancer, traffic: Traffic, requests: Sequence[tuple[float, float]] | None = None) -> Tally:
    """Run `traffic` through `balancer`. Pass `requests` to reuse the result of `traffic.requests()` across runs.

    Raises KeyError if the balancer chooses an unknown worker."""
    busy_until_s = dict.fromkeys([*traffic.workers, *traffic.joins], 0.0)
    episodes = {name: [episode for episode in traffic.episodes if episode.worker == name] for name in busy_until_s}
    joining = sorted(traffic.joins, key=traffic.joins.__getitem__, reverse=True)  # The next worker to join is last.
    completions: list[tuple[float, int, str, bool]] = []  # A heap of (end_s, request number, worker, ok).
    tally = Tally()
    for number, (at_s, work_s) in enumerate(traffic.requests() if requests is None else requests):
        while completions and completions[0][0] <= at_s:
            end_s, _number, worker, ok = heappop(completions)
            balancer.done(worker, end_s, ok)
        while joining and traffic.joins[joining[-1]] <= at_s:
            balancer.join(joining.pop())
        worker = balancer.choose(at_s)
        end_s, ok = _serve(episodes[worker], max(at_s, busy_until_s[worker]), work_s)
        busy_until_s[worker] = end_s
        heappush(completions, (end_s, number, worker, ok))
        tally.served.append(Served(worker, at_s, end_s, ok))
    return tally


STRATEGIES: dict[str, Callable[[Sequence[str], int], Balancer]] = {
    "round robin": lambda workers, seed: RoundRobin(workers),
    "least connections": lambda workers, seed: LeastConnections(workers),
    "fastest response": lambda workers, seed: FastestResponse(workers),
    "two choices": lambda workers, seed: TwoChoices(workers, stream(seed, "choices")),
}
