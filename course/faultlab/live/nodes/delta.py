"""Snapshots of a node's data, and the changes between them.

A node stores its whole log after every operation. To write only what changed, we keep a private copy (a snapshot) and
compare the next value to it. A snapshot shares deeply immutable parts with the node, so those compare by identity.
Nothing may mutate a snapshot.

A change is JSON data, in one of these forms:

    ["=", packed]                   a new value
    ["+", packed]                   a suffix for a string or bytes
    ["s", removed, added]           a set's elements, packed
    ["l", steps]                    a sequence's items
    ["d", key steps, item steps]    a dict's entries or an object's attributes

The steps build a new list from the old one: `[start, count]` keeps old items, `[position, change]` edits one, and
`["=", packed]` adds one.
"""

from collections.abc import Callable, Iterable
from itertools import repeat
from operator import is_
from typing import Any

from faultlab.sim import shapes
from faultlab.sim.codec import Classes, pack, unpack
from faultlab.sim.matching import ANCHOR, Match, all_immutable, match_entries, match_items, same, same_elements
from faultlab.sim.parts import Unsupported
from faultlab.sim.plain import DEPTH_MAX, copied, plain

Change = list[Any]
Copier = Callable[[Any, Any, int], Any]  # (value, previous snapshot, depth) -> snapshot
SUFFIX_MIN = 64  # A shorter string is stored again in full when it grows.


def snapshot(value: Any, previous: Any = None, copy: Callable[[Any], Any] = plain) -> Any:
    """Return a private copy of `value` that reuses the unchanged parts of the snapshot `previous`.

    If `value` holds something that can't be stored as it is, `copy(value)` decides: it raises a TypeError that says
    what and where, or it returns a copy without the problem."""
    try:
        return _snapshot(value, previous, 0)
    except Unsupported:
        pass  # Call `copy` outside this block, so that its error isn't chained to ours.
    return copy(value)


def _snapshot(value: Any, previous: Any, depth: int) -> Any:
    """Copy `value`, but where possible, reuse `previous` if nothing changed, or `value` if it's deeply immutable."""
    kind: type = type(value)
    if value is previous or kind in shapes.ATOMS:
        return value
    shape = shapes.shape(kind)
    if shape == shapes.LEAF or depth > DEPTH_MAX:
        return copied(value, depth)
    keys, items = shapes.split(value)
    if not shapes.same_class(value, previous):
        new_keys = keys and _copy_all(keys, depth, _snapshot_key)
        new_items = _copy_all(items, depth, _snapshot_key if shape == shapes.SET else _snapshot)
    elif shape == shapes.SET:
        kept = previous - (previous - value)  # Unlike `&`, this always picks the snapshot's own elements.
        if not same_elements(kept, value):  # An element is equal but not the same, as with 1 and True.
            return _snapshot(value, None, depth)
        if len(kept) == len(previous) == len(value):
            return previous
        new_keys = None
        new_items = [*kept, *_copy_all(list(value - previous), depth, _snapshot_key)]
    else:
        old_keys, old_items = shapes.split(previous)
        same_keys = keys is None or old_keys is None or _identical(keys, old_keys)
        if same_keys and _identical(items, old_items):
            return previous
        if same_keys and len(items) == len(old_items) < ANCHOR:  # too short to realign, so pair items by position
            new_keys = old_keys
            new_items = list(map(_snapshot, items, old_items, repeat(depth + 1)))
        elif keys is None or old_keys is None:
            new_keys = None
            new_items = _copy_changed(old_items, items, list(match_items(old_items, items)), depth, _snapshot)
        else:
            key_matches, item_matches = match_entries(old_keys, old_items, keys, items)
            new_keys = _copy_changed(old_keys, keys, key_matches, depth, _snapshot_key)
            new_items = _copy_changed(old_items, items, item_matches, depth, _snapshot)
        if _identical(new_items, old_items) and _identical(new_keys or [], old_keys or []):
            return previous
    if shapes.is_frozen(kind) and _identical(new_items, items):
        return value
    return shapes.join(value, new_keys, new_items)


def _snapshot_key(key: Any, previous: Any, depth: int) -> Any:
    copy = _snapshot(key, previous, depth)
    if copy is not key and copy != key:
        raise Unsupported("a key must be compared by value")
    return copy


def _copy_all(values: list[Any], depth: int, copy: Copier) -> list[Any]:
    if len(values) >= ANCHOR and all_immutable(values, DEPTH_MAX - depth):
        return values.copy()
    return [value if type(value) in shapes.ATOMS else copy(value, None, depth + 1) for value in values]


def _copy_changed(old: list[Any], new: list[Any], matches: list[Match], depth: int, copy: Copier) -> list[Any]:
    """Snapshot `new`, taking the runs that `matches` marks as unchanged from the snapshot `old`."""
    if matches == [Match(0, len(old), unchanged=True)]:
        return old
    copies: list[Any] = []
    for start, size, unchanged in matches:
        if start is not None and unchanged and not copies:
            copies = old[start : start + size]  # usually most of a log, which `+=` would copy a second time
        elif start is not None and unchanged:
            copies += old[start : start + size]
        else:
            copies.append(copy(new[len(copies)], None if start is None else old[start], depth + 1))
    return copies


