"""Checks for the burn-rate alert (exercise 3.8, task 1).

The alert is judged by when it fires, not by its windows or thresholds. The limits leave room on both sides of the
parameters in "Alerting on SLOs" (The Site Reliability Workbook, table 5-8): 2% of the budget in an hour, and 5% in six.

Every rule requires a page at some times and forbids one at others, so a constant answer passes no check.
"""

from __future__ import annotations

import inspect
import math
import random
from collections.abc import Iterator, Sequence
from itertools import product
from typing import Any, ClassVar, NamedTuple

from faultlab.checks.exercises.operations import reordering
from faultlab.checks.exercises.operations.alert import month
from faultlab.checks.exercises.operations.alert.month import BUSY_PER_HOUR, DAY_MIN, HOUR_MIN
from faultlab.checks.judging import Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import HardCases
from faultlab.checks.judging.specs.spec import StopCase
from faultlab.formatting import first_few
from faultlab.i18n import N_, _, number, percent

BUDGET_DAYS = 30
BUDGET_MIN = BUDGET_DAYS * DAY_MIN

# The contract. Each `..._SPENT` is a fraction of the 30-day error budget, and each `..._MIN` is in minutes.
FAST_BURN_RATE, FAST_SPENT, BLIP_SPENT = 20, 0.03, 0.01
SLOW_BURN_RATES, SLOW_SPENT, BRIEF_SPENT = (8, 10), 0.10, 0.03
LEAK_BURN_RATE = 3  # a burn this slow must never page
RESET_MIN = 45
LOW_TRAFFIC_PER_HOUR, LOW_TRAFFIC_DEADLINE_MIN = (20, 30), 90
STRAY_MIN = 6  # An outage this short fails one to three requests of a low-traffic service.
AFTERMATH_MIN = 12 * HOUR_MIN  # An alert that fires this soon after an incident is blamed on that incident.
PAGES_SHOWN = 3
SLO_RANGE = (0.99, 0.9995)

Burn = tuple[int, float]  # an incident's minutes and burn rate
Planned = tuple[int | None, int, float]  # its hour of the day (None for the earliest allowed), followed by the same


class Page(NamedTuple):
    first_minute: int
    last_minute: int


class Incident(NamedTuple):
    start: int  # in minutes of the month, like `end`
    end: int
    burn_rate: float
    rule: str
    deadline_min: int | None  # counts from `start`; None forbids a page


def minutes_to_spend(budget_fraction: float, burn_rate: float) -> float:
    # Rounded so that float error can't move a whole number of minutes across a limit.
    return round(budget_fraction * BUDGET_MIN / burn_rate, 6)


def busy_rule(burn_rate: float, minutes: int) -> tuple[str, int | None] | None:
    """Return the rule and the deadline for a busy service's incident, or None if the contract allows either outcome."""
    is_slow = SLOW_BURN_RATES[0] <= burn_rate <= SLOW_BURN_RATES[1]
    if minutes <= minutes_to_spend(BLIP_SPENT, burn_rate):
        return "fast", None
    if burn_rate >= FAST_BURN_RATE and minutes >= minutes_to_spend(FAST_SPENT, burn_rate):
        return "fast", math.ceil(minutes_to_spend(FAST_SPENT, burn_rate))
    if is_slow and minutes >= minutes_to_spend(SLOW_SPENT, burn_rate):
        return "slow", math.ceil(minutes_to_spend(SLOW_SPENT, burn_rate))
    if burn_rate <= LEAK_BURN_RATE or (is_slow and minutes <= minutes_to_spend(BRIEF_SPENT, burn_rate)):
        return "slow", None
    return None


def low_traffic_rule(error_rate: float, minutes: int) -> tuple[str, int | None] | None:
    if minutes <= STRAY_MIN:
        return "low_traffic", None
    if error_rate == 1 and minutes >= LOW_TRAFFIC_DEADLINE_MIN:
        return "low_traffic", LOW_TRAFFIC_DEADLINE_MIN
    return None


