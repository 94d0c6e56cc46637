"""Judges one correct solution on every test case, for `bench_checks.py` to measure. Fails if the solution does.

python judge_solution.py sandboxed EXERCISE [LEDGER_DESIGN]
python judge_solution.py unsandboxed EXERCISE
"""

from __future__ import annotations

import sys

from autograder.calibration import harness, loading
from autograder.judge.job import Job, Settings, fewer_collections
from autograder.judge.runner import Cell, Limits
from autograder.workflow.check import cells_of
from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks import judging

LEDGER = "capstone-ledger"
SETTINGS = Settings(Limits(), 512, "", False, "", {})


def ledger_designs() -> dict[str, str]:
    """The code of the ledger's alternative solutions, by name."""
    (task,) = loading.tasks_of(LEDGER)
    return {solution.name: solution.code for solution in loading.alternatives(task)}


def judge_sandboxed(exercise: str, design: str = "") -> list[str]:
    """Judge the instructor's notebook, or `design` in place of its solution cells. Returns the failed tests."""
    cells = cells_of(build.in_language(build.read_source(build.ROOT / ASSIGNMENTS / f"{exercise}.md"), "en"))
    if design:
        sources = iter([ledger_designs()[design]])
        cells = [Cell(next(sources, "")) if "### BEGIN SOLUTION" in cell.source else cell for cell in cells]
    verdicts = Job(cells, {}, "en", "", SETTINGS).run().judgement.verdicts
    return [grade_id for grade_id, verdict in verdicts.items() if not verdict]


def judge_unsandboxed(exercise: str) -> list[str]:
    failed = []
    with fewer_collections():
        for task in loading.tasks_of(exercise):
            bench = harness.Bench(task, loading.Candidate("reference", task.reference))
            for check in map(judging.find, task.objects):
                if not bench.judge(check, range(check.hidden)):
                    failed.append(check.name)
    return failed


if __name__ == "__main__":
    judge = {"sandboxed": judge_sandboxed, "unsandboxed": judge_unsandboxed}[sys.argv[1]]
    if failed := judge(*sys.argv[2:]):
        sys.exit(f"The solution of {' '.join(sys.argv[2:])} fails {', '.join(failed)}.")
