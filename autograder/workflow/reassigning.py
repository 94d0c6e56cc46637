"""Moves a student's submissions, with their grades and history, to another student ID.

Each step is safe to repeat, and the submission moves last, so running it again finishes an interrupted move.
"""

import contextlib
import dataclasses
import json
from pathlib import Path

from autograder.grades import entered as grades_entered
from autograder.grades import score_log, status
from autograder.submissions.student_ids import key
from autograder.workflow import team_extensions, team_scores
from autograder.workflow.course import Course
from faultlab.atomic import atomic_write


def reassign(course: Course, assignment: str, new_ids: dict[str, str]) -> None:
    """`new_ids` maps old IDs to those of students who have no submission for the assignment."""
    grading = course.grading
    extensions = team_extensions.own(course, assignment)
    moved = {}
    for old in extensions.keys() & new_ids.keys():
        new = new_ids[old]
        moved[new] = max(extensions[old], extensions.get(new, extensions[old]))
        moved[old] = team_extensions.NO_EXTENSION
    if moved:
        team_extensions.grant_own(course, assignment, moved)
    _copy_score_logs(grading, assignment, new_ids)
    for old, new in new_ids.items():
        if not (grading / "submitted" / old / assignment).is_dir():
            continue
        _move_grades(course, assignment, old, new)
        _rename_in_record(grading / "autograded" / old / assignment / status.RECORD, new)
        for path in list((grading / "replaced" / old).glob(f"{assignment}-*")):
            _move(path, grading / "replaced" / new / path.name)
        for step in ("history", "autograded", "feedback"):
            _move(grading / step / old / assignment, grading / step / new / assignment)
        _move(grading / "submitted" / old / assignment, grading / "submitted" / new / assignment)


def remove_students(course: Course, students: list[str]) -> None:
    with course.api.gradebook as gradebook:
        for student in students:
            with contextlib.suppress(ValueError):  # nbgrader's MissingEntry
                gradebook.remove_student(student)
            with contextlib.suppress(OSError):
                (course.grading / "submitted" / student).rmdir()


def _copy_score_logs(grading: Path, assignment: str, new_ids: dict[str, str]) -> None:
    """The logs are append-only, so the new ID gets a copy of each change. A score entered for that ID stays."""
    entered = grades_entered.read_all(grading)
    for name in (score_log.CELLS, score_log.ENTERED):
        changes = [change for change in score_log.read(grading / name) if change.assignment == assignment]
        existing = set(changes)
        copies = []
        for change in changes:
            student = new_ids.get(change.student)
            if student and not (name == score_log.ENTERED and (assignment, key(student)) in entered):
                copies.append(dataclasses.replace(change, student=student))
        score_log.append(grading / name, [change for change in copies if change not in existing])


def _move_grades(course: Course, assignment: str, old: str, new: str) -> None:
    with course.api.gradebook as gradebook:
        try:
            gradebook.find_submission(assignment, old)
        except ValueError:  # nbgrader's MissingEntry
            return
    team_scores.withdraw(course, assignment, new)  # a grade for work that the instructor has removed
    with course.api.gradebook as gradebook:
        submission = gradebook.find_submission(assignment, old)
        with contextlib.suppress(ValueError):
            placeholder = gradebook.find_submission(assignment, new)  # an extension creates one
            submission.extension = placeholder.extension
            gradebook.remove_submission(assignment, new)
        submission.student_id = new
        gradebook.db.commit()


def _rename_in_record(path: Path, student: str) -> None:
    with contextlib.suppress(FileNotFoundError, ValueError):  # without a valid record, the work is regraded
        record = json.loads(path.read_bytes())
        atomic_write(path, json.dumps(record | {"student": student}, indent=1))


def _move(source: Path, target: Path) -> None:
    if not source.is_dir():
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    if target.exists():  # the new ID already has a history
        for path in list(source.iterdir()):
            path.replace(target / path.name)
        source.rmdir()
    else:
        source.rename(target)
    with contextlib.suppress(OSError):
        source.parent.rmdir()
