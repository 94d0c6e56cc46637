"""The lines of a comment that record a rubric's points, such as "✓ 3/3 How you sized the pools"."""

import math
import re

EARNED = re.compile(r"[✓◐✗] (?P<earned>\d+(?:\.\d+)?)/(?P<possible>\d+(?:\.\d+)?) (?P<label>.+)")


def own_words(comment: str) -> str:
    """Return the rest of the comment, which the grader wrote."""
    return "\n".join(line for line in comment.split("\n") if not EARNED.fullmatch(line)).strip()


def total(comment: str, points: float) -> float | None:
    """Return what the lines add up to, or None unless they're a whole rubric for a cell with these `points`."""
    matches = [match for line in comment.split("\n") if (match := EARNED.fullmatch(line))]
    earned, possible = (sum(float(match[name]) for match in matches) for name in ("earned", "possible"))
    return earned if matches and math.isclose(possible, points) else None
