"""The released names of `objectives`, which the checks no longer use."""

from __future__ import annotations

import math
import random
from collections.abc import Callable
from typing import Any

from faultlab.checks.judging import Schedule, Trial
from faultlab.checks.judging.quantities import brief
from faultlab.checks.judging.subject import SubjectError
from faultlab.i18n import N_, _, number
from faultlab.legacy.checks import released
from faultlab.models import objectives

HIDDEN = 6
LOSS, DOWNTIME = 0, 1
DAILY = {"every": 24, "takes": 2, "log_every": None, "size": 600, "speed": 300, "log_size": 3, "replay": 90,
         "notice": 0.25, "decide": 0.5, "check": 0.25}  # fmt: skip
# A schedule's keys, and the model's names for them.
FIELDS = {
    "every": "every_h",
    "takes": "takes_h",
    "log_every": "log_every_h",
    "size": "size_gb",
    "speed": "restore_gb_h",
    "log_size": "log_gb_h",
    "replay": "replay_gb_h",
    "notice": "notice_h",
    "decide": "decide_h",
    "check": "check_h",
}


def expected(policy: dict[str, Any]) -> tuple[float, float]:
    """What the reference says."""
    return objectives.worst_case(objectives.Policy(**{name: policy[given] for given, name in FIELDS.items()}))


def _renamed(policy: dict[str, Any]) -> dict[str, Any]:
    return {objectives.RENAMED_KEYS[key]: value for key, value in policy.items()}


def _is_pair(got: Any) -> bool:
    return isinstance(got, tuple | list) and len(got) == 2


def _is_right(got: Any, policy: dict[str, Any], which: int) -> bool:
    if not _is_pair(got) or type(got[which]) not in (int, float):
        return False
    return math.isclose(got[which], expected(policy)[which], rel_tol=1e-6, abs_tol=1e-6)


def _answer(t: Trial, policy: dict[str, Any], which: int) -> Any:
    """Call the learner's function with the current keys, or with the old ones if it was written for those.

    One dict with both sets of keys would break a function that unpacks it, as in `Policy(**policy)`.
    """
    current = t.attempt(t.objects[0], "", _renamed(policy))
    if current.error is None and _is_right(current.value, policy, which):
        return current.value
    old = t.attempt(t.objects[0], "", dict(policy))
    if old.error is None and (current.error is not None or _is_right(old.value, policy, which)):
        return old.value
    if current.error is None:
        return current.value
    assert old.error is not None
    raise SubjectError(current.error if objectives.is_about_a_key(old.error.message) else old.error)


def judge(t: Trial, schedule: Schedule, which: int) -> None:
    """Ask for each policy, and hold one of the two numbers to the reference."""
    for policy in schedule:
        got = _answer(t, policy, which)
        right = _is_pair(got)
        t.expect(right, _("The answer should be (loss, downtime), two numbers of hours; it was {got}.", got=brief(got)))
        wanted = expected(policy)[which]
        what = _("The worst loss") if which == LOSS else _("The longest downtime")
        if not _is_right(got, policy, which):
            t.note(", ".join(f"{name}: {value}" for name, value in _renamed(policy).items()))
            t.fail(_("{what} was {got} hours; it should be {wanted}.", what=what, got=brief(got[which]),
                     wanted=number(wanted, 3)))  # fmt: skip


def policies(log: bool) -> Callable[[random.Random], Schedule]:
    """A generator of policies, with or without a log."""

    def one(rng: random.Random) -> dict[str, Any]:
        every = rng.choice([1, 3, 6, 12, 24, 168])
        return {
            "every": every,
            "takes": every * rng.choice([0.125, 0.25, 0.5, 0.75]),
            "log_every": every * rng.choice([0.125, 0.25, 1]) if log else None,
            "size": rng.choice([100, 250, 800]),
            "speed": rng.choice([100, 400, 900]),
            "log_size": rng.choice([1, 2, 8]),
            "replay": rng.choice([50, 200]),
            "notice": rng.choice([0, 0.125, 1]),
            "decide": rng.choice([0, 0.25, 2]),
            "check": rng.choice([0, 0.5]),
        }

    return lambda rng: [one(rng) for _policy in range(6)]


def _register(name: str, title: str, which: int, log: bool, examples: list[Schedule]) -> None:
    @released(f"objectives.{name}")
    def one(t: Trial, schedule: Schedule) -> None:
        judge(t, schedule, which)


WITH_LOG = {**DAILY, "log_every": 0.25}
# No two parts of the sum are equal here, and no interval divides another.
UNEVEN = {**DAILY, "every": 6, "takes": 0.625, "size": 500, "speed": 400, "decide": 0, "check": 0.5}
OVERLAPPING = {**DAILY, "every": 2, "takes": 5}  # the next backup starts before this one is complete
LOGGED: list[Schedule] = [[WITH_LOG], [{**UNEVEN, "log_every": 1.125}], [{**OVERLAPPING, "log_every": 2}]]

_register("loss", N_("what is lost at the worst moment, without a log"), LOSS, False,
          [[DAILY], [{**DAILY, "every": 4, "takes": 1}], [UNEVEN], [OVERLAPPING]])  # fmt: skip
_register("log", N_("what is lost at the worst moment, with a log"), LOSS, True, LOGGED)
_register("downtime", N_("how long it takes until work goes on, without a log"), DOWNTIME, False, [[DAILY], [UNEVEN]])
_register("replay", N_("how long it takes when a log has to be replayed"), DOWNTIME, True,
          [*LOGGED, [{**WITH_LOG, "log_size": 0}]])  # fmt: skip
