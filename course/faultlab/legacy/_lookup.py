"""Resolves the names that `faultlab._compat` couldn't find in current code, using each package's tables."""

from __future__ import annotations

from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

from faultlab.legacy import moved


def find_module(name: str) -> ModuleSpec | None:
    # From now on, `moved` is asked first, so that the submodules of a moved package don't load twice.
    moved.old_names(_table(name, "modules").MOVED)
    return moved._OLD_NAMES.find_spec(name)


def find_attribute(owner: str, name: str) -> Any:
    # Running a check used to import its topic under the old name, which made it an attribute of `faultlab.checks`.
    if f"{owner}.{name}" in _table(owner, "modules").MOVED:
        return import_module(f"{owner}.{name}")
    homes = _table(owner, "_attributes").FORWARDED[owner]
    return moved.old_attributes(owner, *homes)(name)


def _table(module: str, table: str) -> ModuleType:
    package = module.partition(".")[0]
    return import_module(f"{package}.legacy.{table}")
