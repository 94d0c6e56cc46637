"""Catches common mistakes in the arguments of `simulate` and `explore`, and says how to fix each one."""

import warnings
from collections.abc import Iterable, Mapping
from numbers import Integral, Real
from typing import Any

from faultlab.sim.error_text import error_text
from faultlab.sim.properties import Property


def check_nodes(nodes: Mapping[str, Any]) -> None:
    if not hasattr(nodes, "items"):
        kind = type(nodes).__name__
        raise TypeError(error_text("nodes must map names to classes, as in {{'A': MyNode}}; got {kind}", kind=kind))


def listed_properties(properties: Iterable[Property]) -> list[Property]:
    if isinstance(properties, Property):
        raise TypeError(error_text("properties must be a list, as in [always(name, predicate)]"))
    return list(properties)


def check_simulation(until_s: object, network: object) -> None:
    if isinstance(until_s, list | tuple | Property):
        raise TypeError(error_text("simulate's second argument is until_s; pass properties as properties=[...]"))
    if network and isinstance(network, str):
        problem = error_text(
            "simulate needs a Network, such as Network(fifo=True); only explore accepts {network}",
            network=repr(network),
        )
        raise TypeError(problem)


def check_counts(**counts: object) -> None:
    """A fractional or negative budget would never run out, so a correct protocol would seem to livelock."""
    for name, value in counts.items():
        if not (isinstance(value, Integral) and int(value) >= 0):
            raise ValueError(
                error_text("{name} must be a count (an integer, 0 or more); got {value}", name=name, value=repr(value))
            )


def check_limits(**limits: object) -> None:
    for name, value in limits.items():
        if not (isinstance(value, Real) and float(value) >= 0):
            raise ValueError(
                error_text("{name} must be a number, 0 or more; got {value}", name=name, value=repr(value))
            )


def check_crash_options(crashes: int, **options: object) -> None:
    """Warn about options that need crashes. It isn't an error, because a program may also search without crashes."""
    for name, value in options.items():
        if value and not crashes:
            problem = error_text("{name} has no effect without crashes, such as crashes=1", name=name)
            warnings.warn(problem, RuntimeWarning, stacklevel=3)


def crashable_nodes(crashable: Iterable[str] | None, nodes: Mapping[str, Any], crashes: int) -> frozenset[str] | None:
    """Validate `crashable`. A misspelled name would otherwise let a search pass without trying that crash."""
    if crashable is None:
        return None
    if isinstance(crashable, str) and crashable in nodes:
        return frozenset([crashable])
    names = frozenset(crashable)
    unknown = names - set(nodes)
    if crashes and unknown:
        culprit = crashable if isinstance(crashable, str) else min(unknown, key=str)
        problem = error_text(
            "crashable: unknown node {node}; choose from {known}", node=repr(culprit), known=", ".join(nodes)
        )
        if unknown == names:
            raise ValueError(problem)
        # Not an error, because a program may use one list for clusters of several sizes.
        warnings.warn(problem, RuntimeWarning, stacklevel=3)
    return names


def symmetry_groups(symmetry: Iterable[Iterable[str]], nodes: Mapping[str, Any]) -> list[tuple[str, ...]]:
    groups = []
    for group in symmetry:
        # A node's name in place of a group is only a warning if it also works as one: "AB" can mean ("A", "B").
        if isinstance(group, str) and group in nodes:
            problem = error_text(
                "symmetry must be a list of groups, as in [({node}, ...)], not a list of names", node=repr(group)
            )
            if not set(group) <= set(nodes):
                raise ValueError(problem)
            warnings.warn(problem, RuntimeWarning, stacklevel=3)
        groups.append(tuple(group))
    return groups
