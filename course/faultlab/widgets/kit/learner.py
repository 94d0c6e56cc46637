"""The learner's own class or function inside a panel: it may raise or hang, and the panel goes on and says so."""

from __future__ import annotations

import linecache
import sys
from pathlib import Path

from faultlab.i18n import _
from faultlab.sim.limit import TimeLimit

PACKAGE = Path(__file__).parents[2]
LEARNER_TIME_MAX_S = 2.0
LEARNER_WAIT_MAX_S = 10.0


class LearnerTimeout(BaseException):
    """The learner's code ran too long. Not an Exception, so that `except Exception` in a loop does not swallow it."""


def time_limit(work_s: float = LEARNER_TIME_MAX_S, wait_s: float = LEARNER_WAIT_MAX_S) -> TimeLimit:
    """`time_limit().run(function)` stops an endless loop in the learner's code after `work_s` of processor time, and a
    deadlock after `wait_s`, in whatever thread the kernel delivers the browser's message."""
    return TimeLimit(work_s, wait_s, LearnerTimeout)


def explain(error: BaseException) -> str:
    """An exception as one line for the learner: what, where in their code, and the text of that line."""
    if isinstance(error, LearnerTimeout):
        what = _("Your code timed out. Check for an endless loop or a lock that's never released.")
    else:
        what = f"{type(error).__name__}: {error}" if str(error) else type(error).__name__
        what = " ".join(what.split())[:300]
    place = _learner_frame(error)
    if place is None:
        return what
    function, line, source = place
    where = _("line {line} in {function}", line=line, function=function)
    return f"{what} ({where}: {source})" if source else f"{what} ({where})"


def _learner_frame(error: BaseException) -> tuple[str, int, str] | None:
    """The innermost frame that belongs neither to this package nor to an installed library."""
    found = None
    traceback = error.__traceback__
    while traceback is not None:
        code = traceback.tb_frame.f_code
        path = code.co_filename
        library = path.startswith((str(PACKAGE), sys.prefix, sys.base_prefix, "<frozen"))
        if not library:
            source = linecache.getline(path, traceback.tb_lineno).strip()[:80]
            found = (code.co_qualname if hasattr(code, "co_qualname") else code.co_name, traceback.tb_lineno, source)
        traceback = traceback.tb_next
    return found
