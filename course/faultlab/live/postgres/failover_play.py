"""Run the failover experiment that `failover.py` describes."""

import itertools
import os
import signal
import threading
import time
from concurrent import futures
from typing import Any, NamedTuple

import psycopg

from faultlab.i18n import _
from faultlab.live.postgres import connections
from faultlab.live.postgres.failover import FAILED, KEPT, LOST, UNKNOWN, Failover, Payment
from faultlab.live.postgres.lab import FIRST, SECOND, PostgresLab, _poll
from faultlab.live.postgres.server import USER

CLIENTS = 3
PAUSE_S = 0.03  # between a client's payments
CALM_S, AFTER_S = 1.0, 0.6  # how long the clients run before the stall and after the recovery
LIMIT_S = 30.0  # the timeout for a thread to finish, and for the first write after the promotion
FSYNC = True


def address(lab: PostgresLab, user: str = USER) -> dict[str, Any]:
    """Return the options for connecting to whichever of the two servers accepts writes."""
    return {
        "host": f"{lab.room.path},{lab.room.path}",
        "port": f"{lab.server(FIRST).port},{lab.server(SECOND).port}",
        "user": user,
        "dbname": USER,
        "target_session_attrs": "read-write",
        "connect_timeout": 2,
        "autocommit": True,
    }


def stick(lab: PostgresLab) -> None:
    """Stall replication by pausing the primary's WAL sender."""
    os.kill(lab.server(FIRST).ask("SELECT pid FROM pg_stat_replication"), signal.SIGSTOP)


class _Attempt(NamedTuple):
    key: str
    client: int
    server: str
    at_s: float
    took_s: float
    acknowledged: bool

    def to_payment(self, stored_keys: set[str]) -> Payment:
        if self.key in stored_keys:
            outcome = KEPT if self.acknowledged else UNKNOWN
        else:
            outcome = LOST if self.acknowledged else FAILED
        return Payment(round(self.at_s, 4), round(self.took_s, 4), self.client, self.server, outcome)


class _Clients:
    """Threads that make payments until they're stopped."""

    def __init__(self, lab: PostgresLab) -> None:
        self.server_by_port = {lab.server(name).port: name for name in (FIRST, SECOND)}
        self.connect_options = address(lab)
        self.attempts: list[_Attempt] = []
        self.stopped = threading.Event()
        self.start_s = time.perf_counter()
        self.threads = [threading.Thread(target=self._pay, args=(n,), daemon=True) for n in range(CLIENTS)]
        for thread in self.threads:
            thread.start()

    def now_s(self) -> float:
        return time.perf_counter() - self.start_s

    def _pay(self, client: int) -> None:
        connection = None
        sequence = itertools.count(1)
        while not self.stopped.is_set():
            key = f"{client}/{next(sequence)}"  # Stored in the `client` column, so that we can look the payment up.
            try:
                if connection is None:
                    connection = connections.connect(**self.connect_options)
                at_s = self.now_s()
                server = self.server_by_port[connection.info.port]
                connection.execute("INSERT INTO payments (client, cents) VALUES (%s, 100)", (key,))
                self.attempts.append(_Attempt(key, client, server, at_s, self.now_s() - at_s, acknowledged=True))
            except psycopg.Error:
                if connection is not None:  # A failure to connect doesn't count as a payment.
                    self.attempts.append(_Attempt(key, client, server, at_s, self.now_s() - at_s, acknowledged=False))
                connection = None
            self.stopped.wait(PAUSE_S)

    def reached_new_primary(self) -> bool:
        return any(attempt.server == SECOND and attempt.acknowledged for attempt in self.attempts)

    def stop(self) -> None:
        self.stopped.set()
        for thread in self.threads:
            thread.join(LIMIT_S)


def _detect_failure(lab: PostgresLab, clients: _Clients, check_every_s: float, misses: int) -> float:
    """Check the primary's health until `misses` checks in a row fail. Return the time on the clients' clock."""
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
    """Run the experiment once. Raises OSError if PostgreSQL can't start."""
    with PostgresLab(payments=100, summarize_wal=False, fsync=FSYNC) as lab:
        lab.standby(SECOND, synchronous=synchronous)
        clients = _Clients(lab)
        try:
            time.sleep(CALM_S)
            stuck_at_s = clients.now_s()
            stick(lab)
            detection = futures.ThreadPoolExecutor(1).submit(_detect_failure, lab, clients, check_every_s, misses)
            time.sleep(stuck_s)
            killed_s = clients.now_s()
            lab.kill(FIRST)
            futures.wait([detection], LIMIT_S)
            lab.fence(FIRST)
            decided_s = clients.now_s()
            lab.promote(SECOND)
            promoted_s = clients.now_s()
            if not _poll(clients.reached_new_primary, LIMIT_S, every_s=0.005):
                raise TimeoutError(_("Timed out waiting for the new primary to acknowledge a payment"))
            time.sleep(AFTER_S)
        finally:
            clients.stop()
        with lab.server(SECOND).connect() as connection:
            stored_keys = {key for (key,) in connection.execute("SELECT client FROM payments")}
    payments = sorted((attempt.to_payment(stored_keys) for attempt in clients.attempts), key=lambda p: p.at_s)
    after_failover = [payment for payment in payments if payment.server == SECOND and payment.outcome == KEPT]
    first_write_s = min(payment.at_s + payment.took_s for payment in after_failover)
    return Failover(
        **lab.made_on(),
        synchronous=synchronous,
        check_every_s=check_every_s,
        misses=misses,
        stuck_s=round(stuck_at_s, 4),
        killed_s=round(killed_s, 4),
        detected_s=round(detection.result(timeout=0), 4),
        decided_s=round(decided_s, 4),
        promoted_s=round(min(promoted_s, first_write_s), 4),  # A client may get through before `promote` returns.
        first_write_s=round(first_write_s, 4),
        payments=tuple(payments),
    )
