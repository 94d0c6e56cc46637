"""The specification of `may_send` (exercise 3.4, task 2, step 4).

The test cases are the messages of a correct controller that can restart at any point. State that's kept outside `disk`
would survive those restarts here, so a case can also switch to a new installation, where that state does harm.
"""

import random
from collections.abc import Iterator
from typing import ClassVar

from faultlab.checks.exercises.disaster_recovery.safeguards.practice import decision, ungraded
from faultlab.checks.judging import Result, Spec, operation
from faultlab.i18n import N_, _
from faultlab.models.fencing import MISSES, FencingController

RULE = "holds"
PING = ("ping",)
COMMANDS = [command for _recipient, command in FencingController.steps]
CUT = COMMANDS[0]
INSTALL = "disk = {}"
RESTART = "restart_controller()"

Message = tuple[str, ...]


def sends(*messages: Message) -> list[str]:
    return [f"may_send({message!r}, disk)" for message in messages]


DETECTION = sends(*[PING] * MISSES)


def example(*lines: str) -> str:
    return "\n".join([INSTALL, *DETECTION, *lines])


@ungraded
class RestartSpec(Spec):
    topic = "restart"
    objects = ("may_send",)
    rules: ClassVar = {RULE: N_("The fence holds and the failover finishes, whenever the controller restarts")}
    examples: ClassVar = {
        RULE: [
            example(RESTART, *DETECTION),
            example(*sends(*COMMANDS), RESTART, *DETECTION),
            example(*sends(CUT), RESTART, *DETECTION, *sends(*COMMANDS)),
            example(*sends(*COMMANDS), INSTALL, *DETECTION),
            example(*sends(*COMMANDS), RESTART, *DETECTION, *sends(*COMMANDS), RESTART, *DETECTION),
            example(*sends(CUT, PING)),
        ]
    }
    prelude = "def restart_controller(): pass"

    def __init__(self) -> None:
        super().__init__()
        self.installations = 0
        self.commands_sent: set[Message] = set()

    @operation(INSTALL)
    def install(self, result: Result) -> None:
        self.installations += 1
        self.commands_sent = set()

    @operation(RESTART)
    def restart(self, result: Result) -> None: ...

    @operation("may_send({message}, disk)")
    def may_send(self, result: Result, message: Message) -> None:
        if message == PING:
            self._judge_ping(decision(self, RULE, "may_send", result))
            return
        self.assume(message in COMMANDS and self.commands_sent.issuperset(COMMANDS[: COMMANDS.index(message)]))
        if message in self.commands_sent:
            text = N_(
                "{command} was dropped when the controller repeated it. The first one may have been lost, and a "
                "restarted controller needs a new acknowledgment, so the failover never finishes."
            )
        else:
            text = N_("{command} was dropped, so the failover never finishes.")
        self.require(RULE, decision(self, RULE, "may_send", result), _(text, command=repr(message)))
        self.commands_sent.add(message)

    def _judge_ping(self, is_sent: bool) -> None:
        if CUT in self.commands_sent:
            revived = _("A ping got through after `cut`. It renews the lease on east, which leads to split-brain.")
            self.require(RULE, not is_sent, revived)
            return
        message = _("A ping was dropped before any `cut`, so a healthy east loses its lease.")
        if self.installations > 1:
            message += " " + _("This disk is new. Keep all state in `disk`, because nothing else survives a restart.")
        self.require(RULE, is_sent, message)

    def describe(self, result: Result) -> str:
        if result.line == INSTALL:
            return _("a new installation, with a healthy east")
        return super().describe(result)

    def generate(self, rng: random.Random) -> Iterator[str]:
        yield INSTALL
        for _life in range(rng.randint(2, 5)):
            yield from sends(*[PING] * rng.choice([MISSES, MISSES, MISSES + 1, 12]))
            for command in COMMANDS[: rng.randint(0, len(COMMANDS))]:
                yield from sends(*[command] * rng.choice([1, 1, 2, 9]))
                if rng.random() < 0.3:  # the graded rules let a controller keep pinging during a failover
                    yield from sends(PING)
            yield RESTART if rng.random() < 0.85 else INSTALL
        yield from DETECTION
