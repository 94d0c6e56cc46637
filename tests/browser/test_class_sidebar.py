"""What a team member sees in JupyterLab, on an exchange that's shared with a staff folder. The tests run in order."""

import html
import json
import shutil
import sys

import pytest

from autograder.grades.enrollment import Enrollment
from autograder.nbgrader_ext import publishing, settings
from autograder.submissions import files
from autograder.workflow import enrolled, notices, team_feedback
from autograder.workflow.course import Course
from faultlab.authoring.build import ROOT
from tests.journeys import PATIENCE_MS, ExercisePage, expect
from tests.waiting import calmed

NAME = "3.2-resilience"
SENT = "2026-01-02 03:04:05.000000 UTC"


def course_in(root, role):
    root.mkdir()
    exchange = str(root.with_name("exchange"))
    (root / "nbgrader_config.py").write_text(f"c.Exchange.root = {exchange!r}\nc.Faultlab.role = {role!r}\n")
    course = Course(root)
    course.config = settings.load(root)
    return course


@pytest.fixture(scope="module")
def courses(tmp_path_factory):
    place = tmp_path_factory.mktemp("class")
    (place / "exchange/reliability/inbound").mkdir(parents=True)
    staff, student = course_in(place / "staff", "staff"), course_in(place / "student", "student")
    for folder in (staff.root / "exercises/en", staff.exchange / "outbound"):
        shutil.copytree(ROOT / "exercises/en" / NAME, folder / NAME)
    (staff.root / "course.toml").write_text(f'[assignments."{NAME}"]\nteams = true\n')
    publishing.publish_syllabus(staff.root, staff.exchange)
    staff.grading.mkdir(exist_ok=True)
    Enrollment(roster_teams={student.user: "red", "bob": "red"}).write(staff.grading)
    shutil.copytree(staff.released(NAME, "en"), staff.exchange / "inbound" / f"bob+{NAME}+{SENT}+random")
    return staff, student


@pytest.fixture(scope="module")
def exercise(courses, running_lab, browser, token, tmp_path_factory):
    staff, student = courses
    command = [sys.executable, "-m", "autograder.cli", "lab"]
    with (
        running_lab(command, student.root, tmp_path_factory.mktemp("home")) as lab,
        calmed(browser.new_context(viewport={"width": 1366, "height": 768})) as context,
    ):
        context.set_default_timeout(PATIENCE_MS)
        page = context.new_page()
        page.goto(f"{lab.url}/?token={token}")
        page.locator(".fx-chapters > li", has_text="3.2").get_by_role("button", name="Exercise").click()
        notices.publish(staff)
        yield ExercisePage(page)


def release_feedback(staff, student, text):
    """Release a page with full marks for everything."""
    cells = files.read_notebook(staff.originals(NAME)[0])["cells"]
    graded = [about for cell in cells if (about := cell["metadata"].get("nbgrader", {})).get("grade")]
    parts = [[about["grade_id"], about["points"], about["points"], False] for about in graded]
    summary = {"version": 1, "status": "graded", "timestamp": None, "parts": parts}
    content = html.escape(json.dumps(summary | dict.fromkeys(["penalty", "late_s", "extension_s"], 0)))
    page = staff.grading / "feedback" / student.user / NAME / f"{NAME}.html"
    page.parent.mkdir(parents=True, exist_ok=True)
    page.write_text(f'<head><meta name="faultlab-scores" content="{content}"></head><p>{text}</p>')
    team_feedback.deliver(staff, NAME, student.user)


def test_submit_asks_before_replacing_a_teammates_work_and_shows_its_receipt(courses, exercise, photograph):
    dialog = exercise.page.locator(".jp-Dialog", has_text="is from bob (2026-01-02 03:04 UTC)")
    exercise.button.click()
    photograph(exercise.page, "class-replace")
    dialog.get_by_role("button", name="Cancel").click()
    expect(exercise.results).to_contain_text("Your team: bob, ")
    assert not enrolled.submissions(courses[1], NAME)

    def move_the_selection(route):
        exercise.page.evaluate("jupyterapp.shell.currentWidget.content.activeCellIndex = 1")
        route.continue_()

    exercise.page.route("**/faultlab/learner/start*", move_the_selection)
    exercise.button.click()
    dialog.get_by_role("button", name="Replace").click()
    expect(exercise.results).to_contain_text("Submission received")
    photograph(exercise.page, "class-receipt")
    expect(exercise.results.get_by_text("has no answers yet")).to_be_visible()


def test_the_tasks_agree_with_the_grade_and_the_link_opens_the_latest_page(courses, exercise, photograph):
    page = exercise.page
    for text in ("First page", "Second page"):
        release_feedback(*courses, text)
        if text == "First page":
            expect(exercise.results.locator(".fx-score b")).to_have_text("100")
            photograph(page, "class-graded")
            for contradiction in ("–/", "Not started", "Write it"):
                expect(exercise.results.locator(".fx-tasks")).not_to_contain_text(contradiction)
        page.get_by_role("menuitem", name="Settings", exact=True).click()
        page.keyboard.press("Escape")
        exercise.results.get_by_role("button", name="Read the feedback").click(delay=200)
        expect(page.frame_locator(".jp-HTMLViewer iframe").get_by_text(text)).to_be_visible()
        page.locator(".lm-TabBar-tab.fx-exercise-tab").click()
        exercise.show("Results")