def example(slo: float, peak_per_hour: int, *incidents: tuple[int, int, float]) -> str:
    """Return a test case with an incident every other day. Each is given as (hour, minutes, error rate)."""
    lines = [f"month = Month(slo={slo}, peak_per_hour={peak_per_hour}, days={2 * len(incidents)}, seed=1)"]
    for index, (hour, minutes, error_rate) in enumerate(incidents):
        lines.append(f"month.incident(day={2 * index + 1}, hour={hour}, minutes={minutes}, error_rate={error_rate})")
    return "\n".join([*lines, "month.pages(should_page)"])


def format_time(minute: int) -> str:
    day, minute_of_day = divmod(minute, DAY_MIN)
    return _("day {day}, {time}", day=day, time=f"{minute_of_day // HOUR_MIN:02}:{minute_of_day % HOUR_MIN:02}")


def is_list_of_pages(value: Any) -> bool:
    """Validate a list of [first minute, last minute]. It comes from the learner's process, so it can be anything."""
    if not isinstance(value, list):
        return False
    return all(isinstance(page, list) and [type(minute) for minute in page] == [int, int] for page in value)


@register_spec
class Alert(Spec):
    topic = "alert"
    objects = ("should_page",)
    rules: ClassVar = {
        "fast": N_("Rules 1 and 2: A fast burn pages in time, and a blip doesn't page"),
        "slow": N_("Rules 3 and 4: A slow burn pages in time, unless it's too brief or too slow to matter"),
        "reset": N_("Rule 5: The alert stops firing within 45 minutes after an incident ends"),
        "low_traffic": N_("Rules 6 and 7: With little traffic, an outage pages, and a few failed requests don't"),
    }
    examples: ClassVar = {
        "fast": [
            example(0.999, 120_000, (3, 2, 0.2), (14, 30, 1.0), (9, 90, 0.02)),
            example(0.99, 60_000, (10, 4, 1.0), (16, 20, 0.2), (20, 30, 0.6)),
            example(0.9995, 60_000, (23, 90, 0.01), (5, 4, 0.05)),
            example(0.999, 120_000, (12, 2, 0.216), (11, 18, 0.024)),  # each spends exactly 1%
        ],
        "slow": [
            example(0.999, 120_000, (15, 600, 0.008), (7, 125, 0.01), (2, 1200, 0.003), (4, 160, 0.008)),
            example(0.999, 120_000, (0, 2800, 0.003)),  # a leak that outlasts a window of a day
        ],
        "reset": [example(0.999, 120_000, (14, 20, 1.0))],
        "low_traffic": [
            example(0.999, 30, (12, 6, 1.0), (23, 120, 1.0)),
            example(0.999, 20, (0, 6, 1.0), (23, 90, 1.0)),
            example(0.999, 30, (23, 120, 1.0)) + "\n" + example(0.999, 120_000, (14, 30, 1.0)),
        ],
    }
    prelude = inspect.getsource(month) + inspect.getsource(reordering)
    _hard_cases = (
        HardCases("generate_reordered", 1),
        HardCases("generate_limits", 1),
        HardCases("generate_long_incidents", 1),
        HardCases("generate_quiet", 1),
    )
    cases_per_seed = 1
    time_factor = 4  # one line of a test case calls the alert thousands of times

    def __init__(self) -> None:
        super().__init__()
        self.days = 0
        self.has_low_traffic = False
        self.incidents: list[Incident] = []

    @operation("month = Month(slo={slo}, peak_per_hour={peak_per_hour}, days={days}, seed={seed})")
    def new(self, result: Result, slo: float, peak_per_hour: int, days: int, seed: int) -> None:
        self.assume(result.error is None and 0 < slo < 1)
        self.is_busy = peak_per_hour >= BUSY_PER_HOUR
        self.assume(self.is_busy or LOW_TRAFFIC_PER_HOUR[0] <= peak_per_hour <= LOW_TRAFFIC_PER_HOUR[1])
        self.slo, self.days, self.incidents = slo, days, []
        self.has_low_traffic |= not self.is_busy

    @operation("month.incident(day={day}, hour={hour}, minutes={minutes}, error_rate={error_rate})")
    def incident(self, result: Result, day: int, hour: int, minutes: int, error_rate: float) -> None:
        self.assume(result.error is None and self.days > 0 and minutes > 0 and 0 < error_rate <= 1)
        start = day * DAY_MIN + hour * HOUR_MIN
        burn_rate = round(error_rate / (1 - self.slo), 6)
        requirement = busy_rule(burn_rate, minutes) if self.is_busy else low_traffic_rule(error_rate, minutes)
        if requirement is None:
            raise StopCase
        self.add_incident(Incident(start, start + minutes, burn_rate, *requirement))

    @operation("month.fail_three_requests(day={day}, hour={hour}, one_in={one_in})")
    def strays(self, result: Result, day: int, hour: int, one_in: int) -> None:
        self.assume(result.error is None and self.days > 0 and not self.is_busy and one_in > 0)
        start = day * DAY_MIN + hour * HOUR_MIN
        burn_rate = 1 / one_in / (1 - self.slo)
        self.add_incident(Incident(start, start + month.STRAYS_MIN_MAX, burn_rate, "low_traffic", None))

    def add_incident(self, incident: Incident) -> None:
        previous_end = self.incidents[-1].end if self.incidents else 0
        self.assume(previous_end + DAY_MIN <= incident.start)
        self.assume(incident.end + HOUR_MIN < (self.days + 1) * DAY_MIN)
        self.incidents.append(incident)

    @operation("order_dependent(month.minutes(), month.evaluator(should_page))")
    def reorder(self, result: Result) -> None:
        self.assume(self.days > 0)
        why = _("The same input gave two different results. Your function mustn't keep state between calls.")
        self.expect("reset", result, None, why)

    @operation("month.pages(should_page)")
    def run(self, result: Result) -> None:
        self.assume(self.days > 0)
        basic_rule = "fast" if self.is_busy else "low_traffic"
        self.pages: list[list[int]] = self.value_of(basic_rule, result)
        if not is_list_of_pages(self.pages):
            self.require(basic_rule, False, _("Your code interfered with the simulation."))
        # After a low-traffic month, a false page counts against that rule: its logic mustn't fire on a busy service.
        false_page_rule = "low_traffic" if self.has_low_traffic else basic_rule
        healthy_since = 0
        for incident in self.incidents:
            self.judge_healthy_time(false_page_rule, healthy_since, incident.start)
            if incident.deadline_min is None:
                self.judge_silence(incident)
            else:
                self.judge_detection(incident, incident.deadline_min)
                self.judge_reset(incident)
            healthy_since = incident.end + AFTERMATH_MIN
        self.judge_healthy_time(false_page_rule, healthy_since, (self.days + 1) * DAY_MIN)

    def pages_between(self, after: int, until: int) -> list[Page]:
        """Return the pages that overlap this period. An evaluation sees earlier minutes, so `after` is excluded."""
        return [Page(first, last) for first, last in self.pages if last > after and first <= until]

    def judge_healthy_time(self, rule: str, after: int, until: int) -> None:
        if pages := self.pages_between(after, until):
            text = N_("Expected no page while the service was healthy, but the alert was firing on {time}.")
            firing_minute = max(pages[0].first_minute, after + 1)
            self.require(rule, False, _(text, time=format_time(firing_minute)), keep_going=True)

    def judge_silence(self, incident: Incident) -> None:
        pages = self.pages_between(incident.start, incident.end + AFTERMATH_MIN)
        delay_min = max(pages[0].first_minute - incident.start, 1) if pages else math.inf
        message = _("Expected no page, but the alert fired after {delay} min.", delay=delay_min)
        self.record_verdict(incident, incident.rule, not pages, message)

    def judge_detection(self, incident: Incident, deadline_min: int) -> None:
        pages = self.pages_between(incident.start, incident.end + AFTERMATH_MIN)
        delay_min = pages[0].first_minute - incident.start if pages else math.inf
        if pages:
            text = N_("Expected a page within {limit} min, but it came after {delay} min.")
        else:
            text = N_("Expected a page within {limit} min, but none came.")
        message = _(text, limit=deadline_min, delay=delay_min)
        self.record_verdict(incident, incident.rule, delay_min <= deadline_min, message)

    def judge_reset(self, incident: Incident) -> None:
        until = incident.end + AFTERMATH_MIN
        pages = self.pages_between(incident.start, until)
        # An alert that never fired says nothing about this rule, and so can't satisfy it.
        if not pages or not self.is_busy:
            return
        delay_min = min(pages[-1].last_minute, until) - incident.end
        text = N_("Expected the alert to stop within {limit} min of the recovery, but it was firing {delay} min later.")
        self.record_verdict(incident, "reset", delay_min <= RESET_MIN, _(text, limit=RESET_MIN, delay=delay_min))

    def record_verdict(self, incident: Incident, rule: str, is_met: bool, message: str) -> None:
        self.require(rule, is_met, f"{message} {self.describe_incident(incident)}", keep_going=True)

    def describe_incident(self, incident: Incident) -> str:
        minutes, time = incident.end - incident.start, format_time(incident.start)
        if self.is_busy:
            spent = percent(incident.burn_rate * minutes / BUDGET_MIN, 1)
            text = N_(
                "The incident on {time} lasted {minutes} min at burn rate {rate}, and spent {spent} of the budget."
            )
            return _(text, time=time, minutes=minutes, rate=number(incident.burn_rate, 1), spent=spent)
        if incident.deadline_min is None:
            return _("The incident on {time} failed at most three requests.", time=time)
        return _("The outage on {time} failed every request for {minutes} min.", time=time, minutes=minutes)

    def describe(self, result: Result) -> str:
        if not is_list_of_pages(result.value):
            return super().describe(result)
        text = N_("{time}, for {minutes} min")
        pages = [_(text, time=format_time(first), minutes=last - first + 1) for first, last in result.value]
        total = _("pages: {n}", n=len(pages))
        return f"{total} ({first_few(pages, PAGES_SHOWN, separator='; ')})" if pages else total

    def generate(self, rng: random.Random) -> Iterator[str]:
        slo = rng.choice([*SLO_RANGE, 0.999, round(rng.uniform(*SLO_RANGE), rng.choice([3, 5]))])
        if rng.random() < 0.2:
            return quiet_month(rng, slo, rng.randint(*LOW_TRAFFIC_PER_HOUR), rng.sample(range(24), 3))
        peak_per_hour = round(BUSY_PER_HOUR * rng.choice([1, rng.uniform(1, 10), 10 ** rng.uniform(1, 4)]))
        incidents = [(None, minutes, rate) for minutes, rate in busy_incidents(rng, slo)]
        rng.shuffle(incidents)
        return busy_month(rng, slo, peak_per_hour, incidents)

    def generate_reordered(self, rng: random.Random) -> Iterator[str]:
        for case in (example(0.999, 120_000, (3, 70, 0.5), (9, 540, 0.008)), example(0.999, 20, (23, 120, 1.0))):
            yield from case.splitlines()[:-1]
            yield self.line("reorder", rng)

    def generate_limits(self, rng: random.Random) -> Iterator[str]:
        """An incident weighs least in a window that ends soon after midnight, and most in one that ends around noon."""
        for slo, peak_per_hour in zip(SLO_RANGE, (100 * BUSY_PER_HOUR, BUSY_PER_HOUR), strict=True):
            outage = round(1 / (1 - slo))
            incidents = [(hour, *at_least(FAST_SPENT, rate)) for hour, rate in [(23, 20), (0, 72), (0, outage)]]
            incidents += [(hour, *at_least(SLOW_SPENT, rate)) for hour, rate in [(19, 8), (20, 10)]]
            incidents += [(hour, *at_most(BRIEF_SPENT, rate)) for hour, rate in [(4, 8), (10, 8), (5, 10), (11, 10)]]
            incidents += [(rng.choice([2, 11]), *at_most(BLIP_SPENT, rate)) for rate in (6, 16, 48, min(432, outage))]
            yield from busy_month(rng, slo, peak_per_hour, incidents)

    def generate_long_incidents(self, rng: random.Random) -> Iterator[str]:
        """Each of these spends the whole budget. The rules still apply to the incidents after it."""
        later = [(None, *at_most(BLIP_SPENT, 48)), (None, *at_least(SLOW_SPENT, 8)), (None, *at_least(FAST_SPENT, 20))]
        yield from busy_month(rng, 0.9995, BUSY_PER_HOUR, [(None, 12 * DAY_MIN, LEAK_BURN_RATE), *later])
        yield from busy_month(rng, 0.9995, BUSY_PER_HOUR, [(None, 26 * HOUR_MIN, 2000), (None, DAY_MIN, 3), *later])
        yield from busy_month(rng, 0.995, 3 * BUSY_PER_HOUR, [(None, 3 * DAY_MIN, 10), *later])

    def generate_quiet(self, rng: random.Random) -> Iterator[str]:
        for slo, peak_per_hour in product(SLO_RANGE, LOW_TRAFFIC_PER_HOUR):
            yield from quiet_month(rng, slo, peak_per_hour, hours=[23, 0, 11])


