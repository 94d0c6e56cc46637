"""The keyword arguments that panels take through `**params`, in sections such as `[panel breaker_panel]`.

Each entry is one call, such as `rule="lww"`. There's one for each choice, each end of a slider, each part, and each
scenario that can be opened by name.
"""

from __future__ import annotations

import inspect
import json
from collections.abc import Iterator
from functools import cache
from typing import Any

from faultlab import widgets
from faultlab.live.etcd_run import Recording
from faultlab.sim import Node, simulate


def required_arguments(name: str) -> tuple[Any, ...]:
    if name == "etcd_panel":
        return (Recording.load(),)
    if name == "trace_panel":
        return (simulate({"A": Node}, until_s=1),)
    return ({"A": Node},) if name == "world_panel" else ()


def opened(name: str, **params: Any) -> Any:
    return getattr(widgets, name)(*required_arguments(name), **params)


@cache
def spec_of(name: str) -> dict[str, Any]:
    return opened(name).spec


def calls(name: str) -> Iterator[str]:
    spec = spec_of(name)
    values = {control["name"]: control_values(control) for control in spec["controls"]}
    values["part"] = spec.get("parts", [])
    if "preset" in inspect.signature(getattr(widgets, name)).parameters:
        values["preset"] = [preset["name"] for preset in spec["presets"]]
    yield from (f"{key}={json.dumps(value)}" for key, listed in values.items() for value in listed)


def control_values(control: dict[str, Any]) -> list[Any]:
    if control["kind"] == "slider":
        return [control["min"], control["max"]]
    if control["kind"] in ("toggle", "list"):
        return [True if control["kind"] == "toggle" else []]
    return [option["value"] for option in control["options"]]


def entries() -> Iterator[tuple[str, str]]:
    for name in widgets.__all__:
        if name.endswith("_panel"):
            yield from ((name, call) for call in calls(name))


def problem(name: str, call: str) -> str | None:
    # Opening a panel runs its simulation, so do that only for a call that the panel no longer advertises.
    if call in calls(name):
        return None
    key, _, value = call.partition("=")
    try:
        opened(name, **{key: json.loads(value)})
    except (TypeError, ValueError) as error:
        return str(error)
    return None
