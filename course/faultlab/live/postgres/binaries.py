"""Find PostgreSQL's programs and the account to run them as.

An installed PostgreSQL comes first if it's version 17 or later, which added incremental backups. Otherwise, or if it
can't start, we install conda-forge's build on first use.

PostgreSQL refuses to run as root, so root's server runs as `nobody`. That account needs access to the programs
where they are. A copy won't do, because conda's builds have their absolute path compiled in.
"""

import contextlib
import os
import re
import shutil
import subprocess
from collections.abc import Callable
from functools import lru_cache
from pathlib import Path
from typing import Any

from faultlab.i18n import N_, _
from faultlab.live.browser import IN_BROWSER
from faultlab.live.programs import POSTGRESQL, fallback

MAJOR_MIN = 17
ORDINARY_USER = "nobody"
NEEDED = ("initdb", "postgres", "pg_basebackup", "pg_combinebackup", "pg_verifybackup", "pg_rewind", "pg_waldump")
INSTALLED = ("/usr/lib/postgresql", "/usr/pgsql-*", "/opt/homebrew/opt", "/usr/local/opt")  # Debian, RPM, Homebrew
# Without a locale, a build with translations on macOS, such as Homebrew's, starts a thread to look one up. The server
# then exits with "postmaster became multithreaded during startup". Without HOME, the tools would look up the account's
# home folder and read its .psqlrc and .pgpass.
_ENVIRONMENT = {"HOME": "/nonexistent", "PATH": "/usr/bin:/bin", "LC_ALL": "C", "TZ": "UTC"}


def account() -> dict[str, Any]:
    """Return the `subprocess` options that drop root privileges. They're empty for any other user."""
    if os.geteuid() != 0:
        return {}
    import pwd

    user = pwd.getpwnam(ORDINARY_USER)
    return {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}


@lru_cache(maxsize=1)
def programs() -> Path:
    """Return the folder with PostgreSQL's programs, downloading them if necessary. Raises OSError with one line."""
    if IN_BROWSER:
        raise OSError(_("PostgreSQL can't run in a browser"))
    if os.name != "posix":
        raise OSError(_("The PostgreSQL lab requires Linux or macOS"))
    for folder in _candidates():
        with contextlib.suppress(OSError, subprocess.TimeoutExpired):
            has_all = all((folder / program).exists() for program in NEEDED)
            if has_all and not fallback.is_skipped(folder / "postgres") and _installed_major(folder) >= MAJOR_MIN:
                return folder
    folder = POSTGRESQL.install()
    try:
        _installed_major(folder)
    except OSError as error:
        if isinstance(error, PermissionError) and account():
            text = N_(
                "root runs PostgreSQL as `nobody`, who can't access {folder}. Set FAULTLAB_PROGRAMS to a folder that "
                "all users can read"
            )
            raise OSError(_(text, folder=folder.parent)) from error
        raise OSError(_("`postgres --version` failed: {error}", error=error)) from error
    return folder


def _start_first_working(start: Callable[[Path], fallback.T]) -> fallback.T:
    """Return `start(programs())`. If an installed PostgreSQL fails, `programs` moves on to the next one."""

    def find() -> Path:
        if fallback.is_skipped(programs() / "postgres"):
            programs.cache_clear()
        return programs() / "postgres"

    try:
        return fallback.start_first_working(find, lambda postgres: start(postgres.parent))
    except OSError:
        programs.cache_clear()
        raise


def major_version(text: str) -> int:
    """Return 18 for "postgres (PostgreSQL) 18.6". Raises OSError if the text has no version."""
    match = re.search(r"\(PostgreSQL\) (\d+)", text)
    if match is None:
        raise OSError(_("expected a version number, but got {output!r}", output=text.strip()[:80]))
    return int(match[1])


def _installed_major(folder: Path) -> int:
    return major_version(_output(folder / "postgres", "--version", **account()))


def _candidates() -> list[Path]:
    """List the folders that may have an installed PostgreSQL: the one on PATH, then each location's newest first."""
    folders = []
    if on_path := shutil.which("initdb"):
        folders.append(Path(on_path).resolve().parent)
    for root in map(Path, INSTALLED):
        for pattern in (f"{root.name}/*/bin", f"{root.name}/bin"):
            folders += sorted(root.parent.glob(pattern), key=_version_in_path, reverse=True)
    return folders


def _version_in_path(folder: Path) -> int:
    digits = re.findall(r"\d+", str(folder))
    return int(digits[-1]) if digits else 0


def _run_unprivileged(*command: Path | str, **options: Any) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, capture_output=True, text=True, check=False, **account(), **options)


def _output(*command: Path | str, **options: Any) -> str:
    result = subprocess.run(command, capture_output=True, text=True, timeout=20, check=False, cwd="/", **options)
    if result.returncode:
        message = (result.stderr or result.stdout).strip() or f"exit code {result.returncode}"
        raise OSError(message.splitlines()[-1])
    return result.stdout
