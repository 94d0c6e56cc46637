"""The simulator compared with SimPy, and the model checker compared with SPIN and with a naive search, in CPU time.

1. Two nodes pass a message back and forth, with a delay of one second. The two simulators take turns.
2. The naive search runs the same handlers of two-phase commit, but copies the whole state with `copy.deepcopy` for each
   transition.
3. SPIN checks the same protocol, written in Promela (`two_phase_commit.pml`). It compiles each model to C, so we
   compare both the whole run of a small model and only the search of a larger one.
4. A simulation with ten times the nodes, or ten times the appends to a log, is compared with the smaller one.

All three model checkers must find the same number of states.
"""

from __future__ import annotations

import copy
import gc
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import time
import tracemalloc
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

import goals
import simpy

from faultlab.sim import Constant, Network, Node, Scenario, World, always, crash, explore, partition, restart, simulate
from faultlab.sim.node import CANCEL, SEND, TIMER, Context
from faultlab.sim.plain import literal
from tests.two_phase_commit import specified

ROUNDS, MESSAGES = 9, 60_000
PROMELA = Path(__file__).with_name("two_phase_commit.pml")


# 1. Ping-pong


class Player(Node):
    def on_start(self, ctx: Context) -> None:
        self.seen = 0
        if ctx.name == "A":
            ctx.send("B", "ping")

    def on_message(self, ctx: Context, sender: str, message: str) -> None:
        self.seen += 1
        ctx.send(sender, "pong" if message == "ping" else "ping")


def ours(record: bool) -> float:
    """Messages per second of processor time."""
    scenario = Scenario(2.0 * MESSAGES, network=Network(Constant(1.0)), events_max=MESSAGES)
    world = World({"A": Player, "B": Player}, scenario, record=record)
    begun = time.process_time()
    world.run()
    return MESSAGES / (time.process_time() - begun)


def theirs() -> float:
    """The same with SimPy: a process for each player, a store for each direction."""
    env = simpy.Environment()
    here, there = simpy.Store(env), simpy.Store(env)
    seen = [0, 0]

    def player(which: int, inbox: simpy.Store, outbox: simpy.Store) -> Iterator[Any]:
        while True:
            message = yield inbox.get()
            seen[which] += 1
            yield env.timeout(1.0)
            outbox.put("pong" if message == "ping" else "ping")

    env.process(player(0, here, there))
    env.process(player(1, there, here))
    here.put("ping")
    begun = time.process_time()
    env.run(until=MESSAGES)
    return sum(seen) / (time.process_time() - begun)


# 2. A plain breadth-first search


class Plain:
    """The whole state as live objects: nodes, the timers that are set, and the growing set of messages."""

    def __init__(self, count: int) -> None:
        self.nodes: dict[str, Node] = {name: factory() for name, factory in specified(count).items()}
        self.timers: dict[str, set[str]] = {name: set() for name in self.nodes}
        self.messages: set[tuple[str, str, Any]] = set()
        for name, node in self.nodes.items():
            self.run(name, node.on_start)

    def run(self, name: str, handler: Callable[..., None], *args: Any) -> None:
        ctx = Context(name, self.nodes)
        handler(ctx, *args)
        for kind, *rest in ctx.effects:
            if kind == SEND:
                self.messages.add((name, rest[0], rest[1]))
            elif kind == TIMER:
                self.timers[name].add(rest[0])
            elif kind == CANCEL:
                self.timers[name].discard(rest[0])

    def key(self) -> str:
        return literal([{name: vars(node) for name, node in self.nodes.items()}, self.timers, self.messages])

    def successors(self) -> Iterator[Plain]:
        for source, target, message in self.messages:
            after = copy.deepcopy(self)
            after.run(target, after.nodes[target].on_message, source, message)
            yield after
        for name, timers in self.timers.items():
            for timer in timers:
                after = copy.deepcopy(self)
                after.timers[name].discard(timer)
                after.run(name, after.nodes[name].on_timer, timer)
                yield after


def plain_search(count: int) -> tuple[int, float]:
    """How many states there are, and states per second."""
    begun = time.process_time()
    first = Plain(count)
    known, open_ = {first.key()}, [first]
    for state in open_:
        for after in state.successors():
            key = after.key()
            if key not in known:
                known.add(key)
                open_.append(after)
    return len(known), len(known) / (time.process_time() - begun)


def our_search(count: int) -> tuple[int, float]:
    begun = time.process_time()
    result = explore(specified(count), network="lasting", audit=False)
    return result.states, result.states / (time.process_time() - begun)


# 3. SPIN


