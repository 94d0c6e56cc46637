"""What staff have released to each student. The gradebook and `scores/entered.jsonl` also hold drafts.

grading/history/<student>/<assignment>/.released  the manual scores and comments on the student's page
grading/scores/released.jsonl                         a score log with the released changes to entered scores
"""

import json
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

from autograder.grades import score_log, status, waiting
from autograder.grades.file_cache import until_changed
from autograder.grades.record import Grade
from autograder.grades.score_log import Change
from autograder.submissions import files
from autograder.submissions.student_ids import key
from faultlab.atomic import atomic_write

LOG = "scores/released.jsonl"
Marks = frozenset[str]  # from `score_mark` and `comment_mark`


class Page(NamedTuple):
    """The last feedback that was delivered."""

    marks: Marks = frozenset()
    fingerprint: str = ""  # of the grade at the time of rendering


def score_mark(cell: str, score: float | None, extra_credit: float | None) -> str:
    """Return a digest of a cell's manual score and extra credit, or "" if it has neither."""
    if score is None and not extra_credit:
        return ""
    return _digest(cell, None if score is None else float(score), float(extra_credit or 0))


def comment_mark(cell: str, comment: str | None) -> str:
    return _digest(cell, comment) if comment else ""


def _digest(*values: str | float | None) -> str:
    return files.digest(json.dumps(values).encode())[:16]


def fingerprint(grade: Grade | None, passed_over: str | None) -> str:
    """Digest what a page says about a grade. Work for an assignment that the course doesn't use has none."""
    return files.digest(repr([grade.student, *_facts(grade, passed_over)]).encode())[:16] if grade else "none"


def stamp(grade: Grade | None, passed_over: str | None, comments: Marks) -> str:
    """Return the digest that a page carries itself. It leaves out the student, so teammates' pages can be identical."""
    if grade is None:
        return "none"
    scores = sorted(f"{part.name} {part.score:.4f} {part.waits}" for part in grade.notebook.parts)
    return _digest(repr(_facts(grade, passed_over)), *scores, *sorted(comments))


def _facts(grade: Grade, passed_over: str | None) -> list[object]:
    work = grade.notebook
    times = [work.row[name] for name in ("timestamp", "duedate", "extension")]
    scores = [] if work.score is None else [work.score, *sorted(part.score for part in work.parts)]
    numbers = [*work.late, work.penalty, *scores]
    doubt = grade.waiting.cause.status if grade.waiting else None
    if doubt in (*status.STATUSES, waiting.FREE_DAYS.status):  # these can depend on work that a page doesn't know about
        doubt = None
    facts = [grade.entry and grade.entry.new, doubt, *times, *(f"{number:.4f}" for number in numbers)]
    if passed_over:  # the page says why this later submission doesn't count
        facts.append(passed_over)
    return facts


def read_page(grading: Path, assignment: str, student: str) -> Page:
    """If the file is missing or corrupted, nothing counts as released."""
    return find_page(grading, assignment, student) or Page()


def find_page(grading: Path, assignment: str, student: str) -> Page | None:
    """Return None if no feedback was ever delivered."""
    try:
        stored = json.loads(_path(grading, assignment, student).read_bytes())
        return Page(frozenset(stored["marks"]), stored["fingerprint"])
    except FileNotFoundError:
        return None
    except OSError, ValueError, KeyError, TypeError:
        return Page()


def write_page(grading: Path, assignment: str, student: str, page: Page) -> None:
    path = _path(grading, assignment, student)
    path.parent.mkdir(parents=True, exist_ok=True)
    atomic_write(path, json.dumps({"marks": sorted(page.marks), "fingerprint": page.fingerprint}))


def _path(grading: Path, assignment: str, student: str) -> Path:
    return grading.joinpath("history", student, assignment, ".released")  # the *.json files there are verdicts


def changes(grading: Path) -> Sequence[Change]:
    """Return the released changes to entered scores, oldest first."""
    return _read(grading / LOG)


@until_changed
def _read(path: Path) -> Sequence[Change]:
    return score_log.read(path)


def unreleased_changes(grading: Path) -> list[Change]:
    """Return the latest change to each entered score, if it differs from what the student can see."""
    shown = _latest(changes(grading))
    latest = _latest(score_log.read(grading / score_log.ENTERED))
    differing = [(change, shown.get(pair)) for pair, change in latest.items() if change != shown.get(pair)]
    return [change for change, old in differing if old or change.new is not None]


def release_changes(grading: Path, assignment: str, students: Iterable[str]) -> None:
    pairs = {(assignment, key(student)) for student in students}
    chosen = [change for change in unreleased_changes(grading) if (change.assignment, key(change.student)) in pairs]
    score_log.append(grading / LOG, chosen)


def _latest(log: Iterable[Change]) -> dict[tuple[str, str], Change]:
    return {(change.assignment, key(change.student)): change for change in log}
