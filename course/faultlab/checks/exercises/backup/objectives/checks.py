"""Checks for worst-case data loss and downtime (exercise 3.3, task 2)."""

import random
from collections.abc import Iterator
from typing import Any, ClassVar

from faultlab.checks.judging import Result, Spec, operation, register_spec
from faultlab.checks.judging.specs.hard_cases import HardCases, Isolation
from faultlab.checks.judging.specs.spec import equal
from faultlab.i18n import N_, _
from faultlab.models.objectives import RENAMED_KEYS

TOLERANCE_H = 0.01
VALUE_RANGES: dict[str, list[Any]] = {  # the examples use the first value
    "backup_interval": [24, 1, 2.5, 6, 168],
    "backup_duration": [2, 0.375, 1, 7.25, 30],
    "archive_interval": [None],
    "data_size": [600, 62.5, 250, 4000],
    "restore_rate": [300, 37.5, 400, 900],
    "wal_rate": [3, 0, 0.75, 40],
    "replay_rate": [90, 12.5, 50, 200],
    "detection_time": [0.25, 0, 0.125, 1.5],
    "decision_time": [0.5, 0, 0.25, 2],
    "verification_time": [1, 0, 0.625],
}
# The ranges of the hard cases' values, and the keys that they sometimes set to 0.
_EXTREMES = {
    "backup_interval": (0.1, 1_000),
    "backup_duration": (0.02, 200),
    "data_size": (0.3, 500_000),
    "restore_rate": (0.3, 20_000),
    "replay_rate": (0.1, 5_000),
    "detection_time": (0.01, 200),
    "decision_time": (0.01, 50),
    "verification_time": (0.01, 50),
}
_MAY_BE_ZERO = ("backup_duration", "data_size", "wal_rate", "detection_time", "decision_time", "verification_time")
# For answers written before the keys were renamed. One dict with both sets would break a function that unpacks it.
# If both tries fail, the first error is raised, unless the second mentions no renamed key and so shows the real bug.
ACCEPT_OLD_KEYS = f"""
def worst_case(policy, function=worst_case, renamed={RENAMED_KEYS}):
    try:
        return function(dict(policy))
    except Exception:
        try:
            return function({{old: policy[current] for old, current in renamed.items()}})
        except Exception as error:
            if not any(repr(key) in str(error) for pair in renamed.items() for key in pair):
                raise
        raise
"""


def calls(archive_interval: float, **changes: float) -> list[str]:
    """Return two calls for one policy: first without WAL archiving, and then with it."""
    policy = {key: values[0] for key, values in VALUE_RANGES.items()} | changes
    return [f"worst_case({policy | {'archive_interval': interval}})" for interval in (None, archive_interval)]


def _log_uniform(rng: random.Random, low: float, high: float) -> float:
    return float(f"{low * (high / low) ** rng.random():.4g}")


NIGHTLY = "\n".join(calls(0.25))
# No value here equals its value in NIGHTLY, and no quotient is a whole number.
_UNEVEN = "\n".join(calls(0.5, **{key: values[-1] for key, values in VALUE_RANGES.items() if len(values) > 1}))


