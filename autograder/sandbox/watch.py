"""Measures a process tree's memory, CPU time, tasks, and disk use, for the limits that the kernel doesn't enforce.

The watchdog polls these, so a process can exceed a limit between polls; a cgroup is better where one is available.

Resident set size (RSS) counts the pages shared by a parent and its forked child twice. So a total over the limit is
rechecked with proportional set size (PSS), which is exact but slower. A child's CPU time is added to its parent's when
it's reaped, unless the parent ignores SIGCHLD.

Without /proc (macOS), we use psutil, which gives us neither PSS nor the CPU time of children that have exited.
"""

import contextlib
import os
from dataclasses import dataclass
from pathlib import Path

import psutil

from faultlab.sim import cgroups

PAGE_BYTES = os.sysconf("SC_PAGE_SIZE")
TICKS_PER_S = os.sysconf("SC_CLK_TCK")
_expected_load = 0.0  # judges per CPU; see `expect_load`


def cores() -> int:
    """Return how many CPUs this process can use. A container's quota is often far below the number it can see."""
    return max(1, int(min([os.process_cpu_count() or 1, *cgroups.cpu_quotas()])))


def expect_load(judges: int) -> None:
    """Record that this many judges are starting, because the load average takes a minute to reflect it."""
    global _expected_load
    _expected_load = judges / cores()


def patience() -> float:
    """Return the factor, from 1 to 8, by which to extend timeouts so that a busy machine doesn't cost points."""
    try:
        load_per_cpu = os.getloadavg()[0] / (os.cpu_count() or 1)
    except OSError:  # the load average isn't available
        return 2.0
    return min(8.0, max(1.0, _expected_load, load_per_cpu))


def born(pid: int | str) -> str:
    """Return a process's start time in ticks since boot, to detect a reused PID, or "" if /proc lacks it."""
    with contextlib.suppress(OSError, IndexError):
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[19]  # field 22 in proc(5)
    return ""


@dataclass(frozen=True)
class Usage:
    memory_bytes: int = 0
    cpu_s: float = 0.0
    tasks: int = 0


def has_proc() -> bool:
    return os.path.exists("/proc/self/stat")


def _lists_children() -> bool:
    """Return whether /proc lists each task's children (CONFIG_PROC_CHILDREN). If not, psutil scans every process."""
    return os.path.exists("/proc/thread-self/children")


def children(pid: int) -> list[int]:
    """Return the processes that `pid` started or adopted."""
    pids: list[int] = []
    if not _lists_children():
        with contextlib.suppress(psutil.Error):
            pids = [child.pid for child in psutil.Process(pid).children()]
        return pids
    with contextlib.suppress(OSError):
        for task in os.listdir(f"/proc/{pid}/task"):
            with contextlib.suppress(OSError), open(f"/proc/{pid}/task/{task}/children", "rb") as file:
                pids += map(int, file.read().split())
    return pids


def tree(root: int) -> list[int]:
    """Return `root` and all of its descendants, parents first."""
    if not _lists_children():
        # Scan the process table once, rather than once per descendant.
        with contextlib.suppress(psutil.Error):
            return [root, *(child.pid for child in psutil.Process(root).children(recursive=True))]
        return [root]
    pids, seen = [root], {root}
    for pid in pids:  # breadth-first: the list grows as we go
        for child in children(pid):
            if child not in seen:
                seen.add(child)
                pids.append(child)
    return pids


def usage(root: int) -> Usage:
    """Return the combined usage of `root` and its descendants. A process that has just exited counts as zero."""
    measure = _usage_in_proc if has_proc() else _usage_by_psutil
    usages = [measure(pid) for pid in tree(root)]
    return Usage(sum(u.memory_bytes for u in usages), sum(u.cpu_s for u in usages), sum(u.tasks for u in usages))


def _usage_in_proc(pid: int) -> Usage:
    with contextlib.suppress(OSError, ValueError, IndexError):
        with open(f"/proc/{pid}/stat", "rb") as file:
            fields = file.read().rpartition(b")")[2].split()
        # proc(5): fields 14-17 are utime, stime, cutime, cstime; 20 num_threads; 24 rss. `fields` starts at field 3.
        cpu_ticks = sum(map(int, fields[11:15]))
        return Usage(memory_bytes=int(fields[21]) * PAGE_BYTES, cpu_s=cpu_ticks / TICKS_PER_S, tasks=int(fields[17]))
    return Usage()


def _usage_by_psutil(pid: int) -> Usage:
    with contextlib.suppress(psutil.Error):
        process = psutil.Process(pid)
        with process.oneshot():
            cpu_s = sum(process.cpu_times()[:4])  # user and system time, for the process and for its children
            return Usage(process.memory_info().rss, cpu_s, process.num_threads())
    return Usage()


def shared_memory_bytes(root: int) -> int | None:
    """Return the total PSS of `root` and its descendants, or None if it can't be read."""
    if not has_proc():
        return None
    total = 0
    for pid in tree(root):
        try:
            with open(f"/proc/{pid}/smaps_rollup", "rb") as file:
                sizes_kib = [line.split()[1] for line in file if line.startswith(b"Pss:")]
        except FileNotFoundError, ProcessLookupError:
            continue
        except OSError:
            return None
        total += sum(map(int, sizes_kib)) * 1024
    return total


def with_home(home: Path) -> list[int]:
    """Return the processes whose HOME is `<home>/home`. This is a last resort, because a process can change HOME."""
    pids = []
    if not has_proc():
        for process in psutil.process_iter():
            # macOS shows the environment of the user's own processes, except for system programs.
            with contextlib.suppress(psutil.Error, OSError):
                if process.environ().get("HOME") == f"{home}/home":
                    pids.append(process.pid)
        return pids
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            environment = Path(f"/proc/{pid}/environ").read_bytes().split(b"\0")
            if f"HOME={home}/home".encode() in environment:
                pids.append(int(pid))
    return pids


def tasks_of_user(uid: int) -> int:
    """Return the count that RLIMIT_NPROC limits: the user's threads on Linux, or their processes on macOS."""
    count = 0
    if not has_proc():
        for process in psutil.process_iter():
            with contextlib.suppress(psutil.Error, OSError):
                if process.uids().real == uid:
                    count += 1
        return count
    with contextlib.suppress(OSError):
        for pid in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if os.stat(f"/proc/{pid}").st_uid == uid:
                    count += len(os.listdir(f"/proc/{pid}/task"))
    return count


def disk_bytes(directory: Path) -> int:
    """Return the disk space used under `directory`, counting at least 512 bytes per file."""
    total = 0
    pending = [str(directory)]
    while pending:
        with contextlib.suppress(OSError), os.scandir(pending.pop()) as entries:
            for entry in entries:
                with contextlib.suppress(OSError):
                    total += max(512, entry.stat(follow_symlinks=False).st_blocks * 512)
                    if entry.is_dir(follow_symlinks=False):
                        pending.append(entry.path)
    return total
