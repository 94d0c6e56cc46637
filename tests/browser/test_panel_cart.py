"""The cart on phone and tablet: both shop, offline too, and the customer settles a conflict."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, flaws, opened, press


def do(panel, name: str) -> None:
    act_and_wait(panel, press(panel, name).click)


def summary(panel) -> str:
    return panel.locator(".fl-summary").text_content().replace("\xa0", " ")


def choose(panel, row: str) -> None:
    """Press an item on the screen of a device: the buttons are about it from then on."""
    panel.locator(f'.fl-cart-row[aria-label^="{row} "]').click()


def test_two_devices_shop_offline_and_meet(stage):
    panel = opened(stage, "cart_panel", "reveal=True, merge='counter', steps=[]")
    for name in (
        "Phone: increase the quantity of milk",
        "Phone: online",
        "Tablet: online",
        "Phone: increase the quantity of milk",
    ):
        do(panel, name)
    choose(panel, "Tablet: milk")
    do(panel, "Tablet: increase the quantity of milk")
    choose(panel, "Tablet: tea")
    do(panel, "Tablet: increase the quantity of tea")
    do(panel, "Tablet: decrease the quantity of tea")
    assert "Not synced" in panel.locator("svg.fl-picture").first.text_content()
    assert "Phone: milk ×2" in summary(panel) and "Tablet: milk ×2" in summary(panel)
    do(panel, "Phone: online")
    do(panel, "Tablet: online")
    assert "Phone: milk ×3 (as expected). Tablet: milk ×3" in summary(panel)
    choose(panel, "Phone: milk")
    do(panel, "Phone: remove milk")
    assert "Phone: empty" in summary(panel) and "Tablet: empty" in summary(panel)
    assert not stage.complaints


def test_an_item_is_chosen_with_the_keys_and_its_quantity_is_set(stage):
    panel = opened(stage, "cart_panel", "reveal=True, merge='every', steps=[]")
    row = panel.locator('.fl-cart-row[aria-label^="Phone: tea "]')
    row.press("Enter")
    assert row.get_attribute("aria-pressed") == "true"
    quantity = panel.locator('select[data-action="set"]')
    for n in ("7", "7", "2"):
        act_and_wait(panel, lambda n=n: quantity.select_option(n))
        assert f"Phone: tea ×{n}" in summary(panel) and quantity.input_value() == "", "ready for the next one"
    assert "3 of 24 steps" in panel.locator(".fl-actions").inner_text() and not stage.complaints


def test_the_customer_settles_a_conflict_on_one_device_and_the_other_hears_of_it(stage):
    panel = opened(stage, "cart_panel", "merge='every', steps=both_set()")
    answer = press(panel, "Tablet: set the quantity of milk to 3")
    assert answer.count() == 0, "that they ask is the answer to the bet"
    panel.locator('[data-action="show"]').click()
    assert "Unresolved conflicts: 2" in summary(panel)
    do(panel, "Tablet: set the quantity of milk to 3")
    assert answer.count() == 0
    assert "Phone: milk ×3" in summary(panel) and "Unresolved conflicts: 0" in summary(panel)
    do(panel, "Undo")
    do(panel, "Phone: set the quantity of milk to 0")
    assert "Phone: empty" in summary(panel) and not stage.complaints


@pytest.mark.thorough
@pytest.mark.parametrize("language", ["en", "ru"])
def test_many_changes_fit(stage, language):
    steps = "[offline('phone'), *[add('phone', item, 3) for item in ITEMS * 7]]"
    panel = opened(stage, "cart_panel", f"reveal=True, merge='every', skew=-20, steps={steps}", language=language)
    assert flaws(panel) == [] and not stage.complaints


def test_the_story_ends_with_as_many_cartons_as_each_cart_holds(stage):
    panel = opened(stage, "cart_panel", "reveal=True", simple=True)
    panel.evaluate("(p) => p.faultlab.guide.show()")
    assert panel.locator(".fl-cart-server .fl-cart-item").count() == 2
    assert panel.get_by_text("Wanted milk ×3, got ×2").is_visible()
