"""Run `faultlab` under macOS's conditions: `python as_a_mac.py ARGUMENTS...`. On a real Mac, nothing is simulated.

The grader, the launcher, and the learner's process all lose what `sandbox_cases.MAC` and `MORE` take away. Libraries
still use their Linux code, and the kernel is still Linux.
"""

import importlib
import multiprocessing
import os
import resource
import sys
import tempfile
from pathlib import Path

import psutil
from sandbox_cases import MAC

from autograder.cli import main
from autograder.sandbox import box

MORE = """
import select, time
for module, names in {
    os: "memfd_create eventfd pipe2 fdatasync posix_fallocate",
    select: "epoll",
    time: "pthread_getcpuclockid CLOCK_BOOTTIME",
}.items():
    for name in names.split():
        vars(module).pop(name, None)

def without_address_limit(number, limits, set_limit=resource.setrlimit):
    if number == resource.RLIMIT_AS:
        raise ValueError("current limit exceeds maximum limit")
    set_limit(number, limits)

resource.setrlimit = without_address_limit
"""
# Only the launcher loses ctypes, which it would need for prctl, Landlock, and seccomp. Libraries need it too.
WITH_CTYPES = f"import ctypes\nload = ctypes.CDLL\n{MAC}{MORE}ctypes.CDLL = load\n"
# These choose their platform's code when they're imported.
LIBRARIES = ("urllib.request", "nbgrader.apps", "psycopg", "botocore.session", "redis", "uuid")


def become_a_mac(folder: Path) -> None:
    for name in LIBRARIES:
        importlib.import_module(name)
    psutil.PROCFS_PATH = str(folder / "processes")
    os.symlink("/proc", psutil.PROCFS_PATH)
    multiprocessing.set_start_method("spawn")
    resource.setrlimit(resource.RLIMIT_NOFILE, (256, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    build_kit = box.build_kit

    def build_kit_for_a_mac() -> Path:
        kit = build_kit()
        for name, first in (("launch.py", MAC + MORE), ("worker.py", WITH_CTYPES)):
            source = (kit / name).read_text(encoding="utf-8")
            (kit / name).write_text(f"exec({first!r}, {{}})\nexec(compile({source!r}, __file__, 'exec'))", "utf-8")
        return kit

    box.build_kit = build_kit_for_a_mac
    exec(WITH_CTYPES, {})


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        if sys.platform != "darwin":
            become_a_mac(Path(scratch))
        main()
