"""The runbook for an incident with one fault.

Its rules go from the most specific evidence to the least, because saturation and retries look the same whatever caused
them. The thresholds are an operator's rules of thumb, such as "three times the usual traffic", rather than constants of
the model.
"""

from collections.abc import Iterator

from faultlab.models.oncall.controls import Controls
from faultlab.models.oncall.system import HEALTHY, PARTNERS, SERVICES, STEP_S
from faultlab.models.oncall.telemetry import ALL, Telemetry

# For each percentage of load shed, the highest cache miss ratio that the replica can handle.
REPLICA_MISSES_MAX = {"0": 0.22, "50": 0.42, "80": 1.0}
PRIMARY_MISSES_MAX = 0.35  # The same for the primary, which also takes the writes.


class BasicRunbook:
    def __init__(self, telemetry: Telemetry, controls: Controls) -> None:
        self._telemetry, self._controls = telemetry, controls
        self._tried: set[str] = set()

    def next_command(self) -> str | None:
        """Return the next thing to do, if any. A one-time fix is recorded in `_tried`, so it's never repeated."""
        # Whatever the alert says, check first that customers are affected.
        if self.latest("gateway", "errors") < HEALTHY:
            return None
        miss_ratio = self.latest("cache", "misses")
        is_replica_unhealthy = self.latest("replica", "lag") > 10 or self.latest("replica", "errors") > 0.5
        if is_replica_unhealthy and miss_ratio < PRIMARY_MISSES_MAX and self._controls.reads_from == "replica":
            return "reads primary"
        if self._controls.shed["accounts"] or miss_ratio > REPLICA_MISSES_MAX["0"]:
            return self._warm_the_cache(miss_ratio)

        errors = self._telemetry.point("gateway", "errors", "service")
        service = max(errors, key=errors.__getitem__)
        commands = [*self._isolate_outliers(service), *self._fix_backends(service), *self._relieve_overload(service)]
        for command in commands:
            if command not in self._tried:
                self._tried.add(command)
                return command
        return None

    def latest(self, component: str, signal: str, line: str = ALL) -> float:
        return self._telemetry.point(component, signal).get(line, 0.0)

    def find_outlier(self, component: str, signal: str, split: str) -> str | None:
        """The line of a graph that's unhealthy, and far above all the others."""
        point = self._telemetry.point(component, signal, split)
        if len(point) < 2:
            return None
        *_others, runner_up, worst = sorted(point, key=point.__getitem__)
        return worst if point[worst] > max(HEALTHY, 5 * point[runner_up]) else None

    def growth(self, component: str, signal: str, split: str = "", line: str = ALL) -> float:
        """A line's value now, as a multiple of its usual value."""
        baseline = self._telemetry.point(component, signal, split, step=0)
        return self._telemetry.point(component, signal, split)[line] / baseline[line]

    def outage_start_s(self) -> int:
        errors = self._telemetry.graph("gateway", "errors")
        return STEP_S * next(step for step, point in enumerate(errors, 1) if point[ALL] >= HEALTHY)

    def pushes_before(self, service: str, time_s: int) -> list[str]:
        """The IDs of the configuration pushes to a service in the minute before this time."""
        pushes = [change for change in self._controls.changes.values() if change.kind == "config"]
        return [push.id for push in pushes if push.component == service and 0 <= time_s - push.at_s <= 60]

    def _warm_the_cache(self, miss_ratio: float) -> str | None:
        percent = next(percent for percent, limit in REPLICA_MISSES_MAX.items() if miss_ratio <= limit)
        return None if int(percent) / 100 == self._controls.shed["accounts"] else f"shed accounts {percent}"

    def _isolate_outliers(self, service: str) -> Iterator[str]:
        if self.find_outlier(service, "errors", "version"):
            yield f"rollback {self._controls.deploy_of(service).id}"
        if zone := self.find_outlier(service, "errors", "zone"):
            yield f"drain {zone}"
        for partner in PARTNERS:
            if self.growth("gateway", "traffic", "client", partner) > 3:
                yield f"throttle {partner}"

    def _fix_backends(self, service: str) -> Iterator[str]:
        if partition := self.find_outlier("workers", "crashes", "partition"):
            yield f"dead-letter {partition}"
        if self.latest("primary", "errors") > 0.5 and self.growth("primary", "traffic") < 1.5:
            yield "failover"
        dependency = SERVICES[service].dependency
        if self.growth(dependency, "latency") > 3:
            yield f"timeout {dependency} 0.1"

    def _relieve_overload(self, service: str) -> Iterator[str]:
        if self.latest(service, "saturation", "threads") < 0.95:
            return
        if self.growth("gateway", "traffic", "service", service) > 1.5:
            yield f"scale {service} 6"
        if self.latest(service, "saturation", "memory") > 0.9:
            yield f"restart {service}"
        # Timing is weak evidence, so it counts only if nothing else has explained the outage.
        if not self._tried:
            for change_id in self.pushes_before(service, self.outage_start_s()):
                yield f"rollback {change_id}"
        if self.growth(service, "traffic") > 1.5:
            yield "retries 0"
