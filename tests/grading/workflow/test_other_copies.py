"""Answers in a second copy of the notebook are never left out of a grade without a warning."""

import os
import shutil
import time

import pytest

from autograder.lab import worker
from autograder.workflow import check, learner

NOT_GRADED = "has answers that won't be graded"


@pytest.fixture
def course(tiny, monkeypatch):
    """The learner has written code, but not the written answer."""
    monkeypatch.setenv("FAULTLAB_ROOT", str(tiny.root))
    monkeypatch.chdir(tiny.root)
    shutil.rmtree(tiny.root / "work", ignore_errors=True)
    shutil.rmtree(tiny.root / "grading/cache", ignore_errors=True)
    save(tiny, "counter/counter.ipynb", tiny.filled(tiny.WRONG, why=tiny.WRITTEN), age_s=100)
    return tiny.course()


def save(tiny, name, notebook, age_s=0):
    path = tiny.root / "work" / name
    tiny.write(path, notebook)
    os.utime(path, (time.time() - age_s,) * 2)
    return path


def about_copies(warnings):
    return [warning for warning in warnings if NOT_GRADED in warning]


def on_check(course):
    return about_copies(check.warnings_for(course, course.work / "counter/counter.ipynb"))


@pytest.mark.parametrize(
    "name",
    [
        "counter/counter-Copy1.ipynb",
        "counter/counter (1).ipynb",
        "counter/counter (Ann's conflicted copy 2027-01-05).ipynb",
        "counter/Решение [2].IPYNB",
        "counter/drafts/counter.ipynb",
        "counter copy/counter.ipynb",
        "counter.ipynb",
    ],
)
def test_a_newer_answer_is_found_under_any_name(tiny, course, name):
    save(tiny, name, tiny.filled(why=tiny.WRITTEN))
    (warning,) = on_check(course)
    assert warning.startswith(f"work/{name} {NOT_GRADED} (counter). Copy them into work/counter/counter.ipynb")


def test_an_older_copy_counts_only_for_what_the_notebook_leaves_blank(tiny, course):
    save(tiny, "counter/old.ipynb", tiny.filled(), age_s=200)
    (warning,) = on_check(course)
    assert "(why)" in warning


def test_a_copy_with_nothing_new_gets_no_warning(tiny, course):
    other_assignment = tiny.filled()
    for cell in other_assignment.cells[3:]:
        cell.metadata.nbgrader.grade_id += "-2"
    save(tiny, "counter/same.ipynb", tiny.filled(f"\n{tiny.WRONG}  \n\n", why=tiny.WRITTEN))
    save(tiny, "counter/blank.ipynb", tiny.assignment("ru"))
    save(tiny, "counter/emptied.ipynb", tiny.filled("", why=" "))
    save(tiny, "counter/older.ipynb", tiny.filled("draft = 1", why=tiny.WRITTEN), age_s=200)
    save(tiny, "counter/broken.ipynb", b"{")
    save(tiny, "counter/.ipynb_checkpoints/counter-checkpoint.ipynb", tiny.filled())
    save(tiny, "kept/counter-2027-01-05-100000/counter.ipynb", tiny.filled())
    save(tiny, "other.ipynb", other_assignment)
    assert on_check(course) == []


def test_checking_a_copy_suggests_submitting_that_copy(tiny, course):
    copy = save(tiny, "counter/counter-Copy1.ipynb", tiny.filled())
    assert check.submit_argument(course, copy) == "work/counter/counter-Copy1.ipynb"
    assert check.submit_argument(course, copy.with_name("counter.ipynb")) == "counter"


@pytest.mark.slow
def test_the_button_warns_although_it_has_just_saved_the_notebook(tiny, course):
    save(tiny, "counter/counter-Copy1.ipynb", tiny.filled(why=tiny.WRITTEN), age_s=50)
    save(tiny, "counter/counter.ipynb", tiny.filled(tiny.WRONG, why=tiny.WRITTEN))
    assert len(about_copies(worker.submit(course, "counter", None, {}))) == 1
    save(tiny, "counter/counter.ipynb", tiny.filled(f"{tiny.RIGHT}\n# Rewritten", why=tiny.WRITTEN))
    assert about_copies(worker.submit(course, "counter", None, {})) == []


@pytest.mark.slow
@pytest.mark.sandbox
def test_submit_and_grade_both_warn(tiny, course):
    save(tiny, "counter/counter-Copy1.ipynb", tiny.filled())
    for command in ("submit", "grade"):
        result = tiny.faultlab(command, "counter")
        assert result.returncode == 0, result.stderr
        assert f"Warning: work/counter/counter-Copy1.ipynb {NOT_GRADED} (counter, why)." in result.stderr


def test_a_failed_fetch_leaves_the_learners_copy_in_place(course, monkeypatch):
    def full_disk(*_arguments):
        raise OSError(28, "No space left on device")

    notebook = course.work / "counter/counter.ipynb"
    before = notebook.read_bytes()
    monkeypatch.setattr(shutil, "copytree", full_disk)
    with pytest.raises(OSError, match="No space"):
        learner.fetch(course, "counter", start_over=True)
    assert notebook.read_bytes() == before and not (course.work / "kept").exists()
