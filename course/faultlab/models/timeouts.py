"""Nested timeouts: which one fires first, how much work is wasted, and how deadline propagation helps.

1. A chain lists its `Level`s from caller to callee. A level gives each attempt `timeout_s`, so it takes up to
   attempts * timeout_s + (attempts - 1) * backoff_s to succeed or fail.
2. That total, and not just one timeout, must fit within the caller's timeout. Otherwise the caller gives up while the
   callee is still retrying, and the remaining work is orphaned.
3. When two timeouts cover the same wait, only the shorter one fires. With a 10 s socket timeout around a 15 s statement
   timeout, the database holds its locks and connection for 5 s after the driver gives up.
4. Equal timeouts race, so leave a margin for the response.
5. A deadline covers the whole call. Propagating it stops every level as soon as the caller gives up, with no per-level
   tuning. Send it as the time remaining, because clocks differ between nodes.
6. A short timeout abandons calls that would have succeeded, and a long one wastes time on dead servers. Choose it from
   the latency distribution, not the mean.

Left out: network latency, which counts as part of the callee's time.

Sources: Site Reliability Engineering, 2016, chapter 22, "Latency and Deadlines"; gRPC, "Deadlines"; J. Dean, L. A.
Barroso, "The Tail at Scale", 2013, for tail latency under fan-out.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import pairwise

from faultlab.sim import stream
from faultlab.sim.error_text import error_text


@dataclass(frozen=True)
class Level:
    """One layer of a system. It makes up to `attempts` calls to the next level, with `backoff_s` between them."""

    name: str
    timeout_s: float
    attempts: int = 1
    backoff_s: float = 0.0

    def __post_init__(self) -> None:
        if not (self.timeout_s > 0 and self.attempts >= 1 and self.backoff_s >= 0):
            message = error_text(
                "layer {name} must have timeout_s > 0, attempts >= 1, and backoff_s >= 0", name=repr(self.name)
            )
            raise ValueError(message)

    @property
    def takes_s(self) -> float:
        """The longest that this level can take, including retries."""
        return self.attempts * self.timeout_s + (self.attempts - 1) * self.backoff_s


# A common mistake: the timeouts look ordered if the database is listed before the socket, but the socket is the caller.
LISTED = (
    Level("client", 30),
    Level("balancer", 25),
    Level("application", 20),
    Level("socket", 10),
    Level("database", 15),
)
# The same chain, with each timeout shorter than its caller's.
MENDED = (*LISTED[:3], Level("socket", 15), Level("database", 10))

FITS, RACE, TOO_LONG, TOO_MANY_ATTEMPTS = "fits", "race", "too long", "too many attempts"


@dataclass(frozen=True)
class Finding:
    """Whether a level fits within its caller's timeout. It's truthy if it does.

    `kind` is FITS, RACE, TOO_LONG (even one attempt doesn't fit), or TOO_MANY_ATTEMPTS (the retries don't fit).
    `orphan_s` is how long the inner level can keep working after the outer one gives up. `never_fires` names the inner
    level if the outer timeout always fires first."""

    kind: str
    outer: str
    inner: str
    outer_timeout_s: float
    inner_takes_s: float
    orphan_s: float
    never_fires: str | None

    def __bool__(self) -> bool:
        return self.kind == FITS


def analyse(chain: Sequence[Level]) -> list[Finding]:
    """Check rules 2 to 4 for each pair of adjacent levels, from the outside in."""
    return [_compare(outer, inner) for outer, inner in pairwise(chain)]


def _compare(outer: Level, inner: Level) -> Finding:
    if inner.timeout_s > outer.timeout_s:
        kind = TOO_LONG
    elif inner.takes_s > outer.timeout_s:
        kind = TOO_MANY_ATTEMPTS
    elif inner.takes_s == outer.timeout_s:
        kind = RACE
    else:
        kind = FITS
    orphan_s = max(0.0, inner.takes_s - outer.timeout_s)
    never_fires = inner.name if kind == TOO_LONG else None
    return Finding(kind, outer.name, inner.name, outer.timeout_s, inner.takes_s, orphan_s, never_fires)


ANSWERED, FAILED, TIMED_OUT = "answered", "failed", "timed out"


@dataclass
class Span:
    """One attempt by one level. `outcome` is ANSWERED, FAILED (the callee gave up), or TIMED_OUT.

    `orphan_from_s` is when a caller above stopped waiting for it, or None if none did."""

    level: str
    depth: int
    attempt: int
    start_s: float
    end_s: float
    outcome: str
    orphan_from_s: float | None = None

    @property
    def orphan_s(self) -> float:
        return 0.0 if self.orphan_from_s is None else max(0.0, self.end_s - max(self.start_s, self.orphan_from_s))


@dataclass
class CallTree:
    """A call and every attempt that it caused, ordered by start time and then depth. `bottom` is the greatest depth."""

    spans: list[Span] = field(default_factory=list)
    answered: bool = False
    took_s: float = 0.0
    bottom: int = 0

    @property
    def work_s(self) -> float:
        """The total time that the innermost level spent working."""
        return sum(span.end_s - span.start_s for span in self.spans if span.depth == self.bottom)

    @property
    def wasted_s(self) -> float:
        """The part of `work_s` that was orphaned."""
        return sum(span.orphan_s for span in self.spans if span.depth == self.bottom)


def call_tree(chain: Sequence[Level], work_s: float | Sequence[float] = math.inf, propagate: bool = False) -> CallTree:
    """Simulate one call through `chain`, where the innermost operation takes `work_s` (by default, it hangs).

    A sequence gives the duration of each successive attempt, and its last value repeats. With `propagate`, every level
    also honors its callers' deadlines."""
    durations_s = list(work_s) if isinstance(work_s, Sequence) else [work_s]
    tree = CallTree(bottom=len(chain) - 1)
    simulator = _CallSimulator(chain, durations_s, propagate, tree.spans)
    tree.took_s, tree.answered = simulator.call(depth=0, start_s=0.0, deadline_s=math.inf)
    tree.spans.sort(key=lambda span: (span.start_s, span.depth))
    return tree


