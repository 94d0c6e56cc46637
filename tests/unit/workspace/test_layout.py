"""Which folder a command means, and where the course is laid out."""

import json
from pathlib import Path

import pytest

from autograder.workflow.course import Course
from faultlab.workspace import layout, material


@pytest.fixture
def installed(monkeypatch, tmp_path):
    """As if the package came from a wheel: it runs from no clone, and somebody has just entered an empty folder."""
    monkeypatch.setattr(material, "CLONE", None)
    monkeypatch.delenv("FAULTLAB_ROOT", raising=False)
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    here = tmp_path / "here"
    here.mkdir()
    monkeypatch.chdir(here)
    return here


def test_an_empty_folder_gets_the_course_as_a_clone_has_it(installed):
    (installed / ".git").mkdir()
    (installed / "env").mkdir()
    (installed / "env" / "pyvenv.cfg").touch()
    root, told = layout.ready()
    assert root == installed
    assert told == [f"Set up the course in {installed}."]
    laid_out = {**material.chapters(installed), **material.exercises(installed)}
    assert laid_out.keys() == {**material.chapters(), **material.exercises()}.keys()
    assert (installed / "course/en/index.ipynb").read_bytes() == material.chapters()[
        "course/en/index.ipynb"
    ].read_bytes()


def test_the_chapters_links_to_the_docs_work_even_after_a_reinstall(installed):
    layout.ready()
    assert (installed / "docs/test-client.md").is_file()
    (installed / "docs").unlink()
    (installed / "docs").symlink_to("/old/faultlab/material/docs")
    layout.ready()
    assert (installed / "docs/test-client.md").is_file()


def test_the_users_own_docs_folder_is_left_alone(installed):
    layout.ready()
    (installed / "docs").unlink()
    (installed / "docs").mkdir()
    assert layout.ready() == (installed, []) and not list((installed / "docs").iterdir())


def test_among_other_things_the_course_gets_a_folder_of_its_own(installed):
    (installed / "letter.txt").touch()
    root, _told = layout.ready()
    assert root == installed / "faultlab"
    assert {path.name for path in installed.iterdir()} == {"letter.txt", "faultlab"}
    assert layout.ready() == (root, []), "it is found again"


def test_a_home_folder_is_never_filled(installed, monkeypatch):
    monkeypatch.setenv("HOME", str(installed))
    assert layout.ready()[0] == installed / "faultlab"


def test_a_name_that_is_taken_is_told_in_one_line(installed):
    (installed / "faultlab").write_text("notes")
    with pytest.raises(layout.LayoutError, match=r"faultlab already exists. Run this command in an empty folder"):
        layout.ready()
    assert (installed / "faultlab").read_text() == "notes"


def test_the_nearest_folder_upwards_is_meant(installed, monkeypatch):
    root, _told = layout.ready()
    below = root / "work" / "deep"
    below.mkdir(parents=True)
    monkeypatch.chdir(below)
    assert layout.find() == root


def test_a_folder_that_is_named_comes_first_then_the_current_one_then_the_clone(installed, monkeypatch):
    monkeypatch.setattr(material, "CLONE", Path("/clone"))
    assert layout.find() == Path("/clone")
    layout.ready(installed)
    assert layout.find() == installed
    monkeypatch.setenv("FAULTLAB_ROOT", "/named")
    assert layout.find() == Path("/named")


def test_without_a_course_there_is_no_folder_and_nothing_is_made(installed):
    assert layout.find() is None
    assert not list(installed.iterdir())


def test_an_instructor_s_own_course_is_left_alone(installed, monkeypatch):
    (installed / "exercises").mkdir()
    monkeypatch.setenv("FAULTLAB_ROOT", str(installed))
    assert layout.ready() == (installed, [])
    assert [path.name for path in installed.iterdir()] == ["exercises"]


def test_a_folder_that_cannot_be_written_is_told_in_one_line(installed, monkeypatch):
    def refuse(self, *_arguments, **_options):
        raise PermissionError(13, "Permission denied", str(self))

    monkeypatch.setattr(Path, "write_bytes", refuse)
    with pytest.raises(layout.LayoutError, match=r"Can't write the course files to .*: Permission denied\."):
        layout.ready()


def test_what_an_update_did_is_told(installed):
    root, _told = layout.ready()
    (root / layout.RECORD).write_text("{}")
    path = root / "course/en/index.ipynb"
    outdated = json.loads(path.read_bytes())
    del outdated["cells"][0], outdated["metadata"]["faultlab"]["edition"]
    path.write_text(json.dumps(outdated))
    _root, [told] = layout.ready()
    assert told.startswith("Updated course/en/index.ipynb to the current version") and "work/kept/index-" in told


def test_messages_name_the_gradebook_even_where_the_configuration_of_the_course_is_broken(monkeypatch, tmp_path):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    (tmp_path / "nbgrader_config.py").write_text("1 / 0")
    assert Course(tmp_path).database == tmp_path / "grading" / "gradebook.db"
