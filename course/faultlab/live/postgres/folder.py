"""The temporary folder that holds a lab's servers, backups, and WAL archive.

1. Only the account that runs the servers can access it.
2. A watchdog deletes it when this process exits, or when the lab is garbage-collected because its cell ran again.
3. A power failure takes the watchdog down too. So this process holds a lock on a file in the folder, and `sweep` later
   deletes any folder whose lock is free.
"""

import contextlib
import fcntl
import os
import re
import shutil
import tempfile
from pathlib import Path
from typing import IO

from faultlab.live.postgres.binaries import account
from faultlab.live.watchdog import Watchdog

PREFIX = "faultlab-postgres-"
SOCKET_MAX = 90  # Depending on the OS, a Unix socket's path is limited to 104 or 108 bytes.
_SOCKET_SUFFIX_CHARS = 30  # enough for the folder's random suffix and the socket's file name


class Room:
    """A new temporary folder, at `path`. Creating one also deletes any that earlier processes abandoned."""

    def __init__(self) -> None:
        sweep()
        self.path = Path(tempfile.mkdtemp(prefix=PREFIX, dir=_socket_safe_temp_dir())).resolve()
        self._give_to_server_account(self.path)
        self._lock = hold(self.path)
        self._watchdog = Watchdog(self.path, cwd="/")

    def folder(self, name: str) -> None:
        """Create an empty folder that the servers can write to."""
        (self.path / name).mkdir()
        self._give_to_server_account(self.path / name)

    def file(self, *names: str) -> None:
        """Create an empty file that the servers own. `names` are the components of its path."""
        path = self.path.joinpath(*names)
        path.touch()
        self._give_to_server_account(path)

    def remove(self) -> None:
        """Delete the folder. Stop its servers first."""
        shutil.rmtree(self.path, ignore_errors=True)
        self._watchdog.end(timeout_s=20)
        if self._lock is not None:
            self._lock.close()

    def _give_to_server_account(self, path: Path) -> None:
        if owner := account():
            os.chown(path, owner["user"], owner["group"])


def hold(folder: Path) -> IO[str] | None:
    """Lock a folder until the returned file is closed. Return None if it's already locked."""
    lock_file = (folder / "alive").open("a", encoding="utf-8")
    try:
        fcntl.flock(lock_file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        lock_file.close()
        return None
    return lock_file


def sweep() -> None:
    for folder in Path(_socket_safe_temp_dir()).glob(f"{PREFIX}*"):
        with contextlib.suppress(OSError):
            if (folder / "alive").exists() and (lock := hold(folder)):
                with lock:
                    shutil.rmtree(folder, ignore_errors=True)


def _socket_safe_temp_dir() -> str:
    """Return the temp directory, or /tmp if its path is too long for a socket or would need quoting in a setting."""
    directory = tempfile.gettempdir()
    is_short = len(directory) + len(PREFIX) + _SOCKET_SUFFIX_CHARS < SOCKET_MAX
    return directory if is_short and re.fullmatch(r"[\w./-]+", directory) else "/tmp"
