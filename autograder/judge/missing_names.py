"""Why a name that a test asks for is not defined: seldom because nobody wrote it.

A cell that fails defines nothing, and the cells below it then fail for want of its names. What a learner needs to hear
is the first failure, not its last consequence.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Mapping

from autograder.submissions.cell_copies import defined_names

# What can define a name that does not stand in the cell.
UNSEEN = re.compile(r"import \*|\bexec\(|\bglobals\(|^\s*%?(run|pylab)\b(?!\s*[(=])", re.MULTILINE)
MISSING = re.compile(r"NameError(?: in \w+)?: name '(\w+)' is not defined")
NEWER = re.compile(r"\b(SyntaxError|IndentationError|ImportError|ModuleNotFoundError|AttributeError: module '[\w.]+')")


def undefined_in(message: str) -> str:
    """The name that a NameError in `message` is about, or "" if there's none."""
    missing = MISSING.search(message)
    return missing[1] if missing else ""


def failed_cell(name: str, failures: Mapping[int, str], sources: Mapping[int, str]) -> int | None:
    """The position of the first failed cell that defines or else mentions `name`, or of the cell that made it fail.

    `failures` and `sources` are keyed by position. Returns None if no failed cell could have defined the name."""
    if not name:
        return None
    in_order = sorted(failures)
    blamed = next((position for position in in_order if UNSEEN.search(sources[position])), None)
    asked: set[str] = set()
    while name and name not in asked:
        asked.add(name)
        word = re.compile(rf"\b{re.escape(name)}\b")
        mentions = (position for position in in_order if word.search(sources[position]))
        # A demo above an answer may mention it too.
        found = min(mentions, key=lambda position: name not in defined_names(sources[position]), default=None)
        if found is None:
            break
        blamed, name = found, undefined_in(failures[found])
        in_order = [position for position in in_order if position <= found]
    return blamed


def cause(name: str, failures: Mapping[int, str], sources: Mapping[int, str]) -> str:
    """The error of the `failed_cell`, or "" if there's none."""
    position = failed_cell(name, failures, sources)
    return "" if position is None else failures[position]


def is_of_newer_python(error: str, python: str) -> bool:
    """Whether an error here may be none in `python` ("3.12.1"; "" is no version), which then has to be newer than this
    one: a syntax, a module or a function of the standard library that came later."""
    return bool(python) and int(python.split(".")[1]) > sys.version_info.minor and bool(NEWER.search(error))
