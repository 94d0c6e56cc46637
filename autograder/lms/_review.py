"""Decides what an import does with each submission to one assignment, before anything is written.

If the files don't settle when work was submitted, or which teammate's work counts, it's held: nothing changes for that
student, and the instructor is told what to supply.
"""

import contextlib
import datetime
import errno
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple

from autograder.grades import _calendar
from autograder.grades.enrollment import Team
from autograder.lms import _timing
from autograder.lms._outcomes import CHANGES_WORK, Outcome, digest_of, fingerprint_of, is_same_work, outcome_of
from autograder.lms.layouts import Parcel
from autograder.lms.notebooks import Work
from autograder.lms.records import Records
from autograder.submissions import _provenance, files, timestamps
from autograder.workflow import _regrouping, _team_choice
from autograder.workflow._schedule import Schedule
from faultlab.i18n import N_, _

NO_TIME = N_(
    "It has no submission time, and the late penalty for {student} depends on that. Import it with --times FILE, or "
    "with Moodle's current grading worksheet as --roster."
)
STALE_TIME = N_(
    "The time listed for {student} belongs to another version of their work. Get the submissions and their times "
    "again, and import them together. If the time is right, add --student {student}."
)
GROUP_TIMES = N_("The members of this group are listed with different submission times. Give them the same one.")
RIVALS = N_(
    "Members of the team {team} submitted different work, and the files don't show which is the latest. Add their "
    "times with --times FILE, or choose whose counts by importing it with --student."
)


class Current(NamedTuple):
    """The submission that counts for a student under this import's teams. The folder may not exist."""

    folder: Path
    time: str = ""
    author: str = ""  # a teammate, if it's a copy of theirs


@dataclass
class Arrival:
    student: str
    parcel: Parcel
    work: Work
    current: Current
    group: str  # the LMS group that submitted it, if any
    outcome: Outcome = Outcome.SAME
    held: str = ""  # why it isn't imported
    is_chosen: bool = False  # the instructor has just picked it for the team
    is_passed_over: bool = False  # they picked a teammate's earlier

    @property
    def key(self) -> str:
        return f"{self.student}/{self.work.assignment}"

    @property
    def digest(self) -> str:
        return _provenance.import_digest(self.work.files)

    @property
    def is_placed(self) -> bool:
        return not self.held and self.outcome in CHANGES_WORK


