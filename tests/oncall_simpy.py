"""One zone of the drill's payments service, request by request, in SimPy: a peer for its queueing and its speed.

It takes each step's inputs from the drill (traffic, service times, and settings), and finds the queueing, the timeouts,
and the retries for itself.
"""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import dataclass

import simpy

from faultlab.models.oncall.actions import parse_log
from faultlab.models.oncall.engine import Bank
from faultlab.models.oncall.frames import Zone
from faultlab.models.oncall.system import INSTANCES_PER_ZONE, QUEUE_S, RESPONSE_S_MAX, SERVICES, STEP_S

PAYMENTS = SERVICES["payments"]
THREADS = PAYMENTS.threads * INSTANCES_PER_ZONE
PLACES = round(QUEUE_S * THREADS / PAYMENTS.normal_hold_s)
# Without a pause, a retry would find the same full queue as the attempt before it.
BACKOFF_S = 0.1


@dataclass
class Step:
    zone: Zone
    retries: int
    timeout_s: float


def steps_of(scenario, log, from_s, until_s):
    """The drill's steps in a window. Its times, and the log's, count from the incident's onset."""
    bank, actions, steps = Bank(scenario), parse_log(log), []
    while (elapsed_s := bank.now_s - scenario.onset_s) < until_s:
        for action in actions:
            if action.at_s == elapsed_s:
                bank.start(action)
        frame = bank.step()
        if elapsed_s >= from_s:
            steps.append(Step(frame.services["payments"].zones[0], bank.controls.retries, frame.gateway_timeout_s))
    return steps


class PerRequest:
    """Counts `requests`, `attempts`, and `answered` by the step in which the request arrived."""

    def __init__(self, steps, seed=1):
        self.steps, self.rng = steps, random.Random(seed)
        self.env = simpy.Environment()
        self.threads = simpy.Resource(self.env, THREADS)
        self.requests, self.attempts, self.answered = Counter(), Counter(), Counter()
        self.env.process(self.arrive())
        self.env.run()

    @property
    def index(self):
        return min(int(self.env.now // STEP_S), len(self.steps) - 1)

    def arrive(self):
        while self.env.now < len(self.steps) * STEP_S:
            self.env.process(self.request())
            yield self.env.timeout(self.rng.expovariate(self.steps[self.index].zone.requests_per_s))

    def request(self):
        index, began_s = self.index, self.env.now
        step = self.steps[index]
        self.requests[index] += 1
        for _attempt in range(step.retries + 1):
            self.attempts[index] += 1
            if len(self.threads.queue) >= PLACES:
                yield self.env.timeout(self.rng.uniform(0, 2 * BACKOFF_S))
                continue
            served = self.env.process(self.serve())
            yield served | self.env.timeout(step.timeout_s)
            if served.triggered:
                self.answered[index] += self.env.now - began_s <= RESPONSE_S_MAX
                return

    def serve(self):
        with self.threads.request() as turn:
            yield turn
            zone = self.steps[self.index].zone
            call_s = min(self.rng.expovariate(1 / zone.dependency.latency_s), zone.dependency.timeout_s)
            yield self.env.timeout(self.rng.expovariate(1 / zone.work_s) + call_s)

    def compared(self, index):
        """The share answered and the attempts per request in a step, each as (the drill's, this model's)."""
        zone, requests = self.steps[index].zone, self.requests[index]
        return (
            (zone.answered, self.answered[index] / requests),
            (zone.attempts_per_s / zone.requests_per_s, self.attempts[index] / requests),
        )
