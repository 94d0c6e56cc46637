"""Checks for `PaymentBreaker`, `database_retry`, and `BULKHEADS` (capstone, task 2).

The breaker runs against a failing payment processor (`processor.py`), and the bulkheads run in the bank's load model.
The last check runs all three together.
"""

import random
from collections.abc import Iterable
from dataclasses import replace
from functools import partial
from typing import Any

from faultlab.checks.exercises.bank.bank_plans import bulkheads_in, pool_key
from faultlab.checks.exercises.bank.bank_run import TheirDesk, delay_of, demand_right
from faultlab.checks.exercises.bank.inherited import skip_if_untouched
from faultlab.checks.exercises.bank.requirements import weakest
from faultlab.checks.exercises.bank.resilience.long_runs import BreakerBatch
from faultlab.checks.exercises.bank.resilience.processor import (
    BURST,
    PAY,
    REFUSES,
    RESTART,
    SILENT,
    WAIT,
    WORKS,
    Processor,
)
from faultlab.checks.exercises.bank.rules.bulkheads import month_requirements, short_queues
from faultlab.checks.judging import Failed, Schedule, Trial, registry
from faultlab.checks.judging.plans.shares import score_shares
from faultlab.checks.judging.schema import parse_plan
from faultlab.checks.judging.scoring import Requirement, at_most, safety, target
from faultlab.formatting import brief, duration, percent_up
from faultlab.i18n import N_, _, ngettext, number
from faultlab.models.bank import demand
from faultlab.models.bank.demand import CONNECTIONS, LINES, SERVICES, Fault
from faultlab.models.bank.desk import BATCH
from faultlab.models.bank.flow import CONNECTION, DEADLOCK, REFUSED, TIMEOUT, Bulkheads
from faultlab.models.bank.money import NOT_ENTERED
from faultlab.models.bank.play import ATTEMPTS, NAIVE, SOUND, Run, database_retry, play

HIDDEN = 2  # short hidden test cases per check, besides the long schedules of `long_runs.py`
TOLERANCE_S = 1e-6  # for comparing retry delays
_BASE_DELAY_S = 0.1  # the longest delay before the first retry

register = partial(registry.register, batches=[BreakerBatch()])


# The circuit breaker


def _outages(states: list[str], rng: random.Random) -> Schedule:
    """Generate a test case with one to three phases, each of which puts the processor in one of `states`."""
    events: Schedule = [[PAY, rng.randint(1, 3)]]
    for _phase in range(rng.randint(1, 3)):
        events += [[rng.choice(states)], [PAY, rng.randint(1, 8)], [WAIT, rng.randint(2, 40)]]
        events += [[PAY, rng.randint(0, 4)], [WAIT, rng.randint(1, 70)]]
        if rng.random() < 0.6:
            events += [[WORKS], [PAY, rng.randint(1, 3)], [WAIT, rng.randint(1, 80)]]
    return events


def _errors(count: int) -> Schedule:
    """Return the events in which `count` new payments fail, and the processor then recovers."""
    return [[REFUSES], [PAY, count], [WORKS]]


def _failures_in_a_window(rng: random.Random) -> Schedule:
    """Half of these cases put the fifth failure just inside or just outside the window, between two ticks."""
    if rng.random() < 0.5:
        return _outages([REFUSES], rng)
    start_s, gap_s = rng.choice([0.3, 0.5]), rng.choice([29.5, 29.7])
    return [[WAIT, start_s], *_errors(1), [WAIT, gap_s], *_errors(4), [WAIT, 0.1], [PAY, 1]]


@register(
    "resilience.opens",
    title=N_("The breaker opens on the fifth failure within 30 s"),
    examples=[
        [[PAY, 4], [WAIT, 5], [PAY, 2]],
        [[REFUSES], [PAY, 5], [WAIT, 3], [PAY, 2], [WAIT, 50]],
        # Three failures, then three more after the window has passed: the breaker stays closed.
        [*_errors(3), [WAIT, 40], *_errors(3), [WAIT, 5], [PAY, 1]],
        # Six failures, but never five within 30 s.
        [*_errors(1), [WAIT, 25], *_errors(3), [WAIT, 5.5], *_errors(2), [WAIT, 3], [PAY, 1]],
        [[PAY, 1], [WAIT, 3], [RESTART], [REFUSES], [PAY, 6], [WAIT, 5]],
        # The fifth failure comes just within 30 s of the first, and then just too late.
        [*_errors(1), [WAIT, 29.3], [REFUSES], [PAY, 4]],
        [*_errors(1), [WAIT, 29.8], [REFUSES], [PAY, 4]],
        # Failed status queries count too, and so does each of five simultaneous failures.
        [[SILENT], [PAY, 1], [REFUSES], [WAIT, 20]],
        [[REFUSES], [BURST, 5]],
    ],
    generate=_failures_in_a_window,
    hidden=2 * HIDDEN,
)
def opens(t: Trial, schedule: Schedule) -> None:
    Processor(t, strict=True).play(schedule, until_probe=True)


