"""Submissions that did not come as expected: with modules beside them, from a folder or an archive, renamed, corrected
afterwards; in a course whose folder is called like a pattern."""

import csv
import json
import os
import sqlite3
from functools import partial

import pytest
from click.testing import CliRunner

from autograder.cli import main

pytestmark = [pytest.mark.sandbox, pytest.mark.slow]

OWN_MODULE = "from my_counter import Counter\n"
READS_A_FILE = """import json
from tables.more import FACTOR

class Counter:
    def __init__(self, limit):
        with open("tables/start.json") as file:
            self.n = json.load(file) * FACTOR
        self.limit = limit

    def up(self):
        self.n = min(self.n + 1, self.limit)
        return self.n
"""


def faultlab(*arguments, ok=True):
    result = CliRunner().invoke(main, ["--language", "en", *arguments])
    assert (result.exit_code == 0) is ok, result.output
    return result.output


@pytest.fixture(scope="module")
def course(tmp_path_factory, tiny_class, empty_gradebook):
    """A tiny course in a folder whose name is a pattern, with a space and with signs that mean something in a URL."""
    before = {name: os.environ.get(name) for name in ("FAULTLAB_ROOT", "FAULTLAB_LANGUAGE")}
    root = tmp_path_factory.mktemp("courses") / "Courses [2026] a+b 100%"
    os.environ.update(FAULTLAB_ROOT=str(root), FAULTLAB_LANGUAGE="en")
    yield tiny_class(root, empty_gradebook)
    for name, value in before.items():
        os.environ.pop(name, None) if value is None else os.environ.update({name: value})


def put(course, student, files):
    """Lay files into the folder of submissions, as somebody does who got them by mail."""
    folder = course.root / "grading" / "submitted" / student / "counter"
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else json.dumps(content).encode())
    return folder


@pytest.fixture(scope="module")
def graded(course):
    right, wrong, filled = course.RIGHT.encode(), course.WRONG, course.filled
    put(course, "module", {"counter.ipynb": filled(OWN_MODULE), "my_counter.py": right})
    data = {"tables/__init__.py": b"", "tables/more.py": b"FACTOR = 0", "tables/start.json": b"7"}
    put(course, "data", {"counter.ipynb": filled(READS_A_FILE), **data})
    put(course, "worker", {"counter.ipynb": filled("from worker import Counter"), "worker.py": right})
    put(course, "renamed", {"counter (1).ipynb": filled(wrong), "._counter (1).ipynb": b"\0\5\26\7Mac OS X"})
    put(course, "scratch", {"counter.ipynb": filled(), "Untitled.ipynb": course.assignment()})
    put(course, "archive", {"homework.zip": b"PK"})
    put(course, "__MACOSX", {"._counter.ipynb": b"\0\5\26\7"})
    course.hand_in("by_exchange", filled())
    course.told = faultlab("grade", "counter")
    return course


@pytest.mark.parametrize("student", ["module", "data", "worker", "scratch", "by_exchange"])
def test_what_lies_beside_the_notebook_is_there_when_it_is_graded(graded, student):
    cells = graded.grades()[student]["cells"]
    assert (cells["limit"][0], cells["start"][0]) == (4.0, 1.0), graded.record(student)["verdicts"]["limit"]["message"]


def test_everybody_has_feedback_and_who_must_be_sent_it_is_named(graded):
    for student in ("module", "renamed", "archive", "by_exchange"):
        assert "points" in graded.page(student)
    last = graded.told.strip().splitlines()[-1]
    assert last.startswith("Can't deliver feedback") and "module" in last and "by_exchange" not in last
    assert "MACOSX" not in graded.told


def test_feedback_is_made_anew_and_released_for_all_of_them(graded):
    assert faultlab("feedback", "counter").count("counter.html") == 7
    assert graded.nbgrader("release_feedback", "counter").returncode == 0


def test_what_was_found_in_place_of_a_notebook_is_named(graded):
    assert "homework.zip" in graded.record("archive")["submission"]["ungradable"]


