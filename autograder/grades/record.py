"""The grade record that every table, page, and export renders. `compute.py` builds it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from autograder.grades import entered, final_grade
from autograder.grades.late_charge import LateCharge
from autograder.grades.score_log import EXCUSED, Change
from autograder.grades.status import GRADED, NOT_SUBMITTED, Part
from autograder.grades.text import Row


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
    waits_for: str  # an ungraded assignment that may take or give back free late days, or ""
    is_final: bool  # graded in full, entered, or excused, so it can go to an LMS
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
            waits_for=row.get("waits_for", ""),
            is_final=row["status"] in (GRADED, EXCUSED) and not row.get("waits_for"),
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
        """Whether there's work that staff still have to grade."""
        return not self.is_final and self.status != NOT_SUBMITTED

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

    @cached_property
    def course(self) -> final_grade.Block:
        """The course total and the points awaiting grading, in all and by area and assignment."""
        return final_grade.block_of((grade.row for grade in self.grades.values()), self.scheme)

    @property
    def counted(self) -> list[Grade]:
        return [grade for name, grade in self.grades.items() if name in self.scheme.cores]

    @property
    def has_scores(self) -> bool:
        return any(grade.score is not None for grade in self.counted)

    @property
    def is_final(self) -> bool:
        """Whether grading the work submitted so far can't change the total."""
        return not (self.course.total.waiting or self.course._may_fall)


@dataclass(frozen=True)
class ClassGrades:
    grades: Sequence[Grade]
    scheme: final_grade.Scheme
    # Work for assignments that aren't in the gradebook yet. It has no maximum score, but it keeps a total open.
    unregistered: Sequence[Grade] = ()
    warnings: Sequence[str] = ()  # for staff
    outdated: Sequence[str] = ()  # the assignments whose penalties an nbgrader plugin has yet to recalculate

    @classmethod
    def from_rows(cls, rows: Iterable[Row], scheme: final_grade.Scheme) -> ClassGrades:
        return cls([Grade.from_row(row) for row in rows], scheme)

    @property
    def rows(self) -> list[Row]:
        return [grade.row for grade in self.grades]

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
            students.append(StudentGrades(student, last_name, first_name, email, by_student[student], self.scheme))
        return students
