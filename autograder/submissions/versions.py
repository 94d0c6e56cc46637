"""The versions of a learner's work: every submission to the exchange, and whatever was moved to `grading/replaced/`.

Unchanged work keeps its first timestamp, so submitting it again after the deadline costs nothing.
"""

import contextlib
import datetime
import os
from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple

from autograder.submissions import arrivals, timestamps
from autograder.submissions import files as submission_files
from autograder.submissions.accounts import Accounts, account_name
from autograder.submissions.student_ids import Spellings, key
from faultlab.i18n import N_, _

# How long copying a submission may take, including any clock skew between a file server and its clients.
_GRACE = datetime.timedelta(minutes=2)


class Version(NamedTuple):
    """One submission. `time` is in UTC, and `student` is spelled as it was submitted."""

    time: datetime.datetime
    path: Path
    student: str


def in_exchange(folder: Path, assignment: str, only: str | None = None) -> list[Version]:
    """Return the submissions in the inbound folder or the learner's cache, oldest first. `only` is a student ID."""
    try:
        names = os.listdir(folder)
    except OSError:
        return []
    versions = []
    for name in names:
        # <student>+<assignment>+<time>, and in the inbound folder +<random text>
        student, separator, time_and_suffix = name.partition(f"+{assignment}+")
        if separator and not name.startswith(".") and (only is None or key(student) == key(only)):
            try:
                time = timestamps.time_in(time_and_suffix.partition("+")[0])
            except ValueError, OverflowError:
                time = datetime.datetime.min
            versions.append(Version(time, folder / name, student))
    return sorted(versions)


def received(config: Any, assignment: str, only: str | None = None, notes: list[str] | None = None) -> list[Version]:
    """Return the submissions that count, oldest first. `config` is the course's nbgrader configuration.

    If `Accounts.is_enforced`, a submission must belong to the student or to staff. A student's is redated to its
    arrival if that's more than `_GRACE` from its claimed time. `notes` gets a line for each rejection or new date."""
    accounts = Accounts(config)
    submitted = in_exchange(accounts.inbound, assignment, only)
    if not accounts.is_enforced:
        return submitted
    checked = [_verify(version, accounts, _grading(config)) for version in submitted]
    if notes is not None:
        notes += dict.fromkeys(note for _version, note in checked if note)
    # A restore without `arrivals` resets ctimes in arbitrary order, so keep redated versions in their claimed order.
    last_redated: dict[str, datetime.datetime] = {}
    verified = []
    for claimed, (version, _note) in zip(submitted, checked, strict=True):
        if version is None:
            continue
        if version.time != claimed.time:
            earliest = last_redated.get(key(version.student), datetime.datetime.min) + datetime.timedelta.resolution
            version = version._replace(time=max(version.time, earliest))
            last_redated[key(version.student)] = version.time
        verified.append(version)
    return sorted(verified)


def record_arrivals(config: Any, assignment: str) -> None:
    """Record when the submissions arrived, so that their times don't depend on the exchange's file system."""
    accounts = Accounts(config)
    for version in in_exchange(accounts.inbound, assignment) if accounts.is_enforced else ():
        try:
            owner = version.path.lstat().st_uid
            is_own = None if accounts.is_staff(owner) else accounts.owns(owner, version.student)
            arrivals.record(_grading(config), version.path, is_own)
        except OSError:  # `received` reports what can't be read, and the next call tries again
            continue


def _grading(config: Any) -> Path:
    return Path(config.CourseDirectory.root, "grading")


def _verify(version: Version, accounts: Accounts, grading: Path) -> tuple[Version | None, str]:
    """Return the version with its verified time, or None if it's rejected, and a note for the instructor."""
    student, path = version.student, version.path
    owner = None
    try:
        owner = path.lstat().st_uid
        changed_at = arrivals.last_change(path)
        arrival = arrivals.find(grading, path, changed_at)
    except OSError as error:
        if owner is not None and accounts.is_staff(owner):
            return version, ""
        text = N_("Ignored a submission for {student!r} that can't be read safely: {path}. Ask them to submit again.")
        return None, _(text, student=student, path=error.filename or path)
    # If it was recorded, it came from a student, even if staff have taken it over with `chown`.
    if accounts.is_staff(owner) and not arrival:
        return version, ""
    if not (accounts.owns(owner, student) or (arrival and arrival.is_own)):
        text = N_(
            "Ignored a submission for {student!r} that belongs to the account {account}: {path}. If that is the "
            "student's own account, set c.Faultlab.accounts in the nbgrader configuration."
        )
        return None, _(text, student=student, account=account_name(owner), path=path)
    arrived_at = arrival.time if arrival else changed_at
    if abs(arrived_at - version.time) <= _GRACE:
        return version, ""
    text = N_("{student}: the files in {path} last changed at {time} UTC, so that's the submission's time.")
    return version._replace(time=arrived_at), _(text, student=student, path=path, time=f"{arrived_at:%F %H:%M}")


def by_student(versions: Sequence[Version], spellings: Spellings) -> dict[str, list[Version]]:
    grouped = defaultdict(list)
    for version in versions:
        grouped[spellings.of(version.student)].append(version)
    return grouped


def replaced(grading: Path, student: str, assignment: str) -> list[Version]:
    """Return the earlier submissions that an import or a collection moved aside, if they have timestamps."""
    versions = []
    for path in (grading / "replaced" / student).glob(f"{assignment}-[0-9][0-9][0-9][0-9]-*"):
        if text := timestamps.written_in(path / submission_files.TIMESTAMP):
            versions.append(Version(timestamps.time_in(text), path, student))
    return versions


def same_work(folder: Path, versions: Sequence[Version]) -> list[Version]:
    if all(version.path == folder for version in versions):
        return list(versions)
    fingerprint = _fingerprint(folder)
    if fingerprint is None:
        return [version for version in versions if version.path == folder]
    return [version for version in versions if version.path == folder or _fingerprint(version.path) == fingerprint]


def _fingerprint(folder: Path) -> str | None:
    with contextlib.suppress(OSError):
        # An unreadable folder would look empty, and so equal to any other unreadable one.
        os.listdir(folder)
        return submission_files.fingerprint(folder)
    return None
