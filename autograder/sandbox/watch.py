"""What a tree of processes uses right now: memory, processor time, tasks, disk. For bounds that the kernel does not
keep by itself.

Looking costs a few file reads per process; between two looks a process may take more than it is allowed, which is why a
control group is better where there is one. Resident sizes count pages twice that a parent and its forked child still
share, so a sum over a limit is counted again in proportional sizes, which is exact but takes longer. Processor time of
children that were waited for is in their parent's figures; children of a process that ignores SIGCHLD escape them.

Where there is no /proc (macOS), psutil asks the system instead. There resident sizes stay as they are, and the time of
children that have ended is lost.
"""

from __future__ import annotations

import contextlib
import os
from dataclasses import dataclass
from pathlib import Path

import psutil

PAGE_BYTES = os.sysconf("SC_PAGE_SIZE")
TICKS_PER_S = os.sysconf("SC_CLK_TCK")
CGROUPS = Path("/sys/fs/cgroup")
_expected_load = 0.0


def cores() -> int:
    """How many processors this process may use. A container often has a quota far below those that it sees."""
    count = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    for names in (["cpu.max"], ["cpu/cpu.cfs_quota_us", "cpu/cpu.cfs_period_us"]):
        with contextlib.suppress(OSError, ValueError):
            quota, period = map(int, " ".join((CGROUPS / name).read_text() for name in names).split())
            count = min(count, max(1, quota // period)) if quota > 0 else count
    return count


def expect_load(judges: int) -> None:
    """So many judges work here from now on; the system's load average takes a minute to show it."""
    global _expected_load
    _expected_load = judges / cores()


def patience() -> float:
    """How much longer things take here than on an idle machine, 1 to 8: nobody loses points because others compute."""
    try:
        return min(8.0, max(1.0, _expected_load, os.getloadavg()[0] / (os.cpu_count() or 1)))
    except OSError:
        # Not everywhere does the system say how busy it is.
        return 2.0


def patience_s(seconds: float) -> float:
    """Scale a timeout for an idle machine to the current load."""
    return seconds * patience()


def born(pid: int | str) -> str:
    """When a process was started, in ticks since boot: tells it from a later one with the same number. "" if gone."""
    with contextlib.suppress(OSError, IndexError):
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[19]
    return ""


@dataclass(frozen=True)
class Usage:
    memory_bytes: int = 0
    cpu_s: float = 0.0
    tasks: int = 0


def has_proc() -> bool:
    """Whether the system shows its processes as files."""
    return os.path.exists("/proc/self/stat")


def _lists_children() -> bool:
    """Whether the kernel says which children a process has (CONFIG_PROC_CHILDREN). Else all processes are looked at."""
    return os.path.exists("/proc/thread-self/children")


def children(pid: int) -> list[int]:
    """The processes that `pid` started or adopted."""
    found: list[int] = []
    if not _lists_children():
        with contextlib.suppress(psutil.Error):
            found = [child.pid for child in psutil.Process(pid).children()]
        return found
    with contextlib.suppress(OSError):
        for task in os.listdir(f"/proc/{pid}/task"):
            with contextlib.suppress(OSError):
                with open(f"/proc/{pid}/task/{task}/children", "rb") as file:
                    found += map(int, file.read().split())
    return found


def tree(root: int) -> list[int]:
    """`root` and all its descendants, parents first."""
    if not _lists_children():
        # One look at all processes for the whole tree.
        with contextlib.suppress(psutil.Error):
            return [root, *(child.pid for child in psutil.Process(root).children(recursive=True))]
        return [root]
    found, seen = [root], {root}
    for pid in found:
        for child in children(pid):
            if child not in seen:
                seen.add(child)
                found.append(child)
    return found


def usage(root: int) -> Usage:
    """What `root` and its descendants use together."""
    look = _usage_in_proc if has_proc() else _usage_by_psutil
    each = [look(pid) for pid in tree(root)]
    return Usage(sum(u.memory_bytes for u in each), sum(u.cpu_s for u in each), sum(u.tasks for u in each))


def _usage_in_proc(pid: int) -> Usage:
    """What one process uses; nothing if it is gone."""
    with contextlib.suppress(OSError, ValueError, IndexError):
        with open(f"/proc/{pid}/stat", "rb") as file:
            fields = file.read().rpartition(b")")[2].split()
        # proc(5): fields 14-17 are utime, stime, cutime, cstime; 20 num_threads; 24 rss. `fields` starts at field 3.
        return Usage(int(fields[21]) * PAGE_BYTES, sum(map(int, fields[11:15])) / TICKS_PER_S, int(fields[17]))
    return Usage()


def _usage_by_psutil(pid: int) -> Usage:
    with contextlib.suppress(psutil.Error):
        process = psutil.Process(pid)
        with process.oneshot():
            return Usage(process.memory_info().rss, sum(process.cpu_times()[:4]), process.num_threads())
    return Usage()


def shared_memory_bytes(root: int) -> int | None:
    """Memory of `root` and its descendants with each shared page counted once; None where that cannot be read."""
    if not has_proc():
        return None
    total = 0
    for pid in tree(root):
        try:
            with open(f"/proc/{pid}/smaps_rollup", "rb") as file:
                sizes = [line.split()[1] for line in file if line.startswith(b"Pss:")]
        except (FileNotFoundError, ProcessLookupError):
            continue
        except OSError:
            return None
        total += sum(map(int, sizes)) * 1024
    return total


def with_home(home: Path) -> list[int]:
    """Processes that were started with this home folder. A process can forget it: a last resort."""
    found = []
    if not has_proc():
        for process in psutil.process_iter():
            # macOS shows the environment of one's own processes, but not that of the programs that belong to it.
            with contextlib.suppress(psutil.Error, OSError):
                if process.environ().get("HOME") == f"{home}/home":
                    found.append(process.pid)
        return found
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if f"HOME={home}/home".encode() in Path(f"/proc/{name}/environ").read_bytes().split(b"\0"):
                found.append(int(name))
    return found


def tasks_of_user(uid: int) -> int:
    """What RLIMIT_NPROC counts: the threads that run as `uid`, on macOS the processes."""
    count = 0
    if not has_proc():
        for process in psutil.process_iter():
            with contextlib.suppress(psutil.Error, OSError):
                count += process.uids().real == uid
        return count
    with contextlib.suppress(OSError):
        for name in os.listdir("/proc"):
            if name.isdigit():
                with contextlib.suppress(OSError):
                    if os.stat(f"/proc/{name}").st_uid == uid:
                        count += len(os.listdir(f"/proc/{name}/task"))
    return count


def disk_bytes(directory: Path) -> int:
    """Disk space taken below `directory`, 512 bytes at least for each file."""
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
