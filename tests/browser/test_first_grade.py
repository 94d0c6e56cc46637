"""From `make lab` to a first win and a first grade, using only what's on the screen. The tests run in order."""

import json
import re
import shutil
import sys

import nbformat
import pytest

from faultlab.authoring.build import ROOT
from tests import axe
from tests.answers import code_of
from tests.browser.typist import wait_for
from tests.journeys import PATIENCE_MS, ExercisePage, NotebookPage, expect, tune_the_bulkheads
from tests.waiting import calmed

pytestmark = pytest.mark.sandbox
NAME = "3.2-resilience"
WRONG, RIGHT = (code_of(f"{NAME}/breaker", answer) for answer in ("one_too_late", "event_log"))
TWO_STEPS = code_of(f"{NAME}/breaker", "unlimited_probes").replace("ticket != self._period", "False")
# Keeps what the sidebar shows for the current step while the rest of its task is still being checked.
WATCH_EARLY_RESULTS = """() => new MutationObserver((changes) => {
  const added = changes.flatMap(({ addedNodes }) => [...addedNodes]);
  window.earlyResults += added.find((node) => node.matches?.(".fx-early"))?.textContent;
}).observe(document.querySelector(".fx-tasks"), { subtree: true, childList: true })"""


@pytest.fixture(scope="module")
def course(tmp_path_factory, running_lab):
    root = tmp_path_factory.mktemp("clone")
    for folder in ("course/en", "course/ru"):
        shutil.copytree(ROOT / folder, root / folder)
    (root / "solutions").mkdir()
    for name in (NAME, "3.3-backup", "3.4-disaster-recovery", "3.8-operations"):
        shutil.copy(ROOT / f"solutions/{name}.md", root / "solutions")
        for folder in (f"exercises/en/{name}", f"exercises/ru/{name}"):
            shutil.copytree(ROOT / folder, root / folder)
    with running_lab([sys.executable, "-m", "autograder.cli", "lab"], root, tmp_path_factory.mktemp("home")) as lab:
        yield lab


@pytest.fixture(scope="module")
def page(course, browser, token):
    failures = []
    with calmed(browser.new_context(viewport={"width": 1366, "height": 800})) as context:
        context.set_default_timeout(PATIENCE_MS)
        context.on("weberror", lambda failure: failures.append(str(failure.error)))
        opened = context.new_page()
        opened.goto(f"{course.url}/?token={token}")
        yield opened
    assert failures == []


def submissions(course):
    return sorted(course.root.glob(f"grading/exchange/*/inbound/*/{NAME}.ipynb"))


def go_home(page):
    page.get_by_role("button", name="Home", exact=True).click()
    return page.locator(".fx-home")


def test_start_shows_the_bug_and_one_edit_fixes_it(page, photograph):
    page.get_by_role("button", name="Start the course").click()
    tour = NotebookPage(page)
    cell = tour.cell("def pay")
    expect(cell.locator(".jp-OutputArea")).to_contain_text("✗")
    # This replaces the whole cell, including the call that checks it.
    answer = "def pay(bank, key, customer, amount):\n    return receipts.get({0}) or receipts.setdefault({0}, {1})"
    tour.write(cell, answer.format("key", "bank.charge(customer, amount)"))
    page.keyboard.press("Shift+Enter")
    expect(cell.locator(".jp-OutputArea")).to_contain_text("the same key as Ann's")
    cell.get_by_role("button", name="Revert changes").click()
    expect(cell.locator(".cm-content")).not_to_contain_text("setdefault")
    tour.write(cell, answer.format("(customer, key)", "bank.charge(customer, amount)"))
    page.keyboard.press("Shift+Enter")
    expect(cell.locator(".jp-OutputArea")).to_contain_text("✓")
    expect(cell.locator(".cm-content")).to_be_focused()
    expect(page.get_by_role("button", name="Try a graded exercise")).to_be_visible()
    page.keyboard.insert_text("\n" * 12)
    page.get_by_role("button", name="Check my fix").click()
    expect(cell.locator(".cm-content")).to_be_focused()
    expect(page.get_by_role("button", name="Try a graded exercise")).to_be_in_viewport(ratio=1)
    home = go_home(page)
    expect(home.locator(".fx-next")).to_have_text("Continue3.2 Resilience patterns")
    assert "Course total" not in home.inner_text()
    photograph(page, "first-home")
    assert axe.violations(page.main_frame, ".fx-home") == []
    home.get_by_role("button", name="Русский").click()
    expect(page.locator("#jp-MainMenu")).to_contain_text("Файл")
    expect(home.locator(".fx-path")).to_contain_text("Мало времени?")
    home.get_by_role("button", name="English").click()
    expect(page.locator("#jp-MainMenu")).to_contain_text("File")
    expect(home.locator(".fx-path li")).to_have_count(3)


