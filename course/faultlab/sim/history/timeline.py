"""The operations on one object, arranged for a search that moves from one response to the next."""

from __future__ import annotations

from collections.abc import Generator, Sequence
from typing import Any

from faultlab.sim.history.operations import Operation, moments
from faultlab.sim.history.verdict import UNKNOWN


class Timeline:
    """Numbers the `completed` operations in the order of their responses, then the pending ones in call order.

    A search is at position n when it has placed all the operations before number n. For each number, `indices` has the
    operation's index in the history, and `arrivals` has the operations called since the previous response (a call comes
    before a response at the same instant). `waits_for` maps an operation to its client's previous one, but only where
    their timestamps touch, because the positions imply every other constraint.

    Sets of operations are bit masks. A completed operation holds one of `width` bits while it's in flight and then
    passes it on, so masks don't grow with the history. Pending operations have separate masks, with one bit each."""

    __slots__ = ("arrivals", "bits", "completed", "indices", "operations", "waits_for", "width")

    def __init__(self, history: Sequence[Operation], indices: Sequence[int], ties_as_listed: bool = False) -> None:
        """`indices` must be sorted by `moments`. Ties are broken by content, or by list order if `ties_as_listed`."""
        by_call = indices if ties_as_listed else _ties_by_content(history, indices)
        responses = [(at_s, rank) for rank, i in enumerate(by_call) if (at_s := history[i].returned_s) is not None]
        responses.sort()
        pending = [i for i in by_call if history[i].returned_s is None]
        self.completed = len(responses)
        self.indices = [by_call[rank] for _, rank in responses] + pending
        self.operations = [history[i] for i in self.indices]
        number = {index: n for n, index in enumerate(self.indices)}

        self.waits_for: dict[int, int] = {}
        latest_by_client: dict[str, int] = {}
        for index in indices:
            operation = history[index]
            previous = latest_by_client.get(operation.client)
            if previous is not None and history[previous].returned_s == operation.called_s:
                self.waits_for[number[index]] = number[previous]
            latest_by_client[operation.client] = index

        self.arrivals: list[list[int]] = []
        self.bits = bits = [0] * len(responses) + [1 << n for n in range(len(pending))]
        in_use = ever_used = 0  # masks of bits
        next_call = 0  # a position in `by_call`
        for position, (returned_s, _) in enumerate(responses):
            arrived = []
            while next_call < len(by_call) and history[by_call[next_call]].called_s <= returned_s:
                n = number[by_call[next_call]]
                arrived.append(n)
                next_call += 1
                if n < self.completed:
                    bits[n] = ~in_use & (in_use + 1)  # the lowest free bit
                    in_use |= bits[n]
            self.arrivals.append(arrived)
            ever_used |= in_use
            in_use ^= bits[position]  # this response frees its operation's bit
        self.width = ever_used.bit_length()


def _ties_by_content(history: Sequence[Operation], indices: Sequence[int]) -> Sequence[int]:
    """Break ties by content, so that a search's step count doesn't depend on list order or on the key (`call[1]`)."""
    if len({history[i].called_s for i in indices}) == len(indices):
        return indices

    def sort_key(index: int) -> tuple[float, float, str, str]:
        operation = history[index]
        call = operation.call
        without_key = (call[:1], call[2:]) if isinstance(call, tuple) else (call,)
        return *moments(operation), repr((*without_key, operation.result)), operation.client

    return sorted(indices, key=sort_key)


class Search:
    """A search for a linearization that can pause when it runs out of steps.

    `reached` is the furthest position so far. If the status is "violated", no order gets past that response."""

    def __init__(self, timeline: Timeline) -> None:
        self.timeline = timeline
        self.status = UNKNOWN
        self.steps = 0
        self.reached = 0
        self._steps_max = 0
        self._generator = self._run()

    def advance(self, steps: int) -> int:
        """Continue for at most `steps` steps, and return how many it took."""
        steps_before = self.steps
        self._steps_max = steps_before + steps
        next(self._generator, None)
        return self.steps - steps_before

    def close(self) -> None:
        """Free the visited states now. A paused search refers to itself, so it would wait for the garbage collector."""
        self._generator.close()

    def order(self) -> tuple[int, ...]:
        """Return the order that gets to `reached`, as indices into the history."""
        raise NotImplementedError

    def _run(self) -> Generator[None]:
        """Search until `status` is set, yielding before any step that would exceed `_steps_max`."""
        raise NotImplementedError


def unwound(path: Any) -> list[Any]:
    """Flatten a linked list of (earlier items, item) pairs. Searches use these so that orders can share a prefix."""
    items = []
    while path:
        path, item = path
        items.append(item)
    return items[::-1]
