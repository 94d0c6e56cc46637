"""Mutation tests: run the checks on answers that are known to be wrong or correct. `loading.py` reads the answers.

1. A mutant must lose points in the check that it targets.
2. The reference solution and every alternative solution must get full marks in every check.
3. What a learner can't import while being graded (the course's models) can't be imported here either.
4. Every check needs a mutant, or nothing shows that it finds anything.
5. Penalties must be in proportion (`penalties.py`), and each failure must be reproducible (`snippets.py`).

A wrong one is stopped at its first failure in the check meant for it (that play runs twice: a flake is a play whose
second run ends differently). The report says in which play it fell, and how long it survived: the time that the checks
needed to tell it from a right one. With --thorough all of it is played, all schedules and all other checks: "by" says
how many of the hidden schedules would have found it alone, "also fails" in how many other checks it loses points (with
few seeds). The kill rate is the share of wrong ones that lose points. A false alarm is a play that a right one fails.

Nothing is jailed here: that is fast, and it is only for code which is known. Calls that hang are abandoned.

    python -m autograder.calibration.mutation [--seeds N] [--only PATTERN] [--thorough]     the status is 1 for any miss
"""

from __future__ import annotations

import argparse
import dataclasses
import fnmatch
import os
import statistics
import sys
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from multiprocessing import get_context
from pathlib import Path

from autograder.calibration import catch_rate, penalties, rounds, snippets
from autograder.calibration.harness import Bench
from autograder.calibration.loading import EVERY, Candidate, GateError, Task, candidates, tasks
from faultlab.checks import judging
from faultlab.console import show_everything
from faultlab.live.progress import ProgressLine
from faultlab.workspace.material import ROOT

COLLATERAL_SEEDS = 2


@dataclass
class Result:
    """What the checks found in one candidate. `seconds` is the time that they needed for it, `fell_at` the first play
    that a wrong one lost; `found_by` and `also_fails` are None and empty where it was stopped there."""

    candidate: Candidate
    killed: bool = False
    found_by: int | None = None
    plays: int = 0
    seconds: float = 0.0
    fell_at: str = ""
    alarms: list[str] = field(default_factory=list)
    flakes: list[str] = field(default_factory=list)
    also_fails: list[str] = field(default_factory=list)
    broken: list[str] = field(default_factory=list)
    penalty: penalties.Penalty | None = None
    snippets: list[snippets.Outcome] = field(default_factory=list)

    @property
    def missed(self) -> bool:
        if self.candidate.meant and not self.killed:
            return True
        return bool(self.alarms or self.flakes or self.broken or any(one.problem for one in self.snippets))


def examine(task: Task, candidate: Candidate, seeds: int, thorough: bool = False) -> Result:
    """Hold one candidate against the checks of its task; a wrong one up to its first failure in the check meant for it,
    unless `thorough`."""
    result = Result(candidate, found_by=0 if thorough and candidate.meant else None)
    bench = Bench(task, candidate)
    for name in task.objects:
        check = judging.find(name)
        if candidate.meant in ("", EVERY, name):
            _examine_closely(bench, check, result, seeds, thorough)
        elif thorough:
            _examine_collateral(bench, check, result)
    if candidate.meant:
        result.killed = len(result.alarms) == (len(task.objects) if candidate.meant == EVERY else 1)
        result.fell_at = "" if candidate.meant == EVERY else next(iter(result.alarms), "").partition(": ")[0]
        result.alarms = []
    return result


def _examine_closely(bench: Bench, check: judging.Check, result: Result, seeds: int, thorough: bool) -> None:
    """The examples, then each hidden schedule alone.

    What a wrong one fails runs twice, to see whether it always does; with `thorough` every play of it does. A right one
    need not run twice: what it fails once is an alarm already.
    """
    alarm = ""
    plays = [(check, [])]
    alone = dataclasses.replace(check, examples=[])
    plays += [(alone, [seed]) for seed in range(seeds)] if check._has_hidden_cases else []
    for play, chosen in plays:
        begun = time.monotonic()
        verdicts = [bench.judge(play, chosen)]
        result.seconds += time.monotonic() - begun
        lost = verdicts[0].status not in (judging.RIGHT, judging.GRADER_ERROR)
        if result.candidate.meant and (lost or thorough):
            bench.clear_cache()
            verdicts.append(bench.judge(play, chosen))
        result.plays += len(verdicts)
        what = f"{check.name}, {f'seed {chosen[0]}' if chosen else 'examples'}"
        for verdict in verdicts:
            if verdict.status == judging.GRADER_ERROR:
                result.broken.append(f"{what}: {verdict.message}")
            if (verdict.status, verdict.fraction) != (verdicts[0].status, verdicts[0].fraction):
                result.flakes.append(f"{what}: first {verdicts[0].status}, then {verdict.status}")
        failed = next((v for v in verdicts if v.status not in (judging.RIGHT, judging.GRADER_ERROR)), None)
        if failed is None:
            continue
        alarm = alarm or f"{what}: {failed.message}"
        if result.found_by is not None:
            result.found_by += bool(chosen)
        elif result.candidate.meant:
            break
    if alarm:
        result.alarms.append(alarm)


