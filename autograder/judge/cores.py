"""How many judges one learner's machine, container, or hub account can run at once."""

import os
from collections.abc import Iterator
from contextlib import suppress

import psutil

from autograder.sandbox import cgroup, watch

RESERVED_BYTES = 1024 << 20  # for the Jupyter server and the learner's kernels
JUDGE_BYTES = 768 << 20  # a judge, plus a sandbox that's at its default memory limit


def usable_cores() -> int:
    """Return how many judges fit within the CPU and memory limits. It's always at least 1."""
    # JupyterHub and Binder announce their limits in these variables, even where a cgroup doesn't show them.
    cpus = [watch.cores(), *_announced("CPU_LIMIT"), *_cpu_quotas()]
    memory_bytes = [psutil.virtual_memory().total, *_announced("MEM_LIMIT"), *_memory_limits()]
    return max(1, int(min(*cpus, (min(memory_bytes) - RESERVED_BYTES) / JUDGE_BYTES)))


def _announced(variable: str) -> Iterator[float]:
    with suppress(KeyError, ValueError):
        if (limit := float(os.environ[variable])) > 0:
            yield limit


def _cpu_quotas() -> Iterator[float]:
    for quota, period in [*_settings("cpu.max"), *_settings("cpu.cfs_quota_us", "cpu.cfs_period_us")]:
        if quota > 0:
            yield quota / period


def _memory_limits() -> list[int]:
    return [limit for (limit,) in [*_settings("memory.max"), *_settings("memory.limit_in_bytes")]]


def _settings(*files: str) -> Iterator[list[int]]:
    """Yield the numbers in these files for each cgroup that contains this process. systemd sets them on a parent."""
    with suppress(OSError, ValueError):  # there are no cgroups
        for mount, group in set(cgroup._own_groups().values()):
            for folder in (group, *group.parents):
                if folder.is_relative_to(mount):
                    with suppress(OSError, ValueError):  # "max" means no limit
                        yield [int(word) for name in files for word in (folder / name).read_text().split()]
