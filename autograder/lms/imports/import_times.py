"""The times in imported `timestamp.txt` files, read in the course's time zone.

Importing the same text again must give the same time, even if `timezone` has changed since. So each reading is saved
in `grading/syllabus/.imported-times.json`.
"""

import contextlib
from collections import defaultdict
from dataclasses import replace
from pathlib import Path

from autograder.grades import calendar, submission_times
from autograder.lms.imports.archives import File
from autograder.lms.imports.layouts import Parcel
from autograder.lms.imports.notebooks import Work
from autograder.submissions import time_text, timestamps
from autograder.submissions.files import TIMESTAMP, _read_json_object, _write_json_object
from autograder.workflow.course import Course
from faultlab.i18n import N_, _

# The work for each (student, assignment). More than one entry is a conflict.
Plan = dict[tuple[str, str], list[tuple[Parcel, Work]]]


class ImportTimes:
    def __init__(self, course: Course, scratch: Path) -> None:
        self._course = course
        self._scratch = scratch
        self._path = course.grading / "syllabus" / ".imported-times.json"
        self._saved = _read_json_object(self._path)
        self._originals: dict[tuple[str, str], str] = {}  # the text as written, by parcel and converted time

    def in_utc(self, parcel: Parcel) -> Parcel:
        """Return the parcel with UTC copies of its timestamp files. The instructor's own files aren't changed."""
        return replace(parcel, files=[self._file_in_utc(parcel, file) for file in parcel.files])

    def _file_in_utc(self, parcel: Parcel, file: File) -> File:
        if file.problem or file.packed or parcel.from_lms or file.parts[-1].lower() != TIMESTAMP:
            return file
        text = time_text.read_file(file.path)
        try:
            time = submission_times.read(text, self._course.root)
        except time_text.TimeError as error:
            return replace(file, problem=f"{file.parts[-1]}: {error}")
        if not timestamps.IN_UTC.fullmatch(text):
            self._originals[parcel.where, f"{time} UTC"] = text
        copy = self._scratch / f"timestamp-{time:%Y%m%d%H%M%S%f}.txt"
        copy.write_text(f"{time} UTC", encoding="utf-8")
        return replace(file, path=copy)

    def keep_recorded(self, plan: Plan, imported: dict[str, list[str]], force: bool) -> list[str]:
        """Restore each time in `plan` to its first import's reading, unless `force`. Returns notes."""
        students_by_note = defaultdict(list)
        for (student, assignment), claims in plan.items():
            parcel, work = claims[0]
            if len(claims) > 1 or (parcel.where, work.time) not in self._originals:
                continue
            text = self._originals[parcel.where, work.time]
            folder = f"{student}/{assignment}"
            key = f"{folder} {text}"
            time = work.time
            if not force:
                time = self._saved.get(key) or _from_earlier_release(text, imported.get(folder, [])) or time
            if time != work.time:
                claims[0] = parcel, replace(work, time=time)
                message = N_("Kept {text!r} as {time}, as in the first import. To change it, use --student.")
                students_by_note[_(message, text=text, time=time)].append(student)
            self._saved[key] = time
        return [f"{', '.join(names)}: {note}" for note, names in students_by_note.items()]

    def save(self) -> None:
        if self._originals:
            _write_json_object(self._path, self._saved)


def _from_earlier_release(text: str, versions: list[str]) -> str:
    """Return the time that an earlier release recorded for `text` among the imported `versions`, or "".

    Those releases took an abbreviation literally, and read a time without a zone in the computer's own zone."""
    readings = []
    with contextlib.suppress(ValueError):
        readings.append(timestamps.time_in(text))
        parts = time_text.parse(text)
        if not parts.zone and parts.offset is None:
            readings.append(calendar.as_utc(parts.wall))
    recorded = {version.partition(" ")[2] for version in versions}
    return next((f"{time} UTC" for time in readings if f"{time} UTC" in recorded), "")