def _examine_collateral(bench: Bench, check: judging.Check, result: Result) -> None:
    verdict = bench.judge(check, range(COLLATERAL_SEEDS))
    if verdict.status == judging.GRADER_ERROR:
        result.broken.append(f"{check.name}: {verdict.message}")
    elif verdict.status != judging.RIGHT:
        result.also_fails.append(check.name)


# The report


def report(task: Task, results: list[Result], seeds: int, seconds: float) -> Iterator[str]:
    """The table of one task, line by line."""
    wrong = [r for r in results if r.candidate.meant]
    right = [r for r in results if not r.candidate.meant]
    name_chars, check_chars = max(len(r.candidate.name) for r in results), max(map(len, task.objects))
    yield f"\n{task.title}: {len(task.objects)} checks, {seeds} seeds"
    for r in results:
        row = f"  {r.candidate.name:{name_chars}}  {r.candidate.meant or 'right':{check_chars}}  "
        row += f"{r.penalty}  " if r.penalty else ""
        yield row + (_of_right(r) if not r.candidate.meant else _of_wrong(r, len(task.objects), seeds))
    yield from (f"  ! {r.candidate.name}: {line}" for r in results for line in (*r.alarms, *r.flakes, *r.broken))
    yield from (f"  ! {r.candidate.name}: {one}" for r in results for one in r.snippets if one.problem)
    yield from (f"  ! no mutant targets {name}" for name in unguarded(task, wrong))
    single = [r for r in wrong if r.candidate.meant != EVERY]
    yield f"  kill rate     {_rate(sum(r.killed for r in wrong), len(wrong), 'mutants')}"
    yield f"  false alarms  {_rate(sum(len(r.alarms) for r in right), sum(r.plays for r in right), 'runs')}"
    yield f"  flakes        {_rate(sum(len(r.flakes) for r in results), sum(r.plays for r in results), 'runs')}"
    if any(r.found_by is not None for r in wrong):
        average = sum(len(r.also_fails) for r in single) / max(1, len(single))
        yield f"  collateral    {average:.1f} other checks on average"
    elif single:
        longest = max(single, key=lambda r: r.seconds)
        median = statistics.median(r.seconds for r in single)
        yield f"  survival      median {median:.2f} s, longest {longest.seconds:.2f} s ({longest.candidate.name})"
    if tried := [one for r in results for one in r.snippets]:
        rate = _rate(sum(not one.problem for one in tried), len(tried), "snippets")
        yield f"  reproducible  {rate}, {sum(one.hidden for one in tried)} from hidden cases"
    yield from penalties.report([r.penalty for r in results if r.penalty])
    yield f"  time          {seconds:.0f} s"


def _of_wrong(r: Result, checks: int, seeds: int) -> str:
    word = "killed" if r.killed else "MISSED"
    if r.found_by is None:
        where = f" ({r.fell_at.partition(', ')[2]})" if r.fell_at else ""
        return f"{word}  {'after' if r.killed else 'survived'} {r.seconds:6.2f} s{where}"
    plays = seeds * (checks if r.candidate.meant == EVERY else 1)
    names = ", ".join(name.partition(".")[2] for name in r.also_fails)
    also = f"; also fails {len(r.also_fails)}: {names}" if r.also_fails else ""
    return f"{word}  by {plays and r.found_by / plays:4.0%} of the runs{also}"


def _of_right(r: Result) -> str:
    return f"false alarms: {len(r.alarms)} of {r.plays} runs, {r.seconds:.1f} s"


def _rate(found: int, of: int, what: str) -> str:
    return f"{found / max(1, of):.1%} ({found} of {of} {what})"


def unguarded(task: Task, wrong: Iterable[Result]) -> list[str]:
    """Checks that no mutant targets."""
    meant = {r.candidate.meant for r in wrong}
    return [name for name in task.objects if name not in meant]


