"""Which cards `faultlab check` prints."""

from autograder.workflow.check import cards
from faultlab.checks.judging import GRADER_ERROR, NOT_ATTEMPTED, RIGHT, WRONG, Verdict
from faultlab.checks.judging.results.summary import Summary, Task

STATUSES = {"a.1": RIGHT, "a.2": NOT_ATTEMPTED, "a.3": WRONG, "a.4": WRONG, "a.5": GRADER_ERROR}
STATUSES |= {"b.1": NOT_ATTEMPTED, "b.2": NOT_ATTEMPTED, "c.1": RIGHT}
SUMMARY = Summary(
    [Task(title=task, checks={name: 1 for name in STATUSES if name[0] == task}, manual=0) for task in "abc"],
    {name: Verdict(name, status, title=f"rule {name}", message=f"why {name}") for name, status in STATUSES.items()},
)


def shown(prefix, **options):
    text = "\n".join(cards(SUMMARY, **options))
    return [name for name in STATUSES if f"{prefix} {name}" in text]


def test_each_task_gets_one_full_card_and_a_line_for_each_other_failure():
    assert shown("why") == ["a.3", "a.5", "b.1"]
    assert shown("rule") == ["a.3", "a.4", "a.5", "b.1"]


def test_every_card_is_available():
    assert shown("why", show_all=True) == list(STATUSES)
