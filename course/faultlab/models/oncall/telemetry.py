"""The graphs: each component's signals, whole or split by zone, version, or client.

Traffic is per second, latency, lag, and age are in seconds, and everything else is a fraction from 0 to 1.
"""

from collections.abc import Callable, Sequence
from math import log
from typing import NamedTuple
from zlib import crc32

from faultlab.models.oncall.frames import Frame, ServiceFrame, Zone
from faultlab.models.oncall.system import CLIENTS, DATABASE_CORES, PARTITIONS, SERVICES, STEP_S, ZONES
from faultlab.sim.streams import stream

_GOLDEN_SIGNALS = ("traffic", "errors", "latency", "saturation")
SIGNALS = {
    "gateway": ("traffic", "errors", "latency", "probes"),
    "accounts": _GOLDEN_SIGNALS,
    "payments": _GOLDEN_SIGNALS,
    "cache": ("traffic", "misses"),
    "replica": (*_GOLDEN_SIGNALS, "lag"),
    "primary": _GOLDEN_SIGNALS,
    "bureau": ("traffic", "timeouts", "latency"),
    "fraud": ("traffic", "timeouts", "latency"),
    "workers": ("traffic", "crashes", "age", "saturation"),
}
SPLITS = {
    "gateway": ("service", "zone", "client"),
    "accounts": ("zone", "version", "client"),
    "payments": ("zone", "version", "client"),
    "workers": ("partition",),
}
ALL = "all"

_CALLER = {service.dependency: name for name, service in SERVICES.items()}
# As in a monitoring system, percentiles are interpolated within the buckets of a histogram.
_BUCKETS_S = (0.01, 0.03, 0.1, 0.2, 0.4, 0.8, 1.5, 3.0, 6.0, 10.0, 100.0)
_NOISE_AMPLITUDE = {"traffic": 0.01, "errors": 0.06, "latency": 0.08, "saturation": 0.02, "misses": 0.03, "probes": 0.1}
_NOISE_COUNT = 997  # Noise is looked up in a table of this size, so a point is the same every time it's read.
_BASELINE_STEPS = 7  # No fault starts this early (see `incidents.AFTER_S`).
# The smallest rise that shows on a graph, in the signal's unit.
_VISIBLE_RISE = {"traffic": 20.0, "latency": 0.02, "lag": 2.0, "age": 2.0, "saturation": 0.04}
_VISIBLE_RISE_DEFAULT = 0.01  # For every other signal.

# The value of each line of a graph. A line with nothing to measure, such as a drained zone's latency, is left out.
Point = dict[str, float]


