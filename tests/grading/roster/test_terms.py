"""`faultlab new-term` and `faultlab archive`."""

import datetime
import os
import random
import stat
import tomllib
from pathlib import Path

import pytest

from autograder.grades import enrollment
from autograder.nbgrader_ext import publishing
from autograder.workflow import instructor, terms
from autograder.workflow.course import Course
from faultlab.workspace import layout, material

SYLLABUS = """timezone = "UTC"
[assignments.counter]
weight = 10
release = 2020-01-01  # week 1
due = "2030-01-08 12:00"
"""
ARCHIVE = Path("grading/terms/fall")
MORE_STEPS = ["_copy_material", "_move_exchange", "_move_files"] if os.environ.get("FAULTLAB_THOROUGH") else []


def files(folder):
    return {path.relative_to(folder): path.read_bytes() for path in Path(folder).rglob("*") if path.is_file()}


def enroll(school):
    """A class with a submission and an extension, without the cost of grading."""
    Path("course.toml").write_text(SYLLABUS)
    school.roster("id,team\nann,Red\nbob,Red\ncy,\n", school.download({"ann.ipynb": "fall"}))
    school("deadline", "counter", "--due", "2030-01-08 12:00", "--extend", "3d", "--student", "ann")


def extensions(course):
    with course.api.gradebook as gradebook:
        return {one.student_id: one.extension.days for one in gradebook.assignment_submissions("counter")}


def test_a_new_term_starts_clean_and_the_old_one_still_opens(school):
    enroll(school)
    school.hand_in("bob", school.work("fall", school.WRONG))
    school("grade", "counter", "--jobs", "1")
    school("drop", "cy")
    school.write(Path("grading/comments/shared.db"), b"comments")
    before, course = files("grading"), school.course()
    # A running Formgrader has the gradebook open throughout.
    with course.api.gradebook as formgrader:
        assert "Commented out" in school("new-term", "fall")
        assert formgrader.students == []
        assert (formgrader.find_assignment("counter").max_score, formgrader.assignments[0].duedate) == (10, None)
    after = files(ARCHIVE / "grading")
    assert {path.name for path in before if before[path] != after.get(path)} <= {"gradebook.db", ".lock", "log.txt"}
    assert (ARCHIVE / "course.toml").read_text() == SYLLABUS
    assert Path("grading/comments/shared.db").exists()
    assert enrollment.Enrollment.read(course.grading) == enrollment.Enrollment()
    assert (school.course().syllabus.due("counter"), school.course().syllabus.release_time("counter")) == (None, None)
    assert publishing.term_start(course.exchange) > datetime.datetime.min

    assert "not on this roster" not in school.roster("id\nbob\nnia\n")
    assert "No submissions found" in school("grade", "counter", status=1)
    assert school("archive") == "fall\n"
    assert school.scores("archive", "fall") == {"ann": "5.0", "bob": "1.0"}
    assert "[1/1] ann" in school("archive", "fall", "grade", "counter", "--student", "ann", "--again")
    assert school.scores() == {"bob": "", "nia": ""}
    for arguments in (["new-term", "fall"], ["new-term", "../x"], ["archive", "x"], ["archive", "fall", "new-term"]):
        assert school(*arguments, status=1).count("\n") == 1


@pytest.mark.parametrize("step", ["_move", "_move_gradebook", *MORE_STEPS])
def test_an_interrupted_run_resumes(school, monkeypatch, step):
    enroll(school)
    school.hand_in("bob", school.work())
    original = getattr(terms, step)

    def interrupted(*arguments):
        original(*arguments)
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(terms, step, interrupted)
        school("new-term", "fall", status=1)
    for command in (["grade", "counter"], ["export"], ["new-term", "other"], ["import", "download.zip"]):
        assert "`faultlab new-term fall` to finish" in school(*command, status=1)
    school("new-term", "fall")
    assert extensions(school.course()) == {} == school.labels()
    assert extensions(Course(ARCHIVE.absolute())) == {"ann": 3}
    assert len(list(ARCHIVE.glob("grading/exchange/*/inbound/bob+*/counter.ipynb"))) == 1
    assert (ARCHIVE / "grading/submitted/ann/counter/counter.ipynb").is_file()


