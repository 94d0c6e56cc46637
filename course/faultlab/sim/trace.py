"""A trace: what happened in a run, in order, complete, and never changed afterwards.

1. Events are stored, states are derived. Event `i` may change fields of one node; the state after event `i` is what all
   changes up to it add up to. Checkpoints on the way make the state at any index quick.
2. Losses are in it: a message that arrives nowhere has a `send` and a `lose`, and the `lose` says when, and why.
3. Its values are copies with their original types. In JSON they're literals (`sim/text.py`), so a tuple comes back as a
   tuple. An instance of a node's own class comes back as a stand-in, unless `from_json` is given the classes.
4. A trace of the model checker is `untimed`: its events have a place in the order and no moment, `at_s` counts steps.

    kind          node        other      number    detail
    start         who         -          -         "first", "again" or "without its disk"
    send          sender      receiver   message   the message
    duplicate     sender      receiver   message   the number of the message of which this is a copy
    deliver       receiver    sender     message   None
    lose          receiver    sender     message   why
    timer         whose       -          -         the timer's name
    request       asked node  client     -         (request, call)
    reply         answerer    client     -         (request, result)
    refuse        answerer    client     -         (request, because)
    give up       -           client     -         (request, call)
    crash         who         -          -         "fault" or "error"
    error         who         -          -         one line; the traceback stands in `tracebacks`
    pause resume  who         -          -         None
    cut           -           -          -         the pairs that are cut from now on: [(source, target), ...]
    loss          -           -          -         the rate
    skew          who         -          -         (by_s, rate)
    note          who         -          -         the text
    end           -           -          -         why the run ended

In a run of real processes, the `number` of `request`, `reply`, and `refuse` is the client's own time in microseconds.

The details of `start`, `crash`, and `lose` are fixed codes of the stored format, although they read like English. Those
of `error`, `note`, and `end` are for people and may be translatable (`sim/messages.py`), as may the title and a
finding's reason. JSON has their English text in place, and their templates under the optional key `messages`.

Source of the form: porcupine and Jepsen for histories, ShiViz and DSLabs for what a picture needs to know.
"""

from __future__ import annotations

import pickle
from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain
from types import MappingProxyType, MethodType
from typing import TYPE_CHECKING, Any, NamedTuple

from faultlab.sim.codec import Classes, revived
from faultlab.sim.cuts import Partition
from faultlab.sim.error_text import error_text
from faultlab.sim.handler_errors import HandlerError, with_location
from faultlab.sim.history.operations import Operation
from faultlab.sim.history.recorded import CALL, REFUSE, REPLY, recorded
from faultlab.sim.log_text import FieldReader, FieldWriter
from faultlab.sim.messages import Message, english, joined, msg, nmsg
from faultlab.sim.messages import from_json as message_from_json
from faultlab.sim.messages import to_json as message_to_json
from faultlab.sim.plain import Plain, from_literal, is_builtin, literal, objects_in, shown
from faultlab.sim.truth import inconclusive
from faultlab.sim.versions import Lazy, unpacked_fields, writable

if TYPE_CHECKING:
    from networkx import DiGraph

SCHEMA = 1
KINDS = ("start", "send", "duplicate", "deliver", "lose", "timer", "request", "reply", "refuse", "give up", "crash")
KINDS += ("error", "pause", "resume", "cut", "loss", "skew", "note", "end")
# What happens at a node, in its own time; the others befall messages (it is the network that copies), clients, or all.
AT_NODE = frozenset(KINDS) - {"duplicate", "lose", "give up", "cut", "loss", "end"}
CHECKPOINT_EVERY = 64
GONE = "(gone)"
LABEL_CHARS_MAX = 16

Row = tuple[float, str, str, str, int, Plain]
States = dict[str, dict[str, Plain]]


class Event(NamedTuple):
    """One line of the table above. `node` and `other` are "" and `number` is -1 where there is none."""

    at_s: float
    kind: str
    node: str = ""
    other: str = ""
    number: int = -1
    detail: Plain = None


