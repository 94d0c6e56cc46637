"""Plans an import in memory: who's in the class, whose work each file is, and what happens to it."""

import copy
from collections import Counter, defaultdict
from collections.abc import Collection
from dataclasses import replace
from functools import cache, partial
from itertools import product
from pathlib import Path

from autograder.grades.enrollment import Enrollment, left_out
from autograder.lms import records, tables
from autograder.lms.imports import holds, strays
from autograder.lms.imports import timing as imports_timing
from autograder.lms.imports.archives import File
from autograder.lms.imports.import_times import ImportTimes, Plan
from autograder.lms.imports.layouts import Parcel, Sorter
from autograder.lms.imports.notebooks import Reader, Work
from autograder.lms.imports.report import DROPPED, NAMES_MAX, NOT_LISTED, Report
from autograder.lms.imports.review import Review
from autograder.lms.imports.senders import group_members, parcel_of, require_known
from autograder.lms.imports.time_changes import TimeChanges
from autograder.lms.imports.uploads import upload_of
from autograder.lms.records import Records
from autograder.lms.students import admission, anonymous
from autograder.lms.students.people import Person, Unclear
from autograder.lms.students.roster import read_roster
from autograder.lms.teams import team_report, team_review
from autograder.lms.teams.membership import Membership
from autograder.submissions.student_ids import key
from autograder.submissions.swapping import state_of
from autograder.workflow.course import Course, CourseError
from autograder.workflow.schedule import Schedule
from faultlab.i18n import N_, _, ngettext

NO_SENDER = N_("Can't identify the student from the file name. Import this submission separately with --student.")
CANVAS_ANONYMOUS = N_(
    "Canvas's anonymous download doesn't identify the student. Turn off anonymous grading and download it again, or "
    "import this submission separately with --student."
)


