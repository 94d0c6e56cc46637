"""Finds and describes the first response of a CP register that isn't linearizable."""

from collections.abc import Sequence
from dataclasses import replace

from faultlab.checks.exercises.cap.cap_register.diagnosis import _key, _value
from faultlab.checks.judging.protocols.calls import WRITE, Op
from faultlab.formatting import brief
from faultlab.i18n import N_, _
from faultlab.sim.history import VIOLATED, linearizable
from faultlab.sim.history.recorded import recorded

CANDIDATES_MAX = 30  # how many of the latest writes to try as the expected value, which takes a search each


def first_nonlinearizable(ops: Sequence[Op], steps_max: int | None = None) -> Op | None:
    """Return the first completed call that no linearization can explain."""
    ordered = sorted(ops, key=lambda op: op.asked)
    # Each is (position in the trace, history entry). The checker identifies an operation by its place in `ordered`.
    events = [(op.asked, (op.at_s, "call", f"c{n}.1", op.call)) for n, op in enumerate(ordered)]
    events += [(op.index, (op.back_s, op.kind, f"c{n}.1", op.value)) for n, op in enumerate(ordered) if op.kind]
    events.sort(key=lambda pair: pair[0])
    verdict = linearizable(recorded(entry for _event, entry in events), steps_max=steps_max)
    return ordered[verdict.operations[0]] if verdict.status == VIOLATED else None


def _allowed_values(ops: Sequence[Op], stale: Op) -> list[str]:
    """Return the `repr` of each value that would have made this read linearizable."""
    history = []
    for op in ops:
        if _key(op) == _key(stale) and op.asked < stale.index and op is not stale:
            if op.kind == "reply" and op.index > stale.index:
                op = replace(op, kind="")  # it was still pending
            history.append(op)
    written = [_value(op) for op in history if op.call[0] == WRITE]
    reads = {repr(value): replace(stale, value=value) for value in [None, *written[-CANDIDATES_MAX:]]}
    return [text for text, candidate in reads.items() if not first_nonlinearizable([*history, candidate])]


def describe_stale_read(ops: Sequence[Op], stale: Op) -> str:
    template = N_("{node} replied to {call} with {got}, which isn't linearizable.")
    text = _(template, node=stale.node, call=stale.call, got=brief(stale.value))
    if expected := _allowed_values(ops, stale):
        text += " " + _("Given the earlier responses, expected {expected}.", expected=" / ".join(expected))
    return text
