"""An archived term's totals, stored in its `grading/totals.json` so that no later formula changes them.

Each total is stored with its underlying scores, and it stands until an appeal changes one of them.
"""

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import NamedTuple

from autograder.grades.enrollment import EnrollmentError
from autograder.grades.score_log import Value
from autograder.grades.text import Row
from faultlab.atomic import atomic_write
from faultlab.i18n import _

FILE = "totals.json"
VERSION = 1


class Total(NamedTuple):
    points: float
    scores: Mapping[str, Value]  # by assignment: a number, or the status of a row that has none

    def covers(self, row: Row) -> bool:
        return self.scores.get(row["assignment"]) == _score(row)


def total(points: float, rows: Iterable[Row]) -> Total:
    return Total(points, {row["assignment"]: _score(row) for row in rows})


def _score(row: Row) -> Value:
    return str(row["status"]) if row["score"] is None else round(float(row["score"]), 2)


def read(grading: Path) -> dict[str, Total]:
    """Return the totals by student ID. The current term has none."""
    path = grading / FILE
    try:
        students = json.loads(path.read_bytes())["students"]
        return {student: Total(float(saved["points"]), dict(saved["scores"])) for student, saved in students.items()}
    except FileNotFoundError, NotADirectoryError:
        return {}
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise EnrollmentError(_("{path} is corrupted. Restore it from your latest backup.", path=path)) from error


def write(grading: Path, totals: Mapping[str, Total]) -> None:
    students = {student: saved._asdict() for student, saved in totals.items()}
    atomic_write(grading / FILE, json.dumps({"version": VERSION, "students": students}, indent=1) + "\n")
