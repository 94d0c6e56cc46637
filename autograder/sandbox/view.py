"""The files that a sandboxed process can see: Python, its libraries, and a small *kit* that replaces the course.

1. The kit has the worker, the launcher, `kernel/`, and a stub `faultlab` package, in which only `errors`, `sim`, and
   `checks.runtime` are real. It has no reference models or hidden checks.
2. The libraries are the running Python's site-packages, minus `faultlab` and `autograder`. Their `.pth` files aren't
   processed, so an editable install doesn't expose the repository.
3. Everything is read-only.
"""

import compileall
import contextlib
import importlib.util
import os
import shutil
import sys
import sysconfig
from dataclasses import dataclass, field
from pathlib import Path

from autograder.sandbox import folders

HERE = Path(__file__).resolve().parent
GRADER = HERE.parent


@dataclass(frozen=True)
class Python:
    """An interpreter outside any virtual environment, and the library folders to give it."""

    executable: Path
    prefixes: tuple[Path, ...]
    site_dirs: tuple[Path, ...]

    @classmethod
    def running(cls) -> "Python":
        executable = Path(getattr(sys, "_base_executable", None) or sys.executable).resolve()
        prefixes = {Path(prefix).resolve() for prefix in (sys.base_prefix, sys.base_exec_prefix)}
        paths = map(Path, [*sys.path, sysconfig.get_path("purelib"), sysconfig.get_path("platlib")])
        sites = [path for path in paths if path.name in ("site-packages", "dist-packages") and os.path.isdir(path)]
        return cls(executable, tuple(sorted(prefixes)), tuple(dict.fromkeys(path.resolve() for path in sites)))

    def readable_by_others(self) -> bool:
        """Return whether an unprivileged user can run it, which takes o+rx on each path and all of its parents."""
        paths = [self.executable, *self.prefixes, *self.site_dirs]
        return all((part.stat().st_mode & 0o005) == 0o005 for path in paths for part in (path, *path.parents))


def course_package() -> Path:
    spec = importlib.util.find_spec("faultlab")
    if spec is None or not spec.submodule_search_locations:
        raise ModuleNotFoundError("the package faultlab is not installed: run make lab or make test once")
    return Path(next(iter(spec.submodule_search_locations))).resolve()


def hidden_by_default() -> tuple[Path, ...]:
    """Return the course, the grader, and the repository, which stay hidden even inside a visible folder."""
    hidden = [GRADER, course_package()]
    if (GRADER.parent / "pyproject.toml").exists():
        hidden.append(GRADER.parent)
    return tuple(hidden)


def build_kit() -> Path:
    """Copy the kit into a new, world-readable folder. The caller must remove it."""
    kit = folders.make("kit")
    course = course_package()
    without_caches = shutil.ignore_patterns("__pycache__")
    shutil.copytree(HERE / "stub" / "faultlab", kit / "faultlab", ignore=without_caches)
    shutil.copytree(HERE / "kernel", kit / "kernel", ignore=without_caches)
    for part in ("sim", "checks/runtime"):
        target = kit / "faultlab" / part
        shutil.copytree(course / part, target, ignore=without_caches, copy_function=_copy_with_bytecode)
    shutil.copy(course / "errors.py", kit / "faultlab")
    for name in ("worker.py", "launch.py"):
        shutil.copy(HERE / name, kit)
    for cache in matplotlib_cache().glob("fontlist-*.json"):
        (kit / "matplotlib").mkdir(exist_ok=True)
        shutil.copy(cache, kit / "matplotlib")
    _make_readable(kit)
    return kit


def _copy_with_bytecode(source: str | Path, target: str | Path) -> None:
    """Copy a module and its .pyc, because compiling takes most of a worker's startup. Python ignores a stale .pyc."""
    shutil.copy2(source, target)
    cached = Path(target).parent / "__pycache__" / f"{Path(target).stem}.{sys.implementation.cache_tag}.pyc"
    cached.parent.mkdir(exist_ok=True)
    with contextlib.suppress(OSError):
        cached.write_bytes(Path(importlib.util.cache_from_source(source, optimization="")).read_bytes())


def build_course_kit() -> Path:
    """Build a kit with the real course package instead of the stub, for running one's own work with its panels."""
    kit = build_kit()
    shutil.rmtree(kit / "faultlab")
    shutil.copytree(course_package(), kit / "faultlab", ignore=shutil.ignore_patterns("__pycache__"))
    _make_readable(kit)
    return kit


def compile_kit(kit: Path) -> None:
    """Precompile the kit. Workers can't write bytecode, so each one would otherwise compile what it imports."""
    for folder in ("sim", "sim/history", "checks/runtime"):
        compileall.compile_dir(kit / "faultlab" / folder, maxlevels=0, quiet=2)
    _make_readable(kit)


def _make_readable(folder: Path) -> None:
    for parent, _, files in os.walk(folder):
        os.chmod(parent, 0o755)
        for file in files:
            os.chmod(os.path.join(parent, file), 0o644)


def matplotlib_cache() -> Path:
    """Return the folder of matplotlib's font cache. Without that, the first import in each sandbox takes seconds."""
    if configured := os.environ.get("MPLCONFIGDIR"):
        return Path(configured)
    if sys.platform != "linux":
        return Path.home() / ".matplotlib"
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "matplotlib"


def below(path: Path, root: Path) -> bool:
    return path.is_relative_to(root)


def landlock_rules(root: Path, hidden: tuple[Path, ...]) -> list[tuple[str, str]]:
    """Return (path, access) rules that allow reading `root`, except for the `hidden` paths inside it.

    Landlock rules can only grant access. So a folder that contains a hidden path is only listable, and each of its
    other entries gets its own rule."""
    if root in hidden:
        return []
    hidden_inside = tuple(path for path in hidden if path.is_relative_to(root))
    if not hidden_inside:
        return [(str(root), "read")]
    rules = [(str(root), "list")]
    for entry in sorted(root.iterdir()):
        # Skip symlinks, because a rule on one would grant access to its target, which may be outside the folder.
        if not entry.is_symlink():
            rules += landlock_rules(entry, hidden_inside)
    return rules


@dataclass(frozen=True)
class View:
    """The folders to show and hide. `hidden` adds to `hidden_by_default`."""

    python: Python = field(default_factory=Python.running)
    hidden: tuple[Path, ...] = ()

    def all_hidden(self) -> tuple[Path, ...]:
        installed = [folder / name for folder in self.python.site_dirs for name in ("faultlab", "autograder")]
        paths = (*hidden_by_default(), *self.hidden, *installed)
        return tuple(dict.fromkeys(path.resolve() for path in paths if path.exists()))
