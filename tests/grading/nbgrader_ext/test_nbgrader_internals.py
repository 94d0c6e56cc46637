"""Every part of nbgrader we rely on that isn't its public API. Run this before raising the cap on its version."""

import glob
import importlib
import json
import re
import shutil
import sys
import tomllib
from pathlib import Path
from types import SimpleNamespace

import nbgrader
import nbgrader.api
import pytest
from bs4 import BeautifulSoup
from nbformat.v4 import new_markdown_cell
from nbgrader.apps.baseapp import NbGrader
from nbgrader.converters import Autograde, base
from nbgrader.server_extensions.assignment_list.handlers import AssignmentList
from nbgrader.server_extensions.course_list.handlers import CourseListHandler
from nbgrader.server_extensions.formgrader import formgrader
from nbgrader.server_extensions.validate_assignment.handlers import ValidateAssignmentHandler
from nbgrader.validator import Validator
from packaging.requirements import Requirement
from packaging.version import Version
from sqlalchemy import MetaData
from traitlets.config import Config

from autograder.nbgrader_ext import activation, database, literal_paths, patches, pipeline
from autograder.nbgrader_ext.exchange import Collect
from autograder.workflow import feedback, instructor, sources
from autograder.workflow.course import CourseError

NAME = "<b>Lee</b>\"'<script>alert(1)</script>"


@pytest.fixture(scope="module")
def course(tiny):
    opened = tiny.course()
    sources.register(opened, "counter")
    return opened


@pytest.fixture(scope="module")
def settings(course):
    """What the Formgrader's handlers render their pages with."""
    extension = formgrader.FormgradeExtension()
    extension.root_dir = str(course.root)
    extension.initialize([])
    webapp = SimpleNamespace(settings={})
    extension.init_tornado_settings(webapp)
    return webapp.settings


