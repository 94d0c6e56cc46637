"""Submitting to a shared exchange and collecting from it. Students are bare UIDs, so these tests need root."""

import contextlib
import datetime
import os
import pwd
import shutil
import tempfile
import time
from pathlib import Path
from types import SimpleNamespace

import pytest

from autograder.submissions import arrivals, timestamps, versions
from autograder.submissions.accounts import Accounts
from autograder.workflow import grading_state, instructor, releasing, sources
from autograder.workflow.course import Course, CourseError, run_step

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as other users")

UIDS = {"ann": 61001, "bob": 61002, "Bob": 61003, "jupyter-cy": 61004, "Dee": 61005}
ACCOUNTS = [SimpleNamespace(pw_name=name, pw_uid=uid) for name, uid in {"root": 0, **UIDS}.items()]


@contextlib.contextmanager
def acting_as(name):
    """Run with a student's permissions and the strictest umask."""
    umask = os.umask(0o077)
    os.setresgid(UIDS[name], UIDS[name], 0)
    os.setresuid(UIDS[name], UIDS[name], 0)
    try:
        yield
    finally:
        os.setresuid(0, 0, 0)
        os.setresgid(0, 0, 0)
        os.umask(umask)


class Hub:
    def __init__(self, place, tiny):
        self.place, self.tiny = place, tiny
        self.configure(f"c.Exchange.root = '{place / 'exchange'}'")
        self.staff = tiny.course()
        self.inbound = self.staff.exchange / "inbound"
        run_step(self.staff, self.staff.api.exchange.ReleaseAssignment, "counter", "*")

    def configure(self, line):
        with (self.place / "nbgrader_config.py").open("a") as file:
            file.write(line + "\n")
        self.staff = self.tiny.course()

    def submit(self, account, student="*", why="Mine."):
        course = Course(self.place / account)
        self.tiny.write(course.work / "counter/counter.ipynb", self.tiny.filled(why=why))
        steps = course.api.exchange
        for path in [course.root, *course.root.rglob("*")]:
            os.chown(path, UIDS[account], UIDS[account])
        with acting_as(account):
            run_step(course, steps.Submit, "counter", student)
        return course

    def hand_make(self, account, student, time=None):
        time = time or f"{datetime.datetime.now(datetime.UTC):%F %T.%f} UTC"
        folder = self.inbound / f"{student}+counter+{time}+x"
        notebook = self.tiny.filled(why=f"Made by {account}.")
        with acting_as(account):
            folder.mkdir()
            self.tiny.write(folder / "counter.ipynb", notebook)
            (folder / "timestamp.txt").write_text("2020-01-01 00:00:00.000000 UTC")
            (folder / "submission_secret.txt").write_text(account)
        return folder

    def collect(self):
        collected = instructor.collect(self.staff, "counter")
        return collected.students, "\n".join(collected.renamed.notes)

    def collected(self, student, name="counter.ipynb"):
        return (self.staff.grading / "submitted" / student / "counter" / name).read_text()


@pytest.fixture
def hub(tiny_class, empty_gradebook, monkeypatch):
    by_uid, by_name = ({getattr(one, field): one for one in ACCOUNTS} for field in ("pw_uid", "pw_name"))
    monkeypatch.setattr(
        pwd, "getpwuid", lambda uid: pwd.struct_passwd((by_uid[uid].pw_name, "", uid, uid, "", "/", ""))
    )
    monkeypatch.setattr(pwd, "getpwnam", by_name.__getitem__)
    monkeypatch.setattr(pwd, "getpwall", lambda: ACCOUNTS)
    # Other users can't enter pytest's temporary folder.
    place = Path(tempfile.mkdtemp())
    place.chmod(0o755)
    monkeypatch.setenv("JUPYTER_CONFIG_PATH", str(place))
    monkeypatch.setenv("FAULTLAB_ROOT", str(place / "staff"))
    monkeypatch.delenv("JUPYTERHUB_USER", raising=False)
    (place / "exchange").mkdir()
    yield Hub(place, tiny_class(place / "staff", empty_gradebook))
    shutil.rmtree(place)


def test_staff_can_read_a_submission_but_other_students_cannot_find_it(hub):
    hub.submit("ann")
    (folder,) = hub.inbound.iterdir()
    assert folder.stat().st_uid == UIDS["ann"] and all(p.stat().st_mode & 0o004 for p in [folder, *folder.iterdir()])
    with acting_as("bob"), pytest.raises(PermissionError):
        os.listdir(hub.inbound)
    assert hub.collect() == (["ann"], "")
    assert hub.collected("ann", "timestamp.txt") == (folder / "timestamp.txt").read_text()
    hub.inbound.chmod(0o777)
    assert "chmod o-r" in hub.collect()[1]


def test_a_student_cannot_submit_as_someone_else(hub, monkeypatch):
    with pytest.raises(CourseError, match=r"only as yourself \(bob\), not as ann"):
        hub.submit("bob", "ann")
    with pytest.raises(CourseError, match="ID Bob doesn't belong to your account"):
        hub.submit("Bob")
    for name in ("USER", "LOGNAME", "JUPYTERHUB_USER"):
        monkeypatch.setenv(name, "ann")
    hub.submit("bob")
    hub.submit("Dee", "dee")
    assert hub.collect() == (["Dee", "bob"], "")


@pytest.mark.parametrize(("forger", "spelling"), [("ann", "bob"), ("ann", "BOB "), ("Bob", "Bob")])
def test_a_forged_folder_is_reported_and_never_counts(hub, forger, spelling):
    sources.register(hub.staff, "counter")
    hub.hand_make(forger, spelling)
    assert hub.collect()[0] == [] and grading_state.rows(hub.staff) == []
    hub.submit("bob")
    hub.hand_make(forger, spelling)
    students, notes = hub.collect()
    assert students == ["bob"] and "Mine." in hub.collected("bob")
    assert notes.count(f"for {spelling!r} that belongs to the account {forger}") == 2
    assert f"belongs to the account {forger}" in hub.staff.api.collect("counter")["log"]


