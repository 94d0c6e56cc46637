"""The files that came, as one list, from folders and from archives within archives.

1. No name from an archive is used as a path here: members are unpacked into numbered files.
2. An archive is refused whole if it is damaged, encrypted or beyond the limits, or has a link or a path that leaves it.
   If it lies in something else it becomes a file with a `problem`, so that it costs only its sender.
3. An inner archive with notebooks or modules counts as a folder. Any other may be data, and stays as it is.
4. Files that `skipping` ignores, and files too large to unpack, don't count toward the limits.
"""

from __future__ import annotations

import errno
import lzma
import os
import re
import shlex
import shutil
import stat
import tarfile
import unicodedata
import zipfile
import zlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import count
from pathlib import Path
from typing import Any

from autograder.lms import skipping
from autograder.lms.canvas_names import UUID
from autograder.lms.skipping import LITTER as LITTER
from autograder.lms.text import OF_FILE_NAMES, encoding_of
from autograder.submissions import sanitize
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _, ngettext

MB = 1_000_000
BYTES_MAX, FILES_MAX = 4_000 * MB, 100_000
INNER_BYTES_MAX, INNER_FILES_MAX = 200 * MB, 10_000
FILE_BYTES_MAX = 100 * MB
DEPTH_MAX = 4
FOLDERS_MAX = 30
# Skipping a tar's member still means decompressing it, so ignored files have a limit too, this many times higher.
TAR_SCAN_FACTOR = 10
ARCHIVE = re.compile(rf"\.(zip|tar|tgz|tbz2|txz|tar(-\d+|-{UUID}| ?\(\d+\))*\.(gz|bz2|xz))(?:{UUID})?$", re.IGNORECASE)
# Browsers, Notepad, and Canvas add endings of their own.
NOTEBOOK = re.compile(rf"\.ipynb(\.json|\.txt)?({UUID})?$", re.IGNORECASE)
BROKEN = (zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError, EOFError, ValueError, NotImplementedError)
NO_ARCHIVE = N_(
    "The archive is corrupted or isn't a zip or tar file. Download it again, or extract it and import the folder."
)
LINK = N_("{name} is a link or a special file. Replace it with a regular file and import again.")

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
        return bool(NOTEBOOK.search(self.parts[-1]))


@dataclass
class _Room:
    """How much may be unpacked; it counts for the room that this one lies `within` too.

    `scanned` limits what is read from tars, ignored or not. `environments` lists the folders that were skipped."""

    bytes_max: int
    files_max: int
    within: _Room | None = None
    size: int = 0
    files: int = 0
    scanned: _Room | None = None
    environments: list[str] = field(default_factory=list)

    def take(self, size: int, files: int = 1) -> None:
        if self.size + size > self.bytes_max or self.files + files > self.files_max:
            raise CourseError(
                ngettext(
                    "The contents exceed the limit of {mb} MB or {n} file. Remove unneeded files, or import in "
                    "smaller batches.",
                    "The contents exceed the limit of {mb} MB or {n} files. Remove unneeded files, or import in "
                    "smaller batches.",
                    self.files_max,
                    mb=self.bytes_max // MB,
                )
            )
        if self.within:
            self.within.take(size, files)
        self.size += size
        self.files += files

    def scan_limit(self) -> _Room:
        return self.scanned or _Room(TAR_SCAN_FACTOR * self.bytes_max, TAR_SCAN_FACTOR * self.files_max)

    def inner(self) -> _Room:
        """The limits of a nested archive. Archives inside it share its scan limit."""
        room = _Room(INNER_BYTES_MAX, INNER_FILES_MAX, self, scanned=self.scanned, environments=self.environments)
        room.scanned = room.scan_limit()
        return room


def files_of(source: Path, scratch: Path, environments: list[str] | None = None) -> list[File]:
    """All files of a folder, an archive or a notebook; their `parts` begin with its name. CourseError if it is refused.

    Archives are unpacked into `scratch`. The paths of skipped virtual environments are appended to `environments`."""
    places = (scratch / str(n) for n in count())
    room = _Room(BYTES_MAX, FILES_MAX, environments=[] if environments is None else environments)
    whole = File((_decoded(os.fsencode(Path(os.path.abspath(source)).name)),), source)
    if source.is_dir():
        found = [
            file for one in list(_walked(whole, os.listdir(source), room)) for file in _opened(one, places, room, 0)
        ]
    else:
        if not whole.is_notebook:
            _reject_table(source)
        is_plain = whole.is_notebook and not zipfile.is_zipfile(source)
        found = [whole] if is_plain else _unpacked(whole, places, room, 1)
    return sorted(found, key=lambda file: file.parts)