def test_two_clicks_lead_from_the_home_screen_to_a_grade_of_unsaved_work(page, course, photograph):
    page.locator(".fx-chapters > li", has_text="3.2").get_by_role("button", name="Exercise").click()
    exercise = ExercisePage(page)
    expect(exercise.tasks.locator("b + small")).to_have_text(["Not started"] * 6)
    expect(exercise.tasks.nth(3).locator(".fx-ungraded").last).to_contain_text("The next sale")
    expect(exercise.code.filter(has_text='check("').filter(visible=True)).to_have_count(0)
    expect(exercise.code.filter(visible=True)).to_have_text([re.compile("def redis_retryable")])
    expect(exercise.panel.get_by_text("Redis is starting up").filter(visible=True)).to_have_count(1)
    exercise.write(exercise.cell("class CircuitBreaker"), WRONG)
    page.evaluate(WATCH_EARLY_RESULTS)
    exercise.button.dblclick()
    exercise.expect_score("37", "Graded")
    assert "expected 'OPEN', got 'CLOSED'" in page.evaluate("window.earlyResults")
    assert len(submissions(course)) == 1 and "is done" not in exercise.results.inner_text()
    expect(exercise.results.locator(".fx-failure")).to_have_text([re.compile("expected 'OPEN', got 'CLOSED'")])
    assert not re.search("nbgrader|Validate|Create Assignment|Course total", page.inner_text("body"), re.IGNORECASE)
    page.evaluate(axe.NO_SHADOWS)
    assert axe.violations(page.main_frame, ".fx-results") == []
    photograph(page, "first-grade")


def test_stray_keys_and_double_clicks_leave_the_cells_alone(page):
    exercise = ExercisePage(page)
    types = "jupyterapp.shell.currentWidget.content.widgets.map((cell) => cell.model.type)"
    before = page.evaluate(types)
    page.keyboard.press("Escape")
    page.keyboard.type("ddmax_age = 1")
    answer = exercise.cell("class CircuitBreaker")
    expect(answer.get_by_role("status")).to_contain_text("Press Enter to edit")
    assert page.evaluate("jupyterapp.shell.currentWidget.content.activeCell.model.sharedModel.source") == WRONG
    page.keyboard.press("Enter")
    expect(answer.locator(".cm-content")).to_be_focused()
    expect(answer.get_by_role("status")).to_have_count(0)
    exercise.show("Instructions")
    word = exercise.panel.locator(".jp-Cell strong").get_by_text("Check and grade")
    word.dblclick(position={"x": 5, "y": 5})
    assert page.evaluate("getSelection().toString()") == "Check"
    page.keyboard.type("xydd\n")
    assert word.is_visible() and page.evaluate(types) == before


def test_a_typo_is_one_failure_with_its_line_and_printed_output(page):
    exercise = ExercisePage(page)
    source = f"{WRONG.rstrip()}\nCircuitBreaker.call = lambda self, request: print('called') or self.typo"
    exercise.write(exercise.cell("class CircuitBreaker"), source)
    exercise.button.click()
    failures = exercise.results.locator(".fx-failure")
    expect(failures).to_have_text([re.compile(f"line {len(source.splitlines())}AttributeError")])
    expect(exercise.results.locator(".fx-score")).to_have_text("0 out of 100 so far (was 37)")
    failures.get_by_role("button", name="print()").click()
    expect(failures.locator(".fx-printed")).to_contain_text("called")
    failures.get_by_role("button", name="Go to line").click()
    expect(page.locator(".cm-focused .cm-activeLine")).to_contain_text("self.typo")


