"""How a long list has changed, judged by the identity of its items, so that 1, 1.0, and True all differ.

Python can't report writes to a list, so the only way to be sure that a log has merely grown is to look at every entry.
`all(map(is_, old, new))` takes about 100 times as long as comparing the two lists' arrays of pointers as bytes.
"""

import ctypes
import sys
from collections.abc import Iterator
from typing import NamedTuple

from faultlab.sim.plain import Plain

POINTER_BYTES = ctypes.sizeof(ctypes.c_void_p)
# In CPython, a list ends with two words: the pointer to its items, and its capacity.
_ITEMS_OFFSET = list.__basicsize__ - 2 * POINTER_BYTES
_AnyArray = ctypes.c_char * sys.maxsize
WINDOW = 32  # how far past a difference to look for an item that both lists have


class Splice(NamedTuple):
    """`removed` items were replaced by `added` items at `start`, which allows for the splices before this one."""

    start: int
    removed: int
    added: int


def _pointers(items: list[Plain]) -> memoryview:
    """View a list's own array. The view is valid only until the list changes, so it must not leave this module."""
    address = ctypes.c_void_p.from_address(id(items) + _ITEMS_OFFSET).value
    return memoryview(_AnyArray.from_address(address) if address else b"")[: len(items) * POINTER_BYTES]


def ids(items: list[Plain]) -> bytearray:
    """Return the `id` of each item, packed into bytes. They identify the items only while those exist."""
    return bytearray(_pointers(items))


def catch_up(known: bytearray, items: list[Plain]) -> list[Splice]:
    """Update `known`, the earlier `ids` of a list, and return the splices that the list has undergone since."""
    pointers, old_count = _pointers(items), len(known) // POINTER_BYTES
    if known == pointers[: len(known)]:
        known += pointers[len(known) :]
        return [Splice(old_count, 0, len(items) - old_count)] if len(items) > old_count else []
    old = bytes(known)
    known[:] = pointers
    return list(_splices(old, known))


def _splices(old: bytes, new: bytearray) -> Iterator[Splice]:
    old_count, new_count = len(old) // POINTER_BYTES, len(new) // POINTER_BYTES
    old_ids, new_ids = memoryview(old).cast("P"), memoryview(new).cast("P")
    old_at = new_at = 0
    while True:
        common = _common_length(old_ids[old_at:], new, new_at)
        old_at, new_at = old_at + common, new_at + common
        if old_at == old_count or new_at == new_count:
            break
        removed, added = _gap(old_ids[old_at : old_at + WINDOW].tolist(), new_ids[new_at : new_at + WINDOW].tolist())
        yield Splice(new_at, removed, added)
        old_at, new_at = old_at + removed, new_at + added
    if old_at < old_count or new_at < new_count:
        yield Splice(new_at, old_count - old_at, new_count - new_at)


def _common_length(old: memoryview, new: bytearray, new_at: int) -> int:
    """Count the IDs at the start of `old` that `new` has from position `new_at` on, by bisection."""
    low, high = 0, len(old)
    while low < high:
        middle = (low + high + 1) // 2
        if new.startswith(old[low:middle], (new_at + low) * POINTER_BYTES):
            low = middle
        else:
            high = middle - 1
    return low


def _gap(old: list[int], new: list[int]) -> tuple[int, int]:
    """Return how many items to skip in each list to get back in step."""
    if old[1:] == new[1:]:
        return 1, 1
    gaps = [(old.index(item), added) for added, item in enumerate(new) if item in old]
    return min(gaps, key=sum, default=(len(old), len(new)))
