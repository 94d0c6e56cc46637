"""Extracts the clients' operations from a trace, pairing each request with its response."""

from dataclasses import dataclass, replace

from faultlab.checks.runtime.shapes import bare
from faultlab.i18n import number
from faultlab.sim.plain import Plain
from faultlab.sim.trace import Trace

READ, WRITE = "read", "write"


@dataclass(frozen=True)
class Op:
    client: str
    node: str
    call: Plain  # the operation's name, followed by its arguments
    at_s: float  # when the request reached `node`
    kind: str = ""  # "reply", "refuse", or "" if there was no response
    value: Plain = None
    back_s: float = 0.0  # the time of the response
    index: int = -1  # the response's position in the trace, or -1 if there was none
    asked: int = -1  # the request's position in the trace

    @property
    def text(self) -> str:
        name, *args = self.call
        if name == WRITE and len(args) == 1:
            return f"write {args[0]!r}"
        label = " ".join(map(str, self.call[:2]))
        return f"{label}={args[1]!r}" if len(args) > 1 else label

    @property
    def at(self) -> str:
        return number(self.at_s, 2)


def operations(trace: Trace) -> list[Op]:
    """Return each request that reached a running node, with its first response converted to built-in types."""
    ops: dict[str, Op] = {}
    down: set[str] = set()
    for index, row in enumerate(trace.rows):
        if row[1] in ("send", "deliver", "timer"):  # Skip most kinds early, because an `Event` is slow to build.
            continue
        event = trace[index]
        if event.kind == "crash":
            down.add(event.node)
        elif event.kind == "start":
            down.discard(event.node)
        elif event.kind == "request" and event.node not in down:
            request, call = event.detail
            ops.setdefault(request, Op(event.other, event.node, call, event.at_s, asked=index))
        elif event.kind in ("reply", "refuse"):
            request, value = event.detail
            op = ops.get(request)
            if op is not None and not op.kind:
                ops[request] = replace(op, kind=event.kind, value=bare(value), back_s=event.at_s, index=index)
    return list(ops.values())


def same(value: Plain, other: Plain) -> bool:
    """Compare both type and value, so that False doesn't equal 0."""
    return type(value) is type(other) and value == other
