"""The workbench's Python side. It keeps no state, because the answer cell's text is the plan.

A request has that text (`cell`), the `edits` to make, and a `scenario`. The reply has the new text and what to draw.
If the cell is out of reach or computes its plan, the edits go to a `draft` that the learner can copy.
"""

import math
from dataclasses import is_dataclass
from pathlib import Path
from typing import Any

import anywidget
import traitlets

from faultlab import advice
from faultlab.i18n import _, language, plural_forms
from faultlab.widgets.kit.learner import explain
from faultlab.widgets.kit.panel import _placeholder, shell_labels, uncollected
from faultlab.widgets.kit.styles import widget_script
from faultlab.widgets.workbench import source
from faultlab.widgets.workbench.view import Design

SCRIPT = Path(__file__).with_name("workbench.js")
FOREVER_S = 1e15  # JSON has no infinity. timeline.js has the same constant.


def _labels(variable: str) -> dict[str, str | dict[str, str]]:
    return {
        **picture_labels(),
        "linked": _("Changes are written to {name} in your answer.", name=variable),
        "detached": _("Changes stay in this panel. To keep them, copy this code into your answer."),
        "unset": _("Not set"),
        "advice": _(advice.HEADING),
        "earlier": _("Move up"),
        "later": _("Move down"),
    }


def picture_labels() -> dict[str, str | dict[str, str]]:
    return {
        **shell_labels(),
        "met": _("Requirements met: {n} of {total}"),
        "lost": _("Data lost"),
        "deadline": _("Target"),
        "replay": _("▶ Replay"),
        "up": _("running"),
        "standby": _("on standby"),
        "degraded": _("degraded"),
        "down": _("unavailable"),
        "absent": _("not deployed"),
        "ms": _("{ms} ms"),
        "s": _("{n} s"),
        "min": _("{n} min"),
        "h": _("{n} h"),
        "d": _("{n} d"),
        "years": plural_forms("{n} year", "{n} years"),
    }


class Workbench(anywidget.AnyWidget):
    _esm = widget_script([SCRIPT], "render")

    spec = traitlets.Dict().tag(sync=True)

    def __init__(self, design: Design, variable: str, plan: Any, scenario: str) -> None:
        self._design, self._variable = design, variable
        names = list(design.scenarios)
        spec = {
            "title": _("Design workbench"),
            "language": language(),
            "labels": _labels(variable),
            "variable": variable,
            "scenarios": [[name, _(design.scenarios[name])] for name in names[: names.index(scenario) + 1]],
            "draft": f"{variable} = {source.literal(plan, '')}",
        }
        super().__init__(spec=spec)
        self.on_msg(lambda _widget, request, _buffers: self.send(self._reply(request)))

    def _reply(self, request: dict[str, Any]) -> dict[str, Any]:
        reply = {"seq": request.get("seq", 0)}
        try:
            with uncollected():
                return reply | self._simulate(request)
        except Exception as error:
            # Without a reply, the panel would wait forever.
            return reply | {"error": str(error) if isinstance(error, ValueError) else explain(error)}

    def _simulate(self, request: dict[str, Any]) -> dict[str, Any]:
        origin = "cell"  # the request's key for the code that holds the plan
        try:
            plan = source.read(request[origin], self._variable)
        except source.ComputedPlan:
            origin = "draft"
            plan = source.read(request[origin], self._variable)
        for path, value in request["edits"]:
            plan = source.changed(plan, path, value)
        view = as_json(self._design.view(plan, request["scenario"]))
        del view["advice"][advice.ADVICE_MAX :]
        for group in view["groups"]:
            for choice in group["choices"]:
                value = source.value_at(plan, choice["path"])
                choice["value"] = choice["default"] if value is None else as_json(value)
        return {**view, "source": source.write(request[origin], self._variable, plan), "is_linked": origin == "cell"}

    def __repr__(self) -> str:
        return _placeholder(self.spec["title"])


def as_json(value: Any) -> Any:
    if isinstance(value, float):
        return value if math.isfinite(value) else FOREVER_S
    if is_dataclass(value):
        value = vars(value)
    if isinstance(value, dict):
        return {key: as_json(item) for key, item in value.items()}
    if isinstance(value, list | tuple | set):
        return [as_json(item) for item in value]
    return value
