"""Record a release's public API as text, and check the record against the current code.

Each module of this package handles one kind of section in `api.txt`. It has `entries()`, which runs under the release
being recorded, and `problem(subject, entry)`, which runs under the current code and returns None if the entry holds.

In the file, semicolons separate entries, and `Clock: merge(other); counts` is short for `Clock.merge(other)` and
`Clock.counts`.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from . import checks, commands, config, make, modules, panels, plans

KINDS = {"module": modules, "checks": checks, "panel": panels, "command": commands, "make": make, "config": config}
WIDTH = 120


class Entry(NamedTuple):
    kind: str
    subject: str
    text: str


def offered(release: Path, documented: Iterable[tuple[str, str]] | None) -> Iterator[Entry]:
    """What the imported packages promise. `release` is the folder with their recorded solutions.

    `documented` lists the module and name of each entry in the API reference. Without a reference, every Python name
    that has no leading underscore counts.
    """
    for kind, handler in KINDS.items():
        is_declared = handler is modules and documented is not None
        found = modules.declared_entries(documented) if is_declared else handler.entries()
        yield from (Entry(kind, *entry) for entry in found)
    yield from (Entry("plan", *found) for found in plans.entries(release))


def problem(entry: Entry, release: Path) -> str | None:
    if entry.kind == "plan":
        return plans.problem(entry.subject, entry.text, release)
    return KINDS[entry.kind].problem(entry.subject, entry.text)


def dumps(entries: Iterable[Entry]) -> str:
    sections: dict[str, dict[str, list[str]]] = {}
    for kind, subject, text in entries:
        owner, rest = re.fullmatch(r"(?:(\w+)\.)?(.+)", text).groups("")
        sections.setdefault(f"[{kind} {subject}".rstrip() + "]", {}).setdefault(owner, []).append(rest)
    lines = []
    for header, owners in sections.items():
        lines.append(header)
        for owner, texts in owners.items():
            for index, text in enumerate(texts):
                if index and len(lines[-1]) + len(text) + 2 <= WIDTH:
                    lines[-1] += f"; {text}"
                else:
                    lines.append(f"  {owner}: {text}" if owner else f"  {text}")
    return "\n".join(lines) + "\n"


def loads(text: str) -> list[Entry]:
    entries = []
    for line in text.splitlines():
        if line.startswith("["):
            kind, _, subject = line[1:-1].partition(" ")
        else:
            owner, rest = re.fullmatch(r"  (?:(\w+): )?(.+)", line).groups()
            entries += [Entry(kind, subject, f"{owner}.{one}" if owner else one) for one in rest.split("; ")]
    return entries
