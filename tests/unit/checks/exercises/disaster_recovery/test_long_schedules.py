"""The failover controller's long schedules. The mutation tests cover the known wrong answers."""

from autograder.calibration.harness import Bench
from autograder.calibration.loading import Candidate
from faultlab.checks import judging
from faultlab.checks.exercises.disaster_recovery.failover.long_runs import FailoverSimulation
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.checks.judging.swarm.checks import generate
from faultlab.models.fencing import FencingController
from tests.answers import tasks

NO_RESENDS = """
class FailoverController(FailoverController):
    waited = 0

    def on_timer(self, ctx, timer):
        if self.step is None:
            return super().on_timer(ctx, timer)
        self.waited += 1
        ctx.set_timer("next", 1)
        if self.waited == 100 and self.step == 0:
            self.step = 1
            self.act(ctx)
"""


class Logging(FencingController):
    log = ()

    def on_timer(self, ctx, timer):
        self.log = (*self.log, (timer, self.step))
        super().on_timer(ctx, timer)


def test_a_growing_state_ends_a_long_outage_early():
    run = FailoverSimulation(judging.Trial(Subject(LocalChannel({"Logging": Logging})), [named("Logging")], 0, True))
    assert run.run(generate(FailoverSimulation, batch=0, number=0)) is None
    assert 100 < run.now_s < 400


def test_skipping_the_optional_rules_does_not_hide_a_split_brain():
    task = tasks()["failover"]
    bench = Bench(task, Candidate("impatient", task.reference + NO_RESENDS))
    verdicts = {name: bench.judge(judging.find(name), [0]) for name in task.objects}
    assert [name for name, verdict in verdicts.items() if not verdict] == ["failover.fences", "failover.losses"]
    assert len(verdicts["failover.fences"].schedule) == 4
