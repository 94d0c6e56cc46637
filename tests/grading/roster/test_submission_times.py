"""Submission times and extensions from Moodle's worksheet or a CSV file."""

import random
from datetime import UTC, datetime, timedelta
from itertools import product
from pathlib import Path

import pytest

from autograder.lms import worksheet as lms_worksheet
from autograder.lms.imports import time_sheet
from autograder.workflow.course import CourseError
from tests.grading.roster import moodle
from tests.grading.roster.moodle import Sent, download, exported, late_days, stored, times, worksheet

FIRST = [Sent("ann", 1, -30), Sent("bob", 2, 33), Sent("eve", 3, -50, "draft")]
SECOND = [*FIRST[:2], Sent("eve", 3, 100)]


@pytest.fixture(autouse=True)
def late_policy(school):
    Path("course.toml").write_text(moodle.SETTINGS)


@pytest.mark.parametrize("language", ["en", "ru"])
def test_a_worksheet_gives_times_extensions_and_overrides_once_its_zone_is_known(school, language):
    rows = [*FIRST, Sent("cy", 4, 60, extension=48), Sent("di", 5, 60, override=72), Sent("fay", 6, None)]
    before = stored()
    for listed in (rows, FIRST, [Sent("ann", 1, -2)]):  # shown by a due date, by late work, and by on-time work
        sheet = worksheet(listed, language, ahead=8)
        assert "pass --timezone" in school("import", download(school, listed), *sheet, status=1)
    command = "import", download(school, rows), *worksheet(rows, language, ahead=8), "--timezone", "Europe/Moscow"
    preview = school(*command, "--dry-run")
    assert stored() == before
    said = school(*command)
    assert preview.splitlines()[1:-2] == said.splitlines()[:-1]
    assert "cy: due date 2026-03-02 23:59 EST → 2026-03-04 23:59 EST" in said
    assert late_days(school) == {"ann": 0, "bob": 2, "eve": 0, "cy": 1, "di": 0}
    assert "kept the due date" in school("import", *worksheet([Sent("cy", 4, 60)]))
    assert late_days(school)["cy"] == 1


def test_times_reach_graded_work_and_the_worksheet_goes_back_filled_in(school):
    rows = [Sent("bob", 2, 33), Sent("fay", 6, None)]
    school.roster("name,email\nBob Lee,bob@x.org\n")
    assert "so its grade waits" in school("import", download(school, rows))
    assert "no complete grading worksheet" in school("export", "--worksheet", "--assignment", "counter", status=1)
    assert "export --feedback" in school("grade", "counter")
    assert "unknown → 2026-03-04 08:59 EST (1 d 9 h late; penalty: 20%)" in school("import", *worksheet(rows))
    assert exported(school)[0] == {"Participant 2": "4.00", "Participant 6": ""}
    assert "Good" not in Path("filled.csv").read_text("utf-8")
    school("import", *worksheet(rows, "ru", maximum="25,00"))
    grades, said = exported(school, "Оценка")
    assert grades == {"Участник2": "10,00", "Участник6": ""} and "Scaled" in said


@pytest.mark.parametrize("order", [(FIRST, SECOND, FIRST), (SECOND, FIRST)])
def test_the_latest_work_and_its_penalty_survive_any_order_of_downloads(school, order):
    for rows in order:
        school("import", download(school, rows), *worksheet(rows))
        school("import", "--times", worksheet(FIRST)[1])
    school("import", download(school, FIRST))
    school("import", *worksheet(FIRST))
    school("import", download(school, SECOND), "--times", "worksheet.csv")
    assert school.labels()["eve"] == "final"
    assert late_days(school) == {"ann": 0, "bob": 2, "eve": 5}


