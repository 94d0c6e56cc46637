"""Importing `initdb_once` into a test module or a conftest.py makes its PostgreSQL labs start faster."""

from __future__ import annotations

import atexit
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from faultlab.live.postgres.folder import Room
from faultlab.live.postgres.lab import FIRST, PostgresLab

# A fresh data directory for each installation and command line.
_templates: dict[tuple[Path | str, ...], Path] = {}


def _copy(source: Path, target: Path) -> subprocess.CompletedProcess[bytes]:
    # Unlike shutil, `cp -p` keeps the owner, which matters when root runs the server as another user.
    return subprocess.run(["cp", "-Rp", source, target], check=True)


@pytest.fixture(scope="module", autouse=True)
def initdb_once() -> Iterator[None]:
    """The first lab of a process runs `initdb`, which takes about a second. Later labs copy its result."""
    run = PostgresLab._run

    def run_or_copy(lab, command, *arguments, **options):
        if command != "initdb":
            return run(lab, command, *arguments, **options)
        key, data = (lab.programs, *arguments), lab.room.path / FIRST
        if key in _templates:
            return _copy(_templates[key], data)
        done = run(lab, command, *arguments, **options)
        if done.returncode == 0:
            room = Room()
            atexit.register(room.remove)
            _copy(data, room.path / FIRST)
            _templates[key] = room.path / FIRST
        return done

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(PostgresLab, "_run", run_or_copy)
        yield
