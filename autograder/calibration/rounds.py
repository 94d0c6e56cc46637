"""Runs numbered rounds of a task's hidden cases on a known answer. Round 0 is the one that grading runs."""

import argparse
import fnmatch
import os
from collections.abc import Generator, Iterable
from contextlib import redirect_stdout
from dataclasses import replace

from autograder.calibration.harness import Bench
from autograder.calibration.loading import Candidate, Task, tasks
from autograder.judge.job import fewer_collections
from faultlab.checks import judging
from faultlab.checks.judging import stress


def code_tasks(only: str) -> list[Task]:
    """Return the matching tasks whose checks take fresh seeds."""
    matching = [task for task in tasks() if fnmatch.fnmatch(task.title, f"*{only}*")]
    return [task for task in matching if any(stress.is_stressable(judging.find(name)) for name in task.objects)]


def verdicts(task: Task, candidate: Candidate, rounds: Iterable[int]) -> Generator[judging.Verdict]:
    with redirect_stdout(None), fewer_collections():  # answers may print
        bench = Bench(task, candidate)
        for number in rounds:
            for check in map(judging.find, task.objects):
                if number == 0 or stress.is_stressable(check):
                    yield bench.judge(replace(check, examples=[]), stress.seeds_of_round(check, number))


def failed_example(task: Task, candidate: Candidate) -> judging.Verdict | None:
    with redirect_stdout(None):
        bench = Bench(task, candidate)
        for check in map(judging.find, task.objects):
            verdict = bench.judge(check, seeds=[])
            if not verdict:
                return verdict
    return None


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def parse_options(parser: argparse.ArgumentParser, arguments: list[str] | None, rounds: int) -> argparse.Namespace:
    """Add the options that both commands have, and put the selected tasks in `tasks`."""
    parser.add_argument("--only", default="*", help="run only matching tasks, such as 'breaker'")
    parser.add_argument("--rounds", type=positive, default=rounds, help=f"rounds of fresh seeds (default: {rounds})")
    parser.add_argument("--jobs", type=positive, default=os.cpu_count() or 1, help="processes (default: one per core)")
    options = parser.parse_args(arguments)
    options.tasks = code_tasks(options.only)
    if not options.tasks:
        parser.exit(2, f"No code task matches {options.only!r}. Check the --only pattern.\n")
    return options