@dataclass(frozen=True)
class Finding:
    """What a property came to: `kind` always, sometimes or eventually; `status` ok, violated, open (not decided by
    what was run), or error (a mistake in the property itself); `event` the index at which it was decided, or -1;
    `because` a sentence. `unknown_at` is the index of the first event at which the predicate was inconclusive, or -1.
    As a condition, only ok is true."""

    name: str
    kind: str
    status: str
    because: str = ""
    event: int = -1
    unknown_at: int = field(default=-1, repr=False)

    def __bool__(self) -> bool:
        if self.status in ("open", "error"):
            return inconclusive(
                self.because or msg("the property {name} is neither proven nor violated", name=repr(self.name))
            )
        return self.status == "ok"


def step_count(count: int) -> Message:
    """The length of a model checker's trace, such as "9 steps"."""
    return nmsg("{n} step", "{n} steps", count)


def ignored_response(request: str) -> Message:
    """The note for a response that came too late, or twice."""
    return msg("response to {request} ignored: no client is waiting for it", request=request)


def all_ok(findings: Iterable[Finding]) -> bool:
    """Whether every finding is ok. Violations are tested first, because one of them settles the answer."""
    return all(sorted(findings, key=lambda finding: finding.status != "violated"))


@dataclass(frozen=True, eq=False)
class Trace:
    """A finished run. `changes[i]` holds the new fields of the node of event `i`, `timers[i]` the timers that it set:
    name to due moment in seconds, None for a cancelled one. `findings` is what the properties of the run came to. In a
    `lasting` network messages stay on their way when they are delivered. `tracebacks[i]` belongs to the error of event
    `i`; it names files, and so may differ between equal runs on two machines: equal traces may differ in it.

    As a condition, a trace is true only if it has events, no handler raised, all of its findings are ok, and no limit
    stopped it early."""

    nodes: tuple[str, ...]
    rows: Sequence[Row]
    changes: Mapping[int, Mapping[str, Plain]]
    timers: Mapping[int, Mapping[str, float | None]] = field(default_factory=dict)
    end_s: float = 0.0
    untimed: bool = False
    lasting: bool = False
    tracebacks: Mapping[int, str] = field(default_factory=dict)
    title: str = ""
    clients: tuple[str, ...] = ()
    scenario: Mapping[str, Any] | None = None
    findings: tuple[Finding, ...] = ()
    _checkpoints: dict[int, States] = field(default_factory=dict, repr=False)
    _causes: list[tuple[int, ...]] = field(default_factory=list, repr=False)
    # For finding mistakes in handlers and properties. Neither is saved with the trace.
    _classes: Mapping[str, type] = field(default_factory=dict, repr=False)
    _has_states: bool = field(default=True, repr=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "rows", tuple(self.rows))
        for name in ("changes", "timers", "tracebacks"):
            if type(getattr(self, name)) is not Lazy:
                object.__setattr__(self, name, MappingProxyType(getattr(self, name)))

    @property
    def _stored_changes(self) -> Mapping[int, Mapping[str, Plain]]:
        """`changes` without the cost of unpacking large fields, each of which is a `Version`."""
        return self.changes.stored if type(self.changes) is Lazy else self.changes

    def _listed_rows(self) -> tuple[Row, ...]:
        return tuple(map(_listed, self.rows))

    # Events

    def __len__(self) -> int:
        return len(self.rows)

    def __bool__(self) -> bool:
        if not self.rows or self.errors or not all_ok(self.findings):
            return False
        return not self.stopped or inconclusive(self.stopped)

    def __getitem__(self, index: int) -> Event:
        return Event(*_listed(self.rows[index]))

    def __iter__(self) -> Iterator[Event]:
        return (Event(*_listed(row)) for row in self.rows)

    def __repr__(self) -> str:
        nodes, events = nmsg("{n} node", "{n} nodes", len(self.nodes)), nmsg("{n} event", "{n} events", len(self))
        length = step_count(int(self.end_s)) if self.untimed else msg("{seconds} s", seconds=float(self.end_s))
        summary = joined([nodes, events, length], ", ")
        problems = [*map(str, self.errors[:1]), *self._mistakes()[:1], self.stopped]
        return joined(["Trace(", joined([summary, *filter(None, problems)], "; "), ")"])

    def _mistakes(self) -> list[str]:
        """A line for each property whose status is "error"."""
        broken = (f for f in self.findings if f.status == "error")
        return [msg("error in the property {name}: {why}", name=repr(f.name), why=f.because) for f in broken]

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Trace):
            return False
        mine, theirs = (trace._shallow(but="tracebacks") for trace in (self, other))
        del mine["rows"], mine["changes"], theirs["rows"], theirs["changes"]
        if mine != theirs or self.changes.keys() != other.changes.keys():
            return False
        same_changes = (_equal(dict(fields), dict(other.changes[index])) for index, fields in self.changes.items())
        return _equal(self._listed_rows(), other._listed_rows()) and all(same_changes)

    def __reduce__(self) -> tuple[Any, ...]:
        values = chain([self._listed_rows()], self.changes.values())
        kinds = {parts.kind for value in values for parts in objects_in(value) if isinstance(parts.kind, type)}
        kinds.discard(MethodType)
        try:
            pickle.dumps(kinds)
        except pickle.PicklingError, AttributeError:  # a local or redefined class
            kinds = set()
        return (_unpickled, (self.to_json(), *kinds)) if kinds else (Trace.from_json, (self.to_json(),))

    __hash__ = None  # type: ignore[assignment]

    @property
    def violated(self) -> list[str]:
        """The names of the properties that this run violates."""
        return [finding.name for finding in self.findings if finding.status == "violated"]

    @property
    def stopped(self) -> str:
        """Why the run stopped early, or "" if it didn't."""
        return self.rows[-1][5] if self.rows and self.rows[-1][1] == "end" else ""

    @property
    def errors(self) -> list[HandlerError]:
        """The exceptions that handlers raised, in order. Each one crashed its node."""
        raised = ((index, row) for index, row in enumerate(self.rows) if row[1] == "error")
        return [HandlerError(index, row[2], str(row[5]), self.tracebacks.get(index, "")) for index, row in raised]

    def of(self, *kinds: str) -> list[Event]:
        """The events of these kinds, in their order."""
        return [Event(*_listed(row)) for row in self.rows if row[1] in kinds]

    def index_at(self, at_s: float) -> int:
        """The index of the last event at or before a moment, -1 if there is none."""
        return bisect_right(self.rows, at_s, key=lambda row: row[0]) - 1

    # States

    def state(self, index: int) -> States:
        """The fields of every node after event `index` (-1: before anything), as copies; a field of the disk is
        called `disk.<name>`. IndexError if there is no such event."""
        if not -1 <= index < len(self.rows):
            raise IndexError(
                error_text(
                    "event {index} is out of range: the length of the trace is {length}",
                    index=index,
                    length=len(self.rows),
                )
            )
        every = max(CHECKPOINT_EVERY, len(self.nodes))  # a checkpoint has an entry for each node
        start = (index + 1) // every * every
        while start and start not in self._checkpoints:
            start -= every
        states = {n: dict(f) for n, f in self._checkpoints[start].items()} if start else {n: {} for n in self.nodes}
        changes = self._stored_changes
        for i in range(start, index + 1):
            _apply(states, self.rows[i], changes.get(i, {}))
            if (i + 1) % every == 0:
                self._checkpoints[i + 1] = {n: dict(f) for n, f in states.items()}
        return {node: {name: writable(value) for name, value in fields.items()} for node, fields in states.items()}

    def at(self, at_s: float) -> States:
        """The fields of every node at a moment, after everything that happened up to it."""
        return self.state(self.index_at(at_s))

    def _advance(self, states: States, index: int) -> None:
        _apply(states, self.rows[index], self.changes.get(index, {}))

    def status(self, index: int) -> dict[str, str]:
        """Each node's condition after event `index`: up, crashed or paused."""
        becomes = {"start": "up", "crash": "crashed", "pause": "paused", "resume": "up"}
        found = dict.fromkeys(self.nodes, "up")
        for row in self.rows[: index + 1]:
            if row[1] in becomes:
                found[row[2]] = becomes[row[1]]
        return found

    def history(self) -> tuple[Operation, ...]:
        """What the clients saw, for the checkers of `sim/history`."""
        kinds = {"request": CALL, "reply": REPLY, "refuse": REFUSE}
        rows = (row for row in self.rows if row[1] in kinds)
        entries = [(row[4] / 1e6 if row[4] >= 0 else row[0], kinds[row[1]], *row[5]) for row in rows]
        return recorded(sorted(entries, key=lambda entry: entry[0]))

    # Causality

    def causes(self, index: int) -> tuple[int, ...]:
        """The direct causes of an event: the event before it at its node, and the sending of what it receives."""
        if not self._causes:
            self._causes.extend(_direct_causes(self.rows))
        return self._causes[index]

    def causal_past(self, index: int) -> set[int]:
        """All events that happened before event `index` in Lamport's sense (1978), without itself."""
        past: set[int] = set()
        open_ = [index]
        while open_:
            for cause in self.causes(open_.pop()):
                if cause not in past:
                    past.add(cause)
                    open_.append(cause)
        return past

    def happens_before(self, *kinds: str) -> DiGraph:
        """The happens-before relation as a networkx graph of event indexes, with an edge from each direct cause.

        `nx.ancestors(graph, i)` is the causal past of event `i`. Two events are concurrent if there's no path between
        them in either direction. Pass `kinds` to keep only those events; paths through the others are preserved.

        Each event has the attributes `event`, `label`, and `pos`. `pos` gives every node a row, with causes to the left
        of their effects. Events that don't happen at a node, such as lost messages, share an extra row at the bottom.
        Edges between rows are `dashed`.
        """
        import networkx as nx

        if unknown := [kind for kind in kinds if kind not in KINDS]:
            raise ValueError(
                error_text(
                    "unknown event kind {kind}; choose from {known}", kind=repr(unknown[0]), known=", ".join(KINDS)
                )
            )
        graph = nx.DiGraph()
        messages: dict[int, Plain] = {}
        # Each event stands for itself if it's kept, and for its nearest kept causes if it isn't.
        nearest: list[set[int]] = []
        next_column: dict[int, int] = {}
        for index, event in enumerate(self):
            if event.kind in ("send", "duplicate"):
                messages[event.number] = event.detail if event.kind == "send" else messages.get(event.detail)
            causes = {kept for cause in self.causes(index) for kept in nearest[cause]}
            if kinds and event.kind not in kinds:
                nearest.append(causes)
                continue
            nearest.append({index})
            at_node = event.kind in AT_NODE and event.node in self.nodes
            y = -(self.nodes.index(event.node) if at_node else len(self.nodes))
            positions = {cause: graph.nodes[cause]["pos"] for cause in sorted(causes)}
            x = max([next_column.get(y, 0), *(column + 1 for column, _y in positions.values())])
            next_column[y] = x + 1
            graph.add_node(index, event=event, label=_label(index, event, messages), pos=(x, y))
            graph.add_edges_from((cause, index, {"dashed": at[1] != y}) for cause, at in positions.items())
        return graph

    # Out and in

    def head(self, events: int) -> Trace:
        """The first `events` events, with what was found in them."""
        if events >= len(self):
            return self
        kept = self._shallow() | {"changes": self._stored_changes}
        for name in ("changes", "timers", "tracebacks"):
            kept[name] = {i: value for i, value in kept[name].items() if i < events}
        if type(self.changes) is Lazy:
            kept["changes"] = Lazy(kept["changes"], unpacked_fields)
        end_s = self.rows[events - 1][0] if events > 0 else 0.0
        found = tuple(f if f.event < events else replace(f, status="open", because="", event=-1) for f in self.findings)
        kept |= {"rows": self.rows[: max(events, 0)], "end_s": end_s, "findings": found}
        return Trace(**kept, _classes=self._classes)

    def with_findings(self, *findings: Finding) -> Trace:
        """The same events with what was found in them."""
        return Trace(**{**self._shallow(), "findings": tuple(findings)}, _classes=self._classes)

    def _shallow(self, but: str = "") -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if not name.startswith("_") and name != but}

    def to_json(self) -> dict[str, Any]:
        """Plain JSON; `from_json` makes an equal trace of it."""
        texts = {"title": self.title} | {f"finding {i}": f.because for i, f in enumerate(self.findings)}
        texts |= {f"event {i}": row[5] for i, row in enumerate(self.rows) if type(row[5]) is Message}
        messages = {place: message_to_json(text) for place, text in texts.items() if type(text) is Message}
        writer, node_at = FieldWriter(), {i: row[2] for i, row in enumerate(self.rows)}
        return {
            "schema": SCHEMA,
            "nodes": list(self.nodes),
            "clients": list(self.clients),
            "title": english(self.title),
            "untimed": self.untimed,
            "lasting": self.lasting,
            "end_s": self.end_s,
            "events": [[*row[:5], literal(row[5])] for row in self._listed_rows()],
            "changes": {
                str(i): {
                    name: None if value is GONE else writer.write((node_at.get(i), name), value)
                    for name, value in fields.items()
                }
                for i, fields in self.changes.items()
            },
            "timers": {str(i): dict(set_) for i, set_ in self.timers.items()},
            "tracebacks": {str(i): text for i, text in self.tracebacks.items()},
            "scenario": self.scenario,
            "findings": [_finding_json(f) for f in self.findings],
        } | ({"messages": messages} if messages else {})

    @classmethod
    def from_json(cls, data: Any, classes: Classes | None = None) -> Trace:
        """What `to_json` wrote; ValueError in one line for anything else, or for another schema.

        Pass `classes=codec.Classes(MyNode)` to get instances of that node's classes instead of stand-ins.
        """

        def read(text: str) -> Plain:
            return from_literal(text) if classes is None else revived(from_literal(text), classes)

        try:
            if data["schema"] != SCHEMA:
                raise ValueError(f"the trace uses schema {data['schema']!r}, but this version reads schema {SCHEMA}")
            names = {"", *data["nodes"], *data["clients"]}
            messages = {place: message_from_json(text) for place, text in data.get("messages", {}).items()}

            def restored(place: str, text: Plain) -> Plain:
                """The text in place is the authority: a template that no longer matches it is ignored."""
                return messages[place] if place in messages and messages[place] == text else text

            rows = [_row(row, names, read) for row in data["events"]]
            reader, node_at = FieldReader(read), {str(i): row[2] for i, row in enumerate(rows)}
            findings = (Finding(**f) for f in data["findings"])
            return cls(
                nodes=tuple(data["nodes"]),
                rows=[(*row[:5], restored(f"event {i}", row[5])) for i, row in enumerate(rows)],
                changes={
                    int(i): {
                        name: GONE if text is None else reader.read((node_at.get(i), name), text)
                        for name, text in fields.items()
                    }
                    for i, fields in data["changes"].items()
                },
                timers={int(i): set_ for i, set_ in data["timers"].items()},
                tracebacks={int(i): text for i, text in data["tracebacks"].items()},
                end_s=data["end_s"],
                untimed=data["untimed"],
                lasting=data["lasting"],
                title=restored("title", data["title"]),
                clients=tuple(data["clients"]),
                scenario=data["scenario"],
                findings=tuple(replace(f, because=restored(f"finding {i}", f.because)) for i, f in enumerate(findings)),
            )
        except (KeyError, TypeError, AttributeError, IndexError) as error:
            raise ValueError(f"not a trace: {type(error).__name__} {error}") from error

    def to_text(self) -> str:
        """One line an event, in English, for a terminal."""
        sent: dict[int, Plain] = {}
        for row in self.rows:
            if row[1] in ("send", "duplicate"):
                sent[row[4]] = row[5] if row[1] == "send" else sent.get(row[5])
        lines = (_line(event, sent, self.untimed) for event in self)
        return "\n".join(with_location(line, self.tracebacks.get(index, "")) for index, line in enumerate(lines))


