"""The manual grading of written answers that a student has since changed. It no longer counts, but it isn't lost."""

from pathlib import Path
from typing import NamedTuple

from autograder.submissions.files import _read_json_object, _write_json_object


class Grading(NamedTuple):
    score: float | None
    points: float
    extra_credit: float | None
    comment: str | None  # includes the rubric's ticks

    def score_out_of(self, points: float) -> float | None:
        if self.score is None or points == self.points:
            return self.score
        return round(self.score * points / self.points, 2) if self.points else None


class SetAside:
    """One notebook's earlier gradings, by cell and by the digest of the answer (`recording.answers_in`)."""

    def __init__(self, grading: Path, student: str, assignment: str, notebook: str) -> None:
        self._path = grading / "history" / student / assignment / "set-aside" / f"{notebook}.json"
        self._cells: dict[str, dict[str, Grading]] = {}  # oldest first
        try:
            for cell, by_answer in _read_json_object(self._path).items():
                self._cells[cell] = {answer: Grading(**saved) for answer, saved in by_answer.items()}
        except TypeError, AttributeError:  # the score history still has the scores
            self._cells = {}

    def latest(self, cell: str) -> Grading | None:
        return next(reversed(self._cells.get(cell, {}).values()), None)

    def find(self, cell: str, answer: str) -> Grading | None:
        return self._cells.get(cell, {}).get(answer)

    def add(self, cell: str, answer: str, grading: Grading) -> None:
        by_answer = self._cells.setdefault(cell, {})
        by_answer.pop(answer, None)  # so that it becomes the latest
        by_answer[answer] = grading
        self._write()

    def remove(self, cell: str, answer: str) -> None:
        del self._cells[cell][answer]
        self._write()

    def _write(self) -> None:
        content = {}
        for cell, by_answer in self._cells.items():
            content[cell] = {answer: grading._asdict() for answer, grading in by_answer.items()}
        _write_json_object(self._path, content)
