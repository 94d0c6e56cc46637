"""Plain data: what nodes keep, send and store.

1. Plain data is None, bool, int, float (no NaN), str, and lists, tuples, sets and dicts of plain data. An object of a
   class is not plain: it may share memory with another node, and no network carries it.
2. `plain` copies. What a node sends is copied when it is sent and again when it is delivered, so two nodes never hold
   the same list.
3. `literal` writes plain data as a Python literal, and equal data always as the same text: the elements of a set and
   the keys of a dict are put in order. So the text can be compared, hashed, kept in a file and shown to a learner.
   `from_literal` reads it back.
4. An object of a class that extends one of these kinds (a Counter, a defaultdict, a named tuple, a class of one's own)
   is such data, and it is of its class. A network, a disk and a literal carry the data only. The memory of a node keeps
   the class too: `kinds` tells it as plain data, and `with_kinds` makes of both what there was.

Left out: frozenset and bytes, which no protocol of the course needs.
"""

from __future__ import annotations

import ast
import math
from collections import Counter, OrderedDict, defaultdict
from collections.abc import Callable, Iterable
from typing import Any

from faultlab.sim.messages import Message, english

# What needs neither a copy nor a look inside; a float may be NaN.
ATOMS = frozenset({type(None), bool, int, str})
DEPTH_MAX = 60
KINDS = "None, bool, int, float, str, list, tuple, set, and dict"
NAN = "NaN is not plain data, because it isn't equal to itself; use None instead"
# The kinds that can be extended; of a class that extends two, the first.
BASES = (OrderedDict, dict, list, set, tuple, int, float, str)
# Kinds that are known by their names everywhere.
KNOWN = {kind.__name__: kind for kind in (*BASES, bool, defaultdict, Counter)}

Plain = Any


def plain(value: Plain, depth: int = 0, met: list[type] | None = None) -> Plain:
    """A copy of `value` that shares nothing mutable with it; TypeError if it is not plain data.

    What extends a kind of plain data is copied as what it is, or, with `met`, as the kind that it extends; then its
    class is put into `met`.
    """
    kind = type(value)
    if kind in ATOMS:
        return value
    if kind is float:
        if value != value:
            raise TypeError(NAN)
        return value
    if depth > DEPTH_MAX:
        raise TypeError(f"the data is nested more than {DEPTH_MAX} levels deep; check whether it contains itself")
    if kind is tuple:
        for item in value:
            if type(item) not in ATOMS:
                return tuple(_items(value, depth + 1, met))
        return value
    if kind is list:
        return _items(value, depth + 1, met)
    if kind is dict:
        copy = {}
        for k, v in value.items():
            key = k if type(k) in ATOMS else plain(k, depth + 1, met)
            copy[key] = v if type(v) in ATOMS else plain(v, depth + 1, met)
        return copy
    if kind is set:
        return set(_items(value, depth + 1, met))
    if kind is Message:  # immutable; what a node keeps or sends is only the text
        return value if met is None else english(value)
    copy = plain(_bare(value, _base(kind)), depth, met)
    if met is None:
        _name(value)
        return _made(kind, getattr(value, "default_factory", None), copy)
    met.append(kind)
    return copy


def _items(values: Iterable[Plain], depth: int, met: list[type] | None) -> list[Plain]:
    # Simulations spend much of their time here. Before Python 3.12, a comprehension would slow down every call.
    items = []
    for item in values:
        items.append(item if type(item) in ATOMS else plain(item, depth, met))
    return items


# The model checker calls `literal` for every step, so containers skip the recursive call for these types.
_AS_REPR = frozenset({type(None), bool, int, str})


def literal(value: Plain) -> str:
    """`value` as a Python literal; the same text for equal data of equal types.

    TypeError if it is not plain data, ValueError for NaN, which is equal to nothing.
    """
    kind = type(value)
    if kind is float:
        if math.isnan(value):
            raise ValueError(NAN)
        return repr(value) if math.isfinite(value) else ("1e999" if value > 0 else "-1e999")
    if kind in ATOMS:
        return repr(value)
    if kind is tuple:
        inside = ", ".join([repr(x) if type(x) in _AS_REPR else literal(x) for x in value])
        return f"({inside},)" if len(value) == 1 else f"({inside})"
    if kind is list:
        return f"[{', '.join([repr(x) if type(x) in _AS_REPR else literal(x) for x in value])}]"
    if kind is dict:
        pairs = [
            (repr(k) if type(k) is str else literal(k), repr(v) if type(v) in _AS_REPR else literal(v))
            for k, v in value.items()
        ]
        pairs.sort()
        return "{" + ", ".join(map(": ".join, pairs)) + "}"
    if kind is set:
        return "{" + ", ".join(sorted(map(literal, value))) + "}" if value else "set()"
    return literal(_bare(value, _base(kind)))


