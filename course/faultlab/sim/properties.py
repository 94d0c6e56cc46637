"""Properties: what a protocol promises, as functions of a snapshot of all nodes.

1. `always(p)`: p holds in every state. "No two nodes lead in the same term."
2. `sometimes(p)`: p holds in some state. It catches the protocol in which nothing can go wrong because nothing happens.
   "Some node leads."
3. `eventually(p)`: on every run, p has held by the time at which the run has ended. "The value is chosen." A run that
   was stopped before its end decides nothing.
4. A property answers True or False, or a sentence that says what is wrong: the sentence is what a learner reads. It
   may also return a checker's verdict: `always("linearizable", lambda s: linearizable(s.history()))`.
5. A predicate that tests an "unknown" verdict (its truth value or its `ok`) is inconclusive in that state, whatever it
   returns. Such a state is neither a counterexample nor a witness, and it rules out a proof: the property stays open
   unless another state decides it. To handle "unknown" yourself, compare `verdict.status`.
6. A value that is true whatever it holds, such as a generator or a function that wasn't called, is a mistake. It
   violates an `always` and leaves the other kinds open.
7. A predicate that raises, or that reads a field that no node ever has, is neither ok nor violated. Its status is
   "error", and the reason gives the line (`sim/property_errors.py`).

The three kinds are those of stateright (always, sometimes, eventually). The same property is checked by the model
checker, in every state that it reaches, and on a trace, after every event.
"""

from __future__ import annotations

from collections.abc import (
    AsyncIterator,
    Awaitable,
    Callable,
    Collection,
    ItemsView,
    Iterable,
    Iterator,
    KeysView,
    Mapping,
    Sequence,
    ValuesView,
)
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Any

from faultlab.sim.error_text import error_text
from faultlab.sim.handler_typos import Typo, handler_typos
from faultlab.sim.history.operations import Operation
from faultlab.sim.history.recorded import recorded
from faultlab.sim.history.verdict import UNKNOWN, Verdict
from faultlab.sim.messages import Message, joined, msg
from faultlab.sim.plain import Plain, for_reading
from faultlab.sim.property_errors import (
    DISK_KEY,
    ERROR,
    FIELD,
    NODE,
    Evaluator,
    Vocabulary,
    Watched,
    current,
    in_check,
    is_raised,
    lookup_error,
    note_miss,
    raised,
)
from faultlab.sim.trace import GONE, Finding, Trace
from faultlab.sim.truth import doubts, inconclusive
from faultlab.sim.versions import Lazy, Version

ALWAYS, SOMETIMES, EVENTUALLY = "always", "sometimes", "eventually"
OK, VIOLATED, OPEN = "ok", "violated", "open"
_ABSENT = object()


