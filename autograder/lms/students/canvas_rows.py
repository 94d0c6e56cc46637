"""Recognizes the rows that Canvas adds to its gradebook export: the maximum scores, and its test student."""

MARKS = {"Points Possible", "Student, Test", "Test Student"}


def is_added(row: list[str]) -> bool:
    joined_name = ", ".join(row[:2])  # Canvas can split names into LastName and FirstName
    return not MARKS.isdisjoint([*row, joined_name])
