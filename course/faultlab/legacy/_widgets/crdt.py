"""Released names of `faultlab.widgets.crdt`."""

from faultlab.widgets.crdt import Run, value_text
from faultlab.widgets.kit.steps import Step as Step


def shown(run: Run) -> list[str]:
    """What replicas show, in the order in which it appears: each has a look of its own. The start has none."""
    values = [value_text(run.kind, run.states[i]) for frame in run.frames for i in frame["at"]]
    return [value for value in dict.fromkeys(values) if value != values[0]]
