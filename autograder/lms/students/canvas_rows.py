"""Recognizes the rows that Canvas adds to its gradebook export: the maximum scores, and its test student."""

import re

MAXIMUMS = "Points Possible"
MARKS = {MAXIMUMS, "Student, Test", "Test Student"}
ASSIGNMENT_TITLE = re.compile(r".* \(\d+\)")  # the number is Canvas's ID for the assignment
# Canvas formats numbers in the instructor's locale, with two decimals: 1,000.00 or 1 000,00.
POINTS = re.compile(r"(\d{1,3}(?:[ ,.'’]?\d{3}){0,3})(?:[.,](\d\d?))?", re.ASCII)


def is_added(row: list[str]) -> bool:
    joined_name = ", ".join(row[:2])  # Canvas can split names into LastName and FirstName
    return not MARKS.isdisjoint([*row, joined_name])


def maximums(header: list[str], row: list[str]) -> dict[str, float]:
    """Return each assignment's maximum by column title, or {} unless this is the row of maximum scores."""
    if MAXIMUMS not in row:
        return {}
    found = {}
    for title, cell in zip(header, row, strict=False):
        if ASSIGNMENT_TITLE.fullmatch(title) and (points := POINTS.fullmatch(cell)):
            whole = re.sub(r"\D", "", points[1])
            found[title] = float(f"{whole}.{points[2] or 0}")
    return found
