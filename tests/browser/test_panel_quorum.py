"""The panel of N, W and R: every node and its buttons, and the two sets."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, choose_scenario, flaws, opened, press

GIVES_UP = """
from faultlab.widgets import quorum as module
whole = module.linearizable
def gives_up(history):
    module.linearizable = whole  # the next time it is as it was
    return whole(history, steps_max=1)
module.linearizable = gives_up
"""


def do(panel, name: str) -> None:
    act_and_wait(panel, press(panel, name).click)


def choose(panel, node: str) -> None:
    panel.locator(f'.fl-quorum-pick[aria-label^="Node {node}:"]').click()


def summary(panel) -> str:
    return panel.locator(".fl-summary").text_content()


def test_nodes_write_read_fail_and_come_back(stage):
    panel = opened(stage, "quorum_panel", "reveal=True, w=2, r=2, steps=[]")
    for node, action in (
        ("D", "Write value"),
        ("A", "Stop node"),
        ("E", "Read value"),
        ("A", "Restart node"),
        ("F", "Read value"),
    ):
        choose(panel, node)
        do(panel, f"{node}: {action}")
    do(panel, "Wait 0.5 s")
    assert panel.locator(".fl-node[data-down]").count() == 0
    assert "E reads 1" in summary(panel) and "F reads 1" in summary(panel)
    for _step in range(3):
        do(panel, "Undo")
    assert panel.locator(".fl-node[data-down]").count() == 1, "A is down again"
    do(panel, "Clear")
    assert "The quorums don't overlap" in summary(panel) and not stage.complaints


def test_a_node_is_chosen_with_the_keys(stage):
    panel = opened(stage, "quorum_panel", "reveal=True, steps=[]")
    node = panel.locator('.fl-quorum-pick[aria-label^="Node C:"]')
    node.press("Enter")
    assert node.get_attribute("aria-pressed") == "true" and press(panel, "C: Write value").is_visible()
    act_and_wait(panel, lambda: press(panel, "C: Write value").press("Enter"))
    assert "C writes 1 (quorum:" in summary(panel) and not stage.complaints


def test_who_is_in_both_sets_is_labeled(stage):
    panel = opened(stage, "quorum_panel", "reveal=True, w=2, r=2")
    shared = summary(panel).split("Nodes in both quorums: ")[1].split(".")[0].split(", ")
    assert panel.get_by_text("overlap", exact=True).count() == len(shared) >= 1
    choose_scenario(panel, "not_linearizable")
    assert panel.get_by_text("overlap", exact=True).count() == 0
    assert panel.get_by_text("✗ History isn't linearizable").is_visible()
    assert not stage.complaints


@pytest.mark.thorough
def test_a_checker_that_gave_up_is_not_said_to_have_found_an_error(stage):
    # One step of search is too few for two calls.
    panel = opened(stage, "quorum_panel", "w=2, r=2, reveal=True, steps=[write('A'), read('B')]", before=GIVES_UP)
    verdict = panel.locator("svg.fl-picture text", has_text="Linearizability unknown")
    assert verdict.count() == 1 and panel.locator("svg.fl-picture").locator(".fl-wrong").count() == 0
    assert "reached its search limit" in summary(panel) and not stage.complaints


@pytest.mark.parametrize("language", ["en", "ru"])
def test_many_calls_fit(stage, language):
    many = "n=5, w=5, r=3, steps=[write('A'), read('B')] * 8"
    panel = opened(stage, "quorum_panel", f"reveal=True, {many}", language=language)
    assert flaws(panel) == [] and not stage.complaints


def test_the_story_names_both_quorums(stage):
    panel = opened(stage, "quorum_panel", "reveal=True", simple=True)
    panel.evaluate("(p) => p.faultlab.guide.show()")
    assert sorted(panel.locator(".fl-tag text").all_text_contents()) == ["Read quorum", "Write quorum"]
