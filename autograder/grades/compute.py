"""The one path from stored scores to the grades that count. It writes nothing.

1. `status.rows` reads the cells' scores and each submission's status.
2. `syllabus_dates.current_rows` applies the due dates and the late policy in `course.toml`.
3. `late_days.charge` spends the free late days.
4. `entered.apply` adds exams, and replaces the grades that have an entered score or an excusal.
5. `final_grade.block_of` adds up a student's total, when a view asks the record for it.
"""

from collections.abc import Container, Sequence
from pathlib import Path
from typing import Any

from autograder.grades import entered, late_days, status, syllabus_dates
from autograder.grades.record import ClassGrades, Grade
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Row
from autograder.submissions.student_ids import Spellings, key


def class_grades(
    gradebook: Any,
    folders: status.Folders,
    syllabus: Syllabus,
    assignments: Sequence[str] = (),
    warn_about: str | None = None,
    practice: Container[str] = (),
) -> ClassGrades:
    """Return everyone's grades for `assignments`, or for all that the course uses. Raises SyllabusError.

    `warn_about` limits the warnings to one student. Work for `practice` is included even if the course doesn't use it.
    """

    def is_selected(name: str) -> bool:
        return not assignments or name in assignments

    grading = Path(folders.root, "grading")
    stored = list(status.rows(gradebook, folders))
    people = entered.class_list(stored, () if stored else gradebook.students, grading)
    entries = entered.read(grading)
    # A conflict over one assignment's due date shouldn't block the others, unless they share the free late days.
    needed = [row for row in stored if is_selected(row["assignment"]) or syllabus._free_days]
    dated, outdated = syllabus_dates.current_rows(needed, syllabus, grading)
    rows = late_days.charge(dated, syllabus, entries)
    rows += [row for row in stored if row["assignment"] in practice and row["status"] != status.NOT_SUBMITTED]
    rows = list(entered.apply(rows, people, entries, syllabus))
    unregistered = _unregistered_rows(stored, rows, folders, syllabus)
    rows = late_days.mark_unsettled(rows, unregistered, syllabus)
    rows = [row for row in rows if is_selected(row["assignment"])]
    to_check = [row for row in rows if warn_about is None or key(row["student_id"]) == key(warn_about)]
    selected_entries = {pair: entry for pair, entry in entries.items() if is_selected(entry.assignment)}
    return ClassGrades(
        grades=[Grade.from_row(row) for row in rows],
        scheme=syllabus.scheme,
        unregistered=[Grade.from_row(row) for row in unregistered if is_selected(row["assignment"])],
        warnings=entered.warnings(to_check, selected_entries, syllabus),
        outdated=outdated,
    )


def one_grade(stored: Sequence[Row], grading: Path, syllabus: Syllabus, assignment: str) -> Grade | None:
    """Return a notebook's grade from one student's stored rows, which saves reading the class for each feedback page.

    It doesn't look for ungraded work, so `waits_for` is never set. Raises SyllabusError."""
    entries = entered.read(grading)
    dated, _outdated = syllabus_dates.current_rows(stored, syllabus, grading)
    rows = entered.apply(late_days.charge(dated, syllabus, entries), {}, entries, syllabus)
    return next((Grade.from_row(row) for row in rows if row["assignment"] == assignment), None)


def _unregistered_rows(
    stored: Sequence[Row], rows: Sequence[Row], folders: status.Folders, syllabus: Syllabus
) -> list[Row]:
    """Return a row for each submission to an assignment that has never been graded, unless it has an entered score."""
    known = {(row["assignment"], row["student_id"]) for row in rows}
    spellings = Spellings(row["student_id"] for row in rows)
    registered = {row["assignment"] for row in stored}
    unregistered: list[Row] = []
    for name in sorted(syllabus.scheme.cores.keys() - registered - syllabus._exams.keys()):
        for student in map(spellings.of, sorted(status.handed_in_by(folders, name))):
            if (name, student) not in known:
                row = status._empty_row(name, student, {}, max_score=0)
                unregistered.append(row | {"status": status.NOT_GRADED, "duedate": syllabus.due(name)})
    return unregistered
