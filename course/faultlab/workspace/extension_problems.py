"""Finds out which of the course's extensions a Jupyter server lacks, and why.

Jupyter starts without an extension that's disabled or broken. At most, it logs a warning.
"""

import json
import logging
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from faultlab.i18n import N_, _

PACKAGE = Path(__file__).resolve().parents[1]
# Panels need these two, which come with our dependencies.
WIDGET_EXTENSIONS = ("@jupyter-widgets/jupyterlab-manager", "anywidget")
OWN_EXTENSIONS = ("faultlab", "faultlab-grading")
SERVER_CONFIG_FILES = ("jupyter_*config.*", "jupyter_server_config.d/*.json")
ENTRY_POINT = "remoteEntry.js"
SIBLING_FILE = re.compile(r'"\./([\w-]+\.js)"|"([\w-]+\.css)"')
REINSTALL = N_("Reinstall the course. In a clone, restore any changed files, delete .venv, and run `make lab`.")


class ExtensionProblems(logging.Filter):
    """Add this filter to the server's log before the extensions load, because their errors go nowhere else."""

    def __init__(self, hide_tracebacks: bool) -> None:
        super().__init__()
        settings = json.loads((PACKAGE / "settings" / "server.json").read_bytes())
        self._modules: list[str] = list(settings["ServerApp"]["jpserver_extensions"])
        self._errors: dict[str, BaseException] = {}
        self._hide_tracebacks = hide_tracebacks

    def filter(self, record: logging.LogRecord) -> bool:
        error = record.exc_info[1] if record.exc_info else None
        if error and isinstance(record.args, tuple) and record.args and record.args[0] in self._modules:
            # For an import error, Jupyter raises its own, which only guesses at the cause.
            cause = error.__context__ if isinstance(error.__context__, ImportError) else error
            self._errors.setdefault(str(record.args[0]), cause)
            return not self._hide_tracebacks
        return True

    def find(self, server: Any) -> list[str]:
        """Return a line for each problem, with its cause and its fix."""
        problems = [problem for module in self._modules if (problem := self._server_problem(server, module))]
        if problems:
            return problems  # The server extensions add the front end, so it would only repeat their problems.
        if "faultlabLearner" not in server.web_app.settings.get("page_config_data", {}):
            text = N_(
                "JupyterLab's folder, {path}, isn't a course folder. Remove the option or setting that selects it."
            )
            return [_(text, path=server.root_dir)]
        try:
            return list(_front_end_problems(server))
        except (OSError, ValueError, KeyError, TypeError) as error:
            text = N_("An extension's package.json or JupyterLab's page_config.json is invalid ({error}).")
            return [f"{_(text, error=_one_line(error))} {_(REINSTALL)}"]

    def _server_problem(self, server: Any, module: str) -> str | None:
        if module in self._errors:
            text = N_("The server extension {name} failed ({error}). For the traceback, run `faultlab lab -- --debug`.")
            return f"{_(text, name=module, error=_one_line(self._errors[module]))} {_(REINSTALL)}"
        if module not in server.jpserver_extensions:
            return f"{_not_installed(module)} {_(REINSTALL)}"
        if server.jpserver_extensions[module]:
            return None
        folders = [Path(folder) for folder in server.config_file_paths]
        files = [path for folder in folders for pattern in SERVER_CONFIG_FILES for path in folder.glob(pattern)]
        return _disabled(module, "jpserver_extensions", rf"""["']{re.escape(module)}["']\]?\s*[:=]\s*false""", files)


def _one_line(error: BaseException) -> str:
    return " ".join(f"{type(error).__name__}: {error}".split())


def _not_installed(name: str) -> str:
    return _("Jupyter can't find the extension {name}.", name=name)


def _disabled(name: str, setting: str, pattern: str, files: list[Path]) -> str:
    """Say which of the configuration `files` disables an extension. That's the first one that matches `pattern`."""
    for path in files:
        with suppress(OSError):
            if re.search(pattern, path.read_text("utf-8", errors="replace"), re.IGNORECASE):
                text = N_("The extension {name} is disabled in {path}. Remove it from `{setting}` there.")
                return _(text, name=name, path=path, setting=setting)
    text = N_("The extension {name} is disabled. Remove it from `{setting}` in Jupyter's options.")
    return _(text, name=name, setting=setting)


def _front_end_problems(server: Any) -> Iterator[str]:
    from jupyter_core.paths import jupyter_config_path
    from jupyterlab_server.config import get_federated_extensions, get_page_config

    lab = server.starter_app
    search_path = [*lab.extra_labextensions_path, *lab.labextensions_path]
    found = get_federated_extensions(search_path)
    disabled = get_page_config(search_path, lab.app_settings_dir)["disabledExtensions"]
    for name in (*OWN_EXTENSIONS, *WIDGET_EXTENSIONS):
        # An entry names either a whole extension or one of its plugins, as in "faultlab:learner".
        entries = [entry for entry in disabled if entry.partition(":")[0] == name]
        if name not in found:
            yield f"{_not_installed(name)} {_(REINSTALL)}"
        elif entries:
            files = [Path(folder, "labconfig", "page_config.json") for folder in jupyter_config_path()]
            files += Path(lab.app_settings_dir).glob("page_config.json*")
            yield _disabled(entries[0], "disabledExtensions", rf'"{re.escape(entries[0])}"(?!\s*:\s*false)', files)
        elif name in OWN_EXTENSIONS and (missing := _missing_file(Path(found[name]["ext_path"]))):
            problem = _("The extension {name} is missing the file {path}.", name=name, path=missing)
            yield f"{problem} {_(REINSTALL)}"


def _missing_file(folder: Path) -> Path | None:
    """Return a script or style sheet that the extension's other scripts name, but that doesn't exist."""
    names = {ENTRY_POINT}
    for script in folder.glob("*.js"):
        names.update(module or style for module, style in SIBLING_FILE.findall(script.read_text("utf-8")))
    return next((folder / name for name in sorted(names) if not (folder / name).is_file()), None)
