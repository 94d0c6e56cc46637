"""Scripted incidents for the demos in exercise 3.5. The output has only identifiers, so it needs no translation."""

from __future__ import annotations

from typing import Any

from faultlab.models.raft import Raft as Correct
from faultlab.models.raft_stages import asking, story
from faultlab.sim.node import Factory

__all__ = ["Correct", "replay"]


def replay(node: Factory, fields: str, *scenes: str) -> None:
    """Run each scene on nodes A, B, and C, and print their fields and the acknowledgments that clients got.

    A scene is a list of `raft_stages` commands separated by semicolons. `newest A B` delivers A's last message to B.
    """
    nodes, clients = dict.fromkeys("ABC", node), asking("ann", "bob", "cid")
    script: list[tuple[Any, ...]] = []
    acknowledged = 0
    for number, scene in enumerate(scenes, 1):
        for verb, *names in map(str.split, scene.split(";")):
            if verb == "newest":
                sent = [event for event in story(nodes, script, clients).of("send") if list(event[2:4]) == names]
                script.append(("deliver", *names, sent[-1].detail))
            else:
                script.append((verb, " ".join(names)) if verb == "talk" else (verb, *names))
        trace = story(nodes, script, clients)
        print(f"{number}. {scene}")
        for name, state in trace.state(len(trace) - 1).items():
            values = [_format(field, state[field]) for field in fields.split() if field in state]
            print(f"   {name}  {state.get('role', '✗'):9}  {'  '.join(values)}".rstrip())
        for reply in trace.of("reply")[acknowledged:]:
            print(f"   {reply.node} → {reply.other}: OK")
            acknowledged += 1


def _format(field: str, value: Any) -> str:
    if field == "log":
        value = "[" + ", ".join(f"{request.partition('.')[0]}@{term}" for term, (request, _call) in value) + "]"
    return f"{field}={value}"
