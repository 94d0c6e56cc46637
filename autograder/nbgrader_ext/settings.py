"""A Faultlab course's nbgrader configuration, loaded without importing nbgrader, which takes seconds.

From lowest to highest priority: our defaults, the site's files (system-wide, environment, user, and
JUPYTER_CONFIG_PATH, in Jupyter's order), and the course folder's file. A site's files also serve other courses, so they
can't change this course's layout or grading steps (`_fixed`). They can still set its exchange and time limits.
"""

import contextlib
import copy
import os
import stat
import sys
import traceback
from collections.abc import Iterable, Iterator
from contextvars import ContextVar
from dataclasses import dataclass
from pathlib import Path

from traitlets.config import Config
from traitlets.config.loader import JSONFileConfigLoader, PyFileConfigLoader

from autograder.context import override
from autograder.grades.gradebook import address_in
from faultlab.i18n import LANGUAGES, N_, _, default_language
from faultlab.workspace import layout
from faultlab.workspace.isolation import nbgrader_folders

_EXT = "autograder.nbgrader_ext"
_LOADERS = {".py": PyFileConfigLoader, ".json": JSONFileConfigLoader}


class ConfigError(Exception):
    """A configuration file can't be loaded. The message names the file in one line."""


@dataclass
class Reading:
    """The context for reading one file. If the file includes our `config.py`, it gets the settings in `beneath`."""

    beneath: Config
    includes_ours: bool = False


reading: ContextVar[Reading | None] = ContextVar("reading", default=None)


def _fixed(root: Path) -> Config:
    """Return the defaults that a site's files can't change."""
    language = default_language()
    c = Config()
    c.CourseDirectory.root = str(root)
    c.CourseDirectory.directory_structure = "{nbgrader_step}/{student_id}/{assignment_id}"
    c.CourseDirectory.source_directory = f"build/source/{language}"
    c.CourseDirectory.release_directory = f"exercises/{language}"
    for step in ("submitted", "autograded", "feedback", "solution"):
        c.CourseDirectory[f"{step}_directory"] = f"grading/{step}"
    c.Exchange.assignment_dir = str(root / "work")
    c.Exchange.path_includes_course = False

    c.Autograde.exporter_class = f"{_EXT}.pipeline.SubmissionExporter"
    # The sanitizer has already done the work of nbgrader's other steps: outputs, IDs, locked cells, and points.
    c.Autograde.sanitize_preprocessors = ["nbgrader.preprocessors.OverwriteKernelspec"]
    c.Autograde.autograde_preprocessors = [
        f"{_EXT}.pipeline.JudgeExecute",
        f"{_EXT}.recording.SaveVerdicts",
        f"{_EXT}.penalties.AssignPenalties",
    ]
    c.JudgeExecute.unsafe_no_sandbox = False
    c.GenerateFeedback.exporter_class = f"{_EXT}.feedback.FeedbackExporter"
    c.GenerateFeedback.preprocessors = [f"{_EXT}.feedback.GetScores"]
    return c


def defaults(root: Path) -> Config:
    grading = root / "grading"
    c = _fixed(root)
    c.CourseDirectory.course_id = "reliability"
    c.CourseDirectory.db_url = address_in(grading)
    c.CourseDirectory.max_file_size = 40_000  # kB
    c.CourseDirectory.ignore = [".ipynb_checkpoints", "*.pyc", "__pycache__", "feedback"]  # nbgrader's defaults
    c.CourseDirectory.ignore += ["verdicts.json", ".being-graded", ".copies.json"]  # the grader's own records
    c.CourseDirectory.ignore += ["._*"]  # macOS adds these to archives
    c.Exchange.root = str(grading / "exchange")
    c.Exchange.cache = str(grading / "cache")
    c.ExchangeFactory.release_assignment = f"{_EXT}.assignments.Release"
    c.ExchangeFactory.fetch_assignment = f"{_EXT}.assignments.Fetch"
    c.ExchangeFactory.list = f"{_EXT}.assignments.List"
    c.ExchangeFactory.submit = f"{_EXT}.exchange.Submit"
    c.ExchangeFactory.collect = f"{_EXT}.exchange.Collect"
    c.ExchangeFactory.fetch_feedback = f"{_EXT}.exchange.FetchFeedback"
    c.ExchangeFactory.release_feedback = f"{_EXT}.exchange.ReleaseFeedback"
    c.ExportApp.plugin_class = f"{_EXT}.export.StatusExport"
    # `nbgrader zip_collect` unpacks learners' files, which belong in grading/ unless nbgrader's own folder exists.
    c.ZipCollectApp.downloaded_directory = "downloaded" if (root / "downloaded").is_dir() else "grading/downloaded"
    return c


