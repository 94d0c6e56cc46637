"""Holds a failover controller to its rules, judging only by the messages that it sends and receives.

Extra commands are allowed wherever they're harmless. For example, a command for an old epoch is ignored, so a
controller that's stuck in one fails by missing a deadline.
"""

from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial

from faultlab.checks.exercises.replication.takeover.diagnosis import RESEND_S
from faultlab.checks.exercises.replication.takeover.sealing import IMMEDIATE_S, RESEND_MIN_S
from faultlab.checks.judging.protocols.evidence import seconds
from faultlab.checks.judging.swarm.simulation import Simulation
from faultlab.i18n import N_, _
from faultlab.models.replication import FIRST, SERVERS, Position
from faultlab.models.takeover import MAJORITY, MISSES

HEALTH_CHECKS, TOO_EAGER, TOO_LATE, SEALING, RECOVERY = "health checks", "too eager", "too late", "sealing", "recovery"
PROMOTION, SPLIT_BRAIN = "promotion", "split-brain"
RECOVERY_S = 5.0
ROUNDING_S = 1e-6
Epoch = float  # any number will do


@dataclass
class Phase:
    """What has happened since the last crash, new epoch, or promotion. Its deadlines end with it."""

    sent_s: dict[str, float] = field(default_factory=dict)  # when each server last got this phase's command
    responders: set[str] = field(default_factory=set)
    checks: int = 0
    unanswered: int = 0
    checks_left: int = MISSES + 1  # the first `lead` may or may not count as a health check
    late_seal_s: float | None = None  # when a `sealed` last arrived after the promotion
    is_recovering: bool = False  # until it has resumed, a restarted controller may start a new epoch at any time


