"""Keeps a row for every student in `scores.csv`, where the examiner enters the scores.

A spreadsheet may have saved the file with another encoding, separator, or order of columns. So we read it the way
`faultlab score` does, and only ever append to it.
"""

import csv
import io
import re
from collections.abc import Iterable, Mapping
from pathlib import Path

from autograder.decoding import decode, encoding_of
from autograder.lms.exports.cells import text_cell
from autograder.lms.imports import score_sheet
from autograder.workflow.course import CourseError
from faultlab.atomic import atomic_write
from faultlab.i18n import _, language

POINTS = 3  # the examiner's page explains each score from 0 to 3
EXCEL_UTF8 = "utf-8-sig"  # Without a byte order mark, Excel assumes a legacy code page.


def add_students(path: Path, names: Mapping[str, str], students: score_sheet.ClassList) -> list[str]:
    """Create the sheet or append the missing students, and return the IDs that an existing sheet lacked.

    `names` maps IDs to names. Raises CourseError, and changes nothing, if the file isn't a table of students."""
    data = path.read_bytes() if path.exists() else b""
    if not data.strip():
        _create(path, names)
        return []
    listing = score_sheet.listing(data, students)
    missing = [student for student in names if student not in listing.students]
    if missing:
        rows = [_row(listing, student, names[student]) for student in missing]
        atomic_write(path, _appended(data, rows, listing.separator))
    return missing


def _create(path: Path, names: Mapping[str, str]) -> None:
    # The header states the maximum, so the import can reject a course.toml that disagrees.
    rows = [["student_id", "name", f"score (out of {POINTS})", "reason"]]
    rows += [[text_cell(student), text_cell(name), "", ""] for student, name in names.items()]
    separator = ";" if language() == "ru" else ","
    atomic_write(path, _csv(rows, separator, "\r\n").encode(EXCEL_UTF8, "replace"))


def _row(listing: score_sheet.Listing, student: str, name: str) -> list[str]:
    row = [""] * listing.width
    if listing.name_column is not None:
        row[listing.name_column] = text_cell(name)
    # With no column for IDs, the ID replaces the name, which two students can share.
    row[listing.id_column] = text_cell(student)
    return row


def _appended(data: bytes, rows: list[list[str]], separator: str) -> bytes:
    encoding = encoding_of(data)
    try:
        text = data.decode(encoding).rstrip("\x1a")  # \x1a ends a file from MS-DOS
    except UnicodeDecodeError:
        raise CourseError(_("This isn't a CSV file of scores. In your spreadsheet, save it as CSV UTF-8.")) from None
    first_break = re.search(r"\r\n|\r|\n", text)
    newline = first_break[0] if first_break else "\r\n"
    if not text.endswith(("\r", "\n")):
        text += newline
    text += _csv(rows, separator, newline)
    encoded = text.encode(encoding, "replace")
    # A code page may lack a new name's letters, or those letters may make the file look like another code page.
    return encoded if decode(encoded) == text else text.encode(EXCEL_UTF8, "replace")


def _csv(rows: Iterable[list[str]], separator: str, newline: str) -> str:
    text = io.StringIO()
    csv.writer(text, delimiter=separator, lineterminator=newline).writerows(rows)
    return text.getvalue()
