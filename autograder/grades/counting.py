"""Which of a student's or a team's submissions counts. `workflow/earlier_work.py` puts it in place.

The latest one counts, except that one that can only score zero never replaces one that can score:

1. A submission with answers beats one without.
2. Then the one that the late policy leaves something for the most members of the team wins. That goes by each member's
   current deadline, and by the free days that they had left when it was submitted.

The versions are stored in `grading/counted/<assignment>.json`, so reading a grade can repeat the choice cheaply.
"""

import contextlib
import datetime
import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any, NamedTuple

from autograder.grades import calendar, enrollment, entered, late_days, status, syllabus
from autograder.grades.extensions import Extensions
from autograder.grades.file_cache import until_changed
from autograder.grades.syllabus_dates import Applied
from autograder.grades.text import Row
from autograder.submissions.student_ids import key
from faultlab.atomic import atomic_write
from faultlab.i18n import N_, _


class Submission(NamedTuple):
    """Times are naive UTC."""

    author: str
    arrived: datetime.datetime
    time: datetime.datetime | None  # before `arrived` if unchanged work was submitted again, and None if it's undated
    fingerprint: str
    has_answers: bool | None  # None if it hasn't mattered yet, because examining a notebook is slow

    def dump(self) -> list[str | bool | None]:
        return [self.author, str(self.arrived), str(self.time or ""), self.fingerprint, self.has_answers]

    @classmethod
    def load(cls, saved: Sequence[str | bool | None]) -> Submission:
        author, arrived, time, fingerprint, has_answers = saved
        parse = datetime.datetime.fromisoformat
        dated = parse(str(time)) if time else None
        answered = None if has_answers is None else bool(has_answers)
        return cls(str(author), parse(str(arrived)), dated, str(fingerprint), answered)


@dataclass
class History:
    """One student's submissions to an assignment, including their teammates', as of the last collection."""

    members: list[str]
    submissions: list[Submission]  # the latest is last
    counted: int = -1  # an index into `submissions`

    @property
    def is_latest_passed_over(self) -> bool:
        return self.submissions[self.counted] != self.submissions[-1]

    def explain(self, rules: syllabus.Syllabus) -> str:
        """Say why the latest submission doesn't count, in words that suit both staff and students, or return ""."""
        if not self.is_latest_passed_over:
            return ""
        counted, latest = self.submissions[self.counted], self.submissions[-1]
        text = N_("The earlier submission ({counted}) counts, because the latest one ({latest}) has no answers.")
        if latest.has_answers is not False or counted.has_answers is False:
            text = N_(
                "The earlier submission ({counted}) counts, because the latest one ({latest}) is too late to score "
                "without an extension."
            )
        return _(text, counted=_describe(counted, rules), latest=_describe(latest, rules))


def _describe(submission: Submission, rules: syllabus.Syllabus) -> str:
    return f"{submission.author}, {rules.local(submission.time)}" if submission.time else submission.author


@dataclass
class Record:
    """What's stored for one assignment, by student."""

    histories: dict[str, History] = field(default_factory=dict)
    # The `swapping.state_of` work that was graded before this record began. It stays, so an upgrade changes no score.
    graded_before: dict[str, str] = field(default_factory=dict)

    @classmethod
    def read(cls, grading: Path, assignment: str) -> Record | None:
        return cls.load(_path(grading, assignment))

    @classmethod
    def load(cls, path: Path) -> Record | None:
        try:
            saved = json.loads(path.read_bytes())
            histories = {
                student: History(entry["members"], list(map(Submission.load, entry["submissions"])), entry["counted"])
                for student, entry in saved["histories"].items()
            }
            return cls(histories, dict(saved["graded_before"]))
        except FileNotFoundError:
            return None
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            message = _("{path} is corrupted. Restore it from your latest backup.", path=path)
            raise enrollment.EnrollmentError(message) from error

    def write(self, grading: Path, assignment: str) -> None:
        histories = {
            student: asdict(history) | {"submissions": [submission.dump() for submission in history.submissions]}
            for student, history in self.histories.items()
        }
        path = _path(grading, assignment)
        path.parent.mkdir(parents=True, exist_ok=True)
        atomic_write(path, json.dumps({"histories": histories, "graded_before": self.graded_before}))


def _path(grading: Path, assignment: str) -> Path:
    return grading.joinpath("counted", f"{assignment}.json")


@until_changed
def _histories(path: Path) -> Mapping[str, History]:
    return (Record.load(path) or Record()).histories


def history_of(grading: Path, assignment: str, student: str) -> History | None:
    return _histories(_path(grading, assignment)).get(student)


def passed_over(grading: Path, assignment: str, student: str) -> str | None:
    """Return the fingerprint of the student's latest submission, if an earlier one counts instead."""
    history = history_of(grading, assignment, student)
    return history.submissions[-1].fingerprint if history and history.is_latest_passed_over else None


