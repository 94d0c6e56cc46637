"""Taking a value apart and building it again, without running the constructor of a learner's class.

Copying, comparing, printing, and serializing all handle None, bool, int, float, str, bytes, list, tuple, set, and dict
themselves. They hand every other value to `take_apart`, so this module alone decides what a node may store or send.

    form        value                                 args                          attributes
    standard    a type in `STANDARD`                  its constructor's arguments   (only SimpleNamespace has any)
    object      a dataclass or another Python class   the container it extends      `__dict__` and `__slots__`
    tuple       a named tuple                         its `__dict__`, if any        its fields
    enum        an enum member                        the int or str it extends     name and value
    name        a class, function, or sentinel        -                             -
    function    a lambda or a nested function         its default arguments         the variables it captures
    method      a bound method                        the object and the name       -
    own         the node itself, or its `ctx`         -                             -
"""

import ast
import builtins
import dis
import enum
import gc
import itertools
import logging
import re
import sys
import types
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable
from contextlib import suppress
from datetime import date, datetime, timedelta
from decimal import Decimal
from fractions import Fraction
from functools import cached_property, lru_cache, partial
from typing import Any, NamedTuple, TypeVar
from uuid import UUID

from faultlab.sim.messages import msg
from faultlab.sim.sentinels import Sentinels

STANDARD_TYPE, OBJECT, TUPLE, ENUM, NAME = "standard", "object", "tuple", "enum", "name"
FUNCTION, METHOD, OWN = "function", "method", "own"
FORMS = (STANDARD_TYPE, OBJECT, TUPLE, ENUM, NAME, FUNCTION, METHOD, OWN)

_Function = TypeVar("_Function")


def per_class(function: _Function) -> _Function:
    """`lru_cache` for a function of classes, which mypy doesn't consider hashable."""
    return lru_cache(maxsize=4096)(function)  # type: ignore[arg-type, return-value]


class Parts(NamedTuple):
    form: str  # one of `FORMS`; the module docstring lists each form's `args` and `attributes`
    kind: Any  # the class or function, or only its name if the value is a stand-in
    args: tuple[Any, ...]
    attributes: dict[str, Any]


class Unsupported(TypeError):
    """A value that can't be copied. `trail` lists the (container, step) pairs that lead to it, innermost first."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.trail: list[tuple[Any, str]] = []


class Described:
    """Base class of the values that carry their own `Parts` (`sim/standins.py`)."""

    __slots__ = ()
    _parts: Parts


class Own:
    """Base class of `Node` and `Context`. A node's state may refer to both, and a copy holds `_own_name` instead."""

    __slots__ = ()
    _own_name: str

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        SENTINELS.searched.clear()  # the new class may lead to sentinels that earlier searches missed


class SteadyDefaults(defaultdict[Any, Any]):
    """A defaultdict that doesn't grow when it's read, so that a property can't change the state that it looks at."""

    def __missing__(self, key: Any) -> Any:
        if self.default_factory is None:
            raise KeyError(key)
        return self.default_factory()


def _deque_args(value: deque[Any]) -> tuple[Any, ...]:
    items = list(deque.__iter__(value))
    return (items,) if value.maxlen is None else (items, value.maxlen)


def _count_args(counter: Any) -> tuple[Any, ...]:
    # A counter reveals its position only in its repr, so turn "count(3)" into the tuple literal "(3,)".
    try:
        return tuple(ast.literal_eval(repr(counter).removeprefix("count").replace(")", ",)")))
    except ValueError, SyntaxError:
        raise Unsupported("itertools.count is supported only with int and float arguments") from None


