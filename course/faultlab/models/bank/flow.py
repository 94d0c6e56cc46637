"""The whole load of the bank, second by second: who waits for a connection, who is served, who gives up.

Ten thousand requests a second are so many that chance plays no part: their average is what happens. So each second is
computed at once for a whole line, by three rules.

1. *Little's law.* Requests that come `rate` times a second and keep a connection for `hold_s` occupy rate * hold_s
   connections. Those of a pool that has fewer wait, and after `PATIENCE_S` they are refused.
2. A line keeps its connection while it waits for a service, such as the fraud check. So a slow service takes the
   connections of everybody who shares the pool, and that is how one failure becomes ten. A timeout bounds the wait. A
   breaker spares it: after failures it does not ask at all for a while.
3. What was refused comes again, as the retry policy says. An attempt that finds no connection costs its pool something
   too (`REFUSED_S`), and a server that has just been promoted is slow until its caches are warm.

How far off is that? Played request by request, with a tenth of load and connections, the same share is served to
within 0.05. Only a storm of retries needs up to ten seconds more to build up there.

Left out: the way through the network, and that some customers ask for more than others.

Source of rule 1: J. Little, "A Proof for the Queuing Formula: L = λW", 1961.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from math import ceil, exp, inf
from typing import Any, NamedTuple

from faultlab.models.bank.demand import (
    CHANNELS,
    CLIENT_S,
    CONNECTIONS,
    CUT,
    FRAUD,
    LINES,
    MEAN_USD,
    PATIENCE_S,
    SERVICES,
    SLOW,
    SLOW_BUREAU,
    SLOW_FRAUD,
    SURGE,
    SURGE_TIMES,
    WEST,
    Fault,
)
from faultlab.models.bank.recovery import CONFIRM_S, EITHER, FAR, LAG_S, ZONE, Recovery, Roles

# retry(write, error, attempt, chance): the seconds to wait before the next attempt, or None to give up. `chance` is a
# random number from 0 to 1.
Retry = Callable[[bool, str, int, float], float | None]
CONNECTION, DEADLOCK, TIMEOUT, REFUSED = ("connection", "deadlock", "timeout", "refused")

ATTEMPTS_MAX = 12
REFUSED_S = 0.002
COLD, WARMING_S = 4.0, 20.0
OPEN_S = 30.0  # for which a breaker before a service stays open
REFUSE, PASS, LATER = "refuse", "pass", "later"
SHARED = "shared"
REPORTED_PER_S = 3_000.0


@dataclass(frozen=True)
class Guard:
    """What stands between a line and a service: how long it waits, whether there is a breaker, and what becomes of a
    request without an answer. It is refused, passed unchecked, or taken now and checked later."""

    timeout_s: float = 30.0
    breaker: bool = False
    without: str = REFUSE


@dataclass(frozen=True)
class Bulkheads:
    """`pools` has the connections of each pool, `uses` the pool of each line."""

    pools: Mapping[str, int] = field(default_factory=lambda: {SHARED: CONNECTIONS})
    uses: Mapping[str, str] = field(default_factory=lambda: dict.fromkeys(LINES, SHARED))
    guards: Mapping[str, Guard] = field(default_factory=lambda: dict.fromkeys(SERVICES, Guard()))

    def fitted(self) -> Bulkheads:
        """If the pools add up to more connections than the database allows, shrink them all in proportion."""
        total = max(CONNECTIONS, sum(self.pools.values()))
        return replace(
            self, pools={name: max(1, round(size * CONNECTIONS / total)) for name, size in self.pools.items()}
        )


@dataclass
class Second:
    """One second of the bank. `served` is the share of each line's requests that are answered at the first attempt,
    `latency_s` what they take. `used` are connections by pool, `waiting` requests by pool.

    For the services: `backlog` has unanswered questions, `opened` says whether the breaker is open, `unheard` whether
    nobody gets an answer in time. `unchecked` requests a second pass without one, `later` payments wait for their fraud
    check. `lag_s` is how far each standby is behind, and `unreported` payments have not reached the regulator yet.
    """

    served: dict[str, float] = field(default_factory=dict)
    latency_s: dict[str, float] = field(default_factory=dict)
    arriving: dict[str, float] = field(default_factory=dict)
    given_up: dict[str, float] = field(default_factory=dict)
    used: dict[str, float] = field(default_factory=dict)
    waiting: dict[str, float] = field(default_factory=dict)
    backlog: dict[str, float] = field(default_factory=dict)
    opened: dict[str, bool] = field(default_factory=dict)
    unheard: dict[str, bool] = field(default_factory=dict)
    lag_s: dict[str, float] = field(default_factory=dict)
    unchecked: float = 0.0
    later: float = 0.0
    unreported: float = 0.0


class Load(NamedTuple):
    """What a second brings with it: requests, for how long they keep a connection, and who cannot be served at all."""

    arriving: dict[str, float]
    hold_s: dict[str, float]
    stopped: tuple[str, ...]  # lines whose service does not answer
    down: bool
    cut: bool


class Flow:
    """The seconds of a run, one after the other. `seconds` has those that were played."""

    def __init__(self, bulkheads: Bulkheads, retry: Retry, recovery: Recovery, roles: Roles, faults: Iterable[Fault],
                 looks: float = 0.0, west_looks: bool = False, west_usd_max: float = 0.0) -> None:  # fmt: skip
        """`looks`: the share of the channels' requests that a standby answers. `west_looks`: whether customers in the
        west get an answer from their standby while the regions are cut from each other, and `west_usd_max` up to which
        amount they can pay then."""
        self.bulkheads, self.recovery, self.roles, self.faults = bulkheads, recovery, roles, list(faults)
        # Shares that a standby answers, and shares that the west serves by itself during a cut.
        self.looked_up = {line: looks if line in CHANNELS else 0.0 for line in LINES}
        self.alone = self.looked_up if west_looks else dict.fromkeys(LINES, 0.0)
        self.alone = self.alone | {"payments": 1 - exp(-west_usd_max / MEAN_USD)}
        self.lines = {pool: [line for line in LINES if bulkheads.uses[line] == pool] for pool in bulkheads.pools}
        # Within a second nobody is counted twice, and each second is played once.
        reads, writes = ([max(1, round(wait_s)) for wait_s in _waits_s(retry, write)] for write in (False, True))
        self.delays_s: dict[str, list[int]] = dict.fromkeys(CHANNELS, reads) | {
            "payments": writes,
            "credit": writes,
            "reports": [],
        }
        self.seconds: list[Second] = []
        self.backlog = dict.fromkeys(SERVICES, 0.0)
        self.open_until_s = dict.fromkeys(SERVICES, -inf)
        self.later = self.unreported = 0.0
        # What one second leaves to the next: who waits, how many were refused, and who comes again, by second from now,
        # line and number of the attempt.
        self.waiting = dict.fromkeys(bulkheads.pools, 0.0)
        self.refused = dict.fromkeys(bulkheads.pools, 0.0)
        self.again: list[dict[tuple[str, int], float]] = [{} for _ in range(max([1, *reads, *writes]))]
        self.before: Any = None
        # While the bank stands still, nothing is new until the next of these seconds.
        self.still = False
        edges_s = [*self.roles.starts, *(edge_s for fault in self.faults for edge_s in (fault.at_s, fault.end_s))]
        edges_s += [edge_s for span in self.roles.down for edge_s in (span.from_s, span.to_s)]
        self.edges_s = {ceil(edge_s) for edge_s in edges_s if edge_s < inf}

    def play(self, until_s: int) -> list[Second]:
        for at_s in range(until_s):
            self.seconds.append(self.second(at_s))
        return self.seconds

    def on(self, kind: str, at_s: float) -> bool:
        return any(fault.kind == kind and fault.on(at_s) for fault in self.faults)

    def second(self, at_s: int) -> Second:
        """Play the second that begins at `at_s`. Most are like the one before, and are that very object."""
        if self.still and at_s not in self.edges_s:
            return self.seconds[-1]
        now = Second()
        load = self._load(now, at_s)
        given = load, self.waiting, self.refused, self.again
        flows_on = given == self.before
        if flows_on:
            last = self.seconds[-1]
            now.served, now.latency_s, now.arriving = last.served, last.latency_s, last.arriving
            now.given_up, now.used, now.waiting = last.given_up, last.used, last.waiting
        else:
            self.before = given
            self._flow(now, load)
        now.lag_s = self._lags_s(at_s)
        # The regulator gets its list from the same queries as accounting.
        entered = now.arriving["payments"] * now.served["payments"]
        self.unreported = max(0.0, self.unreported + entered - REPORTED_PER_S * now.served["reports"])
        now.unreported = self.unreported
        self.still = flows_on and now == self.seconds[-1]
        return self.seconds[-1] if self.still else now

    def _lags_s(self, at_s: float) -> dict[str, float]:
        """How far the standbys are behind. What one confirms it has; a cable that is cut brings nothing."""
        cut = next((fault for fault in self.faults if fault.kind == CUT and fault.on(at_s)), None)
        confirmed = self.recovery.confirmed
        return {
            ZONE: 0.0 if confirmed in (ZONE, EITHER) else LAG_S[ZONE],
            FAR: at_s - cut.at_s if cut else 0.0 if confirmed == FAR else LAG_S[FAR],
        }

    # What comes

    def _load(self, now: Second, at_s: int) -> Load:
        arriving = {name: line.per_s for name, line in LINES.items()}
        if self.on(SURGE, at_s):
            arriving["mobile"] *= SURGE_TIMES
        since_s = at_s - max((start_s for start_s in self.roles.starts if start_s <= at_s), default=-inf)
        slower = 1 + COLD * exp(-since_s / WARMING_S) if since_s < 8 * WARMING_S else 1.0
        hold_s = {name: line.database_s * slower for name, line in LINES.items()}
        hold_s["payments"] += CONFIRM_S[self.recovery.confirmed]
        stopped = []
        for name, service in SERVICES.items():
            took_s, answers = self._ask(now, name, at_s)
            hold_s[service.line] += took_s
            if not answers and self.bulkheads.guards[name].without == REFUSE:
                stopped.append(service.line)
        down = any(span.has(at_s) for span in self.roles.down)
        return Load(arriving, hold_s, tuple(stopped), down, self.on(CUT, at_s))

    def _ask(self, now: Second, name: str, at_s: float) -> tuple[float, bool]:
        """For how long a line waits for its service, and whether it answers; backlog and breaker go on."""
        service, guard = SERVICES[name], self.bulkheads.guards[name]
        slow = self.on(SLOW_FRAUD if name == FRAUD else SLOW_BUREAU, at_s)
        per_s = service.per_s * (SLOW if slow else 1.0)
        took_s = service.answer_s + self.backlog[name] / per_s
        opened = at_s < self.open_until_s[name]
        if took_s > guard.timeout_s and guard.breaker and not opened:
            self.open_until_s[name] = at_s + OPEN_S
            self.edges_s.add(ceil(at_s + OPEN_S))
        answers = not opened and took_s <= guard.timeout_s
        asked = 0.0 if opened else LINES[service.line].per_s
        # Nobody tells the service that the caller has gone, so it works on what nobody waits for.
        self.backlog[name] = max(0.0, self.backlog[name] + asked - per_s)
        now.backlog[name], now.opened[name], now.unheard[name] = self.backlog[name], opened, not answers
        failed = 0.0 if answers else LINES[service.line].per_s
        if guard.without == PASS:
            now.unchecked += failed
        if name == FRAUD:
            self._check_later(now, failed if guard.without == LATER else 0.0, per_s - asked)
        return 0.0 if opened else min(took_s, guard.timeout_s), answers

    def _check_later(self, now: Second, failed: float, spare: float) -> None:
        """What waits is checked when the service has time for it."""
        self.later = max(0.0, self.later + failed - (0.0 if failed else max(0.0, spare)))
        now.later = self.later

    # What becomes of it

    def _flow(self, now: Second, load: Load) -> None:
        attempts = dict(self.again[0])
        now.arriving = load.arriving
        for line, rate in load.arriving.items():
            # What the west's own standby answers needs no primary, and no cable.
            west = WEST * rate if load.cut else 0.0
            now.given_up[line] = west * (1 - self.alone[line])
            attempts[line, 1] = (rate - west) * (1 - self.looked_up[line])
        served, wait_s = self._share_out(now, attempts, load)
        for line, rate in load.arriving.items():
            now.latency_s[line] = wait_s[line] + load.hold_s[line]
            now.served[line] = 1 - (now.given_up[line] + attempts[line, 1] * (1 - served[line])) / rate
        self._come_again(now, attempts, served)

    def _share_out(
        self, now: Second, attempts: Mapping[tuple[str, int], float], load: Load
    ) -> tuple[dict[str, float], dict[str, float]]:
        """The share of each line that gets a connection, and for how long it waits for one."""
        wanted = dict.fromkeys(LINES, 0.0)
        for (line, _attempt), rate in attempts.items():
            wanted[line] += rate
        served, wait_s = {}, {}
        for pool, size in self.bulkheads.pools.items():
            lines = self.lines[pool]
            room = max(1.0, size - self.refused[pool] * REFUSED_S)
            coming, needs = sum(wanted[line] for line in lines), sum(wanted[line] * load.hold_s[line] for line in lines)
            per_s = room * coming / needs if needs else inf  # that the pool can serve of this mix
            left = max(0.0, self.waiting[pool] + coming - per_s)
            waiting = min(left, per_s * PATIENCE_S)
            share = 1 - (left - waiting) / coming if coming else 1.0
            waits = waiting / per_s if left else 0.0
            if load.down:
                share, waits, waiting, needs = 0.0, 0.0, 0.0, 0.0
            now.used[pool], now.waiting[pool] = min(size, needs), waiting
            for line in lines:
                served[line], wait_s[line] = max(0.0, share), waits
        self.waiting = now.waiting
        return served | dict.fromkeys(load.stopped, 0.0), wait_s

    def _come_again(self, now: Second, attempts: Mapping[tuple[str, int], float], served: Mapping[str, float]) -> None:
        """Who was refused comes again or gives up."""
        again = [*map(dict, self.again[1:]), {}]
        all_refused = dict.fromkeys(self.bulkheads.pools, 0.0)
        for (line, attempt), rate in attempts.items():
            refused = rate * (1 - served[line])
            if refused < 0.5:
                now.given_up[line] += refused
                continue
            all_refused[self.bulkheads.uses[line]] += refused
            delays_s = self.delays_s[line]
            if attempt > len(delays_s):
                now.given_up[line] += refused
                continue
            due = again[delays_s[attempt - 1] - 1]
            due[line, attempt + 1] = due.get((line, attempt + 1), 0.0) + refused
        self.refused, self.again = all_refused, again


def _waits_s(retry: Retry, write: bool) -> list[float]:
    """What the policy does when there is no connection: the mean wait after each attempt, until it gives up, or until
    the customer has."""
    waits_s: list[float] = []
    while len(waits_s) < ATTEMPTS_MAX:
        found = [retry(write, CONNECTION, len(waits_s) + 1, chance) for chance in (0.1, 0.5, 0.9)]
        known = [wait_s for wait_s in found if wait_s is not None]
        if len(known) < len(found) or sum(known) / len(known) > CLIENT_S:
            break
        waits_s.append(sum(known) / len(known))
    return waits_s
