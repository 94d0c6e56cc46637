"""The class overview names known mistakes, even after an instructor has edited the solution."""

import shutil
from functools import partial

import pytest

from autograder.calibration import loading, mutation
from autograder.reports.overview.mistakes import Mistakes
from faultlab.checks import judging

NAME, CHECK = "3.2-resilience", "breaker.reopens"


@pytest.fixture(scope="module")
def verdict():
    """What the grade record says about the mutant `first_draft`, a whole submission."""
    task = next(task for task in loading.tasks_of(NAME) if task.name == "breaker")
    mutant = next(mutant for mutant in loading.mutants(task) if mutant.name == "first_draft")
    found = mutation.Bench(task, mutant).judge(judging.find(CHECK), [])
    return {key: getattr(found, key) for key in ("check", "schedule", "seed", "hidden", "message")}


def is_recognized(mistakes, verdict):
    return any(text.endswith("so one failed probe doesn't reopen it.") for text in mistakes.like(verdict, "en"))


@pytest.fixture
def edited(tmp_path, monkeypatch):
    """Returns the known mistakes in a copy of the course whose solution has been edited."""
    shutil.copytree(loading.ANSWERS / NAME, tmp_path / "autograder/calibration/answers" / NAME)
    (tmp_path / "solutions").mkdir()
    for name in ("tasks_of", "mutants"):
        monkeypatch.setattr(loading, name, partial(getattr(loading, name), root=tmp_path))

    def edit(old, new):
        text = (loading.ROOT / "solutions" / f"{NAME}.md").read_text(encoding="utf-8")
        assert old in text
        (tmp_path / "solutions" / f"{NAME}.md").write_text(text.replace(old, new), encoding="utf-8")
        return Mistakes(NAME)

    return edit


def test_a_known_mistake_is_named(verdict):
    mistakes = Mistakes(NAME)
    assert is_recognized(mistakes, verdict)
    assert mistakes.like({**verdict, "message": "another failure"}, "en") == []
    assert mistakes.skipped == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ("self.", "self.my_", "expected exactly one match"),
        ("class CircuitBreaker:", "1 / 0\nclass CircuitBreaker:", "ZeroDivisionError"),
        ('"grade_id": "retry', '"grade_id": "again', "needs both a solution cell and a test cell"),
    ],
)
def test_mutants_that_an_edit_breaks_are_skipped_and_the_rest_still_match(verdict, edited, old, new, reason):
    mistakes = edited(old, new)
    assert is_recognized(mistakes, verdict)
    assert any(reason in str(error) for error in mistakes.skipped)


def test_an_unreadable_solution_has_no_known_mistakes(edited):
    mistakes = edited(":nbgrader: {", ":nbgrader: {{")
    assert not mistakes
    assert f"solutions/{NAME}.md" in str(mistakes.skipped[0])


def test_an_instructors_own_assignment_has_no_known_mistakes():
    mistakes = Mistakes("my-own")
    assert not mistakes and mistakes.skipped == []
