"""The engine for object and function tasks, tested with the token bucket of the docs' example assignment."""

import json
import re
import threading

import pytest

from faultlab.authoring.build import ROOT
from faultlab.checks import check, judging
from faultlab.checks.judging import CheckFailed, registry
from faultlab.checks.judging.subject import LocalChannel, Subject, named

SOURCE = (ROOT / "docs/example/checks/rate-limiter.py").read_text("utf-8")
NAMES = ["bucket.burst", "bucket.refill", "bucket.cap"]
CORRECT = """
class TokenBucket:
    def __init__(self, clock, rate, capacity):
        self.clock, self.rate, self.capacity, self.tokens, self.at = clock, rate, capacity, capacity, clock()

    def take(self, n):
        self.tokens = min(self.capacity, self.tokens + (self.clock() - self.at) * self.rate)
        self.at = self.clock()
        if self.tokens < n:
            return False
        self.tokens -= n
        return True
"""
ROUNDS_THE_RATE = ("* self.rate", "* int(self.rate)")


@pytest.fixture(autouse=True)
def bucket(monkeypatch):
    for name in NAMES:  # an earlier test in this process may have loaded checks with the same names
        monkeypatch.delitem(registry.CHECKS, name, raising=False)
    exec(SOURCE, {"__name__": "private"})
    yield
    for name in NAMES:
        del registry.CHECKS[name]


def answer(old="", new=""):
    assert old in CORRECT
    names = {"check": check, "threading": threading}
    exec(CORRECT.replace(old, new), names)
    return names


class CountingChannel(LocalChannel):
    programs = 0

    def send(self, message):
        self.programs += message["op"] == "program"
        super().send(message)


def grade(names, channel=None, timeout_s=5.0, **options):
    subject = Subject(channel or LocalChannel(names), answer_timeout_s=timeout_s)
    return {n: judging.judge(judging.find(n), subject, [named("TokenBucket")], hidden=True, **options) for n in NAMES}


def failed(names, **options):
    verdicts = grade(names, **options)
    assert judging.GRADER_ERROR not in {verdict.status for verdict in verdicts.values()}
    return [name.partition(".")[2] for name, verdict in verdicts.items() if not verdict]


def test_the_documented_task_takes_under_60_lines():
    assert len(SOURCE.splitlines()) < 60


def test_a_correct_answer_passes_with_one_message_per_case_for_all_checks():
    channel = CountingChannel(answer())
    assert failed(None, channel=channel) == []
    assert channel.programs == 3 + 20 * 5


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("min(self.capacity, ", "min(1e9, ", ["cap"]),
        (*ROUNDS_THE_RATE, ["refill"]),
        ("* self.rate", "* self.rate * 2", ["refill"]),
        ("return False", "self.tokens = 0; return False", ["burst"]),
        ("return True", "return 1", ["burst", "refill", "cap"]),
    ],
)
def test_a_mistake_is_charged_to_the_rule_that_it_violates(old, new, expected):
    assert failed(answer(old, new), shorten=False) == expected


@pytest.mark.parametrize("constant", ["True", "False", "None"])
def test_a_constant_answer_fails_every_check(constant):
    assert len(failed(answer("take(self, n):", f"take(self, n):\n        return {constant}"), shorten=False)) == 3


def test_a_check_that_another_mistake_blocks_says_so():
    verdict = grade(answer("self.tokens < n", "self.tokens <= n"), shorten=False)["bucket.cap"]
    assert verdict.message.startswith("bucket.take(3): expected")
    assert verdict.message.endswith("Fix this first, so that the rest of the check can run.")


def test_a_hidden_failure_is_shrunk_and_its_snippet_reproduces_it():
    wrong = answer(*ROUNDS_THE_RATE)
    verdict = grade(wrong)["bucket.refill"]
    assert verdict.hidden and len(verdict.log) <= 5 and "expected True, got False" in verdict.message
    assert verdict.log[-1][1].startswith("✗ returned False") and "rate=0.5" in verdict.snippet
    assert json.loads(json.dumps(verdict.to_json()))["schedule"] == verdict.schedule
    exec(verdict.snippet, answer())
    with pytest.raises(CheckFailed):
        exec(verdict.snippet, wrong)


@pytest.mark.parametrize("line", ["import os", "bucket.take(", "bucket.take(open('x'))", "bucket.give(1)", "\0"])
def test_a_line_that_is_no_operation_is_refused_without_running_it(line):
    with pytest.raises(ValueError, match=r"Can't run the line .* Use one of these forms: .*bucket.take\(\{n\}\)"):
        check("bucket.burst", answer()["TokenBucket"], case=line)


@pytest.mark.parametrize("case", ["", "bucket.take(1)"])
def test_a_pasted_case_that_tests_nothing_does_not_pass(case):
    with pytest.raises(CheckFailed, match="is incomplete"):
        check("bucket.burst", answer()["TokenBucket"], case=case)


def test_unwritten_code_is_not_attempted():
    verdicts = grade(answer("if self.tokens < n:", "raise NotImplementedError\n        if 0:"))
    assert {verdict.status for verdict in verdicts.values()} == {judging.NOT_ATTEMPTED}


def test_a_crash_shows_only_the_learners_frames():
    verdict = grade(answer("return False", "return self.typo"), shorten=False)["bucket.burst"]
    assert "AttributeError" in verdict.message and re.findall(r"in (\w+)$", verdict.traceback, re.M) == ["take"]


@pytest.mark.parametrize("name", ["InvalidCase", "NoLanes", "Stuck"])
def test_code_cannot_skip_hidden_cases_by_imitating_the_runner(name):
    evade = f"if self.rate != 2: raise type({name!r}, (Exception,), {{}})\n        self.at = self.clock()\n"
    assert "burst" in failed(answer("self.at = self.clock()\n", evade), shorten=False)


@pytest.mark.slow
@pytest.mark.parametrize("hang", ["while True: pass", "threading.Event().wait(15)"])
def test_a_hang_costs_its_own_check_and_the_full_timeout_only_once(hang):
    names = answer(
        "self.at = self.clock()\n",
        f"if self.clock() - self.at == 0.5:\n            {hang}\n        self.at = self.clock()\n",
    )
    limits = []

    class Channel(LocalChannel):
        def send(self, message):
            limits.extend(message.get("options", ())[2:3])
            super().send(message)

    subject = Subject(Channel(names), answer_timeout_s=5.0)
    verdicts = [judging.judge(judging.find(name), subject, [named("TokenBucket")], shorten=False) for name in NAMES]
    assert [bool(verdict) for verdict in verdicts] == [True, False, True], [verdict.message for verdict in verdicts]
    assert "didn't return" in verdicts[1].message and not verdicts[1].lost
    assert limits == pytest.approx([3, 3, 0.3])


def test_the_learners_text_stays_text_on_the_card():
    verdict = grade(answer("return False", 'return \'<script>"""\''))["bucket.burst"]
    assert "<script>" not in verdict.to_html() and "script" not in verdict.snippet


def test_state_in_a_class_attribute_does_not_leak_into_the_next_case():
    names = answer("    def take(self, n):", "    taken = []\n\n    def take(self, n):\n        self.taken.append(n)")
    assert failed(names) == [] and names["TokenBucket"].taken == []
