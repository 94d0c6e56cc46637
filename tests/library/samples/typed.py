"""A user's code for `mypy --strict`. `assert_type` fails on `Any`, and an unneeded `type: ignore` is an error."""

from dataclasses import dataclass
from typing import assert_type

import faultlab
from faultlab import sim
from faultlab.live import NodeCluster
from faultlab.sim import (
    Bounds,
    Client,
    Context,
    Event,
    Exploration,
    Finding,
    Network,
    Node,
    Property,
    Trace,
    Uniform,
    always,
    crash,
    eventually,
    explore,
    partition,
    simulate,
    sometimes,
)
from faultlab.sim.history import MODELS, Operation, Register, Verdict, causal, linearizable, sequential
from faultlab.sim.properties import NodeView, Snapshot
from faultlab.widgets import trace_panel


@dataclass(frozen=True)
class Store:
    value: int


class Replica(Node):
    def on_start(self, ctx: Context) -> None:
        self.value: int | None = None
        assert_type(ctx.peers, tuple[str, ...])
        ctx.set_timer("tick", 1 + ctx.random.random())

    def on_request(self, ctx: Context, request: str, call: tuple[str, str, int]) -> None:
        self.value = ctx.disk["value"] = call[2]
        ctx.broadcast(Store(call[2]))
        ctx.reply(request)

    def on_message(self, ctx: Context, sender: str, message: Store) -> None:
        self.value = message.value


class Backup(Replica):
    def on_timer(self, ctx: Context, timer: str) -> None:
        ctx.note(timer)


def agree(s: Snapshot) -> bool | str:
    assert_type(s["A"], NodeView)
    assert_type(s.history(), tuple[Operation, ...])
    return len({node.value for node in s.up}) == 1 or "the replicas differ"


nodes = {"A": Replica, "B": Backup}
clients = [Client("ann", [("write", "x", 1)], to="A")]
properties = [
    eventually("the replicas agree", agree),
    sometimes("B has the value", lambda s: s["B"].value == 1),
    always("linearizable", lambda s: linearizable(s.history())),
]
assert_type(properties, list[Property])

result = explore(nodes, properties, clients=clients, history=True, bounds=Bounds(states_max=1000))
assert_type(result, Exploration)
assert_type(sim.explore(nodes), Exploration)
assert_type(result.ok, bool)
assert_type(result.findings, tuple[Finding, ...])
assert_type(result.trace("B has the value"), Trace)

faults = [crash("B", at_s=5), *partition("A | B", 1, 2)]
trace = simulate(nodes, network=Network(latency=Uniform(0.01, 0.02)), faults=faults, clients=clients)
assert_type(trace, Trace)
assert_type(trace[0], Event)
assert_type(trace.violated, list[str])
simulate(nodes, faults=[crash("B", at_s=5), partition("A | B", 1, 2)])

history = trace.history()
assert_type(linearizable(history, Register(0)), Verdict)
assert_type(sequential(history).ok, bool)
assert_type(causal(history).because, str)
assert_type(MODELS["PRAM"](history), Verdict)
assert_type(faultlab.said(causal(history).because), str)


def lazy_exports() -> None:
    assert_type(NodeCluster(nodes).trace(), Trace)
    trace_panel("not a trace")  # type: ignore[arg-type]


def mistakes() -> None:
    explore(nodes, crashes="one")  # type: ignore[arg-type]
    simulate({"A": Store})  # type: ignore[dict-item]
    print(result.finding)  # type: ignore[attr-defined]
    print(sim.explor)  # type: ignore[attr-defined]
