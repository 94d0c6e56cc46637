"""Decides what an import does with each submission to one assignment, before anything is written.

If the files don't settle when work was submitted, or which teammate's work counts, it's held: nothing changes for that
student, and the instructor is told what to supply.
"""

import datetime
import errno
import math
from collections.abc import Container
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple

from autograder.grades import calendar
from autograder.grades.enrollment import Team
from autograder.lms.imports import holds
from autograder.lms.imports import timing as imports_timing
from autograder.lms.imports.layouts import Parcel
from autograder.lms.imports.notebooks import Work
from autograder.lms.imports.outcomes import CHANGES_WORK, Outcome, digest_of, is_same_work, outcome_of
from autograder.lms.imports.upload_dates import CLEARLY_LATER_S, UPLOAD_S, ZONES_APART_MAX_S
from autograder.lms.imports.uploads import upload_of
from autograder.lms.records import Records
from autograder.submissions import files, provenance, receipts, timestamps
from autograder.submissions.receipts import Receipt
from autograder.workflow import regrouping
from autograder.workflow.course import CourseError
from autograder.workflow.schedule import Schedule
from faultlab.i18n import N_, _

NO_TIME = N_(
    "It has no submission time, so it may be late, and it would replace earlier work from {student}. Import it with "
    "Moodle's current grading worksheet as --roster, with --times FILE, or with --student {student} --on-time."
)
STALE_TIME = N_(
    "The time listed for {student} belongs to another version of their work. Get the submissions and their times "
    "again, and import them together. If the time is right, add --student {student}."
)
GROUP_TIMES = N_(
    "The members of this group are listed with different submission times. Give them the same one or, if the groups "
    "have changed, import the worksheet with --assignment."
)
LATE_BUT_ON_TIME = N_(
    "Canvas marked it late, but the time listed for {student} is before the due date. Correct that time or, if it's "
    "right, add --student {student}."
)
MAY_BE_OLDER = N_(
    "The files don't show whether it's newer than the current submission. Import the version that should count with "
    "--student {student}."
)


class Current(NamedTuple):
    """A student's own submission, or their LMS group's. The folder may not exist."""

    folder: Path
    time: str = ""
    is_displaced: bool = False  # a copy of a teammate's work has its place
    is_from_group: bool = False


