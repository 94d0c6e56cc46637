"""One connection to a guarded server, with the limits on time and on the size of requests and responses."""

import select
import socket
import struct
import time
from collections.abc import Callable, Sequence

import psutil

from faultlab.i18n import _
from faultlab.live.postgres.steps import ServerFailed
from faultlab.live.postgres.untrusted import instance, limits, protocol, results
from faultlab.live.postgres.untrusted.guard import Guard

FIRST_POLL_S, LAST_POLL_S = 0.001, 0.05  # The polling interval doubles from the first value up to the second.
TRUSTED_LIMIT_S = 30.0  # for logging in and for our own statements
_EXTENSIONS_MAX = 7  # how many times a busy machine can restart one request's time limit
CHUNK_BYTES = 1 << 16
MESSAGE_CHARS_MAX = 200
DISK_FULL, OUT_OF_MEMORY, IO_ERROR = "53100", "53200", "58030"  # SQLSTATE codes


class Connection:
    """Has at most one request in flight. `trusted` connections run only our own SQL, so they get more time."""

    def __init__(self, guard: Guard, role: str, *, trusted: bool = False) -> None:
        guard.check()
        self.guard = guard
        self.pid = 0
        self.status = results.Status.IDLE
        self.busy = False
        self._trusted = trusted
        self._remaining_s = 0.0  # of the current request's time limit
        self._extensions = 0
        self._response = protocol.Response()
        self._socket = socket.socket(socket.AF_UNIX)
        self._poll = select.poll()
        self._poll.register(self._socket, select.POLLIN)
        try:
            self._socket.connect(str(guard.instance.socket))
            self._send(protocol.startup(role, instance.DATABASE), TRUSTED_LIMIT_S)
            self.finish()
        except BaseException:
            self._socket.close()
            guard.check()
            raise
        self.pid = self._response.pid

    def close(self) -> None:
        self.guard.running.pop(self.pid, None)
        self._socket.close()

    def disconnect(self) -> None:
        """Close the connection and wait for its backend to exit, which releases the locks."""
        deadline_s = time.monotonic() + self.guard.limits.statement_s * self.guard.patience
        self._extensions = 0
        self.guard.running.setdefault(self.pid, object())  # An extension relies on the guard to limit CPU time.
        try:
            self._socket.shutdown(socket.SHUT_WR)
            while not self._poll.poll(LAST_POLL_S * 1000) or self._socket.recv(CHUNK_BYTES):
                if time.monotonic() > deadline_s:
                    if not self._is_starved():
                        raise TimeoutError
                    deadline_s = self._extend()
        except TimeoutError:
            self.guard.stop("time")
        except OSError:
            pass  # It's already gone.
        finally:
            self.close()

    def send(self, sql: bytes, params: Sequence[bytes | None] = (), types: Sequence[int] = ()) -> None:
        if max(len(params), len(types)) > protocol.PARAMETERS_MAX:
            self.guard.fail("statement")
        self._request(protocol.statement(_without_nul(sql), params, types))

    def run(self, script: str) -> results.Result:
        """Run a script and return the result of its last statement, or its first error."""
        self._request(protocol.script(_without_nul(script.encode(errors="surrogatepass"))))
        return self.finish()

    def require(self, script: str) -> list[tuple[str | None, ...]]:
        """Run a script of our own and return its last statement's rows. Raises ServerFailed if it fails."""
        result = self.run(script)
        if result.error:
            raise ServerFailed(result.error.message)
        return result.rows

    def finish(self) -> results.Result:
        result = self.wait(is_blocked=lambda: False)
        assert result is not None
        return result

    def wait(self, is_blocked: Callable[[], bool]) -> results.Result | None:
        """Return the request's result, or None once `is_blocked()`. Only time spent here counts toward the limit."""
        self.guard.check()
        deadline_s = time.monotonic() + self._remaining_s
        poll_s = FIRST_POLL_S
        try:
            while self.busy:
                if limits._LEFT_S.get()() <= 0:
                    self.guard.fail("deadline")
                if not self.read(poll_s):
                    if is_blocked():
                        return None
                    poll_s = min(2 * poll_s, LAST_POLL_S)
                if self.busy and time.monotonic() > deadline_s:
                    if not self._is_starved():
                        self.guard.fail("time")
                    deadline_s = self._extend()
        except BaseException:
            self.guard.stop()  # After an interrupt, we may have lost part of the response.
            raise
        finally:
            self._remaining_s = deadline_s - time.monotonic()
        return self._response.result

    def read(self, timeout_s: float = 0.0) -> bool:
        """Read more of the response. Return False if nothing arrived in time."""
        if not self._poll.poll(timeout_s * 1000):
            return False
        try:
            data = self._socket.recv(CHUNK_BYTES)
        except OSError:
            data = b""
        if not data:
            raise self._stop_after_disconnect(self._response.result.error)
        response = self._response
        try:
            response.feed(data)
        except ValueError, struct.error:
            raise self._stop_after_disconnect(None) from None
        self._count_traffic(len(data))
        if response.copying:
            self.guard.fail("copy")
        if response.size > self.guard.limits.result_mib * limits.MIB:
            self.guard.fail("result")
        if response.status is not None:
            self.guard.running.pop(self.pid, None)
            self.status, self.busy = response.status, False
            if response.result.error:
                self._fail_if_out_of_resources(response.result.error)
        return True

    def was_closed(self) -> bool:
        """Whether the server has ended this idle connection."""
        return bool(self._poll.poll(0))

    def _is_starved(self) -> bool:
        """Whether a response may be late only because the backend, or this process, had to wait for a CPU.

        A backend that's late because it's computing looks the same, but the guard limits its CPU time."""
        return self._extensions < _EXTENSIONS_MAX and (_is_runnable(self.pid) or bool(self._poll.poll(0)))

    def _extend(self) -> float:
        self._extensions += 1
        return time.monotonic() + self.guard.limits.statement_s * self.guard.patience

    def _request(self, request: bytes) -> None:
        self.guard.check()
        if self.busy:
            raise RuntimeError("the previous statement is still running")
        if len(request) > self.guard.limits.statement_mib * limits.MIB:
            self.guard.fail("statement")
        self._count_traffic(len(request))
        self.guard.running[self.pid] = object()  # A new token restarts the guard's count of CPU time.
        self._send(request, TRUSTED_LIMIT_S if self._trusted else self.guard.limits.statement_s)

    def _send(self, request: bytes, limit_s: float) -> None:
        self._response = protocol.Response()
        self._remaining_s = limit_s * self.guard.patience
        self._extensions = 0
        self.busy = self.guard.active = True
        try:
            if self._socket.gettimeout() != self._remaining_s:
                self._socket.settimeout(self._remaining_s)
            self._socket.sendall(request)
        except TimeoutError:
            self.guard.fail("time")
        except ConnectionError:
            pass  # The next read finds out why.

    def _count_traffic(self, size: int) -> None:
        if not self._trusted:
            self.guard.traffic += size
            if self.guard.traffic > self.guard.limits.traffic_mib * limits.MIB:
                self.guard.fail("traffic")

    def _stop_after_disconnect(self, error: results.Error | None) -> Exception:
        """Stop the server, and return the exception for a dropped connection.

        Untrusted SQL can end its own session, but then the server sends an `error`. Otherwise, we blame the server."""
        self.guard.stop()
        self.guard.check()
        if error is not None:
            self._fail_if_out_of_resources(error)
        if error is None or self._trusted:
            return ServerFailed(_("PostgreSQL stopped unexpectedly"))
        reason = " ".join(error.message[:MESSAGE_CHARS_MAX].split())
        return limits.LimitExceeded(_("PostgreSQL closed the connection: {reason}", reason=reason))

    def _fail_if_out_of_resources(self, error: results.Error) -> None:
        if error.diagnostics.get("R") == "exec_stmt_raise":  # "R" is the server function that reported it.
            return  # PL/pgSQL's RAISE can fake any SQLSTATE.
        if error.sqlstate == OUT_OF_MEMORY:
            self.guard.fail("memory")
        if error.message.endswith("File too large"):  # The `ulimit -f` error has no SQLSTATE of its own.
            self.guard.fail("disk")
        if error.sqlstate in (DISK_FULL, IO_ERROR):
            self.guard.stop()
            raise ServerFailed(error.message)


def _is_runnable(pid: int) -> bool:
    """Waiting for the disk counts too. Only Linux can tell: macOS reports even a sleeping process as running."""
    try:
        return psutil.LINUX and psutil.Process(pid).status() in (psutil.STATUS_RUNNING, psutil.STATUS_DISK_SLEEP)
    except psutil.Error:
        return False


def _without_nul(sql: bytes) -> bytes:
    """A NUL would end the string early, so swap it for a byte that PostgreSQL rejects as invalid UTF-8."""
    return sql.replace(b"\0", b"\xff")
