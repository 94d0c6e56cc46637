"""Everyday Python in nodes: every engine accepts the same values, and a node behaves the same in each."""

import pickle
import socket
import sys
import threading
from collections import defaultdict, deque
from dataclasses import dataclass, field
from functools import cached_property, partial
from typing import NamedTuple

import pytest
from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

from faultlab.sim import Client, HandlerWarning, Node, Scenario, Trace, World, always, explore, simulate, sometimes
from faultlab.sim.codec import Classes
from faultlab.sim.node import label
from faultlab.sim.plain import from_literal, literal, plain
from faultlab.widgets.kit.player import Wire
from tests import values
from tests.values import Doubled, Entry, First, Helper, Kind, Role, Second, Ticket, Update


@pytest.mark.parametrize("name", values.SUPPORTED)
def test_every_engine_keeps_a_value_and_its_types(name):
    values.check_supported(name)


@pytest.mark.parametrize("name", values.UNSUPPORTED)
def test_every_engine_rejects_a_value_with_the_same_line(name):
    values.check_unsupported(name)


def test_names_can_be_enums_and_sentinels_keep_their_identity():
    values.check_names_and_identity()


def test_a_sentinel_is_found_in_code_that_belongs_to_no_module_and_after_a_rerun():
    scope = {"__name__": "notebook", "Node": Node, "Nobody": values.Nobody}
    for _run in range(2):
        exec("A, B = object(), Nobody()\nclass Keeps(Node):\n    def on_start(self, ctx): self.x = [A, B]", scope)
        assert simulate({"A": scope["Keeps"]}, 1).at(1)["A"]["x"] == [scope["A"], scope["B"]]


def test_an_empty_object_without_a_name_is_still_copied():
    original = values.Nobody()
    assert plain(original) is not original


def test_a_socket_in_a_call_is_rejected_with_its_path():
    with socket.socket() as unconnected, pytest.raises(TypeError) as caught:
        Client("ann", ["x", Helper(unconnected)], "A")
    assert str(caught.value) == "client 'ann' can't send calls[1].held: socket objects can't be copied"


def test_without_recorded_states_an_unsupported_value_is_a_warning():
    class Locks(Node):
        def on_start(self, ctx):
            self.lock = threading.Lock()

    with pytest.warns(HandlerWarning, match="^A can't store self.lock: lock objects can't be copied$"):
        simulate({"A": Locks}, states=False)


def test_a_copy_works_like_the_original_and_runs_no_constructor():
    zeros, nested, scaled = plain(values.SUPPORTED["lambda factories"]())
    assert (zeros["a"], nested["a"]["b"], scaled["a"]) == (0, 0, [0, 0, 0])
    assert plain(Doubled(amount=2)).amount == 4
    assert plain([Role.LEADER])[0] is Role.LEADER
    original = Entry(1, [Ticket()])
    plain(original).command[0].acks.append("B")
    assert original.command[0].acks == []


def test_a_frozen_object_is_copied_if_it_can_still_change():
    @dataclass(frozen=True)
    class Lazy:
        @cached_property
        def size(self):
            return 1

    original = Lazy()
    assert plain(original).size == 1 and vars(original) == {}


class Ticking(Node):
    """Runs `tick` twice and keeps what it returns."""

    def on_start(self, ctx):
        self.results = []
        self.setup(ctx)
        ctx.set_timer("tick", 1)

    def on_timer(self, ctx, timer):
        result = self.tick(ctx)
        self.results.append(result)
        if len(self.results) < 2:
            ctx.set_timer("tick", 1)


@dataclass
class DataclassNode(Ticking):
    seen: list = field(default_factory=list)

    def setup(self, ctx):
        pass

    def tick(self, ctx):
        self.seen.append(0)
        return len(self.seen)


class SlottedNode(Ticking):
    __slots__ = ("count",)

    def setup(self, ctx):
        self.count = 0

    def tick(self, ctx):
        self.count += 1
        return self.count


class Dispatches(SlottedNode):
    def setup(self, ctx):
        self.count, self.table = 0, {"add": self.__add, "one": partial(self.__add, 1), "read": lambda: self.count}

    def __add(self, amount):
        self.count += amount

    def tick(self, ctx):
        self.table["add"](0)
        self.table["one"]()
        return self.table["read"]()


class PointsBack(Ticking):
    def setup(self, ctx):
        self.count, self.helper, self.ctx = 0, Helper(self), ctx

    def tick(self, ctx):
        self.helper.held.count += self.ctx is ctx
        return self.count


