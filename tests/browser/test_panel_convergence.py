"""The panel of convergence: writes and a cut that are dragged, and pairs that are compared."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, choose_scenario, evaluate, flaws, opened, picture_of, press, seen
from tests.waiting import until


def summary(panel) -> str:
    return panel.locator(".fl-summary").text_content()


def writes(panel) -> list[dict]:
    return evaluate(panel, "(p) => p.faultlab.params.writes")


def choose(panel, preset: str) -> None:
    choose_scenario(panel, preset)


def test_a_write_is_made_at_the_cursor(stage):
    panel = opened(stage, "convergence_panel", "reveal=True, writes=[]")
    time = panel.locator('[data-action="time"]')
    box = time.bounding_box()
    time.click(position={"x": box["width"] / 4, "y": box["height"] / 2})
    act_and_wait(panel, press(panel, "Add a write on replica B").click)
    assert [(item["at"], item["value"]) for item in writes(panel)] == [("B", 1)]
    assert writes(panel)[0]["s"] == pytest.approx(5, abs=0.3) and "The replicas converged at" in summary(panel)
    act_and_wait(panel, press(panel, "Add a write on replica B").click)
    assert writes(panel)[1]["s"] == writes(panel)[0]["s"] + 0.5, "one beside the other"
    assert not stage.complaints


def test_a_write_is_moved_and_taken_away_with_the_keys(stage):
    panel = opened(stage, "convergence_panel", "writes=[write('A', 1, 1)]")
    act_and_wait(panel, lambda: press(panel, "Add a write on replica C").press("Enter"))
    assert writes(panel)[1] == {"at": "C", "s": 2, "value": 2}, "before the bet there is no cursor: a second later"
    handle = panel.get_by_role("slider", name="Write of 2 on replica C")
    act_and_wait(panel, lambda: handle.press("ArrowRight"))
    assert writes(panel)[1]["s"] == 2.25
    act_and_wait(panel, lambda: handle.press("Delete"))
    assert len(writes(panel)) == 1
    act_and_wait(panel, press(panel, "Add a write on replica B").click)
    act_and_wait(panel, press(panel, "Remove").click)
    assert [item["at"] for item in writes(panel)] == ["A"]
    act_and_wait(panel, press(panel, "Clear").click)
    assert writes(panel) == [] and not stage.complaints


def test_a_write_is_dragged(stage):
    panel = opened(stage, "convergence_panel", "reveal=True, writes=[write('A', 2, 1)]")
    box = panel.get_by_role("slider", name="Write of 1 on replica A").bounding_box()
    axis = panel.locator('[data-action="time"]').bounding_box()
    mouse = stage.page.mouse
    mouse.move(box["x"] + box["width"] / 2, box["y"] + 8)
    mouse.down()
    act_and_wait(panel, lambda: mouse.move(axis["x"] + axis["width"] / 2, box["y"] + 8, steps=4))
    mouse.up()
    until(panel.page, "(p) => p.faultlab.view.writes[0].s === 10", arg=panel.element_handle())
    assert len(writes(panel)) == 1 and not stage.complaints


def test_the_ends_of_the_cut_are_moved(stage):
    panel = opened(stage, "convergence_panel", "reveal=True, replicas=4")
    ends = panel.get_by_role("slider", name="Partition end")
    act_and_wait(panel, lambda: ends.press("End"))
    assert ends.get_attribute("aria-valuenow") == "20" and "A, B | C, D" in picture_of(panel)
    act_and_wait(panel, lambda: panel.get_by_role("slider", name="Partition start").press("PageUp"))
    cut = "(p) => [p.faultlab.params.cut_from, p.faultlab.params.cut_to]"
    assert evaluate(panel, cut) == [2, 20]
    act_and_wait(panel, lambda: ends.press("Home"))
    act_and_wait(panel, lambda: panel.get_by_role("slider", name="Partition start").press("PageUp"))
    assert evaluate(panel, cut) == [4, 4], "the beginning takes the end along"
    assert not stage.complaints


def test_a_pair_with_the_same_updates_is_marked_as_equal_or_not(stage):
    panel = opened(stage, "convergence_panel", "reveal=True")
    choose(panel, "primary")
    assert panel.locator(".fl-convergence-bad circle").count() == 2
    assert "doesn't guarantee strong" in summary(panel)
    choose(panel, "strong")
    assert panel.locator(".fl-convergence-good circle").count() == 2
    choose(panel, "last")
    assert "The replicas didn't converge" in summary(panel) and not stage.complaints


@pytest.mark.thorough
@pytest.mark.parametrize(("language", "width"), [("en", 1280), ("ru", 690)])
def test_six_replicas_and_many_writes_fit(stage, language, width):
    with seen(stage, width=width, height=2100):
        many = "[write('ABCDEF'[i % 6], i * 1.5, i + 1) for i in range(12)]"
        setup = "replicas=6, rule='primary', topology='all', cut_from=4, cut_to=14, loss=30"
        panel = opened(stage, "convergence_panel", f"reveal=True, {setup}, writes={many}", language=language)
        assert flaws(panel) == []
        stage.screenshot(f"convergence-{language}-many", panel)
        assert not stage.complaints
