"""The election-time panel: it fills by itself, and its stroke reads the shares."""

from __future__ import annotations

from tests.panels import evaluate, opened
from tests.waiting import until

FULL = "(p) => p.faultlab.view.runs[0] === p.faultlab.view.runs[1]"


def filled(notebook, arguments: str = "reveal=True"):
    """The panel when everything has been run."""
    panel = opened(notebook, "elections_panel", arguments)
    until(panel.page, FULL, arg=panel.element_handle(), timeout=60_000)
    return panel


def test_the_curves_fill_by_themselves_and_nothing_moves_meanwhile(stage):
    call = "from faultlab.widgets import elections_panel\nelections_panel(runs=20, reveal=True, seed=77)"
    panel = stage.show(call, "panel")  # with the short slices that somebody sees
    heights, counts = panel.evaluate("""async (p) => {
      const seen = new Set(), counts = new Set(), end = performance.now() + 60000;
      while (p.faultlab.view.runs[0] < p.faultlab.view.runs[1] && performance.now() < end) {
        seen.add(Math.round(p.querySelector('.fl-views').getBoundingClientRect().height));
        counts.add(p.faultlab.view.runs[0]);
        await new Promise(requestAnimationFrame);
      }
      return [[...seen], counts.size];
    }""")
    assert len(heights) == 1 and counts > 5
    done, total = evaluate(panel, "(p) => p.faultlab.view.runs")
    assert done == total and panel.locator(".fl-status").inner_text() == ""
    assert not stage.complaints


def test_the_stroke_reads_the_shares_by_keyboard_without_python(stage):
    panel = filled(stage)
    stage.execute("panel.compute = None")
    knob = panel.get_by_role("slider", name="Time without a leader")
    shares = panel.locator(".fl-el-share")
    before = shares.all_text_contents()
    knob.focus()
    knob.press("Home")
    assert set(shares.all_text_contents()) == {"0%"}
    knob.press("End")
    assert "100%" in shares.all_text_contents() and knob.get_attribute("aria-valuetext") == "10,000 ms"
    for _step in range(7):
        knob.press("PageDown")
    assert shares.all_text_contents() != before
    assert not stage.complaints


def test_both_close_ups_share_one_time_scale(stage):
    panel = stage.show("from faultlab.widgets import elections_panel\nelections_panel(runs=20).complete()", "panel")
    panel.locator("button.fl-option").first.click()
    axes = []
    for index in (0, 2):
        evaluate(panel, "(p, i) => p.faultlab.guide.show(i)", index)
        axes.append(panel.locator(".fl-view .fl-axis text").all_text_contents())
    assert "100 ms" in axes[0] and axes[0] == axes[1]
