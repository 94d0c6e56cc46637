"""The panel of PACELC: points that stay, the frontier, the cut."""

from __future__ import annotations

from tests.panels import act_and_wait, choose_scenario, opened, output_of, press, show_view


def slide(panel, name: str, key: str) -> None:
    act_and_wait(panel, lambda: panel.locator(f'[data-control="{name}"] input').press(key))


def select(panel, name: str, value: str) -> None:
    act_and_wait(panel, lambda: panel.locator(f'[data-control="{name}"] select').select_option(value))


def check(panel, name: str, value: str) -> None:
    act_and_wait(panel, lambda: panel.locator(f'[data-control="{name}"] input[value="{value}"]').check(force=True))


def summary(panel) -> str:
    return panel.locator(".fl-summary").text_content()


def tried(panel) -> int:
    return panel.locator(".fl-pacelc-tried").count()


def test_what_was_tried_stays_and_the_best_are_joined(stage):
    panel = opened(stage, "pacelc_panel", "reveal=True")
    show_view(panel, "run")
    assert tried(panel) == 0 and panel.locator(".fl-pacelc-frontier[d^='M']").count() == 0
    for _step in range(3):
        slide(panel, "w", "ArrowRight")
    assert tried(panel) == 3
    assert panel.locator("path.fl-pacelc-frontier[d^='M']").count() >= 1
    choose_scenario(panel, "leader")
    assert tried(panel) == 4, "another scenario under the same conditions stands beside them"
    choose_scenario(panel, "home")
    assert tried(panel) == 0, "other clients cannot be compared"
    choose_scenario(panel, "at_once")
    assert tried(panel) == 4
    press(panel, "Clear 5 points").click()
    assert tried(panel) == 0 and not stage.complaints


def test_a_pale_point_is_taken_again_with_the_keys(stage):
    panel = opened(stage, "pacelc_panel", "reveal=True, w=3, r=2")
    show_view(panel, "run")
    slide(panel, "w", "Home")
    point = panel.get_by_role("button", name="W=3, R=2", exact=False)
    act_and_wait(panel, lambda: point.press("Enter"))
    panel.locator(".fl-summary", has_text="W=3, R=2.").wait_for()
    assert output_of(panel, "w") == "3" and "and 0% of reads are stale" in summary(panel) and not stage.complaints


def test_a_cut_shows_where_the_same_design_goes(stage):
    panel = opened(stage, "pacelc_panel", "reveal=True, route='all', on_cut='answer'")
    show_view(panel, "run")
    assert panel.locator("path.fl-pacelc-leads[d^='M']").count() == 0
    select(panel, "cut", "us")
    assert panel.locator("path.fl-pacelc-leads[d^='M']").count() == 1
    assert "us region is partitioned" in summary(panel) and panel.locator(".fl-pacelc-cut[d^='M']").count() == 2
    check(panel, "on_cut", "refuse")
    show_view(panel, "cluster")
    assert panel.locator("[data-shown=cluster]").get_by_text("rejected", exact=True).count() == 2, "us gets nothing"
    assert not stage.complaints
