"""The runbook. It checks whether the usual lever is safe and sufficient before it turns to `BasicRunbook`."""

from faultlab.models.oncall.basic_runbook import BasicRunbook
from faultlab.models.oncall.controls import Controls
from faultlab.models.oncall.system import HEALTHY, INSTANCES_PER_ZONE, PARTNERS, RPO_S, SERVICES, STEP_S, ZONES
from faultlab.models.oncall.telemetry import ALL, Telemetry


class Runbook:
    def __init__(self, telemetry: Telemetry, controls: Controls) -> None:
        self._telemetry, self._controls = telemetry, controls
        self._basic = BasicRunbook(telemetry, controls)
        self._has_dead_lettered = False

    def next_command(self) -> str | None:
        if command := self._unblock_the_queue():
            return command
        if self._basic.latest("gateway", "errors") < HEALTHY:
            return "retries 2" if self._controls.retries == 0 else None
        if self._is_primary_failing():
            return self._replace_the_primary()
        if self._controls.shed["payments"]:
            return "shed payments 0"
        for rule in (self._free_connections, self._make_room_to_drain, self._stop_a_leak, self._look_past_the_cache):
            if command := rule():
                return command
        return self._basic.next_command()

    def _unblock_the_queue(self) -> str | None:
        partition = self._basic.find_outlier("workers", "crashes", "partition")
        if partition is None:
            return None
        # One malformed message is bad luck. A second one means that the producer is writing them.
        producer = self._controls.deploy_of("payments")
        if self._has_dead_lettered and producer.id not in self._controls.rollback_started_s:
            return f"rollback {producer.id}"
        self._has_dead_lettered = True
        return f"dead-letter {partition}"

    def _is_primary_failing(self) -> bool:
        if self._controls.has_failed_over or self._basic.latest("primary", "saturation", "connections") >= 1:
            return False
        return self._basic.latest("primary", "errors") > 0.2 and self._basic.growth("primary", "traffic") < 1.5

    def _replace_the_primary(self) -> str | None:
        # A primary that's busy rather than stalled may only be getting expensive queries.
        is_busy = self._basic.latest("primary", "saturation", "busy") > 0.95
        if is_busy and (command := self._roll_back_push("payments", self._basic.outage_start_s())):
            return command
        if self._basic.latest("replica", "lag") <= RPO_S:
            return "failover"
        return None if self._controls.shed["payments"] else "shed payments 80"

    def _free_connections(self) -> str | None:
        primary, replica = (self._basic.latest(name, "saturation", "connections") for name in ("primary", "replica"))
        # Reads that move take their connections along. The usual ones just barely fit, and the graphs are noisy.
        is_move_unsafe = self._basic.latest("replica", "lag") > RPO_S and primary + replica > 1.015
        if max(primary, replica) < 1 and not is_move_unsafe:
            return None
        # The extra instances can't go while a partner's traffic needs them.
        for partner in PARTNERS:
            if self._basic.growth("gateway", "traffic", "client", partner) > 3:
                return f"throttle {partner}"
        for name, count in self._controls.instances_per_zone.items():
            if count > INSTANCES_PER_ZONE:
                return f"scale {name} {INSTANCES_PER_ZONE}"
        return None

    def _make_room_to_drain(self) -> str | None:
        bad_zone = self._basic.find_outlier("gateway", "errors", "zone")
        if bad_zone is None:
            return None
        for zone in ZONES:
            if zone not in self._controls.zones:
                return f"restore {zone}"
        for service in SERVICES:
            # The other two zones would each get half as much again.
            would_saturate = 1.5 * self._basic.latest(service, "saturation", "threads") > 0.95
            if would_saturate and self._controls.instances_per_zone[service] == INSTANCES_PER_ZONE:
                return f"scale {service} 6"
        return None

    def _stop_a_leak(self) -> str | None:
        for service in SERVICES:
            if self._basic.latest(service, "saturation", "memory") > 0.9:
                memory = [point["memory"] for point in self._telemetry.graph(service, "saturation")]
                if memory[0] > 0.5:  # The leak is older than the graph, so there's no telling which change began it.
                    return None
                flat_steps = sum(used < memory[0] + 0.02 for used in memory)
                return self._roll_back_push(service, STEP_S * flat_steps)
        return None

    def _look_past_the_cache(self) -> str | None:
        """A cache that went cold after the outage began can't have started it."""
        if self._basic.latest("cache", "misses") < 0.2:
            return None
        outage_start_s = self._basic.outage_start_s()
        misses = self._telemetry.point("cache", "misses", step=outage_start_s // STEP_S - 1)[ALL]
        return self._roll_back_push("accounts", outage_start_s) if misses < 0.2 else None

    def _roll_back_push(self, service: str, before_s: int) -> str | None:
        for change_id in self._basic.pushes_before(service, before_s):
            if change_id not in self._controls.rollback_started_s:
                return f"rollback {change_id}"
        return None
