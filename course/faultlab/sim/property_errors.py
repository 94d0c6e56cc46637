"""Mistakes in a property itself. They make its status "error", because they say nothing about the protocol.

1. The predicate raises. One case is tolerated: a `sometimes` or `eventually` may read a field that isn't there yet, as
   long as the property turns out to hold.
2. The predicate looks up a field, disk key, or node that doesn't exist, even with `get` or `in`. A field exists if a
   node had it in some state, or if a node's class assigns it in code that wasn't reached.

In a check, the properties are the course's and the nodes are the learner's, so the nodes are at fault. There, a
predicate that raises simply doesn't hold, and an unreadable state never earns a pass.
"""

import linecache
import os
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import cached_property
from types import FrameType
from typing import Any, NamedTuple

from faultlab.sim.class_code import assigned_attributes, closest_name, names_in, own_members, strings_in
from faultlab.sim.handler_errors import Location, with_location
from faultlab.sim.host import failure
from faultlab.sim.messages import Message, joined, msg

ERROR = "error"
FIELD, DISK_KEY, NODE = "field", "disk key", "node"
_SIM_DIR = os.path.dirname(__file__) + os.sep
_COURSE_DIR = os.path.dirname(os.path.dirname(__file__)) + os.sep

in_check: ContextVar[bool] = ContextVar("in_check", default=False)
current: "ContextVar[Evaluator | None]" = ContextVar("current", default=None)  # the one whose predicate is running


@contextmanager
def checking() -> Iterator[None]:
    """Apply the rules for checks (see the module docstring) to the properties evaluated in this block."""
    token = in_check.set(True)
    try:
        yield
    finally:
        in_check.reset(token)


def raised(error: Exception, text: str = "") -> Message:
    name = type(error).__name__
    return msg("the property's predicate raised {exception}: {text}", exception=name, text=text or str(error))


def is_raised(because: str) -> bool:
    return isinstance(because, Message) and because.template == raised(Exception()).template


@dataclass
class Vocabulary:
    """The names that exist in a run or a search. `classes` lacks the nodes whose code isn't available."""

    nodes: Iterable[str] = ()
    clients: Iterable[str] = ()
    fields: set[str] = field(default_factory=set)
    disk_keys: set[str] = field(default_factory=set)
    classes: Mapping[str, type] = field(default_factory=dict)
    has_states: bool = True

    @cached_property
    def _code(self) -> list[Any]:
        return [value for cls in set(self.classes.values()) for _name, value in own_members(cls)]

    @cached_property
    def all_fields(self) -> set[str]:
        return self.fields | assigned_attributes(self._code)

    def typo(self, kind: str, name: str) -> tuple[str, str] | None:
        """Return (problem, suggested name) if a failed lookup of `name` is a mistake, or None if it may be intended."""
        # Without every node's code, a name that this run never used may still be valid, so only near misses count.
        has_all_names = bool(self.classes) and set(self.classes) == set(self.nodes)
        if kind == NODE:
            known = set(self.nodes)
            # The name may be a field's value, such as a client or "none".
            exists = not name or name in known or name in self.clients or name in strings_in(self._code)
            problem = msg("there's no node {name}", name=repr(name))
        elif not self.has_states:
            return msg("the run didn't record {name}; pass states=True", name=repr(name)), ""
        elif kind == FIELD:
            known = self.all_fields
            exists = name in known
            problem = msg("no node ever has a field {name}", name=repr(name))
        else:
            disk_code = [value for value in self._code if "disk" in names_in([value])]
            literals = strings_in(disk_code)
            exists = name in self.disk_keys or name in literals
            known = self.disk_keys
            keys_are_literal = bool(known) and known <= literals
            if disk_code and not keys_are_literal:  # the keys may be computed, as in a key-value store
                has_all_names, known = False, literals
            problem = msg("no node ever has a disk key {name}", name=repr(name))
        if exists:
            return None
        if suggestion := closest_name(name, known):
            return problem, suggestion
        if not has_all_names:
            return None
        return msg("{problem} (available: {known})", problem=problem, known=", ".join(sorted(known)) or "–"), ""


def _with_suggestion(problem: str, suggestion: str) -> str:
    return msg("{problem}; did you mean {name}?", problem=problem, name=repr(suggestion)) if suggestion else problem


class FailedLookup(NamedTuple):
    kind: str
    name: Any
    text: str  # describes the failure, or is "" to use the exception's own message


def _failed_lookup(error: Exception) -> FailedLookup | None:
    return vars(error).get("_faultlab_missing")


