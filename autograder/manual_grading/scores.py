"""Read and write one question's grades in nbgrader's gradebook.

This uses SQL directly because nbgrader's models can't lock rows, and loading them sums every grade in the course.
"""

from collections.abc import Sequence
from contextlib import AbstractContextManager
from functools import lru_cache
from typing import NamedTuple

import sqlalchemy

from autograder.manual_grading.questions import Question
from autograder.workflow.course import Course

# One `Entry` for each student. nbgrader stores an answer cell twice under one name: once for its grade (`base_cell`),
# and once for its comment (`commented`).
SELECT = """
SELECT submitted_assignment.student_id, grade.id, comment.id, grade.notebook_id, grade.auto_score, grade.manual_score,
       grade.extra_credit, grade.needs_manual_grade, comment.manual_comment
FROM assignment
JOIN notebook ON notebook.assignment_id = assignment.id
JOIN base_cell ON base_cell.notebook_id = notebook.id
JOIN grade ON grade.cell_id = base_cell.id
JOIN submitted_notebook ON submitted_notebook.id = grade.notebook_id
JOIN submitted_assignment ON submitted_assignment.id = submitted_notebook.assignment_id
JOIN base_cell AS commented ON commented.notebook_id = notebook.id AND commented.name = base_cell.name
JOIN comment ON comment.cell_id = commented.id AND comment.notebook_id = grade.notebook_id
WHERE assignment.name = :assignment AND notebook.name = :notebook AND base_cell.name = :name
"""


class Entry(NamedTuple):
    """A student's grade and comment for one question."""

    student: str
    grade_id: str
    comment_id: str
    notebook_id: str
    auto_score: float | None
    score: float | None
    extra_credit: float | None
    needs_grade: bool
    comment: str | None


@lru_cache(maxsize=4)
def _engine(url: str) -> sqlalchemy.Engine:
    # No pool, so a gradebook that's moved or archived is never held open.
    return sqlalchemy.create_engine(url, poolclass=sqlalchemy.NullPool)


def transaction(course: Course) -> AbstractContextManager[sqlalchemy.Connection]:
    course.spare.check()
    return _engine(str(course.config.CourseDirectory.db_url)).begin()


def read(connection: sqlalchemy.Connection, question: Question) -> dict[str, Entry]:
    return {row.student_id: Entry(*row) for row in connection.execute(sqlalchemy.text(SELECT), _names(question))}


def read_locked(connection: sqlalchemy.Connection, question: Question, students: Sequence[str]) -> list[Entry]:
    """Return these students' entries, and block every other writer, including nbgrader, until the transaction ends."""
    query = f"{SELECT} AND submitted_assignment.student_id IN :students ORDER BY grade.id"
    if connection.dialect.name == "sqlite":
        connection.exec_driver_sql("BEGIN IMMEDIATE")
    else:
        query += " FOR UPDATE OF grade, comment"
    statement = sqlalchemy.text(query).bindparams(sqlalchemy.bindparam("students", expanding=True))
    rows = connection.execute(statement, {**_names(question), "students": list(students)})
    return sorted(Entry(*row) for row in rows)


def write(connection: sqlalchemy.Connection, entry: Entry) -> None:
    for statement in (
        "UPDATE grade SET manual_score = :score, needs_manual_grade = :needs_grade WHERE id = :grade_id",
        "UPDATE comment SET manual_comment = :comment WHERE id = :comment_id",
    ):
        connection.execute(sqlalchemy.text(statement), entry._asdict())


def flag_for_review(connection: sqlalchemy.Connection, entry: Entry) -> None:
    statement = "UPDATE grade SET needs_manual_grade = :flag WHERE id = :id"
    connection.execute(sqlalchemy.text(statement), {"flag": True, "id": entry.grade_id})


def _names(question: Question) -> dict[str, str]:
    return {"assignment": question.assignment, "notebook": question.notebook, "name": question.name}
