"""Finds the first step at which a failover controller broke the contract, to explain (or decide) a `takeover` check."""

from typing import NamedTuple, cast

from faultlab.checks.judging.protocols.evidence import Cause, Packet, received_by, seconds, sent_by, trigger
from faultlab.i18n import N_, _
from faultlab.models.replication import FIRST, SERVERS
from faultlab.models.takeover import CONTROLLER, MAJORITY, MISSES
from faultlab.sim.plain import Plain
from faultlab.sim.trace import Trace

RESEND_S = 1.1  # the contract's interval of one second, plus its tolerance


class Command(NamedTuple):
    """A `("lead", epoch)` or `("seal", epoch)` that the controller sent to `server` at `event` of the trace."""

    event: int
    at_s: float
    server: str
    message: Plain

    @property
    def epoch(self) -> int:
        return cast(int, self.message[1])


class Run:
    """The controller's messages in a trace. Each method that finds a cause returns None if there's no evidence."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self.received = received_by(trace, CONTROLLER)
        self.commands = [
            Command(p.event, p.at_s, p.peer, p.message)
            for p in sent_by(trace, CONTROLLER)
            if isinstance(p.message, tuple | list) and len(p.message) == 2 and isinstance(p.message[1], int | float)
        ]
        self.leads = [command for command in self.commands if command.message[0] == "lead"]
        self.seals = [command for command in self.commands if command.message[0] == "seal"]

    def _cause_with_trigger(self, command: Command, text: str) -> Cause:
        return Cause(command.event, f"{text} {trigger(self.trace, command.event)}")

    def sealed(self, epoch: int, before: int) -> dict[str, Packet]:
        """Return each server's first `sealed` response for this epoch that arrived before event `before`."""
        responses: dict[str, Packet] = {}
        for packet in self.received:
            if packet.event < before and packet.message[:2] == ("sealed", epoch):
                responses.setdefault(packet.peer, packet)
        return responses

    def unanswered(self, before: int) -> list[Command]:
        """Return the latest primary's health checks since its last response, up to event `before`."""
        leads = [lead for lead in self.leads if lead.event < before]
        if not leads:
            return []
        epoch = leads[-1].epoch
        responses = (packet.event for packet in self.received if packet.message == ("leading", epoch))
        last_response = max((event for event in responses if event < before), default=-1)
        return [lead for lead in leads if lead.event > last_response and lead.epoch == epoch]

    def false_alarm(self, since_s: float) -> Cause | None:
        """Blame the first new epoch after `since_s`, if it started before three health checks had failed."""
        for position, command in enumerate(self.commands):
            starts_epoch = command.epoch > max([1, *(earlier.epoch for earlier in self.commands[:position])])
            if starts_epoch and command.at_s >= since_s:
                count = len(self.unanswered(command.event))
                template = N_(
                    "Your controller started epoch {epoch} at {at} s. Expected 3 unanswered health checks in a row by "
                    "then, but the count was {count}."
                )
                text = _(template, epoch=command.epoch, at=seconds(command.at_s), count=count)
                return Cause(command.event, text) if count < MISSES else None
        return None

    def bad_promotion(self, epoch: int) -> Cause | None:
        """Rule 4: this epoch's primary was chosen too early, or wasn't the most advanced sealed server."""
        lead = next((lead for lead in self.leads if lead.epoch == epoch), None)
        if lead is None or epoch == 1:
            return None
        positions = {name: packet.message[2] for name, packet in self.sealed(epoch, lead.event).items()}
        sent = _("Your controller sent {command} to {server}.", command=lead.message, server=lead.server)
        if len(positions) < MAJORITY:
            template = N_(
                "Expected two different servers to be sealed for epoch {epoch} first, but it had heard from {count}."
            )
            return self._cause_with_trigger(lead, f"{sent} " + _(template, epoch=epoch, count=len(positions)))
        best = max(positions, key=positions.__getitem__)
        if positions.get(lead.server) == positions[best]:
            return None
        template = N_(
            "Expected it to promote {best}, because the sealed servers reported these positions: {positions}."
        )
        return Cause(lead.event, f"{sent} " + _(template, best=best, positions=positions))

    def reused_epoch(self, epoch: int) -> Cause | None:
        """Rules 3 and 6: this epoch was started again, or given to a second server."""
        leads = [lead for lead in self.leads if lead.epoch == epoch]
        if not leads:
            return None
        owner = FIRST if epoch == 1 else leads[0].server
        rival_lead = next((lead for lead in leads if lead.server != owner), None)
        restarts = (at for at, event in enumerate(self.trace) if event.kind == "start" and event.node == CONTROLLER)
        # Resending a seal to the third server is harmless, so only a seal from a later incarnation counts.
        restarted_at = 0 if epoch == 1 else next((at for at in restarts if at > leads[0].event), len(self.trace))
        reseal = next((seal for seal in self.seals if seal.epoch == epoch and seal.event > restarted_at), None)
        command = min(filter(None, (reseal, rival_lead)), default=None)  # whichever came first
        if command is None:
            return None
        template = N_(
            "Your controller sent {command} to {server}, but it had already made {owner} the primary of epoch "
            "{epoch}. A new primary needs a higher epoch."
        )
        text = _(template, command=command.message, server=command.server, owner=owner, epoch=epoch)
        return self._cause_with_trigger(command, text)

    def stall(self, since_s: float, until_s: float) -> Cause | None:
        """Find out why the cluster got no working primary between these times."""
        commands = [command for command in self.commands if since_s <= command.at_s <= until_s]
        for command in commands:
            highest = max(earlier.epoch for earlier in self.commands if earlier.event <= command.event)
            if command.epoch < highest:
                template = N_(
                    "Your controller sent {command} at {at} s, although it had already started epoch {epoch}."
                )
                text = _(template, command=command.message, at=seconds(command.at_s), epoch=highest)
                return self._cause_with_trigger(command, text)
        seals = [command for command in commands if command.message[0] == "seal"]
        if not seals:
            return self._missed_failure(commands)
        return self.reused_epoch(seals[0].epoch) or self._stuck_sealing(seals, until_s)

    def _missed_failure(self, commands: list[Command]) -> Cause | None:
        for command in commands:
            missed = self.unanswered(command.event)
            # The message that promotes a server doesn't have to count as a health check.
            if len(missed) > MISSES and missed[0].epoch == command.epoch:
                template = N_(
                    "At {at} s, {count} health checks in a row were unanswered, but your controller sent another one "
                    "instead of starting a new epoch."
                )
                return Cause(command.event, _(template, at=seconds(command.at_s), count=len(missed)))
        return None

    def _stuck_sealing(self, seals: list[Command], until_s: float) -> Cause | None:
        """Find out why the first of these seals led to no promotion."""
        epoch = seals[0].epoch
        newer_seal = next((seal for seal in seals if seal.epoch > epoch), None)
        end = newer_seal.event if newer_seal else self.trace.index_at(until_s) + 1
        sealed = self.sealed(epoch, end)
        if any(lead.epoch == epoch and lead.event < end for lead in self.leads):
            return None
        if len(sealed) >= MAJORITY:
            decisive = list(sealed.values())[MAJORITY - 1]  # the response that completed the quorum
            template = N_(
                "By {at} s, two servers were sealed for epoch {epoch}, but your controller didn't send lead to either."
            )
            return Cause(decisive.event, _(template, at=seconds(decisive.at_s), epoch=epoch))
        if newer_seal:
            template = N_(
                "Your controller abandoned epoch {epoch} at {at} s and started another before two servers had "
                "responded."
            )
            return self._cause_with_trigger(newer_seal, _(template, epoch=epoch, at=seconds(newer_seal.at_s)))
        for server in (name for name in SERVERS if name not in sealed):
            sent = [seal for seal in self.seals if (seal.server, seal.epoch) == (server, epoch) and seal.event < end]
            if not sent:
                template = N_("Your controller started epoch {epoch} at {at} s, but didn't send seal to {server}.")
                return Cause(seals[0].event, _(template, epoch=epoch, at=seconds(seals[0].at_s), server=server))
            if until_s - sent[-1].at_s > RESEND_S:
                template = N_(
                    "Your controller sent {command} to {server} at {at} s and got no response, but didn't resend it."
                )
                text = _(template, command=sent[-1].message, server=server, at=seconds(sent[-1].at_s))
                return Cause(sent[-1].event, text)
        return None
