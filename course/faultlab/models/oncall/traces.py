"""Sampled traces: where single attempts spent their time. The sampler prefers attempts that failed, as real ones do."""

from random import Random
from typing import NamedTuple

from faultlab.models.oncall.frames import Frame
from faultlab.models.oncall.system import QUERY_TIMEOUT_S, SERVICES, STEP_S
from faultlab.sim.streams import stream

_SAMPLE_SIZE = 60
_SHORT_SPAN_S = 0.001  # How long a cache lookup or a rejection takes. Shorter queue waits aren't shown.
_RETRANSMIT_S = 0.2  # TCP waits at least this long before it resends a lost packet.


class Span(NamedTuple):
    name: str
    duration_s: float
    is_failed: bool = False


class Trace(NamedTuple):
    service: str
    zone: str
    version: str
    client: str
    status: int
    spans: list[Span]

    @property
    def duration_s(self) -> float:
        return sum(span.duration_s for span in self.spans)


def traces_in(frame: Frame, seed: int) -> list[Trace]:
    """For each service, two of the worst attempts among a random sample, and a typical one."""
    rng = stream(seed, "traces", frame.time_s)
    traces = []
    for name in SERVICES:
        sample = [_sample_trace(frame, name, rng) for _attempt in range(_SAMPLE_SIZE)]
        # Errors and timeouts come first, then rejections, and then the slowest successes.
        sample.sort(key=lambda trace: (trace.status in (500, 504), trace.status != 200, trace.duration_s), reverse=True)
        traces += [*sample[:2], sample[_SAMPLE_SIZE // 2]]
    return traces


def _sample_trace(frame: Frame, name: str, rng: Random) -> Trace:
    service = frame.services[name]
    zone = rng.choice(service.zones)
    [version] = rng.choices(list(service.versions), list(service.versions.values()))
    [client] = rng.choices(list(service.requests_per_s), list(service.requests_per_s.values()))
    # Rejections are the least informative traces, so don't let them crowd out the rest of the sample.
    if rng.random() < min(zone.pool.rejected, 0.6):
        return Trace(name, zone.name, version, client, 503, [Span("queue", _SHORT_SPAN_S, is_failed=True)])

    spans = []
    if rng.random() < zone.packet_loss:
        spans.append(Span("network", frame.gateway_timeout_s + _RETRANSMIT_S))
    if zone.pool.wait_s > _SHORT_SPAN_S:
        spans.append(Span("queue", zone.pool.wait_s * rng.uniform(0.9, 1.1)))

    database = frame.databases[frame.database_name(name)]
    queries = 1.0 if name == "payments" else 1 - frame.cache_hit_ratio
    # Subtract the failures that the database causes, because `_sample_calls` draws those.
    is_wrong = rng.random() < service.wrong[version] - queries * database.failed
    is_stale = is_wrong and name == "accounts" and frame.reads_from == "replica" and frame.lag_s > STEP_S
    spans.append(Span(name, service.own_s * rng.uniform(0.7, 1.3), is_wrong and not is_stale))
    if is_stale:
        spans += [Span("cache", _SHORT_SPAN_S), Span("replica", database.wait_s, is_failed=True)]
    elif not is_wrong:
        spans += _sample_calls(frame, name, rng)

    trace = Trace(name, zone.name, version, client, 200, spans)
    if trace.duration_s > frame.gateway_timeout_s:
        return trace._replace(status=504)
    return trace._replace(status=500) if any(span.is_failed for span in spans) else trace


def _sample_calls(frame: Frame, name: str, rng: Random) -> list[Span]:
    spans = []
    dependency = frame.services[name].dependency
    # Rare calls are oversampled in proportion to how long they hold a thread.
    if rng.random() < dependency.share_of_requests * max(1.0, dependency.wait_s / frame.services[name].own_s / 10):
        call_s = min(dependency.timeout_s, rng.expovariate(1 / dependency.latency_s))
        spans.append(Span(SERVICES[name].dependency, call_s))
    if name == "accounts":
        spans.append(Span("cache", _SHORT_SPAN_S))
        if rng.random() < frame.cache_hit_ratio:
            return spans
    database_name = frame.database_name(name)
    database = frame.databases[database_name]
    if rng.random() < database.failed:
        return [*spans, Span(database_name, QUERY_TIMEOUT_S, is_failed=True)]
    return [*spans, Span(database_name, database.wait_s * rng.uniform(0.5, 1.5))]
