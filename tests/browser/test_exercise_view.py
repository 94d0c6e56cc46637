"""What an exercise shows in JupyterLab: the current step in any window, and only the check marks that are earned."""

import itertools
import re
import shutil
import sys
import time

import nbformat
import pytest

from faultlab.authoring.build import ROOT
from faultlab.checks.exercises.disaster_recovery.safeguards.solutions import LEASE
from faultlab.checks.judging import Verdict, find
from faultlab.checks.judging.results.sidebar import describe
from faultlab.i18n import LANGUAGES, speaking
from tests import axe
from tests.answers import REPLAYED_BUGS, answers, code_of, tasks
from tests.browser.conftest import dismiss_dialogs
from tests.journeys import LAPTOP, PATIENCE_MS, ExercisePage, expect, scroll_through_task
from tests.panels import flaws
from tests.sampling import sampled
from tests.waiting import calmed, until
from tests.workbench import starter_of

pytestmark = pytest.mark.sandbox
RESILIENCE, BACKUP, RECOVERY = "3.2-resilience", "3.3-backup", "3.4-disaster-recovery"
EXERCISES = sorted(folder.name for folder in (ROOT / "exercises/en").iterdir())
PHONE = {"width": 390, "height": 844}
# Everything but JupyterLab's own cell wrappers and editors.
COURSE_MARKUP = ".fx-results, .fx-provided, .fx-footer, [data-fx-focus=''] .jp-RenderedMarkdown"
NOTEBOOK = "jupyterapp.shell.currentWidget.content"
STARTER_PLAN = starter_of("BACKUP_PLAN")
LOG_ARCHIVE = '{"kind": "log", "location": "other_zone", "interval": "1 min", "retention": "7 days"},'
SURVIVES_A_DELETION = STARTER_PLAN.replace('"transactions": [', f'"transactions": [{LOG_ARCHIVE}').replace(
    '"deletion": "failover"', '"deletion": "restore"'
)
CHANGE_SETTING = """async ([key, value]) => {
  const tokens = [...jupyterapp.pluginRegistry._services.keys()];
  const token = tokens.find(({ name }) => name.endsWith(":ISettingRegistry"));
  const settings = await jupyterapp.resolveRequiredService(token);
  await settings.set("@jupyterlab/notebook-extension:tracker", key, value);
}"""
ALWAYS_IDLE = """() => {
  window.whenIdle = requestIdleCallback;
  window.requestIdleCallback = (callback) => whenIdle(callback, { timeout: 1 });
}"""
# What's on top in the window: the page's text, and the line to write (or else the first line of the pinned cell).
MEASURE_PAGE = """async () => {
  const panel = jupyterapp.shell.currentWidget;
  const frames = async () => { for (let n = 0; n < 2; n++) await new Promise(requestAnimationFrame); };
  const isOnTop = (node) => {
    const { left, top } = node?.getBoundingClientRect() ?? {};
    return Boolean(node?.contains(document.elementFromPoint(left + 12, top + 8)));
  };
  await frames();
  const cells = panel.content.widgets.filter(({ node }) => node.dataset.fxFocus === "" && node.offsetHeight > 0);
  const texts = cells.filter((cell) => cell.model.type === "markdown" && !cell.hasClass("fx-written"));
  const editor = cells.find((cell) => cell.hasClass("fx-editor"));
  if (!editor) return cells.some(({ node }) => node.matches(".fx-answer, .fx-written")) ? "no editor" : "ok";

  const step = panel.node.querySelector(".fx-bar-steps [aria-current=true]")?.textContent.match(/\\d+/)[0];
  const comment = new RegExp(`# (Step|Шаг) ${step}:`);
  const lines = [...editor.node.querySelectorAll(".cm-line, .jp-RenderedMarkdown > *")];
  const hasComment = comment.test(editor.model.sharedModel.source);
  const isLineOnTop = () => lines.some((line) => (!hasComment || comment.test(line.textContent)) && isOnTop(line));
  if (!isLineOnTop()) return "the line to write is out of sight";
  if (!texts.some(({ node }) => [...node.querySelectorAll("h2, h3")].some(isOnTop))) return "no heading in sight";
  const last = texts.at(-1).node.querySelector(".jp-RenderedMarkdown");
  last.scrollIntoView();
  await frames();
  return isOnTop(last) && isLineOnTop() ? "ok" : "the end of the instructions is apart from the editor";
}"""
CURRENT_PAGE = "Object.entries(localStorage).find(([key]) => key.startsWith('faultlab-page'))?.[1]"
PINNED = f"{NOTEBOOK}.widgets.find((cell) => cell.hasClass('fx-editor')).model.id"
SKIP_PREDICTIONS = """() => {
  jupyterapp.shell.currentWidget.node.querySelector(".fx-gate [data-key=skip]")?.click();
  return !jupyterapp.shell.currentWidget.node.querySelector(".fx-gate");
}"""


def wait_for_every_cell(page):
    """JupyterLab renders cells when the browser is idle. If it never is, each cell can take three seconds."""
    page.evaluate(ALWAYS_IDLE)
    try:
        until(page, f"() => {NOTEBOOK}.widgets.every((cell) => cell.inViewport)")
    finally:
        page.evaluate("window.requestIdleCallback = whenIdle; null")


@pytest.fixture(scope="module")
def course(tmp_path_factory, running_lab):
    root = tmp_path_factory.mktemp("clone")
    shutil.copytree(ROOT / "course/en", root / "course/en")
    for folder in ("solutions", "exercises"):
        shutil.copytree(ROOT / folder, root / folder)
    with running_lab([sys.executable, "-m", "autograder.cli", "lab"], root, tmp_path_factory.mktemp("home")) as lab:
        yield lab


