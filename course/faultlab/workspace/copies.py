"""Copies of the course's notebooks that belong to the reader, and what an update may do to them.

1. A copy that is byte for byte what was laid out is replaced by the new version.
2. So is one that was only run: cells and attachments as laid out, other outputs and metadata. The old file is kept in a
   folder `earlier/`.
3. A copy in which the reader has written stays as it is, byte for byte. The new version is put beside it, once.
4. What was laid out stands in a small record. A file that the record does not know may be the reader's, and so are all
   of them when the record is missing or damaged: rule 3.
5. What the course no longer has stays. What the reader has removed is laid out again.
6. Interrupted at any moment, the next update finishes: a version is in the record before it is in its place, and a file
   is whole or not there. Two updates at once wait for each other.
"""

from __future__ import annotations

import contextlib
import datetime
import hashlib
import itertools
import json
import os
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from pathlib import Path, PurePosixPath

from faultlab.atomic import atomic_path
from faultlab.workspace import builds

VERSION = 1


class State(Enum):
    """What a copy is, seen from the version that the course has now."""

    MISSING = auto()
    CURRENT = auto()
    AS_LAID_OUT = auto()
    ONLY_RUN = auto()
    WRITTEN_IN = auto()


@dataclass
class Update:
    """What an update has done, by the names of the reader's copies."""

    laid_out: list[str] = field(default_factory=list)
    # Copies that were only run, and where they are kept.
    earlier: dict[str, str] = field(default_factory=dict)
    # Copies in which the reader has written, and where the new version is.
    new: dict[str, str] = field(default_factory=dict)


@dataclass
class Known:
    """What the record says of one notebook: digests of the versions that were laid out, each with that of its cells,
    and the version that the reader last got, as their copy or beside it."""

    versions: dict[str, str] = field(default_factory=dict)
    beside: str = ""


