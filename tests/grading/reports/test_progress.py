"""Where a learner stands: the gradebook read without nbgrader, the grade of the block, and what is said about both."""

import datetime
import json
import os
import re
import shutil
import sqlite3
import subprocess
import sys

import pytest
from nbformat.v4 import new_code_cell, new_output

from autograder.grades import final_grade
from autograder.grades import status as grade_status
from autograder.grades.final_grade import AREAS, CAPSTONE, LEDGER, Points, block_of
from autograder.grades.status import rows
from autograder.reports import last_run, progress
from autograder.workflow import grading_state, learner, sources
from autograder.workflow.course import Course, CourseError, trusted_in
from faultlab.authoring import build
from faultlab.checks.judging import RIGHT, STATUS_NAMES, Verdict
from faultlab.i18n import LANGUAGES, use_language

WHEN = datetime.datetime(2026, 1, 2, 3, 4, 5)
ALL = {"limit": 4.0, "start": 1.0, "essay": 0.0, "why": None}


@pytest.fixture(autouse=True)
def english(monkeypatch):
    monkeypatch.setattr("faultlab.i18n._current", ["en"])


# By learner: the machine's scores by cell, what else the gradebook has, and whether a run came to its end.
LEARNERS = {
    "complete": (ALL, {"why": {"manual_score": 3.5, "needs_manual_grade": False}}, True),
    "doubtful": ({**ALL, "limit": None}, {}, True),
    "ungradable": (dict.fromkeys(ALL), {}, True),
    "written": (ALL, {}, True),
    "outdated": (ALL, {"why": {"manual_score": 5.0, "needs_manual_grade": False}}, True),
    "half": (ALL, {}, False),
    "late": (ALL, {"late_submission_penalty": 2.0}, True),
    "praised": (ALL, {"limit": {"manual_score": 2.0, "extra_credit": 1.5}, "start": {"extra_credit": 0.5}}, True),
    "absent": None,
}


@pytest.fixture(scope="module")
def school(tiny):
    """A gradebook with every status that there is."""
    sources.register(tiny.course(), "counter")
    with tiny.course().api.gradebook as gradebook:
        gradebook.add_task_cell("essay", "counter", "counter", max_score=2, cell_type="markdown")
        gradebook.find_assignment("counter").duedate = WHEN
        for student, found in LEARNERS.items():
            gradebook.add_student(student, last_name=student[::-1])
            if found:
                enter(gradebook, student, *found[:2])
                about = {"metadata": {"faultlab": {"judged": "now" if found[2] else ""}}}
                tiny.write(tiny.root / "grading" / "autograded" / student / "counter" / "counter.ipynb", about)
        gradebook.db.commit()
    tiny.hand_in("outdated", tiny.filled(), when="2026-02-02 03:04:05")
    tiny.hand_in("sent", tiny.filled())
    tiny.write(tiny.root / "grading" / "submitted" / "brought" / "counter" / "counter.ipynb", tiny.filled())
    return tiny


def enter(gradebook, student, scores, more):
    submission = gradebook.add_submission("counter", student, timestamp=WHEN)
    submission.notebooks[0].late_submission_penalty = more.pop("late_submission_penalty", None)
    for grade in submission.notebooks[0].grades:
        score = scores.get(grade.name)
        grade.auto_score, grade.needs_manual_grade = score, score is None
        for name, value in more.get(grade.name, {}).items():
            setattr(grade, name, value)


def test_the_gradebook_says_the_same_with_and_without_nbgrader(school):
    course = school.course()
    with course.api.gradebook as gradebook:
        theirs = list(rows(gradebook, course.api.coursedir))
    ours = grading_state.rows(course)
    assert ours == theirs
    assert {row["status"] for row in ours} == set(grade_status.STATUSES)
    scores = {row["student_id"]: row["score"] for row in ours}
    assert (scores["late"], scores["praised"], scores["half"], scores["ungradable"]) == (3.0, 5.0, None, None)
    assert grading_state.rows(course, ("counter", "late")) == [row for row in theirs if row["student_id"] == "late"]


