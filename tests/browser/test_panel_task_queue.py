"""The panel of a task queue in real JupyterLab: the worker's death is dragged along its row."""

from __future__ import annotations

from tests.panels import drag, opened

COUNTS = "(p) => p.faultlab.view.mails.map((mails) => mails.length)"
SECOND_PX = "(p) => p.faultlab.ctx.x(1) - p.faultlab.ctx.x(0)"


def test_a_worker_that_is_dragged_to_die_when_all_is_done_costs_nobody_a_mail(notebook_page):
    panel = opened(notebook_page, "task_queue_panel", "reveal=True")
    assert panel.evaluate(COUNTS).count(0) == 1
    drag(panel, panel.get_by_role("slider", name="Worker C crash time"), 6 * panel.evaluate(SECOND_PX))
    assert panel.evaluate("(p) => p.faultlab.params.dies_s") == 10
    assert panel.evaluate(COUNTS) == [1] * 9
    assert not notebook_page.complaints
