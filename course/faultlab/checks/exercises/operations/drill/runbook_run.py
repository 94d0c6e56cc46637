"""Plays one drill with a learner's runbook at the controls.

The drill runs in the judge. The runbook gets only a `Dashboard`, so it can't learn the incident or the seed.
"""

from dataclasses import dataclass
from functools import partial

from faultlab.checks.judging import Trial
from faultlab.checks.judging.subject import RemoteError, Served
from faultlab.formatting import brief
from faultlab.i18n import N_, _
from faultlab.models.oncall.actions import Action, parse_command
from faultlab.models.oncall.drill import Drill
from faultlab.models.oncall.incidents import clue_for
from faultlab.models.oncall.scenario import Scenario
from faultlab.models.oncall.system import DRILL_S, HEALTHY, STEP_S
from faultlab.models.oncall.telemetry import ALL, SIGNALS, SPLITS, Point

FIRST_CALL_S = 180  # The good response starts then too, so a runbook that matches it scores 100.
RECHECK_S = 30
CALM_S = 120
ACTIONS_MAX = 8  # Scoring replays the drill once for each action.


class Dashboard:
    """What the drill's panel shows. A runbook knows this object as `bank`."""

    def __init__(self, drill: Drill) -> None:
        self._drill = drill

    def graph(self, name: str, ago_s: float = 0) -> float | Point:
        if type(ago_s) not in (int, float) or not ago_s >= 0:
            raise ValueError(_("ago_s must be a number of seconds, 0 or more, but it's {value}.", value=brief(ago_s)))
        latest = len(self._drill.frames) - 1
        return self._read(name, step=latest - round(min(ago_s / STEP_S, latest)))

    def usual(self, name: str) -> float | Point:
        return self._read(name, step=0)

    def changes(self) -> list[dict[str, str | int]]:
        now_s = self._drill.bank.now_s
        return [
            {"id": change.id, "kind": change.kind, "component": change.component, "age_s": now_s - change.at_s}
            for change in self._drill.scenario.changes
            if change.at_s <= now_s
        ]

    def settings(self) -> dict[str, str | float]:
        controls = self._drill.bank.controls
        settings: dict[str, str | float] = {"retries": controls.retries, "reads": controls.reads_from}
        settings |= {f"timeout {name}": seconds for name, seconds in controls.timeout_s.items()}
        settings |= {f"scale {name}": count for name, count in controls.instances_per_zone.items()}
        settings |= {f"shed {name}": round(100 * share) for name, share in controls.shed.items()}
        return settings

    def actions(self) -> list[str]:
        return [action.command for action in self._drill.actions]

    def _read(self, name: str, step: int) -> float | Point:
        component, signal, split = _parse_graph(name)
        point = self._drill.telemetry.point(component, signal, split, step)
        if not point and not split:  # After a failover, there's no replica.
            return {"busy": 0.0, "connections": 0.0} if signal == "saturation" else 0.0
        return point.get(ALL, point)


def _parse_graph(name: object) -> tuple[str, str, str]:
    component, signal, split = clue_for(str(name), target="")
    graphs = [f"{component} {known}" for known in SIGNALS.get(component, ())]
    if not graphs:
        known = [f"{known} …" for known in SIGNALS]
    elif signal not in SIGNALS[component]:
        known = graphs
    elif split and split not in SPLITS.get(component, ()):
        whole = f"{component} {signal}"
        known = [whole, *(f"{whole} by {known}" for known in SPLITS.get(component, ()))]
    else:
        return component, signal, split
    raise ValueError(_("There's no graph {name}. Choose from: {known}.", name=brief(name), known=", ".join(known)))


@dataclass(frozen=True)
class Run:
    """What a runbook did. If it made a programming error, `problem` describes it, and the run stopped there."""

    actions: tuple[Action, ...]
    problem: str = ""
    traceback: str = ""


def play(t: Trial, scenario: Scenario) -> Run:
    t.subject.forget()  # Resets the runbook's globals, so that one drill can't affect the next.
    t.subject.watch = lambda kind, **what: None  # The card lists the actions, rather than thousands of calls.
    drill = Drill(scenario)
    dashboard = Dashboard(drill)
    names = ("graph", "usual", "changes", "settings", "actions")
    ask = partial(t.attempt, t.objects[0], "", Served("bank", {name: getattr(dashboard, name) for name in names}))
    is_idle = False
    drill.advance_to(FIRST_CALL_S)
    while drill.elapsed_s < DRILL_S and len(drill.actions) < ACTIONS_MAX:
        wait_s = RECHECK_S
        if not (is_idle and _is_calm(drill)):
            outcome = ask()
            if outcome.error is not None:
                return Run(tuple(drill.actions), _describe_error(outcome.error), outcome.error.traceback)
            is_idle = outcome.value is None
            if not is_idle:
                try:
                    action = _parse_answer(outcome.value, drill.elapsed_s)
                except ValueError as error:
                    return Run(tuple(drill.actions), str(error))
                drill.act(action)
                wait_s += drill.bank.controls.delay_s(action)
        drill.advance_to(drill.elapsed_s + wait_s)
    return Run(tuple(drill.actions))


def _is_calm(drill: Drill) -> bool:
    return all(frame.error_rate < HEALTHY for frame in drill.frames[-CALM_S // STEP_S :])


def _describe_error(error: RemoteError) -> str:
    is_from_dashboard = error.raised_by is not None and error.type == "ValueError"
    return error.message if is_from_dashboard else _("Your code raised {error}.", error=error)


def _parse_answer(answer: object, at_s: int) -> Action:
    if not isinstance(answer, str):
        text = N_("Expected a command such as 'drain zone-a', or None, but the runbook returned {value}.")
        raise ValueError(_(text, value=brief(answer)))
    try:
        return parse_command(answer[:100], at_s)
    except ValueError as error:
        raise ValueError(_("The runbook returned an invalid command: {problem}.", problem=str(error))) from None
