"""Team submissions: every member gets a copy of the team's latest work, and so a grade and feedback of their own.

A copy keeps the submission's time but not its secret, which belongs to the member who submitted. Work that a copy
replaces moves to `grading/replaced/`.
"""

from __future__ import annotations

import contextlib
import datetime
import os
import shutil
from collections import defaultdict
from pathlib import Path

from autograder.grades import enrollment
from autograder.grades._team_names import is_placeholder
from autograder.grades.enrollment import Enrollment, Team
from autograder.submissions import files as submission_files
from autograder.submissions import swapping, timestamps, versions
from autograder.submissions.student_ids import key
from autograder.workflow.course import Course
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _


def share(course: Course, assignment: str) -> list[str]:
    """Copy each team's latest work to its members. Returns notes for the instructor."""
    known, submitted = Enrollment.read(course.grading), course.grading / "submitted"
    is_team_work = course.syllabus.has_teams(assignment)
    teams = known.teams_for(assignment, is_team_work)
    if not teams and not is_team_work:
        return []
    gone, notes = enrollment.dropped(course.grading), []
    in_teams = {key(member) for team in teams for member in team.members}
    alone = [s for s in submission_files.students(submitted, assignment) if key(s) not in in_teams | gone]
    if is_team_work and alone:
        # Recorded too, or joining a team for a later assignment would replace this work.
        teams += [Team("", [student]) for student in alone]
        text = N_(
            "These students aren't on a team, so they're graded individually: {names}. To change that, run "
            "`faultlab import --roster FILE --assignment {name}` with a roster that has a Team column."
        )
        notes.append(_(text, names=", ".join(alone), name=assignment))
    recorded = known.recorded.setdefault(assignment, [])
    sent = versions.received(course.config, assignment)
    senders = defaultdict(set)
    for version in sent:
        senders[f"{version.time} UTC"].add(key(version.student))
    last_sent = {key(version.student): version.time for version in sent}
    for team in teams:
        notes += _dropped_note(team, last_sent, gone)
        folders = {member: submitted / member / assignment for member in team.members}
        if not any(folder.is_dir() for folder in folders.values()):
            continue
        if len(folders) > 1 and is_placeholder(team.name):
            text = N_(
                '{names} share a grade as the team "{team}", which looks like a placeholder. To separate them, run '
                "`faultlab import --roster FILE --assignment {name}` with your team list, and grade again."
            )
            notes.append(_(text, names=", ".join(folders), team=team.name, name=assignment))
        if len(folders) > 1:
            notes += _share_within(course, team, folders, gone, senders)
        if team not in recorded:
            recorded.append(team)
    known.write(course.grading)
    return notes


def _dropped_note(team: Team, last_sent: dict[str, datetime.datetime], gone: set[str]) -> list[str]:
    """Warn if dropping a member kept the team's latest work from being collected."""
    times = {member: last_sent[key(member)] for member in team.members if key(member) in last_sent}
    last = max(times, key=times.__getitem__, default="")
    if key(last) not in gone or gone.issuperset(map(key, team.members)):
        return []
    if any(state.endswith(f" {times[last]} UTC") for state in team.shared.values()):
        return []
    text = N_(
        "{team}: the latest submission is from {student}, who was dropped, so it wasn't collected. To count it, run "
        "`faultlab drop --undo {student}`, grade, and drop them again."
    )
    return [_(text, team=team.name, student=last)]


def _share_within(
    course: Course, team: Team, folders: dict[str, Path], gone: set[str], senders: dict[str, set[str]]
) -> list[str]:
    """`senders` has the IDs that submitted through the exchange at each timestamp."""

    def is_from_another_team(member: str) -> bool:
        found = senders.get(timestamps.written_in(folders[member] / submission_files.TIMESTAMP))
        return found is not None and found.isdisjoint(map(key, team.members))

    states = {member: swapping.state_of(folder) for member, folder in folders.items()}
    members = [member for member in folders if key(member) not in gone]
    with_work = [member for member in members if states[member] and not is_from_another_team(member)]
    if not with_work:
        return []
    # A correction, or a return to earlier work, counts even though its timestamp isn't the latest.
    changed = [member for member in with_work if states[member] != team.shared.get(member)]
    latest = max(changed or with_work, key=lambda member: _submitted_at(folders[member]))
    # Unchanged work keeps its first timestamp, whoever submits it again.
    same = [member for member in with_work if states[member].split()[0] == states[latest].split()[0]]
    source = min((member for member in same if member in (changed or same)), key=lambda m: _submitted_at(folders[m]))
    receivers = [member for member in members if states[member] != states[source]]
    notes = []
    if receivers:
        text = N_("{team}: the submission from {student} also counts for {names}.")
        notes.append(_(text, team=team.name, student=source, names=", ".join(receivers)))
    for member in receivers:
        kept = _copy(folders[source], folders[member], course.grading / ".sharing")
        if kept and member not in same:
            text = N_("{student}: the earlier work was moved to {path}.")
            notes.append(_(text, student=member, path=course.shown(kept)))
    team.shared = states | dict.fromkeys(receivers, states[source])
    return notes


def _submitted_at(folder: Path) -> tuple[float, float]:
    """For sorting: the timestamp if there is one, and then the time of the newest file."""
    modified_s = timestamps.handed_in_s(folder)
    text = timestamps.written_in(folder / submission_files.TIMESTAMP)
    return timestamps.time_in(text).replace(tzinfo=datetime.UTC).timestamp() if text else modified_s, modified_s


def _copy(source: Path, target: Path, scratch: Path) -> Path | None:
    shutil.rmtree(scratch, ignore_errors=True)
    scratch.mkdir()
    stamps = [timestamps.written_in(folder / submission_files.TIMESTAMP) for folder in (source, target)]
    extras = [source / submission_files.TIMESTAMP, source / submission_files.COPIES]
    for path in [*submission_files.entries(source), *extras]:
        if path.is_file() and not path.is_symlink():
            copy = scratch / path.relative_to(source)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(path, copy)
    # A corrected copy of this member's own submission is still theirs.
    if stamps[0] == stamps[1] and (target / submission_files.SECRET).is_file():
        shutil.copy2(target / submission_files.SECRET, scratch)
    return swapping.swap(scratch, target)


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
    with contextlib.suppress(OSError):
        if (path := submission / submission_files.SECRET).is_file() and (secret := path.read_bytes()):
            name = submission_files.digest(secret + f"/{assignment}/{notebook}".encode())
            return course.exchange / "feedback" / f"{name}.html"
    return None
