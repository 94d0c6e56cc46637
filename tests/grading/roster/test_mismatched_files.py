"""Files that don't belong together: another assignment's, another student's, or an older download."""

import json
import shutil
import zipfile
from pathlib import Path

import pytest
from nbgrader.utils import compute_checksum

from autograder.lms import records
from autograder.submissions import receipts
from autograder.workflow import instructor
from tests.grading.roster import moodle
from tests.grading.roster.moodle import Sent, download, late_days, stored, times, worksheet

NO_POLICY = 'timezone = "America/New_York"\n[assignments.counter]\nweight = 1\n'


@pytest.fixture(autouse=True)
def enrolled(school):
    Path("course.toml").write_text(moodle.SETTINGS)
    school.roster("id,name,email\nann,Ann Lee,ann@x.org\nbob,Bob Lee,bob@x.org\ncat,Cat Lee,cat@x.org\n")


def counted(school):
    instructor.collect(school.course(), "counter")
    return school.labels()


def group(name, students, at, label="final", first_number=1):
    numbers = {"ann": 0, "bob": 1, "cat": 2}
    return [Sent(student, first_number + numbers[student], at, label, group=name) for student in students.split()]


def as_second_assignment(notebook):
    for cell in notebook.cells[2:]:
        cell.id = cell.metadata.nbgrader.grade_id = f"second-{cell.id}"
        cell.metadata.nbgrader.checksum = compute_checksum(cell)
    return notebook


@pytest.mark.parametrize("name", ["{0} Lee_{1}_assignsubmission_file/x.ipynb", "lee{0}_{1}_90{1}_x.ipynb"])
def test_a_notebook_uploaded_to_another_assignment_changes_nothing(school, name):
    for language in ("en", "ru"):
        released = as_second_assignment(school.assignment(language))
        school.write(Path("exercises", language, "second", "second.ipynb"), released)
    Path("course.toml").write_text(NO_POLICY + "[assignments.second]\nweight = 1\n")
    school("import", school.download({"bob.ipynb": "final"}))
    second = as_second_assignment(school.work())
    with zipfile.ZipFile("second.zip", "w") as archive:
        for number, (student, work) in enumerate({"ann": second, "bob": school.work("stray"), "cat": second}.items()):
            archive.writestr(name.format(student, number + 1), json.dumps(work))
    assert "this download is for second" in school("import", "second.zip", status=1)
    assert school.labels() == {"bob": "final"}
    school("import", "second.zip", "--assignment", "counter", status=1)
    assert school.labels() == {"bob": "stray"}


def test_each_download_in_a_folder_keeps_its_own_assignment_and_marks(school):
    school.write(Path("exercises/en/second/second.ipynb"), as_second_assignment(school.assignment()))
    Path("course.toml").write_text(NO_POLICY + "[assignments.second]\nweight = 1\n")
    school.write(Path("both/first/leeann_1_901_x.ipynb"), school.work("draft"))
    school("import", "both")
    school("import", school.download({"x.ipynb": "emailed"}), "--student", "ann")
    for name in ("leeann_LATE_1_911_x.ipynb", "leecat_3_913_x.ipynb"):
        school.write(Path("both/next", name), as_second_assignment(school.work()))
    school.write(Path("both/next/leebob_2_912_x.ipynb"), school.work("stray"))
    said = school("import", "both", status=1)
    assert "second: 2 new" in said
    marks = [receipts.read(Path("grading/submitted/ann", name)).is_marked_late for name in ("counter", "second")]
    assert marks == [False, True]
    assert school.labels() == {"ann": "emailed"}


