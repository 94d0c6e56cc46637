"""Scripted Raft situations that are too deep for the model checker to reach on its own, and timed runs to watch.

    stage = figure_8(dict.fromkeys("ABCDE", Raft))
    explore(nodes, safety(), **stage.then(timers=1))

A `Stage` is a schedule prefix for the model checker to continue from. It's built by running a script on the actual
nodes, so it works for any class that follows the contract in `models/raft.py`, even one that sends extra messages.
A script can use any action from `sim/cluster.py`, and these shorthands:

    ("timeout", node)        fire the node's election timer
    ("ask", client, node)    send the client's next request to the node
    ("talk", "A B")          deliver messages among these nodes until none are left
    ("silence",)             drop all in-flight messages
    ("silence", "B", "A")    drop all except those from B to A
    ("crash", node), ("restart", node)

A `Preset` is a timed run in a `World`. Each node has a fixed election timeout, so the run is the same for everyone.

Source: D. Ongaro, J. Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", 2014:
Figure 8 for an entry that's on a majority but isn't committed, and section 5.2 for split votes.
"""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from faultlab.models.raft import Raft
from faultlab.models.raft_properties import safety
from faultlab.sim import Client, Constant, Exploration, Link, Network, Scenario, Trace, World, explore
from faultlab.sim.cluster import Budget, Cluster, _reached
from faultlab.sim.faults import crash, heal, partition, restart
from faultlab.sim.messages import msg
from faultlab.sim.node import Factory, is_called
from faultlab.sim.plain import Plain
from faultlab.sim.search import Action

Nodes = Mapping[str, Factory]
Script = Sequence[tuple[Any, ...]]
TALK_MAX = 500  # a "talk" step that delivers this many messages is assumed to loop forever
PLENTY = 1_000_000  # an effectively unlimited fault budget


@dataclass(frozen=True)
class Stage:
    prefix: tuple[Action, ...]
    clients: tuple[Client, ...] = ()

    def then(self, *, timers: int = 0, crashes: int = 0, losses: int = 0, **more: Any) -> dict[str, Any]:
        """Return arguments for `explore` that start from this stage and allow this many more events of each kind."""
        spent = Counter(action[0] for action in self.prefix)
        timers += spent["timer"]
        crashes += spent["crash"]
        losses += spent["lose"]
        budget = {"timers": timers, "crashes": crashes, "losses": losses}
        return {"prefix": self.prefix, "clients": self.clients, **budget, **more}


class Stuck(ValueError):
    """The nodes can't take the script's step `wanted`. `trace` has the steps up to that point."""

    def __init__(self, what: str, trace: Trace, wanted: Action = ()) -> None:
        super().__init__(what)
        self.trace, self.wanted = trace, wanted


def staged(nodes: Nodes, script: Script, clients: Sequence[Client] = (), **more: Any) -> Stage:
    """Run a script on the nodes, or raise `Stuck`. `more` goes to `Cluster`, as in `steppers` or `network`."""
    return Stage(tuple(_run_script(nodes, script, clients, more).actions), tuple(clients))


def story(nodes: Nodes, script: Script, clients: Sequence[Client] = (), **more: Any) -> Trace:
    """Run a script as `staged` does, and return its trace."""
    runner = _run_script(nodes, script, clients, more)
    return runner.cluster.trace(runner.actions)


def _run_script(nodes: Nodes, script: Script, clients: Sequence[Client], options: Mapping[str, Any]) -> "_ScriptRunner":
    budget = Budget(losses=PLENTY, crashes=PLENTY)
    runner = _ScriptRunner(Cluster(nodes, budget=budget, clients=clients, **options))
    for number, (command, *arguments) in enumerate(script, 1):
        match command:
            case "timeout":
                runner.step(number, ("timer", arguments[0], "election"))
            case "ask":
                runner.step(number, ("request", *arguments))
            case "restart":
                runner.step(number, ("restart", arguments[0], True))
            case "talk":
                runner.deliver_among(number, arguments[0].split())
            case "silence":
                runner.drop_all_except(arguments)
            case _:
                runner.step(number, (command, *arguments))
    return runner


