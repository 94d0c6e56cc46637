"""A failure detector object, a deque of the remaining steps, and an Enum for the phase."""

from collections import deque
from enum import Enum, StrEnum, auto
from typing import NamedTuple

from faultlab.sim import Node


class Phase(Enum):
    MONITORING = auto()
    FAILING_OVER = auto()


class Verb(StrEnum):
    PING = auto()
    CUT = auto()
    PROMOTE = auto()
    USE = auto()


class Step(NamedTuple):
    to: str
    command: tuple


class Detector:
    def __init__(self, limit):
        self.limit, self.missed = limit, 0

    def is_dead(self):
        return self.missed >= self.limit


class FailoverController(Node):
    def on_start(self, ctx):
        self.phase, self.detector = Phase.MONITORING, Detector(limit=3)
        self.steps = deque(
            [Step("power", (Verb.CUT, "east")), Step("west", (Verb.PROMOTE,)), Step("router", (Verb.USE, "west"))]
        )
        self.on_timer(ctx, "tick")

    def on_timer(self, ctx, timer):
        if self.detector.is_dead():
            self.phase = Phase.FAILING_OVER
        if self.phase is Phase.MONITORING:
            self.detector.missed += 1
            ctx.send("east", (Verb.PING,))
        elif self.steps:
            ctx.send(*self.steps[0])
        else:
            return
        ctx.set_timer("tick", 1)

    def on_message(self, ctx, sender, message):
        if self.phase is Phase.MONITORING:
            self.detector.missed = 0
        elif self.steps and sender == self.steps[0].to:
            self.steps.popleft()
            self.on_timer(ctx, "tick")
