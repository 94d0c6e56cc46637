"""Presents a running simulation one handler at a time, which is how the rules of Raft and Paxos are written."""

from faultlab.checks.exercises.consensus.paxos.rules import Handled
from faultlab.checks.judging.protocols.evidence import HANDLER_EVENTS
from faultlab.checks.judging.swarm.simulation import Simulation
from faultlab.checks.runtime.shapes import bare


def last_handler(simulation: Simulation) -> Handled:
    """Describe the handler that has just run. Call this from `after_handler`."""
    world = simulation.world
    rows, at = world.rows, simulation.event
    while rows[at][1] not in HANDLER_EVENTS:
        at -= 1
    at_s, kind, node, other, number, detail = rows[at]
    handler = Handled(at, at_s, kind, node, other, bare(world.payloads[number]) if kind == "deliver" else detail)
    handler.waits_s = {name: due_s - at_s for name, due_s in world.timer_changes.items() if due_s is not None}
    for event, (_at_s, kind, _node, other, _number, detail) in enumerate(rows[at + 1 :], at + 1):
        if kind == "send":
            handler.sends.append((event, other, bare(detail)))
        elif kind == "reply":
            handler.answers.append((event, detail[0], bare(detail[1])))
    return handler
