"""Entering scores and excusals, and getting them to students on a hub.

A student can't read `grading/`, so their entries are published like feedback, under a name that only the secret of one
of their submissions reveals. A student who has never submitted anything through the exchange can't receive them.
"""

import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from autograder.grades import enrollment, entered, released, score_log, status, text
from autograder.grades.record import ClassGrades, waiting_lines
from autograder.grades.score_log import Change, Value
from autograder.nbgrader_ext import publishing
from autograder.submissions.student_ids import key
from autograder.workflow import enrolled, feedback, grades, grading_state, late_days, sources, team_feedback
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _


class Request(NamedTuple):
    """A score or an excusal to enter for one student. A `value` of None removes their entry."""

    student: str
    value: Value
    reason: str
    is_adjustment: bool = False


def own_grades(course: Course) -> ClassGrades:
    """Return an enrolled student's grades from their released feedback, which includes penalties, and their entries."""
    syllabus = course.syllabus
    rows = entered.apply(enrolled.rows(course), {course.user: {}}, _published_entries(course), syllabus)
    return ClassGrades.from_rows(rows, syllabus.scheme)


def class_list(course: Course, rows: Sequence[text.Row]) -> dict[str, text.Row]:
    if rows:
        return entered.class_list(rows, (), course.grading)
    with grading_state._gradebook(course) as gradebook:
        return entered.class_list((), gradebook.students, course.grading)


def rows_to_score(course: Course, assignment: str, dry_run: bool) -> dict[str, text.Row]:
    require_known(course, assignment)
    is_notebook = assignment not in course.syllabus._exams
    if is_notebook and not dry_run:
        sources.register(course, assignment)
    rows = grades.read(course, assignment).rows
    if is_notebook and dry_run and not rows:  # it isn't in the gradebook yet
        parts = list(enrolled._ungraded_parts(course, assignment))
        points = sum(part.points for part in parts)
        students = class_list(course, ()).items()
        rows = [status._empty_row(assignment, student, names, points) | {"parts": parts} for student, names in students]
    if not rows:
        raise CourseError(_("The course has no students yet. Add them with `faultlab import --roster FILE`."))
    return {row["student_id"]: row for row in rows}


def require_known(course: Course, assignment: str) -> None:
    known = [*sources.names(course), *course.syllabus._exams]
    if assignment not in known:
        message = N_(
            "Unknown assignment {name}. Available assignments: {known}.\nIf it's an exam without a notebook, add these "
            "lines to course.toml, with its maximum score and its weight:"
        )
        comment = _("replace with the maximum score")
        example = f'\n\n[assignments."{assignment}"]\npoints = 10  # {comment}\nweight = 20'
        raise CourseError(_(message, name=assignment, known=", ".join(known) or "–") + example)


def plan(rows: Mapping[str, text.Row], requests: Sequence[Request], by: str, file: str = "") -> list[Change]:
    """Return the changes that these requests would make."""
    changes = []
    for student, value, reason, is_adjustment in requests:
        row = rows[student]
        if is_adjustment:
            _require_adjustable(row)
        entry = _entry_of(row)
        change = Change(
            assignment=row["assignment"],
            student=student,
            old=entry.new if entry and (value is None or entry.is_adjustment == is_adjustment) else None,
            new=value,
            points=row["max_score"],
            by=by,
            source="import" if file else "command",
            reason=reason,
            file=file,
            is_exam=bool(row.get("is_exam")),
            is_adjustment=is_adjustment or (value is None and "adjusted" in row),
            notebook_state=entered.notebook_state(row.get("notebook", row)),
        )
        if not _is_repeat(change, entry):
            changes.append(change)
    return changes


def _entry_of(row: text.Row) -> Change | None:
    return row.get("entered") or row.get("adjusted")


def _require_adjustable(row: text.Row) -> None:
    if "entered" in row or row["raw_score"] is None:
        message = N_("--adjust works only on a graded notebook's own score, but {student} has: {score}.")
        raise CourseError(_(message, student=row["student_id"], score=entered.score_of(row)))


def enter(
    course: Course, rows: Mapping[str, text.Row], requests: Sequence[Request], by: str, file: str = ""
) -> list[Change]:
    """Record all the requests that change something, or none if that fails. The caller holds the grading lock."""
    changes = plan(rows, requests, by, file)
    score_log.append(course.grading / score_log.ENTERED, changes)
    return changes


def superseded(course: Course, assignment: str, requests: Sequence[Request], file: str) -> set[str]:
    """Return the students whose request was imported from `file` before, but has since been overridden."""
    imported, latest = {}, {}  # each student's last value from `file`, and from any source
    for change in score_log.read(course.grading / score_log.ENTERED):
        if change.assignment == assignment:
            latest[key(change.student)] = change.new
            if change.file == file:
                imported[key(change.student)] = change.new
    repeated = [request for request in requests if imported.get(key(request.student)) == request.value]
    return {request.student for request in repeated if latest[key(request.student)] != request.value}


def _is_repeat(change: Change, entry: Change | None) -> bool:
    if entry is None:
        return change.new is None
    if change.is_adjustment != entry.is_adjustment:
        return False
    # Typing a score again confirms it over a newer notebook, but importing the same file again must not.
    if change.source == "command" and change.notebook_state != entry.notebook_state:
        return False
    return (change.new, change.points) == (entry.new, entry.points) and change.reason in ("", entry.reason)