class Planner:
    def __init__(
        self, course: Course, request: imports_timing.Request, roster: Path | None, scratch: Path, report: Report
    ) -> None:
        self.course, self.scratch, self.report, self._request = course, scratch, report, request
        self.submitted = course.grading / "submitted"
        self.saved = Records.read(course)
        for folder in self.saved.pending:
            self.saved.resolve_pending(folder, state_of(self.submitted / folder))
        self.in_gradebook = records.students(course)
        self.people = self.saved.people = records.everybody(self.saved.people, self.in_gradebook, self.submitted)
        self.written_times = ImportTimes(course, scratch)
        self.timing = imports_timing.Timing()
        self.revealed: list[anonymous.Reveal] = []
        self.reviews: list[Review] = []
        self.rejected: dict[str, str] = {}  # by "<student>/<assignment>": the digest of work that can't be imported
        self.time_changes: list[TimeChanges] = []
        self._enrolled = copy.deepcopy(self.people.known)
        self._teams_before = Enrollment.read(course.grading)
        self._has_unconfirmed = False
        self._left_out = cache(partial(left_out, course.grading))  # by assignment
        # What can't be imported, with its assignment if that's known.
        self._refused: list[tuple[Parcel, str]] = []

        sheet = request.worksheet
        if sheet and sheet.is_anonymous:
            anonymous.enroll(self.people, (row.number for row in sheet.participants if row.has_work))
            roster = None if roster == sheet.path else roster
        if roster:
            self._enroll(roster)
        self.membership = Membership(course, self.people, report.told, sheet)
        self._reveal()
        if roster:
            self.membership.apply_roster(request.assignment, numbers=not (request.source or sheet))
            if not request.assignment:  # a list for one assignment doesn't have to cover the whole class
                report.name(NOT_LISTED, self.membership.missing(), NAMES_MAX)

    def _enroll(self, path: Path) -> None:
        roster = read_roster(path)
        unconfirmed = admission.take_unconfirmed(roster, self.people)
        others = [person for person in self.saved._unconfirmed if person not in unconfirmed]
        self.saved._unconfirmed, self._has_unconfirmed = others + unconfirmed, bool(unconfirmed)
        self.report.left += [f"{path}: {line}" for line in self.people.enrol(roster.people)]
        with tables.errors_in(path):
            admission.reject_unknown_members(roster, self.people, self._enrolled)
        admission.protect_teams(roster, self._teams_before.roster_teams.values())
        if count := len(roster.people):
            summary = ngettext("Found {n} student on the roster.", "Found {n} students on the roster.", count)
            self.report.told += [summary, *roster.notes]

    def _reveal(self) -> None:
        revealed = anonymous.reveals(self.course, self.people, self.revealed)
        for teams in (self._teams_before, self.membership.enrollment):
            anonymous.rename(revealed, teams, self.saved)
        self.revealed += revealed

    def add_work(self, files: list[File], student: str | None) -> None:
        """Finish the plan. With `student`, the files replace whatever that student has."""
        people, force = self.people, student is not None
        reader = Reader(self.course)
        canvas_ids = {person.canvas for person in people.known.values()}
        sorter = Sorter(self.course.assignments(), people.knows, reader.answers, canvas_ids)
        parcels = sorter.parcels(files)
        senders = [Person(last_name=student)] if student else [parcel.sender for parcel in parcels if parcel.sender]
        self._meet(parcels)
        self.saved._unconfirmed = admission.confirm(self.saved._unconfirmed, senders, people)
        if student is not None and files:
            student = people.spelling(student)
            require_known(people, student, self._has_roster)
            parcels = [parcel_of(self.membership, student, parcels, files)]
            if parcels[0].sender and student in group_members(self.membership, parcels[0].sender):
                student = None  # it's still the whole group's work
        contents = holds.Parcels(self.membership, sorter, reader, list(map(self.written_times.in_utc, parcels)))
        plan = self._claims(contents, student)
        self._reveal()
        self.report.told += self.written_times.keep_recorded(plan, self.saved.imported, force)
        self.timing = imports_timing.read(self.course, self._request, self.membership, plan)
        self._reject_foreign_groups()
        if self.timing.worksheet:
            owners = anonymous.owners(people)
            for number in owners.keys() & {row.number for row in self.timing.worksheet.participants}:
                people.assign(owners[number], Person(participants={number: []}), [self.timing.assignment])
        if student and not files:
            self._limit_times_to(student)
        self._hold_refused(contents, plan, student)
        self._report_people()
        self.report.told += self.timing.notes
        affected = {self.timing.assignment, *(name for _student, name in plan)} - {""}
        recorded = self.membership.enrollment.recorded
        affected.update(name for name, teams in self._teams_before.recorded.items() if teams != recorded[name])
        for assignment in sorted(affected):
            self._review(assignment, plan, force)

    def _reject_foreign_groups(self) -> None:
        """Another assignment's worksheet can identify students, but it mustn't say who wrote a group's work."""
        sheet = self._request.worksheet
        if not sheet or self.timing.worksheet or not self.timing.assignment:
            return
        if self.membership._groups and "group" in sheet.titles:
            text = N_(
                "{path} doesn't match the submissions for {name}, so its groups may be wrong. Download this "
                "assignment's worksheet or, if this is it, add --assignment."
            )
            raise CourseError(_(text, path=sheet.path, name=self.timing.assignment))

    def _limit_times_to(self, label: str) -> None:
        student = self.people.spelling(label)
        if student not in self.people.known:
            raise CourseError(_("Unknown student {student}. Run `faultlab progress` to see the IDs.", student=label))
        self.timing.confirmed = student
        self.timing.dates = {listed: dates for listed, dates in self.timing.dates.items() if listed == student}

    def _hold_refused(self, contents: holds.Parcels, plan: Plan, student: str | None) -> None:
        default = self.timing.assignment or strays.most_common(Counter(name for _student, name in plan))
        for parcel, known in self._refused:
            name = known or self._request.assignment or contents.assignment_of(parcel, default)
            if not name:
                if student or parcel.sender:
                    self.report.left.append(_(holds.WHICH_ASSIGNMENT, name=parcel.where))
                continue
            senders = [student] if student else contents.senders(parcel, name, only_known=self._has_roster)
            for sender in senders:
                is_attachment = parcel.sender is None and (sender, name) in plan  # ann.pdf beside ann.ipynb
                if sender in self.people.known and not (is_attachment or key(sender) in self._left_out(name)):
                    self.rejected[f"{sender}/{name}"] = holds.digest_of(parcel)
                    if name == self.timing.assignment:
                        self.timing.dates.pop(sender, None)  # they describe this work, not the earlier version

    @property
    def _has_roster(self) -> bool:
        return bool(self.saved._unconfirmed) or any(person.listed for person in self.people.known.values())

    def _meet(self, parcels: list[Parcel]) -> None:
        downloads = defaultdict(list)  # senders by folder; within one download, equal names are different people
        for parcel in parcels:
            if parcel.from_lms and parcel.sender:
                downloads[parcel.where.rpartition("/")[0]].append(parcel.sender)
        for senders in downloads.values():
            self.people.meet(senders)

    def _claims(self, contents: holds.Parcels, student: str | None) -> Plan:
        """Return the parcels that claim each (student, assignment). Those that can't be imported are reported."""
        has_roster, downloads = self._has_roster, contents.downloads
        owners = anonymous.owners(self.people)
        plan: Plan = defaultdict(list)
        for parcel, error in contents.unreadable:
            self.report.leave(parcel, error)
            self._refused.append((parcel, ""))
        for parcel, all_works in contents.readable:
            works = self._wanted(parcel, all_works, downloads)
            if not works:
                continue
            # Participant numbers and groups belong to the LMS assignment, whichever notebook was uploaded to it.
            assignments = sorted({downloads.assignment_of(parcel, work) for work in works})
            try:
                if student:
                    authors = [self.people.assign(student, parcel.sender or Person(), assignments).id]
                else:
                    authors = self._authors(parcel, assignments, has_roster, owners)
            except CourseError as error:
                self.report.leave(parcel, error)
                continue
            for author, work in product(authors, works):
                if key(author) in self._left_out(work.assignment):
                    self.membership.skipped.add(author)
                    continue
                upload = upload_of(parcel._uploads, work.files)
                own_parcel = replace(parcel, late=upload.is_late) if upload else parcel
                plan[author, work.assignment].append((own_parcel, work))
        return plan

    def _wanted(self, parcel: Parcel, works: list[Work], downloads: strays.Downloads) -> list[Work]:
        """Return the work to import from a parcel, and report the rest."""
        wanted, kept = self._request.assignment, []
        for work in sorted(works, key=lambda work: work.assignment):
            expected = wanted or downloads.assignment_of(parcel, work)
            if work.assignment == expected:
                kept.append(work)
                continue
            text = N_("This submission is for {other}, not {name}. To import it, omit --assignment.")
            self.report.leave(parcel, _(text if wanted else strays.SKIPPED, other=work.assignment, name=expected))
        uploaded_to = downloads.assignment_of(parcel, works[0])
        if not kept and wanted in (None, uploaded_to):
            self._refused.append((parcel, uploaded_to))
        return kept

    def _authors(
        self, parcel: Parcel, assignments: Collection[str], has_roster: bool, owners: dict[str, str]
    ) -> list[str]:
        if parcel.sender is None:
            raise Unclear(_(CANVAS_ANONYMOUS if parcel.anonymous_id else NO_SENDER))
        if not anonymous.is_anonymous(parcel.sender):
            return self.membership.authors(parcel.sender, assignments, only_known=has_roster)
        (number,) = parcel.sender.participants
        stand_in = anonymous.new_stand_in(number)
        return [self.people.assign(owners.get(number, stand_in.id), stand_in, assignments).id]

    def _report_people(self) -> None:
        report, people = self.report, self.people
        report.told += team_report.changes(self.course, self._teams_before, self.membership.enrollment)
        report.name(DROPPED, self.membership.skipped, NAMES_MAX)
        added = people.known.keys() - self._enrolled.keys()
        report.name(N_("Added students: {names}."), added, NAMES_MAX)
        old_names = {person.name for person in self._enrolled.values()}
        new_names = {person.name for person in people.known.values()} - old_names
        text = N_("Check the spelling of these names: {names}. If one is garbled, import a roster saved as CSV UTF-8.")
        report.name(text, (name for name in new_names if not name.isascii()), NAMES_MAX)
        if any(anonymous.is_stand_in(people.known[student]) for student in added):
            report.told.append(_(anonymous.HOW_TO_REVEAL))
        if self._has_unconfirmed and self.saved._unconfirmed:
            report.told.append(admission.unconfirmed_note(self.saved._unconfirmed))
        moves = (f"{reveal.stand_in} → {reveal.student}" for reveal in self.revealed)
        report.name(N_("Moved the anonymous work and its grades: {names}."), moves)
        report.name(
            N_("Matched by name only: {names}. Check that these are the right students."), people.by_name, NAMES_MAX
        )
        report.told += people.told

    def _review(self, assignment: str, plan: Plan, force: bool) -> None:
        schedule = Schedule(self.course, assignment)
        former_ids = {reveal.student: reveal.stand_in for reveal in self.revealed}
        former_ids = {new: old for new, old in former_ids.items() if (self.submitted / old / assignment).is_dir()}
        earlier_schedule = copy.deepcopy(schedule)
        for student, stand_in in former_ids.items():
            earlier_schedule.extended.pop(student, None)
            if deadline := schedule.extended.pop(stand_in, None):
                earlier_schedule.extended[student] = deadline
                schedule.extended[student] = max(deadline, schedule.extended.get(student, deadline))
        teams = self.membership.enrollment.teams_for(assignment, self.course.syllabus.has_teams(assignment))
        timing = self.timing if self.timing.assignment == assignment else imports_timing.Timing()
        dropped = {
            student for student in self.membership.enrollment.dropped if key(student) in self._left_out(assignment)
        }
        review = Review(
            assignment, self.submitted, self.scratch, self.saved, schedule, timing, teams, former_ids, force, dropped
        )
        for (student, name), claims in plan.items():
            if name != assignment:
                continue
            if len(claims) == 1:
                review.add(student, *claims[0], group=self.membership._groups.get((student, name), ""))
                continue
            timing.dates.pop(student, None)
            text = N_("More than one submission matches {student}. Import each one separately with --student.")
            for parcel, _work in claims:
                self.report.leave(parcel, _(text, student=student))
            rivals = [file for parcel, _work in claims for file in parcel.files]
            self.rejected[f"{student}/{name}"] = holds.digest_of(Parcel("", None, rivals))
        review.decide()
        regrouped: set[str] = set()
        for team in self._teams_before.recorded.get(assignment, []):
            for member in team.members:
                if review.members(member) != team.members:
                    regrouped.update(review.members(member))
        for team in teams:
            if len(team.members) > 1:
                if not team.from_lms and not former_ids.keys().isdisjoint(team.members):
                    regrouped.update(team.members)  # their anonymous work was graded individually
                team_review.settle(review, team, is_regrouped=team.members[0] in regrouped)
        review.remember_ungranted()
        changes = TimeChanges(self.course, review, regrouped, earlier_schedule)
        changes.check_corrections()
        self.report.told += changes.lines()
        self.reviews.append(review)
        self.time_changes.append(changes)
