"""The chapters' tests start many PostgreSQL labs, and none of them is about `initdb`."""

from tests.initdb import initdb_once  # noqa: F401
