"""Recognizes when another editor saves an outdated copy of a notebook over what was typed in JupyterLab since.

Each save from a browser stamps the time into the notebook's metadata. Other editors leave the stamp alone, so it says
which version their copy started from. The browser needs that version to merge their edits with the newer ones.
"""

import json
import sys
import time
from dataclasses import dataclass, field
from typing import NotRequired, TypedDict

STAMP = "faultlab_saved_at"
VERSIONS_MAX = 1000
CELL_KEYS = ("id", "cell_type", "source", "metadata", "attachments")


class Notebook(TypedDict):
    cells: list[dict[str, object]]
    metadata: dict[str, object]


class Overwritten(TypedDict):
    base: Notebook  # what the other editor started from
    latest: Notebook  # what it saved over


class Lineage(TypedDict):
    savedAt: int
    overwritten: NotRequired[Overwritten]


@dataclass(frozen=True)
class Version:
    """A notebook without its outputs. The cells are interned JSON, so the versions share those that didn't change."""

    cells: tuple[str, ...]
    metadata: dict[str, object]

    @classmethod
    def of(cls, notebook: Notebook) -> "Version":
        cells = [{key: cell[key] for key in CELL_KEYS if key in cell} for cell in notebook["cells"]]
        return cls(tuple(sys.intern(json.dumps(cell)) for cell in cells), dict(notebook["metadata"]))

    def notebook(self) -> Notebook:
        return {"cells": [json.loads(cell) for cell in self.cells], "metadata": self.metadata}


def stamp_of(notebook: Notebook) -> int:
    stamp = notebook["metadata"].get(STAMP)
    return stamp if isinstance(stamp, int) else 0


@dataclass
class History:
    """One file's recent versions. It's in memory, so after a restart the browser keeps a copy instead of merging."""

    # By stamp, the last version with that stamp that a browser has written or merged. A new notebook's stamp is 0.
    _versions: dict[int, Version] = field(default_factory=dict)
    _latest: int = 0
    _last_read: Version | None = None
    # By digest, when a browser wrote each earlier file, or 0 if a browser only saved over it.
    _earlier_files: dict[str, int] = field(default_factory=dict)

    def next_stamp(self) -> int:
        return max(time.time_ns() // 1_000_000, self._latest + 1)

    def record_file(self, digest: str, stamp: int, replaced_digest: str | None) -> None:
        if replaced_digest:
            self._earlier_files.setdefault(replaced_digest, 0)
        self._earlier_files[digest] = stamp

    def text_lineage(self, digest: str) -> Lineage:
        """A text file has no place for a stamp, so any other editor's save counts as replacing it."""
        return {"savedAt": self._earlier_files.get(digest, 0)}

    def record_write(self, notebook: Notebook) -> None:
        if self._last_read:
            # The other editor's next save will start from its last one.
            self._versions[stamp_of(self._last_read.notebook())] = self._last_read
        self._last_read = None
        self._latest = stamp_of(notebook)
        self._versions[self._latest] = Version.of(notebook)
        if len(self._versions) > VERSIONS_MAX:
            del self._versions[min(self._versions)]

    def record_read(self, notebook: Notebook, digest: str, was_open: bool) -> Lineage:
        stamp = stamp_of(notebook)
        self._last_read = Version.of(notebook)
        # A checkpoint, or a notebook that was fetched or downloaded again, is put in the file's place on purpose.
        is_replacement = digest in self._earlier_files or (stamp == 0 and not was_open)
        if stamp in self._versions and stamp < self._latest and not is_replacement:
            base, latest = self._versions[stamp].notebook(), self._versions[self._latest].notebook()
            return {"savedAt": stamp, "overwritten": {"base": base, "latest": latest}}
        self._latest = stamp
        self._versions[stamp] = self._last_read
        return {"savedAt": stamp}
