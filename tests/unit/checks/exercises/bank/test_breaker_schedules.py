"""The long schedules accept any legal breaker, and a failure's snippet reproduces it."""

from dataclasses import replace
from itertools import islice

import pytest

from faultlab.checks import judging
from faultlab.checks.exercises.bank.resilience import workload
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.models.bank.desk import PaymentBreaker


class StaysOpenAfterRestart(PaymentBreaker):
    def __init__(self, store):
        waiting, in_flight, self.failures, self.open_until_s = store.load() or ({}, {}, [], None)
        self.waiting = dict.fromkeys(in_flight, "ask") | waiting
        self.store, self.out, self.probe = store, {}, None

    def save(self):
        self.store.save((self.waiting, self.out, self.failures, self.open_until_s))


class FailsOnLargeBacklog(PaymentBreaker):
    def tick(self, now_s):
        if len(self.waiting) >= 20:
            raise OverflowError
        return super().tick(now_s)


def judge(name, breaker, cases, hidden=False):
    check = replace(judging.find(name), examples=cases, generate=None)
    return judging.judge(check, Subject(LocalChannel({"Breaker": breaker})), [named("Breaker")], hidden=hidden)


def test_a_new_instance_may_restore_the_old_ones_state():
    schedules = list(islice(workload.batch(0), 30))
    verdict = judge("resilience.recovers", StaysOpenAfterRestart, schedules)
    assert verdict, verdict.message


def test_a_snippet_reproduces_its_failure(monkeypatch):
    schedule = ["pay(3)", "restart()", "processor(sends='error')", "wait(5)", "pay(40)"]
    monkeypatch.setattr(workload, "batch", lambda number: [schedule])
    found = judge("resilience.loses_nothing", FailsOnLargeBacklog, [], hidden=True)
    case = judging.find(found.check).parse(found.snippet.split('"""')[1])
    assert case == ["processor(sends='error')", "pay(30)"]
    assert found.log[-1][0] == "breaker.tick(1.0)" and "in tick" in found.traceback
    assert judge(found.check, FailsOnLargeBacklog, [case]).log == found.log


@pytest.mark.parametrize("line", ["processor(sends='')", "processor('slow')", "processor(latency_s=11)", "run([])"])
def test_a_line_outside_the_contract_is_rejected(line):
    with pytest.raises(ValueError):
        judging.find("resilience.opens").parse(line)
