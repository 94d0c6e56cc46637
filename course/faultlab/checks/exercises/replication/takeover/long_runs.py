"""Long random runs of the failover controller, with many failovers and crashes of the controller itself."""

from collections.abc import Iterator, Sequence
from itertools import permutations, product
from typing import ClassVar

from faultlab.checks.exercises.replication.takeover.monitor import (
    HEALTH_CHECKS,
    PROMOTION,
    RECOVERY_S,
    TOO_EAGER,
    ControllerMonitor,
)
from faultlab.checks.judging.protocols.evidence import seconds
from faultlab.checks.judging.runs import Nodes
from faultlab.checks.judging.swarm.cluster import ALL, COUNT_MAX, Inconclusive
from faultlab.checks.judging.swarm.lines import Lines, line, step
from faultlab.checks.judging.swarm.simulation import Simulation, Violation
from faultlab.checks.judging.swarm.workload import OUTLAST, Steps, Workload
from faultlab.checks.judging.trial import Trial
from faultlab.checks.runtime.shapes import bare
from faultlab.i18n import N_, _
from faultlab.models.replication import FIRST, SERVERS
from faultlab.models.takeover import CONTROLLER
from faultlab.sim.node import Context, Node
from faultlab.sim.plain import Plain

WATCHES, REPLACES, MOST_ADVANCED, LATE, RESTARTS = CHECKS = [
    f"takeover.{rule}" for rule in ("watches", "replaces", "most_advanced", "late", "restarts")
]
PRIMARY = "primary"  # an alias for the server that was promoted last
NEW_EPOCH, PROMOTED = "new epoch", "promotion"  # moments for `wait_for`
DETECTION_S = 6.0  # enough for any controller to start a failover
EPOCH_MAX = 2**53  # a controller may multiply its epoch, and a message can't hold a number of any size


class PositionServer(Node):
    """Responds to the controller like the real server, but its log is only a position, so any length is cheap."""

    def on_start(self, ctx: Context) -> None:
        self.epoch, self.is_primary, self.position = ctx.disk.get("state", (1, ctx.name == FIRST, (1, 0)))

    def on_request(self, ctx: Context, request: str, call: Plain) -> None:
        if self.is_primary:
            _kind, count, replicas = call
            self.position = self.epoch, self.position[1] + count
            self._save(ctx)
            for replica in replicas:
                ctx.send(replica, ("log", *self.position))

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        kind, epoch, *length = bare(message)
        if epoch < self.epoch:
            return
        if epoch > self.epoch:
            self.epoch, self.is_primary = epoch, False
        if kind == "log":
            self.position = max(self.position, (epoch, *length))
        elif kind == "lead":
            self.is_primary, self.position = True, (epoch, self.position[1])
            ctx.send(sender, ("leading", epoch))
        elif kind == "seal" and not self.is_primary:
            ctx.send(sender, ("sealed", epoch, self.position))
        self._save(ctx)

    def _save(self, ctx: Context) -> None:
        if ctx.disk.get("state") != (state := (self.epoch, self.is_primary, self.position)):
            ctx.disk["state"] = state


