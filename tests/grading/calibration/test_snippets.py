"""Every failure card ends with a snippet that fails for the wrong answer and passes for the reference.

`make test-grading` tries one mutant per task, and `make thorough` tries them all.
"""

import pytest

from autograder.calibration import loading, snippets
from autograder.submissions.notebook_cells import without_snippets
from faultlab.checks.judging import play
from tests.answers import answers, tasks
from tests.sampling import THOROUGH, sampled
from tests.services import postgres  # noqa: F401

CASES = [(task, mutant) for task in tasks().values() for mutant in answers(task.name) if mutant.meant]
FIRST = {task.title: mutant for task, mutant in reversed(CASES) if mutant.kind != loading.LAZY}


def is_sampled(task, mutant):
    return mutant == FIRST[task.title]


@pytest.mark.parametrize(("task", "mutant"), sampled(CASES, is_sampled, lambda task, m: f"{task.name}-{m.name}"))
def test_a_snippet_reproduces_its_failure(task, mutant, request):
    if task.name == "ledger":
        request.getfixturevalue("postgres")
    outcomes = snippets.verify(task, mutant, seeds=20 if THOROUGH else 1)
    assert not [str(one) for one in outcomes if one.problem]
    assert not any(without_snippets(one.snippet) for one in outcomes), "the sanitizer must recognize every snippet"


@pytest.mark.parametrize(
    ("snippet", "problem"),
    [
        ("", "has no snippet"),
        ("pass", "passes for the mutant"),
        ('check("objectives.loss", print)', "fails for the reference"),
        ('check("objectives.loss", misspelled)', "raises NameError"),
    ],
)
def test_a_broken_snippet_is_reported(monkeypatch, snippet, problem):
    task = tasks()["objectives"]
    monkeypatch.setattr(play, "_snippet", lambda *given: snippet)
    assert problem in snippets.verify(task, FIRST[task.title], seeds=0)[0].problem
