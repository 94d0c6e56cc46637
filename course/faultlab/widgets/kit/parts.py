"""What a panel consists of, as plain JSON: controls, questions, scenarios, numbers; and values that come from outside.

A topic's `describe()` is made of these:

    *group(_("Traffic"), slider("rate", _("Calls per second"), 1.0, 0.5, 4.0, 0.5, _("/s")), ...),
    preset("outage", _("Outage"), _("An open breaker fails fast."), question(...), outage_s=20),
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from faultlab.i18n import _, language

SEED_MAX = 999_999

Json = Any


# ---------------------------------------------------------------- controls, questions, scenarios


def slider(
    name: str,
    label: str,
    value: float,
    minimum: float,
    maximum: float,
    step: float,
    unit: str = "",
    *,
    more: bool = False,
    help: str = "",
    logarithmic: bool = False,
    local: bool = False,
    drawn: bool = False,
) -> dict[str, Json]:
    """A number. `unit` stands after the value; `more` puts the control on the second page; `logarithmic` spreads small
    values; `drawn` says that the picture has a mark for it, which is dragged there (`draggable` in `drawing.js`).

    `local`: the picture is drawn anew from the view that the browser has, within the frame; Python is asked when the
    control has come to rest.
    """
    if not minimum <= value <= maximum:
        raise ValueError(f"{name}: {value} is not between {minimum} and {maximum}")
    if logarithmic and minimum <= 0:
        raise ValueError(f"{name}: a logarithmic slider starts above 0")
    return {
        "kind": "slider",
        "name": name,
        "label": label,
        "value": value,
        "min": minimum,
        "max": maximum,
        "step": step,
        "unit": unit,
        "more": more,
        "help": help,
        "log": logarithmic,
        "local": local,
        "drawn": drawn,
    }


def choice(
    name: str,
    label: str,
    value: str,
    options: Iterable[tuple[str, str]],
    *,
    more: bool = False,
    help: str = "",
    menu: bool | None = None,
    local: bool = False,
    drawn: bool = False,
) -> dict[str, Json]:
    """One of a few: a row of buttons, or a drop-down menu from five options on (`menu` decides otherwise).

    `local` and `drawn`: see `slider`.
    """
    listed = [{"value": v, "label": text} for v, text in options]
    if value not in [o["value"] for o in listed]:
        raise ValueError(f"{name}: {value!r} is not among its options")
    as_menu = len(listed) > 4 if menu is None else menu
    kind = "menu" if as_menu else "choice"
    return {
        "kind": kind,
        "name": name,
        "label": label,
        "value": value,
        "options": listed,
        "more": more,
        "help": help,
        "local": local,
        "drawn": drawn,
    }


def toggle(name: str, label: str, value: bool, *, more: bool = False, help: str = "") -> dict[str, Json]:
    """On or off."""
    return {"kind": "toggle", "name": name, "label": label, "value": value, "more": more, "help": help}


def group(name: str, *controls: dict[str, Json]) -> list[dict[str, Json]]:
    """Controls that belong together, under a name: `*group(...)` in the list of controls."""
    return [control | {"group": name} for control in controls]


def hidden_list(name: str, value: list[Json]) -> dict[str, Json]:
    """A list of JSON objects, which a picture edits in its own way; what may stand in it, `compute` says."""
    return {"kind": "list", "name": name, "label": name, "value": value, "more": True, "help": "", "local": False}


def question(text: str, options: Iterable[tuple[str, str]], name: str = "main") -> dict[str, Json]:
    """What the learner predicts. What came true stands in `view["answers"][name]`, see `outcome`."""
    return {"name": name, "text": text, "options": [{"value": value, "label": label} for value, label in options]}


def outcome(answer: str, because: str) -> dict[str, str]:
    """The option that came true, and a sentence with the numbers of the simulation that show it."""
    return {"answer": answer, "because": because}


def preset(
    name: str, label: str, watch: str, question: dict[str, Json] | None = None, **params: Json
) -> dict[str, Json]:
    """A scenario. `watch` is its takeaway, shown after the prediction. Controls that it omits get their defaults."""
    return {"name": name, "label": label, "watch": watch, "question": question, "params": params}


def part(scenarios: Iterable[str], controls: Iterable[str], views: Iterable[str], **told: Json) -> dict[str, Json]:
    """What a panel offers to readers who know only so much, by name: scenarios, controls, tabs. It opens with the first
    of its scenarios. `told` stands in the place of what `describe()` says: `title`, `reading`, `question`, and whatever
    the picture asks `spec` for."""
    return {"scenarios": list(scenarios), "controls": list(controls), "views": list(views), "told": told}


def number(label: str, *values: Json, note: str = "") -> dict[str, Json]:
    """A row of the table of numbers: a label and one value for each column."""
    return {"label": label, "values": list(values), "note": note}


def text_number(value: float, digits: int = 0) -> str:
    """A number for a sentence, with the decimal sign of the language in use."""
    text = f"{value:.{digits}f}"
    return text.replace(".", ",") if language() == "ru" else text


def part_of(described: Mapping[str, Json], name: str) -> dict[str, Json]:
    """What a topic described, as far as this part offers it. ValueError in one line for one that it does not have."""
    if name not in described["parts"]:
        known = ", ".join(described["parts"])
        raise ValueError(_("This panel has no part named “{name}”. Available parts: {known}.", name=name, known=known))
    offered = described["parts"][name]
    presets = {one["name"]: one for one in described["presets"]}
    # A control that is not offered keeps its value, so that a scenario is the same in the part and in the whole.
    controls = [c | {"more": False, "hidden": c["name"] not in offered["controls"]} for c in described["controls"]]
    shown = {"presets": [presets[one] for one in offered["scenarios"]], "controls": controls, "tabs": offered["views"]}
    return {**described, **shown, **offered["told"]}


def grouped(n: float) -> str:
    """A large number as it is written in the learner's language: 10,020."""
    return f"{round(n):,}".replace(",", "\u00a0" if language() == "ru" else ",").replace("-", "−")