def load(
    root: Path, site: list[Config] | None = None, more: Iterable[Path] = (), problems: list[str] | None = None
) -> Config:
    """Return the configuration of the course in `root`. The files in `more` rank just below the course's own."""
    root = Path(os.path.abspath(root))
    config = defaults(root)
    default_ignores = config.CourseDirectory.ignore
    if site is None:
        site = site_files(problems)
    for site_config in site:
        config.merge(_without_other_courses(site_config, root))
    site_exchange = root / config.Exchange.root
    config.merge(_fixed(root))  # undo any change that a site's file made to these
    config.CourseDirectory.ignore = list(dict.fromkeys([*default_ignores, *config.CourseDirectory.ignore]))
    for path in dict.fromkeys([*more, *files_in(root)]):
        config.merge(read(path, Reading(config), problems))
    config.CourseDirectory.root = str(root)
    for name in ("root", "cache"):
        config.Exchange[name] = str(root / config.Exchange[name])
    if Path(config.Exchange.root) == site_exchange and site_exchange != root / "grading" / "exchange":
        _check_site_exchange(config, root / "grading")
    config.Faultlab.active = True  # tells our patches that this configuration is ours
    config.Faultlab.shared = not is_private(config)
    return config


def _check_site_exchange(config: Config, grading: Path) -> None:
    """Flag a site's exchange that has no folder for our course, because it may be meant for other courses."""
    folder = Path(config.Exchange.root, config.CourseDirectory.course_id.strip())
    if is_private(config) or text(config, "Faultlab", "role") or os.path.isdir(folder):
        return
    config.Faultlab.unclaimed = str(folder)
    if os.path.isdir(grading / "submitted") and os.path.isdir(grading / "exchange"):  # grading began on the private one
        config.Exchange.update(root=str(grading / "exchange"), cache=str(grading / "cache"))


def is_private(config: Config) -> bool:
    """Return whether the exchange is inside the course folder or its `grading/`, after resolving symlinks."""
    root = Path(config.CourseDirectory.root)
    exchange = Path(config.Exchange.root).resolve()
    return any(exchange.is_relative_to(folder.resolve()) for folder in (root, root / "grading"))


def role(config: Config) -> str:
    """Return "solo" on a private exchange, and "staff" or "student" on a shared one."""
    if not config.Faultlab.get("shared"):
        return "solo"
    if chosen := text(config, "Faultlab", "role"):
        return chosen
    try:
        folder_stat = os.stat(Path(config.Exchange.root, config.CourseDirectory.course_id.strip()))
    except OSError:
        # Before the first release, only the staff have any assignments.
        root = Path(config.CourseDirectory.root)
        has_assignments = any((root / name).is_dir() for name in ("exercises", "solutions"))
        exchange = Path(config.Exchange.root)
        nearest = next(folder for folder in (exchange, *exchange.parents) if os.path.exists(folder))
        return "staff" if has_assignments and os.access(nearest, os.W_OK) else "student"
    is_member = config.CourseDirectory.get("groupshared") and folder_stat.st_gid in (os.getgid(), *os.getgroups())
    can_write = os.getuid() in (0, folder_stat.st_uid) or (is_member and folder_stat.st_mode & stat.S_IWGRP)
    return "staff" if can_write else "student"


def prepare(config: Config) -> None:
    """Create the folders that nbgrader expects to exist, and put `alembic` on the PATH, where it looks for it."""
    bin_folder = str(Path(sys.executable).parent)
    if bin_folder not in os.environ.get("PATH", "").split(os.pathsep):
        os.environ["PATH"] = os.pathsep.join((bin_folder, os.environ.get("PATH", os.defpath)))
    root = Path(config.CourseDirectory.root)
    grading_folder = Path(config.Exchange.root) if is_private(config) else root / "grading"
    for folder in (grading_folder, root / "work"):
        with contextlib.suppress(OSError):
            folder.mkdir(parents=True, exist_ok=True)


