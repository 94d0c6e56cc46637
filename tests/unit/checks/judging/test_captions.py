"""A failure card explains the lines of its schedule."""

import re

import pytest

from faultlab.checks.exercises.cap.cap_register.ap_long_runs import APSimulation
from faultlab.checks.exercises.consensus.paxos.long_runs import AcceptorSimulation, ProposerSimulation
from faultlab.checks.exercises.consensus.raft.long_runs import RaftSimulation
from faultlab.checks.exercises.disaster_recovery.failover.long_runs import FailoverSimulation
from faultlab.checks.exercises.replication.quorum_log.long_runs import LogSimulation
from faultlab.checks.exercises.replication.takeover.long_runs import TakeoverSimulation
from faultlab.checks.judging.swarm import captions, lines

CONSENSUS = [AcceptorSimulation, ProposerSimulation, RaftSimulation]


@pytest.mark.parametrize("owner", [APSimulation, FailoverSimulation, LogSimulation, TakeoverSimulation, *CONSENSUS])
def test_a_caption_uses_only_the_parameters_of_its_step(owner):
    for name, template in (captions.COMMON | owner.captions).items():
        assert set(re.findall(r"{(\w+)}", template)) <= set(lines.signatures(owner)[name].parameters), name


def test_a_caption_includes_default_arguments():
    assert captions.caption(LogSimulation, "delay('A', 'B', 2.5)").endswith("A → B by 2.5 s (1 per link)")
