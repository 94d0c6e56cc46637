"""Check names, as in `check("breaker.threshold", ...)`, in the section `[checks]`."""

from __future__ import annotations

from collections.abc import Iterator
from importlib import import_module

from .modules import public_modules

# The one name under which every release has its registry.
REGISTRY = "faultlab.checks.core"


def entries() -> Iterator[tuple[str, str]]:
    for module, _path in public_modules():
        package, _, topic = module.__name__.rpartition(".")
        if package == "faultlab.checks":
            yield from (("", name) for name in import_module(REGISTRY).names(topic))


def problem(_subject: str, name: str) -> str | None:
    try:
        import_module(REGISTRY).find(name)
    except KeyError:
        return "missing"
    return None
