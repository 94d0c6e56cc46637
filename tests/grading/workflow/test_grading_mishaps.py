"""Resubmissions, misspelled IDs, odd folder names, and a full disk, through the commands that people type."""

import datetime
import errno
import json
import logging
import os
import shutil
from pathlib import Path

import pytest
from nbformat.v4 import new_markdown_cell, new_output

from autograder.logs import LogFile
from autograder.nbgrader_ext import pipeline
from autograder.submissions import sanitize
from autograder.workflow import instructor
from faultlab import atomic
from tests.commands import faultlab

pytestmark = [pytest.mark.sandbox, pytest.mark.slow]

ON_TIME, DUE, LATE, LATER = "2026-01-02 00:00:00", "2026-01-03 00:00Z", "2026-01-04 00:00:00", "2026-01-05 00:00:00"


@pytest.fixture
def course(tmp_path, tiny_class, empty_gradebook, monkeypatch):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    made = tiny_class(tmp_path, empty_gradebook)
    with (tmp_path / "nbgrader_config.py").open("a") as file:
        file.write('c.LateSubmissionPlugin.penalty_method = "zero"\n')
    return made


def grade(*options, ok=True):
    return faultlab("grade", "counter", "-j", "1", *options, ok=ok)


def scores(course):
    return {student: row["score"] for student, row in course.grades().items()}


def place(course, student, notebook):
    folder = course.root / "grading" / "submitted" / student / "counter"
    course.write(folder / "counter.ipynb", notebook)
    return folder


def submit(course, notebook):
    course.write(course.root / "work" / "counter" / "counter.ipynb", notebook)
    return faultlab("submit", "counter", "--student", "ann")


def test_unchanged_work_stays_on_time_and_gets_feedback_on_its_latest_submission(course):
    assert "Warning" not in submit(course, course.filled())
    faultlab("deadline", "counter", "--due", f"{datetime.datetime.now(datetime.UTC):%F %T.%f} UTC")
    rerun = course.filled()
    rerun.cells[2].update(execution_count=7, outputs=[new_output("stream", text="ran again")])
    assert "so it's still on time" in submit(course, rerun)
    assert "late" not in grade()
    assert (scores(course), course.grades()["ann"]["status"]) == ({"ann": 5}, "manual grading pending")
    assert len(list(course.root.glob("work/counter/feedback/*/counter.html"))) == 2
    warning = submit(course, course.filled(why="Second thoughts."))
    assert "late and may lose points" in warning and "replaces your on-time submission" in warning


def test_late_work_that_replaces_on_time_work_is_reported_and_can_be_reverted(course):
    (course.root / "course.toml").write_text("[assignments.counter]\nweight = 1\n[late]\npercent_per_day = 1\n")
    faultlab("deadline", "counter", "--due", DUE)
    course.hand_in("ann", course.filled(), when=ON_TIME)
    course.hand_in("ann", course.filled(why="Second thoughts."), when=LATE)
    report = "ann: a late submission replaced the on-time one from 2026-01-02 00:00 UTC"
    assert report in grade() and report in faultlab("deadline", "counter") and 0 < scores(course)["ann"] < 5
    course.hand_in("ann", course.filled(), when=LATER)
    assert course.grades()["ann"]["status"] == "newer work waits"
    assert report not in grade() and scores(course) == {"ann": 5}


@pytest.mark.parametrize(
    "setting", ["ExchangeCollect.before_duedate = True", "LateSubmissionPlugin.penalty_method = 'zero'"]
)
def test_nbgraders_own_settings_can_refuse_late_work(course, setting):
    with (course.root / "nbgrader_config.py").open("a") as file:
        file.write(f"c.LateSubmissionPlugin.penalty_method = 'none'\nc.{setting}\n")
    faultlab("deadline", "counter", "--due", DUE)
    course.hand_in("ann", course.filled(), when=ON_TIME)
    course.hand_in("ann", course.filled(why="Second thoughts."), when=LATE)
    assert course.course().api.collect("counter")["success"]  # Formgrader's button
    assert (course.root / "grading/submitted/ann/counter/timestamp.txt").read_text().startswith(ON_TIME)


