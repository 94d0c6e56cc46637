"""Released functions still return the keys that their panels have stopped reading."""

from faultlab.models.paxos import ballots
from faultlab.widgets import bulkhead, cart_merge, paxos, places, raft, takeover


def test_a_servers_row_has_the_length_of_its_log():
    rows = takeover.takeover_panel().view["rows"]
    assert [row["log"][0][1:] for row in rows] == [[0, 1]] * 3


def test_a_measurement_has_its_limit():
    assert places.measured(2, 3)["allowed"] == 3


def test_a_ballot_has_the_acceptors_reports():
    first, *_rest = ballots(paxos.paxos_panel().trace)
    shown = paxos.ballot_json(first)
    assert shown["from"] == "" and shown["reports"]


def test_a_raft_run_in_words_has_its_numbers():
    rows = raft.in_words(raft.raft_panel(preset="stale_leader").trace)["numbers"]
    assert [row["values"] for row in rows[:3]] == [[2], [2], [2]]


def test_a_bulkheads_lane_has_its_bars():
    params = bulkhead.bulkhead_panel().params
    run = bulkhead.run("own", "Own", bulkhead.own_pools(params), bulkhead.scenario_of(params), 1)
    assert all(pool["bars"] for pool in bulkhead.lane(run)["pools"])


def test_the_picture_of_a_cart_merge_has_each_versions_time_and_carts():
    picture = cart_merge.picture(cart_merge.Run().play(cart_merge.comes_back()))
    assert picture["healed"]
    assert all(version["times"] and version["carts"] for version in picture["apart"])
