"""Dropped scores, free late days, and what a late penalty does to the total. `test_random_terms.py` combines them."""

import itertools
import random
from datetime import datetime, timedelta

import pytest

from autograder.grades import archive_migration, calendar, entered, late_days, lowest_scores, status, syllabus, waiting
from autograder.grades.final_grade import AREAS, CAPSTONE, EXERCISES, Points, block_of
from autograder.grades.late_charge import LateCharge
from autograder.grades.record import ClassGrades
from autograder.grades.score_log import Change
from autograder.grades.syllabus_file import SyllabusError
from autograder.reports import class_table, progress

HOMEWORK = """
use = ["a", "b", "c"]
[assignments]
a = {weight = 5}
b = {weight = 25}
c = {weight = 30}
exam = {weight = 40, points = 100}
"""


@pytest.fixture
def load(tmp_path):
    def load(text):
        (tmp_path / "course.toml").write_text(text)
        return syllabus.load(tmp_path / "course.toml")

    return load


def row(name, score, ungraded=0, **fields):
    parts = [status.Part("code", score, 100 - ungraded, False), status.Part("why", 0, ungraded, bool(ungraded))]
    graded = {"status": status.PENDING if ungraded else status.GRADED, "raw_score": score, "score": score}
    return status._empty_row(name, "ann", {"first_name": "Ann"}, 100) | graded | {"parts": parts} | fields


def late(name, due_day, days):
    due, by = datetime(2030, 1, due_day), timedelta(days=days)
    span = calendar.Span(by.days, by % timedelta(days=1))
    return row(name, 100, duedate=due, timestamp=due + by, late=by, late_span=span)


def test_the_dropped_scores_are_the_best_of_all_combinations():
    def average(names):
        return sum(weights[name] * credits[name] for name in names) / sum(weights[name] for name in names)

    rng = random.Random(0)
    for _case in range(300):
        weights = {name: rng.choice([0.5, 1, 2, 30]) for name in "abcdef"[: rng.randint(1, 6)]}
        credits = {name: rng.choice([0, 1, rng.random()]) for name in weights}
        count = rng.randint(1, 3)
        kept = weights.keys() - lowest_scores.choose(weights, credits, count)
        assert len(kept) == max(1, len(weights) - count)
        assert average(kept) == pytest.approx(max(map(average, itertools.combinations(weights, len(kept)))))


@pytest.mark.parametrize(
    ("rows", "dropped", "total"),
    [
        ([row("a", 30), row("b", 50), row("c", 100)], "b", Points(54)),  # not the lowest percentage
        ([row("a", 50), row("b", 50)], "c", Points(30, open=25.7)),
        ([row("a", 50), row("b", 50), row("c", 0, ungraded=100)], "c", Points(30, waiting=25.7)),
        ([row("a", 50), row("b", 50), row("c", 0, ungraded=10)], "c", Points(30)),  # it's dropped either way
        ([row("a", 0, status="excused"), row("b", 0), row("c", 100)], "b", Points(57.9)),
        ([row("a", 0, status="excused"), row("b", 0, status="excused"), row("c", 100)], "", Points(42.9)),
    ],
)
def test_a_dropped_weight_goes_to_the_other_homework(load, rows, dropped, total):
    block = block_of([*rows, row("exam", 0)], load("drop_lowest = 1" + HOMEWORK).scheme)
    assert (block._dropped, block.total) == (set(dropped), total)


def test_dropping_leaves_the_capstone_and_the_bonus_alone(load):
    block = block_of([row(name, 100) for name in EXERCISES[2:]], load("drop_lowest = 2").scheme)
    assert (block._dropped, block.scheme.worth(CAPSTONE), block.total.earned) == (set(EXERCISES[:2]), 64, 110)


@pytest.mark.parametrize(
    ("policy", "rows", "charges"),
    [
        ("percent_per_day = 10", [late("a", 1, 1.5), late("b", 10, 2)], [(0, 2, 1), (10, 1, 0)]),
        ("percent_per_day = 1", [late("a", 1, 20), late("b", 10, 3)], [(20, 0, 0), (0, 3, 0)]),
        ("percent_per_day = 10\nmax_percent = 20", [late("a", 1, 5), late("b", 10, 4)], [(20, 0, 0), (10, 3, 0)]),
        ('policy = "zero"', [late("a", 1, 4), late("b", 10, 3)], [(100, 0, 0), (0, 3, 0)]),
        ('policy = "zero"\ngrace_minutes = 15', [late("a", 1, 0.01), late("b", 10, 3.01)], [(0, 0, 0), (100, 0, 0)]),
    ],
)
def test_free_days_go_to_the_first_work_that_they_help(load, policy, rows, charges):
    rules = load(f"{HOMEWORK}[late]\nfree_days = 3\n{policy}")
    assert [charged["late_charge"] for charged in late_days.charge(rows, rules, ())] == charges


