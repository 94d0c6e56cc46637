"""Helpers for the tests that open a recorded course folder."""

import contextlib
import csv
import sqlite3
from pathlib import Path

from click.testing import CliRunner

from autograder.cli import main


def faultlab(*arguments: str) -> str:
    result = CliRunner().invoke(main, ["--language", "en", *arguments])
    assert result.exit_code == 0, result.output
    return result.output


def restore_databases(root: Path) -> None:
    """The records keep SQLite files as text."""
    for dump in root.rglob("*.sql"):
        with contextlib.closing(sqlite3.connect(dump.with_suffix(".db"))) as database:
            database.executescript(dump.read_text("utf-8"))


def rows_of(path: Path) -> list[dict[str, str]]:
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))