@pytest.fixture(scope="module")
def lab_page(course, browser, token):
    failures = []
    with calmed(browser.new_context(viewport=LAPTOP)) as context:
        context.set_default_timeout(PATIENCE_MS)
        context.on("weberror", lambda failure: failures.append(str(failure.error)))
        page = context.new_page()
        page.goto(f"{course.url}/?token={token}")
        page.get_by_role("button", name="Start the course").wait_for()
        yield page
    # JupyterLab throws this if `close` shuts a kernel down while ipywidgets is still connecting to it.
    assert [failure for failure in failures if "Canceled future for create_subshell_request" not in failure] == []


@pytest.fixture
def page(lab_page):
    dismiss_dialogs(lab_page)
    yield lab_page
    lab_page.unroute_all()
    close(lab_page)
    lab_page.evaluate("localStorage.clear()")
    lab_page.set_viewport_size(LAPTOP)


def close(page):
    page.evaluate("""async () => {
      for (const panel of [...jupyterapp.shell.widgets("main")].filter(({ context }) => context)) {
        await panel.sessionContext.ready;
        await panel.sessionContext.session.kernel.info;
        await panel.context.save();
        await panel.sessionContext.shutdown();
        panel.dispose();
      }
    }""")


def write_copy(course, name, language="en", **sources):
    """Replace the learner's copy with a new one that has these answers, by grade ID."""
    notebook = nbformat.read(ROOT / f"exercises/{language}/{name}/{name}.ipynb", 4)
    for cell in notebook.cells:
        cell.source = sources.pop(cell.metadata.get("nbgrader", {}).get("grade_id"), cell.source)
    assert sources == {}
    (course.root / "work" / name).mkdir(parents=True, exist_ok=True)
    nbformat.write(notebook, course.root / f"work/{name}/{name}.ipynb")


def start_opening(page, path):
    page.evaluate("(path) => { jupyterapp.commands.execute('docmanager:open', { path }) }", path)
    until(page, "(path) => jupyterapp.shell.currentWidget?.context?.path === path", arg=path)


def open_copy(page, name):
    start_opening(page, f"work/{name}/{name}.ipynb")
    exercise = ExercisePage(page)
    exercise.tasks.first.wait_for(state="attached")
    return exercise


def open_step(exercise, task, step):
    exercise.open_task(task)
    exercise.panel.locator(".fx-bar-steps button").nth(step - 1).click()


def expect_marks(exercise, *marks):
    """The marks of the current task's first steps."""
    expect(exercise.panel.locator(".fx-bar-steps")).to_have_text(re.compile("^" + r"Step \d".join(marks)))


@pytest.mark.parametrize(
    ("mode",), sampled([("full",), ("defer",), ("none",), ("contentVisibility",)], lambda mode: mode == "full")
)
def test_every_step_shows_its_answer_cell_in_any_windowing_mode(page, course, mode):
    write_copy(course, RESILIENCE)
    page.evaluate(CHANGE_SETTING, ["windowingMode", mode])
    try:
        exercise = open_copy(page, RESILIENCE)
        scroll_through_task(exercise, "redis_retryable", steps=1)
        scroll_through_task(exercise, "s3_retryable", steps=1)
        # When any setting changes, JupyterLab applies them all to every open notebook again.
        page.evaluate(CHANGE_SETTING, ["maxNumberOutputs", 50 + len(mode)])
        scroll_through_task(exercise, "CircuitBreaker", steps=4)
        wait_for_every_cell(page)

        start_opening(page, course.write("mine.ipynb", ["pass"]))
        until(page, f"(mode) => {NOTEBOOK}.notebookConfig.windowingMode === mode", arg=mode)
    finally:
        close(page)
        page.evaluate(CHANGE_SETTING, ["windowingMode", "contentVisibility"])


@pytest.mark.parametrize(
    ("name", "language"),
    sampled(
        [(name, language) for name in EXERCISES for language in ("en", "ru")],
        lambda name, language: (name, language) == (RESILIENCE, "ru"),
        ids=lambda name, language: f"{name}-{language}",
    ),
)
def test_every_step_has_its_instructions_and_its_editor_on_one_screen(page, course, name, language):
    write_copy(course, name, language)
    open_copy(page, name)
    next_button = "jupyterapp.shell.currentWidget.node.querySelector('.fx-bar-next [data-key=next]')"
    visited = set()
    while True:
        until(page, f"(seen) => !seen.includes({CURRENT_PAGE}) && {CURRENT_PAGE}", arg=list(visited))
        visited.add(page.evaluate(CURRENT_PAGE))
        deadline = time.monotonic() + 10
        while (verdict := page.evaluate(MEASURE_PAGE)) != "ok":
            assert time.monotonic() < deadline, f"{verdict}, on the page of cell {page.evaluate(CURRENT_PAGE)}"
        until(page, SKIP_PREDICTIONS)
        page.locator(".fx-bar-next").wait_for(state="attached")
        if not page.evaluate(f"Boolean({next_button})"):
            break
        page.evaluate(f"{next_button}.click()")
    cells = nbformat.read(course.root / f"work/{name}/{name}.ipynb", 4).cells
    assert visited >= {cell.id for cell in cells if re.match(r"### (Step|Шаг) \d", cell.source)} != set()


