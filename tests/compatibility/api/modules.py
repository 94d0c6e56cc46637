"""Python names and signatures, in sections such as `[module faultlab.models.clocks]`.

In a signature, `=` marks a parameter that has a default:

    import                          the module itself
    BEFORE                          a constant or any other value
    stamps(events, *, start=)       a function, or a class with its constructor
    Clock.merge(other)              a method, without `self`
    Clock.counts                    a property, field, enum member, or attribute set on `self`
    Timeout < TimeoutError          a base class, which `except` and `isinstance` depend on
    __all__.Clock                   a name that `import *` provides
"""

from __future__ import annotations

import ast
import dis
import enum
import importlib
import inspect
import re
import sys
from collections.abc import Iterable, Iterator
from functools import cache
from inspect import Parameter, Signature
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any, ParamSpec, TypeVar

PACKAGES = ("faultlab", "autograder")
# Test data, the stand-in package inside the sandbox, and files that only traitlets can execute.
NOT_MODULES = {"answers", "right", "wrong", "stub", "material", "nbgrader_config", "config"}
PROTOCOLS = re.compile(
    r"__(call|iter|next|len|getitem|setitem|delitem|contains|a?enter|a?exit|await|[lg][te]|add|sub|or|and)__"
)
POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)
VARIADIC = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)


def source_files() -> dict[str, Path]:
    """Every source file of the two packages, by dotted name."""
    found = {}
    for package in PACKAGES:
        root = Path(importlib.import_module(package).__path__[0])
        for path in sorted(root.rglob("*.py")):
            found[".".join((package, *path.relative_to(root).with_suffix("").parts)).removesuffix(".__init__")] = path
    return found


def is_public_module(name: str) -> bool:
    return not any(part in NOT_MODULES or part.startswith("_") for part in name.split("."))


def public_modules() -> Iterator[tuple[ModuleType, Path]]:
    for name, path in source_files().items():
        if is_public_module(name):
            yield importlib.import_module(name), path


def entries() -> Iterator[tuple[str, str]]:
    for module, path in public_modules():
        yield from ((module.__name__, line) for line in ("import", *module_lines(module, path)))
    yield from ((name, "import") for name in aliases())


def declared_entries(documented: Iterable[tuple[str, str]]) -> Iterator[tuple[str, str]]:
    """The entries for these names, under the module that exports them. Where they're defined stays private."""
    for module_name, path in sorted(documented):
        module = importlib.import_module(module_name)
        name, _, member = path.partition(".")
        if not name:
            yield module_name, "import"
            continue
        value = getattr(module, name)
        if member:
            yield module_name, path + as_text(member_signature(value, member))
            continue
        yield module_name, name + as_text(signature(value))
        yield module_name, f"__all__.{name}"
        if inspect.isclass(value) and issubclass(value, BaseException):
            yield from ((module_name, f"{name} < {base.__name__}") for base in value.__mro__[1:-1] if is_public(base))


def is_public(cls: type) -> bool:
    return "._" not in f"{cls.__module__}.{cls.__name__}"


def aliases() -> list[str]:
    """The other names under which 9a5f952's `old_names` makes modules importable."""
    finders = [finder for finder in sys.meta_path if type(finder).__name__ == "OldNames"]
    return sorted(name for finder in finders for name in getattr(finder, "new", ()))


def module_lines(module: ModuleType, path: Path) -> Iterator[str]:
    exported = exported_names(module)
    for name in sorted({*names_defined_in(path), *forwarded_names(module), *exported}):
        if (name.startswith("_") and name not in exported) or not hasattr(module, name):
            continue
        value = getattr(module, name)
        if isinstance(value, TypeVar | ParamSpec):
            continue
        yield name + as_text(signature(value))
        if name in exported:
            yield f"__all__.{name}"
        if inspect.isclass(value) and (value.__module__, value.__name__) == (module.__name__, name):
            yield from class_lines(value)


def exported_names(module: ModuleType) -> list[str]:
    """The `__all__` that a module's source declares.

    `getattr` would also ask the module's `__getattr__`, which in 9a5f952 answers with every global, imports included.
    """
    return list(vars(module).get("__all__", ()))


def forwarded_names(module: ModuleType) -> Iterator[str]:
    """The names defined in the modules that 9a5f952's `old_attributes` forwards to."""
    lookup = vars(module).get("__getattr__")
    if not inspect.isfunction(lookup):
        return
    for target in inspect.getclosurevars(lookup).nonlocals.get("modules", ()):
        yield from names_defined_in(Path(inspect.getfile(importlib.import_module(target))))


def names_defined_in(path: Path) -> Iterator[str]:
    return defined_names(ast.parse(path.read_text("utf-8")).body)


def defined_names(statements: list[ast.stmt]) -> Iterator[str]:
    """The names that these statements define. An import counts only in the re-export form, `x as x`."""
    for node in statements:
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            yield node.name
        elif isinstance(node, ast.Assign | ast.AnnAssign):
            names = (part for part in ast.walk(node) if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store))
            yield from (part.id for part in names)
        elif isinstance(node, ast.ImportFrom):
            yield from (alias.name for alias in node.names if alias.name == alias.asname)
        elif isinstance(node, ast.If | ast.Try):
            for block in (node.body, node.orelse, *(handler.body for handler in getattr(node, "handlers", ()))):
                yield from defined_names(block)


def is_ours(value: Any) -> bool:
    return str(getattr(value, "__module__", "")).partition(".")[0] in PACKAGES