class NodeView:
    """One node in a snapshot. Its fields are attributes; of a node that is down only `name`, `up` and `disk` are left.

    It also reads like the node's dict in `trace.at(t)`: `node["term"]`, `node["disk.term"]`, `"term" in node`.
    `get(field, default)` asks for a field that may not be there. What it returns belongs to the run: do not change it.
    """

    # Mangled, so that they don't hide a node's own `_fields` or `_disk`.
    __slots__ = ("__disk", "__fields", "name", "up")

    def __init__(self, name: str, fields: Mapping[str, Plain], disk: Mapping[str, Plain], up: bool) -> None:
        self.name, self.__fields, self.__disk, self.up = name, fields, disk, up

    @property
    def fields(self) -> Mapping[str, Plain]:
        return self.__fields if current.get() is None else Watched(self.__fields, FIELD)

    @fields.setter
    def fields(self, fields: Mapping[str, Plain]) -> None:
        self.__fields = fields

    @property
    def disk(self) -> Mapping[str, Plain]:
        return self.__disk if current.get() is None else Watched(self.__disk, DISK_KEY)

    @disk.setter
    def disk(self, disk: Mapping[str, Plain]) -> None:
        self.__disk = disk

    def __getattr__(self, field: str) -> Plain:
        try:
            return self.__fields[field]
        except KeyError:
            # These aren't ordinary methods because nodes often have fields with the same names.
            if field in ("keys", "values", "items") and not in_check.get():
                evaluator = current.get()
                if evaluator is None or field not in evaluator.field_names:
                    return getattr(self.__as_dict(), field)
            text = self.__lacks(field)
            raise lookup_error(AttributeError(text), FIELD, field, text) from None

    def __lacks(self, field: str) -> str:
        if self.up:
            return msg(
                "node {node} has no field {field} (available fields: {known})",
                node=self.name,
                field=repr(field),
                known=", ".join(self.__fields) or "–",
            )
        return msg(
            "node {node} is down, so it has no field {field}; loop over s.up, or use .get()",
            node=self.name,
            field=repr(field),
        )

    def __as_dict(self) -> dict[str, Plain]:
        return {**self.__fields, **{f"disk.{key}": value for key, value in self.__disk.items()}}

    def get(self, field: str, default: Plain = None) -> Plain:
        if field in self.__fields:
            return self.__fields[field]
        if isinstance(field, str) and field.startswith("disk."):
            return self.disk.get(field[5:], default)
        note_miss(FIELD, field)
        return default

    def __getitem__(self, field: str) -> Plain:
        if field in self.__fields:
            return self.__fields[field]
        if isinstance(field, str) and field.startswith("disk."):
            return self.disk[field[5:]]
        raise lookup_error(KeyError(field), FIELD, field, self.__lacks(field))

    def __contains__(self, field: str) -> bool:
        return self.get(field, _ABSENT) is not _ABSENT

    def __iter__(self) -> Iterator[str]:
        return iter(self.__as_dict())

    def __len__(self) -> int:
        return len(self.__fields) + len(self.__disk)

    def __bool__(self) -> bool:
        return True

    def __eq__(self, other: object) -> bool:
        # Two nodes with equal fields are still different nodes.
        return self.__as_dict() == other if isinstance(other, dict) else NotImplemented

    __hash__ = object.__hash__

    def __repr__(self) -> str:
        inside = ", ".join(f"{k}={v!r}" for k, v in self.__fields.items())
        return f"{self.name}({inside})" if self.up else f"{self.name}(down)"


class Responses(tuple[tuple[Plain, ...], ...]):
    """What the clients were told in a search without `history=True`: no calls, and in no particular order."""


class NoHistory(ValueError):
    """A property asked for the history in a search that doesn't keep one. It ends the search."""


class Snapshot:
    """All nodes at one moment: `s["A"].term`, `s.up` (the nodes that are up), `s.nodes` (all of them). Like
    `trace.at(t)`, it also reads as a dict of the nodes.

    `replies` has the replies that clients have received so far, as (request, result). `failure` describes a handler's
    exception, or is "".
    """

    __slots__ = ("_nodes", "failure", "flying", "replies", "told")

    def __init__(
        self,
        nodes: Mapping[str, NodeView],
        replies: Sequence[tuple[str, Plain]] = (),
        flying: Sequence[tuple[str, str, Plain]] = (),
        told: Sequence[tuple[Plain, ...]] = (),
        failure: str = "",
    ) -> None:
        self._nodes, self.replies, self.flying, self.told, self.failure = nodes, replies, flying, told, failure

    @property
    def in_flight(self) -> Sequence[tuple[str, str, Plain]]:
        """The messages in flight, as (source, target, message)."""
        return self.flying

    @property
    def client_events(self) -> Sequence[tuple[Plain, ...]]:
        """The clients' requests and responses in order, as ("call", request, call), ("reply", request, result), or
        ("refuse", request, reason). Without `history=True`, the model checker keeps only the responses, unordered."""
        return self.told

    @property
    def nodes(self) -> Mapping[str, NodeView]:
        return self._nodes if current.get() is None else Watched(self._nodes, NODE)

    @nodes.setter
    def nodes(self, nodes: Mapping[str, NodeView]) -> None:
        self._nodes = nodes

    def __getitem__(self, name: str) -> NodeView:
        try:
            return self._nodes[name]
        except KeyError:
            raise lookup_error(KeyError(name), NODE, name, "") from None

    def __contains__(self, name: str) -> bool:
        return name in self.nodes

    def __iter__(self) -> Iterator[str]:
        return iter(self._nodes)

    def __len__(self) -> int:
        return len(self._nodes)

    def get(self, name: str, default: Any = None) -> Any:
        return self.nodes.get(name, default)

    def keys(self) -> KeysView[str]:
        return self._nodes.keys()

    def values(self) -> ValuesView[NodeView]:
        return self._nodes.values()

    def items(self) -> ItemsView[str, NodeView]:
        return self._nodes.items()

    def history(self) -> tuple[Operation, ...]:
        """What the clients have seen so far, for the checkers of `sim/history`; moments count what passed."""
        if isinstance(self.told, Responses) or (self.told and self.told[0][0] != "call"):
            why = msg("client requests weren't recorded; call explore with history=True")
            if (reasons := doubts.get()) is not None:
                reasons.append(why)  # a predicate that catches the exception still proves nothing
            raise NoHistory(why)
        return recorded((float(moment), *entry) for moment, entry in enumerate(self.told))

    @property
    def up(self) -> list[NodeView]:
        return _RunningNodes([node for node in self._nodes.values() if node.up])


