"""Each monitor of the registers fails a short schedule for one mistake, and passes it for the reference solution."""

import pytest

from autograder.calibration.harness import submission
from autograder.calibration.loading import Candidate
from faultlab.checks import judging
from faultlab.checks.exercises.cap.cap_register.ap_long_runs import APCrashSimulation, APSimulation
from faultlab.checks.exercises.cap.cap_register.ap_model import Model
from faultlab.checks.exercises.cap.cap_register.cp_long_runs import CPCrashSimulation, CPSimulation
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.checks.judging.swarm.shrinking import Failure, shrink
from tests.answers import tasks

REFERENCE = tasks()["cap_register"].reference
WRITE = "write('A', 'x', 1)"
ISOLATED_WRITE = f"isolate('A'); {WRITE}; wait(3)"
STUCK_WRITE = f"{WRITE}; wait(0.025); isolate('A'); wait(4)"
PARTIAL_READ = f"{WRITE}; wait(0.025); isolate('A'); wait(0.02); reconnect(); read('A', 'x')"
LATER_WRITE = "write('B', 'x', 1); wait(0.1); write('A', 'x', 2)"
SAVE = 'ctx.disk["store"] = self.store'
GOSSIP = "ctx.broadcast(self.store)"


def broken_rule(simulation, code, steps):
    subject = Subject(LocalChannel(submission(Candidate("answer", code))), answer_timeout_s=5.0)
    register = "APRegister" if issubclass(simulation, APSimulation) else "CPRegister"
    violation = simulation(judging.Trial(subject, [named(register)], 0, True)).run(["cluster(3)", *steps.split("; ")])
    return violation and violation.rule


@pytest.mark.parametrize(
    ("simulation", "old", "new", "steps", "rule"),
    [
        (APSimulation, "ctx.reply(request)", "pass", WRITE, "response"),
        (APSimulation, GOSSIP, "pass", f"wait(0.1); {WRITE}", "spreading"),
        (APSimulation, GOSSIP, f"ctx.now_s < 3600 and {GOSSIP}", f"{ISOLATED_WRITE}; wait(7200)", "convergence"),
        (APSimulation, "highest + 1", "1", LATER_WRITE, "going back"),
        (APCrashSimulation, SAVE, "pass", WRITE, "forgetting"),
        (CPSimulation, "tries >= 6", "tries >= 2", ISOLATED_WRITE, "retrying"),
        (CPSimulation, "tries >= 6", "tries >= 12", ISOLATED_WRITE, "rejection"),
        (CPSimulation, "request, 0.2", "request, 0.2 if tries < 10 else 0.8", STUCK_WRITE, "retrying"),
        (CPSimulation, "request, 0.2", "request, 0.2 if tries < 10 else 60", STUCK_WRITE, "progress"),
        (CPSimulation, "tries >= 6", "tries > 15 or tries >= 6", STUCK_WRITE, "rejected write is visible"),
        (CPSimulation, "}) > 1", "}) > 2", PARTIAL_READ, "stale read"),
        (CPSimulation, "stamp[0] + 1", "1", LATER_WRITE, "stale read"),
        (CPCrashSimulation, SAVE, "pass", WRITE, "forgetting"),
    ],
)
def test_a_monitor_names_the_broken_rule(simulation, old, new, steps, rule):
    assert broken_rule(simulation, REFERENCE, steps) is None
    assert broken_rule(simulation, REFERENCE.replace(old, new), steps) == rule


@pytest.mark.parametrize("simulation", [APSimulation, CPSimulation])
def test_the_required_checks_need_no_disk(simulation):
    assert broken_rule(simulation, REFERENCE.replace(SAVE, "pass"), LATER_WRITE) is None


def test_a_value_can_be_unhashable():
    hashing = REFERENCE.replace("{stamp for stamp, _value in answers.values()}", "set(answers.values())")
    assert broken_rule(CPSimulation, hashing, "write('A', 'x', [])") == "error"


def test_the_model_allows_counting_per_key_and_across_keys():
    model = Model()
    model.write("A", "y", 1)
    of_a, of_b, of_c = (model.write(node, "x", node) for node in "ABC")
    assert not of_a.beats(of_b) and not of_b.beats(of_a)
    assert of_c.beats(of_b)


@pytest.mark.parametrize(("mistake", "key"), [("pass", "x"), (f"'a:b' in self.store or {GOSSIP}", "a:b")])
def test_shrinking_keeps_an_odd_key_only_if_the_failure_needs_it(mistake, key):
    subject = Subject(LocalChannel(submission(Candidate("answer", REFERENCE.replace(GOSSIP, mistake)))))
    trial = judging.Trial(subject, [named("APRegister")], 0, True)
    schedule = ["cluster(3)", "wait(0.1)", "write('A', 'a:b', 1)"]
    failure = shrink(APSimulation, trial, Failure(schedule, APSimulation(trial).run(schedule)))
    assert failure.schedule[-1] == f"write('A', {key!r}, 1)"
