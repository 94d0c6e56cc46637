"""Calendar days, time zone names, and written times."""

import datetime
import random
from zoneinfo import ZoneInfo

import pytest

from autograder.grades import calendar, submission_times, syllabus, timezones
from autograder.grades.syllabus_file import SyllabusError

ZONES = ["America/New_York", "Europe/London", "Australia/Lord_Howe", "America/Santiago", "Asia/Kathmandu", "UTC"]


def utc(text):
    return datetime.datetime.fromisoformat(text)


def load(folder, text):
    (folder / "course.toml").write_text(text, encoding="utf-8")
    return syllabus.load(folder / "course.toml")


@pytest.mark.parametrize(
    ("zone", "start", "hours"),
    [
        ("America/New_York", "2026-11-01 00:00", 25),
        ("America/New_York", "2026-03-08 01:00", 23),
        ("America/New_York", "2026-10-31 05:30", 25),  # 01:30 is repeated
        ("America/New_York", "2026-03-07 07:30", 24),  # 02:30 is skipped
        ("Australia/Lord_Howe", "2026-04-04 09:00", 24.5),
        ("Australia/Lord_Howe", "2026-10-03 09:00", 23.5),
    ],
)
def test_the_length_of_a_day(zone, start, hours):
    assert calendar.add_days(utc(start), 1, ZoneInfo(zone)) - utc(start) == datetime.timedelta(hours=hours)


@pytest.mark.parametrize("zone", [ZoneInfo(name) for name in ZONES], ids=ZONES)
def test_a_span_leads_back_to_its_end_and_counts_the_days_that_started(zone):
    generator = random.Random(52)
    for _case in range(1500):
        start = utc("2026-01-01") + datetime.timedelta(minutes=30 * generator.randrange(17_520))
        end = start + datetime.timedelta(minutes=30 * generator.randrange(1, 500))
        span = calendar.between(start, end, zone)
        assert span.after(start, zone) == end
        days = span.days_started
        assert calendar.add_days(start, days - 1, zone) < end <= calendar.add_days(start, days, zone)


@pytest.mark.parametrize("zone", [ZoneInfo(name) for name in ZONES], ids=ZONES)
def test_a_printed_time_can_be_typed_back(zone):
    generator = random.Random(52)
    for _case in range(200):
        time = utc("2026-01-01") + datetime.timedelta(minutes=generator.randrange(525_600))
        assert timezones.read(calendar.format_time(time, zone), zone).times == [time]


def test_any_text_is_read_or_rejected(tmp_path):
    generator = random.Random(52)
    words = [
        "2026-07-01",
        "31.12.9999",
        "0001-01-01",
        "23:59",
        "EST",
        "utc",
        "+3",
        "-99:00",
        "a/b",
        "Z",
        "\0",
        "9" * 30,
    ]
    load(tmp_path, 'timezone = "Asia/Tokyo"')
    for _case in range(500):
        found = submission_times.read(" ".join(generator.choices(words, k=generator.randint(1, 4))), tmp_path)
        assert found is None or found[0].tzinfo is None


@pytest.mark.parametrize(
    ("zone", "text", "expected", "has_note"),
    [
        ("America/New_York", "2026-07-01 12:00", "2026-07-01 16:00", False),
        ("America/New_York", "2026-07-01 12:00 est", "2026-07-01 16:00", True),
        ("America/New_York", "2026-07-01 12:00:00.000001 EST", "2026-07-01 17:00:00.000001", False),
        ("America/New_York", "2026-11-01 01:30", "2026-11-01 05:30", True),
        ("America/New_York", "2026-11-01 01:30 EST", "2026-11-01 06:30", False),
        ("America/New_York", "2026-07-01 12:00 PDT", "2026-07-01 19:00", False),
        ("America/New_York", "2026-07-01 12:00 CET", "2026-07-01 10:00", True),
        ("America/New_York", "2026-07-01 12:00 MST", "2026-07-01 19:00", True),
        ("America/New_York", "2026-07-01 12:00 UTC+3", "2026-07-01 09:00", False),
        ("America/New_York", "2026-07-01 12:00 Europe/Moscow", "2026-07-01 09:00", False),
        ("Europe/London", "08/03/2026 10:00", "2026-08-03 09:00", True),
        ("Europe/London", "18/03/2026 10:00", "2026-03-18 10:00", False),
        ("America/Denver", "2026-07-01 12:00 MST", "2026-07-01 18:00", True),
        ("America/Panama", "2026-07-01 12:00 EST", "2026-07-01 17:00", False),
        ("Asia/Shanghai", "2026-07-01 12:00 CST", "2026-07-01 04:00", False),
        ("Europe/London", "2026-07-01 12:00 GMT", "2026-07-01 12:00", True),
    ],
)
def test_written_times(tmp_path, zone, text, expected, has_note):
    load(tmp_path, f'timezone = "{zone}"')
    time, note = submission_times.read(text, tmp_path)
    assert (time, bool(note)) == (utc(expected), has_note)


@pytest.mark.parametrize(
    ("name", "summer_hours", "warning"),
    [
        ("EST", -4, "America/New_York"),
        ("edt", -4, "America/New_York"),
        ("PST", -7, "America/Los_Angeles"),
        ("MST", -7, "UTC-0700 all year"),
        ("GMT", 0, "Europe/London"),
        ("Etc/GMT+5", -5, "UTC-0500 all year"),
        ("HST", -10, None),
        ("CET", 2, None),
        ("utc", 0, None),
        ("america/new_york", -4, None),
    ],
)
def test_a_zone_is_right_in_summer_or_comes_with_a_warning(tmp_path, name, summer_hours, warning):
    zone = load(tmp_path, f'timezone = "{name}"').timezone
    assert zone.utcoffset(utc("2026-07-01")) == datetime.timedelta(hours=summer_hours)
    assert [warning in line for line in timezones.warnings(name)] == ([True] if warning else [])


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        ('timezone = "CST"', "America/Chicago"),
        ('timezone = "UTC+3"', "Unknown time zone"),
        ('timezone = ""', "Unknown time zone"),
        ("timezone = Europe/Berlin", "in quotes"),
        ("teams = True", "true or false, in lowercase"),
        ("teams = no  # comment", "true or false, in lowercase"),
        ("due = None", "remove the line"),
        ("weight =", "remove the line"),
        ("policy = none", "in quotes"),
        ("teams: true", "name = value"),
        ("teams = true,", "punctuation"),
        ("// a comment", "comment with #"),
        ('use = "3.1-cap", "3.3-backup"', "list of names"),
        ("use = [3.1-cap]", "list of names"),
        ("weight = .5", "plain number"),
        ("grace_minutes = 15 min", "plain number"),
    ],
)
def test_a_slip_gets_a_hint(tmp_path, line, hint):
    with pytest.raises(SyllabusError, match=f"course.toml:1: .*{hint}"):
        load(tmp_path, line)
