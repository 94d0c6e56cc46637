"""Verdicts for the results sidebar. The site has no grader, so there the button runs the checks in the kernel."""

import json
import re
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any, TypedDict

from faultlab.checks.judging import stress
from faultlab.checks.judging.caps import with_caps
from faultlab.checks.judging.in_kernel import find_check, judge_here
from faultlab.checks.judging.registry import Check
from faultlab.checks.judging.results import verdict_json
from faultlab.checks.judging.results.card import NOT_HERE, Verdict
from faultlab.checks.judging.reuse import first_change, is_repeatable
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.i18n import _

MIME_TYPE = "application/vnd.faultlab.result"
STRESS_S = 60
# Matches "SyntaxError: invalid syntax (line 3: def f(:). " in a verdict's message.
SYNTAX_ERROR = re.compile(r"(?P<error>(?:Syntax|Indentation|Tab)Error: .+?) \(line (?P<line>\d+): (?P<code>.*?)\)\. ")
# Exceptions that always mean a bug. Any other may be one that the task asks for, raised at the wrong time.
PROGRAMMING_ERROR = re.compile(r"(?:Attribute|Index|Key|Name|Recursion|Type|UnboundLocal|ZeroDivision)Error: [^;\n]+")
# A traceback frame in the learner's code, rather than in the standard library or in this package.
FRAME = re.compile(r"File (?!.*/(?:lib/python|faultlab/(?:sim|checks)/)).*, line (\d+), in .*\n +(.+)")
# A task's checks share the results of its test cases, as they do in the grader (see `Subject.memo`).
_memo: dict[Any, Any] = {}
_cells: list[str] = []  # the notebook's cells at the latest click
_graded: dict[int, Verdict] = {}  # their verdicts so far, by position


def describe(verdict: Verdict) -> dict[str, Any]:
    return {**verdict_json.of(vars(verdict)), "crash": crash_in(vars(verdict)), "card": verdict.to_html()}


def crash_in(verdict: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the Python error or hang behind a failure, with its line number and source, or None.

    One crash often fails many checks. This reads the verdict's text, so it's only a hint and never affects a score."""
    if syntax := SYNTAX_ERROR.search(verdict["message"]):
        return {"error": syntax["error"], "line": int(syntax["line"]), "code": syntax["code"], "isSyntax": True}
    traceback = verdict.get("traceback", "")
    last_outcome = verdict["log"][-1][1] if verdict.get("log") else ""
    if not (frames := FRAME.findall(traceback)):
        return None
    location = {"line": int(frames[-1][0]), "code": frames[-1][1], "isSyntax": False}
    text = f"{traceback}\n{last_outcome}\n{verdict['message']}"
    if _("didn't return (an infinite loop or a deadlock)") in text:
        return {**location, "isHang": True}
    error = PROGRAMMING_ERROR.search(text)
    return {**location, "error": error[0]} if error else None


def begin(cells: Sequence[str]) -> None:
    """Start grading a notebook with these cells. The previous click's verdicts still hold above the first change."""
    unrepeatable = [position for position, verdict in _graded.items() if not is_repeatable(verdict)]
    end = min([first_change(_cells, cells), *unrepeatable])
    for position in [position for position in _graded if position >= end]:
        del _graded[position]
    _cells[:] = cells


def grade(position: int, scope: dict[str, Any], follows_check: bool, hidden: bool) -> None:
    """Run a test cell's check, with or without its hidden cases, and send the result to the sidebar.

    Pass `follows_check` if none of the learner's cells has run since the previous call, so results can be reused."""
    from IPython.display import display

    if not follows_check:
        _memo.clear()
    verdict = _graded[position] if position in _graded else _judge(_cells[position], scope, hidden)
    if hidden:
        _graded[position] = verdict
    display({MIME_TYPE: json.dumps(describe(verdict))}, raw=True)


def _judge(source: str, scope: dict[str, Any], hidden: bool) -> Verdict:
    try:
        name, arguments = parse_test(source)
    except NotATest:
        return Verdict("", NOT_HERE)
    objects = {argument: scope[argument] for argument in arguments if argument in scope}
    return judge_here(find_check(name), arguments, objects, scope, hidden=hidden, memo=_memo)


def apply_caps(points: Mapping[str, float]) -> None:
    """Once these checks have been graded, send the results that a task's cap changes, by check name."""
    from IPython.display import display

    verdicts = {verdict.check: verdict for verdict in _graded.values()}
    capped = with_caps(verdicts, points)
    changed = {name: describe(verdict) for name, verdict in capped.items() if verdict is not verdicts[name]}
    display({MIME_TYPE: json.dumps(changed)}, raw=True)


class StressReport(TypedDict):
    fraction: float
    progress: str
    summary: str  # what to show if the test ends here without a failure
    skipped: list[str]
    failure: Mapping[str, object] | None


def describe_stress(findings: stress.Findings, elapsed_s: float) -> StressReport:
    return StressReport(
        fraction=min(1.0, elapsed_s / STRESS_S),
        progress=stress.describe_progress(findings.tally, elapsed_s, STRESS_S),
        summary=stress.describe_survival(findings.tally),
        skipped=stress.describe_skipped(findings.skipped),
        failure=None if findings.failure is None else describe(findings.failure),
    )


class KernelStress:
    """A stress test on the site. The sidebar asks for one round at a time, so that it can cancel in between."""

    def __init__(self, test_cells: Sequence[str], scope: dict[str, Any]) -> None:
        self._test_cells, self._scope = test_cells, scope
        self._findings = stress.Findings()
        self._start_s = time.monotonic()

    def run_round(self) -> None:
        from IPython.display import display

        _memo.clear()
        self._findings.add(stress.run_round(self._test_cells, self._judge, with_examples=not self._findings.tally))
        report = describe_stress(self._findings, time.monotonic() - self._start_s)
        display({MIME_TYPE: json.dumps(report)}, raw=True)

    def _judge(self, check: Check, names: list[str], round_number: int, tally: Counter[str]) -> Verdict:
        objects = {name: self._scope[name] for name in names if name in self._scope}
        seeds = list(stress.seeds_of_round(check, round_number))
        return judge_here(check, names, objects, self._scope, hidden=True, seeds=seeds, memo=_memo, tally=tally)
