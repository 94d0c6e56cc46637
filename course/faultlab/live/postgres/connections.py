"""Connections to the labs' servers, which ignore the settings that the user has for their own databases.

libpq reads `PG*` variables while it connects, and no connection parameter overrides PGSERVICE or PGTZ. So we hide the
variables while any connection is opening. They come back afterward, because a gradebook in PostgreSQL may need them.
"""

import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import psycopg

_lock = threading.Lock()
_hidden: dict[str, str] = {}
_connecting = 0


def connect(**options: Any) -> psycopg.Connection[Any]:
    with _variables_hidden():
        # The servers don't ask for a password, but having one keeps libpq from reading ~/.pgpass.
        return psycopg.connect(password="unused", **options)


def remove_variables() -> dict[str, str]:
    """Remove the `PG*` variables from this process, and return them."""
    return {name: os.environ.pop(name) for name in list(os.environ) if name.startswith("PG")}


@contextmanager
def _variables_hidden() -> Iterator[None]:
    # Threads count themselves instead of holding the lock, so that a hung server delays only its own clients.
    global _connecting
    with _lock:
        _connecting += 1
        _hidden.update(remove_variables())
    try:
        yield
    finally:
        with _lock:
            _connecting -= 1
            if not _connecting:
                os.environ.update(_hidden)
                _hidden.clear()
