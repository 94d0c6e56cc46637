"""What the sidebar's Tests tab and its steps get from the checks."""

import re

import pytest

from autograder.lab import examples
from faultlab.authoring.build import ROOT, read_source
from faultlab.checks.judging.in_kernel import find_check, judge_here
from faultlab.checks.judging.results import sidebar
from tests.answers import tasks


@pytest.mark.parametrize("name", sorted(path.name for path in (ROOT / "exercises/en").iterdir()))
def test_every_check_is_listed_without_errors_or_our_data_structures(name):
    cells = read_source(ROOT / f"solutions/{name}.md", ROOT).notebook.cells
    described = examples.describe(cells)
    graded = "\n".join(one.source for one in cells if one.metadata.get("nbgrader", {}).get("grade"))
    assert list(described) == re.findall(r'^check\("([\w.]+)"', graded, re.MULTILINE)
    assert not re.search("NameError|NotImplementedError|'dots'|'subtracted'", str(described))


def judge(code, rule, hidden=False):
    scope = {}
    exec(code, scope)
    return judge_here(find_check(f"breaker.{rule}"), ["CircuitBreaker"], scope, scope, hidden)


def breaker_with(gaps_filled):
    """A copy with a placeholder for each part of the breaker, as earlier releases have."""
    code = tasks()["breaker"].reference
    gaps = ["if not failed", "if isinstance", "wait_s =", "if self._probes_running", 'self._change("OPEN" if']
    for start in gaps[gaps_filled:]:
        code = re.sub(rf"\n +(?={re.escape(start)})", r"\g<0>raise NotImplementedError()\g<0>", code)
    return code


def test_a_placeholder_doesnt_count_as_a_rejected_call():
    assert judge(breaker_with(2), "threshold")
    assert judge(breaker_with(2), "recovery_edge").status == "not attempted"


@pytest.mark.parametrize("condition", ["wait_s > 0", "wait_s < 0", "False", "True"])
def test_a_bug_in_the_second_step_doesnt_undo_the_first(condition):
    code = breaker_with(3).replace("wait_s > 0", condition)
    for rule in ("answers", "threshold", "window", "window_edge", "ends", "failures"):
        assert judge(code, rule, hidden=True), rule


def test_a_later_placeholder_doesnt_take_the_blame_for_a_bug():
    assert judge(breaker_with(3).replace("Error(wait_s)", "Error(30)"), "retry_after").status == "wrong"


def test_a_placeholder_in_a_hidden_case_doesnt_reveal_it():
    def retryable(error):
        prefix = getattr(error, "prefix", "")
        if prefix == "MISCONF":
            raise NotImplementedError
        return prefix in ("LOADING", "BUSY") or isinstance(error, ConnectionError | TimeoutError)

    arguments = find_check("retry.redis_errors"), ["retryable"], {"retryable": retryable}, {}
    assert judge_here(*arguments, hidden=False)
    verdict = judge_here(*arguments, hidden=True)
    assert (verdict.status, verdict.log) == ("not attempted", [])


def test_a_bug_that_reaches_a_later_placeholder_is_explained_only_to_the_sidebar():
    assert judge(breaker_with(3), "open")
    verdict = judge(breaker_with(3).replace("wait_s > 0", "wait_s < 0"), "open")
    assert verdict.status == "not attempted"
    assert "expected CircuitOpenError" in sidebar.describe(verdict)["log"][-1][1]
    assert "breaker.call" not in verdict.to_text() + verdict.to_html()


@pytest.mark.parametrize("code", ["while True: clock()", "__import__('threading').Event().wait(120)"])
def test_a_hang_comes_with_its_line(tmp_path, code):
    path = tmp_path / "answer.py"
    path.write_text(f"class CircuitBreaker:\n    def __init__(self, clock):\n        {code}\n")
    verdict = judge(compile(path.read_text(), path, "exec"), "answers")
    assert sidebar.describe(verdict)["crash"] == {"line": 3, "code": code, "isSyntax": False, "isHang": True}, verdict