def is_course(folder: Path) -> bool:
    # `layout.has_course` misses a course that an instructor wrote, because we never laid out its files.
    has_exercises = any(os.path.isdir(folder / "exercises" / language) for language in LANGUAGES)
    is_custom = has_exercises and any(os.path.isdir(folder / name) for name in ("solutions", "grading"))
    try:
        return is_chosen(folder) or is_custom or layout.has_course(folder)
    except OSError:
        return False


def chosen_root() -> Path | None:
    name = os.environ.get("FAULTLAB_ROOT")  # set by `faultlab` commands and the hub, to name their course
    return Path(name).absolute() if name else None


def is_chosen(folder: Path) -> bool:
    chosen = chosen_root()
    return chosen is not None and chosen.resolve() == folder.resolve()


def site_files(problems: list[str] | None = None) -> list[Config]:
    """Read the files that nbgrader finds from any folder, lowest priority first."""
    folders = [Path(folder) for folder in reversed(nbgrader_folders())]
    # Every Jupyter program shares `jupyter_config`, so it may need another environment's packages. If so, skip it.
    shared = [read(path, Reading(Config()), []) for folder in folders for path in files_in(folder, "jupyter_config")]
    return shared + [read(path, Reading(Config()), problems) for folder in folders for path in files_in(folder)]


def files_in(folder: Path, name: str = "nbgrader_config") -> Iterator[Path]:
    return filter(os.path.isfile, (folder / f"{name}{suffix}" for suffix in _LOADERS))


def read(path: Path, context: Reading, problems: list[str] | None = None) -> Config:
    """Read one file. If it's broken, add a line to `problems`, or raise ConfigError if there's no such list."""
    try:
        return _read(path, context)
    except ConfigError as error:
        if problems is None:
            raise
        problems.append(str(error))
        return Config()


def _read(path: Path, context: Reading) -> Config:
    try:
        with override(reading, context):
            config: Config = _LOADERS[path.suffix](path.name, path=str(path.parent)).load_config()
    except Exception as error:
        frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename == str(path)]
        location = f"{path}:{frames[-1].lineno}" if frames else path
        reason = " ".join(f"{type(error).__name__}: {error}".split())
        raise ConfigError(_("Can't load the configuration file {path}: {why}", path=location, why=reason)) from error
    # nbgrader still accepts these older spellings.
    for section in ("NbGrader", "Exchange"):
        if value := text(config, section, "course_id"):
            config.CourseDirectory.course_id = value
    if problem := _problem_in(config):
        raise ConfigError(_("Can't load the configuration file {path}: {why}", path=path, why=problem))
    return config


def _problem_in(config: Config) -> str:
    """Return what's wrong with the `c.Faultlab` settings, which no nbgrader class validates, or "" if nothing is."""
    section = config.get("Faultlab", {})
    if section.get("role", "staff") not in ("staff", "student"):
        return _('c.Faultlab.role must be "staff" or "student".')
    accounts = section.get("accounts", {})
    is_pattern = isinstance(accounts, str) and accounts.count("{id}") == 1
    is_table = isinstance(accounts, dict) and all(isinstance(student, str) for student in accounts)
    if not is_pattern and not is_table:
        message = N_("c.Faultlab.accounts must be a pattern such as {example}, or a dict from student IDs to accounts.")
        return _(message, example='"jupyter-{id}"')
    return ""


def text(config: Config, section: str, name: str) -> str:
    """Return a string setting, or "" if it isn't set. Attribute access would add a placeholder to `config`."""
    value = config.get(section, {}).get(name)
    return str(value) if isinstance(value, str) else ""


def _without_other_courses(site_config: Config, root: Path) -> Config:
    """Return a site file's settings, minus those that describe another course."""
    site_config = copy.deepcopy(site_config)
    named_root = text(site_config, "CourseDirectory", "root")
    if named_root and Path(named_root).resolve() != root.resolve():
        del site_config["CourseDirectory"]
        for section in ("NbGrader", "Exchange"):
            site_config[section].pop("course_id", None)
    gradebook = text(site_config, "CourseDirectory", "db_url").partition("sqlite:///")[2]
    if gradebook and not named_root and not Path(gradebook).resolve().is_relative_to(root.resolve()):
        del site_config.CourseDirectory["db_url"]
    return site_config
