"""A node's state: copying it out of the node and back in, and noticing what changed.

The simulator and a real process keep one node object alive, but the model checker and the grader rebuild it from its
fields for every step. Both must behave the same, so the fields also describe how the node's objects are connected:

- A reference to the node or its `ctx`, including a bound method, is a stand-in until the fields go into a node again.
- If one mutable object is reachable in several ways, the extra field `SHARED` lists the paths to it.
- If pending timers are named by enum members or other subclasses of str, the extra field `TIMERS` holds those names.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from operator import is_
from typing import Any

from faultlab.sim import parts as forms
from faultlab.sim.draft import replaced
from faultlab.sim.messages import Message
from faultlab.sim.parts import Parts, Unsupported, attributes_of, layout, set_attributes, slots_of, take_apart
from faultlab.sim.plain import ATOMS, SCALARS, Plain, Visited, copied, rejection
from faultlab.sim.standins import put_together
from faultlab.sim.tracking import LARGE, LargeFields
from faultlab.sim.versions import Version, differences, unpacked

SHARED, TIMERS = "(shared)", "(timers)"  # not identifiers, so they don't clash with a node's attributes
_REFERENCE_FORMS = (forms.NAME, forms.FUNCTION, forms.METHOD, forms.OWN)

Path = tuple[Any, ...]  # each step is an index, ".attribute", (key,) for a key itself, or (key, None) for its value


def variables(node: Any) -> dict[str, Any]:
    """Return a node's attributes, including its slots. These are the node's own objects, not copies."""
    slots = slots_of(type(node))
    return attributes_of(node, slots) if slots else vars(node)


def fields_of(node: Any, ctx: Any) -> dict[str, Plain]:
    """Copy a node's state, for `restore` to put into another node. Raises TypeError if a value isn't supported."""
    visited = Visited()
    visited.own = ({"self": node, "ctx": ctx}, {})
    state = variables(node)
    fields = {}
    try:
        for name, value in state.items():
            fields[name] = value if type(value) in ATOMS else copied(value, 0, visited)
    except Unsupported as error:
        raise rejection(error, ctx.name, "store", f"self.{name}") from None
    has_duplicates = len(visited) > len(set(map(id, visited)))  # a cheap test that usually avoids the search
    if has_duplicates and (shared := _shared_paths(state)):
        fields[SHARED] = shared
    if ctx._typed_timers:
        fields[TIMERS] = dict(ctx._typed_timers)
    return fields


def restore(node: Any, ctx: Any, fields: Mapping[str, Plain]) -> None:
    """Give a blank node a copy of these fields."""
    visited = Visited()
    visited.own = ({}, {"self": node, "ctx": ctx})
    state = {}
    for name, value in fields.items():
        state[name] = value if type(value) in ATOMS else copied(value, 0, visited)
    if TIMERS in state:
        ctx._typed_timers = state.pop(TIMERS)
    if SHARED in state:
        state = _restore_sharing(state, state.pop(SHARED))
    set_attributes(node, slots_of(type(node)), state)


def visible(fields: dict[str, Plain]) -> dict[str, Plain]:
    """Return the fields without `SHARED` and `TIMERS`, as a trace or a property sees them."""
    if SHARED in fields or TIMERS in fields:
        return {name: value for name, value in fields.items() if name not in (SHARED, TIMERS)}
    return fields


def _is_mutable(value: Any) -> bool:
    kind = type(value)
    if kind in SCALARS or kind is tuple:
        return False
    if kind in (list, dict, set):
        return True
    return not layout(kind).frozen and take_apart(value).form not in _REFERENCE_FORMS


def _children(value: Any) -> Iterator[tuple[Any, Any]]:
    """Yield a value's (path step, child) pairs. A step stays valid in a copy, and when `symmetry` renames the nodes."""
    kind = type(value)
    if kind is list or kind is tuple:
        yield from enumerate(value)
    elif kind is dict or kind is set:
        for key in value:
            yield (key,), key
            if kind is dict:
                yield (key, None), value[key]
    elif kind not in SCALARS and (parts := take_apart(value)).form != forms.ENUM:
        yield from enumerate(parts.args)
        yield from ((f".{name}", item) for name, item in parts.attributes.items())


