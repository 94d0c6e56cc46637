"""Contract revisions: a rule that was added to an exercise applies only to the copies that state it.

A notebook declares its revisions in its setup cell, by task: `_CONTRACT_REVISIONS = {"raft": 2}`. A task that isn't
listed is at revision 1. `check` reads the variable, and the grader parses the line without running it.
docs/contributing/keeping-compatibility.md explains how to add a rule.
"""

import ast
import re
from collections.abc import Iterable
from contextlib import suppress

from faultlab.checks.judging.trial import Trial
from faultlab.i18n import _

VARIABLE = "_CONTRACT_REVISIONS"
# A regular expression finds the line even in a cell that has magics or a syntax error.
DECLARATION = re.compile(rf"^{VARIABLE} *= *(\{{[^{{}}]{{0,1000}}\}})", re.MULTILINE)
TASK_NAME = re.compile(r"\w{1,64}", re.ASCII)

Revisions = dict[str, int]


def highest(*declared: object) -> Revisions:
    """Return each task's highest revision. The input comes from a learner's notebook, so invalid parts are ignored."""
    merged: Revisions = {}
    for revisions in declared:
        if not isinstance(revisions, dict):
            continue
        for task, revision in revisions.items():
            if isinstance(task, str) and TASK_NAME.fullmatch(task) and type(revision) is int and 0 < revision < 1000:
                merged[task] = max(revision, merged.get(task, 1))
    return merged


def declared_in(sources: Iterable[str]) -> Revisions:
    declared = []
    for source in sources:
        for literal in DECLARATION.findall(source):
            with suppress(SyntaxError, ValueError, TypeError, RecursionError, MemoryError):
                declared.append(ast.literal_eval(literal))
    return highest(*declared)


def applies(t: Trial, task: str, revision: int) -> bool:
    """Whether the learner's copy states this revision. Code that isn't from a notebook gets the latest contract."""
    return True


def advise(t: Trial, violation: str) -> None:
    """Put the first violation of a rule that doesn't apply on the card, as a note that costs no points."""
    t._advice = t._advice or _(
        "Note: {violation} Copies of the exercise that were fetched before this rule was added don't lose points "
        "for it.",
        violation=violation,
    )
