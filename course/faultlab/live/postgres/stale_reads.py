"""Save a profile, reload the page: how often is the old name back, on a real PostgreSQL with a standby?

`postgres_stale_reads` (in `recorded.py`) measures four ways to read, while other clients write as much as they can:

1. *at once*: the change is committed on the primary, and the page is read from the standby.
2. *waited*: the client asks the primary how long its log is (`pg_current_wal_insert_lsn()`, after the commit), and
   reads from the standby when that has replayed so much (`pg_last_wal_replay_lsn()`). PostgreSQL 19 has `WAIT FOR LSN`
   for it.
3. *primary*: the page is read from the primary.
4. *applied*: the standby is synchronous and `synchronous_commit` is `remote_apply`, so that the commit itself waits
   until the standby shows the change.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import TYPE_CHECKING, Any, Self

from faultlab.i18n import N_, _, number
from faultlab.live.postgres.measurement import Measurement
from faultlab.live.postgres.steps import table

if TYPE_CHECKING:
    import psycopg

RECORDED = Path(__file__).with_name("stale_reads.json")
WAYS = {
    "at once": N_("Read from replica immediately"),
    "waited": N_("Wait for replica, then read"),
    "primary": N_("Read from primary"),
    "applied": N_("Wait for replica on commit"),
}
WRITERS, ROWS, PATIENCE_S = 2, 200, 5.0
ALONE = "SET synchronous_commit = local"
PAY = "INSERT INTO payments (client, cents) SELECT 'x', n FROM generate_series(1, %s) n"


@dataclass(frozen=True)
class Way:
    """One way to read: how many reloads showed the `old` name, and how long saving and reloading took in the middle."""

    name: str
    tries: int
    old: int
    save_ms: float
    reload_ms: float


@dataclass(frozen=True, repr=False)
class StaleReads(Measurement):
    """A measurement; its text is a table."""

    ways: tuple[Way, ...]

    def __getitem__(self, name: str) -> Way:
        return next(way for way in self.ways if way.name == name)

    def __repr__(self) -> str:
        rows = [
            (_(WAYS[way.name]), f"{way.old} / {way.tries}", number(way.save_ms, 1), number(way.reload_ms, 1))
            for way in self.ways
        ]
        columns = ("", _("Stale reads"), _("Write (ms)"), _("Read (ms)"))
        return "\n".join([*table(columns, rows), self.origin])

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> Self:
        return super().from_data({**data, "ways": tuple(Way(**way) for way in data["ways"])})


def measure(tries: int) -> StaleReads:
    """Measure each way so many times. OSError where PostgreSQL cannot be started."""
    from faultlab.live.postgres.lab import FIRST, SECOND, PostgresLab  # imports what only Linux and macOS have

    with PostgresLab(payments=100, summarize_wal=False, fsync=True) as lab:
        lab.sql("CREATE TABLE profiles (name text); INSERT INTO profiles VALUES ('Ann 0')")
        # Synchronous from the beginning, because a new setting reaches the server's processes one by one. Who does not
        # want to wait says so.
        lab.standby(SECOND, synchronous=True)
        over = threading.Event()

        def write() -> None:
            with lab.server(FIRST).connect() as connection:
                connection.execute(ALONE)
                while not over.is_set():
                    connection.execute(PAY, (ROWS,))

        writers = [threading.Thread(target=write, daemon=True) for _writer in range(WRITERS)]
        for writer in writers:
            writer.start()
        try:
            with lab.server(FIRST).connect() as primary, lab.server(SECOND).connect() as standby:
                primary.execute(ALONE)
                ways = [_try("at once", tries, primary, standby), _try("waited", tries, primary, standby, _wait),
                        _try("primary", tries, primary, primary)]  # fmt: skip
                primary.execute("SET synchronous_commit = remote_apply")
                ways.append(_try("applied", tries, primary, standby))
        finally:
            over.set()
            for writer in writers:
                writer.join(PATIENCE_S)
        return StaleReads(**lab.made_on(), ways=tuple(ways))


def _wait(primary: psycopg.Connection[Any], standby: psycopg.Connection[Any]) -> None:
    """Until the standby has replayed all that the primary had written by now."""
    position = (primary.execute("SELECT pg_current_wal_insert_lsn()").fetchone() or ("0/0",))[0]
    end_s = time.monotonic() + PATIENCE_S
    while standby.execute("SELECT pg_last_wal_replay_lsn() >= %s::pg_lsn", (position,)).fetchone() != (True,):
        if time.monotonic() > end_s:
            raise TimeoutError(_("Timed out waiting for the replica to catch up"))


def _try(
    name: str,
    tries: int,
    primary: psycopg.Connection[Any],
    reader: psycopg.Connection[Any],
    before: Callable[[psycopg.Connection[Any], psycopg.Connection[Any]], None] | None = None,
) -> Way:
    """Save a new name and reload the page, so many times."""
    old, saves_s, reloads_s = 0, [], []
    for n in range(tries):
        mine = f"Ann {name} {n}"
        began_s = time.perf_counter()
        primary.execute("UPDATE profiles SET name = %s", (mine,))
        saved_s = time.perf_counter()
        if before is not None:
            before(primary, reader)
        row = reader.execute("SELECT name FROM profiles").fetchone()
        reloads_s.append(time.perf_counter() - saved_s)
        saves_s.append(saved_s - began_s)
        old += row != (mine,)
    return Way(name, tries, old, round(1000 * median(saves_s), 2), round(1000 * median(reloads_s), 2))
