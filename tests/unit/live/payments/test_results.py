"""A drill's report: its verdict, its page, and its JSON. The sample is a real run of the reference solution."""

import copy
import json
import random
import re
from dataclasses import replace
from pathlib import Path

import pytest

from faultlab.formatting import money
from faultlab.i18n import speaking
from faultlab.live.payments.results import MIME_TYPE, DrillReport
from faultlab.live.payments.runs import NOT_PAID, Tally

DATA = json.loads(Path(__file__).with_name("sample.json").read_text(encoding="utf-8"))
REPORT = DrillReport.from_json(DATA)
NAIVE, SYNC, ASYNC = REPORT.runs


def test_the_saved_output_round_trips():
    bundle = json.loads(json.dumps(REPORT._repr_mimebundle_()))
    assert bundle[MIME_TYPE] == DATA
    assert "<svg" in bundle["text/html"] and "<script" not in bundle["text/html"]


def test_neither_the_naive_version_nor_replication_counts_against_the_service():
    assert REPORT and NAIVE.bugs and ASYNC.replication_losses
    text = REPORT.to_text()
    assert text.splitlines()[0].endswith(f"{SYNC.completed:,} requests through four crashes without losing a cent.")
    assert "✗ A bug in the naive version" in text and "△ The cost of asynchronous replication" in text


def test_a_bug_that_only_a_lossy_failover_shows_fails_the_drill():
    report = replace(REPORT, runs=(SYNC, replace(ASYNC, bugs={NOT_PAID: Tally(2, 123_405)})))
    assert not report
    assert report.to_text().splitlines()[0] == (
        "✗ PaymentService failed the audit with asynchronous replication, and the largest discrepancy is $1,234.05 "
        "(debited but neither paid nor refunded)."
    )


def test_a_run_that_stopped_leads_the_report_unless_it_was_the_naive_one():
    assert repr(DrillReport(problem="It hung.")) == "✗ It hung."
    stopped = replace(REPORT, runs=(SYNC,), problem="It hung.")
    assert not stopped and repr(stopped).startswith("✗ It hung.\n")
    without_naive = replace(REPORT, runs=(SYNC, ASYNC), problem="It hung.")
    assert without_naive and repr(without_naive).startswith("✓") and "It hung." in repr(without_naive)


def test_the_russian_page_has_no_english_left():
    with speaking("ru"):
        words = set(re.findall("[A-Za-z]{2,}", re.sub("<.*?>|&nbsp;", " ", REPORT.to_html())))
        assert money(123_405) == "1\u00a0234,05\u00a0$"
    assert words == {"PaymentService", "PostgreSQL", "fsync", "CPU", "seed"}


def test_the_learners_text_stays_text():
    text = "<img src=x>\x1b[2J"
    own = replace(SYNC, service=text, errors=1, last_error=text)
    report = replace(REPORT, runs=(own, ASYNC), problem=text, software=text)
    assert "<img" not in report.to_html() and "\x1b" not in report.to_html() + report.to_text()


def test_an_invalid_field_is_named():
    data = copy.deepcopy(DATA)
    data["runs"][1]["kills"][2]["at_s"] = float("nan")
    with pytest.raises(ValueError, match=re.escape("invalid `runs[1].kills[2].at_s`. Run the drill again.")):
        DrillReport.from_json(data)


def test_damaged_json_is_either_refused_in_one_line_or_shown():
    rng, outcomes = random.Random(0), set()
    values = [None, True, 0, -1, 1e-300, 2**53, 10**400, float("inf"), "", "sync", "\ud800", [], {}, [[]], {"x": {}}]
    for _case in range(300):
        parent, key = (root := [copy.deepcopy(DATA)]), 0
        while isinstance(child := parent[key], dict | list) and child and rng.random() < 0.9:
            keys = [*child, *["runs"] * 9] if "runs" in child else child
            parent, key = child, rng.choice(list(keys) if isinstance(child, dict) else range(len(child)))
        parent[key] = rng.choice(values)
        try:
            report = DrillReport.from_json(root[0])
        except ValueError as error:
            assert str(error).endswith("Run the drill again.")
            outcomes.add("refused")
        else:
            assert len((report.to_html() + report.to_text()).encode()) < 100_000
            outcomes.add("shown")
    assert outcomes == {"refused", "shown"}
