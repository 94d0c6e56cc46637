"""Delivers feedback to team members who have no submission of their own to fetch it with."""

import contextlib
import os
from pathlib import Path

from autograder.grades import enrollment
from autograder.submissions import files, versions
from autograder.workflow.course import Course
from faultlab.atomic import atomic_write


def deliver(course: Course, assignment: str, student: str) -> None:
    """Release a team member's feedback under the secret of their latest submission for any assignment."""
    if (submission := _submission_for_delivery(course, assignment, student)) is None:
        return
    (course.exchange / "feedback").mkdir(0o711, exist_ok=True)  # unlistable, so the pages' names stay secret
    for page in (course.grading / "feedback" / student / assignment).glob("*.html"):
        if path := _page_path(course, submission, assignment, page.stem):
            atomic_write(path, page.read_bytes())
            path.chmod(0o644)


def can_deliver(course: Course, assignment: str, student: str) -> bool:
    return _submission_for_delivery(course, assignment, student) is not None


def fetch_feedback(course: Course, assignment: str) -> list[Path]:
    """Copy the pages that `deliver` released for this learner to `work/`, and return their paths."""
    if not (submissions := list(course.cache.glob("*+*"))):  # nbgrader names them <student>+<assignment>+<time>
        return []
    fetched = []
    for notebook in course.expected(assignment):
        paths = (_page_path(course, submission, assignment, notebook) for submission in submissions)
        if pages := [path for path in paths if path and os.path.isfile(path)]:
            target = course.work / assignment / "feedback" / "team" / f"{notebook}.html"
            target.parent.mkdir(parents=True, exist_ok=True)
            newest = max(pages, key=os.path.getmtime)
            atomic_write(target, newest.read_bytes())
            # The progress page compares this time with the learner's own submissions.
            os.utime(target, ns=(newest.stat().st_atime_ns, newest.stat().st_mtime_ns))
            fetched.append(target)
    return fetched


def _submission_for_delivery(course: Course, assignment: str, student: str) -> Path | None:
    """Return the submission whose secret `deliver` should use, or None if it has nothing to do for this student."""
    if len(enrollment.teammates(course.grading, assignment, student)) == 1:
        return None
    if (course.grading / "submitted" / student / assignment / files.SECRET).is_file():
        return None  # nbgrader delivers it
    submissions = all_submissions(course, student)
    return max(submissions).path if submissions else None


def all_submissions(course: Course, student: str | None = None) -> list[versions.Version]:
    return [version for name in course.assignments() for version in versions.received(course.config, name, student)]


def secret_path(course: Course, submission: Path, label: str, suffix: str) -> Path | None:
    """Return a path in the exchange that only staff and the sender of `submission` can derive, if it has a secret."""
    with contextlib.suppress(OSError):
        if (path := submission / files.SECRET).is_file() and (secret := path.read_bytes()):
            name = files.digest(secret + f"/{label}".encode())
            return course.exchange / "feedback" / f"{name}{suffix}"
    return None


def _page_path(course: Course, submission: Path, assignment: str, notebook: str) -> Path | None:
    return secret_path(course, submission, f"{assignment}/{notebook}", ".html")


def unpublish(course: Course, assignment: str, student: str, feedback_folder: Path) -> None:
    for version in all_submissions(course, student):
        for page in feedback_folder.glob("*.html"):
            if path := _page_path(course, version.path, assignment, page.stem):
                path.unlink(missing_ok=True)