def test_emailed_work_keeps_its_timestamp_when_it_arrives_again_through_the_exchange(course):
    folder = place(course, "ann", course.filled())
    (folder / "timestamp.txt").write_text(f"{ON_TIME} UTC")
    course.hand_in("ann", course.filled(), when=LATE)
    instructor.collect(course.course(), "counter")
    assert (folder / "timestamp.txt").read_text() == f"{ON_TIME} UTC"


def test_resubmitting_earlier_work_replaces_what_was_emailed_in_between(course):
    course.hand_in("ann", course.filled(), when=ON_TIME)
    folder = place(course, "ann", course.assignment())
    (folder / "timestamp.txt").write_text(f"{LATE} UTC")
    course.hand_in("ann", course.filled(), when=LATER)
    grade()
    assert scores(course) == {"ann": 5} and (folder / "timestamp.txt").read_text().startswith(ON_TIME)
    place(course, "ann", course.filled(why="Corrected by the instructor."))
    grade()
    assert course.grades()["ann"]["status"] == "manual grading pending"


def test_a_changed_module_is_changed_work(course):
    for when, code in ((ON_TIME, "x = 1"), (LATE, "x = 2")):
        course.hand_in("ann", course.filled(), when=when)
        (next(course.root.glob(f"grading/exchange/*/inbound/*{when}*")) / "helpers.py").write_text(code)
    instructor.collect(course.course(), "counter")
    assert (course.root / "grading/submitted/ann/counter/timestamp.txt").read_text().startswith(LATE)


def test_submit_warns_about_what_will_cost_points_and_submits_anyway(course):
    assert "no answers yet" in submit(course, course.assignment())
    notebook = course.filled(course.RIGHT + "\n  oops(", why=course.WRITTEN)
    notebook.cells += [new_markdown_cell("Because memory is finite."), notebook.cells[2] | {"id": "copy"}]
    said = submit(course, notebook)
    for warning in (
        "Cell 3 won't run because of a syntax error",
        "is duplicated (cells 3, 8",
        "but cell 7 may contain",
    ):
        assert warning in said
    assert len(list(course.root.glob("grading/exchange/*/inbound/ann+*"))) == 2


def test_a_misplaced_answer_waits_for_manual_grading_again_when_it_changes(course):
    for text in ("Because memory is finite.", "Because integers overflow."):
        notebook = course.filled(why=course.WRITTEN)
        notebook.cells.append(new_markdown_cell(f"{text} ![](attachment:gone.png)"))
        place(course, "ann", notebook)
        grade()
        assert course.grades()["ann"]["cells"]["why"] == (None, True)
        assert text in course.page("ann") and "Image not shown" in course.page("ann")
        with course.course().api.gradebook as gradebook:
            entry = gradebook.find_grade("why", "counter", "counter", "ann")
            entry.manual_score, entry.needs_manual_grade = 3, False
            gradebook.db.commit()


def test_ids_that_differ_in_case_are_one_learner(course):
    with course.course().api.gradebook as gradebook:
        gradebook.add_student("AB1234")
        gradebook.add_student("CD5678")
    course.hand_in("Ab1234", course.filled(course.WRONG), when=ON_TIME)
    course.hand_in("ab1234", course.filled(), when=LATE)
    place(course, "cd5678", course.filled(course.WRONG))
    grade("--student", "ab1234")
    grade()
    assert scores(course) == {"AB1234": 5, "CD5678": 1}
    assert "5 of 10" in faultlab("progress", "--student", "ab1234")
    assert "AB1234" in faultlab("feedback", "counter", "--student", "ab1234")
    faultlab("deadline", "counter", "--due", DUE, "--extend", "3d", "--student", "ab1234")
    assert scores(course) == {"AB1234": 5, "CD5678": 1}


def test_two_spellings_that_both_have_work_are_kept_apart_with_a_warning(course):
    for student in ("Ann", "ann"):
        place(course, student, b"{}")
    collected = instructor.collect(course.course(), "counter")
    assert collected.students == ["Ann", "ann"] and "differ only in case" in collected.renamed.notes[0]


def test_a_folder_with_spaces_around_its_name_is_graded_or_reported(course):
    for student in ("Bob Lee ", "ann", "ann ", " "):
        place(course, student, course.filled())
    assert grade(ok=False).count("starts or ends with a space") == 2
    assert scores(course)["Bob Lee"] == scores(course)["ann"] == 5
    assert "Rename the folder" in grade("--student", "ann ", ok=False)


