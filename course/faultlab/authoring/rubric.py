"""Parses the rubric table in a question. The build checks its sum, and the grading view shows it as checkboxes."""

import math
import re
from collections.abc import Iterator
from dataclasses import dataclass

# Matches a table from its |---|---| line, and captures the rows below it.
TABLE = re.compile(r"^ *\|?(?: *:?-+:? *\|)+(?: *:?-+:? *)?\n((?:.*\|.*(?:\n|$))+)", re.MULTILINE)
NUMBER = re.compile(r"\d+(?:[.,]\d+)?")
TOPIC = re.compile(r"\*\*(.+?):\*\* *(.+)")
_COMMENT = re.compile(r" ?<!--.*?-->")
# A question can also have a table of data, so a rubric has to say what it is: in its header, its rows, or its title.
POINTS_WORD = re.compile(r"\b(?:points?|pts?|marks?|балл\w*|очк(?:и|а|о|ов))\b", re.IGNORECASE)
RUBRIC_WORD = re.compile(r"\b(?:rubric|criteri(?:on|a)|grading|критери\w+|рубрик\w+)\b", re.IGNORECASE)


@dataclass(frozen=True)
class Criterion:
    """One checkbox. `row` is its row in the table, which it may share with other criteria."""

    text: str
    points: float
    topic: str
    row: int

    @property
    def label(self) -> str:
        return f"{self.topic}: {self.text}" if self.topic else self.text


def parse(question: str, points: float) -> list[Criterion]:
    """Return the criteria in the last table that adds up to `points`, or an empty list if no table does."""
    for table in reversed(TABLE.findall(_COMMENT.sub("", question))):
        criteria = [criterion for row, line in enumerate(table.splitlines()) for criterion in _criteria(line, row)]
        if math.isclose(sum(criterion.points for criterion in criteria), points):
            return criteria
    return []


def _criteria(line: str, row: int) -> list[Criterion]:
    """A row is worth the number in its last column, or one point if that's its only column.

    If a row has exactly one semicolon-separated item per point, each item is a criterion."""
    cells = [cell.strip().replace(r"\|", "|") for cell in re.split(r"(?<!\\)\|", line.strip().strip("|"))]
    points = 1.0
    if len(cells) > 1:
        if not (number := NUMBER.search(cells.pop())):
            return []
        points = float(number[0].replace(",", "."))
    topic, text = " ".join(cells[:-1]), cells[-1]
    if not topic and (match := TOPIC.fullmatch(text)):
        topic, text = match.groups()
    if not points or not text or text.strip("*_: ").lower() in ("total", "итого", "всего"):
        return []
    items = [item.strip() for item in text.split(";") if item.strip()]
    if len(items) == points:
        return [Criterion(item, 1.0, topic, row) for item in items]
    return [Criterion(text, points, topic, row)]


def mismatches(question: str, points: float) -> Iterator[tuple[int, float]]:
    """If no table adds up to `points`, yield the index of each rubric's header line, and its sum."""
    if parse(question, points):
        return
    for table in TABLE.finditer(question):
        lines_above = question[: table.start()].split("\n")[:-1]
        rows = _COMMENT.sub("", table[1]).splitlines()
        criteria = [criterion for row, line in enumerate(rows) for criterion in _criteria(line, row)]
        if lines_above and criteria and _is_rubric(lines_above, rows):
            yield len(lines_above) - 1, sum(criterion.points for criterion in criteria)


def _is_rubric(lines_above: list[str], rows: list[str]) -> bool:
    """Whether a table is a rubric rather than data. The last of `lines_above` is its header."""
    header, *body = (line.strip().strip("|").split("|") for line in (lines_above[-1], *rows))
    if POINTS_WORD.search(header[-1]) or all(POINTS_WORD.search(row[-1]) for row in body):
        return True
    title = next((line for line in reversed(lines_above[:-1]) if line.strip()), "")
    has_plain_numbers = all(NUMBER.fullmatch(row[-1].strip("* ")) for row in body)
    is_named = RUBRIC_WORD.search(header[0]) or RUBRIC_WORD.search(title) or header[-1].strip("* ").lower() == "score"
    return bool(is_named) and has_plain_numbers
