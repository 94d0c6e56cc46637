"""Moodle's anonymous submissions, from the download to the revealed identities."""

import zipfile
from pathlib import Path

import pytest

from autograder.grades import enrollment
from autograder.workflow import reassigning
from tests.grading.roster import moodle
from tests.grading.roster.moodle import Sent, download, exported, stored, worksheet


@pytest.mark.parametrize("group", ["", "Red"])
def test_grades_go_back_by_number_and_then_follow_the_work_to_its_author(school, group, monkeypatch):
    Path("course.toml").write_text(moodle.SETTINGS)
    rows = [Sent("ann", 18, 30, extension=24, group=group), Sent("bob", 21, 30, group=group), Sent("eve", 7, None)]
    school("import", download(school, rows, anonymous=True), *worksheet(rows, anonymous=True))
    school("grade", "counter")
    school("score", "counter", "--student", "participant-21", "7", "--reason", "Appeal")
    grades = {"Participant 18": "4.50", "Participant 21": "7.00", "Participant 7": ""}
    assert exported(school)[0] == grades
    school("export", "--feedback", "--assignment", "counter", "feedback.zip")
    with zipfile.ZipFile("feedback.zip") as archive:
        assert {name.split("_")[1] for name in archive.namelist()} == ({"3"} if group else {"18", "21"})
    assert "reveal the identities" in school("export", "--total", status=1)

    before = stored()
    assert "participant-18 → ann" in school("import", *worksheet(rows), "--dry-run")
    assert stored() == before
    with monkeypatch.context() as patch:  # an interruption after the first student's grades have moved
        patch.setattr(reassigning, "_move", None)
        school("import", *worksheet(rows), status=1)
    school("import", *worksheet(rows))
    assert school.scores() == {"ann": "4.5", "bob": "7.0", "eve": ""}
    assert school("score", "--student", "bob").count("Appeal") == 1
    assert enrollment.teams(Path("grading"), "counter") == ([["ann", "bob"]] if group else [])
    assert "0 new, 0 replaced" in school("import", "moodle.zip", *worksheet(rows, anonymous=True))
    assert "Skipped 2 submissions" in school("grade", "counter")
    assert exported(school)[0] == grades
    school("export", "--total")


def test_revealing_never_overwrites_the_students_other_submission(school):
    rows = [Sent("ann", 18, -5)]
    school.roster("name,email\nAnn Lee,ann@x.org\n", school.download({"ann.ipynb": "emailed"}))
    school("import", download(school, rows, anonymous=True))
    assert "has another submission" in school("import", *worksheet(rows), status=1)
    assert school.labels() == {"ann": "emailed", "participant-18": "final"}


def test_a_score_for_unreadable_work_follows_its_author_too(school):
    rows = [Sent("ann", 18, -5), Sent("bob", 21, -5)]
    with zipfile.ZipFile(download(school, rows[:1], anonymous=True), "a") as archive:
        archive.writestr("Participant_21_assignsubmission_file/work.pdf", "%PDF")
    school("import", "moodle.zip", *worksheet(rows, anonymous=True), status=1)
    school("score", "counter", "--student", "participant-18", "3")
    assert "aren't final yet, for participant-21." in exported(school)[1]
    school("score", "counter", "--student", "participant-21", "7")
    school("import", *worksheet(rows))
    assert school.scores() == {"ann": "3.0", "bob": "7.0"}


def test_the_export_names_work_that_was_missing_from_the_download(school):
    Path("course.toml").write_text(moodle.SETTINGS)
    rows = [Sent("ann", 18, -5), Sent("bob", 21, -5)]
    school("import", download(school, rows[:1], anonymous=True), *worksheet(rows, anonymous=True))
    school("score", "counter", "--student", "participant-18", "7")
    grades, said = exported(school)
    assert grades == {"Participant 18": "7.00", "Participant 21": ""}
    assert "aren't final yet, for participant-21." in said
