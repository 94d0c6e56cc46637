"""The line that a long search shows."""

import re
import sys
from io import StringIO
from types import SimpleNamespace

import pytest

from faultlab.sim import Bounds, Node, always, explore, progress, search
from faultlab.sim.property_errors import checking


class Ticker(Node):
    def on_start(self, ctx):
        self.ticks = 0
        ctx.set_timer("tick", 1)

    def on_timer(self, ctx, timer):
        self.ticks += 1
        ctx.set_timer("tick", 1)


def run(*properties, **options):
    bounds = Bounds(states_max=20, seconds_max=float("inf"))
    return explore(dict.fromkeys("AB", Ticker), properties, bounds=bounds, audit=False, **options)


@pytest.fixture
def no_delay(monkeypatch):
    monkeypatch.setattr(progress, "DELAY_S", 0)
    monkeypatch.setattr(progress, "REDRAW_EVERY_S", 0)
    monkeypatch.setattr(search, "_MEMORY_CHECK_S", 0)


@pytest.fixture
def terminal(capsys, monkeypatch):
    """Return a function that runs a search with stderr as a terminal, and returns what it wrote between returns."""

    def written(search):
        monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
        search()
        return capsys.readouterr().err.split("\r")

    return written


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, r"Exploring: 15 states, 5 queued, depth 5"),
        ({"score": lambda s: 0, "depth_max": 4}, r"Exploring: 6 states, 2 queued"),
        ({"walks": 2, "steps_max": 3}, r"Exploring: 4 states, run 1 of 2"),
    ],
)
def test_a_long_search_redraws_one_line_and_erases_it(no_delay, terminal, options, expected):
    *lines, spaces, rest = terminal(lambda: run(**options))
    assert any(re.fullmatch(expected + r", about \d+ s to the limit *", line) for line in lines)
    assert (spaces, rest) == (" " * len(lines[-1].rstrip()), "") and "\n" not in "".join(lines)


def test_an_interrupted_search_erases_its_line(no_delay, terminal):
    def interrupt(s):
        if s["A"].ticks == 3:
            raise KeyboardInterrupt
        return True

    def interrupted():
        with pytest.raises(KeyboardInterrupt):
            run(always("stop", interrupt))

    *_lines, spaces, rest = terminal(interrupted)
    assert spaces.isspace() and not rest


def test_a_short_search_is_silent(terminal, monkeypatch):
    monkeypatch.setattr(progress, "DELAY_S", 3600)
    assert terminal(run) == [""]


@pytest.mark.parametrize("context", [checking, progress.without_progress])
def test_checks_and_panels_are_silent(no_delay, terminal, context):
    assert terminal(context()(run)) == [""]


def test_a_pipe_gets_nothing(no_delay, capsys):
    run()
    assert tuple(capsys.readouterr()) == ("", "")


@pytest.mark.parametrize("is_interactive", [True, False])
def test_a_notebook_gets_one_output_that_ends_up_empty(no_delay, monkeypatch, is_interactive):
    shown, updates = [], []
    handle = SimpleNamespace(update=lambda bundle, raw: updates.append(bundle))
    shell = SimpleNamespace(kernel=SimpleNamespace(_allow_stdin=is_interactive))
    monkeypatch.setattr("IPython.get_ipython", lambda: shell)
    monkeypatch.setattr("IPython.display.display", lambda bundle, **_options: shown.append(bundle) or handle)
    monkeypatch.setattr(sys, "stdout", type("OutStream", (StringIO,), {"__module__": "ipykernel.iostream"})())
    run()
    assert (len(shown), updates[-1:]) == ((1, [{}]) if is_interactive else (0, []))
    assert sys.stdout.getvalue() == ""