class _ScriptRunner:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.state = cluster.begun
        self.actions: list[Action] = []  # an action on a message is (kind, sender, recipient, message)

    def step(self, number: int, wanted: Action) -> None:
        if not self.take_first(lambda action: _matches(wanted, action)):
            raise self.stuck_error(f"step {number} of the script: {wanted!r} is not possible here", wanted)

    def stuck_error(self, problem: str, wanted: Action = ()) -> Stuck:
        trace = self.cluster.trace(self.actions, msg("Steps completed before the scenario got stuck"))
        return Stuck(problem, trace, wanted)

    def take_first(self, matches: Callable[[Action], bool]) -> bool:
        """Take the first enabled action that matches, and return whether there was one."""
        for action, successor in self.cluster._choices(self.state):
            if matches(action):
                self.actions.append(action)
                self.state = _reached(successor)
                return True
        return False

    def deliver_among(self, number: int, names: Sequence[str]) -> None:
        for _message in range(TALK_MAX):
            if not self.take_first(lambda action: action[0] == "deliver" and set(action[1:3]) <= set(names)):
                return
        raise self.stuck_error(f"step {number} of the script: {', '.join(names)} do not stop talking")

    def drop_all_except(self, spared_link: Sequence[str]) -> None:
        while self.take_first(lambda action: action[0] == "lose" and list(action[1:3]) != list(spared_link)):
            pass


def _matches(wanted: Action, action: Action) -> bool:
    """Whether a step describes this action. It may omit trailing fields, or give only a message's type."""
    if len(wanted) == 4 and isinstance(wanted[3], str) and wanted[:3] == action[:3]:
        return is_called(action[3], wanted[3])
    return wanted == action[: len(wanted)]


def asking(*names: str) -> list[Client]:
    """Create clients that each write a different value, and can contact A, B, or C."""
    return [Client(name, [("write", "x", i)], to="A B C") for i, name in enumerate(names, 1)]


_SEND_ANNS_WRITE: Script = [("timeout", "A"), ("talk", "A B C"), ("ask", "ann", "A")]  # to A, once it has won term 1
_COMMIT_ANNS_WRITE: Script = [*_SEND_ANNS_WRITE, ("talk", "A B C")]  # on all three nodes


def leader(nodes: Nodes, **more: Any) -> Stage:
    """A is the leader in term 1, and every node knows it. Ann hasn't sent her write yet."""
    everyone = " ".join(nodes)
    return staged(nodes, [("timeout", "A"), ("talk", everyone)], asking("ann"), **more)


def busy_leader(nodes: Nodes, **more: Any) -> Stage:
    """Three nodes. A is the leader in term 1, and has received writes from Ann and Bob. Neither is replicated yet."""
    return staged(nodes, [*_SEND_ANNS_WRITE, ("ask", "bob", "A")], asking("ann", "bob"), **more)


def rivals(nodes: Nodes, **more: Any) -> Stage:
    """Three nodes. A and B are candidates in term 1, and their vote requests are in flight."""
    return staged(nodes, [("timeout", "A"), ("timeout", "B")], **more)


def split_vote(nodes: Nodes, **more: Any) -> Stage:
    """Five nodes. A and B are candidates in term 1. C has voted for A and D for B, but both votes are in flight."""
    script = [
        ("timeout", "A"),
        ("timeout", "B"),
        ("deliver", "A", "C", "request_vote"),
        ("deliver", "B", "D", "request_vote"),
        ("lose", "A", "B", "request_vote"),
        ("lose", "B", "A", "request_vote"),
    ]
    return staged(nodes, script, **more)


def tie(nodes: Nodes, **more: Any) -> Stage:
    """Three nodes, each of which voted for itself in term 1 and rejected the others. No messages are in flight."""
    script = [("timeout", "A"), ("timeout", "B"), ("timeout", "C"), ("talk", "A B C")]
    return staged(nodes, script, **more)


def old_votes(nodes: Nodes, **more: Any) -> Stage:
    """Three nodes. A and C are candidates in term 2, and two votes for A from term 1 are still in flight."""
    script = [
        ("timeout", "A"),
        ("deliver", "A", "B", "request_vote"),
        ("deliver", "A", "C", "request_vote"),
        ("timeout", "A"),
        ("timeout", "C"),
    ]
    return staged(nodes, script, **more)


def stale_leader(nodes: Nodes, **more: Any) -> Stage:
    """Three nodes. A still considers itself the leader in term 1, and has two unreplicated entries.

    B is the leader in term 2, and has committed Dan's entry with C. A's log is longer, but ends in an older term."""
    script = [
        *_COMMIT_ANNS_WRITE,
        ("ask", "bob", "A"),
        ("lose", "A", "B", "append_entries"),
        ("lose", "A", "C", "append_entries"),
        ("ask", "cid", "A"),
        ("timeout", "B"),
        ("lose", "B", "A", "request_vote"),
        ("deliver", "B", "C", "request_vote"),
        ("deliver", "C", "B", "vote"),
        ("deliver", "B", "C", "append_entries"),
        ("deliver", "C", "B", "appended"),
        ("lose", "B", "A", "append_entries"),
        ("ask", "dan", "B"),
        ("lose", "B", "A", "append_entries"),
        ("deliver", "B", "C", "append_entries"),
        ("deliver", "C", "B", "appended"),
    ]
    return staged(nodes, script, asking("ann", "bob", "cid", "dan"), **more)


