"""Recovers the totals of a term that was archived by release 0.5.0 or earlier, which didn't store them.

Those releases took a late penalty off the score before applying `full_credit`, and rounded each weight and each
contribution to a tenth. They counted a missing exam score as 0, and work without a time as on time.
"""

from collections.abc import Mapping
from fractions import Fraction
from math import floor

from autograder.grades import archived, lowest_scores
from autograder.grades.final_grade import AREAS, BONUS, CAPSTONE, POINTS, Scheme, credits_of, round_half_up
from autograder.grades.record import ClassGrades
from autograder.grades.score_log import EXCUSED
from autograder.grades.text import Row


def totals(record: ClassGrades) -> dict[str, archived.Total]:
    found = {}
    for student in record.students:
        rows = [grade.row for grade in student.counted]
        found[student.id] = archived.total(_total({row["assignment"]: row for row in rows}, record.scheme), rows)
    return found


def _total(rows: Mapping[str, Row], scheme: Scheme) -> float:
    def credit(name: str, task: str = "") -> float:
        core = 1.0 if task == BONUS.task else scheme.cores[name]
        return credits_of(_penalized(rows[name]), core, task).earned if name in rows else 0.0

    names = [name for name in scheme.cores if rows.get(name, {}).get("status") != EXCUSED]
    weights = {name: scheme.worth(name) for name in names if not scheme.is_extra(name)}
    if not any(weights.values()):
        return 0.0
    points = _in_tenths(weights, POINTS)
    pool = {name: weight for name, weight in weights.items() if name in scheme._droppable}
    if dropped := lowest_scores.choose(pool, {name: credit(name) for name in pool}, scheme._drop_lowest):
        kept = {name: weight for name, weight in pool.items() if name not in dropped}
        points |= dict.fromkeys(dropped, 0.0) | _in_tenths(kept, sum(points[name] for name in pool))

    extras = [round(scheme.worth(name), 1) * credit(name) for name in names if scheme.is_extra(name)]
    required = [worth * credit(name) for name, worth in points.items() if name != CAPSTONE]
    if CAPSTONE in points:
        tasks = _in_tenths({area.task: area.task_points for area in AREAS if area is not BONUS}, points[CAPSTONE])
        required += [worth * credit(CAPSTONE, task) for task, worth in tasks.items()]
        extras.append(BONUS.task_points * credit(CAPSTONE, BONUS.task))
    return round(sum(map(round_half_up, required)) + min(scheme.bonus, sum(map(round_half_up, extras))), 1)


def _penalized(row: Row) -> Row:
    """Move the late penalty into the cells' scores, where `full_credit` can absorb it."""
    if not row["raw_score"]:
        return row
    kept = row["score"] / row["raw_score"]
    return {**row, "parts": [part._replace(score=part.score * kept) for part in row["parts"]]}


def _in_tenths(weights: Mapping[str, float], total: float) -> dict[str, float]:
    """Split `total` into tenths by the largest remainder method."""
    exact = {name: Fraction(weight).limit_denominator() for name, weight in weights.items()}  # so that ties stay ties
    quotas = {name: weight * round(total * 10) / sum(exact.values()) for name, weight in exact.items()}
    tenths = {name: floor(quota) for name, quota in quotas.items()}
    for name in sorted(quotas, key=lambda name: tenths[name] - quotas[name])[
        : round(total * 10) - sum(tenths.values())
    ]:
        tenths[name] += 1
    return {name: count / 10 for name, count in tenths.items()}
