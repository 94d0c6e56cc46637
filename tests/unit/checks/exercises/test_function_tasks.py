"""How the function and object tasks of exercises 3.3, 3.4, and 3.7 charge for a mistake, and what their cards say."""

import pytest

from autograder.calibration import loading
from autograder.calibration.harness import Bench, submission
from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named

ASSIGNMENTS = ("3.3-backup", "3.4-disaster-recovery", "3.7-controller-responder")
TASKS = {task.name: task for assignment in ASSIGNMENTS for task in loading.tasks_of(assignment)}


def failures(topic, code):
    """The verdicts of the checks that `code` doesn't pass on the visible examples, by rule."""
    bench = Bench(TASKS[topic], loading.Candidate("answer", code))
    verdicts = {name.partition(".")[2]: bench.judge(judging.find(name), []) for name in TASKS[topic].objects}
    return {rule: verdict for rule, verdict in verdicts.items() if not verdict}


def changed(topic, old, new):
    assert old in TASKS[topic].reference
    return failures(topic, TASKS[topic].reference.replace(old, new))


@pytest.mark.parametrize(
    ("topic", "old", "new", "rule"),
    [
        ("restore", '["state"] <= target', '["state"] < target', "newest"),
        ("restore", "by_name.get(name)", "by_name[name]", "damaged"),
        ("restore", "begin <= moment", "begin < moment", "log"),
        ("objectives", ' + policy["backup_duration"]', "", "loss"),
        ("objectives", ' + policy["decision_time"]', "", "downtime"),
        ("critical", "max(ends, key=ends.get)", "list(steps)[-1]", "length"),
        ("session", "position >= self.seen", "position[1] >= self.seen[1]", "own_writes"),
        ("session", "position >= self.seen", "position > self.seen", "spares_primary"),
        ("balancer", "at_s + 10", "at_s + 20", "failures"),
        ("map_reduce", "(key, found)", "(key, tuple(found))", "result"),
    ],
)
def test_one_mistake_fails_one_check(topic, old, new, rule):
    assert list(changed(topic, old, new)) == [rule]


@pytest.mark.parametrize(
    ("topic", "code"),
    [
        ("restore", "def plan_restore(backups, logs, target): return None"),
        ("restore", "def plan_restore(backups, logs, target): return ['mon'], 0"),
        ("objectives", "def worst_case(policy): return 24, 4"),
        ("critical", "def critical_path(steps): raise ValueError"),
        ("critical", "def critical_path(steps): return 0, list(steps)[:1]"),
        ("map_reduce", "def map_reduce(parts, workers, ask, reduce): return {}"),
        ("map_reduce", "def map_reduce(parts, workers, ask, reduce): raise RuntimeError"),
        (
            "balancer",
            "class Balancer:\n"
            "    def __init__(self, workers): self.choose = lambda now_s: workers[0]\n"
            "    def done(self, worker, now_s, ok): pass\n"
            "TwoChoices = Balancer",
        ),
    ],
)
def test_a_constant_answer_fails_every_check(topic, code):
    assert len(failures(topic, code)) == len(TASKS[topic].objects)


def test_the_card_shows_wal_segments_in_the_order_that_the_function_received_them():
    (verdict,) = changed("restore", "sorted(logs)", "logs").values()
    assert "[(30, 50), (24, 30)]" in verdict.log[-1][0]
    assert "[(30, 50), (24, 30)]" in verdict.snippet


def test_worst_case_may_round_to_two_places():
    rounded = "exact = worst_case\ndef worst_case(policy): return [round(hours, 2) for hours in exact(policy)]"
    bench = Bench(TASKS["objectives"], loading.Candidate("rounded", f"{TASKS['objectives'].reference}\n{rounded}"))
    assert all(bench.judge(judging.find(name), range(20)) for name in TASKS["objectives"].objects)


def test_the_card_states_the_tolerance():
    (verdict,) = changed("objectives", " + replay", "").values()
    assert verdict.message.startswith("downtime: expected 4.6167 ± 0.01, got 3.75. ")


def test_mishandling_zero_minutes_earns_partial_credit_with_a_card():
    (verdict,) = changed("critical", "while last is not None", "while minutes and last is not None").values()
    assert (verdict.status, verdict.fraction) == (judging.PARTLY, pytest.approx(5 / 6))
    assert verdict.message == "names: expected a list of step names, got []."
    assert "'minutes': 0" in verdict.snippet


def test_the_card_says_that_a_dead_worker_was_called_again():
    verdict = changed("map_reduce", "    alive.pop(0)\n", "    alive.append(alive.pop(0))\n")["death"]
    assert verdict.message == "Worker 0 raised ConnectionError, but your code called it again."


@pytest.mark.parametrize("topic", ["restore", "objectives", "critical", "session", "balancer", "map_reduce"])
def test_generated_cases_exercise_every_rule(topic):
    for check in map(judging.find, TASKS[topic].objects):
        engine, rule = check.run.func.__self__, check.name.partition(".")[2]
        subject = Subject(LocalChannel(submission(loading.Candidate("reference", TASKS[topic].reference))))
        t = judging.Trial(subject, [named(name) for name in TASKS[topic].objects[check.name]], 0, True)
        assert any(rule in engine.report(t, case).satisfied for case in engine.hidden())
