"""Traces: events that are stored, states and causes that are derived, JSON out and in."""

import copy
import dataclasses
import json
import pickle
from itertools import permutations

import networkx as nx
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from faultlab.models import clocks
from faultlab.models.raft import Raft
from faultlab.sim import (
    Client,
    Exponential,
    Finding,
    Network,
    Node,
    Trace,
    crash,
    drop,
    duplicate,
    pause,
    random_faults,
    restart,
    simulate,
)
from faultlab.sim.trace import AT_NODE, CHECKPOINT_EVERY, GONE, Event
from tests.sampling import examples

NAMES = ["A", "B", "C"]


class Busy(Node):
    """Sends, sets timers, keeps and forgets fields, and stores."""

    def on_start(self, ctx):
        self.log, self.map = [], {"set": {1, 2}, (1, "x"): None}
        ctx.set_timer("t", 0.01)

    def on_timer(self, ctx, timer):
        self.log = [*self.log[-3:], round(ctx.now_s, 3)]
        if ctx.random.random() < 0.3:
            self.sometimes = (timer, 1.5, True)
        elif hasattr(self, "sometimes"):
            del self.sometimes
        ctx.disk["n"] = ctx.disk.get("n", 0) + 1
        if ctx.disk["n"] % 5 == 0:
            ctx.disk.clear()
        ctx.send(ctx.random.choice(ctx.peers), ("log", self.log, {"a", "b"}))
        ctx.set_timer("t", ctx.random.uniform(0.01, 0.1))

    def on_message(self, ctx, sender, message):
        self.map[sender] = message[1]
        if ctx.random.random() < 0.2:
            ctx.send(sender, ("back", [], set()))

    def on_request(self, ctx, request, call):
        if ctx.random.random() < 0.5:
            ctx.reply(request, self.map)


def busy(seed=1, until_s=2.0):
    network = Network(Exponential(0.05), loss=0.1, duplicate=0.1)
    faults = random_faults(seed, NAMES, until_s, crashes=3, pauses=2, disk_lost=0.5, repair_s=(0.05, 0.3))
    clients = [Client("ann", [("read", "x")] * 8, "A B", timeout_s=0.2)]
    return simulate(dict.fromkeys(NAMES, Busy), until_s, seed=seed, network=network, faults=faults, clients=clients)


TRACE = busy()


def test_a_trace_survives_json_with_its_tuples_sets_and_fields_that_are_gone():
    trace = TRACE.with_findings(Finding("one leader", "always", "violated", "A and B", 7))
    text = json.dumps(trace.to_json())
    back = Trace.from_json(json.loads(text))
    assert back == trace
    assert tuple(back.rows) == trace.rows
    assert json.dumps(back.to_json()) == text
    assert back.state(len(back) - 1) == trace.state(len(trace) - 1)
    assert any(value is GONE for fields in back.changes.values() for value in fields.values())
    assert back.findings == trace.findings


@settings(max_examples=examples(10), deadline=None)
@given(st.integers(0, 10**6))
def test_every_trace_survives_json(seed):
    trace = busy(seed, 0.7)
    assert Trace.from_json(json.loads(json.dumps(trace.to_json()))) == trace


def replayed(trace):
    """The states after every event, from the first event on, with nothing kept between."""
    states = {name: {} for name in trace.nodes}
    yield {name: dict(fields) for name, fields in states.items()}
    for index, event in enumerate(trace):
        if event.kind == "crash":
            states[event.node] = {k: v for k, v in states[event.node].items() if k.startswith("disk.")}
        for name, value in trace.changes.get(index, {}).items():
            states[event.node].pop(name, None)
            if value is not GONE:
                states[event.node][name] = value
        yield {name: dict(fields) for name, fields in states.items()}


