"""The `db` that a learner's service gets in a check: the everyday subset of a psycopg connection in autocommit mode.

psycopg converts parameters and values here, next to the learner's code, so the judge only relays text. `binary` and
`prepare` are accepted and ignored. This file is copied into the sandbox. Import it lazily: the browser has no psycopg.
"""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from itertools import islice
from typing import Any, NamedTuple, Self

import psycopg
from psycopg import errors, pq
from psycopg._queries import PostgresQuery
from psycopg.adapt import AdaptersMap, Dumper, PyFormat, Transformer
from psycopg.rows import tuple_row
from psycopg.sql import Identifier

IDLE = pq.TransactionStatus.IDLE


class _TextTransformer(Transformer):  # type: ignore[misc,valid-type]
    """Dumps every parameter as text, where psycopg would choose binary for some types."""

    def dump_sequence(self, params: Sequence[Any], formats: Sequence[PyFormat]) -> Any:
        return super().dump_sequence(params, [PyFormat.TEXT] * len(params))


class _ByteaDumper(Dumper):
    """Without a libpq connection, psycopg's text dumper escapes for a string literal, which corrupts a parameter."""

    oid = psycopg.adapters.types["bytea"].oid

    def dump(self, obj: Any) -> bytes:
        return rf"\x{obj.hex()}".encode()


class Column(NamedTuple):
    name: str
    type_code: int


class _Result:
    """A statement's result, with the parts of `PGresult` that psycopg's row factories read."""

    def __init__(self, columns: list[Any] | None, rows: list[Any], tag: str, rowcount: int) -> None:
        self.status = pq.ExecStatus.COMMAND_OK if columns is None else pq.ExecStatus.TUPLES_OK
        self.columns = [Column(*column) for column in columns or ()]
        self.nfields = len(self.columns)
        self.rows, self.tag, self.rowcount = rows, tag, rowcount

    def fname(self, index: int) -> bytes:
        return self.columns[index].name.encode()


class _ConnectionInfo:
    encoding = "utf-8"

    def __init__(self, ask: Callable[..., Any]) -> None:
        self._ask = ask
        self.transaction_status = IDLE

    def __getattr__(self, name: str) -> Any:
        return _reject_attribute(self, psycopg.ConnectionInfo, "db.info", name)


class _Transaction:
    def __init__(self, connection: "Connection", savepoint_name: str | None, force_rollback: bool) -> None:
        self._ask = connection._ask
        self.connection, self.savepoint_name, self.force_rollback = connection, savepoint_name, force_rollback

    def __getattr__(self, name: str) -> Any:
        if name == "status":  # psycopg sets it on the object, so `_reject_attribute` wouldn't find it.
            self._ask("unsupported", "transaction.status")
        return _reject_attribute(self, psycopg.Transaction, "transaction", name)


