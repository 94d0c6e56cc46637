"""The sidebar's Tests tab: each check's visible test cases, with what the reference solution does in them.

The server runs this as a script, to keep a notebook's code out of its own process. It reads cells from standard input.
"""

import json
import re
import sys
from contextlib import redirect_stdout, suppress

from autograder.lab import Json
from faultlab.checks.judging import custom, stress
from faultlab.checks.judging.registry import find
from faultlab.checks.judging.specs.engine import _ENGINES
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.checks.judging.trial import Trial
from faultlab.i18n import _

Log = list[list[str]]  # a test case as [line of code, outcome] pairs
SHOWS_STATE = re.compile(r"copy\(|\.state\(\)")  # A CRDT's state is the learner's to design, so it stays hidden.


def describe(cells: list[Json]) -> Json:
    """Describe each built-in check, by name. Its `cases` have outcomes only in a solved notebook."""
    checks: dict[str, Json] = {}
    namespace: Json = {}
    for cell in cells:
        if cell["cell_type"] != "code" or not cell["metadata"].get("nbgrader"):
            continue
        source = "".join(cell["source"])
        if "### BEGIN SOLUTION" in source:
            # An instructor's own solution may need cells that don't run here.
            with suppress(Exception):
                exec(source, namespace)
        try:
            name, arguments = parse_test(source)
        except NotATest:
            continue
        if custom.is_built_in(name):
            checks[name] = {"title": _(find(name).title), "cases": _cases(name, list(arguments), namespace)}
            checks[name]["isStressable"] = stress.is_stressable(find(name))
    return checks


def _cases(name: str, arguments: list[str], namespace: Json) -> list[Log]:
    if name not in _ENGINES:  # only a check that's generated from a specification has example programs
        return []
    engine = _ENGINES[name]
    cases = engine.examples[name.partition(".")[2]]
    if any(argument not in namespace for argument in arguments):  # There's no solution to run, so no outcomes.
        return [[[line, ""] for line in case] for case in cases]
    trial = Trial(Subject(LocalChannel(namespace)), [named(argument) for argument in arguments], seed=0, hidden=False)
    logs = [engine._replay(trial, case) for case in cases]
    return [[[line, "" if SHOWS_STATE.search(line) else outcome] for line, outcome in log] for log in logs]


if __name__ == "__main__":
    with redirect_stdout(sys.stderr):
        descriptions = describe(json.load(sys.stdin))
    json.dump(descriptions, sys.stdout)
