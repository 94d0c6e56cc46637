"""`make quick`: the quick tests of what was changed, nearest first, in under a minute.

    python tests/touched.py ""            what differs from the branch that this one follows, or else in the last commit
    python tests/touched.py breaker       every quick test of one topic

A test is the nearer the fewer imports lie between its file and one that was changed. What has not begun when the time
is up is left to `make test-all`, and said.
"""

from __future__ import annotations

import ast
import os
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from pathlib import Path, PurePosixPath

import pytest

ROOT = Path(__file__).resolve().parents[1]
SOURCES = {"faultlab": ROOT / "course", "autograder": ROOT, "tests": ROOT}
QUICK = "not slow and not browser and not sandbox"
LIMIT_S = 50.0
# What is no module, by the beginning of its path, and the tests that read it.
READ_BY = {
    "course/faultlab/locale/": ["tests/notebooks/test_translations.py", "tests/notebooks/test_glossary.py"],
    "autograder/calibration/answers/": ["tests/grading/calibration"],
    "docs/reference/": ["tests/unit/web/test_reference.py"],
    "course/": ["tests/notebooks"],
    "solutions/": ["tests/notebooks"],
    "exercises/": ["tests/notebooks"],
    "": ["tests/unit/project/test_tracked_files.py", "tests/unit/project/test_docs.py"],
}


def git(root: Path, *arguments: str) -> list[str] | None:
    """The paths or commit that a Git command prints, or None if it fails."""
    try:
        done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, encoding="utf-8")
    except FileNotFoundError:
        return None
    if done.returncode != 0:
        return None
    return [entry for entry in done.stdout.rstrip("\n").split("\0") if entry]


def differences(root: Path, base: str) -> list[str] | None:
    """The files that differ from `base`, including untracked files and both names of a renamed file."""
    tracked = git(root, "diff", "-z", "--name-only", "--no-renames", base, "--")
    untracked = git(root, "ls-files", "-z", "--others", "--exclude-standard")
    if tracked is None or untracked is None:
        return None
    return sorted({*tracked, *untracked})


def changed(root: Path = ROOT) -> list[str] | None:
    """The files in the change under test, or None if the clone lacks the history to tell.

    The change starts at the commit in FAULTLAB_BASE. Without that, it's whatever differs from the upstream branch,
    committed or not, or else the last commit.
    """
    if base := os.environ.get("FAULTLAB_BASE"):
        fork = git(root, "merge-base", "HEAD", base)
        return differences(root, fork[0]) if fork else None
    fork = git(root, "merge-base", "HEAD", "@{upstream}") or ["HEAD"]
    return differences(root, fork[0]) or differences(root, "HEAD~1")


@cache
def change_under_test() -> list[str] | None:
    if os.environ.get("FAULTLAB_IGNORE_CHANGES"):
        return []
    return changed()


def touches(*paths: str) -> bool:
    """Whether the change under test includes any of these files, or anything in these folders.

    If the change is unknown, everything counts as changed. A path that doesn't exist is an error, because it would
    silently never match.
    """
    for path in paths:
        if not (ROOT / path).exists():
            raise FileNotFoundError(f"A test watches {path} for changes, but it doesn't exist.")
    files = change_under_test()
    if files is None:
        return True
    return any(PurePosixPath(file).is_relative_to(path) for file in files for path in paths)


def file_of(module: str) -> Path | None:
    """The file of a module of the project's own."""
    first = module.partition(".")[0]
    path = SOURCES.get(first, ROOT / "nowhere") / module.replace(".", "/")
    return next((p for p in (path.with_suffix(".py"), path / "__init__.py") if p.is_file()), None)


@cache
def imports(path: Path) -> dict[str, Path]:
    """The project's files that a file imports, by the names that it gives them."""
    found = {}
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            found |= {a.asname or a.name: file for a in node.names if (file := file_of(a.name))}
        elif isinstance(node, ast.ImportFrom) and (package := file_of(node.module or "")):
            for alias in node.names:
                source = file_of(f"{node.module}.{alias.name}")
                if source is None and package.name == "__init__.py":
                    # A name that a package re-exports belongs to the module that defines it.
                    source = imports(package).get(alias.name)
                found[alias.asname or alias.name] = source or package
    return found


def near(files: list[str], root: Path = ROOT) -> Iterator[Path]:
    """The test files that these changes reach, the nearest first."""
    importers = defaultdict(list)
    for folder in (*SOURCES["faultlab"].glob("faultlab"), ROOT / "autograder", ROOT / "tests"):
        for path in folder.rglob("*.py"):
            for imported in imports(path).values():
                importers[imported].append(path)
    reached = []
    for name in files:
        module = root / name
        if module.suffix in (".js", ".css"):
            module = module.with_name("__init__.py")  # a panel's picture lies in the folder of its module
        if module.suffix == ".py" and module.is_file():
            reached.append(module)
        else:
            tests = next(tests for start, tests in READ_BY.items() if name.startswith(start))
            reached += [file for test in tests for file in (sorted((root / test).rglob("test_*.py")) or [root / test])]
    seen = set(reached)
    while reached:
        yield from (path for path in reached if path.name.startswith("test_"))
        following = [p for path in reached for p in importers[path] if p not in seen and not seen.add(p)]
        reached = sorted(following)


class Limited:
    """Ends the run in good order when the time is up."""

    def __init__(self, limit_s: float) -> None:
        self.end, self.left = time.monotonic() + limit_s, 0

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> bool | None:
        if time.monotonic() < self.end:
            return None
        self.left += 1
        return True

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        if self.left:
            terminalreporter.write_line(f"The time was up: {self.left} tests further away are left to `make test-all`.")


def main(arguments: list[str]) -> int:
    limited = Limited(LIMIT_S)
    topic, options = arguments[0] if arguments else "", arguments[1:]
    if topic:
        files = [
            p for p in sorted((ROOT / "tests").rglob("test_*.py")) if topic in p.name + p.read_text(encoding="utf-8")
        ]
        chosen = [*(str(p.relative_to(ROOT)) for p in files), "-k", topic]
    else:
        files = changed()
        if files is None:
            print("Git can't tell what changed. Run `git fetch --unshallow`, or set TOPIC.", file=sys.stderr)
            return 1
        chosen = [str(path.relative_to(ROOT)) for path in near(files)]
        print(f"{len(files)} files were changed; {len(chosen)} test files know of them.", flush=True)
        if not chosen:
            return 0
    return int(pytest.main(["-q", "-m", QUICK, *chosen, *options], plugins=[limited]))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
