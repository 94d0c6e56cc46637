"""Rubrics: parsing the table in a question, and recording the points earned for each criterion.

The earned points are stored as the last lines of nbgrader's comment, such as "✓ 3/3 How you sized the pools". That way
they're saved in the same transaction as the score, move with the gradebook, and appear in the student's feedback.

Every copy is scored against the current release's table, and saved points are matched by position. So a criterion that
replaces another keeps its place and points, and says what earlier copies asked for in `<!-- rubric: ... -->`. The
notebook hides that note, but the grading view and the feedback show it.
"""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from dataclasses import dataclass

TABLE = re.compile(r"^ *\|?(?: *:?-+:? *\|)+(?: *:?-+:? *)?\n((?:.*\|.*(?:\n|$))+)", re.MULTILINE)
NUMBER = re.compile(r"\d+(?:[.,]\d+)?")
TOPIC = re.compile(r"\*\*(.+?):\*\* *(.+)")
_NOTE = re.compile(r" ?<!-- rubric: (.+?) -->")
EARNED = re.compile(r"[✓◐✗] (\d+(?:\.\d+)?)/(\d+(?:\.\d+)?) (.+)")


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
    for table in reversed(TABLE.findall(_NOTE.sub(r" (\1)", question))):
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


def join_comment(comment: str, earned: Sequence[float] | None, criteria: Sequence[Criterion]) -> str | None:
    """Return the gradebook's comment: the grader's own words, then one line per criterion."""
    lines = []
    for score, criterion in zip(earned, criteria, strict=True) if earned else ():
        sign = "✓" if score == criterion.points else "◐" if score else "✗"
        lines.append(f"{sign} {score:g}/{criterion.points:g} {criterion.label}")
    return "\n\n".join(filter(None, [comment.strip(), "\n".join(lines)])) or None


def split_comment(stored: str | None, criteria: Sequence[Criterion]) -> tuple[str, list[float] | None]:
    """The inverse of `join_comment`. Lines that no longer fit the rubric stay in the comment, so nothing is lost."""
    lines = (stored or "").split("\n")
    matches = [match for line in lines if (match := EARNED.fullmatch(line))][-len(criteria) :]
    labels = [criterion.label for criterion in criteria]
    # The rubric may have been reordered or reworded since.
    if sorted(match[3] for match in matches) == sorted(set(labels)):
        matches.sort(key=lambda match: labels.index(match[3]))
    if not criteria or [float(match[2]) for match in matches] != [criterion.points for criterion in criteria]:
        return stored or "", None
    rubric_lines = {match[0] for match in matches}
    comment = "\n".join(line for line in lines if line not in rubric_lines).strip()
    return comment, [min(float(match[1]), float(match[2])) for match in matches]
