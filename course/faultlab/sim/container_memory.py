"""Whether a Linux container is about to run out of memory. Where there are no cgroups, it never is.

A container's limit covers all of its processes, and Kubernetes kills them all when it's exceeded.
"""

from faultlab.sim import cgroups

RESERVE_MIB = 128  # for the container's other processes; a small container keeps an eighth of its limit instead
MIB = 2**20


def nearly_full_limit_mib(process_mib: float, needed_mib: float) -> int | None:
    """Return a limit that has no room for `needed_mib` more, or None. This process already uses `process_mib`."""
    for limit in cgroups.memory_limits():
        limit_mib = limit.limit_bytes / MIB
        allowed_mib = limit_mib - min(RESERVE_MIB, limit_mib / 8) - needed_mib
        if max(limit.used_bytes() / MIB, process_mib) > allowed_mib:
            return round(limit_mib)
    return None
