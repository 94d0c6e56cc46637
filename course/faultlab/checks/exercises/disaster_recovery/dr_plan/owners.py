"""The on-call roster, from which a runbook's owners have to come."""

import re
from dataclasses import asdict, replace
from typing import NamedTuple

from faultlab.checks.exercises.disaster_recovery.plan_schema import Read
from faultlab.i18n import N_, _
from faultlab.models.dr_month import DISRUPTIVE_STEPS
from faultlab.models.dr_plan import ALONE, CHECK, DECIDE, PROMOTE, REDIRECT, START, STEP_NAMES, TELL, Plan
from faultlab.models.dr_steps import HarmlessStep
from faultlab.models.failover import Step


class Person(NamedTuple):
    name: str
    role: str
    aliases: tuple[str, ...]  # a plan is graded the same way in either language, so these aren't translations


COMMANDER = Person("Ana", N_("incident commander"), ("Ана", "руководитель инцидента", "commander"))
PLATFORM_ENGINEER = Person("Ben", N_("platform engineer"), ("Бен", "инженер платформы"))
SRE = Person("Chen", N_("on-call SRE"), ("Чен", "дежурный SRE", "SRE"))
DBA = Person("Dina", N_("database admin"), ("Дина", "администратор баз данных", "database administrator", "DBA"))
NETWORK_ADMIN = Person("Emil", N_("network admin"), ("Эмиль", "сетевой администратор", "network administrator"))
ENGINEERS = (PLATFORM_ENGINEER, SRE, DBA, NETWORK_ADMIN)
ROSTER = (COMMANDER, *ENGINEERS)
STEPS_MAX = 2  # for one person, so that the failover doesn't rest on a single engineer
# Who may own a step. Any engineer may own one that isn't listed.
QUALIFIED = {
    DECIDE: (COMMANDER,),
    TELL: ROSTER,
    START: (PLATFORM_ENGINEER, SRE),
    PROMOTE: (DBA, SRE),
    REDIRECT: (NETWORK_ADMIN, SRE),
}


def staffed(parsed: Read) -> Read:
    """Mark the runbook's harmless steps, and call everyone on the roster by name.

    Otherwise, a second label would let a person do two steps in parallel."""
    runbook = []
    for step in parsed.plan.runbook:
        kind = Step if step.name in DISRUPTIVE_STEPS else HarmlessStep
        runbook.append(replace(kind(**asdict(step)), owner=_name_of(step.owner)))
    return replace(parsed, plan=replace(parsed.plan, runbook=tuple(runbook)))


def owner_problems(plan: Plan) -> list[str]:
    """Return a message for each wrong or overloaded owner in a `staffed` plan."""
    implementers = [step.owner for step in plan.runbook if step.name in (PROMOTE, REDIRECT)]
    problems = []
    for step in plan.runbook:
        if step.name in ALONE:
            continue
        qualified = QUALIFIED.get(step.name, ENGINEERS)
        if step.owner not in [person.name for person in qualified]:
            people = ", ".join(f"{person.name} ({_(person.role)})" for person in qualified)
            text = N_('{step} has the wrong "owner". It needs one of: {people}.')
            problems.append(_(text, step=STEP_NAMES[step.name], people=people))
        elif step.name == CHECK and step.owner in implementers:
            text = N_("{name} also runs promote or redirect, so someone else must verify the result.")
            problems.append(_(text, name=step.owner))
    for person in ROSTER:
        count = sum(step.owner == person.name for step in plan.runbook)
        if count > STEPS_MAX:
            text = N_("Too much rests on {name}. Steps: {n} (limit: {limit}).")
            problems.append(_(text, name=person.name, n=count, limit=STEPS_MAX))
    return problems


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
