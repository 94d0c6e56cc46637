"""The gradebook's spare copy, `grading/gradebook.spare`, which keeps the gradebook from going back in time.

Only the gradebook has the extensions, manual scores, and comments that are in effect, so nothing else can rebuild it.

1. After a change, the gradebook gets the next revision number, and then the spare copy gets the change. So the
   gradebook has the same revision as its spare copy, or the next one if a save was interrupted.
2. Any other gradebook doesn't belong with the files in this folder. If it's empty, it's restored. Otherwise, someone
   put it there on purpose, so it's rejected and left as it is.

The spare copy is always a SQLite file. Databases other than SQLite and PostgreSQL don't get one.
"""

import contextlib
import shutil
import sqlite3
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from autograder import errors
from autograder.grades import gradebook
from autograder.grades.enrollment import EnrollmentError
from faultlab.atomic import atomic_path
from faultlab.i18n import N_, _
from faultlab.locks import locked

if TYPE_CHECKING:
    import psycopg

type Connection = sqlite3.Connection | psycopg.Connection

FILE = "gradebook.spare"
LOCK = ".spare.lock"
# The revision is a row in nbgrader's `course` table, so it follows the gradebook into a dump, a move, or an archive.
REVISION = "revision-"
POSTGRES_TABLES = "SELECT tablename FROM pg_tables WHERE schemaname = current_schema() ORDER BY tablename"
SQLITE_TABLES = "SELECT name FROM sqlite_master WHERE type = 'table'"
ENTRY_TABLES = (
    *("student", "assignment", "source_cell"),
    *("submitted_assignment", "submitted_notebook", "grade", "comment"),
)
MARKS = {"grade": ("manual_score", "extra_credit", "needs_manual_grade"), "comment": ("manual_comment",)}
OLDER = N_(
    "The gradebook {path} is older than the rest of the course, so it lacks recent scores and extensions. Move its "
    "file away or empty its database, and the next command will restore it from {spare}. To keep it as it is, delete "
    "{spare}."
)
NEWER = N_(
    "The gradebook {path} is newer than the rest of the course, so another copy of the course may be using it. To go "
    "back to this folder's own, move its file away or switch to an empty database. To keep it, delete {spare}."
)


