"""An exception in a handler is shown with its type, message, and line."""

import random
import warnings

import pytest
from IPython.core.interactiveshell import InteractiveShell

from faultlab.models.cash_machine import day
from faultlab.sim import HandlerWarning, Node, Trace, World, crash, explore, simulate
from faultlab.widgets import trace_panel, world_panel

ERROR = "AttributeError in on_start: 'Misspelled' object has no attribute 'totl'"
SOURCE = "self.total = self.totl + 1"


class Misspelled(Node):
    def on_start(self, ctx):
        self.total = self.totl + 1


LINE = Misspelled.on_start.__code__.co_firstlineno + 1
LOCATED = f"{ERROR} [test_handler_errors.py:{LINE}: {SOURCE}]"


def printed(run):
    """The text of each warning, with Python's default filter."""
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("default")
        run()
    return [warnings.formatwarning(w.message, w.category, w.filename, w.lineno) for w in caught]


def test_simulate_warns_once_for_each_line_and_again_in_the_next_run():
    def twice():
        for states in (True, False):
            simulate(dict.fromkeys("AB", Misspelled), states=states)

    assert printed(twice) == [f"{__file__}:{LINE}: HandlerWarning: A, B crashed: {ERROR}\n  {SOURCE}\n"] * 2


def test_the_trace_records_the_crash_and_shows_the_line():
    with pytest.warns(HandlerWarning):
        trace = Trace.from_json(simulate({"A": Misspelled}).to_json())
    assert [(event.kind, event.detail) for event in trace][1:] == [("error", ERROR), ("crash", "error")]
    assert not trace
    assert LOCATED in repr(trace) and LOCATED in trace.to_text()


def helper(ctx):
    return 1 / 0


@pytest.mark.parametrize(
    ("mistake", "source"),
    [
        (helper, "return 1 / 0"),
        (lambda ctx: ctx.send("nobody", 1), 'ctx.send("nobody", 1)'),
        (lambda ctx: random.Random(1).choice([]), "choice([])"),
        (lambda ctx: {}["long" * 5_000], '{}["long" * 5_000]'),
    ],
)
def test_the_line_is_the_innermost_one_outside_the_libraries(mistake, source):
    class Calls(Node):
        def on_start(self, ctx):
            mistake(ctx)

    (warning,) = printed(lambda: simulate({"A": Calls}))
    assert source in warning.splitlines()[-1]


def test_an_error_without_a_line_is_shown_too():
    class KeepsAnObject(Node):
        def on_start(self, ctx):
            self.thing = object()

    (warning,) = printed(lambda: simulate({"A": KeepsAnObject}))
    assert "TypeError in on_start: A can't store self.thing" in warning


def test_the_line_of_a_notebook_cell_is_shown():
    source = f"class Misspelled(Node):\n    def on_start(self, ctx):\n        {SOURCE}\n"
    compiler = InteractiveShell.compiler_class.default()()
    names = {"Node": Node}
    exec(compile(source, compiler.cache(source), "exec"), names)
    (warning,) = printed(lambda: simulate({"A": names["Misspelled"]}))
    assert warning.endswith(f":3: HandlerWarning: A crashed: {ERROR}\n  {SOURCE}\n")


def test_planned_crashes_worlds_and_panels_do_not_warn():
    def run():
        simulate({"A": Node}, faults=[crash("A", 1)])
        World({"A": Misspelled}).run().trace()
        world_panel({"A": Misspelled})
        assert day(100, [("M", 1.0, 10)], far=[], dead_s=(0, 0), machine=lambda limit: Misspelled()).trace.errors

    assert printed(run) == []


def test_a_search_shows_the_line():
    result = explore({"A": Misspelled}, audit=False)
    assert str(result).endswith(f"A: {ERROR}\n    test_handler_errors.py:{LINE}: {SOURCE}")


def test_the_player_shows_the_line_in_its_status_and_its_log():
    for panel in (world_panel({"A": Misspelled}), trace_panel(explore({"A": Misspelled}, audit=False).trace())):
        assert panel.view["notice"] == f"A: {LOCATED}"
        assert LOCATED in panel.view["trace"]["texts"]
