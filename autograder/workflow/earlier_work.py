"""Puts earlier work in `grading/submitted/` when the latest submission doesn't count (`grades/counting.py`).

Collecting, importing, and sharing within a team know only about the latest work. So each starts with `restore_latest`
and ends with `choose`. Between runs, the latest work waits in `grading/replaced/<student>/<assignment>-latest`.
"""

import contextlib
import datetime
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from autograder.grades import status
from autograder.grades.counting import History, Record, Rule, Submission
from autograder.grades.enrollment import Team
from autograder.submissions import files, preflight, provenance, swapping, versions
from autograder.submissions.student_ids import Spellings, key
from autograder.workflow import grading_state, regrouping
from autograder.workflow.course import Course, CourseError, trusted_in


@dataclass
class _Kept:
    """A version of the work, and the folder that has its files."""

    folder: Path
    author: str
    arrived: datetime.datetime
    time: datetime.datetime | None
    fingerprint: str


def restore_latest(course: Course, assignment: str) -> None:
    """Undo `choose`. If staff have corrected the earlier work, their version is kept and takes part in the next one."""
    waiting = list((course.grading / "replaced").glob(f"*/{assignment}{swapping.LATEST}"))
    if not waiting:
        return
    files.finish_swaps(course.grading / "submitted")
    histories = (Record.read(course.grading, assignment) or Record()).histories
    for latest in waiting:
        target = course.grading / "submitted" / latest.parent.name / assignment
        if target.is_dir():
            history = histories.get(latest.parent.name)
            counted = history.submissions[history.counted] if history else None
            has_same_files = counted is not None and files.fingerprint(target) == counted.fingerprint
            has_same_time = counted is not None and swapping.time_of(target) == counted.time
            if not (has_same_files or has_same_time):  # someone has put new work there by hand
                latest.rename(swapping._free_place(target))
                continue
            is_mere_copy = has_same_files and has_same_time
            target.rename(regrouping._fresh_scratch_path(course) if is_mere_copy else swapping._free_place(target))
        target.parent.mkdir(parents=True, exist_ok=True)
        latest.rename(target)
    regrouping._fresh_scratch_path(course)


@contextlib.contextmanager
def latest_in_place(course: Course) -> Iterator[None]:
    """For a step that may touch any assignment."""
    waiting = (course.grading / "replaced").glob(f"*/*{swapping.LATEST}")
    assignments = sorted({path.name.removesuffix(swapping.LATEST) for path in waiting})
    for assignment in assignments:
        restore_latest(course, assignment)
    try:
        yield
    finally:
        for assignment in assignments:
            choose(course, assignment)


def choose(course: Course, assignment: str) -> dict[str, str]:
    """Put the work that counts in place. Returns the explanation for each student whose latest work doesn't."""
    restore_latest(course, assignment)
    submitted = course.grading / "submitted"
    students = files.students(submitted, assignment)
    before = Record.read(course.grading, assignment)
    if not (students or before):
        return {}
    record = Record(graded_before=before.graded_before if before else _graded_states(course, assignment))
    finder = _Finder(course, assignment, students, before or record)
    kept = {student: found for student in students if (found := finder.versions_of(student))}
    for student, found in kept.items():
        record.histories[student] = History(finder.members(student), list(map(finder.describe, found)))
    sources = {}
    with grading_state._gradebook(course) as gradebook:
        rule = Rule(course.config, gradebook, {assignment: record.histories})
        for student, history in record.histories.items():
            history.counted = rule.choose(assignment, history)
            while history.is_latest_passed_over and history.submissions[history.counted].has_answers is None:
                finder.examine(kept[student][history.counted])
                history.submissions = list(map(finder.describe, kept[student]))
                history.counted = rule.choose(assignment, history)
            if history.is_latest_passed_over:
                sources[student] = kept[student][history.counted]
    if record != before:
        record.write(course.grading, assignment)  # first, because `restore_latest` needs it
    # A source may be a teammate's submission that's about to be replaced itself, so copy them all first.
    scratch = regrouping._fresh_scratch_path(course)
    for student, source in sources.items():
        finder.copy(source, student, scratch / student)
    for student in sources:
        target = submitted / student / assignment
        swapping.shelf_of(target).mkdir(parents=True, exist_ok=True)
        swapping._swap(scratch / student, target, backup=swapping.latest_of(target))
    regrouping._fresh_scratch_path(course)
    return {student: record.histories[student].explain(course.syllabus) for student in sources}


