"""Recognizes a supporting file that may give away the answers, by its name or by what's in it."""

import contextlib
import gzip
import io
import re
import tarfile
import unicodedata
import zipfile
from collections.abc import Iterator
from typing import IO

# Matches at the start of a word: "hw1_solution.py", "hidden tests", or "ответы", but not "resolution".
ANSWER_NAME = re.compile(
    r"(?<![^\W\d_])(?:solution|solved|soln|sols?(?![a-z])|answer|hidden.?test|mark.?scheme|решени|ответ(?!ств)|эталон)"
)
BACKUP_NAME = re.compile(r"(?:[~#]|\.(?:bak|backup|old|orig|save|sw[op]))$")
# A region's marker, or the metadata of an answer cell.
ANSWER_TEXT = re.compile(rb'BEGIN (?:SOLUTION|HIDDEN TESTS|MARK SCHEME)|"solution": ?true')
READ_BYTES_MAX = 8 << 20  # sources are small, so there's no need to read all of a large data set
ARCHIVE_DEPTH_MAX = 2


def is_suspect(name: str, file: IO[bytes], depth: int = 0) -> bool:
    """Whether a file, or anything in it if it's an archive, looks like answers or an editor's backup."""
    words = re.sub(r"(?<=[a-z])(?=[A-Z])", " ", unicodedata.normalize("NFC", name)).lower()  # splits camelCase
    if ANSWER_NAME.search(words) or BACKUP_NAME.search(words) or ANSWER_TEXT.search(file.read(READ_BYTES_MAX)):
        return True
    # Each format and compression method has its own errors, and a corrupted archive mustn't stop a release.
    with contextlib.suppress(Exception):
        if depth < ARCHIVE_DEPTH_MAX:
            members = ((member, io.BytesIO(content.read(READ_BYTES_MAX))) for member, content in _members(file))
            return any(is_suspect(member, content, depth + 1) for member, content in members)
    return False


def _members(file: IO[bytes]) -> Iterator[tuple[str, IO[bytes] | gzip.GzipFile]]:
    if zipfile.is_zipfile(file):
        with zipfile.ZipFile(file) as archive:
            for entry in archive.infolist():
                with archive.open(entry) as content:
                    yield entry.filename, content
        return
    file.seek(0)
    if tarfile.is_tarfile(file):
        with tarfile.open(fileobj=file) as tar:
            for member in tar:
                extracted = tar.extractfile(member) if member.isfile() else None
                yield member.name, extracted or io.BytesIO()
        return
    file.seek(0)
    yield "", gzip.GzipFile(fileobj=file)  # if it isn't gzip either, reading it raises, and the caller ignores that
