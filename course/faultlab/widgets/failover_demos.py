"""The failover examples of exercise 3.7. They're here because a notebook can't import a model while it's graded.

Learners' copies import this module, so keep its names.
"""

from collections.abc import Iterable

from faultlab.i18n import _
from faultlab.models.takeover import CONTROLLER, servers
from faultlab.sim import Client, Constant, Network, Trace, simulate
from faultlab.sim.faults import Schedule
from faultlab.sim.node import Factory
from faultlab.sim.plain import Plain


def run_cluster(controller: Factory, clients: Iterable[Client], faults: Schedule, until_s: float = 20) -> Trace:
    nodes = {CONTROLLER: controller, **servers()}
    return simulate(nodes, until_s, network=Network(Constant(0.01)), clients=clients, faults=faults)


def show_timeline(trace: Trace, watch: str = "", mark: str = "") -> None:
    """Print faults, replies, log changes, and the node `watch`'s messages. Events of the kind `mark` get a ✗."""
    messages = {event.number: event.detail for event in trace.of("send")}
    requests = dict(event.detail for event in trace.of("request"))
    # A partition cuts links one event at a time, so print only the last event at each instant.
    links_down_at = {event.at_s: event.detail for event in trace.of("cut")}
    logs: dict[str, list[Plain]] = {name: [] for name in trace.nodes if name != CONTROLLER}
    acknowledged: list[Plain] = []
    for index, (at_s, kind, node, peer, number, detail) in enumerate(trace):
        prefix = _("{at:5.2f} s", at=at_s) + (" ✗" if kind == mark else "  ")
        is_fenced = kind == "deliver" and watch == CONTROLLER and messages[number][0] == "refused"
        if kind == "cut" and detail == links_down_at[at_s]:
            links = " ".join(map("→".join, detail))
            print(prefix, _("links down: {links}", links=links) if links else _("all links are back"))
        elif kind == "crash":
            print(prefix, _("{node} goes down", node=node))
        elif kind == "start" and detail == "again":
            print(prefix, _("{node} is up again", node=node))
        elif is_fenced or (kind in ("deliver", "lose") and node == watch):
            note = _("never arrives") if kind == "lose" else ""
            print(prefix, f"{peer} → {node}: {messages.get(number)!r}", note)
        elif kind == "send" and node == watch == CONTROLLER:
            print(prefix, f"{node} → {peer}: {detail!r}")
        elif kind == "give up" and mark == kind:
            print(prefix, _("Ann's write times out"))
        elif kind == "reply":
            request_id, response = detail
            value = requests[request_id][1]  # a request is (operation, value)
            acknowledged.append(value)
            position = response[:2] if isinstance(response, tuple) else response
            print(prefix, _("{node} → Ann: saved {value} at {place}", node=node, value=repr(value), place=position))
        log = trace.changes.get(index, {}).get("log", logs.get(node))
        if node in logs and log != logs[node]:
            lost_a_write = any(value in logs[node] and value not in log for value in acknowledged)
            reordered = bool(acknowledged and log) and log[0] != acknowledged[0]
            note = _("✗ contradicts what Ann was told") if lost_a_write or reordered else ""
            print(prefix, f"{node}.log = {log}", note)
            logs[node] = log
