"""What an import records about work that it couldn't take, and about work without a time."""

import json
import zipfile
from pathlib import Path

import pytest

from autograder.lms.records import Records
from autograder.submissions import receipts, sanitize
from autograder.workflow import instructor
from autograder.workflow.schedule import Schedule
from tests.grading.roster import moodle
from tests.grading.roster.moodle import Sent, download, stored, times, worksheet
from tests.grading.roster.test_mismatched_files import as_second_assignment

DISMISS = "import", "--assignment", "counter", "--student", "ann", "--dismiss"
REST_ON_TIME = "import", "--assignment", "counter", "--on-time"


@pytest.fixture(autouse=True)
def enrolled(school):
    Path("course.toml").write_text(moodle.SETTINGS + "[assignments.second]\nweight = 1\n")
    school.write(Path("exercises/en/second/second.ipynb"), as_second_assignment(school.assignment()))
    school.roster("id,name,email\nann,Ann Lee,ann@x.org\nbob,Bob Lee,bob@x.org\ncat,Cat Lee,cat@x.org\n")


def held(school):
    return set(Records.read(school.course())._held)


def on_time(school):
    schedule = Schedule(school.course(), "counter")
    folders = {folder.parent.name: folder for folder in Path("grading/submitted").glob("*/counter")}
    return {student for student, folder in folders.items() if receipts.is_on_time(folder, schedule.deadline(student))}


def write_truncated(school, name):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(json.dumps(school.work())[:200])
    return name


@pytest.mark.parametrize(
    "name",
    [
        "Ann Lee_1_assignsubmission_file/x.ipynb",
        "leeann_5_901_x.ipynb",
        "ann/x.ipynb",
        "ann.ipynb",
        "ann.zip",
        "ann.pdf",
    ],
)
def test_unreadable_work_in_a_class_is_held_until_a_good_file_replaces_it(school, name):
    write_truncated(school, f"in/{name}")
    school.write(Path("in/bob.ipynb"), school.work())
    Path("in/bob.pdf").write_text("a report")
    school("import", "in", "--dry-run", status=1)
    assert not held(school)
    school("import", "in", status=1)
    assert held(school) == {"ann/counter"}
    school("import", school.download({"x.ipynb": "emailed"}), "--student", "ann")
    school("import", "in", status=1)
    assert not held(school)


@pytest.mark.parametrize(
    ("name", "options"),
    [
        ("ann_counter.ipynb", []),
        ("ann counter.docx", []),
        ("ann.zip", ["--assignment=counter"]),
        ("counter.ipynb", ["--student=ann"]),
        ("x.pdf", ["--student=ann@x.org", "--assignment=counter"]),
    ],
)
def test_an_unreadable_emailed_file_is_held_until_its_dismissed(school, name, options):
    school("import", school.download({"ann.ipynb": "draft"}))
    school("import", write_truncated(school, name), *options, status=1)
    school("import", "download.zip")
    assert held(school) == {"ann/counter"}
    school(*DISMISS)
    school("import", name, *options, status=1)
    assert "No work from ann is held" in school(*DISMISS, status=1)
    Path(name).write_text("another attempt")
    school("import", name, *options, status=1)
    assert (held(school), school.labels()) == ({"ann/counter"}, {"ann": "draft"})


@pytest.mark.parametrize("name", ["ann.ipynb", "ann.pdf"])
def test_an_unreadable_file_of_no_known_assignment_asks_for_one(school, name):
    assert "with --assignment" in school("import", write_truncated(school, name), status=1)


def test_oversized_work_and_rival_files_are_held(school, monkeypatch):
    files = {"ann.ipynb": "x" * 20_000, "one/bob.ipynb": "a", "two/bob.ipynb": "b"}
    monkeypatch.setattr(sanitize, "BYTES_MAX", 20_000)
    school("import", school.download(files), status=1)
    assert held(school) == {"ann/counter", "bob/counter"}


def test_another_assignments_notebook_holds_the_grade_that_it_was_uploaded_for(school):
    with zipfile.ZipFile(school.download({"leebob_6_902_x.ipynb": "b", "leecat_7_903_x.ipynb": "c"}), "a") as archive:
        archive.writestr("leeann_5_901_x.ipynb", json.dumps(as_second_assignment(school.work())))
    school("import", "download.zip", "--assignment", "counter", status=1)
    assert held(school) == {"ann/counter"}


