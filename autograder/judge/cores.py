"""How many judges one learner's machine, container, or hub account can run at once."""

import os
from collections.abc import Iterator
from contextlib import suppress

import psutil

from autograder.sandbox import watch
from faultlab.sim import cgroups

RESERVED_BYTES = 1024 << 20  # for the Jupyter server and the learner's kernels
JUDGE_BYTES = 768 << 20  # a judge, plus a sandbox that's at its default memory limit


def usable_cores() -> int:
    """Return how many judges fit within the CPU and memory limits. It's always at least 1."""
    # JupyterHub and Binder announce their limits in these variables, even where a cgroup doesn't show them.
    cpus = [watch.cores(), *_announced("CPU_LIMIT")]
    memory_bytes = [psutil.virtual_memory().total, *_announced("MEM_LIMIT")]
    memory_bytes += [limit.limit_bytes for limit in cgroups.memory_limits()]
    return max(1, int(min(*cpus, (min(memory_bytes) - RESERVED_BYTES) / JUDGE_BYTES)))


def _announced(variable: str) -> Iterator[float]:
    with suppress(KeyError, ValueError):
        if (limit := float(os.environ[variable])) > 0:
            yield limit
