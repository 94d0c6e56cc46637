"""Judges an exercise's solution with a hang in one function, for `bench_checks.py` to measure.

python looping_answers.py EXERCISE HANG [FUNCTION]

Fails unless a verdict names the function.
"""

import ast
import sys
import textwrap

from autograder.judge.job import Job, Settings
from autograder.judge.runner import Cell, Limits
from autograder.workflow.check import cells_of
from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS

FUNCTIONS = {
    "3.1-cap": "learn",
    "3.2-resilience": "_should_open",
    "3.3-backup": "roll_forward",
    "3.4-disaster-recovery": "act",
    "3.5-consensus": "on_vote",
    "3.6-consistency": "compare",
    "3.7-controller-responder": "choose",
    "3.8-operations": "should_page",
    "capstone-banking": "answer",
    "capstone-ledger": "post",
}
HANGS = {
    "none": "pass",
    "spin": "while True:\n    pass",
    "condition": "left, tries = 3, 0\nwhile left > 0:\n    tries += 1",
    "count": "import itertools\nfor _ in itertools.count():\n    pass",
    "allocate": "kept = []\nwhile True:\n    kept.append([0] * 1000)",
    "swallow": "while True:\n    try:\n        int('x')\n    except BaseException:\n        pass",
    "overshoot": "step = 0\nwhile step != 10:\n    step += 3",
    "deadlock": "import threading\nheld = threading.Lock()\nwith held:\n    with held:\n        pass",
    "sleep": "import time\ntime.sleep(3600)",
}


def with_hang(source: str, function: str, hang: str) -> str:
    """Put the hang at the top of each function with this name."""
    lines = source.split("\n")
    definitions = [node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.FunctionDef)]
    for node in sorted(definitions, key=lambda node: -node.lineno):
        if node.name == function:
            lines.insert(node.body[0].lineno - 1, textwrap.indent(hang, " " * node.body[0].col_offset))
    return "\n".join(lines)


def failures(exercise: str, hang: str, function: str) -> dict[str, str]:
    """Return the message of each check that fails."""
    cells = cells_of(build.in_language(build.read_source(build.ROOT / ASSIGNMENTS / f"{exercise}.md"), "en"))
    cells = [Cell(with_hang(c.source, function, HANGS[hang])) if "### BEGIN SOLUTION" in c.source else c for c in cells]
    verdicts = Job(cells, {}, "en", "", Settings(Limits(), 512, "", False, "", {})).run().judgement.verdicts
    return {verdict.check: verdict.message for verdict in verdicts.values() if not verdict}


if __name__ == "__main__":
    exercise, hang, function = [*sys.argv[1:], FUNCTIONS[sys.argv[1]]][:3]
    messages = failures(exercise, hang, function)
    if hang != "none" and not any(f"{function}, line " in message for message in messages.values()):
        sys.exit(f"No verdict names {function}: {messages}")
