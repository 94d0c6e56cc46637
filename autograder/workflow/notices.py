"""Tells each student on a shared exchange what their team has submitted, and which submission counts.

A student can read a file in the exchange only if its name comes from one of their secrets, and each submission carries
one. A team member may never submit, so their first visit leaves a folder with nothing but a secret: a mailbox.
"""

import contextlib
import json
import os
import secrets
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

from autograder.grades import enrollment, status
from autograder.grades.counting import History, Record, Submission
from autograder.nbgrader_ext import publishing
from autograder.submissions import files, versions
from autograder.submissions.student_ids import Spellings, key
from autograder.workflow import regrouping, team_feedback
from autograder.workflow.course import Course
from faultlab.atomic import atomic_write


@dataclass(frozen=True)
class Notice:
    """What one student may know about one assignment."""

    members: list[str]
    latest: Submission | None  # None if no one has submitted
    counted: Submission | None  # None until the latest one is collected

    @property
    def history(self) -> History | None:
        return History(self.members, [self.counted, self.latest], counted=0) if self.counted and self.latest else None


def open_mailbox(course: Course) -> None:
    """Leave a secret in the exchange, unless this student's is still there. If that fails, the next visit retries."""
    inbound = course.exchange / "inbound"
    with contextlib.suppress(OSError):
        # The dot keeps nbgrader from listing the student's copy as a submission.
        copies = course.cache.glob(f".*+{team_feedback.MAILBOX}+*")
        if not os.access(inbound, os.W_OK) or any(
            (inbound / copy.name.removeprefix(".") / files.SECRET).is_file() for copy in copies
        ):
            return
        name = f"{course.user}+{team_feedback.MAILBOX}+{publishing.now():%F %T.%f} UTC+{secrets.token_hex(8)}"
        secret = secrets.token_hex(32)
        for folder in (course.cache / f".{name}", inbound / name):
            folder.mkdir(parents=True)
            atomic_write(folder / files.SECRET, secret)
        (inbound / name).chmod(0o755)
        (inbound / name / files.SECRET).chmod(0o644)


def publish(course: Course) -> None:
    """Bring every student's notices up to date, and deliver the feedback that was waiting for a mailbox."""
    if course.role != "staff":
        return
    versions.record_arrivals(course.config, team_feedback.MAILBOX)
    team_feedback.deliver_waiting(course)
    notices: dict[str, dict[str, Notice]] = defaultdict(dict)
    for assignment in course.assignments():
        for student, notice in _notices_for(course, assignment).items():
            notices[key(student)][assignment] = notice
    paths = defaultdict(list)
    for version in sorted(team_feedback.all_submissions(course)):
        if path := _path(course, version.path):
            paths[key(version.student)].append(path)
    for student, (*older, newest) in paths.items():
        text = json.dumps({name: _dump(notice) for name, notice in notices[student].items()})
        if not notices[student]:
            older.append(newest)
        elif not newest.is_file() or newest.read_bytes() != text.encode():
            newest.parent.mkdir(0o711, exist_ok=True)  # unlistable, so the names stay secret
            atomic_write(newest, text)
            newest.chmod(0o644)
        for path in older:
            path.unlink(missing_ok=True)


def _notices_for(course: Course, assignment: str) -> dict[str, Notice]:
    """Return a notice for each team member, and for each other student whose latest work doesn't count."""
    histories = (Record.read(course.grading, assignment) or Record()).histories
    team_of = {member: team.members for team in regrouping.current_teams(course, assignment) for member in team.members}
    students = {student for student, history in histories.items() if history.is_latest_passed_over}
    students.update(student for student, members in team_of.items() if len(members) > 1)
    if not students:
        return {}
    sent = status._sent_with_teams(status.Folders(course.config), assignment, Spellings(students), only=None)
    dropped = enrollment.dropped(course.grading)
    notices = {}
    for student in (student for student in students if key(student) not in dropped):
        members = team_of.get(student, [student])
        latest = counted = None
        # After regrouping, a history is about another team until the next collection.
        if (history := histories.get(student)) and history.members == members:
            latest, counted = history.submissions[-1], history.submissions[history.counted]
        last = sent[student][-1] if sent.get(student) else None
        if last and latest and last.time > latest.arrived and versions._fingerprint(last.path) == latest.fingerprint:
            is_counted = counted == latest
            latest = latest._replace(arrived=last.time)  # unchanged work changes nothing
            counted = latest if is_counted else counted
        elif last and (not latest or last.time > latest.arrived):
            latest, counted = Submission(last.student, last.time, last.time, "", has_answers=True), None
        notices[student] = Notice([member for member in members if key(member) not in dropped], latest, counted)
    return notices


def _dump(notice: Notice) -> list[object]:
    return [notice.members, *(submission and submission.dump() for submission in (notice.latest, notice.counted))]


def read(course: Course, assignment: str) -> Notice | None:
    """Return this student's notice about an assignment, if there is one."""
    for path in filter(None, (_path(course, submission) for submission in course.cache.glob("*+*"))):
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            members, latest, counted = json.loads(path.read_bytes())[assignment]
            return Notice(members, latest and Submission.load(latest), counted and Submission.load(counted))
    return None


def _path(course: Course, submission: Path) -> Path | None:
    return team_feedback.secret_path(course, submission, "notices", ".json")