class Calendar:
    """Schedules incidents as close together as the contract allows, so that long windows hold several."""

    def __init__(self) -> None:
        self.lines: list[str] = []
        self._end = 0

    def add(self, method: str, hour: int | None, minutes: int, arguments: str) -> None:
        start_hour = math.ceil((self._end + DAY_MIN) / HOUR_MIN)
        if hour is not None:
            start_hour += (hour - start_hour) % 24
        self._end = start_hour * HOUR_MIN + minutes
        self.lines.append(f"month.{method}(day={start_hour // 24}, hour={start_hour % 24}, {arguments})")

    def case(self, rng: random.Random, slo: float, peak_per_hour: int) -> Iterator[str]:
        days = self._end // DAY_MIN + 1
        yield f"month = Month(slo={slo}, peak_per_hour={peak_per_hour}, days={days}, seed={rng.randrange(1000)})"
        yield from self.lines
        yield "month.pages(should_page)"


def busy_month(rng: random.Random, slo: float, peak_per_hour: int, incidents: Sequence[Planned]) -> Iterator[str]:
    calendar = Calendar()
    for hour, minutes, burn_rate in incidents:
        error_rate = round(burn_rate * (1 - slo), 10)
        calendar.add("incident", hour, minutes, f"minutes={minutes}, error_rate={error_rate}")
    return calendar.case(rng, slo, peak_per_hour)