class SharesAnObject(Ticking):
    def setup(self, ctx):
        ticket = Ticket()
        self.pending, self.queue = {Entry(7): ticket}, deque([(0, ticket)])

    def tick(self, ctx):
        self.pending[Entry(7)].acks.append("B")
        return len(self.queue[0][1].acks) if (0, self.pending[Entry(7)]) in self.queue else None


class SharesAList(Ticking):
    def setup(self, ctx):
        self.rows = [[]] * 2
        self.add, self.lookalike = self.rows[0].append, []

    def tick(self, ctx):
        self.add(0)
        return len(self.rows[1]) + len(self.lookalike)


class MutatesInPlace(Ticking):
    def setup(self, ctx):
        self.helper = Helper(defaultdict(lambda: len(ctx.peers) * 0))

    def tick(self, ctx):
        self.helper.held["n"] += 1
        return self.helper.held["n"]


@pytest.mark.parametrize(
    "node", [DataclassNode, SlottedNode, Dispatches, PointsBack, SharesAnObject, SharesAList, MutatesInPlace]
)
def test_a_node_behaves_the_same_whether_it_stays_alive_or_is_rebuilt(node):
    trace = simulate({"B": node}, 3)
    expected = trace.at(3)["B"]
    assert expected["results"] == [1, 2]
    original = World({"B": node}, Scenario(3)).run(1.5)
    assert original.copy().run().trace() == original.run().trace() == trace == Trace.from_json(trace.to_json())
    found = explore({"B": node}, [sometimes("done", lambda s: len(s["B"].results) == 2)], audit=False).trace("done")
    assert literal(found.at(3)["B"]) == literal(expected)
    judged = values.through_the_judge(node, [("start",), ("timer", "tick"), ("timer", "tick")])
    assert judged["fields"]["results"] == [1, 2]


def test_a_trace_records_an_object_only_when_it_changes():
    class Idle(Ticking):
        def setup(self, ctx):
            self.still, self.busy = Helper([Ticket(), self.tick]), Helper(Ticket())

        def tick(self, ctx):
            self.busy.held.acks.append(1)

    trace = simulate({"A": Idle}, 3)
    assert [sorted(changed) for changed in trace.changes.values()][1:] == [["busy", "results"]] * 2
    assert [trace.at(at_s)["A"]["busy"].held.acks for at_s in (0, 1, 2)] == [[], [1], [1, 1]]


def test_a_growing_log_is_recorded_and_validated_at_every_step():
    class Appends(Ticking):
        def setup(self, ctx):
            self.log = [Entry(0)]

        def tick(self, ctx):
            self.log.append(Entry(1, threading.Lock() if self.results else None))

    trace = simulate({"A": Appends}, 3)
    assert [trace.at(at_s)["A"]["log"] for at_s in (0, 1)] == [[Entry(0)], [Entry(0), Entry(1)]]
    assert "self.log[2].command: lock" in trace.errors[0].error


class Ping(NamedTuple):
    number: int


class Pong(NamedTuple):
    number: int


@pytest.mark.parametrize(
    "pair", [(Ping(1), Pong(1)), (First(1), Second(1)), (b"x", bytearray(b"x")), (Helper(1), Helper(2))]
)
def test_the_model_checker_tells_lookalike_messages_apart(pair):
    def second(message):
        return type(message) is type(pair[1]) and literal(message) == literal(pair[1])

    class Sends(Node):
        def on_start(self, ctx):
            self.heard = []
            for message in pair:
                ctx.send("A", message)

        def on_message(self, ctx, sender, message):
            self.heard.append(second(message))

    result = explore({"A": Sends}, [always("in order", lambda s: s["A"].heard[:1] != [True])], audit=False)
    assert result.trace().at(1)["A"]["heard"] == [True]
    if not isinstance(pair[1], bytearray):
        staged = explore({"A": Sends}, prefix=[("deliver", "A", "A", plain(pair[1]))], audit=False)
        assert staged.cluster.trace([]).at(1)["A"]["heard"] == [True]


def test_symmetry_renames_nodes_inside_objects():
    class Greets(Node):
        def on_start(self, ctx):
            self.by_name, self.same = {}, {}
            ctx.broadcast(Update(0, frozenset({ctx.name})))

        def on_message(self, ctx, sender, message):
            self.by_name[Entry(0, sender)] = self.same[sender] = Helper(message)

    full, reduced = (explore(dict.fromkeys("ABC", Greets), symmetry=groups, audit=False) for groups in ([], ["ABC"]))
    # There are 64 directed graphs on three named nodes, and 16 on three unnamed ones.
    assert (full.states, reduced.states, reduced.suspicions) == (64, 16, ())


