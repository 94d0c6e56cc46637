"""Verdicts for the results sidebar. The site has no grader, so there the button runs the checks in the kernel."""

from __future__ import annotations

import json
from typing import Any

from faultlab.checks.judging import cell
from faultlab.checks.judging.card import NOT_HERE, Verdict
from faultlab.i18n import _

MIME_TYPE = "application/vnd.faultlab.result"
# A task's checks share the results of its test cases, as they do in the grader (see `Subject.memo`).
_memo: dict[Any, Any] = {}


def describe(verdict: Verdict) -> dict[str, Any]:
    return {
        "status": verdict.status,
        "fraction": verdict.fraction,
        "title": _(verdict.title),
        "message": verdict.message,
        "hidden": verdict.hidden,
        "card": verdict.to_html(),
    }


def grade(source: str, scope: dict[str, Any], follows_check: bool) -> None:
    """Run a test cell's check on its visible and hidden cases, and send the result to the sidebar.

    `follows_check` says that none of the learner's cells has run since the previous call."""
    from IPython.display import display

    if not follows_check:
        _memo.clear()
    try:
        name, arguments = cell.parse_test(source)
    except cell.NotATest:
        verdict = Verdict("", NOT_HERE)
    else:
        objects = {argument: scope[argument] for argument in arguments if argument in scope}
        verdict = cell._judge(cell._find(name), arguments, objects, scope, hidden=True, memo=_memo)
    display({MIME_TYPE: json.dumps(describe(verdict))}, raw=True)
