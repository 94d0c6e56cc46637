"""Keeps a manual score and comment with the written answer that they were given for."""

from pathlib import Path

from nbgrader.api import Comment, Grade

from autograder.grades import score_log
from autograder.grades.set_aside import Grading, SetAside
from autograder.nbgrader_ext.score_audit import change_of

SOURCE = "resubmission"  # marks this module's changes in the score log


class ChangedAnswers:
    def __init__(self, grading: Path, student: str, assignment: str, notebook: str) -> None:
        self._log = grading / score_log.CELLS
        self._set_aside = SetAside(grading, student, assignment, notebook)
        self._restored: list[tuple[str, str]] = []

    def swap(self, grade: Grade, comment: Comment, old_answer: str, new_answer: str) -> None:
        """Set the old answer's grading aside, and restore the new one's if it was graded before. The caller commits."""
        points = grade.cell.max_score
        old = Grading(grade.manual_score, points, grade.extra_credit, comment.manual_comment)
        if old.score is not None or old.extra_credit or old.comment:
            # A score that was already flagged for review belongs to an even earlier answer, which we can't identify.
            is_unconfirmed = old.score is not None and grade.needs_manual_grade
            self._set_aside.add(grade.name, "" if is_unconfirmed else old_answer, old)
        new = self._set_aside.find(grade.name, new_answer)
        if new:
            self._restored.append((grade.name, new_answer))
        else:
            new = Grading(score=None, points=points, extra_credit=None, comment=None)
        grade.manual_score, grade.extra_credit = new.score_out_of(points), new.extra_credit
        grade.needs_manual_grade = grade.manual_score is None and grade.auto_score is None
        comment.manual_comment = new.comment
        grader = score_log.grader_name()
        changes = [
            change_of(grade, old.score, grader, SOURCE),
            change_of(grade, old.extra_credit, grader, SOURCE, is_extra_credit=True),
        ]
        score_log.append(self._log, [change for change in changes if change.old != change.new])

    def forget_restored(self) -> None:
        """Call this after the commit. Otherwise, a score that the grader later removes could come back."""
        for cell, answer in self._restored:
            self._set_aside.remove(cell, answer)
