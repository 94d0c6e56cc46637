"""Writes the machine-readable grade in a feedback page, which `score_summary.read` parses."""

import json

from autograder.grades.text import Row

VERSION = 1


def dumps(row: Row, graded_status: str) -> str:
    """`graded_status` is that of the work on the page. The student's side knows whether they have sent newer work."""
    summary = {
        "version": VERSION,
        "status": graded_status,
        "timestamp": row["timestamp"].isoformat() if row["timestamp"] else None,
        "parts": sorted(row["parts"]),
        "penalty": row["late_submission_penalty"],
        "late_s": row["late"].total_seconds() if row["late"] else 0,
        "extension_s": row["extension"].total_seconds() if row["extension"] else 0,
    }
    if span := row["late_span"]:
        summary |= {"late_days": span.days, "late_rest_s": span.remainder.total_seconds()}
    if charge := row.get("late_charge"):
        summary["late_charge"] = charge._asdict()
    return json.dumps(summary)