@pytest.mark.parametrize(("due_day", "is_final"), [(1, False), (20, True)])
def test_a_late_grade_waits_for_ungraded_work_that_may_need_its_days(load, due_day, is_final):
    rules = load(f"{HOMEWORK}[late]\nfree_days = 3\npercent_per_day = 10")
    ungraded = row("a", 0, status=status.NOT_GRADED, duedate=datetime(2030, 1, due_day))
    rows = late_days.mark_unsettled(late_days.charge([late("b", 10, 2)], rules, ()), [ungraded], rules)
    assert ClassGrades.from_rows(rows, rules.scheme).grades[0].is_final == is_final


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("drop_lowest = 7", "1: drop_lowest: .* which is 7"),
        ("drop_lowest = 1.5", "1: drop_lowest: Expected a whole number"),
        ("[assignments.capstone-banking]\ndroppable = true", "2: .* can't be dropped"),
        ("[assignments.capstone-banking]\nmax_free_days = 1", "2: .* requires free_days"),
        ("[late]\npercent_per_day = 5\nfree_days = -1", "3: late.free_days: Expected a whole number"),
        ('[late]\npolicy = "none"\nfree_days = 1', "3: late.free_days: .* already free"),
    ],
)
def test_a_rule_that_cannot_work_is_rejected(load, text, error):
    with pytest.raises(SyllabusError, match=error):
        load(text)


def test_points_awaiting_grading_allow_for_the_penalty_even_with_no_score_yet(load):
    pending = row("c", 0, ungraded=20, late_charge=LateCharge(50))
    assert block_of([pending], load(HOMEWORK).scheme).total.waiting == 3


def test_a_total_with_an_unconfirmed_score_is_not_final(load):
    flagged = row("c", 100, status=status.PENDING, parts=[status.Part("why", 100, 100, waits=True)])
    (student,) = ClassGrades.from_rows([flagged], load(HOMEWORK).scheme).students
    assert (student.course.total.earned, student.is_final) == (30, False)


@pytest.mark.parametrize(
    ("fields", "is_settled"),
    [
        ({}, True),
        ({"status": status.PENDING, "ungraded": 10}, True),
        ({"status": status.OUTDATED}, False),
        ({"doubt": waiting.Wait(waiting.FREE_DAYS, "a")}, False),
    ],
)
def test_a_pass_is_announced_only_if_grading_cannot_lower_the_total(load, fields, is_settled):
    rows, scheme = [row("b", 100), row("exam", 100), row("c", 90, **fields)], load(HOMEWORK).scheme
    own = progress.Progress([], [], block_of(rows, scheme), is_theirs=False)
    assert own.grade.passed
    assert ("Course passed" in own.result()) == is_settled
    assert ("may still fall" in " ".join(own.steps())) != is_settled
    assert ("course passed" in class_table.render(ClassGrades.from_rows(rows, scheme))) == (not fields)


@pytest.mark.parametrize(("raw_score", "points"), [(100, 8), (80, 8), (40, 4)])
def test_full_credit_does_not_absorb_a_late_penalty(raw_score, points):
    penalized = row("3.1-cap", raw_score) | {"score": 0.8 * raw_score, "late_submission_penalty": 0.2 * raw_score}
    assert block_of([penalized]).total.earned == points


@pytest.mark.parametrize(("adjustment", "total"), [(5, 59), (-27, 27), (50, 64)])
def test_an_adjustment_to_the_capstone_is_not_lost_in_a_full_area(adjustment, total):
    parts = [status.Part(area.task, area.task_points, area.task_points, False) for area in AREAS[:4]]
    parts += [status.Part("documents-", 0, 10, False), status.Part("bonus-", 0, 10, False)]
    change = Change(CAPSTONE, "ann", None, adjustment, 100, "", "command", is_adjustment=True)
    adjusted = entered.adjust(row(CAPSTONE, 54, parts=parts), {(CAPSTONE, "ann"): change})
    assert block_of([adjusted]).total.earned == total


@pytest.mark.parametrize(
    ("text", "rows", "total"),
    [
        ("", [row("3.1-cap", 30), row("3.2-resilience", 100) | {"score": 80}, row("3.3-backup", 30)], 13.7),
        ("use = ['3.1-cap', 'capstone-banking']", [row("3.1-cap", 50), row(CAPSTONE, 33)], 37.0),
        (HOMEWORK, [row("a", 0, status="excused"), row("b", 65), row("c", 65), row("exam", 65)], 65.0),
        ("drop_lowest = 1" + HOMEWORK, [row("a", 75), row("b", 10), row("c", 95), row("exam", 51)], 75.7),
    ],
)
def test_an_old_archive_gets_the_totals_that_release_0_5_computed(load, text, rows, total):
    assert archive_migration.totals(ClassGrades.from_rows(rows, load(text).scheme))["ann"].points == total


def test_only_the_total_is_rounded(load):
    """Each contribution ends in .x5, so rounding them first would give a passing 80."""
    rows = [row("a", 79), row("b", 79.8), row("c", 79.5), row("exam", 80.125)]
    block = block_of(rows, load(HOMEWORK).scheme)
    assert round(sum(points.earned for points in block.exercises.values()), 1) == 80
    assert (block.total.earned, block.passed) == (79.8, False)


def test_the_class_table_has_a_row_for_each_student(load):
    rows = [row("a", 0), row("b", 50, ungraded=10), row("c", 50, late_submission_penalty=5)]
    table = class_table.render(ClassGrades.from_rows(rows, load("drop_lowest = 1" + HOMEWORK).scheme))
    assert table.splitlines()[:5] == [
        "Student  Full name        a        b        c  Course total",
        "                    of 100   of 100   of 100         of 100",
        "ann      Ann             0~      50*      50!            30  not final; up to 2.7 points awaiting grading",
        "",
        "* not final   ! late penalty   ~ dropped from the total",
    ]
