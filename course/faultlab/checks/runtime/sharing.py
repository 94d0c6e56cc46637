"""Detects code that shares mutable data with its caller. This file is copied into the sandbox.

    forbid_changes()    The code must not change its arguments, then or later, or a value that it has returned.
    forbid_sharing()    Also, a method must not keep any mutable part of an argument, or return one of its own.

A constructor may always keep its arguments, as long as it never changes them.
"""

import ast
from collections import deque
from collections.abc import Callable, Iterable
from typing import Any, NamedTuple

from faultlab.checks.runtime.leftovers import Snapshot, mutable_parts

FORBID_CHANGES, FORBID_SHARING = DIRECTIVES = "forbid_changes()", "forbid_sharing()"
CHANGED_ARGUMENT, CHANGED_EARLIER_ARGUMENT = "changed argument", "changed earlier argument"
CHANGED_RESULT, KEPT_ARGUMENT, RETURNED_STATE = "changed result", "kept argument", "returned state"
TWIN = "twin: "  # starts a line that runs on a second set of objects
HOOK = "_guard_"
TRACKED_MAX = 300  # the oldest values drop out, so that a long case doesn't take quadratic time


class SharedData(BaseException):
    """This isn't an Exception, so that a test case's helpers don't swallow it."""

    def __init__(self, kind: str, call: str, origin: str = "") -> None:
        super().__init__(kind)
        self.kind, self.call, self.origin = kind, call, origin


class Tracked(NamedTuple):
    container: Any
    kind: str  # what it means if the learner's code changes it
    origin: str  # the call that received or returned it


class _HookCalls(ast.NodeTransformer):
    def visit_Call(self, node: ast.Call) -> ast.Call:
        self.generic_visit(node)
        node.func = ast.Call(ast.Name(HOOK, ast.Load()), [node.func], [])
        return node


def guarded(source: str, mode: str) -> Any:
    """Parse a test case's code, and turn each `f(x)` into `HOOK(f)(x)`."""
    return ast.fix_missing_locations(_HookCalls().visit(ast.parse(source, mode=mode)))


class Guard:
    def __init__(self, objects: Iterable[Any], is_strict: bool) -> None:
        self._objects = list(objects)
        self._classes = tuple(item for item in self._objects if isinstance(item, type))
        self._is_strict = is_strict
        self._tracked: deque[Tracked] = deque(maxlen=TRACKED_MAX)

    def wrap(self, function: Callable[..., Any]) -> Callable[..., Any]:
        """Return a watched version of one of the learner's functions, classes, or methods, and anything else as is."""
        owner = getattr(function, "__self__", None)
        if isinstance(owner, self._classes):
            return lambda *args, **kwargs: self._call(function, owner, args, kwargs)
        name = getattr(function, "__name__", "")
        is_static = any(getattr(cls, name, None) is function or cls is owner for cls in self._classes)
        if is_static or any(function is item for item in self._objects):
            return lambda *args, **kwargs: self._call(function, None, args, kwargs)
        return function

    def _call(self, function: Callable[..., Any], owner: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        name = getattr(function, "__name__", "?")
        arguments = self._data_in((*args, *kwargs.values()))
        watched = [*(Tracked(part, CHANGED_ARGUMENT, name) for part in arguments.values()), *self._tracked]
        # The test case may change its own data between calls, so take new snapshots each time.
        snapshots = [Snapshot(item.container) for item in watched]

        def require_unchanged() -> None:
            for item, snapshot in zip(watched, snapshots, strict=True):
                if snapshot.has_changed():
                    raise SharedData(item.kind, name, item.origin)

        try:
            result = function(*args, **kwargs)
        except Exception:
            require_unchanged()
            raise
        require_unchanged()
        returned = self._data_in((result,))
        if self._is_strict and owner is not None:
            own = mutable_parts([owner], {type(owner).__module__})
            if not own.keys().isdisjoint(arguments):
                raise SharedData(KEPT_ARGUMENT, name)
            if not own.keys().isdisjoint(returned):
                raise SharedData(RETURNED_STATE, name)
        self._tracked.extend(Tracked(part, CHANGED_EARLIER_ARGUMENT, name) for part in arguments.values())
        self._tracked.extend(Tracked(part, CHANGED_RESULT, name) for part in returned.values())
        return result

    def _data_in(self, values: Iterable[Any]) -> dict[int, Any]:
        """Return the mutable containers in these values. The learner's own objects are expected to change."""
        return mutable_parts(values, modules=())
