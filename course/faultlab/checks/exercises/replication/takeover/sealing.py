"""Judges when a failover controller sends its seals and its promotion (exercise 3.7, task 2, rules 3 and 4)."""

from itertools import pairwise

from faultlab.checks.exercises.replication.takeover.diagnosis import RESEND_S, Run
from faultlab.checks.judging.protocols.evidence import Cause, event_at, seconds, times
from faultlab.i18n import N_, _
from faultlab.models.replication import SERVERS
from faultlab.sim.trace import Trace

RESEND_MIN_S = 0.9  # the contract's interval of one second, minus its tolerance
IMMEDIATE_S = 0.15


def bad_sealing(trace: Trace, slowest: str) -> Cause | None:
    """Return the first mistake of a failover in which a response from `slowest` completes the quorum.

    A controller that promotes without a quorum gets None, because `takeover.most_advanced` charges for that."""
    run = Run(trace)
    quorum = next((packet for packet in run.received if packet.peer == slowest), None)
    quorum_s = quorum.at_s if quorum else trace.end_s
    promotion = next((lead for lead in run.leads if lead.epoch != 1), None)
    seals = [seal for seal in run.seals if seal.at_s < quorum_s]
    if not seals or (promotion and promotion.at_s < quorum_s):
        return None

    first = seals[0]
    for seal in seals:
        if seal.epoch != first.epoch:
            template = N_(
                "Your controller sent {command} while it was still sealing epoch {epoch}. Stay in that epoch."
            )
            return Cause(seal.event, _(template, command=seal.message, epoch=first.epoch))

    for server in SERVERS:
        sent_s = sorted({seal.at_s for seal in seals if seal.server == server})
        if not sent_s or sent_s[0] > first.at_s + IMMEDIATE_S:
            template = N_(
                "Expected your controller to send seal to all three servers at {at} s, but it skipped {name}."
            )
            return Cause(first.event, _(template, at=seconds(first.at_s), name=server))
        has_responded = any(packet.peer == server and packet.at_s < quorum_s for packet in run.received)
        if not has_responded and not is_once_a_second(sent_s, until_s=quorum_s):
            template = N_(
                "Expected your controller to resend seal to {name} once a second (±0.1 s) while it waited for a "
                "response. It sent seal at these times, in seconds: {times}"
            )
            return Cause(event_at(trace, sent_s[-1]), _(template, name=server, times=times(sent_s)))

    if quorum and (promotion is None or promotion.at_s > quorum_s + IMMEDIATE_S):
        template = N_("The second sealed response arrived at {at} s. Expected lead within 0.15 s, but it wasn't sent.")
        return Cause(quorum.event, _(template, at=seconds(quorum_s)))
    return None


def is_once_a_second(sent_s: list[float], until_s: float) -> bool:
    # Rounded so that float error can't push an interval past its tolerance.
    gaps_s = [round(later - earlier, 6) for earlier, later in pairwise(sent_s)]
    return all(RESEND_MIN_S <= gap_s <= RESEND_S for gap_s in gaps_s) and until_s - sent_s[-1] <= RESEND_S
