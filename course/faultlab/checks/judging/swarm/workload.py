"""Generates schedules. Each one enables its own random subset of the faults and runs at its own pace.

With every fault in every run, each would keep undoing the state that another needs to expose a bug. This is swarm
testing (Groce et al., ISSTA 2012).
"""

import math
import random
from collections.abc import Iterator, Mapping, Sequence
from typing import ClassVar

from faultlab.checks.judging.swarm.cluster import ALL, THAT_NODE, THE_OTHERS
from faultlab.checks.judging.swarm.lines import Lines, line

Steps = Iterator[str]
MOMENTS = ("disk write", "disk write", "message", "message", "send", "reply", "timer")
OUTAGE_S = (20.0, 6 * 3600.0)
OUTLAST = line("outlast_limits")
LONG_LIMIT = 30  # the ordinary outages exceed any smaller one
OVERSHOOT = 5


class Workload:
    """A subclass defines `operation`. It can add a fault by defining a generator method and listing it in `faults`."""

    sizes: ClassVar[Sequence[int]] = (3,)
    lengths: ClassVar[Sequence[int]] = (15, 30, 60)  # operations and faults in a schedule
    paces: ClassVar[Sequence[tuple[float, float]]] = ((0.002, 0.05), (0.005, 0.4), (0.05, 1.5))  # ranges of a wait
    moments: ClassVar[Sequence[str]] = MOMENTS
    jitter_max_s: ClassVar[float] = 0.05
    outage_every: ClassVar[int] = 4  # one schedule in this many has a long outage
    faults: ClassVar[Mapping[str, float]] = {
        "reboot": 2,
        "downtime": 1,
        "aimed_reboot": 2,
        "crash_in_recovery": 1,
        "power_failure": 0.5,
        "partition": 1.5,
        "aimed_isolation": 1.5,
        "one_way_cut": 1,
        "lost_messages": 1,
        "late_messages": 1,
        "old_duplicates": 2,
        "bad_weather": 0.5,
        "recovery": 0.3,
    }
    # Generator methods that take a count and yield a whole schedule, with the limits that each should exceed.
    scalable: ClassVar[Mapping[str, range]] = {}

    def __init__(self, rng: random.Random, number: int) -> None:
        """`number` is the schedule's position in its batch, so that a subclass can give every batch a special case."""
        self.rng = rng
        self.number = number
        self.size = rng.choice(self.sizes)
        self.pace = rng.choice(self.paces)
        self.length = rng.choice(self.lengths)
        self.operation_rate = rng.choice([0.25, 0.5, 0.7])
        enabled = rng.sample(list(self.faults), rng.randint(1, len(self.faults)))
        self.weights = {name: self.faults[name] * rng.choice([0.3, 1, 3]) for name in enabled}
        self._repairs: list[tuple[int, str]] = []  # (position, line)
        self._position = 0

    @property
    def names(self) -> Sequence[str]:
        return "ABCDEFG"[: self.size]

    def operation(self) -> Steps:
        """Yield the lines of one client operation."""
        raise NotImplementedError

    def opening(self) -> Steps:
        """Yield the lines that come before the random ones."""
        return iter(())

    def node(self) -> str:
        """Pick a node to crash or isolate. An override can also return an alias, such as "leader"."""
        return self.rng.choice(self.names)

    def group(self) -> str:
        return " ".join(sorted(self.rng.sample(self.names, self.rng.randint(1, len(self.names) - 1))))

    def links(self) -> tuple[str, str]:
        """Pick the sources and targets of a network fault."""
        source, target = self.rng.sample(self.names, 2)
        return self.rng.choice([(source, target), (source, ALL), (ALL, target)])

    def duration(self, low_s: float, high_s: float) -> float:
        """Draw from a log-uniform distribution, so that every order of magnitude is equally likely."""
        return float(f"{math.exp(self.rng.uniform(math.log(low_s), math.log(high_s))):.3g}")

    def wait(self) -> str:
        return line("wait", self.duration(*self.pace))

    def repair_later(self, repair: str) -> None:
        self._repairs.append((self._position + self.rng.choice([1, 2, 3, 5, 10]), repair))

    def schedule(self) -> list[str]:
        rng = self.rng
        lines = [line("cluster", self.size, seed=rng.randrange(1000)), *self.opening()]
        outage_at = rng.randrange(self.length) if self.number % self.outage_every == 1 else -1
        for position in range(self.length):
            self._position = position
            lines += [repair for due, repair in self._repairs if due == position]
            if position == outage_at:
                lines += self.outage()
            elif rng.random() < self.operation_rate:
                lines += self.operation()
            else:
                (fault,) = rng.choices(list(self.weights), list(self.weights.values()))
                lines += getattr(self, fault)()
            if rng.random() < 0.7:
                lines.append(self.wait())
        return lines

    def sweeps(self) -> Iterator[Lines]:
        """Yield short schedules that go through the variants of a situation that chance rarely produces."""
        return iter(())

    def standstills(self) -> Iterator[Lines]:
        """Yield a schedule for each state that can last indefinitely, with `OUTLAST` where it does."""
        return iter(())

    def beyond(self, limits: Sequence[int]) -> Iterator[Lines]:
        """Yield schedules that exceed these numbers from the learner's code, in case one of them is a limit."""
        for name, reach in self.scalable.items():
            if reachable := [limit for limit in limits if limit in reach]:
                yield list(getattr(self, name)(max(reachable) + OVERSHOOT))
        if max(limits, default=0) >= LONG_LIMIT:
            yield from self.standstills()

    def aim(self) -> Steps:
        """Wait for an interesting moment, often one that an operation has just set in motion."""
        if self.rng.random() < 0.6:
            yield from self.operation()
        yield line("wait_for", self.rng.choice(self.moments))

    def outage(self) -> Steps:
        """Leave work undone for up to hours, and then require progress."""
        yield self.rng.choice([line("isolate", self.group()), line("cut", ALL, ALL), line("crash", self.group())])
        yield from self.operation()
        yield line("wait", self.duration(*self.rng.choice([OUTAGE_S, (OUTAGE_S[1] / 5, OUTAGE_S[1])])))
        yield line("recover")

    def reboot(self) -> Steps:
        yield line("reboot", self.node())

    def downtime(self) -> Steps:
        yield line("crash", self.node())
        self.repair_later(line("restart", ALL))

    def aimed_reboot(self) -> Steps:
        yield from self.aim()
        if self.rng.random() < 0.4:  # what the node has just sent is lost with it
            yield line("isolate", THAT_NODE)
            self.repair_later(line("reconnect"))
        yield line("reboot", THAT_NODE)

    def crash_in_recovery(self) -> Steps:
        node = self.node()
        for _crash in range(self.rng.randint(1, 3)):
            yield line("reboot", node)
            if self.rng.random() < 0.7:
                yield line("wait_for", self.rng.choice(["message", "disk write", "timer"]), node)
        yield line("reboot", node)

    def power_failure(self) -> Steps:
        yield from self.aim()
        yield line("reboot", ALL)

    def partition(self) -> Steps:
        if self.rng.random() < 0.7:
            yield line("reconnect")
        yield line("isolate", self.rng.choice([self.group(), self.node()]))
        self.repair_later(line("reconnect"))

    def aimed_isolation(self) -> Steps:
        yield from self.aim()
        if self.rng.random() < 0.5:
            yield line("reconnect")
        yield self.rng.choice([line("isolate", THAT_NODE), line("cut", THE_OTHERS, ALL), line("cut", ALL, THAT_NODE)])
        self.repair_later(line("reconnect"))

    def one_way_cut(self) -> Steps:
        yield line("cut", *self.links())
        self.repair_later(line("reconnect"))

    def lost_messages(self) -> Steps:
        yield line("lose", *self.links(), self.rng.choice([1, 1, 2, 3, 12]))

    def late_messages(self) -> Steps:
        yield line("delay", *self.links(), self.duration(0.02, 8 * self.pace[1]), self.rng.choice([1, 1, 2, 5]))

    def old_duplicates(self) -> Steps:
        if self.rng.random() < 0.5:
            yield from self.aim()
            links = ALL, THAT_NODE
        else:
            links = self.links()
        yield line("replay", *links, self.rng.choice([0, 0, 1, 2, 4]), self.rng.choice([1, 1, 2, 8]))

    def bad_weather(self) -> Steps:
        rates = {"loss": self.rng.choice([0, 0.1, 0.4]), "duplicate": self.rng.choice([0, 0.3])}
        yield line("weather", **rates, jitter=self.jitter_max_s, seed=self.rng.randrange(1000))
        if self.rng.random() < 0.5:
            self.repair_later(line("weather"))

    def long_pause(self) -> Steps:
        """Not in the default `faults`, because few contracts say that a node can freeze."""
        yield line("pause", self.node())
        self.repair_later(line("resume", ALL))

    def recovery(self) -> Steps:
        yield line("recover")
