"""Reads the limits of this process's Linux control groups (cgroups). On other systems, there are none.

A limit can be on the process's own group or on any ancestor. Containers and systemd usually set it on an ancestor.
"""

import os
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import NamedTuple

PROC = Path("/proc/self")
V2 = ""  # the kernel lists the v2 hierarchy with an empty controller name


class MemoryFiles(NamedTuple):
    limit: str
    usage: str
    cache_keys: tuple[str, ...]  # in memory.stat


MEMORY_FILES = {
    V2: MemoryFiles("memory.max", "memory.current", ("active_file", "inactive_file")),
    "memory": MemoryFiles(
        "memory.limit_in_bytes", "memory.usage_in_bytes", ("total_active_file", "total_inactive_file")
    ),
}
CPU_FILES = {V2: ["cpu.max"], "cpu": ["cpu.cfs_quota_us", "cpu.cfs_period_us"]}  # a quota and then its period


class MemoryLimit(NamedTuple):
    limit_bytes: int
    folder: Path
    files: MemoryFiles

    def used_bytes(self) -> int:
        """Return the group's usage without the page cache, which the kernel frees before it kills anything."""
        entries = (line.partition(" ") for line in _read(self.folder / "memory.stat").splitlines())
        cached = sum(int(size) for key, _space, size in entries if key in self.files.cache_keys and size.isdecimal())
        return sum(_numbers(self.folder / self.files.usage)) - cached


def memory_limits() -> Iterator[MemoryLimit]:
    for controller, files in MEMORY_FILES.items():
        for folder in folders(controller):
            for limit_bytes in _numbers(folder / files.limit):
                yield MemoryLimit(limit_bytes, folder, files)


def cpu_quotas() -> Iterator[float]:
    """Yield each quota as a number of CPUs."""
    for controller, names in CPU_FILES.items():
        for folder in folders(controller):
            match [number for name in names for number in _numbers(folder / name)]:
                case [quota_us, period_us]:
                    yield quota_us / period_us


@cache  # every search asks, and a container host has hundreds of mounts
def folders(controller: str) -> list[Path]:
    """Return the folder of this process's group for a v1 controller or for `V2`, then those of its ancestors."""
    if not (mount := _mounts().get(controller)):
        return []
    mounted_group, mount_point = mount
    for line in _read(PROC / "cgroup").splitlines():
        controllers, _colon, group = line.partition(":")[2].partition(":")  # as in "4:cpu,memory:/docker/1f2e"
        if controller in controllers.split(","):
            # A container may have its own group mounted as the root, and may be unable to see where it really is.
            own = Path(os.path.normpath(mount_point / os.path.relpath(group or "/", mounted_group)))
            return [folder for folder in (own, *own.parents) if folder.is_relative_to(mount_point)] or [mount_point]
    return []


def _mounts() -> dict[str, tuple[str, Path]]:
    """Return the group that's mounted and its mount point, by controller. proc(5) gives the format."""
    mounts = {}
    for line in _read(PROC / "mountinfo").splitlines():
        mount_fields, _separator, filesystem_fields = line.partition(" - ")
        match mount_fields.split()[3:5], filesystem_fields.split():
            case [group, mount_point], ["cgroup2", *_]:
                mounts[V2] = group, Path(mount_point)
            case [group, mount_point], ["cgroup", *_, options]:
                mounts |= dict.fromkeys(options.split(","), (group, Path(mount_point)))
    return mounts


def _numbers(path: Path) -> list[int]:
    """Return the numbers in a file, leaving out "max", -1, and the huge ones, which all mean that there's no limit."""
    return [int(word) for word in _read(path).split() if word.isdecimal() and int(word) < 2**62]


def _read(path: Path) -> str:
    try:
        return path.read_bytes().decode(errors="replace")
    except OSError:
        return ""
