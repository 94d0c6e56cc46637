"""The dict that a handler sees as `ctx.disk` in a real process, and in a simulation once the disk is large."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from itertools import compress, repeat
from operator import is_not
from typing import Any

from faultlab.sim.parts import STANDARD_TYPE, Described, Parts

_MISSING = object()


def replaced(new: dict[str, Any], old: dict[str, Any]) -> dict[str, Any]:
    """Return the entries of `new` whose values aren't the objects in `old`, without a Python loop over the others."""
    return dict(compress(new.items(), map(is_not, new.values(), map(old.get, new, repeat(_MISSING)))))


class Draft(dict[str, Any], Described):
    """A private copy of the stored dict that copies each value only when it's first read.

    Most handlers only assign, as in `ctx.disk["log"] = self.log`, and shouldn't pay for a copy of the old log."""

    __slots__ = ("_copy", "_stored")

    def __init__(self, stored: dict[str, Any], copy: Callable[[Any], Any]) -> None:
        super().__init__(stored)
        self._stored, self._copy = stored, copy

    @property
    def _parts(self) -> Parts:  # type: ignore[override]
        # A node may send or keep `ctx.disk` itself. Its copy is a defaultdict without a factory, which acts as a dict.
        return Parts(STANDARD_TYPE, defaultdict, (None, dict(self)), {})

    def __getitem__(self, name: str) -> Any:
        value = super().__getitem__(name)
        if value is self._stored.get(name):
            value = self[name] = self._copy(value)
        return value

    def __iter__(self) -> Iterator[str]:
        # With this override, `dict(draft)`, `**draft`, `|`, `copy`, and `update` all read through `__getitem__`.
        return super().__iter__()

    def __eq__(self, other: object) -> bool:
        return dict(self) == other

    def __ne__(self, other: object) -> bool:
        return dict(self) != other

    def __repr__(self) -> str:
        return repr(dict(self))

    def __reduce__(self) -> tuple[type, tuple[dict[str, Any]]]:
        return dict, (dict(self),)

    def get(self, name: str, default: Any = None) -> Any:
        return self[name] if name in self else default

    def setdefault(self, name: str, default: Any = None) -> Any:
        super().setdefault(name, default)
        return self[name]

    def pop(self, name: str, *default: Any) -> Any:
        self.get(name)  # Reading a value copies it.
        return super().pop(name, *default)

    def popitem(self) -> tuple[str, Any]:
        self._copy_all()
        return super().popitem()

    def values(self) -> Any:
        self._copy_all()
        return super().values()

    def items(self) -> Any:
        self._copy_all()
        return super().items()

    def _copy_all(self) -> None:
        for name in self:
            self.get(name)
