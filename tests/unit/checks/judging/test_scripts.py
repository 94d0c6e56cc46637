"""Scripted callbacks save messages, and change no verdict."""

import pytest

from faultlab.checks.judging.subject import LocalChannel, Subject, SubjectLost, named
from faultlab.checks.judging.trial import Trial
from faultlab.checks.runtime.servant import SCRIPTED_MAX


class Counted(LocalChannel):
    sent = 0

    def send(self, message):
        self.sent += 1
        super().send(message)


def test_a_store_that_accepts_anything_sees_every_call_without_being_asked():
    saved = []

    def save(value):
        saved.append(value)

    save.script = ("accept",)
    channel = Counted({"f": lambda save: [save({"n": n}) for n in range(3)]})
    assert Trial(Subject(channel), [], 0, True).call(named("f"), "", save) == [None] * 3
    assert (saved, channel.sent) == ([{"n": 0}, {"n": 1}, {"n": 2}], 1)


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


@pytest.mark.parametrize("scripted", [7, [7], [[1]], [[[], []]], [[1, 7]], [[1, []]]])
def test_a_report_that_no_script_made_is_no_answer(scripted):
    class Forger:
        def send(self, message):
            pass

        def receive(self, timeout_s):
            return {"ev": "done", "id": 1, "value": None, "scripted": scripted}

    with pytest.raises(SubjectLost):
        Subject(Forger()).call(named("f"), "", lambda: "a callback without a script")
