"""One round of a class on a real JupyterHub, set up as the instructor guide says. The tests run in order."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from playwright.sync_api import sync_playwright

import install
from autograder.grades import syllabus
from autograder.hub import config, places
from faultlab.live import conda
from faultlab.workspace import material
from tests.answers import code_of
from tests.browser.conftest import CHROMIUM_OPTIONS
from tests.bytecode import reuse_bytecode
from tests.hub import machine
from tests.hub.machine import Machine
from tests.hub.users import GRADING, URL, User, eventually
from tests.journeys import PATIENCE_MS, ExercisePage, expect

pytestmark = [pytest.mark.slow, pytest.mark.sandbox]

NAME, LATER = "3.6-consistency", "3.5-consensus"
NOTEBOOK = f"work/{NAME}/{NAME}.ipynb"
STAFF_FOLDER = Path("/home/grader/faultlab")
EXCHANGE = places.EXCHANGE / "reliability"
SET_UP = ("faultlab", "setup-hub", "--staff", "Prof", "--students", "/root/students.txt")
SYLLABUS = f"""
use = ["{NAME}", "{LATER}"]
timezone = "UTC"
assignments."{NAME}".release = "2020-01-01"
assignments."{LATER}".release = "2999-01-01"
"""
# JupyterHub picks a free port and then releases it, so another process could take it before the server starts.
PINNED_PORTS = """
c.Spawner.pre_spawn_hook = lambda spawner: setattr(spawner, "port", 9000 + spawner.user.id)
"""
NEVER_COUNTS = """class PNCounter:
    def __init__(self, name): pass
    def increment(self, by=1): pass
    def decrement(self, by=1): pass
    def value(self): return 0
"""
WRITTEN = "Concurrent updates have incomparable vector clocks."
COMMENT = "Say what the cart does with them."


@pytest.fixture(scope="module")
def server(build_wheel) -> Iterator[Machine]:
    """A server with the students' install, on which `faultlab setup-hub` has run."""
    if why := machine.missing():
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)(why)
    config.proxy_command()  # download it now, because the server has no network
    wheel = build_wheel(install.HUB_FILES)
    with machine.booted(conda.cache_folder(), wheel.parent) as server, server.network():
        pip = ("uv", "pip", "install", "--offline", "--no-cache", "--no-config", "--no-deps", "--reinstall")
        server.run(*pip, "--python", sys.executable, wheel)
        # As pip would, because students can't write bytecode.
        packages = Path(pytest.__file__).parents[1]
        reuse_bytecode(server.path(packages / "autograder"), server.path(packages / "faultlab"))
        server.run("python", "-m", "compileall", "-q", packages / "autograder", packages / "faultlab")
        server.path("/root/students.txt").write_text("ann\nBob  # the account is lowercase\n")
        server.first_run = server.run(*SET_UP)
        yield server


@pytest.fixture(scope="module")
def people(server: Machine, tmp_path_factory: pytest.TempPathFactory) -> dict[str, User]:
    """Start the hub with the systemd unit's command, and log everyone in."""
    server.path(STAFF_FOLDER / "course.toml").write_text(SYLLABUS)
    with server.path(places.HUB_CONFIG).open("a") as file:
        file.write(PINNED_PORTS)
    unit = dict(line.partition("=")[::2] for line in server.path(places.UNIT).read_text().splitlines())
    log = tmp_path_factory.mktemp("hub") / "hub.log"
    print(f"The hub's log is {log}")
    with log.open("w") as output:
        command, folder = unit["ExecStart"].split(), unit["WorkingDirectory"]
        hub = server.start(*command, folder=folder, stdout=output, stderr=subprocess.STDOUT)
    eventually(lambda: hub.poll() is not None or "JupyterHub is now running" in log.read_text(), "the hub")
    assert hub.poll() is None, log.read_text()[-3000:]
    passwords = dict(line.split(",") for line in server.path(places.PASSWORDS).read_text().split())
    people = {user.name: user for user in (User("ann"), User("bob"), User("prof", GRADING))}
    for name, typed in {"ann": "ann", "bob": "Bob", "prof": "Prof"}.items():
        people[name].landed = people[name].log_in(passwords[name], typed=typed)
    return people


