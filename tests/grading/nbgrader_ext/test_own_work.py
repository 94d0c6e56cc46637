"""Without a sandbox, only what the user submitted as themselves is graded. A notebook leaves a file if it runs."""

import os
import shutil
import sys

import pytest
from nbgrader.utils import get_username

from autograder.nbgrader_ext import own_work, pipeline
from autograder.workflow import instructor, sources
from tests.commands import faultlab

pytestmark = pytest.mark.slow

ME = get_username()
NOTICE = "your own code runs without one"


class Home:
    def __init__(self, tiny):
        self.tiny, self.root = tiny, tiny.root
        self.submitted = self.root / "grading" / "submitted" / ME / "counter"
        self.work = self.root / "work" / "counter"

    def notebook(self, author):
        return self.tiny.filled(more=[f"open({str(self.root / f'ran-{author}')!r}, 'w').close()"])

    def submit(self, author, *options, name="counter.ipynb"):
        self.tiny.write(self.work / name, self.notebook(author))
        faultlab("submit", "counter", *options)

    def collect(self):
        sources.register(self.tiny.course(), "counter")
        instructor.collect(self.tiny.course(), "counter")

    def configure(self, line):
        with (self.root / "nbgrader_config.py").open("a") as file:
            file.write(f"{line}\n")

    def click_autograde(self, student=ME):
        """What Formgrader's button calls."""
        return self.tiny.course().api.autograde("counter", student)

    @property
    def ran(self):
        return sorted(path.name.removeprefix("ran-") for path in self.root.glob("ran-*"))


@pytest.fixture
def home(tmp_path, monkeypatch, tiny_class, empty_gradebook):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path / "course"))
    monkeypatch.delenv("JUPYTERHUB_USER", raising=False)
    return Home(tiny_class(tmp_path / "course", empty_gradebook))


def test_own_work_is_graded_with_one_notice(home, no_sandbox):
    home.tiny.write(home.work / "helpers.py", b"LIMIT = 3")
    home.submit("me", name="renamed.ipynb")
    home.tiny.write(home.work / "helpers.py", b"LIMIT = 4")  # later edits don't matter
    output = faultlab("grade", "counter")
    assert [NOTICE in line for line in output.splitlines() if "sandbox" in line] == [True]
    assert (home.ran, home.tiny.record(ME)["sandbox"], home.tiny.grades()[ME]["raw_score"]) == (["me"], "none", 5)


def test_the_buttons_submit_and_grade_own_work(home, no_sandbox):
    home.submit("draft")
    home.tiny.write(home.work / "counter.ipynb", home.notebook("me"))
    api = home.tiny.course().api
    api.coursedir.assignment_id = "counter"
    api.exchange.Submit(coursedir=api.coursedir, authenticator=api.authenticator, parent=api).start()
    home.collect()
    result = home.click_autograde()
    assert result["success"] and result["log"].count(NOTICE) == 1
    assert home.ran == ["me"]


@pytest.mark.sandbox
def test_own_work_still_gets_a_sandbox_if_there_is_one(home):
    home.submit("me")
    assert NOTICE not in faultlab("grade", "counter")
    assert home.ran == [] and home.tiny.record(ME)["sandbox"] != "none"


def imported(home):
    home.tiny.write(home.root / "sent.ipynb", home.notebook("stranger"))
    faultlab("import", str(home.root / "sent.ipynb"), "--student", ME)


def copied_over_mine(home):
    home.tiny.write(home.submitted / "counter.ipynb", home.notebook("stranger"))


def module_added(home):
    home.tiny.write(home.submitted / "lib" / "helpers.py", b"print('not mine')")


def linked(home):
    home.tiny.write(home.root / "sent.ipynb", home.notebook("stranger"))
    (home.submitted / "counter.ipynb").unlink()
    (home.submitted / "counter.ipynb").symlink_to(home.root / "sent.ipynb")


def dropped_in_the_exchange(home):
    home.tiny.hand_in(ME, home.notebook("stranger"), when="2099-01-02 03:04:05")


def shared_exchange(home):
    shutil.move(home.root / "grading" / "exchange", home.root.parent / "exchange")
    home.configure(f"c.Exchange.root = {str(home.root.parent / 'exchange')!r}")


def sandbox_required(home):
    home.configure("c.JudgeExecute.sandbox = 'landlock'")


def none_configured(home):
    home.configure("c.JudgeExecute.sandbox = 'none'")


CHANGES = [imported, copied_over_mine, module_added, linked, dropped_in_the_exchange, shared_exchange]


@pytest.mark.parametrize("change", [*CHANGES, sandbox_required, none_configured])
def test_anything_else_under_my_id_needs_the_flag(home, no_sandbox, change):
    home.submit("me")
    home.collect()
    change(home)
    assert "--unsafe-no-sandbox" in faultlab("grade", "counter", ok=False)
    result = home.click_autograde()
    assert not result["success"] and "--unsafe-no-sandbox" in result["log"]
    assert home.ran == []


def test_a_batch_with_anyone_elses_work_needs_the_flag(home, no_sandbox):
    home.submit("me")
    home.submit("bob", "--student", "bob")
    assert f"`faultlab grade counter --student {ME}`" in faultlab("grade", "counter", ok=False)
    assert "without --student" in faultlab("grade", "counter", "--student", "bob", ok=False)
    assert not home.click_autograde("bob")["success"] and not home.click_autograde("*")["success"]
    assert home.ran == []
    faultlab("grade", "counter", "--student", ME)
    assert home.ran == ["me"]
    assert "submitted code runs with your permissions" in faultlab("grade", "counter", "--unsafe-no-sandbox")
    assert home.ran == ["bob", "me"]


def test_a_hub_or_another_account_isnt_someone_studying_alone_but_binder_is(home, monkeypatch):
    home.submit("me")
    home.collect()
    config = home.tiny.course().config
    assert own_work.is_own(config, home.submitted)
    monkeypatch.setenv("JUPYTERHUB_USER", ME)
    assert not own_work.is_own(config, home.submitted)
    monkeypatch.setenv("BINDER_REPO_URL", "https://example.org/faultlab")
    assert own_work.is_own(config, home.submitted)
    monkeypatch.setattr(os, "geteuid", lambda: os.getuid() + 1)
    assert not own_work.is_own(config, home.submitted)


def test_files_that_replace_mine_during_grading_dont_run(home, no_sandbox, monkeypatch):
    def replace_then_record(*arguments, record=instructor.autograde):
        copied_over_mine(home)
        record(*arguments)

    home.submit("me")
    monkeypatch.setattr(instructor, "autograde", replace_then_record)
    faultlab("grade", "counter", ok=False)
    assert home.ran == ["me"]


def test_a_mac_sees_that_an_interrupted_grader_is_gone(tmp_path, monkeypatch):
    monkeypatch.setattr(sys, "platform", "darwin")
    monkeypatch.setattr(pipeline.watch, "born", lambda pid: "")
    for pid, is_running in ((os.getppid(), True), (2**22 + 1, False)):
        (tmp_path / pipeline.MARKER).write_text(f"{pid} unknown")
        assert pipeline._is_being_graded(tmp_path) is is_running
