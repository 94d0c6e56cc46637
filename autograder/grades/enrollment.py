"""Who has dropped the course, and who works in which team. Stored in `grading/enrollment.json`.

An assignment is team work if `course.toml` says so, or if an LMS download had a team's submission for it. Its teams are
recorded as soon as they have work, so regrouping the class later doesn't move grades that were already given.
"""

import datetime
import json
from collections import defaultdict
from collections.abc import Container
from dataclasses import asdict, dataclass, field
from pathlib import Path

from autograder.grades import syllabus_file
from autograder.submissions.student_ids import key
from faultlab.atomic import atomic_write
from faultlab.i18n import _

FILE = "enrollment.json"


class EnrollmentError(Exception):
    """A file of grading records is corrupted. The message is one line, for the user."""


@dataclass
class Team:
    name: str
    members: list[str]
    from_lms: bool = False  # whether it submitted as a group in an LMS download
    moodle_id: str = ""
    # Each member's `swapping.state_of` when the team's work was last shared, to tell whose has changed since.
    shared: dict[str, str] = field(default_factory=dict)


@dataclass
class Enrollment:
    dropped: list[str] = field(default_factory=list)
    roster_teams: dict[str, str] = field(default_factory=dict)  # each student's team name on the latest roster
    recorded: dict[str, list[Team]] = field(default_factory=dict)  # by assignment
    dropped_at: dict[str, str] = field(default_factory=dict)  # in UTC. Earlier releases didn't record it.

    @classmethod
    def read(cls, grading: Path) -> "Enrollment":
        path = grading / FILE
        try:
            data = json.loads(path.read_bytes())
            recorded = {name: [Team(**team) for team in entries] for name, entries in data["recorded"].items()}
            dropped = [str(student) for student in data["dropped"]]
            return cls(dropped, dict(data["roster_teams"]), recorded, dict(data.get("dropped_at", {})))
        except FileNotFoundError:
            return cls()
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            raise EnrollmentError(_("{path} is corrupted. Restore it from your latest backup.", path=path)) from error

    def write(self, grading: Path) -> None:
        atomic_write(grading / FILE, json.dumps(asdict(self), ensure_ascii=False, indent=1))

    def teams_for(self, assignment: str, is_team_work: bool) -> list[Team]:
        """Return the recorded teams, then the roster's teams for everyone else. Includes dropped students."""
        recorded = self.recorded.get(assignment, [])
        if not is_team_work:
            return [team for team in recorded if team.from_lms]
        in_recorded_team = {key(member) for team in recorded for member in team.members}
        return [*recorded, *self.roster(without=in_recorded_team)]

    def contributors(self, team: Team) -> list[str]:
        """Return the members whose work counts for a team. A dropped one's does, unless all have dropped."""
        dropped, dated = set(map(key, self.dropped)), set(map(key, self.dropped_at))
        if dropped.issuperset(map(key, team.members)):
            return []
        return [member for member in team.members if key(member) not in dropped - dated]

    def was_enrolled(self, student: str, time: datetime.datetime) -> bool:
        return all(str(time) < until for name, until in self.dropped_at.items() if key(name) == key(student))

    def roster(self, without: Container[str] = ()) -> list[Team]:
        members = defaultdict(list)
        for student, name in sorted(self.roster_teams.items()):
            if key(student) not in without:
                members[name].append(student)
        return [Team(name, students) for name, students in members.items()]


def dropped(grading: Path) -> set[str]:
    """Return the IDs of the dropped students, normalized with `student_ids.key`."""
    return set(map(key, Enrollment.read(grading).dropped))


def is_team_work(grading: Path, assignment: str) -> bool:
    # `syllabus` validates the file, but it depends on this module, so this reads the one key directly.
    settings = syllabus_file.read(grading.parent / "course.toml")
    return settings is not None and settings.table("assignments").table(assignment).flag("teams", default=False)


def teams(grading: Path, assignment: str) -> list[list[str]]:
    """Return the members of each team that shares a submission for this assignment, without dropped students."""
    enrollment = Enrollment.read(grading)
    if not (enrollment.roster_teams or enrollment.recorded):
        return []
    dropped_keys = set(map(key, enrollment.dropped))
    all_teams = enrollment.teams_for(assignment, is_team_work(grading, assignment))
    active = ([member for member in team.members if key(member) not in dropped_keys] for team in all_teams)
    return [members for members in active if len(members) > 1]


def left_out(grading: Path, assignment: str) -> set[str]:
    """Like `dropped`, but without the students whose work on this assignment still counts for their team."""
    enrollment = Enrollment.read(grading)
    all_teams = enrollment.teams_for(assignment, is_team_work(grading, assignment)) if enrollment.dropped_at else []
    contributors = {key(member) for team in all_teams for member in enrollment.contributors(team)}
    return set(map(key, enrollment.dropped)) - contributors


def teammates(grading: Path, assignment: str, student: str) -> list[str]:
    """Return everyone who shares this student's submission, including the student."""
    return next((team for team in teams(grading, assignment) if key(student) in map(key, team)), [student])
