"""Runs a learner's service on real PostgreSQL, deterministically: one call at a time, with a crash, or in a race.

A step is a SQL statement or a processor call. The learner's code waits at every step until the judge executes it,
and only one step runs at a time, so the result doesn't depend on the machine's speed.
"""

from __future__ import annotations

import importlib.util
import itertools
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING, NamedTuple, Self

from faultlab.checks.exercises.ledger.lane import Lane, Processor
from faultlab.checks.exercises.ledger.racing import Race, Scheduler, never_released
from faultlab.checks.exercises.ledger.steps import Call, Event, Outcome, Statement, shorten
from faultlab.checks.judging.subject import CallStopped, Gate, LocalChannel, Pending, Ref, SubjectError, SubjectLost
from faultlab.checks.judging.trial import Failed, NotHere, Trial
from faultlab.i18n import N_, _
from faultlab.live.postgres import untrusted

if TYPE_CHECKING:
    from faultlab.live.postgres.untrusted.sessions import Session

__all__ = ["Call", "Event", "Outcome", "QueryError", "Race", "Run"]

# The RPC server resolves this to `sql_service.Instance`.
SERVICE = Ref(("$service", "Instance"))
GATE = Gate("db")
CONTEXT_CHARS = 80  # how much of the schema to quote before an error
_STEPS_PER_BACKLOG_ITEM = 50


class Instance(NamedTuple):
    session: Session
    ref: Ref


class QueryError(Exception):
    """PostgreSQL rejected the auditor's query."""

    def __init__(self, error: untrusted.Error) -> None:
        super().__init__(shorten(error.message))
        self.sqlstate = error.sqlstate


