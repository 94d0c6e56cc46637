"""Keeps the user's own Jupyter setup out of the course's JupyterLab.

That setup was made for other Python environments, so its configuration, extensions, kernels, and IPython startup files
may need packages that ours lacks. The server gets empty folders instead. It still shares JupyterLab's preferences and
layout, the list of trusted notebooks, and nbgrader's settings with the user's other servers.
"""

import os
from pathlib import Path

from jupyter_core import paths

from faultlab.live import conda

# Where nbgrader's settings are, for processes whose own Jupyter path no longer includes the user's folder.
NBGRADER_PATH = "FAULTLAB_NBGRADER_PATH"
PREFIXES = ("JUPYTER_", "JUPYTERLAB_", "IPYTHON")
# These only say how to reach the server.
KEPT = ("JUPYTER_PORT", "JUPYTER_PORT_RETRIES", "JUPYTER_TOKEN", "JUPYTER_TOKEN_FILE")


def nbgrader_folders() -> list[str]:
    """Return the folders that may have an `nbgrader_config.py`, highest priority first."""
    inherited = os.environ.get(NBGRADER_PATH)
    return inherited.split(os.pathsep) if inherited else paths.jupyter_config_path()


def isolate(environment: dict[str, str], root: Path, scratch: Path) -> tuple[dict[str, str], list[str]]:
    """Return the server's environment and options. `scratch` is an empty folder that lasts as long as the server."""

    def writable(folder: str | Path, name: str) -> str:
        """A read-only home's folder is replaced with one in the course folder."""
        return str(next(filter(_can_write, (Path(folder), root / ".cache" / name)), scratch / name))

    lab = Path(paths.jupyter_config_dir(), "lab")
    settings = environment.get("JUPYTERLAB_SETTINGS_DIR") or lab / "user-settings"
    workspaces = environment.get("JUPYTERLAB_WORKSPACES_DIR") or lab / "workspaces"
    runtime = Path(paths.jupyter_runtime_dir())
    variables = {name: value for name, value in environment.items() if name in KEPT or not name.startswith(PREFIXES)}
    variables |= {
        NBGRADER_PATH: os.pathsep.join(nbgrader_folders()),
        "JUPYTER_CONFIG_DIR": str(scratch / "config"),
        "JUPYTER_DATA_DIR": str(scratch / "data"),
        "IPYTHONDIR": str(scratch / "ipython"),
        "JUPYTERLAB_SETTINGS_DIR": writable(settings, "settings"),
        "JUPYTERLAB_WORKSPACES_DIR": writable(workspaces, "workspaces"),
        # This one holds the server's token, so it stays out of the course folder.
        "JUPYTER_RUNTIME_DIR": str(runtime if _can_write(runtime) else scratch / "runtime"),
    }
    if not _can_write(Path.home()):
        variables.setdefault("MPLCONFIGDIR", str(root / ".cache" / "matplotlib"))
        if not conda.cache_folder().exists():
            variables.setdefault("FAULTLAB_PROGRAMS", writable(conda.cache_folder(), "programs"))
    signatures = writable(paths.jupyter_data_dir(), "signatures")
    os.makedirs(signatures, mode=0o700, exist_ok=True)
    return variables, [f"--NotebookNotary.data_dir={signatures}"]


def _can_write(folder: Path) -> bool:
    """Whether we can write to the folder, or else create it."""
    nearest = next(path for path in (folder, *folder.absolute().parents) if os.path.exists(path))
    return nearest.is_dir() and os.access(nearest, os.W_OK | os.X_OK)
