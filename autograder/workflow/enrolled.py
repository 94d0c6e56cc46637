"""What an enrolled student knows about their own submissions, grades, and deadlines.

A student can't read the gradebook or list the exchange's submissions. Submissions come from their own cache, which
both `faultlab submit` and nbgrader's Submit button fill. Grades come from the feedback pages that its secrets identify.
"""

import contextlib
import datetime
import hashlib
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from autograder.grades import calendar, score_summary, status
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import score_of
from autograder.nbgrader_ext import publishing
from autograder.submissions import files, versions
from autograder.workflow import team_feedback
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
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
    all_rows = [_row(course, name, is_released=name in released) for name in filter(course.syllabus.uses, names)]
    return [row for row in all_rows if row["assignment"] in released or row["status"] != status.NOT_SUBMITTED]


def _row(course: Course, assignment: str, is_released: bool) -> dict[str, Any]:
    parts = list(_ungraded_parts(course, assignment)) if is_released else []
    sent = submissions(course, assignment)
    row = {
        "assignment": assignment,
        "student_id": course.user,
        "parts": parts,
        "feedback": [],
        "duedate": course.syllabus.due(assignment),
        "max_score": sum(part.points for part in parts),
        "late_submission_penalty": 0.0,
        "status": status.NOT_GRADED if sent else status.NOT_SUBMITTED,
        "timestamp": sent[-1].time if sent else "",
        **dict.fromkeys(["first_name", "last_name", "email"], ""),
        **dict.fromkeys(["raw_score", "score", "extension", "late", "late_span"]),
    }
    own = _own_grade(course, assignment, sent)
    team = _team_grade(course, assignment, sent) if is_released and course.syllabus.has_teams(assignment) else {}
    # Use the grade for the more recent work. If neither has a timestamp, the student's own wins.
    return row | max(own, team, key=lambda grade: grade.get("timestamp") or datetime.datetime.min)


def _own_grade(course: Course, assignment: str, sent: list[versions.Version]) -> dict[str, Any]:
    for version in reversed(sent):
        if pages := _fetch_pages(course, assignment, version):
            is_outdated = not versions.same_work(version.path, sent[-1:])
            return {"timestamp": version.time} | _grade(pages, is_outdated)
    return {}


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
    work_folder = course.work / assignment
    # A renamed notebook is graded under its released name.
    expected = files.notebooks(course.exchange / "outbound" / assignment)
    pages = []
    for name in sorted({assignment, *(path.stem for path in [*expected, *files.notebooks(version.path)])}):
        # This is `nbgrader.utils.notebook_hash`, which takes seconds to import.
        digest = hashlib.md5(secret + os.fsencode(name), usedforsecurity=False).hexdigest()
        page = course.exchange / "feedback" / f"{digest}.html"
        local_copy = work_folder / "feedback" / version.path.name.rpartition("+")[2] / f"{name}.html"
        if not os.access(page, os.R_OK):
            continue
        # Use the page in the exchange if copying fails, or if it would make an unfetched assignment look fetched.
        with contextlib.suppress(OSError):
            if work_folder.is_dir():
                if not local_copy.is_file() or local_copy.read_bytes() != page.read_bytes():
                    local_copy.parent.mkdir(parents=True, exist_ok=True)
                    atomic_write(local_copy, page.read_bytes())
                page = local_copy
        pages.append(page)
    return pages


def feedback_lines(course: Course, assignment: str) -> list[str]:
    """Fetch an assignment's feedback, and return the score and the pages' paths, or why there's no feedback."""
    row = next((row for row in rows(course) if row["assignment"] == assignment), None)
    if row is None:
        course.released(assignment)  # raises if the assignment is unknown
    if row is None or row["status"] == status.NOT_SUBMITTED:
        return [_("You haven't submitted {name} yet.", name=assignment)]
    if not row["feedback"]:
        return [_("Your instructor hasn't released feedback for {name} yet.", name=assignment)]
    return [f"{assignment}: {score_of(row)}", *map(course.shown, row["feedback"])]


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
