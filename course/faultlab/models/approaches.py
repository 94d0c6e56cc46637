"""Compare four replication designs on three servers, under the same workload and the same network partition.

    one primary             single primary, asynchronous: it acknowledges a write before replicating it
    one primary, majority   single primary, synchronous: it acknowledges a write once two servers have it
    several primaries       multi-primary: every server acknowledges writes locally, and the last writer wins
    quorum                  leaderless: any server coordinates a request, reading from two and writing to two

Three clients append items to a shared shopping list, while three others read it from their local server. `compare`
measures what they see when server A is partitioned from the others for ten seconds.

The last two designs store the list as an opaque value, so an append is a read-modify-write. Concurrent appends can
overwrite each other, which silently loses an acknowledged write.

Left out: stores that merge concurrent writes (chapter 3.6), and multiple keys.
"""

from collections.abc import Callable
from dataclasses import dataclass
from itertools import pairwise
from statistics import median
from typing import NamedTuple

from faultlab.models.replication import SERVERS, Server
from faultlab.models.takeover import CONTROLLER, MAJORITY, Controller
from faultlab.sim import Client, Context, Network, Node, Scenario, Trace, Uniform, World, partition
from faultlab.sim.plain import Plain

ONE, MAJORITY_ONE, SEVERAL, QUORUM = "one primary", "one primary, majority", "several primaries", "quorum"
ADD, READ = "write", "read"  # A call is (ADD, item) or (READ,). `Server` handles an append as a write to its log.
CUT_S, HEALED_S, UNTIL_S = 10.0, 20.0, 30.0  # When the partition starts, when it heals, and when the run ends.
_SYNC_S = 1.0  # The anti-entropy interval.
Stamp = tuple[float, str]  # A write's timestamp, with the server's name as a tiebreaker.


class ListServer(Server):
    def on_request(self, ctx: Context, request: str, call: Plain) -> None:
        if call[0] == READ:
            ctx.reply(request, list(self.log))
        else:
            super().on_request(ctx, request, call)


class AnyPrimary(Node):
    """A multi-primary server that accepts every write and resolves conflicts by last writer wins."""

    def on_start(self, ctx: Context) -> None:
        self.items: list[Plain] = []
        self.stamp: Stamp = (0.0, "")

    def on_request(self, ctx: Context, request: str, call: Plain) -> None:
        if call[0] == ADD:
            self._append(ctx, call[1])
            ctx.broadcast(("list", self.stamp, list(self.items)))
        ctx.reply(request, list(self.items))

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        _kind, stamp, items = message
        self._keep_newest(tuple(stamp), items)

    def _append(self, ctx: Context, item: Plain) -> None:
        self.items = [*self.items, item]
        self.stamp = (ctx.now_s, ctx.name)

    def _keep_newest(self, stamp: Stamp, items: list[Plain]) -> None:
        if stamp > self.stamp:
            self.stamp, self.items = stamp, items


class _SyncingPrimary(AnyPrimary):
    """Adds anti-entropy: it broadcasts its list periodically, so that replicas converge after a partition heals."""

    def on_start(self, ctx: Context) -> None:
        super().on_start(ctx)
        ctx.set_timer("sync", _SYNC_S)

    def on_timer(self, ctx: Context, timer: str) -> None:
        ctx.broadcast(("list", self.stamp, list(self.items)))
        ctx.set_timer("sync", _SYNC_S)


class QuorumServer(AnyPrimary):
    """A leaderless coordinator with R = W = 2. It counts itself, so each phase needs only one response."""

    def on_start(self, ctx: Context) -> None:
        super().on_start(ctx)
        self.serial = 0
        self.open: dict[int, tuple[str, Plain]] = {}  # In-flight (request, call) pairs by serial number.

    def on_request(self, ctx: Context, request: str, call: Plain) -> None:
        self.serial += 1
        self.open[self.serial] = request, call
        ctx.broadcast(("get", self.serial))

    def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
        match message:
            case ("get", serial):
                ctx.send(sender, ("list", serial, self.stamp, list(self.items)))
            case ("put", serial, stamp, items):
                self._keep_newest(tuple(stamp), items)
                ctx.send(sender, ("stored", serial))
            case ("list", serial, stamp, items) if serial in self.open:
                request, call = self.open.pop(serial)
                self._keep_newest(tuple(stamp), items)
                if call[0] == READ:
                    ctx.reply(request, list(self.items))
                    return
                self._append(ctx, call[1])
                self.serial += 1  # The write phase gets its own number, so a late "list" response is ignored.
                self.open[self.serial] = request, ("stored",)
                ctx.broadcast(("put", self.serial, self.stamp, list(self.items)))
            case ("stored", serial) if serial in self.open:
                request, _call = self.open.pop(serial)
                ctx.reply(request, None)


