"""The npm packages that check our JavaScript. They're installed in `build/` on first use.

Each is published by its own makers, and `package-lock.json` pins its version and integrity hashes. To upgrade one,
change its version in `package.json` and run `make lock`.
"""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

from web import tools

HERE = Path(__file__).parent
MANIFESTS = (HERE / "package.json", HERE / "package-lock.json")
# These are optional dependencies, so npm reports success even if it had to skip one.
NATIVE_BINARIES = {"oxlint": "@oxlint/binding-*/*.node", "TypeScript": "@typescript/typescript-*/lib/tsc"}
ADVICE = "Check your connection and npm's registry setting, then try again."


def install() -> Path:
    """Return the `node_modules` folder with the locked packages. It appears only after a complete install."""
    folder = tools.BUILD / f"npm-{tools.digest(*MANIFESTS)[:12]}"
    modules = folder / "node_modules"
    if folder.exists():
        return modules
    tools.BUILD.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=tools.BUILD) as temporary:
        staging = Path(temporary, "npm")
        staging.mkdir()
        for manifest in MANIFESTS:
            shutil.copy(manifest, staging)
        try:
            tools.npm("ci", "--include=dev", "--ignore-scripts", "--no-audit", folder=staging)
        except tools.SiteError as error:
            raise tools.SiteError(f"The JavaScript tools couldn't be installed ({error}). {ADVICE}") from error
        for name, pattern in NATIVE_BINARIES.items():
            if not any(staging.glob(f"node_modules/{pattern}")):
                raise tools.SiteError(f"{name}'s binary couldn't be downloaded or has the wrong checksum. {ADVICE}")
        try:
            staging.rename(folder)
        except OSError:
            if not folder.exists():  # otherwise, a concurrent install finished first
                raise
    return modules


def lock() -> None:
    tools.npm("install", "--package-lock-only", "--omit-lockfile-registry-resolved", "--no-audit", folder=HERE)
