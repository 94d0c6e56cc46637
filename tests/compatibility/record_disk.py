"""Record `disk/`: a node's data folder, with every kind of change that its log can hold."""

from __future__ import annotations

import enum
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from faultlab.live.nodes.disk import Disk


class Role(enum.Enum):
    FOLLOWER = 1
    LEADER = 2


@dataclass
class Entry:
    term: int
    command: tuple[str, ...]


NOTES = "A string this long is extended in the log instead of being stored again. "
FIRST: dict[str, Any] = {
    "term": 1,
    "voted_for": "B",
    "role": Role.FOLLOWER,
    "log": [Entry(1, ("put", "x")), Entry(1, ("put", "y"))],
    "members": {"A", "B", "C", "D"},
    "notes": NOTES,
    "retries": Counter(A=1),
}
LAST: dict[str, Any] = {
    "term": 2,
    "role": Role.LEADER,
    "log": [Entry(1, ("put", "x")), Entry(2, ("put", "y")), Entry(2, ("put", "ж"))],
    "members": {"A", "B", "C", "E"},
    "notes": NOTES + "Done.",
    "retries": Counter(A=2, B=1),
    "values": [None, True, 0.5, float("inf"), 2**70, b"\x00\xff", {(1, 2): frozenset("a")}],
}


def record(folder: Path) -> None:
    disk = Disk(folder)
    disk.save(FIRST)
    disk.save(LAST)
    disk.close()