WAYS: dict[str, dict[str, Callable[[], Node]]] = {
    ONE: {**dict.fromkeys(SERVERS, lambda: ListServer(copies=1)), CONTROLLER: Controller},
    MAJORITY_ONE: {**dict.fromkeys(SERVERS, lambda: ListServer(copies=MAJORITY)), CONTROLLER: Controller},
    SEVERAL: dict.fromkeys(SERVERS, _SyncingPrimary),
    QUORUM: dict.fromkeys(SERVERS, QuorumServer),
}


@dataclass(frozen=True)
class Compared:
    way: str  # The design, as a key of `WAYS`.
    stale: float  # The fraction of reads that missed a write that was already acknowledged, not counting lost writes.
    added: int  # Acknowledged writes.
    missing: int  # Acknowledged writes that were lost.
    pause_s: float  # The longest gap between acknowledgments.
    answer_ms: float  # Median write latency.


def compare(way: str, seeds: int = 5, outage: bool = True) -> Compared:
    """Run the design `way` once per seed and aggregate the results. `outage` turns on the partition."""
    runs = [_measure(way, _run(way, seed, outage)) for seed in range(1, seeds + 1)]
    return Compared(
        way,
        stale=sum(run.stale for run in runs) / seeds,
        added=sum(run.added for run in runs),
        missing=sum(run.missing for run in runs),
        pause_s=max(run.pause_s for run in runs),
        answer_ms=median(run.answer_ms for run in runs),
    )


def compare_all(seeds: int = 5) -> list[Compared]:
    return [compare(way, seeds) for way in WAYS]


class Write(NamedTuple):
    """An acknowledged write, and whether it's missing from the list at the end of the run."""

    at_s: float
    lost: bool


def _run(design: str, seed: int, outage: bool) -> Trace:
    clients = []
    for index in range(len(SERVERS)):
        appends = [(ADD, f"{index}/{item}") for item in range(45)]
        local_first = [*SERVERS[index:], *SERVERS[:index]]
        clients.append(Client(f"writer {index}", appends, local_first, start_s=0.1 * index, pause_s=0.4, timeout_s=0.5))
    for name in SERVERS:
        clients.append(Client(f"reader {name}", [(READ,)] * 100, name, start_s=0.05, pause_s=0.15, timeout_s=0.5))
    # One final read shows which writes survived.
    clients.append(Client("last", [(READ,)], SERVERS[-1], start_s=UNTIL_S - 1))
    isolated = SERVERS[0]
    majority_side = [name for name in WAYS[design] if name != isolated]
    faults = partition([[isolated], majority_side], CUT_S, HEALED_S) if outage else []
    scenario = Scenario(UNTIL_S, seed=seed, network=Network(Uniform(0.02, 0.08)), clients=clients, faults=faults)
    return World(WAYS[design], scenario).run().trace()


class _Operation(NamedTuple):
    start_s: float
    end_s: float
    value: Plain  # The item written, or the list read.


def _history(trace: Trace) -> tuple[list[_Operation], list[_Operation]]:
    """Return the successful writes and reads, in order of completion."""
    started: dict[str, tuple[float, Plain]] = {}  # The time and call of each request's first attempt.
    writes, reads = [], []
    for event in trace.of("request", "reply"):
        request, payload = event.detail
        if event.kind == "request":
            started.setdefault(request, (event.at_s, payload))
            continue
        start_s, (operation, *arguments) = started[request]
        if operation == ADD:
            writes.append(_Operation(start_s, event.at_s, *arguments))
        else:
            reads.append(_Operation(start_s, event.at_s, payload))
    return writes, reads


def _measure(design: str, trace: Trace) -> Compared:
    writes, reads = _history(trace)
    final_items = set(reads[-1].value)
    survivors = [write for write in writes if write.value in final_items]

    def is_stale(read: _Operation) -> bool:
        return any(write.end_s <= read.start_s and write.value not in read.value for write in survivors)

    acknowledged_s = [0.0, *(write.end_s for write in writes)]
    return Compared(
        design,
        stale=sum(map(is_stale, reads)) / len(reads),
        added=len(writes),
        missing=len(writes) - len(survivors),
        pause_s=max(later - earlier for earlier, later in pairwise(acknowledged_s)),
        answer_ms=1000 * median(write.end_s - write.start_s for write in writes),
    )
