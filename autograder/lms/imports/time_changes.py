"""Lists and saves what an import changes about one assignment's submission times and extensions."""

import copy
import datetime

from autograder.grades import calendar
from autograder.lms.imports.outcomes import digest_of
from autograder.lms.imports.review import Review, time_in_folder
from autograder.lms.imports.time_sheet import MINUTE_S
from autograder.lms.teams.team_lists import listed
from autograder.submissions import provenance
from autograder.submissions.files import TIMESTAMP
from autograder.submissions.timestamps import time_in
from autograder.workflow import deadlines, grading_state, late_days, sources, team_extensions, teams
from autograder.workflow.course import Course, CourseError
from autograder.workflow.schedule import Schedule
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _, number

UNDATED = N_(
    "The work of {names} has no submission time, so its grade waits. Import Moodle's grading worksheet as --roster, "
    "or list the late work in --times FILE and add --on-time for the rest."
)
CHANGES_PENALTY = N_(
    "Nothing was imported, because these times would change late penalties. Check that it's the right file. To "
    "confirm a time, run `faultlab import --assignment {name} --times FILE --student ID`."
)
HAS_TIME = N_(
    "The work of {student} has a submission time, so --on-time doesn't apply. To correct the time, run `faultlab "
    "import --assignment {name} --times FILE --student {student}`."
)


