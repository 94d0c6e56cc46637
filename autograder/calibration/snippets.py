"""Verifies that failures are reproducible: a card's snippet must fail for the mutant and pass for the reference.

The snippet runs as it would in a notebook, with the real `check`, next to a fresh copy of the answer.
"""

from contextlib import redirect_stdout
from dataclasses import dataclass, replace
from functools import cache
from io import StringIO

from autograder.calibration.harness import Bench, stop_threads, submission
from autograder.calibration.loading import EVERY, Candidate, Task
from faultlab.checks import judging


@dataclass(frozen=True)
class Outcome:
    """The result of running one card's snippet. `problem` is empty if the snippet works."""

    snippet: str
    hidden: bool
    problem: str

    def __str__(self) -> str:
        return f"{self.problem}: {self.snippet!r}"


def verify(task: Task, mutant: Candidate, seeds: int, thorough: bool = False) -> list[Outcome]:
    """Try the snippets for the first failing example and the first failing hidden case, both shrunk.

    This covers the check that the mutant targets (the first one for a lazy answer), or every check if `thorough`."""
    bench = Bench(task, mutant)
    check_names = list(task.objects)
    if not thorough:
        check_names = check_names[:1] if mutant.meant == EVERY else [mutant.meant]
    outcomes = []
    for check in map(judging.find, check_names):
        visible = bench.judge(check, seeds=[], shorten=True)
        hidden = bench.judge(replace(check, examples=[]), range(min(seeds, check.hidden)), shorten=True)
        for verdict in (visible, hidden):
            if verdict.status in (judging.WRONG, judging.PARTLY):
                outcomes.append(Outcome(verdict.snippet, verdict.hidden, _problem(task, mutant, verdict)))
    return outcomes


def _problem(task: Task, mutant: Candidate, verdict: judging.Verdict) -> str:
    if not verdict.snippet:
        return f"the card for {verdict.check} has no snippet"
    try:
        if _run_snippet(mutant, verdict.snippet) is None:
            return "the snippet passes for the mutant"
        if (failure := _run_snippet(Candidate("reference", task.reference), verdict.snippet)) is not None:
            return f"the snippet fails for the reference ({failure})"
    except Exception as error:
        return f"the snippet raises {type(error).__name__} ({error})"
    return ""


@cache  # many mutants share a snippet, and the reference only needs to pass it once
def _run_snippet(candidate: Candidate, snippet: str) -> str | None:
    """Return the failure's message, or None if the snippet passes."""
    namespace = submission(candidate)
    namespace["check"] = judging.check
    try:
        with redirect_stdout(StringIO()):
            exec(snippet, namespace)
    except judging.CheckFailed as failure:
        stop_threads(namespace)
        return str(failure)
    return None
