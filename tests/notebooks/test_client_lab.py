"""Chapter 3.2's lab: what the text says about its two clients, live and in the recording that a browser shows."""

import os

import pytest

from faultlab.live import browser, review_client
from faultlab.live.client_review import recording
from tests.notebooks.cells import defined

DEADLINE_S = 7
CARELESS = {
    *(("duplicate_write", scenario) for scenario in ("lost_reply", "reset_on_reuse", "hang")),
    *(("missed_deadline", scenario) for scenario in ("drip", "retry_after_hour")),
}
LOCKSTEP = ("lockstep", "herd")


@pytest.fixture
def clients():
    return defined("3.2-resilience", "budget", "slots", "http")


def found(review):
    return {(finding.kind, finding.scenario) for finding in review.findings}


@pytest.mark.slow
def test_the_payment_client_fails_and_the_price_client_passes(clients):
    payments, prices = (review_client(clients[name], deadline_s=DEADLINE_S) for name in ("charge", "get"))
    assert found(payments) - {LOCKSTEP} == CARELESS  # A busy machine can hide lockstep.
    assert prices and len(prices.seen.of("lost_reply")[0].attempts) == 2
    if os.environ.get("FAULTLAB_RECORD"):
        recording.save([payments.seen, prices.seen])


@pytest.mark.slow
@pytest.mark.thorough
def test_without_its_deadline_check_the_price_client_fails_on_the_dripping_body(clients):
    clients["read_body"] = lambda response, deadline: response.read()
    assert found(review_client(clients["get"], deadline_s=DEADLINE_S)) == {("missed_deadline", "drip")}


def test_a_browser_shows_the_recording_and_says_so(clients, monkeypatch, capsys):
    monkeypatch.setattr(browser, "IN_BROWSER", True)
    payments, prices = (review_client(clients[name], deadline_s=DEADLINE_S) for name in ("charge", "get"))
    assert found(payments) == CARELESS | {LOCKSTEP}
    assert prices and [doubt.scenario for doubt in prices.cant_tell] == ["herd"]
    assert capsys.readouterr().out.count("recorded run") == 2
