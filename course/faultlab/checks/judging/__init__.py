"""The framework that runs checks. docs/writing-checks.md explains how to write one.

A check runs test cases against a learner's code: visible examples in the notebook, and hidden ones too in the grader.
It reaches that code only through messages, so the same check works in a notebook and across the sandbox boundary. A
failing case is shrunk before it's shown. If a check itself crashes, that's a grader error, which never costs points.

Writing checks
    spec        object and function tasks, as a model of the contract; `templates` parses the lines of a test case
    runs        protocols: model checking and seeded runs
    schema      plans; `scoring` grades them, `quantities` parses their durations, and `sheet` shows the results
    batches     costly hidden cases that several checks share; `_swarm` has random fault schedules
    trial       the low-level API for hand-written checks
Running checks
    registry    finds a check by name
    custom      loads an instructor's own checks
    engine      turns a specification into checks; `program` runs their test cases next to the learner's code
    play        runs a check's test cases; `shrinker` minimizes a failure
    card        shows the verdict; `story` draws the calls of a hand-written check, and `side_by_side` draws SQL
    cell        `check` in a notebook; `_test_cells` parses the same call for the grader
    subject     the RPC client for the learner's code; `servant` is the server, and `scripts` has its stubs
"""

from faultlab.checks.judging.card import GRADER_ERROR, NOT_ATTEMPTED, PARTLY, RIGHT, STATUS_NAMES, WRONG, Verdict
from faultlab.checks.judging.cell import CheckFailed, check
from faultlab.checks.judging.engine import register_spec
from faultlab.checks.judging.play import judge
from faultlab.checks.judging.registry import Check, Schedule, find, names, register
from faultlab.checks.judging.spec import EVERY_RULE, Raises, Result, Spec, operation
from faultlab.checks.judging.templates import Code
from faultlab.checks.judging.trial import Failed, Trial, TrialClock

__all__ = [
    "EVERY_RULE",
    "GRADER_ERROR",
    "NOT_ATTEMPTED",
    "PARTLY",
    "RIGHT",
    "STATUS_NAMES",
    "WRONG",
    "Check",
    "CheckFailed",
    "Code",
    "Failed",
    "Raises",
    "Result",
    "Schedule",
    "Spec",
    "Trial",
    "TrialClock",
    "Verdict",
    "check",
    "find",
    "judge",
    "names",
    "operation",
    "register",
    "register_spec",
]
