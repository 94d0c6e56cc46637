"""The plans that earlier releases' solutions wrote, with the keys of their time."""

import ast
import json
import re
from functools import cache
from pathlib import Path
from typing import Any

from faultlab.checks.designs import MODULES

PLANS = "|".join([*MODULES, "CALENDAR", "ARCHITECTURE", "RUNBOOK", "TESTS"])


@cache
def reference_plans(release: Path) -> dict[str, Any]:
    """A release's plans, and the constants next to them, by variable name."""
    exercises = json.loads((release / "solved.json").read_text("utf-8")).values()
    sources = [cell["source"] for cells in exercises for cell in cells if cell["cell_type"] == "code"]
    plans: dict[str, Any] = {}
    for source in filter(re.compile(rf"^({PLANS}) \+?= ", re.MULTILINE).search, sources):
        for statement in ast.parse(source).body:
            is_import = isinstance(statement, ast.Import | ast.ImportFrom) and "faultlab" not in ast.unparse(statement)
            if is_import or isinstance(statement, ast.Assign | ast.AugAssign | ast.FunctionDef):
                exec(ast.unparse(statement), plans)
    return plans
