"""A review in words."""

import re
import textwrap
from collections.abc import Iterator, Sequence

from faultlab.backups.findings import Findings
from faultlab.backups.story import story
from faultlab.checks.exercises.backup.backup_plan.outcomes import Case
from faultlab.i18n import N_, _, ngettext, number
from faultlab.models import backup_plan as model

LINE_WIDTH = 85  # fits a page of the site
# The spaces in "Data loss: 3 h 42 min", where a line shouldn't break.
INSIDE_A_VALUE = re.compile(r"(?<=\d) | (?=\d)|(?<=\w) (?=\w+: \d)")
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
    headline = ngettext(
        "The RTO and RPO are met in {met} of {n} scenario.",
        "The RTO and RPO are met in {met} of {n} scenarios.",
        len(cases),
        met=number(met),
    )
    lines = [headline]
    lines += [_wrapped("✗ ", problem) for found in findings for problem in found.setup.problems]
    for found in findings:
        lines += ["", found.label]
        for case in found.cases:
            mark = "✓ " if case.recovery.met else "✗ "
            lines.append(_wrapped(mark, case.recovery.describe(title(case))))
            lines += [_wrapped("  - ", sentence) for sentence in story(found, case)]
        if found.cost is not None:
            lines.append(cost_sentence(found.cost))
    if advice:
        lines += ["", *(_wrapped("- ", sentence) for sentence in advice)]
    return "\n".join(lines)


def title(case: Case) -> str:
    """Name a disaster, along with what to type for it in an argument if that's different."""
    name = case.disaster.name
    label = _(TITLES[name])
    return label if label.lower() == name else f"{label} ({name})"


def _wrapped(mark: str, text: str) -> str:
    glued = INSIDE_A_VALUE.sub("\0", text)
    return textwrap.fill(glued, LINE_WIDTH, initial_indent=mark, subsequent_indent=" " * len(mark)).replace("\0", " ")


def cost_sentence(cost: float) -> str:
    return _("Monthly cost at your prices: {cost}.", cost=number(cost, 2))


def advice_on(findings: Sequence[Findings], *, is_replay_measured: bool) -> Iterator[str]:
    """State each assumption that a result rests on."""
    restores = [(found, case.outcome) for found in findings for case in found.cases]
    if not is_replay_measured and any(outcome.log for _found, outcome in restores):
        yield _("Logs are assumed to replay at restore_mb_s. Replay can be much slower, so measure replay_mb_s.")
    if any(found.setup.dataset.chain_s is None and "apply the chain" in dict(used.steps) for found, used in restores):
        yield _("A restore is assumed to apply every retained incremental. If it needs fewer, set the dataset's chain.")
    if any(used.way == model.RESTORE for _found, used in restores):
        yield _("Restores are assumed to work. Only a test shows that, so run one regularly and after every upgrade.")