def rejoin(nodes: Nodes, **more: Any) -> Stage:
    """Three nodes. A, the leader in term 1, has committed Ann's entry on all nodes, and Bob's on A and B.

    C timed out twice while partitioned, and is now rejoining as a candidate in term 3."""
    script = [
        *_COMMIT_ANNS_WRITE,
        ("ask", "bob", "A"),
        ("talk", "A B"),
        ("silence",),
        ("timeout", "C"),
        ("silence",),
        ("timeout", "C"),
    ]
    return staged(nodes, script, asking("ann", "bob"), **more)


def succession(nodes: Nodes, **more: Any) -> Stage:
    """Three nodes. Ann's entry from A's term 1 reached only B, which is now a candidate in term 2.

    Her write may or may not commit. Bob hasn't sent his yet."""
    script = [*_SEND_ANNS_WRITE, ("deliver", "A", "B", "append_entries"), ("silence",), ("timeout", "B")]
    return staged(nodes, script, asking("ann", "bob"), **more)


def old_answers(nodes: Nodes, **more: Any) -> Stage:
    """Five nodes. B's acknowledgment of two entries from A's term 1 is still in flight.

    Since then, C overwrote both entries on A in term 2. A now leads term 3, with a new entry at index 2."""
    script = [
        ("timeout", "A"),
        ("talk", "A B C D E"),
        ("ask", "ann", "A"),
        ("ask", "bob", "A"),
        ("deliver", "A", "B", "append_entries"),
        ("deliver", "A", "B", "append_entries"),
        ("silence", "B", "A"),
        ("timeout", "C"),
        ("talk", "C D E"),
        ("ask", "cid", "C"),
        ("deliver", "C", "A", "append_entries"),
        ("deliver", "C", "A", "append_entries"),
        ("silence", "B", "A"),
        ("timeout", "A"),
        ("talk", "A D E"),
        ("silence", "B", "A"),
        ("ask", "dan", "A"),
    ]
    return staged(nodes, script, asking("ann", "bob", "cid", "dan"), **more)


def figure_8(nodes: Nodes, **more: Any) -> Stage:
    """Figure 8 of the paper through step (c), with A to E as S1 to S5.

    A is the leader in term 4, and has replicated its entry from term 2 to a majority. E has restarted with its entry
    from term 3, and its vote requests for term 4 were lost. If E starts term 5, it can win and overwrite A's entry."""
    script = [
        ("timeout", "C"),
        ("talk", "A B C D E"),
        ("ask", "ann", "C"),  # index 1, term 1
        ("talk", "A B C D E"),
        ("timeout", "A"),
        ("talk", "A B C D E"),
        ("ask", "bob", "A"),  # (a) index 2, term 2
        ("talk", "A B"),
        ("silence",),
        ("crash", "A"),
        ("timeout", "E"),
        ("talk", "C D E"),
        ("silence",),
        ("ask", "cid", "E"),  # (b) index 2, term 3
        ("silence",),
        ("crash", "E"),
        ("restart", "A"),
        ("timeout", "A"),  # term 3, which A can't win, because C and D have voted for E
        ("silence",),
        ("timeout", "A"),
        ("talk", "A B C"),  # (c) term 4
        ("silence",),
        ("restart", "E"),
        ("timeout", "E"),
        ("silence",),
    ]
    clients = [Client(name, [("write", "x", i)], to="A C E") for i, name in enumerate(("ann", "bob", "cid"), 1)]
    return staged(nodes, script, clients, **more)


def search_from(stage: Callable[[Nodes], Stage], node: Factory, names: str = "ABC", **budget: int) -> Exploration:
    """Model check the safety properties in the paper's Figure 3 from a stage. `budget` goes to `Stage.then`."""
    nodes = dict.fromkeys(names, node)
    return explore(nodes, safety(), audit=False, **stage(nodes).then(**budget))


@dataclass(frozen=True)
class Preset:
    """A timed run to watch. `timeouts_s` has each node's fixed election timeout."""

    title: str
    timeouts_s: Mapping[str, float]
    scenario: Scenario

    def nodes(self, kind: Callable[..., Raft] = Raft, **options: Any) -> dict[str, Factory]:
        """Return factories for nodes of class `kind`, which must accept `election_timeout_s` and `options`."""
        return {name: partial(kind, election_timeout_s=(s, s), **options) for name, s in self.timeouts_s.items()}

    def run(self, kind: Callable[..., Raft] = Raft, **options: Any) -> Trace:
        return World(self.nodes(kind, **options), self.scenario).run().trace(self.title)


