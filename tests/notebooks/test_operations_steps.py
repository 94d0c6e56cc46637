"""Each example in exercise 3.8 shows the failure that its text describes, and each step can be finished alone."""

import re
from functools import cache

import pytest

from autograder.calibration.loading import substitute
from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from tests.answers import tasks

DEMO = re.compile(r'^demo\("((?:alert|canary)\.\w+)", (\w+)\)$', re.MULTILINE)
# What the text under each example says, as a pattern for its card.
CARDS = {
    "alert.fast": r"Expected no page.* lasted 2 min at burn rate 200, and spent 0\.9%",
    "alert.slow": r"none came.* at burn rate 8,",
    "alert.reset": r"firing 35\d min later.* lasted 20 min at burn rate 1,000",
    "alert.low_traffic": r"Expected no page, but the alert fired after 1 min",
    "canary.errors": r"causing errors in both versions\. Expected 'promote'.* got it for 0\.",
    "canary.latency": r"slow 3 times as often.* got it for 0\.",
    "canary.speed": r"at minute 60, the answer was 'rollback' for canary=Stats\(requests=60000, errors=1(79|80)\d\d,",
    "canary.low_traffic": r"as good as the control group\. Expected 'promote'.* got it for 2[3-7]\.",
}
# Each task's steps, last to first: the step's check, and the edits that take its work out of the reference.
STEPS = {
    "alert": [
        ("low_traffic", {"FAILURES_MIN = 5": "FAILURES_MIN = 0", "if requests == 0:": "if False:"}),
        ("reset", {" and burn_rate(counts, short_min, slo) > threshold": ""}),
        ("slow", {", (360, 30, 6)": ""}),
        ("fast", {}),
    ],
    "canary": [
        ("low_traffic", {"has_evidence or minute >= 60": "minute >= 10"}),
        ("speed", {"    share = ": '    if minute < 60:\n        return "wait"\n    share = '}),
        ("latency", {" or is_worse(canary.slow, expected_slow)": ""}),
        ("errors", {}),
    ],
}


def judge(check, code, name):
    names = {"__name__": "__main__"}
    exec(code, names)
    return judging.judge(judging.find(check), Subject(LocalChannel(names)), [named(name)], shorten=False)


@cache
def examples():
    """The code of all the examples without their calls to `demo`, and the function that each call shows."""
    source = build.read_source(build.ROOT / ASSIGNMENTS / "3.8-operations.md")
    cells = [cell.source for cell in build.in_language(source, "en").cells if DEMO.search(cell.source)]
    code = "\n".join(cells)
    return DEMO.sub("", code), dict(DEMO.findall(code))


@pytest.mark.parametrize("check", CARDS)
def test_an_example_shows_the_failure_that_its_step_describes(check):
    code, shown = examples()
    verdict = judge(check, code, shown[check])
    assert verdict.status == judging.WRONG
    assert re.search(CARDS[check], verdict.message), verdict.message


@pytest.mark.parametrize("topic", STEPS)
def test_a_step_turns_its_check_green_without_the_later_steps(topic):
    task = tasks()[topic]
    code = task.reference
    for rule, undo in STEPS[topic]:
        check = f"{topic}.{rule}"
        (name,) = task.objects[check]
        verdict = judge(check, code, name)
        assert verdict, verdict.to_text()
        if undo:
            code = substitute(code, undo.items(), rule)
            assert not judge(check, code, name), rule