# For each exact type: how to get its constructor's arguments, and how to build a value from them.
STANDARD: dict[type, tuple[Callable[[Any], tuple[Any, ...]], Callable[..., Any]]] = {
    frozenset: (lambda v: (set(frozenset.__iter__(v)),), frozenset),
    bytearray: (lambda v: (bytes(memoryview(v)),), bytearray),
    deque: (_deque_args, deque),
    OrderedDict: (lambda v: (list(OrderedDict.items(v)),), OrderedDict),
    defaultdict: (lambda v: (v.default_factory, dict(dict.items(v))), defaultdict),
    Counter: (lambda v: (dict(v),), Counter),
    types.SimpleNamespace: (lambda v: (), types.SimpleNamespace),
    range: (lambda v: (v.start, v.stop) if v.step == 1 else (v.start, v.stop, v.step), range),
    itertools.count: (_count_args, itertools.count),
    complex: (lambda v: (v.real, v.imag), complex),
    Fraction: (lambda v: (v.numerator, v.denominator), Fraction),
    Decimal: (lambda v: (float("nan") if v.is_nan() else str(v),), Decimal),
    UUID: (lambda v: (str(v),), UUID),
    timedelta: (lambda v: (v.days, v.seconds, v.microseconds), timedelta),
    date: (lambda v: (v.year, v.month, v.day), date),
    datetime: (lambda v: (v.isoformat(),), datetime.fromisoformat),
    partial: (lambda v: (v.func, v.args, v.keywords), lambda func, args, kwargs: partial(func, *args, **kwargs)),
    re.Pattern: (lambda v: (v.pattern, v.flags), re.compile),
    # Only the garbage collector reveals the mapping behind a proxy, which another field may share.
    types.MappingProxyType: (lambda v: tuple(gc.get_referents(v)), types.MappingProxyType),
    logging.Logger: (lambda v: (v.name,), logging.getLogger),
    logging.RootLogger: (lambda v: (), logging.getLogger),
    logging.LoggerAdapter: (lambda v: (v.logger, v.extra), logging.LoggerAdapter),
}
READ_ONLY_MAPPINGS: list[type] = [types.MappingProxyType]
_SENTINEL_TYPES: list[type] = [object]
if sys.version_info >= (3, 15):
    STANDARD[builtins.frozendict] = (lambda v: (dict(v),), builtins.frozendict)
    READ_ONLY_MAPPINGS.append(builtins.frozendict)
    _SENTINEL_TYPES.append(builtins.sentinel)

# The types that a class may extend, most specific first, and how to read the contents despite any overrides.
CONTENTS: dict[type, Callable[[Any], Any]] = {
    OrderedDict: lambda v: OrderedDict(OrderedDict.items(v)),
    defaultdict: lambda v: defaultdict(v.default_factory, dict.items(v)),
    dict: lambda v: dict(dict.items(v)),
    list: lambda v: list(list.__iter__(v)),
    set: lambda v: set(set.__iter__(v)),
    deque: lambda v: deque(deque.__iter__(v), v.maxlen),
    bytearray: lambda v: bytearray(memoryview(v)),
    tuple: lambda v: tuple(tuple.__iter__(v)),
    frozenset: lambda v: frozenset(frozenset.__iter__(v)),
    bytes: lambda v: bytes(memoryview(v)),
    int: int.__int__,
    float: float.__float__,
    str: str.__str__,
}
IMMUTABLE_BASES = (tuple, frozenset, bytes, int, float, str)
# These modules' classes are written in Python, but represent threads, files, and other resources outside the node.
_RESOURCES = {"asyncio", "concurrent", "logging", "multiprocessing", "queue", "subprocess", "tempfile", "threading"}
_REASONS_BY_TYPE = {
    "object": msg("an anonymous object() can't be copied; use None, an enum member, or a module-level constant"),
    "Random": msg("Random objects can't be copied; use ctx.random"),
}
_HEAP_TYPE, _IMMUTABLE_TYPE = 1 << 9, 1 << 8  # CPython's Py_TPFLAGS_HEAPTYPE and Py_TPFLAGS_IMMUTABLETYPE


class Layout(NamedTuple):
    """What all instances of a class have in common. `frozen` instances are immutable and compare by value."""

    form: str
    base: Any = None  # the type in `CONTENTS` that the class extends, if any
    slots: dict[str, Any] = {}  # noqa: RUF012
    frozen: bool = False


@per_class
def layout(kind: Any) -> Layout:
    """Work out how to take apart instances of a class. The result's `form` is "" if they're unsupported."""
    if kind in STANDARD:
        return Layout(STANDARD_TYPE, frozen=kind.__hash__ not in (None, object.__hash__))
    if issubclass(kind, Own):
        return Layout(OWN)
    base = next((base for base in CONTENTS if issubclass(kind, base)), None)
    if issubclass(kind, enum.Enum):
        return Layout(ENUM, base, frozen=True)
    readable_bases = (*(base or object).__mro__, types.SimpleNamespace)
    # Any other C base class that's larger than `object` holds state that we can't read.
    native_bases = [cls for cls in kind.__mro__ if cls not in readable_bases and _is_written_in_c(cls)]
    hides_state = any(cls.__basicsize__ > object.__basicsize__ for cls in native_bases)
    is_resource = str(kind.__module__).partition(".")[0] in _RESOURCES
    if hides_state or is_resource or (_is_written_in_c(kind) and base is None):
        return Layout("")
    slots = slots_of(kind)
    if base is None:
        frozen = _is_frozen_dataclass(kind)
    else:
        frozen = base in IMMUTABLE_BASES and not kind.__dictoffset__ and not slots
    form = TUPLE if base is tuple and hasattr(kind, "_fields") else OBJECT
    return Layout(form, base, slots, frozen)


