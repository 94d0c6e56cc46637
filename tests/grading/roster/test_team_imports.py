"""Whose work counts for a team, and how late it is, whether or not it was shared between the imports."""

from pathlib import Path

import pytest

from autograder.workflow import instructor
from tests.grading.roster import moodle
from tests.grading.roster.moodle import Sent, download, late_days, times, worksheet

ROWS = [Sent("ann", 1, -5, "good"), Sent("bob", 2, 60, "mistake")]


@pytest.fixture(autouse=True)
def team(school):
    Path("course.toml").write_text(moodle.SETTINGS + "teams = true\n")
    school.roster("name,email,Team\nAnn Lee,ann@x.org,Red\nBob Lee,bob@x.org,Red\n")


def counted(school):
    instructor.collect(school.course(), "counter")
    days = late_days(school)
    return [(label, days[student]) for student, label in school.labels().items()]


@pytest.mark.parametrize("is_shared", [False, True])
@pytest.mark.parametrize(
    ("change", "expected"),
    [("choice", ("good", 0)), ("time", ("good", 0)), ("email", ("fixed", None)), ("return", ("good", 4))],
)
def test_a_change_reaches_the_whole_team(school, is_shared, change, expected):
    school("import", download(school, ROWS), *worksheet(ROWS))
    if is_shared:
        assert counted(school) == [("mistake", 3)] * 2
    if change == "choice":
        assert "bob: submission time" in school("import", "moodle.zip", "--student", "ann")
    elif change == "time":
        school("import", *times("bob,2026-03-01 10:00"), "--student", "bob")
    elif change == "email":
        school.write(Path("emailed.ipynb"), school.work("fixed"))
        school("import", "emailed.ipynb", "--student", "ann")
    else:
        rows = [ROWS[0]._replace(at=80), ROWS[1]]
        school("import", download(school, rows), *worksheet(rows))
    school("import", download(school, ROWS), *worksheet(ROWS))
    assert counted(school) == [expected] * 2


def test_a_dry_run_shows_the_penalty_that_leaving_a_team_brings(school):
    rows = [Sent("ann", 1, 30, extension=48), Sent("bob", 2, 20, "own")]
    school("import", download(school, rows), *worksheet(rows))
    assert counted(school) == [("final", 0)] * 2
    assert "(20 h late; penalty: 10%)" in school.roster("id,Team\nbob,Blue\n", "--assignment", "counter", "--dry-run")


def test_work_that_was_passed_over_counts_in_another_team(school):
    school("import", download(school, ROWS), status=1)
    school("import", "moodle.zip", "--student", "ann")
    school.roster("id,Team\nbob,Blue\n", "moodle.zip", "--assignment", "counter")
    assert counted(school) == [("good", None), ("mistake", None)]


def test_canvas_marks_settle_the_order(school):
    files = school.download({"leeann_LATE_5_901_x.ipynb": "final", "leebob_6_902_x.ipynb": "draft"})
    school("import", files, *times("ann,2026-03-03 10:00"))
    assert counted(school) == [("final", 1)] * 2


def test_the_feedback_names_the_author_after_a_time_is_added(school):
    notebook = school.work("bob's")
    notebook["cells"][3]["source"] += "\n# Grading restores this cell."
    school.write(Path("leebob_LATE_6_902_x.ipynb"), notebook)
    school("import", "leebob_LATE_6_902_x.ipynb")
    school("grade", "counter", "--jobs", "1")
    school("import", *times("bob,2026-03-03 10:00"))
    school("feedback", "counter")
    assert all("Submitted by: Bob Lee" in school.page(student) for student in ("ann", "bob"))


def test_one_members_time_dates_a_groups_submission(school):
    rows = [Sent("ann", 1, -5, group="Red"), Sent("bob", 2, -5, group="Red")]
    school("import", download(school, rows), *worksheet(rows))
    school("import", *times("bob,2026-03-03 10:00"), "--student", "bob")
    assert counted(school) == [("final", 1)] * 2


def test_revealed_work_counts_for_its_authors_team(school):
    school("import", download(school, ROWS[:1], anonymous=True), *worksheet(ROWS[:1], anonymous=True))
    assert counted(school) == [("good", 0)]
    school("import", *worksheet(ROWS[:1]))
    assert counted(school) == [("good", 0)] * 2


def test_regrouping_outdates_the_grades_that_it_changes(school):
    rows = [*ROWS, Sent("cat", 3, -4, "own")]
    school("import", download(school, rows), *worksheet(rows))
    school("grade", "counter")
    school.roster("id,Team\nann,Red\nbob,Blue\ncat,Blue\n", "--assignment", "counter")
    assert moodle.exported(school)[0] == {"Participant 1": "", "Participant 2": "3.50", "Participant 3": ""}


def test_a_dry_run_shows_what_revealing_the_authors_changes(school):
    school("deadline", "counter", "--extend", "1d", "--student", "bob")
    school("import", download(school, ROWS, anonymous=True), *worksheet(ROWS, anonymous=True))
    said = school("import", *worksheet(ROWS), "--dry-run")
    assert "(on time) → 2026-03-05 11:59 EST (1 d 12 h late; penalty: 20%)" in said
    assert "penalty: 30%) → 2026-03-05 11:59 EST (1 d 12 h late; penalty: 20%)" in said
