"""Hard test cases for the circuit breaker.

`traffic` and `nested` make many calls in one line, which keeps a long run cheap and its failure short. In their
patterns, "x" is a failure and "." is a success. Both return how many requests were sent.
"""

import random
from collections.abc import Iterator

from faultlab.checks.exercises.resilience import odd_outcomes as resilience_odd_outcomes
from faultlab.checks.exercises.resilience.breaker.examples import FAIL, OK, begin, call, finish, new, wait
from faultlab.checks.judging.specs.hard_cases import HardCases

PRELUDE = """
from threading import get_ident
def request(outcome, lasts_s=0): return stub('request', outcome, lasts_s=lasts_s)
def nested(breaker, pattern, innermost=lambda: 0):
    sent = 0
    def request():
        nonlocal sent
        sent += 1 + (nested(breaker, pattern[1:], innermost) if pattern[1:] else innermost())
        if pattern[0] == 'x': raise HTTPError(503)
    try: breaker.call(request)
    except (HTTPError, CircuitOpenError): pass
    return sent
def traffic(breaker, pattern, times=1, every_s=0):
    sent = 0
    for outcome in pattern * times:
        clock.advance(every_s)
        sent += nested(breaker, outcome)
    return sent
"""
NEAR_S = 1e-5
YEAR_S = 31_536_000


def _traffic(pattern: str, times: int, every_s: float = 0) -> str:
    return f"traffic(breaker, {pattern!r}, times={times}, every_s={every_s})\n"


def _nested(pattern: str) -> str:
    return f"nested(breaker, {pattern!r})\n"


def large_threshold(rng: random.Random) -> Iterator[str]:
    per_line = rng.randint(129, 135)  # each line has its own time limit, which even a quadratic breaker must meet
    yield new(f"failure_threshold={8 * per_line + 1}") + _traffic("x", per_line) * 8 + FAIL + OK


def mass_expiry(rng: random.Random) -> Iterator[str]:
    threshold = rng.randint(130, 150)
    almost = _traffic("x", threshold - 1)
    yield new(f"failure_threshold={threshold}") + almost + wait(10) + almost + FAIL


def busy_service(rng: random.Random) -> Iterator[str]:
    """Successes can't push failures out of the window, and rejections can't bring a probe forward."""
    crowd = _traffic(".", rng.randint(129, 135)) * 8
    yield new() + FAIL * 4 + crowd + FAIL + crowd + wait(29) + OK + wait(1) + OK


def long_history(calls: int) -> Iterator[str]:
    yield new("failure_threshold=2") + FAIL + _traffic(".", calls) + FAIL + _traffic(".", calls)
    yield new(f"failure_threshold={calls}") + _traffic("x", calls - 1) + FAIL


def long_life(rng: random.Random) -> Iterator[str]:
    trickle = _traffic("x", rng.randint(260, 300), every_s=2.5) + FAIL
    outage = _traffic("x", rng.randint(260, 300), every_s=30) + wait(29) + OK + wait(1) + OK
    flapping = _traffic("x" * 5 + "." * 16, 22, every_s=2)
    yield new() + trickle + outage + flapping + FAIL * 5 + wait(YEAR_S) + FAIL + OK


def very_late(rng: random.Random) -> Iterator[str]:
    """Calls outlive so many recoveries that a ticket that wraps around, or expires, looks current again."""
    yield new("failure_threshold=1, recovery_time_s=0.0") + begin(1)
    # Each line is short, because it gets less time while another call is paused.
    every_s = rng.choice([0, 100])
    yield _traffic("x.", 22, every_s) * 2 + begin(2) + _traffic("x.", 16, every_s) * 16 + finish(1) + finish(2)
    yield begin(3) + wait(YEAR_S) + finish(3) + begin(4) + wait(YEAR_S) + OK + finish(4, "'ok'")


def odd_times(rng: random.Random) -> Iterator[str]:
    """Settings are odd multiples of NEAR_S and waits are even ones, so float rounding never decides an outcome."""
    window_s, recovery_s = (round(rng.choice([0, 0.3332, 7.77, 100_000.1]) + 13 * NEAR_S, 5) for _setting in range(2))
    yield new(f"failure_threshold=2, window_s={window_s}, recovery_time_s={recovery_s}")
    yield wait(rng.choice([0.1234, YEAR_S + 0.7]))
    yield FAIL + wait(round(window_s + NEAR_S, 5)) + FAIL + wait(round(window_s - NEAR_S, 5)) + FAIL
    for probe in (FAIL, OK):
        yield OK + wait(round(recovery_s - NEAR_S, 5)) + OK + wait(2 * NEAR_S) + probe


def odd_outcomes(rng: random.Random) -> Iterator[str]:
    """Each outcome ends a call through a breaker that's one failure from opening, and then a probe."""
    statuses = [f"HTTPError({status})" for status in (200, 401, 403, 505, 507, 511, 999, rng.randint(506, 598))]
    calls = [
        call(outcome) for outcome in (*resilience_odd_outcomes.ERRORS, *resilience_odd_outcomes.INTERRUPTS, *statuses)
    ]
    calls += [f"breaker.call(spy('request', lambda: {name})) is {name}\n" for name in resilience_odd_outcomes.RESULTS]
    calls.append("breaker.call(spy('request', get_ident)) == get_ident()\n")
    calls += [call(f"HTTPError({status}, 3600)") for status in (429, 503)]  # Retry-After doesn't concern a breaker
    for one in calls:
        yield new("failure_threshold=2") + FAIL + one + FAIL + wait(45) + one + OK
    yield new("failure_threshold=1") + "message_after(breaker.call, TimeoutError('no reply'))"


def overlapping(rng: random.Random) -> Iterator[str]:
    """Nested calls overlap without threads, so there can be many of them."""
    probes_max = rng.choice([1, 2, 5, 12])
    yield new(f"failure_threshold={rng.choice([1, 2, 3])}, probes_max={probes_max}, recovery_time_s=1.0")
    for _step in range(8):
        depth = rng.choice([2, 3, 5, probes_max + 1])
        yield _nested("".join(rng.choices("xx.", k=depth))) + wait(rng.choice([0, 2, 2]))


def late_in_one_thread(rng: random.Random) -> Iterator[str]:
    yield new("failure_threshold=1, recovery_time_s=0.0")
    yield f"nested(breaker, 'x', lambda: traffic(breaker, {rng.choice(['x..', 'xx..'])!r}))"


def crowded(rng: random.Random) -> Iterator[str]:
    depth = rng.randint(102, 105)
    yield new(f"probes_max={depth}") + _nested("x" * 5 + "." * depth) + wait(45) + _nested("." * (depth + 1))


def late_interrupt(rng: random.Random) -> Iterator[str]:
    """An interrupt from before the outage doesn't free the slot of a probe that's still running."""
    interrupt = rng.choice(resilience_odd_outcomes.INTERRUPTS)
    probing = new() + begin(1) + FAIL * 5 + wait(45) + begin(2)
    yield probing + finish(1, interrupt) + OK + finish(2, interrupt) + OK


# Only the first failure counts, so the cases that are easiest to read go first.
HARD_CASES = (
    HardCases(odd_outcomes, 1),
    HardCases(late_interrupt, 1),
    HardCases(late_in_one_thread, 1),
    HardCases(odd_times, 6),
    HardCases(overlapping, 6),
    *(HardCases(generator, 1) for generator in (busy_service, long_life, mass_expiry, large_threshold, very_late)),
    HardCases(crowded, 1),
)
