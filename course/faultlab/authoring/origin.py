"""Tells the instructor's own assignments from the built-in ones, which our tests have already checked."""

import shutil
import subprocess
from pathlib import Path

from faultlab.authoring import assignments
from faultlab.authoring.markdown import ASSIGNMENTS, BUILT_IN_NAME, CHAPTERS
from faultlab.workspace import material

SAME_ARCHIVE_S = 5  # unpacking an archive gives all of its files nearly the same modification time


def is_unmodified(root: Path, name: str) -> bool:
    """Whether an assignment is built in and has no edits in `solutions/` or (at its last build) in `build/`."""
    if not BUILT_IN_NAME.fullmatch(name) or assignments._entry(root, name).edits:
        return False
    local = root / ASSIGNMENTS / f"{name}.md"
    installed = material.assignment_source(name)
    if not local.is_file():
        return True
    if not (root / CHAPTERS).is_dir():
        return installed.is_file() and installed.read_bytes() == local.read_bytes()
    # In a clone, the instructor edits the only copy.
    if (root / ".git").exists():
        return assignments._is_committed(root, f"{ASSIGNMENTS}/{name}.md")
    # Without Git, call it edited if it's newer than a file that instructors have no reason to change.
    untouched = root / "course" / "glossary.yml"
    return untouched.is_file() and local.stat().st_mtime < untouched.stat().st_mtime + SAME_ARCHIVE_S


def built_in_text(root: Path, name: str) -> str:
    """Return a built-in assignment's Markdown as installed or last committed, or "" if it isn't available."""
    if not BUILT_IN_NAME.fullmatch(name):
        return ""
    if not (root / CHAPTERS).is_dir():
        installed = material.assignment_source(name)
        return installed.read_text(encoding="utf-8") if installed.is_file() else ""
    if not shutil.which("git"):
        return ""
    command = ["git", "show", f"HEAD:./{ASSIGNMENTS}/{name}.md"]
    return subprocess.run(command, cwd=root, capture_output=True, check=False).stdout.decode(errors="replace")
