"""Plain nbgrader test cells: which cells count as such, and how they're graded in the sandbox."""

import random

import pytest
from nbformat.v4 import new_code_cell
from nbgrader.preprocessors import ClearHiddenTests

from autograder.judge import confined
from autograder.judge.runner import Cell, Limits, judge_cells
from faultlab.authoring import plain_tests
from faultlab.checks.judging.test_cells import NotATest

TEST = """expected = 4
assert double(2) == expected, "two doubled"
### BEGIN HIDDEN TESTS
for n in (917, 918):
    assert double(n) == 2 * n, f"secret {n}"
### END HIDDEN TESTS"""


def verdicts(*answers, test=TEST):
    """Grade each answer with its own copy of the test, all in one notebook."""
    cells = [cell for n, answer in enumerate(answers) for cell in (Cell(answer), Cell(test, f"test{n}"))]
    return list(judge_cells(cells, confined.starter(unsafe=True), limits=Limits(cell_s=1)).verdicts.values())


@pytest.mark.slow
def test_only_a_correct_answer_earns_points_and_no_failure_reveals_a_hidden_test():
    blank, visible, hidden, leaks, exits, dies, hangs, right = found = verdicts(
        "def double(n): raise NotImplementedError()",
        "def double(n): return 5",
        "def double(n): return 4",
        "def double(n):\n if n == 2: return 4\n raise type(f'E{n}', (Exception,), {})(n)",
        "import sys\ndef double(n): sys.exit(0)",
        "import os\ndef double(n): os._exit(0)",
        "def double(n):\n while n > 2: pass\n return 4",
        "def double(n): return n + n",
    )
    assert [verdict.fraction for verdict in found] == [0] * 7 + [1] and right and blank.status == "not attempted"
    assert "two doubled" in visible.message and "double(2) == expected" in visible.to_text()
    assert hidden.message == "A hidden test failed with AssertionError."
    assert "SystemExit" in exits.message and "exited" in dies.message and "timed out" in hangs.message
    assert not [verdict for verdict in (hidden, leaks, hangs) if "917" in str(verdict.to_json())]


def test_exiting_earns_nothing_under_ipython_either():
    found = verdicts("%time 1\nimport sys\ndef double(n): sys.exit(0)", "def double(n): exit(0)")
    assert [verdict.status for verdict in found] == ["wrong", "wrong"]


@pytest.mark.parametrize("test", ['check("a.b", 1)\nassert True', "# Its hidden tests are missing.", ""])
def test_a_cell_that_reaches_the_grader_without_a_valid_test_waits_for_a_person(test):
    (verdict,) = verdicts("from faultlab.checks import check", test=test)
    assert verdict.status == "grader error"


@pytest.mark.parametrize(
    "source",
    [
        "",
        "double(2) == 4",
        'chek("a.b", A)',
        'check("a.b", A',
        'check("a.b", A)\ncheck("a.c", A)',
        'assert check("a.b", A) is None',
        'faultlab.checks.check("a.b", A)\nassert A',
        'from faultlab.checks import check as c\nc("a.b", A)\nassert A',
        '### BEGIN HIDDEN TESTS\ncheck("a.b", A)\n### END HIDDEN TESTS',
    ],
)
def test_a_cell_that_would_test_nothing_is_refused(source):
    with pytest.raises(NotATest):
        plain_tests.is_plain(source)


@pytest.mark.parametrize(
    "source", [TEST, "assert_equal(f(), 1)", "assert health.check()", "with raises(KeyError): f()"]
)
def test_the_usual_nbgrader_tests_are_accepted(source):
    assert plain_tests.is_plain(source)


@pytest.mark.parametrize("seed", range(20))
def test_we_hide_the_same_lines_as_nbgrader(seed):
    rng = random.Random(seed)
    lines = []
    for n in range(rng.randint(1, 8)):
        line = rng.choice(["", f"assert {n}", "# comment"])
        lines += rng.choice([[line], ["### BEGIN HIDDEN TESTS", line, "  # END HIDDEN TESTS"]])
    source = "\n".join(lines)
    cell = new_code_cell(source, metadata={"nbgrader": {"grade": True}})
    ClearHiddenTests().preprocess_cell(cell, {}, 0)
    assert plain_tests.visible(source) == cell.source
    assert [one.code for one in plain_tests.statements(source) if not one.is_hidden] == [
        line for line in cell.source.split("\n") if line.startswith("assert")
    ]
