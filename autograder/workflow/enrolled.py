"""What an enrolled student knows about their own submissions, grades, and deadlines.

A student can't read the gradebook or list the exchange's submissions. Submissions come from their own cache, which
both `faultlab submit` and nbgrader's Submit button fill. Grades come from the feedback pages that its secrets identify.
"""

import datetime
import hashlib
import itertools
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from autograder.grades import calendar, score_summary, status
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import score_of
from autograder.nbgrader_ext import publishing
from autograder.submissions import files, versions
from autograder.submissions.student_ids import key
from autograder.workflow import notices, team_feedback
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import N_, _


def assignments(course: Course) -> list[str]:
    """Return the released assignments and the submitted ones, whose grades still count if they're withdrawn."""
    submitted = {path.name.split("+")[1] for path in course.cache.glob("[!.]*+*+*")}  # student+assignment+time
    return sorted({*course.assignments(), *submitted})


def submissions(course: Course, assignment: str) -> list[versions.Version]:
    """Return this term's submissions, oldest first."""
    start = publishing.term_start(course.exchange)
    return [version for version in versions.in_exchange(course.cache, assignment) if version.time >= start]


def rows(course: Course) -> list[dict[str, Any]]:
    """Fetch any feedback into `work/`, and return rows like `status.rows`, with the pages' paths under `feedback`."""
    released = course.assignments()
    names = assignments(course)
    if names and not course.exchange.is_dir():
        # Otherwise, graded work would look ungraded.
        text = N_("Can't find the course's exchange folder, {path}. Contact your instructor.")
        raise CourseError(_(text, path=course.exchange))
    if course.role == "student" and course.syllabus._teams:
        notices.open_mailbox(course)
    all_rows = [_row(course, name, is_released=name in released) for name in filter(course.syllabus.uses, names)]
    return [row for row in all_rows if row["assignment"] in released or row["status"] != status.NOT_SUBMITTED]


def _row(course: Course, assignment: str, is_released: bool) -> dict[str, Any]:
    parts = list(_ungraded_parts(course, assignment)) if is_released else []
    sent = submissions(course, assignment)
    notice = current_notice(course, assignment)
    latest = notice.latest if notice else None
    own_time = sent[-1].time if sent else ""
    row = {
        "assignment": assignment,
        "student_id": course.user,
        "parts": parts,
        "feedback": [],
        "duedate": course.syllabus.due(assignment),
        "max_score": sum(part.points for part in parts),
        "late_submission_penalty": 0.0,
        "status": status.NOT_GRADED if sent or latest else status.NOT_SUBMITTED,
        "timestamp": latest.time if latest else own_time,
        **dict.fromkeys(["first_name", "last_name", "email"], ""),
        **dict.fromkeys(["raw_score", "score", "extension", "late", "late_span"]),
    }
    team = _team_grade(course, assignment, sent) if is_released and course.syllabus.has_teams(assignment) else {}
    if notice and notice.counted:
        for grade in itertools.chain(_own_grades(course, assignment, sent), [team]):
            if grade and grade.get("timestamp") == notice.counted.time:
                return row | grade | _grade(grade["feedback"], is_outdated=False)
    # Use the grade for the more recent work. If neither has a timestamp, the student's own wins.
    own = next(_own_grades(course, assignment, sent), {})
    grade = max(own, team, key=lambda grade: (bool(grade), grade.get("timestamp") or datetime.datetime.min))
    return row | grade | (_grade(grade["feedback"], is_outdated=True) if grade and latest else {})


def current_notice(course: Course, assignment: str) -> notices.Notice | None:
    """Return what staff have said about an assignment, without anything that a submission since has outdated."""
    notice, sent = notices.read(course, assignment), submissions(course, assignment)
    if notice and notice.latest and sent and sent[-1].time > notice.latest.arrived:
        return notices.Notice(notice.members, latest=None, counted=None)
    return notice


def teammates_work(course: Course, assignment: str) -> str:
    """If a teammate made the team's latest submission, which submitting would replace, say who and when."""
    notice = current_notice(course, assignment) if course.role == "student" else None
    if not (notice and notice.latest) or key(notice.latest.author) == key(course.user):
        return ""
    when = course.syllabus.local(notice.latest.time) if notice.latest.time else "–"
    return _("Your team's latest submission is from {student} ({when}).", student=notice.latest.author, when=when)


def status_lines(course: Course, assignment: str) -> list[str]:
    """Say who's on the team, what they've submitted, and why the latest submission doesn't count, as far as applies."""
    if not (notice := current_notice(course, assignment)):
        return []
    team = _("Your team: {names}.", names=", ".join(notice.members)) if len(notice.members) > 1 else ""
    passed_over = notice.history.explain(course.syllabus) if notice.history else ""
    return list(filter(None, [team, passed_over or teammates_work(course, assignment)]))


