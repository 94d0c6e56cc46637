"""The `faultlab` command's entry point. It drops the shell's settings for other Python projects, then runs the command.

It's outside the other packages and imports only built-in modules, because PYTHONPATH could replace anything else.
"""

import os
import sys

# These say where Python keeps its files or how it writes its output. The other PYTHON* variables change what code does.
HARMLESS = (
    "PYTHONDONTWRITEBYTECODE",
    "PYTHONHASHSEED",
    "PYTHONIOENCODING",
    "PYTHONNOUSERSITE",
    "PYTHONPYCACHEPREFIX",
    "PYTHONUNBUFFERED",
    "PYTHONUSERBASE",
    "PYTHONUTF8",
)
# Python's own variables, and those of the libraries that the chapters use.
PREFIXES = ("PYTHON", "MPLBACKEND", "AWS_", "MOTO_", "DASK_")


def environment() -> dict[str, str]:
    """Return the environment variables that the course runs with."""
    kept = set(HARMLESS)
    search_path = [os.path.abspath(folder) for folder in os.environ.get("PYTHONPATH", "").split(os.pathsep) if folder]
    installed_in = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
    if installed_in in search_path:  # It's how Python finds the course itself.
        kept.add("PYTHONPATH")
    variables = {name: value for name, value in os.environ.items() if name in kept or not name.startswith(PREFIXES)}
    # An empty file takes the place of the user's matplotlibrc.
    return variables | {"MATPLOTLIBRC": os.devnull}


def main() -> None:
    # A clone's `.venv` outlives `git pull`, and the rest of the code would fail with a syntax error.
    if sys.version_info < (3, 14):  # noqa: UP036
        sys.exit("Faultlab needs Python 3.14 or newer. Install it, and then run `make lab` to rebuild the environment.")
    # That command runs the user's own program, which needs the user's settings.
    variables = dict(os.environ) if "test-client" in sys.argv[1:4] else environment()
    dropped = os.environ.keys() - variables.keys()
    for name in dropped:
        del os.environ[name]
    os.environ.update(variables)
    # Python has already acted on its own variables, so it has to start again. Windows can't replace a process.
    if any(name.startswith("PYTHON") for name in dropped) and os.name == "posix":
        script = "import sys; del sys.argv[0]; from autograder.cli import main; main()"
        os.execv(sys.executable, [sys.executable, "-P", "-c", script, *sys.argv])
    from autograder import cli

    cli.main()
