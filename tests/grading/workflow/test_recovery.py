"""A gradebook that's lost or replaced changes no grade, and a copy of the course folder never changes the original."""

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path
from types import SimpleNamespace

import nbgrader.apps
import pytest

from autograder.nbgrader_ext import spare, taking_turns
from autograder.workflow.course import Course
from faultlab.workspace import material
from tests.commands import faultlab

SYLLABUS = """
timezone = "UTC"
use = ["counter"]
[late]
percent_per_day = 10
[assignments.counter]
weight = 1
due = "2026-01-01 00:00"
"""
GRADEBOOK = Path("grading/gradebook.db")
SPARE = Path("grading", spare.FILE)
ROSTER = "id,first name,last name,email\nfay,Fay,Wu,fay@x.org\ndan,Dan,Ray,dan@x.org\n"


def exported():
    faultlab("export", "grades.csv")
    return Path("grades.csv").read_text(encoding="utf-8")


def marks():
    with closing(sqlite3.connect(GRADEBOOK)) as database:
        query = "SELECT manual_score FROM grade UNION SELECT manual_comment FROM comment"
        return {value for (value,) in database.execute(query)} - {None}


@pytest.fixture(scope="module")
def graded(tiny):
    """Fay's work is late, but she was given an extension after the backup `old.db` was made."""
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(tiny.root)
        Path("course.toml").write_text(SYLLABUS)
        tiny.hand_in("fay", tiny.filled(why=tiny.WRITTEN))
        faultlab("grade", "counter")
        shutil.copy(GRADEBOOK, "old.db")
        Path("roster.csv").write_text(ROSTER)
        faultlab("import", "--roster", "roster.csv")
        faultlab("deadline", "counter", "--extend", "36h", "--student", "fay")
        return SimpleNamespace(root=tiny.root, grades=exported())


@pytest.fixture
def root(graded, tmp_path, monkeypatch):
    root = shutil.copytree(graded.root, tmp_path / "live")
    monkeypatch.chdir(root)
    monkeypatch.setenv("FAULTLAB_ROOT", str(root))
    return root


@pytest.mark.parametrize("lose", [Path.unlink, lambda path: path.write_bytes(b"")], ids=["deleted", "emptied"])
def test_a_lost_gradebook_comes_back_with_its_students_and_extensions(graded, root, monkeypatch, lose):
    monkeypatch.setattr("nbgrader.api.get_alembic_version", None)  # it fails unless the environment is on the PATH
    lose(GRADEBOOK)
    assert "was restored" in faultlab("progress")
    assert exported() == graded.grades and "Dan" in graded.grades


def test_an_older_gradebook_is_refused_until_it_is_moved_away(graded, root):
    shutil.copy("old.db", GRADEBOOK)
    for command in (["progress"], ["export", "grades.csv"], ["grade", "counter"]):
        assert "is older than the rest of the course" in faultlab(*command, ok=False)
    course = Course(root)
    assert "is older" in course.api.autograde("counter", "fay")["error"]
    with pytest.raises(SystemExit):
        nbgrader.apps.ExportApp(config=course.config, coursedir=course.api.coursedir).start()
    assert GRADEBOOK.read_bytes() == Path("old.db").read_bytes()
    GRADEBOOK.rename("aside.db")
    assert exported() == graded.grades


def test_an_interrupted_save_is_finished_but_a_gradebook_that_is_newer_than_the_folder_is_refused(root):
    saved = SPARE.read_bytes()
    faultlab("deadline", "counter", "--extend", "1h", "--student", "fay")
    SPARE.write_bytes(saved)
    faultlab("deadline", "counter")
    assert SPARE.read_bytes() != saved
    faultlab("deadline", "counter", "--extend", "2h", "--student", "fay")
    SPARE.write_bytes(saved)
    assert "is newer than the rest of the course" in faultlab("export", "grades.csv", ok=False)


def test_an_older_gradebook_can_be_kept_on_purpose(root):
    shutil.copy("old.db", GRADEBOOK)
    SPARE.unlink()
    faultlab("deadline", "counter")
    assert SPARE.exists() and "Dan" not in exported()


