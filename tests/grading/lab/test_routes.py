"""The button's routes, on a real Jupyter server with its worker."""

import json
import sys
import time

import psutil
import pytest
import requests

from autograder.lab import actions, handlers
from autograder.workflow import grading_state, locking
from tests.browser.conftest import TOKEN, running

pytestmark = [pytest.mark.slow, pytest.mark.sandbox]
ME = grading_state.id_or_username(None)
STUCK = "import time\ntime.sleep(300)"  # within the time limit, or the grader would stop it immediately


def eventually(condition):
    deadline = time.monotonic() + 240
    while not (result := condition()):
        assert time.monotonic() < deadline
        time.sleep(0.05)
    return result


class Client:
    def __init__(self, lab, tiny):
        self.lab, self.tiny = lab, tiny
        self.notebook = tiny.root / "work/counter/counter.ipynb"

    def post(self, action, status=200, **body):
        url, headers = f"{self.lab.url}/faultlab/learner/{action}", {"Authorization": f"token {TOKEN}"}
        response = requests.post(url, json={"name": "counter", **body}, headers=headers, timeout=240)
        assert response.status_code == status, response.text
        return response.json()

    def start(self, notebook):
        self.tiny.write(self.notebook, notebook)
        self.job = self.post("start")["job"]

    def events(self):
        return self.post("status", job=self.job, seen=0)["events"]

    def end(self):
        return eventually(lambda: [event for event in self.events() if "end" in event])[0]

    def grade(self, notebook):
        self.start(notebook)
        assert self.end()["end"] == "done", self.end()
        return self.post("results")["grade"]

    def get_stuck(self):
        """Start a job that hangs after its first check, and return its processes."""
        notebook = self.tiny.filled(self.tiny.WRONG, more=[STUCK])
        notebook.cells.insert(4, notebook.cells.pop(3))
        self.start(notebook)
        eventually(lambda: any("check" in event for event in self.events()))
        return psutil.Process(self.lab.process.pid).children(recursive=True)

    def submissions(self):
        return sorted((self.tiny.root / "grading/exchange/reliability/inbound").iterdir())


@pytest.fixture(scope="module")
def client(tiny, tmp_path_factory):
    with (tiny.root / "nbgrader_config.py").open("a") as config:
        config.write("c.JudgeExecute.cell_s = c.JudgeExecute.submission_s = 600.0\n")
    with running([sys.executable, "-m", "jupyterlab", "--allow-root"], tiny.root, tmp_path_factory.mktemp("h")) as lab:
        yield Client(lab, tiny)


def is_gone(process):
    try:
        return process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def test_every_route_needs_a_login_and_the_xsrf_token(client):
    with requests.Session() as browser:
        browser.get(f"{client.lab.url}/lab?token={TOKEN}", timeout=240)
        xsrf = {"_xsrf": browser.cookies["_xsrf"]}
        header = {"X-XSRFToken": xsrf["_xsrf"]}
        assert browser.post(f"{client.lab.url}/faultlab/learner/labels", headers=header).ok
        for action in (*actions.ACTIONS, *handlers.JOB_ACTIONS):
            url = f"{client.lab.url}/faultlab/learner/{action}"
            assert requests.post(url, headers=header, cookies=xsrf).status_code == 403
            assert browser.post(url).status_code == 403
            assert browser.get(url).status_code == 405


@pytest.mark.parametrize("action", ["fetch", "start", "prepare", "results", "assess", "examples"])
@pytest.mark.parametrize("name", ["../en/counter", "", "*", None, "a\0b"])
def test_an_unknown_exercise_gets_one_line(client, action, name):
    assert client.post(action, 400, name=name)["message"].endswith("Available assignments: counter.")


def test_the_grade_includes_hidden_cases_and_is_what_the_command_gives(client, tiny):
    grade = client.grade(tiny.filled(tiny.WRONG))
    streamed = [(event["check"], event["result"]["status"]) for event in client.events() if "check" in event]
    assert streamed == [("limit", "wrong"), ("start", "right")]
    assert grade["score"] == 1 and grade["results"]["limit"]["hidden"] and tiny.WRONG in grade["sources"]
    assert "the count" in grade["results"]["limit"]["card"] and "the count" in tiny.page(ME)
    by_button = tiny.record(ME)
    assert "1 of 10" in tiny.faultlab("grade", "counter", "--again").stdout
    by_command = tiny.record(ME)
    assert by_command["judged_at"] > by_button["judged_at"]
    assert all(by_command[key] == by_button[key] for key in ("verdicts", "sandbox", "submission", "versions"))


def test_a_blank_notebook_scores_zero_and_a_broken_one_keeps_the_last_grade(client, tiny):
    assert client.grade(tiny.assignment())["score"] == 0
    before = client.grade(tiny.filled(more=["def broken(:"]))
    assert before["score"] == 5 and "syntax error" in client.end()["warnings"][0]
    client.start(b"{not a notebook")
    assert client.end()["message"].startswith("Couldn't submit work/counter/counter.ipynb.")
    assert client.post("results")["grade"] == before


