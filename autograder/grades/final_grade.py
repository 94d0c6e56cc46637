"""Computes the course grade from the chapter exercises and the capstone, area by area.

1. A chapter exercise earns its full weight at 80 of its 100 points (its *core*), and is prorated below that.
   A late penalty then takes the same fraction of that credit as it took of the score.
2. The capstone is one assignment that spans all areas. The prefix of a cell's ID names its area, and each area's weight
   is prorated by the score of those cells.
3. Ungraded work isn't a zero. Its points are `waiting` if it was submitted, and `open` if it wasn't.
4. The pass mark is 80 points. Five areas add up to 100, and up to 10 bonus points count too.
5. The capstone's ledger is extra credit. It's prorated, and shares the bonus cap with the capstone's optional work.
6. An excused assignment is removed from that student's total, and their other weights are scaled back up to 100.
7. An optional exercise isn't part of the grade unless `course.toml` gives it a weight.
8. With `drop_lowest`, the assignments that hurt a student most are dropped, and the other droppable ones share their
   weight. Missing and ungraded work counts as 0 in that choice, which is made again whenever a score changes.

Nothing is rounded until the end, when the total and each of its parts are rounded half up to a tenth of a point.

These are the defaults. `course.toml` can change them, which gives the course a different `Scheme`.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import floor
from typing import Any, NamedTuple

from autograder.grades import lowest_scores
from autograder.grades.late_charge import LateCharge
from autograder.grades.score_log import EXCUSED
from autograder.grades.status import NOT_COLLECTED, NOT_GRADED, NOT_SUBMITTED, OUTDATED, UNGRADABLE, Part
from faultlab.i18n import N_

PASSED_AT = 80  # the default pass mark
POINTS = 100
CORE = 0.8  # the fraction of a chapter exercise's score that earns its full weight (rule 1)
CAPSTONE = "capstone-banking"
LEDGER = "capstone-ledger"
ADJUSTMENT = "staff adjustment"  # the name of the `Part` that `faultlab score --adjust` adds


@dataclass(frozen=True)
class Area:
    """A topic that's worth part of the grade.

    `exercises` has its chapter exercises' weights. `task_points` is the weight of the capstone's cells whose IDs start
    with `task`. Assignments in `extra_credit` make up for points missed in the area, but don't raise its maximum."""

    key: str
    title: str
    task: str
    task_points: float
    exercises: Mapping[str, float] = field(default_factory=dict)
    extra_credit: Mapping[str, float] = field(default_factory=dict)

    @property
    def points(self) -> float:
        return self.task_points + sum(self.exercises.values())


AREAS = (
    Area("cap", N_("CAP analysis"), "cap-", 15, {"3.1-cap": 10}),
    Area(
        "resilience", N_("Resilience patterns"), "resilience-", 15, {"3.2-resilience": 8, "3.7-controller-responder": 2}
    ),
    Area("recovery", N_("Recovery"), "recovery-", 15, {"3.3-backup": 5, "3.4-disaster-recovery": 5}),
    Area("consistency", N_("Consistency"), "consistency-", 9, {"3.5-consensus": 3, "3.6-consistency": 3}),
    Area("documentation", N_("Documentation"), "documents-", 10),
    Area("bonus", N_("Bonus"), "bonus-", 10, extra_credit={LEDGER: 10}),
)
BONUS = AREAS[-1]
EXERCISES = (*sorted(name for area in AREAS for name in area.exercises), CAPSTONE, *BONUS.extra_credit)
# Chapter exercises outside the default grade. A course must opt in, so that an upgrade doesn't change its grades.
_OPTIONAL = ("3.8-operations",)
_BUILT_IN = (*EXERCISES, *_OPTIONAL)
_OTHER = Area("other", N_("Other assignments"), task="", task_points=0)


