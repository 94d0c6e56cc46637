"""Captures everything that a running loop can read. If that's the same in two iterations, the loop will never end."""

import _thread
import opcode
import time
from collections import ChainMap, deque
from collections.abc import Hashable, Iterable, Mapping
from enum import Enum
from types import BuiltinFunctionType, CodeType, FrameType, FunctionType, MethodType, ModuleType

from faultlab.sim.loops import PURE
from faultlab.sim.unwinding import LIBRARIES

VALUES_MAX = 5_000
_ATOMS = (type(None), int, float, str, bytes, range, Enum, _thread.LockType, _thread.RLock)
_CONTAINERS = (list, tuple, set, frozenset, deque)
_PLAIN_MODULES = ("builtins", "collections", "enum", "abc", "typing", "faultlab.errors")
# A node's context and the checks' stubs and fake clocks. No check needs a long loop over them, so they count as fixed.
_STUB_MODULES = ("faultlab.sim.node", "faultlab.checks.runtime.program", "faultlab.checks.runtime.servant")
_IMPORT = opcode.opmap["IMPORT_NAME"]


class _Hidden(Exception):
    """A value has state that we can't see, as an iterator, a real clock, or a random generator does."""


def capture(frame: FrameType, names: frozenset[str]) -> Hashable | None:
    """Return the state that's reachable from the frame through these names, or None if some of it can't be seen."""
    try:
        hash(state := _Walk(frame, names).state())
        return state
    except Exception:  # besides `_Hidden`, the learner's own containers can raise, and other threads can change them
        return None


class _Walk:
    """A namespace contributes only the entries that the loop, or a function reachable from it, mentions by name."""

    def __init__(self, frame: FrameType, names: frozenset[str]) -> None:
        mangled = (name for name in frame.f_code.co_names if "__" in name[1:-2])
        self._names = {*(name[1:] for name in names if name[0] == "."), *mangled}
        scope = ChainMap(dict(frame.f_locals), frame.f_globals, frame.f_builtins)
        self._variables = [scope.get(name) for name in sorted(names) if name[0] != "."]
        self._namespaces: list[Mapping[str, object]] = [scope]
        self._state: list[object] = []
        self._seen: dict[int, object] = {}  # keeps the values alive, so that no ID is reused

    def state(self) -> Hashable:
        visited: set[tuple[int, str]] = set()
        pending = self._variables
        while pending:
            for value in pending:
                if len(self._state) > VALUES_MAX:
                    raise _Hidden
                pending += self._visit(value)
            entries = [
                (number, name)
                for number, namespace in enumerate(self._namespaces)
                for name in sorted(self._names)
                if name in namespace and (number, name) not in visited
            ]
            visited.update(entries)
            pending = [self._namespaces[number][name] for number, name in entries]
        return tuple(self._state)

    def _visit(self, value: object) -> Iterable[object]:
        """Record a value, and return the values inside it."""
        if type(value) in _ATOMS or type(value) is bool or isinstance(value, Enum):
            self._state.append(value)
            return ()
        if id(value) in self._seen:
            self._state.append(("same as", id(value)))
            return ()
        self._seen[id(value)] = value
        self._state.append(type(value))
        if value is time.sleep or _is_stub(value):
            return ()
        match value:
            case FunctionType() if _is_learners(value.__module__):
                self._state.append(value.__code__)
                self._read(value.__code__)
                self._namespaces.append(value.__globals__)
                cells = [cell.cell_contents for cell in value.__closure__ or ()]
                return [*cells, value.__defaults__, value.__kwdefaults__]
            case BuiltinFunctionType() if value.__module__ == "math" or value.__name__ in {*PURE, "print"}:
                return ()
            case MethodType():
                return [value.__self__, value.__func__]
            case property():
                return [value.fget, value.fset]
            case staticmethod() | classmethod():
                return [value.__func__]
            case ModuleType():
                self._namespaces.append(vars(value))
                return ()
            case type() if value.__module__ in _PLAIN_MODULES:
                return ()
            case type() if _is_learners(value.__module__):
                self._namespaces.append(vars(value))
                # Operators call these without naming them.
                special = (member for name, member in vars(value).items() if name[:2] == "__" and name != "__init__")
                return [*value.__bases__, *(member for member in special if isinstance(member, FunctionType))]
        return self._contents(value)

    def _contents(self, value: object) -> list[object]:
        inside: list[object] = [type(value)]
        if isinstance(value, (*_CONTAINERS, dict)):
            if len(value) > VALUES_MAX:
                raise _Hidden
            inside += [len(value), *value, *(value.values() if isinstance(value, dict) else ())]
        elif isinstance(value, BaseException):
            inside += value.args
        elif (
            isinstance(value, (type, *_ATOMS))
            or hasattr(type(value), "__next__")
            or not _is_learners(type(value).__module__)
        ):
            raise _Hidden
        self._namespaces += [vars(value)] if hasattr(value, "__dict__") else []
        return inside

    def _read(self, code: CodeType) -> None:
        if _IMPORT in code.co_code[::2]:
            raise _Hidden
        self._names.update(code.co_names)
        for constant in code.co_consts:
            if isinstance(constant, CodeType):
                self._read(constant)


def _is_learners(module: str | None) -> bool:
    return str(module).partition(".")[0] not in LIBRARIES


def _is_stub(value: object) -> bool:
    if isinstance(value, type | FunctionType):
        return value.__module__ in _STUB_MODULES
    cls = type(value)
    return not _is_learners(cls.__module__) and any(base.__module__ in _STUB_MODULES for base in cls.__mro__)
