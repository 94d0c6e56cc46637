"""Recognizes the rows that a gradebook has besides its students: maximum scores, dates, averages, and a test student.

`about_student` are the row's cells in the columns that would identify a student.
"""

import re
from collections.abc import Iterable

CANVAS_MAXIMUMS = "Points Possible"
CANVAS_MARKS = {CANVAS_MAXIMUMS, "Student, Test", "Test Student"}
# Google Classroom writes these in place of a name. They match only as capitalized here, unlike a username.
MAXIMUMS = {"Points", "Баллы", "Maximum", "Максимум"}
DATES = {"Date", "Дата"}
SUMMARY = re.compile(
    r"((class |overall |group )?(total|sum|average|mean|median)"
    r"|итого|всего|сумма|(общее )?среднее( по группе)?|средний балл)\W*",
    re.IGNORECASE,
)


def has_maximums(row: list[str], about_student: Iterable[str]) -> bool:
    return CANVAS_MAXIMUMS in row or "".join(about_student) in MAXIMUMS


def is_added(row: list[str], about_student: Iterable[str]) -> bool:
    joined_name = ", ".join(row[:2])  # Canvas can split names into LastName and FirstName
    is_from_canvas = not CANVAS_MARKS.isdisjoint([*row, joined_name])
    return is_from_canvas or "".join(about_student) in MAXIMUMS | DATES or _is_summary(row)


def _is_summary(row: list[str]) -> bool:
    """Whether this is a row such as "Average,7.5", which has no other text."""
    labels = [cell for cell in row if any(map(str.isalpha, cell))]
    return len(labels) == 1 and labels[0] == next(filter(None, row)) and bool(SUMMARY.fullmatch(labels[0]))