def in_order(value: Plain) -> Plain:
    """The same data with every dict filled in the order in which `literal` writes it."""
    kind = type(value)
    if kind is dict:
        return {k: in_order(value[k]) for k in sorted(value, key=literal)}
    if kind is list or kind is tuple:
        return kind([x if type(x) in ATOMS else in_order(x) for x in value])
    return value


def from_literal(text: str) -> Plain:
    """The data that `literal` wrote; ValueError for any other text."""
    try:
        return plain(ast.literal_eval(text))  # which also reads bytes and complex numbers
    except (SyntaxError, TypeError, MemoryError, RecursionError) as error:
        raise ValueError(f"not a literal of plain data: {text[:80]!r}") from error


# What extends plain data

Known = Callable[[str], Any]


def kinds(value: Plain, known: Known) -> Plain:
    """The classes in `value` that extend plain data, as plain data: None if there are none, the name of its own, or
    (name or "", those inside by key or position), and the order of the keys if it is an OrderedDict.

    TypeError for a class that `known` does not find by its name.
    """
    kind = type(value)
    if kind in ATOMS or kind is float or kind is Message:
        return None
    name = "" if kind in _EXACT else _name(value, known)
    base = _base(kind)
    keyed = issubclass(base, dict)
    items = base.items(value) if keyed else enumerate(base.__iter__(value)) if base in (list, tuple) else ()
    inside = {place: lost for place, item in items if (lost := kinds(item, known)) is not None}
    for key in base.__iter__(value) if keyed or base is set else ():
        if kinds(key, known) is not None:
            raise TypeError(
                f"{type(key).__name__} is not plain data as a dict key or set element; convert it to its base type"
            )
    if base is OrderedDict:
        return name, inside, list(OrderedDict.__iter__(value))
    return (name, inside) if inside else name or None


def with_kinds(value: Plain, lost: Plain, known: Known) -> Any:
    """The object of which `kinds` told `lost`, and `plain`, with a list `met`, made `value`. It may use up `value`."""
    name, inside, *order = (lost, {}) if type(lost) is str else lost
    if type(value) is tuple:
        value = tuple([with_kinds(x, inside[i], known) if i in inside else x for i, x in enumerate(value)])
    else:
        for place, what in inside.items():
            value[place] = with_kinds(value[place], what, known)
    if order:
        value = {key: value[key] for key in order[0]}
    name, _, factory = name.rstrip(")").partition("(")
    return _made(known(name), known(factory) if factory else None, value) if name else value


def _base(kind: type) -> Any:
    """The kind of plain data that `kind` is or extends; TypeError if there is none."""
    for base in BASES:
        if issubclass(kind, base):
            return base
    raise TypeError(f"{kind.__name__} is not plain data; use only {KINDS}")


def _bare(value: Any, base: Any) -> Plain:
    """The data in `value`, read by the base class's own methods: a subclass may lie about what it is."""
    if issubclass(base, dict):
        return dict(base.items(value))
    return base(base.__iter__(value)) if base in (list, set, tuple) else _ATOM_IN[base](value)


def _name(value: Any, known: Known | None = None) -> str:
    """The kind of `value` as text, such as "Votes" or "defaultdict(set)". TypeError in one line, which says what to
    write instead, if that does not tell all that is to be told."""
    kind, factory = type(value), getattr(value, "default_factory", None)
    if not _found(kind, known):
        use = _base(kind).__name__
        raise TypeError(f"{kind.__name__} is not plain data; define the class at the top level, or use a {use}")
    if factory is not None and not _found(factory, known):
        raise TypeError(f"a {kind.__name__} with a lambda is not plain data; use defaultdict(int) or setdefault")
    if _base(kind) not in _ATOM_IN and object.__getstate__(value):
        raise TypeError(f"{kind.__name__} is not plain data, because it has its own attributes; move them to self")
    return f"{kind.__name__}({factory.__name__})" if factory is not None else kind.__name__


def _found(thing: Any, known: Known | None) -> bool:
    name = getattr(thing, "__qualname__", "")
    return name.isidentifier() and (known is None or known(name) is thing)


def _made(kind: Any, factory: Any, data: Plain) -> Any:
    """An object of `kind` that holds `data`. Its __init__ is not asked: it may want other arguments."""
    base = _base(kind)
    if base in _ATOM_IN:
        return kind(data)
    if base is tuple:
        return tuple.__new__(kind, data)
    made = base.__new__(kind)
    if issubclass(kind, defaultdict):
        made.default_factory = factory
    if issubclass(base, dict):
        for key, value in data.items():
            base.__setitem__(made, key, value)
    else:
        (list.extend if base is list else set.update)(made, data)
    return made


_EXACT = frozenset({dict, list, set, tuple})
_ATOM_IN = {int: int.__int__, float: float.__float__, str: str.__str__}