def _outages_after_opening(rng: random.Random) -> Schedule:
    return [[PAY, 1], [rng.choice([REFUSES, SILENT])], [PAY, rng.randint(5, 12)], *_outages([REFUSES, SILENT], rng)]


OPENED = [[PAY, 1], [REFUSES], [PAY, 5]]  # the events that open the breaker


@register(
    "resilience.recovers",
    title=N_("Only the probe decides whether an open breaker closes"),
    examples=[
        [*OPENED, [PAY, 1], [WAIT, 30], [WORKS], [WAIT, 60]],
        [*OPENED, [WAIT, 90], [WORKS], [WAIT, 20], [PAY, 1], [WAIT, 60]],
        [*OPENED, [SILENT], [PAY, 6], [WAIT, 100], [PAY, 1]],
        [*OPENED, [WAIT, 60.2], [PAY, 1]],
        # Once it closes again, the old failures no longer count.
        [*OPENED, [WORKS], [WAIT, 70], *_errors(1), [WAIT, 2], [PAY, 1]],
        # Half of these weren't paid. An "unpaid" response isn't a failure.
        [[SILENT], [PAY, 12], [WAIT, 20], [WORKS], [WAIT, 60], [PAY, 1]],
        # The probe is a status query that gets "unpaid", which closes the breaker.
        [[SILENT], [PAY, 1], [WORKS], [WAIT, 15], [SILENT], [PAY, 1], [REFUSES], [WAIT, 20], [WORKS], [WAIT, 60]],
        # It opens and closes a second time.
        [*OPENED, [WORKS], [WAIT, 70], *OPENED],
    ],
    generate=_outages_after_opening,
    hidden=HIDDEN,
)
def recovers(t: Trial, schedule: Schedule) -> None:
    processor = Processor(t, strict=True)
    processor.play([*schedule, [PAY, 1]])
    if processor._late_breach and _handles_timely_responses(t):
        _fail_with_log(t, *processor._late_breach)


def _handles_timely_responses(t: Trial) -> bool:
    """Whether a closed breaker pays once after a timeout. If it doesn't, `doubles_nothing` charges for that."""
    try:
        Processor(t, strict=False).play([[PAY, 1], [SILENT], [PAY, 1], [WORKS]])
    except Failed:
        return False
    return True


def _fail_with_log(t: Trial, message: str, log: list[list[str]]) -> None:
    t.log[:] = log
    t.fail(message)


def _require_all_paid(t: Trial, schedule: Schedule) -> Processor:
    """Run a test case, and fail unless every payment is made. `Processor` itself catches one that's made twice."""
    processor = Processor(t, strict=False)
    processor.play([*schedule, [PAY, 1], [WAIT, 5]])
    if lost := [payment for payment, times in processor.paid.items() if not times]:
        message = ngettext(
            "{n} payment was never made, even though the processor had been healthy for {wait}: {ids}.",
            "{n} payments were never made, even though the processor had been healthy for {wait}: {ids}.",
            len(lost),
            wait=duration(processor.now_s - processor.changed_s),
            ids=brief(lost),
        )
        t.fail(message)
    return processor


@register(
    "resilience.loses_nothing",
    title=N_("Every payment is made exactly once, despite errors"),
    examples=[
        [[REFUSES], [PAY, 1], [WORKS], [WAIT, 5]],
        [[REFUSES], [PAY, 8], [WAIT, 20], [PAY, 3]],
        [[REFUSES], [PAY, 1], [WAIT, 400]],
        [*_errors(2), [WAIT, 5]],  # a tick can't skip one payment because another is in flight
    ],
    generate=partial(_outages, [REFUSES]),
    hidden=HIDDEN,
)
def loses_nothing(t: Trial, schedule: Schedule) -> None:
    """Pacing is judged last, and its upper limits only with a backlog, so that it doesn't hide a lost payment."""
    processor = _require_all_paid(t, schedule)
    if processor._pacing_breach and len(processor.paid) > BATCH:
        _fail_with_log(t, *processor._pacing_breach)
    if processor._delay_breach:
        _fail_with_log(t, *processor._delay_breach)


