"""The captions of a Raft run say what happened in it."""

import re
from functools import partial

import pytest

from faultlab.live.nodes import recording
from faultlab.models.raft import Raft
from faultlab.models.raft_stages import asking, figure_8, rivals, search_from, stale_leader, story
from faultlab.sim import crash, partition, simulate
from faultlab.sim.faults import random_faults
from faultlab.widgets import raft_panel, trace_panel
from faultlab.widgets.raft import FLAWS, STORIES
from faultlab.widgets.raft.moments import Run, elections, replication
from faultlab.widgets.raft.story import FIGURE_8, raft_story


def key_moments(panel):
    return [step["text"] for step in panel.view["guide"] if step["key"]]


def test_figure_8_compares_the_last_entries_with_and_without_one_from_term_4():
    panel = raft_panel(preset="figure_8")
    (election,) = key_moments(panel)
    assert election.endswith("so even B and C vote for E.")
    comparisons = [step for step in panel.view["guide"] if " term " in (step["says"] or {}).get("text", "")]
    assert comparisons[-1]["says"]["text"] == "Last entry: term 3 > term 2"
    assert all(step["at"] > panel.view["hide_after_s"] for step in comparisons)


def test_only_a_wrong_vote_is_introduced_as_one():
    view = raft_story(search_from(figure_8, FLAWS["5.4.2"], "ABCDE", timers=1).trace())
    assert "never vote" not in view["reading"]


@pytest.mark.parametrize("seed", [1, 7])
def test_figure_8_is_told_in_the_stages_of_the_paper(seed):
    panel = raft_panel(preset="figure_8", seed=seed)
    stages = []
    for step in panel.view["guide"]:
        states = panel.trace.state(step["events"][1]).values()
        stages.append("".join(str(state["disk.log"][-1][0]) for state in states))
    assert stages == ["22111"] * 2 + ["22113"] * 2 + ["22213"] * 4 + ["23333", "33333", "33333"], "last entries' terms"


@pytest.mark.parametrize("change", [{"no_op": True}, {"flaw": "5.4.2"}, {"faults": []}, {"timeouts": "random"}])
def test_a_changed_figure_8_is_narrated_from_its_own_run(change):
    panel = raft_panel(preset="figure_8", **change)
    assert not {step["text"] for step in panel.view["guide"]} & set(FIGURE_8.values())


def test_the_figure_8_counterexample_is_told_in_words():
    commit, _election, violation = key_moments(
        trace_panel(search_from(figure_8, FLAWS["5.4.2"], "ABCDE", timers=1).trace())
    )
    assert commit.endswith("It reaches 3 of 5 nodes, and A commits it.")
    assert "Leader Completeness" in violation and "Bob's committed write" in violation and "'write'" not in violation


def test_a_forgotten_vote_is_the_key_moment():
    class VoteInMemory(Raft):
        def save(self, ctx):
            ctx.disk.update(term=self.term, log=self.log)

    panel = trace_panel(search_from(rivals, VoteInMemory, crashes=1).trace())
    assert key_moments(panel)[0] == "C crashes. Its vote doesn't survive the crash."
    memory, disk = zip(*(added for _event, who, _kept, added in panel.view["cluster"]["logs"] if who == 2), strict=True)
    assert [(one["text"], "gone" in one) for one in memory[-2:]] == [("for A", True), ("for B", False)]
    assert {one["text"] for one in disk} == {"no vote"}
    assert panel.view["cluster"]["table"]["rack"]["verdict"][0] == "Two leaders in term 1"
    assert panel.view["takeaway"].endswith("It forgot its first vote when it crashed.")


def test_a_vote_for_the_longer_log_gives_both_lengths_and_marks_the_write_at_stake():
    class LongerLogMayLead(Raft):
        def is_up_to_date(self, last_log_index, last_log_term):
            return last_log_index >= len(self.log)

    *_, vote, violation = raft_story(search_from(stale_leader, LongerLogMayLead, timers=1).trace())["guide"]
    assert "B votes for the longer log (3 entries vs. 2)" in vote["text"]
    assert violation["spot"] == "entry-B-2 entry-C-2"


def test_a_rejection_is_drawn_with_the_message_that_it_rejects():
    view = raft_panel(part="elections").view
    (step,) = [step for step in view["guide"] if "rejects" in step["text"]]
    assert [view["cluster"]["messages"][str(n)][0] for n in step["messages"]] == ["heartbeat", "rejected: term 2"]


def test_the_retries_after_a_failover_share_one_step():
    view = raft_story(recording.load().failover_trace(3))
    assert sum("retr" in step["text"] for step in view["guide"]) == 1
    assert view["takeaway"].endswith("must retry.")


def test_entries_committed_before_the_partition_are_not_counted_again():
    assert "C, D, E committed 4 entries" in raft_panel(preset="minority").view["answers"]["minority"]["because"]


def test_a_takeover_by_b_is_not_reported_as_one_by_c():
    panel = raft_panel(part="elections", faults=[partition("A | C", 2), crash("A", 2.5)])
    assert panel.view["answers"]["one_cable"]["answer"] == "other"


