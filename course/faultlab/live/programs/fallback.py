"""Replace an installed server that can't start with the next one, and finally with conda-forge's build.

`--version` doesn't show whether a server starts, and a trial run would slow down every lab. So the first real start is
the test. A server that fails it is skipped from then on, in this process and in its children.
"""

import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

from faultlab.i18n import N_, _
from faultlab.live import conda
from faultlab.live.progress import ProgressLine

T = TypeVar("T")

# An environment variable, so that the grader's child processes don't repeat the failure and the notice.
_SKIPPED = "_FAULTLAB_SKIPPED_SERVERS"


def is_skipped(program: Path | str) -> bool:
    return os.path.realpath(program) in os.environ.get(_SKIPPED, "").splitlines()


def skip(program: Path) -> None:
    os.environ[_SKIPPED] = f"{os.environ.get(_SKIPPED, '')}{os.path.realpath(program)}\n"


def is_downloaded(program: Path) -> bool:
    """Whether this is conda-forge's build, which nothing can replace."""
    return program.parent.parent.parent == conda.cache_folder()  # <cache>/<environment>/bin/<program>


def start_first_working(find: Callable[[], Path], start: Callable[[Path], T]) -> T:
    """Return `start(find())`, and retry whenever an installed server fails. Raises OSError with one line.

    `find` must ignore skipped programs, and `start` must clean up after itself if it fails."""
    preferred = find()
    try:
        return start(preferred)
    except (OSError, subprocess.TimeoutExpired) as error:
        reason = " ".join(str(error).split()).rstrip(".")
        if is_downloaded(preferred):
            raise
    skipped_before = os.environ.get(_SKIPPED, "")
    try:
        program, started = _start_another(preferred, find, start)
    except (OSError, subprocess.TimeoutExpired) as error:
        # The cause may be temporary, so the installed server gets another chance next time.
        os.environ[_SKIPPED] = skipped_before
        text = N_("{program} can't start ({why}), and there's no replacement: {error}")
        error_type = conda._NoBuild if isinstance(error, conda._NoBuild) else OSError
        raise error_type(_(text, program=preferred, why=reason, error=error)) from error
    substitute = _("conda-forge's build") if is_downloaded(program) else program
    notice = _("{program} can't start ({why}). Using {other} instead.", program=preferred, why=reason, other=substitute)
    ProgressLine("").finish(notice)
    return started


def _start_another(failed: Path, find: Callable[[], Path], start: Callable[[Path], T]) -> tuple[Path, T]:
    while True:
        skip(failed)
        program = find()
        try:
            return program, start(program)
        except OSError, subprocess.TimeoutExpired:
            if is_downloaded(program) or is_skipped(program):
                raise
            failed = program
