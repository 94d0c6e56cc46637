"""A design of the bank, and some failures: what comes of it, held to the requirements.

`NAIVE` is how the bank runs from the first minute: one pool, retries at once, a desk that sends again, a person who
looks after the database. `SOUND` is one design that keeps all requirements. Each part can be replaced alone.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field

from faultlab.models.bank.demand import CHANNELS, LINES, SERVICES, Fault
from faultlab.models.bank.desk import Desk, NaiveDesk, PaymentBreaker, Store
from faultlab.models.bank.flow import (
    CONNECTION,
    DEADLOCK,
    LATER,
    TIMEOUT,
    Bulkheads,
    Flow,
    Guard,
    Retry,
    Second,
)
from faultlab.models.bank.money import Count, Till
from faultlab.models.bank.recovery import CONTROLLER, EITHER, PROXY, Recovery, Roles, Takeover, roles

UNTIL_S = 900
YEAR_MIN = 365 * 24 * 60
AVAILABILITY, RTO_S, RPO_S, LATENCY_S, PEAK = 0.9995, 300.0, 30.0, 0.100, 10_000
GOOD = 0.9  # a line that serves less is counted as down
PRIMARY, STANDBY, SESSION = ("primary", "standby", "session")
LOOKS_SHARE = 0.8  # of the channels' requests only look at something
CRITICAL = (*CHANNELS, "payments")
PAID_LATELY = 0.03  # of those customers have paid a moment ago


def retry_at_once(write: bool, error: str, attempt: int, chance: float) -> float | None:
    """Again and again, whatever it was."""
    return 0.0 if attempt < 10 else None


ATTEMPTS = {CONNECTION: (5, 5), DEADLOCK: (3, 3), TIMEOUT: (2, 1)}  # reads, writes


def database_retry(write: bool, error: str, attempt: int, chance: float) -> float | None:
    """Later and later, at random, and never what may have been done."""
    if attempt >= ATTEMPTS.get(error, (1, 1))[write]:
        return None
    return chance * 0.1 * 2 ** (attempt - 1)


@dataclass(frozen=True)
class Design:
    """All parts of the bank. `looks`: where a balance is read; `west_looks`, `west_usd_max`: what the west still does
    while the regions are cut from each other."""

    desk: Callable[[Store], Desk] = NaiveDesk
    retry: Retry = retry_at_once
    bulkheads: Bulkheads = field(default_factory=Bulkheads)
    recovery: Recovery = field(default_factory=Recovery)
    looks: str = PRIMARY
    west_looks: bool = False
    west_usd_max: float = 0.0


NAIVE = Design()
POOLS = {"web": 60, "mobile": 90, "cash": 15, "calls": 15, "payments": 120, "credit": 20, "reports": 80}
SOUND = Design(
    desk=PaymentBreaker,
    retry=database_retry,
    bulkheads=Bulkheads(
        POOLS,
        {line: line for line in LINES},
        {name: Guard(0.5, breaker=True, without=LATER) for name in SERVICES},
    ),
    recovery=Recovery(
        Takeover(5, 4, CONTROLLER, fence=True, clients=PROXY),
        Takeover(10, 3, CONTROLLER, fence=True, clients=PROXY),
        witness=True,
        confirmed=EITHER,
        reconcile=True,
    ),
    looks=SESSION,
    west_looks=True,
    west_usd_max=200,
)


@dataclass(frozen=True)
class Run:
    """What came of it."""

    design: Design
    faults: Sequence[Fault]
    seconds: Sequence[Second]
    roles: Roles
    money: Count
    unpaid: Sequence[int]
    sent: Sequence[int]

    @property
    def outage_min(self) -> float:
        """For how long nobody was served. A minute in which a third of the requests get no answer counts as 20 s."""
        return sum(min(1, sum(one.given_up.values()) / sum(one.arriving.values())) for one in self.seconds) / 60

    def down_s(self, lines: Iterable[str] = CRITICAL) -> int:
        """The longest time without a break in which one of these lines was down."""
        return max(longest(second.served[line] < GOOD for second in self.seconds) for line in lines)

    @property
    def forgotten_s(self) -> float:
        """How many seconds of confirmed work were forgotten."""
        spans = [*self.roles.forgotten, *self.roles.astray]
        return sum(span.to_s - span.from_s for span in spans)

    def latency_s(self, percent: float = 95) -> float:
        """How long customers wait for their balance: so many percent of the answers take no longer."""
        answers = [(second.latency_s[line], second.served[line] * second.arriving[line])
                   for second in self.seconds for line in CHANNELS]  # fmt: skip
        answers.sort()
        left = sum(rate for _latency, rate in answers) * percent / 100
        for latency_s, rate in answers:
            left -= rate
            if left <= 0:
                return latency_s
        return answers[-1][0]

    @property
    def peak_per_s(self) -> float:
        """How many requests were answered in the best second of the usual peak. More may come, and have to wait."""
        return max(
            (sum(rate * second.served[line] for line, rate in second.arriving.items()) for second in self.seconds
             if sum(second.arriving.values()) < 1.1 * PEAK),
            default=0.0,
        )  # fmt: skip

    @property
    def kept(self) -> dict[str, bool]:
        """Each requirement, and whether this run kept it. Of a year's outage it may take all: it was one incident."""
        return {
            "availability": self.outage_min <= YEAR_MIN * (1 - AVAILABILITY),
            "rto": self.down_s() < RTO_S,
            "rpo": self.forgotten_s < RPO_S,
            "latency": self.latency_s() < LATENCY_S,
            "peak": self.peak_per_s >= PEAK,
            "money": self.money.right,
        }

    def __bool__(self) -> bool:
        return all(self.kept.values())


def longest(found: Iterable[bool]) -> int:
    """The length of the longest row of True."""
    most = now = 0
    for one in found:
        now = now + 1 if one else 0
        most = max(most, now)
    return most


def play(design: Design, faults: Iterable[Fault] = (), until_s: int = UNTIL_S, seed: int = 1) -> Run:
    """Run the bank for so many seconds at its peak."""
    listed = list(faults)
    changes = roles(design.recovery, listed)
    looks = {PRIMARY: 0.0, STANDBY: LOOKS_SHARE, SESSION: LOOKS_SHARE * (1 - PAID_LATELY)}[design.looks]
    flow = Flow(design.bulkheads, design.retry, design.recovery, changes, listed, looks, design.west_looks,
                design.west_usd_max)  # fmt: skip
    seconds = flow.play(until_s)
    till = Till(design.desk, design.retry, design.recovery, changes, listed, seconds, design.west_usd_max, seed)
    return Run(design, listed, seconds, changes, till.play(), till.unpaid, till.sent)
