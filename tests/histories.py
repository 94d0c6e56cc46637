"""Generated histories that look like real runs, for the checker's tests and its benchmark."""

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from faultlab.sim.history import ANY, NOT_ALLOWED, Operation


class KeyValue:
    """The strings of Porcupine's key-value tests: ("get", key), ("put", key, text), and ("append", key, text)."""

    def initial(self) -> str:
        return ""

    def key(self, call: tuple[Any, ...]) -> Any:
        return call[1]

    def step(self, state: str, call: tuple[Any, ...], result: Any) -> Any:
        if call[0] == "get":
            return state if result is ANY or result == state else NOT_ALLOWED
        return call[2] if call[0] == "put" else state + call[2]

    def is_query(self, call: tuple[Any, ...], result: Any) -> bool:
        return call[0] == "get"


def intervals(
    rng: random.Random, operations: int, clients: int, pending: int, ticks: bool, slow: float = 0.0
) -> Iterator[tuple[float, str, float, float | None]]:
    """For each operation, when it takes effect, its client, and when it's called and returns.

    A fraction `slow` of the operations takes 25 times as long.
    """
    free_s, lives = [0.0] * clients, [0] * clients
    lost = set(rng.sample(range(operations), pending))
    for n in range(operations):
        client = min(range(clients), key=free_s.__getitem__)
        called_s = free_s[client] + (rng.randint(0, 1) if ticks else rng.uniform(0, 0.5))
        latency_s = rng.randint(0, 6) if ticks else 0.5 + rng.expovariate(0.4)
        free_s[client] = called_s + latency_s * (25 if slow and rng.random() < slow else 1)
        name, effect_s = f"c{client}-{lives[client]}", rng.uniform(called_s, free_s[client])
        if n in lost:
            lives[client] += 1
            yield effect_s + rng.choice([0, rng.expovariate(0.02)]), name, called_s, None
        else:
            yield effect_s, name, called_s, free_s[client]


def register_run(
    rng: random.Random,
    operations: int,
    clients: int = 5,
    keys: int = 3,
    pending: int = 0,
    values: int | None = None,
    ticks: bool = False,
) -> list[Operation]:
    """A linearizable history of reads, writes, and cas, in the order of effect. Half the pending ones take effect.

    Written values are unique unless `values` limits their number. With `ticks`, many timestamps are equal.
    """
    stored: dict[str, list[Any]] = {f"k{n}": [None] for n in range(keys)}
    history = []
    timed = sorted(intervals(rng, operations, clients, pending, ticks), key=lambda interval: interval[0])
    for n, (_, client, called_s, returned_s) in enumerate(timed):
        key, value = f"k{rng.randrange(keys)}", rng.randrange(values) if values else n
        current, expected = stored[key][-1], rng.choice(stored[key][-3:])
        choices: list[tuple[tuple[Any, ...], Any, bool]] = [
            (("read", key), current, False),
            (("write", key, value), None, True),
            (("cas", key, expected, value), expected == current, expected == current),
        ]
        call, result, stores = rng.choices(choices, (2, 2, 1))[0]
        if stores and (returned_s is not None or rng.random() < 0.5):
            stored[key].append(value)
        history.append(Operation(client, call, None if returned_s is None else result, called_s, returned_s))
    return history


def with_lost_write(history: list[Operation], at: float = 0.9) -> tuple[list[Operation], int]:
    """Make a read miss an acknowledged write, and return the read's index too. Needs unique values to be certain."""
    writes: dict[str, list[Operation]] = {}
    for index, operation in enumerate(history):
        name, key = operation.call[:2]
        if name == "write" and not operation.pending:
            writes.setdefault(key, []).append(operation)
        elif name == "read" and not operation.pending and index >= at * len(history):
            lost = _latest_before(writes.get(key, []), operation)
            if lost and (older := _latest_before(writes[key], lost)):
                return [*history[:index], replace(operation, result=older.call[2]), *history[index + 1 :]], index
    raise ValueError("the history has no read that follows two writes")


def _latest_before(writes: list[Operation], later: Operation) -> Operation | None:
    return next((w for w in reversed(writes) if w.returned_s is not None and w.returned_s < later.called_s), None)


def key_value_run(rng: random.Random, operations: int, clients: int, keys: int = 10) -> list[Operation]:
    """A linearizable history for `KeyValue`, with the mix of operations and latencies in Porcupine's data."""
    spec, stored, history = KeyValue(), dict.fromkeys(range(keys), ""), []
    timed = sorted(intervals(rng, operations, clients, 0, False, slow=0.2), key=lambda interval: interval[0])
    for n, (_, client, called_s, returned_s) in enumerate(timed):
        key = rng.randrange(keys)
        call = rng.choices([("get", key), ("append", key, f"x {n} y"), ("put", key, f"x {n} y")], (9, 10, 1))[0]
        history.append(Operation(client, call, stored[key] if call[0] == "get" else None, called_s, returned_s))
        stored[key] = spec.step(stored[key], call, ANY)
    return history
