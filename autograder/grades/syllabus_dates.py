"""Reconciles the due dates in `course.toml` with those in the gradebook.

Formgrader and `faultlab deadline` write due dates too. To tell which side changed, we record the last date that was
copied from the file. If both sides have a date of their own, neither is overwritten, and the instructor must choose.
"""

from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

from autograder.grades import calendar
from autograder.grades.extensions import Extensions
from autograder.grades.status import _late, _Time
from autograder.grades.syllabus import FILE, Syllabus
from autograder.grades.syllabus_file import SyllabusError
from autograder.grades.text import Row
from autograder.submissions.files import _read_json_object, _write_json_object
from faultlab.i18n import N_, _


class Applied:
    """What has been applied from `course.toml` to one assignment in the gradebook."""

    def __init__(self, grading: Path, syllabus: Syllabus, assignment: str) -> None:
        self._syllabus, self._name = syllabus, assignment
        self._extensions = Extensions(grading, assignment, syllabus.timezone)
        self._path = grading / "syllabus" / f"{assignment}.json"
        self._record = _read_json_object(self._path)  # {"due": the last date copied, "penalties": a fingerprint}

    def due(self, stored: _Time) -> _Time:
        """Return the date that the gradebook should have instead of `stored`. In a conflict, that's `stored`."""
        is_from_file = stored is not None and str(stored) == self._record.get("due")
        is_new = stored is None and "due" not in self._record
        if self._syllabus.uses(self._name) and (is_from_file or is_new):
            return self._syllabus.due(self._name)
        return stored

    def check(self, stored: _Time) -> None:
        """Raise SyllabusError if the file's date conflicts with one that was set or removed elsewhere."""
        file_due = self._syllabus.due(self._name)
        if file_due and self.due(stored) != file_due:
            text = N_(
                "{name} is due {wanted} in {file}, but its due date in the gradebook is {stored}. Change the file to "
                'match, or update the gradebook with `faultlab deadline {name} --due "{utc}"`.'
            )
            wanted_text = self._syllabus.local(file_due)
            stored_text = self._syllabus.local(stored) if stored else _("not set")
            utc = f"{file_due} +0000"
            raise SyllabusError(_(text, name=self._name, file=FILE, wanted=wanted_text, stored=stored_text, utc=utc))

    def copy_due(self, gradebook: Any, student: str | None = None) -> None:
        """Store `due` in an nbgrader `Gradebook`, and move everyone's extensions with it, or only that of `student`."""
        assignment = gradebook.find_assignment(self._name)
        file_due = self._syllabus.due(self._name)
        due = self.due(assignment.duedate)
        if due != assignment.duedate:
            assignment.duedate = due
            gradebook.db.commit()
        if self._syllabus.uses(self._name) and file_due in (None, due):
            self._save("due", str(file_due) if file_due else None)
        submissions = [gradebook.find_submission(self._name, student)] if student else assignment.submissions
        if outdated := self._extensions.outdated(submissions, due):
            self._save("penalties", "mixed")  # matches no fingerprint, so penalties will be recalculated
            self._extensions.update(gradebook, outdated, due)
        if not self.has_current_penalties:
            # nbgrader may now apply the new rules to some students, so even going back to the old ones is a change.
            self._save("penalties", "mixed")

    @property
    def is_affected(self) -> bool:
        """Whether the file has a due date or a late policy for the assignment, or once had one."""
        return bool(self._record or self._fingerprint())

    @property
    def has_current_penalties(self) -> bool:
        """Whether penalties have been recalculated since the file's due date, time zone, or policy changed."""
        return self._record.get("penalties") == self._fingerprint()

    def mark_penalties_current(self) -> None:
        self._save("penalties", self._fingerprint())

    def _fingerprint(self) -> str | None:
        """Return a fingerprint of the settings that penalties depend on, or None if the file has none."""
        due, late = self._syllabus.due(self._name), self._syllabus.late
        if free_days := self._syllabus._free_days:
            limits = sorted(self._syllabus._free_days_limits.items())
            return f"{due} {late!r} {self._syllabus.timezone} {free_days} {limits}"
        if late and self._syllabus._timezone_name:
            return f"{due} {late!r} {self._syllabus.timezone}"
        return f"{due} {late!r}" if due or late else None

    def _save(self, key: str, value: str | None) -> None:
        if self._record.get(key) != value:
            self._record = {name: text for name, text in {**self._record, key: value}.items() if text is not None}
            _write_json_object(self._path, self._record)


def current_rows(rows: Iterable[Row], syllabus: Syllabus, grading: Path) -> tuple[list[dict[str, Any]], list[str]]:
    """Apply the file to `status.rows` in memory: drop unused assignments, and update due dates and penalties.

    Only nbgrader can run a late plugin, so this also returns the assignments whose penalties may still be outdated.
    Raises SyllabusError if due dates conflict."""
    updated = [dict(row) for row in rows if syllabus.uses(row["assignment"])]
    applied_by_name = {name: Applied(grading, syllabus, name) for name in {row["assignment"] for row in updated}}
    outdated = set()
    for row in updated:
        applied = applied_by_name[row["assignment"]]
        if not applied.is_affected and row["student_id"] not in applied._extensions:
            continue
        applied.check(row["duedate"])
        due = applied.due(row["duedate"])
        extension = applied._extensions.length(row["student_id"], due, row["extension"])
        has_new_rules = extension != row["extension"] or not applied.has_current_penalties
        was_late = row["late"]
        late_by = _late(row["timestamp"], due, extension)
        span = calendar.lateness(row["timestamp"], late_by, syllabus.timezone)
        row |= {"duedate": due, "extension": extension, "late": late_by, "late_span": span}
        if row["raw_score"] is None:
            continue
        if syllabus.late:
            penalty = 0.0
            if late_by and span:
                penalty = syllabus.late.penalty(row["raw_score"], late_by.total_seconds(), days=span.days_started)
            row |= {"late_submission_penalty": penalty, "score": max(0.0, row["raw_score"] - penalty)}
        elif has_new_rules and (was_late or late_by or row["late_submission_penalty"]):
            outdated.add(row["assignment"])
    return updated, sorted(outdated)


def outdated_note(assignments: Sequence[str]) -> str:
    text = N_("{file} has changed, so late penalties may be outdated for {names}. Run `faultlab feedback {name}`.")
    return _(text, file=FILE, names=", ".join(assignments), name=assignments[0])


def has_late_plugin(config: Any) -> bool:
    method = config.get("LateSubmissionPlugin", {}).get("penalty_method", "none")
    return method != "none" or "plugin_class" in config.get("AssignLatePenalties", {})
