"""On the site, the button reuses the verdicts above the first change."""

import json
import linecache

import pytest

from faultlab.checks.judging.results import sidebar

WRONG = "def s3_retryable(error):\n    return True"
HANGS = "def s3_retryable(error):\n    while True:\n        pass"
TEST = 'check("retry.s3_errors", s3_retryable)'


@pytest.fixture
def click(monkeypatch):
    """Does what `kernel-grader.js` does, and returns each test's result and how many had to be judged."""
    shown, judged, judge = [], [], sidebar.judge_here
    monkeypatch.setattr("IPython.display.display", lambda data, raw: shown.append(json.loads(data[sidebar.MIME_TYPE])))
    monkeypatch.setattr(sidebar, "judge_here", lambda *args, **options: judged.append(1) or judge(*args, **options))
    monkeypatch.setattr(sidebar, "_graded", {})

    def click(*cells, hidden=True):
        scope = {"__name__": "__main__"}
        del shown[:], judged[:]
        sidebar.begin(cells)
        for position, cell in enumerate(cells):
            if cell == TEST:
                sidebar.grade(position, scope, follows_check=False, hidden=hidden)
            else:
                name = f"<cell {position}>"  # A notebook keeps each cell's source, which is how a loop is recognized.
                monkeypatch.setitem(linecache.cache, name, (len(cell), None, cell.splitlines(keepends=True), name))
                exec(compile(cell, name, "exec"), scope)
        return [result["status"] for result in shown], len(judged)

    return click


def test_only_the_tests_below_a_change_run_again(click):
    assert click(WRONG, TEST, WRONG, TEST) == (["wrong", "wrong"], 2)
    assert click(WRONG, TEST, "del s3_retryable", TEST) == (["wrong", "not attempted"], 1)
    assert click(WRONG, TEST, "del s3_retryable", TEST) == (["wrong", "not attempted"], 0)
    assert click("", TEST, WRONG, TEST) == (["not attempted", "wrong"], 2)


def test_a_verdict_on_just_the_examples_isnt_reused(click):
    click(WRONG, TEST, hidden=False)
    assert click(WRONG, TEST) == (["wrong"], 1)


def test_nothing_from_a_hang_down_is_reused(click):
    click(WRONG, TEST, HANGS, TEST, WRONG, TEST)
    assert click(WRONG, TEST, HANGS, TEST, WRONG, TEST) == (["wrong"] * 3, 2)