def test_a_corrected_file_is_graded_though_it_has_no_newer_time(graded):
    assert "Skipped 7 submissions" in faultlab("grade", "counter")
    folder = put(graded, "renamed", {"counter (1).ipynb": graded.filled()})
    told = faultlab("grade", "counter")
    assert "[1/1] renamed" in told
    assert graded.grades()["renamed"]["cells"]["limit"][0] == 4.0
    os.utime(put(graded, "module", {"my_counter.py": graded.WRONG.encode()}) / "my_counter.py", (0, 0))
    assert graded.nbgrader("autograde", "counter").returncode == 0
    assert graded.grades()["module"]["cells"]["limit"][0] == 0.0
    assert (folder / "counter (1).ipynb").exists()


def test_a_page_that_an_interrupted_run_did_not_make_is_made_by_the_next(graded):
    page = graded.root / "grading" / "feedback" / "scratch" / "counter" / "counter.html"
    page.unlink()
    assert "] scratch" in faultlab("grade", "counter")
    assert page.exists()
    # The page of an older grade is as good as none.
    os.utime(page, (0, 0))
    assert "[1/1] scratch" in faultlab("grade", "counter")
    assert page.stat().st_mtime > 0


def test_work_that_waits_in_the_exchange_is_no_zero(graded):
    graded.hand_in("late", graded.filled())
    line = next(line for line in faultlab("progress").splitlines() if line.startswith("late"))
    assert line.endswith("submitted, not collected yet")
    faultlab("export", str(graded.root / "out.csv"))
    with (graded.root / "out.csv").open() as file:
        row = next(r for r in csv.DictReader(file) if r["student_id"] == "late")
    assert (row["raw_score"], row["score"], row["status"]) == ("", "", "not collected yet")


def test_a_grade_says_when_newer_work_waits(graded):
    assert graded.grades()["by_exchange"]["status"] == "manual grading pending"
    graded.hand_in("by_exchange", graded.filled(graded.WRONG), when="2026-01-03 03:04:05")
    line = next(line for line in faultlab("progress").splitlines() if line.startswith("by_exchange"))
    assert line.endswith("5 of 10  newer submission awaiting grading")


def test_a_time_that_no_longer_holds_leaves_the_gradebook(graded):
    folder = put(graded, "by_exchange", {"counter.ipynb": graded.filled()})
    (folder / "timestamp.txt").unlink()
    faultlab("grade", "counter", "--student", "by_exchange")
    assert graded.grades()["by_exchange"]["timestamp"] is None


def test_nothing_handed_in_is_an_empty_cell(graded):
    with graded.course().api.gradebook as gradebook:
        gradebook.update_or_create_student("absent")
    assert (graded.grades()["absent"]["score"], graded.grades()["absent"]["status"]) == (None, "not submitted")


def test_a_renamed_notebook_is_checked_and_handed_in_like_any_other(graded):
    faultlab("fetch", "counter")
    work = graded.root / "work" / "counter"
    (work / "counter.ipynb").unlink()
    (work / "my solution.ipynb").write_text(json.dumps(graded.filled()))
    assert "2 of 2 checks passed" in faultlab("check", str(work))
    elsewhere = graded.root / "downloads"
    elsewhere.mkdir()
    (elsewhere / "final.ipynb").write_text(json.dumps(graded.filled()))
    assert "2 of 2 checks passed" in faultlab("check", str(elsewhere / "final.ipynb"))
    assert "under the expected file name, counter.ipynb" in faultlab("submit", "counter", "--student", "eve")
    (work / "Untitled.ipynb").write_text("{}")
    assert "Specify one of these: Untitled.ipynb, my solution.ipynb" in faultlab("check", str(work), ok=False)
    (work / "my solution.ipynb").rename(work / "counter.ipynb")
    assert "2 of 2 checks passed" in faultlab("check", str(work))


def test_an_empty_notebook_is_not_handed_in_beside_one_with_answers(graded):
    work = graded.root / "work" / "counter"
    (work / "counter.ipynb").write_text(json.dumps(graded.assignment()))
    (work / "counter-Copy1.ipynb").write_text(json.dumps(graded.filled()))
    told = faultlab("submit", "counter", "--student", "eve", ok=False)
    assert "Couldn't submit" in told and "This notebook has no answers, but counter-Copy1.ipynb does" in told
    (work / "counter-Copy1.ipynb").rename(work / "counter.ipynb")


def test_what_came_by_mail_is_not_replaced_by_something_older(graded):
    graded.hand_in("olga", graded.filled(graded.WRONG))
    put(graded, "olga", {"counter.ipynb": graded.filled()})
    faultlab("grade", "counter", "--student", "olga")
    assert graded.grades()["olga"]["cells"]["limit"][0] == 4.0


