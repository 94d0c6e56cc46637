"""The capstone's unconfirmed design is safe with all of its rules, and needs each of them."""

import pytest

from faultlab.models.unconfirmed import Rules, search


def test_every_property_holds_in_an_exhaustive_search():
    result = search(Rules())
    assert result.ok and result.exhausted
    assert result.states == 3786


@pytest.mark.parametrize(
    ("rule", "violated", "reason", "steps"),
    [
        ("posting_waits", "final answers stay true", "Bob has no money", 5),
        ("declining_waits", "final answers stay true", "the west paid Bob", 7),
        ("west_keeps_decision", "final answers stay true", "the west paid Bob", 7),
        ("finish_once", "Bob is credited at most once", "twice", 5),
        ("app_retries", "Ann gets a final answer", "the run ended", 6),
    ],
)
def test_removing_a_rule_breaks_the_design(rule, violated, reason, steps):
    result = search(Rules(**{rule: False}))
    (finding,) = [finding for finding in result.findings if finding.status == "violated"]
    assert finding.name == violated and reason in finding.because
    assert len(result.paths[violated]) == steps
