"""The Raft panel: what stands beside the player, and what is added by hand."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, evaluate, opened, shared_scenario, show_view

SHOWN = """(p) => {
  const {player} = p.faultlab.ctx, {params} = p.faultlab,
    rows = [...p.querySelectorAll('.fl-log-row')];
  const texts = (row, wanted) => [...row.querySelectorAll(wanted)].map((t) => t.textContent.at(-1)).join(' ');
  return {
    index: player.index, pos: player.pos, faults: params.faults, asks: params.asks, story: params.story,
    terms: rows.map((row) => texts(row, '.fl-entry:not([data-gone])')),
    sure: rows.map((row) => row.querySelectorAll('.fl-entry:not([data-open])').length),
  };
}"""


def seek(panel, moment: float) -> dict:
    evaluate(panel, "(p, t) => p.faultlab.ctx.player.seekPos(t)", moment)
    return evaluate(panel, SHOWN)


def control(panel, name: str):
    return panel.locator(f'[data-control="{name}"]')


def test_the_logs_and_the_promises_follow_the_cursor(stage):
    panel = opened(stage, "raft_panel", 'preset="figure_8", flaw="5.4.2", reveal=True')
    before = seek(panel, 1.05)
    assert before["terms"] == ["1 2", "1 2", "1", "1", "1"] and before["sure"] == [1, 1, 1, 1, 1]
    middle = seek(panel, 2.05)
    assert middle["terms"] == ["1 2", "1 2", "1 2", "1", "1 3"]
    assert middle["sure"] == [2, 2, 2, 1, 1]
    assert seek(panel, 3.2)["terms"][1:] == ["1 3"] * 4
    show_view(panel, "findings")
    broken = panel.locator(".fl-pl-finding:has(.fl-pl-violated)")
    names = {one.get_attribute("data-finding") for one in broken.all()}
    assert names == {"Leader Completeness", "State Machine Safety", "Durability"}
    completeness = panel.locator('[data-finding="Leader Completeness"]')
    completeness.click()
    assert evaluate(panel, SHOWN)["pos"] == pytest.approx(2.92)
    violation = completeness.inner_text()
    assert "every new leader has all committed entries" in violation and "index 2" in violation
    assert "but E, the leader in term 5" in violation
    assert not stage.complaints


def test_clicking_a_row_of_the_timeline_chooses_its_node(stage):
    panel = opened(stage, "raft_panel", 'preset="stale_leader", reveal=True')
    show_view(panel, "run")
    panel.locator(".fl-rows-node").nth(2).click(position={"x": 12, "y": 30})
    assert panel.locator('[data-action="target"]').input_value() == "2"


def test_a_write_by_hand_is_added_shown_and_taken_away(stage):
    panel = opened(stage, "raft_panel", 'preset="old_term", reveal=True')
    seek(panel, 0.7)
    panel.locator('[data-action="target"]').select_option(label="node A")
    ask = panel.locator('[data-do="ask"]')
    assert ask.inner_text() == "Write x = 101"
    act_and_wait(panel, ask.click)
    shown = evaluate(panel, SHOWN)
    assert shown["asks"] == [{"at_s": shown["pos"], "node": "A"}] and shown["pos"] == pytest.approx(0.7, abs=0.01)
    assert ask.inner_text() == "Write x = 102"
    assert seek(panel, 0.75)["terms"][0] == "1 1"
    show_view(panel, "schedule")
    act_and_wait(panel, panel.get_by_role("button", name="write x = 101 to A").last.click)
    show_view(panel, "cluster")
    assert evaluate(panel, SHOWN)["asks"] == [] and seek(panel, 0.75)["terms"][0] == "1"
    assert not stage.complaints


def test_a_fault_by_hand_forks_the_run_and_the_logs_follow(stage):
    panel = opened(stage, "raft_panel", 'preset="free", reveal=True, seed=3')
    seek(panel, 1.2)
    leaders = panel.locator(".fl-node[data-lead] > text")
    leader = leaders.text_content()
    panel.locator('[data-action="target"]').select_option(str("ABCDE".index(leader)))
    act_and_wait(panel, panel.locator('[data-do="crash"]').click)
    seek(panel, 3)
    assert leaders.text_content() in set("ABCDE") - {leader}
    assert panel.locator(".fl-node[data-down]").count() == 1
    shared = shared_scenario(panel)
    assert shared["panel"] == "raft" and shared["params"]["faults"][0]["kind"] == "crash"
    assert not stage.complaints


@pytest.mark.thorough
def test_it_plays_and_keeps_its_height(stage):
    panel = opened(stage, "raft_panel", 'preset="figure_8", flaw="5.4.2", reveal=True')
    panel.locator('[data-action="speed"]').select_option("4")
    heights = panel.evaluate("""async (p) => {
      const seen = new Set(), {player} = p.faultlab.ctx, end = performance.now() + 15000;
      p.querySelector('[data-action="play"]').click();
      while (player.pos < 3.4 && performance.now() < end) {
        seen.add(Math.round(p.getBoundingClientRect().height));
        await new Promise(requestAnimationFrame);
      }
      p.querySelector('[data-action="play"]').click();
      return [player.pos, [...seen]];
    }""")
    assert heights[0] >= 3.4 and len(heights[1]) == 1
    assert not stage.complaints


def test_a_class_of_the_learners_is_played_also_one_that_raises(stage):
    more = """
from faultlab.models.raft import Raft

class Mine(Raft):
    pass

class Raises(Raft):
    def receive_vote(self, *args):
        raise RuntimeError("no")
"""
    panel = opened(stage, "raft_panel", 'Mine, preset="stale_leader", reveal=True', before=more)
    assert seek(panel, 2.9)["terms"] == ["1 2"] * 5
    assert control(panel, "flaw").count() == 0
    panel = opened(stage, "raft_panel", "Raises, reveal=True", before=more)
    assert "RuntimeError in on_message: no" in panel.locator(".fl-status").inner_text()
    seek(panel, 0.5)
    assert panel.locator(".fl-node[data-lead]").count() == 0, "no election is won"
    assert panel.locator(".fl-node[data-down]").count() >= 2
    assert not stage.complaints


def test_the_logs_are_told_in_words_too(stage):
    panel = opened(stage, "raft_panel", 'preset="stale_leader", reveal=True')
    show_view(panel, "run")
    seek(panel, 1.7)
    told = [row.get_attribute("aria-label") for row in panel.locator(".fl-rows-node").all()]
    assert told[:2] == ["A: leader, term 1; log: 1 1; commit index: 1", "B: leader, term 2; log: 1 2; commit index: 2"]


def test_each_bar_of_the_timeline_names_its_term(stage):
    panel = opened(stage, "raft_panel", 'preset="stale_leader", reveal=True')
    show_view(panel, "run")
    labels = panel.locator(".fl-raft-leader + text").all_text_contents()
    assert labels == ["leader, term 1", "leader, term 2"]
