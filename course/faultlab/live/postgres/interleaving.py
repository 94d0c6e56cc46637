"""Several sessions on one server, whose statements come in an order that is given: how two clients meet on one row.

1. A script has a statement on each line, with the session's name in front. Each session is a connection of its own.
2. The next line comes when the last one has its answer, or when its session waits for a lock. `pg_blocking_pids` says
   who holds that.
3. A session that waits can do nothing else, like any client. Its next statements come as soon as it has its answer.
4. Sessions that wait for each other will never have one. PostgreSQL looks for such a circle after a second, and ends
   one of them with an error.
5. At the end the connections are closed, and the server rolls back what they left open.
"""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from typing import NamedTuple

import psycopg
from psycopg.pq import ExecStatus, TransactionStatus

from faultlab.i18n import _
from faultlab.live.postgres.server import Server
from faultlab.live.postgres.steps import GONE, ROWS_SHOWN, WAITS, Refused

COLUMNS = "session", "statement", "answer"
LIMIT_S = 8.0  # for the whole script
POLL_S = 0.002
SESSIONS_MAX = 10
# A line that begins with one of these has no session's name in front.
WORDS_OF_SQL = (
    "abort alter and begin call commit copy create delete drop end explain for from grant group having insert into "
    "join limit lock merge on order or release reset returning revoke rollback savepoint select set show start table "
    "truncate update values where with"
)
QUOTED_OR_COMMENT = re.compile(r"""('[^']*'|"[^"]*")|--.*""")

Row = tuple[str, str, str]


class Turn(NamedTuple):
    """A line of a script."""

    session: str
    statement: str


def read(script: str) -> list[Turn]:
    """The lines of a script, without comments; Refused for one that does not say which session it belongs to."""
    if not isinstance(script, str):
        raise Refused(
            _(
                "Expected the script to be a string with one statement per line, but got {type}.",
                type=type(script).__name__,
            )
        )
    turns = []
    for n, line in enumerate(script.splitlines(), 1):
        text = QUOTED_OR_COMMENT.sub(lambda found: found[1] or "", line).strip().rstrip("; ")
        if not text:
            continue
        session, *rest = text.split(None, 1)
        if not re.fullmatch(r"\w+", session) or session.lower() in WORDS_OF_SQL.split():
            raise Refused(_("Line {n} has no session name. Add one at the start, as in 'A  {text}'.", n=n, text=text))
        if not rest:
            raise Refused(
                _("Line {n} has no statement. Add SQL after the session name {session}.", n=n, session=session)
            )
        turns.append(Turn(session, *rest))
    if not turns:
        raise Refused(_("The script is empty. Add a line such as 'A  SELECT 1'."))
    if len({turn.session for turn in turns}) > SESSIONS_MAX:
        raise Refused(_("The script has too many sessions. Use at most {n}.", n=SESSIONS_MAX))
    return turns


class _Session:
    """A connection that is asked without waiting for the answer."""

    def __init__(self, name: str, server: Server) -> None:
        self.name = name
        self.connection = server.connect(client_encoding="utf8")
        self.pid = self.connection.info.backend_pid
        self.waits = False
        self.later: list[str] = []  # what it will do when it has waited
        self._notices: list[str] = []
        self.connection.add_notice_handler(
            lambda notice: self._notices.append(f"{notice.severity}: {notice.message_primary}")
        )

    @property
    def in_transaction(self) -> bool:
        return self.connection.info.transaction_status in (TransactionStatus.INTRANS, TransactionStatus.INERROR)

    def send(self, statement: str) -> None:
        self.connection.pgconn.send_query(statement.encode())

    def answer(self) -> str | None:
        """What the server says to the statement; None as long as it has not said it."""
        asked = self.connection.pgconn
        asked.consume_input()
        if asked.is_busy():
            return None
        said = []
        while (result := asked.get_result()) is not None:
            if result.status in (ExecStatus.COPY_IN, ExecStatus.COPY_OUT, ExecStatus.COPY_BOTH):
                raise Refused(_("Scripts don't support COPY to or from the client. Use SELECT or INSERT instead."))
            said.append(_shown(result))
        notices, self._notices = self._notices, []
        return "\n".join([*notices, *said])