def _listed(row: Row) -> Row:
    """The row as the format defines it. A world leaves the links of a large partition unlisted."""
    return (*row[:5], list(row[5])) if row[1] == "cut" and type(row[5]) is Partition else row


def _apply(states: States, row: Row, changed: Mapping[str, Plain]) -> None:
    if row[1] == "crash":
        # Memory is lost, the disk stays.
        states[row[2]] = {k: v for k, v in states[row[2]].items() if k.startswith("disk.")}
    for name, value in changed.items():
        if value is GONE:
            states[row[2]].pop(name, None)
        else:
            states[row[2]][name] = value


def _unpickled(data: Any, *kinds: type) -> Trace:
    return Trace.from_json(data, Classes(*kinds))


def _equal(one: Plain, other: Plain) -> bool:
    """Like `==`, but it compares objects by class name and contents, so a stand-in equals its original."""
    if is_builtin((one, other)):
        return one == other
    if type(one) is type(other) is dict and all(type(key) in (int, str) for key in (*one, *other)):
        return one.keys() == other.keys() and all(_equal(item, other[key]) for key, item in one.items())
    if type(one) is type(other) is tuple:
        return len(one) == len(other) and all(map(_equal, one, other))
    return literal(one) == literal(other)


def _finding_json(finding: Finding) -> dict[str, Any]:
    """`unknown_at` is written only if it's set, so a stored trace is saved again exactly as it was."""
    fields = {name: english(value) if type(value) is Message else value for name, value in vars(finding).items()}
    return {name: value for name, value in fields.items() if name != "unknown_at" or value >= 0}


