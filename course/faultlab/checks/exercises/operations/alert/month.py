"""A month in the life of a service, minute by minute, as an alerting rule sees it.

Traffic peaks at noon and falls to half at midnight. A busy service always has a few errors, well within its SLO, and
incidents raise its error rate for a while. Pages get no response, so they don't shorten an incident.

This file is the prelude of the alert's test cases. It runs next to the learner's code, so it imports only the standard
library, and it only records when the alert fired. `checks.py` judges that record.
"""

import random
from collections.abc import Callable
from itertools import accumulate

HOUR_MIN = 60
DAY_MIN = 24 * HOUR_MIN
BUSY_PER_HOUR = 60_000  # A service with fewer requests per hour than this, at its peak, is a low-traffic one.
HEALTHY_BURN_RATE = 0.4  # The average for a healthy, busy service.
# Evaluating the alert in all 43,200 minutes would be slow in a browser, so uneventful stretches are sampled.
SAMPLE_EVERY_MIN = 10
STRAYS_MIN_MAX = 3 * HOUR_MIN  # how far `fail_three_requests` may spread its failures

Counts = Callable[[float], tuple[int, int]]  # a window in minutes -> (requests, failed requests) in it
Rule = Callable[[Counts, float], object]


class Month:
    """Days 1 to `days` of a service. Day 0 is healthy, and is there so that the alert's windows start out full."""

    def __init__(self, slo: float, peak_per_hour: int, days: int, seed: int) -> None:
        self._slo = slo
        self._random = random.Random(seed).random
        self._requests = _one_day_of_requests(peak_per_hour) * (days + 1)
        self._failed = [0] * len(self._requests)
        self._minutes_to_evaluate = set(range(DAY_MIN, len(self._requests), SAMPLE_EVERY_MIN))
        if peak_per_hour >= BUSY_PER_HOUR:
            highest_rate = 2 * HEALTHY_BURN_RATE * (1 - slo)
            draw = self._random  # this is `_round`, inlined for speed
            self._failed = [int(requests * highest_rate * draw() + draw()) for requests in self._requests]

    def incident(self, day: int, hour: int, minutes: int, error_rate: float) -> None:
        start = day * DAY_MIN + hour * HOUR_MIN
        for minute in range(start, start + minutes):
            self._failed[minute] = self._round(self._requests[minute] * error_rate)
        self._minutes_to_evaluate.update(range(start, start + minutes + HOUR_MIN))

    def fail_three_requests(self, day: int, hour: int, one_in: int) -> None:
        """Start an incident on a low-traffic service, which gets at most one request a minute."""
        start = day * DAY_MIN + hour * HOUR_MIN
        arrivals = [minute for minute in range(start, start + STRAYS_MIN_MAX) if self._requests[minute]]
        failures = arrivals[::one_in][:3]
        for minute in failures:
            self._failed[minute] = 1
        self._minutes_to_evaluate.update(range(start, failures[-1] + 1 + HOUR_MIN))

    def minutes(self) -> list[int]:
        return sorted(self._minutes_to_evaluate)

    def evaluator(self, should_page: Rule) -> Callable[[int], bool]:
        """Return a function that tells whether the alert fires at a given minute."""
        requests_before = [0, *accumulate(self._requests)]
        failed_before = [0, *accumulate(self._failed)]
        now = 0  # `counts` reads this, and `evaluate` sets it

        def counts(minutes: float) -> tuple[int, int]:
            if minutes < 1:
                raise ValueError(f"counts({minutes!r}): minutes < 1")
            start = now - round(minutes) if minutes < now else 0
            return requests_before[now] - requests_before[start], failed_before[now] - failed_before[start]

        def evaluate(minute: int) -> bool:
            nonlocal now
            now = minute
            return bool(should_page(counts, self._slo))

        return evaluate

    def pages(self, should_page: Rule) -> list[list[int]]:
        """Return the first and last minute of each period in which the alert fired."""
        evaluate = self.evaluator(should_page)
        pages: list[list[int]] = []
        was_firing = False
        for now in self.minutes():
            is_firing = evaluate(now)
            if is_firing and was_firing:
                pages[-1][1] = now
            elif is_firing:
                pages.append([now, now])
            was_firing = is_firing
        return pages

    def _round(self, expected: float) -> int:
        """Round up or down at random, so that the result is `expected` on average."""
        return int(expected + self._random())


def _one_day_of_requests(peak_per_hour: int) -> list[int]:
    """Return the requests in each minute. Fractions carry over, so a low-traffic service has minutes without any."""
    noon = DAY_MIN // 2
    requests = []
    carried = 0.0
    for minute in range(DAY_MIN):
        share_of_peak = 1 - 0.5 * abs(minute - noon) / noon
        count, carried = divmod(carried + share_of_peak * peak_per_hour / HOUR_MIN, 1)
        requests.append(int(count))
    return requests
