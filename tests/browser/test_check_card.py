"""What a learner sees when a check of a protocol fails: the sentence, and the shortest schedule in the player."""

from __future__ import annotations

import pytest

from tests.answers import code_of

CODE = """
import faultlab
faultlab.use_language("{language}")
from faultlab.checks import check
from faultlab.models.raft import Raft

class Forgetful(Raft):
    def save(self, ctx):
        super().save(ctx)
        del ctx.disk["voted_for"]

check("raft.vote_kept", Forgetful)
"""


@pytest.mark.parametrize(("language", "wrong"), [("en", "failed"), ("ru", "не зачтено")])
def test_a_failed_check_plays_the_schedule_that_breaks_the_protocol(notebook_page, language, wrong):
    notebook = notebook_page
    notebook.put(CODE.format(language=language), errors=True)
    card = notebook.page.locator(".fl-card")
    assert wrong in card.inner_text()
    player = card.frame_locator("iframe")
    caption = player.locator(".fl-caption")
    opened = caption.inner_text()
    player.locator("[data-step]").first.click()
    assert caption.inner_text() != opened
    for button in ("[data-step] >> nth=-1", '[data-action="explore"]', '[data-view="messages"]'):
        player.locator(button).click()
        assert player.locator("html").evaluate("(page) => page.scrollHeight - page.clientHeight") == 0
    assert player.locator(".fl-pl-verdicts").inner_text()
    notebook.screenshot(f"card-{language}", card)
    card.locator("summary").nth(1).click()
    assert "voted_for" in card.locator("pre").first.inner_text()
    assert not [text for text in notebook.complaints if "sandbox" not in text.lower()]


def test_the_player_in_a_card_follows_the_notebooks_theme(notebook_page):
    notebook_page.put(CODE.format(language="en"), errors=True)
    page, player = notebook_page.page, notebook_page.page.frame_locator(".fl-card iframe")
    # Playwright's own color scheme would override the one that the frame inherits.
    page.emulate_media(color_scheme="no-override")
    try:
        for light in ("false", "true"):
            page.evaluate("(light) => { document.body.dataset.jpThemeLight = light; }", light)
            player.locator(f'html[data-jp-theme-light="{light}"]').wait_for()
    finally:
        page.emulate_media(color_scheme="light")


def test_an_untrusted_card_asks_for_a_rerun_where_the_player_was(notebook_page):
    notebook_page.put(CODE.format(language="en"), errors=True)
    page, line = notebook_page.page, "Run the cells above, then run this cell to see the trace."
    assert line not in page.locator(".fl-card").inner_text()
    page.evaluate("() => { jupyterapp.shell.currentWidget.content.widgets[0].model.trusted = false }")
    page.locator(".fl-card iframe").wait_for(state="detached")
    assert line in page.locator(".fl-card").inner_text()


def test_the_snippet_on_a_card_reproduces_its_failure(notebook_page):
    setup = f"""
import faultlab
faultlab.use_language("en")
from faultlab.checks import check
{code_of("3.2-resilience/breaker", "one_too_late")}
"""
    notebook_page.put(setup + 'check("breaker.threshold", CircuitBreaker)', errors=True)
    card = notebook_page.page.locator(".fl-card")
    message = card.locator("p").first.inner_text()
    card.locator("summary").last.click()
    snippet = card.locator("pre").last.inner_text()
    assert "expected 'OPEN', got 'CLOSED'" in message and "case=" in snippet
    notebook_page.put(setup + snippet, errors=True)
    assert card.locator("p").first.inner_text() == message