def _is_frozen_dataclass(kind: type) -> bool:
    options = vars(kind).get("__dataclass_params__")
    # A `cached_property` writes to its instance even if the dataclass is frozen.
    has_cache = any(type(member) is cached_property for cls in kind.__mro__ for member in vars(cls).values())
    return bool(options and options.frozen and options.eq) and not has_cache


@per_class
def slots_of(kind: Any) -> dict[str, Any]:
    """Return the descriptors of a class's slots, including inherited ones."""
    return {
        name: slot
        for cls in reversed(kind.__mro__)
        if "__slots__" in vars(cls)
        for name, slot in vars(cls).items()
        if type(slot) is types.MemberDescriptorType
    }


def _is_written_in_c(kind: type) -> bool:
    is_mutable_heap_type = (kind.__flags__ & (_HEAP_TYPE | _IMMUTABLE_TYPE)) == _HEAP_TYPE  # true of any Python class
    return not is_mutable_heap_type or type(vars(kind).get("__new__")) is types.BuiltinFunctionType


def attributes_of(value: Any, slots: dict[str, Any]) -> dict[str, Any]:
    """Read an object's slots and `__dict__` without running any of its code."""
    attributes = {}
    for name, slot in slots.items():
        with suppress(AttributeError):
            attributes[name] = slot.__get__(value)
    if type(value).__dictoffset__:
        attributes.update(object.__getattribute__(value, "__dict__"))
        attributes.pop("__orig_class__", None)  # the annotation that `Box[int]()` leaves behind
    return attributes


def set_attributes(value: Any, slots: dict[str, Any], attributes: dict[str, Any]) -> None:
    """The inverse of `attributes_of`. It also works on a frozen dataclass."""
    if slots:
        for name in slots.keys() & attributes.keys():
            slots[name].__set__(value, attributes[name])
        attributes = {name: item for name, item in attributes.items() if name not in slots}
    if attributes:
        object.__getattribute__(value, "__dict__").update(attributes)


@per_class
def compares_by_identity(kind: Any) -> bool:
    """Whether an instance of this class can be a sentinel, provided that it has no attributes."""
    if kind in _SENTINEL_TYPES:
        return True
    return kind.__eq__ is object.__eq__ and not issubclass(kind, Described) and layout(kind)[:2] == (OBJECT, None)


def _is_stateless(value: Any) -> bool:
    kind = type(value)
    return compares_by_identity(kind) and not attributes_of(value, slots_of(kind))


SENTINELS = Sentinels(_is_stateless, Own)


def take_apart(value: Any) -> Parts:
    """Return a value's parts, without copying them. Raises `Unsupported` for a lock, a file, a generator, etc."""
    kind = type(value)
    if issubclass(kind, Described):
        return value._parts
    if kind is SteadyDefaults:
        kind = defaultdict
    form, base, slots, _frozen = layout(kind)
    if form == OBJECT:
        attributes = attributes_of(value, slots)
        if not attributes and SENTINELS.name(value):
            return Parts(NAME, value, (), {})
        return Parts(form, kind, (CONTENTS[base](value),) if base else (), attributes)
    if form == TUPLE:
        instance_dict = attributes_of(value, slots)
        fields = dict(zip(kind._fields, tuple.__iter__(value), strict=True))
        return Parts(form, kind, (instance_dict,) if instance_dict else (), fields)
    if form == ENUM:
        return _enum_parts(value, base)
    if form == STANDARD_TYPE:
        attributes = dict(vars(value)) if kind is types.SimpleNamespace else {}
        return Parts(form, kind, STANDARD[kind][0](value), attributes)
    if form == OWN:
        return Parts(form, value._own_name, (), {})
    return _reference_parts(value)


def _enum_parts(member: Any, base: type | None) -> Parts:
    args = (CONTENTS[base](member),) if base in IMMUTABLE_BASES else ()
    # The name identifies a member, so a value such as `object()` can be left out.
    value = member._value_ if _is_literal(member._value_) else None
    return Parts(ENUM, type(member), args, {"name": member._name_, "value": value})


def _is_literal(value: Any) -> bool:
    if type(value) is tuple:
        return all(map(_is_literal, value))
    return type(value) in (type(None), bool, int, float, str, bytes) and value == value  # excludes NaN


