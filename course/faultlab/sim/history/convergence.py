"""Convergence: replicas that have received the same updates are in the same state.

A client history can't show this, because clients may read from different replicas forever. So this checker compares
the replicas' states, taken after every update has been delivered everywhere. It doesn't check the other half of
eventual consistency, that every update is eventually delivered.

Source: M. Shapiro, N. Preguiça, C. Baquero, M. Zawirski, "Conflict-free replicated data types", SSS 2011, section 2
(strong eventual consistency).
"""

from collections.abc import Mapping
from typing import Any

from faultlab.sim.error_text import error_text
from faultlab.sim.history.values import shown
from faultlab.sim.history.verdict import OK, VIOLATED, Verdict
from faultlab.sim.messages import msg, nmsg
from faultlab.sim.plain import literal

MODEL = "converged"
DIVERGED = "Diverged"


def converged(states: Mapping[str, Any]) -> Verdict:
    """Check that all replicas have equal states. A violation names the first two that differ.

    `states` maps replica names to values. Pass what a client could read, not metadata that may legitimately differ.
    Raises ValueError if it's empty."""
    if not states:
        raise ValueError(error_text("converged needs the state of at least one replica"))
    reference, *others = states
    for tried, name in enumerate(others, 1):
        if _differ(states[name], states[reference]):
            because = _describe_difference(reference, name, states[reference], states[name])
            return Verdict(MODEL, VIOLATED, because, tried=tried, pattern=DIVERGED)
    because = nmsg(
        "compared {n} replica and found no differences", "compared {n} replicas and found no differences", len(states)
    )
    return Verdict(MODEL, OK, because, tried=len(others))


def _differ(left: Any, right: Any) -> bool:
    """Like `!=`, but two objects without an `__eq__` are the same if their attributes are."""
    if left == right:
        return False
    try:
        return literal(left) != literal(right)
    except TypeError, ValueError:
        return True


def _describe_difference(first: str, second: str, left: Any, right: Any, path: str = "") -> str:
    """Describe where replica `first`'s value `left` differs from `second`'s value `right`. `path` leads to both."""
    if isinstance(left, Mapping) and isinstance(right, Mapping):
        for key in {**left, **right}:
            key_path = f"{path}[{shown(key)}]"
            if key not in left or key not in right:
                holder, other = (first, second) if key in left else (second, first)
                names = {"first": holder, "second": other, "path": key_path}
                return msg("replica {first} has the key {path}, but replica {second} doesn't", **names)
            if _differ(left[key], right[key]):
                return _describe_difference(first, second, left[key], right[key], key_path)
    values = {"first": first, "second": second, "left": shown(left), "right": shown(right)}
    if path:
        return msg("the replicas differ at {path}: {first} has {left}, but {second} has {right}", path=path, **values)
    return msg("the replicas differ: {first} has {left}, but {second} has {right}", **values)
