"""The on-call roster, from which a runbook's owners have to come from revision 3."""

import re
from dataclasses import asdict, replace
from typing import NamedTuple

from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.i18n import N_
from faultlab.models._dr_month import DISRUPTIVE_STEPS
from faultlab.models._dr_steps import HarmlessStep
from faultlab.models.dr_plan import ALONE, DECIDE, TELL
from faultlab.models.failover import Step


class Person(NamedTuple):
    name: str
    role: str
    aliases: tuple[str, ...]  # a plan is graded the same way in either language, so these aren't translations


COMMANDER = Person("Ana", N_("incident commander"), ("Ана", "руководитель инцидента", "commander"))
ROSTER = (
    COMMANDER,
    Person("Ben", N_("platform engineer"), ("Бен", "инженер платформы")),
    Person("Chen", N_("on-call SRE"), ("Чен", "дежурный SRE", "SRE")),
    Person("Dina", N_("database admin"), ("Дина", "администратор баз данных", "database administrator", "DBA")),
    Person("Emil", N_("network admin"), ("Эмиль", "сетевой администратор", "network administrator")),
)


def staffed(parsed: Read) -> Read:
    """Read the runbook as revision 3 does: mark its harmless steps, and call everyone on the roster by name.

    Otherwise, a second label would let a person do two steps at once."""
    runbook = []
    for step in parsed.plan.runbook:
        kind = Step if step.name in DISRUPTIVE_STEPS else HarmlessStep
        runbook.append(replace(kind(**asdict(step)), owner=_name_of(step.owner)))
    return replace(parsed, plan=replace(parsed.plan, runbook=tuple(runbook)))


def lacks_owner(step: Step) -> bool:
    """Whether a manual step of a `staffed` plan belongs to no one who may do it."""
    allowed = [person for person in ROSTER if person != COMMANDER]  # someone has to keep the overview
    if step.name == DECIDE:
        allowed = [COMMANDER]
    elif step.name == TELL:
        allowed.append(COMMANDER)
    return step.name not in ALONE and step.owner not in [person.name for person in allowed]


def _name_of(owner: str) -> str:
    """Recognize a name, a role, or both, as in "Ana (incident commander)". Return anything else unchanged."""
    for person in ROSTER:
        labels = [_words(label) for label in (person.name, person.role, *person.aliases)]
        pairs = [first + second for first in labels for second in labels]
        if _words(owner) in labels + pairs:
            return person.name
    return owner


def _words(text: str) -> list[str]:
    return [word for word in re.findall(r"\w+", text.lower()) if word != "the"]