class Run:
    """A fresh database with the schema of the trial's class. Creating the next one ends this one.

    Any method raises `Failed` if the service exceeds a limit or uses something that checks don't support."""

    def __init__(self, trial: Trial, processor: Processor) -> None:
        self.events: list[Event] = []
        self._subject, self._cls, self._processor = trial.subject, trial.objects[0], processor
        self._instances: dict[int, Instance] = {}
        self._lanes: list[Lane] = []
        self._process_ids = itertools.count()
        self._backlog = 0  # A call gets more steps for each item of the backlog.
        if importlib.util.find_spec("psycopg") is None:
            raise NotHere(N_("This check needs PostgreSQL. Run it on Binder or in a local installation."))
        with self._supervised():
            key, memo = ("ledger script", self._cls), self._subject.memo
            schema = memo[key] = memo.get(key) or self._subject.get(self._cls, "schema")
            if not isinstance(schema, str):
                raise Failed(_("`schema` must be a string of SQL, but it's {value}.", value=shorten(repr(schema))))
            if not Statement(schema).keyword:
                with self:  # the schema has no SQL, so this may be the starter code
                    self._stop_if_unwritten()
            try:
                self._database = untrusted.database()
            except OSError as error:
                raise NotHere(str(error)) from error
            try:
                self._database.reset(schema, self._subject.patience)
            except untrusted.SchemaError as error:
                raise Failed(_describe_schema_error(schema, error.error)) from None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _kind: object = None, error: object = None, *_raised: object) -> None:
        try:
            self.restart()
        finally:
            # A loop must not outlive its run, even after a kernel interrupt. The grader kills a lost process itself.
            is_lost = isinstance(error, SubjectLost) and not isinstance(error, CallStopped)
            if not is_lost or isinstance(self._subject._channel, LocalChannel):
                with self._supervised():
                    self._subject.attempt(SERVICE, "_stop_all")

    def restart(self) -> None:
        """Discard every instance, so that later calls can rely only on the database."""
        while self._instances:
            self._instances.popitem()[1].session.release()

    def call(self, call: Call, crash_after: int | None = None, instance: int = 0) -> Outcome:
        """Run a call to its end, or crash it after step `crash_after` (from 1) takes effect but before it responds.

        An instance serves later calls too, unless it crashes or leaves a transaction open."""
        with self._supervised():
            lane = self._start(instance, call)
            lane.crash_after = crash_after
            return _run_to_end(lane)

    def race(self, first: Call, second: Call, schedule: Sequence[int]) -> Race:
        """Overlap two calls, on instances 0 and 1. `interleavings.py` describes schedules."""
        with self._supervised():
            for index in (0, 1):
                self._instance(index)
            return Scheduler(lambda index: self._start(index, (first, second)[index])).run(schedule)

    def query(
        self, sql: str, params: Sequence[str | int] = (), *, rollback: bool = False
    ) -> list[tuple[str | None, ...]]:
        """Run one statement as the learner's role, with `$1` placeholders, and return its rows as text."""
        with self._supervised():
            session = self._database.session()
            try:
                if rollback:
                    session.run("BEGIN")
                session.send(sql.encode(), [str(value).encode() for value in params])
                result = session.wait()
            finally:
                session.release()
        if result is None:
            raise never_released()
        if result.error:
            raise QueryError(result.error)
        return result.rows

    def _int_constants(self, methods: Sequence[str]) -> list[int]:
        """Return the ints in these methods of the service, any of which could be a batch size."""
        with self._supervised():
            numbers = self._subject.attempt(self._instance(0).ref, "_numbers", list(methods)).value
        return [number for number in numbers if type(number) is int] if isinstance(numbers, list) else []

    def _stop_if_unwritten(self) -> None:
        """Let the starter code raise its NotImplementedError before we start a server for it."""
        pending = self._subject.start(SERVICE, "", self._cls, GATE)
        pending.wait()
        if pending.outcome and isinstance(ref := pending.outcome.value, Ref):
            pending = self._subject.start(ref, "call", "open_account", ("cash", None))
            pending.wait()
        if pending.outcome is None:
            pending.resume(None)
        elif (error := pending.outcome.error) and error.is_a("NotImplementedError"):
            raise SubjectError(error)

    def _instance(self, index: int) -> Instance:
        if index not in self._instances:
            session = self._database.session()
            event_count = len(self.events)
            pending = self._subject.start(SERVICE, "", self._cls, GATE, next(self._process_ids))
            outcome = _run_to_end(self._open_lane(index, session, pending, f"{self._cls!r}(db, processor)"))
            if outcome.error is not None:
                raise SubjectError(outcome.error)
            if outcome.left_open:
                raise Failed(_("`__init__` starts a transaction but doesn't end it."))
            if not isinstance(outcome.value, Ref):
                raise SubjectLost(_("its process sent an invalid response"))
            del self.events[event_count:]
            self._instances[index] = Instance(session, outcome.value)
        return self._instances[index]

    def _start(self, index: int, call: Call) -> Lane:
        session, ref = self._instance(index)
        self.events.append(Event(index, "call", str(call)))
        pending = self._subject.start(ref, "call", call.method, call.args)
        return self._open_lane(index, session, pending, str(call))

    def _open_lane(self, index: int, session: Session, pending: Pending, label: str) -> Lane:
        pending.label = label
        lane = Lane(index, session, pending, self._processor, self.events)
        lane._steps_max += _STEPS_PER_BACKLOG_ITEM * self._backlog
        self._lanes.append(lane)
        lane.advance()
        return lane

    @contextmanager
    def _supervised(self) -> Iterator[None]:
        """Keep RPC traffic out of the trial's call log, and leave no call paused, whatever happens."""
        watch, self._subject.watch = self._subject.watch, lambda kind, **what: None
        try:
            yield
        except untrusted.LimitExceeded as error:
            raise Failed(_("Your SQL was stopped: {reason}.", reason=error)) from error
        finally:
            lanes, self._lanes = self._lanes, []
            # Blocked statements go first, or they'd run as soon as their blockers roll back.
            for lane in sorted(lanes, key=lambda lane: not lane.blocked):
                if lane.outcome is None:
                    with suppress(SubjectLost):
                        lane.kill()
                if lane.outcome is None or lane.outcome.crashed or lane.outcome.left_open:
                    self._instances.pop(lane.index, None)
            self._subject.watch = watch


def _describe_schema_error(schema: str, error: untrusted.Error) -> str:
    """Quote the SQL before the error. A line number wouldn't help, because several classes' schemas are joined."""
    message = _("PostgreSQL rejected your schema: {error}.", error=shorten(error.message))
    if (position := error.diagnostics.get("P", "")).isdecimal():  # "P" is the error's position, from 1
        before = " ".join(schema[: int(position) - 1].split())[-CONTEXT_CHARS:]
        if before:
            message += " " + _("The error is right after this: {sql}", sql=before)
    return message


def _run_to_end(lane: Lane) -> Outcome:
    while lane.outcome is None:
        lane.step()
        if lane.blocked:
            raise never_released()
    return lane.outcome
