"""A pytest plugin: when an assertion about a Faultlab result fails, add the counterexample or review to the report.

pytest loads this module in every project that has Faultlab installed. It's outside the `faultlab` package so that
loading it imports nothing else, and it does nothing until an assertion fails in a run that has imported the simulator.
"""

import ast
import linecache
import sys
import traceback
from collections.abc import Generator
from types import FrameType
from typing import Any

import pytest


# Unlike `wrapper=True`, `hookwrapper` also works with the older pytest that a project may have.
@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(call: pytest.CallInfo[None]) -> Generator[None, Any]:
    outcome = yield
    if call.excinfo is None or "faultlab.sim" not in sys.modules or outcome.excinfo is not None:
        return
    report = outcome.get_result()
    if report.failed and isinstance(call.excinfo.value, AssertionError) and hasattr(report.longrepr, "addsection"):
        try:
            _explain(call.excinfo.value, report.longrepr)
        except Exception as error:  # an exception in a hook would abort the whole test run
            report.longrepr.addsection("faultlab", f"Couldn't explain this failure: {error!r}")


def _explain(error: AssertionError, failure: Any) -> None:
    from faultlab.sim.failure_report import reports

    *_callers, (frame, line) = traceback.walk_tb(error.__traceback__)  # the innermost frame
    statement = _assert_at(frame, line)
    values = _asserted_values(frame, statement)
    reviews = [value for value in values if getattr(type(value), "explains_itself", False) is True and not value]
    for review in dict.fromkeys(map(str, reviews)):
        failure.addsection("faultlab", review)
    explanations = reports(values)
    for explanation in explanations:
        failure.addsection("faultlab", explanation)
    if not explanations or statement is None or failure.reprcrash is None:
        return
    # pytest's short summary is the first line of this message. A comparison or a custom message is already clear.
    if statement.msg is None and not isinstance(statement.test, ast.Compare):
        headline = explanations[0].partition("\n")[0]
        failure.reprcrash.message = f"{headline}\n{failure.reprcrash.message}"


def _assert_at(frame: FrameType, line: int) -> ast.Assert | None:
    try:
        module = ast.parse("".join(linecache.getlines(frame.f_code.co_filename)))
    except SyntaxError:  # code that was compiled from another language, such as a template
        return None
    for node in ast.walk(module):
        if isinstance(node, ast.Assert) and node.lineno <= line <= (node.end_lineno or node.lineno):
            return node
    return None


def _asserted_values(frame: FrameType, statement: ast.Assert | None) -> list[object]:
    """Return the variables and intermediate values of the assertion that failed in this frame."""
    if "__unittest" in frame.f_globals:  # the arguments of a method such as `assertTrue`
        return list(frame.f_locals.values())
    if statement is None:
        return []
    # pytest has no hook for a failed `assert value`, but its rewritten code keeps each intermediate value in a local.
    values = [value for name, value in frame.f_locals.items() if name.startswith("@py_assert")]
    variables = {**frame.f_globals, **frame.f_locals}
    return values + [variables.get(node.id) for node in ast.walk(statement) if isinstance(node, ast.Name)]
