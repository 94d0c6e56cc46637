"""Snapshots and deltas are exact, and their size depends on the edit, not on the data."""

from __future__ import annotations

import enum
import json
import random
import threading
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import pytest

from faultlab.live.nodes.delta import diff, patch, replay, snapshot
from faultlab.sim.codec import Classes, pack
from faultlab.sim.plain import plain
from tests.sampling import examples


class Role(enum.IntEnum):
    FOLLOWER = 0
    LEADER = 1


class Pair(NamedTuple):
    term: Any
    command: Any


@dataclass(frozen=True)
class Frozen:
    term: Any
    command: Any


@dataclass
class Entry:
    term: Any
    command: Any = field(compare=False)


class Slotted:
    __slots__ = ("command", "term", "unused")

    def __init__(self, term, command):
        self.term, self.command = term, command


class Log(list):
    pass


CLASSES = Classes(Role, Pair, Frozen, Entry, Slotted, Log)
RECORDS = [Pair, Frozen, Entry, Slotted]
ATOMS = [None, True, False, 0, 1, 2, 0.0, -0.0, 1.0, 2**70, "", "a", "é\n\x1e", "x" * 70, b"a", *Role]


def exact(value):
    """A description that tells apart what == doesn't, written independently of the code under test."""
    if isinstance(value, dict):
        inside = [f"{exact(key)}: {exact(item)}" for key, item in value.items()]
    elif isinstance(value, set | frozenset):
        inside = sorted(map(exact, value))
    elif isinstance(value, list | tuple | deque):
        inside = map(exact, value)
    elif type(value) in RECORDS:
        inside = map(exact, (value.term, value.command))
    else:
        return repr(value)
    return f"{type(value).__name__}{getattr(value, 'maxlen', '')}({', '.join(inside)})"


def hashable(rng):
    return rng.choice(ATOMS) if rng.random() < 0.5 else rng.choice([rng.randrange(50), Frozen(rng.choice(ATOMS), 1)])


def generate(rng, depth=3):
    if depth == 0 or rng.random() < 0.25:
        return rng.choice(ATOMS)
    items = [generate(rng, depth - 1) for _ in range(rng.choice([0, 1, 2, 3, 3, 12, 30] if depth != 2 else [0, 1, 3]))]
    kind = rng.choice([list, list, tuple, deque, Log, dict, OrderedDict, defaultdict, set, frozenset, *RECORDS])
    if kind in RECORDS:
        return kind(rng.choice(ATOMS), items[0] if items else None)
    if kind in (set, frozenset):
        return kind(hashable(rng) for _ in items)
    if issubclass(kind, dict):
        entries = {hashable(rng): item for item in items}
        return defaultdict(list, entries) if kind is defaultdict else kind(entries)
    return deque(items, rng.choice([None, 12])) if kind is deque else kind(items)


def mutate(rng, value):
    """Edit `value`, in place where it's mutable."""
    if type(value) in (Entry, Slotted):
        value.command = mutate(rng, value.command)
        return value
    if type(value) in (Pair, Frozen):
        return type(value)(value.term, mutate(rng, value.command))
    if isinstance(value, frozenset):
        return frozenset(mutate(rng, set(value)))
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
    if isinstance(value, list | tuple | deque):
        items = list(value)
        at = rng.randrange(len(items) + 1)
        if at < len(items) and rng.random() < 0.5:
            items[at] = mutate(rng, items[at])
        else:
            items[at : at + rng.choice([0, 1, 9])] = [generate(rng, 1) for _ in range(rng.choice([0, 1, 9]))]
        if isinstance(value, tuple):
            return tuple(items)
        value.clear()
        value.extend(items)
        return value
    return value + "y" if isinstance(value, str) and rng.random() < 0.5 else generate(rng, 2)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(4))
def test_random_edits_round_trip_exactly(seed):
    rng = random.Random(seed)
    for _ in range(examples(15)):
        value = generate(rng)
        first = stored = copy = snapshot(value)
        stand_in = patch(None, diff(None, first))
        changes = []
        for _ in range(12):
            before = exact(stored)
            for _ in range(rng.randrange(4)):
                value = mutate(rng, value)
            new = snapshot(value, stored)
            assert exact(new) == exact(value)
            change = json.loads(json.dumps(diff(stored, new)))
            assert (change is None) == (before == exact(new))
            patched = patch(copy, change, CLASSES)
            assert exact(patched) == exact(value)
            assert exact(stored) == exact(copy) == before
            stored, copy = new, patched
            changes.append(change)
        assert pack(replay(stand_in, changes)) == pack(value)
        assert exact(replay(first, changes, CLASSES)) == exact(value)


