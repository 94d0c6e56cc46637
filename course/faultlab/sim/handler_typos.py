"""Misspelled handlers, such as `on_msg`. Every handler is optional, so a node with one just ignores its events.

A method is reported if nothing in the class refers to it, and it looks like a handler that its class doesn't define.
"""

from collections.abc import Iterable, Mapping
from functools import lru_cache
from types import CodeType, FunctionType
from typing import NamedTuple

from faultlab.sim.class_code import closest_name, names_in, own_classes, own_members
from faultlab.sim.host import HANDLERS
from faultlab.sim.messages import msg
from faultlab.sim.node import Node
from faultlab.sim.property_errors import in_check

# What other frameworks and textbooks call each handler.
_SYNONYMS = {
    "on_start": "start startup started init initialize begin boot setup restart recover",
    "on_message": "message msg receive received recv deliver delivery packet",
    "on_timer": "timer timeout tick alarm expire",
    "on_request": "request req call client command",
}
_HANDLER_BY_SYNONYM = {word: handler for handler, words in _SYNONYMS.items() for word in words.split()}
# A class that uses one of these may call a method without ever naming it.
_REFLECTION = frozenset({"getattr", "dir", "vars", "methodcaller"})
SIMILARITY_MIN = 0.8  # difflib's ratio, from 0 to 1


class Typo(NamedTuple):
    method: str
    handler: str
    matters: bool  # whether the node got an event that the method should have handled
    file: str
    line: int

    @property
    def warning(self) -> str:
        names = {"method": self.method, "handler": self.handler}
        return msg("{method} is never called, because it isn't a handler. Did you mean {handler}?", **names)

    @property
    def consequence(self) -> str:
        """Why a property that held isn't proven."""
        return msg("{method} never ran; did you mean {handler}?", method=self.method, handler=self.handler)


def handler_typos(classes: Mapping[str, type], events: Iterable[tuple[str, str]]) -> list[Typo]:
    """Find the typos in these nodes' classes. `events` has a (node, handler) pair for each event that occurred."""
    if in_check.get():  # in a check, the course's properties alone decide the verdict
        return []
    suspects = []
    for cls in dict.fromkeys(classes.values()):
        methods = tuple((name, value) for name, value in own_members(cls) if isinstance(value, FunctionType))
        suspects += [(cls, *suspect) for suspect in _find_suspects(cls, methods)]
    if not suspects:
        return []
    needed = {(classes.get(node), handler) for node, handler in events}
    typos = []
    for cls, owner, name, code, handler in suspects:
        matters = (cls, handler) in needed
        if matters or _REFLECTION.isdisjoint(_names_used(cls)):
            typos.append(Typo(f"{owner.__name__}.{name}", handler, matters, code.co_filename, code.co_firstlineno))
    return list(dict.fromkeys(typos))


@lru_cache(maxsize=64)
def _find_suspects(cls: type, _methods: object) -> list[tuple[type, str, CodeType, str]]:
    """Return (defining class, name, code, intended handler) for each suspicious method.

    It's cached because short simulations run by the hundred. `_methods` is only part of the cache key."""
    used = _names_used(cls)
    suspects = []
    defined: set[str] = set()
    for owner in own_classes(cls):
        # Skip handlers that this class or a subclass defines. Bases don't count, because an override can have a typo.
        defined.update(vars(owner))
        for name, method in vars(owner).items():
            if not isinstance(method, FunctionType) or name in used or name in _SYNONYMS or name.endswith("__"):
                continue
            code = getattr(getattr(method, "__wrapped__", None), "__code__", method.__code__)
            handler = _guess_handler(cls, name, _parameters(code), dispatches=not _REFLECTION.isdisjoint(used))
            if handler and handler not in defined:
                suspects.append((owner, name, code, handler))
    return suspects


def _names_used(cls: type) -> set[str]:
    """Return the names that the class refers to, ignoring a method's calls to itself or its `super()`."""
    used: set[str] = set()
    for name, value in own_members(cls):
        used |= names_in([value]) - {name}
        if isinstance(value, FunctionType) and value.__name__ != name:
            used.add(value.__name__)
    return used


def _guess_handler(cls: type, name: str, parameters: tuple[str, ...], dispatches: bool) -> str:
    """Guess which handler an unused method was meant to be, or return "".

    The guess needs more evidence if the class already has that handler, or if it `dispatches` to methods by name."""
    normalized = name.lower().replace("_", "")
    stem = normalized.removeprefix("on").removeprefix("handle")
    has_prefix = normalized.startswith("on")
    misspelled = closest_name(normalized, [handler.replace("_", "") for handler in _SYNONYMS], SIMILARITY_MIN)
    synonym = misspelled.removeprefix("on") or closest_name(stem, _HANDLER_BY_SYNONYM, SIMILARITY_MIN)
    candidates = [_HANDLER_BY_SYNONYM[synonym]] if synonym else HANDLERS.values()
    for handler in candidates:
        default = getattr(Node, handler)
        expected = _parameters(default.__code__)
        same_arity = len(parameters) == len(expected)
        is_defined = getattr(cls, handler) is not default
        if is_defined and dispatches:
            continue
        if is_defined or dispatches:
            likely = bool(synonym) and has_prefix and same_arity
        elif synonym:
            likely = has_prefix or (same_arity and parameters[1] == "ctx")
        else:  # the name gives no hint, so go by the parameter after `ctx`
            likely = has_prefix and same_arity and len(expected) > 2 and parameters[2] == expected[2]
        if likely:
            return handler
    return ""


def _parameters(code: CodeType) -> tuple[str, ...]:
    return code.co_varnames[: code.co_argcount]
