"""A class: judged side by side, here and on a cluster, whatever dies; regrades, due dates, and its page."""

import datetime
import json
import os
import random
import signal
import time
from concurrent.futures import ThreadPoolExecutor

import psutil
import pytest

from autograder.batch.run import time_left
from autograder.sandbox import watch
from autograder.workflow import deadlines, grading_state
from autograder.workflow.course import CourseError
from faultlab.checks.judging import registry
from tests.commands import faultlab
from tests.grading import warm

pytestmark = [pytest.mark.sandbox, pytest.mark.slow]

# A private check that lets a test act while a judge is in the middle of a submission whose counter has a `cue`.
CUES = """
import os, pathlib, time
from faultlab.checks.judging import register

@register("counter.start.cue", title="cues", examples=[[]])
def cue(t, schedule):
    cue, root = t.attempt(t.new(3), "cue").value, pathlib.Path({root!r})
    if cue == "die" and (root / "deadly").exists():
        os._exit(9)
    if cue == "wait" and (root / "hold").exists():
        (root / "hold").write_text(str(os.getpid()))
        (root / "hold").rename(root / "held")
        time.sleep(120)
"""
SCORES = {"ann": 5, "bob": 1, "cyd": 5}


@pytest.fixture
def course(tmp_path, tiny_class, empty_gradebook, monkeypatch):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    made = tiny_class(tmp_path, empty_gradebook)
    made.hand_in("ann", made.filled())
    made.hand_in("bob", made.filled(made.WRONG), when="2026-01-04 03:04:05")
    yield made
    registry.CHECKS.pop("counter.start.cue", None)


def with_cue(course, cue):
    (course.root / "private" / "cues.py").write_text(CUES.format(root=str(course.root)))
    course.hand_in("cyd", course.filled(f"{course.RIGHT}\n\n    def cue(self):\n        return {cue!r}"))


def until(condition):
    end_s = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < end_s
        time.sleep(0.05)


def held(course):
    until((course.root / "held").exists)
    return psutil.Process(int((course.root / "held").read_text()))


def is_gone(process):
    try:
        return process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def scores(course):
    return {row["student_id"]: row["score"] for row in grading_state.rows(course.course())}


def times_judged(course, student):
    return len(list((course.root / "grading" / "history" / student / "counter").glob("*.json")))


def by_hand(course, student, **points):
    with course.course().api.gradebook as gradebook:
        for cell, score in points.items():
            grade = gradebook.find_grade(cell, "counter", "counter", student)
            grade.manual_score, grade.needs_manual_grade = score, False
        gradebook.db.commit()


# Side by side


def test_judges_side_by_side_give_the_verdicts_of_one_and_none_is_made_twice(course, monkeypatch):
    assert faultlab("grade", "counter", "-j", "1").startswith(("Running submitted code in the ", "Using the "))
    alone = course.record("bob")["verdicts"]
    monkeypatch.setattr("autograder.judge.job.Job.run", None)
    monkeypatch.setattr("autograder.batch.run.watch.cores", lambda: 8)
    assert "2 at a time" in faultlab("grade", "counter", "--again")
    assert course.record("bob")["verdicts"] == alone and times_judged(course, "bob") == 2


def test_a_submission_on_which_judges_die_has_no_grade_and_costs_nobody_else_theirs(course):
    with_cue(course, "die")
    (course.root / "deadly").touch()
    told = faultlab("grade", "counter", "--again", "--jobs", "2", ok=False)
    assert "cyd ... The grading process crashed 3 times" in told and "the submissions from cyd" in told
    assert scores(course) == SCORES | {"cyd": None}
    (course.root / "deadly").unlink()
    assert "[3/3]" in faultlab("grade", "counter", "--again", "--jobs", "1")
    assert scores(course) == SCORES


@pytest.mark.parametrize("how", [signal.SIGKILL, signal.SIGINT], ids=["killed", "Ctrl-C"])
def test_a_regrade_that_is_stopped_keeps_all_grades_leaves_no_process_and_goes_on(course, how):
    with_cue(course, "wait")
    faultlab("grade", "counter", "-j", "1")
    (course.root / "hold").touch()
    log = course.root / "output.txt"
    command = ["autograder.cli", "grade", "counter", "--again", "-j", "2"]
    first = warm.start(command, course.root, course.environment, log, log)
    held(course)
    until(lambda: "[2/3]" in log.read_text())
    family = psutil.Process(first.pid).children(recursive=True)
    os.kill(first.pid, how)
    first.join()
    until(lambda: all(map(is_gone, family)))
    rest = log.read_text().partition("[2/3]")[2].splitlines()[1:]
    assert len(rest) == (how == signal.SIGINT), rest
    assert scores(course) == SCORES
    (notes := course.root / "private" / "notes.txt").write_text("Any change to the folder counts.")
    assert "different checks or seeds stopped with 1 submission left" in faultlab("grade", "counter")
    notes.unlink()
    assert "[1/1] cyd" in faultlab("grade", "counter", "--again")
    assert [times_judged(course, student) for student in SCORES] == [2, 2, 2]