def _own_grades(course: Course, assignment: str, sent: list[versions.Version]) -> Iterator[dict[str, Any]]:
    """Yield the grade of each submission that has one, newest first."""
    for version in reversed(sent):
        if pages := _fetch_pages(course, assignment, version):
            is_outdated = not versions.same_work(version.path, sent[-1:])
            yield {"timestamp": version.time} | _grade(pages, is_outdated)


def _team_grade(course: Course, assignment: str, sent: list[versions.Version]) -> dict[str, Any]:
    if not (pages := team_feedback.fetch_feedback(course, assignment)):
        return {}
    graded_at = datetime.datetime.fromtimestamp(pages[0].stat().st_mtime, datetime.UTC).replace(tzinfo=None)
    return _grade(pages, is_outdated=any(version.time > graded_at for version in sent))


def _grade(pages: list[Path], is_outdated: bool) -> dict[str, Any]:
    grade = score_summary.read(pages[0]) | {"feedback": pages}
    if is_outdated and "score" in grade:
        grade["status"] = status.OUTDATED
    return grade


def _ungraded_parts(course: Course, assignment: str) -> Iterator[status.Part]:
    for path in course.originals(assignment):
        for cell in files.read_notebook(path)["cells"]:
            metadata = cell["metadata"].get("nbgrader", {})
            if metadata.get("grade") or metadata.get("task"):
                yield status.Part(metadata["grade_id"], score=0.0, points=float(metadata["points"]), waits=True)


def _fetch_pages(course: Course, assignment: str, version: versions.Version) -> list[Path]:
    """Return the feedback on a submission, after copying it to where nbgrader's Fetch Feedback button would."""
    try:
        secret = (version.path / files.SECRET).read_bytes()
    except OSError:
        return []
    # A renamed notebook is graded under its released name.
    expected = files.notebooks(course.exchange / "outbound" / assignment)
    pages = []
    for name in sorted({assignment, *(path.stem for path in [*expected, *files.notebooks(version.path)])}):
        # This is `nbgrader.utils.notebook_hash`, which takes seconds to import.
        digest = hashlib.md5(secret + os.fsencode(name), usedforsecurity=False).hexdigest()
        page = course.exchange / "feedback" / f"{digest}.html"
        if os.access(page, os.R_OK):
            time = version.path.name.rpartition("+")[2]
            pages.append(team_feedback.local_copy(course, assignment, page, f"{time}/{name}.html"))
    return pages


def feedback_lines(course: Course, assignment: str) -> list[str]:
    """Fetch an assignment's feedback, and return the score and the pages' paths, or why there's no feedback."""
    row = next((row for row in rows(course) if row["assignment"] == assignment), None)
    if row is None:
        course.released(assignment)  # raises if the assignment is unknown
    if row is None or row["status"] == status.NOT_SUBMITTED:
        return [_("You haven't submitted {name} yet.", name=assignment)]
    lines = status_lines(course, assignment)
    if not row["feedback"]:
        return [_("Your instructor hasn't released feedback for {name} yet.", name=assignment), *lines]
    return [f"{assignment}: {score_of(row)}", *lines, *map(course.shown, row["feedback"])]


def late_warning(course: Course, assignment: str) -> str | None:
    if not (deadline := course.syllabus.due(assignment)):
        return None
    text = N_(
        "The deadline was {due}, so this submission is {time} late and may lose points. If you have an extension, it "
        "isn't shown here, but it applies when your work is graded."
    )
    return _describe_lateness(submissions(course, assignment), deadline, course.syllabus, text)


def _describe_lateness(
    sent: list[versions.Version], deadline: datetime.datetime, syllabus: Syllabus, late_text: str
) -> str | None:
    """Return a warning if the last submission is past `deadline`."""
    if not sent or sent[-1].time <= deadline:
        return None
    due = syllabus.local(deadline)
    first_sent = versions.same_work(sent[-1].path, sent)[0].time
    if first_sent <= deadline:
        text = N_("The deadline was {due}, but this work hasn't changed since {when}, so it's still on time.")
        return _(text, due=due, when=syllabus.local(first_sent))
    warning = _(late_text, due=due, time=calendar.between(deadline, first_sent, syllabus.timezone))
    if sent[0].time <= deadline:
        text = N_(
            "It replaces your on-time submission, unless it can only score zero. To undo that, submit the earlier "
            "version again."
        )
        warning += " " + _(text)
    return warning
