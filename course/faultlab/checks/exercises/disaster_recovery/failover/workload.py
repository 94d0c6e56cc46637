"""Schedules for the failover controller. A failover takes only 60 ms, so they hold it at each step to add faults."""

import random
from collections.abc import Iterator, Sequence
from itertools import product
from typing import ClassVar

from faultlab.checks.exercises.disaster_recovery.failover.diagnosis import CUT, PROMOTE, STEPS, USE, Step
from faultlab.checks.judging.swarm.cluster import ALL, COUNT_MAX
from faultlab.checks.judging.swarm.lines import Lines, line
from faultlab.checks.judging.swarm.workload import OUTLAST, Steps, Workload
from faultlab.models.fencing import CONTROLLER, EAST, POWER, ROUTER, WEST

OVER_AN_HOUR_S = 3_700.0
OVER_A_THOUSAND_TICKS_S = 1_100.0
DETECTION_S = 5.0
CRASHES = ("reboot", "downtime", "aimed_reboot", "crash_in_recovery")
DUPLICATES = ("old_duplicates", "bad_weather")


def outage_at(step: Step, seconds: float) -> list[str]:
    return [line("cut", CONTROLLER, step.node), line("crash", EAST), line("wait", seconds)]


def late_pongs_at(step: Step) -> list[str]:
    """Every missed ping is answered after all, while a command waits over a minute for its acknowledgment."""
    return [line("delay", EAST, CONTROLLER, 5.5, 5), line("delay", step.node, CONTROLLER, 65.0, 70), line("wait", 70.0)]


def duplicates_at(step: Step, *before: str) -> list[str]:
    storm = [line("replay", ALL, CONTROLLER, 0, 1), line("wait", 0.7)] * 6
    return [line("wait", 0.5), *outage_at(step, DETECTION_S), *before, *storm, line("recover"), *storm]


# Every batch starts with these. They outlast the counters and timeouts that a controller shouldn't have.
LONG_RUNS = (
    outage_at(CUT, OVER_AN_HOUR_S),
    outage_at(PROMOTE, OVER_A_THOUSAND_TICKS_S),
    outage_at(USE, OVER_A_THOUSAND_TICKS_S),
    [line("wait", OVER_A_THOUSAND_TICKS_S), line("crash", EAST), line("wait", 130.0)],
    [line("flap", 60), line("crash", EAST)],
    [line("crash_loop", 110, 0.015), line("crash", EAST)],
    *([*outage_at(step, DETECTION_S), line("crash_loop", 12, 4.1), line("wait", 130.0)] for step in STEPS),
    *map(late_pongs_at, STEPS),
    *map(duplicates_at, STEPS),
    *(duplicates_at(step, line("reboot", CONTROLLER)) for step in STEPS),
)


