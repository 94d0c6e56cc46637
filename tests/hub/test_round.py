"""One round of a class on a real JupyterHub, set up as the instructor guide says. The tests run in order."""

from __future__ import annotations

import json
import os
import re
import shutil
import socket
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import requests
from playwright.sync_api import Page, sync_playwright

import install
from autograder.grades import syllabus
from autograder.hub import config, places
from faultlab.live import conda
from faultlab.workspace import material
from tests.answers import code_of
from tests.browser.conftest import CHROMIUM_OPTIONS
from tests.bytecode import reuse_bytecode
from tests.hub import machine
from tests.hub.machine import Machine, eventually
from tests.hub.users import GRADING, HOST, URL, User
from tests.journeys import PATIENCE_MS, ExercisePage, expect

pytestmark = [pytest.mark.slow, pytest.mark.sandbox]

NAME, LATER = "3.6-consistency", "3.5-consensus"
NOTEBOOK = f"work/{NAME}/{NAME}.ipynb"
STAFF_FOLDER = places.GRADER_HOME / "faultlab"
EXCHANGE = places.EXCHANGE / "reliability"
SET_UP = ("faultlab", "setup-hub", "--staff", "Prof", "--students", "/root/students.txt")
SYLLABUS = f"""
use = ["{NAME}", "{LATER}"]
timezone = "UTC"
assignments."{NAME}".release = "2020-01-01"
assignments."{LATER}".release = "2999-01-01"
"""
CERTIFICATE, KEY = "/root/fullchain.pem", "/root/privkey.pem"
HTTPS = f"""
c.JupyterHub.bind_url = "https://127.0.0.1:443"
c.JupyterHub.ssl_cert = "{CERTIFICATE}"
c.JupyterHub.ssl_key = "{KEY}"
c.ConfigurableHTTPProxy.check_running_interval = 1
"""
NEVER_COUNTS = """class PNCounter:
    def __init__(self, name): pass
    def increment(self, by=1): pass
    def decrement(self, by=1): pass
    def value(self): return 0
"""
OWN_CONFIG = "c.ServerApp.allow_origin = '*'"
# Prints whether something answers on a port of the server's loopback interface.
PROBE = "timeout 2 bash -c ': < /dev/tcp/{host}/{port}' && echo open || echo closed"
RUNNING = "JupyterHub is now running"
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
        server.first_run = server.run(*SET_UP, "--url", URL)
        yield server


def issue_certificate(server: Machine) -> None:
    names = ("-subj", f"/CN={HOST}", "-addext", f"subjectAltName=DNS:{HOST},DNS:*.{HOST}")
    server.run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-keyout", KEY, "-out", CERTIFICATE, *names)


def restart_hub(server: Machine) -> None:
    log = server.path(machine.LOG)
    starts = log.read_text().count(RUNNING)
    server.run("systemctl", "restart", places.UNIT.stem)

    def is_running() -> bool:
        assert server.run("systemctl", "show", "-P", "NRestarts", places.UNIT.stem) == "0\n", log.read_text()[-3000:]
        return log.read_text().count(RUNNING) > starts

    eventually(is_running, "the hub")


@pytest.fixture(scope="module")
def names(server: Machine) -> Iterator[None]:
    """Resolve every name to the server's loopback address, as a browser does under localhost, and trust its key."""
    issue_certificate(server)
    resolve = socket.getaddrinfo
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(socket, "getaddrinfo", lambda _host, *rest, **options: resolve("127.0.0.1", *rest, **options))
        patch.setattr(User, "certificate", str(server.path(CERTIFICATE)))
        yield


@pytest.fixture(scope="module")
def people(server: Machine, names: None, tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, User]]:
    """Start the hub, and log everyone in."""
    server.path(STAFF_FOLDER / "course.toml").write_text(SYLLABUS)
    with server.path(places.HUB_CONFIG).open("a") as file:
        file.write(HTTPS)
    server.run("systemctl", "import-environment", "FAULTLAB_PROGRAMS", "FAULTLAB_DOWNLOADS")
    log = tmp_path_factory.mktemp("hub") / "hub.log"
    print(f"The hub's log is {log}")
    server.path("/home/bob/.jupyter").mkdir()
    server.path("/home/bob/.jupyter/jupyter_server_config.py").write_text(OWN_CONFIG)
    server.run("chown", "-R", "bob:", "/home/bob/.jupyter")
    restart_hub(server)
    passwords = dict(line.split(",") for line in server.path(places.PASSWORDS).read_text().split())
    people = {user.name: user for user in (User("ann"), User("bob"), User("prof", GRADING))}
    for name, typed in {"ann": "ann", "bob": "Bob", "prof": "Prof"}.items():
        people[name].landed = people[name].log_in(passwords[name], typed=typed)
        people[name].create_token()
    yield people
    shutil.copyfile(server.path(machine.LOG), log)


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
    assert prof.landed.url.startswith(f"{GRADING}lab/workspaces/prof")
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


