"""Validates the outcome of a node's step, because the learner's process can send anything.

1. An outcome is a dict in the format of `faultlab.sim.host`, with stand-ins for the learner's objects. Anything else
   didn't come from our RPC server, so it raises ValueError, and the process gets no more requests.
2. Effects must be ones that a `Context` would accept: known kinds, existing nodes, and finite delays. Code that writes
   to `ctx.effects` directly can break this, which fails only that handler.
3. This module doesn't decide whether an outcome is correct. A process that forges outcomes gains nothing, because it
   just acts like a node with different handlers.
"""

import json
import math
from contextlib import suppress
from typing import Any

from faultlab.sim.codec import unpack
from faultlab.sim.compact import Decoder
from faultlab.sim.host import HANDLERS, LINE_CHARS_MAX, TRACEBACK_CHARS_MAX, Outcome, Step, error_line
from faultlab.sim.messages import from_json
from faultlab.sim.node import CANCEL, NOTE, REFUSE, REPLY, SEND, TIMER, Effect

NOTE_CHARS_MAX = 200
_MESSAGE_CHARS_MAX = 2_000
EFFECTS_MAX = 10_000  # no reasonable handler comes close to this
# Maps a string from the pipe to the simulator's own constant, which is equal but a different object.
KINDS = {kind: kind for kind in (SEND, TIMER, CANCEL, REPLY, REFUSE, NOTE)}


def outcome_of(data: Any, step: Step) -> Outcome:
    """Unpack and validate the outcome of `step`. Raises LookupError, TypeError, or ValueError if it's malformed."""
    outcome = unpack(data)
    if type(outcome) is not dict:
        raise ValueError("an outcome must be a dict")
    if "error" in outcome:
        return _parse_failure(outcome)
    if outcome.keys() != {"fields", "disk", "effects"} or type(outcome["effects"]) is not list:
        raise ValueError("an outcome must have fields, disk, and effects")
    for part in ("fields", "disk"):
        if type(outcome[part]) is not dict or not {str}.issuperset(map(type, outcome[part])):
            return _handler_error(step, f"every key in {part} must be a string")
    return _with_valid_effects(outcome, step)


def _compact_outcome(data: dict[str, Any], step: Step, decoder: Decoder) -> Outcome:
    """`outcome_of` for the format of `sim/compact.py`. A state that hasn't changed is the step's own object."""
    outcome = {
        "fields": decoder.state(data["fields"], step["fields"]),
        "disk": decoder.state(data["disk"], step["disk"]),
        "effects": list(map(decoder.effect, data["effects"])),
    }
    return _with_valid_effects(outcome, step) if outcome["effects"] else outcome


def _with_valid_effects(outcome: Outcome, step: Step) -> Outcome:
    if len(outcome["effects"]) > EFFECTS_MAX:
        return _handler_error(step, f"it produced more than {EFFECTS_MAX} effects (messages, timers, and replies)")
    effects = [_parse_effect(effect, step["names"]) for effect in outcome["effects"]]
    if None in effects:
        invalid = outcome["effects"][effects.index(None)]
        return _handler_error(step, f"invalid entry in ctx.effects: {invalid!s:.80}")
    outcome["effects"] = effects
    return outcome


def _parse_failure(outcome: Outcome) -> Outcome:
    error, traceback = outcome["error"], outcome["traceback"]
    if type(error) is not str or type(traceback) is not str or not error:
        raise ValueError("a failure's error and traceback must be strings")
    # Build the error line here from the values in `cause`, so the learner's process can't choose its template.
    cause = outcome.get("cause")
    if cause is not None and (type(cause) is not dict or not all(type(value) is str for value in cause.values())):
        raise ValueError("the cause of a failure must be a dict of strings")
    if cause and "text" in cause:
        cause = cause | {"text": _translatable(cause["text"], outcome.get("message"))}
    line = error_line(**cause) if cause else " ".join(error.split())[:LINE_CHARS_MAX]
    failure: Outcome = {"error": line, "traceback": traceback[-TRACEBACK_CHARS_MAX:]}
    if outcome.get("endless") is True:
        failure["endless"] = True
    return failure


def _translatable(text: str, data: Any) -> str:
    """Return the `Message` in `data` if it equals `text`, or else `text`. Translation uses only our templates."""
    if type(data) is str and len(data) <= _MESSAGE_CHARS_MAX:
        with suppress(AttributeError, KeyError, RecursionError, TypeError, ValueError):
            if (message := from_json(json.loads(data))) == text:
                return message
    return text


def _handler_error(step: Step, reason: str) -> Outcome:
    return {"error": error_line(HANDLERS[step["event"][0]], "TypeError", reason), "traceback": ""}


def _parse_effect(effect: Any, node_names: list[str]) -> Effect | None:
    """Return the effect as a `Context` would have recorded it, or None if it's invalid."""
    if type(effect) is not tuple or len(effect) not in (2, 3):
        return None
    kind_name, target = effect[:2]  # the target is a node, a timer, a request, or the text of a note
    if type(kind_name) is not str or type(target) is not str:
        return None
    kind = KINDS.get(kind_name)
    if len(effect) == 2:
        if kind == NOTE:
            return kind, target[:NOTE_CHARS_MAX]
        return (kind, target) if kind == CANCEL else None
    value = effect[2]
    if kind is None or kind in (CANCEL, NOTE):
        return None
    if kind == SEND and target not in node_names:
        return None
    if kind == TIMER and not (type(value) is float and 0.0 <= value < math.inf):
        return None
    return kind, target, value