@pytest.fixture(scope="module")
def ann(people: dict[str, User]) -> User:
    return people["ann"]


@pytest.fixture(scope="module")
def bob(people: dict[str, User]) -> User:
    return people["bob"]


@pytest.fixture(scope="module")
def prof(people: dict[str, User]) -> User:
    return people["prof"]


def test_setup_prepares_the_staff_folder(server: Machine) -> None:
    assert "Created 3 accounts" in server.first_run and "systemctl enable" in server.first_run
    assert "sandbox" not in server.first_run and "students can read" not in server.first_run
    assert server.path(STAFF_FOLDER / "course.toml").read_text() == syllabus.EXAMPLE
    assert server.path(STAFF_FOLDER / "grading/gradebook.db").is_file()
    assert not list(server.path(EXCHANGE / "outbound").iterdir())


def test_staff_land_in_the_shared_lab_and_formgrader_may_be_framed(prof: User) -> None:
    assert prof.landed.url.startswith(f"{URL}{GRADING}lab/workspaces/prof")
    page = prof.visit(f"{GRADING}formgrader")
    assert page.ok and page.headers["Content-Security-Policy"] == "frame-ancestors 'self'"
    assert {one["name"] for one in prof.api("GET", "formgrader/api/assignments")} >= {NAME, LATER}


def test_a_username_works_in_any_case_but_only_with_its_own_password(server: Machine, bob: User) -> None:
    assert bob.landed.ok and "/hub/login" not in bob.landed.url
    passwords = dict(line.split(",") for line in server.path(places.PASSWORDS).read_text().split())
    for typed in ("bob", " BOB "):
        home = User("bob").log_in(passwords["bob"], "/hub/home", typed)
        assert home.url == f"{URL}/hub/home" and 'user: "bob"' in home.text
    assert User("bob").log_in(passwords["ann"], typed="Bob").status_code == 403


def test_students_see_an_assignment_once_its_date_has_come(ann: User) -> None:
    listed = eventually(lambda: ann.api("GET", "assignments?course_id=reliability")["value"], "the release")
    assert [one["assignment_id"] for one in listed] == [NAME]
    assert "hasn't been released" in ann.shell(f"faultlab fetch {LATER}", status=1)
    found = ann.shell(f"find ~ {places.EXCHANGE} {sys.prefix} -path '*/3.*/3.*.ipynb' 2> /dev/null | cat")
    assert NAME in found and LATER not in found


def test_students_get_no_staff_tools(ann: User) -> None:
    assert ann.visit(ann.server).url.endswith("/lab/tree/course/en/index.ipynb")
    assert "@jupyter/nbgrader:formgrader" in ann.lab["disabledExtensions"]
    assert ann.request("GET", "formgrader/api/assignments").status_code == 404
    assert not ann.request("POST", "faultlab/grading/overview").ok
    assert ann.visit(f"{GRADING}formgrader").status_code == 403


def answer(user: User, solution: str) -> None:
    notebook = user.api("GET", f"api/contents/{NOTEBOOK}")["content"]
    for cell in notebook["cells"]:
        about = cell["metadata"].get("nbgrader", {})
        if about.get("grade_id") == "vector_clock":
            cell["source"] = code_of(f"{NAME}/vector_clock", solution)
        elif about.get("solution") and cell["cell_type"] == "markdown":
            cell["source"] = WRITTEN
    user.api("PUT", f"api/contents/{NOTEBOOK}", type="notebook", content=notebook)


def test_students_submit_from_the_assignment_list_and_from_a_terminal(server: Machine, ann: User, bob: User) -> None:
    assignment = {"course_id": "reliability", "assignment_id": NAME}
    assert ann.api("POST", "assignments/fetch", **assignment)["success"]
    answer(ann, "counters")
    assert ann.api("POST", "assignments/submit", **assignment)["success"]

    bob.shell(f"faultlab fetch {NAME}")
    answer(bob, "sending_is_no_event")
    assert "checks passed" in bob.shell("faultlab check", status=1)
    assert "bob" in bob.shell(f"faultlab submit {NAME} --student ann", status=1)
    bob.shell(f"faultlab submit {NAME}")
    sent = {path.name.partition("+")[0]: path.stat().st_uid for path in server.path(EXCHANGE / "inbound").iterdir()}
    assert sent == {name: int(server.run("id", "-u", name)) for name in ("ann", "bob")}