def _reference_parts(value: Any) -> Parts:
    kind = type(value)
    if kind is types.FunctionType and "<" in value.__qualname__:  # "<lambda>" or "<locals>"
        return _closure_parts(value)
    if kind is types.FunctionType or issubclass(kind, type) or SENTINELS.name(value):
        return Parts(NAME, value, (), {})
    if kind is types.MethodType or kind is types.BuiltinFunctionType:
        owner = value.__self__
        if owner is None or isinstance(owner, types.ModuleType):
            return Parts(NAME, value, (), {})
        # A private or decorated method is stored under a name other than its own.
        aliases = (name for c in type(owner).__mro__ for name, f in vars(c).items() if type(f) is types.FunctionType)
        for name in itertools.chain([getattr(value, "__name__", "")], aliases):
            if getattr(owner, name, None) == value:
                return Parts(METHOD, types.MethodType, (owner, name), {})
    raise Unsupported(_REASONS_BY_TYPE.get(kind.__name__, msg("{kind} objects can't be copied", kind=kind.__name__)))


def _closure_parts(function: Any) -> Parts:
    code = function.__code__
    if _assigns_nonlocal(code):
        raise Unsupported("a function that assigns to a nonlocal variable can't be copied; keep the variable in self")
    captured = {}
    for name, cell in zip(code.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # not assigned yet
            captured[name] = cell.cell_contents
    defaults = (function.__defaults__, function.__kwdefaults__)
    return Parts(FUNCTION, function, defaults if any(defaults) else (), captured)


@lru_cache(maxsize=1024)
def _assigns_nonlocal(code: types.CodeType) -> bool:
    return any(i.opname == "STORE_DEREF" and i.argval in code.co_freevars for i in dis.get_instructions(code))


def build(parts: Parts) -> Any:
    """Build the value that has these parts. `parts.kind` must be the real class or function."""
    form, kind, args, attributes = parts
    if form in (OBJECT, TUPLE):
        _form, base, slots, _frozen = layout(kind)
        if form == TUPLE:
            instance = tuple.__new__(kind, [attributes[name] for name in kind._fields])
            attributes = dict(*args)  # its `__dict__`, if it has one
        else:
            instance = filled(kind, base, *args) if base else _new_instance(kind, *args)
        set_attributes(instance, slots, attributes)
        return instance
    if form == STANDARD_TYPE:
        return STANDARD[kind][1](*args, **attributes)
    if form == ENUM:
        return kind(attributes["value"]) if issubclass(kind, enum.Flag) else kind[attributes["name"]]
    if form == FUNCTION:
        captured = kind.__code__.co_freevars
        cells = [types.CellType(attributes[name]) if name in attributes else types.CellType() for name in captured]
        function = types.FunctionType(kind.__code__, kind.__globals__, closure=tuple(cells))
        function.__defaults__, function.__kwdefaults__ = args or (None, None)
        return function
    if form == METHOD:
        method = getattr(*args)  # the object and the method's name
        if type(method) not in (types.MethodType, types.BuiltinFunctionType):
            raise TypeError(f"{args[1]} isn't a method")
        return method
    return kind


def _new_instance(kind: Any) -> Any:
    return types.SimpleNamespace.__new__(kind) if issubclass(kind, types.SimpleNamespace) else object.__new__(kind)


def filled(kind: Any, base: Any, contents: Any) -> Any:
    """Create an instance of `kind`, a subclass of the built-in type `base`, with these contents."""
    if type(contents) is not base and (type(contents), base) != (SteadyDefaults, defaultdict):
        raise TypeError(f"{kind.__name__} extends {base.__name__}, not {type(contents).__name__}")
    if base in IMMUTABLE_BASES:
        return base.__new__(kind, contents)
    instance = base.__new__(kind)
    if base is OrderedDict:
        for key, item in contents.items():
            OrderedDict.__setitem__(instance, key, item)
    elif base is defaultdict:
        base.__init__(instance, contents.default_factory, contents)
    elif base is deque:
        base.__init__(instance, contents, contents.maxlen)
    else:
        base.__init__(instance, contents)
    return instance


def short_name(kind: Any) -> str:
    """Return the display name of a `Parts.kind`, such as "Entry" for "raft:Raft.Entry#2"."""
    name = kind if type(kind) is str else SENTINELS.name(kind)
    if name is None:
        return str(kind.__name__)
    return name.partition("#")[0].rpartition(":")[2].rpartition(".")[2]
