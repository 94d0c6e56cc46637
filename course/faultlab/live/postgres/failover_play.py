"""The story of `failover.py`, played: the clients, the watcher, and the two servers."""

from __future__ import annotations

import os
import signal
import threading
import time
from typing import Any

import psycopg

from faultlab.i18n import _
from faultlab.live.postgres.failover import FAILED, KEPT, LOST, UNKNOWN, Failover, Payment
from faultlab.live.postgres.lab import FIRST, SECOND, PostgresLab
from faultlab.live.postgres.server import USER

CLIENTS, PAUSE_S = 3, 0.03
CALM_S, AFTER_S = 1.0, 0.6
LIMIT_S = 30.0
FSYNC = True


def address(lab: PostgresLab, user: str = USER) -> dict[str, Any]:
    """How to connect to that one of the two servers which takes writes."""
    ports = [str(lab.server(name).port) for name in (FIRST, SECOND)]
    return {"host": f"{lab.room.path},{lab.room.path}", "port": ",".join(ports), "user": user, "dbname": USER,
            "target_session_attrs": "read-write", "connect_timeout": 2, "autocommit": True}  # fmt: skip


def stick(lab: PostgresLab) -> None:
    """Stop the process of the primary that sends its log to the standby."""
    os.kill(lab.server(FIRST).ask("SELECT pid FROM pg_stat_replication"), signal.SIGSTOP)


class _Clients:
    """Threads that pay until they are told to stop."""

    def __init__(self, lab: PostgresLab) -> None:
        self.names = {lab.server(name).port: name for name in (FIRST, SECOND)}
        self.address = address(lab)
        self.done: list[tuple[float, float, int, str, bool, str]] = []
        self.over = threading.Event()
        self.began_s = time.perf_counter()
        self.threads = [threading.Thread(target=self._pay, args=(n,), daemon=True) for n in range(CLIENTS)]
        for thread in self.threads:
            thread.start()

    def now_s(self) -> float:
        return time.perf_counter() - self.began_s

    def _pay(self, client: int) -> None:
        number, connection = 0, None
        while not self.over.is_set():
            number += 1
            key, at_s = f"{client}/{number}", self.now_s()
            try:
                if connection is None:
                    connection = psycopg.connect(**self.address)
                    at_s = self.now_s()
                server = self.names[connection.info.port]
                connection.execute("INSERT INTO payments (client, cents) VALUES (%s, 100)", (key,))
                self.done.append((at_s, self.now_s() - at_s, client, server, True, key))
            except psycopg.Error:
                if connection is not None:  # a payment was under way, not only a connection
                    self.done.append((at_s, self.now_s() - at_s, client, server, False, key))
                connection = None
            self.over.wait(PAUSE_S)

    def stop(self) -> None:
        self.over.set()
        for thread in self.threads:
            thread.join(LIMIT_S)


def _watch(lab: PostgresLab, clients: _Clients, check_every_s: float, misses: int) -> float:
    """Ask the primary until it has missed so many answers in a row; the moment of the last one."""
    missed = 0
    while missed < misses:
        try:
            with lab.server(FIRST).connect(connect_timeout=1) as connection:
                connection.execute("SELECT 1")
            missed = 0
        except psycopg.Error:
            missed += 1
        if missed < misses:
            time.sleep(check_every_s)
    return clients.now_s()


def play(synchronous: bool, stuck_s: float, check_every_s: float, misses: int) -> Failover:
    """Play the story once. OSError where PostgreSQL cannot be started."""
    with PostgresLab(payments=100, summarize_wal=False, fsync=FSYNC) as lab:
        lab.standby(SECOND, synchronous=synchronous)
        clients = _Clients(lab)
        try:
            time.sleep(CALM_S)
            stuck_at_s = clients.now_s()
            stick(lab)
            found: list[float] = []
            watcher = threading.Thread(target=lambda: found.append(_watch(lab, clients, check_every_s, misses)))
            watcher.start()
            time.sleep(stuck_s)
            killed_s = clients.now_s()
            lab.kill(FIRST)
            watcher.join(LIMIT_S)
            lab.fence(FIRST)
            decided_s = clients.now_s()
            lab.promote(SECOND)
            promoted_s = clients.now_s()
            end_s = promoted_s + LIMIT_S
            while not any(server == SECOND and good for _at, _took, _client, server, good, _key in list(clients.done)):
                if clients.now_s() > end_s:
                    raise TimeoutError(_("Timed out waiting for the new primary to acknowledge a payment"))
                time.sleep(0.005)
            time.sleep(AFTER_S)
        finally:
            clients.stop()
        with lab.server(SECOND).connect() as connection:
            there = {row[0] for row in connection.execute("SELECT client FROM payments")}
    outcomes = {(True, True): KEPT, (True, False): LOST, (False, False): FAILED, (False, True): UNKNOWN}
    payments = sorted(
        (Payment(round(at_s, 4), round(took_s, 4), client, server, outcomes[good, key in there])
         for at_s, took_s, client, server, good, key in clients.done),
        key=lambda payment: payment.at_s,
    )  # fmt: skip
    first_s = min(p.at_s + p.took_s for p in payments if p.server == SECOND and p.outcome == KEPT)
    return Failover(
        **lab.made_on(),
        synchronous=synchronous,
        check_every_s=check_every_s,
        misses=misses,
        stuck_s=round(stuck_at_s, 4),
        killed_s=round(killed_s, 4),
        detected_s=round(found[0], 4),
        decided_s=round(decided_s, 4),
        promoted_s=round(min(promoted_s, first_s), 4),  # a client may notice it before the watcher does
        first_write_s=round(first_s, 4),
        payments=tuple(payments),
    )
