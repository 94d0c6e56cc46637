"""The bank's flow computes averages. Here the same pool is played request by request, at a smaller load."""

from __future__ import annotations

import random
from collections import deque

import pytest

from faultlab.models.bank.demand import LINES, PATIENCE_S, SERVICES, SLOW_FRAUD, Fault
from faultlab.models.bank.flow import CONNECTION, REFUSED_S, SHARED, Bulkheads, Flow, Retry
from faultlab.models.bank.play import database_retry, retry_at_once
from faultlab.models.bank.recovery import Recovery, Roles
from faultlab.sim.loop import Loop

SMALLER, HALF_S = 10, 30
ERROR = 0.05  # of the served share, as the docstring of `flow` has it
HOLD_S = {name: line.database_s for name, line in LINES.items()}
HOLD_S |= {service.line: HOLD_S[service.line] + service.answer_s for service in SERVICES.values()}


class Pool:
    """Connections that all lines share, a queue before them, and requests that come by chance."""

    def __init__(self, connections: int, retry: Retry) -> None:
        self.loop, self.chance, self.retry = Loop(), random.Random(1), retry
        self.free, self.lost_s = connections, 0.0
        self.queue: deque[list] = deque()
        self.came = self.served = 0
        for line in LINES:
            self.later(line)
        self.loop.run(HALF_S)
        self.came = self.served = 0  # the first half is for queues and retries to build up
        self.loop.run(2 * HALF_S)

    def later(self, line: str) -> None:
        self.loop.after(self.chance.expovariate(LINES[line].per_s / SMALLER), self.come, line)

    def come(self, line: str) -> None:
        self.later(line)
        self.came += 1
        self.ask(line, 1)

    def ask(self, line: str, attempt: int) -> None:
        request = [line, attempt]
        if self.free:
            self.free -= 1
            self.serve(request)
        else:
            self.queue.append(request)
            self.loop.after(PATIENCE_S, self.refuse, request)

    def serve(self, request: list) -> None:
        line, attempt = request
        request.clear()
        self.served += attempt == 1
        # Whoever was refused has cost the pool a moment too.
        self.loop.after(HOLD_S[line] + self.lost_s, self.end)
        self.lost_s = 0.0

    def end(self) -> None:
        while self.queue:
            if request := self.queue.popleft():
                return self.serve(request)
        self.free += 1
        return None

    def refuse(self, request: list) -> None:
        if not request:
            return
        line, attempt = request
        request.clear()
        self.lost_s += REFUSED_S
        wait_s = self.retry(line in ("payments", "credit"), CONNECTION, attempt, self.chance.random())
        if wait_s is not None and line != "reports":
            self.loop.after(wait_s, self.ask, line, attempt + 1)


def never(write: bool, error: str, attempt: int, chance: float) -> None:
    return None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("connections", "retry", "about"),
    [(400, retry_at_once, 1.0), (160, never, 0.7), (160, database_retry, 0.15)],
    ids=["enough connections", "too few", "too few, and everybody comes again"],
)
def test_the_same_share_is_served_as_request_by_request(connections, retry, about):
    seconds = Flow(Bulkheads({SHARED: connections}), retry, Recovery(), Roles(), []).play(2 * HALF_S)[HALF_S:]
    coming = sum(line.per_s for line in LINES.values())
    served = sum(second.served[line] * LINES[line].per_s for second in seconds for line in LINES) / coming / HALF_S
    pool = Pool(connections // SMALLER, retry)
    assert served == pytest.approx(about, abs=0.05)
    assert served == pytest.approx(pool.served / pool.came, abs=ERROR)


def test_a_second_like_the_one_before_is_that_very_object():
    flow = Flow(Bulkheads(), never, Recovery(), Roles(), [Fault(SLOW_FRAUD, 100, 20)])
    seconds = flow.play(400)
    assert len({id(second) for second in seconds[:100]}) <= 2
    assert seconds[-1] is seconds[-50] and seconds[-1] == seconds[0]
    assert seconds[110].served["web"] < 0.1
