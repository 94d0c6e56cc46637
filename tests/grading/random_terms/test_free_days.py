"""Free late days in a fixed term: Cat has two of them, and submits both assignments two days late."""

import shutil
from datetime import datetime, timedelta
from pathlib import Path
from unittest.mock import Mock

import pytest

from autograder.grades import score_summary
from autograder.grades.syllabus_file import SyllabusError
from autograder.nbgrader_ext import grades
from autograder.reports import progress
from autograder.submissions import versions
from autograder.workflow import deadlines, grading_state, sources
from tests.commands import faultlab
from tests.grading.random_terms.oracle import BLANK, DUE, PAIR, SOLO, Work
from tests.grading.random_terms.term import Term

pytestmark = [pytest.mark.sandbox, pytest.mark.slow]


@pytest.fixture(scope="module")
def graded(tiny_class, empty_gradebook, tmp_path_factory):
    root = tmp_path_factory.mktemp("term")
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(root)
        patch.setenv("FAULTLAB_ROOT", str(root))
        term = Term(tiny_class(root, empty_gradebook), seed=1, order=0)
        assert (term.oracle.free_days, term.oracle.percent_per_day) == (2, 25)
        for name, due in DUE.items():
            term.oracle.sent[name, "cat"].append(Work(due + timedelta(days=2), 5, BLANK))
            term.submit(name, count=0)
            term.run("grade", name)
    return term.tiny, shutil.copytree(root, tmp_path_factory.mktemp("snapshot"), dirs_exist_ok=True)


@pytest.fixture(autouse=True)
def school(graded, monkeypatch):
    tiny, snapshot = graded
    shutil.rmtree(tiny.root / "grading")
    shutil.copytree(snapshot, tiny.root, dirs_exist_ok=True)
    monkeypatch.chdir(tiny.root)
    monkeypatch.setenv("FAULTLAB_ROOT", str(tiny.root))
    return tiny


def edit_syllabus(old, new):
    Path("course.toml").write_text(Path("course.toml").read_text().replace(old, new))


@pytest.mark.essential
def test_a_corrected_time_frees_late_days_for_other_work(school):
    assert grading_state.rows(school.course(), (PAIR, "cat"))[0]["score"] == 2.5
    Path("times.csv").write_text(f"student,submitted\ncat,{DUE[SOLO]}")
    said = faultlab("import", "--times", "times.csv", "--assignment", SOLO, "--student", "cat")
    assert f"have changed for {PAIR}" in said
    assert grading_state.rows(school.course(), (PAIR, "cat"))[0]["score"] == 5


def test_commands_print_the_score_with_its_free_days():
    score = "5 of 10 (2 d late; free late days used: 2)"
    faultlab("score", SOLO, "--student", "cat", "7")
    assert f"counts again: {score}" in faultlab("score", SOLO, "--student", "cat", "--clear")
    assert f"cat ... {score}" in faultlab("grade", SOLO, "--again")


def test_a_page_that_charges_days_for_work_that_is_now_on_time_is_replaced(school):
    """A student on a hub gets their balance from the pages."""
    edit_syllabus(str(DUE[SOLO]), "2026-04-01 12:00")
    faultlab("grade", SOLO)
    assert "Free late days used" not in Path("grading/feedback/cat", SOLO, f"{SOLO}.html").read_text("utf-8")


def test_formgrader_opens_despite_a_conflicting_due_date(school):
    with school.course().api.gradebook as gradebook:
        gradebook.update_or_create_assignment(PAIR, duedate=datetime(2026, 4, 1))
    edit_syllabus("free_days = 2", "free_days = 3")
    sources.prepare_formgrader(school.course())
    with pytest.raises(SyllabusError, match=f"{PAIR} is due"):
        deadlines.bring_up_to_date(school.course(), SOLO, ["cat"])


def test_one_students_days_cost_no_work_for_the_rest_of_the_class(school, monkeypatch):
    course, scan, update = school.course(), Mock(return_value=[]), Mock()
    monkeypatch.setattr(versions, "received", scan)
    assert grades.of_student(course.config, course.api.coursedir.db_url, PAIR, "cat").score == 2.5
    scan.assert_not_called()
    with course.api.gradebook as gradebook:
        gradebook.add_submission(PAIR, "ann")
    monkeypatch.setattr(deadlines, "update_penalties", update)
    faultlab("score", SOLO, "--student", "cat", "7")
    assert [call.args[2:] for call in update.call_args_list] == [(PAIR, {"cat"})]


def test_the_page_of_unreadable_work_shows_the_days_that_it_took(school):
    Path("grading/submitted/cat", SOLO, f"{SOLO}.ipynb").write_text("not a notebook")
    assert "have changed" not in faultlab("grade", SOLO)
    page = score_summary.read(Path("grading/feedback/cat", SOLO, f"{SOLO}.html"))
    assert (page["status"], page["late_charge"].free_days) == ("ungradable", 2)


def test_a_students_own_computer_shows_no_balance_because_it_lacks_their_lms_submissions(monkeypatch):
    assert "graded so far: 0 of 2" in faultlab("progress", "--student", "cat")
    monkeypatch.setattr(progress, "login_name", lambda: "cat")
    assert "graded so far" not in faultlab("progress", "--student", "cat")
