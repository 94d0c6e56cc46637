"""Deadlines, extensions, and hand-written times follow the course's time zone in every command."""

import csv
import datetime
import shutil

import pytest
from nbgrader.converters import Autograde

from autograder.grades import score_summary
from autograder.grades.text import score_of
from autograder.submissions.versions import Version
from autograder.workflow import enrolled
from autograder.workflow.course import run_step
from tests.commands import faultlab, score_so_far

pytestmark = [pytest.mark.sandbox, pytest.mark.slow, pytest.mark.essential]

FALL, SPRING = "2026-10-31 20:00", "2026-03-07 20:00"


@pytest.fixture(scope="module")
def graded(tiny):
    """Ann has 5 points. She submitted at 19:30 in New York, on the day that the clocks went back."""
    tiny.hand_in("ann", tiny.filled(), when="2026-11-02 00:30:00")
    faultlab("grade", "counter", "-j", "1")
    return tiny


@pytest.fixture
def course(graded, tmp_path, tiny_class, monkeypatch):
    made = tiny_class(tmp_path)
    shutil.copytree(graded.root / "grading", tmp_path / "grading", dirs_exist_ok=True)
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    monkeypatch.chdir(tmp_path)
    return made


def configure(course, due=None, zone="America/New_York"):
    lines = ['use = ["counter"]', f'timezone = "{zone}"' if zone else "", "[late]", "percent_per_day = 10"]
    lines += ["[assignments.counter]", "weight = 1", f'due = "{due}"' if due else ""]
    (course.root / "course.toml").write_text("\n".join(lines))


def stamp(course, text, step="submitted"):
    (course.root / "grading" / step / "ann" / "counter" / "timestamp.txt").write_text(text)


def stored(course, name):
    with course.course().api.gradebook as gradebook:
        return getattr(gradebook.find_submission("counter", "ann"), name)


def penalty(course):
    return course.grades()["ann"]["late_submission_penalty"]


@pytest.mark.parametrize(
    ("due", "submitted", "points", "late"),
    [(FALL, "2026-11-01 19:30", 0.5, "24 h 30 min late"), (SPRING, "2026-03-08 20:30", 1, "1 d 30 min late")],
)
def test_every_command_counts_late_days_on_the_calendar(course, due, submitted, points, late):
    configure(course, due)
    stamp(course, submitted)
    faultlab("grade", "counter")
    remark = f"{late}; penalty: {points})"
    assert penalty(course) == points
    assert remark in faultlab("deadline", "counter")
    assert remark[:-1] in faultlab("progress")
    assert remark in score_of(score_summary.read(course.root / "grading/feedback/ann/counter/counter.html"))
    faultlab("export", "out.csv")
    with open("out.csv", encoding="utf-8-sig") as file:
        assert float(score_so_far(next(csv.DictReader(file)))) == 5 - points


def test_nbgrader_alone_reads_local_times_and_counts_calendar_days(course):
    configure(course, SPRING)
    stamp(course, "2026-03-08 20:30")
    run_step(course.course(), Autograde, "counter", "ann", force=True)
    assert (stored(course, "timestamp"), penalty(course)) == (datetime.datetime(2026, 3, 9, 0, 30), 1)


def test_a_penalty_from_24_hour_days_is_corrected(course):
    configure(course, "2026-10-31 20:00 -0400", zone=None)
    assert "1 d 30 min late; penalty: 1" in faultlab("deadline", "counter")
    configure(course, FALL)
    faultlab("deadline", "counter")
    assert penalty(course) == 0.5


@pytest.mark.parametrize(
    ("extension", "deadline", "points"),
    [("1d", "11-01 20:00 EST", 0), ("24h", "11-01 19:00 EST", 0.5), ("1w1d12h", "11-09 08:00 EST", 0)],
)
def test_days_extend_on_the_calendar_and_hours_on_the_clock(course, extension, deadline, points):
    configure(course, FALL)
    output = faultlab("deadline", "counter", "--extend", extension, "--student", "ann")
    assert "counter is due 2026-10-31 20:00 EDT (America/New_York)." in output
    assert deadline in output
    assert deadline in faultlab("progress")
    assert penalty(course) == points


def test_an_extension_follows_a_due_date_that_moves_or_is_removed(course):
    configure(course, SPRING)
    faultlab("deadline", "counter", "--extend", "1d", "--student", "ann")
    page = course.root / "grading/feedback/ann/counter/counter.html"
    assert stored(course, "extension") == score_summary.read(page)["extension"] == datetime.timedelta(hours=23)
    configure(course)
    faultlab("grade", "counter")
    assert not penalty(course)
    configure(course, FALL)
    assert "2026-11-01 20:00 EST" in faultlab("progress")
    faultlab("feedback", "counter")
    assert stored(course, "extension") == datetime.timedelta(hours=25)
    faultlab("deadline", "counter", "--extend", "0", "--student", "ann")
    assert (stored(course, "extension"), penalty(course)) == (None, 0.5)


