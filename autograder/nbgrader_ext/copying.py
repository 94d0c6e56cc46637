"""Copies a whole gradebook from one database to another, even between SQLite and PostgreSQL."""

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import sqlalchemy
from nbgrader.api import Base

ROWS_AT_ONCE = 5_000


@contextlib.contextmanager
def transaction(url: str) -> Iterator[sqlalchemy.Connection]:
    """Open a transaction on a gradebook with other writers locked out, and create any missing tables in it."""
    engine = sqlalchemy.create_engine(url, poolclass=sqlalchemy.NullPool)
    with engine.begin() as connection:
        is_postgres = engine.dialect.name == "postgresql"
        # The server may still be committing the copy of a killed attempt, including tables we can't see yet.
        lock = "SELECT pg_advisory_xact_lock(hashtext('faultlab'))" if is_postgres else "BEGIN IMMEDIATE"
        connection.exec_driver_sql(lock)
        Base.metadata.create_all(connection)
        if is_postgres:
            connection.exec_driver_sql(f"LOCK TABLE {', '.join(Base.metadata.tables)} IN EXCLUSIVE MODE")
        yield connection
        _stamp_version(connection)


def newest_schema() -> str:
    """Return the schema version for a new gradebook. nbgrader runs `alembic`, which is slow and may be off the PATH."""
    from alembic.script import ScriptDirectory
    from nbgrader.dbutil import ALEMBIC_DIR

    return ScriptDirectory(ALEMBIC_DIR).get_current_head() or ""


def _stamp_version(connection: sqlalchemy.Connection) -> None:
    """Record the schema version for `nbgrader db upgrade`. nbgrader only does that in a database with no tables."""
    if not sqlalchemy.inspect(connection).has_table("alembic_version"):
        connection.exec_driver_sql("CREATE TABLE alembic_version (version_num VARCHAR(32) NOT NULL)")
    if not connection.exec_driver_sql("SELECT 1 FROM alembic_version").first():
        # Fails on an older schema, which must not be labeled as current.
        for table in Base.metadata.sorted_tables:
            connection.execute(table.select().limit(0))
        insert = sqlalchemy.text("INSERT INTO alembic_version VALUES (:version)")
        connection.execute(insert, {"version": newest_schema()})


def copy(old: Any, new: sqlalchemy.Connection) -> None:
    for table in reversed(data_tables()):
        new.execute(table.delete())
    course = Base.metadata.tables["course"]
    existing_ids = new.scalars(course.select()).all()
    for row in old.execute(course.select().where(course.c.id.not_in(existing_ids))).mappings():
        new.execute(course.insert(), dict(row))
    for table in data_tables():
        for rows in old.execute(table.select()).mappings().partitions(ROWS_AT_ONCE):
            new.execute(table.insert(), [dict(row) for row in rows])


def copy_to_file(url: str, path: Path) -> None:
    with transaction(url) as live, transaction(f"sqlite:///{path}") as saved:
        copy(live, saved)


def restore(path: Path, url: str) -> bool:
    """Fill an empty gradebook from a SQLite file. Returns False, and changes nothing, if it isn't empty."""
    with transaction(url) as live:
        if has_entries(live):
            return False
        with transaction(f"sqlite:///{path}") as saved:
            copy(saved, live)
    return True


def data_tables() -> list[sqlalchemy.Table]:
    """Return every table except `course`, which gains a row whenever nbgrader sees a new course ID."""
    return [table for table in Base.metadata.sorted_tables if table.name != "course"]


def has_entries(database: Any) -> bool:
    return any(database.execute(table.select().limit(1)).first() for table in data_tables())
