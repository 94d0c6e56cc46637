"""The bug hunt of exercise 3.7: what counts as a schedule, and what the cards show."""

import inspect

import pytest

from faultlab.checks import judging
from faultlab.checks.exercises.replication.hunt.rules import CASES, HOLDS
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from tests.answers import code_of, tasks

NAMES = list(CASES)
SCHEDULES = {
    "tasks": [("submit", "a"), ("submit", "b"), ("submit", "c")],
    "replica": [("write", "x", 1), ("write", "y", 2)],
    "lag": [("write",), ("replay",), ("wait", 3600), ("write",)],
    "text": [("finished", 2)],
    "client": [("down",), ("write", "x", 1), ("up",), ("write", "x", 2)],
}
HARMLESS = {name: events[:1] for name, events in SCHEDULES.items()} | {"text": [("finished", 1)]}


def judged(name, *values):
    names = {f"it{i}": value for i, value in enumerate(values)}
    return judging.judge(judging.find(name), Subject(LocalChannel(names)), [named(it) for it in names])


@pytest.mark.parametrize("name", NAMES)
def test_the_notebook_shows_the_class_against_which_a_schedule_is_played(name):
    assert inspect.getsource(CASES[name].given).rstrip() in tasks()["hunt"].reference


@pytest.mark.parametrize("name", NAMES)
def test_the_class_as_it_was_given_earns_nothing_for_its_repair(name):
    found = SCHEDULES[name]
    assert judged(f"hunt.{name}", found).status == judging.RIGHT
    assert judged(f"hunt.{name}_repaired", CASES[name].given, found).status == judging.WRONG


@pytest.mark.parametrize("name", NAMES)
def test_before_the_defect_is_found_no_card_tells_of_it(name):
    untouched = judged(f"hunt.{name}_repaired", CASES[name].given, [])
    assert untouched.status == judging.NOT_ATTEMPTED
    harmless = judged(f"hunt.{name}_repaired", CASES[name].given, HARMLESS[name])
    assert harmless.message == "Your fix is graded only once your schedule reproduces the bug."
    assert not harmless.schedule


@pytest.mark.parametrize("event", ["redeliver", "again"])
def test_a_redelivery_is_judged_the_same_under_its_old_name(event):
    exposing = [("write", "x", 1), (event, 1), ("write", "y", 2)]
    assert judged("hunt.replica", exposing).status == judging.RIGHT
    assert judged("hunt.replica", exposing[:2]).message == HOLDS


@pytest.mark.parametrize(
    ("name", "schedule", "said"),
    [
        ("tasks", "submit a", "The schedule must be a list of events, not 'submit a'."),
        ("tasks", [("submit", "a")] * 11, "The schedule is too long: the limit is 10 events, and it has 11."),
        ("tasks", [("begin", "a")], "Event 1, ('begin', 'a'), must start with one of: submit, finished, died."),
        ("tasks", [("submit", 1)], "Event 1, ('submit', 1), has the wrong arguments. Expected ('submit', str)."),
        ("tasks", [("finished", "A")], "Event 1, ('finished', 'A'), can't happen: that worker isn't running a task."),
        (
            "replica",
            [("redeliver", 1)],
            "Event 1, ('redeliver', 1), can't happen: there's no write with that number yet.",
        ),
        (
            "lag",
            [("wait", -1)],
            "Event 1, ('wait', -1), can't happen: the wait must be a nonnegative number of seconds.",
        ),
        ("text", [("finished", 4)], "Event 1, ('finished', 4), can't happen: the parts are numbered 1 to 3."),
        ("client", ["down", ("up",)], HOLDS),
    ],
)
def test_a_schedule_that_shows_nothing_is_answered_with_one_line(name, schedule, said):
    verdict = judged(f"hunt.{name}", schedule)
    assert (verdict.status, verdict.message) == (judging.WRONG, said)


def test_an_empty_schedule_is_no_attempt():
    assert judged("hunt.tasks", []).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize(
    ("mutant", "name"), [("at_the_same_time_or_later", "replica"), ("no_translation_twice", "text")]
)
def test_the_call_log_shows_only_the_run_that_failed(mutant, name):
    names, class_name = {}, CASES[name].given.__name__
    exec(code_of("3.7-controller-responder/hunt", mutant), names)
    verdict = judged(f"hunt.{name}_repaired", names[class_name], SCHEDULES[name])
    assert verdict.status == judging.WRONG
    assert verdict.to_text().count(f"{class_name}()") == 1


@pytest.mark.parametrize(
    ("assigned", "reason"),
    [
        ({"A": "b"}, "which is dead"),
        ({"B": "b"}, "which is still busy"),
        ({"C": "b"}, "which doesn't exist"),
    ],
)
def test_the_card_says_why_a_worker_cannot_take_a_task(assigned, reason):
    responses = iter([{}, {"B": "a"}, assigned])
    events = [("died", "A"), ("submit", "a"), ("submit", "b")]
    assert reason in CASES["tasks"].play(lambda _workers: lambda *_call: next(responses), events, True)


def test_a_pasted_case_must_be_a_list_of_events():
    parse = judging.find("hunt.tasks_repaired").parse
    assert parse("\n  ('submit', 'a')\n") == [("submit", "a")]
    with pytest.raises(ValueError, match="must be one event"):
        parse("submit(a)")
