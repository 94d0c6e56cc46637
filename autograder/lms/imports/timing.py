"""Decides which assignment an import's worksheet and times are for, and which student each time belongs to."""

import datetime
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from autograder.grades import enrollment, timezones
from autograder.grades.submission_times import course_zone
from autograder.grades.team_names import team_key
from autograder.lms import worksheet as lms_worksheet
from autograder.lms.imports import strays, time_sheet, upload_dates
from autograder.lms.imports.import_times import Plan
from autograder.lms.imports.score_sheet import ClassList
from autograder.lms.imports.time_sheet import Dates
from autograder.lms.students import anonymous
from autograder.lms.students.people import People
from autograder.lms.teams.membership import Membership
from autograder.lms.teams.team_lists import listed
from autograder.lms.worksheet import Worksheet
from autograder.submissions.student_ids import key
from autograder.workflow.course import Course, CourseError
from autograder.workflow.schedule import Schedule
from faultlab.i18n import N_, _

NEW_NUMBERS = N_(
    "{path} is from a different Moodle assignment than the last worksheet for {name}. Exports now fill in this one."
)
CLASS_DUE_DATE = N_(
    "Ignored Moodle's due date for {names}, because it's the most common one. If it's an override, grant it with the "
    "`due` column of --times."
)


class Request(NamedTuple):
    source: Path | None
    assignment: str | None
    worksheet: Worksheet | None
    times: Path | None
    timezone: str | None
    on_time: bool


@dataclass
class Timing:
    assignment: str = ""
    worksheet: Worksheet | None = None  # only if it's this assignment's
    dates: dict[str, Dates] = field(default_factory=dict)  # by student ID
    is_correction: bool = False  # --times may change the time of work that already has one
    by_hand: set[str] = field(default_factory=set)  # the students in the instructor's own file
    confirmed: str = ""  # the student from --student, if the import has no files
    is_complete: bool = False  # the dates are Moodle's, so all of its submissions should have one
    rest_on_time: bool = False  # the instructor says that the work without a time was on time
    zone: str = ""  # the one that the dates were read in
    # By student: how much newer their files in the download are than the worksheet says, if the download shows that.
    newer_by_s: dict[str, float] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)

    def of(self, student: str, assignment: str) -> Dates:
        return self.dates.get(student, Dates()) if assignment == self.assignment else Dates()


def read(course: Course, request: Request, membership: Membership, plan: Plan) -> Timing:
    """Raises CourseError if the times can't be read with certainty and they could affect a grade."""
    sheet, people = request.worksheet, membership.people
    if not (sheet or request.times or request.on_time):
        return Timing()
    zone = _zone(course, request.timezone)
    assignment = (
        request.assignment
        or strays.most_common(Counter(name for _student, name in plan))
        or strays.most_common(Counter(_assignments_of(sheet, people)))
    )
    if not assignment:
        if request.times or request.on_time:
            raise CourseError(_("Pass --assignment to say which assignment these times are for."))
        return Timing(notes=[_("To use the worksheet's submission times too, import it with --assignment.")])
    timing = Timing(assignment, is_correction=bool(request.times), rest_on_time=request.on_time, zone=str(zone))
    if sheet and _is_for(assignment, sheet, request, membership):
        timing.worksheet = sheet
        if _has_new_numbers(sheet, lms_worksheet.saved_path(course, assignment)):
            timing.notes.append(_(NEW_NUMBERS, path=sheet.path, name=assignment))
        _add_worksheet(timing, sheet, Schedule(course, assignment), request, zone, people)
        if request.source and timing.dates:
            timing.newer_by_s = upload_dates.compare(
                request.source, plan, assignment, timing.dates, zone or datetime.UTC
            )
    elif sheet:
        text = N_("{path} doesn't match the submissions for {name}, so its times don't apply to them.")
        if sheet.path == request.times:
            raise CourseError(_(text, path=sheet.path, name=assignment))
        timing.notes.append(_(text, path=sheet.path, name=assignment))
    if request.times and not (sheet and sheet.path == request.times):
        for student, dates in time_sheet.read_csv(request.times, ClassList(people.known.values()), zone).items():
            timing.by_hand.add(student)
            if dates.submitted:
                timing.newer_by_s.pop(student, None)
            from_moodle = timing.of(student, assignment)
            timing.dates[student] = Dates(dates.submitted or from_moodle.submitted, dates.due or from_moodle.due)
    dropped = enrollment.left_out(course.grading, assignment)
    timing.dates = {student: dates for student, dates in timing.dates.items() if key(student) not in dropped}
    return timing


