"""The grader's side of the throwaway PostgreSQL server: its lifetime, its deadline, and a sandbox around it.

PostgreSQL's own privileges are the first line of defense. Landlock and seccomp limit the damage if SQL gets past them.
"""

import contextlib
import json
import subprocess
import sys
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from pathlib import Path

from autograder.context import override
from autograder.sandbox import launch, seccomp
from faultlab.checks.judging.test_cells import NotATest, parse_test
from faultlab.i18n import _
from faultlab.live.postgres import binaries, untrusted
from faultlab.live.postgres.untrusted import limits

TOPICS = {"ledger"}  # the tasks whose checks need a server
SYSTEM_PATHS = ("/usr", "/lib", "/lib64", "/etc/ld.so.cache", "/etc/localtime", "/dev/urandom")
PROBE_LIMIT_S = 60
# Applies the restrictions in argv[2] to its own process, then executes the command that follows.
BECOME = """
import json, os, sys
sys.path.append(sys.argv[1])
import launch
launch.become({**json.loads(sys.argv[2]), "argv": sys.argv[3:], "env": os.environ})
"""


def is_needed(cells: Iterable[str]) -> bool:
    for source in cells:
        with contextlib.suppress(NotATest):
            if parse_test(source)[0].partition(".")[0] in TOPICS:
                return True
    return False


def problem() -> str:
    """Return why this computer can't run PostgreSQL, or "" if it can. Installs PostgreSQL if necessary."""
    try:
        binaries.programs()
        untrusted._working_programs()
    except OSError as error:
        return _("This assignment needs PostgreSQL, which isn't available: {why}", why=" ".join(str(error).split()))
    return ""


def caution() -> str:
    if launcher():
        return ""
    return _(
        "Warning: this system can't sandbox PostgreSQL, so only the database's own privileges restrict submitted SQL. "
        "See docs/sandbox.md."
    )


@contextlib.contextmanager
def for_submission() -> Iterator[None]:
    """If a check in this block uses a database, it gets a new one that's destroyed afterward."""
    untrusted.discard()
    try:
        with override(limits.LAUNCHER, launcher):
            yield
    finally:
        untrusted.discard()


def deadline(until_s: float) -> contextlib.AbstractContextManager[None]:
    """Stop any SQL in this block when `time.monotonic()` reaches `until_s`."""
    return override(limits.DEADLINE_S, until_s)


def _time_limit(left_s: Callable[[], float]) -> contextlib.AbstractContextManager[None]:
    """Like `deadline`, for a limit that can stretch: stop any SQL in this block once `left_s()` reaches zero."""
    return override(limits._LEFT_S, left_s)


@cache
def launcher() -> tuple[str, ...]:
    """Return a command prefix that confines a server to its working directory, or () if that doesn't work here."""
    if sys.platform != "linux":
        return ()
    programs = untrusted._working_programs()
    readable = [*SYSTEM_PATHS, str(programs), str(programs.parent / "lib"), str(programs.parent / "share")]
    try:
        config: dict[str, object] = {
            "rlimits": {},
            "landlock": [*((path, "read") for path in readable), ("/dev/null", "write"), (".", "serve")],
            "landlock_abi_max": launch.landlock_abi(),
            "seccomp": seccomp.program(host=True, signals=False, server=True).hex(),
            "uid": binaries.account().get("user"),
            "make_dirs": [],
            "cwd": ".",
        }
        prefix = (sys.executable, "-I", "-S", "-c", BECOME, str(Path(launch.__file__).parent), json.dumps(config))
        probe: list[str | Path] = [*prefix, programs / "postgres", "--version"]
        subprocess.run(probe, capture_output=True, check=True, timeout=PROBE_LIMIT_S, cwd=programs)
    except OSError, subprocess.CalledProcessError, seccomp.NoSeccomp:
        return ()
    return prefix
