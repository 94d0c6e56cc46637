"""Recognizes a cell that's unchanged since it was released, in any language and from any release.

Such a cell carries a hash of its own text, so we don't need its release. A learner could forge the hash, so it must
never earn points or make text trusted.
"""

import hashlib
import re
from collections.abc import Mapping
from typing import Any

# The format of `faultlab.authoring.notebooks.cell_id`: a digest, plus a count for a repeated cell ("3f9a0c1b77de-2").
_ID_DIGITS = 12
BUILT_ID = re.compile(rf"[0-9a-f]{{{_ID_DIGITS}}}(-\d+)?")
# The course site adds instructions in cells whose IDs start with this.
SITE_CELL_PREFIX = "faultlab-site-"
# Some versions of the site replaced a paragraph of the first cell with this one, but kept the cell's ID.
OLD_SITE_TEXT = re.compile(
    r"^(?:Your work is saved in this browser|Ваше решение хранится в этом браузере)\. .*`faultlab submit \S+`\.$",
    re.MULTILINE,
)
# Others removed this section from it. The key matches the next heading.
_CUT_BY_SITE = {
    r"How grading works": (
        "**How to submit**\n\nSave the notebook, open *Nbgrader → Assignment List*, and click *Submit* next to "
        "`{name}`. Or run `faultlab submit {name}` in a JupyterLab terminal (*File → New → Terminal*). You can submit "
        "as often as you like; only your latest submission is graded.\n\n"
    ),
    r"Как \w+ оценка": (
        "**Как сдать**\n\nСохраните блокнот, откройте *Nbgrader → Assignment List* и нажмите *Submit* напротив "
        "`{name}`. Можно также выполнить `faultlab submit {name}` в терминале JupyterLab (*File → New → Terminal*). "
        "Сдавать можно сколько угодно раз: оценивается последняя версия.\n\n"
    ),
}


def checksum(kind: str, source: str, metadata: Mapping[str, Any]) -> str:
    """Return nbgrader's checksum of an answer cell. nbgrader itself is too slow to import here."""
    is_graded = bool(metadata.get("grade"))
    is_solution, is_locked = True, False
    points = float(metadata["points"]) if is_graded else ""
    parts = (source, kind, is_graded, is_solution, is_locked, metadata["grade_id"], points)
    return hashlib.md5("".join(map(str, parts)).encode(errors="replace"), usedforsecurity=False).hexdigest()


def is_starter(kind: str, source: str, metadata: Mapping[str, Any]) -> bool:
    try:
        return bool(metadata["checksum"] == checksum(kind, source, metadata))
    except KeyError, TypeError, ValueError, OverflowError:
        return False


def has_built_id(name: str, kind: str, source: str, cell_id: str | None) -> bool:
    """Return whether an ordinary cell of the assignment `name` matches the ID that the build derived from its text."""
    content = "\0".join((name, kind, source)).encode(errors="replace")
    return (cell_id or "").partition("-")[0] == hashlib.sha256(content).hexdigest()[:_ID_DIGITS]


def site_cell_id(name: str, source: str) -> str:
    """Return the ID for a cell that the course site adds. It ends with a hash of the text, so edits can be detected."""
    digest = hashlib.sha256(" ".join(source.split()).encode(errors="replace")).hexdigest()[:_ID_DIGITS]
    return f"{SITE_CELL_PREFIX}{name}-{digest}"


def is_from_site(source: str, cell_id: str | None) -> bool:
    name = (cell_id or "").removeprefix(SITE_CELL_PREFIX).rpartition("-")[0]
    return cell_id == site_cell_id(name, source)


def is_provided(name: str, kind: str, source: str, cell_id: str | None) -> bool:
    """Return whether an ordinary cell is as the build or the site wrote it."""
    sources = [source]
    for heading, section in _CUT_BY_SITE.items():
        if match := re.search(rf"\*\*{heading}\*\*", source):
            sources.append(source.replace(match[0], section.format(name=name) + match[0], 1))
    return is_from_site(source, cell_id) or any(has_built_id(name, kind, text, cell_id) for text in sources)


def is_untouched(cell: Mapping[str, Any], name: str = "") -> bool:
    """Return whether a sanitized cell is unchanged. Answer cells don't need the assignment's `name`."""
    kind, source = cell["cell_type"], "".join(cell["source"])
    if metadata := cell["metadata"].get("nbgrader"):
        return is_starter(kind, source, metadata)
    return has_built_id(name, kind, source, cell.get("id"))
