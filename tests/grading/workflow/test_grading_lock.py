"""Releases, Formgrader's buttons, and nbgrader's commands leave the gradebook alone while another command has it."""

import errno
import shutil

import nbgrader.apps
import pytest

from autograder.nbgrader_ext import taking_turns
from autograder.workflow import locking, sources, terms
from tests.commands import faultlab

fcntl = pytest.importorskip("fcntl")
SYLLABUS = 'timezone = "UTC"\nuse = ["counter"]\n[assignments.counter]\nweight = 1\n'


def registered(course):
    with course.api.gradebook as gradebook:
        return [assignment.name for assignment in gradebook.assignments]


@pytest.fixture
def course(tiny):
    for folder in (tiny.course().exchange, tiny.root / "grading"):
        shutil.rmtree(folder, ignore_errors=True)
    (tiny.root / "grading").mkdir()
    (tiny.root / "course.toml").write_text(SYLLABUS)
    return tiny.course()


@pytest.fixture
def waits(course, monkeypatch):
    """Holds the lock until someone waits for it, and records which assignments the gradebook had by then."""
    seen = []
    with (course.grading / ".lock").open("w") as held:

        def let_go():
            seen.append(registered(course))
            fcntl.flock(held, fcntl.LOCK_UN)

        fcntl.flock(held, fcntl.LOCK_EX)
        monkeypatch.setattr(locking, "announce_wait", let_go)
        yield seen


def test_a_release_waits_for_the_lock(course, waits):
    faultlab("release", "counter")
    assert (waits, registered(course)) == ([[]], ["counter"])


def test_the_schedule_waits_only_if_a_release_is_due(course, waits):
    faultlab("release")
    assert waits == []
    (course.root / "course.toml").write_text(SYLLABUS + 'release = "2020-01-01 09:00"')
    faultlab("release")
    assert (waits, registered(course)) == ([[]], ["counter"])


@pytest.mark.parametrize("code", [errno.ENOLCK, errno.ENOSYS])
def test_a_command_stops_if_the_file_system_has_no_locks(course, monkeypatch, code):
    def refuse(_file, _operation):
        raise OSError(code, "refused")

    monkeypatch.setattr(fcntl, "flock", refuse)
    assert "doesn't support locks" in faultlab("release", "counter", ok=False)
    assert registered(course) == []


def test_nothing_is_released_into_a_half_archived_term(course):
    (course.grading / terms.JOURNAL).write_text('{"name": "fall", "id": "1", "done": []}')
    assert "new-term fall" in faultlab("release", "counter", ok=False)
    assert registered(course) == []


def test_formgrader_changes_nothing_while_the_lock_is_taken(course, waits, monkeypatch):
    monkeypatch.setattr(taking_turns, "BUTTON_TIMEOUT_S", 0.01)
    sources.prepare_formgrader(course)
    api = course.api
    for result in (api.autograde("counter", "ann"), api.collect("counter"), api.generate_assignment("counter")):
        assert not result["success"] and "Another command" in result["error"]
    assert registered(course) == []
    with locking.lock(course, locking.announce_wait):  # a script that holds the lock doesn't wait for itself
        sources.prepare_formgrader(course)
    assert registered(course) == ["counter"]


@pytest.mark.parametrize("name", ["AutogradeApp", "CollectApp", "GenerateAssignmentApp"])
def test_nbgraders_commands_wait_for_the_lock(course, waits, name):
    app = getattr(nbgrader.apps, name)(config=course.config, coursedir=course.api.coursedir)
    app.extra_args = ["too", "many"]
    with pytest.raises(SystemExit):
        app.start()
    assert waits == [[]]
