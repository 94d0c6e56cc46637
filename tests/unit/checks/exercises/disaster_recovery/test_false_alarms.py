"""A failover that starts too early is explained by what the controller should have waited for."""

import pytest

from autograder.calibration.harness import Bench
from autograder.calibration.loading import Candidate
from faultlab.checks import judging
from tests.answers import tasks

CONTROLLER = """
from faultlab.sim import Node

class {name}(Node):
    def on_start(self, ctx):
        self.unanswered = 0
        self.on_timer(ctx, "ping")

    def on_timer(self, ctx, timer):
        ctx.send("east", ("ping",))
        ctx.set_timer("ping", 1)
        self.unanswered += 1
        if self.unanswered == {pings}:
            ctx.send("power", ("cut", "east"))

    def on_message(self, ctx, sender, message):
        self.unanswered = 0
"""


@pytest.mark.parametrize(("pings", "explanation"), [(2, "the count was 2"), (3, "after the first unanswered ping")])
def test_the_card_says_whether_the_count_or_the_wait_fell_short(pings, explanation):
    task = tasks()["failover"]
    (name,) = task.objects["failover.takes_over"]
    controller = Candidate("hasty", CONTROLLER.format(name=name, pings=pings))
    verdict = Bench(task, controller).judge(judging.find("failover.takes_over"), [])
    assert explanation in verdict.message
