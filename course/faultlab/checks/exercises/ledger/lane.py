"""Runs one call on one instance of the service, a step at a time. Nothing that the instance sends is trusted."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Protocol

from faultlab.checks.exercises.ledger.steps import Call, Event, Outcome, Statement, shorten, summary
from faultlab.checks.judging.subject import Pending, SubjectError, SubjectLost
from faultlab.checks.judging.trial import Failed
from faultlab.checks.runtime.wire import TEXT_MAX
from faultlab.i18n import N_, _, number
from faultlab.live.postgres.untrusted import Error, Result, Status

if TYPE_CHECKING:
    from faultlab.live.postgres.untrusted.sessions import Session

STEPS_MAX = 500
PAYMENT_CHARS_MAX = 5_000  # 1,200 bytes each for the account, the payee, and both halves of the processor's key
LIBPQ_STATUS = {Status.IDLE: 0, Status.IN_TRANSACTION: 2, Status.FAILED: 3}  # libpq's PGTransactionStatusType
# Statements that mean the same inside a transaction block, so their implicit commit can be a separate step.
SPLITTABLE = frozenset(
    {"SELECT", "VALUES", "TABLE", "INSERT", "UPDATE", "DELETE", "MERGE", "WITH", "CALL", "DO", "EXECUTE", "EXPLAIN"}
)
COMMITS_INSIDE, CANCELED = "2D000", "57014"  # the SQLSTATEs invalid_transaction_termination and query_canceled
_SYNTAX_ERROR = "42601"  # too general to identify a string of several statements without the message
DEADLOCK = Result(error=Error("40P01", "deadlock detected", {"S": "ERROR", "C": "40P01", "M": "deadlock detected"}))


class Processor(Protocol):
    def pay(self, key: str, account: str, payee: str, amount: int) -> str: ...

    def records(self) -> Any: ...


class Lane:
    """Between steps, the call has an `outcome`, is `blocked` on a lock, or is paused before `request`.

    With `splits_commits`, the implicit commit of an autocommit write is a step of its own, and `request` is None before
    it. `on_result` is called with each statement and its result."""

    def __init__(
        self, index: int, session: Session, pending: Pending, processor: Processor, events: list[Event]
    ) -> None:
        self.index = index
        self.session = session
        self.outcome: Outcome | None = None
        self.request: Statement | Call | None = None
        self.blocked = self.splits_commits = False
        self.crash_after: int | None = None
        self._steps_max = STEPS_MAX  # `Run` raises this for a backlog
        self.on_result: Callable[[Lane, Statement, Result], None] = lambda lane, statement, result: None
        self._pending, self._processor, self._events = pending, processor, events
        self._steps = 0
        self._statement = Statement("")
        self._wrapped = False  # whether we opened a transaction around `_statement`
        self._uncommitted: Result | None = None  # the result of a wrapped write, held back until its commit

    def step(self) -> None:
        if self._uncommitted is not None:
            self.session.send(b"COMMIT")
            self.poll()
            return
        self._steps += 1
        if self._steps > self._steps_max:
            text = N_(
                "`{call}` didn't finish within {count} SQL statements and processor calls. Look for an endless loop."
            )
            raise Failed(_(text, call=self._pending.label, count=number(self._steps_max)))
        request, self.request = self.request, None
        if isinstance(request, Statement):
            self._send(request)
        elif request is not None:
            self._call_processor(request)

    def poll(self) -> None:
        """Wait until the statement ends or PostgreSQL says that it's blocked."""
        if (result := self.session.wait()) is not None:
            self._finish(result)
        elif not self.blocked:
            self.blocked = True
            self._log("blocked", "COMMIT" if self._uncommitted else str(self._statement))

    def lose_deadlock(self) -> None:
        result = self.session.cancel()
        if result.error and result.error.sqlstate == CANCELED:
            result = DEADLOCK
        self._finish(result)

    def advance(self) -> None:
        """Run the learner's Python up to its next request."""
        self._pending.wait()
        remote_outcome = self._pending.outcome
        if remote_outcome is None:
            self.request = _parse(self._pending.arguments)
            return
        left_open = self.session.status != Status.IDLE
        self.outcome = Outcome(remote_outcome.value, remote_outcome.error, steps=self._steps, left_open=left_open)
        if left_open:
            self.session.release()
        if remote_outcome.error is not None and remote_outcome.error.is_a("NotImplementedError"):
            raise SubjectError(remote_outcome.error)
        self._log("return", "", shorten(str(remote_outcome)), failed=not remote_outcome.ok)

    def kill(self) -> None:
        """End the session and let the call unwind. If that's slow, move on: it can't affect anything now."""
        self.session.release()
        if self._pending.held is not None:
            self._pending.resume(None)

    def _send(self, statement: Statement) -> None:
        """Send a statement. If its implicit commit must be a separate step, open a transaction around it first."""
        is_autocommit = self.session.status == Status.IDLE
        self._statement = statement
        self._wrapped = self.splits_commits and is_autocommit and statement.keyword in SPLITTABLE
        if self._wrapped:
            self.session.run("BEGIN")
        sql, params, types = statement
        encoded = [None if text is None else text.encode(errors="replace") for text in params]
        self.session.send(sql.encode(errors="replace"), encoded, types)
        self.poll()

    def _finish(self, result: Result) -> None:
        self.blocked = False
        if self._uncommitted is not None:
            write_result, self._uncommitted = self._uncommitted, None
            if result.error or self._events[-1].lane != self.index:  # otherwise, the commit isn't worth a line
                self._log_result("commit", "COMMIT", result)
            self._return_result(result if result.error else write_result)
            return
        if self._wrapped and result.error:
            self.session.run("ROLLBACK")
            if result.error.sqlstate == COMMITS_INSIDE:
                # Unwrapped, the procedure would commit before the other lane could run, which would hide its races.
                message = _(
                    "Checks can't interleave a procedure that ends its own transaction. Remove COMMIT and ROLLBACK "
                    "from it, because the call is already one transaction."
                )
                raise Failed(message)
        self._log_result("sql", str(self._statement), result)
        if self._wrapped and not result.error:
            # A transaction has an ID only once it has written something. A read can commit right away.
            if self.session.run("SELECT pg_catalog.pg_current_xact_id_if_assigned()").rows != [(None,)]:
                self._uncommitted = result
                return
            committed = self.session.run("COMMIT")
            result = committed if committed.error else result
        self._return_result(result)

    def _return_result(self, result: Result) -> None:
        if error := result.error:
            if error.sqlstate == _SYNTAX_ERROR and "multiple commands" in error.message:
                raise Failed(_("In checks, `execute` takes one SQL statement at a time. Split it into separate calls."))
            response: list[Any] = [[error.sqlstate, error.message, error.diagnostics], None]
        else:
            # A lane can be paused for any length of time, so the learner's own timeouts would fire at random.
            for setting in self._statement.timeouts:
                self.session.run(f"RESET {setting}")
            response = [None, [result.columns, result.rows, result.tag, result.rowcount]]
        self.on_result(self, self._statement, result)
        # JSON text is much faster to send than nested values, but escaping can make it longer than one string may be.
        # The message is [transaction status, error, result], in which either the error or the result is null.
        text = json.dumps([LIBPQ_STATUS[self.session.status], *response], ensure_ascii=False)
        self._reply([text[start : start + TEXT_MAX] for start in range(0, len(text), TEXT_MAX)])

    def _call_processor(self, call: Call) -> None:
        try:
            value = getattr(self._processor, call.method)(*call.args)
        except TimeoutError as error:
            self._log("processor", f"processor.{call}", "TimeoutError", failed=True)
            self._reply(None, error)
        else:
            logged = value if call.method == "pay" else [tuple(row) for row in value]
            self._log("processor", f"processor.{call}", repr(logged))
            self._reply(value)

    def _reply(self, value: Any, error: Exception | None = None) -> None:
        if self._steps == self.crash_after:
            self.kill()
            self.outcome = Outcome(crashed=True, steps=self._steps)
            self._log("crash", "")
        else:
            self._pending.reply(value, error)
            self.advance()

    def _log_result(self, kind: str, text: str, result: Result) -> None:
        outcome = result.error.message if result.error else summary(result)
        self._log(kind, text, outcome, failed=result.error is not None)

    def _log(self, kind: str, text: str, outcome: str = "", failed: bool = False) -> None:
        self._events.append(Event(self.index, kind, shorten(text), shorten(outcome), failed))


def _parse(request: list[Any]) -> Statement | Call:
    match request:
        case ["sql", str(sql), list(params), list(types)] if (
            len(params) == len(types)
            and all(text is None or type(text) is str for text in params)
            and all(type(oid) is int and 0 <= oid < 1 << 32 for oid in types)
        ):
            return Statement(sql, tuple(params), tuple(types))
        case ["records"]:
            return Call("records")
        case ["pay", str(key), str(account), str(payee), int(amount)] if type(amount) is int:
            if len(key + account + payee) <= PAYMENT_CHARS_MAX:
                return Call("pay", (key, account, payee, amount))
            message = _("The arguments of `processor.pay` exceed {count} characters.", count=number(PAYMENT_CHARS_MAX))
        case ["pay", *args]:
            text = N_("`processor.pay` takes three strings (key, account, payee) and an int amount, but got {args}.")
            message = _(text, args=shorten(repr(tuple(args))))
        case ["unsupported", str(feature)]:
            text = N_("Checks don't support `{feature}`. Use `db.execute`, `db.cursor()`, and `db.transaction()`.")
            message = _(text, feature=feature[:80])
        case _:
            raise SubjectLost(_("its process sent an invalid response"))
    raise Failed(message)
