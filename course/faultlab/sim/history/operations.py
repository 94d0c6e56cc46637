"""Operations and histories: a system's behavior as its clients observe it.

A history records each operation's client, call, result, and start and end times. It can be collected from any system,
regardless of the implementation. Consistency models are defined over histories, so the checkers need nothing else.

1. An operation takes effect, if at all, at some instant between its call and its response.
2. A *pending* operation (`returned_s` is None) got no response. It may take effect at any time after its call, or
   never, because the client can't tell a lost response from a lost request.
3. A `failed` operation was rejected and definitely had no effect. Record an ambiguous error, such as a timeout, as
   pending instead.
4. A client's operations don't overlap. A pending operation never ends, so its client must continue under a new name.
   (Jepsen gives a crashed process a new number for the same reason.)
5. If one operation returns at the instant when another client's is called, the two are concurrent. One client's
   operations are always ordered by their calls, or by list position if both timestamps are equal.

Histories don't cover multi-operation transactions, or internal details such as versions and replicas.

Source: M. Herlihy, J. Wing, "Linearizability: A Correctness Condition for Concurrent Objects", ACM TOPLAS 12(3), 1990,
section 2 (histories, pending invocations).
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from typing import Any

from faultlab.sim.codec import pack, unpack
from faultlab.sim.error_text import error_text
from faultlab.sim.history.values import frozen, shown
from faultlab.sim.parts import ENUM, OBJECT, TUPLE, take_apart

SCHEMA = 1  # the version of `to_json`'s format
NAMED_CHARS_MAX = 200
_QUERIES = ("read", "get", "dequeue")  # their result is shown even if it's None


def _is_call(call: Any) -> bool:
    if type(call) is tuple:
        return bool(call) and (isinstance(call[0], str) or _object_form(call[0]) == ENUM)
    return _object_form(call) in (OBJECT, TUPLE, ENUM)


def _object_form(value: Any) -> str:
    """Return the value's form (see `sim/parts.py`), or "" for a built-in scalar or tuple."""
    return "" if value is None or type(value) in (bool, int, float, str, bytes, tuple) else take_apart(value).form


def _unquoted(value: Any) -> str:
    return str.__str__(value) if isinstance(value, str) else shown(value)


def _describe_call(call: Any) -> tuple[Any, str]:
    """Return the operation's name, and the call as text."""
    if type(call) is not tuple:
        return call.__class__.__name__.lower(), shown(call)
    match call:
        case ("write", key, value):
            return "write", f"write {_unquoted(key)}={shown(value)}"
        case ("cas", key, expected, new):
            return "cas", f"cas {_unquoted(key)}: {shown(expected)} to {shown(new)}"
    return call[0], " ".join(map(_unquoted, call))


def _to_data(value: Any) -> Any:
    if type(value) is tuple:
        return [_to_data(item) for item in value]
    return {"packed": pack(value)} if type(value) is bytes or _object_form(value) else value


def _from_data(data: Any) -> Any:
    if isinstance(data, dict):
        if list(data) != ["packed"]:
            raise ValueError('a JSON object in a call or result must have the single key "packed"')
        return unpack(data["packed"])
    return [_from_data(item) for item in data] if isinstance(data, list) else data


@dataclass(frozen=True)
class Operation:
    """One operation of one client.

    `call` is a tuple that starts with the operation's name: ("write", "x", 3), ("read", "x"), ("cas", "x", 1, 2),
    ("enqueue", 7). With a custom specification, it can also be a named tuple, a dataclass, or an enum member. `result`
    is None for a mere acknowledgment, and meaningless while `returned_s` is None. Both can hold anything that a node
    can send, and are stored as snapshots in which lists become tuples (see `values.frozen`).

    Raises ValueError for a call without a name, an unsupported value, or impossible times."""

    client: str
    call: Any
    result: Any
    called_s: float
    returned_s: float | None
    failed: bool = False

    def __post_init__(self) -> None:
        try:
            call, result = frozen(self.call), frozen(self.result)
        except (TypeError, RecursionError) as error:
            reason = "it's nested too deeply or contains itself" if isinstance(error, RecursionError) else error
            call_text = shown(self.call)[:80]
            raise ValueError(f"{self.client}: unsupported value in {call_text} or its result: {reason}") from None
        if isinstance(self.call, set | dict) or not _is_call(call):
            problem = error_text(
                "{client}: a call must be a tuple that starts with the operation's "
                "name, a named tuple, or a dataclass, not {call}",
                client=self.client,
                call=shown(self.call)[:80],
            )
            raise ValueError(problem)
        object.__setattr__(self, "call", call)
        object.__setattr__(self, "result", result)
        if timing_problem := self._timing_problem():
            raise ValueError(timing_problem)

    def _timing_problem(self) -> str | None:
        if not math.isfinite(self.called_s):
            values = {"operation": str(self), "value": repr(self.called_s)}
            return error_text("{operation}: called_s must be a finite number, not {value}", **values)
        if self.returned_s is None and self.failed:
            values = {"operation": str(self)}
            return error_text("{operation}: a failed operation got a response, so it needs a returned_s", **values)
        if self.returned_s is not None and not self.called_s <= self.returned_s < math.inf:
            values = {"operation": str(self), "least": repr(self.called_s), "value": repr(self.returned_s)}
            return error_text("{operation}: returned_s must be finite and at least {least}, not {value}", **values)
        return None

    @property
    def pending(self) -> bool:
        """Whether the operation never got a response (rule 2)."""
        return self.returned_s is None

    @property
    def text(self) -> str:
        """A short description of the call and its result: `write x=3`, `read x → 2`, or `enqueue 7 → ?`."""
        name, call = _describe_call(self.call)
        if self.failed:
            return f"{call} refused"
        if self.pending:
            return f"{call} → ?"
        if self.result is None and name not in _QUERIES:
            return call
        return f"{call} → {shown(self.result)}"

    def __str__(self) -> str:
        return f"{self.client}: {self.text}"