class ControllerMonitor:
    def __init__(self, simulation: Simulation) -> None:
        self._sim = simulation
        self.epoch: Epoch = 1  # the highest so far
        self.primaries: dict[Epoch, str] = {1: FIRST}
        self._positions: defaultdict[Epoch, dict[str, Position]] = defaultdict(dict)  # by epoch, across restarts
        self._phase = Phase()

    @property
    def is_settled(self) -> bool:
        """Whether the current epoch has a primary, and it has responded to the latest health check."""
        return self.primaries.get(self.epoch) in self._phase.responders and not self._phase.unanswered

    def on_crash(self) -> None:
        self._phase = Phase(is_recovering=True)

    def on_restart(self) -> None:
        self._deadline(RECOVERY_S, partial(self._require_recovery, self._sim.now_s))

    def on_seal(self, server: str, epoch: Epoch) -> None:
        if epoch > self.epoch:
            self._start_epoch(epoch)
        if epoch < self.epoch or epoch in self.primaries:
            return
        if not self._phase.sent_s:
            self._deadline(IMMEDIATE_S, partial(self._require_all_seals, self._sim.now_s))
        self._pace(server, "seal", may_be_early=server in self._positions[epoch])

    def on_lead(self, server: str, epoch: Epoch) -> None:
        if epoch not in self.primaries:
            self._promote(server, epoch)
        if (owner := self.primaries[epoch]) != server:
            text = N_(
                "Your controller sent {command} to {server}, but it had already made {owner} the primary of epoch "
                "{epoch}. A new primary needs a higher epoch."
            )
            message = _(text, command=("lead", epoch), server=server, owner=owner, epoch=epoch)
            self._sim.fail(SPLIT_BRAIN, message, is_safety=True)
        phase = self._phase
        if epoch < self.epoch or phase.sent_s.get(server) == self._sim.now_s:
            return
        if phase.late_seal_s == self._sim.now_s:  # announcing the choice again needn't count as a health check
            phase.checks_left += 1
        if not phase.checks_left:
            text = N_(
                "At {at} s, {count} health checks in a row were unanswered, but your controller sent another one "
                "instead of starting a new epoch."
            )
            self._sim.fail(TOO_LATE, _(text, at=seconds(self._sim.now_s), count=phase.unanswered))
        # A promotion falls between two ticks of a timer that never stops.
        self._pace(server, "lead", may_be_early=phase.checks < 2)
        phase.checks += 1
        phase.unanswered += 1
        phase.checks_left -= 1

    def on_leading(self, server: str, epoch: Epoch) -> None:
        phase = self._phase
        if epoch == self.epoch and phase.sent_s:
            phase.responders.add(server)
            phase.unanswered, phase.checks_left, phase.is_recovering = 0, MISSES, False

    def on_sealed(self, server: str, epoch: Epoch, position: Position) -> None:
        self._positions[epoch].setdefault(server, position)
        phase = self._phase
        if epoch != self.epoch or not phase.sent_s:
            return
        if epoch in self.primaries:
            phase.checks, phase.late_seal_s = 0, self._sim.now_s
            if phase.is_recovering:
                self._phase = Phase(is_recovering=True)
                self.on_restart()
        elif server not in phase.responders:
            phase.responders.add(server)
            if len(phase.responders) == MAJORITY:
                self._deadline(IMMEDIATE_S, partial(self._fail_unpromoted, self._sim.now_s))

    def _start_epoch(self, epoch: Epoch) -> None:
        phase, now_s = self._phase, self._sim.now_s
        if self.epoch not in self.primaries:
            is_resumed = any(sent_s < now_s for sent_s in phase.sent_s.values())
            if is_resumed:
                text = N_(
                    "Your controller sent {command} while it was still sealing epoch {epoch}. Stay in that epoch."
                )
                self._sim.fail(SEALING, _(text, command=("seal", epoch), epoch=self.epoch))
        elif not phase.is_recovering:
            # A health check hasn't failed until the next one is due.
            is_pending = now_s - max(phase.sent_s.values(), default=0) < RESEND_MIN_S - ROUNDING_S
            failed = max(0, phase.unanswered - is_pending)
            if failed < MISSES:
                text = N_(
                    "Your controller started epoch {epoch} at {at} s. Expected 3 unanswered health checks in a row by "
                    "then, but the count was {count}."
                )
                self._sim.fail(TOO_EAGER, _(text, epoch=epoch, at=seconds(now_s), count=failed))
        self.epoch, self._phase = epoch, Phase()

    def _promote(self, server: str, epoch: Epoch) -> None:
        positions = self._positions[epoch]
        sent = _("Your controller sent {command} to {server}.", command=("lead", epoch), server=server)
        if len(positions) < MAJORITY:
            text = N_(
                "Expected two different servers to be sealed for epoch {epoch} first, but it had heard from {count}."
            )
            self._sim.fail(PROMOTION, f"{sent} {_(text, epoch=epoch, count=len(positions))}", is_safety=True)
        # A crash can erase a response, so the best of any two will do.
        if server not in positions or positions[server] < sorted(positions.values())[MAJORITY - 1]:
            text = N_(
                "Expected it to promote {best}, because the sealed servers reported these positions: {positions}."
            )
            best = max(positions, key=positions.__getitem__)
            self._sim.fail(PROMOTION, f"{sent} {_(text, best=best, positions=positions)}", is_safety=True)
        self.primaries[epoch] = server
        if epoch == self.epoch:
            self._phase = Phase()

    def _pace(self, server: str, verb: str, may_be_early: bool) -> None:
        """Record a command that has to be repeated once a second."""
        now_s = self._sim.now_s
        previous_s = self._phase.sent_s.get(server, now_s)
        if 0 < now_s - previous_s < RESEND_MIN_S - ROUNDING_S and not may_be_early:
            text = N_(
                "Your controller sent {command} to {server} at {at} s and again at {then} s. Expected an interval of "
                "1 s (±0.1 s)."
            )
            self._fail_pace(text, server, verb, previous_s)
        self._phase.sent_s[server] = now_s
        self._deadline(RESEND_S, partial(self._require_repeat, server, verb, now_s))

    def _require_repeat(self, server: str, verb: str, sent_s: float) -> None:
        is_done = verb == "seal" and (server in self._positions[self.epoch] or len(self._phase.responders) >= MAJORITY)
        if self._phase.sent_s[server] == sent_s and not is_done:
            text = N_(
                "Your controller sent {command} to {server} at {at} s. Expected it to follow up a second later, but "
                "it hadn't by {then} s."
            )
            self._fail_pace(text, server, verb, sent_s)

    def _fail_pace(self, text: str, server: str, verb: str, sent_s: float) -> None:
        message = _(text, command=(verb, self.epoch), server=server, at=seconds(sent_s), then=seconds(self._sim.now_s))
        self._sim.fail(SEALING if verb == "seal" else HEALTH_CHECKS, message)

    def _require_all_seals(self, started_s: float) -> None:
        for server in SERVERS:
            if server not in self._phase.sent_s and server not in self._positions[self.epoch]:
                text = N_(
                    "Expected your controller to send seal to all three servers at {at} s, but it skipped {name}."
                )
                self._sim.fail(SEALING, _(text, at=seconds(started_s), name=server))

    def _fail_unpromoted(self, quorum_s: float) -> None:
        text = N_("The second sealed response arrived at {at} s. Expected lead within 0.15 s, but it wasn't sent.")
        self._sim.fail(SEALING, _(text, at=seconds(quorum_s)))

    def _require_recovery(self, restarted_s: float) -> None:
        is_sealing = self.epoch not in self.primaries and bool(self._phase.sent_s)
        if self._phase.is_recovering and not is_sealing:
            text = N_(
                "Your controller restarted in epoch {epoch}. Expected it to reach that epoch's primary or to run a "
                "failover, but it did neither between {start} s and {end} s."
            )
            message = _(text, epoch=self.epoch, start=seconds(restarted_s), end=seconds(self._sim.now_s))
            self._sim.fail(RECOVERY, message)

    def _deadline(self, after_s: float, require: Callable[[], None]) -> None:
        phase = self._phase
        self._sim.after(after_s + ROUNDING_S, lambda: require() if self._phase is phase else None)
