"""The database behind nbgrader's gradebook: speedups, moving it to another database, and archiving a term."""

import datetime
import hashlib
import json
from collections.abc import Container, Mapping, Sequence
from functools import lru_cache
from pathlib import Path
from typing import Any

import nbgrader.api
import sqlalchemy
from nbgrader.api import Base, Gradebook, Student

from autograder.grades.gradebook import ADDRESS
from autograder.nbgrader_ext import copying
from autograder.nbgrader_ext.patches import replace
from faultlab.atomic import atomic_path, atomic_write
from faultlab.i18n import N_, _

CONNECT_S = 10  # the timeout for connecting to PostgreSQL
# Exists in `grading/` while a move is unfinished. "copies" lists the checksums of the copies it has made, and
# "from_file" says whether it started from gradebook.db.
MOVE_RECORD = ".gradebook.move"


class NotMoved(Exception):
    """The gradebook couldn't be moved. The message says why in one line."""


def share_engines() -> None:
    """Share one engine per URL, so that steps don't recompile their queries, which can take longer than judging."""
    replace(nbgrader.api, "create_engine", _engine)  # connections are still closed after each step
    replace(Base.metadata, "create_all", _create_missing)


def _create_missing(bind: Any, **options: Any) -> None:
    """Like `create_all`, but checks for existing tables with one query instead of one per table."""
    if Base.metadata.tables.keys() - sqlalchemy.inspect(bind).get_table_names():
        sqlalchemy.MetaData.create_all(Base.metadata, bind, **options)


def _engine(url: str, **options: Any) -> sqlalchemy.Engine:
    parsed = sqlalchemy.make_url(url)
    # A relative path or an in-memory database can mean a different gradebook each time.
    if parsed.get_backend_name() == "sqlite" and not Path(parsed.database or "").is_absolute():
        return sqlalchemy.create_engine(url, **options)
    return _shared_engine(url, **options)


@lru_cache(maxsize=8)
def _shared_engine(url: str, **options: Any) -> sqlalchemy.Engine:
    return sqlalchemy.create_engine(url, **options)


def add_indexes(engine: Any) -> None:
    """Index grades and comments by notebook, so that looking up one submission doesn't scan the whole class."""
    with engine.begin() as connection:
        for table in ("grade", "comment"):
            connection.exec_driver_sql(f"CREATE INDEX IF NOT EXISTS {table}_by_notebook ON {table} (notebook_id)")


def read_students(gradebook: Gradebook, columns: Sequence[str]) -> dict[str, dict[str, str | None]]:
    """Return these columns by student ID. Loading whole `Student` objects would also sum each one's grades."""
    rows = gradebook.db.query(Student.id, *(getattr(Student, column) for column in columns))
    return {student: dict(zip(columns, values, strict=True)) for student, *values in rows}


def write_students(gradebook: Gradebook, rows: Sequence[Mapping[str, Any]], existing: Container[str]) -> None:
    gradebook.db.bulk_insert_mappings(Student, [row for row in rows if row["id"] not in existing])
    gradebook.db.bulk_update_mappings(Student, [row for row in rows if row["id"] in existing])
    gradebook.db.commit()


def address(text: str) -> str:
    """Convert the user's `--db` argument to a URL for nbgrader. Raises NotMoved if it's invalid."""
    try:
        url = sqlalchemy.make_url(text)
    except sqlalchemy.exc.ArgumentError, ValueError:
        url = sqlalchemy.URL.create("unknown")  # rejected below
    if url.get_backend_name() in ("postgres", "postgresql"):
        url = url.set(drivername="postgresql+psycopg", query={"connect_timeout": str(CONNECT_S), **url.query})
        return str(url.render_as_string(hide_password=False))
    if url.drivername == "sqlite" and url.database not in (None, "", ":memory:"):
        return f"sqlite:///{Path(url.database).absolute()}"
    raise NotMoved(_("Invalid database URL for --db. Use postgresql://user@host/database or sqlite:///file."))


def move(source: str, target: str, grading: Path, course_id: str) -> None:
    """Copy the gradebook from `source` to `target`, and use it there from now on.

    The steps are to copy, switch the address, and rename gradebook.db. `MOVE_RECORD` makes them safe to repeat after an
    interruption. The only data that a move overwrites is its own earlier copy, if that is unchanged."""
    default_file = grading / "gradebook.db"
    default_url = f"sqlite:///{default_file}"
    if target.startswith("sqlite:///") and Path(target.removeprefix("sqlite:///")).resolve() == default_file.resolve():
        target = default_url
    if source == target or _read_move_record(grading).get("from_file"):  # an earlier move may be unfinished
        _retire_file(source, grading, course_id)
    if source == target:
        return
    with Gradebook(source, course_id) as old, copying.transaction(target) as new:
        if not _update_copy(old.db, new, grading, from_file=source == default_url):
            raise NotMoved(_("That database already contains a gradebook. Pass an empty database to --db."))
    if target == default_url:
        (grading / ADDRESS).unlink(missing_ok=True)
    else:
        with atomic_path(grading / ADDRESS) as temporary:
            temporary.touch(0o600)  # the address may hold a password
            temporary.chmod(0o600)
            temporary.write_text(f"{target}\n", encoding="utf-8")
    if source == default_url:
        _retire_file(target, grading, course_id)
    (grading / MOVE_RECORD).unlink(missing_ok=True)


