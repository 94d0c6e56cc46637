"""The report on the capstone's halves, and the drill's result that it takes from a saved notebook."""

from __future__ import annotations

import html
import json
import re

import pytest
from nbformat.v4 import new_code_cell, new_output

from autograder.judge.runner import Private
from autograder.reports import portfolio
from autograder.reports.portfolio_drill import NoResult, saved_drill
from faultlab.authoring.build import ROOT
from faultlab.i18n import speaking
from faultlab.live.payments.results import MIME_TYPE, fingerprint

BANK, LEDGER = "capstone-banking", "capstone-ledger"
SAMPLE = json.loads((ROOT / "tests" / "unit" / "live" / "payments" / "sample.json").read_text("utf-8"))
BASE, SERVICE = "class Ledger:\n    pass", "class PaymentService(Ledger):\n    pass"
# Works in a notebook, but not with the stand-ins that the checks run with.
EXPERIMENT = "from faultlab.live import scratch_database\nscratch_database().execute('SELECT 1').fetchone()[0] + 1"
FORGED = "<b>forged result</b>"


def drill_cell(*sources, **changes):
    result = SAMPLE | {"sources": list(map(fingerprint, sources))} | changes
    output = new_output("display_data", {MIME_TYPE: result, "text/html": FORGED})
    return new_code_cell("pass", outputs=[output])


def answer(source):
    return new_code_cell(source, metadata={"nbgrader": {"solution": True}})


def found(*cells):
    with speaking("en"):
        return saved_drill({"cells": [*cells, None, {"outputs": [3, {"data": []}]}]}, cells)


def test_a_current_result_is_found_among_outdated_ones():
    cells = [answer(BASE + "\n"), answer(SERVICE), drill_cell(BASE, SERVICE, seed=7), drill_cell("old")]
    assert found(*cells).seed == 7


@pytest.mark.parametrize(
    ("cells", "says"),
    [
        ([answer(BASE)], "has no drill result"),
        ([answer(BASE), drill_cell(BASE, SERVICE, runs="many")], "malformed"),
        ([answer(BASE), drill_cell(runs=[], problem="It hung.")], "stopped before"),
        ([answer(BASE + " # edit"), drill_cell(BASE, SERVICE)], "has changed"),
        ([new_code_cell(BASE), answer(BASE + " # edit"), drill_cell(BASE, SERVICE)], "has changed"),
        ([answer(BASE), drill_cell(BASE)], "didn't run this notebook's PaymentService"),
        ([answer(BASE), drill_cell()], "didn't run this notebook's PaymentService"),
    ],
)
def test_any_other_result_is_refused(cells, says):
    with pytest.raises(NoResult, match=says):
        found(answer(SERVICE), *cells)


@pytest.fixture
def report(learners_course, monkeypatch):
    """Report on a tiny course whose two capstone halves are the counter exercise; its lines and its page's text."""
    tiny = learners_course
    monkeypatch.delitem(portfolio.EXHIBITS, BANK)
    monkeypatch.setenv("FAULTLAB_CHROMIUM", "/nowhere")
    monkeypatch.chdir(tiny.root)
    Private.load(tiny.root / "private")

    def run(argument, halves):
        for name in (BANK, LEDGER):
            tiny.write(tiny.root / "exercises" / "en" / name / f"{name}.ipynb", tiny.assignment())
            path = tiny.root / "work" / name / f"{name}.ipynb"
            path.unlink(missing_ok=True)
            if name in halves:
                tiny.write(path, halves[name])
        *lines, _no_pdf = portfolio.write_report(tiny.course(), argument)
        page = (tiny.root / lines[-1]).read_text("utf-8").partition("<body>")[2]
        assert "forged" not in page and "<script>alert" not in page
        return lines, " ".join(html.unescape(re.sub("<[^>]*>", " ", page)).split())

    return run


def ledger(tiny, ran=SERVICE):
    notebook = tiny.filled(more=[BASE, SERVICE, EXPERIMENT])
    notebook.cells.append(drill_cell(BASE, ran, software="<script>alert(1)</script>"))
    return notebook


@pytest.mark.sandbox
@pytest.mark.slow
@pytest.mark.essential
def test_both_halves_make_one_page_under_its_own_file_name(learners_course, report):
    tiny = learners_course
    lines, text = report(
        None, {BANK: tiny.filled(code=tiny.RIGHT.replace("return self.n", "return 0")), LEDGER: ledger(tiny)}
    )
    assert lines == ["work/reports/capstone.html"]
    assert "Work in progress. Passed 1 of 2" in text and "a counter starts at zero" in text and "(not met)" in text
    assert "without losing a cent" in text and "No one else has verified it" in text and "counter.limit" not in text
    assert "scratch_database" in text and "didn't finish" not in text
    order = ["Who did what", "Outbox relay", "Before and after", "What was verified", "Crash drill", "class Payment"]
    positions = list(map(text.rindex, order))
    assert positions == sorted(positions)


@pytest.mark.sandbox
@pytest.mark.slow
@pytest.mark.essential
def test_one_half_by_name_without_its_outdated_drill(learners_course, report):
    tiny = learners_course
    (warning, written), text = report(LEDGER, {BANK: tiny.filled(), LEDGER: ledger(tiny, ran="old code")})
    assert "Your code has changed since the saved drill ran." in warning
    assert written == "work/reports/capstone-ledger.html" and "online bank" not in text
    assert "There's no drill result for this version of the code." in text and "losing a cent" not in text


@pytest.mark.sandbox
@pytest.mark.slow
def test_the_report_says_how_keys_are_scoped(learners_course, report):
    notebook = learners_course.filled()
    notebook.cells.append(new_code_cell(BASE, id="ledger-idempotency"))
    _lines, text = report(LEDGER, {LEDGER: notebook})
    assert "Each request carries an idempotency key" in text
    assert "Keys are scoped to the paying account" in text


@pytest.mark.sandbox
@pytest.mark.slow
@pytest.mark.essential
def test_a_half_that_is_not_started_gets_one_line(learners_course, report):
    tiny = learners_course
    lines, text = report(None, {BANK: tiny.filled(), LEDGER: tiny.assignment()})
    assert len(lines) == 1
    assert "The payment service, on real PostgreSQL Not started yet." in text
    assert "Outbox relay" not in text and "The author wrote the schema" not in text