def test_escape_codes_never_reach_the_terminal(course):
    notebook = course.filled(r"def Counter(n): raise ValueError('\x1b]0;TITLE\x07\x9b2J')")
    folder = place(course, "a\x1b[31mb", notebook)
    course.write(folder.parent / "\x1b[32m.ipynb", notebook)
    said = [grade(), faultlab("check", str(folder), ok=False), grade("--student", "\x1b[33m", ok=False)]
    said += [faultlab("export", str(course.root / "grades.csv")), (course.root / "grades.csv").read_text()]
    said += [faultlab("progress"), (course.root / "grading" / "log.txt").read_text()]
    assert not set("".join(said)) & set("\x1b\x07\x9b")
    assert r"a\x1b[31mb" in said[0] and r"\x1b]0;TITLE" in said[1]


def test_an_environment_is_neither_graded_nor_copied(course):
    folder = place(course, "ann", course.filled("from helpers import Counter"))
    (folder / "helpers.py").write_text(course.RIGHT)
    for name in ("pyvenv.cfg", *(f"lib/p{i}.py" for i in range(510))):
        course.write(folder / "env" / name, b"")
    grade()
    assert scores(course) == {"ann": 5}
    assert [path.parts[-4] for path in course.root.glob("grading/*/ann/counter/env")] == ["submitted"]


@pytest.mark.parametrize(("size", "shown"), [(200_000_000, "200 MB"), (sanitize.BYTES_MAX + 1, "32.1 MB")])
def test_an_oversized_notebook_is_reported_with_its_real_size(tmp_path, size, shown):
    with (tmp_path / "a.ipynb").open("wb") as file:
        file.truncate(size)
    notebook, _files = pipeline.read_submitted(tmp_path / "a.ipynb", [], ["a"])
    assert f"The file is {shown}," in notebook.metadata.faultlab.doctor.ungradable


# A full disk


def test_a_failed_write_leaves_every_report_as_it_was(course, monkeypatch):
    submit(course, course.filled())
    commands = [("grade", "counter"), ("overview", "counter"), ("export", str(course.root / "grades.csv"))]
    commands.append(("export", "--total", str(course.root / "block.csv")))
    for command in commands:
        faultlab(*command)
    reports = [
        path for pattern in ("*.csv", "grading/overview/*", "work/**/*.html") for path in course.root.glob(pattern)
    ]
    for path in reports:
        path.write_text("earlier")

    def disk_full(source, target):
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    monkeypatch.setattr(Path, "replace", disk_full)
    for command in commands:
        assert "the disk is full" in faultlab(*command, ok=False).splitlines()[-1]
    assert [path.read_text() for path in reports] == ["earlier"] * 4 and not list(course.root.rglob(".*.tmp"))


def test_an_interrupted_submission_is_never_collected(course, monkeypatch):
    submit(course, course.filled())
    visible = []

    def interrupted(source, target):
        visible.extend(course.root.glob("grading/exchange/*/inbound/ann+*"))
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    monkeypatch.setattr(shutil, "copyfile", interrupted)
    assert "the disk is full" in faultlab("submit", "counter", "--student", "ann", ok=False)
    assert len(visible) == 1 and list(course.root.glob("grading/exchange/*/inbound/*")) == visible


@pytest.mark.parametrize("path", ["/dev/full", "/dev/full/cannot-be-opened"])
def test_a_log_that_cannot_be_written_prints_nothing(path, capsys):
    LogFile(path, delay=True).handle(logging.makeLogRecord({"msg": "graded"}))
    assert capsys.readouterr().err == ""


def test_an_atomic_write_keeps_permissions_and_only_follows_a_link_the_user_named(tmp_path):
    target, link = tmp_path / "grades.json", tmp_path / "link"
    target.touch(0o600)
    link.symlink_to(target)
    with atomic.output_path(link) as temporary:
        temporary.write_text("1")
    atomic.atomic_write(link, "2")
    assert (json.loads(target.read_text()), target.stat().st_mode & 0o777, link.is_symlink()) == (1, 0o600, False)
