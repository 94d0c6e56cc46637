"""Parses roster cells that list several students, such as `s05, s06`."""

import re

from autograder.lms.teams.team_columns import ANYONE
from autograder.lms.text import tidy
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _

CELL_CHARS_MAX = 2_000
SEPARATOR = re.compile(r"[;\n]| (?:and|и|[&+/|]) ")
# One number with a comma in it, as a spreadsheet writes it: 12,345 or 7,00 or 1,2E+11.
NUMBER = re.compile(r"\d{1,3}(,\d{3})+|\d+,00?|\d,\d+E\+\d+", re.IGNORECASE)
ADDRESS = re.compile(r"[^\s@<>,;:]+@[^\s@<>,;:]+")
# An ID has a digit or starts in lowercase, unlike a name.
ID = re.compile(r"(?=.*\d|[a-z])[A-Za-z\d._-]+")
LETTERS_AND_DIGITS = re.compile(r"[A-Za-z]+\d+[A-Za-z\d]*")


def split_members(field: str, cell: str, line: int) -> list[str]:
    """Return the students in a cell of the column `field`. `cell` is raw: a line break can separate students."""
    text = tidy(cell)
    if len(text) > CELL_CHARS_MAX:
        return [text]  # the caller rejects it as too long
    addresses = ADDRESS.findall(text)
    if field == "email":
        return addresses if len(addresses) > 1 else [text]
    if field == "name":
        # In this column, a comma or a line break is usually part of one name.
        parts = _split(text, ",")
        are_ids = all(re.search(r"[\d@]", part) and " " not in part for part in parts)
        are_full_names = len(parts) > 2 and ";" not in text and all(" " in part for part in parts)
        return parts if are_ids or are_full_names else _split(text, ";")
    if field not in ("given", "login", "number", ANYONE) or NUMBER.fullmatch(text):
        return [text]
    parts = _split("\n".join(map(tidy, cell.split("\n"))), SEPARATOR)
    # "Lee, Ann; Ray, Bob" has two students, but "Ann Lee, Bob Ray and Cy Oh" has three.
    members = []
    for part in parts:
        names = _split(part, ",")
        is_pair_of_names = len(names) == 2 and all(field_of(name) == "name" for name in names)
        could_be_one_name = is_pair_of_names and not all(" " in name for name in names)
        if field == ANYONE and could_be_one_name:
            if not re.search(r"[;\n]", cell):
                why = N_("Line {line}: is {value} one student or two? Separate students with semicolons, not commas.")
                raise CourseError(_(why, line=line, value=repr(part[:60])))
            names = [part]
        members += [member for name in names for member in _split_at_spaces(name)]
    return members


def is_absent(value: str) -> bool:
    """Whether a member's cell is only a placeholder for a vacant spot on the team."""
    return bool(re.fullmatch(r"[\W_]*|tb[acd]|n/?a|none|null|нет", value, re.IGNORECASE))


def field_of(value: str) -> str:
    """Guess which `Person` field a value belongs to, for a column such as Member 1."""
    if "@" in value:
        return "email"
    return "given" if ID.fullmatch(value) else "name"


def _split(text: str, separator: str | re.Pattern[str]) -> list[str]:
    return [part for part in (raw.strip(" ,") for raw in re.split(separator, text)) if part]


def _split_at_spaces(text: str) -> list[str]:
    words = text.split()
    is_list = all(ADDRESS.fullmatch(word) or LETTERS_AND_DIGITS.fullmatch(word) for word in words)
    return words if is_list else [text]
