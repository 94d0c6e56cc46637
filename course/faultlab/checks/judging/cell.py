"""A test cell: the one call `check("<name>", <the learner's objects>)`.

In a notebook the call runs. The grader reads it (`parse_test`) and plays the same check from outside: it asks the
learner's process for the objects by their names. So names are all that a test can hand over. An expression would have
to be worked out in that process, which could answer whatever it likes.
"""

from __future__ import annotations

import ast
import sys
import textwrap
import threading
from collections.abc import Sequence
from contextlib import redirect_stderr
from dataclasses import replace
from pathlib import Path
from types import FrameType
from typing import Any

from faultlab.checks.judging import _leftover_threads, _revisions, custom
from faultlab.checks.judging.card import NOT_HERE, RIGHT, STATUS_NAMES, Verdict
from faultlab.checks.judging.play import judge
from faultlab.checks.judging.registry import Check, find
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import N_, _
from faultlab.sim import lanes

SHOWN_CHARS_MAX = 60
# The result of each check's last run on its examples, for the exercise's summary.
LATEST: dict[str, Verdict] = {}
_STILL_RUNNING = N_("Your code is still running and can't be stopped. Restart the kernel (Kernel → Restart Kernel).")

# Before a learner's code imports one.
lanes.use_locks()


class NotATest(ValueError):
    """A cell that is no test; the message says what a test must be, and continues "<the cell> is a test: "."""


def parse_test(source: str) -> tuple[str, list[str]]:
    """The check's name and the names of the learner's objects in a test cell; NotATest for anything else."""
    try:
        statements = ast.parse(source).body
    except (SyntaxError, ValueError) as error:
        raise NotATest(f"it must be Python: {error}") from error
    call = statements[0].value if len(statements) == 1 and isinstance(statements[0], ast.Expr) else None
    if not isinstance(call, ast.Call) or not isinstance(call.func, ast.Name) or call.func.id != "check":
        raise NotATest('it must be one call, check("<name>", <the learner\'s objects>)')
    name = call.args[0] if call.args else None
    if not isinstance(name, ast.Constant) or not isinstance(name.value, str):
        raise NotATest("its first argument must be the check's name, as a text")
    objects = [argument.id for argument in call.args[1:] if isinstance(argument, ast.Name)]
    for given in (*call.args[1:], *call.keywords):
        if not isinstance(given, ast.Name):
            shown = textwrap.shorten(ast.unparse(given), SHOWN_CHARS_MAX, placeholder=" ...")
            raise NotATest(f"it must hand over the learner's objects by their names alone, not as {shown}")
    return name.value, objects


class CheckFailed(Exception):
    """Raised by `check` after it has shown the verdict, so that nbgrader's Validate sees the failure too."""

    def _render_traceback_(self) -> list[str]:
        # The card above says it all; a traceback through the check would say nothing to a learner. nbgrader's Validate
        # shows these lines as they are, in a box that does not wrap them.
        return textwrap.wrap(str(self), 90)


class BadArgument(ValueError):
    """A `case` or `seed` that the check can't use. A notebook shows only the message."""

    def _render_traceback_(self) -> list[str]:
        return [str(self)]


def _find(name: str) -> Check:
    """Find a check, which may be one of the instructor's that came with the notebook."""
    if not custom.is_built_in(name) and (files := custom.read(Path(custom.BESIDE_NOTEBOOK))):
        custom.load(files)
    return find(name)


def _with_case(chosen: Check, case: str) -> Check:
    if chosen.parse is None:
        raise BadArgument(_("{name} doesn't take a case. To run a hidden test case, pass its seed.", name=chosen.name))
    try:
        return replace(chosen, examples=[chosen.parse(str(case))], generate=None)
    except ValueError as error:
        raise BadArgument(str(error)) from None


def _elsewhere(factory: Any, steps: Sequence[Any]) -> list[list[Any]]:
    from faultlab.sim.audit import other_processes

    return [answers[0] for answers in other_processes([(factory, steps)])]


def _names_of(objects: Sequence[Any], caller: FrameType) -> dict[str, Any]:
    """The objects by the names that the caller used, so that a snippet can use them too."""
    scope = caller.f_globals
    called: dict[str, Any] = {}
    for position, item in enumerate(objects, start=1):
        used = [name for name in caller.f_code.co_names if name in scope and scope[name] is item]
        choices = [*used, getattr(item, "__name__", ""), f"argument_{position}"]
        called[next(name for name in choices if name and name not in called)] = item
    return called


