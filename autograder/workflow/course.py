"""A course's paths and settings. The steps in `learner` and `instructor` are functions that take a `Course`.

nbgrader takes seconds to import, so nothing here imports it until `Course.api` is used.
"""

import os
import re
from collections.abc import Callable, Container, Iterator
from contextlib import contextmanager, suppress
from functools import cached_property
from pathlib import Path
from typing import Any

from autograder.grades import syllabus
from autograder.grades.gradebook import name_of
from autograder.grades.syllabus_file import SyllabusError
from autograder.nbgrader_ext import steps
from autograder.nbgrader_ext.spare import Spare
from autograder.submissions import files as submission_files
from autograder.submissions.accounts import Accounts
from autograder.submissions.notebook_cells import Trusted
from faultlab.i18n import LANGUAGES, N_, _, default_language
from faultlab.workspace import layout, material

NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._@-]*")  # a student ID, assignment, or term that's safe as a folder name
_INVALID_ID = N_(
    "Invalid student ID {name!r}. Start with a letter or digit, and use only ASCII letters, digits, and the "
    "characters . _ @ -"
)


class CourseError(Exception):
    """A problem that the user can fix. The message says what happened and what to do, and is shown as is."""


@contextmanager
def _as_course_error(error_type: type[Exception]) -> Iterator[None]:
    try:
        yield
    except error_type as error:
        raise CourseError(str(error)) from error


@contextmanager
def _reading(path: Path) -> Iterator[None]:
    """Wrap the parsing of a JSON state file: skip it if the file is missing, and raise CourseError if it's invalid."""
    try:
        with suppress(FileNotFoundError):
            yield
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise CourseError(_("{path} is corrupted. Restore it from your latest backup.", path=path)) from error


