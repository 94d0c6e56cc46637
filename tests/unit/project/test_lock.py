"""The lock files are complete, and they install without a compiler on every supported platform."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tomllib
from functools import cache
from itertools import product
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

import install
from install import DEV_LIST, HUB_LIST, LIST, ROOT
from tests.sampling import sampled

PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
EXTRAS = PROJECT["optional-dependencies"]
# The oldest systems that we support: macOS 11 and glibc 2.28.
MACOS = "11.0"
INTEL_MAC, LINUX, WINDOWS = "x86_64-apple-darwin", "x86_64-manylinux_2_28", "x86_64-pc-windows-msvc"
PLATFORMS = (LINUX, "aarch64-manylinux_2_28", INTEL_MAC, "aarch64-apple-darwin", WINDOWS)
TARGETS = list(product(PLATFORMS, ("3.14", "3.15")))
LEARNER = ("--require-hashes", "-r", str(LIST))
CONTRIBUTOR = (*LEARNER, "-r", str(DEV_LIST))


def locked(lock: Path) -> set[str]:
    return install.names(lock.read_text("utf-8"))


@cache
def uv_environment() -> dict[str, str]:
    listed = subprocess.run([sys.executable, "-m", "pip", "config", "list"], capture_output=True, text=True).stdout
    return install.UV_DEFAULTS | install.uv_settings(listed) | dict(os.environ, MACOSX_DEPLOYMENT_TARGET=MACOS)


def uv_pip(platform: str, python: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-m", "uv", "pip", *arguments, "--quiet"]
    command += ["--python-platform", platform, "--python-version", python]
    return subprocess.run(command, cwd=ROOT, env=uv_environment(), capture_output=True, text=True, timeout=300)


def wheel_errors(platform: str, python: str, empty: Path, *arguments: str) -> str:
    """Dry-run a wheels-only install into the folder `empty`. Return uv's errors, which are empty on success."""
    dry_run = ("install", "--dry-run", "--only-binary=:all:", "--target", str(empty), *arguments)
    # uv's cache usually has the answer, which is ten times faster than asking the index.
    if uv_pip(platform, python, *dry_run, "--offline").returncode == 0:
        return ""
    done = uv_pip(platform, python, *dry_run)
    return f"exit status {done.returncode}: {done.stderr}" if done.returncode else ""


@pytest.mark.parametrize(
    ("lock", "requirements"),
    [
        (LIST, [*PROJECT["dependencies"], *EXTRAS["lab"], *EXTRAS["build"]]),
        (DEV_LIST, EXTRAS["test"]),
        (HUB_LIST, EXTRAS["hub"]),
    ],
    ids=["learner", "contributor", "hub"],
)
def test_every_requirement_is_locked_with_hashes(lock: Path, requirements: list[str]) -> None:
    assert {canonicalize_name(Requirement(line).name) for line in requirements} <= locked(LIST) | locked(lock)
    entries = re.findall(r"^\S+==.*\n(.*)", lock.read_text("utf-8"), re.MULTILINE)
    assert entries and all(line.startswith("    --hash=sha256:") for line in entries)


@pytest.mark.parametrize("name", ["jupyter-server", "jupyterlab", "notebook"])
def test_a_package_that_we_patch_is_held_to_its_locked_minor_version(name: str) -> None:
    ((major, minor),) = re.findall(rf"^{name}==(\d+)\.(\d+)", LIST.read_text("utf-8"), re.MULTILINE)
    assert f"{name}>={major}.{minor},<{major}.{int(minor) + 1}" in PROJECT["dependencies"]


def test_the_test_tools_are_separate_from_the_learners_packages() -> None:
    assert not locked(LIST) & locked(DEV_LIST)
    # install.py recognizes a contributor's environment by this package.
    assert "pytest" in locked(DEV_LIST)


def test_a_hub_gets_the_versions_that_the_tests_use() -> None:
    hub, tested = (
        set(re.findall(r"^\S+==\S+", lock.read_text("utf-8"), re.MULTILINE)) for lock in (HUB_LIST, DEV_LIST)
    )
    assert hub <= tested


@pytest.mark.slow
def test_the_hub_lock_includes_every_indirect_dependency(tmp_path: Path) -> None:
    assert not wheel_errors(LINUX, "3.15", tmp_path, *LEARNER, "-r", str(HUB_LIST))


def test_the_npm_packages_are_locked_with_hashes_and_without_a_registry() -> None:
    folder = ROOT / "tests" / "javascript"
    wanted = json.loads((folder / "package.json").read_text("utf-8"))["devDependencies"]
    packages = json.loads((folder / "package-lock.json").read_text("utf-8"))["packages"]
    del packages[""]
    assert {name: packages[f"node_modules/{name}"]["version"] for name in wanted} == wanted
    assert all(package["integrity"].startswith("sha512-") for package in packages.values())
    assert not [name for name, package in packages.items() if "resolved" in package]


@pytest.mark.slow
@pytest.mark.parametrize(("platform", "python"), TARGETS)
def test_every_package_in_both_locks_has_a_wheel(platform: str, python: str, tmp_path: Path) -> None:
    assert not wheel_errors(platform, python, tmp_path, "--no-deps", *CONTRIBUTOR)


@pytest.mark.slow
def test_the_dry_run_detects_a_missing_wheel(tmp_path: Path) -> None:
    package = ("--no-deps", "cryptography==50.0.2")
    assert not wheel_errors(LINUX, "3.15", tmp_path, *package)
    assert re.search("has no (usable )?wheels", wheel_errors(INTEL_MAC, "3.15", tmp_path, *package))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("platform", "python"), sampled(TARGETS, lambda *target: target == (INTEL_MAC, "3.15"), "{}-{}".format)
)
@pytest.mark.parametrize("locks", [LEARNER, CONTRIBUTOR], ids=["learner", "contributor"])
def test_the_locks_include_every_indirect_dependency(
    locks: tuple[str, ...], platform: str, python: str, tmp_path: Path
) -> None:
    """With --require-hashes, uv rejects any dependency that isn't locked."""
    assert not wheel_errors(platform, python, tmp_path, *locks)


@pytest.mark.thorough
@pytest.mark.parametrize(("platform", "python"), TARGETS)
def test_an_install_without_the_lock_also_gets_wheels(platform: str, python: str, tmp_path: Path) -> None:
    """pip picks the newest allowed version even if it has no wheel. If this fails, cap that package."""
    newest = str(tmp_path / "newest.txt")
    done = uv_pip(platform, python, "compile", "--no-config", "pyproject.toml", "--extra=lab", "-o", newest)
    assert done.returncode == 0, done.stderr
    assert not wheel_errors(platform, python, tmp_path / "empty", "--no-deps", "-r", newest)


def test_a_notebooks_traceback_shows_code_without_escape_codes():
    script = "import IPython; IPython.InteractiveShell.instance(colors='neutral').run_cell('for i in [1]: 1 / 0')"
    output = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True).stdout
    assert "for i in [1]: 1 / 0" in re.sub(r"\x1b\[[\d;]*m", "", output)
