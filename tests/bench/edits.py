"""The edits that a learner makes between clicks: writing each step in order, touching up an answer, and erring."""

from __future__ import annotations

import random
from collections.abc import Iterator
from typing import NamedTuple

from autograder.calibration import loading
from autograder.calibration.steps import Outline, Step, sections_of
from faultlab.authoring.assignments import instructor_version
from faultlab.authoring.build import ROOT

Answers = dict[str, str]  # the code of each answer cell, by the cell's ID


class Edit(NamedTuple):
    title: str
    heading: str  # the ID of the first cell of the step that the learner is on
    cell: str  # the ID of the edited cell
    answers: Answers  # the others still have their starter code


class Exercise:
    def __init__(self, name: str) -> None:
        self.name = name
        (self.source,) = instructor_version(ROOT, name, "en").values()
        self._code = [cell for cell in self.source.cells if cell.cell_type == "code"]
        self.solved = {cell.id: cell.source for cell in self._code if cell.metadata.get("nbgrader", {}).get("solution")}
        outlines = [Outline(task) for task in loading.tasks_of(name)]
        self._outlines = {
            cell: outline for cell in self.solved for outline in outlines if self.solved[cell] in outline.task.reference
        }
        self._steps = sorted(step for outline in outlines for step in outline.steps if step.checks)

    def in_order(self) -> Iterator[Edit]:
        notes = dict.fromkeys(self.solved, "")  # not every step has lines of its own in the reference
        for step in dict.fromkeys(self._steps):
            written = [cell for cell in self._outlines if self._first_step(cell) <= step]
            edited = [cell for cell in written if self._is_checked_in(cell, step)][-1]
            notes[edited] = f"\n# {step.title}"
            answers = {cell: self._code_through(step, cell) + notes[cell] for cell in written}
            yield Edit(step.title, self._heading(step), edited, answers)

    def touch_ups(self) -> Iterator[Edit]:
        answers = self.solved
        for cell in self._outlines:
            answers = answers | {cell: f"{answers[cell]}\n# edited"}
            yield Edit(cell, self._heading(self._first_step(cell)), cell, answers)

    def mistakes(self) -> Iterator[Edit]:
        """Make a random known mistake in each answer in turn, and leave the earlier ones in place."""
        answers = self.solved
        for cell, outline in self._outlines.items():
            before, _cell, after = outline.task.reference.partition(self.solved[cell])
            mutants = [mutant for mutant in loading.mutants(outline.task) if mutant.meant != loading.EVERY]
            if mutants := [one for one in mutants if one.code.startswith(before) and one.code.endswith(after)]:
                mutant = random.Random(cell).choice(mutants)
                answers = answers | {cell: mutant.code.removeprefix(before).removesuffix(after)}
                step = next(step for step in self._steps if mutant.meant in step.checks)
                yield Edit(f"{cell}, {mutant.name}", self._heading(step), cell, answers)

    def _first_step(self, cell: str) -> Step:
        """The earliest step with a check of this cell's task below the cell."""
        return next(step for step in self._outlines[cell].steps if self._is_checked_in(cell, step))

    def _is_checked_in(self, cell: str, step: Step) -> bool:
        below = self._code[[code.id for code in self._code].index(cell) :]
        tests = "".join(code.source for code in below if code.metadata.get("nbgrader", {}).get("grade"))
        is_own = bool(step.checks) and step.checks[0] in self._outlines[cell].task.objects
        return is_own and all(f'"{name}"' in tests for name in step.checks)

    def _code_through(self, step: Step, cell: str) -> str:
        outline, code = self._outlines[cell], f"{self.solved[cell]}\n"
        for block in outline.blocks:
            if not block.is_written_by(step):
                code = code.replace(outline.solution(block), block.stub)
        return code.removesuffix("\n")

    def _heading(self, step: Step) -> str:
        return str(sections_of(self.name, ROOT)[step.section].parts[step.number][0].id)
