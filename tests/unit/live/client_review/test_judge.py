"""The verdicts and the report, on made-up observations."""

import json
import random
from itertools import accumulate
from urllib.parse import unquote

import pytest

from faultlab.authoring import badge
from faultlab.i18n import LANGUAGES, speaking
from faultlab.live import ClientReview
from faultlab.live.client_review.advice import ADVICE, link_from_notebook, link_to
from faultlab.live.client_review.judge import Kind, judge
from faultlab.live.client_review.observations import Attempt, Call, Key, Observations
from faultlab.live.client_review.scenarios import HERD, HERD_SIZE, SCENARIOS
from tests.notebooks.cells import _cells

CANT_TELL = None


def observed(*calls, method="POST", path="/"):
    return Observations("charge", method, path, 10, "Idempotency-Key", "", calls)


def call(scenario, *retries, asked_wait_s=0, duration_s=None, has_returned=True, **fields):
    """Each retry is a time, or a time and the attempt's other fields."""
    answers = SCENARIOS[scenario]
    attempts = [Attempt(0, answers.first, asked_wait_s=asked_wait_s)]
    for retry in retries:
        at_s, details = retry if isinstance(retry, tuple) else (retry, {})
        attempts.append(Attempt(at_s, answers.retries, **details))
    return Call(scenario, tuple(attempts), duration_s or attempts[-1].at_s, has_returned, allowance_s=1, **fields)


def kinds(*calls, **options):
    return [verdict.kind for verdict in judge(observed(*calls, **options))]


def herd(waits):
    return [call(HERD, *accumulate(waits())) for _ in range(HERD_SIZE)]


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_not_retrying_is_never_a_finding(scenario):
    assert kinds(call(scenario, asked_wait_s=4)) == []


@pytest.mark.parametrize("scenario", ["lost_reply", "reset_on_reuse", "hang", "drip"])
@pytest.mark.parametrize(
    ("method", "retry", "expected"),
    [
        ("POST", {}, [Kind.DUPLICATE_WRITE]),
        ("PATCH", {}, [Kind.DUPLICATE_WRITE]),
        ("POST", {"key": Key.NEW}, [Kind.DUPLICATE_WRITE]),
        ("POST", {"key": Key.REPEATED}, []),
        ("POST", {"follows_read": True}, [CANT_TELL]),
        ("GET", {}, []),
        ("PUT", {}, []),
        ("DELETE", {}, []),
    ],
)
def test_a_resent_write_is_a_duplicate_unless_it_is_safe(scenario, method, retry, expected):
    assert kinds(call(scenario, (1, retry)), method=method) == expected


def test_resending_a_rejected_write_without_a_key_is_only_a_doubt():
    assert kinds(call("outage", 1, 2)) == [CANT_TELL]
    assert kinds(call("outage", (1, {"key": Key.REPEATED}))) == kinds(call("outage", 1), method="GET") == []
    assert kinds(call("lost_reply", 1), call("outage", 1)) == [Kind.DUPLICATE_WRITE]


def test_a_duplicate_counts_only_the_writes_that_took_effect_and_names_a_likely_key():
    resent = call("hang", 1, (2, {"key": Key.REPEATED}), 3, likely_key_header="x-request-id")
    [verdict] = judge(observed(resent))
    assert "took effect 3 times" in verdict.evidence and "x-request-id" in verdict.evidence


@pytest.mark.parametrize(
    ("duration_s", "has_returned", "expected"),
    [
        (10.2, True, []),
        (10.9, True, [CANT_TELL]),
        (11.1, True, [Kind.MISSED_DEADLINE]),
        (12, False, [Kind.MISSED_DEADLINE]),
    ],
)
def test_a_call_is_late_only_beyond_what_the_machine_explains(duration_s, has_returned, expected):
    assert kinds(call("hang", duration_s=duration_s, has_returned=has_returned)) == expected


@pytest.mark.parametrize(
    ("scenario", "asked_wait_s", "waited_s", "expected"),
    [
        ("retry_after_seconds", 4, 3.99, []),
        ("retry_after_seconds", 4, 3.5, [Kind.EARLY_RETRY]),
        ("retry_after_date", 4.99, 4, []),
        ("retry_after_date", 4.2, 3, [Kind.EARLY_RETRY]),
        ("retry_after_hour", 3600, 5, [CANT_TELL]),
    ],
)
def test_a_retry_is_early_beyond_rounding(scenario, asked_wait_s, waited_s, expected):
    assert kinds(call(scenario, waited_s, asked_wait_s=asked_wait_s)) == expected


def test_one_different_request_after_a_400_may_be_a_fallback_but_two_are_retries():
    changed = 1, {"is_changed": True}
    assert kinds(call("permanent_error", 1)) == [Kind.RETRIED_PERMANENT_ERROR]
    assert kinds(call("permanent_error", changed)) == [CANT_TELL]
    assert kinds(call("permanent_error", changed, changed)) == [Kind.RETRIED_PERMANENT_ERROR]


@pytest.mark.parametrize(
    ("scenario", "kind"), [("permanent_error", Kind.RETRIED_PERMANENT_ERROR), ("retry_after_seconds", Kind.EARLY_RETRY)]
)
def test_a_client_that_may_have_timed_out_during_a_stall_is_not_accused(scenario, kind):
    hang = call("hang", (0.6, {"key": Key.REPEATED}))
    assert kinds(hang, call(scenario, 0.6, asked_wait_s=4, stall_s=0.05)) == [kind]
    assert kinds(hang, call(scenario, 0.6, asked_wait_s=4, stall_s=0.5)) == [CANT_TELL]