def test_a_resubmission_is_held_until_it_comes_with_its_own_time(school):
    for files, listed, option in product([FIRST, SECOND], [FIRST, SECOND], ["--roster", "--times"]):
        if files != listed:
            said = school("import", download(school, files), option, worksheet(listed)[1], status=1)
            assert "eve belongs to another version" in said
    school("import", download(school, FIRST), *worksheet(FIRST))
    assert "no submission time" in school("import", download(school, SECOND), status=1)
    assert "another version" in school("import", "moodle.zip", *times("eve,2026-02-28 21:59"), status=1)
    assert "newer work is held" in school("import", download(school, FIRST), *worksheet(SECOND))
    assert (school.labels()["eve"], late_days(school)["eve"]) == ("draft", 0)
    school("score", "counter", "--student", "ann", "5")
    assert "counter (the latest work couldn't be imported): eve" in school("progress")
    assert "(on time) → 2026-03-07" in school("import", download(school, SECOND), *worksheet(SECOND))
    assert "couldn't be imported" not in school("progress")

    school.write(Path("emailed.ipynb"), school.work("corrected"))
    assert "→ unknown" in school("import", "emailed.ipynb", "--student", "eve")
    school("import", "moodle.zip", *worksheet(SECOND))
    assert (school.labels()["eve"], late_days(school)["eve"]) == ("corrected", None)
    school("import", "moodle.zip", "--student", "eve")
    assert (school.labels()["eve"], late_days(school)["eve"]) == ("final", 5)


def test_another_assignments_worksheet_is_only_a_roster(school):
    other = [row._replace(number=row.number + 10) for row in FIRST]
    assert "doesn't match the submissions" in school("import", download(school, FIRST), *worksheet(other))
    assert "doesn't match" in school("import", "--times", "worksheet.csv", "--assignment", "counter", status=1)
    assert set(late_days(school).values()) == {None}


def test_a_different_due_date_in_moodle_isnt_everyones_extension(school):
    Path("course.toml").write_text(moodle.SETTINGS.replace("03-02", "03-01"))
    rows = [Sent("ann", 1, -5), Sent("bob", 2, 5, override=24)]
    school("import", download(school, rows), *worksheet(rows), "--timezone", "America/New_York")
    assert late_days(school) == {"ann": 1, "bob": 0}


def test_a_group_shares_its_time_and_a_lone_ungrouped_student_gets_their_work(school):
    red = [Sent("ann", 1, 30, group="Red", extension=24), Sent("bob", 2, 30, group="Red")]
    rows = [*red, Sent("eve", 3, -5, "solo", group="Default group")]
    assert "2 new, 0 replaced, 0 unchanged" in school("import", download(school, rows), *worksheet(rows))
    assert late_days(school) == {"ann": 1, "bob": 1, "eve": 0}


def test_an_import_shows_the_penalty_in_a_course_with_free_late_days(school):
    Path("course.toml").write_text(moodle.SETTINGS.replace("[late]", "[late]\nfree_days = 1"))
    said = school("import", download(school, FIRST), *worksheet(FIRST), "--dry-run")
    assert "(1 d 9 h late; penalty before any free late days: 20%)" in said


def test_late_work_from_canvas_needs_a_time_and_a_doubtful_one_changes_nothing(school):
    school.roster("id,name\nann,Ann Lee\nbob,Bob Ray\n")
    files = school.download({"leeann_5_901_x.ipynb": "a", "raybob_LATE_6_902_x.ipynb": "b"})
    assert "The work of bob has no submission time" in school("import", files)
    assert "Canvas marked it late" in school("import", *times("bob,2026-02-20 09:30"), status=1)
    before = stored()
    doubtful = ["2026-03-04", "03/04/2026 09:30", "Mar 4 at 9:30am", "46085.39", "2026-11-01 01:30", "2999-03-04 09:30"]
    for row in ["bobb,2026-03-04 09:30", *(f"bob,{time}" for time in doubtful)]:
        assert "times.csv: Line 2:" in school("import", files, *times(row), status=1)
    assert stored() == before
    school("import", files, *times("Bob Ray,2026-03-04T14:30:00Z"))
    assert late_days(school) == {"ann": None, "bob": 2}
    assert "penalty: 20%) → " in school("import", *times("bob,05.03.2026 09:30,2026-03-04 23:59"), "--student=bob")
    assert late_days(school) == {"ann": None, "bob": 1}


