"""Reports on failed results say what went wrong, and the code in them replays it."""

import enum
import re
from dataclasses import dataclass

import pytest

from faultlab.sim import Bounds, Node, always, crash, eventually, explore, simulate, sometimes
from faultlab.sim.failure_report import reports
from faultlab.sim.history import Operation, linearizable


class Color(enum.Enum):
    RED = 1
    BLUE = 2


@dataclass(frozen=True)
class Paint:
    color: Color


def sender(*messages):
    class Sender(Node):
        def on_start(self, ctx):
            for message in messages:
                ctx.send("B", message)

    return Sender


class Receiver(Node):
    def on_start(self, ctx):
        self.seen = []

    def on_message(self, ctx, sender, message):
        self.seen.append(message)


class Fragile(Node):
    def on_message(self, ctx, sender, message):
        raise KeyError(message)


class Bouncer(Node):
    def on_message(self, ctx, sender, message):
        ctx.send("B", message)


class Ticker(Node):
    def on_start(self, ctx):
        self.ticks = 0
        ctx.set_timer("tick", 0.01)

    def on_timer(self, ctx, timer):
        self.ticks += 1
        ctx.set_timer("tick", 0.01)


RED, BLUE = Paint(Color.RED), Paint(Color.BLUE)
PAINTERS = {"A": sender(RED, BLUE), "B": Receiver}


def never_sees(*messages):
    return always("p", lambda s: s["B"].get("seen") != list(messages))


def report_of(*values):
    (report,) = reports(values)
    return report


def pasted(report):
    """The report's `prefix=` argument, evaluated without any of this module's names."""
    return eval("dict(" + re.search(r"prefix=\[.*?\n    \],", report, re.DOTALL)[0] + ")", {})


SEARCHES = {
    "objects of one class": (PAINTERS, never_sees(BLUE, RED), {}),
    "tuples with one label": ({"A": sender(("n", 1), ("n", 2)), "B": Receiver}, never_sees(("n", 2), ("n", 1)), {}),
    "values without a label": ({"A": sender(1, {"b"}, "it's"), "B": Receiver}, never_sees("it's", {"b"}, 1), {}),
    "a duplicate": (PAINTERS, never_sees(BLUE, BLUE), {"duplicates": 1}),
    "a later copy is lost": (
        {"A": sender(RED, BLUE, RED, BLUE), "B": Receiver},
        never_sees(RED, BLUE, BLUE),
        {"losses": 1, "network": "fifo"},
    ),
    "a crash": (PAINTERS, never_sees(RED, RED), {"crashes": 1}),
    "timers": ({"B": Ticker}, always("p", lambda s: s["B"].ticks < 3), {"timers": 3}),
    "an earlier prefix": (PAINTERS, never_sees(BLUE, RED), {"prefix": [("deliver", "A", "B", BLUE)]}),
    "symmetry": (
        {"A": (Same := sender(RED, BLUE)), "C": Same, "B": Receiver},
        never_sees(BLUE, BLUE, RED),
        {"symmetry": [("A", "C")]},
    ),
    "random walks": (PAINTERS, never_sees(BLUE, RED), {"walks": 20}),
    "a run that ends": (PAINTERS, eventually("p", lambda s: len(s["B"].seen) == 2), {"losses": 1}),
    "a property raises": (PAINTERS, always("p", lambda s: 1 / (2 - len(s["B"].seen)) > 0), {}),
}


@pytest.mark.parametrize(("nodes", "wanted", "options"), SEARCHES.values(), ids=SEARCHES)
def test_the_printed_prefix_replays_the_same_events(nodes, wanted, options):
    result = explore(nodes, [wanted], audit=False, **options)
    replay = explore(nodes, [wanted], audit=False, **options | pasted(report_of(result)))
    assert replay.findings[0].status == result.findings[0].status
    assert not replay.paths.get("p")
    assert replay.trace("p").to_text() == result.trace("p").to_text()


def test_a_prefix_rejects_text_that_matches_no_message():
    with pytest.raises(ValueError, match="isn't possible"):
        explore(PAINTERS, prefix=[("deliver", "A", "B", "Paint(color=Color.GREEN)")])


def test_a_livelock_shows_its_loop_and_replays_the_way_there():
    nodes, done = {"A": sender("ball"), "B": Bouncer}, eventually("done", lambda s: not s.flying)
    report = report_of(explore(nodes, [done], audit=False))
    assert "loop starts" in report
    assert "the steps up to the loop" in report
    assert explore(nodes, [done], audit=False, **pasted(report)).loops["done"]


def test_a_handlers_exception_comes_with_its_line():
    nodes = {"A": sender("x"), "B": Fragile}
    for result in (explore(nodes, audit=False), simulate(nodes)):
        assert re.search(r"B fails: KeyError.* \[test_failure_report.py:\d+: raise KeyError", report_of(result))


def test_an_unreachable_goal_has_no_steps_to_show():
    report = report_of(explore(PAINTERS, [sometimes("three", lambda s: len(s["B"].seen) == 3)], audit=False))
    assert report.startswith("'three' is violated\n\nNo reachable state satisfies the property")
    assert "prefix" not in report


def test_a_goal_that_a_prefix_rules_out_points_to_the_prefix():
    red_first = sometimes("red first", lambda s: s["B"].seen == [RED])
    result = explore(PAINTERS, [red_first], prefix=[("deliver", "A", "B", BLUE)], audit=False)
    assert "Remove the prefix" in report_of(result)


def test_an_empty_trace_says_so():
    assert report_of(simulate(PAINTERS).head(0)) == "The trace has no events."


def test_a_misspelled_handler_makes_the_search_inconclusive():
    class Typo(Node):
        def on_mesage(self, ctx, sender, message):
            pass

    headline = report_of(explore({"A": sender("x"), "B": Typo}, audit=False)).splitlines()[0]
    assert headline.startswith("The search is inconclusive")
    assert "on_mesage" in headline


@pytest.mark.parametrize("limit", [{"depth_max": 5}, {"bounds": Bounds(states_max=5)}])
def test_a_limit_is_not_reported_as_a_violation(limit):
    report = report_of(explore({"B": Ticker}, audit=False, **limit))
    assert re.match("The search is inconclusive: .* limit of 5", report)


@pytest.mark.parametrize("properties", [[], [always("fine", lambda s: True)]])
def test_a_run_that_stops_early_is_inconclusive(properties):
    report = report_of(simulate({"B": Ticker}, properties=properties, events_max=5))
    assert re.match("The run is inconclusive: .* limit of 5", report)


def test_a_long_trace_ends_at_the_violation():
    few = always("few", lambda s: s["B"].get("ticks", 0) < 100)
    report = report_of(simulate({"B": Ticker}, properties=[few], faults=[crash("B", at_s=5)]))
    assert "showing the last 60 of 101" in report
    assert "B.ticks = 100\n\nTo replay" in report


def test_a_long_history_is_cut_around_the_evidence():
    history = [Operation("A", ("read", "x"), 1 if n == 70 else None, n, n + 0.5) for n in range(100)]
    report = report_of(linearizable(history), history)
    assert "History, 30 of 100 operations" in report
    assert "  >  70  called 70.0000 s" in report


def test_successes_and_other_values_get_no_report():
    assert reports([explore(PAINTERS, audit=False), simulate(PAINTERS), linearizable([]), None, [0], {"a": ""}]) == []
