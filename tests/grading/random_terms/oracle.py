"""A term's grades, worked out from the rules in the manual. It shares no code with the grader and sees no files."""

import itertools
import math
import random
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import NamedTuple

SOLO, PAIR, EXAM = "counter", "project", "exam"  # each is out of 10, and a notebook's written answer is worth 5
DUE = {SOLO: datetime(2026, 3, 2, 23, 59), PAIR: datetime(2026, 3, 3, 23, 59)}
BLANK, EXCUSED = "", "EX"


class Work(NamedTuple):
    time: datetime
    code_points: int
    answer: str


@dataclass
class Expected:
    score: float | None = None
    best: float = 0  # once the written answer is graded
    is_final: bool = False
    is_excused: bool = False
    notebook_score: float | None = None
    free_days: int = 0
    comment: str = ""


class Oracle:
    def __init__(self, rng: random.Random, students: list[str]) -> None:
        self.students = students
        self.team = students[:2]
        self.percent_per_day, self.max_percent = rng.choice([(10, 100), (25, 50), (30, 100), (100, 100)])
        self.grace_minutes = rng.choice([0, 120])
        self.free_days = rng.choice([0, 2, 3])
        self.full_credit = rng.choice([80, 100])
        self.drop_lowest = rng.choice([0, 1])
        self.droppable = rng.choice([{SOLO, PAIR}, {SOLO, PAIR, EXAM}])
        self.weights = {name: rng.randint(1, 5) for name in (SOLO, PAIR, EXAM)}
        # By assignment and student:
        self.sent: dict[tuple[str, str], Work] = {}
        self.extension_days: dict[tuple[str, str], int] = {}
        self.entered: dict[tuple[str, str], float | str] = {}
        self.marks: dict[tuple[str, str, str], float] = {}  # by the answer, too

    def members(self, name: str, student: str) -> list[str]:
        return self.team if name == PAIR and student in self.team else [student]

    def work(self, name: str, student: str) -> Work | None:
        sent = [self.sent.get((name, member)) for member in self.members(name, student)]
        return max(filter(None, sent), default=None)

    def grades(self, student: str) -> dict[str, Expected]:
        grades = {name: Expected() for name in self.weights}
        balance = self.free_days
        submitted = {name: work for name in DUE if (work := self.work(name, student))}
        for name, work in sorted(submitted.items(), key=lambda item: item[1].time):
            grade = grades[name]
            extension = max(self.extension_days.get((name, member), 0) for member in self.members(name, student))
            late = work.time - DUE[name] - timedelta(days=extension)
            days = math.ceil(late / timedelta(days=1)) if late > timedelta(minutes=self.grace_minutes) else 0
            if (name, student) not in self.entered and self._kept(days - min(days, balance)) > self._kept(days):
                grade.free_days = min(days, balance)
            balance -= grade.free_days
            kept = self._kept(days - grade.free_days)
            mark = self.marks.get((name, student, work.answer))
            grade.comment = "" if mark is None else f"Worth {mark}."
            grade.is_final = work.answer == BLANK or mark is not None
            grade.score = grade.notebook_score = (work.code_points + (mark or 0)) * kept
            grade.best = grade.score if grade.is_final else grade.score + 5 * kept
        for name, grade in grades.items():
            if (entry := self.entered.get((name, student))) is not None:
                grade.is_final, grade.is_excused = True, entry == EXCUSED
                grade.score = None if grade.is_excused else float(entry)
                grade.best = grade.score or 0
        return grades

    def _kept(self, days: int) -> float:
        return 1 - min(self.max_percent, days * self.percent_per_day) / 100

    def total(self, scores: dict[str, float]) -> float:
        """Return the unrounded total of the scores that aren't excused, by trying every way to drop them."""

        def weight(names):
            return sum(self.weights[name] for name in names)

        def earned(names):
            return sum(self.weights[name] * min(1, 10 * scores[name] / self.full_credit) for name in names)

        pool = scores.keys() & self.droppable
        choices = itertools.combinations(pool, max(1, len(pool) - self.drop_lowest))
        average = max((earned(kept) / weight(kept) for kept in choices), default=0)
        return 100 * (earned(scores.keys() - pool) + average * weight(pool)) / weight(scores) if scores else 0