def submit_in_a_browser(user: User) -> None:
    with sync_playwright() as playwright:
        chromium = os.environ.get("FAULTLAB_CHROMIUM") or shutil.which("chromium")
        page = playwright.chromium.launch(executable_path=chromium, args=CHROMIUM_OPTIONS).new_page()
        page.set_default_timeout(PATIENCE_MS)
        fields = ("name", "value", "domain", "path")
        page.context.add_cookies([{key: getattr(cookie, key) for key in fields} for cookie in user.session.cookies])
        page.goto(URL + user.server)
        expect(page.get_by_role("button", name="Not released yet")).to_be_disabled()
        page.locator(".fx-chapters > li", has_text="3.6").get_by_role("button", name="Exercise").click()
        exercise = ExercisePage(page)
        answer = exercise.cell("class PNCounter")
        exercise.write(answer, NEVER_COUNTS)
        page.keyboard.press("Control+Enter")
        exercise.results.get_by_role("button", name="Play this failure").first.click()
        expect(exercise.panel.locator(".fx-stage .fl-callout")).to_have_text("It goes wrong here")
        page.keyboard.press("Escape")

        exercise.write(answer, "unsaved = (")
        expect(exercise.results).to_contain_text("Your latest changes aren't submitted yet.")
        page.get_by_role("button", name="Submit", exact=True).click()
        expect(exercise.results).to_contain_text("syntax error on line 1")
        expect(exercise.results.locator(".fx-success")).to_have_text(re.compile(f"received on .+: {NAME}.ipynb"))
        expect(exercise.results).not_to_contain_text("aren't submitted")
        expect(page.get_by_role("menuitem", name="Nbgrader")).to_be_visible()


@pytest.mark.browser
def test_a_student_plays_a_failure_and_the_submit_button_saves_warns_and_confirms(server: Machine, ann: User) -> None:
    # The browser has to start in the server's network, and this thread may already be running another Playwright.
    with ThreadPoolExecutor(1) as thread:
        thread.submit(submit_in_a_browser, ann).result()
    assert "unsaved = (" in max(server.path(EXCHANGE / "inbound").glob(f"ann+*/{NAME}.ipynb")).read_text()


def test_the_buttons_routes_give_a_student_no_verdicts_solutions_or_work_of_others(ann: User, bob: User) -> None:
    def ask(action: str, **body: object) -> dict:
        return bob.api("POST", f"faultlab/learner/{action}", name=NAME, student="ann", **body)

    job = ask("start", role="solo")["job"]
    events = eventually(lambda: ask("status", job=job, seen=0)["events"], "the submission")
    assert events == [{"end": "done", "warnings": []}]
    results = ask("results")
    assert results.keys() == {"hasSolution", "starters", "receipt", "feedback"} and not results["hasSolution"]
    assert code_of(f"{NAME}/vector_clock", "sending_is_no_event") in results["receipt"]["sources"]
    assert ask("assess", question="cart-reasons", earned=[5]).keys() == {"criteria"}
    assert "isn't available" in bob.request("POST", "faultlab/learner/solution", name=NAME).json()["message"]
    examples = bob.api("POST", "faultlab/learner/examples", name=NAME).values()
    assert {outcome for check in examples for case in check["cases"] for _line, outcome in case} == {""}
    for action in ("fetch", "examples"):
        assert "hasn't been released" in bob.request("POST", f"faultlab/learner/{action}", name=LATER).json()["message"]
    headers = {"Authorization": f"token {bob.lab['token']}"}
    assert bob.session.post(f"{URL}{ann.server}faultlab/learner/home", headers=headers).status_code == 403


def test_students_cannot_read_the_solutions_or_each_others_work(bob: User) -> None:
    private = [material.STAFF_COPY, STAFF_FOLDER, "/home/ann", EXCHANGE / "inbound", EXCHANGE / "feedback"]
    for path in (*private, places.HUB_STATE, machine.CLONE):
        assert "Permission denied" in bob.shell(f"ls {path}", status=2)
    assert "Permission denied" in bob.shell(f"cat {places.PASSWORDS}", status=1)
    assert bob.visit("/user/ann/lab").status_code in (403, 404)