ENTRIES = {
    "tuple": lambda n: (n // 100, (f"ann.{n}", ("write", "x", n))),
    "list": lambda n: [n // 100, [f"ann.{n}", n]],
    "dict": lambda n: {"term": n // 100, "command": n},
    "term only": lambda n: n // 100,
    "bit": lambda n: random.Random(n).getrandbits(1),
    **{kind.__name__: lambda n, kind=kind: kind(n // 100, ("write", n)) for kind in RECORDS},
}
HOLDERS = {
    "list": lambda entries: list(entries.values()),
    "tuple": lambda entries: tuple(entries.values()),
    "deque": lambda entries: deque(entries.values()),
    "list subclass": lambda entries: Log(entries.values()),
    "dict by index": dict,
    "OrderedDict": OrderedDict,
    "defaultdict": lambda entries: defaultdict(list, entries),
    "in a dict": lambda entries: {**dict.fromkeys(range(len(entries) % 3)), "log": list(entries.values())},
    "in an object": lambda entries: Entry(len(entries), Frozen(0, list(entries.values()))),
    "set": lambda entries: set(map(repr, entries)),
    "Counter": lambda entries: Counter(list(entries)),
}
EDITS = {
    "append": lambda n: {i: i for i in range(n + 1)},
    "truncate and append": lambda n: {i: i for i in range(n - 20)} | {n - 20: 9001},
    "compact and append": lambda n: {i: i for i in range(n // 3, n + 1)},
    "slide": lambda n: {i: i for i in range(1, n + 1)},
    "replace two": lambda n: {i: i for i in range(n)} | {3: 9001, n // 2: 9002},
    "delete one": lambda n: {i: i for i in range(n) if i != n // 2},
}


@pytest.mark.parametrize(
    ("holder", "entry"), [*((holder, "tuple") for holder in HOLDERS), *(("list", entry) for entry in list(ENTRIES)[1:])]
)
def test_the_size_of_a_change_does_not_depend_on_the_length_of_the_log(holder, entry):
    def build(numbers):
        return HOLDERS[holder]({index: ENTRIES[entry](n) for index, n in numbers.items()})

    length = 300
    old = snapshot(build({i: i for i in range(length)}))
    for name, edit in EDITS.items():
        value = build(edit(length))
        change = diff(old, snapshot(value, old))
        assert exact(patch(old, change, CLASSES)) == exact(value)
        if name != "compact and append" or holder != "set":  # a set has to name what it removes
            assert len(json.dumps(change)) < (900 if (holder, name) == ("set", "truncate and append") else 400), name


@pytest.mark.parametrize("kind", [str, bytes, bytearray])
def test_a_log_kept_as_text_grows_by_its_suffix(kind):
    old, new = ("entry;" * n if kind is str else kind(b"entry;" * n) for n in (1000, 1001))
    assert len(json.dumps(diff(old, new))) < 100
    assert patch(old, diff(old, new)) == new


@pytest.mark.parametrize("entry", ["tuple", "Pair", "Frozen"])
def test_immutable_entries_are_shared_with_the_node_and_unchanged_parts_with_the_last_snapshot(entry):
    state = {"log": [ENTRIES[entry](n) for n in range(20)], "votes": {"A"}}
    first = snapshot(state)
    state["log"].append(ENTRIES[entry](20))
    second = snapshot(state, first)
    assert list(map(id, second["log"])) == list(map(id, state["log"]))
    assert second["votes"] is first["votes"] is not state["votes"]
    assert snapshot(state, second) is second


def test_a_dict_by_index_has_no_size_limit():
    log = dict.fromkeys(range(10_001))
    assert patch(None, diff(None, log)) == log


def cycle():
    value = []
    value.append(value)
    return value


@pytest.mark.parametrize("bad", [threading.Lock(), float("nan"), cycle(), {Slotted(1, 2): 3}, {Slotted(1, 2)}])
@pytest.mark.parametrize("at", [0, 10, 20])
def test_a_bad_value_is_rejected_as_the_simulator_rejects_it(bad, at):
    log = [(n, 0.5) for n in range(20)]
    previous = snapshot(log)
    log.insert(at, (1, bad))
    with pytest.raises(TypeError) as expected:
        plain(log)
    for old in (None, previous):
        with pytest.raises(TypeError) as raised:
            snapshot(log, old)
        assert str(raised.value) == str(expected.value)


@pytest.mark.parametrize(
    "change", [[], ["?"], ["l", [[0, 9]]], ["l", [[5, ["+", "x"]]]], ["l", [1]], ["d", [], []], ["s", [], []], ["+", 1]]
)
def test_a_change_that_does_not_fit_is_a_value_error(change):
    with pytest.raises(ValueError):
        patch([1, 2], change)
