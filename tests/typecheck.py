"""Check the types of what is not exempt: `make lint` runs this.

pyproject.toml lists the modules that were there before the checker and have errors. One leaves the list when it is
rewritten for its own reasons, and then it has to: a name on the list that has no errors is an error. After modules have
moved, `python tests/typecheck.py --list-anew` writes their new names. It is no way to exempt new source.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PROJECT = ROOT / "pyproject.toml"


def exempt(project: str) -> list[str]:
    overrides = tomllib.loads(project)["tool"]["mypy"]["overrides"]
    return next(one["module"] for one in overrides if one.get("ignore_errors"))


def errors(project: str) -> dict[str, list[str]]:
    """Every error by module, those of exempt modules too."""
    with tempfile.TemporaryDirectory() as folder:
        config = Path(folder, "pyproject.toml")
        config.write_text(project.replace("ignore_errors = true", "ignore_errors = false"), encoding="utf-8")
        command = [sys.executable, "-m", "mypy", "--config-file", config, "--output", "json"]
        done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, encoding="utf-8")
    if done.returncode not in (0, 1):
        sys.exit(done.stderr or done.stdout)
    found: dict[str, list[str]] = {}
    for error in map(json.loads, done.stdout.splitlines()):
        if error["severity"] == "error":
            text = f"{error['file']}:{error['line']}: {error['message']} [{error['code']}]"
            found.setdefault(module_of(error["file"]), []).append(text)
    return found


def module_of(file: str) -> str:
    """`course/faultlab/sim/__init__.py` is `faultlab.sim`."""
    return file.removeprefix("course/").removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def main(arguments: list[str]) -> int:
    project = PROJECT.read_text(encoding="utf-8")
    listed, found = exempt(project), errors(project)
    if arguments == ["--list-anew"]:
        names = "".join(f'    "{name}",\n' for name in sorted(found))
        PROJECT.write_text(re.sub(r"(?<=^module = \[\n)[^]]*", names, project, flags=re.MULTILINE), encoding="utf-8")
        return 0
    wrong = [text for name in sorted(found.keys() - {*listed}) for text in found[name]]
    if stale := [name for name in listed if name not in found]:
        wrong.append(f"pyproject.toml: no type errors any more, so take off the list: {', '.join(stale)}")
    print(*wrong, sep="\n", end="\n" if wrong else "")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
