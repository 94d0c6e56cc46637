"""The panel of MapReduce: a worker dies where its row is dragged, or not at all."""

from __future__ import annotations

from tests.panels import drag, evaluate, opened

LOST = "(p) => p.faultlab.view.bars.filter((bar) => bar[5] === 'wasted').length"


def test_a_worker_that_is_dragged_to_die_takes_its_map_results_along(stage):
    panel = opened(stage, "map_reduce_panel", "speed_percent=100, reveal=True")
    death = panel.get_by_role("slider", name="Worker D crash time")
    assert (evaluate(panel, LOST), death.get_attribute("aria-valuetext")) == (0, "No crash")
    drag(panel, death, evaluate(panel, "(p) => p.faultlab.ctx.x(13) - p.faultlab.ctx.x(40)"))
    assert evaluate(panel, "(p) => p.faultlab.params.dies_s") == 13
    assert evaluate(panel, LOST) == 4
    drag(panel, death, 600)
    assert death.get_attribute("aria-valuetext") == "No crash"
    assert not stage.complaints