def class_lines(cls: type) -> Iterator[str]:
    """The members of a class. What it inherits from a public class is listed there, and checked through the base."""
    for base in cls.__bases__:
        if base is not object and not base.__name__.startswith("_") and base.__module__ != "typing":
            yield f"{cls.__name__} < {base.__name__}"
    owners = [cls, *(base for base in cls.__mro__[1:] if is_ours(base) and base.__name__.startswith("_"))]
    for name in sorted({name for owner in owners for name in own_members(owner)}):
        if not name.startswith("_") or PROTOCOLS.fullmatch(name):
            yield f"{cls.__name__}.{name}{as_text(member_signature(cls, name))}"


@cache
def own_members(cls: type) -> set[str]:
    names = {*vars(cls), *inspect.get_annotations(cls)}
    if issubclass(cls, enum.Enum):
        names |= set(cls.__members__)
    for member in vars(cls).values():
        if inspect.isfunction(member) and is_ours(member):
            names |= set(assigned_to_self(inspect.unwrap(member).__code__))
    return names


def assigned_to_self(code: CodeType) -> Iterator[str]:
    previous = None
    for instruction in dis.get_instructions(code):
        # Newer interpreters load two variables in one instruction.
        if instruction.opname == "STORE_ATTR" and (previous[-1] if isinstance(previous, tuple) else previous) == "self":
            yield instruction.argval
        if instruction.opname != "EXTENDED_ARG":
            previous = instruction.argval


def signature(value: Any) -> Signature | None:
    """How to call a function or class of ours. None for any other value."""
    if not (is_ours(value) and (inspect.isclass(value) or inspect.isroutine(value))):
        return None
    if inspect.isclass(value):
        if issubclass(value, enum.Enum):
            return None
        constructors = (vars(base).get(name) for base in value.__mro__ for name in ("__init__", "__new__"))
        constructor = next(found for found in constructors if found)
        if not issubclass(value, tuple) and not is_ours(getattr(constructor, "__func__", constructor)):
            return None
        if inspect.isfunction(constructor):
            return without_self(inspect.signature(constructor))
    try:
        return inspect.signature(value)
    except ValueError:
        return None


def without_self(found: Signature) -> Signature:
    parameters = list(found.parameters.values())
    return found.replace(parameters=parameters[1:]) if parameters and parameters[0].kind in POSITIONAL else found


def member_signature(cls: type, name: str) -> Signature | None:
    found = signature(getattr(cls, name, None))
    is_method = inspect.isfunction(inspect.getattr_static(cls, name, None))
    return without_self(found) if found and is_method else found


def as_text(found: Signature | None) -> str:
    if found is None:
        return ""
    bare = [
        Parameter(p.name, p.kind, default=p.empty if p.default is p.empty else ...) for p in found.parameters.values()
    ]
    return str(Signature(bare)).replace("=Ellipsis", "=")


def from_text(text: str) -> Signature:
    return inspect.signature(eval(f"lambda {text[1:-1].replace('=', '=...')}: None"))


def problem(module_name: str, line: str) -> str | None:
    """Why an entry no longer holds, or None if it does."""
    try:
        module = importlib.import_module(module_name)
    except ImportError:
        return "the module is missing"
    if line == "import":
        return None
    if line.startswith("__all__."):
        name = line.removeprefix("__all__.")
        return None if name in getattr(module, "__all__", dir(module)) else "missing from __all__"
    path, parameters, base = re.fullmatch(r"([\w.]+)(\(.*\))?(?: < (\w+))?", line).groups()
    name, _, member = path.partition(".")
    if not hasattr(module, name):
        return "missing"
    value = getattr(module, name)
    if base:
        return None if base in (cls.__name__ for cls in inspect.getmro(value)) else f"not a subclass of {base}"
    if member and not hasattr(value, member):
        on_instances = inspect.isclass(value) and any(member in own_members(c) for c in value.__mro__ if is_ours(c))
        return None if on_instances and not parameters else "missing"
    if not parameters:
        return None
    if not callable(getattr(value, member) if member else value):
        return "not callable"
    return call_problem(from_text(parameters), value, member)


def call_problem(old: Signature, value: Any, member: str) -> str | None:
    function = getattr(value, member) if member else value
    now = member_signature(value, member) if member else signature(value)
    # faultlab._compat notes on a function which earlier signatures it still accepts.
    if inspect.isclass(function):
        adapted = [without_self(found) for found in getattr(function.__init__, "old_signatures", ())]
    else:
        adapted = getattr(function, "old_signatures", ())
        adapted = [without_self(found) if member else found for found in adapted]
    if any(signature_problem(old, found) is None for found in adapted):
        return None
    return signature_problem(old, now or inspect.signature(function))


def signature_problem(old: Signature, new: Signature) -> str | None:
    """Why some call that fits `old` would fail with `new` or reach another parameter, or None."""
    positions = [p.name for p in new.parameters.values() if p.kind in POSITIONAL]
    kinds = {p.kind for p in new.parameters.values()}
    matched = set()
    for index, was in enumerate(old.parameters.values()):
        if was.kind in VARIADIC:
            if was.kind not in kinds:
                return f"no longer takes {was}"
            continue
        by_position = was.kind is Parameter.POSITIONAL_ONLY and index < len(positions)
        now = new.parameters.get(positions[index] if by_position else was.name)
        if now is None or now.kind in VARIADIC:
            return f"parameter {was.name} is missing"
        if was.kind in POSITIONAL and positions[index : index + 1] != [now.name]:
            return f"parameter {was.name} is no longer at position {index + 1}"
        if now.kind is Parameter.POSITIONAL_ONLY and was.kind is not now.kind:
            return f"parameter {was.name} can't be passed by name"
        if was.default is not was.empty and now.default is now.empty:
            return f"parameter {was.name} lost its default"
        matched.add(now.name)
    for now in new.parameters.values():
        if now.name not in matched and now.kind not in VARIADIC and now.default is now.empty:
            return f"new parameter {now.name} is required"
    return None
