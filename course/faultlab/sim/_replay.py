"""The `prefix` argument that replays a counterexample, as source code that needs no imports."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from faultlab.sim.cluster import AGAIN, DELIVER, LOSE, Cluster, _chosen
from faultlab.sim.node import label
from faultlab.sim.search import Action
from faultlab.sim.text import literal, readable


def prefix_argument(cluster: Cluster, path: Sequence[Action]) -> str:
    """The `prefix` that starts a search at the end of `path`. It includes the search's own prefix."""
    lines = ["prefix=["]
    state = cluster._first_state()
    for step in (*cluster.prefix, *path):
        found = cluster.find(state, step)
        if found is None:
            raise ValueError(f"{step!r} isn't possible on this path")
        possible = [action for action, _after in cluster.successors(state)]
        lines.append(f"    {readable(_shortest_form(found[0], possible))},")
        state = found[1]
    return "\n".join([*lines, "],"])


def _shortest_form(step: Action, possible: Sequence[Action]) -> Action:
    """The first way to write `step` that doesn't select another of the possible steps."""
    for form in _forms(step):
        if literal(_chosen(form, possible)) == literal(step):
            return form
    return step


def _forms(step: Action) -> Iterator[Action]:
    if step[0] not in (DELIVER, AGAIN, LOSE):
        return
    kind, source, target, message, *position = step
    # A label still matches after a fix has added a field to the message.
    yield (kind, source, target, label(message))
    yield (kind, source, target, readable(message), *position)
