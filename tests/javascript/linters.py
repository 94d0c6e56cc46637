"""oxlint checks all of our JavaScript. TypeScript and Prettier skip the older files in `.prettierignore`."""

from __future__ import annotations

import json
import re
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

from tests.javascript.packages import install
from web import tools

ROOT = Path(__file__).resolve().parents[2]
SUFFIXES = (".js", ".mjs", ".cjs", ".ts")
INTERFACES = "course/faultlab/widgets/faultlab.d.ts"
# A diagnostic continues on indented lines.
DIAGNOSTIC = re.compile(r"^\S.*(?:\n .*)*", re.MULTILINE)


def run(script: str, *arguments: str, root: Path) -> subprocess.CompletedProcess[str]:
    command = [str(tools.node_program()), str(install() / script), *arguments]
    return subprocess.run(command, cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")


def exempt_files(root: Path = ROOT) -> set[str]:
    lines = (root / ".prettierignore").read_text("utf-8").splitlines()
    return {line.removeprefix("/") for line in lines if line and not line.startswith("#")}


def all_files(root: Path = ROOT) -> list[str]:
    """The scripts anywhere in the project, including untracked ones, unless Git ignores them."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = tools.run(command, root).split("\0")
    return sorted({name for name in names if name.endswith(SUFFIXES) and (root / name).exists()})


def new_files(root: Path = ROOT) -> list[str]:
    exempt = exempt_files(root)
    return [name for name in all_files(root) if name not in exempt]


def lint_errors(files: Sequence[str], root: Path = ROOT) -> list[str]:
    done = run("oxlint/bin/oxlint", "--format", "unix", *files, root=root)
    return [done.stdout.strip()] if done.returncode else []


def type_errors(files: Sequence[str], root: Path = ROOT) -> list[str]:
    config = {
        "extends": str(root / "tsconfig.json"),
        "compilerOptions": {"typeRoots": [str(install() / "@types")], "types": ["node"]},
        "include": [],
        "files": [str(root / name) for name in sorted({INTERFACES, *files})],
    }
    with tempfile.TemporaryDirectory() as folder:
        project = Path(folder, "tsconfig.json")
        project.write_text(json.dumps(config), encoding="utf-8")
        done = run("typescript/bin/tsc", "--checkJs", "--pretty", "false", "--project", str(project), root=root)
    diagnostics = DIAGNOSTIC.findall(done.stdout)
    if done.returncode and not diagnostics:
        return [f"tsc exited with status {done.returncode}."]
    # tsc also checks the older files that new ones import.
    exempt_prefixes = tuple(f"{name}(" for name in exempt_files(root).difference(files))
    return [text for text in diagnostics if not text.startswith(exempt_prefixes)]


def format_errors(files: Sequence[str], root: Path = ROOT) -> list[str]:
    done = run("prettier/bin/prettier.cjs", "--list-different", *files, root=root)
    errors = []
    for line in done.stdout.splitlines():
        errors.append(f"{line}: not formatted. Run `make format`." if line in files else line)
    if done.returncode and not errors:
        return [f"Prettier exited with status {done.returncode}."]
    return errors


def check(root: Path = ROOT) -> list[str]:
    new = new_files(root)
    return [*lint_errors(all_files(root), root), *type_errors(new, root), *format_errors(new, root)]


def reformat(root: Path = ROOT) -> list[str]:
    """Format the new files, and return the errors in those that Prettier can't parse."""
    done = run("prettier/bin/prettier.cjs", "--write", "--log-level", "warn", *new_files(root), root=root)
    return [done.stdout.strip()] if done.returncode else []
