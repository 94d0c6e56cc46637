"""The drill's threads: the clients, the relay loop, and a monitor that watches the balances."""

import contextlib
import random
import threading
import time
from collections.abc import Callable
from typing import Any

import psycopg

from faultlab.live.payments import callers, wire, workload
from faultlab.live.payments.stack import Stack
from faultlab.live.payments.worker import API, ERROR, OK, RELAY

CLIENTS = 8
LOST_RESPONSE_RATE = 0.02  # A client discards this share of successful responses and retries, to test idempotency.
# Without a pause between requests, a fast computer would produce bills faster than one relay can send them.
THINK_S = 0.01
TIMEOUT_S, BACKOFF_S = 1.0, 0.05
RELAY_PAUSE_S, SAMPLE_PAUSE_S = 0.02, 0.1
BALANCES = "SELECT account::text, sum(amount)::bigint FROM entries GROUP BY 1"


class Traffic:
    """The threads and their records, timed by `time.monotonic`. Killing the service ends any call in progress."""

    def __init__(self, stack: Stack, seed: int) -> None:
        self._stack, self._seed = stack, seed
        self.completed: list[workload.Request] = []
        self.errors: list[tuple[str, str]] = []  # the method and the exception
        self.samples: list[tuple[float, dict[str, int]]] = []  # the time, and each account's balance
        self._finishing, self._aborted = threading.Event(), threading.Event()
        self._threads: list[threading.Thread] = []
        self.clients: list[threading.Thread] = []

    def start(self) -> None:
        self.clients = [self.spawn(self._run_client, client) for client in range(CLIENTS)]
        self.relay = self.spawn(self._run_relay)
        self.spawn(self._sample_balances)

    def spawn(self, target: Callable[..., Any], *arguments: Any) -> threading.Thread:
        thread = threading.Thread(target=target, args=arguments, name="faultlab-drill", daemon=True)
        thread.start()
        self._threads.append(thread)
        return thread

    def finish(self) -> None:
        """Send no new requests, but keep retrying the unanswered ones."""
        self._finishing.set()

    def abort(self) -> None:
        self._finishing.set()
        self._aborted.set()

    def join(self) -> None:
        for thread in self._threads:
            thread.join()

    def attempt(self, worker: str, call: tuple[Any, ...], timeout_s: float | None = None) -> tuple[str, Any]:
        """Make one call, and return the worker's status and value. The status is empty if there was no response."""
        try:
            status, value = wire.call(self._stack.folder / worker, call, timeout_s)
        except OSError:
            return "", None
        if status == ERROR:
            self.errors.append((call[0], value))
        return status, value

    def _run_client(self, client: int) -> None:
        requests = workload.requests(self._seed, client)
        for request in callers.with_shared_keys(requests, client):
            if self._finishing.wait(THINK_S):
                return
            self._send(request)

    def _send(self, request: workload.Request) -> None:
        lose_response = random.Random(f"{self._seed} {request.key}").random() < LOST_RESPONSE_RATE
        request.sent_s = time.monotonic()
        while not self._aborted.is_set():
            request.attempts += 1
            # The timeout grows so that retries can't swamp a slow computer.
            status, value = self.attempt(API, request.call, TIMEOUT_S + time.monotonic() - request.sent_s)
            if status != OK:
                self._aborted.wait(BACKOFF_S)
            elif lose_response:
                lose_response = False
            else:
                request.response = value
                request.done_s = time.monotonic()
                self.completed.append(request)
                return

    def _run_relay(self) -> None:
        while not self._finishing.is_set():
            status, _value = self.attempt(RELAY, ("relay",))
            self._finishing.wait(RELAY_PAUSE_S if status == OK else BACKOFF_S)

    def _sample_balances(self) -> None:
        """Sample the balances, because a later deposit can hide an overdraft from the final audit."""
        while not self._finishing.wait(SAMPLE_PAUSE_S):
            with contextlib.suppress(psycopg.Error), self._stack.connect(TIMEOUT_S) as db:
                while not self._finishing.is_set():
                    balances = dict(db.execute(BALANCES).fetchall())
                    self.samples.append((time.monotonic(), balances))
                    self._finishing.wait(SAMPLE_PAUSE_S)
