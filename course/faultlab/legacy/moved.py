"""Keeps the names and signatures of earlier releases working.

    old_names({"faultlab.build": "faultlab.authoring.build"})

1. An old name refers to the module itself, not a copy, so patches, registries, and `isinstance` work under both names.
2. Moving a package moves its submodules too.
3. Old names work with `import`, `importlib.import_module`, pickles, and `python -m`.

`old_attributes` covers a module that was split or became a package.
"""

from __future__ import annotations

import ast
import importlib
import importlib.util
import inspect
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from importlib.abc import InspectLoader, Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import CodeType, ModuleType
from typing import Any

from faultlab._compat import old_parameter as old_parameter
from faultlab._compat import old_signature as old_signature


class Moved(Loader):
    """Loads a module by importing it under the name that it has now."""

    def __init__(self, new: str) -> None:
        self.new = new

    def exec_module(self, module: ModuleType) -> None:
        # Import hands out what stands in sys.modules in the end, and binds it in the parent package.
        sys.modules[module.__name__] = importlib.import_module(self.new)

    def get_code(self, _name: str) -> CodeType | None:
        """For `python -m`, which runs a module's code without importing it."""
        spec = importlib.util.find_spec(self.new)
        loader = spec and spec.loader
        return loader.get_code(self.new) if isinstance(loader, InspectLoader) else None


class OldNames(MetaPathFinder):
    """Finds what has moved. It comes first: inside a package that has moved, Python's own finder would load a second
    copy of each module."""

    def __init__(self) -> None:
        self.new: dict[str, str] = {}

    def find_spec(
        self, fullname: str, _path: Sequence[str] | None = None, _target: ModuleType | None = None
    ) -> ModuleSpec | None:
        old = fullname
        while old and old not in self.new:
            old = old.rpartition(".")[0]
        if not old:
            return None
        now = self.new[old] + fullname[len(old) :]
        found = importlib.util.find_spec(now)
        if found is None:
            raise ModuleNotFoundError(f"No module named {now!r}, which was {fullname!r}", name=fullname)
        # `python -m` takes `__file__` from the origin.
        is_package = found.submodule_search_locations is not None
        return ModuleSpec(fullname, Moved(now), origin=found.origin, is_package=is_package)


_OLD_NAMES = OldNames()


def old_names(table: Mapping[str, str]) -> None:
    """Let modules be imported by the names they had: old name -> new name, both in full."""
    for old, new in table.items():
        if f"{new}.".startswith(f"{old}."):
            raise ValueError(f"{old!r} cannot stand for {new!r}, which lies in it")
    _OLD_NAMES.new.update(table)
    if _OLD_NAMES not in sys.meta_path:
        sys.meta_path.insert(0, _OLD_NAMES)


def old_attributes(owner: str, *modules: str) -> Callable[[str], Any]:
    """A `__getattr__` for the module `owner`, whose public names have moved to `modules`. Those load on first use."""

    def is_submodule(name: str) -> bool:
        return hasattr(sys.modules[owner], "__path__") and importlib.util.find_spec(f"{owner}.{name}") is not None

    def lookup(name: str) -> Any:
        if name == "__all__":  # for `import *`
            return sorted({key for module in (owner, *modules) for key in _public_names(module)})
        # `from package import submodule` asks here first, and mustn't pay for importing `modules`.
        if not name.startswith("_") and not is_submodule(name):
            for module in map(importlib.import_module, modules):
                if hasattr(module, name):
                    return getattr(module, name)
        raise AttributeError(f"module {owner!r} has no attribute {name!r}")

    return lookup


def _public_names(name: str) -> set[str]:
    """The public names that a module defines or re-exports. What it imports for its own use isn't among them."""
    module = importlib.import_module(name)
    defined = _defined_names(ast.parse(inspect.getsource(module)))
    return {key for key in defined if key in vars(module) and not key.startswith("_")}


def _defined_names(node: ast.AST) -> Iterator[str]:
    if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        yield node.name
    elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
        yield node.id
    elif isinstance(node, ast.alias) and node.asname == node.name:
        yield node.name
    else:
        for child in ast.iter_child_nodes(node):
            yield from _defined_names(child)
