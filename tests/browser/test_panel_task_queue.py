"""The panel of a task queue: the worker's death is dragged along its row."""

from __future__ import annotations

from tests.panels import drag, evaluate, opened

COUNTS = "(p) => p.faultlab.view.mails.map((mails) => mails.length)"
SECOND_PX = "(p) => p.faultlab.ctx.x(1) - p.faultlab.ctx.x(0)"


def test_a_worker_that_is_dragged_to_die_when_all_is_done_costs_nobody_a_mail(stage):
    panel = opened(stage, "task_queue_panel", "reveal=True")
    assert evaluate(panel, COUNTS).count(0) == 1
    drag(panel, panel.get_by_role("slider", name="Worker C crash time"), 6 * evaluate(panel, SECOND_PX))
    assert evaluate(panel, "(p) => p.faultlab.params.dies_s") == 10
    assert evaluate(panel, COUNTS) == [1] * 9
    assert not stage.complaints