def _shared_paths(state: dict[str, Any]) -> set[frozenset[Path]]:
    # The objects are kept too, or Python would reuse the ID of a temporary one.
    by_id: dict[int, tuple[Any, list[Path]]] = {}

    def visit(value: Any, path: Path) -> None:
        if _is_mutable(value):
            by_id.setdefault(id(value), (value, []))[1].append(path)
        for step, child in _children(value):
            if type(child) not in SCALARS:
                visit(child, (*path, step))

    for name, value in state.items():
        visit(value, (f".{name}",))
    return {frozenset(paths) for _value, paths in by_id.values() if len(paths) > 1}


def _restore_sharing(state: dict[str, Any], shared: set[frozenset[Path]]) -> dict[str, Any]:
    """Rebuild the state so that all the paths in each group lead to the same object."""
    groups = {path: group for group in shared for path in group}
    objects: dict[frozenset[Path], Any] = {}

    def visit(value: Any, path: Path) -> Any:
        group = groups.get(path)
        if group in objects:
            return objects[group]
        value = _with_children(value, lambda step, child: visit(child, (*path, step)))
        return value if group is None else objects.setdefault(group, value)

    return {name: visit(value, (f".{name}",)) for name, value in state.items()}


def _with_children(value: Any, transform: Callable[[Any, Any], Any]) -> Any:
    kind = type(value)
    children = [child if type(child) in SCALARS else transform(step, child) for step, child in _children(value)]
    if not children:
        return value
    if kind is dict:
        return dict(zip(children[::2], children[1::2], strict=True))  # keys and values alternate
    if kind in (list, tuple, set):
        return kind(children)
    form, definition, args, attributes = take_apart(value)
    new_attributes = dict(zip(attributes, children[len(args) :], strict=True))
    return put_together(Parts(form, definition, tuple(children[: len(args)]), new_attributes))


def same(value: Any, copy: Any) -> bool:
    """Whether `value` still has the types and contents of its earlier `copy`. It doesn't rely on `__eq__`."""
    if value is copy:
        return True
    kind = type(value)
    if kind in SCALARS:
        return (str if kind is Message else kind) is type(copy) and value == copy
    if kind in (list, tuple, dict, set):
        if kind is not type(copy) or len(value) != len(copy):
            return False
        if kind is dict:
            return all(key in copy and same(item, copy[key]) for key, item in value.items())
        if kind is set:
            copied_items = {item: item for item in copy}
            return all(item in copied_items and same(item, copied_items[item]) for item in value)
        return all(map(is_, value, copy)) or all(map(same, value, copy))
    if type(copy) in SCALARS or type(copy) in (list, tuple, dict, set):
        return False
    try:
        new, old = take_apart(value), take_apart(copy)
    except Unsupported:
        return False
    return _identity(new) == _identity(old) and same(new.args, old.args) and same(new.attributes, old.attributes)


def _identity(parts: Parts) -> tuple[str, Any]:
    if parts.form == forms.FUNCTION and type(parts.kind) is not str:
        return parts.form, parts.kind.__code__
    return parts.form, None if parts.form == forms.METHOD else parts.kind


def _extend_copy(copy: Any, value: Any) -> list[Any] | None:
    """Return an updated copy if `value` is a list, such as a log, that has only grown since `copy` was made."""
    if type(value) is type(copy) is list and len(value) > len(copy) and all(map(is_, value, copy)):
        visited = Visited()
        visited.own = ({}, {})
        with suppress(Unsupported):  # a full copy handles it, or reports the right path
            return copy + copied(value[len(copy) :], 0, visited)
    return None