def test_a_rejected_import_holds_only_its_new_work(school):
    first = [Sent("ann", 1, -30, "draft"), Sent("bob", 2, -20, "bob's")]
    second = [Sent("ann", 1, -3), first[1]]
    school("import", download(school, first), *worksheet(first))
    before = stored()
    school("import", download(school, second), *times("ann,yesterday"), "--dry-run", status=1)
    assert stored() == before
    school("import", "moodle.zip", *times("ann,yesterday"), status=1)
    assert held(school) == {"ann/counter"}
    school("import", "moodle.zip", *worksheet(second))
    assert not held(school)


def test_the_time_of_an_unreadable_resubmission_doesnt_reach_the_earlier_work(school):
    school("import", school.download({"ann.ipynb": "draft"}), *times("ann,2026-03-01 10:00"))
    write_truncated(school, "in/ann.ipynb")
    school.write(Path("in/bob.ipynb"), school.work())
    school("import", "in", *times("ann,2026-03-04 10:00\nbob,2026-03-04 10:00"), status=1)
    assert (held(school), moodle.late_days(school)) == ({"ann/counter"}, {"ann": 0, "bob": 2})


@pytest.mark.parametrize("is_dismissed", [False, True])
def test_a_later_time_in_the_worksheet_holds_the_grade_unless_the_download_confirms_it(school, is_dismissed):
    first = [Sent("ann", 1, -30), Sent("bob", 2, -20), Sent("cat", 3, -10)]
    second = [Sent("ann", 1, -29), *first[1:]]
    school("import", download(school, first), *worksheet(first))
    for rows in (second, first):
        school("import", "moodle.zip", *worksheet(rows))
        assert held(school) == {"ann/counter"}
    if is_dismissed:
        school(*DISMISS)
    else:
        download(school, second)  # she had submitted the same notebook again
    school("import", "moodle.zip", *worksheet(second))
    assert not held(school)


def test_canvas_or_the_instructor_vouches_for_work_without_a_time(school):
    school("import", school.download({"leeann_5_901_x.ipynb": "a", "leebob_LATE_6_902_x.ipynb": "b", "cat.ipynb": "c"}))
    assert on_time(school) == {"ann"}
    school(*REST_ON_TIME)
    school("import", "download.zip")
    assert on_time(school) == {"ann", "cat"}
    school(*REST_ON_TIME, "--student", "bob")
    assert on_time(school) == {"ann", "bob", "cat"}

    assert "it may be late" in school("import", school.download({"leeann_LATE_5_911_x.ipynb": "again"}), status=1)
    assert (held(school), school.labels()["ann"]) == ({"ann/counter"}, "a")
    school("import", school.download({"x.ipynb": "emailed"}), "--student", "cat")
    assert "cat" not in on_time(school)


def test_the_rest_are_on_time_unless_their_earlier_work_was_late(school):
    school("import", school.download({"ann.ipynb": "a", "bob.ipynb": "b"}), *times("bob,2026-03-04 10:00"), "--on-time")
    assert on_time(school) == {"ann"}
    school("import", school.download({"ann.ipynb": "a2", "leebob_6_902_x.ipynb": "b2"}), "--on-time", status=1)
    assert (on_time(school), held(school), school.labels()) == ({"ann"}, {"bob/counter"}, {"ann": "a2", "bob": "b"})


def test_work_imported_before_the_deadline_is_on_time_while_that_deadline_stands(school):
    Path("course.toml").write_text(moodle.SETTINGS.replace("2026", "2099"))
    for label in ("draft", "final"):
        assert "waits" not in school("import", school.download({"ann.ipynb": label}))
        assert on_time(school) == {"ann"}
    Path("course.toml").write_text(moodle.SETTINGS)
    assert not on_time(school)


@pytest.mark.parametrize("is_shared_first", [False, True])
def test_a_teammates_copy_is_on_time_with_the_original(school, is_shared_first):
    Path("course.toml").write_text(moodle.SETTINGS + "teams = true\n")
    school.roster("id,Team\nann,Red\nbob,Red\n", school.download({"ann.ipynb": "a"}))
    if is_shared_first:
        instructor.collect(school.course(), "counter")
    school(*REST_ON_TIME)
    instructor.collect(school.course(), "counter")
    assert on_time(school) == {"ann", "bob"}
