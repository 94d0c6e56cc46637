"""Calendar days, time zone names, and written times."""

import contextlib
import datetime
import itertools
import random
from zoneinfo import ZoneInfo

import pytest

from autograder.grades import calendar, submission_times, syllabus, timezones
from autograder.grades.syllabus_file import SyllabusError
from autograder.submissions.time_text import TimeError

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
        assert timezones.read(calendar.format_time(time, zone), zone) == time


DATES = ["%Y-%m-%d ", "%Y-%m-%dT", "%Y/%m/%d, ", "%d.%m.%Y ", "%a %d.%m.%Y ", "%a, %d %b %Y ", "%A, %B %d, %Y at "]
DOUBTFUL_DATES = ["%m/%d/%Y ", "%d/%m/%Y ", "%d-%m-%Y ", "%d.%m.%y ", "%y-%m-%d ", "%d.%m ", "%b %d ", "%Y-%m ", ""]
CLOCKS = ["%H:%M", "%H:%M:%S", "%H:%M:%S.%f", "%I:%M %p", "%I:%M\u202f%p"]
SUFFIXES = ["", " %z", "%:z", " UTC%z", " %z (ABC)"]


@pytest.mark.parametrize("zone", [ZoneInfo(name) for name in ZONES], ids=ZONES)
def test_a_written_time_is_read_as_it_was_meant_or_refused(zone):
    generator = random.Random(103)
    for _case in range(500):
        time = utc("2020-01-01") + datetime.timedelta(minutes=generator.randrange(5_000_000))
        date, clock, suffix = map(generator.choice, (DATES + DOUBTFUL_DATES, CLOCKS, SUFFIXES))
        local = calendar.in_zone(time, zone)
        text = local.strftime(date + clock + suffix)
        try:
            assert timezones.read(text, zone) == time, text
        except TimeError:
            is_repeated = not suffix and len(calendar.instants(local.replace(tzinfo=None), zone)) > 1
            assert date in DOUBTFUL_DATES or is_repeated, text


def test_any_text_is_read_or_refused(tmp_path):
    generator = random.Random(52)
    dates = ["2026-07-01", "31.12.9999", "0001-01-01", "2024-02-29", "2026-02-30", "0/0/2026", "1 ſep 2026", "9" * 30]
    clocks = ["23:59", "24:00", "0:00 pm", "٢:٣٠", "1:00:00.123456789", "\0", ""]
    zones = ["EST", "utc", "GMT", "+3", "-99:00", "a/b", "America/", "Etc/../UTC", "Z", ""]
    load(tmp_path, 'timezone = "Asia/Tokyo"')
    for words in itertools.product(dates, clocks, zones):
        with contextlib.suppress(TimeError):
            assert submission_times.read(generator.choice([" ", ", "]).join(words), tmp_path).tzinfo is None


@pytest.mark.parametrize(
    ("zone", "text", "expected"),
    [
        ("America/New_York", "2026-07-01 12:00", "2026-07-01 16:00"),
        ("America/New_York", "Fri 05.12.2025 12:00", "2025-12-05 17:00"),
        ("America/New_York", "2026-07-01 12:00:00.000001 EST", "2026-07-01 17:00:00.000001"),  # from nbgrader
        ("America/New_York", "2026-11-01 01:30 est", "2026-11-01 06:30"),
        ("America/New_York", "2026-07-01 12:00 UTC+3", "2026-07-01 09:00"),
        ("America/New_York", "2026-07-01 12:00 GMT", "2026-07-01 12:00"),
        ("America/New_York", "2026-07-01 12:00 Europe/Moscow", "2026-07-01 09:00"),
        ("America/New_York", "Wed Jul  1 12:00:00 EDT 2026", "2026-07-01 16:00"),
        ("America/New_York", "Wed Jul 1 12:00:00 2026 +0530", "2026-07-01 06:30"),
        ("Europe/London", "18/03/2026 10:00", "2026-03-18 10:00"),
        ("Europe/Moscow", "пятница, 1 мая 2026 г., 12:00", "2026-05-01 09:00"),
        ("Asia/Shanghai", "2026-07-01 12:00 CST", "2026-07-01 04:00"),
    ],
)
def test_written_times(tmp_path, zone, text, expected):
    load(tmp_path, f'timezone = "{zone}"')
    assert submission_times.read(text, tmp_path) == utc(expected)


@pytest.mark.parametrize(
    ("zone", "text", "reason"),
    [
        ("UTC", "05.12.25 23:59", "the full date"),
        ("UTC", "23:59", "the full date"),
        ("UTC", "2026-03-04", "the time of day"),
        ("UTC", "08/03/2026 10:00", "either number could be the month"),
        ("UTC", "2999-03-04 10:00", "in the future"),
        ("UTC", "2999-03-04 10:00:00 UTC", "in the future"),
        ("", "2026-03-04 10:00", "has no time zone"),
        ("America/New_York", "2026-11-01 01:30", '"2026-11-01 01:30 -0500"'),
        ("America/New_York", "2026-07-01 12:00 EST", "unknown or ambiguous"),
        ("America/New_York", "2026-07-01 12:00 CST", "unknown or ambiguous"),
        ("Europe/London", "2026-07-01 12:00 GMT", "unknown or ambiguous"),
    ],
)
def test_a_doubtful_timestamp_is_set_aside_with_the_reason(tmp_path, zone, text, reason):
    load(tmp_path, f'timezone = "{zone}"' if zone else "")
    (tmp_path / "timestamp.txt").write_text(text)
    for _again in range(2):
        (note,) = submission_times.convert(tmp_path, [tmp_path])
        assert reason in note
    assert (tmp_path / "unreadable-timestamp.txt").read_text() == text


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