def _reject_table(source: Path) -> None:
    suffix = source.suffix.lower()
    if suffix in (".csv", ".tsv", ".tab", ".txt") and not zipfile.is_zipfile(source):
        text = N_(
            "This file isn't a submission. For a roster or a team list, run `faultlab import --roster {path}`. For "
            "scores, run `faultlab score NAME --from {path}`."
        )
        raise CourseError(_(text, path=shlex.quote(str(source))))
    if suffix in (".xlsx", ".xlsm", ".xlsb", ".xls", ".ods", ".numbers"):
        text = N_(
            "This is a spreadsheet. Save it as CSV (in Excel, File > Save As > CSV UTF-8). Then run `faultlab import "
            "--roster FILE` for a roster or a team list, or `faultlab score NAME --from FILE` for scores."
        )
        raise CourseError(_(text))


def _walked(folder: File, names: list[str], room: _Room) -> Iterator[File]:
    has_notebook = skipping.has_notebook(names)
    for name in sorted(skipping.wanted(names)):
        file = File((*folder.parts, _decoded(os.fsencode(name))), folder.path / name)
        try:
            about = file.path.lstat()
            inside = os.listdir(file.path) if stat.S_ISDIR(about.st_mode) else []
            if inside and skipping.is_environment(name, inside, has_notebook):
                room.environments.append(file.name)
                continue
            room.take(0)
            if stat.S_ISDIR(about.st_mode):
                yield from _walked(file, inside, room)
            elif stat.S_ISREG(about.st_mode):
                file.path.open("rb").close()
                yield replace(file, problem="" if ARCHIVE.search(name) else _too_large(file.parts, about.st_size))
            else:
                yield replace(file, problem=_(LINK, name=file.parts[-1]))
        except OSError as error:
            yield replace(file, problem=f"{file.parts[-1]}: {error.strerror}")


def _opened(file: File, places: Iterator[Path], room: _Room, depth: int) -> list[File]:
    """The file, or what is in it. It lies in `depth` archives."""
    if file.problem or not ARCHIVE.search(file.parts[-1]):
        return [file]
    try:
        if depth >= DEPTH_MAX:
            raise CourseError(
                _(
                    "Archives are nested too deeply (maximum depth: {n}). Extract them and import the folder.",
                    n=DEPTH_MAX,
                )
            )
        inside = _unpacked(file, places, room.inner() if depth else room, depth + 1)
    except CourseError as error:
        return [File(file.parts, file.path, file.packed, f"{file.parts[-1]}: {error}")]
    if any(one.is_notebook or one.problem or one.name.endswith(".py") for one in inside):
        return inside
    return [replace(file, problem=_too_large(file.parts, file.path.stat().st_size)) if file.packed else file]


def _unpacked(archive: File, places: Iterator[Path], room: _Room, depth: int) -> list[File]:
    found = []
    with archive.path.open("rb") as stream:
        # By its beginning: `is_zipfile` says yes to a tar whose last member is a zip.
        members = _of_zip if stream.read(4) in (b"PK\3\4", b"PK\5\6") else _of_tar
    try:
        for parts, size, opened in members(archive, room):
            problem = "" if _is_unpacked(parts, size, room) else _too_large(parts, size)
            file = File((*archive.parts, *parts), next(places), True, problem)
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