@contextmanager
def browser_page(user: User) -> Iterator[Page]:
    with sync_playwright() as playwright:
        chromium = os.environ.get("FAULTLAB_CHROMIUM") or shutil.which("chromium")
        options = [*CHROMIUM_OPTIONS, "--host-resolver-rules=MAP *.localhost 127.0.0.1, MAP * ~NOTFOUND"]
        page = playwright.chromium.launch(executable_path=chromium, args=options).new_page(ignore_https_errors=True)
        page.set_default_timeout(PATIENCE_MS)
        fields = ("name", "value", "domain", "path", "secure")
        page.context.add_cookies([{key: getattr(cookie, key) for key in fields} for cookie in user.session.cookies])
        yield page


def in_a_thread(steps: Callable[[User], None], user: User) -> None:
    # The browser has to start in the server's network, and this thread may already be running another Playwright.
    with ThreadPoolExecutor(1) as thread:
        thread.submit(steps, user).result()


def submit_in_a_browser(user: User) -> None:
    with browser_page(user) as page:
        page.goto(user.server)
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
    in_a_thread(submit_in_a_browser, ann)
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
    assert bob.session.post(f"{ann.server}faultlab/learner/home", headers=headers).status_code == 403


def test_students_cannot_read_the_solutions_or_each_others_work(ann: User, bob: User) -> None:
    private = [material.STAFF_COPY, STAFF_FOLDER, "/home/ann", EXCHANGE / "inbound", EXCHANGE / "feedback"]
    for path in (*private, places.HUB_STATE, machine.CLONE):
        assert "Permission denied" in bob.shell(f"ls {path}", status=2)
    assert "Permission denied" in bob.shell(f"cat {places.PASSWORDS}", status=1)
    assert bob.visit(f"{ann.server}lab").status_code in (403, 404)


def test_a_students_page_cannot_use_anyone_elses_login(prof: User, ann: User, bob: User) -> None:
    for victim in (prof, ann):
        assert victim.lab
        contents = urlsplit(f"{victim.server}api/contents")
        # A page can read only its own origin, where nobody else's server answers.
        from_bob = contents._replace(netloc=urlsplit(bob.server).netloc)
        assert not victim.session.get(from_bob.geturl(), allow_redirects=False).content.startswith(b'{"name"')
        assert victim.session.post(contents.geturl(), headers={"Origin": f"https://bob.{HOST}"}).status_code == 403
        # Nor can it replace the cookies of another name.
        cookies = {cookie.name for cookie in victim.session.cookies} - {"_xsrf", "jupyterhub-session-id"}
        assert cookies and all(name.startswith("__Host-") for name in cookies)


def test_a_students_own_server_configuration_is_ignored(bob: User) -> None:
    assert bob.request("GET", "api/contents").headers.get("Access-Control-Allow-Origin") != "*"


def test_a_server_on_loopback_answers_only_its_own_account(prof: User, ann: User, bob: User) -> None:
    for owner, port in ((ann, 7001), (prof, 7002)):
        owner.shell(f"(python -m http.server --bind :: {port} &> /dev/null &)")
        probe = PROBE.format(host="127.0.0.1", port=port)
        eventually(lambda: "open" in owner.shell(probe), "the lab's server")  # noqa: B023
    kernel = ann.api("POST", "api/kernels")["id"]
    kernel_port = json.loads(ann.shell(f"cat $JUPYTER_RUNTIME_DIR/kernel-{kernel}.json; echo"))["iopub_port"]
    eventually(lambda: "open" in ann.shell(PROBE.format(host="127.0.0.1", port=kernel_port)), "the kernel")
    targets = [("127.0.0.1", 7001), ("::1", 7001), ("127.0.0.1", 7002), ("127.0.0.1", kernel_port)]
    probes = " ".join(f"({PROBE.format(host=host, port=port)}) &" for host, port in targets)
    assert bob.shell(f"({probes} wait)").split() == ["closed"] * len(targets)
    assert "open" in ann.shell(PROBE.format(host="::1", port=7001))
    ann.request("DELETE", f"api/kernels/{kernel}")


