"""Decides whether an nbgrader command or Lab extension is working on a Faultlab course, and configures it if so.

Every nbgrader course in the environment loads our `config.py`, so anywhere else this must have no effect.
"""

import copy
import inspect
import os
import sys
from contextvars import ContextVar
from pathlib import Path
from typing import Any

from jupyter_core.paths import jupyter_config_dir
from traitlets.config import Config
from traitlets.config.loader import LazyConfigValue

from autograder.nbgrader_ext import settings
from autograder.nbgrader_ext.settings import text
from faultlab.workspace import layout

# The course that the Assignment List is asking about. "" stands for any course but ours.
requested_course: ContextVar[str | None] = ContextVar("requested_course", default=None)


def contribute() -> Config:
    """Return the settings that `config.py` adds to the file that includes it."""
    if context := settings.reading.get():  # `settings` is reading that file, rather than nbgrader
        context.includes_ours = True
        return copy.deepcopy(context.beneath)
    app = _loading_app()
    if app is None:  # a script is loading the file itself, for example to configure an NbGraderAPI
        return settings.defaults(layout.find() or Path.cwd())
    # An app loads its files several times, so undo the previous `_install` to get the real command line back.
    options, installed = getattr(app, "_faultlab_cli_config", (None, None))
    if app.cli_config is installed:
        app.cli_config = options
    # Formgrader sets `config_dir` when it's opened on a folder from the file browser.
    is_browsing = not app.load_cwd_config and app.config_dir != jupyter_config_dir()
    here = Path(app.config_dir) if is_browsing else Path.cwd()
    problems: list[str] = []
    config = for_command(here, app.cli_config, problems)
    if config is None:
        return Config()
    # A command stops at a broken file. Exiting would stop all of Lab, so there `taking_turns` stops grading.
    is_command = sys.modules["nbgrader.apps.baseapp"].NbGrader.initialized()
    report = app.fail if is_command else app.log.error
    for problem in dict.fromkeys(problems):
        report("%s", problem)
    _install(app, config)
    return copy.deepcopy(app.cli_config)


def _install(app: Any, config: Config) -> None:
    """Patch nbgrader, and make `config` the app's command line, which traitlets applies on top of every file."""
    from autograder.nbgrader_ext import database, patches

    patches.apply()
    database.share_engines()
    settings.prepare(config)
    installed = _without_placeholders(config)
    app._faultlab_cli_config = (app.cli_config, installed)
    app.cli_config = installed
    if app.coursedir is not None:
        # nbgrader updates this object's traits, but leaves it with the empty configuration it was created with.
        app.coursedir.config = copy.deepcopy(installed)


def for_command(here: Path, given: Config, problems: list[str] | None = None) -> Config | None:
    """Return the configuration for a command run in `here` with the options `given`, or None in another course.

    A broken file raises ConfigError, unless there's a list of `problems` to describe it in."""
    site = settings.site_files(problems)
    root, is_named = _find_course(here, site, given, problems)
    if root is None:
        return None
    extra_files = () if here.resolve() == root.resolve() else settings.files_in(here)
    config = settings.load(root, site, extra_files, problems)
    course_id = config.CourseDirectory.course_id
    if requested_course.get() not in (None, course_id):
        return None
    # A student can pass `--course` to reach another course from any folder.
    is_staff_folder = (is_named or _is_inside(here, root)) and settings.role(config) != "student"
    if text(given, "CourseDirectory", "course_id") not in ("", course_id) and not is_staff_folder:
        return None
    config.merge(copy.deepcopy(given))
    config.Faultlab.shared = not settings.is_private(config)
    return config


def _find_course(here: Path, site: list[Config], given: Config, problems: list[str] | None) -> tuple[Path | None, bool]:
    """Return the root of the Faultlab course that a command is for, if any, and whether a setting names it."""
    root = _enclosing_course(here)
    context = settings.Reading(settings.defaults(root or here))
    local_files = [settings.read(path, context, problems) for path in settings.files_in(here)]
    sources = [*site, *local_files, given]
    if root is not None and settings.is_chosen(root) and (_is_inside(here, root) or _is_inside(root, here)):
        # `faultlab lab` and the hub name their course, which outranks a default course in the user's file.
        sources = [*local_files, given]
    for source in reversed(sources):
        if named_root := text(source, "CourseDirectory", "root"):
            root = here / named_root
            is_ours = settings.is_course(root) or (context.includes_ours and root == here)
            return (root if is_ours else None), True
    # `faultlab lab` puts the course in a subfolder, but a site's exchange means that other courses are used here too.
    has_site_exchange = any(text(site_file, "Exchange", "root") for site_file in site)
    if root is None and not local_files and not has_site_exchange and settings.is_course(here / layout.NAME):
        root = here / layout.NAME
    return root, False


def _enclosing_course(here: Path) -> Path | None:
    """Return the Faultlab course that a command in `here` belongs to, unless another nbgrader course is nearer."""
    chosen = settings.chosen_root()
    for folder in (here, *here.parents):
        if settings.is_course(folder):
            return chosen or folder
        # A configuration file in the home folder doesn't make it a course.
        is_start = folder == here and not (chosen and _is_inside(chosen, folder))
        if any(settings.files_in(folder)) and (is_start or os.path.isdir(folder / "source")):
            return None
    return chosen


def _is_inside(path: Path, folder: Path) -> bool:
    return path.resolve().is_relative_to(folder.resolve())


def _loading_app() -> Any:
    """Return the nbgrader app whose `load_config_file` is on the call stack, or None.

    We need its command line and folder, and no supported hook provides them everywhere (nbgrader 0.9.6):

    - A config file gets only `c`, `get_config`, `load_subconfig`, and `__file__`. None of them refers to the app.
    - `NbGrader.instance()` is set only for a command. In Lab, Formgrader is a separate app, and the other server
      extensions create a new `NbGrader()` for each request.
    - `build_extra_config` and `python_config_loader_class` are for subclasses, but nbgrader runs its own classes.
    - A Jupyter server extension isn't loaded for commands, and nbgrader's plugins run only after it's configured.

    `NbGraderAPI` loads no files; its caller configures it. `test_nbgrader_internals.py` covers each kind of app."""
    baseapp = sys.modules.get("nbgrader.apps.baseapp")
    frame = inspect.currentframe()
    while baseapp and frame:
        if frame.f_code.co_name == "load_config_file" and isinstance(frame.f_locals.get("self"), baseapp.NbGrader):
            return frame.f_locals["self"]
        frame = frame.f_back
    return None


def _without_placeholders(config: Config) -> Config:
    """Drop edits such as `c.X.y.append(...)` that have no value to apply to. nbgrader would apply them twice."""
    kept = {}
    for name, value in config.items():
        if isinstance(value, Config):
            kept[name] = _without_placeholders(value)
        elif not isinstance(value, LazyConfigValue):
            kept[name] = value
    return Config(kept)