def _zone(course: Course, name: str | None) -> datetime.tzinfo | None:
    if name is None:
        return course_zone(course.root)
    zone = timezones.find(name)
    if zone is None:
        text = N_("Unknown time zone {name!r}. Use a region, such as {region}.")
        raise CourseError(_(text, name=name[:50], region=timezones.suggestion(name)))
    return zone


def _assignments_of(sheet: Worksheet | None, people: People) -> list[str]:
    numbers = {row.number for row in sheet.participants} if sheet else set()
    assignments = []
    for person in people.known.values():
        for number in numbers.intersection(person.participants):
            assignments += person.participants[number]
    return assignments


def _is_for(assignment: str, sheet: Worksheet, request: Request, membership: Membership) -> bool:
    """Moodle gives a student a new participant number in each assignment."""
    # A group's download has no participant numbers to compare.
    in_sheet = {team_key(row.cells.get("group", "")) for row in sheet.participants}
    in_download = {team_key(group) for (_student, name), group in membership._groups.items() if name == assignment}
    has_groups = not in_sheet.isdisjoint(in_download)
    if has_groups and request.assignment:
        return True
    people = membership.people
    if known := _assignments_of(sheet, people):
        return not strays.is_outnumbered(assignment, Counter(known))
    if request.source and not has_groups and sheet.path != request.times:
        return False
    owners = anonymous.owners(people)
    senders = [people.known[owners[row.number]] for row in sheet.participants if row.has_work and row.number in owners]
    return not any(assignment in names for sender in senders for names in sender.participants.values())


def _has_new_numbers(sheet: Worksheet, saved: Path) -> bool:
    earlier = lms_worksheet.read(saved) if saved.is_file() else None
    numbers = {row.number for row in earlier.participants} if earlier else set()
    return bool(numbers) and numbers.isdisjoint(row.number for row in sheet.participants)


def _add_worksheet(
    timing: Timing, sheet: Worksheet, schedule: Schedule, request: Request, zone: datetime.tzinfo | None, people: People
) -> None:
    owners = anonymous.owners(people)
    try:
        dates = time_sheet.read_worksheet(sheet, zone, schedule.due)
        if zone and schedule.due and (problem := time_sheet.disagreement(sheet, dates, zone, schedule.due)):
            if not request.timezone:
                advice = _("Correct the due date, or pass --timezone with the zone in your Moodle profile.")
                raise CourseError(f"{sheet.path}: {problem} {advice}")
            timing.notes.append(f"{sheet.path}: {problem} {_('Lateness counts from the due date in the course.')}")
            listed_dates, dates = dates, time_sheet.without_class_due_date(sheet, dates)
            if ignored := [owners[number] for number in owners.keys() & dates if dates[number] != listed_dates[number]]:
                timing.notes.append(_(CLASS_DUE_DATE, names=listed(sorted(ignored))))
    except CourseError as error:
        if schedule.has_penalty or request.times:
            raise
        timing.notes.append(_("Ignored the submission times. {why}", why=error))
        return
    timing.dates = {owners[number]: row for number, row in dates.items() if number in owners}
    timing.is_complete = True
    if zone:
        timing.notes.append(_("Read the worksheet's times in the time zone {zone}.", zone=zone))
    if drafts := sorted(owners[row.number] for row in sheet.participants if row.is_draft and row.number in owners):
        timing.notes.append(_("Moodle lists the work of {names} as a draft. It counts anyway.", names=listed(drafts)))
