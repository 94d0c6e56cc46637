"""The `prefix` argument that replays a counterexample, as source code that needs no imports."""

from collections.abc import Sequence

from faultlab.sim.cluster import AGAIN, DELIVER, LOSE, Cluster, _chosen
from faultlab.sim.node import label
from faultlab.sim.search import Action
from faultlab.sim.text import literal, readable


def prefix_argument(cluster: Cluster, path: Sequence[Action]) -> str:
    """Format the `prefix` that starts a search at the end of `path`, including the search's own prefix."""
    lines = ["prefix=["]
    state = cluster._first_state()
    for step in (*cluster.prefix, *path):
        transition = cluster.find(state, step)
        if transition is None:
            raise ValueError(f"{step!r} isn't possible on this path")
        possible = [action for action, _after in cluster.successors(state)]
        action, state = transition
        lines.append(f"    {readable(_shortest_form(action, possible))},")
    return "\n".join([*lines, "],"])


def _shortest_form(step: Action, possible: Sequence[Action]) -> Action:
    """Return the shortest abbreviation of `step` that still selects it among the possible steps."""
    if step[0] in (DELIVER, AGAIN, LOSE):
        kind, source, target, message, *position = step
        # Try the label first, because it still matches after a fix has added a field to the message.
        for form in (kind, source, target, label(message)), (kind, source, target, readable(message), *position):
            if literal(_chosen(form, possible)) == literal(step):
                return form
    return step
