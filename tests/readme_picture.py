"""Take the README's picture of a chapter in JupyterLab, in both languages: `python -m tests.readme_picture`."""

import io
import shutil
import sys
import tempfile
from pathlib import Path

from PIL import Image
from playwright.sync_api import sync_playwright

from faultlab.i18n import LANGUAGES
from tests import reading
from tests.browser.conftest import CHROMIUM_OPTIONS, TOKEN, running
from tests.journeys import PATIENCE_MS
from tests.workshop import ROOT, chromium

WINDOW = {"width": 1200, "height": 980}
PANEL = 'preset="stale_leader"'
STEP = 3
PLAYBACK_MS = 4000


def picture_of(page):
    page.locator('.fx-home [data-key="3.5-consensus"]').click()
    page.locator(".fl-panel").first.wait_for()
    index = reading.index_of(page, PANEL)
    reading.reach(page, index)
    panel = reading.code_cell(page, index).locator(".fl-panel")
    panel.locator("button.fl-option").first.click()
    panel.locator("[data-step]").nth(STEP).click()
    page.wait_for_timeout(PLAYBACK_MS)
    panel.evaluate("(panel) => { document.activeElement.blur(); panel.scrollIntoView({ block: 'end' }); }")
    page.mouse.move(60, 400)
    page.mouse.wheel(0, 12)
    page.wait_for_timeout(500)
    return Image.open(io.BytesIO(page.screenshot())).convert("RGB")


def main():
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium(), args=CHROMIUM_OPTIONS)
        for language in LANGUAGES:
            with tempfile.TemporaryDirectory() as root, tempfile.TemporaryDirectory() as home:
                for folder in (f"course/{language}", "exercises"):
                    shutil.copytree(ROOT / folder, Path(root, folder))
                command = [sys.executable, "-m", "autograder.cli", "--language", language, "lab"]
                with running(command, Path(root), Path(home)) as lab, browser.new_page(viewport=WINDOW) as page:
                    page.set_default_timeout(PATIENCE_MS)
                    page.goto(f"{lab.url}/?token={TOKEN}")
                    picture = picture_of(page).quantize(256, Image.Quantize.MAXCOVERAGE, kmeans=3)
                    picture.save(ROOT / f"docs/chapter-{language}.png", optimize=True)


if __name__ == "__main__":
    main()
