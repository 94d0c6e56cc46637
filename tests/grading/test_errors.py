"""What went wrong, in one line: causes in place of consequences, on any console."""

import errno
import io
import subprocess
import sys

import pytest

from autograder import errors
from autograder.judge.missing_names import failed_cell, is_of_newer_python
from autograder.workflow.course import run_step
from faultlab.console import show_everything

LOCKED = """There was an error
Traceback (most recent call last):
  File "x.py", line 3, in f
sqlite3.OperationalError: database is locked

The above exception was the direct cause of the following exception:

Traceback (most recent call last):
  File "y.py", line 3, in g
sqlalchemy.exc.OperationalError: (sqlite3.OperationalError) database is locked
[SQL: SELECT 1]
(Background on this error at: https://example.org/e3q8)
"""


def test_a_locked_gradebook_is_named_and_what_to_do(tmp_path):
    told = errors.of_text(LOCKED, tmp_path / "gradebook.db")
    assert "locked by another program" in told and "gradebook.db" in told and "\n" not in told


def test_of_a_traceback_the_last_exception_is_told_and_not_its_last_line(tmp_path):
    text = LOCKED.replace("database is locked", "no such table: grade")
    told = errors.of_text(text, tmp_path)
    assert told == "sqlalchemy.exc.OperationalError: (sqlite3.OperationalError) no such table: grade"


def test_a_full_disk_is_told_as_such(tmp_path):
    error = OSError(errno.ENOSPC, "No space left on device", str(tmp_path / "x"))
    assert errors.of(error, tmp_path / "g.db").startswith(f"Can't write to {tmp_path / 'x'} because the disk is full.")
    assert "the disk is full" in errors.of_text(f"Traceback (most recent call last):\n  x\nOSError: {error}", tmp_path)


def test_a_step_of_nbgrader_that_fails_gives_the_cause_and_not_its_own_name(tiny):
    class Step:
        def __init__(self, **settings):
            pass

        def start(self):
            raise OSError(errno.ENOSPC, "No space left on device", "grading/feedback")

    with pytest.raises(Exception, match=r"grading/feedback because the disk is full\..* \(see"):
        run_step(tiny.course(), Step, "counter", "*")


def test_the_first_failure_is_the_cause_and_not_the_last():
    sources = {0: "from base import Base", 1: "class Counter(Base): pass", 2: "Counter(3)", 3: "1 / 0"}
    failures = {
        0: "ModuleNotFoundError: No module named 'base'",
        1: "NameError: name 'Base' is not defined",
        2: "NameError: name 'Counter' is not defined",
        3: "ZeroDivisionError: division by zero",
    }
    assert failed_cell("Counter", failures, sources) == 0
    assert failed_cell("Other", {3: failures[3]}, sources) is None
    assert failed_cell("Other", failures, {**sources, 0: "from base import *"}) == 0
    assert failed_cell("Counter", {}, {}) is None


def test_names_that_miss_each_other_end_the_search():
    failures = {0: "NameError: name 'b' is not defined", 1: "NameError: name 'a' is not defined"}
    assert failed_cell("a", failures, {0: "a = b", 1: "b = a"}) == 0


@pytest.mark.parametrize(
    ("error", "python", "may_be_right"),
    [
        ("SyntaxError: invalid syntax", "3.99.1", True),
        ("ImportError: cannot import name 'override' from 'typing'", "3.99", True),
        ("Your code raised AttributeError: module 'itertools' has no attribute 'batched'.", "3.99", True),
        ("AttributeError: 'NoneType' object has no attribute 'x'", "3.99", False),
        ("SyntaxError: invalid syntax", "3.9.1", False),
        ("SyntaxError: invalid syntax", "", False),
    ],
)
def test_an_error_may_be_none_in_a_newer_python(error, python, may_be_right):
    assert is_of_newer_python(error, python) is may_be_right


def test_a_console_in_an_old_code_page_gets_its_results(monkeypatch):
    raw = io.BytesIO()
    monkeypatch.setattr(sys, "stdout", io.TextIOWrapper(raw, "cp1251"))
    show_everything()
    print("✓ верно → дальше ☃", flush=True)
    assert raw.getvalue().decode("cp1251").strip() == "+ верно -> дальше ?"


def test_a_command_prints_to_such_a_console():
    command = [sys.executable, "-m", "autograder.cli", "--language", "ru", "--help"]
    done = subprocess.run(command, capture_output=True, env={"PYTHONIOENCODING": "cp1251", "PATH": ""}, timeout=60)
    assert done.returncode == 0 and "Сдать" in done.stdout.decode("cp1251")


def test_a_folder_called_like_a_pattern_is_found_and_a_pattern_stays_one(tmp_path):
    from autograder.nbgrader_ext.literal_paths import _find

    for name in ("Courses [2026]/a [b]/x.txt", "Courses [2026]/b/x.txt", "Courses 2/c/x.txt"):
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).touch()
    assert len(_find(f"{tmp_path}/Courses [2026]/*/x.txt")) == 2
    assert len(_find(f"{tmp_path}/Courses [2026]/a [b]/*.txt")) == 1
    assert len(_find(f"{tmp_path}/Courses [[]2026]/[ab]/x.txt")) == 1
    assert len(_find(f"{tmp_path}/Courses [123]/c/x.txt")) == 1


def test_a_cell_that_only_uses_an_empty_answer_is_not_blamed_for_it():
    error = "NameError: name 'TESTS' is not defined"
    assert failed_cell("TESTS", {1: error}, {1: "for test in TESTS: test()"}) is None
    assert failed_cell("TESTS", {1: error}, {1: "TESTS = [*TESTS, one_more]"}) == 1
