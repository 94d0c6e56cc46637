"""Delivers feedback to team members who have no submission of their own to fetch it with."""

from __future__ import annotations

import contextlib
import os
from pathlib import Path

from autograder.grades import enrollment
from autograder.submissions import files as submission_files
from autograder.submissions import versions
from autograder.workflow.course import Course
from faultlab.atomic import atomic_write


def deliver(course: Course, assignment: str, student: str) -> None:
    """Release a team member's feedback under the secret of their latest submission for any assignment."""
    if (submission := _mailbox(course, assignment, student)) is None:
        return
    (course.exchange / "feedback").mkdir(0o711, exist_ok=True)
    for page in (course.grading / "feedback" / student / assignment).glob("*.html"):
        if path := _page_path(course, submission, assignment, page.stem):
            atomic_write(path, page.read_bytes())
            path.chmod(0o644)


def can_deliver(course: Course, assignment: str, student: str) -> bool:
    """Whether `deliver` reaches this student."""
    return _mailbox(course, assignment, student) is not None


def fetch_feedback(course: Course, assignment: str) -> list[Path]:
    """Copy the pages that `deliver` released for this learner to `work/`, and return their paths."""
    fetched = []
    sent = list(course.cache.glob("*+*"))
    for notebook in course.expected(assignment) if sent else ():
        paths = (_page_path(course, submission, assignment, notebook) for submission in sent)
        if pages := [path for path in paths if path and os.path.isfile(path)]:
            target = course.work / assignment / "feedback" / "team" / f"{notebook}.html"
            target.parent.mkdir(parents=True, exist_ok=True)
            newest = max(pages, key=os.path.getmtime)
            atomic_write(target, newest.read_bytes())
            # The progress page compares this time with the learner's own submissions.
            os.utime(target, ns=(newest.stat().st_atime_ns, newest.stat().st_mtime_ns))
            fetched.append(target)
    return fetched


def _mailbox(course: Course, assignment: str, student: str) -> Path | None:
    if len(enrollment.teammates(course.grading, assignment, student)) == 1:
        return None
    if (course.grading / "submitted" / student / assignment / submission_files.SECRET).is_file():
        return None  # nbgrader delivers it
    sent = [version for name in course.assignments() for version in versions.received(course.config, name, student)]
    return max(sent).path if sent else None


def _page_path(course: Course, submission: Path, assignment: str, notebook: str) -> Path | None:
    """Where in the exchange a team's feedback goes for the student who sent `submission`."""
    with contextlib.suppress(OSError):
        if (path := submission / submission_files.SECRET).is_file() and (secret := path.read_bytes()):
            name = submission_files.digest(secret + f"/{assignment}/{notebook}".encode())
            return course.exchange / "feedback" / f"{name}.html"
    return None


def unpublish(course: Course, assignment: str, student: str, pages: Path) -> None:
    """Remove what `deliver` released of the feedback in the folder `pages`."""
    sent = [version for name in course.assignments() for version in versions.received(course.config, name, student)]
    for page in pages.glob("*.html"):
        for version in sent:
            if path := _page_path(course, version.path, assignment, page.stem):
                path.unlink(missing_ok=True)
