"""When work was handed in, and which of two versions counts. Nothing that somebody laid down is ever removed."""

import datetime
import os
import shutil

import pytest

from autograder.submissions import timestamps
from autograder.workflow import instructor, locking

WHEN = "2026-01-18 {:02}:00:00"


@pytest.mark.parametrize(
    ("text", "utc"),
    [
        ("2026-12-18 14:00:00.000000 UTC", "2026-12-18 14:00:00"),
        ("2026-12-18 14:00:00.000000000 +0300", "2026-12-18 11:00:00"),  # stat -c %y
        ("Fri, 18 Dec 2026 14:00:00 +0300", "2026-12-18 11:00:00"),  # a mail's own line
        ("2026-12-18T14:00:00-05:00", "2026-12-18 19:00:00"),
        ("05.12.2026 14:00", "2026-12-05 14:00:00"),
        ("2026-12-18 14:00", "2026-12-18 14:00:00"),
    ],
)
def test_a_time_that_was_written_down_is_read_as_it_was_meant(tmp_path, text, utc):
    from nbgrader.utils import parse_utc

    for mark in ("", "\ufeff"):
        (tmp_path / "timestamp.txt").write_text(mark + text)
        timestamps.settle_time(tmp_path)
        assert str(parse_utc((tmp_path / "timestamp.txt").read_text())) == utc


@pytest.mark.parametrize("text", ["in time", "2026-12-18 14:00 QQT", "99.99.9999"])
def test_what_is_no_time_is_kept_under_another_name(tmp_path, text):
    (tmp_path / "timestamp.txt").write_text(text)
    timestamps.settle_time(tmp_path)
    assert timestamps.unreadable(tmp_path).read_text() == text
    assert not (tmp_path / "timestamp.txt").exists()


def test_files_of_an_archive_from_another_time_zone_are_not_of_tomorrow(tmp_path):
    (tmp_path / "a.ipynb").write_text("{}")
    soon = datetime.datetime.now().timestamp() + 7 * 3600
    os.utime(tmp_path / "a.ipynb", (soon, soon))
    assert timestamps.handed_in_s(tmp_path) < soon - 6 * 3600


# Two versions: by the exchange, and by hand


def by_hand(course, student, text, hour=None):
    """Lay a notebook among the submissions, as old as that hour of the 18th, or new."""
    path = course.root / "grading" / "submitted" / student / "counter" / "counter.ipynb"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    if hour is not None:
        time = datetime.datetime.fromisoformat(WHEN.format(hour)).replace(tzinfo=datetime.UTC).timestamp()
        os.utime(path, (time, time))
    return path


def collect(course):
    return instructor.collect(course.course(), "counter").version_notes


def test_a_correction_by_hand_is_kept_whatever_comes(tiny):
    tiny.hand_in("ann", b"first", when=WHEN.format(8))
    assert collect(tiny) == {}
    path = by_hand(tiny, "ann", "corrected", hour=10)
    tiny.hand_in("ann", b"second", when=WHEN.format(9))
    assert "grading the files in" in collect(tiny)["ann"] and path.read_text() == "corrected"
    tiny.hand_in("ann", b"third", when=WHEN.format(11))
    assert "older files were moved" in collect(tiny)["ann"] and path.read_text() == "third"
    (kept,) = (tiny.root / "grading" / "replaced" / "ann").glob("counter-*/counter.ipynb")
    assert kept.read_text() == "corrected"
    tiny.hand_in("ann", b"fourth", when=WHEN.format(12))
    assert collect(tiny) == {} and path.read_text() == "fourth"


def test_the_time_that_a_person_wrote_down_decides(tiny):
    path = by_hand(tiny, "mail", "mailed at ten, saved today")
    (path.parent / "timestamp.txt").write_text("2026-01-18 13:00:00 +0300")
    tiny.hand_in("mail", b"sent at nine", when=WHEN.format(9))
    assert "grading the files in" in collect(tiny)["mail"] and path.read_text().startswith("mailed")
    tiny.hand_in("mail", b"sent at eleven", when=WHEN.format(11))
    assert "older files were moved" in collect(tiny)["mail"] and path.read_text() == "sent at eleven"


def test_an_interrupted_collection_leaves_no_half_submission(tiny, monkeypatch):
    tiny.hand_in("half", b"whole")
    copy = shutil.copytree

    def interrupted(source, target, **options):
        copy(source, target, ignore=lambda _folder, names: [n for n in names if n.endswith(".ipynb")])
        raise KeyboardInterrupt

    with monkeypatch.context() as patched:
        patched.setattr(shutil, "copytree", interrupted)
        with pytest.raises(KeyboardInterrupt):
            collect(tiny)
    collect(tiny)
    assert (tiny.root / "grading" / "submitted" / "half" / "counter" / "counter.ipynb").read_text() == "whole"


def test_it_is_handed_in_in_utc_whatever_zone_is_configured():
    from traitlets.config import Config

    from autograder.nbgrader_ext.exchange import Submit

    step = Submit(config=Config({"Exchange": {"timezone": "Europe/Moscow"}}))
    step.set_timestamp()
    seconds = (datetime.datetime.now(datetime.UTC).replace(tzinfo=None) - timestamps.time_in(step.timestamp)).seconds
    assert step.timestamp.endswith(" UTC") and seconds < 60


def test_a_second_grader_waits_for_the_first(tiny):
    fcntl = pytest.importorskip("fcntl")
    with (tiny.root / "grading" / ".lock").open("w") as held:
        fcntl.flock(held, fcntl.LOCK_EX)
        told = []

        def wait():
            told.append("waiting")
            fcntl.flock(held, fcntl.LOCK_UN)

        with locking.lock(tiny.course(), wait):
            assert told == ["waiting"]
