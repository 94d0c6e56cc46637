"""The cart in two regions: a cut, changes on both sides, the merge three times, and its diagram."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, flaws, opened, press


def do(panel, name: str) -> None:
    act_and_wait(panel, press(panel, name).click)


def summary(panel) -> str:
    return panel.locator(".fl-summary").text_content().replace("\xa0", " ")


def card(panel, merge: str) -> str:
    """What the picture says about a merge: its card, and the notes from its own onward."""
    own = panel.locator(f"g:has(> .fl-cm-card):has-text('{merge}') text").all_text_contents()
    notes = " ".join(panel.locator("text.fl-answer").all_text_contents())
    return " ".join([*own, notes.partition(merge)[2]])


def test_both_sides_change_a_cut_cart_and_the_link_is_healed(stage):
    panel = opened(stage, "cart_merge_panel", "reveal=True, steps=[start('ABC')]")
    do(panel, "Disconnect")
    do(panel, "US-East: D")
    do(panel, "EU-West: B")
    assert "still partitioned" in summary(panel) and "US-East: A B C D. EU-West: A C." in summary(panel)
    assert "Version vector: US\xa03, EU\xa01" in card(panel, "Union"), "nothing is merged: the last version is shown"
    do(panel, "Reconnect")
    assert "Union (Dynamo): A B C D. Back after deletion: B." in summary(panel)
    assert "OR-Set: A C D. Every edit is kept." in summary(panel)
    assert "Last writer wins: A C. Lost items: D." in summary(panel)
    assert panel.locator(".fl-cm-back").count() == 1 and panel.locator(".fl-cm-lost").count() == 1
    do(panel, "EU-West: B")
    assert panel.locator(".fl-cm-back").count() == 0
    do(panel, "Resend messages")
    assert "Union (Dynamo): A C D. Every edit is kept." in summary(panel) and not stage.complaints


def test_before_the_bet_the_buttons_do_not_tell_what_is_in_the_carts(stage):
    panel = opened(stage, "cart_merge_panel")
    items = panel.locator('[data-do^="us"], [data-do^="eu"]').all()
    assert len(items) == 12 and all(one.is_disabled() and one.get_attribute("aria-pressed") == "false" for one in items)
    panel.locator('[data-action="show"]').click()
    assert press(panel, "US-East: C").get_attribute("aria-pressed") == "true"
    assert press(panel, "US-East: F").get_attribute("aria-pressed") == "false"


def test_the_versions_of_the_diagram_are_gone_through_with_the_arrow_keys(stage):
    steps = "[start('ABC'), cut(), add('us', 'D'), remove('eu', 'B'), heal()]"
    panel = opened(stage, "cart_merge_panel", f"reveal=True, steps={steps}")
    press(panel, "Version 2: Initial cart").press("ArrowDown")
    first = press(panel, "Version 3: US-East, +D")
    assert first.get_attribute("aria-pressed") == "true"
    assert "D·US4. Version vector: US\xa04, EU\xa00" in card(panel, "OR-Set")
    first.press("ArrowRight")
    assert press(panel, "Version 4: EU-West, −B").evaluate("(node) => node === document.activeElement")
    press(panel, "Version 4: EU-West, −B").press("ArrowDown")
    press(panel, "Version 5: merge").press("ArrowDown")
    assert press(panel, "Version 5: merge").get_attribute("aria-pressed") == "true", "there is none after it"
    assert "Version vector: US\xa04, EU\xa01" in card(panel, "Union")
    press(panel, "Version 5: merge").click()
    assert "Back after deletion: B" in card(panel, "Union"), "what the merge made is there again"
    assert panel.locator(".fl-cm-version[aria-pressed=true]").count() == 0 and not stage.complaints


ROUNDS = """[start('ABC'), cut(), add('us', 'D'), remove('eu', 'B'), heal(), cut(), remove('us', 'B'), add('us', 'E'),
  add('eu', 'F'), remove('eu', 'C'), add('eu', 'C'), remove('us', 'C')"""


@pytest.mark.thorough
@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize("end", ["]", ", heal(), again(), add('eu', 'B'), again()]"])
def test_a_second_cut_fits_too(stage, language, end):
    panel = opened(stage, "cart_merge_panel", f"reveal=True, skew=-12, steps={ROUNDS}{end}", language=language)
    assert flaws(panel) == []
    panel.locator(".fl-cm-version").first.click()
    assert flaws(panel) == [], "with a version"
    assert not stage.complaints
