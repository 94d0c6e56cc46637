"""The files that came, as one list, from folders and from archives within archives.

1. No name from an archive is used as a path here: members are unpacked into numbered files.
2. An archive is refused whole if it is damaged, encrypted or beyond the limits, or has a link or a path that leaves it.
   If it lies in something else it becomes a file with a `problem`, so that it costs only its sender.
3. An inner archive with notebooks or modules counts as a folder. Any other may be data, and stays as it is.
4. Hidden files, and what systems and Python leave behind, are nobody's work.
"""

from __future__ import annotations

import errno
import lzma
import os
import re
import shutil
import stat
import tarfile
import unicodedata
import zipfile
import zlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from itertools import count
from pathlib import Path
from typing import Any

from autograder.course import CourseError
from autograder.lms.text import OF_FILE_NAMES, encoding_of
from faultlab.i18n import N_, _

MB = 1_000_000
BYTES_MAX, FILES_MAX = 4_000 * MB, 100_000
INNER_BYTES_MAX, INNER_FILES_MAX = 200 * MB, 10_000
FILE_BYTES_MAX = 100 * MB
DEPTH_MAX = 4
FOLDERS_MAX = 30
ARCHIVE = re.compile(r"\.(zip|tar|tgz|tbz2|txz|tar(-\d+| ?\(\d+\))?\.(gz|bz2|xz))$", re.IGNORECASE)
LITTER = {"__macosx", "__pycache__", "thumbs.db", "desktop.ini", "venv"}
BROKEN = (zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError, EOFError, ValueError, NotImplementedError)
NO_ARCHIVE = N_("The archive is damaged, or is neither zip nor tar. Download it again, or unpack it yourself.")
LINK = N_("{name} is a link or a special file. Only plain files are taken.")

Parts = tuple[str, ...]
# Its name, its size, and how to open it.
Member = tuple[Parts, int, Callable[[], Any]]


@dataclass(frozen=True)
class File:
    """`parts` is its path in what came, `path` where its bytes are, unless there is a `problem`."""

    parts: Parts
    path: Path
    packed: bool = False
    problem: str = ""

    @property
    def name(self) -> str:
        return "/".join(self.parts)

    @property
    def is_notebook(self) -> bool:
        # Browsers and Notepad add an ending of their own.
        return self.parts[-1].lower().endswith((".ipynb", ".ipynb.json", ".ipynb.txt"))


