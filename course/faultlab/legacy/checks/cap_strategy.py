"""Released names of `faultlab.checks.cap_strategy`."""

from faultlab.checks.exercises.cap.cap_strategy import score_kind
from faultlab.checks.exercises.cap.strategies import strategy_in
from faultlab.checks.exercises.cap.strategy_requirements import describe
from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.schema import parse_plan
from faultlab.models.cap_strategy import Kind, Strategy

told = describe


def strategy_of(t: Trial, kind: Kind) -> Strategy:
    """The learner's entry for this kind of data; fails with one line if it makes no sense."""
    return parse_plan(t, lambda data: strategy_in(data, kind))


def judge(t: Trial, name: str, schedule: Schedule) -> None:
    """Play the requests of each seed, and fail if a need is missed."""
    if score_kind(t, name, schedule) < 1:
        t.fail(t.remark)
