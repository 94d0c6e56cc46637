"""What can be measured in one step. Graphs, logs, and traces are made from these, and never from the incident.

Rates are per second, and fields without a unit are fractions from 0 to 1.
"""

from dataclasses import dataclass
from math import comb, exp

from faultlab.models.oncall.queueing import Pool
from faultlab.models.oncall.system import DISK_STALL_S


@dataclass
class Dependency:
    """Calls to a third party, with exponential latency. After a timeout, the caller falls back and succeeds."""

    share_of_requests: float
    latency_s: float
    timeout_s: float

    @property
    def timed_out(self) -> float:
        return exp(-self.timeout_s / self.latency_s)

    @property
    def wait_s(self) -> float:
        return self.latency_s * (1 - self.timed_out)

    def slower_than(self, limit_s: float) -> float:
        return exp(-limit_s / self.latency_s) if limit_s < self.timeout_s else 0.0


@dataclass
class Database:
    queries_per_s: float
    pool: Pool
    connections: float  # Connections wanted, as a fraction of the limit. It can exceed 1.
    refused: float  # The queries that couldn't get a connection.
    timed_out: float  # Of the remaining queries, those that overflowed the queue or took too long.
    wait_s: float  # How long a caller waits for a query, on average.
    stalled: float  # The queries that wait for a failing disk. They're among those that time out.

    def slower_than(self, limit_s: float) -> float:
        return self.stalled * exp(-limit_s / DISK_STALL_S) + (1 - self.stalled) * self.pool.slower_than(limit_s)

    @property
    def failed(self) -> float:
        return 1 - (1 - self.refused) * (1 - self.timed_out)


@dataclass
class Zone:
    """One service in one zone. A request from a client becomes one or more attempts."""

    name: str
    requests_per_s: float
    attempts_per_s: float
    pool: Pool
    work_s: float  # The time that an attempt takes, apart from queueing and the dependency.
    dependency: Dependency
    packet_loss: float
    timed_out: float = 0.0  # The attempts that got no response in time.
    answered: float = 1.0  # The requests that got a response in time, on any attempt.

    def slower_than(self, limit_s: float) -> float:
        """The fraction of admitted attempts that take longer than `limit_s`, if the caller waits that long."""
        queued, remaining_s = self.pool.split(limit_s)
        slow_work = exp(-remaining_s / self.work_s)
        slow_call = self.dependency.share_of_requests * self.dependency.slower_than(max(0.0, remaining_s - self.work_s))
        in_time = (1 - self.packet_loss) * (1 - queued) * (1 - max(slow_work, slow_call))
        return 1 - in_time

    def request_slower_than(self, limit_s: float, timeout_s: float, retries: int) -> float:
        """The fraction of requests that take longer than `limit_s`, counting all of their attempts.

        Such a request has sat through as many timeouts as fit in the limit, and its next attempt is still running.
        It may also have been rejected along the way, which uses up a retry but takes no time."""
        timeouts = int(limit_s / timeout_s)
        rejected = self.pool.rejected
        orders = sum(comb(timeouts + count, count) * rejected**count for count in range(retries - timeouts + 1))
        return orders * self.timed_out**timeouts * (1 - rejected) * self.slower_than(limit_s - timeouts * timeout_s)


@dataclass
class ServiceFrame:
    requests_per_s: dict[str, float]  # By client.
    over_quota_per_s: float
    shed: float
    zones: list[Zone]
    versions: dict[str, float]  # Each version's share of the instances.
    wrong: dict[str, float]  # By version, the responses that are errors or stale.
    own_s: float  # The service's own processing time per request.
    dependency: Dependency
    memory: float
    late: float  # The payments that will settle too late.

    @property
    def total_per_s(self) -> float:
        return sum(self.requests_per_s.values())

    @property
    def served_per_s(self) -> float:
        return sum(zone.attempts_per_s * (1 - zone.pool.rejected) for zone in self.zones)

    @property
    def distinct_served_per_s(self) -> float:
        """Without the retries of requests that were served too late, which an idempotency key would catch."""
        return min(self.served_per_s, self.total_per_s * (1 - self.shed))

    @property
    def correct(self) -> float:
        return 1 - sum(share * self.wrong[version] for version, share in self.versions.items())

    def error_rate_in(self, zone: Zone) -> float:
        """The fraction of a zone's requests that count against the SLO."""
        return 1 - (1 - self.shed) * zone.answered * self.correct * (1 - self.late)

    @property
    def error_rate(self) -> float:
        return sum(self.error_rate_in(zone) for zone in self.zones) / len(self.zones)


@dataclass
class Partition:
    settled_per_s: float
    oldest_s: float  # The age of the oldest unsettled message.
    is_crashing: bool
    utilization: float


@dataclass
class Frame:
    time_s: int
    services: dict[str, ServiceFrame]
    databases: dict[str, Database]  # After a failover, there's no replica.
    partitions: dict[str, Partition]
    reads_from: str
    gateway_timeout_s: float
    retries: int
    cache_hit_ratio: float
    lag_s: float  # Replication lag.
    failed_probes: float
    covered_per_s: float  # The requests that the SLO covers.
    error_rate: float  # The covered requests that count against it.
    log: list[str]  # The log lines that the incident's data supplies.

    def database_name(self, service: str) -> str:
        return "primary" if service == "payments" else self.reads_from