class Connection:
    """`ask(kind, *args)` sends a request to the judge and returns its response."""

    connection = None  # Tells psycopg's adapters that there's no libpq connection to consult.

    def __init__(self, ask: Callable[..., Any]) -> None:
        self._ask = ask
        self._block_depth = 0
        self._transformer = _TextTransformer()
        self.adapters = AdaptersMap(psycopg.adapters)
        for kind in (bytes, bytearray, memoryview):
            self.adapters.register_dumper(kind, _ByteaDumper)
        self.info = _ConnectionInfo(ask)
        self.row_factory: Any = tuple_row
        self.closed = self.broken = False
        self.autocommit = True
        self.isolation_level: psycopg.IsolationLevel | None = None
        self.read_only: bool | None = None
        self.deferrable: bool | None = None

    def __setattr__(self, name: str, value: Any) -> None:
        if name in ("autocommit", "isolation_level", "read_only", "deferrable") and not self._is_idle():
            status = self.info.transaction_status.name
            raise errors.ProgrammingError(f"can't change {name!r} now: connection in transaction status {status}")
        if name == "isolation_level" and value is not None:
            value = psycopg.IsolationLevel(value)
        super().__setattr__(name, value)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("set_") and name.removeprefix("set_") in vars(self):  # such as `set_isolation_level`
            return lambda value: setattr(self, name.removeprefix("set_"), value)
        if name.endswith("Error") and hasattr(psycopg.Connection, name):
            return getattr(psycopg, name)
        return _reject_attribute(self, psycopg.Connection, "db", name)

    def __enter__(self) -> None:
        self._ask("unsupported", "with db")

    def __exit__(self, *_raised: object) -> None:
        """Python looks this up before it calls `__enter__`."""

    def cursor(self, name: str = "", *, row_factory: Any = None, binary: bool = False) -> "Cursor":
        if name:
            self._ask("unsupported", "db.cursor(name)")
        return Cursor(self, row_factory or self.row_factory)

    def execute(self, query: Any, params: Any = None, *, prepare: bool | None = None, binary: bool = False) -> "Cursor":
        return self.cursor().execute(query, params)

    def commit(self) -> None:
        self._end_transaction("commit")

    def rollback(self) -> None:
        self._end_transaction("rollback")

    @contextmanager
    def transaction(self, savepoint_name: str | None = None, force_rollback: bool = False) -> Iterator[Any]:
        is_outermost = self._is_idle()
        name = savepoint_name or None
        if name is None and not is_outermost:
            name = f"_pg3_{self._block_depth + 1}"  # psycopg's own naming scheme
        savepoint = Identifier(name).as_string(None) if name else None
        inner_savepoint = None if is_outermost else savepoint
        block = _Transaction(self, name, force_rollback)
        if is_outermost:
            self._begin()
        if savepoint:
            self._send(f"SAVEPOINT {savepoint}")
        self._block_depth += 1
        try:
            yield block
        except BaseException as error:
            self._exit_block(inner_savepoint, commit=False)
            if not isinstance(error, psycopg.Rollback) or error.transaction not in (None, block):
                raise
        else:
            self._exit_block(inner_savepoint, commit=not block.force_rollback)

    def _exit_block(self, savepoint: str | None, commit: bool) -> None:
        self._block_depth -= 1
        if savepoint is None:
            self._send("COMMIT" if commit else "ROLLBACK")
            return
        if not commit:
            self._send(f"ROLLBACK TO {savepoint}")
        self._send(f"RELEASE {savepoint}")

    def _is_idle(self) -> bool:
        return bool(self.info.transaction_status == IDLE)

    def _begin(self) -> None:
        clauses = ["BEGIN"]
        if self.isolation_level is not None:
            clauses.append("ISOLATION LEVEL " + self.isolation_level.name.replace("_", " "))
        if self.read_only is not None:
            clauses.append("READ ONLY" if self.read_only else "READ WRITE")
        if self.deferrable is not None:
            clauses.append("DEFERRABLE" if self.deferrable else "NOT DEFERRABLE")
        self._send(" ".join(clauses))

    def _end_transaction(self, command: str) -> None:
        if self._block_depth:
            raise errors.ProgrammingError(f"Explicit {command}() forbidden within a Transaction context.")
        if not self._is_idle():
            self._send(command.upper())

    def _execute(self, query: Any, params: Any) -> _Result:
        self._transformer = _TextTransformer(self)
        converted = PostgresQuery(self._transformer)
        converted.convert(query, params)
        if not self.autocommit and self._is_idle():
            self._begin()
        values = [None if value is None else bytes(value).decode() for value in converted.params or ()]
        return self._send(converted.query.decode(), values, converted.types)

    def _send(self, sql: str, params: Sequence[str | None] = (), types: Sequence[int] = ()) -> _Result:
        status, error, result = json.loads("".join(self._ask("sql", sql, list(params), list(types))))
        self.info.transaction_status = pq.TransactionStatus(status)
        if error:
            raise _database_error(*error)
        return _Result(*result)


