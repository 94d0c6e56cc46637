"""The failover examples of exercise 3.7. They're here because a notebook can't import a model while it's graded."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from faultlab.models.replication import SERVERS
from faultlab.models.takeover import CONTROLLER, servers
from faultlab.sim import Client, Constant, Context, Network, Node, Trace, simulate
from faultlab.sim.faults import Schedule
from faultlab.sim.node import Factory
from faultlab.sim.plain import Plain


def run_cluster(controller: Factory, clients: Iterable[Client], faults: Schedule) -> Trace:
    """Run a controller and the three servers for 20 s."""
    nodes = {CONTROLLER: controller, **servers()}
    return simulate(nodes, 20, network=Network(Constant(0.01)), clients=clients, faults=faults)


def by_hand(commands: Mapping[float, tuple[str, Plain]], writes: Iterable[Plain], faults: Schedule = ()) -> None:
    """Send `commands` ({at_s: (server, message)}) and `writes` ((at_s, server, text)), and print the outcome."""

    class Operator(Node):
        def on_start(self, ctx: Context) -> None:
            for at_s in commands:
                ctx.set_timer(str(at_s), at_s)

        def on_timer(self, ctx: Context, timer: str) -> None:
            ctx.send(*commands[float(timer)])

        def on_message(self, ctx: Context, sender: str, message: Plain) -> None:
            print(sender, "->", message)

    clients = [Client(f"c{i}", [("write", text)], to, at_s) for i, (at_s, to, text) in enumerate(writes)]
    trace = run_cluster(Operator, clients, faults)
    print("acks:", [event.detail[1][2] for event in trace.of("reply")])
    state = trace.state(len(trace) - 1)
    for name in SERVERS:
        print(name, state[name]["role"], state[name]["log"])
