"""Detects a worksheet and a download from different moments, by the dates of the files in Moodle's zip.

Those dates are in the site's zone, which may not be the teacher's, so they only ever confirm or question a time.
"""

import datetime
import statistics
import zipfile
from collections.abc import Iterator
from pathlib import Path

from autograder.lms.imports.import_times import Plan
from autograder.lms.imports.layouts import MOODLE
from autograder.lms.imports.time_sheet import Dates

# A file is uploaded shortly before its submission is saved.
UPLOAD_S = 300
# More than a clock change can explain when the site and the teacher are in different zones.
CLEARLY_LATER_S = 3_600 + UPLOAD_S
ZONES_APART_MAX_S = 26 * 3_600


def compare(
    source: Path, plan: Plan, assignment: str, dates: dict[str, Dates], zone: datetime.tzinfo
) -> dict[str, float]:
    """Return how many seconds newer each student's files are than their listed time, where the dates show that."""
    uploaded = _upload_times(source)
    gaps_s = {}
    for (student, name), claims in plan.items():
        sender, time = claims[0][0].sender, dates.get(student, Dates()).submitted
        number = next(iter(sender.participants), "") if sender else ""
        if name == assignment and time and number in uploaded:
            gap = uploaded[number].replace(tzinfo=zone) - time.replace(tzinfo=datetime.UTC)
            gaps_s[student] = gap.total_seconds()
    if not gaps_s:
        return {}
    typical_s = statistics.median_low(gaps_s.values())
    typical_count = sum(abs(gap_s - typical_s) <= UPLOAD_S for gap_s in gaps_s.values())
    # A zip that was repacked has dates that say nothing about the submissions.
    is_repacked = (max(uploaded.values()) - min(uploaded.values())).total_seconds() <= UPLOAD_S
    matching = {student: gap_s for student, gap_s in gaps_s.items() if abs(gap_s) <= UPLOAD_S}
    if is_repacked:
        return matching
    if 2 * typical_count > len(gaps_s) and abs(typical_s) <= ZONES_APART_MAX_S:
        return {student: gap_s - typical_s for student, gap_s in gaps_s.items()}
    if matching:  # the zones are the same
        return gaps_s
    return {student: gap_s for student, gap_s in gaps_s.items() if abs(gap_s) > ZONES_APART_MAX_S}


def _upload_times(source: Path) -> dict[str, datetime.datetime]:
    """Return the local time of each participant's or group's newest file."""
    times: dict[str, datetime.datetime] = {}
    try:
        for name, time in _dated_files(source):
            match = MOODLE.fullmatch(name.partition("/")[0])
            if match and "_assignsubmission_file" in match[0] and "/." not in name:
                times[match["number"]] = max(time, times.get(match["number"], time))
    except OSError, ValueError, zipfile.BadZipFile:  # a tar, or a zip without valid dates
        return {}
    return times


def _dated_files(source: Path) -> Iterator[tuple[str, datetime.datetime]]:
    if source.is_dir():  # unzipping usually keeps the dates
        for path in (*source.glob("*"), *source.glob("*/*")):
            if path.is_file():
                yield path.relative_to(source).as_posix(), datetime.datetime.fromtimestamp(path.stat().st_mtime)
        return
    with zipfile.ZipFile(source) as archive:
        for info in archive.infolist():
            if not info.is_dir():
                yield info.filename, datetime.datetime(*info.date_time)
