"""A review in words."""

import math
import re
import textwrap
from collections.abc import Iterator, Sequence

from faultlab.backups.findings import Findings
from faultlab.checks.exercises.backup import plan_report
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.checks.exercises.backup.plan_schema import LOCATIONS
from faultlab.formatting import duration
from faultlab.i18n import N_, _, number
from faultlab.models import backup_plan as model
from faultlab.quantities import HOUR_S

LINE_WIDTH = 96  # fits a page of the site
# The spaces in "(RPO: 5 min)" or "3 h 42 min", where a line shouldn't break.
INSIDE_A_VALUE = re.compile(r"(?<=\d) | (?=\d)")
TITLES = {
    "zone": N_("Zone outage"),
    "region": N_("Region outage"),
    "deletion": N_("Deletion"),
    "corruption": N_("Corruption"),
    "ransomware": N_("Ransomware"),
    "unreadable": N_("Bad backup"),
}


def report(findings: Sequence[Findings], advice: Sequence[str]) -> str:
    cases = [case for found in findings for case in found.cases]
    met = sum(case.recovery.met for case in cases)
    lines = [_("Recoveries that meet their objectives: {met} of {total}.", met=number(met), total=number(len(cases)))]
    lines += [_wrapped("FAIL ", problem) for found in findings for problem in found.setup.problems]
    for found in findings:
        lines += ["", found.label]
        for case in found.cases:
            mark = "ok   " if case.recovery.met else "FAIL "
            lines.append(_wrapped(mark, case.recovery.describe(_(TITLES[case.disaster.name]))))
            lines += [_wrapped("     - ", sentence) for sentence in story(found, case)]
        if found.cost is not None:
            lines.append(cost_sentence(found.cost))
    if advice:
        lines += ["", *(_wrapped("- ", sentence) for sentence in advice)]
    return "\n".join(lines)


def _wrapped(mark: str, text: str) -> str:
    glued = INSIDE_A_VALUE.sub("\0", text)
    return textwrap.fill(glued, LINE_WIDTH, initial_indent=mark, subsequent_indent=" " * len(mark)).replace("\0", " ")


def cost_sentence(cost: float) -> str:
    return _("Monthly cost at your prices: {cost}.", cost=number(cost, 2))


def story(found: Findings, case: Case) -> Iterator[str]:
    """Say which copy is used, where the time goes, and what's rolled back."""
    outcome, disaster = case.outcome, case.disaster
    if outcome.copy and outcome.way == model.SWITCH:
        yield _("Failed over to the standby in {location}.", location=LOCATIONS[outcome.copy.place])
    yield from plan_report.explanation(outcome)
    if not case.recovery.meets_rpo:
        yield from _on_retention(found, case)
    if disaster.since_h and not outcome.reason:
        message = N_("Also at risk: the {time} of writes between the incident and its discovery.")
        yield _(message, time=duration(disaster.since_h * HOUR_S))


def _on_retention(found: Findings, case: Case) -> Iterator[str]:
    """If a backup or a log would have helped but had expired, say how long to keep it."""
    outcome, disaster = case.outcome, case.disaster
    intact = [copy for copy in found.setup.copies.values() if not disaster.destroys(copy)]

    def reach_h(backup: model.Copy) -> float:
        fallback_h = backup.every_h if backup is outcome.corrupt else 0.0
        return disaster.since_h + backup.age_h(found.setup.component) + fallback_h

    if outcome.reason:
        # A corrupt chain has no earlier run to fall back on, however long it's kept.
        fulls = [copy for copy in intact if copy.kind == model.FULL]
        chains = [copy for copy in intact if copy.kind == model.CHANGES and copy is not outcome.corrupt]
        if needed_h := min(map(reach_h, fulls + chains), default=None):
            yield _("To reach good data, keep backups for at least {time}.", time=_whole_days(needed_h))
    elif outcome.copy and outcome.way == model.RESTORE and not outcome.log:
        needed_h = reach_h(outcome.copy)
        if 0 < max((copy.keep_d * model.DAY_H for copy in intact if copy.kind == model.LOG), default=0) < needed_h:
            yield _("To roll this backup forward, keep the log for at least {time}.", time=_whole_days(needed_h))


def _whole_days(hours: float) -> str:
    return _("{n} d", n=number(math.ceil(hours / model.DAY_H)))


def advice_on(findings: Sequence[Findings], *, is_replay_measured: bool) -> Iterator[str]:
    """State each assumption that a result rests on."""
    restores = [(found, case.outcome) for found in findings for case in found.cases]
    if not is_replay_measured and any(outcome.log for _found, outcome in restores):
        yield _("Logs are assumed to replay at restore_mb_s. Replay can be much slower, so measure replay_mb_s.")
    if any(found.setup.dataset.chain_s is None and "apply the chain" in dict(used.steps) for found, used in restores):
        yield _("A restore is assumed to apply every retained incremental. If it needs fewer, set the dataset's chain.")
    if any(used.way == model.RESTORE for _found, used in restores):
        yield _("Restores are assumed to work. Only a test shows that, so run one regularly and after every upgrade.")