@register_spec
class Objectives(Spec):
    topic = "objectives"
    objects = ("worst_case",)
    rules: ClassVar = {
        "loss": N_("Rules 1 and 2: Worst-case data loss without WAL archiving"),
        "log": N_("Rule 2: Worst-case data loss with WAL archiving"),
        "downtime": N_("Rule 3: Worst-case downtime without WAL archiving"),
        "replay": N_("Rules 3 and 4: Downtime with WAL replay, assuming your results without archiving are correct"),
    }
    examples: ClassVar = {rule: [NIGHTLY] for rule in rules} | {
        "loss": [NIGHTLY, "\n".join(calls(2, backup_interval=2, backup_duration=5))],
        "downtime": [NIGHTLY, _UNEVEN],
        "replay": [NIGHTLY, "\n".join(calls(0.25, wal_rate=0))],
    }
    _hard_cases = (HardCases("_awkward", 5), HardCases("_one_change_at_a_time", 1))
    _isolation = Isolation("log", per_batch=3)
    prelude = ACCEPT_OLD_KEYS
    cases_per_seed = 1

    def __init__(self) -> None:
        super().__init__()
        # The learner's (loss, downtime) without archiving, by the policy's repr.
        self.carried: dict[str, tuple[float, float]] = {}

    @operation("worst_case({policy})")
    def worst_case(self, result: Result, policy: dict[str, Any]) -> None:
        archive_h = policy["archive_interval"]
        loss_rule, downtime_rule = ("log", "replay") if archive_h else ("loss", "downtime")
        match result.value:
            case [int() | float() as loss, int() | float() as downtime]:
                pass
            case _:
                message = _("Expected two numbers, (loss, downtime), but your code {did}.", did=result)
                self.require([downtime_rule, loss_rule], False, message, keep_going=not archive_h)
                return

        backup_age_h = policy["backup_interval"] + policy["backup_duration"]
        worst_moment = _("At the worst moment, a backup is about to finish, so you depend on the one before it.")
        why = _("Only the segment that hasn't been archived yet is lost.") if archive_h else worst_moment
        expected_h = archive_h or backup_age_h
        self.expect(loss_rule, loss, expected_h, why, what="loss", tolerance=TOLERANCE_H, keep_going=True)

        team_h = policy["detection_time"] + policy["decision_time"] + policy["verification_time"]
        restore_h = team_h + policy["data_size"] / policy["restore_rate"]
        replay_ratio = policy["wal_rate"] / policy["replay_rate"] if archive_h else 0  # per hour of WAL
        replay_h = backup_age_h * replay_ratio
        accepted_h = [restore_h + replay_h]
        if not archive_h and 0 < loss < 1e9 and abs(downtime) < 1e9:  # the bounds exclude infinities and NaN
            self.carried[repr(policy)] = (loss, downtime)
        elif earlier := self.carried.get(repr(policy | {"archive_interval": None})):
            # A mistake that shows without archiving carries over into this result, so it isn't charged again.
            earlier_loss, earlier_downtime = earlier
            accepted_h += [earlier_downtime + age_h * replay_ratio for age_h in (backup_age_h, earlier_loss)]
        matches = (hours for hours in accepted_h if equal(downtime, hours, TOLERANCE_H))
        expected_h = next(matches, round(restore_h + replay_h, 4))
        breakdown = N_("The team's steps take {team:g} h, loading takes {load:g} h, and replay takes {replay:g} h.")
        why = _(breakdown, team=team_h, load=round(restore_h - team_h, 2), replay=round(replay_h, 2))
        if replay_ratio:
            why += f" {worst_moment}"
        self.expect(downtime_rule, downtime, expected_h, why, what="downtime", tolerance=TOLERANCE_H, keep_going=True)

    def _awkward(self, rng: random.Random) -> Iterator[str]:
        for zero in ("", *_MAY_BE_ZERO):
            policy = {key: _log_uniform(rng, *limits) for key, limits in _EXTREMES.items()}
            replay_rate, interval_h = policy["replay_rate"], policy["backup_interval"]
            is_even = rng.random() < 0.1
            policy["wal_rate"] = replay_rate if is_even else _log_uniform(rng, replay_rate / 500, replay_rate * 5)
            if zero:
                policy[zero] = 0
            archive_h = rng.choice([interval_h, _log_uniform(rng, 0.001, interval_h), round(interval_h * 0.7, 3)])
            yield from calls(min(archive_h, interval_h), **policy)

    def _one_change_at_a_time(self, rng: random.Random) -> Iterator[str]:
        """A cache between calls would have to take every key into account."""
        yield from [*calls(0.25), *calls(0.5)]
        for key, (_usual, *others) in VALUE_RANGES.items():
            if others:
                yield from calls(0.25, **{key: rng.choice(others)})
        # A dict's order has no meaning.
        policy = {key: values[0] for key, values in sorted(VALUE_RANGES.items())}
        yield self.line("worst_case", rng, policy=policy)

    def generate(self, rng: random.Random) -> Iterator[str]:
        policy = {key: rng.choice(values) for key, values in VALUE_RANGES.items() if key != "archive_interval"}
        yield from calls(policy["backup_interval"] * rng.choice([0.125, 0.25, 1]), **policy)
