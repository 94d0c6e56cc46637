"""A term's grades, worked out from the rules in the manual. It shares no code with the grader and sees no files."""

import itertools
import math
import random
from collections import defaultdict
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import NamedTuple

SOLO, PAIR, EXAM = "counter", "project", "exam"  # each is out of 10, and a notebook's written answer is worth 5
DUE = {SOLO: datetime(2026, 3, 2, 23, 59), PAIR: datetime(2026, 3, 3, 23, 59)}
BLANK, EXCUSED = "", "EX"


class Work(NamedTuple):
    time: datetime
    code_points: int  # 0 if the notebook is untouched
    answer: str


@dataclass
class Expected:
    score: float | None = None
    best: float = 0  # once the written answer is graded
    is_final: bool = False
    is_excused: bool = False
    is_waiting: bool = False
    notebook_score: float | None = None
    kept: float = 1  # the fraction of the score that the late penalty leaves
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
        self.sent: dict[tuple[str, str], list[Work]] = defaultdict(list)
        self.extension_days: dict[tuple[str, str], int] = {}
        self.entered: dict[tuple[str, str], float | str] = {}
        self.adjustments: dict[tuple[str, str], float] = {}
        self.marks: dict[tuple[str, str, str], float] = {}  # by the answer, too

    def members(self, name: str, student: str) -> list[str]:
        return self.team if name == PAIR and student in self.team else [student]

    def versions(self, name: str, student: str) -> list[Work]:
        return sorted(work for member in self.members(name, student) for work in self.sent[name, member])

    def work(self, name: str, student: str, before: datetime = datetime.max) -> Work | None:
        """Return the latest work, unless it can only score zero and earlier work can do better."""

        def rank(work: Work) -> tuple[bool, int, datetime]:
            can_score = [self._can_score(name, member, work) for member in self.members(name, student)]
            return work.code_points > 0, sum(can_score), work.time

        return max((work for work in self.versions(name, student) if work.time < before), key=rank, default=None)

    def _can_score(self, name: str, student: str, work: Work) -> bool:
        earlier = {other: self.work(other, student, before=work.time) for other in DUE if other != name}
        return self._charges(student, earlier | {name: work}, even_if_entered=name)[name][0] > 0

    def _charges(self, student: str, works: dict[str, Work | None], even_if_entered: str = "") -> dict[str, tuple]:
        """Return the fraction of its score that each submission keeps, and the free days that it takes."""
        charges, balance = {}, self.free_days
        for name in sorted(filter(works.get, DUE), key=lambda name: works[name].time):
            extension = max(self.extension_days.get((name, member), 0) for member in self.members(name, student))
            late = works[name].time - DUE[name] - timedelta(days=extension)
            days = math.ceil(late / timedelta(days=1)) if late > timedelta(minutes=self.grace_minutes) else 0
            has_penalty = name == even_if_entered or (name, student) not in self.entered
            free = min(days, balance) if has_penalty and self._kept(days - min(days, balance)) > self._kept(days) else 0
            balance -= free
            charges[name] = self._kept(days - free), free
        return charges

    def grades(self, student: str) -> dict[str, Expected]:
        grades = {name: Expected() for name in self.weights}
        grades[EXAM].is_waiting, grades[EXAM].best = True, 10
        works = {name: self.work(name, student) for name in DUE}
        for name, (kept, free_days) in self._charges(student, works).items():
            grade, work = grades[name], works[name]
            mark = self.marks.get((name, student, work.answer))
            grade.free_days = free_days
            grade.comment = "" if mark is None else f"Worth {mark}."
            grade.is_final = work.answer == BLANK or mark is not None
            grade.is_waiting = not grade.is_final
            points = min(10, max(0, work.code_points + (mark or 0) + self.adjustments.get((name, student), 0)))
            grade.score = grade.notebook_score = points * kept
            grade.best = grade.score if grade.is_final else min(10, points + 5) * kept
            grade.kept = kept
        for name, grade in grades.items():
            if (entry := self.entered.get((name, student))) is not None:
                grade.is_final, grade.is_waiting, grade.is_excused = True, False, entry == EXCUSED
                grade.score = None if grade.is_excused else float(entry)
                grade.best, grade.kept = grade.score or 0, 1
        return grades

    def _kept(self, days: int) -> float:
        return 1 - min(self.max_percent, days * self.percent_per_day) / 100

    def total(self, student: str, at_best: bool = False) -> float | None:
        """Return the unrounded total, by trying every way to drop scores. It's None if everything is excused."""
        grades = {name: grade for name, grade in self.grades(student).items() if not grade.is_excused}
        # The penalty applies to what's left after the cap at full credit.
        scores = {
            name: min(grade.kept, 10 * (grade.best if at_best else grade.score or 0) / self.full_credit)
            for name, grade in grades.items()
        }

        def weight(names):
            return sum(self.weights[name] for name in names)

        def earned(names):
            return sum(self.weights[name] * scores[name] for name in names)

        pool = scores.keys() & self.droppable
        choices = itertools.combinations(pool, max(1, len(pool) - self.drop_lowest))
        average = max((earned(kept) / weight(kept) for kept in choices), default=0)
        return 100 * (earned(scores.keys() - pool) + average * weight(pool)) / weight(scores) if scores else None
