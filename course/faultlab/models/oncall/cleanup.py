"""Temporary mitigations: which actions undo one, and which ones a run left in place."""

from copy import deepcopy
from typing import NamedTuple

from faultlab.models.oncall.actions import Action, parse_command
from faultlab.models.oncall.controls import Controls
from faultlab.models.oncall.drill import Drill
from faultlab.models.oncall.system import HEALTHY, STEP_S

_DEFAULTS = Controls().positions()
_WATCH_S = 8 * 60  # Long enough for the slowest action to show its effect, or for a fast leak to return.


class Leftover(NamedTuple):
    action: Action
    is_needed: bool  # Whether it should stay, because undoing it might bring errors back.


def _is_normal(drill: Drill, action: Action) -> bool:
    """Whether an action puts its switch where the learner found it, or at its default."""
    return action.command in (drill.found[action.switch], _DEFAULTS[action.switch])


def is_undo(drill: Drill, index: int) -> bool:
    action = drill.actions[index]
    earlier = [other for other in drill.actions[:index] if action.switch and other.switch == action.switch]
    return bool(earlier) and earlier[-1].command != action.command and _is_normal(drill, action)


def leftovers(drill: Drill) -> list[Leftover]:
    """The mitigations that are still in place at the end of a drill."""
    last_actions = {action.switch: action for action in drill.actions if action.switch}
    if drill.bank.controls.has_failed_over:  # There's no replica to send reads back to.
        last_actions.pop("reads", None)
    positions = drill.bank.controls.positions()
    found = []
    for switch, action in last_actions.items():
        if action.command == positions[switch] and not _is_normal(drill, action):
            found.append(Leftover(action, _is_needed(drill, switch)))
    return found


def _is_needed(drill: Drill, switch: str) -> bool:
    undone = errors_afterward(drill, _DEFAULTS[switch])
    current = drill.frames[-1].error_rate
    if current < HEALTHY:
        return max(undone) >= HEALTHY
    # Other errors can hide what a mitigation is holding back, so keep it unless it's causing them.
    return undone[-1] > 0.8 * current


def errors_afterward(drill: Drill, command: str = "") -> list[float]:
    """The error rates in the minutes after a drill, with one last command or without any."""
    bank = deepcopy(drill.bank)
    if command:
        bank.start(parse_command(command))
    return [bank.step().error_rate for _step in range(_WATCH_S // STEP_S)]