def test_a_request_that_never_arrives_proves_nothing():
    assert kinds(Call("hang", (), 0, False)) == [CANT_TELL]


BACKOFFS = [[1], [5], [0, 0.5, 1], [1, 2], [0.5, 1, 2], [1, 1, 1, 1], [0.1, 0.2, 0.4, 0.8, 1.6]]
JITTERS = {
    "full": lambda rng, wait_s: rng.uniform(0, wait_s),
    "10 percent": lambda rng, wait_s: wait_s * rng.uniform(0.9, 1.1),
    "0.1 s": lambda rng, wait_s: wait_s + rng.uniform(0, 0.1),
    "whole seconds": lambda rng, wait_s: wait_s + rng.randrange(3),
}


@pytest.mark.parametrize("backoff", BACKOFFS, ids=str)
def test_equal_waits_are_lockstep_despite_a_little_noise(backoff):
    rng = random.Random(1)
    assert kinds(*herd(lambda: [wait_s + rng.uniform(0, 0.004) for wait_s in backoff])) == [Kind.LOCKSTEP]


@pytest.mark.parametrize("jitter", JITTERS)
def test_jitter_is_mistaken_for_lockstep_in_fewer_than_one_run_in_a_thousand(jitter):
    rng = random.Random(2)
    runs = BACKOFFS * 150
    herds = (herd(lambda backoff=backoff: [JITTERS[jitter](rng, wait_s) for wait_s in backoff]) for backoff in runs)
    assert sum(Kind.LOCKSTEP in kinds(*callers) for callers in herds) < len(runs) / 1000


def test_short_waits_or_a_partial_herd_prove_nothing_and_wide_jitter_is_fine():
    rng = random.Random(3)
    assert kinds(*herd(lambda: [0.1, 0.2, 0.4])) == [CANT_TELL]
    assert kinds(*herd(lambda: [1, 2])[1:], call(HERD)) == [CANT_TELL]
    assert kinds(*herd(lambda: [rng.uniform(0, 2), rng.uniform(0, 4)])) == []


def test_retrying_again_and_again_with_no_wait_is_lockstep_but_short_random_waits_are_not():
    rng = random.Random(4)
    assert kinds(*herd(lambda: [rng.uniform(0, 0.02) for _ in range(11)])) == [Kind.LOCKSTEP]
    assert kinds(*herd(lambda: [0.001] * 3)) == [CANT_TELL]
    assert Kind.LOCKSTEP not in kinds(*herd(lambda: [rng.uniform(0, 0.1) for _ in range(11)]))


@pytest.fixture
def careless():
    calls = call("lost_reply", 1), call("permanent_error", *range(1, 9)), call("retry_after_hour", 1, asked_wait_s=3600)
    return observed(*calls, *herd(lambda: [1, 2]), path="/<img src=x>\x1b[2J")


def test_each_finding_has_a_timeline_an_impact_and_a_link(careless):
    review = ClientReview(careless)
    duplicate, permanent, lockstep = review.findings
    assert not review and [doubt.scenario for doubt in review.cant_tell] == ["retry_after_hour"]
    assert duplicate.timeline == [
        ("0 s", "POST takes effect, but the connection closes with no reply"),
        ("1 s", "POST takes effect, and gets a 200"),
        ("1 s", "the call returns"),
    ]
    assert permanent.timeline[-2] == ("…", "4 more attempts")
    assert [time for time, _event in lockstep.timeline] == ["0 s", "1 s", "3 s"]
    for finding, as_json in zip(review.findings, json.loads(review.to_json())["findings"], strict=True):
        assert finding.impact in str(review) and finding.link in str(review)
        assert (as_json["kind"], as_json["link"]) == (finding.kind, finding.link)


def test_weak_evidence_passes():
    assert ClientReview(observed(call("retry_after_hour", 1, asked_wait_s=3600)))


def test_the_clients_text_stays_text(careless):
    review = ClientReview(careless)
    assert "\x1b" not in str(review) + review.to_json()
    assert "<img" not in review._repr_html_() and "&lt;img" in review._repr_html_()


def test_the_drawing_has_a_dot_for_each_attempt(careless):
    assert ClientReview(careless)._repr_html_().count("<circle") == 2 + 9 + 2 + 3 * HERD_SIZE


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("kind", Kind)
def test_each_link_leads_to_a_heading_of_the_chapter(kind, language):
    with speaking(language):
        address, _, fragment = link_to(ADVICE[kind].section).partition("#")
    lines = [line for cell in _cells("3.2-resilience", language) for line in cell.source.splitlines()]
    assert fragment in [line.lstrip("# ").replace(" ", "-") for line in lines if line.startswith("##")]
    assert unquote(address).endswith((f"/{language}/3.2-resilience.ipynb", f"/{language}/3.2-resilience.html"))


def test_a_published_course_links_to_its_site_except_from_beside_the_chapter(monkeypatch, tmp_path):
    monkeypatch.setattr(badge, "public_address", lambda: "https://github.com/team/course")
    for language in LANGUAGES:
        (tmp_path / language).mkdir()
    monkeypatch.chdir(tmp_path / "en")
    assert link_from_notebook("Deadlines") == "https://team.github.io/course/en/3.2-resilience.html#Deadlines"
    (tmp_path / "en" / "3.2-resilience.ipynb").touch()
    assert link_from_notebook("Deadlines") == "3.2-resilience.ipynb#Deadlines"
    monkeypatch.chdir(tmp_path / "ru")
    assert link_from_notebook("Deadlines") == "../en/3.2-resilience.ipynb#Deadlines"
