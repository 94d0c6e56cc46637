"""Large fields and large clusters: the trace is what full copies would give, without the cost of making them."""

import copy
import json
import pickle
import struct
import tracemalloc
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass
from random import Random
from typing import NamedTuple

import pytest

from faultlab.sim import (
    Node,
    Scenario,
    Trace,
    World,
    always,
    crash,
    cut,
    partition,
    restart,
    simulate,
    tracking,
    world,
)
from faultlab.sim.plain import from_literal, literal
from faultlab.sim.properties import snapshots
from faultlab.sim.splices import catch_up, ids
from faultlab.sim.text import fingerprint
from faultlab.sim.versions import Lazy


@dataclass
class Record:
    term: object
    acks: list


@dataclass(slots=True)
class Slotted:
    term: object
    acks: list


class Pair(NamedTuple):
    term: object
    acks: object


def new_item(rng, depth=0):
    number = rng.randrange(1000)
    makers = [
        lambda: rng.choice([0, 1, number, 1.0, True, f"k{number}", None]),
        lambda: (number, 0.5, "x"),
        lambda: Pair(number, "x"),
        lambda: bytearray([number % 256]),
        lambda: {number, -number},
    ]
    if depth < 2:
        makers += [
            lambda: [new_item(rng, depth + 1) for _ in range(rng.randrange(3))],
            lambda: {"term": 1, "value": new_item(rng, depth + 1)},
            lambda: rng.choice([Record, Slotted, Pair])(1, [new_item(rng, depth + 1)]),
        ]
    return rng.choice(makers)()


def mutate(rng, value, make):
    """Change something in `value`, at any depth. Return the value, which is a new one only if it's immutable."""
    kind, choice = type(value), rng.random()
    if kind in (list, deque):
        at = rng.randrange(len(value) or 1)
        if choice < 0.35 or not value:
            value.append(make())
        elif choice < 0.75:
            value[at] = mutate(rng, value[at], make)
        elif choice < 0.8:
            value.insert(at, make())
        elif choice < 0.87:
            del value[rng.choice([0, at, -1])]
        elif choice < 0.9:
            value.reverse()
        elif choice < 0.93:
            value.append(value[at])
        else:
            value[at] = copy.deepcopy(value[at])
    elif isinstance(value, dict):
        key = rng.choice([*value, "first"])
        if choice < 0.25 or key not in value:
            value[f"k{rng.randrange(1000)}"] = make()
        elif choice < 0.85:
            value[key] = mutate(rng, value[key], make)
        elif choice < 0.9:
            del value[key]
        else:  # reorders or renames it
            value[rng.choice([key, key + "'"])] = value.pop(key)
    elif kind is set:
        value ^= {rng.randrange(100)}
    elif kind is bytearray:
        value[0] ^= 1
    elif kind in (Record, Slotted, Pair):
        if choice < 0.3 and kind is not Pair:
            value.term = mutate(rng, value.term, make)
        else:
            mutate(rng, value.acks, make)
    elif kind is tuple:
        return (*value, rng.randrange(9))
    else:  # often equal, but of another type
        return rng.choice([1, 1.0, True, 0.0, -0.0]) if choice < 0.8 else make()
    return value


SHAPES = {
    "list": list,
    "tuple": lambda items: tuple(range(len(items))),
    "deque": deque,
    "set": lambda items: set(range(len(items))),
    "dict": lambda items: {f"k{n}": item for n, item in enumerate(items)},
    "OrderedDict": lambda items: OrderedDict((f"k{n}", item) for n, item in enumerate(items)),
    "defaultdict": lambda items: defaultdict(list, a=items),
    "nested": lambda items: {"a": items[:6], "b": [items[6:]]},
    "object": lambda items: Record(1, items),
}


