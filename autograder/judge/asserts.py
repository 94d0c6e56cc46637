"""Grades a plain nbgrader test cell. Its statements run one at a time in the sandbox, and all must pass.

The learner's process reports whether each statement raised, so unlike a check's result, this one can be forged.
"""

from __future__ import annotations

import builtins
from collections.abc import Callable

from faultlab.authoring import plain_tests
from faultlab.checks.judging import NOT_ATTEMPTED, RIGHT, WRONG, Verdict
from faultlab.i18n import N_, _

TITLE = N_("The cell's assertions hold")


def judge(name: str, source: str, run: Callable[[str], tuple[str, str]]) -> Verdict:
    """Judge a test cell. `run` runs a statement and returns its exception and why it didn't finish, each "" if none."""
    statements = plain_tests.statements(source)
    if not statements:
        return Verdict(name, RIGHT, 1.0, _("This cell has only hidden tests, which run during grading."), title=TITLE)
    has_run_hidden = False
    for statement in statements:
        has_run_hidden |= statement.is_hidden
        error, lost = run(statement.code)
        if not error and not lost:
            continue
        kind = error.partition(":")[0]
        if has_run_hidden:
            # An exception's message, or even the name of a custom one, could quote a hidden test's values.
            error = kind if hasattr(builtins, kind) else "Exception"
        if lost:
            message = _("Your code didn't finish: {what}.", what=lost)
        elif statement.is_hidden:
            message = _("A hidden test failed with {error}.", error=error)
        else:
            message = _("This test failed with {error}.", error=error.rstrip(": ."))
        status = NOT_ATTEMPTED if kind == "NotImplementedError" else WRONG
        return Verdict(name, status, 0.0, message, title=TITLE, traceback="" if statement.is_hidden else statement.code)
    return Verdict(name, RIGHT, 1.0, title=TITLE)
