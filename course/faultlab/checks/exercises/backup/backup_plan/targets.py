"""The recovery and retention targets of a backup plan."""

from faultlab.checks.judging.plans.recovery_targets import Recovery
from faultlab.i18n import N_
from faultlab.models.backup_plan import Outcome
from faultlab.quantities import HOUR_S

YEARS = 7  # how long the law requires monthly backups to be kept
MINUTE_H, DAY_H = 1 / 60, 24.0  # a minute and a day, in hours

# Dataset -> disaster -> (RTO, RPO): the most downtime, and the most data loss from before the incident, in hours.
# "journal" is the audit log, "mistake" is an accidental deletion, and "damage" is corruption.
NEEDS: dict[str, dict[str, tuple[float, float]]] = {
    "transactions": {"zone": (5 * MINUTE_H, 0.5 * MINUTE_H), "region": (5 * MINUTE_H, 0.5 * MINUTE_H),
                     "mistake": (1.5, 5 * MINUTE_H), "damage": (4, 1)},
    "profiles": {"zone": (2, 4), "region": (2, 4), "mistake": (2, 4), "damage": (4, DAY_H)},
    "documents": {"zone": (1, 4), "region": (1, 4), "mistake": (1, 4), "damage": (4, DAY_H)},
    "journal": {"zone": (DAY_H, DAY_H), "region": (DAY_H, DAY_H), "mistake": (DAY_H, DAY_H), "damage": (DAY_H, DAY_H)},
}  # fmt: skip
# (RTO, RPO) after ransomware, an unreadable backup, and stalled backups. These are the same for every dataset.
AFTER = {"ransom": (DAY_H, 2 * DAY_H), "unreadable": (DAY_H, 2 * DAY_H), "stopped": (DAY_H, 2 * DAY_H)}
DISASTER_NAMES = {
    "zone": N_("zone outage"),
    "region": N_("region outage"),
    "mistake": N_("accidental data deletion"),
    "damage": N_("corruption, found after 7 days"),
    "ransom": N_("ransomware, found after 14 days"),
    "unreadable": N_("unreadable backup"),
    "stopped": N_("stalled backups"),
}


def needs_of(name: str, disaster: str) -> tuple[float, float]:
    return AFTER[disaster] if disaster in AFTER else NEEDS[name][disaster]


def recovery_of(outcome: Outcome, needs: tuple[float, float]) -> Recovery:
    return Recovery(*(hours * HOUR_S for hours in (outcome.downtime_h, outcome.loss_h, *needs)))
