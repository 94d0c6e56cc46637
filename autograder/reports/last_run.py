"""Reads an exercise's progress from the test results saved in its notebook, without running anything.

Each test cell displays a card that has its result as JSON or, in an older notebook, as the sign that starts its text.
The result reflects neither later edits nor hidden tests, so it's a measure of progress, not a grade.
"""

from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from autograder.submissions import sanitize

# The prefixes of a passed card and of all others. Copied from `results/card.py`, which is slow to import.
RIGHT, OTHERS = "✓ ", ("✗ ", "◐ ", "○ ", "? ")


class LastRun(NamedTuple):
    right: int  # how many tests passed
    tests: int


def last_run(notebook: Path) -> LastRun | None:
    """Count a saved notebook's tests and passes. Returns None if it's unreadable or no test has been run."""
    try:
        saved = sanitize.read(notebook.read_bytes())
    except OSError, sanitize.Ungradable, RecursionError:
        return None
    cells = saved.get("cells")
    tests = [cell for cell in cells if _is_test(cell)] if isinstance(cells, list) else []
    if not any(cell.get("execution_count") or cell.get("outputs") for cell in tests):
        return None
    return LastRun(right=sum(map(_has_passed, tests)), tests=len(tests))


def _is_test(cell: Any) -> bool:
    match cell:
        case {"cell_type": "code", "metadata": {"nbgrader": {"grade": True, "solution": False}}}:
            return True
    return False


def _has_passed(cell: dict[str, Any]) -> bool:
    passes = list(_passes(cell.get("outputs")))
    return bool(passes) and passes[-1]


def _passes(outputs: Any) -> Iterator[bool]:
    """Yield whether each card is a pass. A notebook stores text as either a string or a list of lines."""
    for output in outputs if isinstance(outputs, list) else ():
        match output:
            case {"data": {"application/vnd.faultlab.verdict+json": {"status": status}}}:
                if status != "not checked here":
                    yield status == "right"
            case {"output_type": "display_data", "data": {"text/plain": str(text) | [str(text), *_]}}:
                if text.startswith((RIGHT, *OTHERS)):
                    yield text.startswith(RIGHT)
