"""Looks for false alarms by running every known correct answer on many times the hidden cases of one grade."""

import argparse
import sys
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing
from multiprocessing import get_context

from autograder.calibration import rounds as calibration_rounds
from autograder.calibration.loading import Candidate, Task, alternatives

ROUNDS = 100


def first_alarm(task: Task, candidate: Candidate, rounds: range) -> str:
    """Describe the first failure, or return "" if there's none."""
    with closing(calibration_rounds.verdicts(task, candidate, rounds)) as verdicts:
        for verdict in verdicts:
            if not verdict:
                return f"{verdict.check}, seed {verdict.seed}: {verdict.message}\n{verdict.snippet}"
    # A batch reports nothing while an example fails, so such an answer would seem to have passed every round.
    failure = calibration_rounds.failed_example(task, candidate)
    return "" if failure is None else f"{failure.check}, an example: {failure.message}"


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m autograder.calibration._soak", description=__doc__)
    parser.add_argument(
        "--first", type=calibration_rounds.positive, default=1, help="the first round, to continue an earlier run"
    )
    options = calibration_rounds.parse_options(parser, arguments, ROUNDS)
    rounds = range(options.first, options.first + options.rounds)
    alarms = 0
    with ProcessPoolExecutor(options.jobs, mp_context=get_context("spawn")) as pool:
        runs = {}
        for task in options.tasks:
            for candidate in (Candidate("reference", task.reference), *alternatives(task)):
                runs[f"{task.title}/{candidate.name}"] = pool.submit(first_alarm, task, candidate, rounds)
        for name, run in runs.items():
            alarm = run.result()
            alarms += bool(alarm)
            print(f"{name}: FALSE ALARM in {alarm}" if alarm else f"{name}: passed", flush=True)
    print(f"false alarms: {alarms} of {len(runs)} correct answers, in rounds {rounds[0]} to {rounds[-1]}")
    return 1 if alarms else 0


if __name__ == "__main__":
    sys.exit(main())