class Spare:
    """The spare copy in the folder `grading`, for the gradebook at `url`."""

    def __init__(self, grading: Path, url: str) -> None:
        self.path = grading / FILE
        self._lock = grading / LOCK
        self._url = url
        self._name = gradebook.name_of(url)
        self._is_postgres = url.startswith("postgresql")
        self._is_supported = self._is_postgres or (url.startswith("sqlite:///") and "?" not in url)

    def check(self) -> None:
        """Apply rule 2. Raises EnrollmentError if the gradebook is rejected or unreadable."""
        if self._lead() in (0, 1):
            return
        from autograder.nbgrader_ext import copying  # imports nbgrader, which takes seconds

        with locked(self._lock):
            if (lead := self._lead()) in (0, 1):  # another process was saving or restoring
                return
            if not copying.restore(self.path, self._url):
                raise EnrollmentError(_(NEWER if lead > 0 else OLDER, path=self._name, spare=self.path))
        text = N_("The gradebook {path} was missing or empty, so it was restored from {spare}.")
        print(_(text, path=self._name, spare=self.path), file=sys.stderr, flush=True)

    def fingerprint(self) -> str:
        """Return a value that changes whenever the gradebook does."""
        if not self._is_postgres:
            return str(self._name.stat().st_mtime_ns) if self._name.exists() else ""
        with self._connect() as live:
            # `xmin` is the transaction that last wrote a row.
            query = "SELECT count(*), sum(xmin::text::bigint) FROM {}"
            tables = [table for table in _tables(live) if table in ENTRY_TABLES]
            return str([live.execute(query.format(table)).fetchall() for table in tables])

    def save(self, old_fingerprint: str | None = None) -> None:
        """Copy the whole gradebook, unless it still has `old_fingerprint` and the last save was completed."""
        if not self._is_supported:
            return
        self.check()
        with self._connect() as live:
            is_saved = 0 < self._saved_revision() == _revision_in(live) and self.fingerprint() == old_fingerprint
            if is_saved or not _has_entries(live):
                return
        with locked(self._lock), self._connect() as live:
            _set_revision(live, (self._saved_revision() or _revision_in(live)) + 1)
            with atomic_path(self.path) as temporary:
                if self._is_postgres:
                    from autograder.nbgrader_ext import copying

                    copying.copy_to_file(self._url, temporary)
                else:
                    # Unlike a copy of the file, this fails on corrupted pages, so the last good spare copy stays.
                    live.execute("VACUUM INTO ?", [str(temporary)])
                    shutil.copymode(self._name, temporary)

    def save_marks(self, ids: Sequence[str]) -> None:
        """Copy only the grades and comments with these IDs, which is fast enough for each of a grader's clicks."""
        self.check()
        with locked(self._lock):
            revision = self._saved_revision()
            if not revision or self._lead():  # the spare copy lacks more than these
                self.save()
                return
            with self._connect() as live, _connect_sqlite(self.path) as spare:
                _set_revision(live, revision + 1)
                for table, columns in MARKS.items():
                    select = f"SELECT {', '.join(columns)}, id FROM {table} WHERE id = "
                    select += "%s" if self._is_postgres else "?"
                    rows = [row for row_id in ids for row in live.execute(select, [row_id])]
                    assignments = ", ".join(f"{column} = ?" for column in columns)
                    spare.executemany(f"UPDATE {table} SET {assignments} WHERE id = ?", rows)
                _set_revision(spare, revision + 1)

    def _lead(self) -> int:
        """Return how many revisions the gradebook is ahead of its spare copy, or 0 if there's no copy."""
        if not (saved := self._saved_revision()):
            return 0
        with self._connect() as live:
            return _revision_in(live) - saved

    def _saved_revision(self) -> int:
        """Return 0 if there's no spare copy, or if it's unreadable. The next save then replaces it."""
        with contextlib.suppress(sqlite3.Error), _connect_sqlite(self.path) as spare:
            return _revision_in(spare) if self._is_supported else 0
        return 0

    @contextlib.contextmanager
    def _connect(self) -> Iterator[Connection]:
        try:
            with gradebook.connect_postgres(self._url) if self._is_postgres else _connect_sqlite(self._name) as live:
                yield live
        except sqlite3.Error as error:
            raise EnrollmentError(errors.of(error, self._name)) from error


def _connect_sqlite(path: Path) -> contextlib.closing[sqlite3.Connection]:
    """Open a database without creating it. A missing one reads as empty."""
    return contextlib.closing(sqlite3.connect(path if path.exists() else ":memory:", timeout=gradebook.PATIENCE_S))


def _tables(database: Connection) -> list[str]:
    query = SQLITE_TABLES if isinstance(database, sqlite3.Connection) else POSTGRES_TABLES
    return [name for (name,) in database.execute(query)]


def _has_entries(database: Connection) -> bool:
    if "course" not in _tables(database):  # it's new, or its schema is too old to use
        return False
    return bool(database.execute("SELECT id FROM assignment UNION ALL SELECT id FROM student LIMIT 1").fetchall())


def _revision_in(database: Connection) -> int:
    if "course" not in _tables(database):
        return 0
    rows = database.execute(f"SELECT id FROM course WHERE id LIKE '{REVISION}%'")
    return max((int(name.removeprefix(REVISION)) for (name,) in rows), default=0)


def _set_revision(database: Connection, revision: int) -> None:
    database.execute(f"DELETE FROM course WHERE id LIKE '{REVISION}%'")
    database.execute(f"INSERT INTO course (id) VALUES ('{REVISION}{revision}')")
    database.commit()