@pytest.mark.parametrize(
    ("name", "language"),
    sampled(
        [(name, language) for name in EXERCISES for language in ("en", "ru")],
        lambda name, language: (name, language) == ("3.7-controller-responder", "ru"),
        ids=lambda name, language: f"{name}-{language}",
    ),
)
def test_next_visits_every_contract_and_every_answer_without_a_lesson(page, course, photograph, name, language):
    write_copy(course, name, language)
    page.evaluate("localStorage.setItem('faultlab-contract', true)")
    exercise = open_copy(page, name)
    next_button = exercise.panel.locator(".fx-bar-next [data-key=next]")
    shown = f"""() => {NOTEBOOK}.widgets
      .filter(({{ node }}) => node.dataset.fxFocus === "" && node.offsetHeight > 0).map(({{ model }}) => model.id)"""
    cells = {cell.id: cell for cell in nbformat.read(course.root / f"work/{name}/{name}.ipynb", 4).cells}
    visited, seen = [], set()
    while True:
        until(page, f"(seen) => !seen.includes({CURRENT_PAGE}) && {CURRENT_PAGE}", arg=visited)
        visited.append(page.evaluate(CURRENT_PAGE))
        until(page, SKIP_PREDICTIONS)
        page.locator(".fx-bar-next").wait_for(state="attached")
        if "contract" in cells[visited[-1]].metadata.faultlab:
            expect(exercise.panel.locator(".fx-contract p").first).to_be_visible()
            assert set(page.evaluate(shown)) == {next(iter(cells)), visited[-1], page.evaluate(PINNED)}
            photograph(page, f"contract-{name}-{language}-{len(visited)}")
        seen.update(page.evaluate(shown))
        for tab in exercise.panel.locator(".fx-bar-answers button").all():
            tab.click()
            expect(tab).to_have_attribute("aria-current", "true")
            seen.add(page.evaluate(PINNED))
        if not next_button.count():
            break
        next_button.dispatch_event("click")
    assert set(visited) >= {key for key, cell in cells.items() if "contract" in cell.metadata.faultlab} != set()
    assert seen >= {key for key, cell in cells.items() if cell.metadata.get("nbgrader", {}).get("solution")}


def choose_view(exercise, label):
    exercise.uncover()
    exercise.panel.get_by_role("button", name=label, exact=True).click()
    expect(exercise.panel.get_by_role("button", name=label, exact=True)).to_have_attribute("aria-pressed", "true")


def test_the_short_path_defaults_to_contracts_unless_the_learner_has_chosen(page, course):
    write_copy(course, RESILIENCE)
    for default, choice in [("Just the contract", "Guide me"), ("Guide me", "Guide me")]:
        page.evaluate("jupyterapp.commands.execute('faultlab:home'); null")
        page.locator(".fx-path").get_by_role("button", name="its exercise").first.click()
        exercise = ExercisePage(page)
        expect(exercise.panel.locator(".fx-bar-view [aria-pressed=true]")).to_have_text(default)
        choose_view(exercise, choice)
        close(page)


def test_a_phone_and_a_collapsed_sidebar_keep_the_guided_view(page, course, photograph):
    write_copy(course, RESILIENCE)
    page.set_viewport_size(PHONE)
    exercise = open_copy(page, RESILIENCE)
    code, sidebar = exercise.code.filter(visible=True), exercise.results.get_by_role("button", name="Sidebar")
    expect(code).to_have_text([re.compile("def redis_retryable")])
    photograph(page, "exercise-phone")
    exercise.panel.get_by_role("button", name="Next: Step 2.").click()
    expect(exercise.panel.get_by_role("heading", name="Step 2. S3")).to_be_in_viewport()
    expect(sidebar).to_have_attribute("aria-expanded", "false")

    page.set_viewport_size(LAPTOP)
    expect(sidebar).to_have_attribute("aria-expanded", "true")
    sidebar.click()
    test_cells = code.filter(has_text='check("')
    expect(test_cells).to_have_count(0)
    exercise.show("Results")
    exercise.results.get_by_role("button", name="Show the whole notebook").click()
    expect(test_cells.first).to_be_visible()
    exercise.results.get_by_role("button", name="Back to the guided view").click()
    expect(test_cells).to_have_count(0)


def test_a_prediction_is_shown_beside_its_answer_and_survives_a_reload(page, course, photograph):
    write_copy(course, RESILIENCE)
    exercise = open_copy(page, RESILIENCE)
    reaction = exercise.panel.locator(".fx-reaction:visible")
    open_step(exercise, "Task 2.", 3)
    exercise.panel.get_by_role("spinbutton", name="Your prediction").fill("24")
    photograph(page, "prediction-number")
    page.keyboard.press("Enter")
    expect(reaction.first).to_have_text("✓ You predicted: 24Correct.")
    photograph(page, "prediction-right")
    assert axe.violations(page.main_frame, ".fx-prediction") == []
    close(page)

    exercise = open_copy(page, RESILIENCE)
    expect(reaction.first).to_have_text("✓ You predicted: 24Correct.")
    open_step(exercise, "Task 3.", 4)
    exercise.panel.get_by_role("button", name="No queue").click()
    exercise.panel.get_by_role("button", name="Show the answer").click()
    expect(reaction).to_have_text("✓ You predicted: No queueCorrect.")


def test_a_copy_without_metadata_has_its_steps_and_a_free_text_prediction(page, course):
    write_copy(course, RESILIENCE)
    path = course.root / f"work/{RESILIENCE}/{RESILIENCE}.ipynb"
    notebook = nbformat.read(path, 4)
    for cell in notebook.cells:
        del cell.metadata["faultlab"]
    nbformat.write(notebook, path)
    exercise = open_copy(page, RESILIENCE)
    open_step(exercise, "Task 1.", 2)
    guess = exercise.panel.get_by_role("textbox", name="Your prediction")
    guess.fill("a mix of both")
    guess.press("Enter")
    expect(exercise.panel.locator(".jp-Cell li", has_text="Open. While the breaker is")).to_be_visible()
    expect(guess).to_have_value("a mix of both")