def test_restoring_the_starter_code_keeps_a_copy_and_can_be_undone(page, course):
    cell = ExercisePage(page).cell("class CircuitBreaker")
    cell.get_by_role("button", name="Restore the starter code").click()
    page.get_by_role("dialog").get_by_role("button", name="Restore the starter code").click()
    notice = page.locator("#fl-notices > div", has_text="Your previous code is in work/kept/")
    expect(notice).to_be_visible()
    assert ["self.typo" in copy.read_text() for copy in course.root.glob("work/kept/*.ipynb")] == [True]
    expect(cell).not_to_contain_text("self.typo")
    expect(cell.locator(".cm-content")).to_be_focused()
    page.keyboard.press("ControlOrMeta+z")
    expect(cell).to_contain_text("self.typo")
    page.keyboard.press("ControlOrMeta+Shift+z")
    notice.get_by_role("button", name="Close").click()


def test_steps_lead_from_gap_to_gap_and_unwritten_ones_never_fail(page):
    exercise = ExercisePage(page)
    cell = exercise.cell("class CircuitBreaker")
    exercise.button.click()

    def fill_in(link, rule, code):
        exercise.show("Results")
        exercise.results.get_by_role("button", name=link).click()
        expect(exercise.results.get_by_role("button", name="Instructions")).to_have_attribute("aria-pressed", "true")
        expect(exercise.panel.locator(".jp-Cell li", has_text=rule).first).to_be_visible()
        page.wait_for_function("getSelection().toString() === 'raise NotImplementedError()'")
        page.keyboard.insert_text(code)
        page.keyboard.press("Shift+Enter")

    classify = "return error.status >= 500 if type(error) is HTTPError else isinstance(error, {})"
    count = "self.times = [t for t in getattr(self, 'times', []) + [now_s] * failed if now_s - t < self._window_s]"
    trip = "if self._should_open(failed, self._clock()): self._state = 'OPEN'"
    expect(exercise.results).to_contain_text("nothing to grade yet")
    # The later steps passed earlier in this tab, so they'd count as read and could fail.
    page.reload()
    expect(exercise.tasks).to_have_count(6)
    exercise.open_task("Task 1.")
    exercise.panel.get_by_role("button", name="Skip prediction").click()
    fill_in("Step 1. Open the breaker", "Failure threshold", trip)
    decide = f"{count}; return len(self.times) >= self._failure_threshold"
    fill_in("CircuitBreaker._should_open", "Failure threshold", decide)
    unreachable = "raise NotImplementedError()\n        " + classify.format("ConnectionError | TimeoutError")
    fill_in("CircuitBreaker._is_failure", "Failure threshold", unreachable)
    exercise.results.locator(".fx-warning", has_text="never runs").get_by_role("button").click()
    page.wait_for_function("getSelection().toString() === 'raise NotImplementedError()'")
    page.keyboard.press("Delete")
    page.keyboard.press("Shift+Enter")
    exercise.results.get_by_role("button", name="Next: Step 2.").click()
    rule = exercise.panel.locator(".jp-Cell li", has_text="Open. While the breaker is")
    expect(rule).to_be_hidden()
    choices = exercise.panel.get_by_role("group", name="Your prediction")
    choices.get_by_role("button", name="At 40 s in both cases").press("Enter")
    reaction = exercise.panel.locator(".fx-reaction:visible")
    expect(reaction).to_have_text("✗ You predicted: At 40 s in both casesAnswer: At night at 40 s, by day never")
    expect(choices).to_have_count(0)
    expect(rule).to_be_in_viewport()
    exercise.results.get_by_role("button", name="Results", exact=True).click()
    expect(exercise.results.locator(".fx-failure").first).to_contain_text("Expected the call to be rejected")
    expect(exercise.results.locator(".fx-rule")).to_contain_text("While the breaker is OPEN")
    exercise.results.get_by_role("button", name="Rules and hint").click()
    expect(exercise.panel.locator(".fx-relevant")).to_contain_text("While the breaker is OPEN")
    exercise.results.get_by_role("button", name="Tests").click()
    exercise.results.locator(".fx-tests summary", has_text="retry_after_s").click()
    expect(exercise.results.locator(".fx-tests details[open]").first).to_contain_text("raised CircuitOpenError")
    assert axe.violations(page.main_frame, ".fx-results") == []
    exercise.results.get_by_role("button", name="Results", exact=True).click()
    exercise.results.get_by_role("button", name="Go to my code").click()
    expect(cell.locator(".cm-content")).to_be_focused()

    # A fix that arrives during grading is graded right afterward.
    def fix_during_a_poll(route):
        page.keyboard.press("ControlOrMeta+a")
        page.keyboard.insert_text(TWO_STEPS)
        page.keyboard.press("Shift+Enter")
        route.continue_()

    expect(exercise.button).to_have_attribute("aria-disabled", "false")
    page.route("**/faultlab/learner/status*", fix_during_a_poll, times=1)
    exercise.button.click()
    expect(exercise.results).to_contain_text("Step 2 of 4 is done")
    assert "✗" not in exercise.results.inner_text()


