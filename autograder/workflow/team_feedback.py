"""Delivers feedback to team members who have no submission of their own to fetch it with."""

import contextlib
import os
import shutil
from pathlib import Path

from autograder.grades import enrollment
from autograder.submissions import files, versions
from autograder.submissions.student_ids import key
from autograder.workflow.course import Course
from faultlab.atomic import atomic_write

MAILBOX = "_mailbox"  # takes the assignment's place in the name of a folder that has only a secret (`notices.py`)


def deliver(course: Course, assignment: str, student: str) -> None:
    """Release a team member's feedback under their latest secret. If they have none yet, it waits for one."""
    if not can_deliver(course, assignment, student):
        return
    waiting = _waiting(course, assignment, student)
    waiting.mkdir(parents=True, exist_ok=True)
    # A copy, because the pages in grading/feedback/ may later have marks that aren't released.
    for page in (course.grading / "feedback" / student / assignment).glob("*.html"):
        atomic_write(waiting / page.name, page.read_bytes())
    _send(course, waiting, all_submissions(course, student))


def deliver_waiting(course: Course) -> None:
    if waiting := list((course.grading / "teams").glob("*/undelivered/*")):
        submissions = all_submissions(course)
        for folder in waiting:
            _send(course, folder, [version for version in submissions if key(version.student) == key(folder.name)])


def _waiting(course: Course, assignment: str, student: str) -> Path:
    return course.grading / "teams" / assignment / "undelivered" / student


def _send(course: Course, waiting: Path, submissions: list[versions.Version]) -> None:
    if not submissions:
        return
    (course.exchange / "feedback").mkdir(0o711, exist_ok=True)  # unlistable, so the pages' names stay secret
    with contextlib.suppress(FileNotFoundError):  # the scheduled release has just sent it
        for page in waiting.glob("*.html"):
            if path := _page_path(course, max(submissions).path, waiting.parents[1].name, page.stem):
                atomic_write(path, page.read_bytes())
                path.chmod(0o644)
                page.unlink()
    with contextlib.suppress(OSError):
        waiting.rmdir()


def can_deliver(course: Course, assignment: str, student: str) -> bool:
    if (course.grading / "submitted" / student / assignment / files.SECRET).is_file():
        return False  # nbgrader delivers it
    if not enrollment.is_team_work(course.grading, assignment):
        return False
    return course.role == "staff" or bool(all_submissions(course, student))


def fetch_feedback(course: Course, assignment: str) -> list[Path]:
    """Copy the pages that `deliver` released for this learner to `work/`, and return their paths."""
    if not (submissions := list(course.cache.glob("*+*"))):  # nbgrader names them <student>+<assignment>+<time>
        return []
    fetched = []
    for notebook in course.expected(assignment):
        paths = (_page_path(course, submission, assignment, notebook) for submission in submissions)
        if pages := [path for path in paths if path and os.path.isfile(path)]:
            fetched.append(local_copy(course, assignment, max(pages, key=os.path.getmtime), f"team/{notebook}.html"))
    return fetched


def local_copy(course: Course, assignment: str, page: Path, name: str) -> Path:
    """Copy a page from the exchange to the assignment's folder in `work/`, and return the path to read it at."""
    # Use the page in the exchange if copying fails, or if it would make an unfetched assignment look fetched.
    target = course.work / assignment / "feedback" / name
    with contextlib.suppress(OSError):
        if (course.work / assignment).is_dir():
            if not target.is_file() or target.read_bytes() != page.read_bytes():
                target.parent.mkdir(parents=True, exist_ok=True)
                atomic_write(target, page.read_bytes())
            # The progress page compares this time with the learner's own submissions.
            os.utime(target, ns=(page.stat().st_atime_ns, page.stat().st_mtime_ns))
            return target
    return page


def all_submissions(course: Course, student: str | None = None) -> list[versions.Version]:
    names = [*course.assignments(), MAILBOX]
    return [version for name in names for version in versions.received(course.config, name, student)]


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
    shutil.rmtree(_waiting(course, assignment, student), ignore_errors=True)
    for version in all_submissions(course, student):
        for page in feedback_folder.glob("*.html"):
            if path := _page_path(course, version.path, assignment, page.stem):
                path.unlink(missing_ok=True)
