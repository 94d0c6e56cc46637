"""Finds what a file says that its scores are out of."""

import re

NUMBER = r"\d+(?:[.,]\d*)?|[.,]\d+"
# As in "Score (out of 20)", Moodle's "Grade/20.00", Blackboard's "[Total Pts: 20 Score]", Brightspace's
# "<Numeric MaxPoints:20>", and "Exam (20 pts)".
STATED = re.compile(
    rf"(?:/|\b(?:out of|из|max(?:imum)?|макс(?:имум)?|total pts|maxpoints)[.:]?) ?(?:up to )?({NUMBER})"
    rf"|({NUMBER}) ?(?:pts|points(?! grade <)|marks|балл)"
)
# In "Midterm (30%)", the percentage is probably the exam's weight in the course grade, so it doesn't count.
PERCENT = re.compile(r"(?:\b100 ?|(?<!\d)(?<!\d ))(?:%|percent|процент)|percentage\]")
# Moodle's gradebook export gives the item's name and the kind of value, but never the maximum.
MOODLE_POINTS = re.compile(r"\((real|значение)\)$")
# A number that isn't just part of a name such as "Quiz 2".
OTHER_NUMBER = re.compile(r"(?:[(\[<,;:|–—]| - ).*\d|\d ?(?:%|percent|процент)")
THOUSANDS = re.compile(r"[1-9]\d{0,2}[.,]\d{3}")  # 1,250 or 1.25?


def to_float(text: str) -> float:
    return float(text.replace(",", "."))


def in_cell(text: str) -> set[float]:
    """Return each way to read a maximum, or nothing if the text isn't a number."""
    if not re.fullmatch(NUMBER, text, re.ASCII):
        return set()
    return {to_float(text), float(re.sub("[.,]", "", text))} if THOUSANDS.fullmatch(text) else {to_float(text)}


def in_title(title: str) -> set[float]:
    """Return every maximum that a column's title states, which is 100 for percentages."""
    if MOODLE_POINTS.search(title.casefold()):
        return set()
    stated = {most for match in STATED.finditer(title.casefold()) for most in in_cell(match[1] or match[2])}
    return stated | {100} if is_percent(title) else stated


def is_percent(title: str) -> bool:
    return bool(PERCENT.search(title.casefold())) and not MOODLE_POINTS.search(title.casefold())


def is_in_doubt(title: str) -> bool:
    """Whether a title that states no maximum suggests that the scores may have their own."""
    return bool(MOODLE_POINTS.search(title.casefold()) or OTHER_NUMBER.search(title.casefold()))
