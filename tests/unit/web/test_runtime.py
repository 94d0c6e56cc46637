"""What a page runs in the reader's Python (`web/page/runtime.py`), here without a browser."""

from __future__ import annotations

import asyncio
import json
import re
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest

from faultlab import live
from faultlab.live.postgres.recorded import RecordedLab, recorded_sessions
from tests.notebooks.postgres import cells
from web.page.runtime import PRINTED_CHARS_MAX, Page, pretty


@pytest.fixture
def run(monkeypatch):
    """Run a cell of one chapter."""
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])
    monkeypatch.setattr(sys, "stdin", sys.stdin)
    page = Page()
    # Not in this thread: a test that drove a browser before may have left its loop in it.
    with ThreadPoolExecutor(1) as apart:
        yield lambda cell, source: json.loads(
            apart.submit(lambda: asyncio.run(page.run(cell, source, wants_output=True))).result()
        )


def test_a_cell_shows_what_it_prints_and_its_last_value_and_leaves_its_names(run):
    shown = run(1, "import asyncio\nprint('first')\nawait asyncio.sleep(0)\n{'calls': 3}")["shown"]
    assert [one["text"] for one in shown] == ["first\n", "{'calls': 3}"]
    assert run(2, "type(asyncio).__name__")["shown"][0]["text"] == "'module'"
    assert run(3, "4;")["shown"] == []


def test_a_cell_sees_the_names_of_the_cells_above_it_even_after_those_below_have_run(run):
    run(1, "result = 'first'\ndef latest(): return result")
    run(5, "result = 'second'")
    assert run(3, "latest()")["shown"][0]["text"] == "'first'"
    assert run(7, "latest()")["shown"][0]["text"] == "'second'"
    run(1, "result = 'edited'")
    assert run(3, "latest()")["shown"][0]["text"] == "'edited'"


def test_an_error_is_one_line_with_the_place_in_the_readers_code(run):
    run(1, "import json\ndef half(x):\n    return json.loads(x)")
    assert run(2, "half('no')")["error"].endswith("(line 3: return json.loads(x))")
    assert run(3, "x = 1\nif x\n")["error"] == "SyntaxError: expected ':' (line 2: if x)"
    assert run(4, "exit_code = 3\nraise SystemExit(exit_code)")["error"].startswith("SystemExit: 3 (line 2")


@pytest.mark.parametrize("source", ["input()", "import sys; sys.stdin.read()", "import sys; list(sys.stdin)"])
def test_reading_the_keyboard_says_what_to_do_instead(run, source):
    assert run(1, source)["error"].startswith("This page can't read keyboard input. Replace input() with a value")


def test_a_value_that_is_too_long_for_a_line_has_a_line_for_each_item():
    assert pretty([1, 2]) == "[1, 2]"
    assert pretty({"a": "x" * 50, "b": "y" * 50}) == f"{{'a': '{'x' * 50}',\n 'b': '{'y' * 50}'}}"


@pytest.mark.slow
@pytest.mark.parametrize(
    "chapter", ["3.1-cap", "3.3-backup", "3.4-disaster-recovery", "3.7-controller-responder", "capstone-banking"]
)
def test_a_recorded_database_gives_the_same_answers_when_a_cell_runs_again(run, monkeypatch, chapter):
    """The page has already run every cell in the background by the time the reader presses Run."""
    monkeypatch.setattr(live, "postgres_lab", lambda **_options: RecordedLab(recorded_sessions()))
    sources = dict(enumerate(source for source in cells(chapter) if re.search(r"\bdb\b", source)))
    first = {number: run(number, source) for number, source in sources.items()}
    assert not any(reply["error"] for reply in first.values())
    assert "isn't in the recording" not in json.dumps(first)
    for number in [*sources, *reversed(sources)]:
        assert run(number, sources[number]) == first[number], sources[number]


def test_output_that_reaches_the_limit_exactly_is_kept(run):
    (output,) = run(1, f"print('x' * {PRINTED_CHARS_MAX})")["shown"]
    assert output["text"] == "x" * PRINTED_CHARS_MAX + " …"


def test_a_long_tuple_with_one_item_keeps_its_comma():
    assert pretty(("x" * 90,)) == repr(("x" * 90,))
