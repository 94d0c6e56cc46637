"""Four disaster recovery (DR) strategies for a region outage: their downtime, data loss, and monthly cost.

*Backup and restore* keeps only backups in the second region. A *pilot light* replicates the data, but its servers are
off. A *warm standby* runs at reduced capacity. *Active-active* serves traffic from both regions all the time.

1. Recovery runs in phases: "notice" (detect), "decide", "build" (provision), "load the data" (restore), "promote" (the
   replica), "start servers", and "check" (verify). Each strategy needs only some of them (see `phases_of`). Clients
   then move over as their cached DNS records expire.
2. The surviving region can serve the fraction `ready` of the load right away, and the rest once it has scaled up.
3. An overloaded region that sheds load keeps serving at capacity. Otherwise, its queue grows until every response
   arrives after the client's timeout, and it serves nothing until it has scaled up.
4. The data loss is the backup interval plus the backup's duration or, with replication, the lag.
5. An outage costs the revenue for both the downtime and the lost data.

Times and prices are rough assumptions for a medium-sized service, so compare the strategies rather than quoting the
numbers. The ranges agree with those that AWS gives. The suffix `_min` means minutes.

Source: AWS Well-Architected Framework, Reliability Pillar, "Planning for disaster recovery".
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import cache
from itertools import pairwise

from faultlab.models.failover import moved_share
from faultlab.sim.error_text import error_text

BACKUP, PILOT, WARM, ACTIVE = WAYS = ("backup", "pilot", "warm", "active")
PATIENCE_MIN = 0.5  # the clients' request timeout, in minutes
WATCHED_MIN = 48 * 60.0  # how much of an outage is simulated

NOTICE_MIN, BUILD_MIN, PROMOTE_MIN, START_MIN, CHECK_MIN = 2.0, 60.0, 2.0, 10.0, 10.0  # the phases' durations
HEALTH_CHECK_MIN = 0.5  # automatic detection by a load balancer
LAG_MIN = 0.1  # replication lag
LOAD_GB_MIN, COPY_GB_MIN = 15.0, 12.0  # restore and backup throughput, in GB per minute (250 and 200 MB/s)


@dataclass(frozen=True)
class Service:
    data_gb: float = 500.0
    servers_usd_month: float = 20_000.0
    data_usd_month: float = 1_500.0


@dataclass(frozen=True)
class Preparation:
    way: str  # the DR strategy, one of WAYS
    ready: float = 0.3  # the second region's capacity as a fraction of the total load, for WARM and ACTIVE
    ttl_min: float = 1.0  # the DNS TTL
    decide_min: float = 10.0
    copies_h: float = 4.0  # the backup interval, for BACKUP
    sheds: bool = True  # whether an overloaded region sheds load
    start_min: float = START_MIN  # the scale-up time

    @property
    def running(self) -> float:
        """The fraction of the load that the second region can serve when the outage starts."""
        return self.ready if self.way in (WARM, ACTIVE) else 0.0


@dataclass(frozen=True)
class Phase:
    name: str
    begin_min: float
    end_min: float


@dataclass(frozen=True)
class Outage:
    """The recovery from a region outage that starts at minute 0.

    `reached`, `capacity`, and `served` map a minute to the fraction of all traffic that the surviving region receives,
    could serve, and does serve. It reaches full capacity at `scaled_min`."""

    preparation: Preparation
    phases: tuple[Phase, ...]
    scaled_min: float
    loss_min: float
    usd_month: float
    reached: Callable[[float], float]
    capacity: Callable[[float], float]
    served: Callable[[float], float]

    @property
    def back_min(self) -> float:
        """When traffic starts moving to the surviving region."""
        return self.phases[-1].end_min if self.phases else 0.0

    def until(self, share: float, limit_min: float = WATCHED_MIN) -> float:
        """Return the minute from which the success rate stays at or above `share`, or infinity if it never does."""
        recovered_min = float("inf")
        for minute in reversed(moments(limit_min)):
            if self.served(minute) < share:
                break
            recovered_min = minute
        return recovered_min

    def missed_hours(self, until_min: float = WATCHED_MIN) -> float:
        """Return the downtime, weighted by the fraction of requests that failed."""
        intervals = pairwise(moments(until_min))
        return sum((1 - self.served((start + end) / 2)) * (end - start) for start, end in intervals) / 60

    def lost_usd(self, usd_hour: float) -> tuple[float, float]:
        """Return the revenue lost to (downtime, data loss), for a service that earns `usd_hour`."""
        return self.missed_hours() * usd_hour, self.loss_min / 60 * usd_hour


@cache
def moments(until_min: float) -> tuple[float, ...]:
    """Return the minutes at which to sample an outage. Each step is 1% of the time so far, and at least 3 s."""
    minutes = [0.0]
    while minutes[-1] < until_min:
        minutes.append(min(until_min, minutes[-1] + max(0.05, minutes[-1] / 100)))
    return tuple(minutes)


def phases_of(prepared: Preparation, service: Service) -> tuple[Phase, ...]:
    """Return the phases that must finish before traffic can move to the second region."""
    load_min = service.data_gb / LOAD_GB_MIN
    cold_start = [("start servers", prepared.start_min), ("check", CHECK_MIN)]
    steps = {
        BACKUP: [("build", BUILD_MIN), ("load the data", load_min), *cold_start],
        PILOT: [("promote", PROMOTE_MIN), *cold_start],
        WARM: [("promote", PROMOTE_MIN)],
        ACTIVE: [],
    }
    if prepared.way not in steps:
        message = error_text(
            "Unknown DR strategy {strategy}. Use one of these: {known}.",
            strategy=repr(prepared.way),
            known=", ".join(WAYS),
        )
        raise ValueError(message)
    if prepared.way == ACTIVE:
        detection = [("notice", HEALTH_CHECK_MIN)]
    else:
        detection = [("notice", NOTICE_MIN), ("decide", prepared.decide_min)]
    phases = []
    now_min = 0.0
    for name, minutes in detection + steps[prepared.way]:
        phases.append(Phase(name, now_min, now_min + minutes))
        now_min += minutes
    return tuple(phases)


def drowned_min(reached: Callable[[float], float], capacity: float, begin_min: float, end_min: float) -> float:
    """Return the minute of congestive collapse (rule 3), or infinity if there's none by `end_min`.

    `reached` maps a minute to the load. The queue starts empty at `begin_min`, and collapses once its delay exceeds the
    clients' timeout. Under a constant load, that takes `PATIENCE_MIN` * capacity / (load - capacity)."""
    step_min, queue = 0.05, 0.0
    for step in range(round((end_min - begin_min) / step_min)):
        minute = begin_min + step * step_min
        queue = max(0.0, queue + (reached(minute + step_min / 2) - capacity) * step_min)
        if queue > PATIENCE_MIN * capacity:
            return minute + step_min
    return float("inf")