def _is_equal(new: Plain, old: Plain, has_objects: bool) -> bool:
    """Compare two copies, either of which may be a `Version`. Two versions are unpacked only as a last resort."""
    if new is old:
        return True
    if type(new) is type(old) is Version and new.template is old.template:
        if new.items.size != old.items.size:
            return False
        if new.keys is old.keys and not isinstance(new.template, set | frozenset):
            return all(_is_equal(*pair, has_objects) for pair in differences(new.items, old.items))
    return same(unpacked(new), unpacked(old)) if has_objects else unpacked(new) == unpacked(old)


class Changes:
    """Tracks what a trace shows of one node's `self` or disk. `gone` is the value reported for a deleted field.

    A large field is reported as a `Version`. The disk already holds versions, and `large` makes those of `self`."""

    __slots__ = ("_gone", "_last_copies", "_last_disk", "_on_disk", "_typed_fields", "large")

    def __init__(self, gone: Any, on_disk: bool = False) -> None:
        self._gone, self._on_disk = gone, on_disk
        self.large: LargeFields | None = None
        self._last_copies: dict[str, Plain] = {}
        self._last_disk: dict[str, Plain] = {}
        # The fields that hold more than built-in data, so `==` can't be trusted with them.
        self._typed_fields: set[str] = set()

    def copy(self) -> "Changes":
        clone = Changes(self._gone, self._on_disk)
        clone._last_copies, clone._typed_fields = dict(self._last_copies), set(self._typed_fields)
        clone.large = self.large and LargeFields()
        return clone

    def since_last(self, now: dict[str, Plain], node: Any, ctx: Any) -> dict[str, Plain]:
        """Return copies of the fields that changed since the last call. Raises TypeError for an unsupported value."""
        changed: dict[str, Plain] = {}
        last_copies, typed_fields, gone = self._last_copies, self._typed_fields, self._gone
        prefix = "disk." if self._on_disk else ""
        candidates = now
        if self._on_disk:
            if len(now) >= LARGE:  # a stored value is replaced, never changed
                candidates = replaced(now, self._last_disk)
            self._last_disk = now
        elif self.large and self.large.trackers:
            candidates = now | self.large.versions(now)
        for name, value in candidates.items():
            old = last_copies.get(name, gone)
            is_typed = typed_fields and name in typed_fields
            if not is_typed and type(value) is type(old) and value == old and old is not gone:
                continue
            if type(value) is Version:
                last_copies[name] = value
                if value.traits.has_objects:
                    typed_fields.add(name)
                if not _is_equal(value, old, name in typed_fields):
                    changed[prefix + name] = value
                continue
            if type(old) is Version:  # no longer tracked, as in a copy of the world
                old = last_copies[name] = old.value()
                if not is_typed and type(value) is type(old) and value == old:
                    continue
            if is_typed:
                if same(value, old):
                    continue
                if extended := _extend_copy(old, value):
                    last_copies[name] = changed[prefix + name] = extended
                    self._count_copy(node, ctx)
                    continue
                typed_fields.remove(name)
            if type(value) not in ATOMS:
                value = self._copy_field(name, value, node, ctx)
                if type(value) is str and value == old:  # an unchanged `Message`, which is copied as a str
                    continue
            last_copies[name] = changed[prefix + name] = value
        if len(now) < len(last_copies):  # some fields were deleted
            for name in [name for name in last_copies if name not in now]:
                del last_copies[name]
                typed_fields.discard(name)
                changed[prefix + name] = gone
        return changed

    def _copy_field(self, name: str, value: Any, node: Any, ctx: Any) -> Plain:
        visited = Visited()
        visited.own = ({"self": node, "ctx": ctx}, {})
        try:
            copy = copied(value, 0, visited)
        except Unsupported as error:
            raise rejection(error, ctx.name, "store", f"self.{name}") from None
        if visited.typed:
            self._typed_fields.add(name)
        self._count_copy(node, ctx)
        return copy

    def _count_copy(self, node: Any, ctx: Any) -> None:
        if self.large and self.large.count_copy():
            self.large.track(self._last_copies, own=({"self": node, "ctx": ctx}, {}))