# ---------------------------------------------------------------- values that come from outside


def controls_of(spec: Mapping[str, Json]) -> dict[str, dict[str, Json]]:
    """The controls by name; the seed is one of them."""
    return {c["name"]: c for c in spec["controls"]} | {"seed": slider("seed", "seed", 1, 0, SEED_MAX, 1)}


def defaults_of(spec: Mapping[str, Json]) -> dict[str, Json]:
    """The value of each control that a fresh panel shows."""
    return {name: c["value"] for name, c in controls_of(spec).items()} | {"seed": spec["seed"]}


def clean(spec: Mapping[str, Json], values: Mapping[str, Json]) -> dict[str, Json]:
    """`values` over the defaults. ValueError in one line for an unknown name or a value out of range."""
    controls = controls_of(spec)
    result = defaults_of(spec)
    for name, value in values.items():
        if name not in controls:
            raise ValueError(
                _(
                    "This panel has no control named “{name}”. Available controls: {known}.",
                    name=name,
                    known=", ".join(controls),
                )
            )
        result[name] = _checked(controls[name], value)
    return result


def _checked(control: Mapping[str, Json], value: Json) -> Json:
    kind, name = control["kind"], control["name"]
    if kind == "toggle":
        expected, good = _("true or false"), isinstance(value, bool)
    elif kind == "list":
        expected = _("a list of objects")
        good = isinstance(value, list) and all(isinstance(item, dict) for item in value)
    elif kind == "slider":
        expected = _("a number from {min} to {max}", min=control["min"], max=control["max"])
        number_given = isinstance(value, (int, float)) and not isinstance(value, bool)
        good = number_given and control["min"] <= value <= control["max"]
    else:
        allowed = [o["value"] for o in control["options"]]
        expected, good = _("one of {values}", values=", ".join(allowed)), value in allowed
    if not good:
        raise ValueError(_("“{name}” must be {expected}, not {value!r}.", name=name, expected=expected, value=value))
    return value