@register(
    "resilience.doubles_nothing",
    title=N_("Every payment is made exactly once, despite timeouts"),
    examples=[
        [[SILENT], [PAY, 1], [WAIT, 3], [WORKS], [WAIT, 15]],
        [[SILENT], [PAY, 2], [WAIT, 3], [WORKS]],
        [[SILENT], [PAY, 1], [REFUSES], [WAIT, 12], [WORKS]],
        # The first payment to go out after the 60 s may already have been paid.
        [[SILENT], [PAY, 1], [REFUSES], [WAIT, 20], [WORKS], [WAIT, 60]],
        # So may a payment that times out while the breaker is already open.
        [[SILENT], [PAY, 8], [WAIT, 12], [WORKS]],
        # Neither a rejected send nor a failed query about an unpaid payment is the end of it.
        [[SILENT], [PAY, 2], [WAIT, 9], [REFUSES], [PAY, 1], [WAIT, 1], [WORKS]],
    ],
    generate=partial(_outages, [SILENT, SILENT, REFUSES]),
    hidden=HIDDEN,
)
def doubles_nothing(t: Trial, schedule: Schedule) -> None:
    _require_all_paid(t, schedule)


def _outages_with_restarts(rng: random.Random) -> Schedule:
    schedule = _outages([REFUSES, SILENT, WORKS], rng)
    for _restart in range(rng.randint(1, 3)):
        schedule.insert(rng.randint(1, len(schedule)), [RESTART])
    return schedule


@register(
    "resilience.restarts",
    title=N_("A restart never loses or duplicates a payment"),
    examples=[
        [[REFUSES], [PAY, 3], [WAIT, 1], [RESTART], [WORKS]],
        [[PAY, 2], [RESTART], [WAIT, 5]],
        [[REFUSES], [PAY, 2], [RESTART], [WORKS], [WAIT, 5]],
        [[REFUSES], [PAY, 7], [WAIT, 5], [RESTART], [WAIT, 5], [RESTART], [WORKS]],
        [[SILENT], [PAY, 1], [WAIT, 12], [RESTART], [WORKS]],
        [[REFUSES], [PAY, 6], [SILENT], [WAIT, 62], [RESTART], [WORKS]],
        # It restarts twice in a row, right after a tick, and while open with status queries and a new payment waiting.
        [[REFUSES], [PAY, 1], [RESTART], [RESTART], [WORKS]],
        [[REFUSES], [PAY, 1], [WORKS], [WAIT, 1], [RESTART]],
        [[SILENT], [PAY, 5], [WAIT, 12], [PAY, 1], [RESTART], [WORKS]],
        # It restarts between a timeout and the tick that would make the status query.
        [[SILENT], [PAY, 1], [WAIT, 9.6], [RESTART], [WORKS]],
    ],
    generate=_outages_with_restarts,
    hidden=HIDDEN,
)
def restarts(t: Trial, schedule: Schedule) -> None:
    _require_all_paid(t, schedule)


# The retry policy

# Each of these is permanent, however much it resembles a transient error.
_OTHER_ERRORS = (
    *("", "error", "unknown", "syntax", "constraint", "permission", "serialization", "unavailable", "busy", "lock"),
    *("time", "connect", "Timeout", "DEADLOCK", "connection ", "connection_limit", "lock timeout", "deadlocked"),
)


def _delay_s(t: Trial, *arguments: Any) -> float | None:
    """Call `database_retry`. Each call stands alone, so the log keeps only the latest."""
    t.log[:] = [[f"database_retry{arguments!r}", ""]]
    returned = t.quietly(t.objects[0], "", *arguments)
    t.log[0][1] = brief(returned)
    return delay_of(t, returned)


def _attempts_rule(write: bool, error: str, limit: int) -> str:
    if not write:
        return ngettext(
            'A read that fails with "{error}" gets {n} attempt.',
            'A read that fails with "{error}" gets {n} attempts.',
            limit,
            error=error,
        )
    rule = ngettext(
        'A write that fails with "{error}" gets {n} attempt.',
        'A write that fails with "{error}" gets {n} attempts.',
        limit,
        error=error,
    )
    if error == TIMEOUT:
        rule += " " + _("It may already have been applied, so a retry could debit the customer twice.")
    return rule