def test_a_corrupted_gradebook_leaves_the_spare_copy_alone(graded, root):
    GRADEBOOK.write_bytes(GRADEBOOK.read_bytes()[:80_000])
    assert "corrupted. Move the file away" in faultlab("grade", "counter", ok=False)
    GRADEBOOK.unlink()
    assert exported() == graded.grades


def test_a_corrupted_spare_copy_is_replaced(graded, root):
    SPARE.write_bytes(SPARE.read_bytes()[:80_000])
    faultlab("deadline", "counter")
    GRADEBOOK.unlink()
    assert exported() == graded.grades


def test_edits_in_formgrader_come_back(root):
    def put(_handler, statement):
        with closing(sqlite3.connect(GRADEBOOK)) as database, database:
            database.execute(statement)

    course = Course(root)
    handler = SimpleNamespace(coursedir=course.api.coursedir, db_url=course.api.coursedir.db_url)
    taking_turns.edit(put)(handler, "UPDATE student SET first_name = 'Daniel' WHERE id = 'dan'")
    for table, change in (("grade", "manual_score = 3.5"), ("comment", "manual_comment = 'Good.'")):
        shutil.copy(GRADEBOOK, "old.db")
        with closing(sqlite3.connect(GRADEBOOK)) as database, database:
            [(row_id,)] = database.execute(f"SELECT min(id) FROM {table}")
            database.execute(f"UPDATE {table} SET {change} WHERE id = ?", [row_id])
        taking_turns.edit(lambda _handler, _row_id: None, is_mark=True)(handler, row_id)
    shutil.copy("old.db", GRADEBOOK)
    assert "is older" in faultlab("progress", ok=False)
    GRADEBOOK.unlink()
    assert "Daniel" in exported() and marks() == {3.5, "Good."}


def test_a_postgresql_gradebook_comes_back_and_a_copy_of_the_course_cannot_use_it(
    graded, root, postgres_server, postgres_url, monkeypatch
):
    faultlab("grade", "counter", "--db", postgres_url)
    faultlab("deadline", "counter", "--extend", "0", "--student", "fay")
    penalized = exported()
    assert penalized != graded.grades
    with postgres_server.connect() as connection:
        connection.execute("DROP DATABASE grades WITH (FORCE)")
        connection.execute("CREATE DATABASE grades")
    assert exported() == penalized

    monkeypatch.chdir(shutil.copytree(root, root.with_name("restored")))
    monkeypatch.delenv("FAULTLAB_ROOT")
    assert "still uses its gradebook" in faultlab("progress", ok=False)
    Path("grading/gradebook.url").unlink()
    assert exported() == penalized


def test_a_copy_uses_a_shared_exchange_only_once_the_original_is_gone(root, tmp_path, monkeypatch):
    (tmp_path / "exchange" / "reliability").mkdir(parents=True)
    with open("nbgrader_config.py", "a") as file:
        file.write(f"c.Exchange.root = {str(tmp_path / 'exchange')!r}\n")
    faultlab("deadline", "counter")
    monkeypatch.chdir(shutil.copytree(root, tmp_path / "restored"))
    monkeypatch.delenv("FAULTLAB_ROOT")
    assert "still uses its exchange" in faultlab("release", "counter", ok=False)
    assert not list((tmp_path / "exchange" / "reliability").glob("outbound/*"))
    root.rename(tmp_path / "broken")
    faultlab("deadline", "counter")


def test_a_command_in_a_restored_copy_never_changes_the_live_course(root, tmp_path, monkeypatch):
    score = ("score", "counter", "3", "--student", "fay", "--reason", "drill")
    course = Course(root)
    monkeypatch.chdir(shutil.copytree(root, tmp_path / "restored") / "grading")
    assert "unset FAULTLAB_ROOT" in faultlab(*score, ok=False)
    with pytest.raises(SystemExit):
        nbgrader.apps.ExportApp(config=course.config, coursedir=course.api.coursedir).start()
    monkeypatch.delenv("FAULTLAB_ROOT")
    monkeypatch.setattr(material, "CLONE", root)
    faultlab(*score)
    assert Path("scores/entered.jsonl").exists() and not (root / "grading/scores/entered.jsonl").exists()
