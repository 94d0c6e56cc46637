"""The values that nodes keep, send, and store, and how they're copied.

Nodes can use everyday Python values, nested in any way:

- None, bool, int, float (except NaN), str, bytes, list, tuple, set, and dict
- deque, frozenset, defaultdict, Counter, OrderedDict, and the other standard types listed in `sim/parts.py`
- dataclasses, enums, named tuples, and instances of other Python classes
- classes, functions, and bound methods
- sentinels such as a global `MISSING = object()`, which keep their identity (`sim/sentinels.py`)

A copy keeps its types, but shares nothing mutable with the original, so two nodes never hold the same list. It's made
without calling `__init__` or `__post_init__`. What can't be copied raises a TypeError that says where it is: a lock, a
socket, a file, a generator, a reference cycle, or a dict key that's compared by identity.
"""

import marshal
from collections import OrderedDict, defaultdict
from collections.abc import Callable, Iterable, Iterator
from operator import is_
from typing import Any

from faultlab.sim.draft import Draft
from faultlab.sim.error_text import error_text, truncate
from faultlab.sim.messages import Message, english, msg
from faultlab.sim.parsing import parse
from faultlab.sim.parts import ENUM, FUNCTION, METHOD, NAME, OWN, Parts, SteadyDefaults, Unsupported, layout, take_apart
from faultlab.sim.standins import StandIn, put_together
from faultlab.sim.text import NAN, literal, readable

# These need neither a copy nor a check. A float isn't among them, because it may be NaN.
ATOMS = frozenset({type(None), bool, int, str})
SCALARS = ATOMS | {float, bytes, Message}
DEPTH_MAX = 60
PATH_CHARS_MAX = 120
_TOO_DEEP = f"the data is nested more than {DEPTH_MAX} levels deep"

Plain = Any


class Visited(list[Any]):
    """The mutable objects that `copied` has visited, so that a caller can tell whether one occurs twice.

    `own` permits references to the node and its context. It's a pair of {"self": node, "ctx": context} dicts, for the
    original and for the copy. If the second is empty, the copy belongs to no node and gets stand-ins.
    `typed` becomes true if the copy holds anything but built-in data. Unless `translatable` is set, a `Message` is
    copied as its English text, which is all that a node should keep or send."""

    own: tuple[dict[str, Any], dict[str, Any]] | None = None
    typed = False
    translatable = False


def plain(value: Plain, depth: int = 0) -> Plain:
    """Return a deep copy of `value` with the same types. Raises TypeError if it isn't supported."""
    visited = Visited()
    visited.translatable = True
    try:
        return copied(value, depth, visited)
    except Unsupported as error:
        path, reason = explain(error)
        raise TypeError(f"value{path}: {reason}" if path else reason) from None


def copied(value: Plain, depth: int = 0, visited: Visited | None = None) -> Plain:
    """Like `plain`, but raise `Unsupported`. This is a hot path for both the simulator and the model checker."""
    kind = type(value)
    if kind in ATOMS:
        return value
    if kind is float:
        if value != value:  # NaN
            raise Unsupported(NAN)
        return value
    if depth > DEPTH_MAX:
        raise Unsupported(_TOO_DEEP)
    if kind is tuple:  # needs no copy if it holds only atoms and tuples of atoms
        for item in value:
            if type(item) in ATOMS:
                continue
            if type(item) is not tuple or depth == DEPTH_MAX:
                return _copy_tuple(value, depth + 1, visited)
            for inner in item:  # inlined, because timestamps and log entries rarely nest deeper
                if type(inner) not in ATOMS and not (type(inner) is tuple and _is_constant_tuple(inner, depth + 2)):
                    return _copy_tuple(value, depth + 1, visited)
        return value
    if kind is list:
        if visited is not None:
            visited.append(value)
        return _copy_items(value, depth + 1, visited) if value else []
    if kind is dict:
        if visited is not None:
            visited.append(value)
        copy = {}
        for k, v in value.items():
            key = k if type(k) in ATOMS else copied_key(k, depth + 1, visited)
            try:
                copy[key] = v if type(v) in ATOMS else copied(v, depth + 1, visited)
            except Unsupported as error:
                error.trail.append((value, f"[{readable(key)}]"))
                raise
        return copy
    if kind is set:
        if visited is not None:
            visited.append(value)
        elements = set()
        for item in value:
            elements.add(item if type(item) in ATOMS else copied_key(item, depth + 1, visited))
        return elements
    if kind is Message:
        return value if visited is not None and visited.translatable else english(value)
    return value if kind is bytes else _copy_object(value, depth + 1, visited)


