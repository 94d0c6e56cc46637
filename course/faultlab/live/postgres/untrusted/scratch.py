"""Databases for a learner's own experiments. They have a separate server, so they can't affect the checks."""

import atexit
import itertools
from functools import cache
from typing import Any

import psycopg

from faultlab.i18n import _
from faultlab.live.postgres import connections
from faultlab.live.postgres.untrusted.instance import DATABASE, LEARNER, PORT, Instance

UNUSED = """
    SELECT datname FROM pg_database d
    WHERE datname LIKE 'scratch%' AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE datid = d.oid)
"""

_database_numbers = itertools.count(1)


@cache
def _instance() -> Instance:
    instance = Instance({})
    atexit.register(instance.destroy)
    return instance


def connect(schema: str) -> psycopg.Connection[Any]:
    if not isinstance(schema, str):
        raise TypeError(_("schema must be a string of SQL, such as Ledger.schema"))
    # The learner opens further connections with psycopg itself, so hiding the variables from ours isn't enough.
    connections.remove_variables()
    instance = _instance()
    name = f"scratch{next(_database_numbers)}"
    instance.server.start()
    with instance.server.connect() as admin:
        for (unused,) in admin.execute(UNUSED).fetchall():
            admin.execute(f"DROP DATABASE {unused} WITH (FORCE)")
        admin.execute(f"ALTER ROLE {LEARNER} RESET ALL")
        admin.execute(f"CREATE DATABASE {name} TEMPLATE {DATABASE} STRATEGY FILE_COPY")
    options: dict[str, Any] = {"host": str(instance.room.path), "port": PORT, "user": LEARNER, "dbname": name}
    # As in the checks, the script runs on a separate connection, so a plain SET in it doesn't last.
    with connections.connect(**options, autocommit=True) as connection:
        connection.execute(schema)
    return connections.connect(**options, autocommit=True)