@dataclass(frozen=True)
class Scheme:
    """How assignments add up to the grade. `cores` maps each one to the fraction of its score that counts in full.

    `bonus` is the cap on the bonus area, whose `task_points` are for the capstone's optional work."""

    areas: tuple[Area, ...]
    cores: Mapping[str, float]
    pass_mark: float
    bonus: float
    _drop_lowest: int = field(default=0, repr=False)
    _droppable: frozenset[str] = field(default=frozenset(), repr=False)

    def points(self, area: Area) -> float:
        return self.bonus if area.key == BONUS.key else area.points

    def worth(self, exercise: str) -> float:
        """Return the most that an exercise can add to the course grade, not counting the capstone's optional work."""
        if exercise == CAPSTONE:
            return sum(area.task_points for area in self.areas if area.key != BONUS.key)
        return sum(area.exercises.get(exercise, 0) + area.extra_credit.get(exercise, 0) for area in self.areas)

    def is_extra(self, exercise: str) -> bool:
        return any(exercise in area.extra_credit for area in self.areas)

    def weights(self) -> dict[str, Weight]:
        return {name: Weight(self.worth(name), core, self.is_extra(name)) for name, core in self.cores.items()}

    def _without(self, excused: set[str]) -> Scheme:
        """Return the scheme for a student with these excusals. It has no areas if nothing that counts is left."""
        if excused.isdisjoint(self.cores):
            return self
        remaining = {name: weight for name, weight in self.weights().items() if name not in excused}
        if not any(weight.points for weight in remaining.values() if not weight.is_extra):
            return Scheme(areas=(), cores={}, pass_mark=self.pass_mark, bonus=0)
        return scheme_of(remaining, self.pass_mark, self.bonus)

    def _dropping(self, dropped: frozenset[str], droppable: Mapping[str, float]) -> Scheme:
        """Return the scheme in which the rest of `droppable` has the weight of the `dropped` assignments."""
        if not dropped:
            return self
        kept = {name: weight for name, weight in droppable.items() if name not in dropped}
        points = {name: self.worth(name) for name in self.cores if name not in dropped}
        points |= _scaled(kept, sum(map(self.worth, droppable)))
        weights = {name: Weight(value, self.cores[name], self.is_extra(name)) for name, value in points.items()}
        return scheme_of(weights, self.pass_mark, self.bonus)


_DEFAULT_CORES = dict.fromkeys(EXERCISES, CORE) | {CAPSTONE: 1.0, LEDGER: 1.0}
DEFAULT = Scheme(AREAS, _DEFAULT_CORES, pass_mark=PASSED_AT, bonus=BONUS.points)


def worth(exercise: str) -> float:
    return DEFAULT.worth(exercise)


class Weight(NamedTuple):
    """An assignment's weight. It's in course points for extra credit, and relative otherwise."""

    points: float
    core: float
    is_extra: bool


def scheme_of(weights: Mapping[str, Weight], pass_mark: float, max_bonus: float) -> Scheme:
    """Build the scheme for a course with these assignments. Areas without points are left out."""
    names = [name for name in EXERCISES if name in weights] + [name for name in weights if name not in EXERCISES]
    points = _scaled({name: weights[name].points for name in names if not weights[name].is_extra}, POINTS)
    capstone_points = points.pop(CAPSTONE, 0)
    task_points = _scaled({area.key: area.task_points for area in AREAS if area is not BONUS}, capstone_points)
    areas = []
    for area in AREAS[:-1]:  # all but BONUS
        exercises = {name: points.pop(name) for name in area.exercises if name in points}
        areas.append(replace(area, task_points=task_points[area.key], exercises=exercises))
    areas.append(replace(_OTHER, exercises=points))  # the assignments that no area has claimed
    areas = [area for area in areas if area.points]
    extra = {name: min(weights[name].points, max_bonus) for name in names if weights[name].is_extra}
    optional_points = BONUS.task_points if CAPSTONE in weights else 0
    bonus = min(max_bonus, optional_points + sum(extra.values()))
    if bonus:
        areas.append(replace(BONUS, task_points=optional_points, extra_credit=extra))
    cores = {name: weights[name].core for name in names}
    return Scheme(tuple(areas), cores, pass_mark=pass_mark, bonus=bonus)


def _scaled(weights: Mapping[str, float], total: float) -> dict[str, float]:
    total_weight = sum(weights.values())
    return {name: weight * total / total_weight for name, weight in weights.items()}


@dataclass(frozen=True)
class Points:
    """Course points: `earned` so far, `waiting` for a submission to be graded, and `open` until work is submitted.

    The rest of the maximum has been lost, although a resubmission can win it back."""

    earned: float = 0.0
    waiting: float = 0.0
    open: float = 0.0

    def __add__(self, other: Points) -> Points:
        return Points(self.earned + other.earned, self.waiting + other.waiting, self.open + other.open)

    @property
    def possible(self) -> float:
        return self.earned + self.waiting + self.open

    def rounded(self) -> Points:
        earned, if_graded, possible = map(round_half_up, (self.earned, self.earned + self.waiting, self.possible))
        return Points(earned, waiting=round(if_graded - earned, 1), open=round(possible - if_graded, 1))