@dataclass
class _CallSimulator:
    chain: Sequence[Level]
    durations_s: list[float]
    propagate: bool
    spans: list[Span]  # each attempt is appended when it ends, so it follows the attempts nested in it

    def call(self, depth: int, start_s: float, deadline_s: float) -> tuple[float, bool]:
        """Run a level's attempts. Return when it responds to its caller, and whether it succeeded."""
        level = self.chain[depth]
        now_s = start_s
        for attempt in range(1, level.attempts + 1):
            from_s = now_s if attempt == 1 else now_s + level.backoff_s
            if self.propagate and from_s >= deadline_s:  # rule 5: don't start an attempt after the deadline
                break
            now_s, answered = self._attempt(depth, attempt, from_s, deadline_s)
            if answered:
                return now_s, True
        return now_s, False

    def _attempt(self, depth: int, attempt: int, from_s: float, deadline_s: float) -> tuple[float, bool]:
        level = self.chain[depth]
        until_s = min(from_s + level.timeout_s, deadline_s)
        first_child = len(self.spans)
        if depth == len(self.chain) - 1:
            done_s, succeeded = from_s + self._take_duration_s(), True
        else:
            done_s, succeeded = self.call(depth + 1, from_s, deadline_s=until_s if self.propagate else math.inf)
        if done_s > until_s:
            outcome = TIMED_OUT
            self._mark_orphans(first_child, until_s)
        else:
            outcome = ANSWERED if succeeded else FAILED
        end_s = min(done_s, until_s)
        self.spans.append(Span(level.name, depth, attempt, from_s, end_s, outcome))
        return end_s, outcome == ANSWERED

    def _mark_orphans(self, first_child: int, from_s: float) -> None:
        """Mark the nested attempts that outlast a timeout at `from_s` as orphaned."""
        for span in self.spans[first_child:]:
            if span.end_s > from_s:
                span.orphan_from_s = from_s if span.orphan_from_s is None else min(span.orphan_from_s, from_s)

    def _take_duration_s(self) -> float:
        return self.durations_s.pop(0) if len(self.durations_s) > 1 else self.durations_s[0]


@dataclass(frozen=True)
class Latency:
    """A log-normal latency distribution, in which the fraction `tail_share` of calls average `tail_s` longer."""

    median_s: float = 0.1
    sigma: float = 0.5
    tail_share: float = 0.02
    tail_s: float = 2.0

    def samples(self, number: int = 2000, seed: int = 0) -> list[float]:
        """Return `number` latencies in seconds, sorted."""
        body_rng, tail_rng = stream(seed, "latency", "body"), stream(seed, "latency", "tail")
        mu = math.log(self.median_s)
        times_s = []
        for _ in range(number):
            is_slow = tail_rng.random() < self.tail_share
            extra_s = tail_rng.expovariate(1 / self.tail_s) if is_slow and self.tail_s else 0.0
            times_s.append(body_rng.lognormvariate(mu, self.sigma) + extra_s)
        return sorted(times_s)


def false_timeout_share(samples_s: Sequence[float], timeout_s: float) -> float:
    """Return the fraction of calls that time out even though they would have succeeded."""
    return sum(sample_s > timeout_s for sample_s in samples_s) / len(samples_s)


def timeout_for(samples_s: Sequence[float], false_share: float) -> float:
    """Return the smallest sample that, used as a timeout, abandons at most the fraction `false_share` of the calls."""
    ordered = sorted(samples_s)
    rank = math.ceil(len(ordered) * (1 - false_share) - 1e-9)  # the epsilon absorbs floating-point error
    return ordered[max(rank, 1) - 1]


def fan_out_share(slow_share: float, calls: int) -> float:
    """Return the fraction of requests that hit at least one slow call, if each request fans out to `calls` calls."""
    return 1 - (1 - slow_share) ** calls
