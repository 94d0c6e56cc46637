"""The summary at the end of an exercise."""

import pytest

from faultlab.checks import check, judging, show_summary
from faultlab.checks.judging import Verdict, cell, registry
from faultlab.checks.judging.results.card import NOT_HERE
from faultlab.checks.judging.results.summary import Summary, Task
from faultlab.i18n import speaking

TASKS = [
    Task(title="Task <1>", checks={"toy.basic": 2, "toy.harder": 3, "toy.hardest": 4}, manual=5),
    Task(title="Task 2", checks={"other.one": 1, "other.two": 1}, manual=0),
]


def rows(text):
    return [[part.strip() for part in line.split("  ") if part] for line in text.partition("\n\n")[0].splitlines()]


def test_each_task_shows_its_checks_and_points_and_the_most_basic_failure():
    verdicts = [
        Verdict("toy.hardest", judging.WRONG, title="Rule 3"),
        Verdict("toy.harder", judging.PARTLY, 1 / 3, title="Rule 2"),
        Verdict("toy.basic", judging.RIGHT, 1.0),
        Verdict("other.one", NOT_HERE),
    ]
    summary = Summary(TASKS, {verdict.check: verdict for verdict in verdicts})
    assert rows(summary.to_text())[1:] == [
        ["Task <1>", "1 of 3", "3 of 9", "up to 5"],
        ["Task 2", "0 of 2 (not run: 1, not checked here: 1)", "0 of 2", "–"],
        ["Total", "1 of 5 (not run: 1, not checked here: 1)", "3 of 11", "up to 5"],
    ]
    for shown in (summary.to_text(), summary.to_html()):
        assert "Rule 2" in shown and "Rule 3" not in shown and "hidden cases" in shown
    assert "Task &lt;1&gt;" in summary.to_html()
    with speaking("ru"):
        assert "3 из 11" in summary.to_text()


def test_columns_and_advice_that_do_not_apply_are_left_out():
    text = Summary(TASKS[1:], {}).to_text()
    assert rows(text)[0] == ["Task", "Checks passed", "Points"] and "fix first" not in text


def test_the_notebook_reports_the_latest_run_of_each_check_but_no_snippet(monkeypatch):
    def run(t, case):
        t.equal(t.call(t.objects[0], "", *case), 1, "the result")

    shown = []
    monkeypatch.setattr("IPython.display.display", shown.append)
    monkeypatch.setitem(registry.CHECKS, "toy.basic", judging.Check("toy.basic", "", run, [[1]], lambda rng: [2], 1))
    monkeypatch.setitem(cell.LATEST, "toy.basic", Verdict("toy.basic", judging.WRONG))

    def points():
        show_summary(TASKS)
        return rows(shown[-1].to_text())[1][2]

    assert points() == "0 of 9"
    check("toy.basic", abs)
    assert points() == "2 of 9"
    with pytest.raises(judging.CheckFailed):
        check("toy.basic", abs, seed=0)
    assert points() == "2 of 9"
    with pytest.raises(judging.CheckFailed):
        check("toy.basic", str)
    assert points() == "0 of 9"
