"""The debrief as the panel shows it, and as a postmortem draft in Markdown."""

from collections.abc import Mapping
from typing import Any

from faultlab.i18n import _, language, ngettext, number, percent
from faultlab.models.oncall.actions import minutes
from faultlab.models.oncall.debrief import UNFINISHED_POINTS, Debrief, Outcome
from faultlab.models.oncall.drill import Drill
from faultlab.models.oncall.incidents import EXPERT, built_in
from faultlab.models.oncall.system import RPO_S, STEP_S
from faultlab.widgets.oncall import marks, words
from faultlab.widgets.oncall.channel import STATUSES
from faultlab.widgets.oncall.effect_texts import describe_effects
from faultlab.widgets.oncall.screen import Screen


def view(drill: Drill, debrief: Debrief, screen: Screen, params: Mapping[str, Any], is_guided: bool) -> dict[str, Any]:
    incident, clue = drill.scenario.incident, debrief.clue
    player = _("Recorded run") if params.get("is_shared") else _("You")
    runs = {player: debrief.yours, _("Doing nothing"): debrief.nothing, _("A good response"): debrief.good}
    lines = [{"label": label, "values": [round(bad, 4) for bad in run.error_rates]} for label, run in runs.items()]
    controls = drill.bank.controls
    good_log = [f"+{minutes(action.at_s)} {words.action_text(action, controls)}" for action in debrief.good.actions]
    rows = [
        [_("Time to mitigate"), *(_time_to_mitigate(run, debrief) for run in runs.values())],
        [_("Error budget spent"), *(percent(run.budget_spent, 1) for run in runs.values())],
        [_("Lost writes"), *(number(run.lost_writes) for run in runs.values())],
    ]
    if any(run.unchecked_transfers for run in runs.values()):
        rows.append([_("Unchecked transfers"), *(number(run.unchecked_transfers) for run in runs.values())])
    return {
        "kind": incident.name,
        "title": _localized(drill, incident.title),
        "cause": _localized(drill, incident.cause),
        "remedy": _remedy(drill, debrief),
        "options": sorted(_diagnoses(drill).items(), key=lambda option: option[1]),
        "marks": [mark._asdict() for mark in _marks(drill, debrief, params, is_guided)],
        "effects": describe_effects(drill, debrief),
        "score": debrief.score,
        "verdict": verdict(debrief),
        "columns": list(runs),
        "rows": rows,
        "good": "; ".join(good_log) or _("Do nothing"),
        "comparison": {"title": _("Failed requests"), "unit": "share", "least": 0.05, "lines": lines},
        "clue": screen.chart(clue.component, clue.signal, clue.split) | {"title": _clue_title(debrief)},
        "clue_s": clue.time_s,
        "clue_graph": {"component": clue.component, "split": clue.split},
        "chapter": incident.chapter,
        "source": incident.source,
        "url": incident.url,
        "postmortem": postmortem(drill, debrief, params.get("written", [])),
    }


def _marks(drill: Drill, debrief: Debrief, params: Mapping[str, Any], is_guided: bool) -> list[marks.Mark]:
    written = None if params.get("is_shared") else params.get("written", [])
    of_actions = [marks.collateral_damage(drill, debrief, written), marks.cleanup(drill, debrief)]
    # A link has only the actions, and the guided drill names its cause and never asks for a status.
    if written is None or is_guided:
        return of_actions
    guess = params.get("guess") or ""
    diagnosis = marks.diagnosis(_diagnoses(drill).get(guess), is_right=guess == drill.scenario.incident.name)
    return [diagnosis, marks.status_updates(drill, written), *of_actions]


def _loss_verdict(debrief: Debrief) -> str:
    text = ngettext(
        "The failover lost {n} acknowledged write, so this run scores 0.",
        "The failover lost {n} acknowledged writes, so this run scores 0.",
        debrief.yours.lost_writes,
    )
    if not debrief.good.has_failover:
        return text + " " + _("This outage didn't need a failover.")
    lag_s, rpo_s = number(debrief.yours.lost_s, 1), number(RPO_S)
    return text + " " + _("The replica was {lag} s behind, and the RPO is {rpo} s.", lag=lag_s, rpo=rpo_s)


def verdict(debrief: Debrief) -> str:
    if debrief.is_loss_avoidable:
        return _loss_verdict(debrief)
    if debrief.is_false_alarm:
        text = _("There was nothing to fix.")
        if not debrief.saved:
            return text + " " + _("These actions caused a real outage.")
    elif round(100 * debrief.saved) == 0:
        return _("This run spent as much error budget as doing nothing would have, or more.")
    elif debrief.has_no_benchmark:
        prevented = percent(debrief.saved)
        text = _("The runbook can't fix this outage, so the score is the {share} of errors prevented.", share=prevented)
    elif debrief.saved == 1:
        text = _("This run prevented at least as many errors as a good response.")
    else:
        prevented = percent(debrief.saved)
        text = _("This run prevented {share} of the errors that a good response prevents.", share=prevented)
    if debrief.is_unfinished:
        text += " " + _(
            "The outage wasn't over, or was about to return, which cost {points} points.", points=UNFINISHED_POINTS
        )
    if not debrief.needless_actions:
        return text
    penalty = ngettext(
        "{n} action didn't help, which cost {points} points.",
        "{n} actions didn't help, which cost {points} points.",
        debrief.needless_actions,
        points=debrief.penalty,
    )
    return f"{text} {penalty}"