@pytest.mark.parametrize("order", ["forwards", "backwards", "jumping"])
def test_the_state_at_any_index_is_that_of_a_replay_from_the_start(order):
    trace = busy(until_s=4.0)
    assert len(trace) > 2 * CHECKPOINT_EVERY
    right = list(replayed(trace))
    indexes = list(range(-1, len(trace)))
    indexes = {"forwards": indexes, "backwards": indexes[::-1], "jumping": indexes[::97] + indexes[::-89]}[order]
    for index in indexes:
        assert trace.state(index) == right[index + 1]


def test_the_states_of_a_run_are_those_that_the_nodes_had():
    """Each node keeps a copy of all its fields in a note; the trace must come to the same."""

    class Tells(Busy):
        def on_timer(self, ctx, timer):
            super().on_timer(ctx, timer)
            ctx.set_timer("t", 0.05)
            mine = vars(self) | {f"disk.{k}": v for k, v in ctx.disk.items()}
            ctx.send(ctx.name, mine)

        def on_message(self, ctx, sender, message):
            if sender != ctx.name:
                super().on_message(ctx, sender, message)

    trace = simulate(dict.fromkeys(NAMES, Tells), 1.5, faults=[crash("A", 0.5), restart("A", 0.7)])
    told = [(i, e.node, e.detail) for i, e in enumerate(trace) if e.kind == "send" and e.node == e.other]
    assert len(told) > 50
    for index, node, fields in told:
        assert trace.state(index)[node] == fields


def test_a_state_that_was_asked_for_may_be_changed_and_the_trace_stays():
    trace = busy()
    before = trace.state(300)
    changed = trace.state(300)
    for fields in changed.values():
        fields.get("log", []).append("spoilt")
        fields.clear()
    assert trace.state(300) == before


def test_a_trace_cannot_be_changed():
    with pytest.raises(dataclasses.FrozenInstanceError):
        TRACE.end_s = 5
    with pytest.raises(TypeError):
        TRACE.rows[0] = None
    with pytest.raises(TypeError):
        TRACE.changes[0] = {}
    with pytest.raises(TypeError):
        TRACE.timers[0] = {}


@pytest.mark.parametrize("index", [-2, len(TRACE), 10**9])
def test_there_is_no_state_after_an_event_that_does_not_exist(index):
    with pytest.raises(IndexError, match="out of range"):
        TRACE.state(index)


def test_events_are_found_by_kind_and_by_moment():
    assert TRACE[0] == Event(0.0, "start", "A", "", -1, "first")
    assert [e.kind for e in TRACE] == [row[1] for row in TRACE.rows]
    assert TRACE.of("send", "lose") == [e for e in TRACE if e.kind in ("send", "lose")]
    for moment_s in (-1.0, 0.0, 0.5, 1.7, 99.0):
        assert TRACE.index_at(moment_s) == sum(e.at_s <= moment_s for e in TRACE) - 1


def test_violated_lists_only_the_violated_findings():
    found = [Finding("a", "always", "violated"), Finding("b", "sometimes", "open"), Finding("c", "always", "violated")]
    assert TRACE.with_findings(*found).violated == ["a", "c"]


def test_the_condition_of_a_node_follows_its_faults():
    trace = simulate({"A": Busy, "B": Busy}, 2.0, faults=[pause("A", 0.5, 0.8), crash("A", 1.0), restart("A", 1.5)])
    at = [trace.status(trace.index_at(moment_s))["A"] for moment_s in (0.4, 0.6, 0.9, 1.2, 1.7)]
    assert at == ["up", "paused", "up", "crashed", "up"]