def mark_outdated(rows: Iterable[dict[str, Any]], config: Any, gradebook: Any) -> Iterator[dict[str, Any]]:
    """Yield `status.rows`, marking each grade whose work no longer counts, for example because of an extension."""
    rule = Rule(config, gradebook)
    for row in rows:
        history = rule.histories(row["assignment"]).get(row["student_id"])
        is_outdated = (
            history and row["score"] is not None and rule.outdates(row["assignment"], history, row["timestamp"])
        )
        yield row | {"status": status.OUTDATED} if is_outdated else row


class Rule:
    """Chooses by the deadlines in a gradebook of either kind. Raises SyllabusError."""

    def __init__(self, config: Any, gradebook: Any, unsaved: Mapping[str, dict[str, History]] | None = None) -> None:
        self._config, self._gradebook = config, gradebook
        self._grading = Path(config.CourseDirectory.root, "grading")
        self._histories = dict(unsaved or {})  # by assignment, then by student
        self._can_score: dict[tuple[str, str, Submission], bool] = {}

    def histories(self, assignment: str) -> dict[str, History]:
        if assignment not in self._histories:
            self._histories[assignment] = (Record.read(self._grading, assignment) or Record()).histories
        return self._histories[assignment]

    def choose(self, assignment: str, history: History) -> int:
        """Return the index of the submission that counts."""
        members = [member for member in history.members if key(member) not in self._dropped]

        def rank(index: int) -> tuple[bool, int, int]:
            submission = history.submissions[index]
            scorers = sum(self.can_score(assignment, name, submission) for name in members)
            return submission.has_answers is not False, scorers, index

        indexes = range(len(history.submissions))
        return max(indexes, key=rank) if len(indexes) > 1 else 0

    def outdates(self, assignment: str, history: History, graded_time: datetime.datetime | None) -> bool:
        counted = history.submissions[history.counted]
        if history.is_latest_passed_over and counted.time != graded_time:
            return True
        return history.submissions[self.choose(assignment, history)] != counted

    def can_score(self, assignment: str, student: str, submission: Submission) -> bool:
        if (assignment, student, submission) not in self._can_score:
            self._can_score[assignment, student, submission] = self._percent(assignment, student, submission) < 100
        return self._can_score[assignment, student, submission]

    def _percent(self, assignment: str, student: str, submission: Submission) -> float:
        row = self._row(assignment, student, submission)
        if not row["late"]:
            return 0.0
        is_zero = not self._syllabus.late and self._config.LateSubmissionPlugin.get("penalty_method") == "zero"
        if is_zero or self._config.ExchangeCollect.get("before_duedate"):  # nbgrader's settings for rejecting late work
            return 100.0
        rows = [row]
        for other in self._syllabus._free_days_limits.keys() - {assignment}:
            if earlier := self._counted_before(other, student, row["timestamp"]):
                rows.append(self._row(other, student, earlier))
        # This submission takes free days even if it has an entered score, since that score may be removed.
        without_penalty = self._entries - {(assignment, key(student))}
        charge = late_days.charge(rows, self._syllabus, without_penalty)[0].get("late_charge")
        return float(charge.percent) if charge else 0.0

    def _counted_before(self, assignment: str, student: str, time: datetime.datetime) -> Submission | None:
        """Going by what counts today instead, two assignments could keep taking the free days from each other."""
        history = self.histories(assignment).get(student)
        earlier = [one for one in history.submissions if one.arrived < time] if history else []
        return earlier[self.choose(assignment, History(history.members, earlier))] if history and earlier else None

    def _row(self, assignment: str, student: str, submission: Submission) -> Row:
        """Return as much of a `status.rows` row as `late_days.charge` needs."""
        due, zone = self._dues.get(assignment), self._syllabus.timezone
        late = status._late(submission.time, due, None)
        if late:
            with contextlib.suppress(ValueError):  # nbgrader's MissingEntry
                stored = self._gradebook.find_submission(assignment, student).extension
                extension = stored and Extensions(self._grading, assignment, zone).length(student, due, stored)
                late = status._late(submission.time, due, extension)
        span = calendar.lateness(submission.time, late, zone) if submission.time else None
        row = status._empty_row(assignment, student, {}, max_score=0)
        return row | {"timestamp": submission.time, "duedate": due, "late": late, "late_span": span}

    @cached_property
    def _syllabus(self) -> syllabus.Syllabus:
        return syllabus.load(self._grading.parent / syllabus.FILE)

    @cached_property
    def _dues(self) -> dict[str, datetime.datetime | None]:
        stored = {assignment.name: assignment.duedate for assignment in self._gradebook.assignments}
        names = {*stored, *self._syllabus._dues}
        return {name: Applied(self._grading, self._syllabus, name).due(stored.get(name)) for name in names}

    @cached_property
    def _dropped(self) -> set[str]:
        return enrollment.dropped(self._grading)

    @cached_property
    def _entries(self) -> set[tuple[str, str]]:
        return set(entered.read(self._grading))