def test_a_student_works_in_a_service_with_limits_and_has_no_other_shell(server: Machine, ann: User) -> None:
    unit = ann.shell("grep ^0:: /proc/self/cgroup").strip().rpartition("/")[2]
    limits = server.run("systemctl", "show", "--property=MemoryMax,TasksMax,LimitFSIZE", unit).split()
    assert sorted(limits) == [f"LimitFSIZE={2**30}", f"MemoryMax={2**31}", "TasksMax=1024"]
    ann.shell("touch /tmp/mine /var/tmp/mine")
    assert not server.path("/tmp/mine").exists() and not server.path("/var/tmp/mine").exists()
    assert server.run("getent", "passwd", "ann").endswith("nologin\n")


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


def follow_a_feedback_link(user: User) -> None:
    (path,) = user.api("POST", "faultlab/learner/results", name=NAME)["feedback"]["pages"]
    with browser_page(user) as page:
        page.goto(f"{user.server}lab/workspaces/feedback/tree/{path}")
        feedback = page.frame_locator(".jp-HTMLViewer iframe[srcdoc]")
        link = feedback.locator("tr.task a").last
        target = feedback.locator(f"[id='{link.get_attribute('href').partition('#')[2]}']")
        expect(target).not_to_be_in_viewport()
        link.click()
        expect(target).to_be_in_viewport()


@pytest.mark.browser
def test_a_link_in_the_feedback_leads_to_its_task(ann: User) -> None:
    in_a_thread(follow_a_feedback_link, ann)


def test_an_exam_score_reaches_only_its_student_and_names_its_grader(prof: User, ann: User, bob: User) -> None:
    prof.shell("echo 'assignments.oral = {points = 20, weight = 1}' >> course.toml")
    assert "add --by" in prof.shell("faultlab score oral --student ann 13", status=1)
    history = prof.shell("faultlab score oral --student ann 13 --by ta && faultlab score --student ann")
    assert "prof (grading view)" in history and "ta (terminal)" in history
    prof.shell("faultlab feedback oral")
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


def test_full_home_folders_block_no_login_submission_or_grading(server: Machine, people: dict[str, User]) -> None:
    ann, bob, prof = people.values()
    answer(bob, "counters")
    ann.shell("mkdir -p ~/.ipython")
    server.run("mount", "-o", "remount,size=100m", "/home")
    try:
        assert "No space left" in ann.shell("cat /dev/zero > filler", status=1)
        ann.restart_server()
        assert ann.lab
        assert "Submitted" in bob.shell(f"faultlab submit {NAME}")
        assert "bob ... 15 of 100" in prof.shell(f"faultlab grade {NAME}")
    finally:
        ann.shell("rm filler")


def test_a_renewed_certificate_is_served_without_stopping_anyone(server: Machine, ann: User, prof: User) -> None:
    started = [user.api("GET", "api/status")["started"] for user in (ann, prof)]
    issue_certificate(server)
    server.run("systemctl", "try-reload-or-restart", places.UNIT.stem)

    def is_back() -> bool:
        with suppress(requests.ConnectionError):  # includes the old certificate, which nobody trusts now
            return all(user.request("GET", "api/status").ok for user in (ann, prof))
        return False

    eventually(is_back, "the new proxy")
    assert [user.api("GET", "api/status")["started"] for user in (ann, prof)] == started


def test_an_upgrade_moves_the_staff_folder_out_of_home(server: Machine, people: dict[str, User]) -> None:
    server.run("systemctl", "stop", places.UNIT.stem)
    scores = server.path(STAFF_FOLDER / "grading/scores/entered.jsonl").read_bytes()
    server.run("rm", "/home/grader", places.ADDRESS)
    server.run("usermod", "--move-home", "--home", "/home/grader", "grader")
    assert "--url" in server.run("faultlab", "setup-hub", status=1)
    server.run("faultlab", "setup-hub", "--url", URL)
    assert server.path(STAFF_FOLDER / "grading/scores/entered.jsonl").read_bytes() == scores
    assert server.path("/home/grader").readlink() == places.GRADER_HOME


def test_a_revoked_accounts_token_and_cookie_stop_working(server: Machine, ann: User, bob: User) -> None:
    server.run("gpasswd", "-d", "bob", places.STUDENT_GROUP)
    restart_hub(server)
    for user, is_allowed in ((ann, True), (bob, False)):
        headers = {"Authorization": f"token {user.token}"}
        assert User(user.name).session.get(f"{URL}/hub/api/users/{user.name}", headers=headers).ok == is_allowed
    assert not User("bob").session.post(f"{URL}/hub/api/users/bob/server", headers=headers).ok
    assert not bob.visit(f"{URL}/hub/spawn").ok
