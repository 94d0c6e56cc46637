"""A learner's work from an earlier release looks as it did. `compatibility/record_learner.py` describes the samples."""

import shutil
import sys

from faultlab.authoring.build import ROOT
from tests.browser.test_exercise_view import BACKUP, expect_marks, open_copy, open_step
from tests.browser.test_oncall import click
from tests.compatibility.releases import each_saved, read_json
from tests.journeys import expect

pytestmark = each_saved("learner")

FILL_STORAGE = """(stored) => {
  for (const [storage, entries] of Object.entries(stored)) Object.assign(window[storage], entries);
}"""


def test_an_exercise_keeps_its_steps_predictions_and_check_marks(saved, learner, running_lab, token, tmp_path):
    root = tmp_path / "clone"
    for name in ("course/en", f"exercises/en/{BACKUP}"):
        shutil.copytree(ROOT / name, root / name)
    (root / "work" / BACKUP).mkdir(parents=True)
    shutil.copy(saved / f"{BACKUP}.ipynb", root / "work" / BACKUP)
    with running_lab([sys.executable, "-m", "autograder.cli", "lab"], root, tmp_path) as lab:
        page = learner.new_page()
        page.goto(f"{lab.url}/?token={token}")
        page.locator(".fx-home").wait_for()
        exercise = open_copy(page, BACKUP)
        reaction = exercise.panel.locator(".fx-reaction:visible")
        open_step(exercise, "Task 1.", 1)
        expect(reaction).to_contain_text("✗ You predicted: 24")
        open_step(exercise, "Task 1.", 2)
        expect(reaction).to_contain_text("✓ You predicted: Higher")
        open_step(exercise, "Task 3.", 3)
        expect_marks(exercise, "✓", *"○" * 6)
        page.close()


def test_a_paused_drill_resumes_and_a_finished_one_still_counts(saved, visitor, site):
    # This page runs none of the site's scripts, so the next one is the first to see the old entries.
    visitor.route("**/blank.html", lambda route: route.fulfill(body="", content_type="text/html"))
    visitor.goto(f"{site}/blank.html")
    visitor.evaluate(FILL_STORAGE, read_json(saved / "drills.json"))
    visitor.goto(f"{site}/en/on-call.html")
    drill = visitor.locator(".fl-oncall")
    expect(drill.locator(".oc-log li")).to_contain_text(["Throttle tax-app"])
    drill.evaluate("(panel) => panel.faultlab.end({ guess: '' })")
    click(drill, "choose")
    expect(drill.locator('[data-action="easy"]')).to_contain_text("(1/")
