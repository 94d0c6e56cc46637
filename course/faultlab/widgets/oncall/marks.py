"""The debrief's marks for how the incident was handled. They're separate from the score and its error budget."""

from typing import NamedTuple

from faultlab.i18n import _, number
from faultlab.models.oncall.actions import minutes
from faultlab.models.oncall.cleanup import leftovers
from faultlab.models.oncall.debrief import Debrief
from faultlab.models.oncall.drill import Drill
from faultlab.models.oncall.effects import HARMFUL, HURT
from faultlab.widgets.oncall import channel, words
from faultlab.widgets.oncall.effect_texts import describe_effects


class Mark(NamedTuple):
    name: str
    label: str
    is_good: bool
    text: str


def diagnosis(guess: str | None, is_right: bool) -> Mark:
    """`guess` is the title of the incident that the learner named, if any."""
    if is_right:
        text = _("You diagnosed it correctly.")
    elif guess:
        text = _("You guessed: {option}", option=guess)
    else:
        text = _("You didn't name a cause.")
    return Mark("diagnosis", _("Diagnosis"), is_right, text)


def status_updates(drill: Drill, written: channel.Written) -> Mark:
    updates = [(at_s, topic) for at_s, topic in written if topic in channel.STATUSES]
    untrue = [(at_s, topic) for at_s, topic in updates if not channel.is_true(drill, at_s, topic)]
    if untrue:
        at_s, topic = untrue[0]
        text = _("Untrue at +{time}: “{status}”", time=minutes(at_s), status=_(channel.STATUSES[topic]))
    elif updates:
        text = _("Each one was true when you posted it.")
    else:
        text = _("You didn't post any.")
    return Mark("status", _("Status updates"), bool(updates) and not untrue, text)


def collateral_damage(drill: Drill, debrief: Debrief, written: channel.Written | None) -> Mark:
    """`written` is None for a shared run, which leaves out the channel."""
    avoidable, accepted = [], []
    for action, effect in zip(drill.actions, describe_effects(drill, debrief), strict=True):
        if effect.kind == HURT:
            avoidable.append(f"{words.action_text(action, drill.bank.controls)} — {effect.text}.")
            break  # The action log has the rest.

    lost = number(debrief.yours.lost_writes)
    if debrief.is_loss_avoidable:
        avoidable.append(_("Writes lost needlessly: {n}.", n=lost))
    elif debrief.yours.has_failover and not debrief.good.has_failover:
        avoidable.append(_("A needless failover left the bank without a replica."))
    elif debrief.yours.lost_writes:
        accepted.append(_("Writes lost, within the RPO: {n}.", n=lost))

    skipped_s = _fraud_check_cut_at(drill)
    if skipped_s is not None and debrief.yours.unchecked_transfers:
        if written is None:
            accepted.append(_("Transfers skipped the fraud check, which is acceptable if its owner approved."))
        elif any(topic == "owner fraud" and at_s + channel.WAIT_S["owner"] <= skipped_s for at_s, topic in written):
            accepted.append(_("Transfers skipped the fraud check, with its owner's approval."))
        else:
            avoidable.append(_("You cut the fraud timeout before its owner approved, so transfers skipped the check."))
    text = " ".join(avoidable + accepted) or _("None.")
    return Mark("collateral", _("Collateral damage"), not avoidable, text)


def _fraud_check_cut_at(drill: Drill) -> int | None:
    for action in drill.actions:
        if action.switch == "timeout fraud" and action.command != drill.found[action.switch]:
            return action.at_s
    return None


def cleanup(drill: Drill, debrief: Debrief) -> Mark:
    effects = dict(zip(drill.actions, debrief.effects, strict=True))
    harmful: list[str] = []
    forgotten: list[str] = []
    needed: list[str] = []
    for action, is_needed in leftovers(drill):
        text = words.action_text(action, drill.bank.controls)
        # An action that came too early can still be what keeps the service healthy in the end.
        is_holding = is_needed and debrief.yours.mitigated_s is not None
        if effects[action] in HARMFUL and not is_holding:
            harmful.append(text)
        else:
            (needed if is_needed else forgotten).append(text)
    sentences = []
    if harmful:
        sentences.append(_("Harmful, but never undone: {actions}.", actions="; ".join(harmful)))
    if forgotten:
        sentences.append(_("No longer needed, but never undone: {actions}.", actions="; ".join(forgotten)))
    if needed:
        sentences.append(_("Still in place, so hand it over: {actions}.", actions="; ".join(needed)))
    is_good = not harmful and not forgotten
    return Mark("cleanup", _("Cleanup"), is_good, " ".join(sentences) or _("Nothing is left to undo."))
