"""What `BULKHEADS` must do in an ordinary month, and for a service that's already overloaded."""

from math import ceil

from faultlab.checks.exercises.bank.bank_plans import pool_key
from faultlab.checks.judging.scoring import Requirement, at_most, target
from faultlab.formatting import duration, latency, percent_up
from faultlab.i18n import N_, _
from faultlab.models.bank.demand import LINES, SERVICES, SLOW
from faultlab.models.bank.flow import Bulkheads
from faultlab.models.bank.month import SPIKES_S, payday_connections, timeout_days
from faultlab.models.bank.play import Run
from faultlab.quantities import against

PAYDAY_UTILIZATION_MAX = 0.9
SPARE_MIN = 3  # arrivals are random, so a small pool needs more than a tenth to spare
IDLE_MAX = 20  # connections that a pool never uses. Payments are exempt, because spare ones do the most good there.
TIMEOUT_FACTORS = (1.25, 3)  # the range of a timeout, as multiples of the month's slowest response
QUEUE_MAX_S = 30


def rejected_share(bulkheads: Bulkheads, workload: str) -> float:
    """Return the fraction of a workload's requests that get no connection on payday."""
    return max(0.0, 1 - bulkheads.pools[workload] / payday_connections(workload))


def size_needed(workload: str) -> int:
    demand = payday_connections(workload)
    return ceil(max(demand / PAYDAY_UTILIZATION_MAX, demand + SPARE_MIN))


def tightest_pool(bulkheads: Bulkheads) -> str:
    return max(LINES, key=lambda name: size_needed(name) / bulkheads.pools[name])


def payday(bulkheads: Bulkheads) -> Requirement:
    workload = tightest_pool(bulkheads)
    size, needed = bulkheads.pools[workload], size_needed(workload)
    if rejected := rejected_share(bulkheads, workload):
        text = N_("On payday, the {pool} pool rejects {share} of its requests.")
        text = _(text, pool=pool_key(workload), share=percent_up(rejected))
    else:
        text = N_("On payday, the {pool} pool is {share} full.")
        text = _(text, pool=pool_key(workload), share=percent_up(payday_connections(workload) / size))
    sizes = _("Connections needed, with headroom: {n} (yours: {size}).", n=needed, size=size)
    return at_most(needed, size, f"{text} {sizes}")


def most_idle(bulkheads: Bulkheads) -> tuple[int, str]:
    """Return the most connections that any pool but payments leaves idle all month, and its workload."""
    idle = {name: bulkheads.pools[name] - ceil(payday_connections(name)) for name in LINES if name != "payments"}
    return max((max(0, count), name) for name, count in idle.items())


def no_hoarding(bulkheads: Bulkheads) -> Requirement:
    count, workload = most_idle(bulkheads)
    text = N_("Connections in the {pool} pool that sit idle all month: {n} (limit: {limit}).")
    return at_most(count, IDLE_MAX, _(text, pool=pool_key(workload), n=count, limit=IDLE_MAX))


def timeout_range_s(service: str) -> tuple[float, float]:
    slowest_s = max(SPIKES_S[service].values())
    low, high = TIMEOUT_FACTORS
    return round(low * slowest_s, 6), round(high * slowest_s, 6)


def sensible_timeout(bulkheads: Bulkheads, service: str) -> Requirement:
    timeout_s = bulkheads.guards[service].timeout_s
    low_s, high_s = timeout_range_s(service)
    text = N_("The {service} timeout is {timeout} (required: {low} to {high}).")
    text = _(text, service=service, timeout=latency(timeout_s), low=latency(low_s), high=latency(high_s))
    if days := timeout_days(service, timeout_s):
        return target(False, text + " " + _("Days on which the healthy service times out: {n}.", n=len(days)))
    if timeout_s < low_s:
        return target(False, text + " " + _("It leaves too little margin over the month's slowest response."))
    if timeout_s > high_s:
        text += " " + _("A call that hangs holds its connection for that long.")
    return at_most(timeout_s, high_s, text)


def month_requirements(bulkheads: Bulkheads) -> list[Requirement]:
    fitted = bulkheads.fitted()
    return [*(sensible_timeout(fitted, service) for service in SERVICES), payday(fitted), no_hoarding(fitted)]


def longest_queue(run: Run) -> tuple[float, str]:
    """Return the most work, in seconds, that was queued at a slowed service, and that service."""
    queues_s = {
        name: max(second.backlog[name] for second in run.seconds) / (service.per_s * SLOW)
        for name, service in SERVICES.items()
    }
    return max((queue_s, name) for name, queue_s in queues_s.items())


def short_queues(run: Run) -> Requirement:
    queue_s, service = longest_queue(run)
    text = N_("Work queued at the slow {service} service: {time} (limit: {limit}).")
    text = _(text, service=service, time=against(queue_s, QUEUE_MAX_S), limit=duration(QUEUE_MAX_S))
    if queue_s > QUEUE_MAX_S and not run.design.bulkheads.guards[service].breaker:
        text += " " + _('Without a "breaker", the bank keeps sending it calls that time out.')
    return at_most(queue_s, QUEUE_MAX_S, text)
