"""Check names, as in `check("breaker.threshold", ...)`, in the section `[checks]`."""

from __future__ import annotations

import inspect
from collections.abc import Iterator
from importlib import import_module

from .modules import public_modules, source_files

# The one name under which every release has its registry.
REGISTRY = "faultlab.checks.core"


def entries() -> Iterator[tuple[str, str]]:
    # Importing a module registers its checks, wherever a release keeps that module, and even if it's private.
    list(public_modules())
    for name in source_files():
        if name.startswith("faultlab.checks."):
            import_module(name)
    registered = vars(inspect.getmodule(import_module(REGISTRY).find))["CHECKS"]
    yield from (("", name) for name in sorted(registered))


def problem(_subject: str, name: str) -> str | None:
    try:
        import_module(REGISTRY).find(name)
    except KeyError:
        return "missing"
    return None
