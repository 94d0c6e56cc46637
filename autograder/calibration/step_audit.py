"""Lists the mistakes that still earn a step its check mark.

Each solution block of the reference is mutated, and its step's own checks run while the later steps are unwritten, as
they do for a learner. A mutant that passes them is reported as one of these:

    gap       It fails a check once the whole task is written, so the learner hears of the mistake in the wrong place.
    untested  No check fails it. It's either equivalent to the reference, or a hole in the checks.
    shared    Several steps share the block, and only a later one fails it. That's fine if the line is that step's.

Mutants run in forked processes (`mechanical.py`). There's no sandbox.
"""

import argparse
import fnmatch
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace

from autograder.calibration import mechanical
from autograder.calibration.harness import Bench
from autograder.calibration.loading import SOLUTION_BLOCK, Candidate, GateError, Task, tasks
from autograder.calibration.omissions import omissions
from autograder.calibration.operators import Mutation, mutations
from autograder.calibration.steps import Block, Outline, Step
from faultlab.checks import judging

CAUGHT, GAP, UNTESTED, SHARED = "caught", "gap", "untested", "shared"
Operator = Callable[[str], Iterator[Mutation]]


@dataclass(frozen=True)
class Finding:
    """What happened to one mutant of `step`. `caught_by` is the first step whose checks fail it."""

    kind: str
    step: Step
    change: str
    caught_by: Step | None = None

    def __str__(self) -> str:
        where = f"  (fails {self.caught_by.title})" if self.caught_by else ""
        return f"{self.kind:8}  {self.step.title}: {self.change}{where}"


class Audit:
    def __init__(self, task: Task, seeds: int = 0) -> None:
        self._outline = Outline(task)
        self._seeds = seeds
        self._checked = [step for step in self._outline.steps if step.checks]
        self._limits_s: dict[Step, float] = {}

    def findings(self, operators: Sequence[Operator] = (omissions,), gaps_only: bool = False) -> Iterator[Finding]:
        """Yield a finding for each mutant. `gaps_only` skips the blocks whose steps own all of the task's checks."""
        for block in self._outline.blocks:
            is_gap_possible = any(step not in block.steps for step in self._checked)
            if block.steps and (is_gap_possible or not gaps_only):
                for change, text in self._mutants(block, operators):
                    yield self._examine(block, change, text)

    def _mutants(self, block: Block, operators: Sequence[Operator]) -> Iterator[tuple[str, str]]:
        """Yield each mutant's description, and its version of the block."""
        # The operators change only what's between markers, so the other blocks lose theirs.
        others = [other for other in self._outline.blocks if other != block]
        unmarked = {other: self._outline.solution(other).replace("### BEGIN", "#") for other in others}
        code = self._outline.code(self._outline.steps[-1], unmarked)
        seen = set()
        for operator in operators:
            for mutation in operator(code):
                found = SOLUTION_BLOCK.search(mutation.code)
                if found and found[0] not in seen:
                    seen.add(found[0])
                    yield mutation.diff, found[0]

    def _examine(self, block: Block, change: str, text: str) -> Finding:
        first = block.steps[0]
        for step in block.steps:
            if step.checks and self._fails(step, self._outline.code(step, {block: text})):
                return Finding(CAUGHT if step == first else SHARED, first, change, step)
        finished = self._outline.code(self._outline.steps[-1], {block: text})
        for step in self._checked:
            was_tried = step in block.steps and self._outline.code(step, {block: text}) == finished
            if not was_tried and self._fails(step, finished):
                return Finding(GAP, first, change, step)
        return Finding(UNTESTED, first, change)

    def _fails(self, step: Step, code: str) -> bool:
        task = self._outline.task
        task = replace(task, objects={name: task.objects[name] for name in step.checks})
        if step not in self._limits_s:
            self._limits_s[step] = self._time_limit_s(task, step)
        outcome, _cpu_s = mechanical.run(task, code, self._seeds, self._limits_s[step])
        return outcome != mechanical.SURVIVED

    def _time_limit_s(self, task: Task, step: Step) -> float:
        if not self._limits_s:
            # One check loads the modules that every child needs.
            first_check = judging.find(next(iter(self._outline.task.objects)))
            Bench(self._outline.task, Candidate("reference", task.reference)).judge(first_check, seeds=[])
        slowest_s = 0.0
        # An unwritten step can make the checks faster, so the finished code is timed too.
        for code in dict.fromkeys([self._outline.code(step), task.reference]):
            outcome, cpu_s = mechanical.run(task, code, self._seeds)
            if outcome != mechanical.SURVIVED:
                raise GateError(f"{task.title}: the reference fails {step.title} while later steps are unwritten.")
            slowest_s = max(slowest_s, cpu_s)
        return mechanical.SLOWDOWN_MAX * slowest_s + mechanical.EXTRA_CPU_S


def report(task: Task, options: argparse.Namespace) -> Iterator[str]:
    operators: list[Operator] = [omissions, mutations] if options.all_mutations else [omissions]
    counts = dict.fromkeys((CAUGHT, SHARED, UNTESTED, GAP), 0)
    for finding in Audit(task, options.seeds).findings(operators, options.gaps_only):
        if not any(counts.values()):
            yield f"\n{task.title}"
        counts[finding.kind] += 1
        if finding.kind != CAUGHT:
            yield f"  {finding}"
    if any(counts.values()):
        totals = ", ".join(f"{count} {kind}" for kind, count in counts.items() if count)
        yield f"  {sum(counts.values())} mutants: {totals}"


def main(arguments: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(
        prog="python -m autograder.calibration.step_audit",
        description="Leave one thing out of each step's solution, and list the mutants that pass the step's checks.",
    )
    parser.add_argument("--only", nargs="+", default=["*"], help="run only matching tasks, such as 'breaker' or '3.6'")
    parser.add_argument("--seeds", type=int, default=0, help="hidden cases per check (default: only the examples)")
    parser.add_argument("--all-mutations", action="store_true", help="also change operators and constants (slower)")
    parser.add_argument("--gaps-only", action="store_true", help="skip the code that can't have a gap (faster)")
    options = parser.parse_args(arguments)
    if options.seeds < 0:
        parser.error("--seeds can't be negative")
    try:
        patterns = [f"*{pattern}*" for pattern in options.only]
        matching = [task for task in tasks() if any(fnmatch.fnmatch(task.title, pattern) for pattern in patterns)]
        if not matching:
            raise GateError(f"No task matches {' '.join(options.only)!r}. Check the --only pattern.")
        for task in matching:
            for line in report(task, options):
                print(line, flush=True)
    except GateError as error:
        print(error, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
