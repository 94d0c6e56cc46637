"""When a submission may be graded without a sandbox and without `--unsafe-no-sandbox`.

Someone studying alone has already run their own code in a notebook, so grading it exposes nothing new. A submission is
the user's own if all of these hold:

1. The exchange is private, and this isn't a class hub. A Binder session has only one user, so it doesn't count as one.
2. The student ID is the user's account name.
3. This account submitted the same files under that ID. The proof is the copy in nbgrader's cache, which only submitting
   writes to. An import, or a file that was copied into `grading/submitted/` or the exchange, has no such copy.

`permit` applies all three rules. A working copy isn't submitted yet, so `permit_working_copy` applies only rule 1.
"""

import contextlib
import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from autograder.judge.job import Settings
from autograder.sandbox import BUBBLEWRAP, LANDLOCK, NoSandbox, backends
from autograder.submissions import files, sanitize, versions
from autograder.submissions.student_ids import key
from faultlab.i18n import N_, _


def permit(settings: Settings, config: Any, folders: Sequence[Path]) -> Settings:
    """Return `settings`, or a copy that needs no sandbox if there is none and every folder is the user's own work.

    Each folder is `<student>/<assignment>`, and `config` is the course's nbgrader configuration. To catch files that
    change in the meantime, call this again after reading a submission."""
    if _needs_exemption(settings) and folders and all(is_own(config, folder) for folder in folders):
        return replace(settings, unsafe=True)
    return settings


def permit_working_copy(settings: Settings, config: Any) -> Settings:
    """Like `permit`, for the copy in `work/` that the user is about to submit as their own."""
    if _needs_exemption(settings) and _is_studying_alone(config):
        return replace(settings, unsafe=True)
    return settings


def _needs_exemption(settings: Settings) -> bool:
    if settings.unsafe or settings.sandbox:
        return False
    return not any(backends.probe(name).works for name in (BUBBLEWRAP, LANDLOCK))


def notice() -> str:
    return _("No sandbox is available on this computer, so your own code runs without one, as it does in a notebook.")


def rejection(error: NoSandbox, settings: Settings, config: Any, folders: Sequence[Path]) -> str:
    if settings.sandbox or not _is_studying_alone(config):
        return str(error)
    for folder in folders:
        if is_own(config, folder):
            text = N_(
                "To grade only your own work, which needs no sandbox, run `faultlab grade {name} --student {id}`."
            )
            return f"{error} {_(text, name=folder.name, id=folder.parent.name)}"
    text = N_("Your own work needs no sandbox if you submit it on this computer, without --student.")
    return f"{error} {_(text)}"


def is_own(config: Any, folder: Path) -> bool:
    from nbgrader.utils import get_username

    student, assignment = folder.parent.name, folder.name
    with contextlib.suppress(OSError, KeyError):  # an account without a name raises KeyError
        if _is_studying_alone(config) and key(student) == key(get_username()):  # rules 1 and 2
            cache = Path(config.Exchange.cache, config.CourseDirectory.course_id.strip())
            for version in reversed(versions.in_exchange(cache, assignment, student)):
                if version.path.lstat().st_uid == os.geteuid() and _has_only_files_of(folder, version.path):  # rule 3
                    return True
    return False


def _is_studying_alone(config: Any) -> bool:
    faultlab = config.get("Faultlab", {})
    is_hub = "JUPYTERHUB_USER" in os.environ and "BINDER_REPO_URL" not in os.environ
    return bool(faultlab.get("active")) and not faultlab.get("shared") and not is_hub


def _has_only_files_of(folder: Path, cached: Path) -> bool:
    """Whether every file in `folder` is in `cached`. Unlike `files.fingerprint`, this trusts no link or copy list."""
    # Collecting may copy a notebook to the expected name, and keeps the older one if only the outputs have changed.
    cached_inputs = {sanitize.inputs(path.read_bytes()) for path in files.notebooks(cached)}
    for path in files.entries(folder):
        if path.is_symlink() or not path.is_file():
            return False
        original = cached / path.relative_to(folder)
        if path.parent == folder and files.is_notebook(path):
            matches = files.is_gap(path) or sanitize.inputs(path.read_bytes()) in cached_inputs
        else:
            matches = original.is_file() and _content(original) == _content(path)
        if not matches:
            return False
    return True


def _content(path: Path) -> bytes:
    return sanitize.inputs(path.read_bytes()) if files.is_notebook(path) else path.read_bytes()