class _RunningNodes(list[NodeView]):
    """A plain list would make `"A" in s.up` false in every state, and any property that it guards would pass."""

    __slots__ = ()

    def __contains__(self, wanted: object) -> bool:
        if not isinstance(wanted, str):
            return super().__contains__(wanted)
        if any(node.name == wanted for node in self):
            return True
        note_miss(NODE, wanted)
        return False


Predicate = Callable[[Snapshot], Any]
_RETURNED_NONE = msg("the predicate returned None; if the property holds here, it must return True")


@dataclass(frozen=True)
class Property:
    """A named promise; made by `always`, `sometimes`, `eventually`."""

    name: str
    kind: str
    predicate: Predicate

    def look(self, snapshot: Snapshot) -> tuple[bool | None, str]:
        """Whether the predicate holds (None if it's inconclusive), and if not, why. One that raises doesn't hold."""
        return self._evaluate(snapshot)[:2]

    def _evaluate(self, snapshot: Snapshot) -> tuple[bool | None, str, Exception | None]:
        """What `look` returns, and the exception if the predicate raised one."""
        reasons: list[str] = []
        exception = None
        token = doubts.set(reasons)
        try:
            answer = self.predicate(snapshot)
            if answer is True:  # by far the most common answer
                holds, because = True, ""
            elif mistake := _mistake(answer):
                return (False if self.kind == ALWAYS else None), mistake, None
            else:
                holds, because = _meaning(answer)
        except NoHistory as error:
            raise error.with_traceback(None) from None
        except Exception as error:
            holds, because, exception = False, raised(error), error
        finally:
            doubts.reset(token)
        if reasons:
            return None, msg("the property depends on an inconclusive result: {why}", why=reasons[0]), None
        return holds, because, exception


class _IgnoresMessages(Property):
    """A property whose predicate is pure and never reads `flying`, so a search can skip most states."""


def _ignoring_messages(p: Property) -> Property:
    return _IgnoresMessages(p.name, p.kind, p.predicate)


def _meaning(answer: Any) -> tuple[bool, str]:
    """Whether a predicate's answer means that it holds, and the reason if it doesn't."""
    if answer is None:
        return False, _RETURNED_NONE
    if not isinstance(answer, str):
        holds = bool(answer)
        return holds, answer.because if not holds and isinstance(answer, Verdict | Finding) else ""
    if answer in (UNKNOWN, OPEN):  # `verdict.status` stands for its verdict
        return inconclusive(answer), ""
    return (True, "") if answer == OK else (False, answer)


def _returned_reason(because: str) -> str:
    """The predicate's own reason, or "". Until an `eventually` holds, None or a missing key is no mistake to report."""
    return "" if because == _RETURNED_NONE or is_raised(because) else because