def test_only_the_tested_version_of_nbgrader_can_be_installed():
    project = tomllib.loads((Path(__file__).parents[3] / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    (allowed,) = [r.specifier for r in map(Requirement, project["dependencies"]) if r.name == "nbgrader"]
    major, minor, patch = Version(nbgrader.__version__).release
    assert nbgrader.__version__ in allowed and f"{major}.{minor}.{patch + 1}" not in allowed


def test_a_patch_fails_if_its_target_was_renamed():
    with pytest.raises(AttributeError):
        patches.replace(base, "renamed_upstream", None)


def test_only_nbgrader_takes_brackets_in_folder_names_literally(course, tmp_path):
    (tmp_path / "Courses [2026]").mkdir()
    pattern, root = str(tmp_path / "Courses [2026]"), Path(nbgrader.__file__).parent
    assert glob.glob(pattern) == []
    paths = [path for path in root.rglob("*.py") if path.relative_to(root).parts[0] not in ("tests", "docs")]
    users = [path for path in paths if re.search(r"^\s*(import|from) glob\b", path.read_text("utf-8"), re.MULTILINE)]
    assert {".".join(path.relative_to(root).with_suffix("").parts) for path in users} == set(literal_paths.MODULES)
    for name in literal_paths.MODULES:
        assert importlib.import_module(f"nbgrader.{name}").glob.glob(pattern) == [pattern]


def test_gradebooks_share_an_engine_and_are_created_without_running_alembic(course, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", "")
    url = f"sqlite:///{tmp_path}/new.db"
    with nbgrader.api.Gradebook(url) as first:
        assert first.engine.connect().exec_driver_sql("SELECT version_num FROM alembic_version").scalar()
        monkeypatch.setattr(MetaData, "create_all", None)
        with nbgrader.api.Gradebook(url) as second:
            assert first.engine is second.engine


def test_collect_calls_our_parser_for_folder_names(tiny, course, monkeypatch):
    tiny.hand_in("ann", b"{}")
    parsed = []
    parse = Collect._path_to_record
    monkeypatch.setattr(Collect, "_path_to_record", lambda self, path: parsed.append(path) or parse(self, path))
    assert "ann" in instructor.collect(course, "counter").students and len(parsed) == 1


@pytest.mark.sandbox
def test_sanitizing_does_not_depend_on_nbgraders_private_flag(tiny, course, monkeypatch):
    # What the exporter would see if nbgrader renamed the flag: it's missing, except for nbgrader's own code.
    def read_flag(self):
        if not sys._getframe(1).f_globals["__name__"].startswith("nbgrader."):
            raise AttributeError("_sanitizing")
        return self.__dict__.get("renamed", True)

    monkeypatch.setattr(Autograde, "_sanitizing", property(read_flag, lambda self, v: vars(self).update(renamed=v)))
    notebook = tiny.filled(tiny.WRONG)
    notebook.cells[3].source = 'check("counter.start", Counter)'
    tiny.write(tiny.root / "grading/submitted/eve/counter/counter.ipynb", notebook)
    instructor.autograde(course, "counter", "eve")
    assert tiny.grades()["eve"]["score"] == 1


@pytest.mark.parametrize("setting", ["sanitize_preprocessors", "autograde_preprocessors"])
def test_nothing_is_graded_if_nbgrader_no_longer_has_a_setting_we_need(tiny, course, monkeypatch, setting):
    tiny.write(tiny.root / "grading/submitted/dan/counter/counter.ipynb", tiny.filled())
    monkeypatch.delitem(Autograde._traits, setting)
    monkeypatch.delattr(Autograde, setting)
    with pytest.raises(CourseError, match="isn't supported"):
        instructor.autograde(course, "counter", "dan")
    assert not (tiny.root / "grading/autograded/dan").exists()


def test_converters_use_our_writer_and_our_list_of_files(tiny, course, monkeypatch):
    tiny.write(tiny.root / "grading/submitted/fay/counter/counter.ipynb", b"")
    tiny.write(tiny.root / "grading/submitted/fay/counter/env/pyvenv.cfg", b"")
    written, write = [], patches.atomic_write
    monkeypatch.setattr(patches, "atomic_write", lambda *given: written.append(given[0].name) or write(*given))
    instructor.autograde(course, "counter", "fay", ahead=[])
    feedback.deliver(course, "counter", "fay")
    assert written == ["counter.ipynb", "counter.ipynb", "counter.html"]
    assert not (tiny.root / "grading/autograded/fay/counter/env").exists()
    assert pipeline.is_complete(tiny.root / "grading/autograded/fay/counter", ["counter"])


def test_validate_names_a_duplicated_cell(tiny, course, tmp_path):
    notebook = tiny.filled(language="ru")
    notebook.cells.append(notebook.cells[2] | {"id": "copy"})
    tiny.write(tmp_path / "counter.ipynb", notebook)
    (failure,) = Validator().validate(str(tmp_path / "counter.ipynb"))["failed"]
    assert failure["raw_error"].startswith("Ячейка 7 — копия ячейки 3")


def test_the_manual_grading_page_shows_names_as_text_and_survives_a_missing_image(tiny, settings, tmp_path):
    notebook = tiny.filled()
    notebook.cells.append(new_markdown_cell("![plan](attachment:dropped-by-an-earlier-release.svg)"))
    tiny.write(tmp_path / "counter.ipynb", notebook)
    for last_name, shown in ((NAME, f"{NAME}, {NAME}"), (None, NAME)):
        resources = dict.fromkeys(("student", "first_name", "notebook_path"), NAME)
        resources.update(index=0, total=1, last_name=last_name)
        text, _resources = settings["nbgrader_exporter"].from_filename(str(tmp_path / "counter.ipynb"), resources)
        page = BeautifulSoup(text, "html.parser")
        link = page.select_one("a.name-shown")
        assert (link.text.strip(), link["data-link"]) == (shown, NAME) and "Image not shown" in page.text


@pytest.mark.parametrize("template", ["manage_students_assignments.tpl", "manage_students_notebook_submissions.tpl"])
def test_a_student_id_is_text_in_the_formgraders_html_and_scripts(settings, template):
    text = (
        settings["nbgrader_jinja2_env"].get_template(template).render(student_id=NAME, assignment_id="a", base_url="")
    )
    assert NAME in BeautifulSoup(text, "html.parser").select_one(".breadcrumb").text
    assert json.loads(re.search(r"var student_id = (.*);", text)[1]) == NAME and "<script>alert" not in text


def test_gradebooks_share_an_engine_only_if_their_address_is_absolute(tmp_path, monkeypatch):
    database.share_engines()
    for name in ("first", "second"):
        (tmp_path / name).mkdir()
        monkeypatch.chdir(tmp_path / name)
        with nbgrader.api.Gradebook("sqlite:///gradebook.db") as gradebook:
            gradebook.add_student(name)
            assert [student.id for student in gradebook.students] == [name]
    address = f"sqlite:///{tmp_path / 'gradebook.db'}"
    with nbgrader.api.Gradebook(address) as one, nbgrader.api.Gradebook(address) as other:
        assert one.engine is other.engine


@pytest.mark.parametrize(
    "load",
    [
        pytest.param(lambda: NbGrader().initialize([]), id="command"),
        pytest.param(lambda: formgrader.FormgradeExtension().initialize([]), id="formgrader"),
        pytest.param(lambda: formgrader.FormgradeExtension().load_config(), id="formgrader_reload"),
        pytest.param(lambda: AssignmentList().load_config(), id="assignment_list"),
        pytest.param(lambda: CourseListHandler.load_config(None), id="course_list"),
        pytest.param(lambda: ValidateAssignmentHandler.load_config(None), id="validate"),
    ],
)
def test_our_config_file_finds_the_app_that_is_loading_it(tmp_path, monkeypatch, load):
    apps = []
    monkeypatch.setattr(activation, "contribute", lambda: apps.append(activation._loading_app()) or Config())
    shutil.copy(Path(activation.__file__).with_name("config.py"), tmp_path / "nbgrader_config.py")
    monkeypatch.setattr(sys, "path", list(sys.path))
    monkeypatch.chdir(tmp_path)
    load()
    assert apps, "nbgrader didn't load nbgrader_config.py"
    assert None not in apps, "nbgrader loads its files outside NbGrader.load_config_file; see activation._loading_app"
