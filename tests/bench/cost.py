"""The time and memory that a Python command uses, together with every process that it starts."""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

import psutil

from autograder.sandbox import watch

SAMPLE_S = 0.05


class Cost(NamedTuple):
    wall_s: float
    cpu_s: float
    memory_mb: float


def measure(root: Path, *arguments: str) -> Cost:
    """Run `python ARGUMENTS` with `root` as its course folder. Exits with the command's output if it fails.

    If `root` is a copy of the project, the command imports that copy's code."""
    environment = {**os.environ, "FAULTLAB_ROOT": str(root), "FAULTLAB_LANGUAGE": "en"}
    environment.pop("PYTHONDONTWRITEBYTECODE", None)
    if (root / "autograder").is_dir():
        environment["PYTHONPATH"] = os.pathsep.join([str(root), str(root / "course")])
    # A killed sandbox's CPU time isn't added to its parent's, so we sample each process while it's alive.
    cpu_s: dict[psutil.Process, float] = {}
    peak_bytes, start_s = 0, time.monotonic()
    with tempfile.TemporaryFile("w+") as log:
        command = subprocess.Popen([sys.executable, *arguments], cwd=root, env=environment, stdout=log, stderr=log)
        while command.poll() is None:
            memory_bytes = 0
            for pid in watch.tree(command.pid):
                with contextlib.suppress(psutil.Error):
                    process = psutil.Process(pid)
                    times = process.cpu_times()
                    cpu_s[process] = times.user + times.system
                    memory_bytes += process.memory_info().rss
            peak_bytes = max(peak_bytes, memory_bytes)
            time.sleep(SAMPLE_S)
        if command.returncode:
            log.seek(0)
            sys.exit(log.read()[-2000:])
    return Cost(time.monotonic() - start_s, sum(cpu_s.values()), peak_bytes / 1e6)