def test_progress_starts_without_nbgrader(school):
    """Which takes seconds to import."""
    script = (
        "from autograder.cli import main; main(['progress'], standalone_mode=False); import sys; print(*sys.modules)"
    )
    said = subprocess.check_output([sys.executable, "-c", script], cwd=school.root, env=school.environment, text=True)
    assert "late" in said and "autograder.reports.progress" in said
    assert not {"nbgrader", "sqlalchemy", "IPython"} & set(said.split())


# Gradebooks that cannot be read


def half_written(path):
    """As a program leaves the gradebook that is killed while it writes: with the journal that undoes the half."""
    work = path.with_name("work.db")
    shutil.copy(path, work)
    with sqlite3.connect(work, isolation_level=None) as database:
        database.execute("PRAGMA cache_size = 1")
        database.execute("BEGIN")
        database.execute("UPDATE grade SET auto_score = 77")
        database.execute("UPDATE source_cell SET source = source || hex(randomblob(9000))")
        for end in ("", "-journal"):
            shutil.copy(f"{work}{end}", f"{path}{end}")
        database.execute("ROLLBACK")


def in_use(path):
    database = sqlite3.connect(path, isolation_level=None)
    database.execute("BEGIN EXCLUSIVE")
    return database


@pytest.mark.parametrize(
    ("spoil", "says"),
    [
        (lambda path: path.unlink(), None),
        (lambda path: path.write_bytes(b""), None),
        (lambda path: path.write_bytes(b"no gradebook" * 99), "is corrupted"),
        (lambda path: path.write_bytes(path.read_bytes()[:30_000]), "is corrupted"),
        (
            lambda path: sqlite3.connect(path).execute("DROP TABLE base_cell"),
            "was created by a different version of nbgrader",
        ),
        (in_use, "is locked by another program"),
    ],
    ids=["missing", "empty", "no database", "cut off", "older", "in use"],
)
def test_a_gradebook_that_cannot_be_read_is_told_in_one_line_and_left_alone(school, monkeypatch, spoil, says):
    monkeypatch.setattr("autograder.grades.gradebook.PATIENCE_S", 0.01)
    path, kept = school.root / "grading" / "gradebook.db", school.root / "kept.db"
    shutil.copy(path, kept)
    open_still = spoil(path)
    before = path.read_bytes() if path.exists() else None
    try:
        if says:
            with pytest.raises(CourseError, match=says) as told:
                grading_state.rows(school.course())
            assert str(path) in str(told.value) and "\n" not in str(told.value)
        else:
            assert grading_state.rows(school.course()) == []
        assert (path.read_bytes() if path.exists() else None) == before
    finally:
        if isinstance(open_still, sqlite3.Connection):
            open_still.close()
        shutil.copy(kept, path)


def test_grades_are_there_after_a_program_was_killed_while_it_wrote(school):
    before = grading_state.rows(school.course())
    half_written(school.root / "grading" / "gradebook.db")
    assert grading_state.rows(school.course()) == before


# The grade of the block


def graded(name, share, status=grade_status.GRADED, waits=0.0, cells=("a",), points=100.0):
    """A row with that share of the points in each cell, and one more cell that waits for a person."""
    parts = [grade_status.Part(cell, share * points, points, False) for cell in cells]
    parts += [grade_status.Part("written", 0.0, waits, True)] if waits else []
    score, most = sum(part.score for part in parts), sum(part.points for part in parts)
    about = {"assignment": name, "student_id": "ann", "status": status, "parts": parts}
    return {**about, "score": score, "max_score": most, "late_submission_penalty": 0.0}


def test_the_areas_have_the_points_that_the_course_promises():
    assert {a.key: (a.points, a.task_points) for a in AREAS} == {
        "cap": (25, 15),
        "resilience": (25, 15),
        "recovery": (25, 15),
        "consistency": (15, 9),
        "documentation": (10, 10),
        "bonus": (10, 10),
    }


