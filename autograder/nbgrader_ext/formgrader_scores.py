"""Deducts late penalties in Formgrader's lists. nbgrader's own API, which scripts use, still returns the raw sums."""

from collections import defaultdict
from collections.abc import Sequence
from functools import cached_property
from typing import TypedDict

from nbgrader.apps import NbGraderAPI

from autograder.grades.enrollment import EnrollmentError
from autograder.grades.record import Grade
from autograder.grades.syllabus_file import SyllabusError
from autograder.nbgrader_ext import grades as nbgrader_ext_grades


class Listed(TypedDict):
    """The fields we use in a row of one of the lists. A student's row has no `student`, only an `id`."""

    id: str
    student: str
    score: float


class PenalizedAPI(NbGraderAPI):
    def get_submission(self, assignment_id: str, student_id: str, *args: object, **options: object) -> Listed:
        row = super().get_submission(assignment_id, student_id, *args, **options)
        return self._deduct([row], assignment_id, student_id)[0]

    def get_submissions(self, assignment_id: str) -> list[Listed]:
        return self._deduct(super().get_submissions(assignment_id), assignment_id)

    def get_notebook_submissions(self, assignment_id: str, notebook_id: str) -> list[Listed]:
        return self._deduct(super().get_notebook_submissions(assignment_id, notebook_id), assignment_id)

    def get_student_notebook_submissions(self, student_id: str, assignment_id: str) -> list[Listed]:
        rows = super().get_student_notebook_submissions(student_id, assignment_id)
        return self._deduct(rows, assignment_id, student_id)

    def get_student(self, student_id: str, *args: object, **options: object) -> Listed | None:
        row = super().get_student(student_id, *args, **options)
        return self._deduct_overall([row])[0] if row else None

    def get_students(self) -> list[Listed]:
        return self._deduct_overall(super().get_students())

    def _deduct(self, rows: list[Listed], assignment: str, student: str | None = None) -> list[Listed]:
        if any(row["score"] for row in rows):
            grades = {grade.student: grade.notebook for grade in self._read_grades(assignment, student)}
            for row in rows:
                if grade := grades.get(row["student"]):
                    row["score"] -= grade.penalty_on(row["score"])
        return rows

    def _deduct_overall(self, students: list[Listed]) -> list[Listed]:
        for row in students:
            row["score"] -= self._penalties[row["id"]]
        return students

    @cached_property  # an instance serves one request, during which nbgrader may list the students many times
    def _penalties(self) -> dict[str, float]:
        by_student: dict[str, float] = defaultdict(float)
        for grade in self._read_grades():
            by_student[grade.student] += grade.notebook.penalty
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
