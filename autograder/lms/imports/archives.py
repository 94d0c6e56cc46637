"""Lists the files to import, extracting nested archives along the way.

1. A member's name is never used as a path: members are extracted to numbered scratch files.
2. An archive is rejected as a whole if it's corrupted, encrypted, or too large, or if it has a link or a path that
   escapes it. Inside a folder or another archive, it becomes a `File` with a `problem`, which affects only its sender.
3. A nested archive with notebooks or modules is treated as a folder. Any other could be data, so it stays packed.
4. Files that `skipping` ignores, and files too large to extract, don't count toward the limit on extracted bytes.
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

from autograder.decoding import encoding_of
from autograder.lms.imports import skipping
from autograder.lms.imports.canvas_names import UUID
from autograder.lms.imports.skipping import Parts
from autograder.submissions import sanitize
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _, ngettext

MB = 1_000_000
BYTES_MAX, FILES_MAX = 4_000 * MB, 100_000  # for the whole import
INNER_BYTES_MAX, INNER_FILES_MAX = 200 * MB, 10_000  # for an archive inside another
FILE_BYTES_MAX = 100 * MB
DEPTH_MAX = 4  # levels of nested archives
FOLDERS_MAX = 30  # components in a member's path
UTF8_NAME = 0x800  # a flag of a zip's member
# What archivers write without that flag. One student's names are too short to choose among all encodings.
ZIP_ENCODINGS = ("utf-8", "cp866", "cp850", "cp852", "cp857", "cp1251", "cp1252")
# Skipping a tar's member still means decompressing it, so ignored files have a limit too, this many times higher.
TAR_SCAN_FACTOR = 10
# Matches work.zip and work.tar.gz, also as renamed by Canvas or a browser: work.tar-1.gz, work.tar (2).gz.
ARCHIVE = re.compile(rf"\.(zip|tar|tgz|tbz2|txz|tar(-\d+|-{UUID}| ?\(\d+\))*\.(gz|bz2|xz))(?:{UUID})?$", re.IGNORECASE)
# Browsers, Notepad, and Canvas add endings of their own.
NOTEBOOK = re.compile(rf"\.ipynb(\.json|\.txt)?({UUID})?$", re.IGNORECASE)
BROKEN = (zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError, EOFError, ValueError, NotImplementedError)
NO_ARCHIVE = N_(
    "The archive is corrupted or isn't a zip or tar file. Download it again, or extract it and import the folder."
)
LINK = N_("{name} is a link or a special file. Replace it with a regular file and import again.")

# An archive member's path, its size, and a function that opens it.
Member = tuple[Parts, int, Callable[[], Any]]


@dataclass(frozen=True)
class File:
    parts: Parts  # its path within the import
    path: Path  # where its contents are, unless there's a `problem`
    packed: bool = False  # whether it came out of an archive
    problem: str = ""

    @property
    def name(self) -> str:
        return "/".join(self.parts)

    @property
    def is_notebook(self) -> bool:
        return bool(NOTEBOOK.search(self.parts[-1]))


@dataclass
class _Quota:
    """A limit on the bytes and files to extract. Usage also counts toward the `parent` quota."""

    bytes_max: int
    files_max: int
    parent: _Quota | None = None
    size: int = 0
    files: int = 0
    scanned: _Quota | None = None  # limits what's read from tars, ignored or not
    environments: list[str] = field(default_factory=list)  # the folders that were skipped

    def charge(self, size: int, files: int = 1) -> None:
        if self.size + size > self.bytes_max or self.files + files > self.files_max:
            message = ngettext(
                "The contents exceed the limit of {mb} MB or {n} file. Remove unneeded files, or import in "
                "smaller batches.",
                "The contents exceed the limit of {mb} MB or {n} files. Remove unneeded files, or import in "
                "smaller batches.",
                self.files_max,
                mb=self.bytes_max // MB,
            )
            raise CourseError(message)
        if self.parent:
            self.parent.charge(size, files)
        self.size += size
        self.files += files

    def scan_quota(self) -> _Quota:
        return self.scanned or _Quota(TAR_SCAN_FACTOR * self.bytes_max, TAR_SCAN_FACTOR * self.files_max)

    def inner(self) -> _Quota:
        """Return the quota for a nested archive. Archives inside it share its scan limit."""
        quota = replace(self, bytes_max=INNER_BYTES_MAX, files_max=INNER_FILES_MAX, parent=self, size=0, files=0)
        quota.scanned = quota.scan_quota()
        return quota


def files_of(source: Path, scratch: Path, environments: list[str] | None = None) -> list[File]:
    """Return the files in a folder, an archive, or a notebook. Each one's `parts` start with the source's name.

    Archives are extracted into `scratch`. The paths of skipped virtual environments are appended to `environments`.
    Raises CourseError if the source is rejected as a whole."""
    scratch_paths = (scratch / str(n) for n in count())
    quota = _Quota(BYTES_MAX, FILES_MAX, environments=[] if environments is None else environments)
    name = os.fsencode(Path(os.path.abspath(source)).name)
    root = File((_decode(name, encoding_of(name)),), source)
    if source.is_dir():
        entries = list(_walk(root, os.listdir(source), quota))
        files = [file for entry in entries for file in _expand(entry, scratch_paths, quota, depth=0)]
    elif root.is_notebook and not zipfile.is_zipfile(source):
        files = [root]
    else:
        _reject_table(source)
        files = _extract(root, scratch_paths, quota, depth=1)
    return sorted(files, key=lambda file: file.parts)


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


def _walk(folder: File, names: list[str], quota: _Quota) -> Iterator[File]:
    has_notebook = skipping.has_notebook(names)
    for name in sorted(skipping.wanted(names)):
        raw_name = os.fsencode(name)  # each file in a folder may have come from a different computer
        file = File((*folder.parts, _decode(raw_name, encoding_of(raw_name))), folder.path / name)
        try:
            info = file.path.lstat()
            children = os.listdir(file.path) if stat.S_ISDIR(info.st_mode) else []
            if children and skipping.is_environment(name, children, has_notebook):
                quota.environments.append(file.name)
                continue
            quota.charge(size=0)  # a file on disk isn't extracted, so it counts only toward the number of files
            if stat.S_ISDIR(info.st_mode):
                yield from _walk(file, children, quota)
            elif stat.S_ISREG(info.st_mode):
                file.path.open("rb").close()  # raises if it's unreadable
                problem = "" if ARCHIVE.search(name) else _size_problem(file.parts, info.st_size)
                yield replace(file, problem=problem)
            else:
                yield replace(file, problem=_(LINK, name=file.parts[-1]))
        except OSError as error:
            yield replace(file, problem=f"{file.parts[-1]}: {error.strerror}")


def _expand(file: File, scratch_paths: Iterator[Path], quota: _Quota, depth: int) -> list[File]:
    """Return an archive's contents, or the file itself (rule 3). `depth` is the number of archives around it."""
    if file.problem or not ARCHIVE.search(file.parts[-1]):
        return [file]
    try:
        if depth >= DEPTH_MAX:
            text = N_("Archives are nested too deeply (maximum depth: {n}). Extract them and import the folder.")
            raise CourseError(_(text, n=DEPTH_MAX))
        contents = _extract(file, scratch_paths, quota.inner() if depth else quota, depth + 1)
    except CourseError as error:
        return [replace(file, problem=f"{file.parts[-1]}: {error}")]
    if any(member.is_notebook or member.problem or member.name.endswith(".py") for member in contents):
        return contents
    if file.packed:
        return [replace(file, problem=_size_problem(file.parts, file.path.stat().st_size))]
    return [file]