def test_a_forged_copy_of_the_same_work_gets_no_feedback(hub):
    hub.submit("bob", why="Made by ann.")
    hub.hand_make("ann", "bob")
    hub.collect()
    pages = hub.staff.grading / "feedback/bob/counter"
    shutil.copytree(hub.staff.grading / "submitted/bob/counter", pages)
    (pages / "counter.html").write_text("For Bob")
    run_step(hub.staff, hub.staff.api.exchange.ReleaseFeedback, "counter", "bob", is_rendered=True)
    assert len(list((hub.staff.exchange / "feedback").iterdir())) == 1
    with acting_as("ann"), pytest.raises(PermissionError):
        os.listdir(hub.inbound.with_name("feedback"))


@pytest.mark.parametrize("time", [None, "2020-01-01 00:00:00.000000 UTC", "2999-01-01 00:00:00.000000 UTC", "never"])
def test_a_submission_is_dated_by_the_file_system(hub, time):
    before = datetime.datetime.now(datetime.UTC).replace(tzinfo=None) - datetime.timedelta(seconds=1)
    folder = hub.hand_make("ann", "ann", time)
    for path in [folder, *folder.iterdir()]:
        os.utime(path, (0, 0))
    students, notes = hub.collect()
    assert students == ["ann"] and ("last changed" in notes) == bool(time)
    assert before < timestamps.time_in(hub.collected("ann", "timestamp.txt")) < before + datetime.timedelta(days=1)


def let_a_day_pass(monkeypatch):
    """Give whatever changes from now on tomorrow's ctime."""
    now, last_change = datetime.datetime.now(datetime.UTC).replace(tzinfo=None), arrivals.last_change
    time.sleep(0.02)  # a file system's clock is coarse

    def shifted(path):
        changed_at = last_change(path)
        return changed_at + datetime.timedelta(days=changed_at > now)

    monkeypatch.setattr(arrivals, "last_change", shifted)


@pytest.mark.parametrize("owner", [UIDS["ann"], 0])
def test_chown_changes_neither_when_work_arrived_nor_whose_it_is(hub, monkeypatch, owner):
    hub.submit("ann")
    hub.hand_make("bob", "bob", "2020-01-01 00:00:00.000000 UTC")
    hub.hand_make("bob", "dee")
    releasing.release_due(hub.staff)
    before = versions.received(hub.staff.config, "counter")
    let_a_day_pass(monkeypatch)
    for path in hub.inbound.rglob("*"):
        os.chown(path, owner, owner)
    for _again in range(2):
        assert versions.received(hub.staff.config, "counter") == before
        releasing.release_due(hub.staff)
    assert hub.collect()[0] == ["ann", "bob"]


@pytest.mark.parametrize("name", ["counter.ipynb", ".hidden.py"])
def test_work_that_changes_after_its_arrival_gets_a_new_time(hub, monkeypatch, name):
    folder = hub.hand_make("ann", "ann")
    releasing.release_due(hub.staff)
    (before,) = versions.received(hub.staff.config, "counter")
    let_a_day_pass(monkeypatch)
    with acting_as("ann"), (folder / name).open("a") as file:
        file.write("\n")
    releasing.release_due(hub.staff)
    assert versions.received(hub.staff.config, "counter")[0].time - before.time > datetime.timedelta(hours=23)


def test_restoring_the_exchange_without_its_arrivals_does_not_redate_collected_work(hub, monkeypatch):
    hub.submit("ann", why="Draft.")
    hub.submit("ann", why="Final.")
    hub.collect()
    time = hub.collected("ann", "timestamp.txt")
    shutil.rmtree(hub.staff.grading / "arrivals")
    # The draft happens to be restored last.
    restored = {path: datetime.datetime(2999, 1, 9 - n) for n, path in enumerate(sorted(hub.inbound.iterdir()))}
    monkeypatch.setattr(arrivals, "last_change", restored.get)
    hub.collect()
    assert "Final." in hub.collected("ann")
    assert hub.collected("ann", "timestamp.txt") == time


def test_unsound_entries_do_not_stop_the_collection(hub):
    hub.submit("ann")
    (real,) = hub.inbound.iterdir()
    linked = hub.hand_make("bob", "bob") / "submission_secret.txt"
    with acting_as("bob"):
        linked.unlink()
        linked.symlink_to(real / linked.name)
        (hub.inbound / "bob+counter+").touch()
        (hub.inbound / "bob+counter+2030-01-01+link").symlink_to(real)
    students, notes = hub.collect()
    assert students == ["ann"] and notes.count("can't be read safely") == 3


@pytest.mark.parametrize("setting", ["jupyter-{id}", {"cy": "jupyter-cy"}, {"cy": UIDS["jupyter-cy"]}])
def test_hub_names_can_differ_from_account_names(hub, setting):
    hub.configure(f"c.Faultlab.accounts = {setting!r}")
    hub.submit("jupyter-cy", "jupyter-cy")
    assert hub.collect() == (["cy"], "")
    assert not Accounts(hub.staff.config).owns(UIDS["ann"], "cy")


def test_students_can_share_one_account(hub, monkeypatch):
    hub.configure("c.ExchangeCollect.check_owner = False")
    for name in ("eve", "fay"):
        monkeypatch.setenv("JUPYTERHUB_USER", name)
        hub.submit("ann")
    with pytest.raises(CourseError, match="only as yourself"):
        hub.submit("ann", "eve")
    assert hub.collect() == (["eve", "fay"], "")