def restless(shape, seen):
    """A node that changes a field and its disk at random, and adds a deep copy of both to `seen` every time."""

    class Restless(Node):
        def on_start(self, ctx):
            self.field = SHAPES[shape]([new_item(ctx.random) for _ in range(14)])
            self.ticks = 0
            ctx.disk.setdefault("own", copy.deepcopy(self.field))
            ctx.set_timer("tick", 1)

        def on_timer(self, ctx, timer):
            rng = ctx.random
            self.ticks += 1
            for _ in range(rng.randrange(3)):
                self.field = mutate(rng, self.field, lambda: new_item(rng))
            if rng.random() < 0.5:
                ctx.disk["mirror"] = self.field
            if rng.random() < 0.3:
                ctx.disk["own"] = mutate(rng, ctx.disk["own"], lambda: new_item(rng))
            if rng.random() < 0.2:
                ctx.disk[f"key {rng.randrange(20)}"] = [self.ticks]
                ctx.disk.pop(f"key {rng.randrange(20)}", None)
            if rng.random() < 0.05:
                ctx.send("A", ctx.disk)
            seen[ctx.now_s] = copy.deepcopy(self.field)
            ctx.set_timer("tick", 1)

    return Restless


def set_large(monkeypatch, size):
    monkeypatch.setattr(tracking, "LOOK_EVERY", 2)
    for module in ("tracking", "state", "world"):
        monkeypatch.setattr(f"faultlab.sim.{module}.LARGE", size)


def exact(value):
    return fingerprint(value, dict_order=True)


def check_against_full_copies(monkeypatch, shape, seed):
    faults = [crash("A", 40.5), restart("A", 41)]
    set_large(monkeypatch, 10**9)
    oracle = simulate({"A": restless(shape, {})}, 70, seed=seed, faults=faults)
    set_large(monkeypatch, 6)
    monkeypatch.setattr(tracking, "EDITS_MAX", 1)
    seen = {}
    trace = simulate({"A": restless(shape, seen)}, 70, seed=seed, faults=faults)

    assert type(trace.changes) is Lazy and type(oracle.changes) is not Lazy and not trace.errors
    assert exact(trace.rows) == exact(oracle.rows)
    for index, changed in oracle.changes.items():
        assert exact({name: trace.changes[index][name] for name in changed}) == exact(changed)
    for index in trace.changes:
        if "field" in trace.changes[index] and trace[index].kind == "timer":
            assert exact(trace.changes[index]["field"]) == exact(seen[trace[index].at_s])
    assert {i: list(changed) for i, changed in trace.changes.items()} == {
        i: list(changed) for i, changed in oracle.changes.items()
    }


@pytest.mark.parametrize("shape", SHAPES)
@pytest.mark.parametrize("seed", range(3))
def test_a_trace_is_the_same_as_with_full_copies(monkeypatch, shape, seed):
    check_against_full_copies(monkeypatch, shape, seed)


def test_splices_turn_one_list_into_the_other():
    rng = Random(1)
    for _ in range(300):
        old = [rng.choice([0, 1, 1.0, object()]) for _ in range(rng.randrange(150))]
        new = old[:]
        for _ in range(rng.randrange(4)):
            at = rng.randint(0, len(new))
            new[at : at + rng.choice([0, 1, 50])] = [object() for _ in range(rng.choice([0, 1, 50]))]
        assert ids(new) == struct.pack(f"{len(new)}P", *map(id, new))
        patched = old[:]
        for start, removed, added in catch_up(ids(old), new):
            patched[start : start + removed] = new[start : start + added]
        assert ids(patched) == ids(new)


def appender(step, start=list):
    class Appender(Node):
        def on_start(self, ctx):
            self.log = ctx.disk.get("log", start())
            ctx.set_timer("tick", 1)

        def on_timer(self, ctx, timer):
            step(self.log, int(ctx.now_s), ctx)
            ctx.set_timer("tick", 1)

    return {"A": Appender}


def append_and_store(log, n, ctx):
    log.append(Record(n, []))
    ctx.disk["log"] = log


@pytest.mark.parametrize(
    ("step", "start"),
    [
        (lambda log, n, ctx: log.append((n, 0.5)), list),
        (lambda log, n, ctx: log.update({n: (n,)}), dict),
        (lambda log, n, ctx: log.add((n,)), set),
        (lambda log, n, ctx: log["a"].append((n,)), lambda: {"a": deque()}),
        (lambda log, n, ctx: ctx.disk.setdefault("own", []).append((n,)), list),
        (append_and_store, list),
    ],
)
def test_a_late_append_copies_only_the_new_entry(monkeypatch, step, start):
    run = World(appender(step, start), Scenario(330)).run(300)
    copies = Counter()
    for module in ("tracking", "state", "plain"):
        original = tracking.copied
        counted = lambda *args, copied=original: copies.update(["call"]) or copied(*args)  # noqa: E731
        monkeypatch.setattr(f"faultlab.sim.{module}.copied", counted)
    run.run()
    assert 30 <= copies["call"] <= 30 * 30


