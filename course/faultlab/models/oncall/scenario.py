"""One drill: an incident, with its location, timing, size, and red herrings chosen by a seed."""

from collections.abc import Mapping
from dataclasses import dataclass
from random import Random
from typing import NamedTuple

from faultlab.models.oncall.actions import CHANGE_IDS, Action
from faultlab.models.oncall.changes import Change, numbered, recent_changes, with_earlier_deploy
from faultlab.models.oncall.incidents import EXPERT, LEVELS, Incident, built_in
from faultlab.models.oncall.system import COMPONENTS, STEP_S
from faultlab.sim.error_text import error_text
from faultlab.sim.streams import stream

SEED_MAX = 999_999
LOAD = (0.86, 0.94)  # The range of `Scenario.load`.
GUIDED, ANY = "guided", "any"
_GUIDED_INCIDENT = "bad-deploy"


class Fault(NamedTuple):
    """An `incidents.FaultKind` with a value chosen from each of its ranges."""

    effect: str
    target: str
    size: float
    onset_s: int
    ramp_s: float
    lasts_s: float
    fills_s: int
    log: str
    culprit_id: str = ""


@dataclass(frozen=True)
class Scenario:
    """Times are in seconds since the simulation started, which was `clock_s` after midnight.

    The fields from `target` to `lasts_s` describe the incident's first fault."""

    incident: Incident
    seed: int
    target: str  # What the fault hits, such as a service, a zone, or a partner.
    size: float  # The fault's magnitude, such as an error rate. Its meaning depends on the incident's effect.
    onset_s: int  # The end of the first step with the fault.
    ramp_s: float
    lasts_s: float
    load: float  # The traffic, as a fraction of the peak.
    clock_s: int
    changes: list[Change]
    culprit_id: str  # The change that caused the incident, or "" if none did.
    settings: tuple[Action, ...]
    second_fault: Fault | None

    @property
    def faults(self) -> list[Fault]:
        first = Fault(
            effect=self.incident.effect,
            target=self.target,
            size=self.size,
            onset_s=self.onset_s,
            ramp_s=self.ramp_s,
            lasts_s=self.lasts_s,
            fills_s=self.incident.fills_s,
            log=self.incident.log,
            culprit_id=self.culprit_id,
        )
        return [first, self.second_fault] if self.second_fault else [first]

    def fill_in(self, text: str) -> str:
        """Put the faults' targets into one of the incident's texts."""
        if self.second_fault:
            text = text.replace("{other}", self.second_fault.target)
        return text.replace("{target}", self.target)


def choose(drill: str, seed: object, incidents: Mapping[str, Incident] | None = None, model: int = 2) -> Scenario:
    """The scenario for a seed. `drill` is "guided", "any", a level, or an incident's name. Raises ValueError.

    `model` has no effect."""
    if type(seed) is not int or not 0 <= seed <= SEED_MAX:
        raise ValueError(error_text("The seed must be a whole number from 0 to {max}.", max=SEED_MAX))
    incident = stream(seed, "incident").choice(candidates(drill, incidents))

    # Keep the order of these draws, so that a stored run's seed keeps its outage.
    rng = stream(seed, "scenario", incident.name)
    target_index = rng.choice(range(len(incident.targets)))
    target = incident.targets[target_index]
    onset_s = rng.randrange(8 * 60, 13 * 60, STEP_S)  # Late enough to give the graphs a healthy baseline.
    changes, culprit_id = _choose_changes(rng, incident, target, onset_s)
    return Scenario(
        incident=incident,
        seed=seed,
        target=target,
        size=rng.uniform(*incident.size),
        onset_s=onset_s,
        ramp_s=rng.uniform(*incident.ramp_s),
        lasts_s=rng.uniform(*incident.lasts_s),
        load=rng.uniform(*LOAD),
        clock_s=rng.randrange(9 * 3600, 20 * 3600, 60),  # Between 09:00 and 20:00.
        changes=changes,
        culprit_id=culprit_id,
        settings=incident.settings if rng.random() < incident.settings_chance else (),
        second_fault=_choose_second_fault(rng, incident, target_index, onset_s),
    )


def _choose_changes(rng: Random, incident: Incident, target: str, onset_s: int) -> tuple[list[Change], str]:
    """Return the change log, and the ID of the change that caused the incident ("" if none did)."""
    began_s = onset_s - STEP_S
    has_leak = incident.effect == "leak"
    caused_s = onset_s - incident.fills_s if has_leak else began_s
    suspect = incident.changed or target
    culprit = None
    if incident.change:
        culprit = Change(incident.change, suspect if suspect in COMPONENTS else "gateway", caused_s)
    changes = recent_changes(rng, began_s, suspect, culprit)
    if has_leak:  # A deploy during the leak would have freed the memory.
        changes = with_earlier_deploy(changes, target, caused_s)
    if incident.level == EXPERT:  # Otherwise, the culprit would nearly always be one of the last two IDs.
        changes = numbered(changes, rng.sample(CHANGE_IDS, len(CHANGE_IDS)))
    for change in changes:
        if culprit and (change.kind, change.component) == (culprit.kind, culprit.component):
            return changes, change.id
    return changes, ""


def _choose_second_fault(rng: Random, incident: Incident, target_index: int, first_onset_s: int) -> Fault | None:
    kind = incident.also
    if kind is None:
        return None
    return Fault(
        effect=kind.effect,
        target=kind.targets[target_index % len(kind.targets)],
        size=rng.uniform(*kind.size),
        onset_s=first_onset_s + STEP_S * round(rng.uniform(*kind.after_s) / STEP_S),
        ramp_s=rng.uniform(*kind.ramp_s),
        lasts_s=rng.uniform(*kind.lasts_s),
        fills_s=kind.fills_s,
        log=kind.log,
    )


def candidates(drill: str, incidents: Mapping[str, Incident] | None) -> list[Incident]:
    """The incidents that a seed picks from. Without an instructor's `incidents`, they're among the built-in ones."""
    if drill == GUIDED:
        return [built_in()[_GUIDED_INCIDENT]]
    if drill == ANY and not incidents:  # Beginners play this one, so it leaves out the compound incidents.
        return [incident for incident in built_in().values() if incident.level != EXPERT]
    incidents = incidents or built_in()
    matching = [incident for incident in incidents.values() if drill and drill in (ANY, incident.level, incident.name)]
    if not matching:
        levels = [level for level in LEVELS if any(incident.level == level for incident in incidents.values())]
        known = ", ".join([GUIDED, ANY, *levels, *incidents])
        raise ValueError(error_text("Unknown drill {name}. Choose from {known}.", name=repr(drill)[:60], known=known))
    return matching