def test_the_time_that_is_left_follows_from_the_pace():
    assert (time_left(20, 4, 30), time_left(20, 30, 30)) == (" · about 2:10 left", "")


def test_a_container_s_quota_bounds_the_cores(monkeypatch):
    monkeypatch.setattr(watch.os, "process_cpu_count", lambda: 64)
    for quotas, cores in (([], 64), ([8, 3.5], 3), ([0.5], 1)):
        monkeypatch.setattr(watch.cgroups, "cpu_quotas", quotas.copy)
        assert watch.cores() == cores


# Larger than one machine


def test_a_cluster_grades_into_postgresql_and_a_worker_that_dies_loses_nothing(
    course, postgres_server, postgres_url, monkeypatch
):
    from distributed import LocalCluster

    with_cue(course, "wait")
    (course.root / "hold").touch()
    monkeypatch.setattr("autograder.judge.job.Job.run", None)
    options = {"n_workers": 2, "threads_per_worker": 1, "host": "127.0.0.1", "dashboard_address": "127.0.0.1:0"}
    with LocalCluster(**options, scheduler_kwargs={"dashboard": False}) as cluster, ThreadPoolExecutor() as beside:
        killed = beside.submit(lambda: held(course).parent().kill())
        told = faultlab("grade", "counter", "--cluster", cluster.scheduler_address, "--db", postgres_url)
        killed.result()
        assert " sandbox" in told and scores(course) == SCORES
        monkeypatch.setattr("autograder.batch.cluster.versions", lambda: {"checks": "newer"})
        told = faultlab("grade", "counter", "--again", "--cluster", cluster.scheduler_address, ok=False)
        assert "A worker is running a different version of the course" in told
    assert [times_judged(course, student) for student in SCORES] == [1, 1, 1]
    with postgres_server.connect(dbname="grades") as connection:
        assert connection.execute("SELECT sum(auto_score) FROM grade").fetchone() == (11,)


def test_a_gradebook_moves_to_postgresql_and_back_with_all_that_people_gave(course, postgres_server, postgres_url):
    url = postgres_url
    faultlab("grade", "counter", "-j", "1")
    by_hand(course, "bob", why=2.5)
    faultlab("deadline", "counter", "--due", "2026-01-03 00:00Z", "--extend", "2h", "--student", "bob")
    before = faultlab("progress")
    told = faultlab("grade", "counter", "--db", url.replace("/grades", "/none"), ok=False)
    assert "Couldn't move the gradebook" in told and "s3cret" not in told and len(told.splitlines()) == 1
    for _twice in range(2):
        assert "Skipped 2 submissions" in faultlab("grade", "counter", "--db", url)
    file = course.root / "grading" / "gradebook.db"
    assert faultlab("progress") == before and not file.exists()
    assert file.with_suffix(".url").stat().st_mode & 0o077 == 0
    assert "counter.html" in faultlab("feedback", "counter", "--student", "bob")
    assert {s["student"]: s["score"] for s in course.course().api.get_submissions("counter")} == scores(course)
    postgres_server.stop()
    try:
        assert "Can't connect to the PostgreSQL gradebook grades" in faultlab("progress", ok=False)
    finally:
        postgres_server.start()
    faultlab("grade", "counter", "--db", f"sqlite:///{file}")
    assert faultlab("progress") == before and file.exists()
    assert "Pass an empty database" in faultlab("grade", "counter", "--db", url, ok=False)


# What has changed


def test_the_same_work_once_more_keeps_its_first_timestamp_and_is_not_judged_again(course):
    faultlab("grade", "counter", "--student", "ann")
    first = course.grades()["ann"]["timestamp"]
    course.hand_in("ann", course.filled(), when="2026-02-02 00:00:00")
    assert "Skipped 1 submission" in faultlab("grade", "counter", "--student", "ann")
    assert course.grades()["ann"]["timestamp"] == first and times_judged(course, "ann") == 1


def test_a_grade_is_not_final_once_other_work_has_been_imported(course):
    faultlab("grade", "counter", "--student", "bob")
    (course.root / "grading/submitted/bob/counter/counter.ipynb").touch()
    assert course.grades()["bob"]["status"] == "manual grading pending"
    course.write(course.root / "mended.ipynb", course.filled())
    faultlab("import", str(course.root / "mended.ipynb"), "--student", "bob")
    assert course.grades()["bob"]["status"] == "newer work waits"
    assert "5 of 10 (awaiting manual grading" in faultlab("grade", "counter", "--student", "bob")