def test_counting_a_stray_notebook_doesnt_adopt_its_worksheet(school):
    school.write(Path("exercises/en/second/second.ipynb"), as_second_assignment(school.assignment()))
    Path("course.toml").write_text(NO_POLICY + "[assignments.second]\nweight = 1\n")
    rows = [Sent("ann", 11, -5), Sent("bob", 12, -5), Sent("cat", 13, -5)]
    for student, number, *_rest in rows:
        work = school.work("stray") if student == "bob" else as_second_assignment(school.work())
        school.write(Path(f"next/{student.title()} Lee_{number}_assignsubmission_file/x.ipynb"), work)
    school("import", "next", *worksheet(rows), status=1)
    for options, status in (((), 1), (("--student", "bob"), 0)):
        said = school("import", "next", *worksheet(rows), "--assignment", "counter", *options, status=status)
        assert "doesn't match the submissions for counter" in said
    assert school.labels() == {"bob": "stray"}


def test_an_old_download_doesnt_come_back_through_a_new_member(school):
    Path("course.toml").write_text(NO_POLICY)
    draft, final = group("Red", "ann bob", -30, "draft"), group("Red", "ann bob cat", -3)
    school("import", download(school, draft), *worksheet(draft))
    shutil.move("moodle.zip", "old.zip")
    school("import", download(school, final), *worksheet(final))
    assert "Kept the current submissions from ann, bob, cat" in school("import", "old.zip")
    assert counted(school) == dict.fromkeys(["ann", "bob", "cat"], "final")


def test_a_new_member_gets_the_groups_time(school):
    rows = [*group("Red", "ann", -3), *group("Blue", "cat", 30, "late")]
    school("import", download(school, rows), *worksheet(rows))
    assert "no submission time" not in school.roster("id,Team\nann,Red\nbob,Blue\ncat,Blue\n", "moodle.zip")
    assert late_days(school) == {"ann": 0, "bob": 2, "cat": 2}


def test_only_an_assignments_own_worksheet_regroups_it(school):
    rows = [*group("Red", "ann bob", -3), *group("Blue", "cat", 30, "late")]
    school("import", download(school, rows), *worksheet(rows))
    before = stored()
    other = [*group("Red", "ann", -3, first_number=11), *group("Blue", "bob cat", 30, first_number=11)]
    assert "its groups may be wrong" in school("import", "moodle.zip", *worksheet(other), status=1)
    assert "bob (Red → Blue)" in school("import", "moodle.zip", *worksheet(other), "--assignment=counter", "--dry-run")
    moved = worksheet([*group("Red", "ann", -3), *group("Blue", "bob cat", 30)])
    assert "with --assignment" in school("import", *moved, status=1)
    assert stored() == before
    school("import", *moved, "--assignment", "counter")
    assert counted(school) == {"ann": "final", "bob": "late", "cat": "late"}
    assert "couldn't be imported" not in school("progress")


@pytest.mark.parametrize(
    "remedy", [("import", "--roster", "worksheet.csv"), ("deadline", "counter", "--extend", "3d", "--student", "bob")]
)
def test_an_extension_that_came_before_the_due_date_isnt_forgotten(school, remedy):
    Path("course.toml").write_text(NO_POLICY)
    rows = [Sent("ann", 1, -5), Sent("bob", 2, 60, extension=72)]
    school("import", download(school, rows), *worksheet(rows))
    Path("course.toml").write_text(moodle.SETTINGS)
    school("grade", "counter")
    assert "before there was a due date): bob" in school("progress")
    school(*remedy)
    assert "before there was a due date" not in school("progress")
    assert late_days(school) == {"ann": 0, "bob": 0}


def test_an_ignored_due_date_is_reported(school):
    rows = [Sent("ann", 1, 20, override=24), Sent("bob", 2, 20, override=24), Sent("cat", 3, 90, override=96)]
    said = school("import", download(school, rows), *worksheet(rows), "--timezone", "America/New_York")
    assert "Ignored Moodle's due date for ann, bob," in said


