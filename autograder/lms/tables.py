"""Splits a CSV file into rows, whichever program saved it."""

import csv
import io
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from itertools import islice
from pathlib import Path
from typing import NamedTuple

from autograder import decoding
from autograder.lms.text import tidy
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _, number

BYTES_MAX = 20_000_000
ROWS_MAX = 20_000  # matching more students than this would take minutes
LINES_MAX = 2_000_000  # including empty rows, of which a spreadsheet can save a million
HEADER_ROWS_MAX = 30
SEPARATORS = ",;\t|"
OTHER_FORMATS = (b"PK\3\4", b"\xd0\xcf\x11\xe0", b"%PDF")  # how .xlsx (or any zip), .xls, and .pdf files start
TOO_WIDE = N_("Line {line} has more columns than the header. Put quotes around any value that contains {sign!r}.")


class Row(NamedTuple):
    separator: str
    line: int
    cells: list[str]


@contextmanager
def errors_in(path: Path) -> Iterator[None]:
    try:
        yield
    except CourseError as error:
        raise CourseError(f"{path}: {error}") from error


@contextmanager
def errors_on(line: int) -> Iterator[None]:
    try:
        yield
    except CourseError as error:
        raise CourseError(_("Line {line}: {problem}", line=line, problem=error)) from error


def read_text(path: Path) -> str:
    with path.open("rb") as file:
        return decode(file.read(BYTES_MAX + 1))


def decode(data: bytes) -> str:
    if len(data) > BYTES_MAX:
        message = N_("The file exceeds the {mb} MB limit. Check that this is the right file.")
        raise CourseError(_(message, mb=BYTES_MAX // 1_000_000))
    if data.startswith(OTHER_FORMATS):
        raise CourseError(_("This is a workbook, an archive, or a PDF. In your spreadsheet, save it as CSV UTF-8."))
    text = decoding.decode(data)
    if max(map(text.count, "\r\n")) > LINES_MAX:
        raise _too_long()
    # The separator isn't known yet, and the wrong one can split a quoted cell into many rows.
    if all(_has_too_many_rows(text, separator) for separator in SEPARATORS):
        raise _too_long()
    return text


def _has_too_many_rows(text: str, separator: str) -> bool:
    lines = (match[0] for match in re.finditer(r"[^\r\n]+", text))
    filled = filter(any, csv.reader(lines, delimiter=separator, skipinitialspace=True))
    with suppress(csv.Error):
        return any(islice(filled, ROWS_MAX, None))
    return False


def _too_long() -> CourseError:
    message = N_("The file exceeds the limit of {n} rows. Check that this is the right file.")
    return CourseError(_(message, n=number(ROWS_MAX)))


def rows(text: str, separator: str, clean: Callable[[str], str] = tidy) -> Iterator[tuple[int, list[str]]]:
    """Yield each row that isn't empty, with the number of its first line."""
    # Strict mode catches an unmatched quote, but it also rejects spaces after a quoted cell, so remove those.
    quoted_cell = rf'(?<![^{separator}\r\n])( *"(?:[^"]++|"")*+") *'
    text = text.rstrip("\x1a")  # this ends a file from MS-DOS
    text = re.sub(quoted_cell, r"\1", text) if '" ' in text else text
    reader = csv.reader(io.StringIO(text, newline=None), delimiter=separator, skipinitialspace=True, strict=True)
    line, filled = 1, 0
    try:
        for row in reader:
            if any(row):
                filled += 1
                if filled > ROWS_MAX:
                    raise _too_long()
                yield line, [clean(cell) for cell in row]
            line = reader.line_num + 1
    except csv.Error as error:
        raise CourseError(_("Line {line} isn't valid CSV. Check for unmatched quotes.", line=line)) from error


def leading_rows(text: str) -> Iterator[Row]:
    """Yield the rows that could be the header, split at each possible separator, the most frequent one first."""
    for separator in sorted(SEPARATORS, key=text.count, reverse=True):
        with suppress(CourseError):
            for line, cells in islice(rows(text, separator), HEADER_ROWS_MAX):
                yield Row(separator, line, cells)


def unquoted(cell: str) -> str:
    """Undo the ways to mark a value as text in a spreadsheet: ="007", '007, and Brightspace's #007."""
    return re.sub(r"""^="(.*)"$|^'(?=[\d=+@-])|^#(?=[\w.@+-]+$)""", r"\1", cell)


def rows_below(header: Row, text: str) -> Iterator[tuple[int, list[str]]]:
    """Yield each row that has data, with as many cells as the header."""
    width = len(header.cells)
    for line, cells in rows(text, header.separator):
        if line <= header.line or cells == header.cells or not any(cells):
            continue
        if any(cells[width:]):
            raise CourseError(_(TOO_WIDE, line=line, sign=header.separator))
        yield line, cells[:width] + [""] * (width - len(cells))
