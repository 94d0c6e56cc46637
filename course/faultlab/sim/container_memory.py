"""Whether a Linux container is about to run out of memory. Where there are no cgroups, it never is.

A container's limit covers all of its processes, and Kubernetes kills them all when it's exceeded. The limit can be on
this process's own cgroup or on any of its ancestors.
"""

import posixpath
from collections.abc import Iterator
from typing import NamedTuple

MOUNT = "/sys/fs/cgroup"
OWN_GROUPS = "/proc/self/cgroup"
RESERVE_MIB = 128  # for the container's other processes; a small container keeps an eighth of its limit instead
MIB = 2**20


class Hierarchy(NamedTuple):
    controller: str  # its name in OWN_GROUPS, and its folder in MOUNT
    limit_file: str
    usage_file: str
    cache_keys: tuple[str, ...]  # in memory.stat


V2 = Hierarchy("", "memory.max", "memory.current", ("active_file", "inactive_file"))
V1 = Hierarchy("memory", "memory.limit_in_bytes", "memory.usage_in_bytes", ("total_active_file", "total_inactive_file"))


def nearly_full_limit_mib(process_mib: float, needed_mib: float) -> int | None:
    """Return a limit that has no room for `needed_mib` more, or None. This process already uses `process_mib`."""
    for hierarchy, folder in _groups():
        limit_mib = _read_mib(f"{folder}/{hierarchy.limit_file}")
        if limit_mib is None:
            continue
        allowed_mib = limit_mib - min(RESERVE_MIB, limit_mib / 8) - needed_mib
        used_mib = _read_mib(f"{folder}/{hierarchy.usage_file}") or 0
        if used_mib > allowed_mib:
            used_mib -= _cache_mib(hierarchy, folder)  # The kernel frees the page cache before it kills anything.
        if max(used_mib, process_mib) > allowed_mib:
            return round(limit_mib)
    return None


def _groups() -> Iterator[tuple[Hierarchy, str]]:
    """Yield the folders of this process's groups and their ancestors.

    Some may not exist, because a container can have its own group mounted as the root."""
    paths = {}
    for line in _read(OWN_GROUPS).splitlines():
        controllers, _colon, path = line.partition(":")[2].partition(":")  # as in "4:cpu,memory:/docker/1f2e"
        paths.update(dict.fromkeys(controllers.split(","), path))
    for hierarchy in (V2, V1):
        parts = [part for part in paths.get(hierarchy.controller, "").split("/") if part]
        for depth in range(len(parts), -1, -1):
            yield hierarchy, posixpath.join(MOUNT, hierarchy.controller, *parts[:depth])


def _cache_mib(hierarchy: Hierarchy, folder: str) -> float:
    entries = (line.partition(" ") for line in _read(f"{folder}/memory.stat").splitlines())
    return sum(int(size) for key, _space, size in entries if key in hierarchy.cache_keys and size.isdecimal()) / MIB


def _read_mib(path: str) -> float | None:
    """Return None if the file is missing or says "max"."""
    text = _read(path).strip()
    return int(text) / MIB if text.isdecimal() else None


def _read(path: str) -> str:
    try:
        with open(path, "rb", buffering=0) as file:
            return file.read().decode(errors="replace")
    except OSError:
        return ""
