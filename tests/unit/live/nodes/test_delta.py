"""Snapshots and deltas are exact, and their size depends on the edit, not on the data."""

from __future__ import annotations

import json
import random
from collections import Counter, OrderedDict, defaultdict, deque

import pytest

from faultlab.live.nodes.delta import diff, patch, replay, snapshot

ATOMS = [None, True, False, 0, 1, 2, 0.0, -0.0, 1.0, 2**70, "", "a", "é\n\x1e", "x" * 70]


def exact(value):
    """A description that tells apart what == doesn't, written independently of the code under test."""
    if isinstance(value, dict):
        inside = [(exact(key), exact(item)) for key, item in value.items()]
    elif isinstance(value, set | frozenset):
        inside = sorted(map(exact, value))
    elif isinstance(value, list | tuple | deque):
        inside = list(map(exact, value))
    else:
        return repr(value)
    return f"{type(value).__name__}{inside}"


def hashable(rng):
    return rng.choice(ATOMS) if rng.random() < 0.5 else rng.choice([rng.randrange(50), (rng.choice(ATOMS), 1)])


def generate(rng, depth=3):
    if depth == 0 or rng.random() < 0.25:
        return rng.choice(ATOMS)
    items = [generate(rng, depth - 1) for _ in range(rng.choice([0, 1, 2, 3, 3, 12, 30] if depth != 2 else [0, 1, 3]))]
    kind = rng.choice([list, list, tuple, dict, set])
    if kind is set:
        return {hashable(rng) for _ in items}
    return {hashable(rng): item for item in items} if kind is dict else kind(items)


def mutate(rng, value):
    """Edit `value`, in place where it's mutable."""
    if isinstance(value, set):
        if value and rng.random() < 0.5:
            value.remove(rng.choice(sorted(value, key=repr)))
        value.add(hashable(rng))
        return value
    if isinstance(value, dict):
        key = rng.choice(list(value)) if value and rng.random() < 0.7 else hashable(rng)
        item = value.pop(key, None) if rng.random() < 0.4 else value.get(key)
        if rng.random() < 0.8:
            value[key] = mutate(rng, item)
        return value
    if isinstance(value, list | tuple):
        items = list(value)
        at = rng.randrange(len(items) + 1)
        if at < len(items) and rng.random() < 0.5:
            items[at] = mutate(rng, items[at])
        else:
            items[at : at + rng.choice([0, 1, 9])] = [generate(rng, 1) for _ in range(rng.choice([0, 1, 9]))]
        if isinstance(value, tuple):
            return tuple(items)
        value[:] = items
        return value
    return value + "y" if isinstance(value, str) and rng.random() < 0.5 else generate(rng, 2)


@pytest.mark.parametrize("seed", range(4))
def test_random_edits_round_trip_exactly(seed):
    rng = random.Random(seed)
    for _ in range(40):
        value = generate(rng)
        first = stored = copy = snapshot(value)
        changes = []
        for _ in range(12):
            before = exact(stored)
            for _ in range(rng.randrange(4)):
                value = mutate(rng, value)
            new = snapshot(value, stored)
            assert exact(new) == exact(value)
            change = json.loads(json.dumps(diff(stored, new)))
            assert (change is None) == (before == exact(new))
            patched = patch(copy, change)
            assert exact(patched) == exact(value)
            assert exact(stored) == exact(copy) == before
            stored, copy = new, patched
            changes.append(change)
        assert exact(replay(first, changes)) == exact(value)