History = Sequence[Operation]


def checked(history: Iterable[Operation]) -> tuple[Operation, ...]:
    """Return the history as a tuple. Raises ValueError if a client's operations overlap (rule 4)."""
    operations = tuple(history)
    in_call_order(operations)
    return operations


def in_call_order(operations: Sequence[Operation]) -> list[int]:
    """Return the operations' indices, sorted by `moments`. Validates the history as `checked` does."""
    if operations and not hasattr(operations[0], "called_s"):
        problem = error_text(
            "a history must contain Operation objects, not {kind}; for a trace, pass trace.history()",
            kind=type(operations[0]).__name__,
        )
        raise TypeError(problem)
    times = [moments(operation) for operation in operations]
    order = sorted(range(len(times)), key=times.__getitem__)
    latest: dict[str, int] = {}  # the index of each client's latest operation so far
    for index in order:
        client = operations[index].client
        if client in latest and times[latest[client]][1] > operations[index].called_s:  # it hasn't returned yet
            raise ValueError(_describe_overlap(operations, latest[client], index))
        latest[client] = index
    return order


def _describe_overlap(operations: Sequence[Operation], first: int, second: int) -> str:
    earlier, later = operations[first], operations[second]
    values = {"second": second, "later": str(later), "first": first, "earlier": str(earlier)}
    if earlier.pending:
        return error_text(
            "operation {second} ({later}) follows operation {first} ({earlier}), which never "
            "got a response; give the client a new name for its later operations",
            **values,
        )
    return error_text(
        "operation {second} ({later}) started at {start} s, but the same client's operation {first} "
        "({earlier}) ran until {end} s; a client can run only one operation at a time",
        start=repr(later.called_s),
        end=repr(earlier.returned_s),
        **values,
    )


def by_client(operations: Sequence[Operation], with_failed: bool = False) -> dict[str, list[int]]:
    """Return the indices of each client's operations in program order. Failed ones are included only `with_failed`."""
    clients: dict[str, list[int]] = {}
    for index in sorted(range(len(operations)), key=lambda i: moments(operations[i])):
        if with_failed or not operations[index].failed:
            clients.setdefault(operations[index].client, []).append(index)
    return clients


def moments(operation: Operation) -> tuple[float, float]:
    """Return (call time, return time), for use as a sort key. A pending operation returns at infinity."""
    return operation.called_s, math.inf if operation.returned_s is None else operation.returned_s


def named(operations: Sequence[Operation], index: int) -> str:
    """Return a language-neutral label for an operation in a verdict, such as `#7 (B: read x → 2)`."""
    operation = operations[index]
    text = str(replace(operation, failed=False) if operation.failed else operation)
    if len(text) > NAMED_CHARS_MAX:
        text = f"{text[: NAMED_CHARS_MAX // 2]}…{text[-NAMED_CHARS_MAX // 2 :]}"
    return f"#{index} ({text})"


def to_json(history: Iterable[Operation]) -> dict[str, Any]:
    """Convert a history to JSON data. Tuples become lists, and other non-JSON values become {"packed": ...}."""
    records = []
    for operation in history:
        record = {field.name: getattr(operation, field.name) for field in fields(Operation)}
        records.append(record | {"call": _to_data(operation.call), "result": _to_data(operation.result)})
    return {"schema": SCHEMA, "operations": records}


def from_json(data: Mapping[str, Any]) -> tuple[Operation, ...]:
    """Load a history that `to_json` wrote, with stand-ins for classes. Raises ValueError if it's malformed."""
    if data.get("schema") != SCHEMA:
        raise ValueError(f"the history uses schema {data.get('schema')!r}, but this version reads schema {SCHEMA}")
    operations = []
    for index, record in enumerate(data.get("operations", ())):
        try:
            values = {name: _from_data(record[name]) for name in ("call", "result") if name in record}
            operations.append(Operation(**{**record, **values}))
        except TypeError as error:
            raise ValueError(f"operation {index} has missing or unknown fields: {error}") from None
        except ValueError as error:
            raise ValueError(f"operation {index}: {error}") from None
    return checked(operations)
