"""The phase is an Enum, the epoch is a dataclass on disk, and commands are named tuples."""

from dataclasses import dataclass
from enum import Enum, StrEnum, auto
from typing import NamedTuple

from faultlab.sim import Node


class Phase(Enum):
    MONITORING = auto()
    FENCING = auto()


class Verb(StrEnum):
    LEAD = auto()
    SEAL = auto()


class Command(NamedTuple):
    verb: Verb
    epoch: int


@dataclass(frozen=True)
class Epoch:
    number: int = 1
    primary: str | None = "A"


class Controller(Node):
    def on_start(self, ctx):
        epoch = ctx.disk.get("epoch", Epoch())
        self.enter(ctx, epoch if epoch.primary else Epoch(epoch.number + 1, None))

    def enter(self, ctx, epoch):
        self.epoch = ctx.disk["epoch"] = epoch
        self.phase = Phase.MONITORING if epoch.primary else Phase.FENCING
        self.missed, self.positions = 0, {}
        self.on_timer(ctx, "tick")

    def on_timer(self, ctx, timer):
        ctx.set_timer("tick", 1)
        if self.phase is Phase.FENCING:
            for server in sorted({"A", "B", "C"} - self.positions.keys()):
                ctx.send(server, Command(Verb.SEAL, self.epoch.number))
        elif self.missed == 3:
            self.enter(ctx, Epoch(self.epoch.number + 1, None))
        else:
            self.missed += 1
            ctx.send(self.epoch.primary, Command(Verb.LEAD, self.epoch.number))

    def on_message(self, ctx, sender, message):
        match self.phase, message:
            case Phase.MONITORING, ("leading", self.epoch.number):
                self.missed = 0
            case Phase.FENCING, ("sealed", self.epoch.number, position):
                self.positions[sender] = position
                if len(self.positions) == 2:
                    self.enter(ctx, Epoch(self.epoch.number, max(self.positions, key=self.positions.get)))
