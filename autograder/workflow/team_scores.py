"""Manual scores and comments follow the work they were given for when a student's team changes.

Before a student's work is replaced, `save` or `withdraw` records its manual grading under a digest of that work. After
the next grading, `restore` fills in whatever the student or a teammate already earned for the same digest.
"""

import dataclasses
import json
from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Any

from autograder.grades import enrollment, score_log
from autograder.submissions import files, swapping
from autograder.workflow import team_feedback
from autograder.workflow.course import Course, _reading
from faultlab.atomic import atomic_write

# A notebook's manual grading by cell name. A cell may have a "score" out of "points", "extra" credit, and a "comment".
Cells = dict[str, dict[str, Any]]
SOURCE = "regrouping"  # marks this module's changes in the score log


class _SavedGrading:
    """A student's saved cells by the digest of their work, and whether they're waiting for `restore`."""

    def __init__(self, course: Course, assignment: str, student: str) -> None:
        self._path = course.grading / "teams" / assignment / "scores" / f"{student}.json"
        self.by_digest: dict[str, Cells] = {}
        self.is_pending = False
        with _reading(self._path):
            data = json.loads(self._path.read_bytes())
            self.by_digest, self.is_pending = dict(data["saved"]), bool(data["pending"])

    def write(self, is_pending: bool) -> None:
        self._path.parent.mkdir(parents=True, exist_ok=True)
        atomic_write(self._path, json.dumps({"saved": self.by_digest, "pending": is_pending}))


def _graded_notebooks(course: Course, gradebook: Any, assignment: str, student: str) -> Iterator[tuple[str, Any]]:
    """Yield each graded notebook in the gradebook, with a digest of the work that was graded."""
    from autograder.nbgrader_ext.recording import _last_record

    if not (course.grading / "autograded" / student / assignment).is_dir():
        return
    try:
        notebooks = gradebook.find_submission(assignment, student).notebooks
    except ValueError:  # nbgrader's MissingEntry
        return
    for notebook in notebooks:
        record = _last_record(course.grading / "history" / student / assignment, notebook.name).get("submission", {})
        identity = json.dumps([notebook.name, record.get("sha256"), record.get("files")], sort_keys=True)
        yield files.digest(identity.encode()), notebook


def _manual_grading(notebook: Any) -> Cells:
    """Return a notebook's manual grading, except for scores that were given for earlier work and await review."""
    cells: Cells = {}
    comments = {comment.name: comment.manual_comment for comment in notebook.comments if comment.manual_comment}
    for grade in notebook.grades:
        comment = comments.pop(grade.name, None)
        is_stale = grade.manual_score is not None and grade.needs_manual_grade
        if not is_stale and (grade.manual_score is not None or grade.extra_credit or comment):
            scores = {"score": grade.manual_score, "extra": grade.extra_credit, "points": grade.cell.max_score}
            cells[grade.name] = scores | {"comment": comment}
    return cells | {name: {"comment": comment} for name, comment in comments.items()}


def save(course: Course, assignment: str, student: str, restore_later: bool = False) -> None:
    """Remember the manual grading of the student's graded work. `restore_later` marks it as pending for `restore`."""
    saved = _SavedGrading(course, assignment, student)
    with course.api.gradebook as gradebook:
        for digest, notebook in _graded_notebooks(course, gradebook, assignment, student):
            unrestored = saved.by_digest.get(digest, {}) if saved.is_pending else {}
            saved.by_digest[digest] = unrestored | _manual_grading(notebook)
    if saved.by_digest or restore_later:
        saved.write(is_pending=saved.is_pending or restore_later)


def withdraw(course: Course, assignment: str, student: str) -> None:
    """Move a grade and its feedback aside, because they're for work that no longer counts for this student."""
    save(course, assignment, student, restore_later=True)
    replaced = swapping.shelf_of(course.grading / "submitted" / student / assignment)
    graded, feedback = (course.grading / step / student / assignment for step in ("autograded", "feedback"))
    if graded.is_dir():
        graded.rename(swapping._free_place(graded, replaced / "autograded"))
    if feedback.is_dir():
        team_feedback.unpublish(course, assignment, student, feedback)
        feedback.rename(swapping._free_place(feedback, replaced / "feedback"))
    with course.api.gradebook as gradebook:
        try:
            submission = gradebook.find_submission(assignment, student)
        except ValueError:  # nbgrader's MissingEntry
            return
        score_log.append(course.grading / score_log.CELLS, list(_removals(submission)))
        extension = submission.extension
        gradebook.remove_submission(assignment, student)
        if extension:
            gradebook.add_submission(assignment, student, extension=extension)