def _errors_of_every_kind(rng: random.Random) -> Schedule:
    calls: Schedule = [[write, error] for error in _OTHER_ERRORS for write in (False, True)]
    calls += [[write, error, jitter] for error in ATTEMPTS for write in (False, True) for jitter in (0.0, 0.999)]
    return rng.sample(calls, len(calls))


@register(
    "resilience.retry_limits",
    title=N_("Each kind of error gets the right number of attempts"),
    examples=[[[write, error] for error in (CONNECTION, DEADLOCK, TIMEOUT, REFUSED) for write in (False, True)]],
    generate=_errors_of_every_kind,
    hidden=1,
)
def retry_limits(t: Trial, schedule: Schedule) -> None:
    for write, error, *jitter in schedule or [[False, CONNECTION]]:
        read_limit, write_limit = ATTEMPTS.get(error, (1, 1))  # other errors are never retried
        limit = write_limit if write else read_limit
        rule = _attempts_rule(write, error, limit)
        for attempt in range(1, 8):  # well past the highest limit
            delay_s = _delay_s(t, write, error, attempt, jitter[0] if jitter else 0.5)
            # If only an extreme jitter makes it give up early, that's a mistake in the delay.
            if attempt < limit and not jitter and delay_s is None:
                t.fail(rule + " " + _("After attempt {n}, expected a delay, got None.", n=attempt))
            if attempt >= limit and delay_s is not None:
                t.fail(rule + " " + _("After attempt {n}, expected None, got {got}.", n=attempt, got=repr(delay_s)))


def _retryable_calls(rng: random.Random) -> Schedule:
    """Generate the arguments (write, error, attempt, jitter) of every kind of call that should retry."""
    calls: Schedule = []
    for error, limits in ATTEMPTS.items():
        for write, limit in zip((False, True), limits, strict=True):
            for attempt in range(1, limit):
                calls += [[write, error, attempt, jitter] for jitter in (0.0, 0.000_03, rng.random(), 0.999_9, 1.0)]
    return rng.sample(calls, len(calls))


@register(
    "resilience.retry_waits",
    title=N_("Retries use exponential backoff with full jitter"),
    examples=[
        [[False, CONNECTION, attempt, 0.5] for attempt in (1, 2, 3, 4)],
        [[True, CONNECTION, 4, 0.9], [True, DEADLOCK, 2, 0.5], [False, TIMEOUT, 1, 0.25], [False, CONNECTION, 1, 0.0]],
    ],
    generate=_retryable_calls,
    hidden=1,
)
def retry_waits(t: Trial, schedule: Schedule) -> None:
    for write, error, attempt, jitter in schedule or [[False, CONNECTION, 2, 0.5]]:
        delay_s = _delay_s(t, write, error, attempt, jitter)
        expected_s = jitter * _BASE_DELAY_S * 2 ** (attempt - 1)
        if delay_s is None or abs(delay_s - expected_s) > TOLERANCE_S:
            text = N_(
                "Wrong delay after attempt {n} with jitter {jitter}: expected {expected} (within {tolerance}), "
                "got {got}."
            )
            expected, tolerance = f"{expected_s:.6g}", f"{TOLERANCE_S:f}"
            t.fail(_(text, n=attempt, jitter=jitter, expected=expected, tolerance=tolerance, got=repr(delay_s)))


# The bulkheads

CASCADE = [Fault(demand.SLOW_FRAUD, 30, 240), Fault(demand.SLOW_BUREAU, 120, 120)]
MOBILE_SURGE = [Fault(demand.SURGE, 30, 120)]
GOOD = 0.99  # the required success rate
CALM_S = 20  # when normal load is measured, before any fault starts
UNTIL_S = 330


def run_bulkheads(bulkheads: Bulkheads, faults: list[Fault]) -> Run:
    """Run the bank with these bulkheads and the reference retry policy, so that a retry storm can't mask them."""
    return play(replace(NAIVE, retry=database_retry, bulkheads=bulkheads.fitted()), faults, UNTIL_S)


def served(run: Run, line: str) -> float:
    """Return the fraction of a workload's requests that succeeded."""
    arriving = sum(second.arriving[line] for second in run.seconds)
    return 1 - sum(second.given_up[line] for second in run.seconds) / arriving


def all_checked(run: Run) -> Requirement:
    skipped = sum(second.unchecked for second in run.seconds)
    text = _("Requests that skipped the fraud or credit check: {n} (allowed: 0).", n=number(skipped))
    return safety(not skipped, text)