class FailoverWorkload(Workload):
    sizes = (5,)
    paces = ((0.002, 0.05), (0.05, 1.5), (0.3, 3.5))
    faults: ClassVar = {
        "reboot": 2,
        "downtime": 1,
        "aimed_reboot": 2,
        "crash_in_recovery": 1,
        "old_duplicates": 3,
        "bad_weather": 0.5,
        "lost_messages": 1,
        "late_messages": 1,
        "missed_pings": 2,
        "late_pongs": 2,
        "long_pause": 1,
    }
    scalable: ClassVar = {"crashes": range(101, 1_025), "blips": range(60, 1_025)}

    def __init__(self, rng: random.Random, number: int) -> None:
        super().__init__(rng, number)
        # Rules 6 and 7 are optional, so some schedules must test the other rules without them.
        excluded = [CRASHES + DUPLICATES, CRASHES, (), ()][number % 4]
        weights = {"missed_pings": 0.5, "late_pongs": 0.5, **self.weights}
        self.weights = {name: weight for name, weight in weights.items() if name not in excluded}
        self.peer = EAST  # the node that the controller is probably waiting for

    @property
    def names(self) -> Sequence[str]:
        return (EAST, WEST, POWER, ROUTER, CONTROLLER)

    def node(self) -> str:
        return CONTROLLER

    def links(self) -> tuple[str, str]:
        peer = self.rng.choice([self.peer, self.peer, ALL])
        return self.rng.choice([(CONTROLLER, peer), (peer, CONTROLLER)])

    def schedule(self) -> list[str]:
        lines = [line("cluster", self.size)]
        if self.number < len(LONG_RUNS):
            return [*lines, *LONG_RUNS[self.number]]
        lines += self.disturb(self.rng.choice([0, 2, 5, 10]))
        lines += self.lose_primary()
        for step in STEPS:
            lines += self.hold_at(step)
            lines += self.disturb(self.rng.choice([0, 0, 1, 2, 5]))
            lines.append(line("reconnect"))
        lines.append(line("wait_for", "done", ALL, DETECTION_S))
        lines += self.disturb(self.rng.choice([0, 2, 4]))
        return [*lines, line("crash", EAST)]

    def sweeps(self) -> Iterator[Lines]:
        """A pong ends a run of lost pings, and a restart mustn't bring their count back."""
        for lost, quiet_s in product((1, 2), (0, 1)):
            blip = [line("wait", 0.5), line("lose", CONTROLLER, EAST, lost), line("wait", lost + 1 + quiet_s)]
            restart = [line("lose", CONTROLLER, EAST, 2), line("reboot", CONTROLLER), line("wait", 3.5)]
            yield [line("cluster", self.size), *blip, *restart]

    def standstills(self) -> Iterator[Lines]:
        start = line("cluster", self.size)
        yield from ([start, *outage_at(step, DETECTION_S), OUTLAST] for step in STEPS)
        yield [start, OUTLAST, line("flap", 1), line("crash", EAST)]

    def crashes(self, count: int) -> Steps:
        yield from (line("cluster", self.size), line("crash_loop", count, 0.015), line("crash", EAST))

    def blips(self, count: int) -> Steps:
        yield from (line("cluster", self.size), line("flap", count), line("crash", EAST))

    def disturb(self, count: int) -> Steps:
        for fault in self.rng.choices(list(self.weights), list(self.weights.values()), k=count):
            yield from getattr(self, fault)()
            if self.rng.random() < 0.7:
                yield self.wait()

    def lose_primary(self) -> Steps:
        slow_replies = line("delay", EAST, CONTROLLER, self.duration(3.0, 7.0), COUNT_MAX)
        yield self.rng.choice([line("crash", EAST), line("pause", EAST), line("isolate", EAST), slow_replies])

    def hold_at(self, step: Step) -> Steps:
        self.peer = step.node
        link = self.rng.sample([CONTROLLER, step.node], 2)
        if self.rng.random() < 0.5:
            yield line("cut", *link)
        elif self.rng.random() < 0.7:
            yield line("delay", *link, self.duration(0.1, 15.0), self.rng.choice([1, COUNT_MAX]))
        yield line("wait_for", step.command[0], ALL, 20.0)

    def aim(self) -> Steps:
        yield line("wait_for", self.rng.choice(["timer", "message"]), CONTROLLER)

    def aimed_reboot(self) -> Steps:
        yield from self.aim()
        yield from self.rng.choice([self.reboot, self.downtime])()

    def downtime(self) -> Steps:
        yield line("crash", CONTROLLER)
        yield line("wait", self.duration(0.03, 100.0))
        yield line("restart", CONTROLLER)

    def old_duplicates(self) -> Steps:
        source = self.rng.choice([EAST, POWER, WEST, ALL])
        for _copy in range(self.rng.choice([1, 1, 2, 5])):
            yield line("replay", source, CONTROLLER, 0, 1)

    def missed_pings(self) -> Steps:
        yield line("lose", CONTROLLER, EAST, self.rng.choice([1, 2, 2]))
        yield line("wait", self.duration(1.5, 4.0))

    def late_pongs(self) -> Steps:
        yield line("delay", EAST, CONTROLLER, self.duration(0.5, 3.2), self.rng.choice([1, 3, 8]))

    def long_pause(self) -> Steps:
        yield line("pause", EAST)
        yield line("wait", self.duration(0.5, 3.5))
        yield line("resume", EAST)
