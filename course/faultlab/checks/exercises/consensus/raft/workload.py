"""Raft's random schedules. They force elections instead of waiting for them, so that few events are heartbeats."""

from random import Random
from typing import ClassVar

from faultlab.checks.judging.swarm.cluster import ALL
from faultlab.checks.judging.swarm.lines import line
from faultlab.checks.judging.swarm.workload import MOMENTS, Steps, Workload

NEWEST_LEADER = "leader"
CLIENTS = ("ann", "anna", "bob", "cid")
VALUES = (None, 0, False, "", 1, True, "a")


class RaftWorkload(Workload):
    sizes = (3, 3, 3, 4, 5, 5)
    lengths = (15, 25, 35)
    paces = ((0.002, 0.02), (0.008, 0.05))
    moments = (*MOMENTS, "new role", "new role", "commit")
    jitter_max_s = 0.03
    faults: ClassVar = {**Workload.faults, "rivals": 3, "stranded_leader": 3}

    def __init__(self, rng: Random, number: int) -> None:
        super().__init__(rng, number)
        self.values = rng.sample(VALUES, 3)
        # With few contenders, the same node leads again and again.
        self.contenders = rng.sample(self.names, rng.choice([2, 2, self.size]))
        if number % 3 == 0:  # a restart would clear whatever a node wrongly keeps from one term to the next
            self.weights = {"stranded_leader": 4, "rivals": 1, "old_duplicates": 1}
        self.weights["failover"] = sum(self.weights.values()) / 2
        self.operation_rate = 0.3

    def node(self) -> str:
        return self.rng.choice([NEWEST_LEADER, *self.names])

    def opening(self) -> Steps:
        yield line("elect", self.contenders[0])

    def operation(self) -> Steps:
        rng = self.rng
        client, node = rng.choice(CLIENTS), rng.choice([NEWEST_LEADER] * 4 + [self.node()])
        if rng.random() < 0.25:
            yield line("retry", client, node, rng.choice([0, 0, 1, 2]))
        elif rng.random() < 0.3:
            yield line("read", client, node)
        elif rng.random() < 0.5:
            yield line("write", client, node, rng.choice(self.values))
        else:
            yield line("cas", client, node, *rng.choices(self.values, k=2))

    def aim(self) -> Steps:
        if self.rng.random() < 0.5:
            yield line("timeout", self.rng.choice(self.contenders))
        else:
            yield from self.operation()
        yield line("wait_for", self.rng.choice(self.moments), ALL, 0.06)

    def crash_in_recovery(self) -> Steps:
        node = self.rng.choice(self.names)
        yield line("reboot", node)
        yield line("wait_for", "message", node, 0.06)
        yield line("reboot", node)

    def failover(self) -> Steps:
        if self.rng.random() < 0.6:
            yield line("reconnect")
        yield line("elect", self.rng.choice(self.contenders))
        yield from self.operation()

    def rivals(self) -> Steps:
        for _election in range(self.rng.randint(2, 4)):
            yield line("timeout", self.rng.choice(self.names))
            if self.rng.random() < 0.5:
                yield line("wait", 0.011)

    def stranded_leader(self) -> Steps:
        """The leader takes requests that reach at most a minority, and another node takes over."""
        yield line("reconnect")
        yield line("strand", self.rng.choice([NEWEST_LEADER, *self.names]) if self.size == 5 else NEWEST_LEADER)
        for _request in range(self.rng.randint(1, 3)):
            yield from self.operation()
        yield line("wait", 0.021)
        yield line("elect", " ".join(self.contenders))

    def outage(self) -> Steps:
        node = self.rng.choice(self.names)
        yield line("isolate", node)
        yield from self.operation()
        yield line("timeout", node, 95 if self.number == 1 else 7)
        yield line("wait", 0.4)
        yield line("recover")
