"""A blind test of the checks: answers by somebody who has seen nothing but the released notebook.

The gates hold the checks to answers that were written with the checks in view, so they cannot say what is still missed.
This does, once: after the checks are mended for a set of answers, that set is no longer blind.

    FOLDER/<assignment>/<task>/right/<name>.py      all of the task's code, correct by the notebook's contract
    FOLDER/<assignment>/<task>/wrong/<name>.py      the same with one mistake

A miss is a wrong answer with full marks, a false alarm a right one without. Visible examples are played first. Hidden
schedules are played only if these find nothing, so the points that an answer loses are a lower bound. As in the gates,
nothing is jailed: read the answers first.

    python -m autograder.calibration.held_out FOLDER [--only PATTERN ...]    the status is 1 for any miss or false alarm
"""

from __future__ import annotations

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
from faultlab.checks.judging import _money


def points_of(task: mutation.Task) -> dict[str, float]:
    """What each check of a task is worth."""
    return dict(task.points)


def failures(task: mutation.Task, candidate: mutation.Candidate) -> list[judging.Verdict]:
    """The checks whose examples an answer fails; if there are none, those whose hidden schedules it fails."""
    bench = mutation.Bench(task, candidate)
    checks = [judging.find(name) for name in task.objects]
    visible = (bench.judge(check, []) for check in checks)
    hidden = (bench.judge(dataclasses.replace(check, examples=[]), range(check.hidden)) for check in checks)
    return [v for v in visible if v.status != judging.RIGHT] or [v for v in hidden if v.status != judging.RIGHT]


def report(task: mutation.Task, answers: list[Path], counts: Counter[str]) -> Iterator[str]:
    """A line for each answer, and one for each card that it gets."""
    points = points_of(task)
    for path in answers:
        kind = path.parent.name
        with contextlib.redirect_stdout(None):  # answers may print
            failed = failures(task, mutation.Candidate(path.stem, path.read_text(encoding="utf-8")))
        if any(v.status == judging.GRADER_ERROR for v in failed):
            outcome = "GRADER ERROR"
        elif kind == "right":
            outcome = "FALSE ALARM" if failed else "passed"
        else:
            outcome = "MISS" if not failed else "hidden only" if failed[0].hidden else "caught"
        counts.update((kind, outcome))
        verdicts = {name: judging.Verdict(name, judging.RIGHT, 1.0) for name in points} | {v.check: v for v in failed}
        lost = sum(points[name] * (1 - v.fraction) for name, v in _money.with_penalties(verdicts).items())
        yield f"{task.name}/{kind}/{path.stem}: {outcome}, loses {lost:.3g} of {sum(points.values()):g}"
        yield from (f"    {v.check}: {v.message}" for v in failed)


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
            found = [p for kind in ("right", "wrong") for p in options.folder.glob(f"{task.title}/{kind}/*.py")]
            chosen = [p for p in sorted(found) if any(fnmatch.fnmatch(str(p), f"*{o}*") for o in options.only)]
            for line in report(task, chosen, counts):
                print(line, flush=True)
        if not counts:
            raise mutation.GateError(f"{options.folder}: no solutions found in <assignment>/<task>/right or wrong")
    except mutation.GateError as error:
        print(error, file=sys.stderr)
        return 2
    print(f"false alarms: {counts['FALSE ALARM']} of {counts['right']}")
    print(f"misses: {counts['MISS']} of {counts['wrong']}; found by hidden cases only: {counts['hidden only']}")
    return int(any(counts[outcome] for outcome in ("FALSE ALARM", "MISS", "GRADER ERROR")))


if __name__ == "__main__":
    sys.exit(main())
