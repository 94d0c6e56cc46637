"""Reads a trace to find the step where a protocol first went wrong, so that a card can point there."""

from collections.abc import Callable, Hashable, Iterable
from typing import NamedTuple, TypeVar

from faultlab.checks.judging.trial import Trial
from faultlab.formatting import brief, first_few
from faultlab.i18n import N_, _, number
from faultlab.sim.plain import Plain
from faultlab.sim.trace import Trace

Result = TypeVar("Result")
HANDLER_EVENTS = ("start", "deliver", "timer", "request")
TIMES_SHOWN_MAX = 8


class Packet(NamedTuple):
    event: int  # where in the trace the node sent or received it
    at_s: float
    peer: str  # the node at the other end
    message: Plain
    is_duplicate: bool = False


class Cause(NamedTuple):
    event: int  # where things first went wrong
    text: str


def sent_by(trace: Trace, node: str) -> list[Packet]:
    return [
        Packet(index, at_s, receiver, message)
        for index, (at_s, kind, sender, receiver, _number, message) in enumerate(trace.rows)
        if kind == "send" and sender == node
    ]


def received_by(trace: Trace, node: str) -> list[Packet]:
    """Return the messages delivered to a node. Of two copies, the one that arrives second is the duplicate."""
    originals: dict[int, tuple[int, Plain]] = {}  # a packet's serial number -> (the original's number, the message)
    delivered, packets = set(), []
    for index, (at_s, kind, receiver, sender, serial, detail) in enumerate(trace.rows):
        if kind == "send":
            originals[serial] = serial, detail
        elif kind == "duplicate":
            originals[serial] = originals[detail]  # `detail` is the serial number of the packet that was copied
        elif kind == "deliver" and receiver == node:
            original, message = originals[serial]
            packets.append(Packet(index, at_s, sender, message, is_duplicate=original in delivered))
            delivered.add(original)
    return packets


def handler_of(trace: Trace, event: int) -> int:
    """Return the event whose handler produced this one, such as the delivery that led to a reply."""
    node = trace.rows[event][2]
    return next(i for i in range(event, -1, -1) if trace.rows[i][1] in HANDLER_EVENTS and trace.rows[i][2] == node)


def trigger(trace: Trace, event: int) -> str:
    """Return a sentence that says what the node was handling at this event."""
    index = handler_of(trace, event)
    handled = trace[index]
    if handled.kind == "timer":
        return _("This happened when the timer {timer} fired.", timer=repr(handled.detail))
    if handled.kind == "start":
        if handled.detail == "first":
            return _("This happened in on_start.")
        return _("This happened in on_start, after a restart.")
    if handled.kind == "request":
        return _("This happened in on_request.")
    packet = next(packet for packet in received_by(trace, handled.node) if packet.event == index)
    if packet.is_duplicate:
        text = N_("This happened when a duplicate of {payload} arrived from {sender}.")
    else:
        text = N_("This happened when {payload} arrived from {sender}.")
    return _(text, payload=brief(packet.message), sender=packet.peer)


def event_at(trace: Trace, at_s: float) -> int:
    """Return the index of the last event at or before `at_s`."""
    return max(0, trace.index_at(at_s))


def seconds(value: float) -> str:
    return number(value, 3)


def times(values: Iterable[float]) -> str:
    """List the first few times. Semicolons separate them, because Russian has a decimal comma."""
    return first_few(map(seconds, values), TIMES_SHOWN_MAX, separator="; ")


def shared(t: Trial, key: Hashable, compute: Callable[[], Result]) -> Result:
    """Compute a result once for all the checks of the same code. `compute` must not fail the check."""
    full_key = (key, tuple(t.objects))
    if full_key not in t.subject.memo:
        t.subject.memo[full_key] = compute()
    return t.subject.memo[full_key]
