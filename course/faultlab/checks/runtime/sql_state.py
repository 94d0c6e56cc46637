"""Gives each instance of a learner's service its own Python state, as if it ran in a separate process.

Only one instance runs at a time, so they can share the code and take turns with the variables: module globals, class
attributes, closures, default arguments, and the attributes of the learner's module-level objects. Each instance starts
with copies of the containers, locks, and caches that those variables hold. Classes and functions are never copied, so
`isinstance` and `super` work as usual, and any other library object, such as a logger, stays shared.

This file is copied into the sandbox.
"""

from __future__ import annotations

import ast
import copy
import enum
import functools
import itertools
import os
import queue
import threading
import weakref
from collections import deque
from collections.abc import Callable, Iterable
from contextlib import suppress
from types import CellType, CodeType, FunctionType, ModuleType, SimpleNamespace
from typing import Any

OBJECTS_MAX = 20_000  # bounds a search through the learner's objects; any beyond it stay shared
MISSING = object()  # the value of a variable that isn't defined
CACHED_FUNCTION = type(functools.cache(len))
# For types that can't be copied: how to make a fresh object with the same settings.
FACTORIES: dict[type, Callable[[Any], Any]] = {
    type(threading.Lock()): lambda _lock: threading.Lock(),
    type(threading.RLock()): lambda _lock: threading.RLock(),
    threading.Condition: lambda _condition: threading.Condition(),
    threading.Semaphore: lambda semaphore: threading.Semaphore(semaphore._value),
    threading.BoundedSemaphore: lambda semaphore: threading.BoundedSemaphore(semaphore._initial_value),
    threading.local: lambda _local: threading.local(),
    queue.Queue: lambda original: queue.Queue(original.maxsize),
    queue.SimpleQueue: lambda _queue: queue.SimpleQueue(),
    itertools.count: lambda count: itertools.count(*ast.literal_eval(f"[{repr(count)[6:-1]}]")),  # "count(5, 2)"
    CACHED_FUNCTION: lambda cached: functools.lru_cache(**cached.cache_parameters())(cached.__wrapped__),
}
FLAT_CONTAINERS = (set, bytearray, weakref.WeakSet, weakref.WeakKeyDictionary, weakref.WeakValueDictionary)


class Variables:
    """The named variables of a dict or an object (by default, all), and the `inactive` values to swap in."""

    def __init__(self, owner: Any, names: Iterable[str] | None = None) -> None:
        self._owner, self._names = owner, names
        self.inactive = self._read()

    def swap(self) -> None:
        current = self._read()
        for name in current.keys() | self.inactive.keys():
            if (value := self.inactive.get(name, MISSING)) is not current.get(name, MISSING):
                self._write(name, value)
        self.inactive = current

    def _read(self) -> dict[str, Any]:
        owner = self._owner
        if self._names is None:
            return dict(vars(owner) if isinstance(owner, type) else owner)
        if type(owner) is dict:
            return {name: owner.get(name, MISSING) for name in self._names}
        try:
            return {name: getattr(owner, name) for name in self._names}
        except ValueError:  # an empty closure cell
            return {}

    def _write(self, name: str, value: Any) -> None:
        if type(self._owner) is not dict:
            if value is MISSING:
                delattr(self._owner, name)
            else:
                setattr(self._owner, name, value)
        elif value is MISSING:
            del self._owner[name]
        else:
            self._owner[name] = value


class ProcessState:
    """One instance's values for all the variables that the class's code can reach. `salt` stands for its hash seed."""

    _lock = threading.RLock()
    _active: ProcessState | None = None

    def __init__(self, cls: type, salt: int) -> None:
        with self._lock:
            self.deactivate()
            self._variables = Copier(cls, salt).run()

    def activate(self) -> None:
        with self._lock:
            if ProcessState._active is not self:
                self.deactivate()
                self._swap()
                ProcessState._active = self

    @staticmethod
    def deactivate() -> None:
        """Put back the notebook's own values."""
        with ProcessState._lock:
            if ProcessState._active is not None:
                ProcessState._active._swap()
                ProcessState._active = None

    def _swap(self) -> None:
        for variables in self._variables:
            variables.swap()


