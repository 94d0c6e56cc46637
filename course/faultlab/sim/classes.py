"""Names for classes and functions that are the same in every process, and lookup of a class by its name."""

import builtins
import dis
import sys
import zlib
from annotationlib import Format, get_annotations
from collections import deque
from collections.abc import Collection, Iterator
from contextlib import suppress
from functools import cached_property, lru_cache, partial
from types import BuiltinFunctionType, CellType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any
from weakref import WeakKeyDictionary, WeakValueDictionary

from faultlab.sim.parts import (
    CONTENTS,
    READ_ONLY_MAPPINGS,
    SENTINELS,
    STANDARD,
    STANDARD_TYPE,
    attributes_of,
    layout,
    short_name,
)

REACHABLE_MAX = 100_000  # how many objects `Classes` visits before it stops looking
_STANDARD_TYPES: dict[str, Any] = {kind.__name__: kind for kind in (bool, *CONTENTS, *STANDARD)}
# Numbers for classes that share both their module and their qualified name, such as two results of one function.
_suffixes: WeakKeyDictionary[Any, str] = WeakKeyDictionary()
# Everything that `name_of` has named. It's the only way to find a class that a handler defines at run time.
_named_so_far: WeakValueDictionary[str, Any] = WeakValueDictionary()


def name_of(kind: Any) -> str:
    """Return the full name of a class, function, or sentinel, such as "raft:Raft.Entry" or "deque"."""
    if sentinel := SENTINELS.name(kind):
        return sentinel
    name = _full_name(kind)
    _named_so_far[name] = kind
    return name


def _full_name(kind: Any) -> str:
    name: str = kind.__name__
    if _STANDARD_TYPES.get(name) is kind:
        return name
    if _is_local_function(kind):
        return f"{kind.__globals__.get('__name__')}:{kind.__code__.co_qualname}#{_code_digest(kind.__code__):08x}"
    return f"{kind.__module__}:{kind.__qualname__}{_suffixes.get(kind, '')}"


@lru_cache(maxsize=1024)
def _code_digest(code: CodeType) -> int:
    """Hash the bytecode, to tell the lambdas in one function apart regardless of file names and line numbers."""
    operations = []
    for instruction in dis.get_instructions(code):
        value = instruction.argval
        if isinstance(value, CodeType):
            value = _code_digest(value)
        elif isinstance(value, frozenset):
            value = sorted(map(repr, value))
        # Python compiles `module.function()` differently if the import is in the same file.
        if instruction.opname != "PUSH_NULL":
            argument = None if instruction.opcode in dis.hasjrel else value
            operations.append((instruction.opname.replace("METHOD", "ATTR"), argument))
    return zlib.crc32(ascii(operations).encode())


class Classes:
    """The classes and functions that the code of one or more node factories can reach, by name.

    It follows the globals, closures, defaults, annotations, and class attributes that the code uses, and never imports
    anything. Create it before packing any values, because it also numbers the classes that share a name."""

    def __init__(self, *factories: Any) -> None:
        self._by_name: dict[str, Any] = {}
        kinds = list(_reachable(factories))
        for kind in kinds:
            number = 1
            # Try suffixes until the name is free. A local function needs none, because its name includes a digest.
            while self._by_name.setdefault(_full_name(kind), kind) is not kind and not _is_local_function(kind):
                number += 1
                _suffixes[kind] = f"#{number}"
        self._by_name = SENTINELS.near(kinds) | self._by_name

    def find(self, name: str) -> Any:
        """Return the class, function, or sentinel with this name, or None if it's unknown or ambiguous."""
        exact = _STANDARD_TYPES.get(name) or self._by_name.get(name)
        if exact is None:
            exact = _named_so_far.get(name, SENTINELS.by_name.get(name))
        if exact is not None:
            return exact
        # A notebook's code may run under another module name, and `literal` writes only the short name.
        matches = self._by_short_name.get(short_name(name), [])
        if ":" in name:
            _module, _colon, qualified_name = name.partition(":")
            matches = [full_name for full_name in matches if full_name.partition(":")[2] == qualified_name]
        elif not name.isidentifier():  # "<lambda>" could be any of them
            return None
        is_unique = len({id(self._by_name[full_name]) for full_name in matches}) == 1
        return self._by_name[matches[0]] if is_unique else None

    def find_recompiled(self, name: str, captured: Collection[str]) -> FunctionType | None:
        """Return the local function that had this name before its bytecode changed, as it does with each Python.

        It has to be the only one with that qualified name that captures these variables."""
        qualified_name = name.partition(":")[2].partition("#")[0]
        if "." not in qualified_name:  # a module's other lambdas may not be reachable, so we can't rule them out
            return None
        namesakes = (self._by_name[full_name] for full_name in self._by_short_name.get(short_name(name), []))
        matches: list[FunctionType] = [
            function
            for function in filter(_is_local_function, namesakes)
            if function.__code__.co_qualname == qualified_name and set(function.__code__.co_freevars) == set(captured)
        ]
        return matches[0] if len(matches) == 1 else None

    @cached_property
    def _by_short_name(self) -> dict[str, list[str]]:
        names: dict[str, list[str]] = {}
        for full_name in self._by_name:
            names.setdefault(short_name(full_name), []).append(full_name)
        return names