def vector_clocks(trace):
    """Fidge and Mattern: each process counts its events, and a message carries what its sender knows. A client is a
    process too; it sits beside the node that it asks. A copy is the network's: it knows what the message knew."""
    clocks, sent, told = {}, {}, {}
    for index, e in enumerate(trace):
        known = set()
        if e.node and e.kind not in ("duplicate", "lose", "give up"):
            known |= clocks.get(e.node, set())
        if e.kind in ("deliver", "lose"):
            known |= sent[e.number]
        if e.kind == "duplicate":
            known |= sent[e.detail]
        if e.kind in ("request", "give up"):
            known |= told.get(e.other, set())
        yield known
        known = known | {index}
        if e.node and e.kind not in ("duplicate", "lose", "give up"):
            clocks[e.node] = known
        if e.kind in ("send", "duplicate"):
            sent[e.number] = known
        if e.kind in ("request", "reply", "refuse", "give up"):
            told[e.other] = known


@settings(max_examples=examples(5), deadline=None)
@given(st.integers(0, 10**6))
def test_the_causal_past_of_an_event_is_what_its_vector_clock_knows(seed):
    trace = busy(seed, 1.0)
    for index, known in enumerate(vector_clocks(trace)):
        assert trace.causal_past(index) == known
        assert set(trace.causes(index)) <= known


@pytest.mark.parametrize("kinds", [(), ("deliver",), ("timer", "lose", "request")])
@pytest.mark.parametrize("seed", [1, 2])
def test_ancestors_in_the_happens_before_graph_are_the_causal_past(seed, kinds):
    trace = busy(seed, 1.0)
    graph = trace.happens_before(*kinds)
    assert list(graph) == [index for index, event in enumerate(trace) if not kinds or event.kind in kinds]
    for index in graph:
        assert graph.nodes[index]["event"] == trace[index]
        assert nx.ancestors(graph, index) == trace.causal_past(index) & set(graph)


def trace_stamps(trace: Trace) -> dict[int, clocks.Stamp]:
    """Lamport and vector timestamps for each node event in a trace, keyed by event index.

    Every event ticks the clock, even if one handler produces several. Clients don't count as processes. A duplicated
    message carries the timestamp of the original send.
    """
    origin: dict[int, object] = {}
    events, indexes = [], []
    for index, row in enumerate(trace.rows):
        _at_s, kind, node, _other, number, detail = row
        if kind == "duplicate":
            origin[number] = origin.get(detail, detail)
        if kind not in AT_NODE or not node:
            continue
        form = {"send": clocks.SEND, "deliver": clocks.RECEIVE}.get(kind, clocks.LOCAL)
        events.append(clocks.Event(node, form, str(origin.get(number, number)) if form != clocks.LOCAL else ""))
        indexes.append(index)
    return dict(zip(indexes, clocks.stamps(events), strict=True))


def test_a_run_s_clocks_agree_with_its_causal_past():
    trace = simulate(dict.fromkeys("ABC", Raft), 0.6, seed=4)
    made = trace_stamps(trace)
    assert len(made) > 40
    for index, stamp in made.items():
        past = trace.causal_past(index)
        for other, earlier in made.items():
            assert (earlier.vector < stamp.vector) == (other in past), (other, index)


def test_the_graph_has_a_path_exactly_where_the_vector_clocks_are_ordered():
    network = Network(Exponential(0.05), loss=0.1, duplicate=0.2)
    trace = simulate(dict.fromkeys(NAMES, Busy), 0.3, network=network)
    graph, stamps = trace.happens_before(), trace_stamps(trace)
    assert trace.of("duplicate") and trace.of("lose")
    for a, b in permutations(stamps, 2):
        assert nx.has_path(graph, a, b) == (stamps[a].vector < stamps[b].vector)


def test_every_event_has_its_own_position_to_the_right_of_its_causes_and_a_short_label():
    graph = TRACE.happens_before()
    pos = nx.get_node_attributes(graph, "pos")
    assert len(set(pos.values())) == len(TRACE)
    assert all(pos[cause][0] < pos[effect][0] for cause, effect in graph.edges)
    assert all(dashed == (pos[a][1] != pos[b][1]) for a, b, dashed in graph.edges(data="dashed"))
    for index, label in graph.nodes(data="label"):
        where, *_kind, what = label.split("\n")
        assert where.startswith(str(index)) and len(what) <= 16


