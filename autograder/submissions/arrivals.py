"""When each submission reached a shared exchange.

A student can write any time into a submission, but can't forge its files' ctimes. Restoring the exchange or changing
its owners resets those, so the staff keep each arrival in `grading/arrivals/`, with a digest that ties it to the files.
"""

import datetime
import hashlib
import json
import os
import stat
from pathlib import Path
from typing import NamedTuple

from autograder.submissions import files
from faultlab.atomic import atomic_write

_MAX_DEPTH = 50  # a submission with folders nested deeper than this is rejected
_BYTES_MAX = 100_000_000  # nbgrader's default limit. Reading more would let one student stall the record.


class Arrival(NamedTuple):
    time: datetime.datetime  # naive UTC
    is_own: bool  # whether it came from the student's own account
    digest: str
    changed_at: datetime.datetime  # the ctime when the digest last matched, which saves reading the files again


def last_change(folder: Path) -> datetime.datetime:
    """Return a submission's latest ctime. Raises OSError if it isn't safe to read."""
    latest_s = max(info.st_ctime for info in _contents(folder).values())
    return datetime.datetime.fromtimestamp(latest_s, datetime.UTC).replace(tzinfo=None)


def find(grading: Path, folder: Path, changed_at: datetime.datetime) -> Arrival | None:
    """Return the arrival of the files that are in `folder` now, if it was recorded. Raises OSError."""
    try:
        saved = json.loads(_path(grading, folder).read_bytes())
        time, checked_at = (datetime.datetime.fromisoformat(saved[name]) for name in ("time", "changed_at"))
        arrival = Arrival(time, saved["is_own"], saved["digest"], checked_at)
    except OSError, ValueError, KeyError, TypeError:
        return None
    return arrival if checked_at == changed_at or arrival.digest == _digest(folder) else None


def record(grading: Path, folder: Path, is_own: bool | None) -> None:
    """Record the files in `folder` if they're new. `is_own` is None if their owner says nothing. Raises OSError."""
    changed_at = last_change(folder)
    known = find(grading, folder, changed_at)
    if known:
        arrival = known._replace(is_own=known.is_own or bool(is_own), changed_at=changed_at)
    elif is_own is None:
        return
    else:
        arrival = Arrival(changed_at, is_own, _digest(folder), changed_at)
    # The files may have changed while we read them.
    if arrival != known and last_change(folder) == changed_at:
        path = _path(grading, folder)
        path.parent.mkdir(parents=True, exist_ok=True)
        atomic_write(path, json.dumps({"name": folder.name, **arrival._asdict()}, default=str))


def _path(grading: Path, folder: Path) -> Path:
    return grading / "arrivals" / f"{files.digest(os.fsencode(folder.name))}.json"


def _contents(folder: Path) -> dict[Path, os.stat_result]:
    owner = folder.lstat().st_uid
    found = {}
    pending = [(folder, 0)]
    while pending:
        path, depth = pending.pop()
        info = found[path] = path.lstat()
        is_folder = stat.S_ISDIR(info.st_mode)
        if depth == 0:
            is_safe = is_folder
        elif depth == 1 and path.name in (files.SECRET, files.TIMESTAMP):
            # Other links are never followed, but a linked secret could redirect another student's feedback.
            is_safe = stat.S_ISREG(info.st_mode) and os.access(path, os.R_OK)
        else:
            is_safe = not stat.S_ISREG(info.st_mode) or os.access(path, os.R_OK)
        if not is_safe or depth > _MAX_DEPTH or info.st_uid != owner:
            raise PermissionError(0, "", str(path))
        if is_folder:
            pending += [(child, depth + 1) for child in path.iterdir()]
    return found


def _digest(folder: Path) -> str:
    """Cover every byte that collecting may copy. Raises OSError if there are too many."""
    sizes = {path: info.st_size for path, info in _contents(folder).items() if stat.S_ISREG(info.st_mode)}
    if sum(sizes.values()) > _BYTES_MAX:
        raise OSError(0, "", str(folder))
    digest = hashlib.sha256()
    for path, size in sorted(sizes.items()):
        # The student can still swap the file for a link or a named pipe.
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
            content = files.digest(file.read(size) or b"")
        digest.update(os.fsencode(f"{path.relative_to(folder)}\0{content}\0"))
    return digest.hexdigest()