@dataclass
class Review:
    assignment: str
    submitted: Path
    scratch: Path
    saved: Records
    schedule: Schedule
    timing: _timing.Timing
    teams: list[Team]
    former_ids: dict[str, str]  # the anonymous ID of each student whom this import reveals
    force: bool
    arrivals: dict[str, Arrival] = field(default_factory=dict)
    # For work that stays in place: the times that it gets, and the listed times that weren't applied.
    new_times: dict[str, str] = field(default_factory=dict)
    ignored_times: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.team_of = {member: team for team in self.teams for member in team.members}

    def current(self, student: str) -> Current:
        target = self.submitted / self.former_ids.get(student, student) / self.assignment
        for folder, origin in _provenance.displaced(target):
            if student in self.former_ids or _regrouping.belongs(origin, self.team_of.get(student)):
                return Current(folder, timestamps.written_in(folder / files.TIMESTAMP), origin.author if origin else "")
        return Current(self.scratch / "none" / student / self.assignment)

    def time_after(self, student: str) -> str:
        """Return the time that the student's submission has after this import."""
        arrival = self.arrivals.get(student)
        if arrival and arrival.is_placed:
            return arrival.work.time
        return self.new_times.get(student) or (arrival.current if arrival else self.current(student)).time

    def add(self, student: str, parcel: Parcel, work: Work, group: str) -> None:
        self.arrivals[student] = Arrival(student, parcel, work, self.current(student), group)

    def decide(self) -> None:
        for arrival in self.arrivals.values():
            try:
                self._decide(arrival)
            except OSError as error:
                arrival.held = file_problem(error)
        if not self.force:
            for student in self.timing.dates.keys() - self.arrivals.keys():
                self._retime_absent(student)
        for team in self.teams:
            if len(team.members) > 1:
                self._settle_team(team)
        for arrival in self.arrivals.values():
            with contextlib.suppress(OSError):
                self._remember_hold(arrival)

    def _remember_hold(self, arrival: Arrival) -> None:
        held = self.saved._held
        if arrival.held:
            held[arrival.key] = arrival.digest
        elif self.force:
            team = self.team_of.get(arrival.student)
            for member in team.members if team else [arrival.student]:
                held.pop(f"{member}/{self.assignment}", None)
        elif arrival.key in held and (arrival.is_placed or held[arrival.key] == arrival.digest):
            del held[arrival.key]

    def _listed_times(self, students: list[str]) -> set[str]:
        times = (self.timing.of(student, self.assignment).submitted for student in students)
        return {f"{time} UTC" for time in times if time}

    def _versions(self, student: str) -> list[str]:
        return self.saved.imported.get(f"{student}/{self.assignment}", [])

    def _decide(self, arrival: Arrival) -> None:
        student, current = arrival.student, arrival.current
        listed = self._listed_times(self.team_of[student].members if arrival.group else [student])
        if not arrival.parcel.from_lms and not self.timing.is_correction:
            listed = set()  # Moodle's times don't describe a file that came by email
        if len(listed) > 1:
            arrival.held = _(GROUP_TIMES)
            return
        if listed:
            arrival.work = replace(arrival.work, time=min(listed))
        elif self.force and not arrival.work.time and current.time and self.schedule.has_penalty:
            note = _("Kept the time of the earlier submission. To change it, use --times.")
            arrival.work = replace(arrival.work, time=current.time, remarks=[*arrival.work.remarks, note])

        work = arrival.work
        if listed and not self.force and is_same_work(work, current.folder, self.scratch):
            if (
                not current.author
                or not current.time
                or timestamps.time_in(work.time) < timestamps.time_in(current.time)
            ):
                self._retime(student, current, work.time, arrival.digest)
            arrival.work = replace(work, time=self.new_times.get(student, current.time))
            return
        arrival.outcome = outcome_of(work, current.folder, self.scratch, self._versions(student), self.force)
        if arrival.outcome not in CHANGES_WORK or self.force:
            return
        if not work.time and self.saved._contested.get(arrival.key, {}).get(arrival.digest):
            arrival.outcome, arrival.is_passed_over = Outcome.SUPERSEDED, True
        elif listed and self._is_stale(student, work.time, arrival.digest):
            arrival.held = _(STALE_TIME, student=student)
        elif not work.time and self._needs_time(arrival):
            arrival.held = _(NO_TIME, student=student)

    def _is_stale(self, student: str, time: str, digest: str) -> bool:
        """Whether the list of times and the work were downloaded on different sides of a resubmission."""
        newer_by_s = self.timing.newer_by_s.get(student)
        if newer_by_s is not None and abs(newer_by_s) <= _timing.UPLOAD_S:
            return False
        if newer_by_s is not None and newer_by_s > _timing.CLEARLY_LATER_S:
            return True
        with_that_time = [version for version in self._versions(student) if version.endswith(f" {time}")]
        return bool(with_that_time) and f"{digest} {time}" not in with_that_time

    def _needs_time(self, arrival: Arrival) -> bool:
        """Whether there's a reason to doubt that undated work is on time."""
        if not self.schedule.has_penalty:
            return False
        parcel, earlier = arrival.parcel, arrival.current.time
        is_unlisted = parcel.from_lms and self.timing.is_complete
        if parcel.late or is_unlisted:
            return True
        if not earlier:
            return False
        if self.schedule.lateness(arrival.student, timestamps.time_in(earlier)):
            return True
        now = _calendar.as_utc(datetime.datetime.now(datetime.UTC))
        # Canvas would have marked it LATE.
        return not parcel.from_canvas and self.schedule.lateness(arrival.student, now) is not None

    def _retime(self, student: str, current: Current, time: str, digest: str) -> None:
        if time == current.time:
            return
        may_change = not current.time or self.timing.is_correction
        if may_change and not self._is_stale(student, time, digest):
            self.new_times[student] = time
        else:
            self.ignored_times[student] = time

    def _retime_absent(self, student: str) -> None:
        """Date the work of a student who's on the list of times, but whose files aren't in this import."""
        current = self.current(student)
        for time in self._listed_times([student]):
            if current.author or not current.folder.is_dir():
                if time != current.time:
                    self.ignored_times[student] = time
            else:
                self._retime(student, current, time, digest_of(current.folder))

    def _settle_team(self, team: Team) -> None:
        arrivals = [self.arrivals[member] for member in team.members if member in self.arrivals]
        if reason := next((arrival.held for arrival in arrivals if arrival.held), ""):
            # Otherwise a teammate's draft would count in place of the work that's held.
            self._hold([arrival for arrival in arrivals if arrival.is_placed], reason)
            return
        placed = [arrival for arrival in arrivals if not arrival.group and (arrival.is_placed or self.force)]
        if not placed:
            return
        if self.force:
            placed[0].is_chosen = not placed[0].work.time or not self._has_clear_latest(team, placed)
            for member in team.members:
                contested = self.saved._contested.get(f"{member}/{self.assignment}", {})
                contested.update(dict.fromkeys(contested, True))
        elif not self._has_clear_latest(team, placed):
            self._hold(placed, _(RIVALS, team=team.name))
            for arrival in placed:
                self.saved._contested.setdefault(arrival.key, {})[arrival.digest] = False

    def _hold(self, arrivals: list[Arrival], reason: str) -> None:
        for arrival in arrivals:
            arrival.held = reason

    def _has_clear_latest(self, team: Team, placed: list[Arrival]) -> bool:
        rivals = [(fingerprint_of(arrival.work, self.scratch), arrival.work.time) for arrival in placed]
        senders = {arrival.student for arrival in placed}
        for member in set(team.members) - senders:
            current = self.current(member)
            # A sender's new work replaces the copies of their old work, and any other copy repeats its author's.
            if current.folder.is_dir() and not current.author:
                with contextlib.suppress(OSError):
                    rivals.append((files.fingerprint(current.folder), self.time_after(member)))
        return _team_choice.has_clear_latest(rivals)


def file_problem(error: OSError) -> str:
    if error.errno == errno.ENOSPC:  # a full disk would fail every remaining submission too
        raise error
    return f"{Path(error.filename or '').name[:100]}: {error.strerror}"