def _mistake(answer: Any) -> str:
    """Rule 6: what's wrong with an answer that is true by accident, or ""."""
    if answer is False or isinstance(answer, str):
        return ""
    kind = type(answer).__name__
    if callable(answer):
        return msg("the predicate returned a function ({kind}); call the function and return its result", kind=kind)
    if isinstance(answer, Iterator) or _hides_failure(answer):
        return msg("the predicate returned several values ({kind}); combine them with all() or any()", kind=kind)
    if isinstance(answer, Awaitable | AsyncIterator | Property | Snapshot):
        return msg(
            "the predicate returned an object of type {kind}, which is always truthy; return True or False instead",
            kind=kind,
        )
    return ""


def _hides_failure(answer: Any) -> bool:
    """Whether this is a collection of conditions that aren't all true, such as `[True, False]` or `(False, "why")`.

    A collection of data, such as the names of the leaders, is fine: it holds if it isn't empty.
    """
    items = answer.values() if isinstance(answer, dict) else answer
    if not isinstance(items, list | tuple | set | frozenset | ValuesView):
        return False
    if any(_is_result(item) and not item for item in items):
        return True
    # Conditions are written as True, False, or a sentence. Strings alone are more likely names.
    kinds = {type(item) for item in items}
    return bool in kinds and kinds <= {bool, str, Message} and any(item is not True and item != "" for item in items)


def _is_result(item: Any) -> bool:
    """Whether this is one of the course's result objects: they define their own truth value."""
    return type(item).__module__.startswith("faultlab.") and hasattr(type(item), "__bool__")


def distinct(properties: Iterable[Property]) -> list[Property]:
    """The properties as a list. Findings go by name, so a shared name would let one property pass for another:
    ValueError, unless both are invariants, which then count as one."""
    listed = list(properties)
    first: dict[str, Property] = {}
    for p in listed:
        if callable(p) and not isinstance(p, Property):
            raise TypeError(error_text("a function isn't a property; wrap it, as in always(name, function)"))
        other = first.setdefault(p.name, p)
        if other != p and not other.kind == p.kind == ALWAYS:
            raise ValueError(error_text("two properties are named {name}; rename one of them", name=repr(p.name)))
    return listed


def always(name: str, predicate: Predicate) -> Property:
    """`predicate` holds in every state."""
    return Property(name, ALWAYS, predicate)


def sometimes(name: str, predicate: Predicate) -> Property:
    """`predicate` holds in some state."""
    return Property(name, SOMETIMES, predicate)


def eventually(name: str, predicate: Predicate) -> Property:
    """`predicate` has held, on every run, when the run has ended."""
    return Property(name, EVENTUALLY, predicate)


def snapshots(trace: Trace) -> Iterator[Snapshot]:
    """The snapshot after each event of a trace, in order. They share what did not change."""
    state = _Course(trace)
    for index in range(len(trace)):
        state.advance(index)
        yield state.snapshot(keep=True)


class _Course:
    """What a snapshot consists of, on its way through a trace."""

    def __init__(self, trace: Trace) -> None:
        self._trace, self._changes = trace, trace._stored_changes
        self._views = {name: NodeView(name, {}, {}, True) for name in trace.nodes}
        self._sent: dict[int, tuple[str, str, Plain]] = {}
        self._flying: dict[int, tuple[str, str, Plain]] = {}
        self._replies: list[tuple[str, Plain]] = []
        self._told: list[tuple[Plain, ...]] = []
        self._failure = ""

    def advance(self, index: int) -> None:
        """Go past the event of that index, the next one."""
        trace = self._trace
        _at_s, kind, node, other, number, detail = trace.rows[index]
        if kind in ("send", "reply", "request", "refuse"):
            detail = for_reading(detail)
        if kind in ("start", "crash") or index in self._changes:
            self._views[node] = _after(kind, self._changes.get(index, {}), self._views[node])
        if kind == "send":
            self._flying[number] = self._sent[number] = (node, other, detail)
        elif kind == "lose" or (kind == "deliver" and not trace.lasting):
            self._flying.pop(number, None)
        elif kind == "duplicate":
            self._flying[number] = self._sent[detail]
        elif kind in ("request", "reply", "refuse"):
            self._told.append(("call" if kind == "request" else kind, *detail))
            if kind == "reply":
                self._replies.append(detail)
        elif kind == "error":
            self._failure = self._failure or joined([node, str(detail)], ": ")

    def snapshot(self, keep: bool) -> Snapshot:
        """The state now. One that is not to be kept is good until the next event, and costs less."""
        if not keep:
            return _Fleeting(self._views, self._replies, self._flying.values(), self._told, self._failure)
        flying = list(self._flying.values())
        return Snapshot(dict(self._views), list(self._replies), flying, list(self._told), self._failure)


