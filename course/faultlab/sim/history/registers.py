"""Resolves which write each read returned (the reads-from relation), for the causal and session checkers.

These models ignore real time, and use only each client's program order and the reads-from relation. That relation is
known only if no value is written twice to the same register. Otherwise, checking causal consistency is NP-complete
(Bouajjani et al. 2017), so the verdict is `unknown`. Record histories with distinct values, as Jepsen does.

A pending operation counts only if it's a write that some read returned. Any other may never have taken effect, and
dropping it can't introduce a violation.

Operations are numbered in call order. A set of operations is a bit mask in which bit n stands for operation n, and a
graph is a list `preds` with the mask of each operation's direct predecessors.
"""

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice, pairwise
from typing import Any

from faultlab.sim.history.operations import History, Operation, by_client, checked, named
from faultlab.sim.history.values import comparable
from faultlab.sim.history.verdict import NOT_A_REGISTER, REPEATED_VALUE, UNKNOWN, VIOLATED, Verdict
from faultlab.sim.messages import msg

THIN_AIR_READ = "ThinAirRead"
CIRCLE_STARTS_MAX = 200  # how many starting points `circle` tries for a cycle


@dataclass(frozen=True)
class Registers:
    """A history of reads and writes, indexed by operation number.

    `index[n]` is operation n's position in `operations`, and `key[n]` is its register. `source[n]` is the write that
    read n returned, or None for the initial value. `sessions` has each client's operations in program order, and
    `writes[key]` is the mask of the writes to a register."""

    operations: tuple[Operation, ...]
    index: tuple[int, ...]
    key: tuple[Hashable, ...]
    source: dict[int, int | None]
    sessions: dict[str, tuple[int, ...]]
    writes: dict[Hashable, int]

    def __len__(self) -> int:
        return len(self.index)

    def is_read(self, n: int) -> bool:
        return n in self.source

    def name(self, n: int) -> str:
        return named(self.operations, self.index[n])

    def indices(self, numbers: Sequence[int]) -> tuple[int, ...]:
        """Convert operation numbers to positions in the history, dropping duplicates."""
        return tuple(dict.fromkeys(self.index[n] for n in numbers))

    def before(self) -> list[int]:
        """Return program order as a graph: for each operation, a mask of the previous one in its session."""
        masks = [0] * len(self)
        for session in self.sessions.values():
            for earlier, later in pairwise(session):
                masks[later] = 1 << earlier
        return masks


def bits(mask: int) -> Iterator[int]:
    """Yield the positions of the set bits, lowest first."""
    while mask:
        lowest = mask & -mask
        yield lowest.bit_length() - 1
        mask ^= lowest


def resolved(history: History, initial: Any, model: str) -> Registers | Verdict:
    """Match each read to its write, or return a verdict for `model` if that isn't possible.

    The verdict is unknown if an operation is neither a read nor a write, or if a write repeats an earlier value or the
    initial value of its register. It's violated if a read returned a value that was never written (ThinAirRead)."""
    operations, initial = checked(history), comparable(initial)
    not_failed = [i for i, operation in enumerate(operations) if not operation.failed]
    writers: dict[tuple[Hashable, Any], int] = {}
    for index in not_failed:
        match operations[index].call:
            case ("write", key, value):
                first_write = writers.setdefault((key, value), index)
                if first_write != index or value == initial:
                    return _repeated_value_verdict(operations, model, first_write, index)
            case ("read", _):
                pass
            case _:
                because = msg(
                    "this checker supports only reads and writes, and operation {operation} is neither",
                    operation=named(operations, index),
                )
                return Verdict(model, UNKNOWN, because, (index,), tried=len(operations), pattern=NOT_A_REGISTER)
    sources: dict[int, int | None] = {}
    for index in not_failed:
        operation = operations[index]
        if operation.call[0] == "read" and not operation.pending:
            sources[index] = writers.get((operation.call[1], operation.result))
            if sources[index] is None and operation.result != initial:
                return _thin_air_verdict(operations, model, index)
    return _number_operations(operations, sources)


def _number_operations(operations: tuple[Operation, ...], sources: dict[int, int | None]) -> Registers:
    """Number the operations that count. `sources` maps each completed read to its write, by position in the history."""
    observed_writes = set(sources.values())
    kept = [i for i, operation in enumerate(operations) if not operation.failed and not operation.pending]
    kept += [i for i, operation in enumerate(operations) if operation.pending and i in observed_writes]
    kept.sort(key=lambda i: (operations[i].called_s, i))
    number: dict[int | None, int] = {index: n for n, index in enumerate(kept)}
    keys = tuple(operations[index].call[1] for index in kept)
    writes = dict.fromkeys(keys, 0)
    for n, index in enumerate(kept):
        if index not in sources:
            writes[keys[n]] |= 1 << n
    clients = by_client(operations)
    return Registers(
        operations=operations,
        index=tuple(kept),
        key=keys,
        source={number[read]: number.get(write) for read, write in sources.items()},
        sessions={client: tuple(number[i] for i in indices if i in number) for client, indices in clients.items()},
        writes=writes,
    )


