"""Scripted incidents for the demos in exercise 3.5. Learners' copies import this module, so keep its names."""

import sys
from collections import defaultdict
from collections.abc import Callable, Iterator
from types import SimpleNamespace
from typing import Any

from faultlab import html_tags
from faultlab.checks.exercises.consensus.paxos.rules import Handled, handled
from faultlab.i18n import _
from faultlab.models import paxos, raft
from faultlab.models.raft_stages import story
from faultlab.sim.node import Context, Factory
from faultlab.sim.scenario import Client
from faultlab.sim.trace import Trace
from faultlab.wording import said

Problem = tuple[str, str]  # a node, and what's wrong with it


class Correct(raft.Raft):
    """The chapter's Raft, with the exercise's signatures for the methods that the demos override."""

    on_vote = raft.Raft.receive_vote
    registers = property(lambda self: self.machine["registers"])

    def receive_vote(self, ctx: Context, voter: str, term: int, granted: bool) -> None:
        self.on_vote(ctx, voter, term, granted)

    def __init_subclass__(cls) -> None:
        """Adapt a demo's `merge(prev_log_index, entries)` to the model's, which also takes `ctx` and saves the log."""
        if override := vars(cls).get("merge"):

            def merge(self: Correct, ctx: Context, prev_log_index: int, entries: Any) -> None:
                override(self, prev_log_index, entries)
                self.save(ctx)

            cls.merge = merge  # type: ignore[method-assign, assignment]


class CorrectAcceptor(paxos.Acceptor):
    prepare, accept = paxos.Acceptor.phase_1b, paxos.Acceptor.phase_2b


def replay(node: Factory, fields: str, scenes: dict[str, str], practice: str = "") -> None:
    """Run each scene on nodes A, B, and C, and play the scenes in a panel. Outside a notebook, print them.

    `scenes` maps captions to `raft_stages` commands, joined by `;`. `newest A B` delivers A's last message to B.
    With `practice`, a last line says whether the scenes meet the goal of step 8 ("reads") or step 9 ("writes")."""
    calls = {name: ("write", "x", name) for name in ("ann", "bob", "cid")} | {"reader": ("read", "x")}
    clients = [Client(name, [call], to="A B C") for name, call in calls.items()]
    nodes = dict.fromkeys("ABC", node)
    acknowledged: list[str] = []  # each client writes its own name
    script: list[tuple[Any, ...]] = []
    events_told = 0
    lines: list[str] = []
    played: list[tuple[str, int, Problem | None]] = []
    for number, (caption, scene) in enumerate(scenes.items(), 1):
        for verb, *names in map(str.split, scene.split(";")):
            if verb == "newest":
                sends = story(nodes, script, clients).of("send")
                messages = [send.detail for send in sends if [send.node, send.other] == names]
                script.append(("deliver", *names, messages[-1]))
            elif verb == "talk":
                script.append((verb, " ".join(names)))
            else:
                script.append((verb, *names))
            trace = story(nodes, script, clients)
            # Otherwise, a bug or a placeholder would look like a scripted crash, and the next command would get stuck.
            for error in trace.of("error"):
                error_type = NotImplementedError if "NotImplementedError" in str(error.detail) else RuntimeError
                raise error_type(f"{error.node}: {said(error.detail)}")
        lines.append(f"{number}. {caption}")
        problems: list[Problem] = []
        for step in handled(trace):
            if step.at >= events_told:
                lines += _step_lines(trace, step, acknowledged, problems)
        events_told = len(trace)
        states = trace.state(events_told - 1)
        lines += _node_lines(states, fields.split(), acknowledged, problems, is_final=number == len(scenes))
        played.append((caption, events_told, problems[-1] if problems else None))
    trace = story(nodes, script, clients)
    title = _("Three nodes running {name}", name=getattr(node, "__name__", "Raft"))
    _show(trace, title, played, "\n".join(lines))
    if practice:
        _print_goal(practice, trace)


def _show(trace: Trace, title: str, scenes: list[tuple[str, int, Problem | None]], transcript: str) -> None:
    """Display the panel, with the transcript folded below it."""
    ipython = sys.modules.get("IPython")
    if not scenes or not hasattr(ipython and ipython.get_ipython(), "kernel"):
        print(transcript)
        return
    from IPython.display import display

    from faultlab.widgets.replay.traces import scenes_panel

    display(scenes_panel(trace, title, scenes))
    folded = html_tags.disclosure(_("View as text"), html_tags.tag("pre", transcript))
    display({"text/plain": transcript, "text/html": str(folded)}, raw=True)


def _print_goal(practice: str, trace: Trace) -> None:
    acknowledged: list[str] = []
    has_stale_read = False
    for step in handled(trace):
        for at, _request, value in step.answers:
            if trace[at].other == "reader":
                has_stale_read |= _is_stale(step, value, acknowledged)
            elif trace[at].other not in acknowledged:
                acknowledged.append(trace[at].other)
    if practice == "reads":
        is_met, goal = has_stale_read, _("Goal: the reader gets a stale value.")
    else:
        is_met, goal = {"ann", "cid"} <= set(acknowledged), _("Goal: `ann` and `cid` both get an OK.")
    print("✓" if is_met else "✗", goal)


def _is_stale(step: Handled, value: Any, acknowledged: list[str]) -> bool:
    overwritten = [None, *acknowledged][:-1]  # x starts as None, and only its latest value is current
    return step.kind == "request" and value in overwritten


