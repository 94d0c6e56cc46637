"""A copy of the project at an earlier commit, so that a benchmark can measure both versions in one run."""

from __future__ import annotations

import compileall
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from faultlab.authoring.build import ROOT

PACKAGES = ("autograder", "course/faultlab")


def exists(commit: str) -> bool:
    """A shallow clone or a source archive doesn't have the history."""
    command = ["git", "cat-file", "-e", f"{commit}^{{commit}}"]
    return subprocess.run(command, cwd=ROOT, capture_output=True).returncode == 0


@contextmanager
def exported(commit: str) -> Iterator[Path]:
    """Yield a temporary folder with the commit's files. They're compiled, so that no measurement includes that."""
    with tempfile.TemporaryDirectory() as folder:
        archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        subprocess.run(["tar", "-xf", "-", "-C", folder], input=archive, check=True)
        for package in PACKAGES:
            compileall.compile_dir(Path(folder, package), quiet=2)
            compileall.compile_dir(ROOT / package, quiet=2)
        yield Path(folder)
