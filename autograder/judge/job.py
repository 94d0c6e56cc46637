"""A job: all that is needed to judge one notebook, as data that can go to another process or machine.

Judging reads no gradebook and no folder of the course, and writes nothing. So a job can be run anywhere, and twice.
"""

from __future__ import annotations

import gc
import hashlib
import platform
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

import faultlab
from autograder import sandbox
from autograder.judge import confined
from autograder.judge.private import Private
from autograder.judge.runner import Cell, Judgement, Limits, judge_cells
from autograder.sandbox import watch
from faultlab.checks.judging import custom
from faultlab.i18n import speaking
from faultlab.sim.audit import HASH_SEEDS

UNSAFE_OPTION = "--unsafe-no-sandbox (nbgrader: --JudgeExecute.unsafe_no_sandbox=True)"
# Simulations make millions of small objects. At Python's usual 700, looking for garbage takes a third of their time.
ALLOCATIONS_PER_COLLECTION = 50_000


@dataclass(frozen=True)
class Settings:
    """What is the same for a whole class; `pipeline.JudgeExecute` tells what each means."""

    limits: Limits
    memory_mib: int
    sandbox: str
    unsafe: bool
    private_dir: str
    seeds: dict[str, list[int]]
    # The course's `checks/*.py`, by file name.
    checks: dict[str, bytes] = field(default_factory=dict)
    # Folders that submitted code must not see, although they're inside one that it can.
    hidden: tuple[Path, ...] = ()

    def starter(self, files: Mapping[str, bytes] | None = None) -> Any:
        """What starts workers, with these files beside the cells; sandbox.NoSandbox if nothing may."""
        limits = sandbox.Limits(
            cpu_s=int(self.limits.submission_s) + 10,
            wall_s=self.limits.submission_s * watch.patience() + 30,
            memory_bytes=self.memory_mib << 20,
        )
        return confined.starter(
            limits, name=self.sandbox, unsafe=self.unsafe, hidden=self.hidden, option=UNSAFE_OPTION, files=files
        )


@dataclass(frozen=True)
class Judged:
    """The judgement, and what it was made with."""

    judgement: Judgement
    sandbox: str
    versions: dict[str, str]


@dataclass(frozen=True)
class Job:
    """The code cells of a notebook, the files beside it, its language, and the Python that it was written with."""

    cells: list[Cell]
    files: dict[str, bytes]
    language: str
    python: str
    settings: Settings

    def run(self) -> Judged:
        """Judge it in this process. Checks share servers and the language, so a process runs one job at a time."""
        custom.load(self.settings.checks)
        Private.load(self.settings.private_dir or None)
        start = self.settings.starter(self.files)
        with speaking(self.language), fewer_collections():
            judgement = judge_cells(
                self.cells,
                start,
                limits=self.settings.limits,
                private=Private(self.settings.seeds),
                hash_seeds=HASH_SEEDS,
                python=self.python,
            )
        return Judged(judgement, start.box_name, versions())


@contextmanager
def fewer_collections() -> Iterator[None]:
    before = gc.get_threshold()
    gc.set_threshold(ALLOCATIONS_PER_COLLECTION)
    try:
        yield
    finally:
        gc.set_threshold(*before)


@cache
def versions() -> dict[str, str]:
    """What a verdict rests on besides the submission: Python, and the digest of the code that judges."""
    course, grader = Path(faultlab.__file__).parent, Path(__file__).parent
    parts = ("checks", "legacy/raft_scenario", "live/postgres/untrusted", "models", "sim")
    paths = [path for part in parts for path in sorted((course / part).rglob("*.py"))]
    digest = hashlib.sha256()
    for path in (*paths, *(grader / name for name in ("job.py", "runner.py", "private.py", "hangs.py", "asserts.py"))):
        digest.update(path.read_bytes())
    return {"python": platform.python_version(), "checks": digest.hexdigest()[:16]}
