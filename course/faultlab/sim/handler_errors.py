"""Exceptions in handlers, as a learner sees them: the type, the message, and the line that raised.

A trace records an exception as a crash, and the run continues. The event holds only the type and the message, because
it must be the same on every machine. The line comes from the traceback, which is stored beside it as text.
"""

import os
import re
import sys
import warnings
from collections.abc import Iterable
from typing import NamedTuple

from faultlab.sim.error_text import error_text
from faultlab.sim.messages import joined

# Captures the file, the line number, and the source (if any) of `  File "a.py", line 7, in f\n    x += 1`.
FRAME = re.compile(r'^  File "(.+)", line (\d{1,9}), in .*(?:\n    (\S.*))?', re.MULTILINE)
ABSOLUTE_PATH = re.compile(r'(?<=^  File ")/.+(?=", line \d)', re.MULTILINE)
# The simulator and the standard library: if they raise, the mistake is in the line that called them.
LIBRARIES = tuple(os.path.dirname(file) + os.sep for file in (__file__, warnings.__file__))
LOCATION_CHARS_MAX = 160
WARNINGS_MAX = 3


class HandlerWarning(RuntimeWarning):
    """`simulate` found a mistake in a handler or a property. Filter this category if your nodes fail on purpose."""


class Location(NamedTuple):
    file: str
    line: int
    source: str  # "" if Python doesn't have the text

    def __str__(self) -> str:
        return f"{_file_name(self.file)}:{self.line}: {self.source}".removesuffix(": ")[:LOCATION_CHARS_MAX]


def _file_name(file: str) -> str:
    """Return the base name, or a label such as "In[3]" for a notebook cell, whose temporary file name means nothing."""
    try:
        return str(sys.modules["IPython"].get_ipython().compile.format_code_name(file)[1])
    except KeyError, AttributeError, TypeError:  # not in IPython, or not a cell
        return os.path.basename(file)


class HandlerError(NamedTuple):
    event: int  # its index in the trace
    node: str
    error: str  # a one-line description
    traceback: str

    def __str__(self) -> str:
        return joined([self.node, with_location(self.error, self.traceback)], ": ")


def location(traceback: str) -> Location | None:
    """Return a traceback's innermost line of protocol code. Failing that, return its first frame, or None."""
    frames = [Location(file, int(line), source) for file, line, source in FRAME.findall(traceback)]
    for frame in reversed(frames):
        if frame.source and not frame.file.startswith(LIBRARIES) and "site-packages" not in frame.file:
            return frame
    return frames[0] if frames else None


def without_folders(traceback: str) -> str:
    """Shorten each absolute path in a traceback to its file's name, or to its cell's label in a notebook."""
    return ABSOLUTE_PATH.sub(lambda path: _file_name(path[0]), traceback)


def with_location(error: str, traceback: str) -> str:
    """Append the line that raised `error`, as in `... [ping.py:7: self.count += 1]`."""
    origin = location(traceback)
    return error if origin is None else joined([error, f" [{origin}]"])


def warn(errors: Iterable[HandlerError]) -> None:
    """Issue a `HandlerWarning` for each of the first few lines that raised, however many nodes crashed there."""
    by_cause: dict[Location | str, list[HandlerError]] = {}
    for error in errors:
        by_cause.setdefault(location(error.traceback) or error.error, []).append(error)
    for cause, group in list(by_cause.items())[:WARNINGS_MAX]:
        nodes = ", ".join(dict.fromkeys(error.node for error in group))
        file, line = (cause.file, cause.line) if isinstance(cause, Location) else ("<simulate>", 0)
        # `warnings.warn` reports a line only once, so rerunning a notebook cell would hide the error again.
        text = error_text("{nodes} crashed: {error}", nodes=nodes, error=group[0].error)
        warnings.warn_explicit(text, HandlerWarning, file, line)
