"""One run: start everything, kill each process in turn under load, fail over, reconcile, and audit."""

import contextlib
import sys
import time
from collections.abc import Callable
from typing import Any

import psycopg

from faultlab.i18n import _
from faultlab.live.payments import callers, metrics, processor, runs, workload
from faultlab.live.payments.audit import Evidence, audit
from faultlab.live.payments.clients import BALANCES, CLIENTS, Traffic
from faultlab.live.payments.stack import Stack
from faultlab.live.payments.watchdog import LONG, Stopped, Watchdog, check_response
from faultlab.live.payments.worker import ADMIN, INSTALL, OK, PING, describe
from faultlab.live.payments.workload import POSTED, Request
from faultlab.live.postgres.lab import FIRST, SECOND

# Shares of the run's planned length: five calm periods, four outages, and the lag before the failover.
CALM, OUTAGE, LAG = 0.13, 0.06, 0.11
# On a slow computer, a period lasts until it has seen this many responses.
RESPONSES_MIN = 3 * CLIENTS
RELAY_ROUNDS_MAX = 100
ATTEMPTS = 3  # for a call that may fail because of contention or a processor timeout
ENTRIES = "SELECT key::text, account::text, amount::bigint FROM entries"


class Scenario:
    """Starts the processes, and leaves stopping them to `cleanup`. `show` gets a few words about each step."""

    def __init__(
        self, code: bytes, setup: str, seed: int, cleanup: contextlib.ExitStack, show: Callable[[str], None]
    ) -> None:
        self._setup, self._show = setup, show
        show(_("starting the servers"))
        threads = cleanup.enter_context(contextlib.ExitStack())  # Entered first, so the processes die before the join.
        started_s = time.monotonic()
        self.stack = Stack(code, synchronous=setup != runs.ASYNC, seed=seed, cleanup=cleanup)
        self._traffic = Traffic(self.stack, seed)
        threads.callback(self._traffic.join)
        cleanup.callback(self._traffic.abort)
        self._watchdog = Watchdog(self.stack, self._traffic, time.monotonic() - started_s)
        self._opening = workload.opening_deposits()  # and one bill, which `_prepare` adds
        self._killed_s: dict[str, float] = {}
        self._replicated_s = float("inf")  # the standby has every commit that was acknowledged before this time

    def run(self, name: str, seconds: float) -> runs.Run:
        """Run about `seconds` of load, and audit the result. Raises Stopped if the service can't finish."""
        self._prepare()
        start_s = time.monotonic()
        self._traffic.start()
        self._show(_("sending requests"))
        self._run_load(CALM * seconds)
        self._kill_and_restart(seconds)
        self._fail_over(seconds)
        unposted = self._reconcile_under_load(seconds)
        end_s = time.monotonic()
        self._show(_("auditing"))
        self._drain()
        return self._measure(name, start_s, end_s, unposted)

    def _prepare(self) -> None:
        """Open the accounts, and call each method once, so that an unfinished service fails right away."""
        self._watchdog.ready(self.stack.streaming)
        self._wait_for_service()
        self._wait_for_processor()
        self._watchdog.call(INSTALL)
        for account, credit_limit in workload.ACCOUNTS.items():
            self._watchdog.call("open_account", account, credit_limit)
        self._opening.append(Request("opening-bill", self._opening[0].target, workload.PROCESSOR, 100, payee="water"))
        for request in self._opening:
            request.response = self._watchdog.call(*request.call)
            check_response(request)
        for method in ("relay", "reconcile"):
            self._watchdog.call(method, attempts=ATTEMPTS)
        self._balances()  # Both raise Stopped if the audit would be unable to read its data.
        self._entries()

    def _kill_and_restart(self, seconds: float) -> None:
        stack, standby = self.stack, self.stack.lab.server(SECOND)
        victims: list[tuple[str, str, Any, Callable[[], None]]] = [
            (runs.SERVICE, _("killing the service"), stack.service, self._wait_for_service),
            (runs.PROCESSOR, _("killing the processor"), stack.processor, self._wait_for_processor),
            (runs.STANDBY, _("killing the standby"), standby, lambda: self._watchdog.ready(stack.streaming)),
        ]
        for victim, step, process, wait_until_ready in victims:
            self._show(step)
            self._killed_s[victim] = time.monotonic()
            process.kill()
            self._watchdog.sleep(OUTAGE * seconds)
            process.start()
            wait_until_ready()
            self._run_load(CALM * seconds)

    def _fail_over(self, seconds: float) -> None:
        if self._setup == runs.ASYNC:
            self._show(_("stalling replication"))
            self._replicated_s = time.monotonic()
            position = self.stack.wal_position()
            self._watchdog.ready(lambda: self.stack.standby_has(position))
            self.stack.stall_replication()
            self._watchdog.ready(lambda: not self.stack.replicating())
        self._run_load(LAG * seconds)
        self._show(_("killing the primary"))
        self._killed_s[runs.PRIMARY] = time.monotonic()
        self.stack.lab.kill(FIRST)
        self._primary_dead_s = time.monotonic()
        self._watchdog.sleep(OUTAGE * seconds)
        self.stack.lab.promote(SECOND)
        self._run_load(CALM * seconds / 2)

    def _reconcile_under_load(self, seconds: float) -> set[str]:
        """Reconcile, and return the keys of the completed requests that the ledger lacked beforehand."""
        self._show(_("reconciling"))
        requests, entries = self._requests_and_entries()
        unposted = {request.key for request in requests} - {key for key, _account, _amount in entries}
        # Contention may defeat this call, which is fine because `_drain` repeats it.
        self._watchdog.attempt("reconcile", slowness=LONG)
        self._traffic.samples.append((time.monotonic(), dict(self._query(BALANCES))))
        self._run_load(CALM * seconds / 2)
        return unposted

    def _drain(self) -> None:
        traffic = self._traffic
        traffic.finish()
        self._watchdog.responses(sys.maxsize, lambda: not any(client.is_alive() for client in traffic.clients))
        self._watchdog.returns("relay", lambda: not traffic.relay.is_alive())
        # Relay until two rounds in a row change nothing. One isn't enough, because its only payment may have timed out.
        sizes: list[tuple[int, int]] = []  # of the journal and the ledger, after each round
        for _round in range(RELAY_ROUNDS_MAX):
            self._watchdog.call("relay", slowness=LONG, attempts=ATTEMPTS)
            sizes.append((len(processor.read_journal(self.stack.folder)), len(self._entries())))
            if len(sizes) >= 3 and sizes[-1] == sizes[-3]:
                break
        # The relay may have sent a payment from the old primary's outbox after the first reconciliation.
        self._watchdog.call("reconcile", slowness=LONG, attempts=ATTEMPTS)

    def _measure(self, name: str, start_s: float, end_s: float, unposted: set[str]) -> runs.Run:
        completed, samples, errors = self._traffic.completed, self._traffic.samples, self._traffic.errors
        requests, entries = self._requests_and_entries()
        sent_before_failover = [request for request in requests if request.sent_s <= self._primary_dead_s]
        evidence = Evidence(
            requests=requests,
            records=processor.read_journal(self.stack.folder),
            entries=entries,
            balances=self._balances(),
            samples_before_failover=[balances for at_s, balances in samples if at_s <= self._primary_dead_s],
            samples_after_failover=[balances for at_s, balances in samples if at_s > self._primary_dead_s],
            at_risk={request.key for request in sent_before_failover if request.done_s >= self._replicated_s},
        )
        bugs, losses = audit(evidence)
        posted_since = unposted & {key for key, _account, _amount in evidence.entries}
        restored = [r.amount for r in evidence.records if r.status == processor.PAID and r.key in posted_since]
        latencies_ms = [1000 * (request.done_s - request.sent_s) for request in completed]
        responses_s = [request.done_s - start_s for request in completed]
        killed_s = {victim: at_s - start_s for victim, at_s in self._killed_s.items()}
        posted = sum(request.response == POSTED for request in completed)
        return runs.Run(
            setup=self._setup,
            service=name,
            duration_s=round(max(end_s - start_s, *responses_s), 3),
            posted=posted,
            rejected=len(completed) - posted,
            retried=sum(request.attempts > 1 for request in completed),
            p50_ms=round(metrics.percentile(latencies_ms, 0.5), 1),
            p99_ms=round(metrics.percentile(latencies_ms, 0.99), 1),
            kills=metrics.kills(killed_s, responses_s, end_s - start_s),
            timeline=metrics.timeline(responses_s, end_s - start_s),
            bugs=bugs,
            replication_losses=losses,
            restored=runs.Tally(len(restored), sum(restored)),
            errors=len(errors),
            last_error=errors[-1][1] if errors else "",
        )

    def _run_load(self, duration_s: float) -> None:
        """Let the clients work for at least this long, counting from their next response."""
        self._watchdog.responses(1)
        end_s = time.monotonic() + duration_s
        self._watchdog.responses(RESPONSES_MIN)
        self._watchdog.sleep(end_s - time.monotonic())

    def _wait_for_service(self) -> None:
        self._watchdog.ready(lambda: self._traffic.attempt(ADMIN, (PING,), self._watchdog.patience_s)[0] == OK)

    def _wait_for_processor(self) -> None:
        def responds() -> bool:
            with contextlib.suppress(TimeoutError):
                return processor.ProcessorClient(self.stack.folder).records() is not None
            return False

        self._watchdog.ready(responds)

    def _balances(self) -> dict[str, int]:
        balances = {name: self._watchdog.call("balance", name, attempts=ATTEMPTS) for name in workload.ACCOUNTS}
        for name, value in balances.items():
            if not isinstance(value, int):
                call = f"balance({name!r})"
                raise Stopped(_("`{call}` returned `{actual}` instead of a number of cents.", call=call, actual=value))
        return balances

    def _requests_and_entries(self) -> tuple[list[Request], list[tuple[str, str, int]]]:
        """Return the completed requests and then read the ledger. In both, a key identifies one request."""
        requests = [*self._opening, *self._traffic.completed]
        return callers.with_unique_keys(requests), callers.attribute(self._entries(), requests)

    def _entries(self) -> list[tuple[str, str, int]]:
        return [(key or "", account or "", amount or 0) for key, account, amount in self._query(ENTRIES)]

    def _query(self, query: str) -> list[Any]:
        try:
            with self.stack.connect(self._watchdog.patience_s) as db:
                return db.execute(query).fetchall()
        except psycopg.Error as error:
            raise Stopped(_("The audit couldn't read the `entries` table: {error}", error=describe(error))) from None