def test_a_shared_exchange_keeps_its_permissions_and_its_other_courses(school, tmp_path):
    shared = tmp_path / "exchange"
    with open("nbgrader_config.py", "a") as file:
        file.write(f"c.Exchange.root = {str(shared)!r}\n")
    for name in ("reliability", "algebra"):
        school.write(
            shared / name / "inbound" / "ann+counter+2026-01-01 10:00:00.000000 UTC+x" / "counter.ipynb", b"{}"
        )
    inbound = shared / "reliability" / "inbound"
    inbound.chmod(0o2733)
    os.mkfifo(inbound / "pipe")
    (inbound / "link").symlink_to(tmp_path)
    before, other = files(inbound), files(shared / "algebra")
    assert "couldn't be copied" in school("new-term", "fall")
    assert (list(inbound.iterdir()), stat.S_IMODE(inbound.stat().st_mode)) == ([], 0o2733)
    assert stat.S_IMODE((inbound.parent / ".terms").stat().st_mode) == 0o700
    assert files(ARCHIVE / "grading/shared-exchange/inbound") == before
    assert files(shared / "algebra") == other
    assert (ARCHIVE / "grading/submitted/ann/counter/counter.ipynb").is_file()
    assert Course(ARCHIVE.absolute()).exchange.is_relative_to(ARCHIVE.absolute())


@pytest.mark.server
def test_a_postgresql_gradebook_is_archived_as_a_file(school, postgres_server, postgres_url):
    enroll(school)
    instructor.move_gradebook(school.course(), postgres_url)
    school("new-term", "fall")
    assert school.course().config.CourseDirectory.db_url.startswith("postgresql")
    assert extensions(school.course()) == {}
    with postgres_server.connect() as connection:
        connection.execute("DROP DATABASE grades WITH (FORCE)")
    assert extensions(Course(ARCHIVE.absolute())) == {"ann": 3}


@pytest.mark.parametrize("seed", range(5))
def test_dates_are_removed_however_they_are_written(seed):
    rng = random.Random(seed)
    for _case in range(50):
        dates = ["2026-01-01", '"2026-01-01 10:00 +01:00"', "2026-01-01T10:00:00Z"]
        keys = rng.sample(["release", '"due"'], rng.randint(0, 2))
        pairs = ["weight=5", *(f"{key} = {rng.choice(dates)}" for key in keys)]
        rng.shuffle(pairs)
        text = rng.choice(
            [
                '[assignments."3.2-due"]\n' + "\n".join(f"  {pair} # note" for pair in pairs),
                "\n".join(f'assignments."3.2-due".{pair}' for pair in pairs),
                f'[assignments]\n"3.2-due" = {{ {", ".join(pairs)} }}',
            ]
        )
        assert tomllib.loads(terms.without_dates(text)) == {"assignments": {"3.2-due": {"weight": 5}}}, text


def test_the_archive_keeps_the_source_of_a_built_in_assignment(school):
    Path(layout.RECORD).write_text("{}")
    Path("exercises/en/3.3-backup").mkdir()
    school("new-term", "fall")
    assert (ARCHIVE / "solutions/3.3-backup.md").read_bytes() == material.assignment_source("3.3-backup").read_bytes()


def test_private_checks_inside_the_grading_folder_stay_for_the_new_term(school):
    Path("private").rename("grading/private")
    with open("nbgrader_config.py", "a") as file:
        file.write("c.JudgeExecute.private_dir = 'grading/private'\n")
    school("new-term", "fall")
    assert files("grading/private") == files(ARCHIVE / "private-checks") != {}