class _Fleeting(Snapshot):
    """Lists the messages in flight only if a predicate asks, because a large cluster has many."""

    __slots__ = ("_flying",)

    @property
    def flying(self) -> list[tuple[str, str, Plain]]:
        if type(self._flying) is not list:
            self._flying = list(self._flying)
        return self._flying

    @flying.setter
    def flying(self, flying: Iterable[tuple[str, str, Plain]]) -> None:
        self._flying = flying


@dataclass
class _LargeField:
    """A field that's unpacked only if a predicate reads it."""

    version: Version

    @cached_property
    def value(self) -> Plain:
        return self.version.for_property()


def _read(field: Plain) -> Plain:
    return field.value if type(field) is _LargeField else field


def _stored(fields: Mapping[str, Plain]) -> Mapping[str, Plain]:
    return fields.stored if type(fields) is Lazy else fields


def _readable(fields: Mapping[str, Plain]) -> Mapping[str, Plain]:
    return Lazy(fields, _read) if _LargeField in map(type, fields.values()) else fields


def _after(kind: str, changed: Mapping[str, Plain], view: NodeView) -> NodeView:
    """A node after an event of that kind, which changed these fields."""
    fields, disk = {} if kind == "crash" else dict(_stored(view.fields)), _stored(view.disk)
    for name, value in changed.items():
        value = _LargeField(value) if type(value) is Version else for_reading(value)
        if name.startswith("disk."):
            disk = {**disk, name[5:]: value}
            if value is GONE:
                del disk[name[5:]]
        elif value is GONE:
            fields.pop(name, None)
        else:
            fields[name] = value
    return NodeView(view.name, _readable(fields), _readable(disk), kind != "crash" and (view.up or kind == "start"))


def _follows(trace: Trace, index: int) -> bool:
    """Does event `index` belong to the same handler as the one before it?"""
    _at_s, kind, _node, _other, _number, detail = trace.rows[index]
    before = trace.rows[index - 1]
    if kind == "crash":
        return detail == "error"
    if kind == "duplicate":
        return before[1] == "send" and before[4] == detail
    return kind in ("send", "reply", "refuse", "note", "error")


def judge(
    trace: Trace,
    properties: Iterable[Property],
    finished: bool = False,
    *,
    since: int = 0,
    before: Iterable[Finding] = (),
) -> Trace:
    """The trace with what each property came to in it.

    A handler is atomic, so a property is asked after all that a handler did, and what it came to is noted at the event
    that the handler answered.

    `finished` says that nothing could have happened after its end; only then can an `eventually` be violated. Where
    another trace has the same first `since` events and came to the findings `before`, only the rest is looked at.
    """
    return _judge(trace, properties, finished, since, before)


