"""A job is everything needed to judge one notebook, as plain data that can be sent to another process or machine.

The exception is `private_dir`, which must exist where the job runs. Judging saves nothing, so a job is safe to retry.
"""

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
from autograder.sandbox import fair_time
from faultlab.checks.judging import custom
from faultlab.i18n import speaking
from faultlab.sim.audit import HASH_SEEDS

UNSAFE_OPTION = "--unsafe-no-sandbox (nbgrader: --JudgeExecute.unsafe_no_sandbox=True)"
# At Python's default of 700, a simulation spends a third of its time on garbage collection.
ALLOCATIONS_PER_COLLECTION = 50_000


@dataclass(frozen=True)
class Settings:
    """The settings shared by a whole class. `pipeline.JudgeExecute` builds them from its documented options."""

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
    # The private checks that extend the assignment's own, and whether it's too early to run them and the seeds.
    private_checks: tuple[str, ...] = ()
    withholds_private: bool = False

    def starter(self, files: Mapping[str, bytes] | None = None) -> Any:
        """Return a factory for workers whose folder contains `files`. Raises NoSandbox if no backend is usable."""
        # These exceed the judge's own time limit, so that the judge, not the sandbox, reports a slow submission.
        limits = sandbox.Limits(
            cpu_s=int(self.limits.submission_s) + 10,
            wall_s=self.limits.submission_s * fair_time.SLOWDOWN_MAX + 30,
            memory_bytes=self.memory_mib << 20,
        )
        return confined.starter(
            limits, name=self.sandbox, unsafe=self.unsafe, hidden=self.hidden, option=UNSAFE_OPTION, files=files
        )


@dataclass(frozen=True)
class Judged:
    judgement: Judgement
    sandbox: str  # the backend's name
    versions: dict[str, str]  # from `versions()`, on the machine that judged


@dataclass(frozen=True)
class Job:
    """A notebook's code cells, supporting files, language, and the Python version that it was written with."""

    cells: list[Cell]
    files: dict[str, bytes]
    language: str
    python: str
    settings: Settings

    def run(self) -> Judged:
        """Judge the notebook here. Servers and the language are global, so run one job at a time per process."""
        settings = self.settings
        custom.load(settings.checks)
        Private.load(settings.private_dir or None)  # only to register the private checks; `settings` has their seeds
        private = Private(settings.seeds)
        if settings.withholds_private:
            private = Private(withheld=frozenset(settings.private_checks))
        start = settings.starter(self.files)
        with speaking(self.language), fewer_collections():
            judgement = judge_cells(
                self.cells, start, limits=settings.limits, private=private, hash_seeds=HASH_SEEDS, python=self.python
            )
        return Judged(judgement, start.box_name, versions())


@contextmanager
def fewer_collections() -> Iterator[None]:
    previous = gc.get_threshold()
    gc.set_threshold(ALLOCATIONS_PER_COLLECTION)
    try:
        yield
    finally:
        gc.set_threshold(*previous)


@cache
def versions() -> dict[str, str]:
    """Return the grader's inputs to a verdict: the Python version and a digest of the judging code."""
    packages = ("checks", "live/postgres/untrusted", "models", "sim")
    package_root = Path(faultlab.__file__).parent
    paths = [path for package in packages for path in sorted((package_root / package).rglob("*.py"))]
    paths += [Path(__file__).with_name(f"{name}.py") for name in ("job", "runner", "private", "asserts")]
    digest = hashlib.sha256()
    for path in paths:
        digest.update(path.read_bytes())
    return {"python": platform.python_version(), "checks": digest.hexdigest()[:16]}
