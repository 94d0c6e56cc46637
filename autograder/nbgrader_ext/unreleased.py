"""Hides unreleased marks while a page is rendered for delivery. A cell whose score is hidden awaits manual grading.

Nothing is hidden otherwise, so Formgrader's *Generate Feedback* previews what a release would show.
"""

import contextlib
from collections.abc import Iterator, Sequence
from contextvars import ContextVar
from dataclasses import dataclass

from nbgrader.api import Grade, Gradebook
from sqlalchemy.orm.attributes import set_committed_value

from autograder.grades import gradebook, released, status
from autograder.grades.score_log import Change
from autograder.grades.text import Row


@dataclass(frozen=True)
class Visible:
    """What one student's page may show."""

    assignment: str
    student: str
    marks: released.Marks
    changes: Sequence[Change]

    def hides_score(self, grade: Grade | gradebook.Grade) -> bool:
        mark = released.score_mark(grade.name, grade.manual_score, grade.extra_credit)
        return bool(mark) and mark not in self.marks


visible: ContextVar[Visible | None] = ContextVar("visible", default=None)


@contextlib.contextmanager
def open_gradebook(url: str) -> Iterator[Gradebook]:
    """Open the gradebook for reading, with the hidden values removed from its models but not from the database."""
    with Gradebook(url) as models:
        if view := visible.get():
            # The session forgets a model, and what's set on it here, once nothing refers to it.
            submission = models.find_submission(view.assignment, view.student)
            for notebook in submission.notebooks:
                for grade in filter(view.hides_score, notebook.grades):
                    set_committed_value(grade, "manual_score", None)
                    set_committed_value(grade, "extra_credit", None)
                    set_committed_value(grade, "score", grade.auto_score or 0.0)
                    set_committed_value(grade, "needs_manual_grade", True)
                for comment in notebook.comments:
                    if released.comment_mark(comment.name, comment.manual_comment) not in view.marks:
                        set_committed_value(comment, "manual_comment", None)
                        set_committed_value(comment, "comment", comment.auto_comment)
        yield models


def without_hidden_scores(row: Row, tables: gradebook.Gradebook | Gradebook, view: Visible) -> Row:
    """Return a row of `status.rows` as it would be without the scores that `view` hides."""
    if row["assignment"] != view.assignment or row["raw_score"] is None:
        return row
    notebooks = tables.find_submission(view.assignment, view.student).notebooks
    grades = [grade for notebook in notebooks for grade in notebook.grades]
    if not any(map(view.hides_score, grades)):
        return row
    parts = []
    for part, grade in zip(row["parts"], grades, strict=True):
        parts.append(part._replace(score=grade.auto_score or 0.0, waits=True) if view.hides_score(grade) else part)
    raw_score = sum(part.score for part in parts)
    penalty = row["late_submission_penalty"] * raw_score / row["raw_score"] if row["raw_score"] else 0.0
    scores = {"raw_score": raw_score, "late_submission_penalty": penalty, "score": max(0.0, raw_score - penalty)}
    return {**row, **scores, "parts": parts, "status": status.PENDING}