def _is_constant_tuple(items: tuple[Plain, ...], depth: int) -> bool:
    """Whether a tuple holds only atoms and other such tuples, like most log entries, and so needs no copy."""
    for item in items:
        if type(item) in ATOMS:
            continue
        if type(item) is not tuple or depth >= DEPTH_MAX or not _is_constant_tuple(item, depth + 1):
            return False
    return depth <= DEPTH_MAX


def _copy_tuple(value: tuple[Plain, ...], depth: int, visited: Visited | None) -> tuple[Plain, ...]:
    items = _copy_items(value, depth, visited)
    return value if all(map(is_, items, value)) else tuple(items)


def _copy_items(values: Iterable[Plain], depth: int, visited: Visited | None) -> list[Plain]:
    items: list[Plain] = []
    try:
        for item in values:
            items.append(item if type(item) in ATOMS else copied(item, depth, visited))
    except Unsupported as error:
        error.trail.append((values, f"[{len(items)}]"))
        raise
    return items


def copied_key(key: Plain, depth: int, visited: Visited | None) -> Plain:
    try:
        copy = copied(key, depth, visited)
    except Unsupported as error:
        error.trail.clear()  # a key has no path
        raise
    if copy is not key and copy != key:
        raise Unsupported(
            f"{type(key).__name__} can't be a dict key or set element, because a copy wouldn't equal it; "
            "use @dataclass(frozen=True)"
        )
    return copy


def _copy_object(value: Any, depth: int, visited: Visited | None) -> Any:
    if type(value) is Draft:
        if visited is not None:
            visited.append(value)
        return copied(dict(value), depth - 1, visited)
    form, kind, args, attributes = take_apart(value)
    if form == OWN:
        return _copy_node_reference(value, kind, visited)
    frozen = form in (FUNCTION, METHOD) or type(kind) is str or layout(type(value)).frozen
    if visited is not None:
        visited.typed = True
    if form in (ENUM, NAME):
        return value
    if visited is not None and not frozen:
        visited.append(value)
    if kind is defaultdict and (visited is None or visited.own is None):
        args = (_portable_factory(args[0], depth), args[1])
    new_attributes, name = {}, ""
    try:
        new_args = tuple([copied(item, depth, visited) for item in args]) if args else args
        for name, item in attributes.items():
            new_attributes[name] = item if type(item) in ATOMS else copied(item, depth, visited)
    except Unsupported as error:
        if kind is OrderedDict and len(error.trail) >= 2:  # its path goes by key, not by position in the list of pairs
            pair, _step = error.trail[-2]
            error.trail[-2:] = [(value, f"[{readable(pair[0])}]")]
        else:
            error.trail.append((value, f".{name}" if name else ""))
        raise
    if kind is OrderedDict:
        for key in value:
            copied_key(key, depth, None)  # validates the keys, which were copied as ordinary tuple items
    if frozen and all(map(is_, new_args, args)) and all(map(is_, new_attributes.values(), attributes.values())):
        return value  # deeply immutable, so it can be shared
    return put_together(Parts(form, kind, new_args, new_attributes))


def _copy_node_reference(value: Any, name: str, visited: Visited | None) -> Any:
    """Copy a reference to the node or its `ctx`, as described in `Visited`."""
    if visited is not None and visited.own is not None:
        originals, replacements = visited.own
        if isinstance(value, StandIn) or value is originals.get(name):
            visited.typed = True
            return replacements[name] if name in replacements else put_together(Parts(OWN, name, (), {}))
    elif isinstance(value, StandIn):
        return value
    raise Unsupported(msg("a node and its ctx can't be given to another node or stored on disk; use the node's name"))


def _portable_factory(factory: Any, depth: int) -> Any:
    """Return a defaultdict's factory, or None if it can't leave the node, such as `lambda: len(ctx.peers)`."""
    try:
        copied(factory, depth)
    except Unsupported as error:
        if str(error) == _TOO_DEEP:  # a cycle, which has to end the whole copy
            raise
        return None
    return factory


