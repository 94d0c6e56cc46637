"""Teams and dropped students during an import.

Moodle names a group's submission after the group and its ID (mod/assign/classes/downloader.php). Canvas uses the
group's name and one member's user ID (lib/content_zipper.rb). Either way, only a roster says who's on the team.
"""

from collections import defaultdict
from collections.abc import Collection
from dataclasses import replace

from autograder.grades import enrollment
from autograder.grades.enrollment import Enrollment, Team
from autograder.grades.team_names import MOODLE_DEFAULT_GROUPS, team_key
from autograder.lms.students import anonymous, names
from autograder.lms.students.people import People, Person, Unclear
from autograder.lms.teams import team_report
from autograder.lms.worksheet import Worksheet
from autograder.submissions.student_ids import key
from autograder.workflow import regrouping, team_extensions
from autograder.workflow.course import Course
from autograder.workflow.unmarked_copies import Authors
from faultlab.i18n import N_, _


class Membership:
    """Applies teams and drops to one import. It appends to `notes`, and collects dropped students in `skipped`."""

    def __init__(self, course: Course, people: People, notes: list[str], worksheet: Worksheet | None = None) -> None:
        self.course, self.people, self.notes = course, people, notes
        self.enrollment = Enrollment.read(course.grading)
        self.dropped = enrollment.dropped(course.grading)
        self.skipped = {student for student in people.rows if key(student) in self.dropped}
        self._earlier_teams = self.enrollment.roster_teams
        self._new_teams = self._with_known_spellings()  # team names by student; "" means no team
        merged = self._earlier_teams | self._new_teams
        self.enrollment.roster_teams = {student: team for student, team in merged.items() if team}
        # By assignment: the recorded teams that this import changes, as they were before it.
        self._regrouped: dict[str, list[Team]] = {}
        # By student and assignment: the LMS group whose submission they get.
        self._groups: dict[tuple[str, str], str] = {}
        self._teams_by_name: dict[str, list[Team]] = defaultdict(list)  # the roster's, by `_name_key`
        for team in self.enrollment.roster():
            self._teams_by_name[_name_key(team.name)].append(team)
        self._ungrouped: list[str] = []  # the students who share the submission of Moodle's default group
        if worksheet:
            self._add_worksheet_groups(worksheet)

    def _add_worksheet_groups(self, worksheet: Worksheet) -> None:
        owners = anonymous.owners(self.people)
        members = defaultdict(list)
        for row in worksheet.participants:
            if row.number in owners and row.cells.get("group"):
                members[row.cells["group"]].append(owners[row.number])
        for name in MOODLE_DEFAULT_GROUPS:
            self._ungrouped += members.pop(name, [])
        if worksheet.is_anonymous:  # stand-ins belong to one assignment, so they stay out of the roster's teams
            self._teams_by_name.clear()
            for name, students in members.items():
                self._teams_by_name[_name_key(name)].append(Team(name, sorted(students)))

    def _with_known_spellings(self) -> dict[str, str]:
        """Return the roster's team for each student, spelled as the course already spells it."""
        known = set(self._earlier_teams.values())
        spellings = {team_key(name): name for name in sorted(known)}
        teams = {student: row.team for student, row in self.people.rows.items() if row.team is not None}
        for student, name in teams.items():
            if name not in known:
                teams[student] = spellings.get(team_key(name), name)
        return teams

    def apply_roster(self, assignment: str | None, numbers: bool = True) -> None:
        """Report the roster's teams. With `assignment`, they apply to it, and so do the participant `numbers`."""
        recorded = self.enrollment.recorded
        if self._new_teams:
            self.notes += team_report.describe(self.people, self.enrollment, self._earlier_teams)
        if any(self._new_teams.values()):
            self.notes.append(team_report.scope(self.course, self.enrollment, assignment))
        if assignment:
            if numbers:
                for student, row in self.people.rows.items():
                    self.people.assign(student, Person(participants=row.participants), [assignment])
            self._regroup(assignment)
        elif kept := {name for name in recorded for t in recorded[name] if not t.from_lms and self._is_outdated(t)}:
            text = N_(
                "Kept the earlier teams for {names}, where work has already been collected. To regroup an assignment, "
                "import this roster again with --assignment."
            )
            self.notes.append(_(text, names=", ".join(sorted(kept))))

    def _regroup(self, assignment: str) -> None:
        """Drop the recorded teams that the new roster contradicts. An LMS group stays, with updated members."""
        recorded = self.enrollment.recorded.get(assignment, [])
        lms_names = {_name_key(team.name) for team in recorded if team.from_lms}
        name_by_members = {frozenset(team.members): _name_key(team.name) for team in self.enrollment.roster()}
        kept, changed = [], []
        for team in recorded:
            new_name = name_by_members.get(frozenset(team.members))
            # The download has the group's old name, so a group that's only renamed must keep it.
            has_new_name = new_name is not None and new_name not in lms_names
            is_renamed = team.from_lms and has_new_name and _name_key(team.name) not in self._teams_by_name
            if is_renamed or not self._is_outdated(team):
                kept.append(team)
                continue
            changed.append(team)
            if team.from_lms:
                namesakes = self._teams_by_name.get(_name_key(team.name), [])
                namesakes = [match for match in namesakes if match.name == team.name] or namesakes[:1]
                members = [member for member in team.members if member not in self._new_teams]
                members += [member for match in namesakes for member in match.members if member in self._new_teams]
                kept.append(Team(team.name, sorted(members), from_lms=True, moodle_id=team.moodle_id))
        self.enrollment.recorded[assignment] = kept
        if self._new_teams:
            self._regrouped[assignment] = changed

    def _is_outdated(self, team: Team) -> bool:
        loses_member = any(self._new_teams.get(member, team.name) != team.name for member in team.members)
        on_roster = (listed for listed in self._teams_by_name.get(_name_key(team.name), ()) if listed.name == team.name)
        newcomers = {member for listed in on_roster for member in listed.members}.difference(team.members)
        return loses_member or not newcomers.isdisjoint(self._new_teams)

    def missing(self) -> list[str]:
        """Return the enrolled students that the roster doesn't list."""
        accounted_for = self.dropped | set(map(key, self.people.rows))
        students = [person.id for person in self.people.known.values() if not anonymous.is_stand_in(person)]
        return [student for student in students if key(student) not in accounted_for]

    def authors(self, sender: Person, assignments: Collection[str], only_known: bool) -> list[str]:
        """Return the students who get credit for the sender's work. Raises Unclear if that can't be determined."""
        if sender.name in MOODLE_DEFAULT_GROUPS:
            if len(self._ungrouped) == 1:
                return self._ungrouped
            text = N_(
                "In Moodle, all students without a group share this submission. Find out who wrote it, and import it "
                "separately with --student."
            )
            raise Unclear(_(text))
        if (sender.participants or sender.canvas) and (team := self._team_of(sender, assignments)):
            moodle_id = next(iter(sender.participants), "")
            for assignment in assignments:
                self._record(assignment, Team(team.name, team.members, from_lms=True, moodle_id=moodle_id))
                self._groups |= {(member, assignment): team.name for member in team.members}
            self.notes.append(
                _("{team}: the submission is from {names}.", team=team.name, names=", ".join(team.members))
            )
            return team.members
        person = self.people.identify(sender, assignments, only_known)
        if sender.canvas and sender.name and not _is_own_name(sender.name, person):
            text = N_(
                'Credited the submission named "{name}" only to {student}, whose Canvas ID it has. If that\'s a team, '
                "import it again with a roster that has a Team column."
            )
            self.notes.append(_(text, name=sender.name, student=f"{person.id} ({person.name})"))
        return [person.id]

    def _team_of(self, sender: Person, assignments: Collection[str]) -> Team | None:
        name = _name_key(sender.name)
        recorded = [team for assignment in assignments for team in self.enrollment.recorded.get(assignment, [])]
        recorded = [team for team in recorded if team.from_lms and team.members and _name_key(team.name) == name]
        # Without a new roster, an old download still belongs to the teams that it was first imported for.
        teams = recorded[:1] if recorded and not self._new_teams else self._teams_by_name.get(name, [])
        if sender.canvas and teams:
            submitters = {student for student, person in self.people.known.items() if person.canvas == sender.canvas}
            teams = [team for team in teams if submitters.intersection(team.members)]
        if not teams or not name or self.people.is_listed(sender):  # a student's name outranks a team's
            return None
        if len(teams) > 1:
            teams = [team for team in teams if team.name == sender.name]
        if len(teams) != 1:
            raise Unclear(_("More than one team has a name like this. Rename the teams in the LMS and the roster."))
        return teams[0]

    def _record(self, assignment: str, team: Team) -> None:
        """Record an LMS group in place of its earlier entry, and remove its members from the other teams."""
        kept = []
        for earlier in self.enrollment.recorded.get(assignment, []):
            is_same_group = earlier.from_lms and earlier.name == team.name
            staying = [member for member in earlier.members if member not in team.members]
            if earlier.members == team.members and (is_same_group or not earlier.from_lms):
                team.shared = earlier.shared
            elif is_same_group or staying != earlier.members:
                self._regrouped.setdefault(assignment, []).append(earlier)
            if not is_same_group and (staying or earlier.from_lms):
                kept.append(replace(earlier, members=staying))
        self.enrollment.recorded[assignment] = [*kept, team]

    def save(self) -> None:
        """Store the teams, and take back the work that students had only through a team that they've left."""
        earlier = Enrollment.read(self.course.grading)
        for assignment, changed in self._regrouped.items():
            authors = Authors(self.course, assignment)
            for team in earlier.recorded.get(assignment, []):
                authors.mark(team, former_teams=True)
            self.notes += authors.unknown_note(changed)
        if self.enrollment != earlier:
            self.enrollment.write(self.course.grading)
        for assignment, changed in self._regrouped.items():
            self.notes += regrouping.settle(self.course, assignment, {team.name for team in changed})
            self.notes += team_extensions.share(self.course, assignment)


def _name_key(name: str) -> str:
    """Keep only letters and digits, because an LMS strips the rest to make a file name."""
    return "".join(filter(str.isalnum, name.casefold()))


def _is_own_name(file_name: str, person: Person) -> bool:
    """Whether Canvas could have made this part of a file name from the student's own name."""
    joined = "".join(names.words(file_name))
    return names.agree(file_name, person.name) or names.words(person.name)[-1] in joined  # an empty name always agrees