def _identical(left: list[Any], right: list[Any]) -> bool:
    return left is right or (len(left) == len(right) and all(map(is_, left, right)))


def diff(old: Any, new: Any) -> Change | None:
    """Return the change from one snapshot to another, or None if they hold exactly the same data."""
    if old is new:
        return None
    kind: type = type(new)
    if not shapes.same_class(old, new):
        return ["=", pack(new)]
    shape = shapes.shape(kind)
    if shape == shapes.LEAF:
        if same([old], [new]):
            return None
        if kind in (str, bytes) and len(old) >= SUFFIX_MIN and new.startswith(old):
            return ["+", pack(new[len(old) :])]
        return ["=", pack(new)]
    if shape == shapes.SET:
        removed, added = old - new, new - old
        if not same_elements(old - removed, new):
            return ["=", pack(new)]
        return ["s", list(map(pack, removed)), list(map(pack, added))] if removed or added else None
    old_keys, old_items = shapes.split(old)
    keys, items = shapes.split(new)
    if keys is None or old_keys is None:
        steps = _steps(old_items, items, match_items(old_items, items))
        return None if steps == _keep_all(old_items) else ["l", steps]
    key_matches, item_matches = match_entries(old_keys, old_items, keys, items)
    key_steps = _steps(old_keys, keys, key_matches)
    steps = _steps(old_items, items, item_matches)
    return None if key_steps == steps == _keep_all(old_items) else ["d", key_steps, steps]


def _steps(old: list[Any], new: list[Any], matches: Iterable[Match]) -> list[Change]:
    steps: list[Change] = []
    position = 0
    kept_until = None  # where the previous step ended in `old`, if it kept items and can be extended
    for start, size, unchanged in matches:
        if start is None:
            steps.append(["=", pack(new[position])])
            kept_until = None
        elif not unchanged and (change := diff(old[start], new[position])):
            steps.append(change if change[0] == "=" else [start, change])
            kept_until = None
        else:
            if start != kept_until:
                steps.append([start, 0])
            steps[-1][1] += size  # the count of [start, count]
            kept_until = start + size
        position += size
    return steps


def _keep_all(items: list[Any]) -> list[Change]:
    return [[0, len(items)]] if items else []


def patch(old: Any, change: Change | None, classes: Classes | None = None) -> Any:
    """Return the snapshot that `change` turns `old` into. Raises ValueError if the change doesn't fit."""
    return replay(old, [change], classes)


def replay(old: Any, changes: Iterable[Change | None], classes: Classes | None = None) -> Any:
    """Like `patch` for each change in turn, but without copying a growing log once per change."""
    try:
        for change in changes:
            if change is not None:
                old = _apply(old, change, classes)
        return _finish(old)
    except (LookupError, TypeError, AttributeError, RecursionError) as error:
        raise ValueError(f"the change doesn't fit the value ({type(error).__name__}: {error})") from error


class _Editable:
    """A container's keys and items while `replay` edits them in place. `_finish` turns them back into a value."""

    def __init__(self, value: Any) -> None:
        self.template = value
        self.keys, items = shapes.split(value)
        self.items: Any = set(items) if type(value) in (set, frozenset) else items.copy()


def _apply(value: Any, change: Change, classes: Classes | None) -> Any:
    match change:
        case ["=", packed]:
            return unpack(packed, classes, trusted=True)
        case ["+", packed]:
            return value + unpack(packed, classes, trusted=True)
    editable = value if type(value) is _Editable else _Editable(value)
    match change:
        case ["s", removed, added]:
            editable.items.difference_update(unpack(packed, classes, trusted=True) for packed in removed)
            editable.items.update(unpack(packed, classes, trusted=True) for packed in added)
        case ["l", steps] if editable.keys is None:
            _edit(editable.items, steps, classes)
        case ["d", key_steps, steps] if editable.keys is not None:
            _edit(editable.keys, key_steps, classes)
            _edit(editable.items, steps, classes)
        case _:
            raise TypeError("unknown kind of change")
    return editable


def _edit(items: list[Any], steps: list[Change], classes: Classes | None) -> None:
    # Items that keep their position stay where they are, so an append costs the same for any length.
    in_place = 0
    tail: list[Any] = []
    for start, operand in steps:  # The module docstring lists the three kinds of step.
        if start == "=":
            tail.append(unpack(operand, classes, trusted=True))
        elif type(operand) is not int:
            tail.append(_apply(items[start], operand, classes))
        elif not 0 <= start <= start + operand <= len(items):
            raise IndexError("it keeps items that don't exist")
        elif start == in_place and not tail:
            in_place += operand
        else:
            tail += items[start : start + operand]
    items[in_place:] = tail


def _finish(value: Any) -> Any:
    if type(value) is not _Editable:
        return value
    return shapes.join(value.template, value.keys and _finish_all(value.keys), _finish_all(value.items))


def _finish_all(items: Iterable[Any]) -> list[Any]:
    return list(map(_finish, items)) if _Editable in map(type, items) else list(items)