class Copier:
    """Finds the variables, starting from the class, and copies their values. Shared objects are copied once."""

    def __init__(self, cls: type, salt: int) -> None:
        self._cls, self._salt = cls, salt
        self._modules = {base.__module__ for base in getattr(cls, "__mro__", ())} - {"builtins", "abc", "typing"}
        self._copies: dict[int, tuple[Any, Any]] = {}  # id -> (original, copy); holding the original reserves its id
        self._variables: list[Variables] = []
        self._global_names: dict[int, set[str]] = {}  # the id of a module's globals -> the names found so far

    def run(self) -> list[Variables]:
        self._copy(self._cls)
        for variables in self._variables:  # The list grows as we go.
            for name, value in variables.inactive.items():
                if name not in ("__annotations__", "__dataclass_fields__", "__builtins__"):
                    variables.inactive[name] = self._copy(value)
        return self._variables

    def _copy(self, value: Any) -> Any:
        if value is MISSING or value is None or type(value) in (str, int):
            return value
        if id(value) not in self._copies:
            if len(self._copies) >= OBJECTS_MAX:
                return value
            self._copies[id(value)] = value, value  # a placeholder, which ends cycles
            # An object that can't be copied stays shared, because that must not fail a correct service.
            with suppress(Exception):
                self._find_variables(value)
                self._copies[id(value)] = value, self._duplicate(value)
        return self._copies[id(value)][1]

    def _duplicate(self, value: Any) -> Any:
        kind = type(value)
        if kind in FACTORIES:
            return FACTORIES[kind](value)
        if isinstance(value, FLAT_CONTAINERS):
            return copy.copy(value)
        if isinstance(value, dict | list | deque):
            duplicate = copy.copy(value)
            self._copies[id(value)] = value, duplicate
            keys = list(value) if isinstance(value, dict) else range(len(value))
            for key in keys:
                duplicate[key] = self._copy(value[key])
            return duplicate
        if kind is tuple:
            return tuple(map(self._copy, value))
        if kind in (staticmethod, classmethod):
            return kind(self._copy(value.__func__))
        return value

    def _find_variables(self, value: Any) -> None:
        if isinstance(value, FunctionType):
            self._find_in_function(value)
        elif isinstance(value, type):
            if value.__module__ in self._modules and not issubclass(value, enum.Enum):
                self._variables.append(Variables(value))
                self._copy(value.__bases__)
        elif isinstance(value, CellType):
            self._variables.append(Variables(value, ["cell_contents"]))
        elif isinstance(value, property):
            self._copy((value.fget, value.fset))
        elif isinstance(value, functools.partial | functools.partialmethod | functools.cached_property):
            self._copy(value.func)
        elif isinstance(value, CACHED_FUNCTION):
            self._copy(value.__wrapped__)
        elif isinstance(value, ModuleType):
            if self._is_learner_module(vars(value)):
                self._add_globals(vars(value), [name for name in vars(value) if not name.startswith("__")])
        elif isinstance(value, SimpleNamespace) or type(value).__module__ in self._modules:
            self._copy(type(value))
            if not isinstance(value, enum.Enum | dict | list | set | deque):
                self._variables.append(Variables(vars(value)))

    def _find_in_function(self, function: FunctionType) -> None:
        if not self._is_learner_module(function.__globals__):
            self._copy(vars(function).get("__wrapped__"))
            return
        self._add_globals(function.__globals__, names_in(function.__code__))
        for cell in function.__closure__ or ():
            self._copy(cell)
        if function.__defaults__ or function.__kwdefaults__:
            self._variables.append(Variables(function, ["__defaults__", "__kwdefaults__"]))
        if vars(function):
            self._variables.append(Variables(vars(function)))

    def _add_globals(self, namespace: dict[str, Any], names: Iterable[str]) -> None:
        known = self._global_names.setdefault(id(namespace), set())
        if new_names := set(names) - known:
            known |= new_names
            variables = Variables(namespace, new_names)
            self._variables.append(variables)
            if variables.inactive.get("hash") is MISSING:  # the code uses the built-in
                variables.inactive["hash"] = functools.partial(salted_hash, self._salt)

    def _is_learner_module(self, namespace: dict[str, Any]) -> bool:
        """Whether these are the globals of the notebook, or of a module in its folder."""
        if namespace.get("__name__") in self._modules:
            return True
        if os.path.dirname(namespace.get("__file__") or "") != os.getcwd():
            return False
        self._modules.add(namespace["__name__"])
        return True


@functools.lru_cache(maxsize=1_000)
def names_in(code: CodeType) -> frozenset[str]:
    """Return the globals and attributes that a function mentions, including in its nested functions."""
    nested = (names_in(constant) for constant in code.co_consts if isinstance(constant, CodeType))
    return frozenset(code.co_names).union(*nested)


def salted_hash(salt: int, value: Any) -> int:
    """Python hashes strings differently in each process, so `hash(key)` can't identify a request or a lock."""
    return hash((salt, value)) if _has_text(value) else hash(value)


def _has_text(value: Any) -> bool:
    return isinstance(value, str | bytes) or (isinstance(value, tuple | frozenset) and any(map(_has_text, value)))
