"""`faultlab export --feedback`, read back by the rules of Moodle's mod/assign/feedback/file/importziplib.php."""

import zipfile
from pathlib import Path

import pytest

from autograder.lms.exports import feedback_zip

EXPORT = ("export", "--feedback", "--assignment", "counter", "feedback.zip")


def moodle_reads(name):
    """The number and file name that Moodle finds in a zip entry, or None if it skips the entry."""
    parts = name.split("/")
    if parts[-1].startswith((".", "~")):
        return None
    for i, part in enumerate(parts):
        info = part.split("_", 4)
        if len(info) >= 4 and info[1].isdigit() and info[2:4] == ["assignsubmission", "file"]:
            return int(info[1]), "/".join([*info[4:], *parts[i + 1 :]]).lstrip("/")
    return None


def uploaded():
    with zipfile.ZipFile("feedback.zip") as archive:
        return {moodle_reads(name): archive.read(name).decode() for name in archive.namelist()}


def comment(school, student, text):
    with school.course().api.gradebook as gradebook:
        gradebook.find_comment("why", "counter", "counter", student).manual_comment = text
        gradebook.db.commit()


@pytest.mark.parametrize("name", ["Ann_9_Lee", "../a/b\\c", ".hidden", "~x", "Пётр О'Нил", "李雷", "_", "x" * 300])
def test_no_name_confuses_moodle(name):
    entry = f"{feedback_zip._folder(name, '417')}/page.html"
    assert moodle_reads(entry) == (417, "page.html")
    assert entry.isascii() and entry.count("/") == 1 and len(entry) < 120


def test_the_zip_has_current_pages_and_names_everyone_who_is_left_out(school):
    download = school.download({"Ann Lee_417_assignsubmission_file/x.ipynb": "", "bob.ipynb": ""})
    school.roster("id,name\nann,Ann Lee\nbob,Bob Ray\ncy,Cy Oh\n", download)
    assert "no feedback to export" in school(*EXPORT, status=1)
    school("grade", "counter", "--jobs", "1")
    comment(school, "ann", "Added after grading")
    output = school(*EXPORT)
    assert "participant number for counter: bob." in output and "didn't submit counter: cy." in output
    assert list(uploaded()) == [(417, "feedback-counter.html")]
    assert "Added after grading" in uploaded()[417, "feedback-counter.html"]

    school.roster("Identifier,Full name\nParticipant 418,Bob Ray\n", "--assignment", "counter")
    school.write(Path("grading/submitted/ann/counter/counter.ipynb"), school.work("newer"))
    assert "aren't final yet, for ann." in school(*EXPORT)
    assert list(uploaded()) == [(418, "feedback-counter.html")]
    assert "--assignment NAME" in school("export", "--feedback", status=1)


def test_a_group_gets_one_folder_under_its_group_id(school):
    worksheet = "Identifier,Full name,Username,Group\nParticipant 7,Ann Lee,ann,T_1\nParticipant 8,Bob Ray,bob,T_1\n"
    school.roster(worksheet, school.download({"T 1_12_assignsubmission_file/x.ipynb": ""}))
    school("grade", "counter", "--jobs", "1")
    assert "Moodle's confirmation page" in school(*EXPORT)
    assert list(uploaded()) == [(12, "feedback-counter.html")]
    comment(school, "bob", "Only for Bob")
    assert "every member will see" in school(*EXPORT)
    assert list(uploaded()) == [(12, "feedback-ann-counter.html"), (12, "feedback-bob-counter.html")]
