"""Builds a history from the requests and responses that passed between clients and nodes.

1. All the attempts under one request ID are one operation, from the first attempt to the first reply.
2. An operation has failed only if every attempt was rejected. An attempt that timed out may still take effect, so the
   operation stays pending even if a later attempt is rejected.
3. A client that starts a request while its previous one may still take effect gets a new name: "ann", then "ann (2)".
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from faultlab.sim.history.operations import Operation

CALL, REPLY, REFUSE = "call", "reply", "refuse"

# (time in seconds, CALL or REPLY or REFUSE, request ID as "<client>.<number>", call or result)
Entry = tuple[float, str, str, Any]


@dataclass(slots=True)
class _Request:
    """All the attempts under one ID. `started` and `ended` are entry numbers; `ended` is None while it's pending."""

    started: int
    call: Any
    called_s: float
    open_attempts: int = 1
    replied: bool = False
    result: Any = None
    ended: int | None = None
    returned_s: float | None = None


def recorded(entries: Iterable[Entry]) -> tuple[Operation, ...]:
    """Return the operations in call order. Raises ValueError for a response to a request that wasn't made."""
    operations = []
    latest: dict[str, _Request] = {}
    incarnations: dict[str, int] = {}
    for request_id, request in _group_attempts(entries).items():
        client = request_id.rpartition(".")[0]
        previous = latest.get(client)
        latest[client] = request
        if previous and (previous.ended is None or previous.ended > request.started):
            incarnations[client] = incarnations.get(client, 1) + 1  # rule 3
        name = f"{client} ({incarnations[client]})" if client in incarnations else client
        failed = request.ended is not None and not request.replied
        operations.append(Operation(name, request.call, request.result, request.called_s, request.returned_s, failed))
    return tuple(operations)


def _group_attempts(entries: Iterable[Entry]) -> dict[str, _Request]:
    requests: dict[str, _Request] = {}
    for number, (at_s, kind, request_id, value) in enumerate(entries):
        if kind not in (CALL, REPLY, REFUSE):
            raise ValueError(f"entry {number} has the kind {kind!r}; expected {CALL!r}, {REPLY!r}, or {REFUSE!r}")
        request = requests.get(request_id)
        if request is None:
            if kind != CALL:
                raise ValueError(f"entry {number} responds to request {request_id!r}, which no earlier entry made")
            requests[request_id] = _Request(number, value, at_s)
        elif request.replied:
            continue
        elif kind == REPLY:
            request.replied, request.result = True, value
            request.ended, request.returned_s = number, at_s
        elif kind == CALL:
            request.open_attempts += 1
            request.ended = request.returned_s = None
        elif request.open_attempts:  # REFUSE; a duplicate must not count toward a later attempt
            request.open_attempts -= 1
            if not request.open_attempts:
                request.ended, request.returned_s = number, at_s
    return requests
