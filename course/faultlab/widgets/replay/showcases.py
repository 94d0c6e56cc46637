"""A finished task's class beside the course's, in its chapter's panel. Where there are two panels, ours is second."""

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from faultlab import widgets
from faultlab.i18n import _
from faultlab.models import fencing, replication
from faultlab.sim import simulate
from faultlab.sim.faults import crash, restart
from faultlab.sim.latency import Constant
from faultlab.sim.node import Factory
from faultlab.sim.scenario import Client, Network
from faultlab.widgets.kit.panel import Panel
from faultlab.widgets.replay.traces import run_panel

NETWORK = Network(Constant(0.05))


def pair(name: str, *yours: Any, **options: Any) -> list[Panel]:
    """Open a chapter's panel twice: with the learner's classes, and with its own."""
    open_panel = partial(getattr(widgets, name), reveal=True, **options)
    return [open_panel(*yours), open_panel()]


def failover(controller: Factory) -> Panel:
    nodes: dict[str, Factory] = {**fencing.around(), fencing.CONTROLLER: controller}
    trace = simulate(nodes, 5.9, network=NETWORK, faults=[crash(fencing.EAST, 1.5)])
    return run_panel(trace, _("The primary crashes"))


def replicated_log(server: Factory) -> Panel:
    clients = [Client(name, [("write", name)], "A", at_s) for name, at_s in (("Ann", 0.2), ("Bob", 1.0))]
    nodes, faults = dict.fromkeys(replication.SERVERS, server), [crash("C", 0.7), restart("C", 1.6)]
    return run_panel(simulate(nodes, 3, network=NETWORK, faults=faults, clients=clients), _("A replica catches up"))


def takeover(controller: Factory) -> list[Panel]:
    return [widgets.takeover_panel(controller, reveal=True), widgets.takeover_panel(decides="seals", reveal=True)]


# By the check whose objects they take. `checks/judging/results/pictures.py` lists those checks too.
PANELS: Mapping[str, Callable[..., list[Panel]]] = {
    "breaker.answers": lambda breaker: [widgets.breaker_panel(breaker, reveal=True)],
    "cap_register.ap_heals": partial(pair, "cap_panel", preset="ap_heal"),
    "cap_register.cp_majority": partial(pair, "cap_panel", preset="majority"),
    "failover.takes_over": lambda controller: [failover(controller), failover(fencing.FencingController)],
    "paxos.accept": partial(pair, "paxos_panel", None, preset="adopted"),
    "paxos.orders": partial(pair, "paxos_panel", preset="adopted"),
    "quorum_log.catches_up": lambda server: [replicated_log(server), replicated_log(replication.Server)],
    "raft.answers": partial(pair, "raft_panel", preset="stale_leader"),
    "retry.jitter": lambda retry: [widgets.backoff_panel(retry, reveal=True)],
    "takeover.replaces": takeover,
}
# The CRDTs play a test program instead. In each, two replicas change concurrently and then converge.
PROGRAMS = {
    "cart.removal": (
        "phone = Cart('phone'); tablet = Cart('tablet'); phone.add('milk', 2); tablet.merge(copy(phone.state())); "
        "tablet.remove('milk'); phone.add('milk', 3); phone.merge(copy(tablet.state())); "
        "tablet.merge(copy(phone.state()))"
    ),
    "or_set.concurrent": (
        "a = ORSet('A'); b = ORSet('B'); a.add('milk'); b.merge(copy(a.state())); a.remove('milk'); b.add('milk'); "
        "b.merge(copy(a.state())); a.merge(copy(b.state()))"
    ),
    "pn_counter.merge": (
        "a = PNCounter('A'); b = PNCounter('B'); a.increment(5); b.increment(3); b.decrement(1); "
        "a.merge(copy(b.state())); b.merge(copy(a.state()))"
    ),
    "resolution.concurrent": (
        "a = Register('A'); b = Register('B'); a.write('red', None); b.write('blue', None); a.merge(copy(b.state())); "
        "ctx = copy(a.read()[1]); a.write('purple', copy(ctx)); b.merge(copy(a.state()))"
    ),
}
