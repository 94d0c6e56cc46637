"""A mistake that loses, creates, or duplicates money costs at least half of its task.

Each check is judged on its own. Afterward, if one of them found such a mistake, the other checks of the same task earn
at most half of their points.
"""

from collections.abc import Mapping
from dataclasses import replace

from faultlab.checks.judging.results.card import PARTLY, Verdict
from faultlab.i18n import _

# The task of each check that the rule applies to. A topic adds its checks when it registers them.
TASKS: dict[str, str] = {}
FRACTION_MAX = 0.5  # of a check's points, once its task is penalized
HALVED = "halved"  # the `cause` of a verdict whose score was capped because of another check


def with_penalties(verdicts: Mapping[str, Verdict]) -> dict[str, Verdict]:
    """Return one submission's verdicts, under the same keys, with the rule applied."""
    culprits: dict[str, str] = {}  # a task -> its first check that found such a mistake
    for verdict in verdicts.values():
        if verdict.loses_money and verdict.check in TASKS:
            culprits.setdefault(TASKS[verdict.check], verdict.check)
    penalized = dict(verdicts)
    for key, verdict in verdicts.items():
        culprit = culprits.get(TASKS.get(verdict.check, ""))
        if culprit and verdict.fraction > FRACTION_MAX:
            message = _(
                "This check passed, but it earns only half of its points, because `{check}` found a mistake in the "
                "same task that loses, creates, or duplicates money.",
                check=culprit,
            )
            penalized[key] = replace(verdict, status=PARTLY, fraction=FRACTION_MAX, message=message, cause=HALVED)
    return penalized
