"""A few rounds of one task's hidden cases, in the sandbox if there is one."""

import time
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby

from autograder.judge import confined, postgres, runner
from autograder.judge.job import fewer_collections
from autograder.judge.private import Private
from autograder.judge.runner import Cell, Judgement, Limits
from faultlab.checks import judging
from faultlab.checks.judging import custom, stress
from faultlab.checks.judging.results.card import Verdict
from faultlab.checks.judging.stress import Findings
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.i18n import speaking
from faultlab.sim.audit import HASH_SEEDS

SEARCH_S = 2.0  # long enough to be worth starting a sandbox, and short enough to show steady progress


@dataclass(frozen=True)
class RoundSeeds(Private):
    round_number: int = 0

    def seeds_for(self, check: judging.Check) -> list[int]:
        return list(stress.seeds_of_round(check, self.round_number))


def cells_for(checks: Collection[str], cells: Sequence[Cell]) -> list[Cell]:
    """Return the test cells of those `checks` that take fresh seeds, along with the code above them."""
    kept = [cell for cell in cells if cell.grade_id is None or _is_stressable(cell, checks)]
    while kept and kept[-1].grade_id is None:
        kept.pop()
    return kept


def _is_stressable(test: Cell, checks: Collection[str]) -> bool:
    try:
        name, _objects = parse_test(test.source)
        return name in checks and stress.is_stressable(judging.find(name))
    except NotATest, KeyError:  # a cell of assertions, or a check that only the instructor has
        return False


@dataclass(frozen=True)
class Search:
    cells: list[Cell]
    files: dict[str, bytes]  # the notebook's supporting files
    custom_checks: dict[str, bytes]
    language: str
    with_examples: bool = True

    def run(self) -> Findings:
        custom.load(self.custom_checks)
        start = confined.starter(unsafe=True, files=self.files)
        cell_runner = runner._CellRunner(start, Limits(), Judgement(), HASH_SEEDS)
        findings = Findings()
        with speaking(self.language), fewer_collections(), postgres.for_submission():
            try:
                for one_round in self._rounds(cell_runner):
                    findings.add(one_round)
                    if findings.failure is not None:
                        break
            finally:
                cell_runner.drop()
        return findings

    def _rounds(self, cell_runner: runner._CellRunner) -> Iterator[Findings]:
        """Run the cells in order. Each run of adjacent test cells repeats for its share of the time."""
        test_count = sum(cell.grade_id is not None for cell in self.cells)
        for is_code, group in groupby(enumerate(self.cells), lambda entry: entry[1].grade_id is None):
            if is_code:
                for position, cell in group:
                    cell_runner.run(position, cell.source)
                continue
            tests = [cell for _position, cell in group]
            end_s = time.monotonic() + SEARCH_S * len(tests) / test_count
            yield _run_round(tests, cell_runner, self.with_examples)
            while time.monotonic() < end_s:
                yield _run_round(tests, cell_runner, with_examples=False)


def _run_round(tests: Sequence[Cell], cell_runner: runner._CellRunner, with_examples: bool) -> Findings:
    def judge(check: judging.Check, objects: list[str], round_number: int, tally: Counter[str]) -> Verdict:
        cell_runner.tally = tally
        seeds = RoundSeeds(round_number=round_number)
        verdict = runner._judge_check(check, objects, cell_runner, private=seeds, hidden=True)
        return runner.bounded(runner._explain_missing_name(verdict, cell_runner, objects))

    return stress.run_round([test.source for test in tests], judge, with_examples)
