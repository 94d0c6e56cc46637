"""Scores, statuses, and tables as plain text."""

import datetime
import math
from collections.abc import Mapping, Sequence
from typing import Any

from autograder.grades.final_grade import ADJUSTMENT
from autograder.grades.status import GRADED, STATUSES
from faultlab.formatting import calendar_duration
from faultlab.i18n import _, number

Row = Mapping[str, Any]
Cells = tuple[str, ...]


def score_of(row: Row) -> str:
    """Format a submission's score and status, such as "70 of 100 (1 d late)"."""
    return _with_remarks(points_of(row), remarks_of(row))


def _with_remarks(score: str, remarks: str) -> str:
    if score and remarks:
        return f"{score} ({remarks})"
    return score or remarks


def points_of(row: Row) -> str:
    if row["score"] is None:
        return ""
    return _("{score} of {points}", score=number(row["score"], 2), points=number(row["max_score"], 2))


def remarks_of(row: Row) -> str:
    status = _(STATUSES[row["status"]])
    if row["score"] is None:
        return status
    remarks = [] if row["status"] == GRADED else [status]
    if adjustment := adjustment_of(row):
        remarks.append(_("adjusted by {points}", points=signed(adjustment)))
    if row.get("late"):
        remarks.append(_("{time} late", time=row.get("late_span") or span(row["late"])))
    if (charge := row.get("late_charge")) and charge.free_days:
        remarks.append(_("free late days used: {days}", days=charge.free_days))
    if row.get("late_submission_penalty"):
        remarks.append(_("penalty: {points}", points=number(row["late_submission_penalty"], 2)))
    return "; ".join(remarks)


def adjustment_of(row: Row) -> float:
    return float(sum(part.score for part in row.get("parts", ()) if part.name == ADJUSTMENT))


def signed(points: float) -> str:
    return f"+{number(points, 2)}" if points > 0 else number(points, 2)


def span(time: datetime.timedelta) -> str:
    """Format elapsed time in days, hours, and minutes, rounded up to a whole minute."""
    days, minutes = divmod(math.ceil(time.total_seconds() / 60), 24 * 60)
    return calendar_duration(days, minutes)


def aligned(rows: Sequence[Cells], sides: str, min_widths: Sequence[int] = ()) -> str:
    """Format a table. `sides` has < or > for each column, and `min_widths` applies to the leading ones."""
    widths = [max(len(row[column]) for row in rows) for column in range(len(sides))]
    widths[: len(min_widths)] = map(max, widths, min_widths)  # widen the leading columns to their minimums
    specs = [f"{side}{width}" for side, width in zip(sides, widths, strict=True)]
    lines = ("  ".join(format(cell, spec) for cell, spec in zip(row, specs, strict=True)) for row in rows)
    return "\n".join(line.rstrip() for line in lines)