def test_a_trace_with_a_long_log_reads_saves_and_branches_like_any_other():
    def step(log, n, ctx):
        log.append(n)
        log[n // 2] = -n
        ctx.disk["log"] = log

    logs, log = [], []
    for n in range(1, 261):
        log = [*log, n]
        log[n // 2] = -n
        logs.append(log)
    nodes = appender(step)
    short = always("short", lambda s: len(s["A"].log) < 250 or s["A"].disk["log"] != logs[249])
    trace = simulate(nodes, 260, properties=[short])

    assert trace.findings[0].event == 250
    assert [snapshot["A"].log for snapshot in snapshots(trace)][1:] == logs
    trace.at(255)["A"]["log"].clear()
    assert trace.at(255) == trace.head(256).at(260) == {"A": {"log": logs[254], "disk.log": logs[254]}}
    saved = json.loads(json.dumps(trace.to_json()))
    assert saved["changes"]["260"] == {"log": repr(logs[-1]), "disk.log": repr(logs[-1])}
    shorter = trace.head(200)
    assert pickle.loads(pickle.dumps(shorter)) == shorter == Trace.from_json(shorter.to_json()) != trace.head(199)
    original = World(nodes, Scenario(260)).run(220)
    twin = original.copy()
    assert original.run().trace() == twin.run().trace() == trace.with_findings()


def test_saving_and_loading_convert_each_entry_once(monkeypatch):
    trace = simulate(appender(lambda log, n, ctx: log.append((n, "], "))), 400)
    written, parsed = [], []
    monkeypatch.setattr("faultlab.sim.log_text.literal", lambda value: written.append(value) or literal(value))
    monkeypatch.setattr("faultlab.sim.trace.from_literal", lambda text: parsed.append(text) or from_literal(text))
    saved = trace.to_json()
    assert saved["changes"]["400"] == {"log": repr([(n, "], ") for n in range(1, 401)])}
    assert Trace.from_json(saved) == trace
    assert sum(map(len, written)) == "".join(parsed).count("(") == 400


def test_an_unsupported_entry_in_a_long_log_is_reported_with_its_place():
    def step(log, n, ctx):
        log.append([n])
        if n == 300:
            log[7].append(float("nan"))

    trace = World(appender(step), Scenario(400)).run().trace()
    assert "A can't store self.log[7][1]: NaN" in trace.errors[0].error
    assert trace.at(299)["A"]["log"] == [[n] for n in range(1, 300)]


class Gossip(Node):
    def on_start(self, ctx):
        ctx.set_timer("tick", 1)

    def on_timer(self, ctx, timer):
        ctx.send(ctx.random.choice(ctx.peers), "hello")
        ctx.set_timer("tick", 1)


def test_a_large_partition_cuts_and_reports_the_same_links(monkeypatch):
    names = [f"n{n}" for n in range(12)]
    faults = [partition([names[:4], names[4:7], names[8:]], 1.5, until_s=6.5), cut("n7", "n0", 4.5)]
    listed = simulate(dict.fromkeys(names, Gossip), 8, faults=faults)
    monkeypatch.setattr(world, "_LINKS_LISTED_MAX", 0)
    trace = simulate(dict.fromkeys(names, Gossip), 8, faults=faults)
    assert [len(event.detail) for event in trace.of("cut")] == [80, 81, 0]
    assert list(trace) == list(listed) and trace == listed
    assert (trace.to_json(), trace.to_text()) == (listed.to_json(), listed.to_text())


def test_a_node_takes_no_more_memory_in_a_large_cluster():
    names = [f"n{n}" for n in range(600)]
    tracemalloc.start()
    simulate(dict.fromkeys(names, Node), 2, faults=partition([names[:300], names[300:]], 1))
    peak_bytes = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak_bytes / len(names) < 4_000