@dataclass(frozen=True)
class Block:
    """One student's course grade, by area and by exercise."""

    total: Points
    areas: dict[str, Points]
    exercises: dict[str, Points]
    scheme: Scheme = DEFAULT
    _dropped: frozenset[str] = field(default=frozenset(), repr=False)
    _may_fall: bool = field(default=False, repr=False, compare=False)

    @property
    def _is_excused(self) -> bool:
        """Whether the student is excused from everything that counts, and so has no total."""
        return not self.scheme.areas

    @property
    def passed(self) -> bool:
        return self.total.earned >= self.scheme.pass_mark


def block_of(rows: Iterable[Mapping[str, Any]], scheme: Scheme = DEFAULT) -> Block:
    """Compute the course grade from one student's `status.rows`."""
    row_by_name = {row["assignment"]: row for row in rows}
    own = scheme._without({name for name, row in row_by_name.items() if row["status"] == EXCUSED})
    block = _with_drops(row_by_name, own, scheme) if scheme._drop_lowest else _add_up(row_by_name, own, listed=scheme)
    areas = {key: points.rounded() for key, points in block.areas.items()}
    exercises = {name: points.rounded() for name, points in block.exercises.items()}
    return replace(block, total=block.total.rounded(), areas=areas, exercises=exercises)


def _with_drops(row_by_name: Mapping[str, Mapping[str, Any]], own: Scheme, scheme: Scheme) -> Block:
    weights = {name: scheme.worth(name) for name in own.cores if name in scheme._droppable}
    credits = {name: credits_of(row_by_name.get(name), own.cores[name]) for name in weights}

    def after_dropping(assumed: Mapping[str, float]) -> Block:
        dropped = lowest_scores.choose(weights, assumed, scheme._drop_lowest)
        return replace(_add_up(row_by_name, own._dropping(dropped, weights), listed=scheme), _dropped=dropped)

    block = after_dropping({name: credit.earned for name, credit in credits.items()})
    # New scores can change what's dropped, so the total may gain more than its parts could.
    if_graded = after_dropping({name: credit.if_graded for name, credit in credits.items()}).total
    if_submitted = after_dropping({name: credit.if_submitted for name, credit in credits.items()}).total
    now = block.total
    waiting = max(now.waiting, if_graded.earned + if_graded.waiting - now.earned)
    still_open = max(0.0, if_submitted.possible - now.earned - waiting)
    return replace(block, total=Points(now.earned, waiting, still_open))


def _add_up(row_by_name: Mapping[str, Mapping[str, Any]], scheme: Scheme, listed: Scheme) -> Block:
    # Excused and dropped exercises and their areas are still listed, with no points.
    areas = {area.key: Points() for area in listed.areas}
    exercises = dict.fromkeys(listed.cores, Points())
    for area in scheme.areas:
        by_exercise = {}
        for name, weight in area.exercises.items():
            by_exercise[name] = _course_points(row_by_name.get(name), weight, scheme.cores[name])
        if area.task_points:
            core = 1.0 if area.key == BONUS.key else scheme.cores[CAPSTONE]
            by_exercise[CAPSTONE] = _course_points(row_by_name.get(CAPSTONE), area.task_points, core, task=area.task)
        for name, weight in area.extra_credit.items():
            extra = _course_points(row_by_name.get(name), weight, scheme.cores[name])
            by_exercise[name] = replace(extra, open=0.0)  # extra credit is optional, so it's never outstanding
        areas[area.key] = _capped(sum(by_exercise.values(), Points()), scheme.points(area))
        for name, points in by_exercise.items():
            exercises[name] += points
    weighted = [row for name, row in row_by_name.items() if name in listed.cores and listed.worth(name)]
    return Block(sum(areas.values(), Points()), areas, exercises, scheme, _may_fall=any(map(_may_fall, weighted)))


def _may_fall(row: Mapping[str, Any]) -> bool:
    """Whether settling this grade could take away points that count now."""
    if not row.get("score"):
        return False
    return (
        "doubt" in row or row["status"] == OUTDATED or any(part.waits and part.score for part in row.get("parts", ()))
    )


