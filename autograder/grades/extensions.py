"""Extensions in calendar days.

The gradebook stores an extension as elapsed time, so that nbgrader computes the right deadline on its own. How long
"1d" lasts depends on the due date and the time zone, so the grant is saved here, and the gradebook follows it when
either one changes. An extension that has no grant, or that another program has changed, stays elapsed time.

nbgrader fails on an extension without a due date, so while there's no due date, every extension is kept only here.
"""

from collections.abc import Iterable
from datetime import datetime, timedelta, tzinfo
from pathlib import Path
from typing import Any, NamedTuple

from autograder.grades.calendar import Span
from autograder.submissions.files import _read_json_object, _write_json_object


class _Grant(NamedTuple):
    span: Span
    # The gradebook values that match this grant. Any other value means that another program changed the extension.
    stored_s: list[float]


def _seconds(extension: timedelta | None) -> float:
    return extension.total_seconds() if extension else 0.0


class Extensions:
    def __init__(self, grading: Path, assignment: str, zone: tzinfo) -> None:
        self._path = grading / "syllabus" / "extensions" / f"{assignment}.json"
        self._zone = zone
        self._grants: dict[str, _Grant] = {}
        try:
            for student, saved in _read_json_object(self._path).items():
                span = Span(int(saved["days"]), timedelta(seconds=saved["rest_s"]))
                self._grants[student] = _Grant(span, list(saved["stored_s"]))
        except ValueError, TypeError, KeyError:
            self._grants = {}

    def __contains__(self, student: str) -> bool:
        return student in self._grants

    def _matches_grant(self, student: str, stored: timedelta | None) -> bool:
        return student in self._grants and _seconds(stored) in self._grants[student].stored_s

    def length(self, student: str, due: datetime | None, stored: timedelta | None) -> timedelta | None:
        """Return the extension that the gradebook should have instead of `stored`."""
        if due is None:
            return None
        if not self._matches_grant(student, stored):
            return stored
        return self._grants[student].span.after(due, self._zone) - due

    def span(self, student: str, stored: timedelta | None) -> Span:
        """Return the span granted to a student whose extension in the gradebook is `stored`."""
        if self._matches_grant(student, stored):
            return self._grants[student].span
        return Span(0, stored or timedelta())

    def grant(self, students: Iterable[str], span: Span, due: datetime) -> timedelta:
        """Replace any earlier grant, and return the extension for the gradebook. A span with no days needs no grant."""
        length = span.after(due, self._zone) - due
        for student in students:
            self._grants.pop(student, None)
            if span.days:
                self._grants[student] = _Grant(span, [length.total_seconds()])
        self._save()
        return length

    def outdated(self, submissions: Iterable[Any], due: datetime | None) -> list[Any]:
        """Return those of nbgrader's `SubmittedAssignment` objects whose extension must change."""
        return [row for row in submissions if self.length(row.student_id, due, row.extension) != row.extension]

    def update(self, gradebook: Any, outdated: list[Any], due: datetime | None) -> None:
        """Store the new lengths. Until the gradebook commits, a grant matches both the old length and the new one."""
        for submission in outdated:
            student, old_length = submission.student_id, submission.extension
            if not self._matches_grant(student, old_length):
                self._grants[student] = _Grant(Span(0, old_length), [_seconds(old_length)])
            submission.extension = self.length(student, due, old_length)
            self._grants[student].stored_s.append(_seconds(submission.extension))
        grants = [self._grants[submission.student_id] for submission in outdated]  # the commit expires `outdated`
        self._save()
        gradebook.db.commit()
        for grant in grants:
            del grant.stored_s[:-1]  # only the new length is still valid
        self._save()

    def _save(self) -> None:
        saved = {
            student: {"days": span.days, "rest_s": span.remainder.total_seconds(), "stored_s": stored_s}
            for student, (span, stored_s) in self._grants.items()
        }
        _write_json_object(self._path, saved)