def test_a_person_s_grade_stays_settled_until_its_answer_changes(course):
    def waiting():
        faultlab("grade", "counter", "--student", "bob", "--again")
        return {cell for cell, (_score, waits) in course.grades()["bob"]["cells"].items() if waits}

    assert waiting() == {"why"}
    by_hand(course, "bob", why=3, limit=2)
    (record,) = (course.root / "grading/history/bob/counter").glob("*.json")
    as_released = {key: value for key, value in course.record("bob").items() if key != "answers"}
    record.write_text(json.dumps(as_released))
    assert waiting() == waiting() == set()
    course.hand_in("bob", course.filled(), when="2026-02-01 00:00:00")
    assert waiting() == {"limit"}
    course.hand_in("bob", course.filled(why="Other words."), when="2026-02-02 00:00:00")
    assert waiting() == waiting() == {"limit", "why"}
    assert scores(course)["bob"] == 3, "the test keeps its manual score, but the new answer has none"


# Due dates


def test_a_penalty_follows_the_due_date_a_person_s_points_and_an_extension(course):
    with (course.root / "nbgrader_config.py").open("a") as file:
        file.write('c.LateSubmissionPlugin.penalty_method = "zero"\n')
    faultlab("grade", "counter", "-j", "1")
    told = faultlab("deadline", "counter", "--due", "2026-01-03 03:00 +0300")
    assert "2026-01-03 00:00 UTC" in told and "1 d 3 h 5 min late; penalty: 1" in told and "ann " not in told
    by_hand(course, "bob", why=3)
    faultlab("feedback", "counter")
    assert scores(course) == {"ann": 5, "bob": 0} and 'class="late"' in course.page("bob")
    faultlab("deadline", "counter", "--student", "bob", "--extend", "1d4h")
    assert scores(course)["bob"] == 4 and 'class="late"' not in course.page("bob")
    assert times_judged(course, "bob") == 1


def test_extra_time_can_be_given_before_anything_is_handed_in(course):
    with course.course().api.gradebook as gradebook:
        gradebook.add_student("eve")
    told = faultlab("deadline", "counter", "--due", "2026-01-01 00:00Z", "--student", "eve", "--extend", "1w")
    assert "7 d" in told and "not submitted" in told and scores(course)["eve"] is None
    course.hand_in("eve", course.filled())
    told = faultlab("grade", "counter", "--student", "eve")
    assert "5 of 10" in told and "min late" not in told


def test_lengths_of_time_are_read_or_refused():
    rng = random.Random(1)
    for _case in range(300):
        d, h, m = (rng.randrange(100) for _unit in "dhm")
        text = rng.choice(["", " "]).join([f"{d}d", f"{h}h", f"{m}m"])
        assert deadlines.duration_in(text) == datetime.timedelta(days=d, hours=h, minutes=m)
        at = rng.randrange(len(text))
        with pytest.raises(CourseError):
            deadlines.duration_in(text[:at] + rng.choice("-.,xд") + text[at:])


def test_bad_options_are_refused_in_one_line(course):
    for says, command, *options in (
        ("the full date", "deadline", "--due", "03/04/2026"),
        ("has no due date", "deadline", "--extend", "1d", "--student", "ann"),
        ("Unknown student anne", "deadline", "--extend", "1d", "--student", "anne"),
        ("must be used together", "deadline", "--extend", "1d"),
        ("Invalid database URL", "grade", "--db", "grades"),
        ("Can't use the cluster", "grade", "--cluster", "no-such-protocol://"),
        ("have been graded yet", "overview"),
    ):
        (line,) = faultlab(command, "counter", *options, ok=False).splitlines()
        assert says in line


# The page of the class


def test_the_page_of_the_class_says_who_fails_what_and_keeps_their_text_text(course):
    course.hand_in("<b>&", course.filled(course.RIGHT.replace("return self.n", "return '<script>'")))
    course.hand_in("dan", b"")
    faultlab("grade", "counter", "-j", "1")
    faultlab("overview", "counter")
    page = (course.root / "grading/overview/counter.html").read_text(encoding="utf-8")
    assert (
        "3 submissions graded. Median score: 1 of 10." in page
        and "✗ 2" in page
        and "dan: can&#39;t be autograded" in page
    )
    assert "../feedback/bob/counter/counter.html#limit" in page and "ann/counter/counter.html#limit" not in page
    assert "&lt;script&gt;" in page and "<script" not in page and "<b>&" not in page
