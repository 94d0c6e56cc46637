"""What pytest shows in a project that has only installed the package. Reports are in test_failure_report.py."""

import shutil
from pathlib import Path

import pytest

HEADLINE = "'agreement' is violated: B is behind"
UNRELATED = """
import sys

def test_fails():
    assert 1 == 2

def test_nothing_was_loaded():
    assert [name for name in sys.modules if "faultlab" in name] == ["faultlab_nbgrader", "faultlab_pytest"]
"""

pytestmark = [pytest.mark.slow, pytest.mark.essential]


@pytest.fixture(scope="module")
def run(environment, tmp_path_factory):
    project = tmp_path_factory.mktemp("project")
    shutil.copy(Path(__file__).parent / "samples" / "assertions.py", project / "test_sample.py")
    return environment.pytest(project)


@pytest.fixture
def failures(run):
    return run[1]


@pytest.mark.parametrize("form", ["call", "variable", "ok", "list", "own_message", "comparison", "unittest", "fixture"])
def test_every_form_of_assertion_shows_the_property_the_steps_and_the_replay_once(failures, form):
    text = failures[f"test_{form}"]
    assert text.count(f"{HEADLINE}\n\nCounterexample:") == 1
    assert "   1  A <- client ann  ('ann.1', ('write', 'x', 1))\n          A.value = 1\n" in text
    assert "    prefix=[\n        ('request', 'ann', 'A'),\n    ]," in text


def test_the_short_summary_names_the_property_unless_the_assertion_says_more(run):
    output = run[0]
    assert f"FAILED test_sample.py::test_call - {HEADLINE}\n" in output
    assert "::test_own_message - AssertionError: my own words\n" in output
    assert f"::test_comparison - {HEADLINE}" not in output
    assert "1 xfailed, 1 error" in output


def test_a_search_that_hit_a_limit_names_the_limit_and_what_to_do(failures):
    assert "The search is inconclusive: the model checker reached its limit of 2 states" in failures["test_limit"]
    assert "bounds=Bounds(...)" in failures["test_limit"]


def test_a_property_that_raised_shows_its_line_and_the_steps(failures):
    report = failures["test_property_raises"].partition("'small' has an error: ")[2]
    for part in ("TypeError", "[test_sample.py:", "A.value = 1", "prefix=["):
        assert part in report


def test_a_trace_shows_its_events_and_its_seed(failures):
    assert f"{HEADLINE}\n\nEvents:" in failures["test_trace"]
    assert "seed=7," in failures["test_trace"].partition("To replay")[2]


def test_a_verdict_marks_the_operation_in_the_history(failures):
    report = failures["test_verdict"].partition("'linearizable' is violated: ")[2]
    assert ">   1  called 0.0010 s, returned 0.0010 s  bob: read x → None" in report
    assert "seed=7," in report


def test_a_result_that_the_assertion_does_not_mention_is_not_reported(failures):
    assert "assert 2 == 3" in failures["test_unrelated"]
    assert "- faultlab -" not in failures["test_unrelated"]


def test_a_project_without_the_simulator_neither_imports_it_nor_looks_different(environment, tmp_path):
    (tmp_path / "test_other.py").write_text(UNRELATED, encoding="utf-8")
    output, failures = environment.pytest(tmp_path, "-W", "error")
    assert "plugins: faultlab" in output
    assert failures["test_nothing_was_loaded"] == ""
    assert failures["test_fails"] == environment.pytest(tmp_path, "-p", "no:faultlab")[1]["test_fails"] != ""


def test_the_simulator_does_not_import_pytest(environment, tmp_path):
    code = "import sys, faultlab.sim.failure_report; print([name for name in sys.modules if 'pytest' in name])"
    assert environment.run(tmp_path, environment.python, "-c", code) == "[]\n"