def test_what_came_by_mail_is_kept_when_something_younger_comes(graded):
    folder = put(graded, "pavel", {"counter.ipynb": graded.filled(graded.WRONG)})
    os.utime(folder / "counter.ipynb", (0, 0))
    graded.hand_in("pavel", graded.filled())
    faultlab("grade", "counter", "--student", "pavel")
    assert graded.grades()["pavel"]["cells"]["limit"][0] == 4.0
    assert len(list((graded.root / "grading" / "replaced" / "pavel").glob("counter-*/counter.ipynb"))) == 1


def test_a_gradebook_from_a_backup_gets_the_grades_that_it_lacks(graded):
    path = graded.root / "grading" / "gradebook.db"
    before = path.read_bytes()
    put(graded, "olga", {"counter.ipynb": graded.filled(graded.WRONG)})
    faultlab("grade", "counter", "--student", "olga")
    path.write_bytes(before)
    assert "To keep it as it is, delete" in faultlab("grade", "counter", ok=False)
    path.with_suffix(".spare").unlink()
    assert "[1/1] olga" in faultlab("grade", "counter", "--student", "olga")
    assert graded.grades()["olga"]["cells"]["limit"][0] == 0.0


def test_one_odd_submission_keeps_nobody_from_a_grade(graded):
    right = graded.filled()
    put(graded, "Petrov, Ivan [2]", {"counter.ipynb": right})
    put(graded, "windows", {"counter.ipynb": right, os.fsdecode(b"\xef\xeb\xe0\xed.txt"): b"x"})
    put(graded, "notepad", {"counter.ipynb": right, "timestamp.txt": b"\xef\xbb\xbf2026-12-18 14:00:00"})
    put(graded, "words", {"counter.ipynb": right, "timestamp.txt": "сдано вовремя".encode("cp1251")})
    put(graded, "folder", {"counter.ipynb/counter.ipynb": right})
    put(graded, "unpacked", {"counter/counter.ipynb": right})
    (graded.root / "grading" / "submitted" / "mail.ipynb").write_text("{}")
    told = faultlab("grade", "counter")
    assert "mail.ipynb" in told and "Skipped misplaced files" in told
    assert "Petrov, Ivan [2]" in told.splitlines()[-1]
    # Once more: what was graded is found again, odd names and times included.
    assert "[1/" not in faultlab("grade", "counter")
    grades = graded.grades()
    for student in ("Petrov, Ivan [2]", "windows", "notepad", "words"):
        assert grades[student]["cells"]["limit"][0] == 4.0, student
    for student in ("folder", "unpacked"):
        assert "/counter.ipynb" in graded.record(student)["submission"]["ungradable"]
    assert graded.nbgrader("release_feedback", "counter").returncode == 0


def test_what_will_not_go_along_is_said_when_it_is_handed_in(graded):
    work = graded.root / "work" / "counter"
    (work / "statistics.py").write_text("x = 1")
    with (work / "film.bin").open("wb") as file:
        file.truncate(20_000_000)
    (work / ".#counter.py").symlink_to("somebody@somewhere")
    (work / "lost.csv").symlink_to("nowhere.csv")
    told = faultlab("submit", "counter", "--student", "flo")
    assert "The grader ignores these files: lost.csv, film.bin." in told and "16 MB" in told
    assert "statistics.py has the same name as an installed library" in told


def test_a_gradebook_that_cannot_be_used_is_told_in_one_line(graded, monkeypatch):
    # SQLite waits five seconds for whoever has locked it.
    monkeypatch.setattr(sqlite3.dbapi2, "connect", partial(sqlite3.connect, timeout=0.1))
    path = graded.root / "grading" / "gradebook.db"
    before = path.read_bytes()
    connection = sqlite3.connect(path, isolation_level=None)
    connection.execute("BEGIN EXCLUSIVE")
    for command in (["progress"], ["grade", "counter", "--again", "--student", "scratch"]):
        told = faultlab(*command, ok=False)
        assert "gradebook.db is locked by another program" in told and "Traceback" not in told
    connection.close()
    assert path.read_bytes() == before
    path.write_bytes(b"not a database" * 100)
    told = faultlab("progress", ok=False)
    assert "gradebook.db is corrupted" in told and len(told.splitlines()) == 1
    path.write_bytes(before)
    assert "scratch" in faultlab("progress")