def _capped(points: Points, cap: float) -> Points:
    """Fill the cap with earned points first, then with those awaiting grading."""
    earned = min(points.earned, cap)
    waiting = min(points.waiting, cap - earned)
    return Points(earned, waiting, min(points.open, cap - earned - waiting))


def _course_points(row: Mapping[str, Any] | None, weight: float, core: float, task: str = "") -> Points:
    """Convert the score of the cells whose IDs start with `task` to course points, out of `weight`."""
    earned, if_graded, if_submitted = (credit * weight for credit in credits_of(row, core, task))
    return Points(earned, waiting=if_graded - earned, open=if_submitted - if_graded)


class _Credits(NamedTuple):
    """Fractions of an assignment's weight: now, and at best once it's graded or once it's submitted."""

    earned: float
    if_graded: float
    if_submitted: float


def credits_of(row: Mapping[str, Any] | None, core: float, task: str = "") -> _Credits:
    if row is None or (row["status"] == NOT_SUBMITTED and "doubt" not in row):
        return _Credits(0.0, 0.0, 1.0)
    if row["status"] in (NOT_SUBMITTED, NOT_GRADED, NOT_COLLECTED):
        return _Credits(0.0, 1.0, 1.0)
    # Points that are still to be graded will be penalized too. What an nbgrader plugin would deduct is unknown.
    after_penalty = 1 - (row.get("late_charge") or LateCharge()).percent / 100
    if row["status"] == UNGRADABLE:
        return _Credits(0.0, after_penalty, after_penalty)
    parts = _parts_of(_spread_adjustment(row["parts"]), task)
    max_score = sum(part.points for part in parts)
    if not max_score:
        return _Credits(0.0, 0.0, 0.0)
    # A late penalty applies to the whole assignment, so each area loses the same fraction of its score.
    raw_total = sum(part.score for part in row["parts"])
    fraction_kept = row["score"] / raw_total if raw_total else 1.0
    score = sum(part.score for part in parts)
    ungraded = sum(max(0.0, part.points - part.score) for part in _parts_of(row["parts"], task) if part.waits)
    credit = _credit(score / max_score, core)
    earned = credit * fraction_kept
    best = earned + (_credit((score + ungraded) / max_score, core) - credit) * after_penalty
    if row["status"] == OUTDATED or ("doubt" in row and row["doubt"].cause.may_rise):
        best = 1.0
    return _Credits(earned, best, best)


def room_in(part: Part, adjustment: float) -> float:
    """Return how much of an adjustment a cell can take. Added points never go to the capstone's optional work."""
    if adjustment < 0:
        return part.score
    return 0.0 if part.name.startswith(BONUS.task) else max(0.0, part.points - part.score)


def _spread_adjustment(parts: Sequence[Part]) -> list[Part]:
    """Share an adjustment among the cells that have room for it, so that a full area doesn't waste any."""
    cells = [part for part in parts if part.name != ADJUSTMENT]
    adjustment = sum(part.score for part in parts if part.name == ADJUSTMENT)
    room = sum(room_in(cell, adjustment) for cell in cells)
    if not (adjustment and room):
        return cells
    return [cell._replace(score=cell.score + adjustment * room_in(cell, adjustment) / room) for cell in cells]


def _parts_of(parts: Iterable[Part], task: str) -> list[Part]:
    """Select an area's cells. A capstone cell with no area, such as an instructor's own, is spread over all five."""
    prefixes = tuple(area.task for area in AREAS)
    area_fraction = sum(area.task_points for area in AREAS if area.task == task and area is not BONUS) / worth(CAPSTONE)
    selected = []
    for part in parts:
        if part.name.startswith(task):
            selected.append(part)
        elif area_fraction and not part.name.startswith(prefixes):
            selected.append(part._replace(score=part.score * area_fraction, points=part.points * area_fraction))
    return selected


def _credit(fraction: float, core: float) -> float:
    """Return the credit, from 0 to 1, for earning this fraction of the maximum score (rule 1)."""
    return max(0.0, min(1.0, fraction / core))


def round_half_up(points: float) -> float:
    # The 1e-6 absorbs floating-point error: depending on the order of the cells, 3.75 can be 3.7499999999999996.
    return floor(points * 10 + 0.5 + 1e-6) / 10