def _extract(archive: File, scratch_paths: Iterator[Path], quota: _Quota, depth: int) -> list[File]:
    files = []
    with archive.path.open("rb") as stream:
        # Check the signature, because `is_zipfile` also accepts a tar whose last member is a zip.
        read_members = _zip_members if stream.read(4) in (b"PK\3\4", b"PK\5\6") else _tar_members
    try:
        for parts, size, open_member in read_members(archive, quota):
            problem = "" if _should_extract(parts, size, quota) else _size_problem(parts, size)
            file = File((*archive.parts, *parts), next(scratch_paths), packed=True, problem=problem)
            if not file.problem:
                with open_member() as packed, file.path.open("wb") as target:
                    shutil.copyfileobj(packed, target)
            files.append(file)
    except (*BROKEN, OSError) as error:
        # Bad gzip or bzip2 data and bad offsets raise OSError too. Other errors, such as a full disk, propagate.
        if getattr(error, "errno", None) not in (None, errno.EINVAL):
            raise
        raise CourseError(_(NO_ARCHIVE)) from error
    return [file for member in files for file in _expand(member, scratch_paths, quota, depth)]


def _zip_members(file: File, quota: _Quota) -> Iterator[Member]:
    with zipfile.ZipFile(file.path) as archive:
        infos = archive.infolist()
        # For a name that isn't marked as UTF-8, zipfile assumes cp437, but Windows uses the local code page.
        unmarked = {info: info.orig_filename.encode("cp437") for info in infos if not info.flag_bits & UTF8_NAME}
        encoding = encoding_of(b"\n".join(unmarked.values()), among=ZIP_ENCODINGS)
        entries = []
        for info in infos:
            name = unmarked.get(info, info.orig_filename.encode())
            # A corrupted length field makes this entry swallow the following ones, which zipfile doesn't notice.
            if b"PK\1\2" in name + info.extra + info.comment:  # the signature of a central directory entry
                raise zipfile.BadZipFile
            is_folder = name.endswith((b"/", b"\\"))
            parts = _safe_parts(_decode(name, encoding if info in unmarked else "utf-8"))
            entries.append((parts, None if is_folder else info.file_size, info))
        members: list[Member] = []  # check them all before any is extracted
        for parts, size, info in _admit(file, entries, quota):
            if info.flag_bits & 1:  # encrypted
                raise CourseError(_("The archive is password-protected. Extract it and import the folder."))
            if stat.S_ISLNK(info.external_attr >> 16):  # the upper half is the Unix mode
                raise CourseError(_(LINK, name="/".join(parts)))
            # zipfile lacks Deflate64, and unpacks bzip2 and LZMA without a bound on memory.
            if info.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
                text = N_("The zip file uses an unsupported compression method. Extract it and import the folder.")
                raise CourseError(_(text))
            members.append((parts, size, partial(archive.open, info)))
        yield from members


