"""The grade record that every table, page, and export renders. `compute.py` builds it."""

from __future__ import annotations

import datetime
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from autograder.grades import archived, entered, final_grade, text, waiting
from autograder.grades.late_charge import LateCharge
from autograder.grades.score_log import EXCUSED, Change
from autograder.grades.status import NOT_SUBMITTED, Part, as_text
from autograder.grades.text import Row
from faultlab.i18n import _

# The columns of nbgrader's export, plus a status.
EXPORTED = (
    *("assignment", "duedate", "timestamp", "student_id", "last_name", "first_name", "email"),
    *("raw_score", "late_submission_penalty", "score", "max_score", "status"),
)


@dataclass(frozen=True)
class Grade:
    """One student's grade for one assignment or exam."""

    assignment: str
    student: str
    status: str  # one of `status.STATUSES`, or EXCUSED
    score: float | None  # what counts; None if it's excused, missing, or not autograded
    max_score: float
    penalty: float  # already deducted from `score`
    late: LateCharge
    parts: Sequence[Part]  # before the penalty
    adjustment: float  # added by staff before the penalty; it's one of the `parts` too
    waiting: waiting.Wait | None  # why the grade isn't final
    is_exam: bool
    entry: Change | None  # from `faultlab score`
    overridden: Grade | None  # the grade that `entry` replaces
    row: Row = field(repr=False, compare=False)  # for the public functions, which take the format of `status.rows`

    @classmethod
    def from_row(cls, row: Row) -> Grade:
        return cls(
            assignment=row["assignment"],
            student=row["student_id"],
            status=row["status"],
            score=row["score"],
            max_score=row["max_score"],
            penalty=row.get("late_submission_penalty", 0.0),
            late=row.get("late_charge") or LateCharge(),
            parts=row["parts"],
            adjustment=text.adjustment_of(row),
            waiting=waiting.of(row),
            is_exam=bool(row.get("is_exam")),
            entry=row.get("entered"),
            overridden=cls.from_row(row["notebook"]) if "notebook" in row else None,
            row=row,
        )

    @property
    def notebook(self) -> Grade:
        """The submitted work's own grade, whether or not an entry overrides it."""
        return self.overridden or self

    @property
    def is_excused(self) -> bool:
        return self.status == EXCUSED

    @property
    def is_waiting(self) -> bool:
        return self.waiting is not None

    @property
    def is_final(self) -> bool:
        """Whether there's a score or an excusal that can be exported. Missing work is neither final nor waiting."""
        return not self.is_waiting and (self.score is not None or self.is_excused)

    @property
    def final_score(self) -> float | None:
        return self.score if self.is_final else None

    @property
    def exported_status(self) -> str:
        return self.waiting.cause.status if self.waiting else self.status

    def exported(self) -> list[object]:
        """Return the values of the `EXPORTED` columns."""
        row = {**self.row, "score": self.final_score, "status": self.exported_status}
        return [as_text(row[column]) for column in EXPORTED]

    def with_zero_if_missing(self, now: datetime.datetime) -> Grade:
        """Give 0 for work that wasn't submitted, unless the student still has time. `now` is naive UTC."""
        due = self.row["duedate"]
        has_time = due and now <= due + (self.row["extension"] or datetime.timedelta())
        if self.status != NOT_SUBMITTED or self.is_waiting or has_time:
            return self
        return replace(self, score=0.0)

    def penalty_on(self, points: float) -> float:
        """Return the part of the penalty that falls on some of the points, such as one notebook's."""
        before_penalty = sum(part.score for part in self.parts)
        return self.penalty * (points / before_penalty) if before_penalty else 0.0

    @property
    def remarks(self) -> str:
        return entered.remarks_of(self.row)

    def __str__(self) -> str:
        return entered.score_of(self.row)


@dataclass(frozen=True)
class StudentGrades:
    id: str
    last_name: str
    first_name: str
    email: str
    grades: Mapping[str, Grade]  # by assignment
    scheme: final_grade.Scheme
    stored_total: archived.Total | None = None

    @cached_property
    def course(self) -> final_grade.Block:
        """The course total and the points awaiting grading, in all and by area and assignment."""
        block = final_grade.block_of((grade.row for grade in self.grades.values()), self.scheme)
        if self.stored_total and all(self.stored_total.covers(grade.row) for grade in self.counted):
            return replace(block, total=replace(block.total, earned=self.stored_total.points))
        return block

    @property
    def counted(self) -> list[Grade]:
        return [grade for name, grade in self.grades.items() if name in self.scheme.cores]

    @property
    def has_scores(self) -> bool:
        return any(grade.score is not None for grade in self.counted)

    @property
    def is_final(self) -> bool:
        """Whether the total can be exported: none of the grades that it's made of is waiting."""
        return not any(grade.is_waiting and self.scheme.worth(grade.assignment) for grade in self.counted)


@dataclass(frozen=True)
class ClassGrades:
    grades: Sequence[Grade]
    scheme: final_grade.Scheme
    # Work for assignments that aren't in the gradebook yet. It has no maximum score, but it keeps a total open.
    unregistered: Sequence[Grade] = ()
    warnings: Sequence[str] = ()  # for staff
    outdated: Sequence[str] = ()  # the assignments whose penalties an nbgrader plugin has yet to recalculate
    stored_totals: Mapping[str, archived.Total] = field(default_factory=dict)  # by student, in an archived term

    @classmethod
    def from_rows(cls, rows: Iterable[Row], scheme: final_grade.Scheme) -> ClassGrades:
        return cls([Grade.from_row(row) for row in rows], scheme)

    @property
    def rows(self) -> list[Row]:
        return [grade.row for grade in self.grades]

    @cached_property
    def assignments(self) -> list[str]:
        """The assignments that have grades, in the order that they're due, and otherwise in the course's order."""
        dues = {grade.assignment: grade.row.get("duedate") for grade in [*self.unregistered, *self.grades]}
        names = [name for name in self.scheme.cores if name in dues] + sorted(dues.keys() - self.scheme.cores.keys())
        return sorted(names, key=lambda name: dues[name] or datetime.datetime.max)

    def of(self, assignment: str) -> dict[str, Grade]:
        """Return an assignment's grades by student ID."""
        return {grade.student: grade for grade in self.grades if grade.assignment == assignment}

    @cached_property
    def students(self) -> list[StudentGrades]:
        """Each student who has a grade, in order of ID."""
        by_student: dict[str, dict[str, Grade]] = defaultdict(dict)
        for grade in [*self.grades, *self.unregistered]:
            by_student[grade.student][grade.assignment] = grade
        students = []
        for student, row in sorted({grade.student: grade.row for grade in self.grades}.items()):
            last_name, first_name, email = (row.get(name) or "" for name in ("last_name", "first_name", "email"))
            own, stored = by_student[student], self.stored_totals.get(student)
            students.append(StudentGrades(student, last_name, first_name, email, own, self.scheme, stored))
        return students


def waiting_lines(grades: Iterable[Grade]) -> list[str]:
    """List the grades that aren't final, with what settles each."""
    students: dict[tuple[str, waiting.Wait], list[str]] = defaultdict(list)
    for grade in grades:
        if grade.waiting:
            students[grade.assignment, grade.waiting].append(grade.student)
    lines = []
    for (name, wait), ids in sorted(students.items()):
        remedy = wait.remedy(ids[0]) if len(ids) == 1 else wait.remedy()
        lines += [f"  {name} ({wait.reason}): {', '.join(ids)}", f"    {remedy}"]
    return [_("These grades aren't final, so they won't be exported:"), *lines] if lines else []
