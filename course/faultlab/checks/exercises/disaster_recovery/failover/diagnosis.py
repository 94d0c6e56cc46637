"""Analyzes a failover controller's messages in one run, to find the first event at which it broke the contract."""

from collections.abc import Sequence
from typing import NamedTuple

from faultlab.checks.judging.protocols.evidence import Cause, Packet, event_at, received_by, seconds, sent_by, trigger
from faultlab.formatting import brief
from faultlab.i18n import N_, _
from faultlab.models.fencing import CONTROLLER, EAST, MISSES, POWER, ROUTER, WEST
from faultlab.sim.trace import Trace

RESEND_S = 1.1  # an unacknowledged command must be resent within this time
_REACTION_S = 0.1  # the next command must follow an acknowledgment within this time


class Step(NamedTuple):
    node: str
    command: tuple[str, ...]
    ack: tuple[str, ...]


CUT = Step(POWER, ("cut", EAST), ("off", EAST))
PROMOTE = Step(WEST, ("promote",), ("promoted",))
USE = Step(ROUTER, ("use", WEST), ("using", WEST))
STEPS = (CUT, PROMOTE, USE)


class Run:
    """The controller's messages in a trace. `commands` are the ones that start or continue a failover."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self.sent = sent_by(trace, CONTROLLER)
        self.received = received_by(trace, CONTROLLER)
        self.pings = [packet for packet in self.sent if packet.peer == EAST and packet.message == ("ping",)]
        self.pongs = [packet for packet in self.received if packet.peer == EAST]
        commands = [(step.node, step.command) for step in STEPS]
        self.commands = [packet for packet in self.sent if (packet.peer, packet.message) in commands]

    def sends(self, step: Step) -> list[Packet]:
        return [packet for packet in self.commands if packet.peer == step.node]

    def acks(self, step: Step) -> list[Packet]:
        return [packet for packet in self.received if packet.peer == step.node]

    def done_s(self, step: Step) -> float | None:
        """Return when the command first took effect, or None if it never did."""
        return next((packet.at_s for packet in sent_by(self.trace, step.node) if packet.message == step.ack), None)

    def unanswered(self, event: int) -> list[Packet]:
        """Return the pings since the last reply, up to this event."""
        last_pong = max((packet.event for packet in self.pongs if packet.event < event), default=-1)
        return [packet for packet in self.pings if last_pong < packet.event < event]

    def premature(self, step: Step) -> Cause | None:
        """Find the first time that this command was sent before the previous one was acknowledged."""
        prerequisite = STEPS[STEPS.index(step) - 1]
        sends, acks = self.sends(step), self.acks(prerequisite)
        if not sends or (acks and acks[0].event < sends[0].event):
            return None
        text = N_("Your controller sent {command} before it received {ack} from {node}.")
        mistake = _(text, command=step.command, ack=prerequisite.ack, node=prerequisite.node)
        if step == PROMOTE:
            risk = _("Until east is fenced, promoting west can cause split-brain.")
        else:
            risk = _("Clients can reach west before it accepts writes.")
        return Cause(sends[0].event, f"{mistake} {trigger(self.trace, sends[0].event)} {risk}")

    def false_alarm(self) -> Cause:
        """Explain why the first command came too early."""
        command = self.commands[0]
        pings = self.unanswered(command.event)
        if len(pings) < MISSES:
            text = N_(
                "Your controller started a failover at {at} s. Expected {wanted} unanswered pings in a row by then, "
                "but the count was {count}."
            )
            return Cause(command.event, _(text, at=seconds(command.at_s), wanted=MISSES, count=len(pings)))
        text = N_(
            "Your controller started a failover at {at} s, only {waited} s after the first unanswered ping. "
            "Expected 3 s: one second for each of three pings."
        )
        return Cause(command.event, _(text, at=seconds(command.at_s), waited=seconds(command.at_s - pings[0].at_s)))

    def stall(self, steps: Sequence[Step], by_s: float) -> Cause:
        """Explain why these steps weren't done by `by_s`. The text is empty if there's no identifiable cause."""
        if not any(packet.at_s <= by_s for packet in self.commands):
            return self._misspelled(steps[0]) or self._undetected(by_s)
        last_ack: Packet | None = None
        for step in sorted(steps, key=STEPS.index):
            sends = [packet for packet in self.sends(step) if packet.at_s <= by_s]
            acks = [packet for packet in self.acks(step) if packet.at_s <= by_s]
            if last_ack and (not sends or sends[0].at_s > last_ack.at_s + _REACTION_S):
                text = N_("Your controller received {ack} at {at} s, but didn't send {command} to {node} right away.")
                text = _(text, ack=last_ack.message, at=seconds(last_ack.at_s), command=step.command, node=step.node)
                return self._misspelled(step) or Cause(last_ack.event, text)
            waited_until_s = acks[0].at_s if acks else by_s
            if sends and (cause := self._not_resent(step, sends, waited_until_s)):
                return cause
            last_ack = acks[0] if acks else None
        return Cause(event_at(self.trace, by_s), "")

    def _undetected(self, by_s: float) -> Cause:
        end = event_at(self.trace, by_s)
        pings = self.unanswered(end + 1)
        if len(pings) <= MISSES:
            return Cause(end, _("Your controller hadn't started a failover by then."))
        extra_ping = pings[MISSES]
        text = N_(
            "At {at} s, three pings in a row were unanswered, but your controller sent another ping instead of "
            "{command}."
        )
        return Cause(extra_ping.event, _(text, at=seconds(extra_ping.at_s), command=CUT.command))

    def _misspelled(self, step: Step) -> Cause | None:
        attempt = next((packet for packet in self.sent if packet.peer == step.node), None)
        if attempt is None or self.sends(step):
            return None
        text = N_("Your controller sent {payload} to {node}, which understands only the tuple {command}.")
        return Cause(attempt.event, _(text, payload=brief(attempt.message), node=step.node, command=step.command))

    def _not_resent(self, step: Step, sends: Sequence[Packet], until_s: float) -> Cause | None:
        for send, next_s in zip(sends, [*(resend.at_s for resend in sends[1:]), until_s], strict=True):
            if min(next_s, until_s) - send.at_s <= RESEND_S:
                continue
            due_s = send.at_s + RESEND_S
            text = N_(
                "The command {command} sent at {at} s wasn't acknowledged, but your controller didn't resend it by "
                "{due} s."
            )
            text = _(text, command=step.command, at=seconds(send.at_s), due=seconds(due_s))
            stray = next((reply for reply in self.received if send.event < reply.event and reply.at_s <= due_s), None)
            if stray is None:
                return Cause(send.event, text)
            hint = N_(
                "While it was waiting, it received {payload} from {sender}, which doesn't acknowledge that command."
            )
            return Cause(stray.event, f"{text} {_(hint, payload=stray.message, sender=stray.peer)}")
        return None