def _normal_latency(run: Run) -> list[Requirement]:
    second = run.seconds[CALM_S]
    bulkheads = run.design.bulkheads
    requirements = []
    for name, timed_out in second.unheard.items():
        latency, timeout = duration(SERVICES[name].answer_s), duration(bulkheads.guards[name].timeout_s)
        text = N_("Normal latency of {service}: {latency} (your timeout: {timeout}).")
        requirements.append(target(not timed_out, _(text, service=name, latency=latency, timeout=timeout)))
    return requirements


def _connections(bulkheads: Bulkheads) -> Requirement:
    total = sum(bulkheads.pools.values())
    text = _("Total connections: {actual} (limit: {limit}).", actual=number(total), limit=CONNECTIONS)
    if total > CONNECTIONS:
        text += " " + _("The simulation shrinks every pool in proportion to fit.")
    return at_most(total, CONNECTIONS, text)


def _worst_failure_rate(run: Run, workloads: Iterable[str], goal: float) -> Requirement:
    rate, name = max((1 - served(run, name), name) for name in workloads)
    text = N_("Highest failure rate: {actual}, in {workload} (limit: {limit}).")
    text = _(text, workload=pool_key(name), actual=percent_up(max(0.0, rate)), limit=percent_up(1 - goal))
    return at_most(rate, 1 - goal, text)


def _surge_share(bulkheads: Bulkheads) -> Requirement:
    """Pools that exceed the database's limit isolate nothing, so every share depends on that limit."""
    others = [name for name in LINES if name != "mobile"]
    return weakest([_connections(bulkheads), _worst_failure_rate(run_bulkheads(bulkheads, MOBILE_SURGE), others, GOOD)])


def _cascade_shares(bulkheads: Bulkheads) -> list[Requirement]:
    run = run_bulkheads(bulkheads, CASCADE)
    connections = _connections(bulkheads)
    # A timeout that never waits for a response would survive any slowdown, so that doesn't count.
    slowdown = [connections, *_normal_latency(run), _worst_failure_rate(run, LINES, GOOD), short_queues(run)]
    return [
        weakest(slowdown, summary=_("Every workload survives the slowdown, and the slow services can recover.")),
        weakest(
            [connections, *month_requirements(bulkheads)], summary=_("The pools and timeouts suit a normal month.")
        ),
        all_checked(run),
    ]


@register("resilience.cascade", title=N_("A slow dependency doesn't cause a cascading failure"), examples=[[]])
def cascade(t: Trial, schedule: Schedule) -> float:
    skip_if_untouched(t, "BULKHEADS")
    bulkheads = parse_plan(t, bulkheads_in)
    return score_shares(t, _cascade_shares(bulkheads))


@register("resilience.channels", title=N_("A traffic surge in one workload doesn't affect the others"), examples=[[]])
def channels(t: Trial, schedule: Schedule) -> float:
    skip_if_untouched(t, "BULKHEADS")
    bulkheads = parse_plan(t, bulkheads_in, lenient=True)
    return score_shares(t, [_surge_share(bulkheads)])


# All three together


@register(
    "resilience.bank", title=N_("The whole bank survives a series of failures without losing money"), examples=[[]]
)
def bank(t: Trial, schedule: Schedule) -> float:
    skip_if_untouched(t, "BULKHEADS")
    _breaker, retry, pools = t.objects[:3]
    payments: set[str] = set()
    design = replace(
        SOUND,
        bulkheads=parse_plan(t, bulkheads_in, pools, lenient=True).fitted(),
        desk=lambda store: TheirDesk(t, store, payments),
        retry=lambda *arguments: delay_of(t, t.quietly(retry, "", *arguments)),
    )
    faults = [
        Fault(demand.SLOW_FRAUD, 20, 150),
        Fault(demand.SILENCE, 40, 60),
        Fault(demand.STUTTER, 120, 12),
        Fault(demand.DATABASE, 180),
    ]
    run = play(design, faults, UNTIL_S)
    demand_right(t, run.money)
    histories = [[event.what for event in payment.story] for payment in run.money.payments]
    abandoned = histories.count([NOT_ENTERED])
    if abandoned:
        text = N_(
            "Sampled payments abandoned after a single failure to connect, which is safe to retry: {n} (allowed: 0)."
        )
        t.fail(_(text, n=number(abandoned)))
    return score_shares(t, [_worst_failure_rate(run, LINES, goal=0.5)])