def test_skipping_a_prediction_completes_no_step(page, course):
    write_copy(course, BACKUP)
    exercise = open_copy(page, BACKUP)
    open_step(exercise, "Task 3.", 2)
    exercise.panel.get_by_role("button", name="Skip prediction").click()
    exercise.panel.get_by_role("button", name="Next: Step 3.").wait_for()
    assert "✓" not in exercise.panel.locator(".fx-bar-steps").inner_text()


def test_practice_loses_its_mark_when_its_code_changes(page, course):
    write_copy(course, BACKUP)
    exercise = open_copy(page, BACKUP)
    practice = exercise.cell("def restore_test")
    exercise.write(practice, "print('✓')")
    page.keyboard.press("Shift+Enter")
    mark = exercise.panel.locator(".fx-bar-steps [aria-current=true] .fx-sign")
    expect(mark).to_have_text("✓")
    exercise.write(practice, "print('✗')")
    expect(mark).to_have_text("○")


def test_practice_follows_its_check_and_offers_its_solution_after_an_attempt(page, course, photograph):
    write_copy(course, RECOVERY)
    exercise = open_copy(page, RECOVERY)
    open_step(exercise, "Task 2.", 3)
    request = exercise.cell('show_solution("Lease")')
    expect(request).to_be_hidden()
    exercise.panel.get_by_role("button", name="Skip prediction").click()
    practice = exercise.cell("class Lease")
    mark = exercise.panel.locator(".fx-bar-steps [aria-current=true] .fx-sign")
    practice.get_by_role("button", name="Run").click()
    expect(practice).to_contain_text("not attempted")
    request.get_by_role("button", name="Run").click()
    expect(request).to_contain_text("Try it first")
    solution = f'{LEASE}check("lease.fences", Lease, WAIT_S)'
    exercise.write(practice, solution.replace("sent + ", "now + "))
    page.keyboard.press("Control+Enter")
    expect(practice.get_by_text("Split-brain").filter(visible=True)).to_have_count(1)
    expect(mark).to_have_text("○")
    photograph(page, "practice-failed")
    request.get_by_role("button", name="Run").click()
    request.get_by_text("One solution").click()
    expect(request.get_by_text("LEASE_S = 5.5")).to_be_visible()
    photograph(page, "practice-solution")
    exercise.write(practice, solution)
    page.keyboard.press("Control+Enter")
    expect(mark).to_have_text("✓")
    expect(exercise.tasks.nth(1)).to_have_attribute("data-state", "started")


def test_the_workbench_opens_on_the_first_click_after_an_error_in_another_task(page, course):
    write_copy(course, BACKUP, restore="def plan_restore():\nreturn 1")
    exercise = open_copy(page, BACKUP)
    open_step(exercise, "Task 3.", 1)
    exercise.panel.get_by_role("button", name="Open the workbench").click()
    expect(exercise.panel.locator(".wb-body")).to_be_visible()

    # The learner comes back to this step, although task 1 is unfinished too.
    close(page)
    exercise = open_copy(page, BACKUP)
    expect(exercise.panel.get_by_role("heading", name="Step 1. A dropped table")).to_be_in_viewport()
    error = exercise.results.locator(".fx-error")
    expect(error).to_contain_text("Task 1. Plan a restore” stops with IndentationError")
    error.get_by_role("button", name="Show the error").click()
    expect(exercise.errors.filter(has_text="IndentationError")).to_be_in_viewport()


def test_a_syntax_error_withdraws_the_passes_of_the_code_before_it(page, course):
    source = code_of(f"{BACKUP}/restore", "recursive")
    write_copy(course, BACKUP)
    exercise = open_copy(page, BACKUP)
    answer = exercise.cell("def candidates")
    exercise.write(answer, source)
    page.keyboard.press("Control+Enter")
    passes = exercise.panel.locator("[data-fx-output]:not([data-fx-output=hidden]) .fl-card", has_text="✓")
    expect(passes.first).to_be_attached()
    exercise.wait_until_idle()
    exercise.write(answer, f"{source}\n1 +")
    page.keyboard.press("Control+Enter")
    expect(exercise.results.locator(".fx-error")).to_contain_text("SyntaxError")
    expect(passes).to_have_count(0)
    expect(exercise.tasks.first.locator("[data-kind=done]")).to_have_count(0)


def test_a_design_step_is_done_only_while_the_plan_meets_its_goal(page, course, photograph):
    write_copy(course, BACKUP, backup_plan=SURVIVES_A_DELETION)
    exercise = open_copy(page, BACKUP)
    open_step(exercise, "Task 3.", 2)
    exercise.panel.get_by_role("button", name="Open the workbench").click()
    expect(exercise.panel.locator(".wb-chips [data-met=false]")).to_have_count(1)
    expect_marks(exercise, "✓", "○", "○")
    exercise.button.click()
    exercise.expect_score("0", "Graded")
    expect(exercise.results).to_contain_text(re.compile("Step 1. A dropped table.{0,5}Its points come with step 3"))
    photograph(page, "design-step")
    exercise.results.get_by_role("button", name="Tests").click()
    expect(exercise.results.locator(".fx-tests h4").first).to_have_text("Step 3. A quiet bug")

    # The marks outlive the workbench, but not a change to the plan.
    close(page)
    exercise = open_copy(page, BACKUP)
    expect_marks(exercise, "✓", "○", "○")
    plan = exercise.cell("BACKUP_PLAN = ")
    exercise.write(plan, STARTER_PLAN)
    expect_marks(exercise, "○", "○", "○")

    # A plan that passes the checks doesn't need the workbench.
    exercise.write(plan, tasks()["backup_plan"].reference)
    exercise.button.click()
    expect_marks(exercise, *"✓" * 7)


