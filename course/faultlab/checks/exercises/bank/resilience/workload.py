"""Generates the hidden schedules for `PaymentBreaker`. Each line calls a method of `payment_world.World`."""

from collections.abc import Iterator, Sequence
from random import Random

from faultlab.checks.judging.specs.hard_cases import LIMIT_MARGIN
from faultlab.checks.judging.swarm.lines import line
from faultlab.checks.runtime.payment_world import ERROR, LOST_REQUEST, LOST_RESPONSE, OK, OUTCOMES

MIXED_RUNS, MIXED_STEPS = 60, 30
FAILURES = (ERROR, LOST_REQUEST, LOST_RESPONSE)
LATENCY_S_MAX = 9.95  # leaves room under the contract's 10 s for avoiding ties
LATENCIES_S = (0.002, 0.1, 0.1, 0.37, 0.998, 1.3, 4.6, LATENCY_S_MAX)
WAITS_S = (0.3, 1, 2, 7, 15, 31, 62, 130)
DOWNTIMES_S = (0, 0, 0, 0, 3, 45, 4_000, 3_000_000)
# IDs that collide after case folding, trimming, parsing, or truncation, or that look like the breaker's own data.
ODD_IDS = (
    *("a", "A", "a ", "7", "007", "0", "p", "P1", "p01", "q1", "a,b", "a:b", "a b", "a|b;c=d", "a\nb", "o'b\"", "Ёж"),
    *("send", "ask", "paid", "None", "probe", "waiting", "failures", "open_until", "_x", "x" * 70, "x" * 71),
)
HEALTHY, RESTART = "processor()", "restart()"
NEXT_REQUEST, NEXT_RESPONSE = "wait_for_request()", "wait_for_response()"


def batch(number: int) -> Iterator[list[str]]:
    rng = Random(f"PaymentBreaker/{number}")
    for _run in range(MIXED_RUNS):
        yield list(_mixed(rng))
    for _run in range(8):
        yield list(_window_edges(rng))
    for failure in FAILURES:
        yield [_outage(failure), "pay(7)", *[NEXT_REQUEST, RESTART] * 130]
        yield [_outage(failure), "pay(6)", "wait(70)", HEALTHY, "wait(70)"] * 13
        payments = [line("pay_id", payment) for payment in rng.sample(ODD_IDS, len(ODD_IDS))]
        yield ["pay(1)", "wait(1)", _outage(failure), *payments, "wait(140)", RESTART]
    yield from _large_runs()


def beyond(limits: Sequence[int]) -> Iterator[list[str]]:
    """Yield the runs of `_large_runs` that a number in the learner's code could outlast, scaled to exceed it."""

    def count_over(covered: int, largest: int) -> int:
        return max((limit + LIMIT_MARGIN for limit in limits if covered < limit <= largest), default=0)

    if attempts := count_over(1_024, 5_000):
        yield [_outage(ERROR, 8.3), "pay(1)", line("wait", 9 * attempts)]
    if resends := count_over(256, 1_024):
        yield [line("processor", sends=LOST_REQUEST, latency_s=4.6), "pay(1)", line("wait", 10 * resends)]
    if in_flight := count_over(256, 512):
        yield [line("processor", sends=" ".join(OUTCOMES)), line("pay", in_flight), RESTART]
    if backlog := count_over(1_024, 2_048):
        yield [_outage(ERROR), "pay(5)", "wait(1)", line("pay", backlog), RESTART]


def _outage(failure: str, latency_s: float = 0.25) -> str:
    return line("processor", sends=failure, asks=failure, latency_s=latency_s)


def _mixed(rng: Random) -> Iterator[str]:
    """Each run gets its own subset of the faults, and its own mix of steps."""
    outcomes = rng.sample(FAILURES, rng.randint(1, 3)) + [OK] * rng.randint(0, 2)
    weights = {kind: rng.choice([1, 3]) for kind in ("processor", "pay", "wait", NEXT_REQUEST, NEXT_RESPONSE)}
    weights |= {"restart": rng.choice([0, 0, 1, 3]), HEALTHY: rng.choice([0, 1])}
    weights["open_another_breaker()"] = rng.random() < 0.15
    if rng.random() < 0.2:
        yield line("restart", down_s=rng.choice([950, 86_350, 999_999_950]))  # the clock is about to roll over
    for kind in ["processor", "pay", *rng.choices(list(weights), list(weights.values()), k=MIXED_STEPS)]:
        if kind == "processor":
            sends, asks = (" ".join(rng.choices(outcomes, k=rng.choice([1, 1, 2, 4]))) for _action in range(2))
            yield line(kind, sends=sends, asks=rng.choice([asks, asks, OK]), latency_s=rng.choice(LATENCIES_S))
        elif kind == "pay":
            yield line(kind, rng.choice([1, 1, 1, 2, 3, 6, 12]), gap_s=rng.choice([0, 0, 0.1, 0.7]))
        elif kind == "wait":
            yield line(kind, round(rng.choice(WAITS_S) * rng.uniform(0.9, 1.1), 3))
        elif kind == "restart":
            yield line(kind, down_s=rng.choice(DOWNTIMES_S))
        else:
            yield kind


def _window_edges(rng: Random) -> Iterator[str]:
    """The fifth failure comes just inside or just outside the window, sometimes after many successes."""
    for _round in range(3):
        outage, earlier = _outage(rng.choice(FAILURES), 0.1), rng.randint(1, 4)
        yield line("wait", round(rng.uniform(0, 30), 3))
        yield from (outage, line("pay", earlier), HEALTHY, line("pay", rng.choice([0, 0, 0, 25, 110])))
        yield line("wait", rng.choice([29.997, 30.003]))
        yield from (outage, line("pay", 5 - earlier), HEALTHY, "wait(0.2)", "pay(1)", "wait(105)")


def _large_runs() -> Iterator[list[str]]:
    # A payment gets over a thousand attempts, because failures this far apart never open the breaker.
    yield [_outage(ERROR, 8.3), "pay(1)", "wait(9500)"]
    yield [line("processor", sends=LOST_REQUEST, latency_s=4.6), "pay(1)", "wait(3000)"]
    for failure in (LOST_REQUEST, LOST_RESPONSE):
        yield [_outage(failure, 8.3), "pay(1)", "wait(3700)"]
    yield [line("processor", sends=" ".join(FAILURES), asks=ERROR), "pay(6)", "wait(87000)"]
    # Many payments are in flight, finished, or waiting when it restarts.
    yield [line("processor", sends=" ".join(OUTCOMES)), "pay(270)", RESTART]
    yield ["pay(1050, gap_s=0.1)", _outage(ERROR), "pay(3)", RESTART]
    for backlog in (130, 1050):
        yield [_outage(ERROR), "pay(5)", "wait(1)", line("pay", backlog), RESTART]
