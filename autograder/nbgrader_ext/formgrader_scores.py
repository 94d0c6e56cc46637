"""Puts the scores that count in Formgrader's lists. nbgrader's own API, which scripts use, returns the raw sums."""

from collections import defaultdict
from collections.abc import Sequence
from functools import cached_property
from typing import TypedDict

from nbgrader.apps import NbGraderAPI

from autograder.grades.enrollment import EnrollmentError
from autograder.grades.record import Grade
from autograder.grades.syllabus_file import SyllabusError
from autograder.nbgrader_ext import grades as nbgrader_ext_grades
from faultlab.i18n import _


class Listed(TypedDict):
    """The fields we use in a row of one of the lists. A student's row has no `student`, only an `id`."""

    id: str
    student: str
    score: float | str  # the page shows it as text
    max_score: float


class PenalizedAPI(NbGraderAPI):
    def get_submission(self, assignment_id: str, student_id: str, *args: object, **options: object) -> Listed:
        row = super().get_submission(assignment_id, student_id, *args, **options)
        return self._counted([row], assignment_id, student_id)[0]

    def get_submissions(self, assignment_id: str) -> list[Listed]:
        return self._counted(super().get_submissions(assignment_id), assignment_id)

    def get_notebook_submissions(self, assignment_id: str, notebook_id: str) -> list[Listed]:
        return self._counted(super().get_notebook_submissions(assignment_id, notebook_id), assignment_id)

    def get_student_notebook_submissions(self, student_id: str, assignment_id: str) -> list[Listed]:
        rows = super().get_student_notebook_submissions(student_id, assignment_id)
        return self._counted(rows, assignment_id, student_id)

    def get_student(self, student_id: str, *args: object, **options: object) -> Listed | None:
        row = super().get_student(student_id, *args, **options)
        return self._counted_overall([row])[0] if row else None

    def get_students(self) -> list[Listed]:
        return self._counted_overall(super().get_students())

    def _counted(self, rows: list[Listed], assignment: str, student: str | None = None) -> list[Listed]:
        grades = {grade.student: grade for grade in self._read_grades(assignment, student)} if rows else {}
        for row in rows:
            grade = grades.get(row["student"])
            if grade and grade.is_excused:
                row["score"] = _("excused")
            elif grade and grade.score is not None and grade.max_score:
                # A row may be one of several notebooks, which gets a proportional part of the score.
                raw_score = _raw_score(grade)
                share = float(row["score"]) / raw_score if raw_score else row["max_score"] / grade.max_score
                row["score"] = round(grade.score * share, 2)
        return rows

    def _counted_overall(self, students: list[Listed]) -> list[Listed]:
        for row in students:
            row["score"] = round(float(row["score"]) + self._corrections[row["id"]], 2)
        return students

    @cached_property  # an instance serves one request, during which nbgrader may list the students many times
    def _corrections(self) -> dict[str, float]:
        by_student: dict[str, float] = defaultdict(float)
        for grade in self._read_grades():
            if not grade.is_exam:  # Formgrader's maximum has no exams
                by_student[grade.student] += (grade.score or 0.0) - _raw_score(grade)
        return by_student

    def _read_grades(self, assignment: str | None = None, student: str | None = None) -> Sequence[Grade]:
        if not self.config.get("Faultlab", {}).get("active"):
            return []
        try:
            if assignment and student:
                grade = nbgrader_ext_grades.of_student(self.config, self.coursedir.db_url, assignment, student)
                return [grade] if grade else []
            return nbgrader_ext_grades.of_class(self.config, self.coursedir.db_url, assignment).grades
        except (EnrollmentError, SyllabusError) as error:
            # Formgrader has to keep working, since it's where a conflicting due date gets fixed.
            self.log.warning("%s", error)
            return []


def _raw_score(grade: Grade) -> float:
    """Return the sum of the cells' scores, which is what nbgrader lists."""
    return sum(part.score for part in grade.notebook.parts) - grade.notebook.adjustment
