"""One copied task is found among original ones, whether it came from a classmate or from the repository."""

import ast
import re

import pytest

from autograder.calibration import loading
from autograder.reports.overview import copies
from autograder.submissions.files import read_notebook
from faultlab.workspace.material import ROOT

NAME = "3.2-resilience"
RELEASED = [read_notebook(ROOT / "exercises" / "en" / NAME / f"{NAME}.ipynb")["cells"]]


@pytest.fixture(scope="module")
def solutions():
    """The alternative solutions of each task. Their designs differ, so they serve as honest work."""
    return {task.name: [one.code for one in loading.alternatives(task)] for task in loading.tasks_of(NAME)}


def disguised(code):
    return ast.unparse(ast.parse(re.sub(r"self\.(\w+)", r"self.my_\1", code)))


def found(work, published=None, kind="code"):
    findings = copies.find(RELEASED, published or {}, work.items(), kind)
    return {one.cell or one.title: ([p[1:] for p in one.pairs], [m[1:] for m in one.matches]) for one in findings}


def test_one_task_copied_from_a_classmate_is_found_under_that_task(solutions):
    breaker, retry = solutions["breaker"], solutions["retry"]
    work = {
        "ann": {"breaker": [breaker[0]], "retry": [retry[0]]},
        "bob": {"breaker": [disguised(breaker[0])], "retry": [retry[1]]},
        "cy": {"breaker": [breaker[1]], "retry": [retry[2]]},
    }
    assert found(work) == {"breaker": ([("ann", "bob")], [])}
    assert "circuit breaker" in copies.find(RELEASED, {}, work.items(), "code")[0].title.lower()


def test_a_published_solution_is_found_even_if_it_is_padded_partial_or_moved(solutions):
    breaker, retry = solutions["breaker"], solutions["retry"]
    work = {
        "padded": {"breaker": [disguised(breaker[0]) + "\n" + retry[1]]},
        "partial": {"retry": [retry[0][: len(retry[0]) // 2]]},
        "moved": {copies.ELSEWHERE: [breaker[0]]},
        "honest": {"breaker": [breaker[1]], "retry": [retry[2]]},
    }
    assert found(work, {"breaker.py": [breaker[0]], "retry.py": [retry[0]]}) == {
        "breaker": ([], [("padded", "breaker.py")]),
        "retry": ([], [("partial", "retry.py")]),
        "Other cells and modules": ([], [("moved", "breaker.py")]),
    }


def test_a_classmate_s_answer_moved_to_a_module_is_found(solutions):
    work = {"ann": {"breaker": solutions["breaker"][:1]}, "bob": {copies.ELSEWHERE: solutions["breaker"][:1]}}
    assert found(work) == {"Whole submission": ([("ann", "bob")], [])}


@pytest.mark.parametrize("kind", ["code", "markdown"])
def test_untouched_notebooks_are_not_similar(kind):
    blank = copies.answers_in(RELEASED[0], kind)
    assert found({"ann": blank, "bob": blank}, blank, kind) == {}