class Cursor:
    _encoding = "utf-8"  # psycopg's row factories read this.

    def __init__(self, connection: Connection, row_factory: Any) -> None:
        self._ask = connection._ask
        self.connection = connection
        self.row_factory = row_factory
        self.arraysize = 1
        self.closed = False
        self._results: list[_Result] = []  # those that `nextset` hasn't reached yet
        self._set_result(None)

    def __getattr__(self, name: str) -> Any:
        return _reject_attribute(self, psycopg.Cursor, "cursor", name)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_raised: object) -> None:
        self.close()

    def close(self) -> None:
        self.closed = True

    @property
    def description(self) -> list[Column] | None:
        if self.pgresult and self.pgresult.status == pq.ExecStatus.TUPLES_OK:
            return self.pgresult.columns
        return None

    def execute(self, query: Any, params: Any = None, *, prepare: bool | None = None, binary: Any = None) -> Self:
        self._reset()
        self._set_result(self.connection._execute(query, params))
        return self

    def executemany(self, query: Any, params_seq: Iterable[Any], *, returning: bool = False) -> None:
        self._reset()
        db = self.connection
        with ExitStack() as cleanup:
            if db.autocommit and db._is_idle():  # psycopg pipelines the statements, which makes them one transaction
                db._send("BEGIN")
                cleanup.callback(db._send, "COMMIT")  # after an SQL error, this rolls back
            results = [db._execute(query, params) for params in params_seq]
        if returning:
            self._results = results
            self.nextset()
        else:
            self.rowcount = sum(max(0, result.rowcount) for result in results)

    def nextset(self) -> bool | None:
        if not self._results:
            return None
        self._set_result(self._results.pop(0))
        return True

    def fetchone(self) -> Any:
        return next(self, None)

    def fetchmany(self, size: int = 0) -> list[Any]:
        return list(islice(self, size or self.arraysize))

    def fetchall(self) -> list[Any]:
        return list(self)

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Any:
        self._require_open()
        if self.pgresult is None:
            raise errors.ProgrammingError("no result available")
        if self.description is None:
            raise errors.ProgrammingError(f"the last operation didn't produce records ({self.statusmessage})")
        cells = zip(self._loaders, next(self._rows), strict=True)
        make_row = self.row_factory(self)
        values = [None if text is None else loader.load(text.encode()) for loader, text in cells]
        return make_row(values)

    def _require_open(self) -> None:
        if self.closed:
            raise errors.InterfaceError("the cursor is closed")

    def _reset(self) -> None:
        self._require_open()
        self._results = []
        self._set_result(None)

    def _set_result(self, result: _Result | None) -> None:
        self.pgresult = result
        self.rowcount = result.rowcount if result else -1
        self.statusmessage = result.tag if result else None
        self._rows = iter(result.rows if result else ())
        get_loader = self.connection._transformer.get_loader
        self._loaders = [get_loader(column.type_code, pq.Format.TEXT) for column in self.description or ()]


def _reject_attribute(proxy: Any, real: type, label: str, name: str) -> Any:
    """Raise AttributeError, after telling the judge if the `real` psycopg class does have this attribute."""
    if not name.startswith("_") and hasattr(real, name):
        proxy._ask("unsupported", f"{label}.{name}")
    raise AttributeError(f"{real.__name__!r} object has no attribute {name!r}")


def _database_error(sqlstate: str, message: str, diagnostics: dict[str, str]) -> psycopg.Error:
    info: Any = {ord(code): text.encode() for code, text in diagnostics.items()}
    for label, field in ("DETAIL", "D"), ("HINT", "H"), ("CONTEXT", "W"):
        if text := diagnostics.get(field):
            message += f"\n{label}:  {text}"
    try:
        error_class = errors.lookup(sqlstate)
    except KeyError:
        error_class = errors.get_base_exception(sqlstate)
    return error_class(message, info=info)
