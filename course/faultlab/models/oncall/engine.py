"""The bank, advanced one step at a time.

1. A request holds a thread while it waits for a call, so a slow callee saturates its caller (Little's law).
2. The gateway retries rejections and timeouts, in the same zone. It doesn't retry errors.
3. Only a query that succeeds fills the cache, and entries expire, so an overloaded database keeps the cache cold.
4. Every instance keeps its database connections open, and a database refuses those above its limit.
5. Replication is asynchronous, so a failover loses the writes that the replica hasn't received.
6. A message that crashes its consumer blocks those behind it (`settlement`).
7. Leaked memory stays in use until its process is replaced (`memory`).

Retries and database load follow from the previous step, which is how feedback loops build up over time.
"""

from math import sin

from faultlab.models.oncall import system
from faultlab.models.oncall.actions import Action
from faultlab.models.oncall.controls import Controls
from faultlab.models.oncall.faults import Faults
from faultlab.models.oncall.frames import Database, Dependency, Frame, Partition, ServiceFrame, Zone
from faultlab.models.oncall.memory import NORMAL_MEMORY, TIGHT_MEMORY, Memory
from faultlab.models.oncall.queueing import Pool, attempts_per_request
from faultlab.models.oncall.scenario import Fault, Scenario
from faultlab.models.oncall.settlement import PartitionQueue
from faultlab.models.oncall.system import PARTITIONS, PARTNERS, SERVICES, STEP_S, ZONES
from faultlab.sim.streams import stream

STALE_LAG_S = (10.0, 70.0)  # Stale reads rise linearly from 0% to 100% as the replication lag crosses this range.
REPLAY_SPEED = 3.0  # The seconds of log that a healthy replica replays per second.
DISK_LAG_S = 8.0  # How much a primary whose disk always stalls delays its log on the way to the replica.
POISON_EVERY_S = 240  # How often a bad change writes another malformed message.