def test_the_last_picture_says_that_bob_got_no_reply_only_if_he_did_not():
    ending = raft_panel(preset="stale_leader").view["guide"][-1]
    assert ending["says"] == {"node": "Bob", "text": "Never got an OK", "tone": "plain", "erased": True}
    healthy = raft_panel(preset="stale_leader", faults=[]).view
    assert healthy["guide"][-1]["says"] is None
    assert healthy["cluster"]["table"]["rack"]["verdict"][0] == "A is the leader in term 1"


def test_an_overwritten_entry_stays_with_the_one_that_replaced_it():
    logs = raft_panel(preset="stale_leader").view["cluster"]["logs"]
    kept, added = [(kept, added) for _event, who, kept, added in logs if who == 0][-1]
    assert (kept, [(one["text"], one["replaced"]["text"]) for one in added]) == (1, [("Cid", "Bob")])


def test_the_leader_strip_has_a_gap_each_time_a_steps_down():
    rack = raft_panel(part="elections").view["cluster"]["table"]["rack"]
    assert [one["hue"] for one in rack["reigns"]] == [1, "failed", 3, "failed", 5, "failed"]
    assert rack["verdict"][0] == "3.0 s without a leader"


def test_pre_vote_ends_with_the_refusal():
    view = raft_panel(part="elections", pre_vote=True).view
    assert view["cluster"]["messages"][str(view["guide"][-2]["messages"][-1])][0] == "vote: no"


@pytest.mark.parametrize("name", STORIES)
def test_every_scenario_takes_a_few_steps(name):
    assert 3 <= len(raft_panel(preset=name).view["guide"]) <= 11


@pytest.mark.parametrize("seed", range(12))
def test_under_random_faults_the_captions_agree_with_the_nodes(seed):
    nodes = dict.fromkeys("ABCDE", Raft)
    trace = simulate(nodes, 4, seed=seed, faults=random_faults(seed, list(nodes), 4), clients=asking("ann", "bob"))
    assert "The bug" not in raft_story(trace)["takeaway"], "a correct node is never accused of a bug"
    elections = 0
    for step in raft_story(trace)["guide"]:
        for node, term, votes in re.findall(r"(\w) is elected leader for term (\d+) with (\d)", step["text"]):
            state = trace.state(step["events"][1])[node]
            assert (state["role"], state["term"]) == ("leader", int(term)) and int(votes) >= 3
            elections += 1
        assert all(int(votes) < 3 for votes in re.findall(r"gets (\d) of 5", step["text"]))
    assert elections


@pytest.mark.parametrize(
    ("crashed", "verdict"),
    [("", "Bob's entry is erased"), ("B", "A is the leader in term 3"), ("BCD", "The cluster has no leader")],
)
def test_the_verdict_describes_the_outcome_of_the_latest_fault(crashed, verdict):
    panel = raft_panel(preset="stale_leader")
    crashes = [{"kind": "crash", "node": node, "at_s": 2.9} for node in crashed]
    panel.params = panel.params | {"faults": panel.params["faults"] + crashes}
    assert panel.view["cluster"]["table"]["rack"]["verdict"][0] == verdict


def test_the_result_says_why_pre_vote_keeps_the_leader():
    panel = raft_panel(part="elections")
    panel.params = panel.params | {"pre_vote": True}
    assert "loses its pre-vote doesn't raise the term" in panel.view["answers"]["one_cable"]["because"]


@pytest.mark.parametrize(("kill", "caption"), [(1, "Bob sends C a read."), (3, "The clients retry on B")])
def test_a_recorded_failover_tells_reads_and_retries_from_new_writes(kill, caption):
    assert any(caption in step["text"] for step in raft_story(recording.load().failover_trace(kill))["guide"])


@pytest.mark.parametrize("kill", [1, 3])
def test_with_one_follower_left_a_commit_shows_only_the_ack_that_caused_it(kill):
    trace = recording.load().failover_trace(kill)
    commits = [step for step in raft_story(trace)["guide"] if "commits" in step["text"]]
    assert commits
    for step in commits:
        acks = [row[4] for row in trace.rows if row[1] == "send" and row[5][0] == "appended"]
        assert set(acks) & set(step["messages"]) == {trace.rows[step["events"][1]][4]}


def test_a_failed_pre_vote_shows_its_own_requests_and_the_grants_it_got():
    nodes = dict.fromkeys("ABCDE", partial(Raft, pre_vote=True))
    run = Run(simulate(nodes, 1, seed=0, faults=partition("A B | C D | E", 0, 1)))
    polls = [moment for moment in elections(run) if moment.kind == "poll" and moment.node != "E"]
    assert polls
    for poll in polls:
        messages = [run.by_number[number] for number in poll.messages]
        assert [message.sender for message in messages if message.kind == "request_pre_vote"] == [poll.node] * 4
        replies = [(message.receiver, message.granted) for message in messages if message.kind == "pre_vote"]
        assert replies == [(poll.node, True)]


def test_a_late_vote_is_not_drawn_as_an_ack():
    script = [("timeout", "A"), ("talk", "A B"), ("ask", "ann", "A"), ("deliver", "A", "C", "request_vote")]
    run = Run(story(dict.fromkeys("ABC", Raft), [*script, ("talk", "A B")], asking("ann")))
    (write,) = replication(run)
    assert write.kind == "write"
    assert {run.by_number[number].kind for number in write.messages} == {"append_entries", "appended"}
