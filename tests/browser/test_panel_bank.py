"""The bank's control room: what is pressed fails at the cursor, and failures are dragged and removed."""

from __future__ import annotations

from tests.panels import act_and_wait, drag, evaluate, opened, press

SLOW = "Inject fault: Slow fraud check"


def faults(panel) -> list[dict]:
    return evaluate(panel, "(p) => p.faultlab.params.faults")


def test_a_part_of_the_bank_fails_when_it_is_pressed_and_is_repaired_when_pressed_again(stage):
    panel = opened(stage, "bank_panel", "faults=[], reveal=True")
    evaluate(panel, "(p) => p.faultlab.seek(304)")
    act_and_wait(panel, press(panel, SLOW).click)
    assert faults(panel) == [{"kind": "slow fraud", "at_s": 300, "for_s": 180}]
    evaluate(panel, "(p) => p.faultlab.seek(400)")
    assert panel.get_by_text("✗ 0%").count() == 7
    act_and_wait(panel, lambda: press(panel, SLOW).press("Enter"))
    assert faults(panel) == [] and panel.get_by_text("✗ 0%").count() == 0


def test_failures_are_added_dragged_and_removed_and_all_parts_replaced_at_once(stage):
    panel = opened(stage, "bank_panel", "reveal=True")
    act_and_wait(panel, lambda: panel.locator('[data-action="add"]').select_option("cut"))
    dies, cut = faults(panel)
    drag(panel, panel.get_by_role("slider", name="Network partition: end time"), 60)
    assert faults(panel)[1]["for_s"] > cut["for_s"] + 60
    drag(panel, panel.get_by_role("slider", name="Primary crash: start time"), 60)
    assert faults(panel)[0]["at_s"] > dies["at_s"] + 60
    act_and_wait(panel, press(panel, "Remove fault: Primary crash").click)
    assert [one["kind"] for one in faults(panel)] == ["cut"]
    act_and_wait(panel, panel.locator('[data-do="new"]').click)
    assert panel.locator(".fl-toggle input:checked").count() == 5
    assert not stage.complaints