@pytest.mark.parametrize(
    ("wrong", "right", "ahead"), [("America/New_York", ["--timezone=Europe/Moscow"], 8), ("America/Los_Angeles", [], 0)]
)
def test_a_corrected_time_zone_doesnt_favor_the_draft(school, wrong, right, ahead):
    draft, final = [Sent("bob", 2, -12, "draft")], [Sent("bob", 2, -10)]
    school("import", download(school, draft), *worksheet(draft, ahead=ahead), "--timezone", wrong)
    command = "import", download(school, final), *worksheet(final, ahead=ahead), *right
    assert "whether it's newer" in school(*command, status=1)
    assert "counter (the latest work couldn't be imported): bob" in school("progress")
    school(*command, "--student", "bob")
    school(*command)
    assert (school.labels(), late_days(school)) == ({"bob": "final"}, {"bob": 0})
    assert "couldn't be imported" not in school("progress")


def test_canvas_file_ids_show_an_old_download_and_a_return_to_earlier_work(school):
    for upload, label, status, expected in [
        (950, "first", 0, "first"),
        (901, "draft", 1, "first"),
        (960, "second", 0, "second"),
        (950, "first", 0, "second"),
        (970, "first", 0, "first"),
        (960, "second", 0, "first"),
    ]:
        school("import", school.download({f"leeann_5_{upload}_x.ipynb": label}), status=status)
        assert school.labels() == {"ann": expected}


def test_an_early_time_cant_cancel_canvas_late_mark_unless_its_confirmed(school):
    command = "import", school.download({"leebob_LATE_6_902_x.ipynb": "b"}), *times("bob,2026-02-20 09:30")
    assert "Canvas marked it late" in school(*command, status=1)
    assert school.labels() == {}
    school(*command, "--student", "bob")
    school(*command)
    assert late_days(school) == {"bob": 0}


def test_the_student_option_agrees_with_the_roster(school):
    rows = [Sent("ann", 1, -9), Sent("bob", 2, None)]
    for sheet in (worksheet(rows), ()):
        assert "from ann, not bob" in school("import", download(school, rows), *sheet, "--student", "bob", status=1)
    rows = [*group("Red", "ann cat", -9), *group("Blue", "bob", None)]
    assert "ann, cat, not bob" in school("import", download(school, rows), *worksheet(rows), "--student=bob", status=1)
    school("import", school.download({"x.ipynb": "emailed"}), "--student", "Bob@x.org")
    assert school.labels() == {"bob": "emailed"}


def test_a_near_namesake_in_a_team_list_isnt_a_new_student(school):
    school.roster("id,Team\nann,Red\nbob,Red\n")
    known = "name,email,Team\nAnn Lee,ann@x.org,Red\nCat Lee,cat@x.org,Blue\n"
    for text in ("name,Group\nBbo Lee,Early lab\n", f"{known}Bobby Lee,bobby@y.org,Red\n"):
        assert "unknown student" in school.roster(text, status=1)
    school.roster(f"{known}Dan Fox,dan@x.org,Red\n")
    school.roster("id,name,Team\nann,Ann Lee,Red\ncat,Cat Lee,Blue\ndan,Dan Fox,Red\nben,Ben Lee,Red\n")
    assert set(records.students(school.course())) == {"ann", "ben", "bob", "cat", "dan"}


def test_an_old_download_with_a_new_worksheet_leaves_a_reminder(school):
    first = [Sent("ann", 1, -30), Sent("bob", 2, 30, extension=48), Sent("cat", 3, -50, "draft")]
    second = [*first[:2], Sent("cat", 3, 100)]
    school("import", download(school, first), *worksheet(first))
    school("import", "moodle.zip", *worksheet(second))
    assert "counter (the latest work couldn't be imported): cat" in school("progress")
    assert "bob:" not in school("import", download(school, second), "--roster=worksheet.csv", "--student=cat")
    assert "couldn't be imported" not in school("progress")


def test_a_switch_to_another_moodle_assignment_is_reported(school):
    for number, is_switch in ((1, False), (1, False), (11, True)):
        rows = [Sent("ann", number, -30)]
        said = school("import", download(school, rows), *worksheet(rows))
        assert ("a different Moodle assignment" in said) == is_switch
