"""Splits a task into its steps, and builds the code that a learner has after each one.

The rules are those of the JupyterLab extension (`outline.js` and `steps.js`):

1. Cell headers say where a section, a subtask, or a step starts. A section without steps is one step.
2. A step owns the checks that its text names. Any other check belongs to the step that it's in, or else to the first.
3. A solution block belongs to the steps in the `# Step N:` comments between it and the block before it.
4. In a cell with no such comments, a block belongs to the step that the cell is in.

A block that belongs to no step, such as a helper method or a plan, counts as written from the start of its section.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from nbformat import NotebookNode

from autograder.calibration.loading import SOLUTION_BLOCK, Task
from faultlab.authoring.build import in_language, read_source
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.workspace.material import ROOT

STEP_COMMENT = re.compile(r"# Step (\d+):")


@dataclass(frozen=True, order=True)
class Step:
    """Steps sort in the notebook's order. A section with no steps has one, whose `number` is 0."""

    section: int
    number: int
    title: str = field(default="", compare=False)
    checks: tuple[str, ...] = field(default=(), compare=False)


@dataclass(frozen=True)
class Block:
    """One solution block of the reference. `start` and `end` are offsets in `Task.reference`."""

    start: int
    end: int
    stub: str  # what the starter code has in its place
    section: int
    steps: tuple[Step, ...]

    def is_written_by(self, step: Step) -> bool:
        return self.steps[0] <= step if self.steps else self.section <= step.section


@dataclass
class Section:
    """`parts` holds the cells of the introduction, and then those of each step."""

    title: str
    parts: list[list[NotebookNode]] = field(default_factory=lambda: [[]])

    def checks(self) -> Iterator[tuple[str, int]]:
        """Yield each check's name, with the number of the part that it's in."""
        for number, cells in enumerate(self.parts):
            for cell in cells:
                if cell.cell_type == "code" and cell.metadata.get("nbgrader", {}).get("grade"):
                    try:
                        yield parse_test(cell.source)[0], number
                    except NotATest:
                        continue

    def owner(self, check: str, position: int) -> int:
        """Return the number of the step that owns a check (rule 2)."""
        if len(self.parts) == 1:
            return 0
        for number, cells in enumerate(self.parts[1:], 1):
            if any(cell.cell_type == "markdown" and f"`{check}`" in cell.source for cell in cells):
                return number
        return position or 1


@cache
def sections_of(assignment: str, root: Path) -> list[Section]:
    source = read_source(root / ASSIGNMENTS / f"{assignment}.md", root)
    main = current = Section(assignment)
    sections = [main]
    for cell in in_language(source, "en").cells:
        starts = cell.metadata.get("faultlab", {}).get("starts")
        if starts in ("section", "subtask"):
            current = Section(cell.source.partition("\n")[0].lstrip("# "))
            sections.append(current)
            main = current if starts == "section" else main
        elif starts == "step":
            current = main
            current.parts.append([])
        current.parts[-1].append(cell)
    return sections


class Outline:
    """A task's steps and solution blocks. A step lists only the checks of this task."""

    def __init__(self, task: Task, root: Path = ROOT) -> None:
        self.task = task
        self.steps: list[Step] = []
        self.blocks: list[Block] = []
        for index, section in enumerate(sections_of(task.assignment, root)):
            steps = self._steps_in(section, index)
            self.steps += steps.values()
            for number, cells in enumerate(section.parts):
                for cell in filter(self._is_answer, cells):
                    self.blocks += self._blocks_in(cell, index, number, steps)
        self.blocks.sort(key=lambda block: block.start)

    def _steps_in(self, section: Section, index: int) -> dict[int, Step]:
        owners = {name: section.owner(name, position) for name, position in section.checks()}
        steps = {}
        for number in range(1, len(section.parts)) or [0]:
            checks = tuple(name for name in self.task.objects if owners.get(name) == number)
            title = re.split(r"[.:] | \(", section.title)[0]
            if number:
                title += f", step {number}"
            steps[number] = Step(index, number, title, checks)
        return steps

    def _is_answer(self, cell: NotebookNode) -> bool:
        metadata = cell.metadata.get("nbgrader", {})
        is_code_answer = cell.cell_type == "code" and metadata.get("solution")
        return bool(is_code_answer) and f"{metadata['grade_id']}-".startswith(f"{self.task.name}-")

    def _blocks_in(self, cell: NotebookNode, section: int, position: int, steps: dict[int, Step]) -> Iterator[Block]:
        source = cell.source + "\n"
        offset = self.task.reference.index(source)
        previous_end = 0
        for found in SOLUTION_BLOCK.finditer(source):
            numbers = set(map(int, STEP_COMMENT.findall(source, previous_end, found.start())))  # rule 3
            if not STEP_COMMENT.search(source):
                numbers = {position}  # rule 4
            previous_end = found.end()
            # An unindented block leaves nothing, or else an error that stops only its own cell.
            indentation = found[0].partition("#")[0]
            stub = f"{indentation}raise NotImplementedError()\n" if indentation else ""
            owners = tuple(steps[number] for number in sorted(numbers) if number in steps)
            yield Block(offset + found.start(), offset + found.end(), stub, section, owners)

    def solution(self, block: Block) -> str:
        return self.task.reference[block.start : block.end]

    def code(self, through: Step, changes: dict[Block, str] | None = None) -> str:
        """Return the reference with every step after `through` unwritten, and with `changes` in place of blocks."""
        code = self.task.reference
        for block in reversed(self.blocks):
            text = self.solution(block) if block.is_written_by(through) else block.stub
            code = code[: block.start] + (changes or {}).get(block, text) + code[block.end :]
        return code
