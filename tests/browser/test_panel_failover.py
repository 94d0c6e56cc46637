"""The failover panel: bars whose ends are dragged, and an RTO that needs no kernel."""

from __future__ import annotations

from tests.panels import act_and_wait, drag, evaluate, opened


def test_the_end_of_a_bar_is_dragged_and_another_chain_becomes_the_critical_path(stage):
    panel = opened(stage, "failover_panel", "book='together', reveal=True")
    services = panel.get_by_role("slider", name="Step duration: Scale up")
    critical = "(p) => p.faultlab.view.rows.filter((row) => row.critical).map((row) => row.step)"
    assert "start applications" not in evaluate(panel, critical)
    drag(panel, services, 100)
    minutes = float(services.get_attribute("aria-valuenow"))
    assert minutes > 8
    assert "start applications" in evaluate(panel, critical)
    act_and_wait(panel, lambda: services.press("ArrowLeft"))
    assert float(services.get_attribute("aria-valuenow")) == minutes - 0.5
    assert not stage.complaints


def test_the_rto_is_dragged_without_a_kernel(stage):
    panel = opened(stage, "failover_panel", "reveal=True")
    shown = panel.locator("svg text", has_text="within RTO")
    before = shown.text_content()
    stage.execute("compute = panel.compute\npanel.compute = None")
    drag(panel, panel.get_by_role("slider", name="RTO", exact=True), 120)
    assert shown.text_content() != before
    stage.execute("panel.compute = compute")
