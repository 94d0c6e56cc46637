"""Released names of `faultlab.models.retry`."""

from __future__ import annotations

import random
from collections.abc import Callable
from typing import Any

from faultlab.models.retry import NaivePlusMinus


class NaiveRetry:
    """A typical first attempt at a retry loop, with the typical mistakes.

    It retries every error, adds jitter after applying the cap, and ignores deadlines, Retry-After, and idempotency.
    With `attempts_max=0`, it returns None without calling the operation.
    """

    def __init__(
        self,
        sleep: Callable[[float], object],
        rng: random.Random,
        attempts_max: int = 5,
        base_s: float = 1.0,
        cap_s: float = 300.0,
    ) -> None:
        self._sleep = sleep
        self._rng = rng
        self._attempts_max = attempts_max
        self._delays = NaivePlusMinus(0.25, base_s, cap_s)

    def call(self, operation: Callable[[], Any]) -> Any:
        for attempt in range(1, self._attempts_max + 1):
            try:
                return operation()
            except Exception:
                if attempt == self._attempts_max:
                    raise
                self._sleep(self._delays.delay(attempt, None, self._rng))
        return None


def calls_expected(attempts_max: int, failure_share: float) -> float:
    """The expected number of attempts per request: 1 + p + ... + p^(attempts_max - 1).

    Each attempt fails independently with probability p = `failure_share`.
    """
    return sum(failure_share**retry for retry in range(attempts_max))
