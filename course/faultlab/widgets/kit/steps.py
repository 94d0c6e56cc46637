"""Panels where the learner builds a scenario one step at a time, from writes, failures, and deliveries.

The picture lists its buttons in `picture.actions`, and appends a step with `ctx.add(step)`. The shell adds Undo, Clear,
and the step count below them.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Any

from faultlab.i18n import ngettext
from faultlab.widgets.kit import guide
from faultlab.widgets.kit.panel import Json, Panel, hidden_list

Step = dict[str, Any]


def _captions(texts: Sequence[str], pauses: Iterable[int]) -> list[guide.Step]:
    """Split `texts`, one per action, at the indices `pauses` into at most five steps. Each shows its last four."""
    ends = sorted({0, *pauses, len(texts)})
    del ends[3:-3]  # merge the groups in the middle
    return [
        guide.step(" ".join(texts[start:end][-4:]), end, spot="latest", key=end == len(texts))
        for start, end in pairwise(ends)
    ]


class StepsPanel(Panel):
    """A subclass implements `step`, and `compute` gets the parsed steps as `params["steps"]`.

    `view["full"]` tells the picture that there's no room for another step."""

    steps_max = 16

    def first_steps(self) -> Sequence[Mapping[str, Any]]:
        """Return the steps that the panel opens with. A preset can replace them with `steps=[...]`."""
        return ()

    def step(self, given: Mapping[str, Any]) -> Step:
        """Parse a step from the browser, and fill in its defaults. Raises a one-line ValueError if it's invalid."""
        raise NotImplementedError

    def describe_whole(self) -> dict[str, Json]:
        spec = super().describe_whole()
        steps = hidden_list("steps", [dict(step) for step in self.first_steps()])
        return spec | {"controls": [*spec.get("controls", ()), steps], "steps_max": self.steps_max}

    def prepared(self, params: Mapping[str, Json]) -> Mapping[str, Json]:
        return {**params, "steps": [self.step(step) for step in params["steps"][: self.steps_max]]}

    def _view_of(self, spec: Mapping[str, Json], values: Mapping[str, Json]) -> dict[str, Json]:
        view = super()._view_of(spec, values)
        if view.get("error"):
            return view
        count = len(values.get("steps", ()))
        view["full"] = count >= self.steps_max
        if count > self.steps_max:
            truncated = ngettext(
                "Only the first {n} step is simulated.", "Only the first {n} steps are simulated.", self.steps_max
            )
            view["notice"] = " ".join(filter(None, (truncated, view.get("notice"))))
        return view