def archive(url: str, path: Path, marker: str) -> None:
    """Copy the gradebook to a SQLite file, then remove its students, grades, and due dates. Assignments stay.

    Other writers wait in the meantime, so no grade falls between the two. `marker` is committed with the removal, which
    keeps a repeated call from overwriting the copy with the emptied gradebook."""
    tables = Base.metadata.tables
    with copying.transaction(url) as live:
        if live.execute(tables["course"].select().where(tables["course"].c.id == marker)).first():
            return
        with atomic_path(path) as temporary, copying.transaction(f"sqlite:///{temporary}") as copy:
            copying.copy(live, copy)
        for name in ("grade", "comment", "submitted_notebook", "submitted_assignment", "student"):
            live.execute(tables[name].delete())
        live.execute(tables["assignment"].update().values(duedate=None))
        live.execute(tables["course"].insert().values(id=marker))


def _retire_file(new_url: str, grading: Path, course_id: str) -> None:
    """Finish a move to `new_url` by renaming gradebook.db, which would otherwise keep serving stale grades.

    A file that isn't the move's source stays, unless it's identical. Raises NotMoved if both changed after the copy."""
    default_file = grading / "gradebook.db"
    record = _read_move_record(grading)
    if new_url == f"sqlite:///{default_file}":
        return  # The address never changed, so the record still identifies a copy that a later attempt may reuse.
    backup = grading / f"gradebook-until-{datetime.datetime.now():%F-%H%M%S}.db"
    should_rename = diverged = False
    with copying.transaction(new_url) as new:
        if default_file.exists():
            with Gradebook(f"sqlite:///{default_file}", course_id) as old:
                old_checksum, new_checksum = _checksum(old.db), _checksum(new)
                should_rename = record.get("from_file") or old_checksum == new_checksum
                # A Formgrader that was already running may have written to the file since the copy, so catch up.
                if should_rename and old_checksum != new_checksum:
                    only_new_changed = old_checksum in record["copies"] and new_checksum not in record["copies"]
                    if not only_new_changed:
                        diverged = not _update_copy(old.db, new, grading, from_file=True)
    if should_rename:
        default_file.rename(backup)
    if not default_file.exists():
        (grading / MOVE_RECORD).unlink(missing_ok=True)
    if diverged:
        text = N_(
            "The old and new gradebooks were both edited after the move. The old one is saved as {path}. Copy any "
            "grades you added to it into the new one, then run the command again."
        )
        raise NotMoved(_(text, path=backup))


def _update_copy(old: Any, new: sqlalchemy.Connection, grading: Path, from_file: bool) -> bool:
    """Bring `new` up to date with `old`. Returns False, and changes nothing, if `new` has data that we didn't copy."""
    copies = _read_move_record(grading).get("copies", [])
    if copying.has_entries(old):
        checksum = _checksum(new)
        is_current = checksum == _checksum(old)
        # Without a record, an identical database is taken for our copy only during the course's first move.
        is_ours = checksum in copies or (is_current and not any(grading.glob("gradebook-until-*")))
        if copying.has_entries(new) and not is_ours:
            return False
        copying.copy(old, new)  # even if it's current, because the checksum leaves out the revision (`spare.py`)
        copies.append(_checksum(new))
    # Written before the commit, so no copy ever exists without a record.
    atomic_write(grading / MOVE_RECORD, json.dumps({"copies": copies, "from_file": from_file}))
    return True


def _read_move_record(grading: Path) -> dict[str, Any]:
    try:
        return dict(json.loads((grading / MOVE_RECORD).read_bytes()))
    except FileNotFoundError, ValueError, TypeError:
        return {}


def _checksum(database: Any) -> str:
    """Return a digest of a gradebook's contents that doesn't depend on row order or on the database engine."""
    rows = (repr((table.name, *row)) for table in copying.data_tables() for row in database.execute(table.select()))
    return hashlib.sha256(b"".join(sorted(hashlib.sha256(row.encode()).digest() for row in rows))).hexdigest()
