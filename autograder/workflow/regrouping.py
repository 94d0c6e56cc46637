"""Gives students a copy of their team's work, and takes it back when they leave the team."""

import shutil
from collections.abc import Container, Sequence
from pathlib import Path

from autograder.grades.enrollment import Enrollment, Team
from autograder.submissions import files, provenance, receipts, swapping, timestamps
from autograder.submissions.student_ids import key
from autograder.workflow import team_scores
from autograder.workflow.course import Course
from faultlab.i18n import N_, _


def _fresh_scratch_path(course: Course) -> Path:
    scratch = course.grading / ".sharing"
    shutil.rmtree(scratch, ignore_errors=True)
    return scratch


def copy_files(source: Path, target: Path) -> None:
    """Copy a submission to a new folder, without the secret, which belongs to whoever submitted it."""
    target.mkdir(parents=True)
    for path in [*files.entries(source), source / files.TIMESTAMP, source / files.COPIES, source / receipts.FILE]:
        if path.is_file() and not path.is_symlink():
            copied = target / path.relative_to(source)
            copied.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(path, copied)
            copied.chmod(copied.stat().st_mode | 0o600)  # a student chooses the permissions in the exchange


def copy(course: Course, source: Path, target: Path, origin: provenance.Origin) -> Path | None:
    """Replace a submission with a copy of `source`. Returns where the previous one went, if there was one."""
    scratch = _fresh_scratch_path(course)
    copy_files(source, scratch)
    source_time, target_time = (timestamps.written_in(path / files.TIMESTAMP) for path in (source, target))
    # The same timestamp means that this corrects the member's own submission, so they keep its feedback secret.
    if source_time == target_time and (target / files.SECRET).is_file():
        shutil.copy2(target / files.SECRET, scratch)
    if key(origin.author) == key(target.parent.name):
        return swapping.swap(scratch, target)
    return provenance.swap_in(scratch, target, origin)


def current_teams(course: Course, assignment: str) -> list[Team]:
    return Enrollment.read(course.grading).teams_for(assignment, course.syllabus.has_teams(assignment))


def settle(course: Course, assignment: str, moved_groups: Container[str] = ()) -> list[str]:
    """Take back the copies that don't match the current teams. Returns notes for the instructor.

    `moved_groups` names the LMS groups whose members have just changed."""
    submitted = course.grading / "submitted"
    teams = current_teams(course, assignment)
    team_of = {key(member): team for team in teams for member in team.members}
    regrouped = []
    for student in files.students(submitted, assignment):
        if _take_back(course, submitted.joinpath(student, assignment), team_of.get(key(student))):
            regrouped.append(student)
    _restore_group_work(course, assignment, [team for team in teams if team.name in moved_groups])
    notes = []
    if restored := [student for student in regrouped if (submitted / student / assignment).is_dir()]:
        text = N_("{name}: moved the former team's work to grading/replaced/ for {names}. Run `faultlab grade {name}`.")
        notes.append(_(text, name=assignment, names=", ".join(restored)))
    if without_work := [student for student in regrouped if not (submitted / student / assignment).is_dir()]:
        text = N_(
            "{name}: moved the former team's work to grading/replaced/ for {names}. They have no grade until "
            "`faultlab grade {name}` finds work from them or their new team."
        )
        notes.append(_(text, name=assignment, names=", ".join(without_work)))
    return notes


def belongs(origin: provenance.Origin | None, team: Team | None) -> bool:
    """Return whether work with this origin counts for a member of `team`. A student's own work has no origin."""
    if origin is None:
        return True
    if team is None:
        return False
    if origin.group:
        return team.from_lms and team.name == origin.group
    return key(origin.author) in map(key, team.members)


def _take_back(course: Course, folder: Path, team: Team | None) -> bool:
    """Replace a former team's work in `folder` with the submission that it displaced. Returns whether it did so."""
    rightful = next((path for path, origin in provenance.displaced(folder) if belongs(origin, team)), None)
    if rightful == folder:
        return False
    # Withdraw the grade first. If we're interrupted, the next run still finds the former team's copy and tries again.
    if rightful is None or files.fingerprint(rightful) != files.fingerprint(folder):
        team_scores.withdraw(course, folder.name, folder.parent.name)
    if rightful is None:
        folder.rename(swapping._free_place(folder))
    else:
        # Swap in a copy rather than the original, because an interrupted swap discards the incoming folder.
        swapping.swap(shutil.copytree(rightful, _fresh_scratch_path(course), symlinks=True), folder)
    return True


def _restore_group_work(course: Course, assignment: str, teams: Sequence[Team]) -> None:
    """Restore an LMS group's submission from `grading/replaced/` if none of its current members has it."""
    orphaned: dict[str, list[Path]] = {}  # the members' submission folders, by group name
    for team in teams:
        folders = [course.grading / "submitted" / member / assignment for member in team.members]
        origins = (origin for folder in folders for _path, origin in provenance.displaced(folder))
        if team.from_lms and not any(origin and origin.group for origin in origins):
            orphaned[team.name] = folders
    if not orphaned:
        return
    markers = (course.grading / "replaced").glob(f"*/{assignment}-[0-9][0-9][0-9][0-9]-*/{provenance.FILE}")
    for marker in sorted(markers, key=lambda path: path.stat().st_mtime_ns, reverse=True):
        if origin := provenance.read(marker.parent):
            for folder in orphaned.pop(origin.group, ()):  # so only the group's newest submission is restored
                team_scores.withdraw(course, assignment, folder.parent.name)
                copy(course, marker.parent, folder, origin)
