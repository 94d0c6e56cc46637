"""Elections of Raft as in Figure 16 of the paper (Ongaro & Ousterhout, extended version, 2014): five nodes, about 15 ms
for a message and its answer, logs of different lengths, one synchronised heartbeat before the leader crashes.

The values of the figure depend on the latencies of the authors' cluster, of which the paper gives one number. What is
held to the figure is what it is there to show: the livelock, and the order of the curves.
"""

import math
from statistics import median

import pytest

from faultlab.models.raft_elections import LATENCY, LEVELS_S, SPREADS_S, election_times

RUNS = 200


def test_a_message_and_its_answer_take_about_15_ms():
    assert LATENCY.low_s + LATENCY.high_s == 0.015


def test_without_randomness_there_is_no_leader_within_ten_seconds():
    assert election_times((0.150, 0.150), runs=20) == [math.inf] * 20


@pytest.mark.slow
def test_the_wider_the_range_the_fewer_runs_are_long():
    # 513 ms: by then all of the paper's thousand runs of 150-200 ms had their leader.
    by_s = 0.513
    times_s = [election_times(spread_s, RUNS, until_s=by_s) for spread_s in SPREADS_S[1:5]]
    shares = [sum(time_s <= by_s for time_s in some) / len(some) for some in times_s]
    assert shares == sorted(shares) and len(set(shares)) == 4
    assert shares[-1] > 0.98


@pytest.mark.slow
def test_five_milliseconds_of_randomness_end_the_livelock_and_fifty_make_elections_quick():
    narrow, wide = (election_times(spread_s, RUNS) for spread_s in ((0.150, 0.155), (0.150, 0.200)))
    assert median(wide) < median(narrow)
    assert wide[-1] < narrow[-1] / 4 < 10.0 / 4


def test_nobody_is_elected_before_the_smallest_timeout_is_over():
    # The crash is at most half a timeout after the last heartbeat: "about half of the minimum election timeout".
    times_s = election_times((0.150, 0.300), RUNS)
    assert 0.075 < times_s[0] < 0.150


@pytest.mark.slow
def test_shorter_timeouts_make_shorter_elections_until_they_come_near_the_broadcast_time():
    shortest, *others = (median(election_times(level_s, RUNS)) for level_s in LEVELS_S)
    assert others == sorted(others)
    # 12-24 ms is no more than a message and its answer take: candidates interrupt one another.
    assert shortest > others[0]


def test_equal_seeds_give_equal_times():
    assert election_times((0.150, 0.300), 5, "x") == election_times((0.150, 0.300), 5, "x")
    assert election_times((0.150, 0.300), 5, "x") != election_times((0.150, 0.300), 5, "y")