@dataclass
class Arrival:
    student: str
    parcel: Parcel
    work: Work
    current: Current
    group: str  # the LMS group that submitted it, if any
    outcome: Outcome = Outcome.SAME
    held: str = ""  # why it isn't imported
    has_own_time: bool = False  # rather than an inherited one
    is_passed_over: bool = False  # the instructor has chosen a teammate's

    @property
    def key(self) -> str:
        return f"{self.student}/{self.work.assignment}"

    @property
    def digest(self) -> str:
        return provenance.import_digest(self.work.files)

    @property
    def upload_id(self) -> int:
        upload = upload_of(self.parcel._uploads, self.work.files)
        return upload.id if upload else 0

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
    timing: imports_timing.Timing
    teams: list[Team]
    former_ids: dict[str, str]  # the anonymous ID of each student whom this import reveals
    force: bool
    dropped: Container[str]
    arrivals: dict[str, Arrival] = field(default_factory=dict)
    # For work that stays in place: its new times, and the listed times that weren't applied.
    new_times: dict[str, str] = field(default_factory=dict)
    ignored_times: dict[str, str] = field(default_factory=dict)
    receipts: dict[str, Receipt] = field(default_factory=dict)  # for work without a time
    # For the teams that this import affects: whose work counts for each member, and those authors if it decided that.
    counted: dict[str, str] = field(default_factory=dict)
    chosen: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.team_of = {member: team for team in self.teams for member in team.members}
        self._now = calendar.as_utc(datetime.datetime.now(datetime.UTC))

    def folder(self, student: str) -> Path:
        return self.submitted / self.former_ids.get(student, student) / self.assignment

    def members(self, student: str) -> list[str]:
        return self.team_of[student].members if student in self.team_of else [student]

    def current(self, student: str) -> Current:
        is_displaced = False
        for folder, origin in provenance.displaced(self.folder(student)):
            if student not in self.former_ids and not regrouping.belongs(origin, self.team_of.get(student)):
                continue
            if origin and origin.author:
                is_displaced = True
            else:
                return Current(folder, time_in_folder(folder), is_displaced, is_from_group=origin is not None)
        return Current(self.scratch / "none" / student / self.assignment, is_displaced=is_displaced)

    def own_time(self, student: str) -> str:
        """Return the time that the student's own submission has after this import."""
        arrival = self.arrivals.get(student)
        if arrival and arrival.is_placed:
            return arrival.work.time
        return self.new_times.get(student) or (arrival.current if arrival else self.current(student)).time

    def time_after(self, student: str) -> str | None:
        """Return the time of the work that counts for the student after this import, or None if there's no work."""
        arrival = self.arrivals.get(student)
        if student in self.counted or (arrival and arrival.is_placed):
            return self.own_time(self.counted.get(student, student))
        current = self.current(student)
        if current.is_displaced:
            return time_in_folder(self.folder(student))
        return self.own_time(student) if current.folder.is_dir() else None

    def contested(self, student: str) -> dict[str, bool]:
        return self.saved._contested.setdefault(f"{student}/{self.assignment}", {})

    def contest_key(self, arrival: Arrival) -> str:
        """A choice between teammates holds only for that team."""
        return " ".join([arrival.digest, *self.members(arrival.student)])

    def add(self, student: str, parcel: Parcel, work: Work, group: str) -> None:
        self.arrivals[student] = Arrival(student, parcel, work, self.current(student), group)

    def decide(self) -> None:
        if self.timing.is_complete:
            self.saved._zones[self.assignment] = sorted({self.timing.zone, *self.saved._zones.get(self.assignment, [])})
        for arrival in self.arrivals.values():
            try:
                self._decide(arrival)
            except OSError as error:
                arrival.held = file_problem(error)
        if self.force and not self.timing.confirmed:
            return
        listed = {member for student in self.timing.dates for member in self.members(student)}
        for student in listed - self.arrivals.keys():
            self._retime_absent(student)
        if self.timing.rest_on_time:
            self._vouch_for_the_rest()

    def _vouch_for_the_rest(self) -> None:
        confirmed = self.timing.confirmed
        for student in self.members(confirmed) if confirmed else files.students(self.submitted, self.assignment):
            folder, arrival = self.current(student).folder, self.arrivals.get(student)
            if self.own_time(student) or not folder.is_dir() or (arrival and arrival.is_placed):
                continue
            receipt = self.receipts.get(student) or receipts.read(folder) or Receipt(self._now)
            has_invalid_time = (folder / files.TIMESTAMP).exists() or timestamps.unreadable(folder).exists()
            if confirmed or not (receipt.is_marked_late or has_invalid_time):
                self.receipts[student] = receipt._replace(is_on_time=True)

    def remember_ungranted(self) -> None:
        for student, dates in self.timing.dates.items():
            if dates.due and not self.schedule.due:
                self.saved._ungranted.add(f"{student}/{self.assignment}")
            elif dates.due or self.timing.is_complete:
                self.saved._ungranted.discard(f"{student}/{self.assignment}")

    def missing_work(self) -> dict[str, str]:
        """Return the time of each submission that's in the worksheet, but that no import is known to have had."""
        missing = {}
        for student, time in self.ignored_times.items():
            is_in_download = abs(self.timing.newer_by_s.get(student, math.inf)) <= UPLOAD_S
            is_imported = any(version.endswith(f" {time}") for version in self.versions(student))
            if self.timing.is_complete and time > self.current(student).time and not (is_in_download or is_imported):
                missing[student] = time
        return missing

    def _listed_times(self, students: list[str]) -> set[str]:
        times = (self.timing.of(student, self.assignment).submitted for student in students)
        return {f"{time} UTC" for time in times if time}

    def versions(self, student: str) -> list[str]:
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
        arrival.has_own_time = bool(arrival.work.time)
        if self.force and not arrival.has_own_time:
            self._restore_time(arrival)

        work = arrival.work
        if listed and arrival.parcel.late and self._contradicts_late_mark(student, work.time, arrival.digest):
            arrival.held = _(LATE_BUT_ON_TIME, student=student)
            return
        if listed and not self.force and is_same_work(work, current.folder, self.scratch):
            self._retime(student, current, work.time, arrival.digest)
            arrival.work = replace(work, time=self.new_times.get(student, current.time))
            return
        arrival.outcome = outcome_of(work, current.folder, self.scratch, self.versions(student), self.force)
        if not self.force:
            self._check_order(arrival)
        if listed and arrival.outcome is Outcome.SUPERSEDED and not current.time:
            self.ignored_times[student] = work.time
        if not work.time and (arrival.is_placed or (arrival.outcome is Outcome.SAME and not current.time)):
            self.receipts[student] = self._receipt(arrival)
        if not arrival.is_placed or self.force:
            return
        if not work.time and self.contested(student).get(self.contest_key(arrival)):
            arrival.outcome, arrival.is_passed_over = Outcome.SUPERSEDED, True
            del self.receipts[student]
        elif listed and self.is_stale(student, work.time, arrival.digest):
            arrival.held = _(STALE_TIME, student=student)
        elif not work.time and arrival.outcome is Outcome.REPLACED and self.needs_time(student):
            arrival.held = _(NO_TIME, student=student)
            del self.receipts[student]

    def _receipt(self, arrival: Arrival) -> Receipt:
        """Canvas marks every file that missed the student's due date there (`get_filename` in content_zipper.rb)."""
        parcel, current = arrival.parcel, arrival.current
        earlier = receipts.read(current.folder) or Receipt(self._now)
        is_same = not arrival.is_placed or is_same_work(arrival.work, current.folder, self.scratch)
        receipt = earlier if is_same else Receipt(self._now)
        # A resubmission can't be on time if the earlier work wasn't.
        earlier_time = timestamps.time_in(current.time) if current.time else None
        is_late = parcel.late or earlier.is_marked_late or self.schedule.lateness(arrival.student, earlier_time)
        is_vouched_for = (parcel.from_canvas or self.timing.rest_on_time) and not is_late
        if is_vouched_for or (self.force and self.timing.rest_on_time):
            return receipt._replace(is_on_time=True)
        return receipt._replace(is_marked_late=bool(is_late))

    def needs_time(self, student: str) -> bool:
        """Whether the student's work in this import has no time and may be late."""
        receipt = self.receipts.get(student)
        return self.schedule.has_penalty and receipt is not None and not receipt.meets(self.schedule.deadline(student))

    def _contradicts_late_mark(self, student: str, time: str, digest: str) -> bool:
        """Whether a time for work that Canvas marked late isn't late, as it would be in last week's list of times."""
        due = self.schedule.due
        is_confirmed = self.force or f"{digest} {time}" in self.versions(student)
        return bool(self.schedule.has_policy and due and timestamps.time_in(time) <= due and not is_confirmed)

    def _check_order(self, arrival: Arrival) -> None:
        """Question an outcome that rests on the order of imports, or on times that may be from different zones."""
        time, current_time = arrival.work.time, arrival.current.time
        if time and current_time:
            earlier_by_s = (timestamps.time_in(current_time) - timestamps.time_in(time)).total_seconds()
            has_mixed_zones = len(self.saved._zones.get(self.assignment, [])) > 1
            may_be_zone = has_mixed_zones and 0 < earlier_by_s <= ZONES_APART_MAX_S
            if arrival.outcome is Outcome.SUPERSEDED and may_be_zone and not self.has_seen(arrival):
                arrival.held = _(MAY_BE_OLDER, student=arrival.student)
            return
        upload_id, newest_id = arrival.upload_id, self.saved._upload_ids.get(arrival.key)
        if not (upload_id and newest_id):
            return
        if arrival.outcome is Outcome.SUPERSEDED and upload_id > newest_id:
            arrival.outcome = Outcome.REPLACED  # the student went back to an earlier version
        elif arrival.outcome is Outcome.REPLACED and upload_id < newest_id and not self.has_seen(arrival):
            # Not necessarily an old download, because a student can resubmit an earlier upload.
            arrival.held = _(MAY_BE_OLDER, student=arrival.student)

    def has_seen(self, arrival: Arrival) -> bool:
        return any(version.startswith(arrival.digest) for version in self.versions(arrival.student))

    def _restore_time(self, arrival: Arrival) -> None:
        """Give work from --student the time that the same work has, or had before it was replaced."""
        digest, current = arrival.digest, arrival.current
        versions = (version.partition(" ") for version in self.versions(arrival.student))
        times = [time for known, _space, time in versions if known == digest and time]
        if current.time and is_same_work(arrival.work, current.folder, self.scratch):
            times.append(current.time)
        if times:
            arrival.work = replace(arrival.work, time=times[-1])

    def is_stale(self, student: str, time: str, digest: str) -> bool:
        """Whether the list of times and the work were downloaded on different sides of a resubmission."""
        newer_by_s = self.timing.newer_by_s.get(student)
        if newer_by_s is not None and abs(newer_by_s) <= UPLOAD_S:
            return False
        if newer_by_s is not None and newer_by_s > CLEARLY_LATER_S:
            return True
        if newer_by_s is not None and newer_by_s < -CLEARLY_LATER_S and self.schedule.has_penalty:
            # The student may just have clicked Submit later, so ask only if it affects the penalty.
            submitted = timestamps.time_in(time)
            uploaded = submitted + datetime.timedelta(seconds=newer_by_s)
            if self.schedule.days_late(student, uploaded) != self.schedule.days_late(student, submitted):
                return True
        with_that_time = [version for version in self.versions(student) if version.endswith(f" {time}")]
        return bool(with_that_time) and f"{digest} {time}" not in with_that_time

    def _retime(self, student: str, current: Current, time: str, digest: str) -> None:
        if time == current.time:
            return
        is_correction = current.time or (self.is_vouched_for(student) and self._is_late(student, time))
        may_change = not is_correction or self._may_correct(student, current.time or time, time)
        is_accepted = self.timing.confirmed or (may_change and not self.is_stale(student, time, digest))
        if is_accepted and not self.has_other_work_held(student, time):
            self.new_times[student] = time
        else:
            self.ignored_times[student] = time

    def is_vouched_for(self, student: str) -> bool:
        """Whether the student's current work has no time, but is known to be on time."""
        current = self.current(student)
        return not current.time and receipts.is_on_time(current.folder, self.schedule.deadline(student))

    def _is_late(self, student: str, text: str) -> bool:
        time, extended = timestamps.time_in(text), self.timing.of(student, self.assignment).due
        is_excused = not self.schedule.has_penalty or (extended and time <= extended)
        return not is_excused and self.schedule.days_late(student, time) > 0

    def has_other_work_held(self, student: str, time: str) -> bool:
        """If so, a listed time is that work's. A hold on the current work or on this very time doesn't count."""
        held, arrival = self.saved._held.get(f"{student}/{self.assignment}"), self.arrivals.get(student)
        if not held or held == holds.digest_of_time(time):
            return False
        return held != (arrival.digest if arrival else digest_of(self.current(student).folder))

    def _may_correct(self, student: str, old: str, new: str) -> bool:
        if self.timing.by_hand:
            return student in self.timing.by_hand or not self.timing.is_complete
        # A worksheet can correct the time zone. If its time is earlier than that explains, it's an old worksheet.
        earlier_by = timestamps.time_in(old) - timestamps.time_in(new)
        return self.timing.is_correction and earlier_by.total_seconds() <= ZONES_APART_MAX_S

    def _retime_absent(self, student: str) -> None:
        """Date the work of a student who's on the list of times, but whose files aren't in this import."""
        current = self.current(student)
        listed = self._listed_times(self.members(student) if current.is_from_group else [student])
        if len(listed) > 1:
            raise CourseError(f"{self.team_of[student].name}: {_(GROUP_TIMES)}")
        for time in listed:
            if current.folder.is_dir():
                digest, receipt = digest_of(current.folder), receipts.read(current.folder)
                if receipt and receipt.is_marked_late and self._contradicts_late_mark(student, time, digest):
                    raise CourseError(f"{student}: {_(LATE_BUT_ON_TIME, student=student)}")
                self._retime(student, current, time, digest)
            elif time != time_in_folder(self.folder(student)) and not self._is_groups_time(student, time):
                self.ignored_times[student] = time

    def _is_groups_time(self, student: str, time: str) -> bool:
        """Whether the time is for the work of an LMS group that the student has just joined."""
        submissions = map(self.current, self.members(student))
        return any(current.is_from_group and current.time == time for current in submissions)


def time_in_folder(folder: Path) -> str:
    return timestamps.written_in(folder / files.TIMESTAMP)


def file_problem(error: OSError) -> str:
    if error.errno == errno.ENOSPC:  # a full disk would fail every remaining submission too
        raise error
    return f"{Path(error.filename or '').name[:100]}: {error.strerror}"
