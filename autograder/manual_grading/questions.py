"""Find the manually graded questions in the released notebooks, and a student's answer in the autograded one."""

import json
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import takewhile
from typing import Any

from autograder.submissions import files, question_title
from autograder.workflow.course import Course, CourseError
from faultlab.authoring import rubric
from faultlab.authoring.markers import SOLUTION_MARKER
from faultlab.i18n import _, language
from faultlab.workspace import untouched

Cell = dict[str, Any]
HEADING = question_title.HEADING


@dataclass(frozen=True)
class Question:
    """A manually graded cell. `versions` has the released notebook's cells in each language."""

    assignment: str
    notebook: str
    name: str
    versions: dict[str, list[Cell]]

    def released(self, in_language: str | None = None) -> list[Cell]:
        """Return the released cells in a language (by default, the grader's), or else in any language."""
        return self.versions.get(in_language or language()) or next(iter(self.versions.values()))

    @property
    def points(self) -> float:
        cells = self.released()
        return float(_nbgrader(cells[_position(cells, self.name)])["points"])

    @property
    def title(self) -> str:
        """The nearest heading above the question, without its step number, or else the cell's name."""
        cells = self.released()
        return question_title.question_title(cells, _position(cells, self.name)) or self.name

    def prompt(self, in_language: str | None = None) -> list[Cell]:
        """Return the cells that state the question: a task cell itself, or the Markdown cell above an answer cell."""
        cells = self.released(in_language)
        position = _position(cells, self.name)
        if _nbgrader(cells[position]).get("task"):
            return [cells[position]]
        above = cells[max(position - 1, 0) : position]
        return [cell for cell in above if cell["cell_type"] == "markdown" and not _is_graded(cell)]

    def criteria(self, in_language: str | None = None) -> list[rubric.Criterion]:
        """Return the rubric. It's translated only if the translation awards the same points in the same order."""
        default = rubric.parse("".join(map(_source, self.prompt())), self.points)
        translated = rubric.parse("".join(map(_source, self.prompt(in_language))), self.points)
        return translated if [item.points for item in translated] == [item.points for item in default] else default


@dataclass(frozen=True)
class Answer:
    """What a grader reads. `nearby` is what the student added around the answer, and `code` is what it explains."""

    cells: list[Cell]
    nearby: list[Cell]
    code: list[Cell]
    notes: list[str]
    language: str | None

    @property
    def digest(self) -> str:
        written = [(_source(cell), cell.get("attachments")) for cell in [*self.cells, *self.nearby]]
        return files.digest(json.dumps(written, sort_keys=True).encode())


def questions_in(course: Course, assignment: str) -> list[Question]:
    questions = []
    for path in course.originals(assignment):
        notebooks = course.released_versions(assignment, path.stem)
        versions = {nb["metadata"].get("faultlab", {}).get("language", ""): nb["cells"] for nb in notebooks}
        names = [_nbgrader(cell)["grade_id"] for cell in notebooks[0]["cells"] if _is_manual(cell)]
        questions += [Question(assignment, path.stem, name, versions) for name in names]
    return questions


def find_question(course: Course, assignment: str, notebook: str, name: str) -> Question:
    course.released(assignment)
    for question in questions_in(course, assignment):
        if (question.notebook, question.name) == (notebook, name):
            return question
    raise CourseError(_("{assignment} has no manually graded cell named {name}.", assignment=assignment, name=name))


def read_answer(course: Course, question: Question, student: str) -> Answer | None:
    """Read a student's answer. Returns None while it's being autograded, or if autograding was interrupted."""
    path = course.grading / "autograded" / student / question.assignment / f"{question.notebook}.ipynb"
    try:
        notebook = json.loads(path.read_bytes())
        metadata, cells = notebook["metadata"]["faultlab"], notebook["cells"]
    except FileNotFoundError, ValueError, KeyError:
        return None
    if not metadata.get("judged"):
        return None
    sanitizer_report = metadata.get("doctor", {})
    notes = [note for note in sanitizer_report.get("findings", []) if question.name in note]
    notes += filter(None, [sanitizer_report.get("ungradable")])
    position = _position(cells, question.name)
    if position < 0:
        return Answer(cells=[], nearby=[], code=[], notes=notes, language=metadata.get("language"))
    released = {_source(cell).strip() for version in question.versions.values() for cell in version}
    added = [cell for cell in cells if _may_be_student_written(cell) and _source(cell).strip() not in released]
    added = [cell for cell in added if not untouched.is_untouched(cell, question.notebook)]
    adjacent = [*_until_graded(reversed(cells[:position])), *_until_graded(cells[position + 1 :])]
    nearby = [cell for cell in added if cell in adjacent]
    if question.name in sanitizer_report.get("doubtful", ()) and not nearby:
        nearby = added  # The sanitizer wasn't sure which cell is the answer, so show every candidate.
    answer = [] if _nbgrader(cells[position]).get("task") else [cells[position]]
    return Answer(answer, nearby, _explained_code(cells[:position], question.name), notes, metadata.get("language"))


def model_answer(question: Question, instructor_cells: list[Cell]) -> list[Cell]:
    position = _position(instructor_cells, question.name)
    if position < 0 or not _nbgrader(cell := instructor_cells[position]).get("solution"):
        return []
    return [{**cell, "source": SOLUTION_MARKER.sub("", _source(cell)), "outputs": []}]


def _explained_code(above: list[Cell], name: str) -> list[Cell]:
    """Return the same task's code answers, or else the nearest one. A task's cell IDs match up to the first hyphen."""
    answers = [cell for cell in above if cell["cell_type"] == "code" and _nbgrader(cell).get("solution")]
    task = name.partition("-")[0]
    return [cell for cell in answers if _nbgrader(cell)["grade_id"].partition("-")[0] == task] or answers[-1:]


def _may_be_student_written(cell: Cell) -> bool:
    if _nbgrader(cell):
        return False
    if cell["cell_type"] == "code":
        return bool(_source(cell).strip())
    return _source(cell).startswith("> **")  # The sanitizer turns a student's own text into labeled quotations.


def _until_graded(cells: Iterable[Cell]) -> Iterable[Cell]:
    return takewhile(lambda cell: not _is_graded(cell), cells)


def _position(cells: list[Cell], name: str) -> int:
    return next((i for i, cell in enumerate(cells) if _nbgrader(cell).get("grade_id") == name), -1)  # -1: not found


def _is_graded(cell: Cell) -> bool:
    return any(_nbgrader(cell).get(kind) for kind in ("grade", "solution", "task"))


def _is_manual(cell: Cell) -> bool:
    metadata = _nbgrader(cell)
    return bool(metadata.get("task") or (metadata.get("grade") and metadata.get("solution")))


def _nbgrader(cell: Cell) -> dict[str, Any]:
    return dict(cell["metadata"].get("nbgrader", {}))


def _source(cell: Cell) -> str:
    return "".join(cell["source"])
