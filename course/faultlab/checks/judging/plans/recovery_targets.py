"""Scores one recovery against its RTO and RPO, for the backup plan and the disaster recovery plan alike."""

import math
from dataclasses import dataclass, field

from faultlab.checks.judging.scoring import Requirement, all_of, at_most, safety
from faultlab.formatting import duration
from faultlab.i18n import N_, _
from faultlab.quantities import against, lost

TOLERANCE_S = 1e-6  # absorbs rounding errors from converting between units


@dataclass(frozen=True)
class Recovery:
    downtime_s: float
    loss_s: float
    rto_s: float  # the most downtime allowed, or infinity for no limit
    rpo_s: float  # the same for data loss
    keeps_minutes: bool = field(default=False, kw_only=True)  # in text, even for a duration of days

    @property
    def meets_rto(self) -> bool:
        return self.downtime_s <= self.rto_s + TOLERANCE_S

    @property
    def meets_rpo(self) -> bool:
        return self.loss_s <= self.rpo_s + TOLERANCE_S

    @property
    def met(self) -> bool:
        return self.meets_rto and self.meets_rpo

    def texts(self) -> tuple[str, str, str, str]:
        """Format the downtime, the RTO, the data loss, and the RPO."""
        minutes = self.keeps_minutes
        downtime = against(self.downtime_s, self.rto_s, keeps_minutes=minutes)
        return (
            _("no recovery") if math.isinf(self.downtime_s) else downtime,
            limit(self.rto_s, keeps_minutes=minutes),
            lost(self.loss_s, self.rpo_s, keeps_minutes=minutes),
            limit(self.rpo_s, keeps_minutes=minutes),
        )

    def cells(self) -> tuple[str, str]:
        """Format the downtime and the data loss, each next to its objective, for a report."""
        downtime, rto, loss, rpo = self.texts()
        return f"{downtime} / {rto}", f"{loss} / {rpo}"

    def describe(self, subject: str) -> str:
        downtime, rto, loss, rpo = self.texts()
        values = {"subject": subject, "rto": rto, "rpo": rpo}
        if math.isinf(self.downtime_s):
            return _("{subject}: never recovers (RTO: {rto}, RPO: {rpo}).", **values)
        if self.meets_rto:
            result = _("met the RTO and RPO") if self.meets_rpo else _("missed the RPO")
        else:
            result = _("missed the RTO") if self.meets_rpo else _("missed the RTO and RPO")
        text = N_("{subject}: {result}. Downtime: {downtime} (RTO: {rto}). Data loss: {loss} (RPO: {rpo}).")
        return _(text, result=result, downtime=downtime, loss=loss, **values)

    def requirement(self, text: str, critical_rpo_s: float = math.inf) -> Requirement:
        """Score the worse of the two misses. Losing more than twice `critical_rpo_s` is a safety violation."""
        if self.loss_s > 2 * critical_rpo_s + TOLERANCE_S:
            return safety(met=False, text=text)
        misses = []
        if not self.meets_rto:
            misses.append(at_most(self.downtime_s, self.rto_s, text))
        if not self.meets_rpo:
            misses.append(at_most(self.loss_s, self.rpo_s, text))
        return all_of(misses, text)


def limit(seconds: float, *, keeps_minutes: bool = False) -> str:
    return duration(seconds, if_infinite=_("no limit"), keeps_minutes=keeps_minutes)
