"""Checks a cell's nbgrader metadata. If it's misspelled or misplaced, an answer is released as ordinary text."""

import re
from collections.abc import Iterator, Mapping
from itertools import takewhile
from typing import Any

from faultlab.authoring.near_misses import is_within, words_in
from faultlab.i18n import N_, _

FLAGS = ("grade", "solution", "locked", "task")
KEYS = ("grade_id", *FLAGS, "points")
# nbgrader adds these itself.
GENERATED_KEYS = ("schema_version", "checksum", "cell_type")
# Captures a key of about the length of "nbgrader" that opens an object, as in `:nbgrader: {` or `+++ {"nb grader": {`.
OBJECT_KEY = re.compile(r"""(?:^|[:{,"'])[\s+#]{0,9}([\w -]{6,12})["']?\s?(?::\s{0,9}$|[:=]?\s{0,9}\{)""")
GRADE_ID = re.compile(r"\bgrade[_ -]?id\b", re.IGNORECASE)
TRUE_FLAG = re.compile(r"""\b(?:solution|grade|task|locked)["']?\s?:\s?["']?true\b""", re.IGNORECASE)
MISPLACED = N_(
    "This line looks like cell metadata, but it isn't in a cell's header. Put it after +++ on the same line, above "
    "the answer. In a code cell, put `:nbgrader: {example}` right below the opening fence."
)
IN_TEXT = N_(
    "This line looks like cell metadata, which has no effect in a cell's text. Remove it, and set the cell's type in "
    "the Create Assignment panel."
)


def looks_like_header(line: str) -> bool:
    """Whether a line has nbgrader metadata in any form, as opposed to prose or code that mentions it."""
    if TRUE_FLAG.search(line) and (GRADE_ID.search(line) or line.lstrip().startswith(("+", ":"))):
        return True
    return any(map(_is_like_nbgrader, OBJECT_KEY.findall(line)))


def misplaced() -> str:
    return _(MISPLACED, example='{"grade_id": ...}')


def _is_like_nbgrader(key: str) -> bool:
    word = "".join(words_in(key))
    return word not in ("GRADER", "GRADERS", "UPGRADER") and is_within(word, "NBGRADER", typos=2)


def problems(cell: Mapping[str, Any], is_handwritten: bool) -> Iterator[str]:
    """Yield the mistakes in a cell's metadata. Unlike a handwritten header, JupyterLab's may have unused keys."""
    for key, value in cell["metadata"].items():
        has_nbgrader_keys = isinstance(value, dict) and ("grade_id" in value or value.get("solution") is True)
        if key != "nbgrader" and (has_nbgrader_keys or _is_like_nbgrader(str(key))):
            yield _('Unknown metadata key {key!r}. Write "nbgrader".', key=key)
        elif key == "grade_id" or (key in FLAGS and value is True):
            yield _('Move the metadata key {key!r} inside "nbgrader".', key=key)
    metadata = cell["metadata"].get("nbgrader", {})
    for key, value in metadata.items():
        if key not in (*KEYS, *GENERATED_KEYS):
            yield _("Unknown nbgrader key {key!r}. Use one of these: {keys}.", key=key, keys=", ".join(KEYS))
        elif key in FLAGS and not isinstance(value, bool):
            yield _('Set "{key}" to true or false, without quotes.', key=key)
    is_graded = metadata.get("grade") or metadata.get("task")
    has_flag = any(metadata.get(flag) for flag in FLAGS)
    if metadata.get("points") and not is_graded and (is_handwritten or not has_flag):
        yield _('This cell has points, but it isn\'t graded. Set "grade": true, and "solution": true for an answer.')
    is_unmarked = is_handwritten and metadata and not has_flag
    is_graded_prose = cell["cell_type"] != "code" and metadata.get("grade") and not metadata.get("solution")
    if is_unmarked or is_graded_prose:
        yield _('Students would see this whole cell. If it\'s an answer, set "solution": true.')


def header_lines(lines: list[str], opener: int, is_fenced: bool) -> range:
    """Return the 1-based numbers of the lines with a cell's metadata. `opener` is the number of its +++ or fence."""
    if not is_fenced:
        return range(opener, opener + 1)
    body = lines[opener:]
    if body and body[0].startswith("---"):  # a YAML block, which ends at the next ---
        count = next((length for length, line in enumerate(body[1:], start=2) if line.startswith("---")), 0)
    else:  # `:key: value` lines
        count = len(list(takewhile(lambda line: line.lstrip().startswith(":"), body)))
    return range(opener + 1, opener + 1 + count)
