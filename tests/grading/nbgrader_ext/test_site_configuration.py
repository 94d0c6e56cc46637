"""How a Faultlab course takes settings from nbgrader's files, and how it stays out of other courses."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from jupyter_core import paths
from nbgrader.apps import NbGraderAPI
from nbgrader.apps.baseapp import NbGrader
from nbgrader.server_extensions.assignment_list.handlers import AssignmentList

from autograder.nbgrader_ext import activation, assignment_list, patches
from autograder.nbgrader_ext.pipeline import JudgeExecute
from autograder.workflow import instructor, learner, sources
from autograder.workflow.course import Course, CourseError

LOADER = f"load_subconfig('config.py', path={str(Path(activation.__file__).parent)!r})"
LEVELS = ["system", "user", "environment", "path", "course"]
JUDGE = "autograder.nbgrader_ext.pipeline.JudgeExecute"


def write(folder, *lines):
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "nbgrader_config.py").open("a") as file:
        file.write("".join(f"{line}\n" for line in lines))


@pytest.fixture
def site(tmp_path, monkeypatch):
    """A folder for each level of configuration, a Faultlab course (the current folder), and another course."""
    site = SimpleNamespace(**{name: tmp_path / name for name in [*LEVELS, "other", "exchange"]})
    for folder in (site.course / "exercises/en/counter", site.other / "source", site.exchange):
        folder.mkdir(parents=True)
    (site.course / ".faultlab.json").write_text("{}")
    write(site.environment / "faultlab_nbgrader", LOADER)
    write(site.other, "c.CourseDirectory.course_id = 'algebra'")
    monkeypatch.setattr(paths, "SYSTEM_CONFIG_PATH", [str(site.system)])
    monkeypatch.setattr(paths, "ENV_CONFIG_PATH", [str(site.environment)])
    monkeypatch.setattr(os, "environ", {k: v for k, v in os.environ.items() if k != "FAULTLAB_ROOT"})
    os.environ.update(JUPYTER_CONFIG_DIR=str(site.user), JUPYTER_CONFIG_PATH=str(site.path))
    os.environ.update(JUPYTER_PREFER_ENV_PATH="1", JUPYTER_DATA_DIR=str(tmp_path / "data"), FAULTLAB_LANGUAGE="en")
    monkeypatch.setattr(sys, "path", list(sys.path))
    monkeypatch.chdir(site.course)
    return site


def nbgrader(*arguments):
    """An nbgrader command that has loaded its configuration."""
    app = NbGrader()
    app.initialize(list(arguments))
    return app


def both(site):
    """The configuration as an nbgrader command and a faultlab command see it."""
    return nbgrader().config, Course(site.course).config


def test_each_level_overrides_our_defaults_and_the_levels_below_it(site):
    for level in LEVELS:
        lines = [f"c.Exchange.{name} = '{site.exchange / level / name}'" for name in ("root", "cache")]
        write(getattr(site, level), *lines, f"c.CourseDirectory.course_id = '{level}'")
        course = Course(site.course)
        assert (course.exchange, course.cache) == tuple(site.exchange / level / n / level for n in ("root", "cache"))
        app = nbgrader()
        assert Path(app.config.Exchange.root, app.coursedir.course_id) == course.exchange
        assert app.coursedir.config.Exchange.root == app.config.Exchange.root
    assert not (site.course / "grading/exchange").exists()
    assert nbgrader("--CourseDirectory.course_id=given").coursedir.course_id == "given"


@pytest.mark.parametrize("level", LEVELS[:-1])
def test_a_site_file_cannot_move_folders_or_turn_off_the_sandbox(site, level):
    write(
        getattr(site, level),
        "c.Autograde.autograde_preprocessors = ['nbgrader.preprocessors.Execute']",
        "c.JudgeExecute.unsafe_no_sandbox = c.Exchange.path_includes_course = True",
        "c.CourseDirectory.submitted_directory = 'submitted'",
        "c.CourseDirectory.db_url = 'sqlite:////elsewhere/gradebook.db'",
        "c.CourseDirectory.ignore = ['*.csv']",
    )
    for config in both(site):
        assert config.Autograde.autograde_preprocessors[0] == JUDGE
        assert not config.JudgeExecute.unsafe_no_sandbox and not config.Exchange.path_includes_course
        assert config.CourseDirectory.submitted_directory == "grading/submitted"
        assert config.CourseDirectory.db_url == f"sqlite:///{site.course}/grading/gradebook.db"
        assert {"*.csv", "verdicts.json"} <= set(config.CourseDirectory.ignore)


@pytest.mark.parametrize("section", ["Autograde", "NbGraderAPI.Autograde"])
def test_nbgraders_own_executor_is_refused(site, section):
    write(site.course, f"c.{section}.autograde_preprocessors = ['nbgrader.preprocessors.Execute']")
    (site.course / "grading/submitted/ann/counter").mkdir(parents=True)
    with pytest.raises(CourseError, match="Execute would run submissions outside the sandbox"):
        instructor.autograde(Course(site.course), "counter", "ann")


def test_a_users_default_course_is_never_ours(site):
    settings = {"root": str(site.other), "course_id": "algebra", "db_url": f"sqlite:///{site.other}/gradebook.db"}
    write(site.user, *(f"c.CourseDirectory.{name} = {value!r}" for name, value in settings.items()))
    app = nbgrader()
    assert app.coursedir.root == str(site.other) and "Autograde" not in app.config
    course = Course(site.course)
    assert (course.database, course.exchange.name) == (course.gradebook, "reliability")
    # `faultlab lab` passes FAULTLAB_ROOT on to Formgrader.
    assert nbgrader().coursedir.db_url == f"sqlite:///{course.gradebook}"


def test_a_faultlab_course_is_recognized_from_any_folder(site, monkeypatch):
    monkeypatch.chdir(site.exchange)
    assert "Autograde" not in nbgrader().config
    assert JUDGE in nbgrader(f"--course-dir={site.course}").config.Autograde.autograde_preprocessors
    write(site.user, f"c.CourseDirectory.root = '{site.course}'")
    assert JUDGE in nbgrader().config.Autograde.autograde_preprocessors


def test_a_course_file_can_include_ours_and_edit_its_values(site, monkeypatch):
    write(site.system, f"c.Exchange.root = '{site.exchange}'")
    lines = ["c.CourseDirectory.ignore.append('*.csv')", "c.JudgeExecute.private_dir = c.CourseDirectory.root + '/p'"]
    write(site.other, LOADER, *lines)
    monkeypatch.chdir(site.other)
    for config in (nbgrader().config, Course(site.other).config):
        assert (config.Exchange.root, config.JudgeExecute.private_dir) == (str(site.exchange), f"{site.other}/p")
        assert config.CourseDirectory.ignore.count("*.csv") == 1 and JUDGE in config.Autograde.autograde_preprocessors


@pytest.mark.parametrize("line", ["1 / 0", "c.Faultlab.role = 'teacher'", "c.Faultlab.accounts = 'jupyter-'"])
def test_a_broken_file_is_named_in_one_line(site, monkeypatch, line):
    write(site.system, line)
    with pytest.raises(CourseError, match=rf"^Can't load .*{site.system}/nbgrader_config.py(:1)?: [^\n]+$"):
        Course(site.course).assignments()
    assert JUDGE in nbgrader().config.Autograde.autograde_preprocessors  # in Lab, where exiting would stop the server
    monkeypatch.setattr(NbGrader, "initialized", lambda *_: True)
    with pytest.raises(SystemExit):
        nbgrader()


def test_formgrader_gets_the_instructors_version_when_it_asks(site, monkeypatch):
    prepared = []
    monkeypatch.setattr(sources, "prepare", lambda course, name: prepared.append((course.root, name)))
    app = nbgrader()
    api = NbGraderAPI(app.coursedir, parent=app)
    api.get_assignments()
    assert prepared == [(site.course, "counter")]
    api.generate_assignment("counter")
    assert len(prepared) > 1


def test_roles(site, monkeypatch):
    assert Course(site.course).role == "solo"
    write(site.system, f"c.Exchange.root = '{site.exchange}'")
    empty = Course(site.exchange.with_name("empty"))
    assert (Course(site.course).role, empty.role, empty.assignments()) == ("staff", "student", [])
    assert not empty.root.exists()
    (empty.exchange / "outbound/counter").mkdir(parents=True)
    (empty.exchange / "translations/ru/counter").mkdir(parents=True)
    assert empty.role == "staff"
    monkeypatch.setattr(os, "getuid", lambda: os.geteuid() + 1)
    assert (empty.role, empty.assignments()) == ("student", ["counter"])
    assert [empty.released("counter", language).parent.name for language in ("en", "ru")] == ["outbound", "ru"]
    with pytest.raises(CourseError, match="later hasn't been released"):
        empty.released("later")
    with pytest.raises(CourseError, match="Only course staff"):
        instructor.collect(empty, "counter")


def test_a_site_exchange_for_other_courses_leaves_a_way_to_study_alone(site):
    write(site.system, f"c.Exchange.root = '{site.exchange}'")
    os.environ["FAULTLAB_ROOT"] = str(site.exchange.with_name("new"))
    course, notices = learner.set_up()
    line = re.search(r"add the line (.*) to ", notices[-1])[1]
    write(course.root, line)
    course, notices = learner.set_up()
    assert (course.role, notices, "3.1-cap" in course.assignments()) == ("solo", [], True)


def test_a_folder_that_has_graded_privately_joins_the_site_exchange_only_on_request(site):
    for name in ("submitted", "exchange"):
        (site.course / "grading" / name).mkdir(parents=True)
    write(site.system, f"c.Exchange.root = '{site.exchange}'")
    assert [config.Exchange.root for config in both(site)] == [str(site.course / "grading/exchange")] * 2
    write(site.course, "c.Faultlab.role = 'staff'")
    assert Course(site.course).exchange.parent == site.exchange


@pytest.mark.sandbox
def test_submitted_code_cannot_read_an_exchange_under_usr(site):
    folder = next(path for path in sorted(Path("/usr/share").iterdir()) if path.is_dir() and os.listdir(path))
    write(site.system, f"c.Exchange.root = '{folder}'")
    worker = JudgeExecute(config=Course(site.course).config).starter()()
    try:
        assert not worker.run_cell(f"import glob; assert not glob.glob('{folder}/*')", 60).error
    finally:
        worker.close()


def test_the_assignment_list_shows_both_courses_and_keeps_them_apart(site, monkeypatch):
    write(site.system, f"c.Exchange.root = '{site.exchange}'")
    for course_id, name in (("reliability", "counter"), ("algebra", "ps1")):
        (site.exchange / course_id / "outbound" / name).mkdir(parents=True)
        (site.exchange / course_id / "outbound" / name / "notes.txt").write_text(name)
        (site.exchange / course_id / "inbound").mkdir()
    home = site.course.parent
    monkeypatch.chdir(home)
    os.environ["FAULTLAB_ROOT"] = str(site.course)
    assignment_list._load_jupyter_server_extension(SimpleNamespace(root_dir=home))
    manager = AssignmentList()
    manager.root_dir = str(home)
    assert manager.list_courses()["value"] == ["reliability", "algebra"]
    for course_id, name, folder in (("reliability", "counter", "course/work/counter"), ("algebra", "ps1", "ps1")):
        assert manager.fetch_assignment(course_id, name) == manager.submit_assignment(course_id, name)
        fetched, submitted = manager.list_assignments(course_id=course_id)["value"]
        assert (fetched["path"], submitted["status"]) == (folder, "submitted")
    assert [path.name for path in (site.course / "grading/cache").iterdir()] == ["reliability"]


@pytest.mark.parametrize("is_chosen", [False, True])
def test_another_course_gets_no_settings_patches_or_folders(site, monkeypatch, is_chosen):
    monkeypatch.setattr(patches, "apply", lambda: pytest.fail("patched"))
    if is_chosen:
        os.environ["FAULTLAB_ROOT"] = str(site.course)
    nested = shutil.copytree(site.other, site.course / "nested")
    for folder in (site.other, site.other / "source", nested):
        monkeypatch.chdir(folder)
        assert not {"Autograde", "Exchange", "ExchangeFactory"} & {k for k, v in nbgrader().config.items() if v}
    monkeypatch.chdir(site.exchange)
    assert nbgrader("--CourseDirectory.course_id=algebra").coursedir.root == str(site.exchange)
    assert not [path for path in site.course.parent.rglob("*") if path.name in ("grading", "work")]


@pytest.mark.slow
@pytest.mark.thorough
def test_a_quickstart_course_completes_a_round(site):
    write(site.user, f"c.Exchange.root = '{site.exchange}'")
    environment = os.environ | {"PATH": os.pathsep.join([str(Path(sys.executable).parent), os.defpath])}

    def run(folder, *arguments):
        done = subprocess.run(["nbgrader", *arguments], cwd=folder, env=environment, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr

    run(site.course.parent, "quickstart", "fresh")
    folder = site.course.with_name("fresh")
    steps = "generate_assignment release_assignment fetch_assignment submit collect autograde generate_feedback"
    for step in [*steps.split(), "release_feedback", "fetch_feedback"]:
        run(folder, step, "ps1")
    assert list(folder.glob("ps1/feedback/*/problem1.html"))
    assert not [path for path in folder.parent.rglob("*") if path.name in ("grading", "work")]