class Evaluator:
    """Evaluates one `Property` throughout a run or a search, and remembers its mistakes.

    `broken` is set once further evaluation is pointless. `where` is the caller's label for the state in which the
    predicate raised: an event's index, or a node of the search. If `lenient`, the rules for checks apply."""

    def __init__(self, prop: Any, vocabulary: Callable[[], Vocabulary], lenient: bool = False) -> None:
        self._property = prop
        self._vocabulary = vocabulary
        self._lenient = lenient or in_check.get()
        # The course's own properties probe for optional fields on purpose.
        code = getattr(prop.predicate, "__code__", None)
        self._tracks_lookups = not self._lenient and not (code and code.co_filename.startswith(_COURSE_DIR))
        self._missed: dict[tuple[str, str], Location | None] = {}  # by (kind, name); None if the course looked it up
        self._exception: Exception | None = None
        self.broken = False
        self.where: Any = None

    def look(self, snapshot: Any, where: Any) -> tuple[bool | None, str]:
        """Like `Property.look`, but the result is None (inconclusive) if the predicate is broken."""
        token = current.set(self) if self._tracks_lookups else None
        try:
            holds, because, error = self._property._evaluate(snapshot)
        finally:
            if token:
                current.reset(token)
        if error is None or self._lenient:
            return holds, because
        self.broken = self._property.kind == "always" or _failed_lookup(error) is None  # rule 1
        if self.broken or self._exception is None:
            self._exception, self.where = error, where
        return (None if self.broken else False), because

    def miss(self, kind: str, name: Any) -> None:
        """Record a failed lookup, and the line of the predicate that made it."""
        if not isinstance(name, str) or (kind, name) in self._missed or name.startswith("__"):
            return
        frame: FrameType | None = sys._getframe()
        while frame and frame.f_code.co_filename.startswith(_SIM_DIR):
            frame = frame.f_back
        self._missed[kind, name] = None
        if frame and not frame.f_code.co_filename.startswith(_COURSE_DIR):  # a predicate may call the course's helpers
            file, line = frame.f_code.co_filename, frame.f_lineno
            self._missed[kind, name] = Location(file, line, linecache.getline(file, line).strip())

    @cached_property
    def field_names(self) -> set[str]:
        return self._vocabulary().all_fields

    def error(self, holds: bool) -> str:
        """Describe the mistake in the property, or return "". `holds` is whether it would otherwise count as ok."""
        missed = [key for key, location in self._missed.items() if location]
        vocabulary = self._vocabulary() if missed else Vocabulary()
        typos = {key: typo for key in missed if (typo := vocabulary.typo(*key))}
        error = self._exception
        if error is not None:
            kind, name, text = _failed_lookup(error) or ("", "", "")
            if isinstance(name, str) and (kind, name) in typos:
                problem, suggestion = typos[kind, name]
                if suggestion:
                    problem = _with_suggestion(text or problem, suggestion)
                return _describe_exception(error, problem)
            # After a typo in `.get`, an exception is usually just the consequence of getting None.
            if not typos and (self.broken or not holds):
                return _describe_exception(error, text)
        if not typos:
            return ""
        first_typo = next(iter(typos))
        return joined([_with_suggestion(*typos[first_typo]), f" [{self._missed[first_typo]}]"])


def _describe_exception(error: Exception, text: str) -> str:
    return with_location(raised(error, text), failure("", error)["traceback"])


def note_miss(kind: str, name: Any) -> None:
    """Tell the running property's evaluator, if there is one, that a lookup found nothing."""
    if evaluator := current.get():
        evaluator.miss(kind, name)


def lookup_error(error: Exception, kind: str, name: Any, text: str) -> Exception:
    """Mark `error` as a failed lookup in a snapshot, and return it."""
    note_miss(kind, name)
    vars(error)["_faultlab_missing"] = FailedLookup(kind, name, text)
    return error


class Watched(dict[str, Any]):
    """A copy of a snapshot's dict that reports lookups of missing keys."""

    __slots__ = ("_kind",)

    def __init__(self, items: Mapping[str, Any], kind: str) -> None:
        super().__init__(items)
        self._kind = kind

    def __missing__(self, key: str) -> Any:
        raise lookup_error(KeyError(key), self._kind, key, "")

    def __contains__(self, key: object) -> bool:
        if dict.__contains__(self, key):
            return True
        note_miss(self._kind, key)
        return False

    def get(self, key: str, default: Any = None, /) -> Any:
        return self[key] if key in self else default  # `in` reports the miss
