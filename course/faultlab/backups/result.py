"""The result of a review, for a program, a terminal, or a notebook."""

import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from faultlab.backups import text
from faultlab.backups.dataset import CopyEntry
from faultlab.backups.findings import Findings
from faultlab.backups.recovery import in_seconds
from faultlab.checks.exercises.backup.plan_report import STEPS


@dataclass(frozen=True)
class Row:
    """One dataset in one disaster. If nothing can be recovered, the loss and the downtime are infinite."""

    dataset: str
    disaster: str
    copy: CopyEntry | None
    log: CopyEntry | None
    loss_s: float
    at_risk_s: float
    downtime_s: float
    steps_s: dict[str, float]  # by the step's English name, whatever the language
    meets_rto: bool
    meets_rpo: bool


class Review:
    """It's truthy if every recovery meets its objectives and every copy can keep to its schedule."""

    explains_itself = True  # for the pytest plugin

    def __init__(self, findings: Sequence[Findings], advice: list[str]) -> None:
        self._findings = findings
        self.rows = [row for found in findings for row in _rows(found)]
        self.problems = [problem for found in findings for problem in found.setup.problems]
        self.advice = advice
        self.costs = {found.setup.dataset.name: found.cost for found in findings if found.cost is not None}

    def __bool__(self) -> bool:
        return not self.problems and all(row.meets_rto and row.meets_rpo for row in self.rows)

    def __repr__(self) -> str:
        return text.report(self._findings, self.advice)

    def _repr_mimebundle_(self, **options: object) -> object:
        """Draw the picture in a notebook. A terminal and a page of the site can't show it, so they get the text."""
        shell = sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None
        if shell is None or "text/html" not in shell.display_formatter.active_types:
            return {"text/plain": repr(self)}
        from faultlab.backups.picture import viewer

        return viewer(self._findings, self.advice)._repr_mimebundle_(**options)


def _rows(found: Findings) -> Iterator[Row]:
    # Two copies can be equal, so they're looked up by identity.
    entries = {id(copy): found.setup.dataset.entries[index] for index, copy in found.setup.copies.items()}
    for name, disaster, outcome, recovery in found.cases:
        yield Row(
            dataset=name,
            disaster=disaster.name,
            copy=entries.get(id(outcome.copy)),
            log=entries.get(id(outcome.log)),
            loss_s=recovery.loss_s,
            at_risk_s=in_seconds(disaster.since_h),
            downtime_s=recovery.downtime_s,
            steps_s={STEPS[step]: in_seconds(hours) for step, hours in outcome.steps},
            meets_rto=recovery.meets_rto,
            meets_rpo=recovery.meets_rpo,
        )
