"""Decides whether a grade is final or waiting. Only final grades are exported.

A grade waits while its status says that it isn't fully graded, or while we have a *doubt* about its number. A row
carries its doubt under `doubt`.
"""

import datetime
import json
import shlex
from functools import cache, partial
from pathlib import Path
from typing import NamedTuple

from autograder.grades import enrollment, entered, private_tests, status
from autograder.grades.file_cache import until_changed
from autograder.grades.score_log import EXCUSED
from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Row
from autograder.submissions import receipts
from autograder.submissions.student_ids import key
from faultlab.i18n import N_, _


class Reason(NamedTuple):
    status: str  # for an export's `status` column, so it isn't translated
    text: str  # students see this too
    remedy: str  # for staff
    may_rise: bool = False  # settling it could earn any score


class Wait(NamedTuple):
    """Why a grade isn't final. The remedy may be about another `assignment`, whose grade this one depends on."""

    cause: Reason
    assignment: str

    @property
    def reason(self) -> str:
        return _(self.cause.text, name=self.assignment)

    def remedy(self, student: str = "ID") -> str:
        return _(self.cause.remedy, name=shlex.quote(self.assignment), student=shlex.quote(student))


_GRADE = N_("Run `faultlab grade {name}`.")
_ENTER = N_("Run `faultlab score {name} SCORE --student {student}`.")
_REMEDIES_BY_STATUS = {
    status.NOT_COLLECTED: _GRADE,
    status.NOT_GRADED: _GRADE,
    status.OUTDATED: _GRADE,
    status.PENDING: N_("In JupyterLab, open Nbgrader → Grade Written Answers."),
    status.WAITING: N_("Run `faultlab grade {name} --again --student {student}`, or score the cells in Formgrader."),
    status.UNGRADABLE: _ENTER,
}
HELD = Reason(
    "latest work not imported",
    N_("the latest work couldn't be imported"),
    N_("Import it again, or go without it: `faultlab import --assignment {name} --student {student} --dismiss`."),
    may_rise=True,
)
UNDATED = Reason(
    "no submission time",
    N_("the submission time is unknown"),
    N_("Run `faultlab import --assignment {name}` with `--times FILE`, or with `--on-time` if the work wasn't late."),
)
UNGRANTED = Reason(
    "extension not applied",
    N_("an extension was imported before there was a due date"),
    N_("Import the worksheet or the times again."),
)
PRIVATE_TESTS = Reason(
    "private checks pending",
    N_("more checks will run after the last deadline"),
    N_("After that deadline, run `faultlab grade {name}`."),
)
NO_EXAM_SCORE = Reason(
    "no score yet",
    N_("no score yet"),
    N_("Run `faultlab score {name} --from FILE`, or for an absence, `faultlab score {name} 0 --student {student}`."),
)
NEW_MAXIMUM = Reason(
    "maximum changed",
    N_("the exam's maximum changed after the score was entered"),
    N_("Enter the scores again with `faultlab score {name} --from FILE`, or restore `points` in course.toml."),
    may_rise=True,
)
CHANGED_NOTEBOOK = Reason(
    "entry not confirmed",
    N_("the notebook or its score changed after staff's entry"),
    N_("Enter it again to confirm it, or run `faultlab score {name} --student {student} --clear`."),
)
FREE_DAYS = Reason(
    "free late days may change",
    N_("free late days may change once {name} is graded"),
    N_("Settle the grade for {name} first."),
)
# Settling one of these can change a submission's time, and with it the free late days that are left for other work.
ABOUT_TIME = (HELD, UNDATED, UNGRANTED)


def of(row: Row) -> Wait | None:
    if "doubt" in row:
        doubt: Wait = row["doubt"]
        return doubt
    if remedy := _REMEDIES_BY_STATUS.get(row["status"]):
        return Wait(Reason(row["status"], status.STATUSES[row["status"]], remedy), row["assignment"])
    return None


class Doubts:
    """Finds the doubts about a course's rows."""

    def __init__(self, grading: Path, syllabus: Syllabus, has_late_plugin: bool) -> None:
        self._grading, self._syllabus = grading, syllabus
        self._imports = _open_imports(grading / "lms.json")
        policy = syllabus.late
        self._has_penalty = bool(policy.percent_per_day and policy.max_percent) if policy else has_late_plugin
        self._held_by = cache(self._find_held)
        self._private_tests = cache(partial(private_tests.read, grading))

    def add(self, row: Row) -> Row:
        cause = self._of_exam(row) if row.get("is_exam") else self._of_notebook(row)
        return {**row, "doubt": Wait(cause, row["assignment"])} if cause else row

    def senders_of_held_work(self, assignment: str) -> list[str]:
        return [student for student, name in self._imports.held if name == assignment]

    def _find_held(self, assignment: str) -> set[str]:
        """Return the normalized IDs of those whose latest work wasn't imported, including their teammates."""
        senders = set(map(key, self.senders_of_held_work(assignment)))
        teams = enrollment.teams(self._grading, assignment) if senders else []
        return senders | {key(member) for team in teams if senders & set(map(key, team)) for member in team}

    def _of_exam(self, row: Row) -> Reason | None:
        scheme, name = self._syllabus.scheme, row["assignment"]
        if "entered" not in row:
            # Unlike a missing notebook, a missing score may be the staff's oversight.
            return NO_EXAM_SCORE if scheme.worth(name) and not scheme.is_extra(name) else None
        return NEW_MAXIMUM if row["status"] != EXCUSED and row["entered"].points != row["max_score"] else None

    def _of_notebook(self, row: Row) -> Reason | None:
        name, student = row["assignment"], row["student_id"]
        if row["status"] == EXCUSED:  # an excusal isn't a judgment of the notebook
            return None
        if "entered" in row:
            is_confirmed = entered.notebook_state(row["notebook"]) in ("", row["entered"].notebook_state)
            return None if is_confirmed else CHANGED_NOTEBOOK
        if key(student) in self._held_by(name):
            return HELD
        if row["score"] is None or row["status"] == status.OUTDATED:
            return None
        if self._has_penalty and row["duedate"]:
            deadline = row["duedate"] + (row["extension"] or datetime.timedelta())
            if not (row["timestamp"] or receipts.is_on_time(self._grading / "submitted" / student / name, deadline)):
                return UNDATED
            if row["late"] and not row["extension"] and (student, name) in self._imports.ungranted:
                return UNGRANTED
        if not self._private_tests(name).is_empty and private_tests.is_pending(self._grading, name, student):
            return PRIVATE_TESTS
        if "adjusted" in row and entered.notebook_state(row) != row["adjusted"].notebook_state:
            return CHANGED_NOTEBOOK
        return None


class _OpenImports(NamedTuple):
    """What imports have left open, as (student, assignment) pairs."""

    held: frozenset[tuple[str, str]] = frozenset()
    ungranted: frozenset[tuple[str, str]] = frozenset()


@until_changed
def _open_imports(path: Path) -> _OpenImports:
    """Read two keys of `lms/records.py`'s file, which is a layer above this one."""

    def pairs(folders: list[str]) -> frozenset[tuple[str, str]]:
        return frozenset((student, name) for student, _slash, name in (folder.partition("/") for folder in folders))

    try:
        records = json.loads(path.read_bytes())
        return _OpenImports(pairs(records.get("held", [])), pairs(records.get("ungranted", [])))
    except FileNotFoundError, NotADirectoryError:
        return _OpenImports()
    except (ValueError, TypeError, AttributeError) as error:
        message = _("{path} is corrupted. Restore it from your latest backup.", path=path)
        raise enrollment.EnrollmentError(message) from error