def _graded_states(course: Course, assignment: str) -> dict[str, str]:
    states, expected = {}, [path.stem for path in course.originals(assignment)]
    for student in grading_state.graded_students(course, assignment):
        submitted, graded = (course.grading / step / student / assignment for step in ("submitted", "autograded"))
        if swapping.time_of(submitted) == swapping.time_of(graded) and not status.has_changed(
            submitted, graded, expected
        ):
            states[student] = swapping.state_of(submitted)
    return states


class _Finder:
    """Finds the versions of each student's work on one assignment."""

    def __init__(self, course: Course, assignment: str, students: list[str], before: Record) -> None:
        self._course, self._assignment = course, assignment
        self._graded_before = before.graded_before
        teams = regrouping.current_teams(course, assignment)
        self._team_of = {member: team for team in teams for member in team.members}
        spellings = Spellings([*students, *self._team_of])
        self._sent = status._sent_with_teams(status.Folders(course.config), assignment, spellings, only=None)
        self._with_replaced_work = set(map(key, files.students(course.grading / "replaced", f"{assignment}-*")))
        self._fingerprints: dict[Path, str | None] = {}
        known = (one for history in before.histories.values() for one in history.submissions)
        self._has_answers = {one.fingerprint: one.has_answers for one in known if one.has_answers is not None}

    def members(self, student: str) -> list[str]:
        return self._team_of.get(student, Team("", [student])).members

    def versions_of(self, student: str) -> list[_Kept]:
        """Return the versions in order, ending with the one in `grading/submitted/`, or none if that's unreadable."""
        current = self._folder(student)
        if only := self._only_version(student, current):
            return [only]
        if self._fingerprint(current) is None:
            return []
        kept: list[_Kept] = []
        if self._may_use_earlier_work(student):
            kept = self._from_exchange(student)
            for member, folder in self._staff_folders(student):
                self._add(kept, member, folder)
        latest = self._add(kept, student, current)
        kept.sort(key=lambda version: (version is latest, version.arrived))
        if len(kept) > 1:
            # With free late days, the choice for another assignment can depend on any of them.
            for version in kept if self._course.syllabus._free_days else [latest]:
                self.examine(version)
        return kept

    def _only_version(self, student: str, folder: Path) -> _Kept | None:
        """Most students submit once. With nothing to compare their work with, it needs no fingerprint."""
        if student in self._team_of or key(student) in self._with_replaced_work:
            return None
        time = swapping.time_of(folder)
        if [version.time for version in self._sent.get(student, ())] not in ([], [time]):
            return None
        return _Kept(folder, student, time or datetime.datetime.min, time, fingerprint="")

    def examine(self, version: _Kept) -> None:
        """Find out whether a version has answers."""
        if version.fingerprint not in self._has_answers:
            self._has_answers[version.fingerprint] = not self._is_blank(version.folder)

    def describe(self, version: _Kept) -> Submission:
        has_answers = self._has_answers.get(version.fingerprint)
        return Submission(version.author, version.arrived, version.time, version.fingerprint, has_answers)

    def _may_use_earlier_work(self, student: str) -> bool:
        if self._course.role == "solo" and len(self.members(student)) == 1:
            with contextlib.suppress(CourseError):  # the account has no name
                if key(student) == key(grading_state.id_or_username(None)):
                    return False  # someone who studies alone wants the grade of what's on their screen
        graded = [self._graded_before[member] for member in self.members(student) if member in self._graded_before]
        return not graded or swapping.state_of(self._folder(student)) not in graded

    def _folder(self, student: str) -> Path:
        return self._course.grading.joinpath("submitted", student, self._assignment)

    def _fingerprint(self, folder: Path) -> str | None:
        if folder not in self._fingerprints:
            self._fingerprints[folder] = versions._fingerprint(folder)
        return self._fingerprints[folder]

    def _from_exchange(self, student: str) -> list[_Kept]:
        kept, first_of = [], dict[str, versions.Version]()
        for version in self._sent.get(student, ()):
            if fingerprint := self._fingerprint(version.path):
                first = first_of.setdefault(fingerprint, version)
                kept.append(_Kept(first.path, first.student, version.time, first.time, fingerprint))
        return kept

    def _staff_folders(self, student: str) -> list[tuple[str, Path]]:
        """Return the team's replaced work, in order of replacement, and then the teammates' current work."""
        members, pattern = self.members(student), f"{self._assignment}-[0-9][0-9][0-9][0-9]-*"
        shelves = {member: swapping.shelf_of(self._folder(member)) for member in members}
        folders = [(member, folder) for member, shelf in shelves.items() for folder in shelf.glob(pattern)]
        folders.sort(key=lambda entry: entry[1].name)
        folders += [(member, self._folder(member)) for member in members if member != student]
        team = self._team_of.get(student)
        readable = [(member, folder) for member, folder in folders if self._fingerprint(folder)]
        return [(member, folder) for member, folder in readable if regrouping.belongs(provenance.read(folder), team)]

    def _add(self, kept: list[_Kept], owner: str, folder: Path) -> _Kept:
        """Add a folder to `kept`. If it has a known version's files or time, it's a copy or a correction of that."""
        fingerprint, time = self._fingerprint(folder) or "", swapping.time_of(folder)
        same = [version for version in kept if version.fingerprint == fingerprint or (time and version.time == time)]
        for version in same:
            if (version.fingerprint, version.time) != (fingerprint, time):
                version.folder, version.fingerprint, version.time = folder, fingerprint, time
        if same:
            return same[-1]
        origin = provenance.read(folder) or provenance.Origin(author=owner)
        arrived = time or max((version.arrived for version in kept), default=datetime.datetime.min)
        kept.append(_Kept(folder, origin.author or origin.group, arrived, time, fingerprint))
        return kept[-1]

    def _is_blank(self, folder: Path) -> bool:
        """Staff have to look at a submission whose notebook is misplaced or corrupted, so that isn't blank."""
        course, notebooks = self._course, files.notebooks(folder)
        if all(files.is_notebook(path) and files.is_gap(path) for path in files.entries(folder)):
            return True  # there are no files at all
        originals = {path.name: path for path in course.originals(self._assignment)}
        for path in notebooks if originals else ():
            original = originals.get(path.name) or next(iter(originals.values()))
            released = course.released_versions(self._assignment, original.stem)
            if path.is_symlink() or not preflight.is_blank(path, trusted_in(released[0]), released):
                return False
        return bool(notebooks and originals)

    def copy(self, source: _Kept, student: str, target: Path) -> None:
        regrouping.copy_files(source.folder, target)
        if source.time:  # the file in the exchange has the time that the student claimed
            (target / files.TIMESTAMP).write_text(f"{source.time:%F %T.%f} UTC", encoding="utf-8")
        files.settle_names(target, [path.stem for path in self._course.originals(self._assignment)])
        if key(source.author) != key(student):
            is_member = key(source.author) in map(key, self.members(student))
            origin = provenance.Origin(author=source.author) if is_member else provenance.Origin(group=source.author)
            provenance.write(target, origin)
            return
        own = [sent.path for sent in self._sent.get(student, ()) if sent.time == source.time]
        for secret in (folder / files.SECRET for folder in own):
            if secret.is_file():
                shutil.copyfile(secret, target / files.SECRET)