def test_an_extension_that_another_program_stored_keeps_its_length(course):
    configure(course, FALL)
    faultlab("deadline", "counter", "--extend", "1d", "--student", "ann")
    with course.course().api.gradebook as gradebook:
        gradebook.update_or_create_submission("counter", "ann", extension=datetime.timedelta(days=1))
    for due in (SPRING, None, FALL):
        configure(course, due)
        output = faultlab("deadline", "counter")
    assert "24 h       2026-11-01 19:00 EST" in output


def test_due_is_read_in_the_course_time_zone(course):
    configure(course)
    assert "due 2027-03-13 23:59 EST" in faultlab("deadline", "counter", "--due", "2027-03-13 23:59")
    assert "ambiguous" in faultlab("deadline", "counter", "--due", "2027-07-01 23:59 EST", ok=False)
    assert '"2026-11-01 01:30 -0500"' in faultlab("deadline", "counter", "--due", "2026-11-01 01:30", ok=False)
    configure(course, zone=None)
    assert "no time zone" in faultlab("deadline", "counter", "--due", "2027-03-13 23:59", ok=False)


def test_a_recorded_submission_time_never_moves(course):
    # An earlier release graded this text as UTC.
    for step in ("submitted", "autograded"):
        stamp(course, "2026-11-02 00:30", step)
    configure(course, FALL)
    faultlab("grade", "counter")
    assert stored(course, "timestamp") == datetime.datetime(2026, 11, 2, 0, 30)
    stamp(course, "2026-11-02 00:30")
    for zone in ("America/New_York", "Asia/Tokyo"):
        configure(course, FALL, zone)
        faultlab("grade", "counter")
        assert stored(course, "timestamp") == datetime.datetime(2026, 11, 2, 5, 30)


def test_staff_are_told_about_doubtful_time_zones(course):
    stamp(course, "2026-11-02 00:45")
    assert "'2026-11-02 00:45' has no time zone" in faultlab("grade", "counter")
    configure(course, FALL, "EST")
    for command in (["progress"], ["grade", "counter"], ["deadline", "counter"]):
        assert 'reading timezone = "EST" as "America/New_York"' in faultlab(*command)


@pytest.mark.parametrize("has_record", [True, False])
def test_importing_again_keeps_the_time(course, has_record):
    source = course.root / "in" / "bob"
    course.write(source / "counter.ipynb", course.filled())
    (source / "timestamp.txt").write_text("2026-10-31 21:30")
    placed = course.root / "grading/submitted/bob/counter/timestamp.txt"
    configure(course, FALL, "UTC")
    faultlab("import", "in")
    if not has_record:  # as after an import by an earlier release
        (course.root / "grading/syllabus/.imported-times.json").unlink()
    configure(course, FALL, "Europe/Moscow")
    assert "bob: Kept '2026-10-31 21:30' as" in faultlab("import", "in")
    assert placed.read_text() == "2026-10-31 21:30:00 UTC"
    faultlab("import", "in/bob", "--student", "bob")
    assert placed.read_text() == "2026-10-31 18:30:00 UTC"
    configure(course, FALL, "Asia/Tokyo")
    faultlab("import", "in")
    assert placed.read_text() == "2026-10-31 18:30:00 UTC"
    assert (source / "timestamp.txt").read_text() == "2026-10-31 21:30"


def test_a_student_on_a_hub_is_warned_in_calendar_days(course, monkeypatch):
    configure(course, FALL)
    sent = [Version(datetime.datetime(2026, 11, 2, 0, 30), course.root / "sent", "ann")]
    monkeypatch.setattr(enrolled, "submissions", lambda _course, _assignment: sent)
    warning = enrolled.late_warning(course.course(), "counter")
    assert "was 2026-10-31 20:00 EDT, so this submission is 24 h 30 min late" in warning


def test_the_grace_period_is_elapsed_time_after_the_extended_deadline(course):
    path = course.root / "course.toml"
    for minutes, points in ((15, 0), (14, 0.5)):
        configure(course, "2026-10-31 19:15")
        path.write_text(path.read_text().replace("[late]", f"[late]\ngrace_minutes = {minutes}"))
        faultlab("deadline", "counter", "--extend", "1d", "--student", "ann")
        assert penalty(course) == points
