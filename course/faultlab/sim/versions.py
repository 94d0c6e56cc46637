"""The successive values of a large field, such as a log, stored as edits so that a trace doesn't hold a copy per event.

A `Version` never changes, and never leaves the simulator: a trace returns the reconstructed value.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from faultlab.sim import shapes
from faultlab.sim.plain import Plain, copied, for_reading
from faultlab.sim.splices import catch_up, ids

Edit = tuple[int, int, list[Plain]]  # for `items[start:stop] = new`


class Items(NamedTuple):
    """A list: `edits` applied to the previous one, or the first `size` items of a list that only grows.

    An item may itself be a `Version`."""

    source: Items | list[Plain]
    edits: tuple[Edit, ...]
    size: int

    def stored(self) -> list[Plain]:
        history = []
        step = self
        while isinstance(step.source, Items):
            history.append(step.edits)
            step = step.source
        items = step.source[: step.size]
        for edits in reversed(history):
            for start, stop, new in edits:
                items[start:stop] = new
        return items


def differences(new: Items, old: Items) -> Iterator[tuple[Plain, Plain]]:
    """Yield the pairs of items, from two lists of one size, that may not be the same object."""
    new_items, old_items = new.stored(), old.stored()
    if splices := catch_up(ids(old_items), new_items):
        start = splices[0].start
        yield from zip(new_items[start:], old_items[start:], strict=True)


@dataclass(slots=True)
class Traits:
    """What a field has held so far, which spares readers a pass over its items."""

    has_objects: bool = False  # anything but built-in data
    has_defaultdict: bool = False


@dataclass(slots=True, eq=False)
class Version:
    """A container or object of the same class as `template`, split as in `sim/shapes.py`."""

    template: Plain
    keys: Items | None
    items: Items
    traits: Traits
    is_nested: bool  # whether some items are versions
    is_flat: bool  # whether all items are immutable

    def value(self) -> Plain:
        """Return the value for reading. It shares its items with other versions."""
        items = self.items.stored()
        return self._joined(list(map(unpacked, items)) if self.is_nested else items)

    def copy(self) -> Plain:
        """Return the value for a handler, which may change it."""
        items = self.items.stored()
        return self._joined(items if self.is_flat else list(map(writable, items)))

    def for_property(self) -> Plain:
        return for_reading(self.value()) if self.traits.has_defaultdict else self.value()

    def _joined(self, items: list[Plain]) -> Plain:
        return shapes.join(self.template, self.keys and self.keys.stored(), items)


def unpacked(value: Plain) -> Plain:
    return value.value() if type(value) is Version else value


def writable(value: Plain) -> Plain:
    return value.copy() if type(value) is Version else copied(value)


def unpacked_fields(fields: Mapping[str, Plain]) -> dict[str, Plain]:
    return {name: unpacked(value) for name, value in fields.items()}


class Lazy[Key, Value](Mapping[Key, Value]):
    """A read-only view of `stored` that passes each value through `read` when it's looked up."""

    __slots__ = ("_read", "stored")

    def __init__(self, stored: Mapping[Key, Plain], read: Callable[[Plain], Value]) -> None:
        self.stored, self._read = stored, read

    def __getitem__(self, key: Key) -> Value:
        return self._read(self.stored[key])

    def __contains__(self, key: object) -> bool:
        return key in self.stored

    def __iter__(self) -> Iterator[Key]:
        return iter(self.stored)

    def __len__(self) -> int:
        return len(self.stored)
