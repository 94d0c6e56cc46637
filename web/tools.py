"""The site's build tools: JupyterLite, and Node.js to download Pyodide and run it at build time.

JupyterLite is installed in `build/tools`, because JupyterLab would load its extension if it were in `.venv`. It gets
its other dependencies from `.venv`, so `tools.in` is locked to the versions in `requirements.txt`. Node.js comes from
conda-forge on first use.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
from pathlib import Path

from faultlab.authoring.build import ROOT
from faultlab.live import conda

HERE = Path(__file__).parent
BUILD = ROOT / "build"
TOOLS = BUILD / "tools"
# The site's build needs --experimental-wasm-jspi, so test it before changing the major version.
NODE = "nodejs >=24.16,<25"


class SiteError(Exception):
    """Why the site cannot be built, in one line."""


def ready(lock: str = "tools.txt", folder: Path = TOOLS) -> Path:
    """The folder with a lock file's packages, which are reinstalled whenever that file changes."""
    wanted = HERE / lock
    stamp = folder / "ready"
    BUILD.mkdir(exist_ok=True)
    with (BUILD / f"{folder.name}.lock").open("w") as mutex:
        fcntl.flock(mutex, fcntl.LOCK_EX)  # parallel tests may build at the same time
        if not stamp.exists() or stamp.read_bytes() != wanted.read_bytes():
            shutil.rmtree(folder, ignore_errors=True)
            pip("install", "--target", str(folder), "--require-hashes", "--no-deps", "-r", str(wanted))
            shutil.copyfile(wanted, stamp)
    return folder


def pip(command: str, *arguments: str) -> None:
    """pip knows where packages come from on this machine; no address stands in the repository."""
    run([sys.executable, "-m", "pip", command, "-qq", "--disable-pip-version-check", "--no-input", *arguments])


def node_program() -> Path:
    """The path of `node`, which is installed first if necessary."""
    try:
        return conda.install("Node.js", [NODE]) / "node"
    except OSError as error:
        raise SiteError(str(error)) from error


def node(*arguments: str, folder: Path = ROOT) -> str:
    """Run a script in Node.js and return what it prints."""
    return run([str(node_program()), *arguments], folder)


def npm(*arguments: str, folder: Path) -> str:
    """Run the npm that comes with our Node.js. It reads the user's npm configuration."""
    programs = node_program().parent
    return run([str(programs / "npm"), *arguments], folder, PATH=f"{programs}{os.pathsep}{os.environ['PATH']}")


def run(command: list[str], folder: Path = ROOT, **environment: str) -> str:
    """Run a program in `folder`. SiteError with its last line if it fails."""
    try:
        done = subprocess.run(command, cwd=folder, env={**os.environ, **environment}, capture_output=True, text=True)
    except OSError as error:
        raise SiteError(f"{command[0]}: {error.strerror}") from error
    if done.returncode:
        said = (done.stderr.strip() or done.stdout.strip() or f"exit status {done.returncode}").splitlines()
        raise SiteError(f"{' '.join(Path(word).name for word in command[:4])}: {said[-1][:300]}")
    return done.stdout


def digest(*parts: bytes | Path) -> str:
    """One SHA-256 of texts and files."""
    found = hashlib.sha256()
    for part in parts:
        found.update(hashlib.sha256(part.read_bytes() if isinstance(part, Path) else part).digest())
    return found.hexdigest()
