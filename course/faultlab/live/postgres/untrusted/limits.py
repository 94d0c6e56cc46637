"""The limits on untrusted SQL. None of them relies on a setting that the role can change."""

import math
import time
from collections.abc import Callable, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Literal

from faultlab.i18n import _

MIB = 1 << 20

Kind = Literal["time", "deadline", "memory", "disk", "statement", "result", "traffic", "copy"]

# The grader sets these two: when the current check must end, and a command prefix that sandboxes the server.
DEADLINE_S: ContextVar[float] = ContextVar("deadline_s", default=math.inf)
LAUNCHER: ContextVar[Callable[[], Sequence[str]]] = ContextVar("launcher", default=tuple)
# Returns the time that's left. The grader replaces it to move the deadline when the machine gets busy.
_LEFT_S: ContextVar[Callable[[], float]] = ContextVar("left_s", default=lambda: DEADLINE_S.get() - time.monotonic())


class LimitExceeded(Exception):
    """The SQL did something that isn't allowed. The server is gone until the next `reset`."""


@dataclass(frozen=True)
class Limits:
    """What one server allows. `memory_mib` is per connection, and `disk_mib` covers the server's whole folder.
    `result_mib` includes notices. `traffic_mib` is the total of statements and results between two resets."""

    statement_s: float = 2.0
    memory_mib: int = 128
    disk_mib: int = 128
    statement_mib: int = 1
    result_mib: int = 1
    traffic_mib: int = 16

    def describe(self, kind: Kind) -> str:
        return {
            "time": _("a SQL statement ran for more than {seconds} s", seconds=f"{self.statement_s:g}"),
            "deadline": _("the check timed out"),
            "memory": _("a SQL statement needed more than {size} MiB of memory", size=self.memory_mib),
            "disk": _("the database needed more than {size} MiB of disk space", size=self.disk_mib),
            "statement": _("a SQL statement exceeded {size} MiB or 65,535 parameters", size=self.statement_mib),
            "result": _("a SQL statement returned more than {size} MiB of rows and notices", size=self.result_mib),
            "traffic": _("one test case exceeded {size} MiB of SQL statements and results", size=self.traffic_mib),
            "copy": _("COPY FROM STDIN and COPY TO STDOUT aren't available in checks, so use INSERT or SELECT"),
        }[kind]
