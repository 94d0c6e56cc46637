"""Time limits that don't count the time spent waiting for a CPU, so that a busy machine doesn't cost points.

The sandboxes' watcher threads take samples. If the judge or the learner's code is runnable, the interval since the
previous sample counts only for the CPU time that they got in it. Otherwise, they're blocked, and all of it counts. So
code can't gain time by sleeping, or by competing with its own threads. Only Linux shows which threads are runnable,
but everywhere, an interval is also discounted by the current load average.
"""

import os
import threading
import time
from contextlib import suppress

from autograder.sandbox import watch

SLOWDOWN_MAX = 8  # no limit stretches further than this, which bounds what hostile code can cost
SAMPLE_S = 0.2
FROZEN_S = 1.0  # a longer gap between samples means that the judge itself was stopped or swapped out


class StallMeter:
    """Adds up, in `stalled_s`, the time that this process and its sandboxes have lost to other programs."""

    def __init__(self) -> None:
        self.stalled_s = 0.0
        self.reset()

    def reset(self) -> None:
        self._lock = threading.Lock()
        self._sandbox_cpu_s: dict[int, float] = {}  # at the previous sample, by the sandbox's root process
        self._sampled_s = self._own_cpu_s = 0.0

    def add(self, root: int) -> None:
        with self._lock:
            if not self._sandbox_cpu_s:
                self._sampled_s, self._own_cpu_s = time.monotonic(), time.process_time()
            self._sandbox_cpu_s[root] = 0.0

    def remove(self, root: int) -> None:
        with self._lock:
            del self._sandbox_cpu_s[root]

    def sample(self, interval_min_s: float = SAMPLE_S) -> None:
        with self._lock:
            interval_s = time.monotonic() - self._sampled_s
            if not self._sandbox_cpu_s or interval_s < interval_min_s:
                return
            self._sampled_s += interval_s
            cpu_s = self._cpu_since_sample_s()
            counted_s = cpu_s if self._wants_cpu() else max(cpu_s, min(interval_s, FROZEN_S))
            self.stalled_s += interval_s - min(counted_s, interval_s / watch.patience())

    def _cpu_since_sample_s(self) -> float:
        previous_s = self._own_cpu_s + sum(self._sandbox_cpu_s.values())
        self._own_cpu_s = time.process_time()
        self._sandbox_cpu_s = {root: watch.usage(root).cpu_s for root in self._sandbox_cpu_s}
        return max(0.0, self._own_cpu_s + sum(self._sandbox_cpu_s.values()) - previous_s)

    def _wants_cpu(self) -> bool:
        if not watch.has_proc():
            return False
        # The thread that takes a sample is always runnable, so its own state says nothing.
        threads = [] if threading.current_thread() is threading.main_thread() else ["/proc/self"]
        for pid in (pid for root in self._sandbox_cpu_s for pid in watch.tree(root)):
            with suppress(OSError):
                threads += [f"/proc/{pid}/task/{thread}" for thread in os.listdir(f"/proc/{pid}/task")]
        return any(map(_is_runnable, threads))


def _is_runnable(proc_folder: str) -> bool:
    with suppress(OSError), open(f"{proc_folder}/stat", "rb") as file:
        return file.read().rpartition(b") ")[2].startswith(b"R")
    return False


METER = StallMeter()
os.register_at_fork(after_in_child=METER.reset)  # the child has no watchers, and one may have held the lock


def now_s() -> float:
    """Read a clock that leaves out stalls. It's accurate to about `SAMPLE_S`."""
    return time.monotonic() - METER.stalled_s


class Deadline:
    """Expires after `seconds`, or later if the machine is busier than the `patience` that `seconds` includes."""

    def __init__(self, seconds: float, patience: float = 1.0) -> None:
        self._seconds, self._patience = seconds, patience
        self._started_s, self._stalled_s = time.monotonic(), METER.stalled_s

    def left_s(self) -> float:
        """Return how long to wait before asking again, or at most 0 if the time is up."""
        if (left_s := self._estimate_s()) > 0:
            return left_s
        METER.sample(min(SAMPLE_S, self._seconds / 2))
        return self._estimate_s()

    def _estimate_s(self) -> float:
        limit_s = self._seconds / self._patience
        stretched_s = min(limit_s + METER.stalled_s - self._stalled_s, limit_s * SLOWDOWN_MAX)
        return self._started_s + max(self._seconds, stretched_s) - time.monotonic()

    def spend(self, seconds: float) -> None:
        """Count work that was done elsewhere, and that took this long on the `now_s` clock."""
        self._seconds -= seconds * self._patience
