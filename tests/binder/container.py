"""The parts of a Binder container that repo2docker doesn't render: its base packages and its memory limit."""

import re
import threading
from contextlib import contextmanager, suppress
from pathlib import Path

import psutil
import repo2docker

BASE_LOCK = Path(repo2docker.__file__).parent / "buildpacks" / "conda" / "environment.py-3.14-linux-64.lock"
# The build string of a Python package starts with "pyh" if it's pure Python, or with the Python version.
PYTHON_PACKAGE = re.compile(r"/([\w-]+?)-(\d[\w.]*)-(?:pyh|py314h)\w+\.(?:conda|tar\.bz2)")
NAMES_ON_PYPI = {
    "brotli-python": "brotli",
    "jupyterhub-base": "jupyterhub",
    "nbconvert-core": "nbconvert",
    "python-fastjsonschema": "fastjsonschema",
    "python-tzdata": "tzdata",
}
MEMORY_BYTES_MAX = 2 << 30
MEMORY_POLL_S = 0.5


def base_packages():
    """Every Python package in Binder's base environment, at its version or the nearest older one on the index."""
    versions = dict(PYTHON_PACKAGE.findall(BASE_LOCK.read_text(encoding="utf-8")))
    del versions["cpython"], versions["icu"]  # despite their build strings
    return [f"{NAMES_ON_PYPI.get(name, name)}<={version}" for name, version in versions.items()]


def resident_bytes(processes):
    """An upper bound on what a container would be charged, since it counts a shared page once for each process."""
    total = 0
    for process in processes:
        with suppress(psutil.NoSuchProcess):
            total += process.memory_info().rss
    return total


@contextmanager
def memory_limit(pid, bytes_max=MEMORY_BYTES_MAX):
    """Kill a process and its descendants if together they exceed the limit, as Kubernetes does, and fail the test.

    This polls instead of using a cgroup, which a test usually isn't allowed to create."""
    root = psutil.Process(pid)
    is_over = threading.Event()
    samples = [0]

    def watch():
        with suppress(psutil.NoSuchProcess):
            while not is_over.wait(MEMORY_POLL_S):
                processes = [*root.children(recursive=True), root]
                samples.append(resident_bytes(processes))
                if samples[-1] > bytes_max:
                    for process in processes:
                        with suppress(psutil.NoSuchProcess):
                            process.kill()
                    return

    watcher = threading.Thread(target=watch, daemon=True)
    watcher.start()
    try:
        yield
    finally:
        is_over.set()
        watcher.join()
    assert max(samples) <= bytes_max, f"The session was killed when it reached {max(samples) >> 20} MiB."
