"""The optional exercise is there for self-study, but changes nothing in a course until it has a weight."""

import shutil

import nbformat
import pytest

from autograder.grades import final_grade, syllabus
from autograder.grades.syllabus_file import SyllabusError
from autograder.lab import home, markers, results
from autograder.workflow import grading_state, releasing, sources
from autograder.workflow.course import Course
from faultlab.authoring.build import ROOT
from tests.answers import tasks
from tests.commands import faultlab

NAME = "3.8-operations"
TABLE = f'[assignments."{NAME}"]\n'


def add_exercise(root):
    for language in ("en", "ru"):
        shutil.copytree(ROOT / "exercises" / language / NAME, root / "exercises" / language / NAME)


def syllabus_of(folder, text):
    (folder / "course.toml").write_text(text)
    return syllabus.load(folder / "course.toml")


@pytest.fixture
def course(tmp_path, tiny_class, empty_gradebook, monkeypatch):
    """A course from before the exercise existed, with one assignment and one student."""
    made = tiny_class(tmp_path / "course", empty_gradebook)
    monkeypatch.setenv("FAULTLAB_ROOT", str(made.root))
    monkeypatch.setenv("FAULTLAB_LANGUAGE", "en")
    monkeypatch.chdir(made.root)
    sources.register(made.course(), "counter")
    with made.course().api.gradebook as gradebook:
        gradebook.add_student("ann")
    return made


@pytest.mark.parametrize("text", ["", "pass_mark = 60", 'use = ["3.1-cap"]', syllabus.EXAMPLE])
def test_a_syllabus_that_does_not_name_it_does_not_use_it(tmp_path, text):
    loaded = syllabus_of(tmp_path, text)
    assert not loaded.uses(NAME) and NAME not in final_grade.block_of([], loaded.scheme).exercises


@pytest.mark.parametrize(
    ("text", "worth", "capstone"),
    [
        (TABLE + "weight = 25", 20, 51.2),
        (TABLE + "weight = 5\nextra_credit = true", 5, 64),
        (TABLE + "weight = 0", 0, 64),
        (f'use = ["{NAME}", "capstone-banking"]\n{TABLE}weight = 16', 20, 80),
    ],
)
def test_a_weight_makes_it_count_like_a_chapter_exercise(tmp_path, text, worth, capstone):
    loaded = syllabus_of(tmp_path, text)
    assert loaded.uses(NAME) and loaded.scheme.cores[NAME] == final_grade.CORE
    assert (loaded.scheme.worth(NAME), loaded.scheme.worth(final_grade.CAPSTONE)) == (worth, capstone)


@pytest.mark.parametrize("text", [f'use = ["{NAME}", "3.1-cap"]', TABLE + "teams = true"])
def test_naming_it_without_a_weight_asks_for_one(tmp_path, text):
    with pytest.raises(SyllabusError, match="Add a weight"):
        syllabus_of(tmp_path, text)


def test_an_upgrade_changes_no_report_or_export(course):
    def outputs():
        releasing.prepare_all(course.course(), pytest.fail)
        found = [faultlab("progress", "--student", "ann"), faultlab("progress"), faultlab("release")]
        for options in ([], ["--for", "csv"]):
            faultlab("export", "out.csv", *options)
            found.append((course.root / "out.csv").read_bytes())
        return found

    before = outputs()
    add_exercise(course.root)
    assert outputs() == before
    assert {row["assignment"] for row in grading_state.rows(course.course())} == {"counter"}
    # Opening it in JupyterLab puts it in the gradebook, which still mustn't make it anyone's missing work.
    sources.register(course.course(), NAME)
    assert outputs() == before


def test_a_class_gets_it_only_after_it_has_a_weight(course, tmp_path):
    add_exercise(course.root)
    outbound = tmp_path / "exchange" / "reliability" / "outbound"
    outbound.mkdir(parents=True)
    with (course.root / "nbgrader_config.py").open("a") as file:
        file.write(f"c.Exchange.root = {str(tmp_path / 'exchange')!r}\nc.Faultlab.role = 'staff'\n")
    assert course.course().assignments() == ["counter"]
    assert "isn't part of this course" in faultlab("release", NAME, ok=False)
    assert not (outbound / NAME).exists()

    (course.root / "course.toml").write_text(TABLE + 'weight = 5\nrelease = "2020-01-01 00:00 +00:00"')
    assert releasing.release_due(course.course()) == [NAME]
    assert (outbound / NAME / f"{NAME}.ipynb").is_file()


@pytest.mark.sandbox
@pytest.mark.slow
def test_a_learner_on_their_own_gets_a_score_that_leaves_the_total_alone(tmp_path, empty_gradebook, monkeypatch):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    add_exercise(tmp_path)
    shutil.copytree(ROOT / "course" / "en", tmp_path / "course" / "en")
    (tmp_path / "grading").mkdir()
    shutil.copy(empty_gradebook, tmp_path / "grading" / "gradebook.db")
    own = Course(tmp_path)
    markers.touch(own, markers.TOUR_PASSED)
    assert home.describe(own)["next"] is None

    faultlab("fetch", NAME)
    assert home.describe(own)["next"]["name"] == NAME
    path = own.work / NAME / f"{NAME}.ipynb"
    notebook = nbformat.read(path, as_version=4)
    (answer,) = (cell for cell in notebook.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == "alert")
    answer.source = tasks()["alert"].reference
    nbformat.write(notebook, path)
    faultlab("submit", NAME)
    faultlab("grade", NAME, "--jobs", "1")

    shown = home.describe(own)
    (exercise,) = (one for chapter in shown["chapters"] for one in chapter["exercises"])
    assert (exercise["name"], exercise["score"], shown["total"]["score"]) == (NAME, 35, 0)
    assert results.describe(own, NAME, NAME)["grade"]["score"] == 35
    assert NAME in faultlab("progress")
