"""A throwaway PostgreSQL server for SQL that we don't trust. `docs/sandbox.md` lists what it stops.

The grader imports this package for every submission, and a browser can import it too, so the modules that need psycopg
load only when a server starts.
"""

from __future__ import annotations

import atexit
import os
import threading
from pathlib import Path
from typing import TYPE_CHECKING, Any

from faultlab.i18n import _
from faultlab.live.browser import IN_BROWSER
from faultlab.live.postgres import binaries, steps
from faultlab.live.postgres.untrusted.limits import LimitExceeded
from faultlab.live.postgres.untrusted.results import Column, Error, Result, SchemaError, Status
from faultlab.live.programs import fallback

if TYPE_CHECKING:
    import psycopg

    from faultlab.live.postgres.untrusted.throwaway import Database

__all__ = [
    "Column",
    "Error",
    "LimitExceeded",
    "Result",
    "SchemaError",
    "Status",
    "database",
    "discard",
    "scratch_database",
]

# By process and thread, so that neither a fork nor a concurrent job can share another's database.
_databases: dict[tuple[int, int], Database] = {}


def _working_programs() -> Path:
    """Return PostgreSQL's bin folder. Test an installed server first, so that no check has to wait for a download."""
    if not fallback.is_downloaded(binaries.programs() / "postgres"):
        from faultlab.live.postgres.untrusted.instance import _template

        _template()  # Starts the server once, and falls back to another build if that fails.
    return binaries.programs()


def database() -> Database:
    """This thread's database. Call `reset` before using it. Raises OSError with one line if there's no PostgreSQL."""
    owner = os.getpid(), threading.get_ident()
    if owner not in _databases:
        _working_programs()
        from faultlab.live.postgres.untrusted.throwaway import Database

        _databases[owner] = Database()
    return _databases[owner]


@atexit.register
def discard() -> None:
    if thread_database := _databases.pop((os.getpid(), threading.get_ident()), None):
        thread_database.close()


def scratch_database(schema: str = "") -> psycopg.Connection[Any]:
    """Create an empty PostgreSQL database, run the SQL script `schema` in it, and return an autocommit connection.

    You have the same privileges as in the checks. For a second connection to the same database, use
    `psycopg.connect(db.info.dsn, autocommit=True)`. The data is temporary: it's deleted some time after you close the
    last connection, and at the latest when the kernel exits."""
    if IN_BROWSER:
        raise steps.ServerFailed(_("PostgreSQL can't run in a browser, so this cell needs Binder or a local install."))
    try:
        _working_programs()
    except OSError as error:
        raise steps.ServerFailed(str(error)) from error  # A notebook shows this type without a traceback.
    from faultlab.live.postgres.untrusted import scratch

    return scratch.connect(schema)