def examine_all(
    task: Task,
    chosen: list[Candidate],
    seeds: int,
    jobs: int,
    thorough: bool,
    with_penalties: bool = False,
    with_snippets: bool = False,
) -> list[Result]:
    """`examine` for each, in this process or in several."""
    one = partial(_examine_and_measure, task, seeds, thorough, with_penalties, with_snippets)
    if jobs == 1:
        return _collect_with_progress(task, map(one, chosen), len(chosen))
    with ProcessPoolExecutor(jobs, mp_context=get_context("spawn")) as several:
        return _collect_with_progress(task, several.map(one, chosen), len(chosen))


def _collect_with_progress(task: Task, pending: Iterable[Result], total: int) -> list[Result]:
    results = []
    with ProgressLine(task.title) as progress:
        for result in pending:
            results.append(result)
            progress.show(f"{task.title}: graded {len(results)} of {total} answers")
    return results


def _examine_and_measure(
    task: Task, seeds: int, thorough: bool, with_penalties: bool, with_snippets: bool, candidate: Candidate
) -> Result:
    result = examine(task, candidate, seeds, thorough)
    if candidate.meant and with_penalties:
        result.penalty = penalties.measure(task, candidate, seeds)
        result.broken += result.penalty.errors
    if candidate.meant and with_snippets:
        result.snippets = snippets.verify(task, candidate, seeds, thorough)
    return result


def run(
    root: Path = ROOT,
    seeds: int = 20,
    only: str = "*",
    jobs: int = 1,
    thorough: bool = False,
    with_penalties: bool = True,
    with_snippets: bool = False,
) -> bool:
    """Print a report for each task whose "<assignment>/<task>" or candidate matches `only`. True if all is well."""
    fine, matched = True, False
    exercises: dict[str, list[penalties.Penalty]] = {}
    incomplete = set()
    for task in tasks(root):
        whole = fnmatch.fnmatch(task.title, f"*{only}*")
        if not whole:
            incomplete.add(task.assignment)
        chosen = [c for c in candidates(task, root) if whole or fnmatch.fnmatch(c.name, only)]
        if not chosen:
            continue
        matched = True
        begun = time.monotonic()
        results = examine_all(task, chosen, seeds, jobs, thorough, with_penalties, with_snippets)
        for line in report(task, results, seeds, time.monotonic() - begun):
            if whole or "no mutant targets" not in line:
                print(line, flush=True)
        wrong = [r for r in results if r.candidate.meant]
        fine = fine and not any(r.missed for r in results) and not (whole and unguarded(task, wrong))
        exercises.setdefault(task.assignment, []).extend(r.penalty for r in results if r.penalty)
    if not matched:
        raise GateError(f"No task or implementation matches {only!r}. Check the --only pattern.")
    for assignment, measured in exercises.items():
        if measured and assignment not in incomplete:
            print(f"\n{assignment}: all tasks", *penalties.report(measured), sep="\n")
            if not penalties.in_proportion(measured):
                fine = False
                print(f"  ! at most {penalties.HARSH_RATE_MAX:.0%} of single mistakes may cost more than half")
    return fine


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(
        prog="python -m autograder.calibration.mutation",
        description="Test the checks: they must fail every mutant and pass every correct solution.",
    )
    parser.add_argument("--seeds", type=int, default=20, help="hidden test cases per check (default: 20)")
    parser.add_argument("--only", default="*", help="run only matching tasks or implementations, such as 'breaker'")
    parser.add_argument(
        "--jobs", type=int, default=os.cpu_count() or 1, help="number of parallel processes (default: one per CPU core)"
    )
    parser.add_argument("--thorough", action="store_true", help="keep testing a mutant after its first failure")
    parser.add_argument("--no-penalties", action="store_true", help="don't measure the points lost, which is faster")
    parser.add_argument(
        "--snippets", action="store_true", help="verify that each failure's snippet fails the mutant, not the reference"
    )
    parser.add_argument(
        "--mechanical", type=int, default=0, metavar="N", help="also grade N mechanical mutants of each code task"
    )
    options = parser.parse_args(arguments)
    show_everything()
    try:
        fine = run(
            seeds=options.seeds,
            only=options.only,
            jobs=options.jobs,
            thorough=options.thorough,
            with_penalties=not options.no_penalties,
            with_snippets=options.snippets,
        )
        if options.mechanical > 0:
            fine &= catch_rate.run(rounds.code_tasks(options.only), options.mechanical, jobs=options.jobs)
    except GateError as error:
        print(error, file=sys.stderr)
        return 2
    return 0 if fine else 1


if __name__ == "__main__":
    sys.exit(main())
