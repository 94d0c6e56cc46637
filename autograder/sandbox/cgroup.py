"""A control group (cgroup) for one sandbox, which limits the memory and tasks of its whole process tree.

Resource limits apply per process, so eight children of 900 MB each would pass a 1 GB limit. A cgroup counts them
together, along with their files in a tmpfs. Creating one takes privileges: root usually has them outside a container,
but other users need a delegated subtree. Without them, `create` returns None and the watchdog polls instead.

The group goes under the judge's own group (cgroup v1), or under the nearest ancestor that delegates the memory and pids
controllers (v2), so that parent's limits apply to the sandbox too.
"""

import contextlib
import itertools
import os
import time
from pathlib import Path

from autograder.sandbox import watch
from faultlab.sim import cgroups

PREFIX = "faultlab-"
_serial = itertools.count()


def _remove_orphans(parent: Path) -> None:
    """Remove the empty groups left behind by judges that were killed."""
    for group in parent.glob(f"{PREFIX}*"):
        pid, _, start_and_serial = group.name.removeprefix(PREFIX).partition("-")
        start_time = start_and_serial.partition("-")[0]
        if not start_time or watch.born(pid) != start_time:
            with contextlib.suppress(OSError):
                group.rmdir()


class Group:
    """One cgroup, which has a directory in each hierarchy that it uses."""

    def __init__(self, directories: list[Path], version: int) -> None:
        self.directories = directories
        self.version = version

    def add(self, pid: int) -> None:
        for directory in self.directories:
            (directory / "cgroup.procs").write_text(str(pid))

    def out_of_memory(self) -> bool:
        name = "memory.events" if self.version == 2 else "memory.oom_control"
        for directory in self.directories:
            with contextlib.suppress(OSError, ValueError):
                for line in (directory / name).read_text().splitlines():
                    key, _, value = line.partition(" ")
                    if key == "oom_kill" and int(value) > 0:
                        return True
        return False

    def remove(self) -> None:
        """Remove the group, retrying for up to a second because it stays busy briefly after its last process exits."""
        for directory in self.directories:
            for _ in range(100):
                with contextlib.suppress(OSError):
                    directory.rmdir()
                if not os.path.exists(directory):
                    break
                time.sleep(0.01)


def create(memory_bytes: int, tasks: int) -> Group | None:
    pid = str(os.getpid())
    name = f"{PREFIX}{pid}-{watch.born(pid)}-{next(_serial)}"
    if cgroups.folders("memory"):
        return _create_v1(name, memory_bytes, tasks)
    return _create_v2(name, memory_bytes, tasks)


def _create_v1(name: str, memory_bytes: int, tasks: int) -> Group | None:
    limits = {"memory": ("memory.limit_in_bytes", memory_bytes), "pids": ("pids.max", tasks)}
    group = Group([], version=1)
    for controller, (file, limit) in limits.items():
        if not (folders := cgroups.folders(controller)):
            continue
        parent = folders[0]
        try:
            _remove_orphans(parent)
            directory = parent / name
            directory.mkdir(exist_ok=True)
            group.directories.append(directory)
            (directory / file).write_text(str(limit))
            if controller == "memory":
                with contextlib.suppress(OSError):  # this file exists only with swap accounting
                    (directory / "memory.memsw.limit_in_bytes").write_text(str(memory_bytes))
        except OSError:
            group.remove()
            return None
    return group


def _create_v2(name: str, memory_bytes: int, tasks: int) -> Group | None:
    for parent in cgroups.folders(cgroups.V2):  # find the nearest group that delegates both controllers
        with contextlib.suppress(OSError):
            if {"memory", "pids"} <= set((parent / "cgroup.subtree_control").read_text().split()):
                break
    else:
        return None
    directory = parent / name
    try:
        _remove_orphans(parent)
        directory.mkdir()
        (directory / "memory.max").write_text(str(memory_bytes))
        (directory / "pids.max").write_text(str(tasks))
        with contextlib.suppress(OSError):
            (directory / "memory.swap.max").write_text("0")
    except OSError:
        Group([directory], version=2).remove()
        return None
    return Group([directory], version=2)