def quiet_month(rng: random.Random, slo: float, peak_per_hour: int, hours: Sequence[int]) -> Iterator[str]:
    calendar = Calendar()
    for hour, minutes in zip(hours, (LOW_TRAFFIC_DEADLINE_MIN, rng.randint(90, 240), 13 * HOUR_MIN), strict=True):
        calendar.add("fail_three_requests", hour, month.STRAYS_MIN_MAX, "one_in=1")
        calendar.add("fail_three_requests", None, month.STRAYS_MIN_MAX, f"one_in={rng.choice([2, 4, 10])}")
        calendar.add("incident", hour, minutes, f"minutes={minutes}, error_rate=1.0")
    return calendar.case(rng, slo, peak_per_hour)


def at_least(spent: float, burn_rate: float) -> Burn:
    return math.ceil(minutes_to_spend(spent, burn_rate)), burn_rate


def at_most(spent: float, burn_rate: float) -> Burn:
    return math.floor(minutes_to_spend(spent, burn_rate)), burn_rate


def busy_incidents(rng: random.Random, slo: float) -> Iterator[Burn]:
    """Yield the incidents of a month. Blips and brief burns are as long as allowed."""

    def between(low: float, high: float) -> float:
        return round(rng.uniform(low, high), rng.choice([0, 2]))

    outage = math.floor(round(1 / (1 - slo), 6))
    for rate in (outage, between(FAST_BURN_RATE, 30), between(30, outage)):
        yield math.ceil(minutes_to_spend(FAST_SPENT, rate)) + rng.choice([0, rng.randint(1, 60)]), rate
    yield at_most(BLIP_SPENT, between(4, 40))
    yield at_most(BLIP_SPENT, between(40, min(400, outage)))
    yield at_least(SLOW_SPENT, between(*SLOW_BURN_RATES))
    yield at_most(BRIEF_SPENT, between(*SLOW_BURN_RATES))
    yield rng.randint(8, 20) * HOUR_MIN, between(2, LEAK_BURN_RATE)