class TimeChanges:
    def __init__(self, course: Course, review: Review, regrouped: set[str], before: Schedule) -> None:
        self._regrouped = regrouped
        self._course, self._review = course, review
        self._before, self._syllabus = before, course.syllabus
        self._after = copy.deepcopy(review.schedule)
        if regrouped:
            planned = team_extensions.deadlines_with(course, review.assignment, review.teams)
            self._after.extended |= {student: due for student, due in planned.items() if student in regrouped}
        self._listed_deadlines = self._deadlines_in_file()
        self._granted: dict[str, datetime.datetime] = {}
        existing = dict(self._after.extended)
        for student, due in self._listed_deadlines.items():
            # An old worksheet mustn't take back an extension, so an import can only lengthen one.
            if due > (existing.get(student) or self._before.due or due):
                self._granted[student] = due
                for member in review.members(student):
                    self._after.extended[member] = max(due, self._after.extended.get(member, due))

    def _deadlines_in_file(self) -> dict[str, datetime.datetime]:
        review, course_due = self._review, self._before.due
        found: dict[str, datetime.datetime] = {}
        for student in review.arrivals if review.force and review.arrivals else review.timing.dates:
            due = review.timing.of(student, review.assignment).due
            is_held = student in review.arrivals and review.arrivals[student].held
            if not (due and course_due) or is_held:
                continue
            if abs(due - course_due).total_seconds() <= MINUTE_S:
                due = course_due
            elif due.minute == course_due.minute and not due.second:
                # A due date without a time means 23:59:59, and an extension to 23:59 should be whole days.
                due = due.replace(second=course_due.second, microsecond=course_due.microsecond)
            found[student] = due
        return found

    def check_corrections(self) -> None:
        """Reject a list of times that changes a known penalty. If it's the wrong file, its other rows are wrong too."""
        review, schedule = self._review, self._after
        confirmed = review.timing.confirmed
        if review.timing.rest_on_time and confirmed and not review.timing.dates and review.time_after(confirmed):
            raise CourseError(_(HAS_TIME, name=review.assignment, student=confirmed))
        if review.force or not (review.timing.is_correction and schedule.has_penalty):
            return
        changes = []
        for student, new in sorted(review.new_times.items()):
            old = review.current(student).time
            if not (old or review.is_vouched_for(student)):
                continue
            if (self._cost(student, old, schedule) if old else (0, 0)) != self._cost(student, new, schedule):
                old = self._describe(student, old, schedule) if old else _("on time")
                new = self._describe(student, new, schedule)
                changes.append(_("{student}: submission time {old} → {new}.", student=student, old=old, new=new))
        if changes:
            raise CourseError("\n".join([*changes, _(CHANGES_PENALTY, name=review.assignment)]))

    def _cost(self, student: str, text: str, schedule: Schedule) -> tuple[int, float]:
        """Return the late days and the penalty in percent. The days matter even at the cap, as free days cover some."""
        time, policy, deadline = time_in(text), self._syllabus.late, schedule.deadline(student)
        days = schedule.days_late(student, time)
        if not (days and policy and deadline):
            return days, 0
        percent = policy.penalty(100, (time - deadline).total_seconds(), days)
        return (days, percent) if percent else (0, 0)

    def lines(self) -> list[str]:
        review = self._review
        lines, undated = [], []
        affected = {*review.arrivals, *review.new_times, *review.ignored_times, *review.counted, *self._regrouped}
        for student in sorted({*affected, *review.timing.dates, *self._after.extended}):
            time = review.time_after(student)
            lines += self._about_deadline(student) + self._about_time(student, time)
            if student in review.ignored_times:
                lines.append(self._about_ignored_time(student))
            is_held = student in review.arrivals and review.arrivals[student].held
            if time == "" and not is_held and review.needs_time(review.counted.get(student, student)):
                undated.append(student)
        vouched_for = sorted(student for student, receipt in review.receipts.items() if receipt.is_on_time)
        if review.timing.rest_on_time:
            lines.append(_("On time, without a submission time: {names}.", names=listed(vouched_for) or "—"))
        if undated:
            lines.append(_(UNDATED, names=listed(undated)))
        elif review.arrivals and self._before.has_policy and not self._before.due:
            text = N_(
                "{name} has no due date, so the late policy doesn't apply. Set one in course.toml and import again."
            )
            lines.append(_(text, name=review.assignment))
        return lines

    def _about_time(self, student: str, time: str | None) -> list[str]:
        folder = self._review.folder(student)
        if time is None:
            text = N_("{student}: the former team's work no longer counts.")
            return [_(text, student=student)] if folder.is_dir() else []
        old = self._describe(student, time_in_folder(folder), self._before)
        new = self._describe(student, time, self._after)
        if folder.is_dir() and old != new:
            return [_("{student}: submission time {old} → {new}.", student=student, old=old, new=new)]
        if not folder.is_dir() and time and self._after.lateness(student, time_in(time)):
            return [_("{student}: submitted {time}.", student=student, time=new)]
        return []

    def _local(self, time: datetime.datetime) -> str:
        return calendar.format_time(time, self._before.zone)

    def _about_deadline(self, student: str) -> list[str]:
        old, new = self._before.deadline(student), self._after.deadline(student)
        if not (old and new):
            return []
        if new != old:
            text = N_("{student}: due date {old} → {new}.")
            return [_(text, student=student, old=self._local(old), new=self._local(new))]
        in_file = self._listed_deadlines.get(student)
        review = self._review
        is_applied = student in review.arrivals or not review.force
        if is_applied and review.timing.is_complete and review.timing.of(student, review.assignment).submitted:
            in_file = in_file or self._before.due
        if in_file and in_file < old and student not in self._review.team_of:
            text = N_(
                "{student}: kept the due date {old}, although the file has {new}. See `faultlab deadline --help`."
            )
            return [_(text, student=student, old=self._local(old), new=self._local(in_file))]
        return []

    def _about_ignored_time(self, student: str) -> str:
        current = self._review.current(student)
        if not current.folder.is_dir():
            text = N_("{student}: ignored the time {time}. Import it together with their own submission.")
        elif self._review.has_other_work_held(student, self._review.ignored_times[student]):
            text = N_(
                "{student}: ignored the time {time}, because their newer work is held. Import the download again "
                "together with --times. If the time is for the earlier work, use --dismiss first."
            )
        elif self._review.timing.is_correction or not (current.time or self._review.is_vouched_for(student)):
            text = N_(
                "{student}: ignored the time {time}, which belongs to another version of their work. To use it "
                "anyway, import the work with --student and --times."
            )
        else:
            text = N_(
                "{student}: ignored the time {time}, because the imported work hasn't changed. If they've resubmitted, "
                "import a new download. To correct the time, pass the worksheet as --times."
            )
        return _(text, student=student, time=self._local(time_in(self._review.ignored_times[student])))

    def _describe(self, student: str, text: str, schedule: Schedule) -> str:
        if not text:
            return _("unknown")
        time, policy = time_in(text), self._syllabus.late
        late, deadline = schedule.lateness(student, time), schedule.deadline(student)
        if not deadline:
            return self._local(time)
        if not late:
            return _("{time} (on time)", time=self._local(time))
        if not policy:
            return _("{time} ({late} late)", time=self._local(time), late=late)
        _days, percent = self._cost(student, text, schedule)
        message = N_("{time} ({late} late; penalty: {percent}%)")
        if self._syllabus._free_days:  # how many apply depends on work that may not be graded yet
            message = N_("{time} ({late} late; penalty before any free late days: {percent}%)")
        return _(message, time=self._local(time), late=late, percent=number(percent, 2))

    def save_times(self) -> None:
        review = self._review
        for student, time in review.new_times.items():
            folder = review.current(student).folder
            origin = provenance.read(folder)
            atomic_write(folder / TIMESTAMP, time)
            if origin:
                provenance.write(folder, origin)
            versions = review.saved.imported.setdefault(f"{student}/{review.assignment}", [])
            versions.append(f"{digest_of(folder)} {time}")

    def update_gradebook(self) -> list[str]:
        """Grant the extensions, and update the penalties of work that's already graded. Returns notes."""
        course, assignment, due = self._course, self._review.assignment, self._before.due
        if self._granted and due:
            sources.register(course, assignment)
            spans = {student: calendar.between(due, end, self._before.zone) for student, end in self._granted.items()}
            team_extensions.grant_own(course, assignment, spans)
        # Even if no time has changed now, an interrupted import may have changed one.
        may_have_changed = self._review.timing.assignment or self._review.chosen or self._regrouped
        if not may_have_changed or not grading_state.graded_students(course, assignment):
            return []
        notes = teams.share(course, assignment)
        deadlines.bring_up_to_date(course, assignment, grading_state.graded_students(course, assignment))
        # This assignment's own pages wait for `faultlab grade`, as they do without free days.
        return [*notes, *late_days.settle(course, without=assignment)]
