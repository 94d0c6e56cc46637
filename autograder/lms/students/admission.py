"""Decides which of a roster's rows may enroll a student or change a team.

1. A row whose role or status says that it isn't an active student is skipped.
2. Moodle's participant list includes teachers and suspended students, and doesn't mark them. So someone who's only on
   that list is enrolled when their own work arrives. Its groups mix teams with sections, so they're ignored.
3. Once the course has a roster, a team list can't add students, because an unknown name is probably a typo.
4. A column that says only "group" often has class sections, so it doesn't replace the course's teams with new ones.
"""

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import permutations

from autograder.grades.team_names import team_key
from autograder.lms.students import names
from autograder.lms.students.people import People, Person
from autograder.lms.teams import team_columns
from autograder.lms.teams.team_columns import title_of
from autograder.lms.teams.team_lists import Entry, listed
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _

STANDING_TITLE = re.compile(r"(course|enroll?ment|user|student)?(roles?|status|state|type)|рол[ьи]|статус|состояние")
NOT_A_STUDENT = re.compile(
    r"((nonediting|editing)?teacher|instructor|professor|ta|teachingassistant|grader|manager|designer|observer|staff)"
    r"(enrollment)?|suspended|withdrawn|dropped|inactive|deleted|unenroll?ed|notcurrent|waitlist(ed)?"
    r"|(преподаватель|учитель|ассистент)(безправаредактирования)?|управляющий"
    r"|(отчислен|заблокирован|приостановлен|выбыл)[ао]?|неактив(ен|на|но)|академ(ический)?отпуск"
)


@dataclass
class Roster:
    people: list[Person] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)  # on how the file was interpreted
    header: list[str] = field(default_factory=list)
    entries: list[Entry] = field(default_factory=list)

    @property
    def group_column(self) -> str:
        """The title of the team column if it could also mean sections. A worksheet's groups do submit together."""
        titles = [self.header[index] for index in team_columns.team_columns(self.header)]
        is_worksheet = any(person.participants for person in self.people)
        lists_members = len({entry.line for entry in self.entries}) < len(self.entries)
        if not titles or is_worksheet or lists_members:
            return ""
        return titles[0] if team_columns.is_group_column(titles[0]) else ""

    @property
    def is_participant_list(self) -> bool:
        has_groups = title_of(self.group_column) in team_columns.SEVERAL_GROUPS
        has_moodle_names = all(person.first_name and not person.given for person in self.people)
        return has_groups and has_moodle_names and not standing_columns(self.header)


def standing_columns(header: list[str]) -> list[int]:
    return [index for index, cell in enumerate(header) if STANDING_TITLE.fullmatch(title_of(cell))]


def active_students(header: list[str], entries: list[Entry]) -> tuple[list[Entry], list[str]]:
    """Apply rule 1. Returns the remaining entries, and a note on the others."""
    columns = standing_columns(header)
    active, skipped = [], []
    for entry in entries:
        reasons = [entry.cells[index] for index in columns if _rules_out(entry.cells[index])]
        if reasons:
            skipped.append(f"{_label(entry.person)} ({reasons[0]})")
        else:
            active.append(entry)
    return active, [_("Skipped people who aren't active students: {names}.", names=listed(skipped))] if skipped else []


def _rules_out(cell: str) -> bool:
    return all(NOT_A_STUDENT.fullmatch(title_of(role)) for role in cell.split(","))


def _label(person: Person) -> str:
    return person.name or person.keys[0][1]


def take_unconfirmed(roster: Roster, people: People) -> list[Person]:
    """Remove and return the people on a participant list who aren't in the course (rule 2)."""
    if not roster.is_participant_list:
        return []
    people.meet(roster.people)
    known_by_name_only = {form for person in people.known.values() if not person.email for form in person.forms()}
    known, unconfirmed = [], []
    for row in roster.people:
        row.team = None
        if row.forms() & known_by_name_only or any(people.knows(label) for label in _labels(row)):
            known.append(row)
        else:
            unconfirmed.append(row)
    roster.people = known
    text = N_(
        "Ignored the column {column}, which can list class sections. For teams, import a group assignment's grading "
        "worksheet or a list with a Team column."
    )
    roster.notes = [_(text, column=roster.group_column)]
    return unconfirmed


