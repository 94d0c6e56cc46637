"""Released names of `faultlab.models.backup`."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

from faultlab.models.backup import Backup

if TYPE_CHECKING:
    pass


def needed(backups: Sequence[Backup], kept: Iterable[str]) -> set[str]:
    """The names of all backups that must stay so that those in `kept` can be restored."""
    bases = {backup.name: backup.base for backup in backups}
    stay: set[str] = set()
    for name in kept:
        link: str | None = name
        while link is not None and link not in stay:
            stay.add(link)
            link = bases.get(link)
    return stay
