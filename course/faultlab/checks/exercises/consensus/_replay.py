"""Scripted incidents for the demos in exercise 3.5."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

from faultlab.checks.exercises.consensus.paxos_rules import handled
from faultlab.i18n import _
from faultlab.models import paxos, raft
from faultlab.models.raft_stages import asking, story
from faultlab.sim.node import Context, Factory


class Correct(raft.Raft):
    """The chapter's Raft, with the exercise's signatures for the methods that the demos override."""

    on_vote = raft.Raft.receive_vote

    def receive_vote(self, ctx: Context, voter: str, term: int, granted: bool) -> None:
        self.on_vote(ctx, voter, term, granted)

    def __init_subclass__(cls) -> None:
        if override := vars(cls).get("merge"):

            def merge(self: Correct, ctx: Context, prev_log_index: int, entries: Any) -> None:
                override(self, prev_log_index, entries)
                self.save(ctx)

            cls.merge = merge  # type: ignore[method-assign]


class CorrectAcceptor(paxos.Acceptor):
    prepare, accept = paxos.Acceptor.phase_1b, paxos.Acceptor.phase_2b


def replay(node: Factory, fields: str, *scenes: str) -> None:
    """Run each scene on nodes A, B, and C, and print the messages that matter and the nodes' fields.

    A scene is a list of `raft_stages` commands separated by semicolons. `newest A B` delivers A's last message to B.
    """
    nodes, clients = dict.fromkeys("ABC", node), asking("ann", "bob", "cid")
    script: list[tuple[Any, ...]] = []
    shown = 0
    for number, scene in enumerate(scenes, 1):
        for verb, *names in map(str.split, scene.split(";")):
            if verb == "newest":
                sent = [event for event in story(nodes, script, clients).of("send") if list(event[2:4]) == names]
                script.append(("deliver", *names, sent[-1].detail))
            else:
                script.append((verb, " ".join(names)) if verb == "talk" else (verb, *names))
        trace = story(nodes, script, clients)
        print(f"{number}. {scene}")
        for step in handled(trace):
            if step.at >= shown and step.kind == "deliver" and (text := _describe(step.given)):
                print(f"   {step.other} → {step.node}: {text}")
        for _at_s, kind, leader, client, *_rest in trace.rows[shown:]:
            if kind == "reply":
                print(f"   {leader} → {client}: OK")
        shown = len(trace)
        states = trace.state(shown - 1)
        terms = [state["term"] for state in states.values() if state.get("role") == raft.LEADER]
        for name, state in states.items():
            keys = [key for key in fields.split() if key in state]
            values = [f"{key}={_log(state[key]) if key == 'log' else state[key]}" for key in keys]
            if state.get("role") == raft.LEADER and state["term"] == max(terms):
                if terms.count(state["term"]) > 1:
                    values.append(_("← two leaders in one term"))
                elif any(reply.other not in _log(state["log"]) for reply in trace.of("reply")):
                    values.append(_("← an acknowledged write is missing"))
            print(f"     {name}  {state.get('role', '✗'):9}  {'  '.join(values)}".rstrip())


def _describe(message: Any) -> str:
    match message:
        case ("vote", term, granted):
            return f"vote {term=} {granted=}"
        case ("append_entries", _, prev_log_index, _, entries, _) if entries:
            return f"append_entries {_log(entries)} {prev_log_index=}"
        case ("appended", term, False, _):
            return f"appended {term=} success=False"
    return ""


def _log(entries: Any) -> str:
    return "[" + ", ".join(f"{request.partition('.')[0]}@{term}" for term, (request, _call) in entries) + "]"


def ballots(acceptor: Any, *scenes: str, size: int = 3, pick: Callable[[Any], Any] = max) -> None:
    """Play the proposers' part in scenes such as `prepare 1 a1 a2` and `accept 1 east a1 a2`.

    If a ballot's promises reported any (ballot, value) pairs, it proposes the one that `pick` returns instead.
    """
    nodes = {f"a{i + 1}": acceptor() for i in range(size)}
    inbox: dict[str, Any] = {}
    contexts = {name: SimpleNamespace(name=name, disk={}, peers=[], send=inbox.__setitem__) for name in nodes}
    for name, node in nodes.items():
        node.on_start(contexts[name])
    responses: dict[tuple[str, str], dict[str, Any]] = defaultdict(dict)
    for kind, number, *names in map(str.split, scenes):
        proposer = f"p{number}"
        message: tuple[Any, ...] = (kind, (int(number), proposer))
        if kind == "accept":
            wish = names.pop(0)
            reports = [report for report in responses["promise", proposer].values() if report[1] is not None]
            message += (pick(reports)[1] if reports else wish,)
        print(f"{proposer}: {message}")
        for name in names:
            getattr(nodes[name], kind)(contexts[name], proposer, *message[1:])
            if response := inbox.pop(proposer, None):
                responses[response[0], proposer][name] = response[2:]
            print(f"   {name} → {response or '✗'}")
        if kind == "accept" and 2 * len(responses["accepted", proposer]) > size:
            print("   " + _("★ {value} is chosen", value=message[2]))
