"""Backups: chains, what a restore reaches with a log, and what retention keeps."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from faultlab.models.backup import (
    DIFFERENTIAL,
    FULL,
    INCREMENTAL,
    Backup,
    chain,
    damaged,
    grandfather_father_son,
    recovery,
    replay,
    week,
)
from tests.sampling import examples

CHANGED_GB = (5, 2, 8)  # after a full backup of 100 GB


def names(links):
    return [link.name for link in links]


@pytest.mark.parametrize(
    ("strategy", "sizes_gb", "restored"),
    [
        (FULL, [100, 100, 100, 100], ["3"]),
        (INCREMENTAL, [100, 5, 2, 8], ["0", "1", "2", "3"]),
        (DIFFERENTIAL, [100, 5, 7, 15], ["0", "3"]),
    ],
)
def test_a_week_is_stored_and_restored_in_three_ways(strategy, sizes_gb, restored):
    backups = week(strategy, changed_gb=CHANGED_GB)
    assert [backup.size_gb for backup in backups] == sizes_gb
    assert names(chain(backups, "3")) == restored


def test_a_damaged_link_ends_an_incremental_chain_and_not_a_differential_one():
    incremental, differential = (
        damaged(week(kind, changed_gb=CHANGED_GB), ["1"]) for kind in (INCREMENTAL, DIFFERENTIAL)
    )
    with pytest.raises(ValueError, match="1 is corrupt"):
        chain(incremental, "3")
    assert names(recovery(incremental, 100).links) == ["0"]
    assert names(recovery(differential, 100).links) == ["0", "3"]


def test_a_chain_names_the_link_that_is_missing_and_a_circle():
    with pytest.raises(ValueError, match="0 is missing"):
        chain(week(INCREMENTAL)[1:], "2")
    with pytest.raises(ValueError, match="has a cycle"):
        chain([Backup("a", INCREMENTAL, 0, 0, 1, "b"), Backup("b", INCREMENTAL, 0, 0, 1, "a")], "a")


def test_a_backup_is_of_use_only_when_it_is_complete():
    backups = week(FULL, copied_gb_h=50)  # two hours for each
    assert names(recovery(backups, 25, now_h=25).links) == ["0"]
    assert names(recovery(backups, 26, now_h=26).links) == ["1"]
    assert recovery(backups, 1, now_h=1) is None


def test_a_log_leads_to_the_target_or_to_the_first_gap():
    backups = week(FULL)
    whole, torn = [(0, 30), (30, 60)], [(0, 30), (31, 60)]
    assert recovery(backups, 40, whole).moment_h == 40
    assert recovery(backups, 40, torn).moment_h == 30
    assert recovery(backups, 50, torn).moment_h == 50  # from the backup behind the gap
    assert recovery(backups, 40, whole).replayed_h == 16


hours = st.integers(0, 40)


@settings(max_examples=examples(100), deadline=None)
@given(states=st.lists(hours, min_size=1, max_size=5), logs=st.lists(st.tuples(hours, hours), max_size=6), target=hours)
def test_the_newest_backup_and_its_log_get_as_far_as_any_other(states, logs, target):
    backups = [Backup(str(n), FULL, state_h, state_h, 1) for n, state_h in enumerate(states)]
    reached = [replay(state_h, target, logs) for state_h in states if state_h <= target]
    found = recovery(backups, target, logs)
    assert (found.moment_h if found else None) == max(reached, default=None)


@settings(max_examples=examples(10), deadline=None)
@given(missed=st.sets(st.integers(0, 199)), counts=st.tuples(st.integers(1, 9), st.integers(1, 6), st.integers(1, 8)))
def test_what_retention_once_deleted_it_never_wants_back(missed, counts):
    made = [day for day in range(200) if day not in missed]
    there = set()
    for today in range(200):
        there |= {today} & set(made)
        there = set(grandfather_father_son(there, today, *counts))
        assert there == set(grandfather_father_son(made, today, *counts))


def test_a_hundred_backups_reach_back_seven_years_on_any_day():
    for today in range(3000, 3030):
        kept = grandfather_father_son(range(today + 1), today)
        assert len(kept) < 100
        assert today - min(kept) >= 7 * 365