def test_a_list_of_times_that_changes_a_penalty_is_rejected_until_each_change_is_confirmed(school):
    school("import", download(school, FIRST), *worksheet(FIRST))
    before = stored()
    september = times("ann,2025-09-20 10:00\nbob,2025-09-21 10:00\neve,2026-03-09 10:00")
    for source in ((), ("moodle.zip",)):
        said = school("import", *source, *september, status=1)
        assert "bob: submission time" in said and "eve: submission time" in said and "ann:" not in said
    assert stored() == before
    school("import", *september, "--student", "bob")
    assert late_days(school) == {"ann": 0, "bob": 0, "eve": 0}
    assert "(on time) → 2026-02-27" in school("import", *times("ann,2026-02-27 10:00"))


def test_the_time_of_held_work_never_dates_the_earlier_work(school):
    school.roster("id,name\nann,Ann Lee\n")
    school("import", school.download({"leeann_LATE_5_901_x.ipynb": "first"}))
    school("import", school.download({"leeann_LATE_5_902_x.ipynb": "second"}), status=1)
    for confirmation in ((), ("--student", "ann")):
        assert "their newer work is held" in school("import", *times("ann,2026-03-04 09:30"), *confirmation)
        assert late_days(school) == {"ann": None}
    school("import", "download.zip", "--times", "times.csv")
    assert (school.labels(), late_days(school)) == ({"ann": "second"}, {"ann": 2})


def test_on_time_work_becomes_late_only_when_confirmed_and_that_can_be_corrected(school):
    school.roster("id,name\nann,Ann Lee\n", school.download({"leeann_5_901_x.ipynb": "a"}))
    late = times("ann,2026-03-04 09:30")
    assert "ann: submission time on time → 2026-03-04" in school("import", *late, status=1)
    assert late_days(school) == {"ann": None}
    school("import", *late, "--student", "ann")
    assert late_days(school) == {"ann": 2}
    said = school("import", "--assignment", "counter", "--student", "ann", "--on-time", status=1)
    assert "--times FILE --student ann" in said
    school("import", *times("ann,2026-03-01 09:30"), "--student", "ann")
    school("import", "download.zip")
    assert late_days(school) == {"ann": 0}


def test_a_worksheet_with_a_late_resubmission_doesnt_make_on_time_work_late(school):
    school.roster("name,email\nEve Lee,eve@x.org\n", download(school, FIRST[2:]), "--on-time")
    assert "import a new download" in school("import", *worksheet(SECOND[2:]))
    assert late_days(school) == {"eve": None} and "couldn't be imported" in school("progress")


@pytest.mark.parametrize("text", ["05.12.25 23:59", "2999-03-04 09:30:00 UTC"])
def test_work_with_a_doubtful_timestamp_is_held(school, text):
    school.roster("id\nann\n")
    school.write(Path("in/ann/x.ipynb"), school.work())
    Path("in/ann/timestamp.txt").write_text(text)
    assert repr(text) in school("import", "in", "--on-time", "--assignment", "counter", status=1)
    assert school.labels() == {} and "couldn't be imported" in school("progress")
    Path("in/ann/timestamp.txt").write_text("04.03.2026 09:30", "utf-16")
    school("import", "in")
    assert late_days(school) == {"ann": 2}


def test_any_time_is_read_back_and_a_damaged_worksheet_is_read_or_refused():
    rng = random.Random(78)
    for _ in range(300):
        time = datetime(2026, 1, 1) + timedelta(minutes=rng.randrange(2_000_000))
        american, dotted = f"{time:%A, %B %d, %Y, %I:%M %p}", f"{time:%d.%m.%Y %H:%M}"
        for text in (moodle.date(time), moodle.date(time, "ru"), american, dotted, time.isoformat()):
            assert time_sheet.instants(text, UTC) == [time]
        path = Path(worksheet([*SECOND, Sent("cy", 4, 60, extension=48)], rng.choice(["en", "ru"]))[1])
        text = path.read_text("utf-8")
        at = rng.randrange(len(text))
        path.write_text(
            text[:at] + rng.choice(['"', ",", "\n", "9", "\0", ""]) + text[at + rng.randrange(4) :], "utf-8"
        )
        try:
            if sheet := lms_worksheet.read(path):
                time_sheet.disagreement(sheet, time_sheet.read_worksheet(sheet, UTC, moodle.DUE), UTC, moodle.DUE)
        except CourseError as error:
            assert str(error).startswith("worksheet.csv: Line ")