@pytest.mark.parametrize(
    ("row", "points"),
    [
        (graded("3.1-cap", 0.8), Points(10, 0, 15)),
        (graded("3.1-cap", 1.0), Points(10, 0, 15)),
        (graded("3.1-cap", 0.4), Points(5, 0, 15)),
        (graded("3.1-cap", 0.5, grade_status.PENDING, waits=20, points=80.0), Points(5, 2.5, 15)),
        (graded("3.1-cap", 0.4, grade_status.OUTDATED), Points(5, 5, 15)),
        ({**graded("3.1-cap", 0.8), "score": 40.0, "late_submission_penalty": 40.0}, Points(5, 0, 15)),
        ({"assignment": "3.1-cap", "status": grade_status.UNGRADABLE, "score": None, "parts": ()}, Points(0, 10, 15)),
        ({"assignment": "3.1-cap", "status": grade_status.NOT_SUBMITTED, "score": None, "parts": ()}, Points(0, 0, 25)),
    ],
)
def test_an_exercise_counts_in_full_from_its_core_on_and_what_is_not_graded_is_no_zero(row, points):
    assert block_of([row]).areas["cap"] == points


@pytest.mark.parametrize(("score", "points"), [(30, 3.8), (50, 6.3), (54, 6.8), (70, 8.8), (80, 10)])
def test_half_a_tenth_of_a_point_counts_for_the_learner(score, points):
    """8 points are worth one: 30 / 8 is 3.75."""
    assert block_of([graded("3.1-cap", score / 100)]).total.earned == points


def test_the_order_of_the_cells_changes_no_grade():
    scores = [0.1, 2.5, 0.25, 1, 0.2, 0, 0.25, 1, 2.5, 3, 0, 0]
    cells = [grade_status.Part(str(n), score, 3.0, False) for n, score in enumerate(scores)]
    row = {**graded("3.1-cap", 1.0), "score": sum(scores)}
    grades = {block_of([{**row, "parts": cells[n:] + cells[:n]}]).total for n in range(len(cells))}
    assert len(grades) == 1


def test_the_capstone_s_cells_belong_to_areas_whatever_their_number_and_points():
    cells = ["cap-order", "cap-why", "resilience-a", "recovery-a", "consistency-a", "documents-a", "bonus-a", "other"]
    grade = block_of([graded(final_grade.CAPSTONE, 0.5, cells=cells, points=7.0)])
    assert {key: points.earned for key, points in grade.areas.items()} == {
        "cap": 7.5,
        "resilience": 7.5,
        "recovery": 7.5,
        "consistency": 4.5,
        "documentation": 5.0,
        "bonus": 5.0,
    }
    assert (grade.total, grade.passed) == (Points(37, 0, 36), False)


def test_the_block_is_passed_at_80_and_has_at_most_110_points():
    cells = [f"{area.task}1" for area in AREAS]
    chapters = [graded(name, 1.0) for area in AREAS for name in area.exercises]
    best = block_of([*chapters, graded(final_grade.CAPSTONE, 1.2, cells=cells)])
    assert (best.total.earned, best.passed) == (110, True)
    assert block_of([*chapters, graded(final_grade.CAPSTONE, 0.6, cells=cells)]).total.earned == 80.4
    assert not block_of([*chapters, graded(final_grade.CAPSTONE, 0.59, cells=cells)]).passed


