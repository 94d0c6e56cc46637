"""Sampled log lines. They're in English in every language, as a real system's are.

A line appears more often the more requests it applies to. It describes a symptom, so the graphs are still needed to
find the cause. Some alarming lines are harmless.
"""

from collections.abc import Iterator
from random import Random
from typing import NamedTuple

from faultlab.models.oncall.frames import Frame, ServiceFrame
from faultlab.models.oncall.system import BACKGROUND_ERRORS, QUERY_TIMEOUT_S, SERVICES, SETTLEMENT_S_MAX, STEP_S
from faultlab.sim.streams import stream

_ROUTINE = ("gateway: health checks passing in all zones", "primary: checkpoint complete", "payments: outbox flushed")
_HARMLESS = (
    ("WARN", "primary: autovacuum of table transfers canceled by a lock request"),
    ("WARN", "primary: checkpoint took longer than usual"),
    ("WARN", "replica: temporary file of 48 MB for a sort"),
    ("ERROR", "replica: canceling statement due to conflict with recovery"),
    ("ERROR", "gateway: TLS handshake failed: client closed the connection"),
    ("WARN", "gateway: tax-app is using an API key that expires soon"),
    ("WARN", "gateway: slow health check response from zone-b"),
    ("WARN", "accounts: garbage collection paused for 180 ms"),
    ("ERROR", "accounts: unhandled ValueError in /v1/statement"),
    ("WARN", "payments: garbage collection paused for 210 ms"),
    ("WARN", "payments: duplicate idempotency key, returning the stored response"),
    ("ERROR", "payments: unexpected field in the response from fraud"),
    ("ERROR", "cache: connection reset by peer"),
    ("WARN", "workers: consumer group is rebalancing"),
    ("ERROR", "prober: request failed, will retry"),
)
_HARMLESS_PER_DRILL = 7
_NOISE_CHANCE = 0.3  # The chance that a routine or harmless line appears in a step.
# Each harmless line first appears at a random time in this range, so a third predate the run and some match the onset.
_HARMLESS_FROM_S = (-500, 1000)


class Line(NamedTuple):
    time_s: int
    level: str
    text: str


def lines_in(frame: Frame, seed: int) -> list[Line]:
    rng = stream(seed, "logs", frame.time_s)
    candidates = [(_NOISE_CHANCE, "INFO", rng.choice(_ROUTINE))]
    drill_rng = stream(seed, "harmless lines")  # Seeded without the time, so every step picks the same lines.
    for level, text in drill_rng.sample(_HARMLESS, _HARMLESS_PER_DRILL):
        if frame.time_s >= drill_rng.uniform(*_HARMLESS_FROM_S):
            candidates.append((_NOISE_CHANCE, level, text))
    for affected, level, text in _symptoms(frame, rng):
        if affected > 0.002:  # Any symptom above the background noise appears in 40% to 90% of the steps.
            candidates.append((0.4 + affected / 2, level, text))

    # The incident's own lines come first, because a cause must precede its symptoms.
    step_start_s = frame.time_s - STEP_S
    lines = [Line(step_start_s + 1, "ERROR", text) for text in frame.log]
    for chance, level, text in candidates:
        if rng.random() < chance:
            lines.append(Line(step_start_s + rng.randint(2, STEP_S), level, text))
    return sorted(lines)


def _symptoms(frame: Frame, rng: Random) -> Iterator[tuple[float, str, str]]:
    """Yield (fraction of requests affected, level, text) for each line that the measurements could produce."""
    for name, service in frame.services.items():
        yield from _service_symptoms(name, service, frame.gateway_timeout_s)
        database = frame.databases[frame.database_name(name)]
        yield database.timed_out, "ERROR", f"{name}: query timed out after {1000 * QUERY_TIMEOUT_S:.0f} ms"
        reason = "too many clients already" if database.connections > 1 else "the database is in recovery"
        yield database.refused, "ERROR", f"{name}: database connection refused: {reason}"
    if frame.lag_s > STEP_S and frame.reads_from == "replica":
        yield 0.1, "WARN", "accounts: balance doesn't match the session's last transfer"
    if any(partition.oldest_s > SETTLEMENT_S_MAX for partition in frame.partitions.values()):
        transfer_id = rng.randrange(10**6)
        yield 0.1, "WARN", f"payments: transfer t{transfer_id:06} is still pending after {SETTLEMENT_S_MAX:g} s"


def _service_symptoms(name: str, service: ServiceFrame, timeout_s: float) -> Iterator[tuple[float, str, str]]:
    rejected = max(zone.pool.rejected for zone in service.zones)
    timed_out = max(zone.timed_out for zone in service.zones)
    yield rejected, "ERROR", f"{name}: 503 request queue is full"
    yield timed_out, "ERROR", f"gateway: 504 no response from {name} in {timeout_s:g} s"
    yield service.shed, "INFO", f"gateway: shedding {service.shed:.0%} of requests to {name}"
    yield 1 - service.correct - BACKGROUND_ERRORS, "ERROR", f"gateway: 500 from {name}"
    dependency = SERVICES[name].dependency
    yield service.dependency.timed_out, "WARN", f"{name}: call to {dependency} timed out, using the fallback"