# From here on, the gradebook has a grade for 3.2, so a new copy opens at the task that's underway.
def test_provided_code_is_folded_until_the_learner_or_an_error_needs_it(page, course, photograph):
    write_copy(course, RESILIENCE)
    exercise = open_copy(page, RESILIENCE)
    open_step(exercise, "Task 1.", 1)
    cell = exercise.cell("class CircuitBreaker")
    fold, provided = cell.locator(".fx-provided"), cell.get_by_text("ticket = self._let_through()")
    source = f"{NOTEBOOK}.widgets.find((cell) => cell.model.id === 'breaker').model.sharedModel.source"
    starter = page.evaluate(source)
    expect(fold).to_have_text(re.compile("Show 13 lines of provided code.*state, call"))
    expect(provided).to_have_count(0)
    for theme in ("Dark", "Light"):
        page.evaluate(
            "(theme) => jupyterapp.commands.execute('apputils:change-theme', { theme })", f"JupyterLab {theme}"
        )
        page.locator(f'body[data-jp-theme-name="JupyterLab {theme}"]:not(:has(#jupyterlab-splash))').wait_for(
            state="attached"
        )
        photograph(page, f"one-screen-{theme.lower()}")
        for tab in ("Results", "Instructions"):
            exercise.show(tab)
            assert axe.violations(page.main_frame, COURSE_MARKUP) == []
    fold.click()
    expect(provided).to_be_visible()
    assert page.evaluate(source) == starter

    # A replacement covers the folded lines too, and undoing it folds them again.
    exercise.write(cell, "class CircuitBreaker: pass")
    expect(exercise.tasks.nth(1)).to_have_attribute("data-state", "started")
    page.keyboard.press("ControlOrMeta+z")
    expect(fold).to_be_visible()
    assert page.evaluate(source) == starter

    # This makes the provided `state` raise an error.
    cell.locator(".cm-line", has_text='self._state = "CLOSED"').click()
    page.keyboard.press("End")
    page.keyboard.insert_text("; del self._state")
    expect(fold).to_be_visible()
    exercise.button.click()
    expect(exercise.results.locator(".fx-failure")).to_contain_text("AttributeError")
    expect(cell.get_by_text("return self._state")).to_be_visible()
    expect(exercise.results.locator(".fx-steps-done")).to_have_text("0 of 4 steps done")


def test_a_failure_shows_its_rule_and_failing_call_and_leads_to_its_function(page, course, photograph):
    source = code_of(f"{RESILIENCE}/breaker", "late_success_closes_half_open")
    write_copy(course, RESILIENCE, breaker=source)
    exercise = open_copy(page, RESILIENCE)
    open_step(exercise, "Task 1.", 4)
    exercise.panel.get_by_role("button", name="Skip prediction").click()
    exercise.button.click()
    expect(exercise.results.locator(".fx-caption")).to_contain_text("Graded")
    expect(exercise.results.locator(".fx-rule ol")).to_have_attribute("start", "11")
    photograph(page, "long-failure")
    expect(exercise.results.locator(".fx-failure[open] .fx-wrong").first).to_be_in_viewport(ratio=0.99)
    expect(exercise.results.locator(".fx-failure[open] > summary")).to_be_in_viewport(ratio=0.99)
    assert exercise.results.locator(".fx-rule ol").evaluate("""(list) => {
      const pen = document.createElement("canvas").getContext("2d");
      pen.font = getComputedStyle(list).font;
      return pen.measureText("11. ").width <= parseFloat(getComputedStyle(list).paddingLeft);
    }""")

    without_comments = re.sub(r" *#.*", "", code_of(f"{RESILIENCE}/breaker", "window_closed_on_the_left"))
    exercise.write(exercise.cell("class CircuitBreaker"), without_comments)
    exercise.button.click()
    exercise.results.locator(".fx-failure[open]", has_text="Rule 2").get_by_role("button", name="Go to my code").click()
    expect(page.locator(".cm-focused .cm-activeLine")).to_contain_text("def _should_open")


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_step_shows_each_verdict_as_it_arrives_but_examples_dont_finish_it(page, course, photograph, language):
    events = []

    def report(name, status, examples_only):
        with speaking(language):
            verdict = Verdict(f"breaker.{name}", status, float(status == "right"), title=find(f"breaker.{name}").title)
            events.append({"check": f"breaker-{name}", "result": describe(verdict), "examplesOnly": examples_only})

    def respond(route):
        route.fulfill(
            json={"job": "1", "running": True, "events": events[route.request.post_data_json.get("seen", 0) :]}
        )

    write_copy(course, RESILIENCE, language, breaker=code_of(f"{RESILIENCE}/breaker", "event_log"))
    exercise = open_copy(page, RESILIENCE)
    open_step(exercise, "1.", 1)
    page.route(re.compile("/faultlab/learner/(start|status)"), respond)
    exercise.button.click()
    signs = exercise.results.locator(".fx-early .fx-sign")
    report("answers", "right", True)
    report("threshold", "right", True)
    expect(signs).to_have_text(["…", "…"])
    report("answers", "right", False)
    expect(signs).to_have_text(["✓", "…"])
    photograph(page, f"first-verdicts-{language}")
    report("window", "wrong", True)
    expect(signs).to_have_text(["✗"])
    events.append({"end": "canceled"})
    expect(exercise.button).to_have_attribute("aria-disabled", "false")