@pytest.mark.parametrize(
    ("optional_work", "ledger", "bonus"),
    [
        (graded(CAPSTONE, 0.3, cells=["bonus-a"]), None, Points(3, 0, 0)),
        (graded(CAPSTONE, 0.3, cells=["bonus-a"]), graded(LEDGER, 0.0), Points(3, 0, 0)),
        (graded(CAPSTONE, 0.3, cells=["bonus-a"]), graded(LEDGER, 0.5), Points(8, 0, 0)),
        (graded(CAPSTONE, 0.3, cells=["bonus-a"]), graded(LEDGER, 0.9), Points(10, 0, 0)),
        (graded(CAPSTONE, 0.3, cells=["bonus-a"]), graded(LEDGER, 0, grade_status.NOT_GRADED), Points(3, 7, 0)),
        (graded(CAPSTONE, 1.0, cells=["bonus-a"]), graded(LEDGER, 0, grade_status.NOT_GRADED), Points(10, 0, 0)),
        (graded(CAPSTONE, 0, grade_status.NOT_GRADED), graded(LEDGER, 0.8), Points(8, 2, 0)),
        (None, graded(LEDGER, 0.8), Points(8, 0, 2)),
    ],
)
def test_the_ledger_shares_the_bonus_cap(optional_work, ledger, bonus):
    assert block_of(filter(None, [optional_work, ledger])).areas["bonus"] == bonus


def test_the_ledger_lets_a_learner_pass_on_automatic_points_alone(alone):
    def solved(name):
        released = build.ROOT / "exercises" / "en" / name / f"{name}.ipynb"
        cells = [cell for cell in trusted_in(json.loads(released.read_text("utf-8"))) if cell.grade]
        parts = [grade_status.Part(c.grade_id, 0 if c.solution else c.points, c.points, c.solution) for c in cells]
        return {**graded(name, 1.0), "parts": parts, "score": sum(part.score for part in parts)}

    required = [solved(name) for name in final_grade.EXERCISES if name != LEDGER]
    assert (round(block_of(required).total.earned), block_of(required).passed) == (78, False)
    (alone.root / "exercises" / "en" / LEDGER).mkdir()
    assert progress.of_one(alone, required).next_step().endswith(f"payment service: `faultlab fetch {LEDGER}`.")
    with_ledger = block_of([*required, solved(LEDGER)])
    assert (round(with_ledger.total.earned), with_ledger.passed) == (88, True)


# What is not handed in


def shown(status, language):
    """A test cell as a notebook is saved after its check has run."""
    use_language(language)
    card = Verdict("x", status, title="a counter starts at zero")._repr_mimebundle_()
    about = {"nbgrader": {"grade": True, "solution": False, "grade_id": status}}
    outputs = [new_output("stream", text="✓ mine\n"), new_output("display_data", card)]
    return new_code_cell("check('x', X)", outputs=outputs, metadata=about)


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_saved_notebook_tells_which_checks_were_right(tmp_path, language):
    path = tmp_path / "counter.ipynb"
    cells = [shown(status, language) for status in (RIGHT, *STATUS_NAMES)]
    answer = new_code_cell("x", outputs=cells[0].outputs, metadata={"nbgrader": {"grade": False, "solution": True}})
    cells.append(new_code_cell("check('x', X)", metadata=cells[0].metadata))
    path.write_text(json.dumps({"cells": [answer, *cells]}), encoding="utf-8")
    assert last_run.last_run(path) == (2, len(cells))
    path.write_text(json.dumps({"cells": [answer]}), encoding="utf-8")
    assert last_run.last_run(path) is None
    path.write_bytes(path.read_bytes()[:99])
    assert last_run.last_run(path) is None


# What is said


@pytest.fixture
def alone(tmp_path, monkeypatch, tiny_class):
    """The folder of somebody who studies alone, and has done nothing yet."""
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    for name in ("3.1-cap", "3.2-resilience"):
        tiny_class.write(tmp_path / "exercises" / "en" / name / f"{name}.ipynb", tiny_class.assignment())
    return Course(tmp_path)


def test_somebody_new_is_told_where_to_begin(alone):
    said = progress.summary(alone)
    assert said.splitlines()[0] == "Nothing has been graded yet."
    assert "faultlab fetch 3.2-resilience" in said
    assert progress.summary(alone, "nobody").startswith("No grades found for student nobody.")


