"""Protocols in everyday Python, simulated and model-checked. A broken variant of each shows that the checks work."""

import pytest

from faultlab.sim import Client, always, eventually, explore, simulate, sometimes
from faultlab.sim.history import linearizable
from tests.protocols import ABD, Chain, ChangRoberts, Phase, Position, Update

LINEARIZABLE = always("linearizable", lambda s: linearizable(s.history()))
WRITE, READ = ("write", "x", 1), ("read", "x")
SEES_THE_WRITE = sometimes("a read returns 1", lambda s: any(result == 1 for _request, result in s.replies))


class EagerChain(Chain):
    def apply(self, ctx, update):
        super().apply(ctx, update)
        ctx.reply(update.request)


class NoWriteBack(ABD):
    def propagate(self, ctx, request, op):
        if op.call[0] == "write":
            return super().propagate(ctx, request, op)
        del self.pending[request]
        return ctx.reply(request, op.newest.value)


class ForwardsEveryone(ChangRoberts):
    def on_election(self, ctx, message):
        super().on_election(ctx, message)
        if message.candidate < ctx.name:
            self.forward(ctx, message)


@pytest.mark.parametrize("protocol", [Chain, ABD])
def test_a_simulated_register_is_linearizable(protocol):
    clients = [
        Client(name, [("write", "x", name), READ] * 3, to, retry=True, pause_s=0.01)
        for name, to in (("ann", "A B C"), ("bob", "C B A"))
    ]
    trace = simulate(dict.fromkeys("ABC", protocol), 5, clients=clients)
    assert not trace.errors and len(trace.of("reply")) == 12
    assert linearizable(trace.history())


def test_chain_replication_is_model_checked():
    clients = [Client("ann", [WRITE, ("write", "x", 2)], "A"), Client("bob", [READ, READ], "C")]
    typed = sometimes("typed", lambda s: s["B"].position is Position.MIDDLE and Update in map(type, s["B"].unacked))
    result = explore(dict.fromkeys("ABC", Chain), [LINEARIZABLE, SEES_THE_WRITE, typed], clients=clients, history=True)
    assert result.ok and result.exhausted and not result.unchecked
    broken = explore(dict.fromkeys("ABC", EagerChain), [LINEARIZABLE], clients=clients, history=True, audit=False)
    assert broken.trace().violated == ["linearizable"]


def test_abd_is_model_checked():
    clients = [Client("ann", [WRITE], "A"), Client("bob", [READ], "B")]
    typed = sometimes("typed", lambda s: any(op.phase is Phase.STORE for op in s["A"].pending.values()))
    result = explore(dict.fromkeys("AB", ABD), [LINEARIZABLE, SEES_THE_WRITE, typed], clients=clients, history=True)
    assert result.ok and result.exhausted and not result.unchecked


def test_abd_needs_its_write_back():
    clients = [Client("ann", [WRITE], "A"), Client("bob", [READ, READ], "B")]
    prefix = [("request", "ann", "A"), ("deliver", "A", "C", "Query"), ("deliver", "C", "A", "Found")]
    nodes = dict.fromkeys("ABC", NoWriteBack)
    result = explore(nodes, [LINEARIZABLE], clients=clients, history=True, prefix=prefix, audit=False)
    assert [event.detail[1] for event in result.trace().of("reply")] == [1, None]


def test_chang_roberts_elects_the_greatest_name():
    one_leader = always("one leader", lambda s: sum(node.role is ChangRoberts.Role.LEADER for node in s.up) <= 1)
    properties = [one_leader, eventually("all follow D", lambda s: all(node.leader == "D" for node in s.up))]
    assert simulate(dict.fromkeys("ABCD", ChangRoberts), 1, properties=properties)
    result = explore(dict.fromkeys("ABCD", ChangRoberts), properties)
    assert result.ok and result.exhausted and not result.unchecked
    assert explore(dict.fromkeys("ABC", ForwardsEveryone), [one_leader], audit=False).trace().violated == ["one leader"]