def _step_lines(trace: Trace, step: Handled, acknowledged: list[str], problems: list[Problem]) -> Iterator[str]:
    """Say what a handler did. Add its acknowledged writes to `acknowledged`, and a stale read to `problems`."""
    if text := _describe(step):
        yield f"   {step.node} {text}"
    for at, _request, value in step.answers:
        client = trace[at].other
        if client == "reader":
            note = _("← stale read") if _is_stale(step, value, acknowledged) else ""
            if note:
                problems.append((step.node, f"{note.removeprefix('← ')}: x={value}"))
            yield f"   {step.node} → reader: x={value} {note}"
        elif client not in acknowledged:
            acknowledged.append(client)
            yield f"   {step.node} → {client}: OK"


def _node_lines(
    states: dict[str, Any], fields: list[str], acknowledged: list[str], problems: list[Problem], *, is_final: bool
) -> Iterator[str]:
    leader_terms = [state["term"] for state in states.values() if state.get("role") == raft.LEADER]
    for name, state in states.items():
        role, note = state.get("role") or _("(crashed)"), ""
        values = [f"{key}={_format_log(state[key]) if key == 'log' else state[key]}" for key in fields if key in state]
        if role == raft.LEADER and state["term"] == max(leader_terms):
            if leader_terms.count(state["term"]) > 1:
                note = _("← two leaders in one term")
            elif acknowledged and set(acknowledged) - {_client_of(entry) for entry in state["log"]}:
                note = _("← an acknowledged write is missing")
        elif role == raft.CANDIDATE and not leader_terms and is_final:
            note = _("← still no leader")
        if note:
            problems.append((name, note.removeprefix("← ")))
        yield f"     │ {name}  {role:9}  {'  '.join([*values, note])}".rstrip()


def _describe(step: Handled) -> str:
    """Describe a handler by the message it received and the last one it sent. Return "" if it isn't worth showing."""
    other = step.other
    last_sent = step.sends[-1][2] if step.sends else None
    match step.given, last_sent:
        case ("request_vote", term, *_), ("vote", _, granted) if granted:
            return _("grants {other} its vote for term {term}", other=other, term=term)
        case ("request_vote", term, *_), _:
            return _("denies {other} its vote for term {term}", other=other, term=term)
        case ("vote", term, True), ("append_entries", *_):
            return _("wins with {other}'s vote from term {term}", other=other, term=term)
        case ("append_entries", term, *_), ("appended", current, *_) if term < current:
            return _("rejects {other}'s AppendEntries: term {term} is over", other=other, term=term)
        case ("append_entries", _, index, *_), ("appended", _, False, _):
            return _("lacks {other}'s entry {index}, so {other} backs up", other=other, index=index)
        case ("append_entries", _, index, _, entries, _), _ if entries:
            return _(
                "gets {log} from {other}, starting at index {at}", log=_format_log(entries), other=other, at=index + 1
            )
    return ""


def _client_of(entry: Any) -> str:
    _term, (request, _call) = entry
    return str(request.partition(".")[0])


def _format_log(entries: Any) -> str:
    return "[" + ", ".join(f"{_client_of(entry)}@{entry[0]}" for entry in entries) + "]"


def ballots(acceptor: Any, *scenes: str, size: int = 3, pick: Callable[[Any], Any] = max) -> None:
    """Play the proposers' part in scenes such as `prepare 1 a1 a2` and `accept 1 east a1 a2`.

    A scene has a ballot number, for `accept` the preferred value, and the acceptors that get the message. If the
    promises reported any (ballot, value) pairs, the value in the one that `pick` returns is proposed instead."""
    nodes = {f"a{i + 1}": acceptor() for i in range(size)}
    inbox: dict[str, Any] = {}  # an acceptor's `ctx.send` leaves its response here
    contexts = {name: SimpleNamespace(name=name, disk={}, peers=[], send=inbox.__setitem__) for name in nodes}
    for name, node in nodes.items():
        node.on_start(contexts[name])
    responses: dict[tuple[str, str], dict[str, Any]] = defaultdict(dict)  # by (kind, proposer), then by acceptor
    chosen_values = set()
    for kind, ballot, *names in map(str.split, scenes):
        proposer, note = f"p{ballot}", ""
        message: tuple[Any, ...] = (kind, (int(ballot), proposer))
        if kind == "accept":
            preferred = names.pop(0)
            promises = responses["promise", proposer].values()
            reports = [report for report in promises if report[1] is not None]  # (accepted ballot, accepted value)
            value = pick(reports)[1] if reports else preferred
            message += (value,)
            if value != preferred:
                note = _("(wanted {wish}, but adopts a reported value)", wish=preferred)
        print(f"{proposer}: {kind} {ballot}", *message[2:], note)
        for name in names:
            node = nodes[name]
            getattr(node, kind)(contexts[name], proposer, *message[1:])
            if response := inbox.pop(proposer, None):
                responses[response[0], proposer][name] = response[2:]
            action = _("responds") if response else _("ignores it")
            accepted = "-" if node.accepted_value is None else f"{node.accepted_value}@{node.accepted_ballot[0]}"
            print(f"   {name} {action:10} │ promised={node.promised[0]}  accepted={accepted}")
        if kind == "accept" and 2 * len(responses["accepted", proposer]) > size:
            chosen_values.add(value)
            note = _("← two different values are chosen") if len(chosen_values) > 1 else ""
            print("  ", _("★ {value} is chosen", value=value), note)
