"""Verdicts for the results sidebar. The site has no grader, so there the button runs the checks in the kernel."""

from __future__ import annotations

import json
from typing import Any

from faultlab.checks.judging import cell
from faultlab.checks.judging.card import NOT_HERE, Verdict
from faultlab.i18n import _

MIME_TYPE = "application/vnd.faultlab.result"


def describe(verdict: Verdict) -> dict[str, Any]:
    return {
        "status": verdict.status,
        "fraction": verdict.fraction,
        "title": _(verdict.title),
        "message": verdict.message,
        "hidden": verdict.hidden,
        "card": verdict.to_html(),
    }


def grade(source: str, scope: dict[str, Any]) -> None:
    """Run a test cell's check on its visible and hidden cases, and send the result to the sidebar."""
    from IPython.display import display

    try:
        name, arguments = cell.parse_test(source)
    except cell.NotATest:
        verdict = Verdict("", NOT_HERE)
    else:
        objects = {argument: scope[argument] for argument in arguments if argument in scope}
        verdict = cell._judge(cell._find(name), arguments, objects, scope, hidden=True)
    display({MIME_TYPE: json.dumps(describe(verdict))}, raw=True)
