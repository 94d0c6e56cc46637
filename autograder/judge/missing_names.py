"""Traces an undefined name back to the cell that failed to define it.

When a cell fails, its remaining definitions never run, so later cells fail with NameError. The learner needs to see
the root cause rather than the last error in that chain.
"""

import re
import sys
from collections.abc import Mapping

from autograder.submissions.cell_copies import defined_names

# Code that can define a name without mentioning it, such as `from x import *` or `%run x.py`.
UNSEEN = re.compile(r"import \*|\bexec\(|\bglobals\(|^\s*%?(run|pylab)\b(?!\s*[(=])", re.MULTILINE)
MISSING = re.compile(r"NameError(?: in \w+)?: name '(\w+)' is not defined")
# The errors that come from using a newer Python's syntax or standard library.
NEWER = re.compile(r"\b(SyntaxError|IndentationError|ImportError|ModuleNotFoundError|AttributeError: module '[\w.]+')")


def undefined_in(message: str) -> str:
    missing = MISSING.search(message)
    return missing[1] if missing else ""


def failed_cell(name: str, failures: Mapping[int, str], sources: Mapping[int, str]) -> int | None:
    """Return the position of the failed cell that left `name` undefined, or None if no such cell could define it.

    `failures` has each failed cell's error and `sources` has its code, both by position. If that cell failed with a
    NameError too, follow the chain upward."""
    if not name:
        return None
    # A cell that failed only because it uses the name is a symptom, such as a demo below an empty answer.
    candidates = [
        position
        for position in sorted(failures)
        if undefined_in(failures[position]) != name or name in defined_names(sources[position])
    ]
    # If no failed cell mentions the name, blame one that could have defined it anyway.
    root_cause = next((position for position in candidates if UNSEEN.search(sources[position])), None)
    visited: set[str] = set()
    while name and name not in visited:
        visited.add(name)
        name_pattern = re.compile(rf"\b{re.escape(name)}\b")
        mentions = [position for position in candidates if name_pattern.search(sources[position])]
        if not mentions:
            break
        # Prefer a definition, because a demo above the answer may mention the name too.
        root_cause = next((position for position in mentions if name in defined_names(sources[position])), mentions[0])
        name = undefined_in(failures[root_cause])
        candidates = [position for position in candidates if position <= root_cause]
    return root_cause


def is_of_newer_python(error: str, python: str) -> bool:
    """Return whether `error` might not occur in the notebook's version of `python` ("3.12.1", or "" if unknown)."""
    if not python:
        return False
    is_newer = int(python.split(".")[1]) > sys.version_info.minor
    return is_newer and NEWER.search(error) is not None
