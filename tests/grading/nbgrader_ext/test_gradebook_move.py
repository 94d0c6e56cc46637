"""An interrupted `--db` move resumes, keeps every grade, and never overwrites another gradebook."""

import errno
from pathlib import Path

import pytest
import sqlalchemy
from nbgrader.api import Base, Gradebook

from autograder.nbgrader_ext import database
from autograder.workflow import instructor, sources
from autograder.workflow.course import Course, CourseError

# The file operations of a move, in order. The copy is committed between the first two.
STEPS = (database.MOVE_RECORD, "gradebook.url", "gradebook-until")


@pytest.fixture(params=["sqlite", pytest.param("postgresql", marks=pytest.mark.slow)])
def url(request, tmp_path):
    if request.param == "sqlite":
        return f"sqlite:///{tmp_path / 'other.db'}"
    return database.address(request.getfixturevalue("postgres_url"))


@pytest.fixture(scope="module")
def one_point(tiny):
    """A gradebook in which ann has one point."""
    course = tiny.course()
    sources.register(course, "counter")
    with course.api.gradebook as gradebook:
        gradebook.add_student("ann", last_name="Ли")
        gradebook.add_submission("counter", "ann", timestamp="2026-03-02 20:30:00.5")
    score(course.gradebook, 1)
    return course.gradebook


@pytest.fixture
def file(tmp_path, tiny_class, one_point, monkeypatch):
    """The gradebook.db of the test's own course."""
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    return tiny_class(tmp_path, one_point).course().gradebook


def score(where, new=None):
    """Ann's manual score in a gradebook, after setting it to `new`."""
    with Gradebook(f"sqlite:///{where}" if isinstance(where, Path) else where, "reliability") as gradebook:
        grade = gradebook.find_grade("why", "counter", "counter", "ann")
        if new is not None:
            grade.manual_score = new
            gradebook.db.commit()
        return grade.manual_score


def sql(url, statement):
    with sqlalchemy.create_engine(url, poolclass=sqlalchemy.NullPool).begin() as connection:
        result = connection.exec_driver_sql(statement)
        return result.all() if result.returns_rows else None


def interrupted_move(url, step):
    def failing(rename):
        def call(path, target):
            if Path(target).name.startswith(step):
                raise OSError(errno.ENOSPC, "No space left on device")
            return rename(path, target)

        return call

    with pytest.MonkeyPatch.context() as patch, pytest.raises(OSError, match="No space"):
        patch.setattr(Path, "rename", failing(Path.rename))
        patch.setattr(Path, "replace", failing(Path.replace))
        instructor.move_gradebook(Course(), url)


def finish(url, file):
    instructor.move_gradebook(Course(), url)
    assert Course().api.coursedir.db_url == url
    assert not file.exists() and not file.with_name(database.MOVE_RECORD).exists()
    assert len(sql(url, "SELECT version_num FROM alembic_version")) == 1


@pytest.mark.parametrize("step", STEPS)
def test_a_move_resumes_with_the_grades_entered_in_the_old_gradebook_meanwhile(step, url, file):
    interrupted_move(url, step)
    score(file, 2)
    interrupted_move(url, step)
    score(file, 3.1)
    finish(url, file)
    assert score(url) == 3.1


def test_a_move_resumes_with_the_grades_entered_in_the_new_gradebook_meanwhile(url, file):
    interrupted_move(url, "gradebook-until")
    score(url, 4)
    finish(url, file)
    assert score(url) == 4


def test_edits_to_both_gradebooks_are_kept_and_reported(url, file):
    interrupted_move(url, "gradebook-until")
    score(file, 2), score(url, 4)
    with pytest.raises(CourseError, match="old and new gradebooks were both edited"):
        instructor.move_gradebook(Course(), url)
    finish(url, file)
    (kept,) = file.parent.glob("gradebook-until-*")
    assert (score(kept), score(url)) == (2, 4)


def test_a_copy_that_has_been_edited_is_not_overwritten(url, file):
    interrupted_move(url, "gradebook.url")
    score(url, 4)
    with pytest.raises(CourseError, match="Pass an empty database"):
        instructor.move_gradebook(Course(), url)
    assert (score(file), score(url)) == (1, 4)


def test_an_identical_copy_is_recognized_without_a_record(url, file):
    interrupted_move(url, "gradebook.url")
    file.with_name(database.MOVE_RECORD).unlink()
    finish(url, file)
    assert score(url) == 1


def test_another_gradebook_is_left_exactly_as_it_was(url, file):
    with Gradebook(url, "theirs") as gradebook:
        gradebook.add_student("bob")
    with pytest.raises(CourseError, match="Pass an empty database"):
        instructor.move_gradebook(Course(), url)
    assert (sql(url, "SELECT id FROM student"), sql(url, "SELECT id FROM course")) == ([("bob",)], [("theirs",)])


@pytest.mark.parametrize("has_version_table", [False, True])
def test_half_created_tables_are_completed_and_get_a_schema_version(has_version_table, url, file):
    Base.metadata.tables["student"].create(sqlalchemy.create_engine(url, poolclass=sqlalchemy.NullPool))
    if has_version_table:
        sql(url, "CREATE TABLE alembic_version (version_num VARCHAR(32) NOT NULL)")
    finish(url, file)
    assert score(url) == 1


def test_a_move_back_resumes_too(url, file, monkeypatch):
    finish(url, file)
    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        unlink = Path.unlink

        def interrupted(path, **options):
            if path.name == "gradebook.url":
                raise KeyboardInterrupt
            unlink(path, **options)

        patch.setattr(Path, "unlink", interrupted)
        instructor.move_gradebook(Course(), f"sqlite:///{file}")
    score(url, 4)
    assert instructor.move_gradebook(Course(), f"sqlite:///{file}")
    assert Course().database == file and score(file) == 4


def test_another_path_to_the_same_file_moves_nothing(file):
    instructor.move_gradebook(Course(), f"sqlite:///{file.parent}/../grading/gradebook.db")
    assert Course().database == file and score(file) == 1
