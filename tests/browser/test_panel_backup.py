"""The week of backups: the dragged moment, and copies damaged by key and mended by click."""

from __future__ import annotations

from tests.panels import act_and_wait, drag, opened, press


def test_the_moment_is_dragged_and_copies_are_damaged_and_mended(stage):
    panel = opened(stage, "backup_panel", "at=FRI + 20, speed=50, reveal=True")
    lost = panel.locator(".fl-view svg .fl-backup-loss")
    assert lost.all_text_contents() == ["20 h lost"] * 3
    first = press(panel, "Incremental backups, Mon, 100 GB: intact")
    first.press("ArrowRight")
    act_and_wait(panel, lambda: panel.page.keyboard.press("Enter"))
    assert lost.all_text_contents() == ["20 h lost", "116 h lost", "20 h lost"]
    act_and_wait(panel, press(panel, "Incremental backups, Tue, 5 GB: corrupt").click)
    assert lost.all_text_contents() == ["20 h lost"] * 3
    handle = panel.get_by_role("slider", name="Disk failure", exact=True)
    drag(panel, handle, -100)
    assert float(handle.get_attribute("aria-valuenow")) < 100
    act_and_wait(panel, lambda: handle.press("End"))
    assert handle.get_attribute("aria-valuetext") == "Sun 22:00" and lost.first.text_content() == "22 h lost"
    assert not stage.complaints
