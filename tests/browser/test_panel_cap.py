"""The CAP panel: the cut moved by pointer and by keys, calls by hand, and lanes."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, drag, evaluate, opened, shared_scenario, show_view

SHOWN = """(p) => {
  const {player} = p.faultlab.ctx, {params} = p.faultlab, rows = [...p.querySelectorAll('.fl-rows-node')];
  const line = (row, i) => row.querySelectorAll(':scope > g > g > text')[i]?.textContent;
  return {
    index: player.index, pos: player.pos, faults: params.faults, ops: params.ops,
    values: rows.map((row) => line(row, 0)), sides: rows.map((row) => line(row, 2)),
    bars: [...p.querySelectorAll('.fl-cap-bar[role=button]')].map((g) => g.querySelector('text').textContent),
    cuts: p.faultlab.view.cap.cuts.map((c) => [c.text, c.from_s, c.to_s]),
  };
}"""


def timeline(page, arguments: str, before: str = ""):
    panel = opened(page, "cap_panel", arguments, before=before)
    show_view(panel, "run")
    return panel


def seek(panel, moment: float) -> dict:
    evaluate(panel, "(p, t) => p.faultlab.ctx.player.seekPos(t)", moment)
    return evaluate(panel, SHOWN)


def test_the_nodes_and_the_lanes_follow_the_cursor(stage):
    panel = timeline(stage, 'preset="ap_heal", reveal=True')
    before = seek(panel, 1.0)
    assert before["values"] == ["x = 1"] * 5 and set(before["sides"]) == {"no partition"}
    during = seek(panel, 4.0)
    assert during["values"] == ["x = 3"] * 3 + ["x = 2"] * 2
    assert during["sides"] == ["has quorum"] * 3 + ["no quorum"] * 2
    after = seek(panel, 7.0)
    assert after["values"] == ["x = 2"] * 5
    assert [bar for bar in after["bars"] if bar.startswith("⚠")] == ["⚠ x=3 (later lost)", "⚠ x=2", "⚠ x→2 (stale)"]
    assert not stage.complaints


def test_the_cut_is_dragged_in_time_and_between_lanes_and_moved_with_keys(notebook_page):
    panel = timeline(notebook_page, 'preset="majority", reveal=True')
    handles = panel.locator(".fl-cap-handle:visible")
    a_second = evaluate(panel, "(p) => { const {x} = p.faultlab.ctx; return x(1) - x(0); }")
    drag(panel, handles.nth(1), -a_second, 0)
    assert evaluate(panel, SHOWN)["cuts"][0][1:] == [1.5, pytest.approx(4.0, abs=0.1)]
    drag(panel, handles.nth(0), a_second / 2, 0)
    assert evaluate(panel, SHOWN)["cuts"][0][1] == pytest.approx(2.0, abs=0.1)
    drag(panel, handles.nth(2), 0, -82)
    assert evaluate(panel, SHOWN)["cuts"][0][0] == "A B | C D E"
    before = seek(panel, 1.0)["index"]
    act_and_wait(panel, lambda: handles.nth(2).press("ArrowLeft"))
    shown = evaluate(panel, SHOWN)
    assert shown["cuts"][0][0] == "A | B C D E" and shown["index"] == before, "the player does not step as well"
    assert handles.nth(2).get_attribute("aria-valuetext") == "after node A"
    assert not notebook_page.complaints


def test_a_cut_without_an_end_is_healed_by_dragging_its_end(stage):
    unhealed = 'faults=partition("A B | C D E", 2.0), until_s=6, reveal=True'
    panel = timeline(stage, unhealed, before="from faultlab.sim.faults import partition")
    assert evaluate(panel, SHOWN)["cuts"] == [["A B | C D E", 2, 6]]
    end = panel.locator(".fl-cap-handle:visible").nth(1)
    act_and_wait(panel, lambda: end.press("ArrowLeft"))
    act_and_wait(panel, lambda: end.press("PageDown"))
    shown = evaluate(panel, SHOWN)
    assert [f["kind"] for f in shown["faults"]] == ["partition", "heal"] and shown["cuts"][0][2] < 5.9
    assert not stage.complaints


def test_a_write_and_a_read_by_hand_are_made_shown_and_taken_away(stage):
    panel = timeline(stage, 'preset="ap_cut", reveal=True')
    seek(panel, 2.45)
    panel.locator('[data-action="target"]').select_option(label="node D")
    write = panel.locator('[data-do="write"]')
    assert write.inner_text() == "Write 3" and write.get_attribute("aria-label").startswith(
        "Write x = 3 on node D at 2.45 s"
    )
    act_and_wait(panel, write.click)
    shown = evaluate(panel, SHOWN)
    assert shown["ops"][-1] == {"at_s": 2.45, "node": "D", "do": "write", "value": 3} and shown["pos"] == 2.45
    assert seek(panel, 2.46)["values"][3] == "x = 3"
    panel.locator('[data-do="read"]').focus()
    act_and_wait(panel, lambda: panel.page.keyboard.press("Enter"))
    assert evaluate(panel, "(p) => p.faultlab.view.cap.ops[3].text") == "x→3", "in the order of time"
    assert len(evaluate(panel, SHOWN)["bars"]) == 7
    shared = shared_scenario(panel)
    assert shared["panel"] == "cap" and len(shared["params"]["ops"]) == 7
    panel.locator('[data-action="close"]').first.click()
    show_view(panel, "schedule")
    for _call in range(2):
        act_and_wait(panel, panel.locator("[data-remove]").last.click)
    show_view(panel, "run")
    assert len(evaluate(panel, SHOWN)["bars"]) == 5
    bar = panel.get_by_role("button", name="Request to node B: ⚠ x=2").first
    bar.focus()
    panel.page.keyboard.press("Enter")
    assert evaluate(panel, SHOWN)["pos"] == 2.0 and not evaluate(panel, "(p) => p.faultlab.ctx.player.runner.playing")
    assert not stage.complaints


@pytest.mark.thorough
def test_a_class_of_the_learners_is_played_also_one_that_raises(stage):
    more = """
from faultlab.models.cap_register import CPRegister

class Mine(CPRegister):
    pass

class Raises(CPRegister):
    def on_request(self, ctx, request, call):
        raise RuntimeError("no")
"""
    panel = timeline(stage, "Mine, reveal=True", before=more)
    assert panel.locator('[data-control="register"] option:checked').text_content() == "Mine"
    assert seek(panel, 3.0)["values"] == ["x = 2"] * 3 + ["x = 1"] * 2
    panel = timeline(stage, "Raises, reveal=True", before=more)
    assert "RuntimeError in on_request: no" in panel.locator(".fl-status").inner_text()
    assert set(seek(panel, 1.0)["values"]) == {"x = ∅"} and evaluate(panel, SHOWN)["sides"][0] == "crashed"
    assert not stage.complaints


@pytest.mark.thorough
def test_it_plays_and_keeps_its_height(stage):
    panel = timeline(stage, 'preset="ap_heal", reveal=True')
    panel.locator('[data-action="speed"]').select_option("4")
    heights = panel.evaluate("""async (p) => {
      const seen = new Set(), {player} = p.faultlab.ctx, end = performance.now() + 15000;
      p.querySelector('[data-action="play"]').click();
      while (player.pos < 7.5 && performance.now() < end) {
        seen.add(Math.round(p.getBoundingClientRect().height));
        await new Promise(requestAnimationFrame);
      }
      p.querySelector('[data-action="play"]').click();
      return [player.pos, [...seen]];
    }""")
    assert heights[0] >= 7.5 and len(heights[1]) == 1
    assert not stage.complaints
