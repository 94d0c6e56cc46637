"""What a reader sees of replicas that lag: "I saved my profile, the page reloaded, and my old name was back".

`replay` runs the servers of `models/replication.py` with one writer, and `browse` sends somebody's reads to them. Reads
change nothing, so each way to choose a server can be tried on the same run.

1. A session asks for a server each time it reads. It is told which replicas answer and how far each of them is.
2. *Read your own writes*: what a session has written it also reads. The answer comes from a server whose position is at
   least that of the session's last write.
3. *Monotonic reads*: a session never goes back in time. The answer comes from a position at least as great as the last
   one that it has read from.
4. Positions are compared, not times and not lengths: after a change of the primary a shorter log may be the newer one.

`Session` keeps 2 and 3 with one number. `AnyReplica` keeps neither; `SameReplica` keeps 3 as long as its replica lives.

Left out: several keys, and what two sessions owe each other (chapter 3.6).

Source: D. Terry and others, "Session Guarantees for Weakly Consistent Replicated Data", 1994.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Protocol

from faultlab.models.replication import FIRST, SERVERS, Position, Server
from faultlab.sim.faults import Fault
from faultlab.sim.latency import Constant
from faultlab.sim.scenario import Client, Link, Network, Scenario
from faultlab.sim.trace import Trace
from faultlab.sim.world import World

NOTHING: Position = (0, 0)
OWN_WRITE, BACK_IN_TIME = "own write", "back in time"


class Reader(Protocol):
    """Decides where a session reads."""

    def wrote(self, position: Position) -> None:
        """The primary has acknowledged a write of this session, which stands at `position`."""

    def read(self, position: Position) -> None:
        """An answer came from a server that was at `position`."""

    def choose(self, replicas: Mapping[str, Position]) -> str:
        """The server for the next read: one of `replicas`, or "primary". These replicas answer, and are so far."""


class Session:
    """Reads its own writes, never goes back, and spares the primary as often as it can."""

    def __init__(self) -> None:
        self.seen = NOTHING

    def wrote(self, position: Position) -> None:
        self.seen = max(self.seen, position)

    read = wrote

    def choose(self, replicas: Mapping[str, Position]) -> str:
        return next((name for name, position in replicas.items() if position >= self.seen), "primary")


class AnyReplica:
    """The next replica in turn, however far it is."""

    def __init__(self) -> None:
        self.turn = 0

    def wrote(self, position: Position) -> None:
        """Nothing is remembered."""

    read = wrote

    def choose(self, replicas: Mapping[str, Position]) -> str:
        self.turn += 1
        return sorted(replicas)[self.turn % len(replicas)] if replicas else "primary"


class SameReplica(AnyReplica):
    """Always the last replica of the list: a "sticky" session."""

    def choose(self, replicas: Mapping[str, Position]) -> str:
        return max(replicas, default="primary")


class PrimaryOnly(AnyReplica):
    """The replicas are there for emergencies."""

    def choose(self, replicas: Mapping[str, Position]) -> str:
        return "primary"


# The run


@dataclass(frozen=True)
class Write:
    """`index` is its place in the log; `done_s` when its writer heard so, None if never."""

    index: int
    asked_s: float
    done_s: float | None


@dataclass(frozen=True)
class Replay:
    """A run of the servers. `lengths` has for each server when its log became how long."""

    writes: tuple[Write, ...]
    lengths: Mapping[str, Sequence[tuple[float, int]]]
    trace: Trace

    def length(self, server: str, at_s: float) -> int:
        """How many changes this server had at that moment."""
        return max((length for since_s, length in self.lengths[server] if since_s <= at_s), default=0)

    def lag(self, server: str, at_s: float) -> int:
        """How many changes it lacked."""
        return self.length(FIRST, at_s) - self.length(server, at_s)

    def lag_s(self, server: str, at_s: float) -> float:
        """For how long the oldest change that it lacked had been waiting: 0 where nothing is missing, however long ago
        the last change was."""
        missing = self.length(server, at_s) + 1
        since_s = next((since_s for since_s, length in self.lengths[FIRST] if length >= missing), at_s)
        return max(0.0, at_s - since_s)

    def age_s(self, server: str, at_s: float) -> float:
        """How long ago the last change that it has was made. It is often taken for the lag, and is none: after an idle
        hour it says an hour, although nothing is missing."""
        last = self.length(server, at_s)
        return at_s - next(since_s for since_s, length in self.lengths[FIRST] if length >= last)


def replay(
    writes_s: Iterable[float],
    *,
    copies: int = 1,
    patience_s: float | None = None,
    lag_s: Mapping[str, float] | None = None,
    faults: Iterable[Fault] = (),
    until_s: float = 10.0,
) -> Replay:
    """Changes that are written at these moments, and how they spread. `lag_s` is how long a message to a replica
    takes; `copies` and `patience_s` are those of `Server`."""
    ways = {"B": 0.05, "C": 0.05, **(lag_s or {})}
    links = {(FIRST, name): Link(Constant(way_s), fifo=True) for name, way_s in ways.items()}
    moments = sorted(writes_s)
    clients = [
        Client(f"w{i}", [("write", f"change {i}")], FIRST, at_s, timeout_s=until_s) for i, at_s in enumerate(moments, 1)
    ]
    scenario = Scenario(until_s, network=Network(Constant(0.01), links=links), faults=list(faults), clients=clients)
    trace = World(dict.fromkeys(SERVERS, lambda: Server(copies, patience_s)), scenario).run().trace()
    return Replay(_writes(trace), {name: _lengths(trace, name) for name in SERVERS}, trace)


def _writes(trace: Trace) -> tuple[Write, ...]:
    asked = {event.detail[0]: event.at_s for event in trace.of("request")}
    done = {event.detail[0]: event.at_s for event in reversed(trace.of("reply"))}
    return tuple(Write(index, at_s, done.get(request)) for index, (request, at_s) in enumerate(asked.items(), 1))


def _lengths(trace: Trace, server: str) -> list[tuple[float, int]]:
    found = [(0.0, 0)]
    for index, fields in trace.changes.items():
        at_s, _kind, node = trace.rows[index][:3]
        if node == server and "log" in fields and len(fields["log"]) != found[-1][1]:
            found.append((at_s, len(fields["log"])))
    return found


@dataclass(frozen=True)
class Read:
    """One read of a session: who answered, with how many changes, and which promise that breaks ("" for none)."""

    at_s: float
    server: str
    length: int
    broken: str = ""

    def __bool__(self) -> bool:
        return not self.broken


def browse(reader: Reader, run: Replay, own: Iterable[int], reads_s: Iterable[float]) -> list[Read]:
    """Somebody made the changes with the indexes `own`, and reads at these moments; `reader` says where."""
    saved = {write.index: write for write in run.writes if write.index in set(own) and write.done_s is not None}
    told = [(write.done_s or 0.0, 0, write.index) for write in saved.values()]
    found: list[Read] = []
    mine = seen = 0
    for at_s, is_read, index in sorted([*told, *((at_s, 1, 0) for at_s in reads_s)]):
        if not is_read:
            mine = max(mine, index)
            reader.wrote((1, index))
            continue
        chosen = reader.choose({name: (1, run.length(name, at_s)) for name in SERVERS if name != FIRST})
        length = run.length(FIRST if chosen == "primary" else chosen, at_s)
        broken = OWN_WRITE if length < mine else BACK_IN_TIME if length < seen else ""
        found.append(Read(at_s, chosen, length, broken))
        seen = max(seen, length)
        reader.read((1, length))
    return found
