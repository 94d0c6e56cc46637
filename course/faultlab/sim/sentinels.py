"""Sentinels: objects such as `MISSING = object()`, which have no state and are compared with `is`.

A copy would be a different object, so a sentinel is kept and sent by name, like a class. It gets that name from the
global variable or class attribute that holds it.
"""

import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import repeat
from operator import is_
from types import FunctionType, ModuleType
from typing import Any

_RESULT_VARIABLES = ("_", "__", "___")  # IPython keeps its last results in these


class Sentinels:
    """Names the objects that `qualifies` accepts, by searching the namespaces around `base`'s subclasses (`near`)."""

    def __init__(self, qualifies: Callable[[Any], bool], base: type) -> None:
        self._qualifies, self._base = qualifies, base
        self._by_id: dict[int, tuple[Any, str]] = {}  # holds the object too, or Python could reuse its ID
        self.by_name: dict[str, Any] = {}
        # The classes whose instances were looked for since the last subclass of `base` was defined.
        self.searched: set[type] = set()

    def name(self, value: Any) -> str | None:
        """Return the full name of a sentinel, such as "raft:Raft.MISSING", or None for any other value."""
        if not self._qualifies(value):
            return None
        if id(value) not in self._by_id:
            kind = type(value)
            module_globals = getattr(sys.modules.get(kind.__module__), "__dict__", {})
            # Most instances of an empty class are ordinary messages, so don't search again for each one.
            may_be_new = kind.__module__ == "builtins" or kind not in self.searched
            if may_be_new or any(map(is_, list(module_globals.values()), repeat(value))):
                self.searched.add(kind)
                self.near([*_subclasses(self._base), kind])
        _sentinel, name = self._by_id.get(id(value), (None, None))
        return name

    def near(self, code: Iterable[Any]) -> dict[str, Any]:
        """Register and return the sentinels in these classes and functions, their modules, and what those import."""
        sentinels: dict[str, Any] = {}
        for prefix, namespace in _namespaces(code):
            for key, value in list(namespace.items()):
                if self._qualifies(value) and type(key) is str and key not in _RESULT_VARIABLES:
                    sentinels.setdefault(prefix + key, value)
                    self._by_id.setdefault(id(value), (value, prefix + key))
        self.by_name.update(sentinels)
        return sentinels


def _subclasses(base: type) -> list[type]:
    children: list[type] = base.__subclasses__()
    return [kind for child in children for kind in (child, *_subclasses(child))]


def _namespaces(code: Iterable[Any]) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield (name prefix, namespace) for the modules and classes that this code defines, belongs to, or imports."""
    definitions = {id(item): item for item in code if issubclass(type(item), type) or type(item) is FunctionType}
    members = [member for item in definitions.values() for member in (item, *vars(item).values())]
    # A notebook's globals may belong to no module, so get them from its functions.
    scopes = {id(item.__globals__): item.__globals__ for item in members if type(item) is FunctionType}
    modules = [sys.modules.get(item.__module__) for item in definitions.values()]
    scopes |= {id(vars(module)): vars(module) for module in modules if module is not None}
    user_scopes = [scope for scope in scopes.values() if not _is_library(scope.get("__name__"))]
    members += [value for scope in user_scopes for value in list(scope.values())]
    imports = [vars(item) for item in members if type(item) is ModuleType and not _is_library(item.__name__)]
    for scope in {id(scope): scope for scope in user_scopes + imports}.values():
        yield f"{scope.get('__name__')}:", scope
    for kind in {id(item): item for item in members if issubclass(type(item), type)}.values():
        if not _is_library(kind.__module__):
            yield f"{kind.__module__}:{kind.__qualname__}.", vars(kind)


def _is_library(module: Any) -> bool:
    # Code that's run without a `__name__` appears to be in `builtins`.
    is_stdlib = module != "builtins" and str(module).partition(".")[0] in sys.stdlib_module_names
    return is_stdlib or str(module).startswith("faultlab.sim.")