def _labels(person: Person) -> set[str]:
    return {value for _kind, value in person.keys}


def confirm(unconfirmed: list[Person], senders: Iterable[Person], people: People) -> list[Person]:
    """Enroll the unconfirmed people who have sent work. Returns those who still aren't in the course."""
    rows = [row for row in unconfirmed if not any(map(people.knows, _labels(row)))]
    by_label = defaultdict(set)
    for index, row in enumerate(rows):
        for label in row.forms() | _labels(row) | {row.email.partition("@")[0].casefold()} - {""}:
            by_label[label].add(index)
    confirmed = set()
    for sender in senders:
        matches = {index for label in (*sender.forms(), sender.name.casefold()) for index in by_label[label]}
        if len(matches) == 1 and not people.knows(sender.name):
            confirmed |= matches
    people.enrol([rows[index] for index in sorted(confirmed)])
    return [row for index, row in enumerate(rows) if index not in confirmed]


def unconfirmed_note(unconfirmed: list[Person]) -> str:
    text = N_(
        "Didn't enroll {names}, because Moodle's participant list also has teachers and suspended students. Import a "
        "grading worksheet or a gradebook export instead. Otherwise, each is enrolled when their own work arrives."
    )
    return _(text, names=listed(sorted(map(_label, unconfirmed))))


def reject_unknown_members(roster: Roster, people: People, enrolled: dict[str, Person]) -> None:
    """Apply rule 3, after `people` has enrolled the roster. `enrolled` has the students from before that."""
    if not any(person.listed for person in enrolled.values()):
        return
    unmatched = [person for student, person in enrolled.items() if student not in people.rows]
    unmatched_names = {form for person in unmatched for form in person.forms()}
    # A list of the same class that swaps a student for a near namesake probably has a typo.
    is_same_class = len(unmatched) < len(enrolled.keys() & people.rows.keys())
    unmatched_outlines = {outline for person in unmatched for outline in _outlines(person) if is_same_class}
    for student, row in people.rows.items():
        if student in enrolled or row.team is None or row.participants or row.canvas:
            continue
        is_bare_mention = len(row.keys) + bool(row.name) == 1
        has_own_id = bool(row.given or row.login or row.number)
        is_near_namesake = not has_own_id and not _outlines(row).isdisjoint(unmatched_outlines)
        if is_bare_mention or row.forms() & unmatched_names or is_near_namesake:
            line = next(entry.line for entry in roster.entries if entry.person is row)
            text = N_(
                "Line {line}: unknown student {student!r}. Correct the spelling, and separate members with semicolons. "
                "To add a student, first import a roster without teams. Nothing was changed."
            )
            values = [row.name, *sorted(_labels(row))]
            raise CourseError(_(text, line=line, student=", ".join(filter(None, values))))


def _outlines(person: Person) -> set[tuple[str, str]]:
    """Pair each word of the name with another word's initial, so that "Bobby Lee" and "Bob Lee" share one."""
    return {(word, other[0]) for word, other in permutations(names.words(person.name)[: names.WORDS_MAX], 2)}


def protect_teams(roster: Roster, teams: Iterable[str]) -> None:
    """Apply rule 4. `teams` are the names of the course's teams."""
    known = set(map(team_key, teams))
    groups = {team_key(row.team) for row in roster.people if row.team}
    has_team_column = any(row.team is not None for row in roster.people)
    if not (known and has_team_column and roster.group_column):
        return
    if groups and groups <= known and title_of(roster.group_column) not in team_columns.SEVERAL_GROUPS:
        return
    for row in roster.people:
        row.team = None
    text = N_("Kept the current teams, because the column {column} may list class sections. If not, rename it to Team.")
    roster.notes.append(_(text, column=roster.group_column))
