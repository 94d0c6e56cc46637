"""Backup chains, point-in-time recovery, and retention.

1. A *full* backup contains all the data. An *incremental* backup contains the changes since the previous backup of any
   kind. A *differential* backup contains the changes since the last full backup.
2. Restoring a backup takes its whole *restore chain*: its base, that backup's base, and so on back to a full backup.
   One missing or corrupt link breaks the chain.
3. A backup is a snapshot of the moment it began. (A PostgreSQL base backup isn't: it's consistent only at its end.)
   It's usable only once it's complete, stored, and verified. Writes made in between aren't in any backup yet, so the
   worst-case loss is the interval *plus* the time that a backup takes.
4. Replaying archived log segments rolls a restored backup forward to any later time, up to the first gap in the log.

Left out: compression, deduplication, and data growth within a week.

Sources: pgBackRest user guide, 2026 (differential and incremental); PostgreSQL 18 documentation, "Continuous Archiving
and Point-in-Time Recovery" (the log).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from faultlab.sim.error_text import error_text

if TYPE_CHECKING:
    from networkx import DiGraph


FULL, INCREMENTAL, DIFFERENTIAL = STRATEGIES = ("full", "incremental", "differential")
DAY_H = 24.0
FULL_GB = 100.0
CHANGED_GB = (5.0, 2.0, 8.0, 4.0, 6.0, 3.0)  # The data changed on each day after the first full backup.


@dataclass(frozen=True)
class Backup:
    """One backup. Times are in hours since the start of the schedule."""

    name: str
    kind: str
    state_h: float  # When the snapshot was taken.
    ready_h: float  # When the backup became usable.
    size_gb: float
    base: str | None = None  # The name of the backup that this one builds on, or None for a full backup.
    ok: bool = True  # False if the backup is corrupt.


def week(
    strategy: str,
    full_gb: float = FULL_GB,
    changed_gb: Sequence[float] = CHANGED_GB,
    copied_gb_h: float = 50.0,
    every_h: float = DAY_H,
) -> list[Backup]:
    """Return a full backup followed by one `strategy` backup per entry of `changed_gb`, named "0", "1", and so on."""
    if strategy not in STRATEGIES:
        message = error_text(
            "Unknown backup strategy {strategy}. Use one of these: {known}.",
            strategy=repr(strategy),
            known=", ".join(STRATEGIES),
        )
        raise ValueError(message)
    backups = []
    for number in range(len(changed_gb) + 1):
        kind = FULL if number == 0 else strategy
        if kind == FULL:
            size_gb, base = full_gb, None
        elif kind == INCREMENTAL:
            size_gb, base = changed_gb[number - 1], str(number - 1)
        else:
            # This is an upper bound, because data that changed twice is stored only once.
            size_gb, base = min(full_gb, sum(changed_gb[:number])), "0"
        state_h = number * every_h
        ready_h = state_h + size_gb / copied_gb_h
        backups.append(Backup(str(number), kind, state_h, ready_h, size_gb, base=base))
    return backups


def damaged(backups: Iterable[Backup], names: Iterable[str]) -> list[Backup]:
    """Return a copy of `backups` with the ones in `names` marked as corrupt."""
    corrupt = set(names)
    return [replace(backup, ok=backup.ok and backup.name not in corrupt) for backup in backups]


def chain(backups: Iterable[Backup], name: str) -> list[Backup]:
    """Return the restore chain of the backup `name`, starting with a full backup.

    Raises ValueError if a link is missing or corrupt, or if the chain has a cycle."""
    by_name = {backup.name: backup for backup in backups}
    links: list[Backup] = []
    link_name: str | None = name
    while link_name is not None:
        link = by_name.get(link_name)
        if link is None or not link.ok:
            problem = "missing" if link is None else "corrupt"
            raise ValueError(f"Can't restore backup {name} because backup {link_name} is {problem}.")
        links.insert(0, link)
        link_name = link.base
        if len(links) > len(by_name):
            raise ValueError(f"The restore chain of backup {name} has a cycle. Check each backup's base.")
    return links


def backup_graph(bases: Mapping[str, str | None]) -> DiGraph:
    """A graph with an edge from each backup to those based on it. `bases` maps a backup to its base, or to None.

    A backup's ancestors are the rest of its restore chain, and its descendants are the backups that are lost with it.
    """
    import networkx as nx

    graph = nx.DiGraph()
    graph.add_nodes_from(bases)
    graph.add_edges_from((base, name) for name, base in bases.items() if base is not None)
    return graph


@dataclass(frozen=True)
class Recovery:
    """A restore plan: the backups to restore, in order, and the recovery point reached after replaying the log."""

    links: tuple[Backup, ...]
    moment_h: float

    @property
    def size_gb(self) -> float:
        return sum(link.size_gb for link in self.links)

    @property
    def replayed_h(self) -> float:
        """The hours of log to replay on top of the last backup."""
        return self.moment_h - self.links[-1].state_h


def recovery(
    backups: Sequence[Backup], target_h: float, logs: Iterable[tuple[float, float]] = (), now_h: float | None = None
) -> Recovery | None:
    """Return the restore that gets closest to `target_h` without passing it, or None if there's no intact chain.

    `logs` has the (start, end) hours of each archived segment. With `now_h`, only backups that are ready by then count.
    """
    ready = [backup for backup in backups if now_h is None or backup.ready_h <= now_h]
    usable = [backup for backup in ready if backup.state_h <= target_h]
    for newest in sorted(usable, key=lambda backup: backup.state_h, reverse=True):
        try:
            links = chain(usable, newest.name)
        except ValueError:
            continue
        # An older backup can't do better: any log that rolls it past this backup would roll this one just as far.
        return Recovery(tuple(links), replay(newest.state_h, target_h, logs))
    return None


def replay(from_h: float, target_h: float, logs: Iterable[tuple[float, float]]) -> float:
    """Return how far `logs` can roll forward from `from_h`: to the target, or to the first gap before it."""
    reached_h = from_h
    for begin_h, end_h in sorted(logs):
        if begin_h <= reached_h:
            reached_h = max(reached_h, end_h)
    return min(reached_h, max(target_h, from_h))


def grandfather_father_son(
    days: Iterable[int], today: int, sons: int = 7, fathers: int = 5, grandfathers: int = 87
) -> dict[int, str]:
    """Apply grandfather-father-son (GFS) retention to backups taken on `days`, and return the tier of each one kept.

    The policy keeps the first backup from each of the last `sons` days, `fathers` weeks, and `grandfathers` 30-day
    months. The default of 87 months always covers seven years. Weeks and months are counted from day 0 rather than from
    `today`, so the backup that represents a period never changes."""
    kept: dict[int, str] = {}
    backup_days = sorted(day for day in days if day <= today)
    tiers = (("grandfather", 30, grandfathers), ("father", 7, fathers), ("son", 1, sons))
    for tier, period_d, count in tiers:  # A backup that's in several tiers is labeled with the last of them.
        first_in_period: dict[int, int] = {}
        for day in backup_days:
            first_in_period.setdefault(day // period_d, day)
        kept |= {day: tier for period, day in first_in_period.items() if period > today // period_d - count}
    return kept
