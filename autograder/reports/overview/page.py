"""The page of a class, from the records of its grades: one file that needs neither scripts nor a network."""

from __future__ import annotations

import json
import statistics
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import quote

import jinja2

from autograder.grades import status
from autograder.reports.overview import similarity
from autograder.reports.overview.mistakes import Mistakes
from autograder.reports.progress import score_of
from autograder.submissions import files as submission_files
from autograder.submissions.notebook_cells import without_snippets
from autograder.workflow import grading_state, instructor
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
from faultlab.checks.judging import NOT_ATTEMPTED, PARTLY, STATUS_NAMES, WRONG
from faultlab.checks.judging.tasks import tasks_in
from faultlab.i18n import _, language, ngettext, number

TEMPLATES = Path(__file__).parents[1] / "templates" / "overview"
BINS = 10


@dataclass
class Check:
    """A test cell. `groups` has those who fail it, each with their card, by the known mistakes that they resemble."""

    id: str
    title: str = ""
    blank: int = 0
    groups: dict[tuple[str, ...], list[tuple[str, str]]] = field(default_factory=dict)

    @property
    def failed(self) -> int:
        return sum(map(len, self.groups.values()))


class Overview:
    """What the page shows. A record may have megabytes, so they are read one by one."""

    def __init__(self, course: Course, assignment: str) -> None:
        self._course, self.assignment = course, assignment
        self._released = submission_files.notebooks(course.released(assignment, language()))[0]
        self.tasks = {
            title: [Check(cell["metadata"]["nbgrader"]["grade_id"]) for cell in cells if cell["cell_type"] == "code"]
            for title, cells in tasks_in(submission_files.read_notebook(self._released)["cells"]).items()
        }
        self.checks = {check.id: check for checks in self.tasks.values() for check in checks}
        self.mistakes = Mistakes(assignment)
        self.learners: list[dict[str, Any]] = []
        self.others: dict[str, list[str]] = {}
        for row in grading_state.rows(course):
            if row["assignment"] == assignment and (why_not := self._add(row)):
                self.others.setdefault(why_not, []).append(row["student_id"])
        self.learners.sort(key=lambda row: (row["score"], row["student_id"]))

    def _graded(self, student: str) -> Path:
        return self._course.grading / "autograded" / student / self.assignment

    def _add(self, row: dict[str, Any]) -> str:
        """Count a learner, or say why not."""
        student = row["student_id"]
        if row["score"] is None:
            return _(status.STATUSES[row["status"]])
        try:
            record = json.loads((self._graded(student) / "verdicts.json").read_text(encoding="utf-8"))
            verdicts = {name: found for name, found in record["verdicts"].items() if name in self.checks}
            statuses = {name: verdict["status"] for name, verdict in verdicts.items()}
        except (OSError, ValueError, KeyError, TypeError, AttributeError):
            return _("can't read verdicts.json; regrade with --again")
        for name, verdict in verdicts.items():
            check, title = self.checks[name], verdict["title"]
            check.title = check.title or _(title)
            check.blank += verdict["status"] == NOT_ATTEMPTED
            if verdict["status"] in (WRONG, PARTLY):
                like = tuple(self.mistakes.like(verdict, record["language"]))
                check.groups.setdefault(like, []).append((student, verdict["message"]))
        self.learners.append({**row, "parts": (), "statuses": statuses, "told": score_of(row)})
        return ""

    @property
    def median(self) -> float:
        return statistics.median(row["score"] for row in self.learners)

    def histogram(self) -> list[int]:
        """How many have a score in each tenth of the points; full marks count in the last."""
        tenths = [min(BINS - 1, int(BINS * row["score"] / (row["max_score"] or 1))) for row in self.learners]
        return [tenths.count(tenth) for tenth in range(BINS)]

    def link(self, student: str) -> str:
        return quote(f"../feedback/{student}/{self.assignment}/{self._released.stem}.html", errors="surrogateescape")

    def similar(self, kind: str) -> tuple[list[similarity.Pair], list[tuple[str, float]]]:
        """In cells of that kind: pairs that are alike, and who is like the solution, which is public."""
        name, root = f"{self.assignment}/{self._released.name}", self._course.root
        given = _runs(list(root.glob(f"exercises/*/{name}")), kind)
        solution = _runs(list(root.glob(f"build/source/*/{name}"))[:1], kind) - given
        students = [row["student_id"] for row in self.learners]
        own = {s: [self._graded(s) / self._released.name, *sorted(self._graded(s).rglob("*.py"))] for s in students}
        runs = {student: _runs(paths, kind) - given for student, paths in own.items()}
        # The solution's prose is in both languages, and a copy of it has one.
        shares = {s: similarity.share(r, solution if kind == "code" else solution & r) for s, r in runs.items()}
        close = {student: share for student, share in shares.items() if share >= similarity.ALIKE_MIN}
        pairs = [pair for pair in similarity.pairs(runs) if not (pair.one in close and pair.other in close)]
        return pairs, sorted(close.items(), key=lambda one: (-one[1], one[0]))


def _runs(paths: list[Path], kind: str) -> set[int]:
    return similarity.runs_of((text for path in paths for text in _answers(path, kind)), kind)


def _answers(path: Path, kind: str) -> Iterator[str]:
    if path.suffix == ".ipynb":
        for cell in submission_files.read_notebook(path)["cells"]:
            if cell["cell_type"] == kind and (kind == "code" or cell["metadata"].get("nbgrader", {}).get("solution")):
                yield without_snippets("".join(cell["source"]))
    elif kind == "code" and path.is_file():
        yield path.read_text(encoding="utf-8", errors="replace")


def write_overview(course: Course, assignment: str) -> Path:
    """Make the page; CourseError if nothing is graded."""
    overview = Overview(course, assignment)
    if not overview.learners:
        raise CourseError(
            _("No submissions for {name} have been graded yet. Run `faultlab grade {name}` first.", name=assignment)
        )
    instructor.prepare(course, assignment)  # builds the solution
    templates = jinja2.Environment(loader=jinja2.FileSystemLoader(TEMPLATES), autoescape=True)
    words = {status: _(name) for status, name in STATUS_NAMES.items()}
    page = templates.get_template("index.html.j2").render(
        it=overview,
        say=_,
        ngettext=ngettext,
        number=number,
        language=language(),
        words=words,
        alike_min=similarity.ALIKE_MIN,
    )
    path = course.grading / "overview" / f"{assignment}.html"
    path.parent.mkdir(exist_ok=True)
    atomic_write(path, page.encode("utf-8", "replace"))
    return path
