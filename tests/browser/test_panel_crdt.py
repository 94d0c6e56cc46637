"""The CRDT laboratory: replicas and messages that are told what to do, and the steps as time."""

from __future__ import annotations

import pytest

from tests.panels import act_and_wait, choose_scenario, flaws, opened, output_of, press, seen, show_view


def values_of(panel) -> list[str]:
    """What the three replicas show at the cursor."""
    return panel.locator("text.fl-crdt-value").all_text_contents()


def positions(panel) -> dict[str, str]:
    """At which state of the lattice each replica stands."""
    nodes = {}
    for node in panel.locator("g.fl-crdt-node").all():
        state = node.locator("text.fl-strong").first.text_content()
        nodes |= dict.fromkeys(node.locator("text.fl-crdt-badge-name").all_text_contents(), state)
    return nodes


def do(panel, *names: str) -> None:
    """Press these buttons; what a replica does begins with its name, and it is chosen first."""
    for name in names:
        if name[1:3] == ": ":
            press(panel, f"Replica {name[0]}").click()
        act_and_wait(panel, press(panel, name).click)


def test_every_button_does_what_it_says(stage):
    panel = opened(stage, "crdt_panel", "reveal=True, steps=[]")
    assert values_of(panel) == ["0", "0", "0"]
    do(panel, "A: +5", "B: −1", "C: +1")
    assert values_of(panel) == ["5", "-1", "1"]
    press(panel, "Replica A").press("Enter")
    act_and_wait(panel, lambda: press(panel, "Send A's state to B").press("Enter"))
    press(panel, "Replica B").click()
    do(panel, "Send B's state to C", "Duplicate message 1")
    # Delay is to deliver another one first.
    letters = panel.locator('[data-action="letter"]')
    assert letters.locator("option").all_text_contents() == ["1, A → B: 5", "2, B → C: -1", "3, A → B: 5"]
    letters.select_option("3")
    do(panel, "Deliver message 3")
    letters.select_option("2")
    do(panel, "Drop message 2")
    assert values_of(panel) == ["5", "4", "1"]
    do(panel, "Deliver message 1")
    assert values_of(panel) == ["5", "4", "1"], "the second arrival of the same state changes nothing"
    assert press(panel, "Deliver message").is_disabled()
    do(panel, "Sync all")
    assert values_of(panel) == ["5", "5", "5"]
    do(panel, "Undo")
    assert values_of(panel) == ["5", "4", "1"]
    do(panel, "Clear")
    assert values_of(panel) == ["0", "0", "0"] and not stage.complaints


def test_the_steps_are_the_time_and_a_new_one_in_the_past_replaces_the_future(stage):
    panel = opened(stage, "crdt_panel", "reveal=True")
    seq = panel.get_attribute("data-seq")
    show_view(panel, "lattice")
    assert positions(panel) == {"A": "3", "B": "⊔ 8", "C": "0"}
    back, time = panel.locator('[data-action="back"]'), panel.locator('[data-action="time"]')
    back.click()
    back.press("Enter")
    assert positions(panel)["B"] == "5"
    assert press(panel, "Deliver message 1").is_enabled(), "after four steps both messages are on their way"
    show_view(panel, "run")
    assert values_of(panel) == ["3", "5", "0"]
    time.press("Home")
    assert values_of(panel) == ["0", "0", "0"]
    time.press("ArrowRight")
    assert values_of(panel) == ["3", "0", "0"] and panel.get_attribute("data-seq") == seq
    do(panel, "C: +1")
    assert values_of(panel) == ["3", "0", "1"]
    stage.execute("assert [s['do'] for s in panel.params['steps']] == ['add', 'add']")
    assert not stage.complaints


def test_every_type_is_chosen_and_offers_only_what_it_can_do(stage):
    panel = opened(stage, "crdt_panel", "'GCounter', reveal=True")
    offers = {}
    select = panel.locator('[data-control="kind"] select')
    for kind in select.locator("option").all():
        value = kind.get_attribute("value")
        if value != select.input_value():
            act_and_wait(panel, lambda value=value: select.select_option(value))
        offers[value] = panel.get_by_role("button", name="A: ").all_text_contents()
        assert flaws(panel) == [], value
    assert offers["GCounter"] == ["+1", "+5"] and offers["PNCounter"] == ["+1", "+5", "−1"]
    assert offers["GSet"] == ["+ x", "+ y"] and offers["ORSet"] == ["+ x", "+ y", "− x", "− y"]
    assert offers["MVRegister"] == [":= x", ":= y", ":= z"] == offers["LWWRegister"]
    assert not stage.complaints


def test_the_clock_decides_who_wins_in_the_lww_register(stage):
    panel = opened(stage, "crdt_panel", "'LWWRegister', skew=2, steps=skewed(), reveal=True")
    assert values_of(panel) == ["y", "y", "y"], "x at 3 s by C's clock, y at 4 s by A's"
    act_and_wait(panel, lambda: panel.locator('[data-control="skew"] input').press("End"))
    assert output_of(panel, "skew") == "10\xa0s" and values_of(panel) == ["x", "x", "x"]
    act_and_wait(panel, lambda: panel.locator('[data-action="reset"]').click())
    assert values_of(panel) == ["y", "y", "y"]
    assert not stage.complaints


def test_that_an_update_changes_nothing_is_not_told_before_the_bet(stage):
    panel = opened(stage, "crdt_panel", "'LWWRegister', skew=8, steps=skewed()")
    crosses = panel.locator(".fl-crdt-step:has(.fl-wrong)")
    assert crosses.count() == 0
    panel.locator('[data-action="show"]').click()
    assert crosses.count() == 1 and not stage.complaints


def test_a_merge_that_is_no_join_is_seen_to_run_away(stage):
    panel = opened(stage, "crdt_panel", "reveal=True")
    show_view(panel, "lattice")
    ghosts = panel.locator("g.fl-crdt-ghost")
    assert ghosts.count() == 0
    choose_scenario(panel, "summed")
    assert ghosts.all_text_contents() == ["14", "17", "20"]
    assert "This merge isn't idempotent" in panel.locator("text.fl-wrong").text_content()
    assert not stage.complaints


@pytest.mark.thorough
@pytest.mark.parametrize("width", [690, 1280])
@pytest.mark.parametrize("language", ["en", "ru"])
def test_many_steps_and_many_waiting_messages_fit(stage, language, width):
    with seen(stage, width=width, height=2000):
        mixed = "[s for i in range(5) for s in (add('ABC'[i % 3], 'xyz'[i % 3], by=40 + i), send('A', 'B'), "
        mixed += "send('B', 'C'), deliver(2 * i + 1), add('C', 'y'))]"
        panel = opened(stage, "crdt_panel", f"reveal=True, steps={mixed}", language=language)
        select = panel.locator('[data-control="kind"] select')
        for kind in ("SummedCounter", "ORSetNaive", "MVRegister"):
            act_and_wait(panel, lambda kind=kind: select.select_option(kind))
            for view in ("lattice", "run"):
                show_view(panel, view)
                assert flaws(panel) == [], (kind, view)
                stage.screenshot(f"crdt-many-{language}-{width}-{kind}-{view}", panel)
        assert not stage.complaints


def test_a_summing_counter_is_one_pile_and_the_safe_merge_takes_a_maximum(stage):
    panel = opened(stage, "crdt_panel", "'SummedCounter', reveal=True", simple=True)
    panel.evaluate("(p) => p.faultlab.guide.show()")
    assert panel.get_by_text("Counted again: 3").is_visible()
    assert panel.locator("svg").get_by_text("From A").all_text_contents() == ["From A: max(3, 3) = 3"]
