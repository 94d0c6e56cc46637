"""The database behind nbgrader's gradebook: how it is opened quickly, and how it moves to another one."""

from __future__ import annotations

import datetime
import os
from functools import lru_cache
from pathlib import Path
from typing import Any

import nbgrader.api
import sqlalchemy
from nbgrader.api import Assignment, Base, Gradebook, Student

from autograder.gradebook import ADDRESS
from autograder.nbgrader_patches import replace
from faultlab.i18n import _

CONNECT_S = 10
ROWS_AT_ONCE = 5_000


class NotMoved(Exception):
    """The gradebook stays where it is; the message says why in one line."""


def share_engines() -> None:
    """Each of nbgrader's steps opens the gradebook with a new engine, which compiles every query again: that takes
    longer than a simple submission takes to judge. Connections are still closed after each step."""
    replace(nbgrader.api, "create_engine", _engine)
    replace(Base.metadata, "create_all", _create_missing)


def _create_missing(bind: Any, **options: Any) -> None:
    """SQLAlchemy's own method asks for each table by itself."""
    if Base.metadata.tables.keys() - sqlalchemy.inspect(bind).get_table_names():
        sqlalchemy.MetaData.create_all(Base.metadata, bind, **options)


@lru_cache(maxsize=8)
def _engine(url: str, **options: Any) -> Any:
    return sqlalchemy.create_engine(url, **options)


def add_indexes(engine: Any) -> None:
    """Without them, finding the grades of one submission reads those of the whole class."""
    with engine.begin() as connection:
        for table in ("grade", "comment"):
            connection.exec_driver_sql(f"CREATE INDEX IF NOT EXISTS {table}_by_notebook ON {table} (notebook_id)")


def address(text: str) -> str:
    """What somebody typed, as nbgrader needs it."""
    try:
        url = sqlalchemy.make_url(text)
    except (sqlalchemy.exc.ArgumentError, ValueError):
        url = sqlalchemy.URL.create("unknown")
    if url.get_backend_name() in ("postgres", "postgresql"):
        url = url.set(drivername="postgresql+psycopg", query={"connect_timeout": str(CONNECT_S), **url.query})
        return str(url.render_as_string(hide_password=False))
    if url.drivername == "sqlite" and url.database not in (None, "", ":memory:"):
        return f"sqlite:///{Path(url.database).absolute()}"
    raise NotMoved(_("--db takes postgresql://user@host/database or sqlite:///file."))


def move(source: str, target: str, grading: Path, course_id: str) -> None:
    """Keep the gradebook at `target` from now on, with all that it has at `source`. Nothing is overwritten."""
    with Gradebook(target, course_id) as new, Gradebook(source, course_id) as old:
        if _has_entries(old):
            if _has_entries(new):
                text = _("That database has a gradebook already, and so has this course. Name an empty database.")
                raise NotMoved(text)
            _copy(old.db, new.db)
    default = grading / "gradebook.db"
    if target == f"sqlite:///{default}":
        (grading / ADDRESS).unlink(missing_ok=True)
        return
    half = grading / f".{ADDRESS}"
    # The address may hold a password.
    with open(half, "w", encoding="utf-8", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
        file.write(f"{target}\n")
    half.replace(grading / ADDRESS)
    if source == f"sqlite:///{default}":
        # Left under its name, it would go on showing old grades to whoever opens it.
        default.rename(grading / f"gradebook-until-{datetime.datetime.now():%F-%H%M%S}.db")


def _has_entries(gradebook: Gradebook) -> bool:
    return any(gradebook.db.query(table.id).first() for table in (Assignment, Student))


def _copy(old: Any, new: Any) -> None:
    """All tables in one transaction."""
    new.execute(Base.metadata.tables["course"].delete())
    for table in Base.metadata.sorted_tables:
        for rows in old.execute(table.select()).mappings().partitions(ROWS_AT_ONCE):
            new.execute(table.insert(), [dict(row) for row in rows])
    new.commit()