SLOW, QUICK = Constant(0.015), Constant(0.005)  # message latencies, in seconds
NETWORK = Network(Constant(0.01))


def _writer(name: str, value: Plain, to: str, at_s: float) -> Client:
    return Client(name, [("write", "x", value)], to=to, start_s=at_s)


def _preset(title: str, timeouts_s: Sequence[float], network: Network = NETWORK, **scenario: Any) -> Preset:
    timeouts_by_node = dict(zip("ABCDE", timeouts_s, strict=False))
    return Preset(title, timeouts_by_node, Scenario(network=network, **scenario))


ONE_CABLE = _preset(
    "One cable of three",
    timeouts_s=(1.0, 1.8, 1.2),
    until_s=9.0,
    faults=partition("A | C", 2.0),  # never heals; both still reach B
    # C misses this write, so B keeps voting for A, as in Cloudflare's postmortem. In an idle cluster A and C alternate.
    clients=[_writer("ann", 1, "A", 2.2)],
)
NEW_LEADER = _preset("The leader crashes", (1.0, 1.2, 1.8), until_s=6.0, faults=[crash("A", 2.0), restart("A", 4.5)])
SPLIT_VOTE = _preset(
    "Split vote",
    timeouts_s=(0.2, 0.206, 0.6, 0.6, 0.6),
    until_s=1.0,
    # E is down, so a candidate needs three of the four remaining votes. C hears from A first, and D from B.
    faults=[crash("E", 0.1)],
    network=Network(SLOW, links={("A", "C"): Link(QUICK), ("B", "D"): Link(QUICK)}),
)
STALE_LEADER = _preset(
    "Stale leader",
    timeouts_s=(0.15, 0.3, 0.6, 0.6, 0.6),
    until_s=3.0,
    faults=partition("A | B C D E", 1.0, 2.2),
    clients=[
        _writer("ann", 1, "A", 0.5),
        _writer("bob", 2, "A", 1.3),  # A appends this entry, but it's overwritten later
        _writer("cid", 3, "B", 1.6),
    ],
)
MINORITY_PARTITION = _preset(
    "Minority partition",
    timeouts_s=(0.15, 0.6, 0.3, 0.6, 0.6),
    until_s=3.5,
    faults=partition("A B | C D E", 1.0, 2.5),
    clients=[
        Client("ann", [("write", "x", i) for i in range(8)], to="A B", start_s=0.5, pause_s=0.2, timeout_s=0.4),
        Client("bob", [("write", "y", i) for i in range(8)], to="C D E", start_s=0.5, pause_s=0.2, retry=True),
    ],
)
OLD_TERM = _preset(
    "A leader comes back with an old term",
    timeouts_s=(0.15, 0.3, 0.6, 0.6, 0.6),
    until_s=3.0,
    faults=[crash("A", 1.0), restart("A", 2.0)],
    clients=[_writer("ann", 1, "A", 0.5), _writer("bob", 2, "B", 1.6), _writer("cid", 3, "B", 2.5)],
)
HIGH_TERM = _preset(
    "A node comes back with a high term",
    timeouts_s=(0.15, 0.6, 0.6, 0.6, 0.3),
    until_s=3.0,
    faults=partition("A B C D | E", 1.0, 2.0),
    clients=[Client("ann", [("write", "x", i) for i in range(9)], to="A B C D E", start_s=0.5, retry=True)],
)
FIGURE_8 = _preset(
    "Figure 8",
    timeouts_s=(0.15, 2.0, 2.0, 2.0, 0.4),
    until_s=4.0,
    faults=[
        [crash("A", 0.6), restart("A", 0.62)],  # A is reelected in term 2
        [partition("A B | C D E", 0.95), crash("A", 1.1)],  # (a)
        [partition("B | C D E", 1.12), partition("A B C D | E", 1.44), crash("E", 1.5)],  # (b)
        [partition("A B C | D E", 1.55), restart("A", 1.6)],  # (c)
        [crash("A", 2.1), heal(2.1), restart("E", 2.1), restart("A", 3.3)],  # (d)
    ],
    clients=[
        _writer("ann", 1, "A", 0.4),
        _writer("bob", 2, "A", 1.0),
        _writer("cid", 3, "E", 1.46),
        _writer("dan", 4, "E", 3.4),
    ],
)
