"""Released names of `faultlab.live.postgres.binaries`."""

from __future__ import annotations

import shutil
from pathlib import Path

from faultlab.live.postgres.binaries import _said, account


def readable(folder: Path, room: Path) -> Path:
    """`folder` if the account may run what is in it; else a copy of the whole installation in `room`.

    Kept for compatibility. The copy works only if the build is relocatable.
    """
    try:
        _said(folder / "postgres", "--version", **account())
        return folder
    except PermissionError:
        copied = room / "installation"
        if not copied.exists():
            shutil.copytree(folder.parent, copied, symlinks=True)
        return copied / folder.name
