"""Folders whose names look like glob patterns.

Jupyter and nbgrader pass whole paths to `glob` without escaping them. Under a folder named `[2027] SRE`, they find
nothing, because `[2027]` matches a single digit.
"""

import glob
import os
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any


def escape_names(pattern: str, known_folders: Collection[Path] = ()) -> str:
    """Escape each part of `pattern` that has brackets and names an existing file, or that leads to a known folder.

    A part with only `*` or `?` needs a known folder. Otherwise, anyone could hide a folder's files by adding one named
    `*`. A part that the caller has escaped names no file, so it stays as it is."""
    path = ""
    parts: list[str] = []
    for part in pattern.split(os.sep):
        path = os.path.join(path, part) if parts else part or os.sep
        is_name = "[" in part and os.path.lexists(path)
        if is_name or any(folder.is_relative_to(path) for folder in known_folders):
            part = glob.escape(part)
        parts.append(part)
    return os.sep.join(parts)


def escape_names_in_this_process(known_folders: Collection[Path]) -> None:
    """Apply `escape_names` to every glob. Call this before importing Jupyter, whose modules import `iglob` by name."""
    original = glob.iglob

    def iglob(pathname: Any, **options: Any) -> Iterator[Any]:
        if isinstance(pathname, str):
            pathname = escape_names(pathname, known_folders)
        return original(pathname, **options)

    glob.iglob = iglob  # `glob.glob` calls it
