"""Measures how many mechanical mutants grading catches, out of those that grading or a stress test shows to be wrong.

A mutant that survives both doesn't count, because it may well be correct. The stress test uses the same monitors as
grading, so this measures whether grading runs enough cases. Only a held-out set can reveal a rule that nothing tests.
"""

import argparse
import random
import sys
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor
from enum import Enum
from functools import partial
from multiprocessing import get_context

from autograder.calibration import mechanical
from autograder.calibration import rounds as calibration_rounds
from autograder.calibration.loading import Candidate, GateError, Task
from autograder.calibration.operators import Mutation, mutations
from autograder.judge.runner import Limits
from faultlab.checks import judging

RATE_MIN = 0.98
ROUNDS = 10


class Outcome(Enum):
    EXAMPLES = "caught by examples"
    HIDDEN = "caught by hidden cases"
    MISSED = "MISSED"
    SURVIVED = "not shown to be wrong"
    CRASHED = "CRASHED A CHECK"


def sample(task: Task, count: int | None) -> list[Mutation]:
    """Return `count` random mutants, or all of them. A larger sample includes every smaller one."""
    mutants = list(mutations(task.reference))
    random.Random(task.title).shuffle(mutants)
    return mutants[:count]


def classify(task: Task, code: str, rounds: int) -> Outcome:
    judging.find(next(iter(task.objects)))  # import the checks once, instead of in each fork
    mutant = Candidate("mechanical", code)
    stages: dict[Outcome, mechanical._Verdicts] = {
        Outcome.EXAMPLES: partial(mechanical._verdicts, task, code, 0),
        Outcome.HIDDEN: partial(calibration_rounds.verdicts, task, mutant, [0]),
        Outcome.MISSED: partial(calibration_rounds.verdicts, task, mutant, range(1, rounds + 1)),
    }
    for outcome, verdicts in stages.items():
        result, _cpu_s = mechanical._run_forked(verdicts, Limits.check_s)
        if result != mechanical.SURVIVED:
            return Outcome.CRASHED if result == mechanical.CRASHED else outcome
    return Outcome.SURVIVED


def describe(counts: Counter[Outcome]) -> str:
    parts = [f"{counts[outcome]} {outcome.value}" for outcome in Outcome if counts[outcome]]
    return ", ".join([f"{counts.total()} mechanical mutants", *parts])


def report_rate(counts: Counter[Outcome]) -> bool:
    """Print the totals, and return whether they meet the goal."""
    caught = counts[Outcome.EXAMPLES] + counts[Outcome.HIDDEN]
    wrong = caught + counts[Outcome.MISSED]
    print(f"\nall tasks: {describe(counts)}")
    if wrong:
        print(f"  catch rate  {caught / wrong:.1%} ({caught} of {wrong}); the goal is at least {RATE_MIN:.0%}")
    return caught >= RATE_MIN * wrong and not counts[Outcome.CRASHED]


def run(tasks: Sequence[Task], count: int | None, jobs: int, rounds: int = ROUNDS) -> bool:
    """Print a report, and return whether grading meets the goal."""
    total: Counter[Outcome] = Counter()
    with ProcessPoolExecutor(jobs, mp_context=get_context("spawn")) as pool:
        for task in tasks:
            mutants = sample(task, count)
            reference = pool.submit(classify, task, task.reference, 0)
            outcomes = list(pool.map(partial(classify, task, rounds=rounds), [mutant.code for mutant in mutants]))
            if reference.result() != Outcome.SURVIVED:  # then every mutant would count as caught
                raise GateError(f"{task.title}: the reference solution doesn't get full marks here.")
            print(f"\n{task.title}: {describe(Counter(outcomes))}", flush=True)
            for mutant, outcome in zip(mutants, outcomes, strict=True):
                if outcome not in (Outcome.EXAMPLES, Outcome.HIDDEN):
                    print(f"  {outcome.value}  {mutant.diff}", flush=True)
            total.update(outcomes)
    return report_rate(total)


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m autograder.calibration.catch_rate", description=__doc__)
    parser.add_argument("--sample", type=calibration_rounds.positive, help="mutants per task (default: all of them)")
    options = calibration_rounds.parse_options(parser, arguments, ROUNDS)
    try:
        return 0 if run(options.tasks, options.sample, options.jobs, options.rounds) else 1
    except GateError as error:
        print(error, file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
