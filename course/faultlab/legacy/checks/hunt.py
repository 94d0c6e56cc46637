"""The released names of `hunt`, which the checks no longer use."""

from __future__ import annotations

import random
from collections.abc import Sequence
from typing import Any


def _tasks(rng: random.Random, name: str) -> Sequence[Any]:
    # The contract leaves open whether two tasks of one name are two, so the names differ.
    return [f"task {rng.getrandbits(32):08x}"] if name == "submit" else [rng.choice("AB")]


def _replica(rng: random.Random, name: str) -> Sequence[Any]:
    if name == "write":
        return [rng.choice("xyz"), rng.choice([0, False, 1, "", "a"])]
    return [rng.choice([0, 1, 3600]) if name == "wait" else rng.randint(1, 6)]


def _lag(rng: random.Random, name: str) -> Sequence[Any]:
    return [rng.choice([0.5, 2, 3600])] if name == "wait" else []


def _text(rng: random.Random, name: str) -> Sequence[Any]:
    return [rng.randint(1, 3)]


def _client(rng: random.Random, name: str) -> Sequence[Any]:
    if name == "write":
        return [rng.choice("xy"), rng.randint(0, 99)]
    return [rng.randint(0, 3)] if name == "down after" else []


VALUES = {"tasks": _tasks, "replica": _replica, "lag": _lag, "text": _text, "client": _client}
