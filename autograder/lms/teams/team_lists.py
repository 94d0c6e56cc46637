"""Turns a roster's team column into teams.

Teammates share a grade, so a doubtful cell never puts students together. It leaves the student without a team and adds
a note, or it rejects the file if only the instructor can tell what was meant.
"""

import re
from collections import Counter, defaultdict
from dataclasses import dataclass

from autograder.grades.team_names import is_placeholder, natural_order, team_key
from autograder.lms.students.people import Person
from autograder.lms.teams import team_columns
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _

GROUP_SIZE_MAX = 8  # in a column that `may_be_sections`, a larger group is treated as a class section
LISTED_MAX = 30
# If this fraction of the teams that span sections look merged, each section probably numbers its own teams.
MERGED_FRACTION_MIN = 0.75
SECTION_NAME = re.compile(r"(section|tutorial|recitation|cohort|lecture|поток)\W*\w{1,3}", re.IGNORECASE)
# Russian academic groups (ИУ7-31, БПИ221, 3530901/10001): a short code with digits and no run of 4 lowercase letters.
ACADEMIC_GROUP = re.compile(r"(?=\S{3,20}$)(?=.*\d{3}|.*\d-\d\d|.*[А-ЯЁ]{2}.*\d\d)(?!.*[а-яёa-z]{4}).*")


@dataclass
class Entry:
    """One mention of a student. Entries for the same student share their `person`."""

    line: int
    person: Person
    cells: list[str]


def assign_teams(header: list[str], entries: list[Entry], is_row_per_team: bool) -> list[str]:
    """Set each student's team, and return notes for the instructor."""
    index = _choose_column(header, entries)
    if index is None:
        if not is_row_per_team:
            return []
        index, header = len(header), [*header, "Team"]
        for entry in entries:
            entry.cells = [*entry.cells[:index], ""]
    _check_team_rows(entries, index, is_row_per_team)
    notes = _assign_from_column(header, entries, index)
    if ignored_titles := [header[other] for other in team_columns.team_columns(header) if other != index]:
        text = N_("Took the teams from the column {column}, not {names}.")
        notes.insert(0, _(text, column=header[index], names=listed(ignored_titles)))
    return notes + _check_sections(header, entries, index)


def _check_team_rows(entries: list[Entry], index: int, is_row_per_team: bool) -> None:
    """In rows that list a whole team, reject a name that's used twice, and name the teams if none has a name."""
    members_by_line = defaultdict(list)
    for entry in entries:
        members_by_line[entry.line].append(entry)
    if not is_row_per_team and len(members_by_line) == len(entries):
        return
    # Next to named teams, a row without a name may list the students who have no team.
    has_names = any(entry.cells[index] for entry in entries)
    members_by_team: dict[tuple[str, ...], list[Entry]] = {}
    for line, members in members_by_line.items():
        name = members[0].cells[index]
        if not has_names and len(members) > 1:
            # Unlike a row number, this name can't belong to other students in another file.
            name = " + ".join(_label(member.person) for member in members)
            for member in members:
                member.cells[index] = name
        if is_placeholder(name):
            continue
        first_members = members_by_team.setdefault(team_key(name), members)
        if {id(entry.person) for entry in first_members} != {id(entry.person) for entry in members}:
            text = N_("Lines {first} and {line} both list a team named {team}. Rename one, or combine the rows.")
            raise CourseError(_(text, first=first_members[0].line, line=line, team=name))