class TakeoverWorkload(Workload):
    lengths = (8, 15, 25)
    paces = ((0.002, 0.05), (0.01, 1.5), (0.3, 4.0))
    jitter_max_s = 1.2  # so that a response can miss the next health check
    outage_every = 3
    faults: ClassVar = {**Workload.faults, "flaky_primary": 2, "silent_primary": 2}
    scalable: ClassVar = {"crashes": range(51, 1_025), "blips": range(26, 513), "failovers": range(257, 1_025)}

    @property
    def names(self) -> Sequence[str]:
        return (*SERVERS, CONTROLLER)

    def node(self) -> str:
        return self.rng.choice([*SERVERS, PRIMARY, CONTROLLER, CONTROLLER, CONTROLLER])

    def links(self) -> tuple[str, str]:
        servers = self.rng.choice([*SERVERS, PRIMARY, ALL, ALL])
        return self.rng.choice([(servers, CONTROLLER), (servers, CONTROLLER), (CONTROLLER, servers)])

    def opening(self) -> Steps:
        if self.number == 11:
            yield line("fail_over", 257)  # more than a byte can count
        elif self.number == 2:
            yield from self.stale_primary()
        elif self.number == 0:
            yield from self.noisy_silence()
        elif self.number == 8:
            yield line("flap", 26)
        elif self.number == 14:
            yield line("crash_loop", 52)
        elif self.number % 3 == 0:
            yield line("fail_over", self.rng.randint(6, 9))  # the epoch is about to get a second digit

    def sweeps(self) -> Iterator[Lines]:
        for (first, second), has_led in product(permutations("AB", 2), (False, True)):
            yield list(self.reelection(first, second, has_led))

    def reelection(self, first: str, second: str, has_led: bool) -> Steps:
        """A wins twice. Old responses arrive between the two seals, and then from A itself once it has gone silent."""
        yield from (line("cluster", self.size), line("crash", "C"), line("write", 1, ""), line("fail_over", 1))
        yield from (line("wait", 0.2), line("write", 1, "B"), line("write", 1, ""), line("start_failover"))
        yield from (line("delay", second, CONTROLLER, 0.4), line("wait", 0.2), line("replay", first, CONTROLLER, 0, 4))
        if has_led:
            yield line("wait", 1.5)
        yield line("cut", CONTROLLER, FIRST)
        yield from [line("wait", 0.9), line("replay", FIRST, CONTROLLER, int(has_led), 3)] * 6

    def standstills(self) -> Iterator[Lines]:
        start = line("cluster", self.size)
        yield [start, line("crash", "A B"), OUTLAST]
        yield [start, OUTLAST, line("flap", 1), line("fail_over", 1)]

    def crashes(self, count: int) -> Steps:
        yield from (line("cluster", self.size), line("crash_loop", count), line("fail_over", 2))

    def blips(self, count: int) -> Steps:
        yield from (line("cluster", self.size), line("flap", count), line("fail_over", 1))

    def failovers(self, count: int) -> Steps:
        yield from (line("cluster", self.size), line("fail_over", count))

    def stale_primary(self) -> Steps:
        """A's log is longer than any field that a position might be packed into, but it's from an older epoch."""
        yield from [line("write", 10**9, "")] * 5
        yield line("isolate", FIRST)
        yield line("fail_over", 1)
        yield line("wait", 0.1)
        yield line("write", 1, ALL)
        yield line("reconnect")
        yield line("fail_over", 1)

    def noisy_silence(self) -> Steps:
        """A new primary is cut off, while old responses from the other servers keep arriving."""
        yield from (line("fail_over", 1), line("wait", 1.5), line("isolate", PRIMARY))
        yield from [line("wait", 0.9), line("replay", ALL, CONTROLLER, 0, 3)] * 6
        yield line("reconnect")

    def operation(self) -> Steps:
        """Make the logs differ, start a failover, and disturb each of its stages."""
        rng = self.rng
        for _write in range(rng.randint(0, 2)):
            replicas = " ".join(sorted(rng.sample(SERVERS, rng.randint(0, 3))))
            yield line("write", rng.choice([1, 1, 2, 9, 10 ** rng.randint(1, 9)]), replicas)
        yield line("start_failover")
        for server in rng.sample(SERVERS, rng.choice([0, 1, 1, 2, 2])):
            late = line("delay", server, CONTROLLER, self.duration(0.005, 12))
            yield rng.choice([late, line("lose", server, CONTROLLER, rng.randint(1, 2))])
        for moment in ("message", PROMOTED):
            yield from self.disturbance()
            yield line("wait_for", moment, CONTROLLER, 3.0)
        yield from self.disturbance()

    def disturbance(self) -> Steps:
        if "aimed_reboot" in self.weights and self.rng.random() < 0.3:
            yield line("reboot", CONTROLLER)
        if "old_duplicates" in self.weights and self.rng.random() < 0.3:
            yield self.replay()

    def replay(self) -> str:
        servers = self.rng.choice([*SERVERS, PRIMARY, ALL])
        return line("replay", servers, CONTROLLER, self.rng.choice([0, 0, 1, 2]), self.rng.choice([1, 3, 12]))

    def flaky_primary(self) -> Steps:
        yield line("flap", self.rng.randint(1, 3))

    def silent_primary(self) -> Steps:
        """Disturb the controller while it's counting failed health checks."""
        yield line("cut", CONTROLLER, PRIMARY)
        yield line("wait", self.duration(1.0, 3.5))
        yield self.rng.choice([line("reboot", CONTROLLER), line("replay", ALL, CONTROLLER, 2, 12), self.replay()])
        yield line("wait_for", NEW_EPOCH, CONTROLLER, DETECTION_S)
        yield line("reconnect")

    def outage(self) -> Steps:
        """Spend hours with one server, with none, or with nothing wrong. Each batch has all three."""
        yield line("recover")
        if down := (2, 3, 0)[self.number // self.outage_every % 3]:
            yield line("start_failover")
            yield line("crash", " ".join(sorted(self.rng.sample(SERVERS, down))))
            yield from self.disturbance()
        yield line("wait", self.duration(4_000, 30_000) if self.number < 9 else self.duration(10, 100))
        yield line("recover")


class TakeoverSimulation(Simulation):
    checks: ClassVar = CHECKS
    workload = TakeoverWorkload
    batch_runs, batch_handlers = 18, 14_000
    captions: ClassVar = {
        "write": N_("The primary appends entries, and sends them only to these replicas"),
        "start_failover": N_("Drop the primary's responses until the controller starts a new epoch"),
        "fail_over": N_("Force this many failovers in a row"),
        "flap": N_("Leave two of every three health checks unanswered"),
        "crash_loop": N_("Restart the controller repeatedly"),
    }

    def __init__(self, t: Trial, keeps_states: bool = False) -> None:
        super().__init__(t, keeps_states)
        self.monitor = ControllerMonitor(self)
        self.has_restarted = False
        self.is_response_stale = False  # whether the one being handled is from an earlier epoch
        self.used_stale_response = False  # whether one has changed the controller's state in this epoch

    def nodes(self, size: int) -> Nodes:
        return {**dict.fromkeys(SERVERS, PositionServer), CONTROLLER: self.t.objects[0]}

    def resolve(self, nodes: str) -> list[str]:
        return [next(reversed(self.monitor.primaries.values()))] if nodes == PRIMARY else super().resolve(nodes)

    def shared_state_check(self) -> str:
        return RESTARTS

    def safety_check(self) -> str:
        # Until it uses its disk, a controller is unfinished, and its earlier steps must keep their points.
        return MOST_ADVANCED if self.world.disk(CONTROLLER) else ""

    def blame(self, violation: Violation, schedule: Lines) -> Sequence[str]:
        if not violation.is_hang:
            self.run(schedule)  # only a run shows which node an alias stands for
        causes = []
        if violation.rule == PROMOTION and (self.is_response_stale or self.used_stale_response):
            causes = [LATE]
        elif self.has_restarted:
            causes = [RESTARTS]
        elif any(text.startswith(("replay(", "delay(", "weather(")) for text in schedule):
            causes = [LATE]
        if violation.is_safety:
            return [MOST_ADVANCED, *causes]
        return causes or [WATCHES if violation.rule in (HEALTH_CHECKS, TOO_EAGER) else REPLACES]

    @step
    def write(self, count: int, replicas: str) -> None:
        """Append `count` entries on the primary, and send them only to these replicas."""
        (primary,) = self.resolve(PRIMARY)
        targets = [name for name in self.resolve(replicas) if name not in (primary, CONTROLLER)]
        self.call(primary, ("append", count, targets), client="ann")

    @step
    def start_failover(self) -> None:
        """Lose health checks until the controller starts a new epoch."""
        if self.monitor.epoch in self.monitor.primaries:
            cuts = self.world.cuts
            self.cut(PRIMARY, CONTROLLER)
            self.wait_for(NEW_EPOCH, CONTROLLER, DETECTION_S)
            self.world.set_cuts(cuts)

    @step
    def fail_over(self, times: int) -> None:
        for _failover in range(min(times, COUNT_MAX)):
            self.start_failover()
            self.wait_for(PROMOTED, CONTROLLER)

    @step
    def flap(self, times: int) -> None:
        """Lose two responses from the primary and deliver the third, repeatedly."""
        for _blip in range(min(times, COUNT_MAX)):
            self.lose(PRIMARY, CONTROLLER, 2)
            self.wait(3.0)

    @step
    def crash_loop(self, times: int) -> None:
        for _crash in range(min(times, COUNT_MAX)):
            self.reboot(CONTROLLER)
            self.wait(0.05)

    def on_crash(self, node: str) -> None:
        if node == CONTROLLER:
            self.monitor.on_crash()

    def on_start(self, node: str, is_restart: bool) -> None:
        if node == CONTROLLER and is_restart:
            self.has_restarted, self.used_stale_response = True, False
            self.monitor.on_restart()

    def on_send(self, source: str, target: str, message: Plain) -> None:
        if source != CONTROLLER or target == CONTROLLER:
            return
        match bare(message):
            case _, (int() | float()) as epoch if epoch > EPOCH_MAX:
                raise Inconclusive
            case "seal", (int() | float()) as epoch:
                if epoch > self.monitor.epoch:
                    self.mark(NEW_EPOCH, CONTROLLER)
                    self.used_stale_response = False
                self.monitor.on_seal(target, epoch)
            case "lead", (int() | float()) as epoch:
                if epoch not in self.monitor.primaries:
                    self.mark(PROMOTED, CONTROLLER)
                self.monitor.on_lead(target, epoch)

    def on_deliver(self, source: str, target: str, message: Plain) -> None:
        if target == CONTROLLER and source != CONTROLLER:
            kind, *arguments = message
            self.is_response_stale = arguments[0] < self.monitor.epoch
            if kind == "sealed":
                self.monitor.on_sealed(source, *arguments)
            else:
                self.monitor.on_leading(source, *arguments)

    def after_handler(self, node: str, changed_fields: bool, wrote_disk: bool) -> None:
        if self.is_response_stale and (changed_fields or wrote_disk):
            self.used_stale_response = True
        self.is_response_stale = False

    def require_progress(self) -> None:
        """The monitor has the exact deadlines, so this one is only a backstop."""
        repaired_s = self.now_s
        self.run_until(repaired_s + 3 * RECOVERY_S, lambda: self.monitor.is_settled)
        if not self.monitor.is_settled:
            text = N_("Everything was repaired at {start} s. Expected a primary by {end} s, but there was none.")
            self.fail("progress", _(text, start=seconds(repaired_s), end=seconds(self.now_s)))
