"""Find what two versions of a value have in common, exactly: 1, 1.0, and True all differ, and so does dict order.

This runs over a node's whole log on every write, so it avoids a Python loop per entry. It compares many values at a
time, one level of nesting after another, with `map` and `itertools`.
"""

import math
from collections.abc import Iterator
from enum import Enum
from itertools import compress, repeat, starmap, zip_longest
from operator import is_, is_not
from typing import Any, NamedTuple

from faultlab.sim import shapes
from faultlab.sim.text import fingerprint

# This many equal items in a row show that two lists are back in step. Fewer would match by accident, and in
# a long list with few distinct values, it takes more.
ANCHOR, ANCHOR_MAX = 8, 32
BLOCK_MAX = 1024  # the most items that `_count_equal` compares at once as its blocks grow
_MISSING = object()


class Match(NamedTuple):
    """Where the next `size` items of the new list come from."""

    start: int | None  # their position in the old list, or None for a new item
    size: int  # more than 1 only if they're `unchanged`
    unchanged: bool  # if False, the item may differ from the old one


def same(left: list[Any], right: list[Any]) -> bool:
    """Return whether two lists hold exactly the same data. Skips identical objects, and compares the rest by type."""
    if len(left) != len(right):
        return False
    if all(map(is_, left, right)):
        return True
    if any(map(is_, left, right)):
        not_identical = list(map(is_not, left, right))
        left, right = list(compress(left, not_identical)), list(compress(right, not_identical))
    kinds = list(map(type, left))
    if kinds != list(map(type, right)):
        return False
    if len(unique_kinds := set(kinds)) == 1:
        return _same_of_kind(kinds[0], left, right)
    return all(_same_of_kind(kind, _select(left, kinds, kind), _select(right, kinds, kind)) for kind in unique_kinds)


def _select(values: list[Any], kinds: list[type], kind: type) -> list[Any]:
    return list(compress(values, map(is_, kinds, repeat(kind))))


def _same_of_kind(kind: type, left: list[Any], right: list[Any]) -> bool:
    if kind in shapes.ATOMS:
        return left == right
    if kind is float:
        return list(map(float.hex, left)) == list(map(float.hex, right))  # `==` would confuse 0.0 with -0.0.
    shape = shapes.shape(kind)
    if shape == shapes.LEAF:
        return list(map(_fingerprint, left)) == list(map(_fingerprint, right))
    if shape == shapes.SET:
        return left == right and all(map(same_elements, left, right))
    columns = zip_longest(shapes.columns(kind, left), shapes.columns(kind, right), fillvalue=[_MISSING])
    return all(starmap(same, columns))


def all_immutable(values: list[Any], levels: int) -> bool:
    """Return whether the values are valid and deeply immutable. Nesting deeper than `levels` counts as mutable."""
    kinds = list(map(type, values))
    for kind in set(kinds) - shapes.ATOMS:
        of_kind = _select(values, kinds, kind)
        if kind is float:
            immutable = not any(map(math.isnan, of_kind))
        elif levels > 0 and shapes.is_frozen(kind):
            columns = shapes.columns(kind, of_kind)
            immutable = all(all_immutable(column, levels - 1) for column in columns)
        else:
            immutable = issubclass(kind, Enum)
        if not immutable:
            return False
    return True


def same_elements(part: Any, whole: Any) -> bool:
    """Return whether every element of the set `part` is in the set `whole`, with the same types."""
    elements = dict(zip(whole, whole, strict=True))  # finds the element of `whole` that equals a given one
    return same(list(part), list(map(elements.get, part, repeat(_MISSING))))


def match_items(old: list[Any], new: list[Any]) -> Iterator[Match]:
    """Cover `new` with items of `old`, in order. In long lists, a run of unchanged items takes one `Match`."""
    old_at = new_at = 0
    while new_at < len(new):
        if min(len(old), len(new)) >= ANCHOR and (size := _count_equal(old, old_at, new, new_at)):
            yield Match(old_at, size, unchanged=True)
            old_at, new_at = old_at + size, new_at + size
            continue
        removed, added = _gap(old, old_at, new, new_at)
        for offset in range(added):
            yield Match(old_at + offset if offset < removed else None, 1, unchanged=False)
        old_at, new_at = old_at + removed, new_at + added


