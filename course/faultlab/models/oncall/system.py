"""The bank that the learner is on call for. Its traffic, dependencies, and connection limit are the capstone's.

    gateway -> accounts -> cache, then the replica on a miss; a few requests also call the credit bureau
            -> payments -> the fraud check, the primary, and a queue that the workers settle

The other figures are assumptions. They keep each service at about 50% utilization, so that it can lose a zone.
"""

from dataclasses import dataclass

from faultlab.models.bank import demand

STEP_S = 10
DRILL_S = 30 * 60

# A request is good if it gets a correct response in time. A payment must also settle in time.
SLO = 0.999
SLO_PERIOD_S = 30 * 24 * 3600
RESPONSE_S_MAX = 2.0
SETTLEMENT_S_MAX = 60.0
BACKGROUND_ERRORS = 0.0002  # The error rate of a healthy service.
HEALTHY = 0.002  # An outage is over once the error rate is below this, which is twice what the SLO allows.

ZONES = ("zone-a", "zone-b", "zone-c")
INSTANCES_PER_ZONE = 4
QUEUE_S = 1.0  # A service's queue holds this much work at its normal speed.


@dataclass(frozen=True)
class Service:
    """A stateless service. A request holds a thread for `own_s`, and while it waits for its calls."""

    peak_per_s: float
    own_s: float
    threads: int  # Per instance.
    dependency: str
    dependency_share: float  # The fraction of requests that call the dependency.
    clients: dict[str, float]  # Each client's share of the traffic.

    @property
    def normal_hold_s(self) -> float:
        return self.own_s + self.dependency_share * DEPENDENCY_S[self.dependency]


DEPENDENCY_S = {name: service.answer_s for name, service in demand.SERVICES.items()}
_READS_PER_S = sum(demand.LINES[name].per_s for name in (*demand.CHANNELS, "credit"))

SERVICES = {
    "accounts": Service(
        peak_per_s=_READS_PER_S,
        own_s=0.021,
        threads=32,
        dependency="bureau",
        dependency_share=demand.LINES["credit"].per_s / _READS_PER_S,
        clients={"web": 0.38, "mobile": 0.54, "budget-app": 0.05, "tax-app": 0.03},
    ),
    "payments": Service(
        peak_per_s=demand.LINES["payments"].per_s,
        own_s=0.040,
        threads=20,
        dependency="fraud",
        dependency_share=1.0,
        clients={"web": 0.28, "mobile": 0.48, "checkout": 0.14, "payroll": 0.10},
    ),
}

# Each partner calls one service. Traffic above its quota isn't covered by the SLO.
PARTNERS = {"budget-app": "accounts", "tax-app": "accounts", "checkout": "payments", "payroll": "payments"}
CLIENTS = ("web", "mobile", *PARTNERS)
QUOTA_TIMES_PEAK = 1.5

DATABASE_CORES = {"primary": 24, "replica": 10}
QUERY_S = 0.005
QUERY_TIMEOUT_S = 0.05
# Deeper than the timeout, so an overloaded database spends its time on queries whose callers have given up.
DATABASE_QUEUE_S = 0.1
CONNECTIONS_MAX = demand.CONNECTIONS
CONNECTIONS_PER_INSTANCE = {"accounts": 14, "payments": 16, "workers": 3}
NORMAL_LAG_S = 0.2
RPO_S = 10.0  # A failover that's needed may lose this many seconds of writes.
DISK_STALL_S = 2.0  # How long a query that hits a failing disk takes, on average.

CACHE_KEYS = 400_000
CACHE_TTL_S = 900.0

PARTITIONS = ("p0", "p1", "p2", "p3")  # Of the settlement queue.
SETTLED_PER_WORKER_S = 400.0  # The payments that one worker settles per second.

COMPONENTS = ("gateway", "accounts", "payments", "cache", "replica", "bureau", "fraud", "primary", "workers")
