"""What holds for every panel that a notebook can open, without a browser; none is listed by hand.

`tests/browser/test_every_panel.py` has the rest.
"""

from __future__ import annotations

import inspect
import json
import random
from collections.abc import Iterator
from itertools import cycle, islice

import pytest

from faultlab import widgets
from faultlab.widgets.kit import panel as base
from tests.panels import PANELS
from tests.sampling import THOROUGH


def parameters(name: str) -> list[inspect.Parameter]:
    return list(inspect.signature(getattr(widgets, name)).parameters.values())


# Those that are opened without saying what they are to show.
READY = [name for name in PANELS if all(p.default is not p.empty or p.kind == p.VAR_KEYWORD for p in parameters(name))]
# Where a learner's own class or function goes.
LEARNERS = [
    (name, p.name)
    for name in READY
    for p in parameters(name)
    if p.default is None and any(word in str(p.annotation) for word in ("Callable", "type", "Any"))
    if not any(word in str(p.annotation) for word in ("Iterable", "Mapping"))
]


class Raises:
    def __init__(self, *arguments, **options):
        raise RuntimeError("not written yet")


class Hangs:
    def __init__(self, *arguments, **options):
        while True:
            pass


def other_values(control: dict) -> list:
    """Values that the control can take, its first one apart."""
    if control["kind"] == "slider":
        return [value for value in (control["max"], control["min"]) if value != control["value"]]
    if control["kind"] == "toggle":
        return [not control["value"]]
    return [option["value"] for option in control.get("options", ()) if option["value"] != control["value"]]


def shown(panel, values: dict, whole: bool = False) -> str:
    """All that the browser is told for these values; `whole`: in the end, where a panel answers bit by bit."""
    panel.params = values
    if whole and hasattr(panel, "complete"):
        panel.complete()
    assert "error" not in panel.view, (values, panel.view["error"])
    trace = getattr(panel, "trace", None)  # the view has only what changed in it
    return json.dumps([panel.view | {"seq": 0, "trace": trace and trace.rows}], default=repr)


# The elections panel's first answer depends on the machine's speed, so test_elections.py compares its finished curves.
@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in READY if name != "elections_panel"])
def test_every_control_changes_what_is_shown_in_some_scenario(name):
    panel = getattr(widgets, name)()
    controls = [control for control in panel.spec["controls"] if control["kind"] != "list" and not control.get("local")]
    defaults = base.defaults_of(panel.spec)
    starts = [defaults, *(defaults | preset["params"] for preset in panel.spec["presets"])]
    starts += [defaults | {c["name"]: value} for c in controls if c["kind"] != "slider" for value in other_values(c)]
    idle = {control["name"]: other_values(control) for control in controls}
    for start in starts:
        before = shown(panel, start) if idle else ""
        moved = {n for n, values in idle.items() if any(shown(panel, start | {n: value}) != before for value in values)}
        idle = {n: values for n, values in idle.items() if n not in moved}
    assert not idle


@pytest.mark.slow
@pytest.mark.parametrize("name", READY)
def test_a_panel_shows_a_seed_exactly_if_it_changes_something_in_some_scenario(name):
    panel = getattr(widgets, name)()
    defaults = base.defaults_of(panel.spec)
    presets = [{}, *(preset["params"] for preset in panel.spec["presets"])]
    starts = [defaults | values | panel.recorded_with for values in presets]
    seeds = any(shown(panel, start | {"seed": 2}, True) != shown(panel, start | {"seed": 3}, True) for start in starts)
    assert panel.spec.get("chance", True) == seeds


def extremes(control: dict) -> list:
    return (
        [control["min"], control["max"]] if control["kind"] == "slider" else [control["value"], *other_values(control)]
    )


# The elections panel spends seconds on each setting. Raft's `story` changes only together with a preset's faults.
@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in READY if name != "elections_panel"])
def test_no_combination_of_extreme_settings_raises(name):
    panel = getattr(widgets, name)()
    controls = [
        control for control in panel.spec["controls"] if control["kind"] != "list" and control["name"] != "story"
    ]
    starts = [preset["params"] for preset in panel.spec["presets"]] or [{}]
    draw = random.Random(1)
    for start in islice(cycle(starts), 200 if THOROUGH else 2 * len(starts)):
        values = start | {control["name"]: draw.choice(extremes(control)) for control in controls}
        view = panel.view_of(values)
        assert "error" not in view, (values, view["error"])
        assert "Error" not in (view.get("notice") or ""), (values, view["notice"])


@pytest.mark.slow
@pytest.mark.parametrize(("name", "place"), LEARNERS)
@pytest.mark.parametrize(("mine", "told"), [(Raises, "not written yet"), (Hangs, "endless loop")])
def test_a_learners_class_that_raises_or_hangs_is_told_and_does_not_end_the_panel(monkeypatch, name, place, mine, told):
    limit = base.time_limit
    monkeypatch.setattr(base, "time_limit", lambda: limit(0.5 if mine is Hangs else 2.0))
    panel = getattr(widgets, name)(**{place: mine})
    assert told in json.dumps(panel.view)
    assert panel.spec["title"] in panel.text()


@pytest.mark.slow
@pytest.mark.parametrize("name", READY)
def test_a_panel_is_plain_json_with_at_most_seven_controls_in_sight(name, language):
    panel = getattr(widgets, name)()
    json.dumps([panel.spec, panel.view], allow_nan=False)
    in_rail = [c for c in panel.spec["controls"] if c["kind"] != "list" and not c["more"] and not c.get("drawn")]
    assert len(in_rail) <= 7
    assert panel.spec["language"] == language


def bets(name: str) -> Iterator[tuple[dict, str]]:
    """Each question that a panel asks, and the option that comes true where it asks."""
    panel = getattr(widgets, name)()
    defaults = base.defaults_of(panel.spec)
    for scenario in panel.spec["presets"] or [{"question": None, "params": {}}]:
        if asked := scenario["question"] or panel.spec["question"]:
            panel.params = defaults | scenario["params"]
            if hasattr(panel, "complete"):  # it goes on computing while it is shown
                panel.complete()
            yield asked, panel.view["answers"][asked["name"]]["answer"]


@pytest.mark.slow
def test_the_longest_option_is_no_more_often_true_than_chance_would_have_it(language):
    found = {(asked["text"], answer): asked["options"] for name in READY for asked, answer in bets(name)}
    true, expected, variance = 0.0, 0.0, 0.0
    for (_text, answer), options in found.items():
        longest = max(len(option["label"]) for option in options)
        among = [option["value"] for option in options if len(option["label"]) == longest]
        true += (answer in among) / len(among)
        expected += 1 / len(options)
        variance += 1 / len(options) * (1 - 1 / len(options))
    assert len(found) > 30
    assert true <= expected + variance**0.5, f"{true:.1f} of {len(found)}, by chance {expected:.1f}"
