"""How much of a node's `disk.log` has been synced, kept in a small file next to the node's folder.

A log can't show that its own tail is gone: a truncated file looks like an older one, or like a torn write. But the
node may have acknowledged anything that it synced, and a consensus protocol counts on it to remember all of that.

The watermark is a length and the CRC-32 of that much of the log. It's written after each sync, so it may lag behind
the log, but it's never ahead. That's why it needs no sync of its own, and why an unreadable one can be ignored.
"""

import os
import re
import zlib
from pathlib import Path

# The length, the log's CRC-32, and a CRC-32 of those two fields. The fixed width lets a write replace it in place.
_LINE = re.compile(rb"(\d{20} [0-9a-f]{8}) ([0-9a-f]{8})\n")


class Watermark:
    """The watermark of the log in `folder`. Its file is created only once that log exists."""

    def __init__(self, folder: Path) -> None:
        self.path = folder.with_name(f"synced-{folder.name}")
        self._file = -1  # the file descriptor, or -1 until the first write

    def read(self) -> tuple[int, int] | None:
        match = _LINE.fullmatch(self.path.read_bytes()) if self.path.exists() else None
        if match is None or zlib.crc32(match[1]) != int(match[2], 16):
            return None
        size, checksum = match[1].split()
        return int(size), int(checksum, 16)

    def write(self, size: int, checksum: int) -> None:
        body = b"%020d %08x" % (size, checksum)
        line = b"%s %08x\n" % (body, zlib.crc32(body))
        if self._file < 0:
            self._file = os.open(self.path, os.O_WRONLY | os.O_CREAT, 0o600)
            os.ftruncate(self._file, len(line))
        os.pwrite(self._file, line, 0)

    def reset(self) -> None:
        """Sync a zero-length watermark, which matches any log. Call this before replacing the log."""
        self.write(0, 0)
        os.fsync(self._file)

    def close(self) -> None:
        if self._file >= 0:
            os.close(self._file)
        self._file = -1
