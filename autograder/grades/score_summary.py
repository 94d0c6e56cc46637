"""The machine-readable grade in a feedback page. Students can't read the gradebook, so they get their scores here."""

import datetime
import html
import json
from pathlib import Path
from typing import Any

from autograder.grades import calendar, page_summary, status
from autograder.grades.late_charge import LateCharge

VERSION = page_summary.VERSION
HEAD_BYTES = 16_384  # usually enough for a page's <head>


def dumps(submission: Any, zone: datetime.tzinfo = datetime.UTC) -> str:
    """Summarize a graded submission (nbgrader's `SubmittedAssignment`) as JSON. `zone` is the course's."""
    parts = status._graded_parts(submission, status._cell_points(submission.assignment))
    late = status._late(submission.timestamp, submission.assignment.duedate, submission.extension)
    row = {
        "timestamp": submission.timestamp,
        "parts": parts,
        "late_submission_penalty": sum(notebook.late_submission_penalty or 0.0 for notebook in submission.notebooks),
        "late": late,
        "late_span": calendar.lateness(submission.timestamp, late, zone),
        "extension": submission.extension,
    }
    return page_summary.dumps(row, status.status_of(submission, complete=True))


def meta(page: Path, name: str) -> str:
    """Return the escaped content of a page's meta tag, or "". These come before anything from a submission."""
    try:
        with page.open("rb", buffering=0) as file:
            start = file.read(HEAD_BYTES)
            head, end, _body = start.partition(b"</head>")
            if not end:
                head = (start + file.read()).partition(b"</head>")[0]
    except OSError:
        return ""
    return head.partition(f'<meta name="{name}" content="'.encode())[2].partition(b'"')[0].decode(errors="replace")


def read(page: Path) -> dict[str, Any]:
    """Return the fields of a `status.rows` row that a feedback page supplies, or none if it has no valid summary."""
    try:
        summary = json.loads(html.unescape(meta(page, "faultlab-scores")))
        if summary["version"] != VERSION or summary["status"] not in status.STATUSES:
            return {}
        cells = summary["parts"]
        parts = [status.Part(str(name), float(score), float(worth), bool(waits)) for name, score, worth, waits in cells]
        penalty = float(summary["penalty"])
        row = {
            "status": summary["status"],
            "timestamp": summary["timestamp"] and datetime.datetime.fromisoformat(summary["timestamp"]),
            "max_score": sum(part.points for part in parts),
            "late_submission_penalty": penalty,
            "late": datetime.timedelta(seconds=summary["late_s"]) or None,
            "extension": datetime.timedelta(seconds=summary["extension_s"]) or None,
        }
        if "late_days" in summary:
            remainder = datetime.timedelta(seconds=summary["late_rest_s"])
            row["late_span"] = calendar.Span(int(summary["late_days"]), remainder)
        if charge := summary.get("late_charge"):
            row["late_charge"] = LateCharge(
                float(charge["percent"]), int(charge["free_days"]), int(charge["free_days_left"])
            )
    except ValueError, KeyError, TypeError, OverflowError:
        return {}
    if summary["status"] != status.UNGRADABLE:
        score = sum(part.score for part in parts)
        row |= {"parts": parts, "raw_score": score, "score": max(0.0, score - penalty)}
    return row