def test_staff_grade_in_the_sandbox(server: Machine, prof: User) -> None:
    assert "ann ... 15 of 100" in prof.shell(f"faultlab grade {NAME}")
    graded = server.path(STAFF_FOLDER / "grading/autograded")
    assert sorted(path.name for path in graded.iterdir()) == ["ann", "bob"]
    assert json.loads((graded / "bob" / NAME / "verdicts.json").read_text())["sandbox"] in ("bubblewrap", "landlock")


def test_staff_see_known_mistakes_from_their_private_copy(server: Machine, prof: User) -> None:
    prof.shell(f"faultlab overview {NAME}")
    assert "count as an event" in server.path(STAFF_FOLDER / f"grading/overview/{NAME}.html").read_text()


def test_staff_grade_a_written_answer_and_release_feedback(prof: User) -> None:
    (assignment,) = prof.api("POST", "faultlab/grading/overview")["assignments"]
    question = {key: assignment["questions"][0][key] for key in ("assignment", "notebook", "name")}
    assert prof.api("POST", "faultlab/grading/question", **question)["model"]
    opened = prof.api("POST", "faultlab/grading/open", **question, view="tab", student="ann")
    assert WRITTEN in json.dumps(opened["answer"])
    grade = {"score": 2, "comment": COMMENT}
    prof.api("POST", "faultlab/grading/save", **question, student="ann", version=opened["version"], grade=grade)
    released = prof.api("POST", "faultlab/grading/feedback", assignment=NAME)
    assert released["output"] == f"Released the feedback for {NAME}."


def test_each_student_gets_their_own_score_and_feedback(ann: User, bob: User) -> None:
    assert "17 of 100" in ann.shell("faultlab progress")
    assert "17 of 100" in ann.shell("cd && env -u FAULTLAB_ROOT faultlab progress")
    assert "17 of 100" not in bob.shell("faultlab progress")
    feedback = ann.api("POST", "faultlab/learner/results", name=NAME)["feedback"]
    assert feedback["score"] == 17 and COMMENT in ann.api("GET", f"api/contents/{feedback['pages'][0]}")["content"]
    assert ann.api("POST", "faultlab/learner/home")["total"]["score"] > 0
    for user in (ann, bob):
        user.api("POST", "assignments/fetch_feedback", course_id="reliability", assignment_id=NAME)
    search = f"grep -rq '{COMMENT}' work/{NAME}/feedback"
    ann.shell(search)
    bob.shell(search, status=1)


def test_an_exam_score_reaches_only_its_student_and_names_its_grader(prof: User, ann: User, bob: User) -> None:
    prof.shell("echo 'assignments.oral = {points = 20, weight = 1}' >> course.toml")
    assert "add --by" in prof.shell("faultlab score oral --student ann 13", status=1)
    history = prof.shell("faultlab score oral --student ann 13 --by ta && faultlab score --student ann")
    assert "prof (grading view)" in history and "ta (terminal)" in history
    assert "oral: 13 of 20" in ann.api("POST", "faultlab/learner/home")["syllabus"]["rules"]
    assert "13 of 20" not in bob.shell("faultlab progress")


def test_running_setup_again_adds_a_student_and_keeps_every_edit(server: Machine, people: dict[str, User]) -> None:
    kept = [server.path(path) for path in (places.HUB_CONFIG, STAFF_FOLDER / "course.toml")]
    before = [path.read_text() for path in kept]
    passwords = server.path(places.PASSWORDS).read_text()
    server.path("/root/students.txt").write_text("ann\ncid\n")
    assert "Created 1 account." in server.run(*SET_UP)
    assert [path.read_text() for path in kept] == before
    name, password = server.path(places.PASSWORDS).read_text().removeprefix(passwords).strip().split(",")
    assert name == "cid"
    rows = people["prof"].shell("faultlab export --total all.csv > /dev/null && cat all.csv").splitlines()
    assert [row.partition(",")[0] for row in rows[-3:]] == ["ann", "bob", "cid"]
    assert User("cid").log_in(password, "/hub/home").url == f"{URL}/hub/home"
