"""Records the manual scores that change through nbgrader's models: in Formgrader, and when a cell's points change."""

import math
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import wraps
from pathlib import Path
from typing import Any

from nbgrader.api import Grade
from tornado import web

from autograder.grades import score_log
from autograder.grades.score_log import Change
from faultlab.i18n import _


def change_of(grade: Grade, old: float | None, by: str, source: str, is_extra_credit: bool = False) -> Change:
    return Change(
        assignment=grade.assignment.name,
        student=grade.student.id,
        old=old,
        new=grade.extra_credit if is_extra_credit else grade.manual_score,
        points=grade.cell.max_score,
        by=by,
        source=source,
        notebook=grade.notebook.name,
        cell=grade.name,
        is_extra_credit=is_extra_credit,
    )


def recording(put: Callable[[Any, str], None]) -> Callable[[Any, str], None]:
    """Wrap Formgrader's `GradeHandler.put`, so that it logs each change to a manual score or extra credit."""

    @wraps(put)
    def put_and_record(self: Any, grade_id: str) -> None:
        grading = Path(self.coursedir.root, "grading")
        query = self.gradebook.db.query(Grade).filter(Grade.id == grade_id).populate_existing()
        grade = query.first()
        if grade is None or not grading.is_dir():  # only a Faultlab course has that folder
            return put(self, grade_id)
        body = self.get_json_body() or {}
        if not all(_is_score(body.get(name)) for name in ("manual_score", "extra_credit")):
            raise web.HTTPError(400, _("A score must be a finite number."))
        old_score, old_extra_credit = grade.manual_score, grade.extra_credit
        put(self, grade_id)
        # The page sends scores as text, so read back the values that the database stored.
        grade = query.one()
        by = score_log.grader_name(self.current_user)
        changes = [
            change_of(grade, old_score, by, source="formgrader"),
            change_of(grade, old_extra_credit, by, source="formgrader", is_extra_credit=True),
        ]
        score_log.append(grading / score_log.CELLS, [change for change in changes if change.old != change.new])
        return None

    return put_and_record


def _is_score(value: float | str | None) -> bool:
    try:
        return value is None or math.isfinite(float(value))
    except TypeError, ValueError, OverflowError:
        return False


def record_rescaling(grading: Path, rescaled: Sequence[tuple[Grade, float, float]]) -> None:
    """Record each rescaled `Grade`, given with its old score and its cell's old points."""
    changes = []
    for grade, old_score, old_points in rescaled:
        change = change_of(grade, old_score, by=score_log.grader_name(), source="rescaling")
        changes.append(replace(change, reason=f"{old_points:g} → {change.points:g}"))
    score_log.append(grading / score_log.CELLS, changes)
