"""Run a learner's code inside a panel. If it raises or hangs, the panel reports that and keeps working."""

import linecache
import sys
from pathlib import Path
from traceback import walk_tb

from faultlab.i18n import _
from faultlab.sim.limit import TimeLimit

PACKAGE = Path(__file__).parents[2]  # faultlab's own folder
LEARNER_TIME_MAX_S = 2.0
LEARNER_WAIT_MAX_S = 10.0


class LearnerTimeout(BaseException):
    """The learner's code ran too long. This is a BaseException so that their `except Exception` can't swallow it."""


def time_limit(work_s: float = LEARNER_TIME_MAX_S, wait_s: float = LEARNER_WAIT_MAX_S) -> TimeLimit:
    """Return a limit that stops an endless loop after `work_s` of CPU time, and a deadlock after `wait_s`.

    Use it as `time_limit().run(function)`. It works in whichever thread the kernel handles the browser's messages."""
    return TimeLimit(work_s, wait_s, LearnerTimeout, ends_on_any_hang=True)


def explain(error: BaseException) -> str:
    """Describe an exception in one line, quoting the innermost line of the learner's own code."""
    if isinstance(error, LearnerTimeout):
        message = _("Your code timed out. Check for an endless loop or a lock that's never released.")
    else:
        message = f"{type(error).__name__}: {error}" if str(error) else type(error).__name__
        message = " ".join(message.split())[:300]
    location = learner_location(error)
    return f"{message} ({location})" if location else message


def learner_location(error: BaseException) -> str:
    """Quote the innermost line of the learner's own code in a traceback, or return "" if it has none."""
    library_paths = (str(PACKAGE), sys.prefix, sys.base_prefix, "<frozen")
    for frame, line in reversed(list(walk_tb(error.__traceback__))):
        code = frame.f_code
        if not code.co_filename.startswith(library_paths):
            location = _("line {line} in {function}", line=line, function=code.co_qualname)
            source = linecache.getline(code.co_filename, line).strip()[:80]
            return f"{location}: {source}" if source else location
    return ""