def test_a_returning_learner_is_told_to_wait_and_then_gets_their_step_without_idle_time(page, course, photograph):
    write_copy(course, RESILIENCE, breaker=code_of(f"{RESILIENCE}/breaker", "late_success_closes_half_open"))
    exercise = open_copy(page, RESILIENCE)
    exercise.button.click()
    expect(exercise.button).to_have_attribute("aria-disabled", "false")
    close(page)

    held = []
    page.route("**/faultlab/learner/results*", lambda route: held.append(route))
    # JupyterLab renders the cells below the first few when the browser is idle, which a busy one never is.
    page.evaluate("window.whenIdle = requestIdleCallback; window.requestIdleCallback = () => 1; null")
    try:
        with page.expect_request("**/faultlab/learner/results*"):
            start_opening(page, f"work/{RESILIENCE}/{RESILIENCE}.ipynb")
        loading = exercise.panel.get_by_text("Loading your progress")
        expect(loading).to_be_visible()
        assert "Not started" not in exercise.results.inner_text()
        photograph(page, "exercise-loading")
        for route in held:
            route.continue_()
        page.unroute_all()
        expect(exercise.panel.get_by_role("heading", name="Step 4. Late results")).to_be_visible()
        expect(exercise.panel.get_by_role("button", name="Skip prediction")).to_be_visible()
        expect(loading).to_be_hidden()
    finally:
        page.evaluate("window.requestIdleCallback = whenIdle; null")


@pytest.mark.parametrize(("then_checks", "view"), [(False, "tests"), (True, "results")])
def test_the_tab_picked_while_the_results_load_stays_open_until_a_check(page, course, then_checks, view):
    write_copy(course, RESILIENCE)
    exercise = open_copy(page, RESILIENCE)
    exercise.write_text("Each workload has its own pool.")
    close(page)

    held = []
    page.route("**/faultlab/learner/results*", lambda route: held.append(route))
    with page.expect_request("**/faultlab/learner/results*"):
        start_opening(page, f"work/{RESILIENCE}/{RESILIENCE}.ipynb")
    exercise.show("Tests")
    if then_checks:
        exercise.button.click()
    while held:
        held.pop().continue_()
    page.unroute_all()
    expect(exercise.panel.locator(".fx-written .cm-content:focus")).to_have_count(1)
    expect(exercise.button).to_have_attribute("aria-disabled", "false")
    expect(exercise.results).to_have_attribute("data-view", view)


def test_the_first_page_is_remembered_if_the_results_arrive_after_the_kernel(page, course):
    write_copy(course, RESILIENCE)
    held = []
    page.route("**/faultlab/learner/results*", lambda route: held.append(route))
    with page.expect_request("**/faultlab/learner/results*"):
        start_opening(page, f"work/{RESILIENCE}/{RESILIENCE}.ipynb")
    exercise = ExercisePage(page)
    # A change in the kernel's status redraws the exercise a moment later, which would hide the bug.
    page.wait_for_timeout(1000)
    while held:
        held.pop().continue_()
    page.unroute_all()
    expect(exercise.panel.locator(".fx-loading")).to_be_hidden()
    assert page.evaluate(CURRENT_PAGE)


def test_checking_a_step_shows_its_failure_before_its_prediction_and_after_a_reload(page, course):
    ignores_tickets = code_of(f"{RESILIENCE}/breaker", "unlimited_probes").replace("ticket != self._period", "False")
    write_copy(course, RESILIENCE, breaker=ignores_tickets)
    exercise = open_copy(page, RESILIENCE)
    expect(exercise.panel.locator(".fx-loading")).to_be_hidden()
    open_step(exercise, "Task 1.", 4)
    exercise.button.click()
    expect(exercise.results.locator(".fx-caption")).to_contain_text("Graded")
    last_step = exercise.results.locator(".fx-steps-done span").last
    expect(last_step).to_have_attribute("data-state", "failing")
    close(page)
    open_copy(page, RESILIENCE)
    expect(last_step).to_have_attribute("data-state", "failing")


def test_reloading_from_disk_keeps_the_cells_in_order(page, course):
    write_copy(course, BACKUP)
    exercise = open_copy(page, BACKUP)
    headings = exercise.panel.locator(".jp-Cell :is(h1, h2):visible")
    expect(exercise.panel.locator(".fx-bar-steps")).to_be_visible()
    before = headings.all_text_contents()
    messages = []
    page.on("console", lambda message: messages.append(message.text))
    page.evaluate("() => jupyterapp.shell.currentWidget.context.revert()")
    wait_for_every_cell(page)
    expect(exercise.panel.locator(".fx-bar-steps")).to_be_visible()
    expect(headings).to_have_text(before)
    assert [message for message in messages if "TypeError" in message] == []


