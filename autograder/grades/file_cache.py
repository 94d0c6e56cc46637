"""Every feedback page needs files that cover the whole class, so rereading them would take quadratic time."""

from collections.abc import Callable
from functools import lru_cache
from pathlib import Path


def until_changed[T](read: Callable[[Path], T]) -> Callable[[Path], T]:
    """Reuse the last result of `read` while its file is unchanged. Callers must not modify it."""

    @lru_cache(maxsize=1)
    def read_version(path: Path, _version: tuple[int, ...]) -> T:
        return read(path)

    def cached(path: Path) -> T:
        try:
            stat = path.stat()
        except FileNotFoundError, NotADirectoryError:
            return read(path)
        return read_version(path, (stat.st_ino, stat.st_size, stat.st_ctime_ns))

    return cached