def describe(change: Change, row: text.Row) -> str:
    """Describe a score or an excusal and what it replaces in one line. `row` is from before the change."""
    notebook = row.get("notebook", row)
    has_notebook = notebook["status"] != status.NOT_SUBMITTED
    if change.new is None:
        parts = [_("Removed the entry ({old}).", old=entered.shown(change.old, row["entered"].points))]
        if has_notebook:
            parts.append(_("The notebook counts again: {score}.", score=text.score_of(notebook)))
        return f"{change.student}: " + " ".join(parts)
    parts = [f"{change.student}: {entered.shown(change.new, change.points)}."]
    if change.old is not None and (change.old, row["entered"].points) != (change.new, change.points):
        parts.append(_("Previous entry: {old}.", old=entered.shown(change.old, row["entered"].points)))
    if has_notebook:
        parts.append(_("This overrides the notebook: {score}.", score=text.score_of(notebook)))
    return " ".join(parts)


def follow_ups(course: Course, assignment: str, changes: Sequence[Change]) -> Iterator[str]:
    students = {key(change.student) for change in changes}
    teams = [team for team in enrollment.teams(course.grading, assignment) if students.intersection(map(key, team))]
    if teammates := sorted(member for team in teams for member in team if key(member) not in students):
        yield _("This doesn't apply to their teammates: {names}.", names=", ".join(teammates))
    changed = [change.student for change in changes]
    feedback.refresh(course, assignment, changed)
    yield from late_days.settle(course, changed or None)  # repeating a command finishes an interrupted one


def after_grading(course: Course, assignment: str, students: Sequence[str], record: ClassGrades | None) -> list[str]:
    """Publish entries that may now be deliverable, and return notes on grades that differ from how they look.

    `record` is from `grades.with_related`, if `faultlab grade` has a current one."""
    publish(course)
    if course.role == "solo" and not any((course.grading / name).exists() for name in ("lms.json", score_log.ENTERED)):
        return late_days.settle(course)
    # Grading has just replaced this assignment's outdated pages, except for those that a hub holds for a release.
    refreshed = assignment if record and course.role == "solo" else None
    record = record or grades.with_related(course, assignment)
    unsettled = [grade for grade in record.grades if grade.assignment != refreshed]
    own = record.of(assignment).values()
    just_graded = set(students)
    overridden = []
    for grade in own:
        if grade.entry and grade.student in just_graded:
            overridden.append(f"{grade.student} ({entered.shown(grade.entry.new, grade.entry.points)})")
    message = N_("Entries from `faultlab score` count instead of these students' notebooks: {names}.")
    notes = [_(message, names=", ".join(overridden))] if overridden else []
    # The lines printed during grading already show the other reasons to wait.
    doubtful = [grade for grade in own if "doubt" in grade.row]
    return [*notes, *waiting_lines(doubtful), *late_days.settle_grades(course, unsettled)]


def changed_answer_notes(course: Course, assignment: str, students: Sequence[str]) -> list[str]:
    """Name those of `students` who lost a manual score by changing an answer, and haven't got a new one."""
    try:
        history = score_log.read(course.grading / score_log.CELLS)
    except enrollment.EnrollmentError:  # no grade depends on this log, so it mustn't stop grading
        return []
    latest = {}
    for change in history:
        if change.assignment == assignment and not change.is_extra_credit:
            latest[change.student, change.notebook, change.cell] = change
    affected = {change.student for change in latest.values() if change.source == "resubmission" and change.new is None}
    names = ", ".join(sorted(affected.intersection(students)))
    message = N_("Written answers by {names} changed after they were graded, so their old scores no longer count.")
    return [_(message, names=names)] if names else []


def feedback_lines(course: Course, assignment: str) -> list[str]:
    """Return `enrolled.feedback_lines`, but with the student's entered score if they have one."""
    grade = own_grades(course).of(assignment).get(course.user)
    if grade and (grade.entry or grade.is_exam):
        return [f"{assignment}: {grade}", *map(course.shown, grade.row.get("feedback", ()))]
    return enrolled.feedback_lines(course, assignment)


def publish(course: Course) -> set[str]:
    """Put every student's released entries in a shared exchange. Returns the normalized IDs of those it can't reach."""
    changes = released.changes(course.grading) if course.role == "staff" else []
    if not changes:
        return set()
    # A student's progress needs the exams in course.toml.
    publishing.publish_syllabus(course.root, course.exchange)
    by_student: dict[str, list[Change]] = {key(change.student): [] for change in changes}
    for (_name, student), entry in entered.overrides(entered.in_effect(changes)).items():
        # The reason and the grader's name are for staff. An adjustment arrives with the feedback.
        by_student[student].append(dataclasses.replace(entry, old=None, by="", reason="", file="", notebook_state=""))
    latest = {key(version.student): version.path for version in sorted(team_feedback.all_submissions(course))}
    unreachable = set()
    for student, entries in by_student.items():
        if student in latest and (path := _mailbox(course, latest[student])):
            path.parent.mkdir(0o711, exist_ok=True)  # students can open a file by name, but can't list the folder
            atomic_write(path, score_log.dumps(entries))
            path.chmod(0o644)
        else:
            unreachable.add(student)
    return unreachable


def _published_entries(course: Course) -> entered.Entries:
    paths = (_mailbox(course, submission) for submission in course.cache.glob("*+*"))
    published = [path for path in paths if path and path.is_file()]
    if not published:
        return {}
    newest = max(published, key=lambda path: path.stat().st_mtime_ns)
    changes = score_log.loads(newest.read_bytes()) or []
    return {(change.assignment, key(course.user)): change for change in changes}


def _mailbox(course: Course, submission: Path) -> Path | None:
    return team_feedback.secret_path(course, submission, "scores", ".json")