def test_one_click_plays_a_failure_and_full_marks_open_the_showcase_once(page, course, photograph):
    write_copy(course, RESILIENCE, breaker=code_of(f"{RESILIENCE}/breaker", "one_too_early"))
    exercise = open_copy(page, RESILIENCE)
    cell_count = page.evaluate(f"{NOTEBOOK}.widgets.length")
    answer, stage = exercise.cell("class CircuitBreaker"), exercise.panel.locator(".fx-stage")
    exercise.unfold(answer)
    exercise.button.click()
    expect(exercise.results.locator(".fx-caption")).to_contain_text("Graded")
    play = exercise.results.get_by_role("button", name="Play this failure").first
    play.click()
    expect(stage.locator(".fl-callout")).to_have_text("It goes wrong here")
    expect(stage.locator("svg").first).to_contain_text("Yours: open")
    expect(stage.locator(".fl-caption")).to_contain_text("expected 'CLOSED', got 'OPEN'")
    photograph(page, "replay-failure")
    page.keyboard.press("Escape")
    expect(play).to_be_focused()

    # The button runs the code that's on the screen now, not the code that was graded.
    for source, line in [
        ("class CircuitBreaker(", "failed with SyntaxError"),
        (code_of(f"{RESILIENCE}/breaker", "reference"), "passes this test case now"),
    ]:
        exercise.write(answer, source)
        play.click()
        expect(stage.get_by_role("status")).to_contain_text(line)
        expect(stage.locator(".fl-panel")).to_have_count(0)
        stage.get_by_role("button", name="Close").click()

    # Nothing opens by itself within three seconds of typing, and grading can take less than that.
    page.wait_for_timeout(3000)
    answer.locator(".cm-content").click()
    exercise.button.click()
    expect(stage.locator(".fl-panel")).to_contain_text("Your class (CircuitBreaker)")
    expect(stage.get_by_role("status").first).to_contain_text("A is our breaker")
    expect(stage).to_be_focused()
    photograph(page, "replay-showcase")
    page.keyboard.press("Escape")
    expect(answer.locator(".cm-content")).to_be_focused()
    page.keyboard.press("Control+Enter")
    expect(exercise.code.filter(has_text="breaker.http").locator(".fl-card")).to_be_attached()
    exercise.wait_until_idle()
    expect(stage).to_have_count(0)
    exercise.results.get_by_role("button", name="Watch yours beside ours").click()
    expect(stage.locator(".fl-panel")).to_be_visible()
    assert page.evaluate(f"{NOTEBOOK}.widgets.length") == cell_count


def test_the_keyboard_reaches_the_toolbar_and_a_failure_without_changing_the_code(page, course):
    code = code_of(f"{RESILIENCE}/breaker", "one_too_early")
    write_copy(course, RESILIENCE, breaker=code)
    exercise = open_copy(page, RESILIENCE)
    open_step(exercise, "Task 1.", 3)
    answer = exercise.cell("class CircuitBreaker")
    expect(answer.locator(".fx-provided").first).to_be_attached()

    def tab_to(target, presses_max, key="Tab"):
        for _press in range(presses_max):
            page.keyboard.press(key)
            if target.evaluate("node => node === document.activeElement"):
                return
        pytest.fail(f"{presses_max} presses of {key} didn't reach {target}")

    expect(page.locator(".jp-MarkdownCell:focus")).to_contain_text("Step 3")  # it takes the focus after scrolling
    exercise.results.locator(".fx-tab").first.focus()
    tab_to(exercise.button, 1, "Shift+Tab")
    page.keyboard.press("Enter")
    expect(exercise.results.locator(".fx-caption")).to_contain_text("Graded")
    exercise.show("Instructions")
    exercise.panel.locator(".fx-bar-next button").first.focus()
    tab_to(answer, 2)
    tab_to(exercise.panel.get_by_role("button", name="Go to the results"), 6)
    page.keyboard.press("Enter")
    tab_to(exercise.results.get_by_role("button", name="Play this failure").first, 1)
    assert code in page.evaluate(f"{NOTEBOOK}.widgets.map((cell) => cell.model.sharedModel.source)")


def test_a_regrade_after_a_blank_line_is_not_called_outdated(page, course):
    """Such a submission is the same work, so the grade refers to the first one."""
    code = code_of(f"{RESILIENCE}/breaker", "one_too_early")
    write_copy(course, RESILIENCE, breaker=code)
    exercise = open_copy(page, RESILIENCE)
    open_step(exercise, "Task 1.", 1)
    for source in (code, f"{code}\n\n"):
        exercise.write(exercise.panel.locator(".fx-editor"), source)
        with page.expect_response("**/results*", timeout=120_000):
            exercise.button.click()
        expect(exercise.results.locator(".fx-caption")).to_contain_text("Graded")
    assert not re.search("Edited since|made changes", exercise.results.inner_text())


def test_an_emptied_answer_says_what_is_missing(page, course):
    write_copy(course, RESILIENCE, breaker=code_of(f"{RESILIENCE}/breaker", "one_too_early"))
    exercise = open_copy(page, RESILIENCE)
    open_step(exercise, "Task 1.", 1)
    exercise.write(exercise.cell("class CircuitBreaker"), "")
    exercise.button.click()
    expect(exercise.results.locator(".fx-caption")).to_contain_text("Graded")
    expect(exercise.results.locator(".fx-warning", has_text="CircuitBreaker is not defined")).to_contain_text("Restore")


@pytest.mark.parametrize(
    ("topic", "language"),
    sampled(
        itertools.product(REPLAYED_BUGS, LANGUAGES),
        lambda *case: case in {("raft", "en"), ("or_set", "ru")},
        "{}-{}".format,
    ),
)
def test_a_topics_failure_plays_within_a_laptops_screen(page, course, photograph, topic, language):
    bug = next(answer for answer in answers(topic) if answer.name == REPLAYED_BUGS[topic])
    name = tasks()[topic].assignment
    cells = nbformat.read(ROOT / f"exercises/{language}/{name}/{name}.ipynb", 4).cells
    grading = [cell.metadata.get("nbgrader", {}) for cell in cells if cell.cell_type == "code"]
    answer_ids = [meta["grade_id"] for meta in grading if meta.get("solution")]
    # A reference solution may follow its starter code, whose placeholders would mark the step as not started.
    code = bug.code.replace("raise NotImplementedError()", "pass")
    write_copy(course, name, language, **{key: code for key in answer_ids if key.partition("-")[0] == topic})
    exercise = open_copy(page, name)
    open_step(exercise, *step_of_check(cells, bug.meant))
    exercise.button.click()
    expect(exercise.results.locator(".fx-caption")).to_contain_text(re.compile("Graded|Оценено"))
    exercise.results.locator(".fx-replay:visible").first.click()

    panel = exercise.panel.locator(".fx-stage .fl-panel")
    panel.locator("[data-step]").first.wait_for()
    for step in panel.locator("[data-step]").all():
        step.dispatch_event("click")
        until(page, "() => document.querySelector('.fx-stage .fl-panel').faultlab.guide.landed")
        assert flaws(panel) == []
    photograph(page, f"replay-{topic}-{language}")
    for part in (".fl-callout-failed", ".fl-caption", ".fl-guide-play"):
        expect(panel.locator(part)).to_be_in_viewport(ratio=0.99)
    callout, caption = (panel.locator(part).bounding_box() for part in (".fl-callout-failed", ".fl-guide"))
    assert callout["y"] + callout["height"] <= caption["y"]


