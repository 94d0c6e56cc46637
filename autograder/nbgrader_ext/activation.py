"""Decides whether an nbgrader command or Lab extension is working on a Faultlab course, and configures it if so.

Every nbgrader course in the environment loads our `config.py`, so anywhere else this must have no effect.
"""

from __future__ import annotations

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
from faultlab.i18n import LANGUAGES
from faultlab.workspace import layout

# The course that the Assignment List is asking about. "" stands for any course but ours.
requested_course: ContextVar[str | None] = ContextVar("requested_course", default=None)


def contribute() -> Config:
    """Return what `config.py` adds to the file that includes it."""
    if context := settings.reading.get():
        context.includes_ours = True
        return copy.deepcopy(context.beneath)
    app = _loading_app()
    if app is None:
        return settings.defaults(layout.find() or Path.cwd())
    given, installed = getattr(app, "_faultlab_cli_config", (None, None))
    if app.cli_config is not installed:
        given = app.cli_config
    app.cli_config = given
    # Formgrader sets `config_dir` when it's opened on a folder from the file browser.
    is_browsing = not app.load_cwd_config and app.config_dir != jupyter_config_dir()
    here = Path(app.config_dir) if is_browsing else Path.cwd()
    problems: list[str] = []
    config = for_command(here, given, problems)
    if config is None:
        return Config()
    # A command stops at a broken file. Lab continues without it, because exiting would stop the whole server.
    report = app.fail if sys.modules["nbgrader.apps.baseapp"].NbGrader.initialized() else app.log.error
    for problem in dict.fromkeys(problems):
        report("%s", problem)
    from autograder.nbgrader_ext import database, patches

    patches.apply()
    database.share_engines()
    settings.prepare(config)
    # nbgrader applies its command line after every file, so the result doesn't depend on where ours is in the order.
    app.cli_config = _without_placeholders(config)
    app._faultlab_cli_config = given, app.cli_config
    if app.coursedir is not None:
        # nbgrader updates this object's traits, but leaves it with the empty configuration it was created with.
        app.coursedir.config = copy.deepcopy(app.cli_config)
    return copy.deepcopy(app.cli_config)


def for_command(here: Path, given: Config, problems: list[str] | None = None) -> Config | None:
    """Return the configuration for a command run in `here` with the options `given`, or None in another course.

    A broken file raises ConfigError, unless there's a list of `problems` to describe it in."""
    root = _enclosing_course(here)
    site, context = settings.site_files(problems), settings.Reading(settings.defaults(root or here))
    local = [settings.read(path, context, problems) for path in settings.files_in(here)]
    # `faultlab lab` and the hub name their course, which outranks a default course in the user's file.
    is_chosen = root is not None and _is_chosen(root) and (_is_inside(here, root) or _is_inside(root, here))
    sources = [*([] if is_chosen else site), *local, given]
    if named := [value for source in sources if (value := text(source, "CourseDirectory", "root"))]:
        folder = here / named[-1]
        root = folder if _is_course(folder) or (context.includes_ours and folder == here) else None
    elif root is None and not local and _is_course(here / layout.NAME):
        # That's where `faultlab lab` puts the course, but a site's exchange means that other courses are used here too.
        root = None if any(text(part, "Exchange", "root") for part in site) else here / layout.NAME
    if root is None:
        return None
    config = settings.load(root, site, () if here.resolve() == root.resolve() else settings.files_in(here), problems)
    ours = config.CourseDirectory.course_id
    if requested_course.get() not in (None, ours):
        return None
    # A student can pass `--course` to reach another course from any folder.
    is_staff_folder = (named or _is_inside(here, root)) and settings.role(config) != "student"
    if text(given, "CourseDirectory", "course_id") not in ("", ours) and not is_staff_folder:
        return None
    config.merge(copy.deepcopy(given))
    config.Faultlab.shared = not settings.is_private(config)
    return config


def _enclosing_course(here: Path) -> Path | None:
    """The Faultlab course that a command in `here` belongs to, unless another nbgrader course is nearer."""
    chosen = Path(name).absolute() if (name := os.environ.get("FAULTLAB_ROOT")) else None
    for folder in (here, *here.parents):
        if _is_course(folder):
            return chosen or folder
        # A configuration file in the home folder doesn't make it a course.
        is_start = folder == here and not (chosen and _is_inside(chosen, folder))
        if any(settings.files_in(folder)) and (is_start or os.path.isdir(folder / "source")):
            return None
    return chosen


def _is_inside(path: Path, folder: Path) -> bool:
    return path.resolve().is_relative_to(folder.resolve())


def _is_course(folder: Path) -> bool:
    # An instructor's own course has no record of laid-out files.
    has_exercises = any(os.path.isdir(folder / "exercises" / language) for language in LANGUAGES)
    is_own = has_exercises and any(os.path.isdir(folder / name) for name in ("solutions", "grading"))
    try:
        return _is_chosen(folder) or is_own or layout.has_course(folder)
    except OSError:
        return False


def _is_chosen(folder: Path) -> bool:
    chosen = os.environ.get("FAULTLAB_ROOT")
    return bool(chosen) and Path(chosen or "").resolve() == folder.resolve()


def _loading_app() -> Any:
    """The nbgrader application that's loading its files. traitlets doesn't pass it, and Lab runs several."""
    module, frame = sys.modules.get("nbgrader.apps.baseapp"), inspect.currentframe()
    while module and frame:
        if frame.f_code.co_name == "load_config_file" and isinstance(
            app := frame.f_locals.get("self"), module.NbGrader
        ):
            return app
        frame = frame.f_back
    return None


def _without_placeholders(config: Config) -> Config:
    """Drop edits such as `c.X.y.append(...)` that have no value to apply to. nbgrader would apply them twice."""
    kept = {name: value for name, value in config.items() if not isinstance(value, LazyConfigValue)}
    return Config({name: _without_placeholders(v) if isinstance(v, Config) else v for name, v in kept.items()})
