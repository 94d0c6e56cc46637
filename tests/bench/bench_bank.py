"""CPU time to simulate a minute of the capstone's bank, compared with simulating each request in SimPy.

The pool of 160 connections is too small for the peak. SimPy gets a tenth of the load and of the connections, and its
time is multiplied by ten. Each figure is the median of three rounds.
"""

from __future__ import annotations

import random
import sys
import time
from collections.abc import Iterator
from statistics import median
from typing import Any

import goals
import simpy

from faultlab.models.bank.demand import LINES, PATIENCE_S, SERVICES, SLOW_FRAUD, Fault
from faultlab.models.bank.flow import SHARED, Bulkheads, Flow
from faultlab.models.bank.play import NAIVE, play
from faultlab.models.bank.recovery import Recovery, Roles

ROUNDS, UNTIL_S, CONNECTIONS, SMALLER = 3, 60, 160, 10
TIMES = 20
RATIO_MIN, ERROR_MAX = 1_000.0, 0.05
HOLD_S = {name: line.database_s for name, line in LINES.items()}
HOLD_S |= {service.line: HOLD_S[service.line] + service.answer_s for service in SERVICES.values()}


def never(write: bool, error: str, attempt: int, chance: float) -> None:
    """Nobody comes again."""
    return None


def ours() -> tuple[float, float]:
    """Processor time of a minute, and the share that is served."""
    begun = time.process_time()
    for _time in range(TIMES):  # one alone is over before the processor has settled
        seconds = Flow(Bulkheads({SHARED: CONNECTIONS}), never, Recovery(), Roles(), []).play(UNTIL_S)
    took_s = (time.process_time() - begun) / TIMES
    served = sum(second.served[line] * LINES[line].per_s for second in seconds for line in LINES)
    return took_s, served / UNTIL_S / sum(line.per_s for line in LINES.values())


def theirs() -> tuple[float, float]:
    """The same with SimPy: a process for each request."""
    env, chance = simpy.Environment(), random.Random(1)
    pool = simpy.Resource(env, CONNECTIONS // SMALLER)
    count = {"came": 0, "served": 0}

    def request(hold_s: float) -> Iterator[Any]:
        count["came"] += 1
        with pool.request() as connection:
            yield connection | env.timeout(PATIENCE_S)
            if connection.triggered:
                count["served"] += 1
                yield env.timeout(hold_s)

    def line(name: str) -> Iterator[Any]:
        while True:
            yield env.timeout(chance.expovariate(LINES[name].per_s / SMALLER))
            env.process(request(HOLD_S[name]))

    for name in LINES:
        env.process(line(name))
    begun = time.process_time()
    env.run(until=UNTIL_S)
    return SMALLER * (time.process_time() - begun), count["served"] / count["came"]


def main() -> int:
    rounds = [(*ours(), *theirs()) for _ in range(ROUNDS)]
    ours_s, served, theirs_s, theirs_served = (median(column) for column in zip(*rounds, strict=True))
    print(f"a minute of the bank: flow {1000 * ours_s:.1f} ms, SimPy {theirs_s:.0f} s")
    print(f"served: flow {served:.3f}, SimPy {theirs_served:.3f}")
    begun = time.process_time()
    play(NAIVE, [Fault(SLOW_FRAUD, 120, 300)])
    print(f"15 minutes with a slow fraud check, and its payments: {1000 * (time.process_time() - begun):.0f} ms")
    goals.at_least("speedup over SimPy", theirs_s / ours_s, RATIO_MIN)
    goals.at_most("difference from SimPy's success rate", abs(served - theirs_served), ERROR_MAX)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())
