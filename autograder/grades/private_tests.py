"""The private checks and seeds that an assignment's grades must include, kept in `grading/.private-<assignment>.json`.

A failed private test shows on the feedback page, so none runs while anyone can still submit on time
(`nbgrader_ext/private_rule.py`). Until they've run on a submission, its grade is waiting.
"""

import json
from dataclasses import asdict, dataclass, field, fields
from pathlib import Path

from autograder.grades.enrollment import EnrollmentError
from autograder.grades.status import RECORD
from faultlab.atomic import atomic_write
from faultlab.i18n import _


@dataclass(frozen=True)
class PrivateTests:
    # The options of `faultlab grade`, which replace the settings in nbgrader_config.py.
    folder_option: str = ""
    seeds_option: str = ""
    # What the options or the settings added to this assignment's checks at the last grading.
    checks: list[str] = field(default_factory=list)
    seeds: dict[str, list[int]] = field(default_factory=dict)  # by check name, or "*" for all

    @property
    def is_empty(self) -> bool:
        return not (self.checks or self.seeds)


def read(grading: Path, assignment: str) -> PrivateTests:
    """Raises EnrollmentError if the file is corrupted, since ignoring it would drop the tests."""
    path = _path(grading, assignment)
    try:
        stored = json.loads(path.read_bytes())
        return PrivateTests(**{spec.name: stored[spec.name] for spec in fields(PrivateTests)})
    except FileNotFoundError, NotADirectoryError:
        return PrivateTests()
    except (ValueError, KeyError, TypeError) as error:
        raise EnrollmentError(_("{path} is corrupted. Restore it from your latest backup.", path=path)) from error


def write(grading: Path, assignment: str, tests: PrivateTests) -> None:
    if tests != read(grading, assignment):
        atomic_write(_path(grading, assignment), json.dumps(asdict(tests)))


def is_pending(grading: Path, assignment: str, student: str) -> bool:
    """Return whether a student's work was autograded without some of the assignment's private tests."""
    tests = read(grading, assignment)
    if tests.is_empty:
        return False
    try:
        record = json.loads((grading / "autograded" / student / assignment / RECORD).read_bytes())
    except OSError, ValueError:
        return False  # it isn't autograded at all
    if record.get("submission", {}).get("ungradable"):
        return False
    checks = record.get("private_checks", tests.checks)  # earlier releases ran them without listing them
    seeds = record.get("private_seeds", {})
    has_seeds = all(set(wanted).issubset(seeds.get(name, ())) for name, wanted in tests.seeds.items())
    return not (has_seeds and set(tests.checks).issubset(checks))


def _path(grading: Path, assignment: str) -> Path:
    return grading / f".private-{assignment}.json"