def _of_zip(file: File, room: _Room) -> Iterator[Member]:
    with zipfile.ZipFile(file.path) as archive:
        infos = archive.infolist()
        # Bit 11 promises UTF-8. Without it zipfile assumes cp437, and Windows has used the code page of its country.
        names = [info.orig_filename.encode("utf-8" if info.flag_bits & 0x800 else "cp437") for info in infos]
        page = encoding_of(b"/".join(name for name in names if not _is_utf8(name)), OF_FILE_NAMES)
        listed = []
        for info, name in zip(infos, names, strict=True):
            # A damaged length makes the next entries a part of this one, and zipfile does not miss them.
            if b"PK\1\2" in name + info.extra + info.comment:
                raise zipfile.BadZipFile
            listed.append(
                (_parts(_decoded(name, page)), None if name.endswith((b"/", b"\\")) else info.file_size, info)
            )
        members: list[Member] = []
        for parts, size, info in _selected(file, listed, room):
            if info.flag_bits & 1:
                raise CourseError(_("The archive is password-protected. Extract it and import the folder."))
            if stat.S_ISLNK(info.external_attr >> 16):
                raise CourseError(_(LINK, name="/".join(parts)))
            # zipfile lacks Deflate64, and unpacks bzip2 and LZMA without a bound on memory.
            if info.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
                raise CourseError(
                    _("The zip file uses an unsupported compression method. Extract it and import the folder.")
                )
            members.append((parts, size, partial(archive.open, info)))
        yield from members


def _of_tar(file: File, room: _Room) -> Iterator[Member]:
    """Reads the tar twice, because the file that marks an environment may come after the environment's other files."""
    scanned = room.scan_limit()
    with tarfile.open(file.path, encoding="utf-8") as archive:
        listed = []
        for info in archive:
            scanned.take(max(0, info.size))
            parts = _parts(_decoded(info.name.encode("utf-8", "surrogateescape")))
            listed.append((parts, None if info.isdir() else max(0, info.size), info))
        # tarfile takes a damaged header for the end, and stops before gzip's checksum. A whole tar ends in zeros.
        rest = archive.fileobj.read(MB) if archive.fileobj else b""
        if not rest or any(rest):
            raise tarfile.ReadError
        for parts, size, info in _selected(file, listed, room):
            if not info.isfile():
                raise CourseError(_(LINK, name="/".join(parts)))
            yield parts, size, partial(archive.extractfile, info)


def _selected(archive: File, listed: list[tuple[Parts, int | None, Any]], room: _Room) -> list[tuple[Parts, int, Any]]:
    """The members that aren't ignored or folders (size None). Checks the limits before anything is unpacked."""
    listing = skipping.Listing((parts for parts, _size, _info in listed), FOLDERS_MAX)
    kept = [(parts, size, info) for parts, size, info in listed if size is not None and listing.keeps(parts)]
    room.environments += ["/".join((*archive.parts, *parts)) for parts in listing.environments]
    if any(len(parts) > FOLDERS_MAX for parts, _size, _info in kept):
        raise CourseError(
            _(
                "Folders in the archive are nested too deeply (maximum depth: {n}). Extract the "
                "notebook and import it separately.",
                n=FOLDERS_MAX,
            )
        )
    room.take(sum(size for parts, size, _info in kept if _is_unpacked(parts, size, room)), len(kept))
    return kept


def _is_unpacked(parts: Parts, size: int, room: _Room) -> bool:
    """A nested archive may exceed the limit for one file, since most of it may turn out to be ignored."""
    return size <= FILE_BYTES_MAX or (bool(ARCHIVE.search(parts[-1])) and size <= room.bytes_max)


def _parts(name: str) -> Parts:
    parts = tuple(part for part in re.split(r"[/\\]", name) if part not in ("", "."))
    if ".." in parts or (parts and re.match(r"[/\\]|[A-Za-z]:", name)):
        raise CourseError(
            _(
                "The archive is unsafe to extract because the path {name} points outside it. Ask the "
                "sender for a new archive.",
                name=name[:200],
            )
        )
    return parts


def _is_utf8(name: bytes) -> bool:
    return name.decode("utf-8", "ignore").encode() == name


def _decoded(name: bytes, page: str = "") -> str:
    text = name.decode("utf-8" if _is_utf8(name) else page or encoding_of(name, OF_FILE_NAMES), "replace")
    return "".join(c if c.isprintable() else " " for c in unicodedata.normalize("NFC", text))


def _too_large(parts: Parts, size: int) -> str:
    if size <= FILE_BYTES_MAX:
        return ""
    if NOTEBOOK.search(parts[-1]):
        return f"{parts[-1]}: {sanitize.too_large(size)}"
    text = N_("The file is {mb} MB, which exceeds the {limit} MB limit. Remove it and import again.")
    return f"{parts[-1]}: " + _(text, mb=sanitize.megabytes(size, FILE_BYTES_MAX), limit=FILE_BYTES_MAX // MB)
