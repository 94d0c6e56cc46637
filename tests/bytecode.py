"""Give a fresh installation the bytecode that this one has already compiled. Compiling takes longer than most tests.

There are thousands of files, so this uses `os.path`, which is several times faster than `pathlib`.
"""

import contextlib
import filecmp
import os
import sysconfig
from importlib.util import cache_from_source
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
OURS = {"faultlab": ROOT / "course" / "faultlab", "autograder": ROOT / "autograder"}
# After its magic number, a .pyc file has flags, and then its source's modification time and size (PEP 552).
STAMP = slice(4, 16)


def reuse_bytecode(*packages: Path) -> None:
    """Link or copy our bytecode for each module in these packages whose source is identical to ours."""
    for package in packages:
        original = OURS.get(package.name) or Path(sysconfig.get_path("purelib"), package.name)
        for folder, _subfolders, names in os.walk(package):
            ours = folder.replace(str(package), str(original), 1)
            for name in names:
                if name.endswith(".py"):
                    with contextlib.suppress(FileNotFoundError):  # we don't have this module, or never compiled it
                        _reuse(os.path.join(ours, name), os.path.join(folder, name))


def _reuse(source: str, copy: str) -> None:
    compiled, target = cache_from_source(source), cache_from_source(copy)
    with open(compiled, "rb") as file:
        header = bytearray(file.read(STAMP.stop))
        # uv links every installation's files to its cache, so they're often the same file.
        is_identical = os.path.samefile(source, copy) or filecmp.cmp(source, copy, shallow=False)
        if not is_identical or header[STAMP] != _stamp(source) or os.path.exists(target):
            return
        os.makedirs(os.path.dirname(target), exist_ok=True)
        if header[STAMP] == _stamp(copy):
            with contextlib.suppress(OSError):  # it may be on another file system
                os.link(compiled, target)
                return
        header[STAMP] = _stamp(copy)
        with open(target, "wb") as output:
            output.write(header + file.read())


def _stamp(source: str) -> bytes:
    status = os.stat(source)
    return b"".join(number.to_bytes(4, "little") for number in (0, int(status.st_mtime), status.st_size))