def test_a_new_cell_below_a_shared_answer_stays_on_the_current_step(page):
    exercise = ExercisePage(page)
    exercise.cell("class CircuitBreaker").locator(".cm-content").press("Alt+Enter")
    added = exercise.panel.locator(".jp-Cell.jp-mod-active:not(.fx-answer)")
    expect(added.locator(".cm-content")).to_be_focused()
    page.keyboard.insert_text("print(CircuitBreaker.__name__.upper())")
    added.get_by_role("button", name="▶ Run").click()
    expect(added.locator(".fx-footer").first).to_contain_text("▶ Run")
    expect(added.get_by_text("CIRCUITBREAKER", exact=True)).to_be_in_viewport()
    expect(exercise.panel.locator(".fx-bar-steps [aria-current=true]")).to_contain_text("Step 2")
    # The cell sits in the last step, which would start failing if running the cell counted as reading that step.
    exercise.button.click()
    expect(exercise.results).to_contain_text("Step 2 of 4 is done")


def test_a_fix_by_keyboard_finishes_the_task_even_if_the_kernel_restarts(page, course):
    exercise = ExercisePage(page)
    exercise.results.get_by_role("button", name="Next: Step 3.").press("Enter")
    exercise.panel.get_by_role("button", name="Skip prediction").press("Enter")
    exercise.cell("class CircuitBreaker").press("Enter")
    expect(page.locator(".fx-answer.jp-mod-active .cm-content")).to_be_focused()
    page.keyboard.press("ControlOrMeta+a")
    page.keyboard.insert_text(RIGHT)
    expect(exercise.results).to_contain_text("The notebook has changed since this grade.")
    page.keyboard.press("Control+Enter")
    exercise.expect_score("40", "An estimate")
    page.keyboard.press("ControlOrMeta+Shift+Enter")
    page.evaluate("jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
    exercise.expect_score("40", "Graded")
    exercise.stress_test()
    exercise.expect_score("40", "Graded")
    exercise.results.get_by_role("button", name="Compare with our solution").click()
    expect(page.locator(".fx-solution")).to_contain_text("self._failures.popleft()")
    page.keyboard.press("Escape")

    def without_solutions(route):
        route.fulfill(json=route.fetch().json() | {"hasSolution": False})

    page.route("**/faultlab/learner/results*", without_solutions)
    page.evaluate("dispatchEvent(new Event('focus'))")
    expect(exercise.results.get_by_role("button", name="Compare with our solution")).to_have_count(0)
    page.unroute("**/faultlab/learner/results*", without_solutions)
    exercise.results.get_by_role("button", name="Next: Warm-up.").click()
    expect(exercise.cell("def redis_retryable")).to_be_in_viewport()
    exercise.results.get_by_role("button", name="Results", exact=True).click()
    exercise.results.get_by_role("button", name="Step 2. S3").click()
    expect(exercise.panel.get_by_role("heading", name="Step 2. S3")).to_be_in_viewport()
    exercise.show("Results")
    exercise.results.get_by_role("button", name="Step 1. Redis").click()
    expect(page.locator(".cm-focused .cm-activeLine")).to_contain_text("raise NotImplementedError")
    copy = course.root / f"work/{NAME}/{NAME}.ipynb"
    page.keyboard.insert_text("raise NotImplementedError('autosaved')")
    assert wait_for(page, lambda: "autosaved" in copy.read_text())


def test_the_chapter_opens_at_the_section_for_the_current_task(page):
    ExercisePage(page).open_task("Task 2.")
    page.get_by_role("button", name="Chapter", exact=True).click()
    expect(page.get_by_role("heading", name="5. Retries")).to_be_in_viewport()
    page.get_by_role("button", name="Exercise", exact=True).click()
    expect(page.locator(".fx-results")).to_be_visible()


def test_the_workbench_edits_the_answer_cell(page):
    tune_the_bulkheads(ExercisePage(page))


def test_a_kernel_restart_closes_the_workbench(page):
    page.evaluate("jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
    expect(page.get_by_role("slider", name="Threads")).to_have_count(0)
    expect(page.get_by_role("button", name="Open the workbench")).to_be_visible()


def test_grading_outlives_the_page_and_a_written_answer_is_assessed_in_the_sidebar(page):
    exercise = ExercisePage(page)
    exercise.unfold(exercise.panel.locator(".fx-written").last)
    footer = exercise.panel.locator(".fx-written .fx-footer").last
    footer.get_by_role("button").click()
    expect(footer).to_contain_text("Write it, then score it")
    page.keyboard.press("Shift+Enter")
    exercise.write_text("I sized the pools with Little's law.")
    expect(exercise.panel.locator("h2", has_text="Task 3.")).to_be_visible()
    with page.expect_response("**/faultlab/learner/start*"):
        exercise.panel.locator(".fx-footer", has_text="Words: 7").get_by_role("button").click()
    page.reload()
    exercise.assess("2")
    exercise.expect_score("42", "Graded")
    expect(exercise.results.locator(".fx-rubric")).to_contain_text("I partitioned all four.")
    home = go_home(page)
    expect(home).to_contain_text("Course total: 4.2%")
    expect(home).to_contain_text("Finished: Task 1")
    assert axe.violations(page.main_frame, ".fx-home") == []
    home.get_by_role("button", name="Continue").click()
    exercise.expect_score("42", "Graded")


def test_a_score_that_an_edit_removes_is_explained(page):
    exercise = ExercisePage(page)
    exercise.panel.locator(".fx-written .cm-content", has_text="Little's law").press("End")
    page.keyboard.insert_text(" Then I checked them.")
    exercise.button.click()
    exercise.expect_score("40", "Graded")
    expect(exercise.results).to_contain_text("Edited since you gave it 2 of")
    exercise.assess("2")
    exercise.expect_score("42", "Graded")


def test_a_page_that_finishes_loading_late_leaves_the_learner_where_they_are(page, course):
    saves = []

    def hold_saves(route):
        if route.request.method == "PUT":
            saves.append(route)
        else:
            route.continue_()

    # JupyterLab opens the URL's document once it has saved its workspace.
    page.route("**/api/workspaces/*", hold_saves)
    page.goto(f"{course.url}/lab/tree/work/{NAME}/{NAME}.ipynb")
    exercise = ExercisePage(page)
    exercise.expect_score("42", "Graded")
    home = go_home(page)
    expect(home).to_be_visible()
    expect(page.locator(".jp-mod-restoring")).to_have_count(1)
    while saves:
        saves.pop(0).continue_()
    page.unroute("**/api/workspaces/*", hold_saves)
    expect(page.locator(".jp-mod-restoring")).to_have_count(0)
    page.evaluate("async () => { for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame); }")
    assert home.is_visible()
    home.get_by_role("button", name="Continue").click()
    expect(exercise.results).to_be_visible()


def test_canceling_keeps_the_grade(page, course):
    exercise, before = ExercisePage(page), submissions(course)
    (course.root / "nbgrader_config.py").write_text("c.JudgeExecute.cell_s = 300.0\n")
    exercise.write(exercise.cell("breaker_panel"), "import time; time.sleep(300)")
    exercise.button.click()
    expect(exercise.results.locator(".fx-progress")).to_contain_text("Running the checks")

    def cancel_during_a_poll(route):
        exercise.results.get_by_role("button", name="Cancel").click()
        route.continue_()

    page.route("**/faultlab/learner/status*", cancel_during_a_poll, times=1)
    expect(exercise.results).to_contain_text("Canceled.")
    exercise.expect_score("42", "Graded")
    assert submissions(course) == before


OTHER_TABS_DRAFT = f"""async () => {{
  const {{ draftKey, newOwner }} = await import("/lab/extensions/faultlab/saving/drafts.js");
  const owner = newOwner(new Promise((resolve) => {{ window.closeOtherTab = resolve; }}));
  localStorage.setItem(draftKey(owner, "file", "work/{NAME}/notes.txt"), "");
}}"""


def test_nbgraders_own_submit_is_there_on_request_and_sends_no_stale_file(page, course):
    page.get_by_role("menuitem", name="Settings").click()
    page.get_by_text("Autosave Documents").click()
    page.wait_for_function("!jupyterapp.commands.isToggled('docmanager:toggle-autosave')")
    exercise = ExercisePage(page)
    exercise.write(exercise.cell("time.sleep(300)"), "unsaved = True")
    page.get_by_role("menuitem", name="Settings").click()
    page.get_by_text("Show Instructor Tools").click()
    page.get_by_role("menuitem", name="Nbgrader").click()
    page.get_by_role("menuitem", name="Assignment List").click()
    submit = page.locator("#fetched_assignments_list").get_by_text("Submit", exact=True)

    # A second tab would take ten seconds to open, so store a draft under another tab's name.
    page.evaluate(OTHER_TABS_DRAFT)
    before = submissions(course)
    submit.click()
    dialog = page.locator(".jp-Dialog", has_text="unsaved changes in another browser tab")
    dialog.get_by_role("button", name="Ok").click()
    assert submissions(course) == before

    page.evaluate("closeOtherTab()")
    with page.expect_response("**/assignments/submit*"):
        submit.click()
    assert "unsaved = True" in submissions(course)[-1].read_text()
    page.evaluate("jupyterapp.commands.execute('docmanager:toggle-autosave')")


def test_a_step_with_full_points_leads_to_the_practice_that_is_left(page, photograph):
    page.locator(".lm-TabBar-tab", has_text=NAME).last.click()
    go_home(page).locator(".fx-chapters > li", has_text="3.2").get_by_role("button", name="Exercise").click()
    exercise = ExercisePage(page)
    exercise.write(exercise.cell("class Retry:"), code_of(f"{NAME}/retry", "recursion"))
    exercise.button.click()
    exercise.expect_score("64", "Graded")
    exercise.results.get_by_role("button", name=re.compile("Step 3.*An ungraded practice cell is left")).click()
    expect(exercise.cell("def retry_after")).to_be_in_viewport()
    photograph(page, "practice-left")


def test_a_task_stays_open_until_its_ungraded_work_passes(page):
    go_home(page).locator(".fx-chapters > li", has_text="3.3").get_by_role("button", name="Exercise").click()
    page.locator(".lm-TabBar-tab.jp-mod-current", has_text="3.3").wait_for()
    exercise = ExercisePage(page)
    exercise.write(exercise.cell("def candidates"), code_of("3.3-backup/restore", "recursive"))
    page.keyboard.press("Control+Enter")
    exercise.results.get_by_role("button", name="Next: Step 4.").click()
    exercise.panel.get_by_role("button", name="Skip prediction").click()
    practice = exercise.cell("def repair")
    practice.get_by_role("button", name="Run").click()
    # The hidden helper cell has run too.
    expect(practice).to_contain_text("✗ Missing")
    exercise.write(practice, "print('✓')")
    page.keyboard.press("Control+Enter")
    exercise.show("Results")
    exercise.results.get_by_role("button", name="Next: Step 5.").click()
    expect(exercise.tasks.first).to_have_attribute("data-state", "started")
    exercise.write(exercise.cell("def restore_test"), "print('✓')")
    page.keyboard.press("Control+Enter")
    expect(exercise.tasks.first).to_have_attribute("data-state", "done")


def test_typing_replaces_the_placeholder_that_was_clicked(page):
    go_home(page).locator(".fx-chapters > li", has_text="3.4").get_by_role("button", name="Exercise").click()
    page.locator(".lm-TabBar-tab.jp-mod-current", has_text="3.4").wait_for()
    exercise = ExercisePage(page)
    exercise.write_text("The last section.")
    answer = exercise.panel.locator(".fx-written.jp-mod-active .cm-content")
    expect(answer).to_have_text(re.compile(r"(.*YOUR ANSWER HERE){3}.*The last section\.$"))


def open_operations(page):
    # The home screen has no Home button.
    home = page.locator(".fx-home:visible")
    home.or_(page.get_by_role("button", name="Home", exact=True)).first.wait_for()
    if not home.count():
        go_home(page)
    home.locator(".fx-chapters > li", has_text="3.8").get_by_role("button", name="Exercise").click()
    page.locator(".lm-TabBar-tab.jp-mod-current", has_text="3.8").wait_for()
    return ExercisePage(page)


def test_a_drill_is_practice_and_the_runbook_is_graded(page, photograph):
    exercise = open_operations(page)
    practice = exercise.cell('oncall_drill("easy")')
    exercise.unfold(practice)
    practice.get_by_role("button", name="Run").click()
    practice.get_by_role("button", name="Start the drill").click()
    practice.get_by_role("button", name="Pause").click()
    photograph(page, "practice-drill")
    exercise.write(exercise.cell("def worst("), code_of("3.8-operations/drill", "always_drains_zone_a"))
    exercise.button.click()
    exercise.expect_score("25", "Graded")
    photograph(page, "runbook-graded")
    page.locator(".lm-TabBar-tab.jp-mod-current .lm-TabBar-tabCloseIcon").click()
    expect(page.locator(".lm-TabBar-tab", has_text="3.8")).to_have_count(0)


def test_an_older_copy_is_updated_as_it_opens_and_can_switch_languages(page, course, photograph):
    cells = json.loads((ROOT / "tests/compatibility/61bdc56/solved.json").read_text("utf-8"))["3.8-operations"]
    path = course.root / "work/3.8-operations/3.8-operations.ipynb"
    path.parent.mkdir(parents=True, exist_ok=True)
    notebook = nbformat.read(ROOT / "exercises/en/3.8-operations" / path.name, 4)
    del notebook.metadata.faultlab["edition"]
    notebook.cells = [nbformat.from_dict(cell) for cell in cells]
    for cell in notebook.cells:
        if cell.cell_type == "code":
            cell.update(outputs=[], execution_count=None)
    nbformat.write(notebook, path)
    original, [answer] = path.read_bytes(), [cell.source for cell in notebook.cells if cell.id == "alert"]

    def saved():
        return nbformat.read(path, 4)

    exercise = open_operations(page)
    notice = page.locator(".fx-updated")
    expect(notice).to_contain_text("Updated 3.8-operations.ipynb to the current version")
    assert (course.root / saved().metadata.faultlab_update.kept).read_bytes() == original
    exercise.button.click()
    exercise.expect_score("70", "Graded")  # the action logs that it has for task 3 no longer count
    photograph(page, "updated")
    notice.get_by_role("button", name="Close").click()
    expect(notice).to_have_count(0)
    assert wait_for(page, lambda: "faultlab_update" not in saved().metadata)

    # Stopping the kernel can change outputs, which must not make JupyterLab ask whether to save.
    page.evaluate("""() => {
      const { sessionContext, model } = jupyterapp.shell.currentWidget.context;
      sessionContext.kernelChanged.connect(() => { model.dirty = true; });
    }""")
    exercise.panel.get_by_role("button", name="RU", exact=True).click()
    expect(notice).to_contain_text("Язык блокнота 3.8-operations.ipynb переключён")
    expect(page.get_by_role("button", name="EN", exact=True)).to_be_visible()
    photograph(page, "translated")
    assert saved().metadata.faultlab.language == "ru"
    assert [cell.source for cell in saved().cells if cell.id == "alert"] == [answer]
