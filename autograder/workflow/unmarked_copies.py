"""Recognizes the team copies that release 0.3.0 made, which have no provenance marker.

The exchange and `grading/lms.json` record who submitted what. Work that was placed by hand is in neither.
"""

import contextlib
import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from autograder.grades.enrollment import Team
from autograder.submissions import files, provenance, swapping, timestamps, versions
from autograder.submissions.student_ids import key
from autograder.workflow.course import Course
from faultlab.i18n import N_, _


class Authors:
    """Who submitted each version of an assignment. IDs are normalized with `student_ids.key`."""

    def __init__(self, course: Course, assignment: str) -> None:
        self._course, self._assignment = course, assignment
        self._senders_at: dict[str, set[str]] = defaultdict(set)  # through the exchange, by timestamp
        self._authors_by_import: dict[str, set[str]] = defaultdict(set)  # by "<digest> <timestamp>"
        self._authors_by_import_time: dict[str, set[str]] = defaultdict(set)
        for sent in versions.received(course.config, assignment):
            self._senders_at[f"{sent.time} UTC"].add(key(sent.student))
        # A corrupted file is ignored here, because `faultlab import` reports it.
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError, AttributeError):
            for folder, imports in json.loads((course.grading / "lms.json").read_bytes())["imported"].items():
                student, _slash, imported_assignment = folder.partition("/")
                if imported_assignment == assignment:
                    for digest_and_time in imports:
                        self._authors_by_import[digest_and_time].add(key(student))
                        self._authors_by_import_time[digest_and_time.partition(" ")[2]].add(key(student))

    def is_outside(self, team: Team, timestamp: str) -> bool:
        """Return whether the exchange shows that the work with this timestamp came from outside the team."""
        return timestamp in self._senders_at and self._senders_at[timestamp].isdisjoint(map(key, team.members))

    def mark(self, team: Team, former_teams: bool) -> None:
        """Mark the members' copies of each other's work, and with `former_teams`, of anyone's."""
        members = set(map(key, team.members))
        for member, folder in self._unmarked(team.members):
            authors = self._authors_of(folder, member, team)
            team_authors = authors & members
            if key(member) in authors and team.from_lms and len(team_authors) > 1:
                origin = provenance.Origin(group=team.name)  # the LMS credited it to several members
            elif key(member) not in authors and (team_authors or (authors and former_teams)):
                origin = provenance.Origin(author=min(team_authors or authors))
            else:
                continue
            previous = self._last_own_work(folder, member, is_group_work=bool(origin.group))
            provenance.write(folder, origin._replace(previous=previous))

    def unknown_note(self, teams: Sequence[Team]) -> list[str]:
        """Name the members of these former teams who hold the same work, with no record of who wrote it."""
        names = []
        for team in teams:
            unmarked = self._unmarked(team.shared)
            unknown = [member for member, folder in unmarked if not self._authors_of(folder, member, team)]
            if len(unknown) > 1:
                names += unknown
        text = N_(
            "{name}: there's no record of who wrote the work that {names} share. Before you grade, remove it from "
            "grading/submitted/ for everyone but its author, and move their own work back from grading/replaced/."
        )
        return [_(text, name=self._assignment, names=", ".join(names))] if names else []

    def _unmarked(self, students: Iterable[str]) -> Iterator[tuple[str, Path]]:
        for student in students:
            folder = self._course.grading / "submitted" / student / self._assignment
            if folder.is_dir() and not provenance.read(folder):
                yield student, folder

    def _authors_of(self, folder: Path, student: str, team: Team | None = None) -> set[str]:
        """Return who submitted the work in `student`'s folder, or an empty set if there's no record."""
        try:
            if (folder / files.SECRET).is_file():
                return {key(student)}
            generated = files.copies(folder)
            paths = [path for path in files.entries(folder) if path.is_file()]
            by_name = {path.relative_to(folder).as_posix(): path for path in paths}
            digest = provenance.import_digest({name: path for name, path in by_name.items() if name not in generated})
        except OSError:
            return {key(student)}
        time = timestamps.written_in(folder / files.TIMESTAMP)
        if authors := self._authors_by_import.get(f"{digest} {time}".strip()) or self._senders_at.get(time):
            return authors
        if team is None or not time:
            return set()
        # Staff may have corrected the files. Unrelated imports can have the same time, so the work must match too.
        state = swapping.state_of(folder)
        holders = {key(member) for member, member_state in team.shared.items() if member_state == state}
        return self._authors_by_import_time.get(time, set()) & holders

    def _last_own_work(self, folder: Path, student: str, is_group_work: bool) -> str:
        """Return the name of the student's own latest submission in `grading/replaced/`, or ""."""
        replaced = swapping.shelf_of(folder).glob(f"{folder.name}-[0-9][0-9][0-9][0-9]-*")
        for path in sorted(replaced, reverse=True):
            authors = self._authors_of(path, student)
            is_earlier_group_work = is_group_work and len(authors) > 1
            if key(student) in authors and not is_earlier_group_work and not provenance.read(path):
                return path.name
        return ""