def _assign_from_column(header: list[str], entries: list[Entry], index: int) -> list[str]:
    column = _TeamColumn(header[index], entries, index)
    sections = column.sections()
    if sections and not column.has_student_in_several:
        text = N_(
            "Ignored the column {column}, which seems to list class sections, such as {name}. If these are teams, "
            "rename it to Team."
        )
        return [_(text, column=header[index], name=min(sections, key=natural_order))]
    notes = column.notes()
    if sections:
        notes.append(_("Ignored groups that seem to be class sections: {names}.", names=listed(sorted(sections))))
    ambiguous = []
    for student, names in column.teams.items():
        person = column.people[student]
        candidates = [name for name in names if name not in sections]
        if len(candidates) == 1:
            person.team = candidates[0]
        elif candidates:
            person.team = ""
            ambiguous.append(f"{_label(person)} ({', '.join(candidates)})")
        elif not column.lists_all_groups:
            # Moodle's participant list has this column even if the teams come from another file.
            person.team = ""
    if ambiguous:
        text = N_("These students are in several groups, so they have no team: {names}. Give each one a single team.")
        notes.append(_(text, names=listed(ambiguous)))
    return notes


def _choose_column(header: list[str], entries: list[Entry]) -> int | None:
    """Return the column that names the teams. Raises CourseError if two are equally likely and disagree."""
    candidates = team_columns.team_columns(header)
    if not candidates:
        return None
    best_rank = team_columns.team_rank(header[candidates[0]])
    tied = [index for index in candidates if team_columns.team_rank(header[index]) == best_rank]
    filled = [index for index in tied if any(entry.cells[index] for entry in entries)]
    chosen = filled[0] if filled else tied[0]
    for rival in filled[1:]:
        pairs = {(team_key(entry.cells[chosen]), team_key(entry.cells[rival])) for entry in entries}
        pairs = {pair for pair in pairs if all(pair)}
        # The columns agree if their names correspond one to one, so that no name is in two pairs.
        if any(len(set(names)) < len(pairs) for names in zip(*pairs, strict=True)):
            text = N_("The columns {first} and {second} put students in different teams. Remove one of them.")
            raise CourseError(_(text, first=header[chosen], second=header[rival]))
    return chosen


def listed(names: list[str], count_max: int = LISTED_MAX) -> str:
    """Join the first `count_max` names, followed by the total if there are more."""
    total = f", ... ({len(names)})" if len(names) > count_max else ""
    return ", ".join(names[:count_max]) + total


def _label(person: Person) -> str:
    return person.name or person.given or person.login or person.keys[0][1]


