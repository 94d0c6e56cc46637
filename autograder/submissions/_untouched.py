"""Recognizes a cell that's still as the course wrote it, in any language and from any release.

Such a cell carries a hash of its own text, so we don't need its release. A learner could forge the hash, so it must
never earn points or make text trusted.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Any


def checksum(kind: str, source: str, about: Mapping[str, Any]) -> str:
    """nbgrader's checksum of an answer cell. nbgrader itself is too slow to import here."""
    is_graded = bool(about.get("grade"))
    parts = (source, kind, is_graded, True, False, about["grade_id"], float(about["points"]) if is_graded else "")
    return hashlib.md5("".join(map(str, parts)).encode(errors="replace"), usedforsecurity=False).hexdigest()


def is_starter(kind: str, source: str, about: Mapping[str, Any]) -> bool:
    """Whether an answer matches the checksum in its nbgrader metadata, `about`."""
    try:
        return bool(about["checksum"] == checksum(kind, source, about))
    except (KeyError, TypeError, ValueError, OverflowError):
        return False


def has_built_id(name: str, kind: str, source: str, cell_id: str | None) -> bool:
    """Whether an ordinary cell of the assignment `name` matches its ID, which the build derives from its text."""
    content = "\0".join((name, kind, source)).encode(errors="replace")
    return (cell_id or "").partition("-")[0] == hashlib.sha256(content).hexdigest()[:12]


def is_untouched(cell: Mapping[str, Any], name: str = "") -> bool:
    """Either test, for a sanitized cell. Answers don't need the assignment's `name`."""
    kind, source, about = cell["cell_type"], "".join(cell["source"]), cell["metadata"].get("nbgrader")
    return is_starter(kind, source, about) if about else has_built_id(name, kind, source, cell.get("id"))