class Course:
    """The course in the folder `root`. `options` are nbgrader settings, such as {"JudgeExecute": {"seeds": "7"}}."""

    def __init__(self, root: Path | None = None, options: dict[str, dict[str, Any]] | None = None) -> None:
        with _as_course_error(layout.LayoutError):
            root = root or layout.find()
        if root is None:
            text = N_(
                "No course found in this folder. Change to your course folder, or run `faultlab lab` to set one up "
                "here."
            )
            raise CourseError(_(text))
        self.root = Path(root)
        self.options = options or {}

    @property
    def work(self) -> Path:
        return self.root / "work"

    @cached_property
    def grading(self) -> Path:
        return self.root / "grading"

    @property
    def gradebook(self) -> Path:
        return self.grading / "gradebook.db"

    @property
    def database(self) -> Path:
        """The SQLite gradebook's path, or a server database's name. Works even if the configuration is broken."""
        try:
            return name_of(self.config.CourseDirectory.db_url)
        except Exception:
            return self.gradebook

    @property
    def spare(self) -> Spare:
        return Spare(self.grading, str(self.config.CourseDirectory.db_url))

    @property
    def log(self) -> Path:
        return self.grading / "log.txt"

    @cached_property
    def config(self) -> Any:
        """The nbgrader configuration: our defaults, then the site's files, the course's own file, and `options`.

        Loading it also sets FAULTLAB_ROOT for this process and its children."""
        from autograder.nbgrader_ext import origin, settings

        os.environ["FAULTLAB_ROOT"] = str(self.root)
        with _as_course_error(settings.ConfigError):
            config = settings.load(self.root)
        for section, values in self.options.items():
            config[section].update({name: value for name, value in values.items() if value not in (None, "")})
        config.Faultlab.shared = not settings.is_private(config)
        if problem := origin.problem(config):
            raise CourseError(problem)
        return config

    @cached_property
    def api(self) -> Any:
        return steps.open_api(lambda: self.config, self.log)

    @property
    def exchange(self) -> Path:
        return Path(self.config.Exchange.root, self.config.CourseDirectory.course_id.strip())

    @property
    def cache(self) -> Path:
        """The folder with a copy of everything that this user has submitted."""
        return Path(self.config.Exchange.cache, self.exchange.name)

    @property
    def role(self) -> str:
        """One of "solo" (on a private exchange), "staff", and "student"."""
        from autograder.nbgrader_ext import settings

        return settings.role(self.config)

    @property
    def user(self) -> str:
        """The student ID that this account submits under on a shared exchange."""
        return Accounts(self.config).own_id()

    @property
    def syllabus(self) -> syllabus.Syllabus:
        """The course's `course.toml`. Students read the copy in the exchange."""
        with _as_course_error(SyllabusError):
            return syllabus.load((self.exchange if self.role == "student" else self.root) / "course.toml")

    def require_staff(self) -> None:
        if self.role != "student":
            return
        text = N_("Only course staff can do this. To see your own results, run `faultlab progress`.")
        if not os.path.isdir(self.exchange):
            text = N_(
                "Only course staff can do this, and {path} hasn't been set up. If you teach this course, add "
                "c.Faultlab.role = 'staff' to ~/.jupyter/nbgrader_config.py."
            )
            raise CourseError(f"{_(text, path=self.exchange)} {self.self_study_hint()}".strip())
        raise CourseError(_(text))

    def self_study_hint(self) -> str:
        """Return a hint on studying alone if the site's exchange has no Faultlab course, or else ""."""
        if self.role == "solo" or not self.config.Faultlab.get("unclaimed") or not material.exercises():
            return ""
        text = N_(
            "This computer has a shared nbgrader exchange, but this course isn't released there. To study on your "
            "own, add the line c.Exchange.root = 'grading/exchange' to {path} and run `faultlab lab`."
        )
        return _(text, path=self.root / "nbgrader_config.py")

    def assignments(self) -> list[str]:
        """Return the sorted names of the assignments that can be opened. Students see only the released ones."""
        if self.role == "student":
            folders = [self.exchange / "outbound"]
        else:
            folders = [self.root / "exercises" / language for language in LANGUAGES]
        names = {path.name for folder in folders for path in folder.glob("[!.]*") if path.is_dir()}
        # A typo in course.toml must not stop anyone from submitting. Commands that need the file report it.
        with suppress(CourseError):
            course_syllabus = self.syllabus
            names = {name for name in names if course_syllabus._offers(name, is_shared=self.role != "solo")}
        return sorted(names)

    def released(self, assignment: str, language: str | None = None) -> Path:
        """Return the folder with the learner's version of an assignment. Raises CourseError if there is none."""
        folder = self._folder(assignment, language or default_language())
        if NAME.fullmatch(assignment) and folder.is_dir():
            return folder
        exams: Container[str] = ()
        with suppress(CourseError):
            exams = self.syllabus._exams
        if assignment in exams:
            text = N_("{name} has no notebook. Staff enter its scores with `faultlab score {name}`.")
            raise CourseError(_(text, name=assignment))
        known = ", ".join(self.assignments())
        if self.role != "student":
            text = N_("Unknown assignment {name}. Available assignments: {known}.")
            if not known:
                text = N_("Unknown assignment {name}. No assignments have been built yet; run `faultlab build` first.")
        elif not os.path.isdir(self.exchange):
            if hint := self.self_study_hint():
                raise CourseError(hint)
            text = N_("Can't find the course's exchange folder, {path}. Contact your instructor.")
        elif known:
            text = N_("{name} hasn't been released. Released assignments: {known}.")
        else:
            text = N_("No assignments have been released yet.")
        raise CourseError(_(text, name=assignment, known=known, path=self.exchange))

    def _folder(self, assignment: str, language: str) -> Path:
        if self.role != "student":
            return self.root / "exercises" / language / assignment
        outbound = self.exchange / "outbound" / assignment
        translated = self.exchange / "translations" / language / assignment
        return translated if outbound.is_dir() and translated.is_dir() else outbound

    def expected(self, assignment: str) -> list[str]:
        """Return the names of an assignment's notebooks, without the extension."""
        return [path.stem for path in submission_files.notebooks(self.released(assignment))]

    def originals(self, assignment: str) -> list[Path]:
        """Return an assignment's released notebooks, in the first language that has any."""
        folders = [self._folder(assignment, language) for language in LANGUAGES]
        return next((notebooks for folder in folders if (notebooks := submission_files.notebooks(folder))), [])

    def released_notebook(self, assignment: str) -> dict[str, Any]:
        """Read the first of `originals`, or return an empty notebook if there are none."""
        originals = self.originals(assignment)
        return submission_files.read_notebook(originals[0]) if originals else {"cells": []}

    def released_versions(self, assignment: str, notebook: str) -> list[dict[str, Any]]:
        """Read one of an assignment's released notebooks in every language."""
        paths = dict.fromkeys(self._folder(assignment, language) / f"{notebook}.ipynb" for language in LANGUAGES)
        return [submission_files.read_notebook(path) for path in paths if path.is_file()]

    def shown(self, path: Path) -> str:
        """Format a path for a message, relative to the current folder if possible."""
        return str(path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path)


def run_step(course: Course, step_class: Callable[..., Any], assignment: str, student: str, **settings: Any) -> Any:
    """Run an nbgrader step and return it. If it fails, raise a CourseError that points to the log."""
    try:
        return steps.run(course.api, step_class, assignment, student, course.database, **settings)
    except steps.StepError as error:
        raise CourseError(_("{why} (see {log} for details)", why=error, log=course.shown(course.log))) from error


def trusted_in(released: dict[str, Any]) -> list[Trusted]:
    """Return the nbgrader cells of a released notebook, which the sanitizer compares submissions with."""
    keys = ("grade_id", "checksum", "locked", "grade", "solution", "task", "points")
    cells = []
    for cell in released["cells"]:
        if metadata := cell["metadata"].get("nbgrader"):
            fields = {key: metadata[key] for key in keys if key in metadata}
            cells.append(Trusted(cell_type=cell["cell_type"], source="".join(cell["source"]), **fields))
    return cells
