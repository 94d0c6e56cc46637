"""The site's build tools: JupyterLite, Pagefind, Sphinx, and Node.js, which downloads and runs Pyodide.

JupyterLite is installed in `build/tools`, because JupyterLab would load its extension if it were in `.venv`. It gets
its other dependencies from `.venv`, so `tools.in` is locked to the versions in `requirements.txt`. Node.js comes from
conda-forge on first use.
"""

import hashlib
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterable
from pathlib import Path

from faultlab.authoring.build import ROOT
from faultlab.i18n import LANGUAGES, speaking
from faultlab.live import conda
from faultlab.locks import locked

HERE = Path(__file__).parent
BUILD = ROOT / "build"
TOOLS = BUILD / "tools"
NODE_SPEC = "nodejs >=26,<27"


class SiteError(Exception):
    """The site can't be built. The message says why."""


def install(lock_name: str = "tools.txt", folder: Path = TOOLS) -> Path:
    """Install a lock file's packages in `folder`, unless they're already up to date, and return that folder."""
    requirements = HERE / lock_name
    stamp = folder / "ready"  # a copy of the lock file that was installed
    with locked(BUILD / f"{folder.name}.lock"):  # parallel tests may build at the same time
        if not stamp.exists() or stamp.read_bytes() != requirements.read_bytes():
            shutil.rmtree(folder, ignore_errors=True)
            pip("install", "--target", str(folder), "--require-hashes", "--no-deps", "-r", str(requirements))
            shutil.copyfile(requirements, stamp)
    return folder


def pip(command: str, *arguments: str) -> None:
    """Run pip, which gets its package index from the user's configuration."""
    run([sys.executable, "-m", "pip", command, "-qq", "--disable-pip-version-check", "--no-input", *arguments])


def node_program() -> Path:
    try:
        return conda.install("Node.js", [NODE_SPEC]) / "node"
    except OSError as error:
        raise SiteError(str(error)) from error


def node(*arguments: str) -> str:
    return run([str(node_program()), *arguments])


def npm(*arguments: str, folder: Path) -> str:
    """Run the npm that comes with our Node.js. It reads the user's npm configuration."""
    programs = node_program().parent
    return run([str(programs / "npm"), *arguments], folder, PATH=f"{programs}{os.pathsep}{os.environ['PATH']}")


def run(command: list[str], folder: Path = ROOT, **environment: str) -> str:
    """Run a program and return its output. If it fails, raise SiteError with the last line of its error output."""
    try:
        result = subprocess.run(command, cwd=folder, env=os.environ | environment, capture_output=True, text=True)
    except OSError as error:
        raise SiteError(f"{command[0]}: {error.strerror}") from error
    if result.returncode:
        output = result.stderr.strip() or result.stdout.strip() or f"exit status {result.returncode}"
        raise SiteError(f"{' '.join(Path(word).name for word in command[:4])}: {output.splitlines()[-1][:300]}")
    return result.stdout


def digest(*parts: bytes | Path) -> str:
    combined = hashlib.sha256()
    for part in parts:
        combined.update(hashlib.sha256(part.read_bytes() if isinstance(part, Path) else part).digest())
    return combined.hexdigest()


def write(path: Path, data: bytes | str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(data if isinstance(data, bytes) else data.encode())


def write_json(path: Path, value: object) -> None:
    write(path, json.dumps(value, separators=(",", ":")))


def copy(files: Iterable[Path], folder: Path) -> None:
    for file in files:
        write(folder / file.name, file.read_bytes())


def in_each_language(strings: Callable[[], dict[str, str]]) -> dict[str, dict[str, str]]:
    translations = {}
    for language in LANGUAGES:
        with speaking(language):
            translations[language] = strings()
    return translations