def _localized(drill: Drill, translations: dict[str, str]) -> str:
    text = translations.get(language()) or translations.get("en") or next(iter(translations.values()))
    return drill.scenario.fill_in(text)


def describe_actions(drill: Drill, debrief: Debrief) -> list[str]:
    """Return each line of the action log, with what it did."""
    return [
        f"{action}: {text}"
        for action, (_kind, text) in zip(drill.actions, describe_effects(drill, debrief), strict=True)
    ]


def _remedy(drill: Drill, debrief: Debrief) -> str:
    remedy = _localized(drill, drill.scenario.incident.remedy)
    if any(action.command == "retries 0" for action in debrief.good.actions[1:]):
        remedy += " " + _("This time, eager retries also kept the overload going after its cause was gone.")
    if debrief.good.unchecked_transfers:
        remedy += " " + _(
            "This fix lets {n} transfers skip the fraud check. That's a business decision, so get its owner's approval "
            "first.",
            n=number(debrief.good.unchecked_transfers),
        )
    return remedy


def _diagnoses(drill: Drill) -> dict[str, str]:
    """The options for the learner's diagnosis, as titles by name. Expert incidents are listed only with each other."""
    actual = drill.scenario.incident
    title = _localized(drill, actual.title)
    options = {}
    for name, incident in built_in().items():
        if (incident.level == EXPERT) == (actual.level == EXPERT) and _localized(drill, incident.title) != title:
            options[name] = _localized(drill, incident.title)
    return options | {actual.name: title}


def _time_to_mitigate(run: Outcome, debrief: Debrief) -> str:
    if run.mitigated_s is None:
        return _("not mitigated")
    return "–" if debrief.is_false_alarm and not run.mitigated_s else minutes(run.mitigated_s)


def _clue_title(debrief: Debrief) -> str:
    return words.graph_name(debrief.clue.component, debrief.clue.signal, debrief.clue.split)


def postmortem(drill: Drill, debrief: Debrief, written: list[tuple[int, str]]) -> str:
    incident, yours = drill.scenario.incident, debrief.yours
    impact = {
        _("Time to mitigate"): _time_to_mitigate(yours, debrief),
        _("Error budget spent"): percent(yours.budget_spent, 1),
        _("Peak error rate"): percent(max(yours.error_rates), 1),
        _("Lost writes"): number(yours.lost_writes),
        _("Unchecked transfers"): number(yours.unchecked_transfers),
    }
    table = ["| {} | {} |".format(_("Time"), _("Event")), "|---|---|"]
    table += [f"| {words.clock(drill, time_s)} | {event} |" for time_s, event in _timeline(drill, debrief, written)]
    sections = {
        _("Cause"): _localized(drill, incident.cause),
        _("Impact"): "\n".join(f"- {name}: {value}" for name, value in impact.items()),
        _("Timeline"): "\n".join(table),
        _("What went well, and what didn't"): _("Which signal led you to the cause, and which one misled you?"),
        _("Action items"): _("What would prevent this, detect it sooner, or limit it? Give each item an owner."),
    }
    heading = _("Postmortem: {title} (drill {seed})", title=_localized(drill, incident.title), seed=drill.scenario.seed)
    return "\n\n".join([f"# {heading}", *(f"## {title}\n\n{text}" for title, text in sections.items())]) + "\n"


def _timeline(drill: Drill, debrief: Debrief, written: list[tuple[int, str]]) -> list[tuple[int, str]]:
    scenario, controls = drill.scenario, drill.bank.controls
    onset_s, onset_text = scenario.onset_s - STEP_S, _("The fault begins.")
    if scenario.culprit_id:
        change = controls.changes[scenario.culprit_id]
        onset_s, onset_text = change.at_s, _("Change {id} reaches {name}.", id=change.id, name=change.component)
    events = [
        (onset_s, onset_text),
        (debrief.clue.time_s, _("First clue, on the graph “{graph}”.", graph=_clue_title(debrief))),
        (drill.paged_s, _("Page: {alert}", alert=words.alert_text(drill))),
    ]
    if second := scenario.second_fault:
        events.append((second.onset_s - STEP_S, _("A contributing factor begins in {name}.", name=second.target)))
    for action, (_kind, effect) in zip(drill.actions, describe_effects(drill, debrief), strict=True):
        text = _("{action} (takes {n} s)", action=words.action_text(action, controls), n=controls.delay_s(action))
        events.append((drill.paged_s + action.at_s, f"{text}: {effect}."))
    events += [(drill.paged_s + at_s, _(STATUSES[topic])) for at_s, topic in written if topic in STATUSES]
    if debrief.yours.mitigated_s:
        events.append((drill.paged_s + debrief.yours.mitigated_s, _("Errors are back to normal.")))
    return sorted(events, key=lambda event: event[0])