def match_entries(
    old_keys: list[Any], old_items: list[Any], keys: list[Any], items: list[Any]
) -> tuple[list[Match], list[Match]]:
    """Match a mapping's keys, and then its items. An item is compared to the old one under the same key."""
    key_matches = [Match(0, len(keys), True)] if keys and same(old_keys, keys) else list(match_items(old_keys, keys))
    item_matches: list[Match] = []
    old_positions: dict[Any, int] | None = None
    new_at = 0
    for start, size, unchanged in key_matches:
        if start is not None and unchanged:
            end = new_at + size
            while new_at < end:
                equal_count = _count_equal(old_items, start, items, new_at, end - new_at) if len(keys) >= ANCHOR else 0
                step = equal_count or 1
                item_matches.append(Match(start, step, unchanged=equal_count > 0))
                start, new_at = start + step, new_at + step
            continue
        if old_positions is None:
            old_positions = dict(zip(old_keys, range(len(old_keys)), strict=True))
        item_matches.append(Match(old_positions.get(keys[new_at]), 1, unchanged=False))
        new_at += 1
    return key_matches, item_matches


def _count_equal(old: list[Any], old_at: int, new: list[Any], new_at: int, limit: int | None = None) -> int:
    """Count the equal items from the given positions on, in blocks that grow until one differs, and then halve."""
    limit = min(len(old) - old_at, len(new) - new_at) if limit is None else limit
    count = 0
    block, growth = 1, 8
    if old_at == new_at == 0:
        # Usually, a log has only grown. Its entries are then the same objects or, if they're mutable, equal copies.
        if all(map(is_, old, new)):
            return limit
        if same([old[0], old[limit - 1]], [new[0], new[limit - 1]]):
            block = limit
    while block := min(block, limit - count):
        if same(old[old_at + count : old_at + count + block], new[new_at + count : new_at + count + block]):
            count += block
            block = min(block * growth, BLOCK_MAX)
        else:
            block, growth = block // 2, 1
    return count


def _gap(old: list[Any], old_at: int, new: list[Any], new_at: int) -> tuple[int, int]:
    """Return how many items to skip in each list to get back in step, searching ever larger windows for an anchor."""
    remaining = len(old) - old_at, len(new) - new_at
    if min(remaining) < ANCHOR:
        return remaining
    if same(old[old_at + 1 : old_at + ANCHOR], new[new_at + 1 : new_at + ANCHOR]):  # One item was replaced.
        return 1, 1
    anchor_size = min(max(ANCHOR, min(remaining) // 4), ANCHOR_MAX)
    window = 2 * anchor_size
    while True:
        old_anchors = _anchors(old[old_at : old_at + window], anchor_size)
        new_anchors = _anchors(new[new_at : new_at + window], anchor_size)
        gaps = [(old_anchors[anchor], added) for anchor, added in new_anchors.items() if anchor in old_anchors]
        if gaps := [gap for gap in gaps if gap != (0, 0)]:  # Skipping nothing would make no progress.
            return min(gaps, key=sum)
        if window >= max(remaining):
            return remaining
        window *= 4


def _anchors(items: list[Any], size: int) -> dict[tuple[str, ...], int]:
    """Return the first position of each run of `size` items."""
    fingerprints = list(map(_fingerprint, items))
    return {tuple(fingerprints[at : at + size]): at for at in reversed(range(len(items) - size + 1))}


def _fingerprint(value: Any) -> str:
    try:
        return fingerprint(value, dict_order=True)
    except TypeError, ValueError, RecursionError:  # matches nothing valid, and the caller reports it when copying
        return ""
