"""The one path from stored scores to the grades that count. It writes nothing.

1. `status.rows` reads the cells' scores and each submission's status.
2. `entered.adjust` adds the staff's adjustments.
3. `syllabus_dates.current_rows` applies the due dates and the late policy in `course.toml`.
4. `late_days.charge` spends the free late days.
5. `entered.apply` adds exams, and replaces the grades that have an entered score or an excusal.
6. `waiting.Doubts` finds the grades that aren't final, although they may look it.
7. `final_grade.block_of` adds up a student's total, when a view asks the record for it.
"""

from collections.abc import Container, Sequence
from pathlib import Path
from typing import Any

from autograder.grades import archived, counting, enrollment, entered, late_days, status, syllabus_dates, waiting
from autograder.grades.record import ClassGrades, Grade
from autograder.grades.score_log import Change
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Row
from autograder.submissions.student_ids import Spellings, key


def class_grades(
    gradebook: Any,
    folders: status.Folders,
    syllabus: Syllabus,
    assignments: Sequence[str] = (),
    practice: Container[str] = (),
) -> ClassGrades:
    """Return everyone's grades for `assignments`, or for all that the course uses. Raises SyllabusError.

    Work for `practice` is included even if the course doesn't use it."""

    def is_selected(name: str) -> bool:
        return not assignments or name in assignments

    def selected(rows: Sequence[Row]) -> list[Grade]:
        wanted = (row for row in rows if folders.includes(row["student_id"]))
        return [Grade.from_row(row) for row in wanted if is_selected(row["assignment"])]

    grading = Path(folders.root, "grading")
    stored = list(counting.mark_outdated(status.rows(gradebook, folders), folders.config, gradebook))
    people = entered.class_list(stored, () if stored else gradebook.students, grading)
    # A conflict over one assignment's due date shouldn't block the others, unless they share the free late days.
    needed = [row for row in stored if is_selected(row["assignment"]) or syllabus._free_days]
    entries = entered.read_all(grading)
    rows, outdated = _scored(needed, grading, syllabus, entries)
    rows += [row for row in stored if row["assignment"] in practice and row["status"] != status.NOT_SUBMITTED]
    rows = list(entered.apply(rows, people, entered.overrides(entries), syllabus))
    doubts = waiting.Doubts(grading, syllabus, syllabus_dates.has_late_plugin(folders.config))
    totals = archived.read(grading)

    def is_archived(row: Row) -> bool:
        return row["student_id"] in totals and totals[row["student_id"]].covers(row)

    rows = [row if is_archived(row) else doubts.add(row) for row in rows]
    unregistered = [doubts.add(row) for row in _unregistered_rows(stored, rows, folders, syllabus, doubts)]
    rows = late_days.mark_unsettled(rows, unregistered, syllabus)
    selected_entries = {pair: entry for pair, entry in entries.items() if is_selected(entry.assignment)}
    return ClassGrades(
        grades=selected(rows),
        scheme=syllabus.scheme,
        unregistered=selected(unregistered),
        warnings=entered.removed_exams(selected_entries, syllabus),
        outdated=outdated,
        stored_totals=totals,
    )


def notebook_grades(
    stored: Sequence[Row], grading: Path, syllabus: Syllabus, assignment: str, changes: Sequence[Change] | None = None
) -> dict[str, Grade]:
    """Return grades by student from some students' stored rows, which saves reading the class for each feedback page.

    `changes` replaces the log of entered scores. This doesn't look for ungraded work that could take free late days.
    Raises SyllabusError."""
    entries = entered.read_all(grading) if changes is None else entered.in_effect(changes)
    rows, _outdated = _scored(stored, grading, syllabus, entries)
    doubts = waiting.Doubts(grading, syllabus, has_late_plugin=False)
    rows = list(entered.apply(rows, {}, entered.overrides(entries), syllabus))
    return {row["student_id"]: Grade.from_row(doubts.add(row)) for row in rows if row["assignment"] == assignment}


def _scored(
    stored: Sequence[Row], grading: Path, syllabus: Syllabus, entries: entered.Entries
) -> tuple[list[Row], list[str]]:
    """Apply adjustments and late penalties. Also returns the assignments whose penalties may be outdated."""
    dated, outdated = syllabus_dates.current_rows([entered.adjust(row, entries) for row in stored], syllabus, grading)
    return late_days.charge(dated, syllabus, entered.overrides(entries)), outdated


def _unregistered_rows(
    stored: Sequence[Row], rows: Sequence[Row], folders: status.Folders, syllabus: Syllabus, doubts: waiting.Doubts
) -> list[Row]:
    """Return a row for each submission to an assignment that has never been graded, unless it has an entered score."""
    known = {(row["assignment"], row["student_id"]) for row in rows}
    spellings = Spellings(row["student_id"] for row in rows)
    registered = {row["assignment"] for row in stored}
    dropped = enrollment.dropped(Path(folders.root, "grading"))
    unregistered: list[Row] = []
    for name in sorted(syllabus.scheme.cores.keys() - registered - syllabus._exams.keys()):
        senders = status.handed_in_by(folders, name).union(doubts.senders_of_held_work(name))
        for student in map(spellings.of, sorted(senders)):
            if (name, student) not in known and key(student) not in dropped:
                row = status._empty_row(name, student, {}, max_score=0)
                unregistered.append(row | {"status": status.NOT_GRADED, "duedate": syllabus.due(name)})
    return unregistered