class Bank:
    def __init__(self, scenario: Scenario, start_s: int = 0) -> None:
        """Start in a steady state at `start_s`, which must be before the first fault."""
        self._scenario = scenario
        self._rng = stream(scenario.seed, "traffic")
        self.controls = Controls(scenario.changes, scenario.settings)
        self._faults = Faults(scenario, self.controls)
        self.now_s = start_s
        self.lost_writes = 0
        self.lost_s = 0.0  # The replication lag at the failover.

        self._served_per_s = {name: service.peak_per_s * scenario.load for name, service in SERVICES.items()}
        self._attempts_per_request = {(name, zone): 1.0 for name in SERVICES for zone in ZONES}
        reads_per_s = self._served_per_s["accounts"]
        # Start at the hit ratio where filling and expiry balance (see `_carry_over`).
        self._cache_hit_ratio = reads_per_s / (reads_per_s + system.CACHE_KEYS / system.CACHE_TTL_S)
        self._commits_per_s = self._usual_commits_per_s = self._served_per_s["payments"]
        self.lag_s = system.NORMAL_LAG_S
        self._queues = {name: PartitionQueue() for name in PARTITIONS}
        self._memory = {name: Memory() for name in SERVICES}
        self._leaks = [fault for fault in self._faults.all if fault.effect == "leak"]
        for leak in self._leaks:  # Start where the leak reaches TIGHT_MEMORY at the onset.
            used = TIGHT_MEMORY - _leaked_per_s(leak) * (leak.onset_s - start_s)
            self._memory[leak.target] = Memory(max(NORMAL_MEMORY, used))

    def step(self) -> Frame:
        self.now_s += STEP_S
        instances_before = dict(self.controls.instances_per_zone)
        for action in self.controls.finish_due(self.now_s):
            self._finish_action(action)
        for fault in self._faults.all:
            if self.now_s == fault.onset_s or self._strikes_again(fault):
                self._strike(fault)
        self._start_new_processes(instances_before)

        databases = self._step_databases()
        partitions = self._settle_payments()
        services = {name: self._step_service(name, databases) for name in SERVICES}
        frame = self._build_frame(services, databases, partitions)
        self._carry_over(frame)
        return frame

    @property
    def unreplicated_writes(self) -> int:
        # Lag is measured in seconds of the usual write traffic, so it's proportional to the writes.
        return int(self._usual_commits_per_s * self.lag_s)

    def start(self, action: Action) -> None:
        # A failover fences the primary first, and whatever it hasn't shipped by then is gone.
        if action.verb == "failover" and not self.controls.has_failed_over and not self.controls.is_pending("failover"):
            self.lost_writes = self.unreplicated_writes
            self.lost_s = self.lag_s
        self.controls.start(action, self.now_s)

    def _finish_action(self, action: Action) -> None:
        match action.verb, *action.arguments:
            case "restart", service if service in SERVICES:
                self._memory[service] = Memory()
            case "dead-letter", partition:
                self._queues[partition].dead_letter()
            case ("failover",):
                self.lag_s = 0.0

    def _start_new_processes(self, instances_before: dict[str, int]) -> None:
        """Give fresh memory to the instances that scaling has added or a rollback has replaced in this step."""
        controls = self.controls
        for name, memory in self._memory.items():
            if controls.instances_per_zone[name] > instances_before[name]:
                memory.add_instances(1 - instances_before[name] / controls.instances_per_zone[name])
            if controls.rollback_started_s:  # Usually there's none, and no need to find the deploy.
                deploy = controls.deploy_of(name)
                before = controls.rollout_fraction(deploy, self.now_s - STEP_S)
                replaced = before - controls.rollout_fraction(deploy, self.now_s)
                if replaced > 0:
                    memory.replace_instances(replaced)

    def _strike(self, fault: Fault) -> None:
        """Apply a fault that's an event, rather than a lasting change to an input."""
        if fault.effect == "eviction":
            self._cache_hit_ratio *= 1 - fault.size
        elif fault.effect == "poison":
            self._queues[fault.target].add_poison()
        elif fault.effect == "instances":
            self.controls.instances_per_zone[fault.target] = round(fault.size)
        elif fault.effect == "drained":
            self.controls.apply(Action(0, "drain", (fault.target,)))

    def _strikes_again(self, fault: Fault) -> bool:
        if fault.effect != "poison" or not fault.culprit_id:
            return False
        return (self.now_s - fault.onset_s) % POISON_EVERY_S == 0 and self._faults.severity(fault, self.now_s) > 0

    def _fault_size(self, effect: str, target: str) -> float:
        return self._faults.size(effect, target, self.now_s)

    def _fault_log_lines(self) -> list[str]:
        lines = []
        for fault in self._faults.all:
            if fault.effect == "poison":
                is_active = self._queues[fault.target].is_blocked
            else:
                is_active = self._faults.severity(fault, self.now_s) > 0
            if is_active and fault.log:
                lines.append(fault.log.replace("{target}", fault.target))
        return lines

    def _step_databases(self) -> dict[str, Database]:
        controls = self.controls
        if controls.is_pending("restart cache"):
            self._cache_hit_ratio = 0.0
        queries_per_s = {"primary": self._served_per_s["payments"], "replica": 0.0}
        queries_per_s[controls.reads_from] += self._served_per_s["accounts"] * (1 - self._cache_hit_ratio)
        connections = {"primary": 0, "replica": 0}
        for component, per_instance in system.CONNECTIONS_PER_INSTANCE.items():
            database = controls.reads_from if component == "accounts" else "primary"
            connections[database] += per_instance * controls.instances_per_zone[component] * len(ZONES)
        names = ["primary"] if controls.has_failed_over else ["primary", "replica"]
        return {name: self._solve_database(name, queries_per_s[name], connections[name]) for name in names}

    def _solve_database(self, name: str, queries_per_s: float, connections: int) -> Database:
        refused = 1 - system.CONNECTIONS_MAX / max(connections, system.CONNECTIONS_MAX)
        if name == "primary" and self.controls.is_pending("failover") and not self.controls.has_failed_over:
            refused = 1.0
        cores = system.DATABASE_CORES[name]
        query_s = system.QUERY_S * (1 + self._fault_size("slow", name))
        queue_size = round(system.DATABASE_QUEUE_S * cores / system.QUERY_S)
        pool = Pool(queries_per_s * (1 - refused), query_s, cores, queue_size)
        stalled = self._fault_size("disk", name)
        usual_wait_s = min(system.QUERY_TIMEOUT_S, pool.wait_s + query_s)
        return Database(
            queries_per_s=queries_per_s,
            pool=pool,
            connections=connections / system.CONNECTIONS_MAX,
            refused=refused,
            timed_out=1 - (1 - stalled) * (1 - pool.rejected) * (1 - pool.slower_than(system.QUERY_TIMEOUT_S)),
            wait_s=(1 - refused) * (stalled * system.QUERY_TIMEOUT_S + (1 - stalled) * usual_wait_s),
            stalled=stalled,
        )

    def _settle_payments(self) -> dict[str, Partition]:
        workers = self.controls.instances_up("workers") * len(ZONES)
        capacity = workers * system.SETTLED_PER_WORKER_S * STEP_S / len(PARTITIONS)
        arrived = self._commits_per_s * STEP_S / len(PARTITIONS)
        return {name: queue.step(arrived, capacity) for name, queue in self._queues.items()}

    def _draw_requests(self, name: str) -> tuple[dict[str, float], float]:
        """Return the requests per second that pass the rate limiter, by client, and the total above their quotas."""
        service = SERVICES[name]
        drift = 1 + 0.015 * sin(self.now_s / 130 + self._scenario.seed)  # Keeps the graphs from being flat.
        usual_per_s = service.peak_per_s * self._scenario.load * drift
        direct_share = sum(share for client, share in service.clients.items() if client not in PARTNERS)
        requests_per_s, over_quota_per_s = {}, 0.0
        for client, share in service.clients.items():
            rate = usual_per_s * share * self._rng.uniform(0.975, 1.025)
            if client in PARTNERS:
                rate += usual_per_s * self._fault_size("traffic", client)
                quota_per_s = service.peak_per_s * share * system.QUOTA_TIMES_PEAK
                if client in self.controls.throttled:
                    rate = min(rate, quota_per_s)
                over_quota_per_s += max(0.0, rate - quota_per_s)
            else:
                rate += usual_per_s * self._fault_size("traffic", name) * share / direct_share
            requests_per_s[client] = rate
        return requests_per_s, over_quota_per_s

    def _step_service(self, name: str, databases: dict[str, Database]) -> ServiceFrame:
        service, controls = SERVICES[name], self.controls
        requests_per_s, over_quota_per_s = self._draw_requests(name)

        if name == "accounts":
            database = databases[controls.reads_from]
            queries = 1 - self._cache_hit_ratio  # Per request, since only a miss reaches the database.
            query_error_rate = 1 - (1 - database.failed) * (1 - self._stale_read_share())
            late = 0.0
        else:
            database = databases["primary"]
            queries = 1.0
            query_error_rate = database.failed
            overdue = [queue for queue in self._queues.values() if queue.oldest_s > system.SETTLEMENT_S_MAX]
            late = len(overdue) / len(PARTITIONS)

        deploy = controls.deploy_of(name)
        old_version, new_version = f"v{deploy.version - 1}", f"v{deploy.version}"
        new_share = controls.rollout_fraction(deploy, self.now_s)
        # A bad deploy affects only the instances that run the new version. Any other fault affects both versions.
        is_culprit = deploy.id == self._scenario.culprit_id
        correct = (1 - system.BACKGROUND_ERRORS) * (1 - queries * query_error_rate)
        new_error_rate = 1 - correct * (1 - self._fault_size("errors", name))
        old_error_rate = 1 - correct if is_culprit else new_error_rate
        affected_share = new_share if is_culprit else 1
        slowdown = self._fault_size("slow", name) * affected_share + self._gc_overhead(name)
        own_s = service.own_s * (1 + slowdown)

        latency_s = system.DEPENDENCY_S[service.dependency] * (1 + self._fault_size("slow", service.dependency))
        dependency = Dependency(service.dependency_share, latency_s, controls.timeout_s[service.dependency])
        per_zone_per_s = sum(requests_per_s.values()) * (1 - controls.shed[name]) / len(controls.zones)
        work_s = own_s + queries * database.wait_s
        return ServiceFrame(
            requests_per_s=requests_per_s,
            over_quota_per_s=over_quota_per_s,
            shed=controls.shed[name],
            zones=[self._step_zone(name, zone, per_zone_per_s, work_s, dependency) for zone in controls.zones],
            versions={old_version: 1 - new_share, new_version: new_share},
            wrong={old_version: old_error_rate, new_version: new_error_rate},
            own_s=own_s,
            dependency=dependency,
            memory=self._memory[name].used,
            late=late,
        )

    def _stale_read_share(self) -> float:
        if self.controls.reads_from == "primary":
            return 0.0
        low_s, high_s = STALE_LAG_S
        return min(1.0, max(0.0, (self.lag_s - low_s) / (high_s - low_s)))

    def _gc_overhead(self, name: str) -> float:
        overhead = 0.0
        for leak in self._leaks:
            if leak.target == name:
                overhead = leak.size * self._memory[name].pressure
        return overhead

    def _step_zone(self, service: str, name: str, requests_per_s: float, work_s: float, dependency: Dependency) -> Zone:
        """Solve one zone's thread pool, and record the retries that it causes in the next step (rule 2)."""
        controls = self.controls
        threads = round(SERVICES[service].threads * controls.instances_up(service))
        queue_size = round(system.QUEUE_S * threads / SERVICES[service].normal_hold_s)
        attempts_per_s = requests_per_s * self._attempts_per_request[service, name]
        hold_s = work_s + dependency.share_of_requests * dependency.wait_s
        pool = Pool(attempts_per_s, hold_s, threads, queue_size)
        packet_loss = self._fault_size("packet-loss", name)
        zone = Zone(name, requests_per_s, attempts_per_s, pool, work_s, dependency, packet_loss)

        timeout_s = controls.timeout_s["gateway"]
        zone.timed_out = (1 - pool.rejected) * zone.slower_than(timeout_s)
        retryable = pool.rejected + zone.timed_out
        if timeout_s < system.RESPONSE_S_MAX:  # A retry after a timeout can still be fast enough for the SLO.
            in_time = 1 - pool.rejected - zone.timed_out
            recoverable = retryable
        else:
            in_time = (1 - pool.rejected) * (1 - zone.slower_than(system.RESPONSE_S_MAX))
            recoverable = pool.rejected
        # New retries reach the pool only in the next step, so count no more attempts than it received in this one.
        attempts = min(attempts_per_request(recoverable, controls.retries), self._attempts_per_request[service, name])
        zone.answered = min(in_time * attempts, 1.0)
        self._attempts_per_request[service, name] = attempts_per_request(retryable, controls.retries)
        return zone

    def _build_frame(
        self, services: dict[str, ServiceFrame], databases: dict[str, Database], partitions: dict[str, Partition]
    ) -> Frame:
        covered_per_s = {name: service.total_per_s - service.over_quota_per_s for name, service in services.items()}
        error_rates = {name: service.error_rate for name, service in services.items()}
        # The probes try each service equally often.
        probes_passed = (1 - sum(error_rates.values()) / len(services)) * (1 - self._fault_size("probes", "gateway"))
        return Frame(
            time_s=self.now_s,
            services=services,
            databases=databases,
            partitions=partitions,
            reads_from=self.controls.reads_from,
            gateway_timeout_s=self.controls.timeout_s["gateway"],
            retries=self.controls.retries,
            cache_hit_ratio=self._cache_hit_ratio,
            lag_s=self.lag_s,
            failed_probes=1 - probes_passed,
            covered_per_s=sum(covered_per_s.values()),
            error_rate=sum(covered_per_s[name] * error_rates[name] for name in services) / sum(covered_per_s.values()),
            log=self._fault_log_lines(),
        )

    def _carry_over(self, frame: Frame) -> None:
        """Update the state that feeds back into the next step: load, cache contents, replication lag, and memory."""
        # Averaging with the previous step keeps a service and its database from oscillating.
        for name, service in frame.services.items():
            self._served_per_s[name] = (self._served_per_s[name] + service.served_per_s) / 2
        payments = frame.services["payments"]
        self._commits_per_s = payments.distinct_served_per_s * payments.correct

        reads_per_s = frame.services["accounts"].served_per_s * (1 - frame.databases[frame.reads_from].failed)
        filled = reads_per_s * (1 - self._cache_hit_ratio) / system.CACHE_KEYS
        expired = self._cache_hit_ratio / system.CACHE_TTL_S
        self._cache_hit_ratio = min(1.0, self._cache_hit_ratio + (filled - expired) * STEP_S)

        if not self.controls.has_failed_over:
            self._replicate()
        for leak in self._leaks:
            has_stopped = self._faults.is_over(leak, self.now_s)
            if self.now_s > leak.onset_s - leak.fills_s and not has_stopped:
                self._memory[leak.target].leak(_leaked_per_s(leak) * STEP_S)

    def _replicate(self) -> None:
        shortfall = self._fault_size("lag", "replica")
        replayed = 1 - shortfall if shortfall else REPLAY_SPEED
        # With fewer writes, a slow replica can catch up.
        written = self._commits_per_s / self._usual_commits_per_s
        in_flight_s = written * (system.NORMAL_LAG_S + DISK_LAG_S * self._fault_size("disk", "primary"))
        self.lag_s = max(in_flight_s, self.lag_s + (written - replayed) * STEP_S)


def _leaked_per_s(leak: Fault) -> float:
    return (TIGHT_MEMORY - NORMAL_MEMORY) / leak.fills_s
