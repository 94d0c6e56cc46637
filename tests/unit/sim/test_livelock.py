"""A loop violates `eventually` exactly if it's fair."""

import networkx as nx
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from faultlab import i18n
from faultlab.sim import Bounds, Node, Trace, always, eventually, explore, sometimes
from faultlab.sim.livelock import components
from faultlab.sim.search import play
from faultlab.widgets import result_card
from tests.sampling import examples

DONE = eventually("done", lambda s: any(n.get("done") for n in s.up))


class Polite(Node):
    def on_start(self, ctx):
        self.done = False
        if ctx.name == "A":
            ctx.send("B", "hello")

    def on_message(self, ctx, sender, message):
        ctx.send(sender, "after you")


class Impatient(Polite):
    def on_start(self, ctx):
        super().on_start(ctx)
        ctx.set_timer("give up", 1)

    def on_timer(self, ctx, timer):
        self.done = True


class Reassured(Impatient):
    def on_message(self, ctx, sender, message):
        super().on_message(ctx, sender, message)
        ctx.set_timer("give up", 1)


class Ticks(Node):
    def on_start(self, ctx):
        self.done = False
        ctx.set_timer("tick", 1)

    def on_timer(self, ctx, timer):
        ctx.set_timer("tick", 1)


def search(node, *more, names="AB", **options):
    return explore(dict.fromkeys(names, node), [DONE, *more], audit=False, **options)


def closes(result):
    stem = result.paths["done"]
    states = play(result.cluster, stem + result.loops["done"])
    return states[len(stem)] == states[-1]


@pytest.mark.parametrize("options", [{}, {"network": "fifo"}, {"score": lambda s: 0}, {"prefix": [("deliver", "A")]}])
def test_a_livelock_is_a_counterexample_with_a_marked_loop(options):
    result = search(Polite, **options)
    assert result.findings[0].status == "violated" and closes(result)
    assert "a loop of 2 steps can repeat forever, even under weak fairness" in str(result)
    trace = result.trace()
    steps = [event.detail or event.kind for event in trace.of("deliver", "note")]
    assert steps == ["deliver", "loop starts", "deliver", "deliver", "loop repeats"]
    assert trace.violated == ["done"] and trace[trace.findings[0].event - 1].detail == "loop starts"
    assert Trace.from_json(trace.to_json()) == trace


def test_the_card_explains_the_loop_in_both_languages():
    card = result_card(search(Polite))
    assert "weak fairness" in card.text and "The loop starts after 1 step." in card.text
    with i18n.speaking("ru"):
        assert "слабой справедливости" in card.text and "trace('done')" in card.text


def test_a_livelock_is_found_even_if_other_runs_succeed():
    class Lucky(Polite):
        def on_start(self, ctx):
            self.done, self.first = False, None
            if ctx.name == "A":
                ctx.send("B", "stop")
                ctx.send("B", "go")

        def on_message(self, ctx, sender, message):
            self.first = self.first or message
            self.done = self.first == "stop"
            if not self.done and message != "stop":
                ctx.send(sender, "go")

    assert search(Lucky).findings[0].status == "violated"


def test_a_loop_that_starves_a_timer_or_a_message_is_not_a_counterexample():
    class Interrupted(Polite):
        def on_start(self, ctx):
            super().on_start(ctx)
            ctx.send(ctx.name, "stop")

        def on_message(self, ctx, sender, message):
            self.done |= message == "stop"
            if message != "stop":
                ctx.send(sender, "after you")

    for node in (Impatient, Interrupted):
        result = search(node)
        assert result and "assumes weak fairness" in result.findings[0].because


def test_a_timer_that_the_loop_keeps_restarting_never_has_to_fire():
    assert search(Reassured).findings[0].status == "violated"


def test_a_timer_that_only_the_budget_holds_back_leaves_the_property_open():
    result = search(Impatient, timers=0)
    assert result.findings[0].status == "open" and "raise timers" in result.findings[0].because
    assert closes(result) and not result.trace("done").violated
    assert "To step through the loop" in result_card(result).text


@pytest.mark.parametrize("options", [{}, {"walks": 1}])
def test_steps_that_change_nothing_are_a_loop_in_which_every_node_takes_part(options):
    result = search(Ticks, **options)
    assert result.findings[0].status == "violated"
    assert result.loops["done"] == [("timer", "A", "tick"), ("timer", "B", "tick")]


def test_an_endless_run_passes_once_the_property_has_held():
    result = explore({"A": Polite, "B": Polite}, [eventually("p", lambda s: s.flying[0][0] == "B")], audit=False)
    assert result and not result.findings[0].because


def test_with_symmetry_a_loop_returns_to_the_same_nodes_and_starves_none():
    class Flips(Ticks):
        def on_timer(self, ctx, timer):
            super().on_timer(ctx, timer)
            self.flipped = not getattr(self, "flipped", False)

    result = search(Flips, names="ABC", symmetry=["ABC"])
    assert not result.suspicions and closes(result)
    assert {name for _timer, name, _tick in result.loops["done"]} == set("ABC")


def test_a_search_that_hits_a_limit_reports_a_loop_that_it_has_seen():
    result = search(Polite, duplicates=50, depth_max=4)
    assert not result.exhausted and result.findings[0].status == "violated" and closes(result)


@pytest.mark.parametrize("options", [{"bounds": Bounds(states_max=20)}, {"depth_max": 5}, {"walks": 2}])
def test_every_open_property_says_why(options):
    class Counts(Polite):
        def on_message(self, ctx, sender, message):
            super().on_message(ctx, sender, message)
            self.count = getattr(self, "count", 0) + 1

    result = search(Counts, always("a", lambda s: True), sometimes("b", lambda s: False), **options)
    assert all(f.status == "open" and result.stopped in f.because for f in result.findings)
    assert "livelock" in result.findings[0].because


@settings(max_examples=examples(100), deadline=None)
@given(st.dictionaries(st.integers(0, 9), st.lists(st.integers(0, 9), max_size=3)))
def test_the_components_are_those_of_networkx(edges):
    graph = nx.DiGraph(edges)
    cyclic = [c for c in nx.strongly_connected_components(graph) if graph.subgraph(c).number_of_edges()]
    assert sorted(components(edges), key=min) == sorted(cyclic, key=min)
