"""A node's `ctx.disk` as a real file: an append-only log of changes, compacted from time to time.

The file starts with a line that names its format. Each record after it is one line: a record separator byte, a CRC-32
in hex, and the JSON `[sequence number, change]`. The first record holds the whole state.

A save appends one record and syncs it, so a crash can tear only the last one, which recovery drops. A bad record with
a good one after it is corruption, and recovery stops. A corrupt last record or a truncated file looks like a torn
write, so a cluster's nodes also keep a watermark (`watermark.py`).
"""

import contextlib
import json
import os
import re
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from faultlab.errors import FaultlabError
from faultlab.i18n import N_, _
from faultlab.live.nodes import delta
from faultlab.live.nodes.watermark import Watermark
from faultlab.sim import codec, matching, node, plain
from faultlab.sim.draft import Draft, replaced

FILE_NAME = "disk.log"
VERSION = 1
HEADER = b"faultlab disk %d\n" % VERSION
# Rewriting the state only after the file has grown by a multiple keeps the average cost of a save constant.
COMPACT_FACTOR = 4
COMPACT_MIN_BYTES = 256 * 1024

_HEADER = re.compile(rb"faultlab disk (\d{1,9})\n")
_RECORD = re.compile(rb"\x1e([0-9a-f]{8})([^\x1e\n]+)\n")  # JSON escapes both delimiters
_MISSING = object()


class DiskError(FaultlabError, OSError):
    """The data folder can't be read or written. The message is one line for the user."""


class Disk:
    """What a node has stored in `folder`, or only in memory if `folder` is None.

    `contents` is the stored dict. Don't mutate it: change a `draft()` and `save` that."""

    def __init__(self, folder: Path | None, classes: codec.Classes | None = None) -> None:
        self.contents: dict[str, Any] = {}
        self._log = None if folder is None else self._new_log(Path(folder))
        if self._log is not None:
            try:
                self.contents = self._log.recover(classes)
            except BaseException:
                self.close()
                raise

    def _new_log(self, folder: Path) -> "_Log":
        return _Log(folder)

    @property
    def bytes_written(self) -> int:
        """Bytes written since the disk was opened, including compactions."""
        return 0 if self._log is None else self._log.bytes_written

    def draft(self) -> dict[str, Any]:
        return Draft(self.contents, delta.snapshot)

    def save(self, draft: dict[str, Any], owner: str = "A node") -> list[str]:
        """Store `draft` atomically and durably, and return the sorted names that changed.

        Raises TypeError for a value that can't be stored, or DiskError if the write fails. Then nothing changes."""
        if set(map(type, draft)) - {str}:
            draft = node.with_text_keys(draft)

        def checked_copy(values: dict[str, Any]) -> dict[str, Any]:
            return {name: plain.checked(value, owner, "store", f"ctx.disk[{name!r}]") for name, value in values.items()}

        old = self.contents
        # dict.items doesn't make a `Draft` copy the values that the handler left alone.
        new = delta.snapshot(dict(dict.items(draft)), old, checked_copy)
        if self._log is not None and (change := delta.diff(old, new)):
            self._log.append(change)
            self._log.compact_if_due(new)
        self.contents = new
        changed = [name for name in replaced(new, old) if not matching.same([old.get(name, _MISSING)], [new[name]])]
        return sorted([*changed, *(old.keys() - new.keys())])

    def close(self) -> None:
        """Release the folder. Everything that was saved is already durable."""
        if self._log is not None:
            self._log.close()


class _MemberDisk(Disk):
    """The disk of a cluster's member, which doesn't open if it has lost anything that it synced.

    Pass `existed` if the node has run before, so that a missing log is an error even if its watermark is gone too."""

    def __init__(self, folder: Path | None, classes: codec.Classes | None, existed: bool = False) -> None:
        self._existed = existed
        self.warnings: list[str] = []
        super().__init__(folder, classes)

    def _new_log(self, folder: Path) -> "_Log":
        return _WatermarkedLog(folder, self._existed, self.warnings)