def step_of_check(cells, check):
    """The heading of a check's task, and the number of its step."""
    for cell in cells:
        structure = cell.metadata["faultlab"]
        if structure.get("starts") == "section":
            heading = cell.source.removeprefix("## ").partition(" (")[0]
        if "nbgrader" in cell.metadata and cell.source.startswith(f'check("{check}"'):
            return heading, structure["of_step"]
    raise LookupError(check)


# A grade outlasts its test, so these come after the tests that need an ungraded exercise.


def test_a_contract_plays_a_failure_and_offers_the_step_that_teaches_it(page, course, photograph):
    bug = code_of(f"{RESILIENCE}/breaker", REPLAYED_BUGS["breaker"])
    write_copy(course, RESILIENCE, breaker=bug)
    exercise = open_copy(page, RESILIENCE)
    contract, stage = exercise.panel.locator(".fx-contract"), exercise.panel.locator(".fx-stage")
    exercise.open_task("Task 1")
    choose_view(exercise, "Just the contract")
    expect(contract.locator("li")).to_have_count(12)
    expect(exercise.code.filter(visible=True)).to_have_text([re.compile("class CircuitBreaker")])
    expect(exercise.panel.get_by_text(re.compile(r"^(Step 1\.|Hint|Predict:)")).filter(visible=True)).to_have_count(0)
    assert axe.violations(page.main_frame, ".fx-contract, .fx-footer") == []
    photograph(page, "contract")

    exercise.panel.locator(".fx-editor .cm-content").click()
    exercise.button.click()
    expect(stage).to_be_focused()
    stage.get_by_role("button", name="Result", exact=True).click()
    expect(stage.locator(".fl-callout")).to_have_text("It goes wrong here")
    points = exercise.tasks.nth(1).locator(".fx-points").first
    score = points.text_content()
    assert re.fullmatch(r"3\d/40", score)
    photograph(page, "contract-failure")
    stage.get_by_role("button", name="Learn why in “Step 4. Late results”").click()
    expect(exercise.panel.get_by_text("This is the ABA problem")).to_be_visible()
    expect(contract).to_have_count(0)
    photograph(page, "contract-lesson")
    exercise.panel.get_by_role("button", name="Back to the contract").click()
    expect(contract).to_be_visible()

    exercise.panel.locator(".fx-editor .cm-content").press("ControlOrMeta+End")
    choose_view(exercise, "Guide me")
    expect_marks(exercise, "✓", "✓", "✓", "✗")
    expect(points).to_have_text(score)
    choose_view(exercise, "Just the contract")
    expect(exercise.panel.locator(".fx-editor .cm-activeLine")).to_be_in_viewport()
    close(page)
    cells = nbformat.read(course.root / f"work/{RESILIENCE}/{RESILIENCE}.ipynb", 4).cells
    assert next(cell.source for cell in cells if cell.id == "breaker") == bug
    open_copy(page, RESILIENCE)
    expect(contract).to_contain_text("Late results")


def test_the_results_stay_in_view_when_the_focus_is_in_the_sidebar(page, course):
    write_copy(course, RESILIENCE)
    page.evaluate("localStorage.setItem('faultlab-contract', false)")
    exercise = open_copy(page, RESILIENCE)
    open_step(exercise, "Task 2", 1)
    until(page, SKIP_PREDICTIONS)
    exercise.results.get_by_role("button", name="Results").click()
    exercise.button.click()
    expect(exercise.button).to_have_attribute("aria-disabled", "false")
    expect(exercise.results).to_have_attribute("data-view", "results")


def grade_contract(page, course, name, task, **sources):
    write_copy(course, name, **sources)
    page.evaluate("localStorage.setItem('faultlab-contract', true)")
    exercise = open_copy(page, name)
    exercise.open_task(task)
    exercise.button.click()
    expect(exercise.results.locator(".fx-caption")).to_contain_text("Graded")
    return exercise


def test_a_capped_task_counts_only_its_real_failures_and_quotes_their_rule(page, course):
    bug = code_of("3.5-consensus/paxos", "forgets_an_empty_text").replace("raise NotImplementedError()", "pass")
    exercise = grade_contract(page, course, "3.5-consensus", "Task 3", **{"paxos-acceptor": bug})
    paxos = exercise.tasks.nth(2)
    expect(paxos.locator(".fx-failure[open]")).to_contain_text("80%")
    expect(paxos).to_contain_text("Checks passed: 5 of 6")
    expect(paxos.locator(".fx-rule")).to_contain_text("Persistence (rule 4)")


def test_a_finished_contract_leads_to_its_tasks_written_answer(page, course):
    cart = code_of("3.6-consistency/cart", "lines_as_objects")
    exercise = grade_contract(page, course, "3.6-consistency", "Task 5", cart=cart)
    exercise.results.get_by_role("button", name="Next: Step 6").dispatch_event("click")
    expect(exercise.panel.locator(".fx-editor")).to_have_class(re.compile("fx-written"))
