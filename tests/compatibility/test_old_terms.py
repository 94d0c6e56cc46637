"""An instructor's files from an earlier release mean what they meant then. `record_term.py` describes the sample."""

import datetime
import shutil

import pytest

from autograder.grades import enrollment, score_summary, syllabus
from autograder.manual_grading import actions, questions
from autograder.workflow.course import Course
from faultlab.workspace import builds
from tests.commands import score_so_far
from tests.compatibility.courses import faultlab, restore_databases, rows_of
from tests.compatibility.releases import each_saved, read_json

NAME, TERM = "rate-limiter", "2026-fall"

pytestmark = each_saved("term")


@pytest.fixture
def term(saved, tmp_path, monkeypatch):
    """The archived term, inside a course that has nothing else."""
    archive = shutil.copytree(saved, tmp_path / "grading" / "terms" / TERM)
    restore_databases(archive)
    (tmp_path / "exercises").mkdir()
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    return archive


def test_the_syllabus_has_the_same_rules_and_dates(saved):
    found = syllabus.load(saved / "course.toml")
    assert found.uses(NAME) and not found.uses("3.1-cap") and found.has_teams(NAME)
    assert found.late == syllabus.Late(percent_per_day=10, max_percent=50, grace_minutes=15)
    assert found.scheme.pass_mark == 60
    assert (found.scheme.worth(NAME), found.scheme.cores[NAME]) == (100, 0.9)
    assert found.release_time(NAME) == datetime.datetime(2026, 2, 4, 14, 0)
    assert str(found.due(NAME)) == rows_of(saved / "grades.csv")[0]["duedate"]


def test_dropped_students_and_teams_are_remembered(saved):
    assert enrollment.dropped(saved / "grading") == {"cy"}
    assert enrollment.teams(saved / "grading", NAME) == [["ada", "bob"]]


def test_a_feedback_page_gives_the_score_that_the_gradebook_had(saved):
    for exported in rows_of(saved / "grades.csv"):
        row = score_summary.read(saved / "grading" / "feedback" / exported["student_id"] / NAME / f"{NAME}.html")
        for key in ("status", "timestamp", "raw_score", "late_submission_penalty", "score", "max_score"):
            assert str(row[key]) == exported[key], key


@pytest.mark.slow
def test_an_archived_term_exports_the_same_grades(term, tmp_path):
    assert faultlab("archive").split() == [TERM]
    faultlab("archive", TERM, "export", str(tmp_path / "now.csv"))
    then, now = rows_of(term / "grades.csv"), rows_of(tmp_path / "now.csv")
    assert [(row["student_id"], row["score"]) for row in then] == [("ada", "17.1"), ("bob", "17.1")]
    assert [{key: row[key] for key in then[0]} for row in now] == then


@pytest.mark.slow
def test_an_archived_term_keeps_the_totals_that_it_had_until_an_appeal(term, tmp_path):
    """With full credit at 90%, 17.1 of 20 earned 95 points. Today, the late penalty would leave 90."""

    def totals():
        faultlab("archive", TERM, "export", "--total", str(tmp_path / "now.csv"))
        return [row["total"] for row in rows_of(tmp_path / "now.csv")]

    assert totals() == ["95.0", "95.0"]
    assert "Course passed with 95 points" in faultlab("archive", TERM, "progress", "--student", "ada")
    faultlab("archive", TERM, "score", NAME, "9", "--student", "bob")
    assert totals() == ["95.0", "50.0"]


@pytest.mark.slow
def test_the_grading_view_shows_the_reusable_comments_and_the_rubric(term):
    course = Course(term)
    question = questions.find_question(course, NAME, NAME, "limits-reasons")
    opened = actions.open_answer(course, question, "new view", "grader", "ada", advance=False)
    assert opened["comments"] == ["Add jitter.", "Почему 80?"]
    assert opened["grade"] == {"score": 3, "earned": [1, 1, 1, 0], "comment": "Add jitter."}


@pytest.mark.slow
def test_the_build_record_tells_an_edited_notebook_from_a_generated_one(term, monkeypatch):
    """Only the English notebook was edited. After the Markdown changes, only the Russian one may follow it."""
    assert builds.customized(term) == {NAME}
    markdown = term / "solutions" / f"{NAME}.md"
    markdown.write_text(markdown.read_text("utf-8").replace("just recovered", "barely recovered"), "utf-8")
    faultlab("archive", TERM, "build")
    english, russian = (term / "build" / "source" / language / NAME / f"{NAME}.ipynb" for language in ("en", "ru"))
    assert "Last May" in english.read_text("utf-8") and "barely" in russian.read_text("utf-8")
    # Without the record, the build would have backed up the notebook that it replaced.
    assert not (term / "work" / "kept").exists() and not (term / "build" / "earlier").exists()


@pytest.mark.slow
@pytest.mark.sandbox
def test_an_instructors_own_checks_give_the_same_grades_again(term, tmp_path):
    record = term / "grading" / "autograded" / "ada" / NAME / "verdicts.json"
    before = read_json(record)["judged_at"]
    faultlab("archive", TERM, "grade", NAME, "--again", "--student", "ada", "--jobs", "1")
    assert read_json(record)["judged_at"] != before
    faultlab("archive", TERM, "export", str(tmp_path / "now.csv"))
    # The record has no history to show that the written answer is unchanged, so its score waits for a review.
    assert [score_so_far(row) for row in rows_of(tmp_path / "now.csv")] == ["17.1", "17.1"]
