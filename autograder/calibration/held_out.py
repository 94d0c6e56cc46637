"""Evaluates the checks on a held-out set: answers whose author saw only the released notebook.

The mutation tests use answers written with the checks in view, so they can't estimate what the checks still miss. A
held-out set can, but only once: after you fix the checks for it, it's no longer held out.

    FOLDER/<assignment>/<task>/right/<name>.py      a correct solution to the whole task
    FOLDER/<assignment>/<task>/wrong/<name>.py      a solution with one mistake

A miss is a wrong answer that gets full marks, and a false alarm is a correct one that doesn't. Hidden test cases run
only if the visible ones all pass, so the reported loss is a lower bound. There's no sandbox, so read the answers first.

    python -m autograder.calibration.held_out FOLDER [--only PATTERN ...]

The exit status is 1 on any miss, false alarm, or grader error, and 2 if the answers can't be run.
"""

import argparse
import contextlib
import dataclasses
import fnmatch
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from autograder.calibration import mutation
from faultlab.checks import judging
from faultlab.checks.judging import money


def points_of(task: mutation.Task) -> dict[str, float]:
    return dict(task.points)


def failures(task: mutation.Task, candidate: mutation.Candidate) -> list[judging.Verdict]:
    """Return the failing verdicts on the visible test cases or, if there are none, on the hidden ones."""
    bench = mutation.Bench(task, candidate)
    checks = [judging.find(name) for name in task.objects]
    visible = (bench.judge(check, seeds=[]) for check in checks)
    if failed := [verdict for verdict in visible if verdict.status != judging.RIGHT]:
        return failed
    hidden = (bench.judge(dataclasses.replace(check, examples=[]), range(check.hidden)) for check in checks)
    return [verdict for verdict in hidden if verdict.status != judging.RIGHT]


def _outcome(kind: str, failed: list[judging.Verdict]) -> str:
    if any(verdict.status == judging.GRADER_ERROR for verdict in failed):
        return "GRADER ERROR"
    if kind == "right":
        return "FALSE ALARM" if failed else "passed"
    if not failed:
        return "MISS"
    return "hidden only" if failed[0].hidden else "caught"


def report(task: mutation.Task, answers: list[Path], counts: Counter[str]) -> Iterator[str]:
    """Yield a line for each answer and each check that it fails. Tally the kinds and outcomes in `counts`."""
    points = points_of(task)
    for path in answers:
        kind = path.parent.name
        with contextlib.redirect_stdout(None):  # answers may print
            failed = failures(task, mutation.Candidate(path.stem, path.read_text(encoding="utf-8")))
        outcome = _outcome(kind, failed)
        counts.update((kind, outcome))
        verdicts = {name: judging.Verdict(name, judging.RIGHT, fraction=1.0) for name in points}
        verdicts |= {verdict.check: verdict for verdict in failed}
        lost = sum(points[name] * (1 - verdict.fraction) for name, verdict in money.with_penalties(verdicts).items())
        yield f"{task.name}/{kind}/{path.stem}: {outcome}, loses {lost:.3g} of {sum(points.values()):g}"
        yield from (f"    {verdict.check}: {verdict.message}" for verdict in failed)


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(
        prog="python -m autograder.calibration.held_out",
        description="Run the checks on held-out solutions, and count misses and false alarms.",
    )
    parser.add_argument("folder", type=Path)
    parser.add_argument(
        "--only", nargs="+", default=["*"], help="run only solutions with a matching path, such as 'breaker/wrong'"
    )
    options = parser.parse_args(arguments)
    counts: Counter[str] = Counter()
    try:
        for task in mutation.tasks():
            paths = [path for kind in ("right", "wrong") for path in options.folder.glob(f"{task.title}/{kind}/*.py")]
            selected = {path for path in paths for only in options.only if fnmatch.fnmatch(str(path), f"*{only}*")}
            for line in report(task, sorted(selected), counts):
                print(line, flush=True)
        if not counts:
            raise mutation.GateError(f"{options.folder}: no solutions found in <assignment>/<task>/right or wrong")
    except mutation.GateError as error:
        print(error, file=sys.stderr)
        return 2
    print(f"false alarms: {counts['FALSE ALARM']} of {counts['right']}")
    print(f"misses: {counts['MISS']} of {counts['wrong']}; found by hidden cases only: {counts['hidden only']}")
    return 1 if counts["FALSE ALARM"] or counts["MISS"] or counts["GRADER ERROR"] else 0


if __name__ == "__main__":
    sys.exit(main())
