"""A world predicts its next handler calls, so that the grader can send several to the sandbox in one request."""

import pytest

from faultlab.sim import Constant, Network, Scenario, Uniform, World, crash
from faultlab.sim.host import Elsewhere


def started_world(targets, **scenario):
    """A world where A has sent a numbered message to each target, and the list of messages received so far."""
    received = []

    class Peer(Elsewhere):
        def on_start(self, ctx):
            if ctx.name == "A":
                for number, target in enumerate(targets):
                    ctx.send(target, number)

        def on_message(self, ctx, sender, message):
            received.append((ctx.name, {"event": ("message", sender, message), "now_s": ctx.now_s}))

    world = World(dict.fromkeys("ABC", Peer), Scenario(until_s=10, **scenario))
    return world.run(0.5), received


def forecast(world):
    return [(ctx.name, step) for _node, ctx, step in world.forecast()]


@pytest.mark.parametrize("count", [0, 1, 2, 7, 30])
def test_a_forecast_lists_the_messages_in_their_order_of_arrival(count):
    world, received = started_world("B" * count, network=Network(latency=Uniform(1, 2)), seed=count)
    expected = forecast(world)
    world.run()
    assert len(expected) == count
    assert received == expected


@pytest.mark.parametrize(("lost", "expected"), [(5, ["C"]), (1000, [])])
def test_a_forecast_looks_past_a_few_lost_messages_but_not_a_burst(lost, expected):
    world, _received = started_world("B" * lost + "C", network=Network(latency=Constant(1)), faults=[crash("B", 0.1)])
    assert [name for name, _step in forecast(world)] == expected