def run_program(folder: str, *command: str) -> tuple[str, float]:
    """A program's output and its CPU time."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    output = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, text=True, check=True).stdout
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return output, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def spin_search(count: int) -> tuple[int, float, float]:
    """The number of states, and the CPU time to build the verifier and to run it."""
    with tempfile.TemporaryDirectory() as folder:
        _, generate_s = run_program(folder, "spin", f"-DN={count}", "-a", str(PROMELA))
        _, compile_s = run_program(folder, "gcc", "-O2", "-w", "-DSAFETY", "-DNOREDUCE", "-o", "pan", "pan.c")
        # Clearing the default hash table would take longer than the search. -E allows the protocol to end.
        output, search_s = run_program(folder, "./pan", "-E", "-w20")
    return int(re.search(r"(\d+) states, stored", output)[1]), generate_s + compile_s, search_s


# 4. Growth


def ring(count: int, troubled: bool = False) -> None:
    """Every node passes messages to the next one. A `troubled` run adds a partition, crashes, and a property."""
    names = [f"n{number}" for number in range(count)]
    successor = dict(zip(names, [*names[1:], names[0]], strict=True))

    class Relay(Node):
        def on_start(self, ctx: Context) -> None:
            self.seen = 0
            ctx.send(successor[ctx.name], "token")

        def on_message(self, ctx: Context, sender: str, message: str) -> None:
            self.seen += 1
            ctx.send(successor[ctx.name], message)

    faults, properties = [], []
    if troubled:
        faults = [partition([names[: count // 2], names[count // 2 :]], 0.03, until_s=0.06)]
        faults += [[crash(name, 0.02), restart(name, 0.04)] for name in names[1::10]]
        properties = [always("few messages", lambda s: s["n0"].seen < 100)]
    assert simulate(dict.fromkeys(names, Relay), 0.1, faults=faults, properties=properties)


def appends(count: int, entry: Callable[[int], object] = int, on_disk: bool = False) -> None:
    class Appender(Node):
        def on_start(self, ctx: Context) -> None:
            self.log = []
            ctx.set_timer("tick", 1)

        def on_timer(self, ctx: Context, timer: str) -> None:
            self.log.append(entry(len(self.log)))
            if on_disk:
                ctx.disk["log"] = self.log
            ctx.set_timer("tick", 1)

    assert simulate({"A": Appender}, count)


def cpu_s(run: Callable[[int], None], size: int, repeats: int) -> float:
    gc.collect()
    begun = time.process_time()
    for _ in range(repeats):
        run(size)
    return (time.process_time() - begun) / repeats


def peak_mb(run: Callable[[int], None], size: int) -> float:
    gc.collect()
    tracemalloc.start()
    run(size)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    return peak / 1e6


# The comparisons


def compare_sizes(what: str, run: Callable[[int], None], size: int) -> None:
    # Ten small runs take as long as a large one, so a busy machine affects both alike.
    rounds = [(cpu_s(run, size // 10, 10), cpu_s(run, size, 1)) for _ in range(5)]
    small_mb, large_mb = peak_mb(run, size // 10), peak_mb(run, size)
    print(f"{size:,} {what}: {median(large for _small, large in rounds):.2f} s, {large_mb:.1f} MB")
    goals.at_most(f"ten times the {what}, CPU time", median(large / small for small, large in rounds), 12)
    goals.at_most(f"ten times the {what}, peak memory", large_mb / small_mb, 12)


def compare_with_simpy() -> None:
    rounds = [(theirs(), ours(record=False), ours(record=True)) for _ in range(ROUNDS)]
    peer, untraced, traced = (median(column) for column in zip(*rounds, strict=True))
    print(f"Messages per second: {untraced:,.0f} without tracing, {traced:,.0f} with tracing, SimPy {peer:,.0f}")
    goals.at_least("simulation without tracing, speedup over SimPy", untraced / peer, 3)
    goals.at_least("simulation with full tracing, speedup over SimPy", traced / peer, 1)


def compare_with_naive_search() -> None:
    rounds = [(*our_search(3), *plain_search(3)) for _ in range(3)]
    states, rate, peer_states, peer_rate = (median(column) for column in zip(*rounds, strict=True))
    print(f"States per second with 3 resource managers: {rate:,.0f}, naive search {peer_rate:,.0f}")
    goals.require(f"the naive search finds the same {states:,} states", states == peer_states)
    goals.at_least("model checking, speedup over the naive search", rate / peer_rate, 5)


def compare_with_spin() -> None:
    if not (shutil.which("spin") and shutil.which("gcc")):
        goals.skip("SPIN or gcc isn't installed. To compare with SPIN on Debian, run `apt-get install spin gcc`.")
        return
    ours_s, build_s, search_s = {}, {}, {}
    for count in (5, 6):
        states, rate = our_search(count)
        ours_s[count] = states / rate
        peer_states, build_s[count], search_s[count] = spin_search(count)
        peer = f"{build_s[count]:.2f} s to compile and {search_s[count]:.3f} s to search"
        print(f"{count} resource managers: {ours_s[count]:.2f} s. SPIN takes {peer}.")
        goals.require(f"SPIN finds the same {states:,} states", states == peer_states)
    goals.at_most("5 resource managers, CPU time vs. SPIN's whole run", ours_s[5] / (build_s[5] + search_s[5]), 0.5)
    goals.at_most("6 resource managers, CPU time vs. SPIN's search alone", ours_s[6] / search_s[6], 50)


def show_memory() -> None:
    tracemalloc.start()
    states, _rate = our_search(5)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    print(f"Peak memory with 5 resource managers: {peak / states:,.0f} bytes per state")


def main() -> int:
    compare_with_simpy()
    compare_with_naive_search()
    compare_with_spin()
    show_memory()
    compare_sizes("nodes", ring, 800)
    compare_sizes("nodes with faults and a property", partial(ring, troubled=True), 800)
    compare_sizes("appends", appends, 16_000)
    compare_sizes("tuples appended and stored", partial(appends, entry=lambda n: (n, "x"), on_disk=True), 16_000)
    return goals.exit_status()


if __name__ == "__main__":
    sys.exit(main())