class Copies:
    """The reader's copies of `originals` (their files by name) below `place`.

    With `shows_originals` the originals are seen wherever there is no copy: then an update only removes a copy that is
    out of date, and lays out none.
    """

    def __init__(self, place: Path, record: Path, originals: dict[str, Path], shows_originals: bool = False) -> None:
        self.place, self.record, self.originals = place, record, originals
        self.shows_originals = shows_originals
        self._known: dict[str, Known] = {}

    def update(self, only: Collection[str] | None = None) -> Update:
        """Bring the copies to the course's present version, or only those named. An OSError says what cannot be
        written; the update can then be repeated."""
        done = Update()
        names = [name for name in self.originals if only is None or name in only]
        if self.shows_originals:
            names = [name for name in names if (self.place / name).is_file()]
            if not names:
                return done
        new = {name: self.originals[name].read_bytes() for name in names}
        with self._alone():
            self._read_record()
            self._remember(new)
            for name, data in new.items():
                self._bring(name, data, done)
            if done.new or done.laid_out:
                self._write_record()
        return done

    def take(self, name: str) -> Path:
        """The reader's copy of one original, made now if there is none."""
        path = self.place / name
        if not path.exists():
            data = self.originals[name].read_bytes()
            path.parent.mkdir(parents=True, exist_ok=True)
            with self._alone():
                self._read_record()
                self._remember({name: data})
                if not path.exists():
                    _write(path, data, like=self.originals[name])
                    self._known[name].beside = digest(data)
                    self._write_record()
        return path

    def state(self, name: str, path: Path, new: bytes) -> State:
        """What the file at `path` is, as a copy of the notebook `name`."""
        try:
            data = path.read_bytes()
        except FileNotFoundError:
            return State.MISSING
        cells, known = digest_of_cells(data), self._known.get(name, Known())
        if data == new or (cells and cells == digest_of_cells(new)):
            return State.CURRENT
        if digest(data) in known.versions:
            return State.AS_LAID_OUT
        return State.ONLY_RUN if cells and cells in known.versions.values() else State.WRITTEN_IN

    def _bring(self, name: str, new: bytes, done: Update) -> None:
        path = self.place / name
        state = self.state(name, path, new)
        if state is State.CURRENT:
            return
        if state is State.WRITTEN_IN:
            known = self._known[name]
            if known.beside != digest(new):
                done.new[name] = self._put_beside(name, new)
                known.beside = digest(new)
            return
        if state is State.ONLY_RUN:
            done.earlier[name] = self._keep_earlier(name)
        if self.shows_originals:
            path.unlink()
        else:
            _write(path, new)
        self._known[name].beside = digest(new)
        done.laid_out.append(name)

    def _put_beside(self, name: str, new: bytes) -> str:
        """Write the new version under a name of its own, which is returned."""
        path = PurePosixPath(name)
        # What lies beside a released notebook would be handed out with it.
        folder = path.parent if path.parts[0] == "course" else _below("new", path).parent
        for other in _numbered(folder, f"{path.stem}-new", path.suffix):
            state = self.state(name, self.place / other, new)
            if state in (State.MISSING, State.AS_LAID_OUT):
                _write(self.place / other, new)
            if state in (State.MISSING, State.AS_LAID_OUT, State.CURRENT):
                return other
        raise AssertionError("names do not end")

    def _keep_earlier(self, name: str) -> str:
        """Copy a file to `earlier/`, under its name and the day on which it was last saved."""
        path, data = self.place / name, (self.place / name).read_bytes()
        day = datetime.datetime.fromtimestamp(path.stat().st_mtime).date()
        earlier = _below("earlier", PurePosixPath(name))
        for other in _numbered(earlier.parent, f"{earlier.stem}-{day}", earlier.suffix):
            target = self.place / other
            if not target.exists():
                _write(target, data, like=path)
            if target.read_bytes() == data:
                return other
        raise AssertionError("names do not end")

    # The record

    def _read_record(self) -> None:
        self._known = {}
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError, AttributeError):
            record = json.loads(self.record.read_text(encoding="utf-8"))
            if record["version"] == VERSION:
                files = record["notebooks"].items()
                self._known = {name: Known(dict(about["versions"]), str(about["beside"])) for name, about in files}

    def _remember(self, new: dict[str, bytes]) -> None:
        """Have these versions in the record, before they are in their places."""
        before = json.dumps(self._as_json())
        for name, data in new.items():
            self._known.setdefault(name, Known()).versions[digest(data)] = digest_of_cells(data)
        if json.dumps(self._as_json()) != before or not self.record.exists():
            self._write_record()

    def _write_record(self) -> None:
        _write(self.record, (json.dumps(self._as_json(), indent=1) + "\n").encode())

    def _as_json(self) -> dict[str, object]:
        known = sorted(self._known.items())
        notebooks = {name: {"versions": about.versions, "beside": about.beside} for name, about in known}
        return {"version": VERSION, "notebooks": notebooks}

    @contextlib.contextmanager
    def _alone(self) -> Iterator[None]:
        """Let other updates of this folder wait. Where there are no locks, whole files have to be enough."""
        self.record.parent.mkdir(parents=True, exist_ok=True)
        with builds.lock(self.record.parent):
            yield


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def digest_of_cells(data: bytes) -> str:
    """A digest of what a reader can write in a notebook: the cells' texts and attachments; "" if it is no notebook.

    Empty cells do not count: running the last cell adds one."""
    try:
        cells = [(c["cell_type"], "".join(c["source"]), c.get("attachments") or {}) for c in json.loads(data)["cells"]]
    except (ValueError, KeyError, TypeError, AttributeError):
        return ""
    return digest(json.dumps([c for c in cells if c[1].strip() or c[2]], sort_keys=True).encode())


def _below(folder: str, path: PurePosixPath) -> PurePosixPath:
    """course/en/x.ipynb -> course/<folder>/en/x.ipynb"""
    return PurePosixPath(path.parts[0], folder, *path.parts[1:])


def _numbered(folder: PurePosixPath, stem: str, suffix: str) -> Iterator[str]:
    yield (folder / f"{stem}{suffix}").as_posix()
    for n in itertools.count(2):
        yield (folder / f"{stem}-{n}{suffix}").as_posix()


def _write(path: Path, data: bytes, like: Path | None = None) -> None:
    """Write a whole file or none; with `like`, as old as that one."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with atomic_path(path) as temporary:
        temporary.write_bytes(data)
        if like is not None:
            about = like.stat()
            os.utime(temporary, ns=(about.st_atime_ns, about.st_mtime_ns))