class _Log:
    """The file, and the lock on its folder."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.path = folder / FILE_NAME
        self.temporary = folder / f"{FILE_NAME}.new"
        self.bytes_written = 0
        self._file = self._directory = -1  # file descriptors, or -1 while closed
        self._size = self._record_count = self._compact_at_bytes = 0
        self._rename_pending = False

    def recover(self, classes: codec.Classes | None) -> dict[str, Any]:
        try:
            self._create_and_lock_folder()
            if not self.path.exists():
                self._rewrite({})
                return {}
            data = self.path.read_bytes()
            contents = self._replay(data, classes)
            self.temporary.unlink(missing_ok=True)
            self._file = os.open(self.path, os.O_WRONLY)
            os.ftruncate(self._file, self._size)
            # The last process may have died between a write or a rename and its fsync.
            os.fsync(self._file)
            os.fsync(self._directory)
            return contents
        except DiskError:
            raise
        except OSError as error:
            text = _("Can't open the data folder {path}: {reason}.", path=self.folder, reason=error.strerror)
            raise DiskError(text) from error

    def _create_and_lock_folder(self) -> None:
        import fcntl  # not in the browser or on Windows, which still import this module

        new_folders = [folder for folder in (self.folder, *self.folder.parents) if not folder.exists()]
        self.folder.mkdir(parents=True, exist_ok=True)
        for folder in new_folders:  # A new folder survives a power failure only once its parent is synced.
            parent = os.open(folder.parent, os.O_RDONLY)
            try:
                os.fsync(parent)
            finally:
                os.close(parent)
        self._directory = os.open(self.folder, os.O_RDONLY)
        try:
            fcntl.flock(self._directory, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            text = N_("Another node is using the data folder {path}. Stop it, or choose another folder.")
            raise DiskError(_(text, path=self.folder)) from None

    def _replay(self, data: bytes, classes: codec.Classes | None) -> dict[str, Any]:
        header = _HEADER.match(data)
        if header is None:
            raise self._corrupt(0)
        if int(header[1]) != VERSION:
            text = N_("{path} has format version {found}, but only version {known} is supported. Update Faultlab.")
            raise DiskError(_(text, path=self.path, found=int(header[1]), known=VERSION))
        self._size = header.end()
        try:
            contents = delta.replay(None, self._scan_records(data), classes)
        except ValueError as error:
            text = N_("Can't load {path}: {reason}. Restore the classes it was written with.")
            raise DiskError(_(text, path=self.path, reason=error)) from error
        if type(contents) is not dict:  # even the first record is bad, which a crash can't cause
            raise self._corrupt(header.end())
        return contents

    def _scan_records(self, data: bytes) -> Iterator[delta.Change]:
        """Yield the intact records' changes, and advance `_size` and `_record_count` past each one."""
        for record in _RECORD.finditer(data, self._size):
            if zlib.crc32(record[2]) != int(record[1], 16):
                continue  # It's a torn write, unless a good record follows, which then fails the check below.
            number, change = json.loads(record[2])
            if record.start() != self._size or number != self._record_count:
                raise self._corrupt(self._size)
            yield change
            self._size = record.end()
            self._record_count = number + 1
            if number == 0:
                self._plan_compaction()

    def _corrupt(self, offset: int) -> DiskError:
        return DiskError(_("{path} is corrupt at byte {offset}.", path=self.path, offset=offset))

    def append(self, change: delta.Change) -> None:
        record = _record(self._record_count, change)
        try:
            self._sync_rename()
            self._write(self._file, record, self._size)
        except OSError as error:
            with contextlib.suppress(OSError):
                os.ftruncate(self._file, self._size)
            text = _("Can't write to {path}: {reason}. Earlier writes are safe.", path=self.path, reason=error.strerror)
            raise DiskError(text) from error
        self._size += len(record)
        self._record_count += 1
        self._after_write(record, is_new_file=False)

    def _after_write(self, data: bytes, *, is_new_file: bool) -> None:
        """Let a subclass see `data` once it's part of the file."""

    def compact_if_due(self, contents: dict[str, Any]) -> None:
        if self._size < self._compact_at_bytes:
            return
        try:
            self._rewrite(contents)
        except OSError:  # such as a full disk; the log still has everything, so try again later
            self._plan_compaction()

    def _plan_compaction(self) -> None:
        self._compact_at_bytes = COMPACT_FACTOR * self._size + COMPACT_MIN_BYTES

    def _rewrite(self, contents: dict[str, Any]) -> None:
        """Replace the log with one record. Syncing before the rename means that a crash leaves either log intact."""
        data = HEADER + _record(0, delta.diff(None, contents))
        file = os.open(self.temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
        try:
            self._write(file, data, 0)
            os.replace(self.temporary, self.path)
        except OSError:
            os.close(file)
            self.temporary.unlink(missing_ok=True)
            raise
        old_file, self._file = self._file, file
        self._size = len(data)
        self._record_count = 1
        self._rename_pending = True
        self._plan_compaction()
        if old_file >= 0:
            os.close(old_file)
        try:
            self._sync_rename()
        finally:
            self._after_write(data, is_new_file=True)

    def _sync_rename(self) -> None:
        # Until this succeeds, a power failure could bring back the old file and lose what's appended to the new one.
        if self._rename_pending:
            os.fsync(self._directory)
            self._rename_pending = False

    def _write(self, file: int, data: bytes, offset: int) -> None:
        while data:
            written = os.pwrite(file, data, offset)
            self.bytes_written += written
            data, offset = data[written:], offset + written
        os.fsync(file)

    def close(self) -> None:
        for descriptor in (self._file, self._directory):
            if descriptor >= 0:
                os.close(descriptor)
        self._file = self._directory = -1


class _WatermarkedLog(_Log):
    """A log that checks its watermark before recovery changes anything, and advances it after each sync."""

    def __init__(self, folder: Path, existed: bool, warnings: list[str]) -> None:
        super().__init__(folder)
        self._warnings = warnings
        self._existed = existed
        self._watermark = Watermark(folder)
        self._checksum = 0

    def recover(self, classes: codec.Classes | None) -> dict[str, Any]:
        contents = super().recover(classes)
        self._advance_watermark()
        return contents

    def _create_and_lock_folder(self) -> None:
        if not self.path.exists() and (self._existed or self._watermark.path.exists()):
            raise DiskError(_("{path} is missing, although this node has run before.", path=self.path))
        super()._create_and_lock_folder()

    def _replay(self, data: bytes, classes: codec.Classes | None) -> dict[str, Any]:
        synced_size, checksum = self._watermark.read() or (0, 0)
        if len(data) < synced_size:
            text = N_("{path} is truncated: it has {found} of the {size} bytes that were written.")
            raise DiskError(_(text, path=self.path, found=len(data), size=synced_size))
        contents = super()._replay(data, classes)
        if self._size < synced_size:
            raise self._corrupt(self._size)
        if zlib.crc32(memoryview(data)[:synced_size]) != checksum:
            raise DiskError(_("{path} isn't the file that this node last wrote.", path=self.path))
        if synced_size == 0 and self._size < len(data):  # Without a watermark, we can't tell if the tail was synced.
            text = N_(
                "{path} ended in an incomplete record, which was dropped. That's normal after a crash, but if the file "
                "was truncated, acknowledged writes may be lost."
            )
            self._warnings.append(_(text, path=self.path))
        self._checksum = zlib.crc32(memoryview(data)[: self._size])
        return contents

    def _after_write(self, data: bytes, *, is_new_file: bool) -> None:
        self._checksum = zlib.crc32(data, 0 if is_new_file else self._checksum)
        self._advance_watermark()

    def _rewrite(self, contents: dict[str, Any]) -> None:
        if self._file >= 0:
            self._watermark.reset()
        super()._rewrite(contents)

    def _advance_watermark(self) -> None:
        # Until a rename is synced, a power failure could bring back the old log.
        if not self._rename_pending:
            with contextlib.suppress(OSError):  # the previous watermark is still true
                self._watermark.write(self._size, self._checksum)

    def close(self) -> None:
        self._watermark.close()
        super().close()


def _record(number: int, change: delta.Change | None) -> bytes:
    body = json.dumps([number, change], separators=(",", ":")).encode()
    return b"\x1e%08x%s\n" % (zlib.crc32(body), body)
