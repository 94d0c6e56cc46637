"""The checks of the strategies for kinds of data, held to a right answer and to what cannot be read."""

import pytest

from faultlab.checks import judging
from faultlab.checks.exercises.cap import plan_schema
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.formatting import latency, percent_down
from faultlab.models.cap_strategy import KINDS

NAMES = judging.names("cap_strategy")
GAME, CLINICS = ["eu", "us", "asia", "oce"], ["city", "second", "west", "north"]
RIGHT = {
    "position": {"replicas": GAME},
    "score": {"replicas": GAME, "merge": "counter"},
    "trade": {"replicas": ["eu", "us", "oce"], "read_quorum": 2, "write_quorum": 2, "merge": "consensus"},
    "allergies": {
        "replicas": CLINICS,
        "read_quorum": 2,
        "write_quorum": 3,
        "partition_read": "mark_stale",
        "partition_write": "accept",
        "merge": "set",
    },
    "results": {"replicas": CLINICS, "write_quorum": 2, "partition_write": "accept", "merge": "set"},
    "dispensing": {
        "replicas": CLINICS,
        "read_quorum": 2,
        "write_quorum": 3,
        "partition_read": "mark_stale",
        "merge": "consensus",
    },
    "files": {"replicas": ["eu"], "partition_read": "serve_stale", "cache_ttl_s": 86_400},
    "pages": {"replicas": ["eu"], "partition_read": "serve_stale", "cache_ttl_s": 30},
    "takedowns": {
        "replicas": ["eu", "us", "oce"],
        "read_quorum": 2,
        "write_quorum": 2,
        "partition_read": "serve_stale",
        "merge": "set",
        "cache_ttl_s": 20,
        "max_staleness_s": 55,
    },
}
OLD_NAMES = {
    "position": {"copies": GAME},
    "score": {"copies": GAME, "merge": "counter"},
    "trade": {"copies": ["eu", "us", "oce"], "read": 2, "write": 2, "merge": "none"},
    "allergies": {"copies": CLINICS, "read": 2, "write": 3, "partition_read": "mark", "partition_write": "accept",
                  "merge": "set"},
    "results": {"copies": CLINICS, "write": 2, "partition_write": "accept", "merge": "set"},
    "dispensing": {"copies": CLINICS, "read": 2, "write": 3, "partition_read": "mark", "merge": "none"},
    "files": {"copies": ["eu"], "partition_read": "serve", "cache_s": 86_400},
    "pages": {"copies": ["eu"], "partition_read": "serve", "cache_s": 30},
    "takedowns": {"copies": ["eu", "us", "oce"], "read": 2, "write": 2, "partition_read": "serve", "merge": "set",
                  "cache_s": 20, "stale_s": 55},
}  # fmt: skip


def verdict_on(answer, name="cap_strategy.trade"):
    subject = Subject(LocalChannel({"CAP_STRATEGY": answer}), answer_timeout_s=5.0)
    return judging.judge(judging.find(name), subject, [named("CAP_STRATEGY")])


def with_trade(**changes):
    return RIGHT | {"trade": RIGHT["trade"] | changes}


def test_there_is_a_check_for_each_kind_of_data():
    assert {name.split(".")[1] for name in NAMES} == set(KINDS)


@pytest.mark.parametrize("name", NAMES)
def test_one_copy_far_away_earns_nothing(name):
    verdict = verdict_on({kind: {"replicas": [one.system.regions[-1]]} for kind, one in KINDS.items()}, name)
    assert (verdict.status, verdict.fraction) == (judging.WRONG, 0.0)


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("answer", [{}, {kind: {} for kind in KINDS}])
def test_an_empty_answer_is_not_attempted(name, answer):
    assert verdict_on(answer, name).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize("name", NAMES)
def test_each_check_looks_at_its_own_entry_only(name):
    kind = name.split(".")[1]
    assert verdict_on({other: RIGHT[kind] if other == kind else {"replicas": 5} for other in KINDS}, name).status == (
        judging.RIGHT
    )


@pytest.mark.parametrize("name", NAMES)
def test_an_entry_of_another_name_costs_nothing(name):
    assert verdict_on(RIGHT | {"profile": {"replicas": GAME}, "chat": "later"}, name).status == judging.RIGHT


@pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
def test_a_plan_with_the_old_names_is_the_same_strategy(kind):
    assert plan_schema.strategy_in(OLD_NAMES, kind) == plan_schema.strategy_in(RIGHT, kind)


def test_the_old_names_of_the_default_choices_still_work():
    old = with_trade(partition_read="refuse", partition_write="refuse", merge="last_writer")
    new = with_trade(partition_read="reject", partition_write="reject", merge="last_write_wins")
    assert verdict_on(old).message == verdict_on(new).message
    assert "no item is sold twice" in verdict_on(old).message


def test_for_ever_may_be_written_as_infinity():
    for_ever = {"files": RIGHT["files"] | {"cache_ttl_s": float("inf"), "max_staleness_s": float("inf")}}
    assert verdict_on(for_ever, "cap_strategy.files").status == judging.RIGHT


@pytest.mark.parametrize(
    ("answer", "said"),
    [
        (None, "CAP_STRATEGY is None. Expected a dict."),
        ({"trades": RIGHT["trade"]}, 'Did you mean "trade"?'),
        (RIGHT | {"trade": {}, "trades": RIGHT["trade"]}, 'CAP_STRATEGY has an unknown key "trades".'),
        (RIGHT | {"trade": "CP"}, 'CAP_STRATEGY["trade"] is "CP". Expected a dict'),
        (with_trade(quorum=2), 'unknown key "quorum". Valid keys: "replicas"'),
        (with_trade(copies=GAME), 'has both "copies" and "replicas"'),
        (with_trade(replicas=[]), '["replicas"] is []'),
        (with_trade(replicas="eu"), '["replicas"] is "eu". Expected a list.'),
        (with_trade(replicas=["eu"] * 10_000), "…. Expected a list of one or more regions, without duplicates."),
        (with_trade(replicas=["city", "west"]), '["replicas"][0] is "city". Expected one of "eu", "us"'),
        (with_trade(read_quorum=0), '["read_quorum"] is 0. Expected an integer from 1 to 3.'),
        (with_trade(write_quorum=4), '["write_quorum"] is 4'),
        (with_trade(partition_read="accept"), 'Expected one of "reject", "serve_stale", "mark_stale".'),
        (with_trade(merge=None), '["merge"] is None'),
        (with_trade(merge="set"), 'applies to this kind of data: "last_write_wins", "consensus".'),
        (with_trade(cache_ttl_s=float("nan")), '["cache_ttl_s"] is nan'),
        (with_trade(cache_ttl_s=2e9), "Expected a number from 0 to 1_000_000_000."),
        (with_trade(max_staleness_s=-1), '["max_staleness_s"] is -1'),
    ],
)
def test_what_cannot_be_a_strategy_is_named(answer, said):
    verdict = verdict_on(answer)
    assert (verdict.status, said in verdict.message) == (judging.WRONG, True), verdict.message


@pytest.mark.parametrize(
    ("shown", "said"),
    [
        (latency(0.03), "30 ms"),
        (latency(0.030001), "30.1 ms"),
        (latency(4.0), "4 s"),
        (latency(4.0001), "4.1 s"),
        (latency(float("inf")), "unbounded"),
        (percent_down(0.97), "97%"),
        (percent_down(0.96999), "96.9%"),
    ],
)
def test_what_misses_a_need_by_little_is_not_rounded_to_what_is_demanded(shown, said):
    assert shown == said


def test_a_safety_violation_leads_the_card_and_the_other_requirements_follow():
    verdict = verdict_on(with_trade(merge="last_write_wins"))
    assert verdict.message.startswith("Safety violation") and "no item is sold twice. Measured: " in verdict.message
    assert "✓ Required: p95 read latency is at most 4 s." in verdict.to_text()
    assert "Required: no accepted write is lost." in verdict.message
    assert 'design_panel("CAP_STRATEGY", "trade")' in verdict.to_text()


@pytest.mark.parametrize("ttls_s", [(30, 4, 1), (60, 120, 3600)], ids=["too short", "too long"])
def test_a_cache_ttl_earns_less_the_further_off_it_is(ttls_s):
    pages = [{"pages": RIGHT["pages"] | {"cache_ttl_s": ttl_s}} for ttl_s in ttls_s]
    credits = [verdict_on(answer, "cap_strategy.pages").fraction for answer in pages]
    assert 1 == credits[0] > credits[1] > credits[2]
