"""The log of recent changes. Most are harmless, and a harmful one is described just as innocently."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from random import Random
from typing import NamedTuple

from faultlab.models.oncall.actions import CHANGE_IDS
from faultlab.models.oncall.system import SERVICES, STEP_S
from faultlab.sim.messages import msg

ROLLOUT_S = 120
CANARY_S = 15 * 60  # A deploy older than this has passed its canary stage, and runs on every instance.


class Description(NamedTuple):
    summary: str
    team: str  # The author's team, or "" for the one that owns the component.
    diff: str


# The seed shuffles these, so their number and order are part of every stored run.
_DESCRIPTIONS = {
    "deploy": (
        Description(msg("Upgrade the JSON library"), "platform", "-fastjson==3.4.1\n+fastjson==4.0.0"),
        Description(msg("Refactor currency formatting"), "", "-money(amount, currency)\n+money(record)"),
        Description(msg("Add a field to the audit record"), "compliance", "-audit(user)\n+audit(user, request.device)"),
        Description(msg("Simplify request parsing"), "", "-body = parse(raw, DEFAULTS)\n+body = parse(raw)"),
        Description(msg("Rebuild on the latest base image"), "platform", "-FROM base:41\n+FROM base:42"),
    ),
    "config": (
        Description(msg("Update the request filter rules"), "security", "-filter_rules: v88\n+filter_rules: v89"),
        Description(msg("Raise the trace sampling rate"), "observability", "-sample_rate: 0.01\n+sample_rate: 0.1"),
        Description(msg("Turn on response compression"), "", "-compression: none\n+compression: gzip"),
        Description(msg("Turn on structured logging"), "observability", "-log_format: text\n+log_format: json"),
        Description(msg("Turn on strict request validation"), "", "-validation: lenient\n+validation: strict"),
        Description(msg("Refresh the blocked-address list"), "security", "-blocklist: v1204\n+blocklist: v1205"),
    ),
}


@dataclass(frozen=True)
class Change:
    """A deploy rolls out to `reach` of the instances and waits there. A configuration push reaches them all at once."""

    kind: str  # "deploy" or "config".
    component: str
    at_s: int
    id: str = ""
    summary: str = ""
    team: str = ""
    diff: str = ""
    version: int = 0
    reach: float = 1.0

    def rollout_at(self, time_s: float) -> float:
        """The fraction of instances that have this change, unless it's rolled back."""
        if time_s <= self.at_s:
            return 0.0
        if self.kind == "config":
            return 1.0
        return self.reach * min(1.0, (time_s - self.at_s) / ROLLOUT_S)


def recent_changes(rng: Random, onset_s: int, target: str, culprit: Change | None) -> list[Change]:
    """Return the change log, oldest first. It includes the `culprit`, if a change caused the incident.

    `target` is the part of the bank that starts to fail at `onset_s`. Each service has exactly one deploy."""
    slots = [("deploy", name) for name in (*SERVICES, "workers")]
    slots += [("config", name) for name in (*SERVICES, "gateway")]
    if culprit:
        # The log has a fixed length, so a culprit without a slot of its own displaces the gateway's config push.
        culprit_slot = (culprit.kind, culprit.component)
        slots.remove(culprit_slot if culprit_slot in slots else slots[-1])
    rng.shuffle(slots)

    # One harmless change coincides with the onset. It can't be a config push to the failing service, which would be
    # indistinguishable from the cause. A deploy is fair, because splitting a graph by version clears it.
    decoy_slot = next(slot for slot in slots if slot != ("config", target))
    drafts = [culprit] if culprit else []
    for kind, component in slots:
        if (kind, component) == decoy_slot:
            age_s = rng.randrange(-20, 90, STEP_S)  # It may even come just after the onset.
        else:
            age_s_max = rng.choice([700, 3600, 14_400])  # Mix recent changes with ones that are hours old.
            age_s = rng.randrange(240, age_s_max, STEP_S)
        drafts.append(Change(kind, component, onset_s - age_s))
    drafts.sort(key=lambda change: change.at_s)

    descriptions = {kind: rng.sample(options, len(options)) for kind, options in _DESCRIPTIONS.items()}
    changes = []
    for change_id, draft in zip(CHANGE_IDS, drafts, strict=True):
        summary, team, diff = descriptions[draft.kind].pop()
        change = replace(draft, id=change_id, summary=summary, team=team or draft.component, diff=diff)
        if draft.kind == "deploy":
            reach = rng.choice([1 / 3, 1 / 2, 2 / 3]) if onset_s - draft.at_s < CANARY_S else 1.0
            change = replace(change, version=rng.randrange(120, 900), reach=reach)
        changes.append(change)
    return changes


def with_earlier_deploy(changes: list[Change], service: str, before_s: int) -> list[Change]:
    """Move a service's deploy back, if necessary, so that it has reached every instance by `before_s`."""
    moved = []
    for change in changes:
        if (change.kind, change.component) == ("deploy", service) and change.at_s > before_s - CANARY_S:
            change = replace(change, at_s=before_s - CANARY_S, reach=1.0)
        moved.append(change)
    return numbered(sorted(moved, key=lambda change: change.at_s), CHANGE_IDS)


def numbered(changes: list[Change], ids: Sequence[str]) -> list[Change]:
    return [replace(change, id=change_id) for change, change_id in zip(changes, ids, strict=True)]