def _tar_members(file: File, quota: _Quota) -> Iterator[Member]:
    """Read the tar twice, because the file that marks an environment may come after the environment's other files."""
    scanned = quota.scan_quota()
    with tarfile.open(file.path, encoding="utf-8") as archive:
        names = {}
        for info in archive:
            scanned.charge(max(0, info.size))
            names[info] = info.name.encode("utf-8", "surrogateescape")
        encoding = encoding_of(b"\n".join(names.values()))
        entries = []
        for info, name in names.items():
            entries.append((_safe_parts(_decode(name, encoding)), None if info.isdir() else max(0, info.size), info))
        # tarfile mistakes a corrupted header for the end, and stops before gzip's checksum. A valid tar ends in zeros.
        trailer = archive.fileobj.read(MB) if archive.fileobj else b""
        if not trailer or any(trailer):
            raise tarfile.ReadError
        for parts, size, info in _admit(file, entries, quota):
            if not info.isfile():
                raise CourseError(_(LINK, name="/".join(parts)))
            yield parts, size, partial(archive.extractfile, info)


def _admit(archive: File, entries: list[tuple[Parts, int | None, Any]], quota: _Quota) -> list[tuple[Parts, int, Any]]:
    """Drop ignored members and folders (whose size is None), and check the limits before anything is extracted."""
    listing = skipping.Listing((parts for parts, _size, _info in entries), FOLDERS_MAX)
    kept = [(parts, size, info) for parts, size, info in entries if size is not None and listing.keeps(parts)]
    quota.environments += ["/".join((*archive.parts, *parts)) for parts in listing.environments]
    if any(len(parts) > FOLDERS_MAX for parts, _size, _info in kept):
        text = N_(
            "Folders in the archive are nested too deeply (maximum depth: {n}). Extract the notebook and import it "
            "separately."
        )
        raise CourseError(_(text, n=FOLDERS_MAX))
    quota.charge(sum(size for parts, size, _info in kept if _should_extract(parts, size, quota)), len(kept))
    return kept


def _should_extract(parts: Parts, size: int, quota: _Quota) -> bool:
    """A nested archive may exceed the limit for one file, since most of it may turn out to be ignored."""
    return size <= FILE_BYTES_MAX or (bool(ARCHIVE.search(parts[-1])) and size <= quota.bytes_max)


def _safe_parts(name: str) -> Parts:
    parts = tuple(part for part in re.split(r"[/\\]", name) if part not in ("", "."))
    if ".." in parts or (parts and re.match(r"[/\\]|[A-Za-z]:", name)):
        text = N_(
            "The archive is unsafe to extract because the path {name} points outside it. Ask the sender for a new "
            "archive."
        )
        raise CourseError(_(text, name=name[:200]))
    return parts


def _decode(name: bytes, encoding: str) -> str:
    text = name.decode(encoding, "replace")
    return "".join(char if char.isprintable() else " " for char in unicodedata.normalize("NFC", text))


def _size_problem(parts: Parts, size: int) -> str:
    if size <= FILE_BYTES_MAX:
        return ""
    if NOTEBOOK.search(parts[-1]):
        return f"{parts[-1]}: {sanitize.too_large(size)}"
    text = N_("The file is {mb} MB, which exceeds the {limit} MB limit. Remove it and import again.")
    return f"{parts[-1]}: " + _(text, mb=sanitize.megabytes(size, FILE_BYTES_MAX), limit=FILE_BYTES_MAX // MB)