def _outdated(objects: Sequence[Any], scope: dict[str, Any]) -> str:
    """A warning if a class extends an old version of its base, because only the base's cell was rerun."""
    for cls in (item for item in objects if isinstance(item, type)):
        for child in reversed(cls.__mro__):
            for base in child.__bases__:
                current = scope.get(base.__name__)
                is_local = isinstance(current, type) and base.__module__ == current.__module__ == scope.get("__name__")
                # `class A(A)` extends the old version on purpose.
                if is_local and current not in cls.__mro__ and child.__name__ != base.__name__:
                    return _(
                        "`{child}` still extends an old version of `{base}`. Rerun the cell that defines `{child}` and "
                        "the cells that build on it.",
                        child=child.__name__,
                        base=base.__name__,
                    )
    return ""


def _run(chosen: Check, objects: Sequence[Any], caller: FrameType, seed: int | None = None) -> Verdict:
    called = _names_of(objects, caller)
    return _judge(chosen, list(called), called, caller.f_globals, hidden=seed is not None, seeds=[seed or 0])


def _judge(
    chosen: Check,
    names: Sequence[str],
    called: dict[str, Any],
    scope: dict[str, Any],
    hidden: bool,
    seeds: list[int] | None = None,
    memo: dict[Any, Any] | None = None,
) -> Verdict:
    """Run a check in this process. `called` has the object for each of the `names` that the learner has defined."""
    threads = set(threading.enumerate())
    # nbgrader's Validate treats any output on stderr as a failure, even a warning.
    with redirect_stderr(sys.stdout):
        subject = Subject(LocalChannel(called))
        if memo is not None:
            subject.memo = memo
        subject._revisions = _revisions.highest(scope.get(_revisions.VARIABLE))
        subject.elsewhere = lambda target, steps: _elsewhere(called[target.target[1]], steps)
        try:
            verdict = judge(chosen, subject, [named(key) for key in names], hidden=hidden, seeds=seeds)
        except KeyboardInterrupt:
            if not _leftover_threads.stop(threads):
                print(_(_STILL_RUNNING))
            raise
        lanes.give_up()
        if not verdict and not _leftover_threads.stop(threads):
            verdict.message = f"{verdict.message} {_(_STILL_RUNNING)}".lstrip()
    return verdict


def demo(name: str, *objects: Any) -> None:
    """Show what a check finds in provided code, such as a naive version.

    Unlike `check`, this doesn't raise if the check fails, and the result doesn't count in the summary.
    """
    from IPython.display import display

    # There's no snippet, because it would only repeat this cell, and no points are at stake.
    display(replace(_run(_find(name), objects, sys._getframe(1)), snippet="", loses_money=False))


def check(name: str, *objects: Any, case: str | None = None, seed: int | None = None) -> None:
    """Run a check's visible examples on your objects and show the result. Raises `CheckFailed` unless it passes.

    The grader runs the same check on hidden test cases too. To reproduce a failure, pass the `case` or the `seed` from
    its card.
    """
    from IPython.display import display

    chosen = _find(name)
    if case is not None:
        chosen = _with_case(chosen, case)
    elif seed is not None:
        if chosen.generate is None:
            raise BadArgument(_("{name} has no hidden test cases, so it doesn't take a seed.", name=name))
        chosen = replace(chosen, examples=[])
    else:
        LATEST.pop(name, None)  # in case the learner interrupts this run
    verdict = _run(chosen, objects, sys._getframe(1), seed)
    if case is None and seed is None:
        LATEST[name] = verdict
        if verdict.status == RIGHT and chosen.hidden:
            passed = _("The example cases passed. Grading also runs hidden cases.")
            verdict.message = f"{passed} {verdict.message}".rstrip()
    elif verdict.status == RIGHT:
        passed = _("This test case passes.")
        verdict.message = f"{passed} {verdict.message}".rstrip()
    if outdated := _outdated(objects, sys._getframe(1).f_globals):
        verdict.message = f"{outdated} {verdict.message}".rstrip()
    display(verdict)
    if verdict.status not in (RIGHT, NOT_HERE):
        raise CheckFailed(f"{_(STATUS_NAMES[verdict.status])}: {verdict.message or _(verdict.title)}")