def _removals(submission: Any) -> Iterator[score_log.Change]:
    from autograder.nbgrader_ext.score_audit import change_of

    grader = score_log.grader_name()
    for grade in (grade for notebook in submission.notebooks for grade in notebook.grades):
        for is_extra_credit, old_score in ((False, grade.manual_score), (True, grade.extra_credit)):
            if old_score is not None:
                yield dataclasses.replace(change_of(grade, old_score, grader, SOURCE, is_extra_credit), new=None)


def restore(course: Course, assignment: str, students: Iterable[str]) -> list[str]:
    """Give newly graded work the manual scores that it already has. Returns the students whose grading changed."""
    if not (course.grading / "teams" / assignment / "scores").is_dir():
        return []
    pending = {student for student in students if _SavedGrading(course, assignment, student).is_pending}
    if not pending:
        return []
    team_of = {member: team for team in enrollment.teams(course.grading, assignment) for member in team}
    scored_individually = _individual_scores(course, assignment)
    changed = set()
    for student in sorted(pending):
        saved = _SavedGrading(course, assignment, student)
        teammates = [member for member in team_of.get(student, ()) if member != student]
        with course.api.gradebook as gradebook:
            for digest, notebook in _graded_notebooks(course, gradebook, assignment, student):
                cells = dict(saved.by_digest.get(digest, {}))
                for teammate in teammates:
                    teammate_cells, is_current = _grading_of(course, gradebook, assignment, teammate, digest)
                    for name, cell in teammate_cells.items():
                        is_shared = scored_individually[notebook.name, name].isdisjoint([student, teammate])
                        # A teammate's score beats the student's saved one only while it's in effect.
                        if is_shared and (is_current or name not in cells):
                            cells[name] = cell | {"extra": cells.get(name, {}).get("extra")}  # extra credit is personal
                if _fill_in(course, gradebook, notebook, cells):
                    changed.add(student)
        saved.write(is_pending=False)
    return sorted(changed)


def _individual_scores(course: Course, assignment: str) -> dict[tuple[str, str], set[str]]:
    """Map (notebook, cell) to the students last scored in Formgrader, which grades a member rather than the team."""
    students: dict[tuple[str, str], set[str]] = defaultdict(set)
    for change in score_log.read(course.grading / score_log.CELLS):
        if change.assignment != assignment or change.is_extra_credit:
            continue
        if change.source == "formgrader":
            students[change.notebook, change.cell].add(change.student)
        elif change.source not in (SOURCE, "resubmission"):
            students[change.notebook, change.cell].discard(change.student)
    return students


def _grading_of(course: Course, gradebook: Any, assignment: str, teammate: str, digest: str) -> tuple[Cells, bool]:
    """Return a teammate's manual grading of the work with `digest`, and whether it's in effect rather than saved."""
    saved = _SavedGrading(course, assignment, teammate)
    graded = {} if saved.is_pending else dict(_graded_notebooks(course, gradebook, assignment, teammate))
    if digest in graded:
        return _manual_grading(graded[digest]), True
    return saved.by_digest.get(digest, {}), False


def _fill_in(course: Course, gradebook: Any, notebook: Any, cells: Cells) -> bool:
    """Fill in the scores and comments that are empty, and return whether there were any."""
    from autograder.nbgrader_ext.score_audit import change_of

    grader = score_log.grader_name()
    changes = []
    for grade in notebook.grades:
        cell = cells.get(grade.name, {})
        score = cell.get("score")
        if score is not None and grade.manual_score is None:
            if cell["points"] and cell["points"] != grade.cell.max_score:
                score = round(score * grade.cell.max_score / cell["points"], 2)  # the cell's points have changed
            grade.manual_score, grade.needs_manual_grade = score, False
            changes.append(change_of(grade, None, grader, SOURCE))
        if cell.get("extra") and grade.extra_credit is None:
            grade.extra_credit = cell["extra"]
            changes.append(change_of(grade, None, grader, SOURCE, is_extra_credit=True))
    has_new_comment = False
    for comment in notebook.comments:
        text = cells.get(comment.name, {}).get("comment")
        if text and not comment.manual_comment:
            comment.manual_comment = text
            has_new_comment = True
    score_log.append(course.grading / score_log.CELLS, changes)
    gradebook.db.commit()
    return bool(changes) or has_new_comment