def test_a_hang_that_fails_no_check_is_still_reported(client, tiny):
    assert client.grade(tiny.filled(more=["spins = 0\nwhile True:\n    spins += 1"]))["score"] == 5
    (warning,) = client.end()["warnings"]
    assert warning.startswith("The cell that starts with `spins = 0` didn't finish") and "line 2" in warning


@pytest.mark.parametrize(
    ("code", "error"),
    [("return (self.n]", "SyntaxError: closing parenthesis"), ("return self.m", "AttributeError: 'Counter' object")],
)
def test_a_python_error_comes_with_its_line(client, tiny, code, error):
    crash = client.grade(tiny.filled(tiny.RIGHT.replace("return self.n", code)))["results"]["limit"]["crash"]
    assert (crash["line"], crash["code"]) == (7, code) and crash["error"].startswith(error)


def test_a_self_assessment_counts_and_needs_another_look_when_the_answer_changes(client, tiny):
    client.grade(tiny.filled())
    version = client.post("assess", question="why")["version"]
    for earned in ([6], [-1], ["3"], 3):
        client.post("assess", 400, question="why", version=version, earned=earned)
    client.post("assess", question="why", version=version, earned=[3])
    assert "another tab" in client.post("assess", 400, question="why", version=version, earned=[5])["message"]
    assert tiny.grades()[ME]["score"] == 8
    assert client.grade(tiny.filled(tiny.WRONG))["results"]["why"] == {"score": 3, "waits": False}
    changed = client.grade(tiny.filled(why="No idea."))["results"]["why"]
    assert changed == {"score": 0, "waits": True, "earlierScore": 3}


def test_canceling_or_a_crash_submits_nothing_and_leaves_no_process(client, tiny):
    before = client.grade(tiny.filled()), client.submissions()
    processes = client.get_stuck()
    client.post("cancel")
    assert client.end() == {"end": "canceled"}
    eventually(lambda: all(map(is_gone, processes)))

    processes = client.get_stuck()
    next(one for one in processes if one.ppid() == client.lab.process.pid).kill()
    assert "stopped unexpectedly" in client.end()["message"]
    assert (client.post("results")["grade"], client.submissions()) == before
    assert json.dumps(STUCK) in client.notebook.read_text()


def test_a_second_click_supersedes_the_first_and_waits_for_the_gradebook(client, tiny):
    with locking.lock(tiny.course(), wait=lambda: None):
        client.start(tiny.filled(tiny.WRONG))
        eventually(lambda: {"phase": "waiting"} in client.events())
        first, before = client.job, client.submissions()
        client.start(tiny.filled())
        assert client.post("status", job=first, seen=1) == {"job": client.job, "running": True, "events": []}
    assert client.end()["end"] == "done" and len(client.submissions()) == len(before) + 1
    assert client.post("results")["grade"]["results"]["limit"]["score"] == 4


def document(client, method, path, body=None, token=TOKEN):
    url = f"{client.lab.url}/faultlab/documents/{path}?type=file"
    return requests.request(method, url, json=body, headers={"Authorization": f"token {token}"}, timeout=240)


def test_a_file_is_saved_only_over_the_version_that_the_browser_has_read(client):
    path, file = "work/my notes.txt", client.tiny.root / "work/my notes.txt"
    file.parent.mkdir(exist_ok=True)
    first = document(client, "PUT", path, {"content": "первая", "replaces": None}).json()
    assert document(client, "GET", path).json() == {**first, "content": "первая"}
    assert document(client, "PUT", path, {"content": "second", "replaces": first["version"]}).json()["version"]
    for outdated in (None, first["version"]):
        assert document(client, "PUT", path, {"content": "stale", "replaces": outdated}).json() == {}
    file.write_text("outside")
    assert document(client, "GET", path).json()["savedAt"] < first["savedAt"], "the browser should keep a copy"
    copies = [document(client, "POST", path, {"content": text}).json()["path"] for text in ("one", "two")]
    assert [(client.tiny.root / name).read_text() for name in (path, *copies)] == ["outside", "one", "two"]


@pytest.mark.parametrize("method", ["GET", "PUT", "POST"])
def test_saving_needs_a_login(client, method):
    assert document(client, method, "notes.txt", {"content": "", "replaces": None}, token="wrong").status_code == 403


@pytest.mark.parametrize("path", [".hidden.txt", "work%2F..%2F..%2Foutside.txt"])
def test_saving_reaches_only_the_files_that_jupyterlab_shows(client, path):
    assert document(client, "PUT", path, {"content": "", "replaces": None}).status_code in (400, 404)
    assert not (client.tiny.root / ".hidden.txt").exists() and not (client.tiny.root.parent / "outside.txt").exists()
