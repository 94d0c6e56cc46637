"""Finds and resets state that outlives a test case: globals, class attributes, and default arguments.

Otherwise one case's leftovers would fail an unrelated rule in the next, and no snippet could reproduce the failure.
This file is copied into the sandbox.
"""

from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from enum import Enum
from operator import is_
from types import CodeType, FunctionType, MemberDescriptorType, ModuleType
from typing import Any

MUTABLE = frozenset({list, dict, set, deque, defaultdict, Counter, OrderedDict})
ATOMS = frozenset({type(None), bool, int, float, str, bytes})
ITEMS_MAX = 100_000  # a larger structure is watched only in part
MISSING = object()


def mutable_parts(values: Iterable[Any], modules: Collection[str]) -> dict[int, Any]:
    """Return the mutable containers in these values, by ID. Look inside objects whose class is from `modules`."""
    found: dict[int, Any] = {}
    seen = set()
    pending = list(values)
    for _item in range(ITEMS_MAX):
        if not pending:
            break
        value = pending.pop()
        kind = type(value)
        if kind in ATOMS or id(value) in seen:
            continue
        seen.add(id(value))
        if kind in MUTABLE:
            found[id(value)] = value
            pending += value.values() if isinstance(value, dict) else value
        elif isinstance(value, tuple):
            pending += tuple.__iter__(value)
        elif kind.__module__ in modules and not isinstance(value, type | Enum):
            pending += _attributes(value)
    return found


def _attributes(instance: Any) -> Iterator[Any]:
    if type(getattr(instance, "__dict__", None)) is dict:
        yield vars(instance)
    for cls in type(instance).__mro__[:-1]:
        for member in vars(cls).values():
            if isinstance(member, MemberDescriptorType):
                with suppress(AttributeError):  # an empty slot
                    yield member.__get__(instance)
    if isinstance(instance, dict):
        yield from dict.values(instance)


class Snapshot:
    """A container's contents at one moment, one level deep."""

    def __init__(self, container: Any) -> None:
        self._container = container
        self._items = self._current()

    def _current(self) -> list[Any]:
        container = self._container
        return [*container, *container.values()] if isinstance(container, dict) else list(container)

    def has_changed(self) -> bool:
        current = self._current()
        if len(current) != len(self._items):
            return True
        if isinstance(self._container, set):
            return not self._container.issuperset(self._items)
        if all(map(is_, current, self._items)):
            return False
        return not all(map(_is_same, current, self._items))

    def restore(self) -> None:
        container, items = self._container, self._items
        container.clear()
        if isinstance(container, dict):
            for key, value in zip(items, items[len(items) // 2 :], strict=False):
                container[key] = value
        elif isinstance(container, set):
            container.update(items)
        else:
            container.extend(items)


def _is_same(one: Any, other: Any) -> bool:
    # `==` on anything else could run the learner's code.
    return one is other or (type(one) is type(other) and type(one) in ATOMS and one == other)


class Variable:
    """A global or a class attribute, and the value that it had at first."""

    def __init__(self, owner: type | dict[str, Any], name: str) -> None:
        self._owner, self._name = owner, name
        self._value = self._current()

    def _current(self) -> Any:
        namespace = self._owner if isinstance(self._owner, dict) else vars(self._owner)
        return namespace.get(self._name, MISSING)

    def has_changed(self) -> bool:
        return not _is_same(self._current(), self._value)

    def restore(self) -> None:
        if isinstance(self._owner, dict):
            self._owner[self._name] = self._value
        else:
            type.__setattr__(self._owner, self._name, self._value)


class Leftovers:
    """Watches the shared state that the learner's classes and functions can reach by name."""

    def __init__(self) -> None:
        self._visited: dict[int, Any] = {}  # keeps each object alive, so that its ID isn't reused
        self._watched: list[tuple[str, Snapshot | Variable]] = []  # with names for messages

    def watch(self, code: Any) -> None:
        if isinstance(code, type | FunctionType):
            self._visit(code, "", code.__module__)

    def reached(self) -> list[Any]:
        """Return the watched classes and functions, and the values they reference by name."""
        return list(self._visited.values())

    def changed(self) -> list[str]:
        return list(dict.fromkeys(name for name, state in self._watched if state.has_changed()))

    def reset(self) -> None:
        for _name, state in self._watched:
            with suppress(RuntimeError):  # a thread that was abandoned is still changing it
                if state.has_changed():
                    state.restore()

    def _visit(self, value: Any, name: str, module: str) -> None:
        if id(value) in self._visited or isinstance(value, ModuleType):
            return
        self._visited[id(value)] = value
        if isinstance(value, staticmethod | classmethod):
            self._visit(value.__func__, name, module)
        elif isinstance(value, property):
            self._visit(value.fget, name, module)
        elif isinstance(value, FunctionType):
            if value.__module__ == module:
                self._visit_function(value, module)
        elif isinstance(value, type):
            if value.__module__ == module and not issubclass(value, Enum):
                self._visit_class(value, module)
        else:
            self._watched += [(name, Snapshot(part)) for part in mutable_parts([value], {module}).values()]

    def _visit_class(self, cls: type, module: str) -> None:
        for base in cls.__bases__:
            self._visit(base, "", module)
        for name, member in list(vars(cls).items()):
            if callable(member) or not name.startswith(("__", "_abc_")):
                self._visit_variable(cls, name, member, f"{cls.__name__}.{name}", module)

    def _visit_function(self, function: FunctionType, module: str) -> None:
        code = function.__code__
        parameters = reversed(code.co_varnames[: code.co_argcount])
        defaults = dict(zip(parameters, reversed(function.__defaults__ or ()), strict=False))
        for name, default in (defaults | (function.__kwdefaults__ or {})).items():
            self._visit(default, name, module)
        for name in _names_in(code):
            if name in function.__globals__ and not name.startswith("__"):
                self._visit_variable(function.__globals__, name, function.__globals__[name], name, module)

    def _visit_variable(self, owner: type | dict[str, Any], name: str, value: Any, label: str, module: str) -> None:
        if not callable(value) and not isinstance(value, ModuleType):
            self._watched.append((label, Variable(owner, name)))
        self._visit(value, label, module)


def _names_in(code: CodeType) -> Iterator[str]:
    yield from code.co_names
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _names_in(constant)