def test_what_is_begun_and_what_is_handed_in_lead_to_the_next_step(alone):
    learner.fetch(alone, "3.2-resilience")
    said = progress.summary(alone)
    assert "3.2-resilience  fetched, not submitted" in said and "last run" not in said
    assert "Next, work on the exercise in `work/3.2-resilience`." in said
    os.makedirs(alone.root / "grading/exchange/reliability/inbound/ann+3.2-resilience+2026-01-02 03:04:05.000000 UTC+x")
    assert "Next, run `faultlab grade 3.2-resilience` to grade your submission." in progress.summary(alone)


def test_one_learner_sees_exercises_areas_and_what_is_missing(alone):
    rows = [graded("3.1-cap", 0.4, grade_status.PENDING, waits=20, points=80.0), graded("own", 0.5)]
    found = progress.of_one(alone, rows)
    lines = {line.split("  ")[0]: line.split() for line in str(found).splitlines()}
    assert lines["3.1-cap"][1:6] == ["4", "10", "32", "of", "100"]
    assert lines["CAP analysis"][-4:] == ["4", "25", "2.5", "15"]
    assert "4 course points so far. The pass mark for the whole course is 80." in str(found)
    assert "To score your written answers in 3.1-cap" in str(found)


def test_a_last_run_is_reported_once_a_check_has_been_run(alone):
    path = learner.fetch(alone, "3.2-resilience")[0] / "3.2-resilience.ipynb"
    assert last_run.last_run(path) is None
    notebook = json.loads(path.read_text("utf-8"))
    notebook["cells"][3] = shown("wrong", "en")
    path.write_text(json.dumps(notebook), encoding="utf-8")
    assert "3.2-resilience  0 of 2 checks passed in the last run" in progress.summary(alone)


@pytest.mark.parametrize("language", LANGUAGES)
def test_columns_line_up(alone, language):
    use_language(language)
    for name in ("3.1-cap", "3.2-resilience"):
        learner.fetch(alone, name, "en")
    first, second = (line for line in progress.summary(alone).splitlines() if line.startswith("3."))
    assert first.removeprefix("3.1-cap".ljust(len("3.2-resilience"))) == second.removeprefix("3.2-resilience")

    rows = [graded("3.1-cap", 0.05), graded("3.2-resilience", 1.0)]
    exercises, areas, _next = str(progress.of_one(alone, rows)).split("\n\n")
    lines = [*exercises.splitlines(), *areas.splitlines()]
    cell_ends = [[cell.end() for cell in re.finditer(r"\S+(?: \S+)*", line)] for line in lines]
    assert len({tuple(ends[1:3]) for ends in cell_ends}) == 1, "points and maximum, across both tables"
    assert len({ends[3] for ends in cell_ends[:3]}) == 1, "scores"


def test_the_grading_page_has_the_same_table():
    text = (build.ROOT / "course" / "src" / "grading.md").read_text("utf-8")
    for area in AREAS:
        row = re.search(rf"^\| {area.title} \|(.*)\|(.*)\|(.*)\|$", text, re.MULTILINE | re.IGNORECASE)
        points, exercises, task = row.groups()
        assert (int(points.split()[0]), int(task.split()[-1])) == (area.points, area.task_points)
        assert dict(re.findall(r"(3\.\d): (\d+)", exercises)) == {n[:3]: str(p) for n, p in area.exercises.items()}


def test_every_graded_cell_of_the_capstone_belongs_to_an_area():
    released = build.ROOT / "exercises" / "en" / final_grade.CAPSTONE / f"{final_grade.CAPSTONE}.ipynb"
    cells = [cell for cell in trusted_in(json.loads(released.read_text("utf-8"))) if cell.grade]
    assert all(sum(cell.grade_id.startswith(area.task) for area in AREAS) == 1 for cell in cells)
    assert {cell.grade_id.partition("-")[0] for cell in cells} == {area.task[:-1] for area in AREAS}
