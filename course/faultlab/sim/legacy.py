"""Released helpers from when a node's classes traveled separately from its data. Nothing current uses them.

They're here and not in `faultlab.legacy`, because `sim` also runs in the sandbox, where that package doesn't exist.
"""

from __future__ import annotations

from collections import Counter, OrderedDict, defaultdict
from collections.abc import Callable
from typing import Any

from faultlab.sim.messages import Message, english

KINDS = "None, bool, int, float, str, list, tuple, set, and dict"
BASES = (OrderedDict, dict, list, set, tuple, int, float, str)
KNOWN = {kind.__name__: kind for kind in (*BASES, bool, defaultdict, Counter)}
KEPT_AS = "(kept as)"
_SCALARS = frozenset({type(None), bool, int, float, str})

Plain = Any
Known = Callable[[str], Any]


def without_kinds(value: Plain, met: list[type]) -> Plain:
    """`value` with each instance of a subclass replaced by its built-in base. The subclasses are appended to `met`."""
    kind = type(value)
    if kind in _SCALARS or kind is Message:
        return english(value) if kind is Message else value
    if kind is dict:
        return {without_kinds(key, met): without_kinds(item, met) for key, item in value.items()}
    if kind in _EXACT:
        return kind([without_kinds(item, met) for item in value])
    bare = without_kinds(_bare(value, _base(kind)), met)
    met.append(kind)
    return bare


def kinds(value: Plain, known: Known) -> Plain:
    """The classes in `value` that extend plain data, as plain data: None if there are none, the name of its own, or
    (name or "", those inside by key or position), and the order of the keys if it is an OrderedDict.

    TypeError for a class that `known` does not find by its name.
    """
    kind = type(value)
    if kind in _SCALARS or kind is Message:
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
    described: Any = (lost, {}) if type(lost) is str else lost
    name, inside, *order = described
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