def _shown(result: psycopg.pq.abc.PGresult) -> str:
    """An answer as text: the rows, the command's tag, or the first line of an error."""
    if result.status == ExecStatus.FATAL_ERROR:
        return result.error_message.decode().strip().splitlines()[0].replace(":  ", ": ")
    if result.status != ExecStatus.TUPLES_OK:
        return (result.command_status or b"").decode()
    rows = []
    for row in range(min(result.ntuples, ROWS_SHOWN)):
        values = (result.get_value(row, column) for column in range(result.nfields))
        rows.append(" | ".join("NULL" if value is None else value.decode() for value in values))
    return "\n".join([*rows, *(["..."] if result.ntuples > ROWS_SHOWN else [])]) or "(0 rows)"


class _Stage:
    """The sessions of a script, while it plays."""

    def __init__(self, server: Server) -> None:
        self._server = server
        self._observer = server.connect()
        self._sessions: dict[str, _Session] = {}
        self._end_s = time.monotonic() + LIMIT_S

    def turn(self, name: str, statement: str) -> Iterator[Row]:
        """One line of the script, and the answers that it lets others have."""
        if name not in self._sessions:
            self._sessions[name] = _Session(name, self._server)
        session = self._sessions[name]
        session.later.append(statement)
        yield from self._go_on(session)
        yield from self._settle()

    def end(self) -> Iterator[Row]:
        """Close the connections one after the other, which may let others have their answers."""
        while self._sessions:
            session = next(session for session in self._sessions.values() if not session.waits)
            if session.in_transaction:
                yield session.name, "", GONE
            self._sessions.pop(session.name).connection.close()
            yield from self._settle()

    def clear(self) -> None:
        """Close what is open, whatever it does."""
        for session in self._sessions.values():
            if session.waits:
                session.connection.cancel_safe()
            session.connection.close()
        self._observer.close()

    def _go_on(self, session: _Session) -> Iterator[Row]:
        """Have a session do what it has to do, until it waits for another one."""
        while session.later and not session.waits:
            statement = session.later.pop(0)
            session.send(statement)
            session.waits = True
            while (answer := session.answer()) is None and not (holders := self._holders(session)):
                self._pause(session)
            session.waits = answer is None
            yield session.name, statement, WAITS.format(who=", ".join(holders)) if answer is None else answer

    def _settle(self) -> Iterator[Row]:
        """Bring the answers that somebody has waited for, until all who still wait do so for somebody who is free."""
        while waiting := [session for session in self._sessions.values() if session.waits]:
            for session in waiting:
                if (answer := session.answer()) is not None:
                    session.waits = False
                    yield session.name, "", answer
                    yield from self._go_on(session)
                    break
            else:
                if not self._without_end(waiting):
                    return
                self._pause(waiting[0])

    def _without_end(self, waiting: list[_Session]) -> set[str]:
        """Who waits for nobody, and has its answer at once, or for others of whom the same is true: a deadlock."""
        holders = {session.name: set(self._holders(session)) for session in waiting}
        while patient := {name for name, others in holders.items() if not others <= holders.keys()}:
            holders = {name: others for name, others in holders.items() if name not in patient}
        return set(holders)

    def _holders(self, session: _Session) -> list[str]:
        """The sessions for whose locks this one waits."""
        row = self._observer.execute("SELECT pg_blocking_pids(%s)", (session.pid,)).fetchone()
        return [other.name for other in self._sessions.values() if row and other.pid in row[0]]

    def _pause(self, session: _Session) -> None:
        if time.monotonic() > self._end_s:
            raise Refused(
                _(
                    "The script timed out after {s:g} s waiting for session {name}. Check for a slow "
                    "statement or an unreleased lock.",
                    s=LIMIT_S,
                    name=session.name,
                )
            )
        time.sleep(POLL_S)


def play(turns: list[Turn], server: Server) -> Iterator[Row]:
    """Carry out a script, and say what happened, in that order."""
    stage = _Stage(server)
    try:
        for session, statement in turns:
            yield from stage.turn(session, statement)
        yield from stage.end()
    finally:
        stage.clear()
