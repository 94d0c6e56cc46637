"""The peer of `linearizable`: Wing and Gong's search with Lowe's cache, run separately for each key.

This is the algorithm of A. Horn and D. Kroening, "Faster linearizability checking via P-compositionality", which
Porcupine also uses. It only decides: it doesn't validate the history or explain its verdict.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Generator

from faultlab.sim.history import ANY, NOT_ALLOWED, Operation, Spec

TURN_STEPS, TURNS_MAX = 1_000, 5_000


class Event:
    """A call, which links to its `response`, or a response. The events form a doubly linked list in time order."""

    __slots__ = ("bit", "call", "next", "previous", "response", "result")

    def __init__(self) -> None:
        self.next = self.response = None

    def unlink(self) -> None:
        self.previous.next, self.next.previous = self.next, self.previous

    def relink(self) -> None:
        self.previous.next = self.next.previous = self


def linked_events(history: list[Operation]) -> Event:
    """The head of the list. A pending operation returns after everything else, so it may as well never take effect."""
    timed = []
    for index, operation in enumerate(history):
        call = Event()
        call.bit, call.call, call.response = 1 << index, operation.call, Event()
        call.result = ANY if operation.pending else operation.result
        timed.append((operation.called_s, 0, index, call))
        timed.append((math.inf if operation.pending else operation.returned_s, 1, index, call.response))
    head = last = Event()
    for event in [*(entry[-1] for entry in sorted(timed)), Event()]:
        last.next, event.previous = event, last
        last = event
    return head


def search(history: list[Operation], spec: Spec) -> Generator[None, None, bool]:
    """Whether one key's history is linearizable. Yields every TURN_STEPS steps."""
    head, step = linked_events(history), spec.step
    event, state, linearized = head.next, spec.initial(), 0
    stack, seen = [], set()
    while True:
        for _ in range(TURN_STEPS):
            if len(stack) == len(history):
                return True
            if event.response is not None:
                after = step(state, event.call, event.result)
                if after is NOT_ALLOWED or (configuration := (linearized | event.bit, after)) in seen:
                    event = event.next
                    continue
                seen.add(configuration)
                stack.append((event, state))
                linearized, state = configuration
                event.unlink()
                event.response.unlink()
                event = head.next
            elif stack:
                event, state = stack.pop()
                linearized ^= event.bit
                event.response.relink()
                event.relink()
                event = event.next
            else:
                return False
        yield


def check(history: list[Operation], spec: Spec) -> str:
    """The keys take turns, as Porcupine's threads do, so that a hard key can't delay a violation in another."""
    by_key = defaultdict(list)
    for operation in history:
        if not operation.failed:
            by_key[spec.key(operation.call)].append(operation)
    searches = [search(operations, spec) for operations in by_key.values()]
    for _ in range(TURNS_MAX):
        if not searches:
            return "ok"
        current = searches.pop(0)
        try:
            next(current)
            searches.append(current)
        except StopIteration as end:
            if not end.value:
                return "violated"
    return "unknown"
