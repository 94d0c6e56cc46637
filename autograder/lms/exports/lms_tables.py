"""One column of final grades, as a table for Moodle's or Canvas's gradebook.

1. A table has one assignment and only the students with a grade, because an empty cell erases the LMS's own grade.
2. Grades are percentages, because neither LMS converts points to its own maximum. Canvas applies "85%" to whatever
   maximum its assignment has. Moodle takes only numbers, and a new grade item is out of 100.
3. It has only students that the LMS can match, because Moodle rejects the whole file otherwise.
4. The keys that the LMS matches on are written verbatim. Other text that a spreadsheet would evaluate is escaped.
5. An excusal is EX for Canvas. Moodle can't import one, so the instructor has to exclude the grade.

Sources: Moodle's grade/import/csv/classes/load_data.php; Canvas's lib/gradebook_importer.rb, and `interpret_grade` in
its assignment model.
"""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from autograder.lms.exports.cells import Table, number_cell, text_cell
from autograder.lms.students.people import Person
from faultlab.i18n import N_, _

# Each `Person` field that Moodle can match on, with its column title, which is also its name under "Map to".
_MOODLE_KEYS = {"email": N_("Email address"), "login": N_("Username"), "number": N_("ID number")}
# Canvas takes a column with such a title for its own total, and skips it.
_CANVAS_TOTAL = re.compile(r"(Current|Final|Override) (Score|Points|Grade)")
EXCUSED = N_('Moodle can\'t import excusals. In its gradebook, mark these grades as "Excluded": {names}.')


class Column(NamedTuple):
    title: str
    points: float  # the score that is 100%
    scores: Mapping[str, float | None]  # by student ID; None is an excusal

    def percent(self, student: str) -> float | None:
        score = self.scores[student]
        return None if score is None else 100 * score / self.points


class Upload(NamedTuple):
    table: Table
    unmatched: list[str]  # the students that the LMS couldn't identify
    notes: list[str]


def moodle(column: Column, people: Sequence[Person]) -> Upload:
    field = max(_MOODLE_KEYS, key=lambda name: len(_usable_keys(people, name)))
    keys, title = _usable_keys(people, field), _MOODLE_KEYS[field]
    text = N_(
        'In Moodle, set "Map from" to "{column}" and "Map to" to "{field}". The grades are percentages, so under '
        '"Grade item mappings", choose "New grade item" or an item whose maximum is 100.'
    )
    notes = [_(text, column=title, field=_(title))]
    table: Table = [[title, "First name", "Last name", column.title]]
    percents = {person.id: column.percent(person.id) for person in people if person.id in keys}
    for person in people:
        if (percent := percents.get(person.id)) is not None:
            names = [text_cell(person.first_name), text_cell(person.last_name)]
            table.append([keys[person.id], *names, number_cell(percent)])
    if any(round(percent or 0, 2) > 100 for percent in percents.values()):
        text = N_(
            'Some grades are above 100. To import them, turn on "Allow unlimited grades" in Moodle\'s site settings.'
        )
        notes.append(_(text))
    if excused := [f"{student} ({column.title})" for student, percent in percents.items() if percent is None]:
        notes.append(_(EXCUSED, names=", ".join(excused)))
    return Upload(table, [person.id for person in people if person.id not in keys], notes)


def canvas(column: Column, people: Sequence[Person]) -> Upload:
    keys = [_usable_keys(people, field) for field in ("canvas", "number", "login")]
    title = _CANVAS_TOTAL.sub(lambda match: match[0].capitalize(), column.title)
    table: Table = [
        ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", title],
        ["Points Possible", "", "", "", "", number_cell(column.points)],  # only for a new assignment
    ]
    unmatched = []
    for person in people:
        ids = [by_id.get(person.id, "") for by_id in keys]
        if not any(ids):  # Canvas would fall back on the name, and could pick a namesake
            unmatched.append(person.id)
            continue
        name = ", ".join(filter(None, (person.last_name, person.first_name))) or person.id
        percent = column.percent(person.id)
        # The extra digits keep the points exact when Canvas converts them back.
        grade = "EX" if percent is None else number_cell(percent, digits=4) + "%"
        table.append([text_cell(name), *ids, text_cell(person.section), grade])
    return Upload(table, unmatched, notes=[])


def _usable_keys(people: Sequence[Person], field: str) -> dict[str, str]:
    """Return each student's value for `field`, by ID, if it's unique and is safe to open in a spreadsheet."""
    values = {person.id: getattr(person, field) for person in people}
    counts = Counter(value.casefold() for value in values.values())
    unique = {student: value for student, value in values.items() if counts[value.casefold()] == 1}
    return {student: value for student, value in unique.items() if re.fullmatch(r"\w.*|[\w.@+-]+", value)}
