"""Runs a check in the learner's own kernel, for a test cell, the site's grading, and a replay."""

import sys
import threading
from collections import Counter
from collections.abc import Sequence
from contextlib import redirect_stderr
from dataclasses import replace
from pathlib import Path
from typing import Any

from faultlab.checks.judging import custom
from faultlab.checks.judging.play import judge
from faultlab.checks.judging.registry import Check, find
from faultlab.checks.judging.results.card import Verdict
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.checks.runtime import leftover_threads
from faultlab.i18n import N_, _
from faultlab.sim import lanes

STILL_RUNNING = N_("Your code is still running and can't be stopped. Restart the kernel (Kernel → Restart Kernel).")

# In a browser, this replaces the lock classes in `threading`, so it must run before the learner's code imports them.
lanes.use_locks()


class BadArgument(ValueError):
    """A `case` or `seed` that the check can't use. A notebook shows only the message."""

    def _render_traceback_(self) -> list[str]:
        return [str(self)]


def find_check(name: str) -> Check:
    """Find a check, which may be one of the instructor's that came with the notebook."""
    if not custom.is_built_in(name) and (files := custom.read(Path(custom.BESIDE_NOTEBOOK))):
        custom.load(files)
    return find(name)


def with_only_case(definition: Check, case: str | None) -> Check:
    """Return a check that runs only `case` or, if that's None, only hidden cases."""
    if case is None:
        if not definition._has_hidden_cases:
            raise BadArgument(_("{name} has no hidden test cases, so it doesn't take a seed.", name=definition.name))
        return replace(definition, examples=[])
    if definition.parse is None:
        text = N_("{name} doesn't take a case. To run a hidden test case, pass its seed.")
        raise BadArgument(_(text, name=definition.name))
    try:
        return replace(definition, examples=[definition.parse(str(case))], generate=None)
    except ValueError as error:
        raise BadArgument(str(error)) from None


def run_in_other_processes(factory: Any, steps: Sequence[Any]) -> list[list[Any]]:
    from faultlab.sim.audit import other_processes

    return [answers[0] for answers in other_processes([(factory, steps)])]


def judge_here(
    definition: Check,
    names: Sequence[str],
    by_name: dict[str, Any],
    scope: dict[str, Any],
    hidden: bool,
    seeds: list[int] | None = None,
    memo: dict[Any, Any] | None = None,
    tally: Counter[str] | None = None,
) -> Verdict:
    """Run a check in this process. `by_name` holds the objects for those `names` that the learner has defined."""
    earlier_threads = set(threading.enumerate())
    # nbgrader's Validate treats any output on stderr as a failure, even a warning.
    with redirect_stderr(sys.stdout):
        subject = Subject(LocalChannel(by_name))
        if memo is not None:
            subject.memo = memo
        if tally is not None:
            subject._tally = tally
        subject.elsewhere = lambda ref, steps: run_in_other_processes(by_name[ref.target[1]], steps)
        try:
            verdict = judge(definition, subject, [named(name) for name in names], hidden=hidden, seeds=seeds)
        except KeyboardInterrupt:
            if not leftover_threads.stop(earlier_threads):
                print(_(STILL_RUNNING))
            raise
        verdict.lost |= subject.has_hung
        lanes.give_up()
        if not verdict and not leftover_threads.stop(earlier_threads):
            verdict.message = f"{verdict.message} {_(STILL_RUNNING)}".lstrip()
    return verdict