def test_a_property_cannot_change_a_defaultdict_by_reading_it():
    class Votes(Node):
        def on_start(self, ctx):
            self.votes = defaultdict(set)
            ctx.set_timer("count", 1)

        def on_timer(self, ctx, timer):
            self.count = len(self.votes)

    unchanged = always("empty", lambda s: s["A"].votes["x"] == set() and not s["A"].votes and not s["A"].get("count"))
    assert simulate({"A": Votes}, 2, properties=[unchanged]) and explore({"A": Votes}, [unchanged], audit=False)


def test_stored_runs_get_their_classes_back():
    node = values.carrier(lambda: Entry(1, Role.LEADER))
    nodes = dict.fromkeys("AB", node)
    trace = simulate(nodes, 1, clients=[Client("ann", [Entry(2)], "A")])
    assert Trace.from_json(trace.to_json()).at(1)["A"]["made"].command.name == "LEADER"
    replayed = World(nodes, Scenario.from_json(trace.scenario)).run().trace()
    for again in (Trace.from_json(trace.to_json(), Classes(node)), pickle.loads(pickle.dumps(trace)), replayed):
        assert again.at(1)["A"] == {"made": Entry(1, Role.LEADER), "recovered": None, "call": Entry(2)}


def test_traces_differ_if_only_the_class_of_a_message_does():
    one, other = (simulate({"B": values.carrier(make)}, 1) for make in (lambda: Ping(1), lambda: Pong(1)))
    assert one != other


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        (Update("x"), "Update"),
        (Entry(1), "Entry"),
        (Helper(), "Helper"),
        (Role.LEADER, "LEADER"),
        ((Role.LEADER, 1), "LEADER"),
        ({"type": Kind.PING}, "ping"),
        ([Helper()], "Helper"),
        (deque([1]), "deque([1])"),
    ],
)
def test_a_message_is_labeled_by_its_class(message, expected):
    assert label(message) == label(from_literal(literal(message))) == expected
    assert type(label(message)) is str


def test_the_player_and_the_terminal_show_values_as_they_are_written():
    node = values.carrier(lambda: Update(1, [Role.LEADER, Ticket()]))
    trace = simulate(dict.fromkeys("AB", node), 1, clients=[Client("ann", ["x"], "A")])
    text = "Update(index=1, value=[Role.LEADER, Ticket(acks=[])])"
    for shown in (trace, Trace.from_json(trace.to_json())):
        assert text in Wire().message(shown)["texts"] and text in shown.to_text()


CELLS = [
    """
from collections import defaultdict, namedtuple
from dataclasses import dataclass
from enum import Enum
from heapq import heappush
from itertools import count
from typing import ClassVar
from faultlab.sim import Node, explore, sometimes
Role = Enum("Role", "FOLLOWER LEADER")
Point = namedtuple("Point", "x y")
""",
    "@dataclass(frozen=True)\nclass Vote:\n    term: int = 1\n",
    "@dataclass(frozen=True)\nclass Vote:\n    limit: ClassVar[int] = 3\n    term: int = 2\n",
    """
FIRST = Vote()
class Nobody:
    pass
NOBODY = Nobody()
MISSING = object()
class Voter(Node):
    def on_start(self, ctx):
        self.role, self.votes, self.ids, self.heap = Role.FOLLOWER, defaultdict(lambda: 0), count(), []
        self.leader, self.last = NOBODY, MISSING
        ctx.broadcast(FIRST)

    def on_message(self, ctx, sender, message):
        if message == Vote() and self.leader is NOBODY and self.last is MISSING:
            self.role = Role.LEADER
            self.votes[message] += 1
            heappush(self.heap, Point(next(self.ids), message.limit))
result = explore(dict.fromkeys("AB", Voter), [sometimes("leads", lambda s: s["A"].role is Role.LEADER)])
""",
]


@pytest.mark.slow
def test_classes_from_notebook_cells_are_audited_in_another_process(monkeypatch, tmp_path):
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])
    shell = InteractiveShell(config=Config({"HistoryManager": {"enabled": False}}))
    for cell in CELLS:
        shell.run_cell(cell, store_history=True).raise_error()
    result = shell.user_ns["result"]
    assert (result.suspicions, result.unchecked, result.ok) == ((), "", True)
