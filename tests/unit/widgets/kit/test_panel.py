"""The base of every panel: values from outside, views, exceptions, translations, colours."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from faultlab.widgets import breaker_panel
from faultlab.widgets.kit import panel, theme

KIT = Path(panel.__file__).parent


class Doubler(panel.Panel):
    topic = ""

    def describe(self):
        controls = [
            panel.slider("n", "N", 3, 1, 10, 1),
            panel.choice("kind", "Kind", "a", [("a", "A"), ("b", "B")]),
            panel.toggle("on", "On", False),
        ]
        presets = [panel.preset("one", "One", "it.", n=1), panel.preset("five", "Five", "it.", n=5, kind="b")]
        parts = {"five": panel.part(["five"], ["n"], ["run"], title="Five")}
        return {"title": "Doubler", "controls": controls, "presets": presets, "parts": parts}

    def compute(self, params):
        if params["n"] == 7:
            raise ZeroDivisionError("seven")
        if params["n"] == 8:
            while True:
                pass
        return {"twice": 2 * params["n"]}


def ask(panel_, seq, **values):
    """What the browser does: write `params` and read `view`."""
    panel_.params = {**panel_.params, **values, "seq": seq}
    return panel_.view


def test_the_answer_carries_the_number_of_its_question():
    doubler = Doubler()
    assert doubler.view == {"seq": 0, "twice": 6}
    assert ask(doubler, 4, n=5) == {"seq": 4, "twice": 10}


def test_an_exception_becomes_one_line_and_the_next_question_is_answered():
    doubler = Doubler()
    view = ask(doubler, 1, n=7)
    assert view["error"].startswith("ZeroDivisionError: seven (line ") and "\n" not in view["error"]
    assert "compute" in view["error"]
    assert ask(doubler, 2, n=6)["twice"] == 12


def test_an_endless_loop_is_stopped(monkeypatch):
    limit = panel.time_limit
    monkeypatch.setattr(panel, "time_limit", lambda: limit(0.05))
    assert "endless loop" in ask(Doubler(), 1, n=8)["error"]


@pytest.mark.parametrize(
    "values", [{"m": 1}, {"n": 11}, {"n": "3"}, {"n": True}, {"kind": "c"}, {"on": 1}, {"seed": -1}]
)
def test_a_value_that_no_control_can_have_is_refused_in_one_line(values):
    with pytest.raises(ValueError) as refusal:
        Doubler(**values)
    assert "\n" not in str(refusal.value)
    assert "error" in ask(Doubler(), 1, **values)


def test_a_part_opens_with_its_own_scenario_and_offers_only_what_it_names():
    part = Doubler(part="five")
    assert (part.spec["title"], part.spec["tabs"], part.view["twice"]) == ("Five", ["run"], 10)
    assert [preset["name"] for preset in part.spec["presets"]] == ["five"]
    assert [control["name"] for control in part.spec["controls"] if not control["hidden"]] == ["n"]
    assert Doubler(part="five", n=2).params["kind"] == "b"
    assert Doubler().params.keys() == part.params.keys()
    with pytest.raises(ValueError, match=r"no part named “six”. Available parts: five\.$"):
        Doubler(part="six")


def test_without_a_widget_the_notebook_shows_the_title():
    doubler = Doubler()
    bundle = doubler._repr_mimebundle_()
    data = bundle[0] if isinstance(bundle, tuple) else bundle
    assert data["text/plain"] == "Doubler: an interactive panel. Run the cells above, then run this cell to see it."


def test_every_panel_gets_its_own_front_end_and_nothing_from_a_network():
    esm = breaker_panel()._esm
    assert "export default" in esm and "const picture" in esm
    assert not re.findall(r"https?://(?!www\.w3\.org)", esm)
    assert not re.search(r"^\s*import\b", esm, re.MULTILINE)


def test_the_shell_has_all_its_words_and_no_others():
    labels = panel.shell_labels()
    shell = "".join(path.read_text("utf-8") for path in KIT.glob("*.js"))
    assert set(re.findall(r"\blabels\.(\w+)", shell)) <= labels.keys()
    scripts = "".join(path.read_text("utf-8") for path in KIT.parent.rglob("*.js"))
    assert not [name for name in labels if not re.search(rf"\b{name}\b", scripts)]


@pytest.mark.parametrize("dark", [False, True])
@pytest.mark.parametrize("name", [*theme.OKABE_ITO, *theme.ROLES])
def test_marks_and_words_can_be_seen_on_the_ground(name, dark):
    ground = (theme.DARK if dark else theme.LIGHT)["ground"]
    assert theme.contrast(theme.mark_colour(name, dark), ground) >= theme.CONTRAST_MARK_MIN
    assert theme.contrast(theme.text_colour(name, dark), ground) >= theme.CONTRAST_TEXT_MIN
    for variable, minimum in ((name, theme.CONTRAST_MARK_MIN), (f"{name}-text", theme.CONTRAST_TEXT_MIN)):
        color = re.findall(rf"--fl-{variable}: (#\w+)", theme.css_variables())[dark]
        assert theme.contrast(color, ground) >= minimum


def test_contrast_is_that_of_the_standard():
    assert theme.contrast("#000000", "#FFFFFF") == pytest.approx(21)
    assert theme.contrast("#777777", "#FFFFFF") == pytest.approx(4.48, abs=0.01)