def _repeated_value_verdict(operations: Sequence[Operation], model: str, first: int, second: int) -> Verdict:
    if first == second:  # a single write of the initial value
        because = msg(
            "write {write} stores the same value that the register started with, so the checker can't tell whether "
            "a read saw that write",
            write=named(operations, first),
        )
        return Verdict(model, UNKNOWN, because, (first,), tried=len(operations), pattern=REPEATED_VALUE)
    because = msg(
        "writes {first} and {second} store the same value, so the checker can't tell which one a read saw",
        first=named(operations, first),
        second=named(operations, second),
    )
    return Verdict(model, UNKNOWN, because, (first, second), tried=len(operations), pattern=REPEATED_VALUE)


def _thin_air_verdict(operations: Sequence[Operation], model: str, read: int) -> Verdict:
    write_call = ("write", operations[read].call[1], operations[read].result)
    rejected = [i for i, operation in enumerate(operations) if operation.failed and operation.call == write_call]
    label = named(operations, read)
    if rejected:
        source = named(operations, rejected[0])
        because = msg("read {read} returned the value from write {write}, which was rejected", read=label, write=source)
    else:
        because = msg("read {read} returned a value that was never written", read=label)
    return Verdict(model, VIOLATED, because, (read, *rejected[:1]), tried=len(operations), pattern=THIN_AIR_READ)


def peel(preds: Sequence[int], order: Sequence[int] | None = None) -> tuple[list[int], int]:
    """Sort a graph topologically, trying the operations in `order` (by default, numeric order).

    Returns the sorted operations, and a mask of those that are stuck because they're on a cycle or come after one."""
    remaining = list(order or range(len(preds)))
    placed, placed_mask = [], 0
    while remaining:
        blocked = []
        for n in remaining:
            if preds[n] & ~placed_mask:
                blocked.append(n)
            else:
                placed_mask |= 1 << n
                placed.append(n)
        if len(blocked) == len(remaining):
            return placed, sum(1 << n for n in blocked)
        remaining = blocked
    return placed, 0


def closed(preds: Sequence[int], placed: Sequence[int]) -> list[int]:
    """Return the transitive closure of a graph. `placed` is a topological order from `peel`."""
    ancestors = [0] * len(preds)
    for n in placed:
        while missing := preds[n] & ~ancestors[n]:
            latest = missing.bit_length() - 1  # it brings most of the others along
            ancestors[n] |= ancestors[latest] | 1 << latest
    return ancestors


class Witnesses:
    """The reads that force one write to come before another. Masks keep this from growing with the number of pairs."""

    def __init__(self) -> None:
        self._by_newer: dict[int, list[tuple[int, int]]] = {}

    def add(self, older: int, newer: int, read: int) -> None:
        """Note that `read` puts the writes in the mask `older` before the write `newer`."""
        self._by_newer.setdefault(newer, []).append((older, read))

    def get(self, older: int, newer: int) -> int | None:
        return next((read for mask, read in self._by_newer.get(newer, ()) if mask >> older & 1), None)


def circle(preds: Sequence[int], stuck: int) -> list[int]:
    """Return a short cycle among the `stuck` operations from `peel`, with each one a predecessor of the next.

    It's the shortest cycle through any of the first `CIRCLE_STARTS_MAX` of them, or any cycle if none is on one."""
    cycles = (_shortest_cycle_through(preds, stuck, start) for start in islice(bits(stuck), CIRCLE_STARTS_MAX))
    cycle: list[int] = min(filter(None, cycles), key=len, default=[])
    if not cycle:  # every stuck operation has a stuck predecessor, so walking backward must reach a cycle
        walk = [next(bits(stuck))]
        while walk[-1] not in walk[:-1]:
            walk.append(next(bits(preds[walk[-1]] & stuck)))
        cycle = walk[walk.index(walk[-1]) : -1][::-1]
    return cycle


def _shortest_cycle_through(preds: Sequence[int], stuck: int, start: int) -> list[int]:
    """Search breadth-first along predecessors for a path back to `start`. Returns [] if there's none."""
    successor: dict[int, int] = {}
    queue = [start]
    reached = 0
    for n in queue:  # grows as the search proceeds
        for predecessor in bits(preds[n] & stuck & ~reached):
            successor[predecessor] = n
            reached |= 1 << predecessor
            queue.append(predecessor)
        if start in successor:
            cycle = [start]
            while successor[cycle[-1]] != start:
                cycle.append(successor[cycle[-1]])
            return cycle
    return []
