"""A term that began on an earlier release continues on this one. `record_class.py` describes the sample."""

import datetime
import shutil

import pytest

from autograder.oral.preparation import saved_seed
from autograder.reports import score_history
from autograder.submissions import provenance
from autograder.workflow import grading_state
from autograder.workflow.course import Course
from tests.compatibility.courses import faultlab, restore_databases, rows_of
from tests.compatibility.releases import each_saved

NAME = "rate-limiter"

pytestmark = [each_saved("class"), pytest.mark.slow]


@pytest.fixture
def root(saved, tmp_path, monkeypatch):
    folder = shutil.copytree(saved, tmp_path / "course")
    restore_databases(folder)
    monkeypatch.setenv("FAULTLAB_ROOT", str(folder))
    return folder


def edit_syllabus(root, old, new):
    path = root / "course.toml"
    path.write_text(path.read_text("utf-8").replace(old, new), "utf-8")


def test_the_export_has_the_same_grades(root):
    faultlab("export", str(root / "now.csv"))
    then, now = rows_of(root / "grades.csv"), rows_of(root / "now.csv")
    assert [row["score"] for row in then] == ["19.0", "19.0", "14.4", "17.0", "14.0", ""]
    then[2]["score"] = ""  # it awaits manual grading
    assert [{key: row[key] for key in then[0]} for row in now] == then


def test_the_score_logs_keep_their_history_and_accept_more(root):
    faultlab("score", "midterm", "18", "--student", "ada", "--by", "grace")
    history = score_history.changes(Course(root))
    assert {change.by for change in history} == {"grace"}
    assert {
        (change.student, change.cell, change.old, change.new, change.source, change.reason) for change in history
    } == {
        ("ada", "limits-reasons", None, 3, "view", "Add jitter."),
        ("bob", "limits-reasons", None, 3, "view", "Add jitter."),
        ("ada", "", None, 17, "import", ""),
        ("bob", "", None, 12.5, "import", ""),
        ("cy", "", None, 9, "import", ""),
        ("bob", "", 12.5, 14, "command", "Апелляция"),
        ("cy", "", 9, "excused", "command", ""),
        ("ada", "", 17, 18, "command", ""),
    }


def test_a_team_copy_is_told_from_its_authors_work(saved):
    submitted = saved / "grading" / "submitted"
    assert provenance.read(submitted / "bob" / NAME).author == "ada"
    assert provenance.read(submitted / "ada" / NAME) is None


def test_an_extension_stays_two_calendar_days_when_the_due_date_moves(root):
    """The gradebook has 47 hours, which is all that would be left without the saved grant."""
    edit_syllabus(root, "2026-03-07 17:00", "2026-03-01 17:00")
    faultlab("deadline", NAME)
    (row,) = grading_state.rows(Course(root), (NAME, "cy"))
    assert row["timestamp"] - row["late"] - row["duedate"] == datetime.timedelta(hours=48)


def test_importing_again_keeps_the_time_after_the_time_zone_changes(root, tmp_path):
    submitted = root / "grading" / "submitted" / "ada" / NAME
    folder = shutil.copytree(submitted, tmp_path / "ada")
    (folder / "timestamp.txt").write_text("2026-03-07 16:30", "utf-8")
    edit_syllabus(root, "America/New_York", "America/Chicago")
    faultlab("import", str(folder))
    assert (submitted / "timestamp.txt").read_text("utf-8") == "2026-03-07 21:30:00 UTC"


def test_oral_exams_keep_their_seed(root, saved):
    assert saved_seed(Course(root), NAME) == (saved / "grading" / "oral" / NAME / "seed.txt").read_text("utf-8").strip()