def _row(data: Any, names: set[str], read: Callable[[str], Plain]) -> Row:
    """An event as it stands in JSON; ValueError if it cannot be one of these nodes and clients."""
    at_s, kind, node, other, number, detail = data
    if kind not in KINDS:
        raise ValueError(f"a trace has no event {kind!r}")
    if type(at_s) not in (int, float) or type(number) is not int or not {node, other} <= names:
        raise ValueError(f"not an event of this trace: {str(data)[:80]}")
    return at_s, kind, node, other, number, read(detail)


def _direct_causes(rows: Sequence[Row]) -> Iterator[tuple[int, ...]]:
    last: dict[str, int] = {}
    sent: dict[int, int] = {}
    asked: dict[str, int] = {}
    for index, (_at_s, kind, node, other, number, detail) in enumerate(rows):
        found = [last[node]] if kind in AT_NODE and node in last else []
        if kind in ("deliver", "lose", "duplicate"):
            origin = sent.get(detail if kind == "duplicate" else number)
            found += [origin] if origin is not None else []
        if kind in ("request", "give up") and other in asked:
            found.append(asked[other])
        yield tuple(dict.fromkeys(found))
        if kind in ("send", "duplicate"):
            sent[number] = index
        if kind in AT_NODE:
            last[node] = index
        if kind in ("request", "reply", "refuse", "give up"):
            asked[other] = index


