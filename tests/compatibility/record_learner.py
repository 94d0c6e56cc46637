"""Record `learner/`: what a learner leaves behind in JupyterLab and on the site, by using the release's own pages.

3.3-backup.ipynb    a copy of the exercise with two predictions, and the workbench's verdicts on two scenarios
drills.json         the site's localStorage and sessionStorage, with one drill finished and another one paused
"""

import json
import shutil
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import Browser
from record import ROOT, write
from record_browser import chromium

from tests import cdn, site
from tests.browser import test_exercise_view as view
from tests.browser.conftest import TOKEN, Lab, running
from tests.browser.test_oncall import click
from tests.journeys import LAPTOP, PATIENCE_MS, expect


def work_on_exercise(browser: Browser, lab: Lab) -> Path:
    page = browser.new_context(viewport=LAPTOP).new_page()
    page.set_default_timeout(PATIENCE_MS)
    page.goto(f"{lab.url}/?token={TOKEN}")
    page.get_by_role("button", name="Start the course").wait_for()
    view.write_copy(lab, view.BACKUP, backup_plan=view.SURVIVES_A_DELETION)
    exercise = view.open_copy(page, view.BACKUP)
    view.open_step(exercise, "Task 1.", 1)
    exercise.panel.get_by_role("spinbutton", name="Your prediction").fill("24")
    page.keyboard.press("Enter")
    expect(exercise.panel.locator(".fx-reaction:visible")).to_contain_text("✗")
    view.open_step(exercise, "Task 1.", 2)
    exercise.panel.get_by_role("button", name="Higher").click()
    expect(exercise.panel.locator(".fx-reaction:visible")).to_contain_text("✓")
    view.open_step(exercise, "Task 3.", 2)
    exercise.panel.get_by_role("button", name="Open the workbench").click()
    expect(exercise.panel.locator(".wb-chips [data-met=false]")).to_have_count(1)
    view.expect_marks(exercise, "✓", "○", "○")
    view.close(page)
    return lab.root / "work" / view.BACKUP / f"{view.BACKUP}.ipynb"


def play_drills(browser: Browser, address: str) -> dict[str, dict[str, str]]:
    context = browser.new_context(viewport=LAPTOP)
    context.set_default_timeout(PATIENCE_MS)
    cdn.serve(context, address)
    page = context.new_page()
    drill = page.locator(".fl-oncall")
    page.goto(f"{address}/en/on-call.html#drill=easy&seed=1")
    click(drill, "start")
    drill.evaluate("(panel) => panel.faultlab.end({ guess: '' })")
    click(drill, "choose")
    click(drill, "expert")
    drill.locator('[data-command="throttle tax-app"]').click()
    click(drill, "play")
    return page.evaluate("({ localStorage: { ...localStorage }, sessionStorage: { ...sessionStorage } })")


def record(folder: Path) -> None:
    folder.mkdir()
    with tempfile.TemporaryDirectory() as temporary, chromium() as browser:
        home = Path(temporary)
        root = home / "clone"
        for name in ("course/en", "solutions", "exercises"):
            shutil.copytree(ROOT / name, root / name)
        with running([sys.executable, "-m", "autograder.cli", "lab"], root, home) as lab:
            notebook = json.loads(work_on_exercise(browser, lab).read_bytes())
        write(folder / f"{view.BACKUP}.ipynb", notebook)
        built = site.built(home / "site", "--only", "on-call")
        with site.served(built.parent) as origin:
            write(folder / "drills.json", play_drills(browser, f"{origin}/{site.PLACE}"))
