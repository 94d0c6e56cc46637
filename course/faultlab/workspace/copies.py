"""Updates the learner's copies of the course's notebooks without losing their work.

A record file has a digest of every version that was installed. An update compares each copy against it:

1. An untouched copy is replaced with the new version.
2. So is a copy that was only run (only its outputs and metadata changed), but the old file goes to `work/kept/`.
3. An edited copy goes there too, and its edits are carried into the new version (`migration.py`).
4. A file that matches neither the record nor the new version counts as edited. A corrupted record counts as empty.
   A corrupted notebook stays as it is, and so does an exercise without answers, which an instructor must have changed.
5. A notebook that was dropped from the course stays. One that the learner deleted is reinstalled.
6. An interrupted update is safe to rerun, because each version is recorded before it's installed and writes are atomic.
"""

import contextlib
import hashlib
import json
import os
from collections.abc import Collection, Iterator
from enum import Enum, auto
from pathlib import Path

from faultlab.atomic import atomic_path
from faultlab.i18n import _
from faultlab.workspace import builds, kept, migration

VERSION = 1


class State(Enum):
    """How a copy compares with the course's current version."""

    MISSING = auto()
    CURRENT = auto()  # the same cells, though the outputs may differ
    AS_LAID_OUT = auto()  # an earlier version, untouched
    ONLY_RUN = auto()  # an earlier version, with new outputs or metadata
    WRITTEN_IN = auto()  # edited


Versions = dict[str, str]  # for each installed version of a notebook, its file's digest -> its cells' digest


class Copies:
    """The learner's copies of the files in `originals`, which are keyed by their paths in the course folder `root`.

    With `shows_originals`, the copies are in `work/` and overlay the originals, so an update installs nothing."""

    def __init__(self, root: Path, record: Path, originals: dict[str, Path], shows_originals: bool = False) -> None:
        self.root, self.record, self.originals = root, record, originals
        self.place = root / "work" if shows_originals else root
        self.shows_originals = shows_originals
        self._known: dict[str, Versions] = {}

    def update(self, only: Collection[str] | None = None) -> list[str]:
        """Update all copies, or `only` those named, and return what to tell the learner.

        Raises OSError if a write fails, after which it's safe to retry."""
        names = [name for name in self.originals if only is None or name in only]
        if self.shows_originals:
            names = [name for name in names if (self.place / name).is_file()]
            if not names:
                return []
        latest = {name: self.originals[name].read_bytes() for name in names}
        with self._recording(latest):
            notes = [self._update_copy(name, data) for name, data in latest.items()]
        return [note for note in notes if note]

    def take(self, name: str) -> Path:
        """Return the path of the learner's copy, creating the copy if necessary."""
        path = self.place / name
        if not path.exists():
            data = self.originals[name].read_bytes()
            with self._recording({name: data}):
                if not path.exists():  # another process may have created it while we waited for the lock
                    _write(path, data, times_from=self.originals[name])
        return path

    def state(self, name: str, path: Path, new: bytes) -> State:
        """Classify the file at `path` as a copy of the notebook `name`, whose current version is `new`."""
        try:
            data = path.read_bytes()
        except FileNotFoundError:
            return State.MISSING
        cell_digest = digest_of_cells(data)
        versions = self._known.get(name, {})
        if data == new or (cell_digest and cell_digest == digest_of_cells(new)):
            return State.CURRENT
        if digest(data) in versions:
            return State.AS_LAID_OUT
        return State.ONLY_RUN if cell_digest and cell_digest in versions.values() else State.WRITTEN_IN

    def _update_copy(self, name: str, latest: bytes) -> str:
        path = self.place / name
        state = self.state(name, path, latest)
        if state is State.CURRENT:
            return ""
        if state is State.WRITTEN_IN:
            return self._migrate(name, latest)
        note = ""
        if state is State.ONLY_RUN:
            previous = self._keep(path)
            note = _("Updated {name}. Your previous copy, with its outputs, is in {path}.", name=name, path=previous)
        if self.shows_originals:
            path.unlink()
        else:
            _write(path, latest)
        return note

    def _migrate(self, name: str, latest: bytes) -> str:
        path = self.place / name
        copy, current = migration.read(path.read_bytes()), migration.read(latest)
        if not copy or not current or (name.startswith("exercises/") and not migration.has_answers(copy)):
            return ""
        if not (result := migration.update(copy, [current])):
            return ""
        previous = self._keep(path)
        _write(path, result.saved(path.name, previous))
        return result.describe(name, previous)

    def _keep(self, path: Path) -> str:
        backup = kept.new_path(self.root / "work", path.name, path.suffix)
        _write(backup, path.read_bytes(), times_from=path)
        return backup.relative_to(self.root).as_posix()

    @contextlib.contextmanager
    def _recording(self, versions: dict[str, bytes]) -> Iterator[None]:
        """Lock the record, and add `versions` to it before the block installs them (rule 6)."""
        self.record.parent.mkdir(parents=True, exist_ok=True)
        with builds.lock(self.record.parent):
            self._known = self._read_record()
            before = self._record_text()
            for name, data in versions.items():
                self._known.setdefault(name, {})[digest(data)] = digest_of_cells(data)
            if self._record_text() != before or not self.record.exists():
                self._write_record()
            yield

    def _read_record(self) -> dict[str, Versions]:
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError, AttributeError):
            record = json.loads(self.record.read_text(encoding="utf-8"))
            if record["version"] == VERSION:
                entries = record["notebooks"].items()
                return {name: dict(entry["versions"]) for name, entry in entries}
        return {}

    def _write_record(self) -> None:
        _write(self.record, self._record_text().encode())

    def _record_text(self) -> str:
        notebooks = {name: {"versions": versions} for name, versions in sorted(self._known.items())}
        return json.dumps({"version": VERSION, "notebooks": notebooks}, indent=1) + "\n"


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def digest_of_cells(data: bytes) -> str:
    """Return a digest of a notebook's cell text and attachments, or "" if `data` isn't a notebook.

    Empty cells are ignored, because running the last cell adds one."""
    try:
        cells = [(c["cell_type"], "".join(c["source"]), c.get("attachments") or {}) for c in json.loads(data)["cells"]]
    except ValueError, KeyError, TypeError, AttributeError:
        return ""
    nonempty = [(kind, text, attachments) for kind, text, attachments in cells if text.strip() or attachments]
    return digest(json.dumps(nonempty, sort_keys=True).encode())


def _write(path: Path, data: bytes, times_from: Path | None = None) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    with atomic_path(path) as temporary:
        temporary.write_bytes(data)
        if times_from is not None:
            stat = times_from.stat()
            os.utime(temporary, ns=(stat.st_atime_ns, stat.st_mtime_ns))
