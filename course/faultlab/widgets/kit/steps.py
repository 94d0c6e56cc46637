"""Panels in which the learner builds a list of steps: writes, failures, deliveries, one button after the other.

`picture.actions` in the topic's script says which buttons there are, and `ctx.add(step)` puts a step at the end. Undo,
Clear, the number of steps and their limit are the same for all, and stand below them in the rail.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Any

from faultlab.i18n import ngettext
from faultlab.widgets.kit import _guide
from faultlab.widgets.kit.panel import Json, Panel, hidden_list

Step = dict[str, Any]


def _captions(texts: Sequence[str], pauses: Iterable[int]) -> list[_guide.Step]:
    """Group one sentence per action into at most five guided steps, whose `at` is the number of actions so far."""
    ends = sorted({0, *pauses, len(texts)})
    del ends[3:-3]
    return [_guide.step(" ".join(texts[a:b][-4:]), b, spot="latest", key=b == len(texts)) for a, b in pairwise(ends)]


class StepsPanel(Panel):
    """A topic says what a step looks like (`step`) and which are there at first; `params["steps"]` has what `step`
    returned for each. `view.full` tells its picture that there is room for no other."""

    steps_max = 16

    def first_steps(self) -> Sequence[Mapping[str, Any]]:
        """The steps of a fresh panel. A preset may bring others: `steps=[...]`."""
        return ()

    def step(self, given: Mapping[str, Any]) -> Step:
        """A step with its defaults, as `compute` wants it. ValueError in one line if it cannot be read."""
        raise NotImplementedError

    def describe_whole(self) -> dict[str, Json]:
        spec = super().describe_whole()
        steps = hidden_list("steps", [dict(step) for step in self.first_steps()])
        return spec | {"controls": [*spec.get("controls", ()), steps], "steps_max": self.steps_max}

    def prepared(self, params: Mapping[str, Json]) -> Mapping[str, Json]:
        return {**params, "steps": [self.step(step) for step in params["steps"][: self.steps_max]]}

    def _view_of(self, spec: Mapping[str, Json], values: Mapping[str, Json]) -> dict[str, Json]:
        """A scenario with more steps than the panel takes is played as far as it does, and says so."""
        view = super()._view_of(spec, values)
        if view.get("error"):
            return view
        given = len(values.get("steps", ()))
        view["full"] = given >= self.steps_max
        if given > self.steps_max:
            left_out = ngettext(
                "Only the first {n} step is simulated.", "Only the first {n} steps are simulated.", self.steps_max
            )
            view["notice"] = " ".join(filter(None, (left_out, view.get("notice"))))
        return view