class _TeamColumn:
    """A parsed team column. Students have no IDs yet, so `people` and `teams` are keyed by `id(person)`."""

    def __init__(self, title: str, entries: list[Entry], index: int) -> None:
        self.title = team_columns.title_of(title)
        self.cells = [entry.cells[index] for entry in entries]
        self.lists_all_groups = self.title in team_columns.SEVERAL_GROUPS
        # A grading worksheet has the groups that actually submit together.
        is_worksheet = any(entry.person.participants for entry in entries)
        self.may_be_sections = team_columns.is_group_column(title) and not is_worksheet
        self.people = {id(entry.person): entry.person for entry in entries}
        self.teams: dict[int, dict[str, int]] = {student: {} for student in self.people}  # team name -> line number
        self.spellings: dict[tuple[str, ...], dict[str, None]] = defaultdict(dict)  # ordered sets, by `team_key`
        self.placeholders: dict[str, None] = {}
        self._cell_keys = set(map(team_key, self.cells))
        for entry in entries:
            self._add(entry, self._names_in(entry.cells[index]))
        self.has_student_in_several = any(len(names) > 1 for names in self.teams.values())

    def _names_in(self, cell: str) -> list[str]:
        if is_placeholder(cell):
            self.placeholders[cell] = None
            return []
        if self.lists_all_groups or self.title == "teams":
            return [name for name in re.split(r"[,;] ?", cell) if not is_placeholder(name)]
        # A comma can be part of a name, so split only if one of the parts is a team.
        parts = [name for name in re.split(r" ?[,;/] ?| or | или ", cell) if not is_placeholder(name)]
        is_list = len(parts) > 1 and any(team_key(name) in self._cell_keys for name in parts)
        is_decimal = re.fullmatch(r"\d+,0+", cell)
        return parts if is_list and not is_decimal else [cell]

    def _add(self, entry: Entry, names: list[str]) -> None:
        lines = self.teams[id(entry.person)]
        for name in names:
            spellings = self.spellings[team_key(name)]
            spellings[name] = None
            lines.setdefault(next(iter(spellings)), entry.line)
        if len(set(lines.values())) > 1 and not self.may_be_sections:
            first, *_others, last = lines
            text = N_("Lines {first} and {line} put {student} in two teams, {one} and {other}. Keep one of them.")
            student = _label(entry.person)
            raise CourseError(_(text, first=lines[first], line=entry.line, student=student, one=first, other=last))

    def sections(self) -> set[str]:
        if not self.may_be_sections:
            return set()
        sizes = Counter(name for names in self.teams.values() for name in names)
        sections = {name for name, size in sizes.items() if size > GROUP_SIZE_MAX or SECTION_NAME.fullmatch(name)}
        sections.update(name for name in sizes if ACADEMIC_GROUP.fullmatch(name) and not (self.title + name).isascii())
        # A small section has 2+ members who are in another group and 2+ who aren't. Just one could be the teacher.
        overlap_counts: Counter[str] = Counter()
        sole_group_counts: Counter[str] = Counter()
        for names in self.teams.values():
            candidates = names.keys() - sections
            counts = overlap_counts if len(candidates) > 1 else sole_group_counts
            counts.update(candidates)
        return sections | {name for name, count in overlap_counts.items() if count > 1 and sole_group_counts[name] > 1}

    def notes(self) -> list[str]:
        notes = []
        if placeholders := [name for name in self.placeholders if name]:
            notes.append(_('Read these values as "no team": {names}.', names=listed(placeholders)))
        if merged := [" = ".join(names) for names in self.spellings.values() if len(names) > 1]:
            notes.append(_("Read these spellings as one team: {names}.", names=listed(merged)))
        filled = [cell for cell in self.cells if not is_placeholder(cell)]
        has_repeats = len(set(filled)) < len(filled)
        if self.cells[0] in filled and len(filled) < len(self.cells) and not has_repeats:
            text = N_(
                "Each team is named on only one row. If the cells were merged, fill in the team on every row and "
                "import again."
            )
            notes.append(_(text))
        return notes


def _check_sections(header: list[str], entries: list[Entry], team_index: int) -> list[str]:
    """Catch team numbers that start over in each section, which would merge unrelated teams."""
    notes = []
    for index, title in enumerate(header):
        is_section = team_columns.SECTION.fullmatch(team_columns.title_of(title))
        if index == team_index or not (is_section or team_columns.is_group_column(title)):
            continue
        section_sizes: dict[str, Counter[tuple[str, ...]]] = defaultdict(Counter)  # by team, then section
        for entry in entries:
            if entry.person.team and entry.cells[index] and not entry.person.participants:
                section_sizes[entry.person.team][team_key(entry.cells[index])] += 1
        mixed = sorted((team for team in section_sizes if len(section_sizes[team]) > 1), key=natural_order)
        # A team looks merged if two sections have 2+ members each. A real mixed team often has a single outsider.
        merged = [team for team in mixed if all(size > 1 for _key, size in section_sizes[team].most_common(2))]
        first_team = min(section_sizes, key=natural_order, default="")
        is_numbered = re.search(r"\d|\b\w$", first_team)  # such as "Team 1" or "Team A"
        if first_team in merged and is_numbered and len(merged) >= MERGED_FRACTION_MIN * len(mixed):
            text = N_(
                "The team {team} has several members from each of several sections (column {column}). If each section "
                "numbers its own teams, give them unique names. Otherwise, rename that column to Notes."
            )
            raise CourseError(_(text, team=first_team, column=title))
        if mixed:
            text = N_("These teams have members from different sections (column {column}): {names}.")
            notes.append(_(text, column=title, names=listed(mixed)))
    return notes
