"""Canary releases of a service, as a canary judge sees them.

The canary gets 5% of the traffic, and the control group gets the rest at the same time. Requests fail or run slowly
independently of each other, and a bad release is bad from its first minute. Real traffic is less kind on both counts.

This file is the prelude of the judge's test cases. It runs next to the learner's code, so it imports only the standard
library, and it only records the decisions. `checks.py` judges that record.
"""

import math
import random
from collections.abc import Callable
from typing import NamedTuple

RELEASES = 50
SAMPLE_MIN, SAMPLE_MAX = 15, 6 * RELEASES
SAMPLE_MISSES_MAX = 30  # With more than this, one of the six batches must have had fewer than 45 right decisions.
RELEASES_PER_MISS = 25  # how much each wrong decision extends a sample
LAST_MINUTE = 60
CONTROL_PER_CANARY_REQUEST = 19
BROKEN_ERROR_RATE = 0.3
BUSY_PER_MINUTE = 1000
RAISED_ON_ZERO = "<raised on a zero count>"  # Stands in for an answer. No `repr` of a string looks like this.
# What each kind of release multiplies the error rate and the rate of slow requests by.
FACTORS = {
    "same": (1, 1),
    "better": (0.3, 0.3),
    "more errors": (3, 1),
    "slower": (1, 3),
    "broken": (1, 1),
    "flawless": (0, 0),
    "no errors": (0, 1),
    "never slow": (1, 0),
    "worse on both": (3, 3),
    "fails fast": (3, 0),
    "slow but reliable": (0, 3),
    "far more errors": (10, 1),
    "down": (math.inf, 0),
    "always slow": (1, math.inf),
}
# The same for trouble in a dependency that the two groups share.
TROUBLE_FACTORS = {None: (1, 1), "errors": (8, 1), "latency": (1, 5)}


class Stats(NamedTuple):
    """Totals since the canary started."""

    requests: int
    errors: int
    slow: int


class Decision(NamedTuple):
    """The judge's last answer, as Python would write it, and the arguments of that call."""

    answer: str
    minute: int
    canary: Stats
    control: Stats


Judge = Callable[[Stats, Stats, int], object]


class Service:
    """`per_minute` is the canary's traffic. The two rates are those of the current version on a normal day."""

    def __init__(self, per_minute: int, error_rate: float, slow_rate: float, seed: int) -> None:
        self._per_minute = per_minute
        self._error_rate = error_rate
        self._slow_rate = slow_rate
        self._seed = seed

    def release(self, judge: Judge, kind: str, trouble: str | None) -> list[Decision]:
        """Run `RELEASES` canary releases of one kind, and return the judge's decisions."""
        return [self._run_canary(judge, kind, trouble, index) for index in range(RELEASES)]

    def sample(self, judge: Judge, kind: str, trouble: str | None, expected: str, by_minute: int) -> list[Decision]:
        """Run releases until the judge's accuracy is clear, because even a good judge has an occasional bad batch."""
        decisions = []
        misses = 0
        for count in range(1, SAMPLE_MAX + 1):
            decision = self._run_canary(judge, kind, trouble, count)
            decisions.append(decision)
            misses += decision.answer != repr(expected) or decision.minute > by_minute
            if misses > SAMPLE_MISSES_MAX or count >= SAMPLE_MIN + RELEASES_PER_MISS * misses:
                break
        return decisions

    def calls(self, judge: Judge) -> list[tuple[Stats, Stats, int]]:
        """Return the arguments of every call that the judge gets during a few releases."""
        calls = []

        def record(canary: Stats, control: Stats, minute: int) -> object:
            calls.append((canary, control, minute))
            return judge(canary, control, minute)

        for kind in ("same", "more errors", "slower", "broken"):
            self._run_canary(record, kind, None, 0)
        return calls

    def _run_canary(self, judge: Judge, kind: str, trouble: str | None, index: int) -> Decision:
        # With a generator for each release, its traffic doesn't depend on when the judge ended the previous one.
        rng = random.Random(f"{self._seed}/{kind}/{trouble}/{index}")
        canary = control = Stats(0, 0, 0)
        error_rate, slow_rate = self._error_rate, self._slow_rate
        trouble_error_factor, trouble_slow_factor = TROUBLE_FACTORS[trouble]
        error_factor, slow_factor = FACTORS[kind]
        trouble_minute = rng.randint(1, 4)
        for minute in range(1, LAST_MINUTE + 1):
            if minute == trouble_minute:
                error_rate *= trouble_error_factor
                slow_rate *= trouble_slow_factor
            canary_error_rate = BROKEN_ERROR_RATE if kind == "broken" else error_rate * error_factor
            canary = _serve(canary, self._per_minute, canary_error_rate, slow_rate * slow_factor, rng)
            control = _serve(control, self._per_minute * CONTROL_PER_CANARY_REQUEST, error_rate, slow_rate, rng)
            try:
                answer = judge(canary, control, minute)
            except ArithmeticError, ValueError:
                # Zero counts belong to the rule on low traffic, so let a busy service's other releases be judged.
                if self._per_minute >= BUSY_PER_MINUTE and 0 in (*canary, *control):
                    return Decision(RAISED_ON_ZERO, minute, canary, control)
                raise
            if answer != "wait":
                break
        for known in ("promote", "rollback", "wait"):
            if answer == known:  # a StrEnum compares equal too, but has a different repr
                return Decision(repr(known), minute, canary, control)
        return Decision(repr(answer)[:80], minute, canary, control)


def _serve(totals: Stats, requests: int, error_rate: float, slow_rate: float, rng: random.Random) -> Stats:
    errors = _binomial(requests, error_rate, rng)
    slow = _binomial(requests, slow_rate, rng)
    return Stats(totals.requests + requests, totals.errors + errors, totals.slow + slow)


def _binomial(trials: int, chance: float, rng: random.Random) -> int:
    """Draw from a binomial distribution. `random.binomialvariate` would change what each seed draws."""
    if chance >= 1:
        return trials
    mean = trials * chance
    if mean > 20:
        # With this many hits, the normal distribution is close enough, and takes one draw.
        hits = round(rng.gauss(mean, math.sqrt(mean * (1 - chance))))
        return min(max(hits, 0), trials)
    # Inverse transform sampling: find the first count at which the cumulative probability reaches a uniform draw.
    remaining_mass = rng.random()
    probability = (1 - chance) ** trials
    hits = 0
    while remaining_mass > probability and hits < trials:
        remaining_mass -= probability
        probability *= (trials - hits) / (hits + 1) * chance / (1 - chance)
        hits += 1
    return hits