def _is_local_function(item: Any) -> bool:
    return type(item) is FunctionType and "<" in item.__qualname__  # as in "<lambda>" or "outer.<locals>.inner"


def _reachable(roots: tuple[Any, ...]) -> Iterator[Any]:
    """Yield the reachable classes and functions, in an order that depends only on the code."""
    seen: dict[int, Any] = {}
    queue = deque(roots)
    while queue and len(seen) < REACHABLE_MAX:
        item = queue.popleft()
        if id(item) in seen or type(item) in (type(None), bool, int, float, str, bytes):
            continue
        seen[id(item)] = item
        is_builtin_function = type(item) is BuiltinFunctionType and isinstance(item.__self__, ModuleType)
        if isinstance(item, type | FunctionType) or is_builtin_function:
            yield item
            if _is_library(item):
                continue
        queue.extend(_references(item))


def _is_library(item: Any) -> bool:
    module = str(item.__module__)
    # `make_dataclass` and `types.new_class` put the caller's class in the module `types`.
    standard = module.partition(".")[0] in sys.stdlib_module_names and module not in ("types", "builtins", "abc")
    return standard or module.startswith("faultlab.sim.")


def _references(item: Any) -> list[Any]:
    if isinstance(item, type):
        return [*item.__bases__, *vars(item).values()]
    if isinstance(item, FunctionType):
        return _used_by(item)
    if isinstance(item, dict):
        return [type(item), *dict.keys(item), *dict.values(item), getattr(item, "default_factory", None)]
    if isinstance(item, list | tuple | set | frozenset | deque):
        return [type(item), *item]
    if type(item) in READ_ONLY_MAPPINGS:
        return [*item, *item.values()]
    if isinstance(item, partial):
        return [item.func, item.args, item.keywords]
    if isinstance(item, MethodType | staticmethod | classmethod):
        return [item.__func__, getattr(item, "__self__", None)]
    if isinstance(item, property):
        return [item.fget, item.fset]
    form, _base, slots, _frozen = layout(type(item))
    if form == STANDARD_TYPE and type(item).__module__ == "logging":  # a logger refers to all the others
        return []
    return [type(item), *attributes_of(item, slots).values()] if form else []


def _used_by(function: FunctionType) -> list[Any]:
    code, scope = function.__code__, function.__globals__
    used: list[Any] = [function.__defaults__, function.__kwdefaults__, vars(function)]
    used += [scope.get(name, getattr(builtins, name, None)) for name in code.co_names]
    for cell in function.__closure__ or ():
        with suppress(ValueError):  # not assigned yet
            used.append(cell.cell_contents)
    # A class that's only received, never constructed, may appear in an annotation and nowhere else.
    for annotation in get_annotations(function, format=Format.FORWARDREF).values():
        words = annotation.replace("|", " ").split() if isinstance(annotation, str) else ()
        used += [annotation, *map(scope.get, words)]
    modules = [item for item in used if isinstance(item, ModuleType)]
    for module in modules:  # grows as it's read, to follow `package.module.name`
        members = [vars(module).get(name) for name in code.co_names]
        modules += [item for item in members if isinstance(item, ModuleType) and item not in modules]
        used += members
    for inner in code.co_consts:
        if isinstance(inner, CodeType):  # wrap nested code in a function, so that its globals are followed too
            used.append(FunctionType(inner, scope, closure=tuple(CellType() for _name in inner.co_freevars)))
    return used
