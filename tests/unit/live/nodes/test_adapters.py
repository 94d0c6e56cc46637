"""Every correct answer to exercise 3.5 runs alone, and with another election timeout."""

import runpy
from functools import partial

import pytest

from faultlab.authoring.build import ROOT
from faultlab.live.nodes.adapters import ScaledTimers, WithStandIns, needs_stand_ins
from faultlab.models.raft import Raft
from faultlab.sim import Node
from faultlab.sim.node import TIMER, Context

ANSWERS = sorted((ROOT / "autograder" / "calibration" / "answers" / "3.5-consensus" / "raft").glob("*.py"))


@pytest.fixture(params=ANSWERS, ids=lambda path: path.stem)
def answer(request):
    return runpy.run_path(str(request.param))["Raft"]


def timers(ctx):
    return {effect[1]: effect[2] for effect in ctx.effects if effect[0] == TIMER}


def test_a_lone_answer_serves_requests_once_it_has_stand_ins(answer):
    assert needs_stand_ins(answer)


def test_a_class_that_works_alone_or_not_at_all_gets_no_stand_ins():
    class Broken(Raft):
        def on_start(self, ctx):
            raise SystemExit

    assert not any(map(needs_stand_ins, [Raft, Node, Broken]))


def test_a_class_that_elects_itself_but_commits_only_on_a_response_gets_stand_ins():
    class Waits(Raft):
        def append(self, ctx, command):
            self.log.append((self.term, command))

    assert needs_stand_ins(Waits)


def test_the_election_timeout_and_the_heartbeat_are_scaled_together(answer):
    node, ctx = ScaledTimers(partial(WithStandIns, answer), 3), Context("A", "A")
    node.on_start(ctx)
    assert 3 <= timers(ctx)["election"] <= 6
    ctx.effects.clear()
    node.on_timer(ctx, "election")
    assert node.role == "candidate"
    ctx.effects.clear()
    node.on_message(ctx, "A", (ctx.peers[0], ("request_vote", 1, 0, 0)))
    assert (node.role, timers(ctx)["heartbeat"]) == ("leader", pytest.approx(1))


def test_scaling_starts_from_the_election_timeout_that_the_class_declares():
    ctx = Context("A", "ABC")
    ScaledTimers(partial(Raft, (10, 10)), 2).on_start(ctx)
    assert timers(ctx) == {"election": 2}