def explain(error: Unsupported) -> tuple[str, str]:
    """Return the path to an unsupported value, such as "['B'].lock", and the reason that it's unsupported."""
    path, reason = "", str(error)
    seen = set()
    for container, step in reversed(error.trail):
        if id(container) in seen:
            reason = "it contains itself, and a reference cycle can't be copied"
            break
        seen.add(id(container))
        path += step
    return truncate(path, PATH_CHARS_MAX), reason


def checked(value: Plain, owner: str, verb: str, place: str, visited: Visited | None = None) -> Plain:
    """Copy `value`, or raise a TypeError like "A can't store self.peers['B'].lock: lock objects can't be copied"."""
    try:
        return copied(value, 0, visited)
    except Unsupported as error:
        raise rejection(error, owner, verb, place) from None


def rejection(error: Unsupported, owner: str, verb: str, place: str) -> TypeError:
    path, reason = explain(error)
    values = {"owner": owner, "place": place + path, "reason": reason}
    if verb == "send":
        return TypeError(error_text("{owner} can't send {place}: {reason}", **values))
    return TypeError(error_text("{owner} can't store {place}: {reason}", **values))


def is_builtin(value: Plain) -> bool:
    """Whether `==` and `repr` see all of a value: it has only built-in containers, scalars, and byte strings."""
    try:
        marshal.dumps(value, 2)  # version 2 doesn't track shared references, so it's faster
    except ValueError:
        return False
    return True


def shown(value: Plain) -> str:
    return repr(value) if is_builtin(value) else readable(value)


def objects_in(value: Plain) -> Iterator[Parts]:
    """Yield the parts of everything in a value that isn't built-in data."""
    stack = [value]
    while stack:
        item = stack.pop()
        kind = type(item)
        if kind in (list, tuple, set, dict):
            stack += [*item, *item.values()] if kind is dict else item
        elif kind not in SCALARS:
            parts = take_apart(item)
            stack += [*parts.args, *parts.attributes.values()]
            yield parts


def for_reading(value: Plain) -> Plain:
    """Prepare a value for a property to read. It's copied only if it holds a defaultdict, which a read would grow."""
    if type(value) in ATOMS or is_builtin(value) or all(parts.kind is not defaultdict for parts in objects_in(value)):
        return value
    copy = rebuilt(value, for_reading)
    return SteadyDefaults(copy.default_factory, copy) if type(copy) is defaultdict else copy


def rebuilt(value: Plain, change: Callable[[Plain], Plain]) -> Plain:
    """Return a value of the same type, with `change` applied to each of its items, keys, and attributes."""
    kind = type(value)
    if kind in SCALARS:
        return value
    if kind in (list, tuple, set):
        return kind(map(change, value))
    if kind is dict:
        return {change(key): change(item) for key, item in value.items()}
    form, definition, args, attributes = take_apart(value)
    if form in (ENUM, NAME, OWN):
        return value
    attributes = {name: change(item) for name, item in attributes.items()}
    return put_together(Parts(form, definition, tuple(map(change, args)), attributes))


def in_order(value: Plain) -> Plain:
    """Return an equal value with every dict's keys inserted in the order that `literal` writes them."""
    kind = type(value)
    if kind is dict:
        keys = value
        if len(value) > 1:
            sort_key = repr if ATOMS.issuperset(map(type, value)) else literal  # same order, but `repr` is faster
            keys = sorted(value, key=sort_key)
        return {k: item if type(item := value[k]) in ATOMS else in_order(item) for k in keys}
    if kind is tuple and _is_constant_tuple(value, 0):
        return value
    if kind is list or kind is tuple:
        return kind([x if type(x) in ATOMS else in_order(x) for x in value])
    return value if kind in ATOMS or kind is set else rebuilt(value, in_order)


def from_literal(text: str) -> Plain:
    """Read what `literal` wrote, with stand-ins for classes. It runs no code, and raises ValueError on other text."""
    try:
        return copied(parse(text))
    except (SyntaxError, TypeError, ValueError, OverflowError, MemoryError, RecursionError) as error:
        raise ValueError(f"not a valid literal: {text[:80]!r}") from error