def _label(index: int, event: Event, messages: Mapping[int, Plain]) -> str:
    """A few short lines: the event's index and location, then its payload. Arrows need no translation."""
    arrows = {"send": "→", "reply": "→", "deliver": "←", "request": "←"}
    if event.kind in arrows:
        where = f"{event.node} {arrows[event.kind]} {event.other}"
        what = _brief(messages.get(event.number) if event.kind in ("send", "deliver") else event.detail[1])
    elif event.kind in ("lose", "duplicate"):
        where, what = event.kind, _brief(messages.get(event.number))
    elif event.kind in ("timer", "note"):
        where, what = f"{event.node}\n{event.kind}", _brief(event.detail)
    else:
        where, what = event.node or event.other, event.kind
    if len(what) > LABEL_CHARS_MAX:
        what = what[: LABEL_CHARS_MAX - 1] + "…"
    return f"{index}: {where}".rstrip(": ") + f"\n{what}"


def _brief(value: Plain) -> str:
    parts = value if type(value) in (tuple, list) else [value]
    words = (f"{part:g}" if type(part) is float else part if isinstance(part, str) else shown(part) for part in parts)
    return " ".join(" ".join(words).split())


def _line(event: Event, sent: Mapping[int, Plain], untimed: bool) -> str:
    at = f"{event.at_s:6.0f} " if untimed else f"{event.at_s:9.4f} s"
    return f"{at}  {_description(event, sent)}"


def _description(event: Event, sent: Mapping[int, Plain]) -> str:
    node, other, detail = event.node, event.other, event.detail
    payload, message = shown(detail), shown(sent.get(event.number))
    loss = detail if detail == "lost by chance" else f"lost: {detail}"
    texts = {
        "send": f"{node} -> {other}  {payload}",
        "duplicate": f"{node} => {other}  duplicate of message {detail}",
        "deliver": f"{node} <- {other}  {message}",
        "lose": f"{other} -x {node}  {message} is {loss}",
        "timer": f"{node}: timer {payload}",
        "request": f"{node} <- client {other}  {payload}",
        "reply": f"{node} -> client {other}  {payload}",
        "refuse": f"{node} -> client {other}  rejected: {payload}",
        "give up": f"client {other} gives up on {payload}",
        "error": f"{node} fails: {detail}",
    }
    return texts.get(event.kind, f"{node} {event.kind} {'' if detail is None else detail}".strip())