def lose_region(prepared: Preparation, service: Service | None = None) -> Outage:
    """Simulate an outage of the primary region at minute 0, and the recovery under `prepared` (rules 1 to 4)."""
    service = service or Service()
    phases = phases_of(prepared, service)
    failover_min = phases[-1].end_min
    # Active-active scales up immediately, and a warm standby after the failover. The others start at full capacity.
    scaled_min = {WARM: failover_min + prepared.start_min, ACTIVE: prepared.start_min}.get(prepared.way, failover_min)
    local_share = 0.5 if prepared.way == ACTIVE else 0.0  # the clients that already use the surviving region

    def reached(minute: float) -> float:
        return local_share + (1 - local_share) * moved_share(minute - failover_min, prepared.ttl_min)

    def capacity(minute: float) -> float:
        return max(1.0, prepared.running) if minute >= scaled_min else prepared.running

    collapse_min = float("inf") if prepared.sheds else drowned_min(reached, prepared.running, failover_min, scaled_min)

    def served(minute: float) -> float:
        if minute < 0:
            return 1.0
        load, limit = reached(minute), capacity(minute)
        if load <= limit:
            return load
        return limit if minute < collapse_min else 0.0

    backup_min = service.data_gb * 0.05 / COPY_GB_MIN  # an incremental backup copies 5% of the data
    loss_min = prepared.copies_h * 60 + backup_min if prepared.way == BACKUP else LAG_MIN
    # Two active regions that can each serve half of the load cost no more than one that serves it all.
    extra_servers = max(0.0, 2 * prepared.ready - 1) if prepared.way == ACTIVE else prepared.running
    extra_storage = 0.2 if prepared.way == BACKUP else 1.0  # backups cost a fifth as much as a live replica
    usd_month = extra_servers * service.servers_usd_month + extra_storage * service.data_usd_month
    return Outage(prepared, phases, scaled_min, loss_min, usd_month, reached=reached, capacity=capacity, served=served)


def compared(prepared: Preparation, service: Service | None = None) -> dict[str, Outage]:
    """Simulate all four strategies with the same settings, except that each active-active region has full capacity."""
    ready = dict.fromkeys(WAYS, prepared.ready) | {ACTIVE: 1.0}
    return {way: lose_region(replace(prepared, way=way, ready=ready[way]), service) for way in WAYS}
