"""Builds a history from the requests and responses that passed between clients and nodes.

1. All the attempts under one request ID are one operation, from the first attempt to the first reply.
2. An operation has failed only if every attempt was rejected. An attempt that timed out may still take effect, so the
   operation stays pending even if a later attempt is rejected.
3. A client that starts a request while its previous one may still take effect gets a new name: "ann", then "ann (2)".
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from faultlab.sim.history.operations import Operation
from faultlab.sim.history.values import frozen

CALL, REPLY, REFUSE = "call", "reply", "refuse"

# (moment in seconds, "call", "reply" or "refuse", request "<client>.<number>", call or result)
Entry = tuple[float, str, str, Any]


@dataclass(slots=True)
class _Request:
    """`ended` is the number of the entry that settled it, or None while an attempt has no response."""

    started: int
    call: Any
    called_s: float
    open_attempts: int = 1
    replied: bool = False
    result: Any = None
    ended: int | None = None
    returned_s: float | None = None


def recorded(entries: Iterable[Entry]) -> tuple[Operation, ...]:
    """The operations, in the order of their calls. ValueError for a response to a request that wasn't made."""
    operations = []
    latest: dict[str, _Request] = {}
    lives: dict[str, int] = {}
    for request, one in _requests(entries).items():
        client = request.rpartition(".")[0]
        previous, latest[client] = latest.get(client), one
        if previous and (previous.ended is None or previous.ended > one.started):
            lives[client] = lives.get(client, 1) + 1  # rule 3
        name = f"{client} ({lives[client]})" if client in lives else client
        failed = one.ended is not None and not one.replied
        operations.append(Operation(name, one.call, one.result, one.called_s, one.returned_s, failed))
    return tuple(operations)


def _requests(entries: Iterable[Entry]) -> dict[str, _Request]:
    requests: dict[str, _Request] = {}
    for number, (at_s, kind, request, value) in enumerate(entries):
        if kind not in (CALL, REPLY, REFUSE):
            raise ValueError(f"entry {number} has the kind {kind!r}; expected {CALL!r}, {REPLY!r}, or {REFUSE!r}")
        one = requests.get(request)
        if one is None:
            if kind != CALL:
                raise ValueError(f"entry {number} responds to request {request!r}, which no earlier entry made")
            requests[request] = _Request(number, value, at_s)
        elif one.replied:
            continue
        elif kind == REPLY:
            one.replied, one.result, one.ended, one.returned_s = True, value, number, at_s
        elif kind == CALL:
            one.open_attempts += 1
            one.ended = one.returned_s = None
        elif one.open_attempts:  # a duplicate rejection must not count toward a later attempt
            one.open_attempts -= 1
            if not one.open_attempts:
                one.ended, one.returned_s = number, at_s
    return requests


def flat(value: Any) -> Any:
    """A value as an `Operation` stores it (see `values.frozen`)."""
    return frozen(value)