@dataclass
class _Room:
    """How much may be unpacked; it counts for the room that this one lies `within` too."""

    bytes_max: int
    files_max: int
    within: _Room | None = None
    size: int = 0
    files: int = 0

    def take(self, size: int, files: int = 1) -> None:
        if self.size + size > self.bytes_max or self.files + files > self.files_max:
            text = N_("Unpacked, this is more than {mb} MB or {n} files.")
            raise CourseError(_(text, mb=self.bytes_max // MB, n=self.files_max))
        if self.within:
            self.within.take(size, files)
        self.size += size
        self.files += files


def files_of(source: Path, scratch: Path) -> list[File]:
    """All files of a folder, an archive or a notebook; their `parts` begin with its name. CourseError if it is refused.

    What is unpacked lies in `scratch`."""
    places = (scratch / str(n) for n in count())
    room = _Room(BYTES_MAX, FILES_MAX)
    whole = File((_decoded(os.fsencode(Path(os.path.abspath(source)).name)),), source)
    if source.is_dir():
        found = [file for one in list(_walked(whole, room)) for file in _opened(one, places, room, 0)]
    else:
        is_plain = whole.is_notebook and not zipfile.is_zipfile(source)
        found = [whole] if is_plain else _unpacked(whole, places, room, 1)
    return sorted(found, key=lambda file: file.parts)


def _walked(folder: File, room: _Room) -> Iterator[File]:
    for path in sorted(folder.path.iterdir()):
        parts = (*folder.parts, _decoded(os.fsencode(path.name)))
        if _is_litter(parts[-1:]):
            continue
        room.take(0)
        try:
            about = path.lstat()
            if stat.S_ISDIR(about.st_mode):
                yield from _walked(File(parts, path), room)
            elif stat.S_ISREG(about.st_mode):
                path.open("rb").close()
                yield File(parts, path, problem="" if ARCHIVE.search(path.name) else _too_large(parts, about.st_size))
            else:
                yield File(parts, path, problem=_(LINK, name=parts[-1]))
        except OSError as error:
            yield File(parts, path, problem=f"{parts[-1]}: {error.strerror}")


def _opened(file: File, places: Iterator[Path], room: _Room, depth: int) -> list[File]:
    """The file, or what is in it. It lies in `depth` archives."""
    if file.problem or not ARCHIVE.search(file.parts[-1]):
        return [file]
    try:
        if depth >= DEPTH_MAX:
            raise CourseError(_("More than {n} archives lie one inside another.", n=DEPTH_MAX))
        inside = _unpacked(file, places, _Room(INNER_BYTES_MAX, INNER_FILES_MAX, room) if depth else room, depth + 1)
    except CourseError as error:
        return [File(file.parts, file.path, file.packed, f"{file.parts[-1]}: {error}")]
    return inside if any(one.is_notebook or one.problem or one.name.endswith(".py") for one in inside) else [file]


def _unpacked(archive: File, places: Iterator[Path], room: _Room, depth: int) -> list[File]:
    found = []
    with archive.path.open("rb") as stream:
        # By its beginning: `is_zipfile` says yes to a tar whose last member is a zip.
        members = _of_zip if stream.read(4) in (b"PK\3\4", b"PK\5\6") else _of_tar
    try:
        for parts, size, opened in members(archive.path, room):
            file = File((*archive.parts, *parts), next(places), True, _too_large(parts, size))
            if not file.problem:
                with opened() as packed, file.path.open("wb") as target:
                    shutil.copyfileobj(packed, target)
            found.append(file)
    except (*BROKEN, OSError) as error:
        # gzip, bzip2 and a wrong offset raise OSError too; a full disk is no fault of the archive.
        if getattr(error, "errno", None) not in (None, errno.EINVAL):
            raise
        raise CourseError(_(NO_ARCHIVE)) from error
    return [file for one in found for file in _opened(one, places, room, depth)]


def _of_zip(path: Path, room: _Room) -> Iterator[Member]:
    """A zip has a table of contents, so it is refused before anything is unpacked."""
    with zipfile.ZipFile(path) as archive:
        infos = archive.infolist()
        room.take(sum(info.file_size for info in infos), len(infos))
        # Bit 11 promises UTF-8. Without it zipfile assumes cp437, and Windows has used the code page of its country.
        names = [info.orig_filename.encode("utf-8" if info.flag_bits & 0x800 else "cp437") for info in infos]
        page = encoding_of(b"/".join(name for name in names if not _is_utf8(name)), OF_FILE_NAMES)
        members: list[Member] = []
        for info, name in zip(infos, names, strict=True):
            # A damaged length makes the next entries a part of this one, and zipfile does not miss them.
            if b"PK\1\2" in name + info.extra + info.comment:
                raise zipfile.BadZipFile
            parts = _parts(_decoded(name, page))
            if name.endswith((b"/", b"\\")) or _is_litter(parts):
                continue
            if info.flag_bits & 1:
                raise CourseError(_("The archive has a password. Unpack it yourself, and import the folder."))
            if stat.S_ISLNK(info.external_attr >> 16):
                raise CourseError(_(LINK, name="/".join(parts)))
            # zipfile lacks Deflate64, and unpacks bzip2 and LZMA without a bound on memory.
            if info.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
                raise CourseError(_("The zip is not packed by Deflate. Unpack it yourself, and import the folder."))
            members.append((parts, info.file_size, partial(archive.open, info)))
        yield from members


def _of_tar(path: Path, room: _Room) -> Iterator[Member]:
    with tarfile.open(path, encoding="utf-8") as archive:
        for info in archive:
            room.take(max(0, info.size))
            parts = _parts(_decoded(info.name.encode("utf-8", "surrogateescape")))
            if info.isdir() or _is_litter(parts):
                continue
            if not info.isfile():
                raise CourseError(_(LINK, name="/".join(parts)))
            yield parts, info.size, partial(archive.extractfile, info)
        # tarfile takes a damaged header for the end, and stops before gzip's checksum. A whole tar ends in zeros.
        rest = archive.fileobj.read(MB) if archive.fileobj else b""
        if not rest or any(rest):
            raise tarfile.ReadError


def _parts(name: str) -> Parts:
    parts = tuple(part for part in re.split(r"[/\\]", name) if part not in ("", "."))
    if ".." in parts or (parts and re.match(r"[/\\]|[A-Za-z]:", name)):
        raise CourseError(_("The path {name} leaves the archive's folder.", name=name[:200]))
    if len(parts) > FOLDERS_MAX:
        raise CourseError(_("More than {n} folders lie one inside another.", n=FOLDERS_MAX))
    return parts


def _is_utf8(name: bytes) -> bool:
    return name.decode("utf-8", "ignore").encode() == name


def _decoded(name: bytes, page: str = "") -> str:
    text = name.decode("utf-8" if _is_utf8(name) else page or encoding_of(name, OF_FILE_NAMES), "replace")
    return "".join(c if c.isprintable() else " " for c in unicodedata.normalize("NFC", text))


def _is_litter(parts: Parts) -> bool:
    return not parts or parts[-1].endswith(".pyc") or any(p.startswith(".") or p.lower() in LITTER for p in parts)


def _too_large(parts: Parts, size: int) -> str:
    if size <= FILE_BYTES_MAX:
        return ""
    return f"{parts[-1]}: " + _("The file has more than {mb} MB.", mb=FILE_BYTES_MAX // MB)