def _judge(
    trace: Trace,
    properties: Iterable[Property],
    finished: bool = False,
    since: int = 0,
    before: Iterable[Finding] = (),
    lenient: Collection[str] = (),
) -> Trace:
    """`judge`, without looking for mistakes in the properties named in `lenient`."""
    watched, before = distinct(properties), list(before)
    if any(f.status == ERROR for f in before):
        since = 0
    evaluators = [Evaluator(p, partial(_vocabulary, trace), p.name in lenient) for p in watched]
    # A finding keeps only the position of an inconclusive answer, so that state is evaluated again.
    since = _last_handler(trace, min([since, *(f.unknown_at + 1 for f in before if f.unknown_at >= 0)]))
    found = {f.name: f for f in before if 0 <= f.event < since}
    unsure: dict[str, Finding] = {}
    latest: dict[str, str] = {}  # by name: why the predicate didn't hold the last time
    waiting = set(trace.nodes) - {row[2] for row in trace.rows[:since] if row[1] == "start"}
    handled, course = since, _Course(trace)
    for index in range(since):
        course.advance(index)
    for index in range(since, len(trace)):
        course.advance(index)
        if waiting and trace.rows[index][1] == "start":
            waiting.discard(trace.rows[index][2])
        if index and not _follows(trace, index):
            handled = index
        if waiting or (index + 1 < len(trace) and _follows(trace, index + 1)):
            continue  # a property is about all nodes, and some have not begun yet, or one is in its handler
        snapshot = course.snapshot(keep=False)
        for p, evaluator in zip(watched, evaluators, strict=True):
            if p.name in found or evaluator.broken:
                continue
            holds, sentence = evaluator.look(snapshot, handled)
            if holds is None:
                unsure.setdefault(p.name, Finding(p.name, p.kind, OPEN, sentence, unknown_at=handled))
            elif p.kind == ALWAYS and not holds:
                found[p.name] = Finding(p.name, p.kind, VIOLATED, sentence, handled)
            elif p.kind != ALWAYS and holds:
                found[p.name] = Finding(p.name, p.kind, OK, "", handled)
            else:
                latest[p.name] = sentence
    typos = [typo for typo in _handler_typos(trace) if typo.matters]
    for p in watched:
        otherwise = unsure.get(p.name, _undecided(p, finished, typos, trace.stopped, latest.get(p.name, "")))
        found[p.name] = replace(found.get(p.name, otherwise), unknown_at=otherwise.unknown_at)
    for p, evaluator in zip(watched, evaluators, strict=True):
        if error := evaluator.error(found[p.name].status == OK):
            found[p.name] = Finding(p.name, p.kind, ERROR, error, -1 if evaluator.where is None else evaluator.where)
    return trace.with_findings(*(found[p.name] for p in watched))


def _undecided(p: Property, finished: bool, typos: Sequence[Typo], stopped: str, because: str) -> Finding:
    """The finding for a property that no event of a trace has decided."""
    if stopped:
        return Finding(p.name, p.kind, OPEN, stopped)
    if p.kind == EVENTUALLY and finished:
        return Finding(p.name, p.kind, VIOLATED, _returned_reason(because))
    if typos:
        return Finding(p.name, p.kind, OPEN, typos[0].consequence)
    if p.kind == ALWAYS:
        return Finding(p.name, p.kind, OK)
    if p.kind == SOMETIMES:
        return Finding(p.name, p.kind, OPEN, msg("another run may still satisfy it"))
    return Finding(p.name, p.kind, OPEN, msg("a longer run may still satisfy it"))


def _vocabulary(trace: Trace) -> Vocabulary:
    names = {name for changed in trace._stored_changes.values() for name in changed}
    on_disk = {name for name in names if name.startswith("disk.")}
    disk_keys = {name[5:] for name in on_disk}
    return Vocabulary(trace.nodes, trace.clients, names - on_disk, disk_keys, trace._classes, trace._has_states)


def _handler_typos(trace: Trace) -> list[Typo]:
    """The misspelled handlers of the nodes that produced a trace."""
    handlers = {"start": "on_start", "deliver": "on_message", "timer": "on_timer", "request": "on_request"}
    return handler_typos(trace._classes, ((row[2], handlers[row[1]]) for row in trace.rows if row[1] in handlers))


def _last_handler(trace: Trace, events: int) -> int:
    """The index at which the last handler among the first `events` begins: in another trace it may go on otherwise."""
    index = max(0, min(events, len(trace)) - 1)
    while index and _follows(trace, index):
        index -= 1
    return index