class Telemetry:
    """Reads `frames`, which the drill keeps appending to."""

    def __init__(self, seed: int, frames: Sequence[Frame]) -> None:
        self._frames = frames
        rng = stream(seed, "noise")
        self._noise = [rng.random() - rng.random() for _sample in range(_NOISE_COUNT)]
        self._graphs: dict[tuple[str, str, str], list[Point]] = {}

    def graph(self, component: str, signal: str, split: str = "") -> list[Point]:
        """Return a point for each step so far, extending the cached list with any new frames."""
        points = self._graphs.setdefault((component, signal, split), [])
        points += [self.point(component, signal, split, step) for step in range(len(points), len(self._frames))]
        return points

    def first_rise(self, component: str, signal: str, split: str, until_s: int) -> int | None:
        """Return when any line first rose 20% plus a visible margin above its baseline, or None if not by `until_s`."""
        points = self.graph(component, signal, split)[: until_s // STEP_S]
        baseline: Point = {}
        for point in points[:_BASELINE_STEPS]:
            for label, value in point.items():
                baseline[label] = max(baseline.get(label, 0.0), value)
        margin = _VISIBLE_RISE.get(signal, _VISIBLE_RISE_DEFAULT)
        for step, point in enumerate(points, 1):
            if any(value > 1.2 * baseline.get(label, 0.0) + margin for label, value in point.items()):
                return step * STEP_S
        return None

    def point(self, component: str, signal: str, split: str = "", step: int = -1) -> Point:
        """Return a graph's values, with measurement noise, at one step (by default, the latest)."""
        frame = self._frames[step]
        point = _measure(frame, component, signal, split)
        if signal in _NOISE_AMPLITUDE:
            for label, value in point.items():
                index = crc32(f"{component} {signal} {label}".encode()) + frame.time_s
                # The noise in a fraction shrinks as it approaches 100%.
                scale = value if signal in ("traffic", "latency") else value * (1 - min(value, 1.0))
                point[label] = value + scale * _NOISE_AMPLITUDE[signal] * self._noise[index % _NOISE_COUNT]
        return point


def _measure(frame: Frame, component: str, signal: str, split: str) -> Point:
    if component == "gateway" or component in SERVICES:
        return _measure_requests(frame, component, signal, split)
    if component in DATABASE_CORES:
        return _measure_database(frame, component, signal)
    if component == "workers":
        return _measure_workers(frame, signal, split)
    if component == "cache":
        return {ALL: frame.services["accounts"].served_per_s if signal == "traffic" else 1 - frame.cache_hit_ratio}
    caller = frame.services[_CALLER[component]]
    calls = caller.dependency
    if signal == "traffic":
        return {ALL: caller.served_per_s * calls.share_of_requests}
    if signal == "timeouts":
        return {ALL: calls.timed_out}
    return {ALL: min(calls.timeout_s, calls.latency_s * log(100))}  # the p99 of an exponential distribution


class _Flow(NamedTuple):
    per_s: float
    errors: float
    zone: Zone


def _measure_requests(frame: Frame, component: str, signal: str, split: str) -> Point:
    if signal == "probes":
        return {ALL: frame.failed_probes}
    if (component, signal, split) == ("gateway", "errors", ""):
        return {ALL: frame.error_rate}
    point = {}
    for label, flows in _group_flows(frame, component, split).items():
        total_per_s = sum(flow.per_s for flow in flows)
        if signal == "traffic":
            point[label] = total_per_s
        elif total_per_s == 0:
            continue
        elif signal == "errors":
            point[label] = sum(flow.per_s * flow.errors for flow in flows) / total_per_s
        elif signal == "latency":
            point[label] = _request_p99_s(frame, flows, frame.retries if component == "gateway" else 0)
        else:
            point[label] = sum(flow.zone.pool.utilization for flow in flows) / len(flows)
    if signal == "saturation" and split != "zone":
        return {"threads": max(point.values()), "memory": frame.services[component].memory}
    return point


def _group_flows(frame: Frame, component: str, split: str) -> dict[str, list[_Flow]]:
    """Group the traffic by graph line. The gateway counts requests, but a service also counts their retries."""
    groups: dict[str, list[_Flow]] = {label: [] for label in ZONES} if split == "zone" else {}
    for name, service in frame.services.items():
        if component not in ("gateway", name):
            continue
        for zone in service.zones:
            for label, share in _shares_by_line(name, service, zone, split).items():
                if component == "gateway":
                    flow = _Flow(share * service.total_per_s / len(service.zones), service.error_rate_in(zone), zone)
                else:
                    correct = 1 - service.wrong[label] if split == "version" else service.correct
                    answered = 1 - zone.pool.rejected - zone.timed_out
                    flow = _Flow(share * zone.attempts_per_s, 1 - answered * correct, zone)
                groups.setdefault(label, []).append(flow)
    if split == "client":
        return {client: groups[client] for client in CLIENTS if client in groups}
    return groups


def _shares_by_line(name: str, service: ServiceFrame, zone: Zone, split: str) -> dict[str, float]:
    """Return the fraction of a service's traffic in one zone that belongs to each line of the graph."""
    if split == "client":
        total_per_s = service.total_per_s
        return {client: rate / total_per_s for client, rate in service.requests_per_s.items()}
    return {"": {ALL: 1.0}, "service": {name: 1.0}, "zone": {zone.name: 1.0}, "version": service.versions}[split]


def _request_p99_s(frame: Frame, flows: list[_Flow], retries: int) -> float:
    """A customer waits through the gateway's retries, while a service times each attempt by itself."""
    total_per_s = sum(flow.per_s for flow in flows)
    timeout_s = frame.gateway_timeout_s

    def slower_than(limit_s: float) -> float:
        if retries:
            slow_per_s = sum(flow.per_s * flow.zone.request_slower_than(limit_s, timeout_s, retries) for flow in flows)
        else:
            slow_per_s = sum(flow.per_s * flow.zone.slower_than(limit_s) for flow in flows)
        return slow_per_s / total_per_s

    longest_s = timeout_s * (1 + retries)
    # Interpolating in a bucket would hide the spike of requests that use up all of their time.
    if slower_than(0.999 * longest_s) > 0.01:
        return longest_s
    return min(longest_s, _p99_s(slower_than))


def _p99_s(slower_than: Callable[[float], float]) -> float:
    """Find the latency that 1% of requests exceed, assuming an exponential tail within each bucket."""
    low_s, low_share = 0.0, 1.0
    for high_s in _BUCKETS_S:
        high_share = max(slower_than(high_s), 1e-9)
        if high_share <= 0.01:
            return low_s + (high_s - low_s) * log(low_share / 0.01) / log(low_share / high_share)
        low_s, low_share = high_s, high_share
    return low_s


def _measure_database(frame: Frame, name: str, signal: str) -> Point:
    database = frame.databases.get(name)
    if database is None:
        return {}
    if signal == "saturation":
        return {"busy": database.pool.utilization, "connections": min(1.0, database.connections)}
    if signal == "latency":
        return {ALL: _p99_s(database.slower_than)}
    return {ALL: {"traffic": database.queries_per_s, "errors": database.failed, "lag": frame.lag_s}[signal]}


def _measure_workers(frame: Frame, signal: str, split: str) -> Point:
    point = {}
    for name, partition in frame.partitions.items():
        point[name] = {
            "traffic": partition.settled_per_s,
            "crashes": float(partition.is_crashing),
            "age": partition.oldest_s,
            "saturation": partition.utilization,
        }[signal]
    if split:
        return point
    if signal == "age":
        return {ALL: max(point.values())}
    total = sum(point.values())
    return {ALL: total if signal == "traffic" else total / len(PARTITIONS)}
