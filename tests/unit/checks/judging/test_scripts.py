"""Scripted callbacks and repeated calls save messages, and change no verdict."""

import pytest

from autograder.calibration import mutation
from faultlab.checks import judging
from faultlab.checks.judging.play import play_once
from faultlab.checks.judging.servant import SCRIPTED_MAX
from faultlab.checks.judging.subject import LocalChannel, Subject, SubjectLost, named
from faultlab.checks.judging.trial import Trial

TASKS = {task.name: task for task in mutation.tasks()}
# Test cases in their released format, which hand-written checks judge.
CASES = {"breaker.threshold": [0, 1, 1, 1, 1, 1], "retry.attempts": [3], "retry.cap": [[1.0, 4.0, 0.5]]}


class Counted(LocalChannel):
    sent = 0

    def send(self, message):
        self.sent += 1
        super().send(message)


class Unscripted(Subject):
    def _script(self, callback):
        return {}


@pytest.mark.parametrize("name", CASES)
def test_a_verdict_is_the_same_whether_the_judge_is_asked_or_a_script_answers(name):
    task, check = TASKS[name.partition(".")[0]], judging.find(name)
    objects, schedule = [named(o) for o in task.objects[name]], CASES[name]
    for candidate in (c for c in mutation.candidates(task) if c.meant == name or c.name == "reference"):
        few, many = (Counted(mutation.submission(candidate)) for _way in range(2))
        scripted = play_once(check, Subject(few), objects, schedule, 1, True)
        asked = play_once(check, Unscripted(many), objects, schedule, 1, False)
        assert (scripted.status, scripted.message) == (asked.status, asked.message), candidate.name
        if task.name == "retry":  # a breaker's repeated calls are told in one line
            assert scripted.story.to_text() == asked.story.to_text(), candidate.name
        assert candidate.meant or few.sent < many.sent / 2


def test_a_loop_on_the_clock_has_to_ask_the_judge_now_and_then():
    channel = Counted({"f": lambda clock: sum(clock() for _reading in range(3 * (SCRIPTED_MAX + 1)))})
    t = Trial(Subject(channel), [], 0, True)
    t.advance(1)
    assert t.call(named("f"), "", t.clock) == 3 * (SCRIPTED_MAX + 1)
    assert channel.sent == 1 + 3


def test_the_clock_of_a_trial_that_is_over_answers_no_more():
    kept = []
    subject = Subject(LocalChannel({"keep": kept.append, "read": lambda: kept[0]()}))
    subject.call(named("keep"), "", Trial(subject, [], 0, True).clock)
    subject.forget()
    assert subject.attempt(named("read")).error.message == "this trial is over"


@pytest.mark.parametrize("scripted", [7, [7], [[1, 1]], [[1, 1, [], []]], [[1, 1, 1, 7]], [[1, 1, 1, []]]])
def test_a_report_that_no_script_made_is_no_answer(scripted):
    class Forger:
        def send(self, message):
            pass

        def receive(self, timeout_s):
            return {"ev": "done", "id": 1, "value": None, "scripted": scripted}

    with pytest.raises(SubjectLost):
        Subject(Forger()).call(named("f"), "", lambda: "a callback without a script")