def test_labels_name_the_message_and_a_lost_one_gets_its_own_row():
    class Greeter(Node):
        def on_start(self, ctx):
            ctx.broadcast(("hi", 0.1 + 0.2))

        def on_message(self, ctx, sender, message):
            pass

    trace = simulate({"A": Greeter, "B": Greeter}, 1, faults=[drop("B", "A", 1)])
    graph = trace.happens_before("send", "deliver", "lose")
    rows = {data["label"].partition(": ")[2]: data["pos"][1] for _index, data in graph.nodes(data=True)}
    assert rows == {"A → B\nhi 0.3": 0, "B → A\nhi 0.3": -1, "B ← A\nhi 0.3": -1, "lose\nhi 0.3": -2}


def test_a_misspelled_event_kind_is_rejected():
    with pytest.raises(ValueError, match="unknown event kind 'receive'"):
        TRACE.happens_before("receive")


def test_two_nodes_that_do_not_talk_have_nothing_in_each_others_past():
    class Silent(Busy):
        def on_timer(self, ctx, timer):
            ctx.set_timer("t", 0.1)

    trace = simulate({"A": Silent, "B": Silent}, 1.0)
    for index, event in enumerate(trace):
        assert {trace[i].node for i in trace.causal_past(index)} <= {event.node}


def test_the_text_has_a_line_for_each_event_and_names_what_is_carried():
    trace = simulate({"A": Busy, "B": Busy}, 0.5, faults=[duplicate("A", "B", 1), crash("B", 0.4)])
    lines = trace.to_text().splitlines()
    assert len(lines) == len(trace)
    copies = {e.number for e in trace.of("duplicate")}
    (arrival,) = [line for line, e in zip(lines, trace, strict=True) if e.kind == "deliver" and e.number in copies]
    assert "('log', [0.01]" in arrival
    assert any(line.endswith("B crash fault") for line in lines)


def test_the_history_of_a_trace_is_that_of_its_clients():
    operations = TRACE.history()
    assert len(operations) == len({e.detail[0] for e in TRACE.of("request")})
    replied = {e.detail[0] for e in TRACE.of("reply")}
    assert sum(not o.pending and not o.failed for o in operations) == len(replied)


GOOD = TRACE.to_json()


def but(**changes):
    return GOOD | changes


def event(**changes):
    row = dict(zip(("at_s", "kind", "node", "other", "number", "detail"), GOOD["events"][0], strict=True)) | changes
    return but(events=[list(row.values())])


@pytest.mark.parametrize(
    "garbage",
    [
        None,
        5,
        "trace",
        [],
        {},
        but(schema=2),
        {k: v for k, v in GOOD.items() if k != "events"},
        {k: v for k, v in GOOD.items() if k != "schema"},
        but(nodes=None),
        but(events=[[]]),
        but(events=[None]),
        but(events=[["x"]]),
        but(changes=[]),
        but(changes={"first": {}}),
        but(changes={"0": {"x": "len("}}),
        but(timers=[]),
        but(findings=[{"name": "x"}]),
        but(findings=[{"surprise": 1}]),
        event(kind="explode"),
        event(kind=["start"]),
        event(node="Z"),
        event(at_s="now"),
        event(number="1"),
        event(detail="open('x')"),
        event(detail=None),
    ],
)
def test_json_that_is_no_trace_is_a_value_error_in_one_line(garbage):
    with pytest.raises(ValueError) as caught:
        Trace.from_json(garbage)
    assert len(str(caught.value).splitlines()) == 1


def test_the_error_for_another_schema_names_both():
    with pytest.raises(ValueError, match="schema 99, but this version reads schema 1"):
        Trace.from_json(but(schema=99))


def test_a_trace_can_be_copied_and_pickled():
    assert copy.deepcopy(TRACE) == TRACE and pickle.loads(pickle.dumps(TRACE)) == TRACE
