"""What the learner can do, and the action log, which has one line per action:

    2:10 rollback c5
    4:00 shed accounts 50

The time is minutes and seconds since the page. An action starts with the next step, and takes effect after its delay.
"""

import re
from math import ceil
from typing import NamedTuple

from faultlab.models.oncall.system import DEPENDENCY_S, DRILL_S, PARTITIONS, PARTNERS, SERVICES, STEP_S, ZONES
from faultlab.sim.error_text import error_text

ACTIONS_MAX = 30  # Bounds the cost of a debrief, which replays the drill once for each action.
LINE_CHARS_MAX = 60
CHANGE_IDS = ("c1", "c2", "c3", "c4", "c5", "c6")  # One for each slot in `changes.recent_changes`.

_TIME = re.compile(r"(?P<minutes>[0-9]{1,2}):(?P<seconds>[0-5][0-9])")  # 2:10


class Verb(NamedTuple):
    delay_s: int
    arguments: tuple[tuple[str, ...], ...] = ()  # The allowed values of each argument.


VERBS = {
    # For a configuration change. A deploy takes DEPLOY_ROLLBACK_S, because it replaces instances.
    "rollback": Verb(30, (CHANGE_IDS,)),
    "drain": Verb(40, (ZONES,)),
    "restore": Verb(40, (ZONES,)),
    "restart": Verb(60, ((*SERVICES, "workers", "cache"),)),
    "scale": Verb(180, ((*SERVICES, "workers"), ("4", "6", "12"))),
    "shed": Verb(20, (tuple(SERVICES), ("0", "25", "50", "80"))),
    "throttle": Verb(20, (tuple(PARTNERS),)),
    "unthrottle": Verb(20, (tuple(PARTNERS),)),
    "retries": Verb(30, (("0", "1", "2", "3"),)),
    "timeout": Verb(30, (("gateway", *DEPENDENCY_S), ("0.1", "0.5", "2", "10"))),
    "reads": Verb(30, (("replica", "primary"),)),
    "dead-letter": Verb(20, (PARTITIONS,)),
    "failover": Verb(60),
}
DEPLOY_ROLLBACK_S = 120


class Action(NamedTuple):
    at_s: int
    verb: str
    arguments: tuple[str, ...] = ()

    @property
    def command(self) -> str:
        return " ".join([self.verb, *self.arguments])

    @property
    def setting(self) -> str:
        """What the action changes, without its new value: "shed accounts" for "shed accounts 50"."""
        has_value = self.verb in ("scale", "shed", "retries", "timeout")
        return self.command.rpartition(" ")[0] if has_value else self.command

    @property
    def switch(self) -> str:
        """What the action changes, if another action can change it back: "zone-a" for a drain. Otherwise, it's ""."""
        if self.verb in ("drain", "restore", "throttle", "unthrottle"):
            return self.arguments[0]
        if self.verb in ("scale", "shed", "retries", "timeout", "reads"):
            return self.command.rpartition(" ")[0]
        return ""

    def __str__(self) -> str:
        return f"{minutes(self.at_s)} {self.command}"


def minutes(seconds: int) -> str:
    """Format a duration as minutes and seconds, such as "2:10"."""
    return f"{seconds // 60}:{seconds % 60:02}"


def parse_log(lines: object) -> list[Action]:
    """Parse an action log. Raises ValueError, naming the first line that's wrong."""
    if not isinstance(lines, list | tuple):
        raise ValueError(error_text('The action log must be a list of lines, such as ["2:10 restart cache"].'))
    if len(lines) > ACTIONS_MAX:
        raise ValueError(
            error_text("The action log has {count} lines, and the limit is {max}.", count=len(lines), max=ACTIONS_MAX)
        )
    actions: list[Action] = []
    for number, line in enumerate(lines, 1):
        try:
            action = _parse_line(line)
            if actions and action.at_s < actions[-1].at_s:
                raise ValueError(error_text("its time is earlier than the previous line's"))
        except ValueError as error:
            message = error_text("Line {number} of the action log: {problem}.", number=number, problem=str(error))
            raise ValueError(message) from None
        actions.append(action)
    return actions


def _parse_line(line: object) -> Action:
    if not isinstance(line, str) or len(line) > LINE_CHARS_MAX:
        raise ValueError(error_text("expected a string of at most {max} characters", max=LINE_CHARS_MAX))
    time, _space, command = " ".join(line.split()).partition(" ")
    match = _TIME.fullmatch(time)
    if not match:
        raise ValueError(error_text("expected a time such as 2:10 first, but got {line}", line=repr(line)))
    exact_s = int(match["minutes"]) * 60 + int(match["seconds"])
    if exact_s >= DRILL_S:
        raise ValueError(error_text("the drill ends at {end}", end=minutes(DRILL_S)))
    next_step_s = ceil(exact_s / STEP_S) * STEP_S
    return parse_command(command, min(next_step_s, DRILL_S - STEP_S))  # No step follows the last one.


def parse_command(command: str, at_s: int = 0) -> Action:
    """Parse a line without its time, such as "shed accounts 50". Raises ValueError."""
    verb, *arguments = command.split() or [""]
    if verb not in VERBS:
        message = error_text("unknown action {verb} (choose from {known})", verb=repr(verb), known=", ".join(VERBS))
        raise ValueError(message)
    allowed = VERBS[verb].arguments
    is_complete = len(arguments) == len(allowed)
    if not is_complete or any(value not in values for value, values in zip(arguments, allowed, strict=True)):
        usage = " ".join([verb, *("|".join(values) for values in allowed)])
        raise ValueError(error_text("expected “{usage}”, but got {command}", usage=usage, command=repr(command)))
    return Action(at_s, verb, tuple(arguments))
