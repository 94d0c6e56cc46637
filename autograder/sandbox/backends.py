"""Which sandboxes there are, what each stops, and which of them work on this machine.

A backend is tried by starting a Python in it: whether a kernel, a container or a distribution permits what it needs is
written down nowhere.
"""

from __future__ import annotations

import contextlib
import functools
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from autograder.sandbox import launch, seccomp, watch
from autograder.sandbox.box import BUBBLEWRAP, LANDLOCK, NONE, Sandbox
from autograder.sandbox.process import LAUNCH_TIMEOUT_S, WATCH_INTERVAL_S, ProcessEnded
from faultlab.i18n import _, number

APPARMOR = Path("/proc/sys/kernel/apparmor_restrict_unprivileged_userns")


class NoSandbox(Exception):
    """No sandbox can be had; the message says in one line what is missing and what to do."""


@dataclass(frozen=True)
class Description:
    """What a backend stops (a list of facts that the tests show) and what it cannot stop."""

    name: str
    stops: tuple[str, ...]
    cannot_stop: tuple[str, ...]


_EVERYWHERE = (
    "endless loop",
    "loop that swallows KeyboardInterrupt",
    "os._exit",
    "memory hog",
    "fork bomb",
    "fork bombs on a busy machine",
    "disk filling",
    "output flood",
    "over-long message",
    "closed protocol pipe",
    "daemon outliving the process",
)
_ISOLATED = (
    *_EVERYWHERE,
    "reading the repository",
    "reading the home folder",
    "importing the reference",
    "writing outside",
    "TCP to the host",
    "UDP to the host",
    "reading /proc of the judge",
    "killing the judge",
)
DESCRIPTIONS = {
    BUBBLEWRAP: Description(
        BUBBLEWRAP,
        (
            *_ISOLATED,
            "seeing that a path of the host exists",
            "connecting to a unix socket of the host",
            "changing modes outside",
        ),
        (
            "a hole in the kernel",
            "without a control group (an ordinary user mostly has none): a tree of processes exceeding its memory "
            f"for the {WATCH_INTERVAL_S:g} s between two looks of the watchdog; kernel memory of empty files and pipes",
            "processor time of children whose parent ignores SIGCHLD is not counted (the wall time bounds it)",
            "reading any file below /usr and below the Python prefix",
        ),
    ),
    LANDLOCK: Description(
        LANDLOCK,
        (*_ISOLATED, "connecting to a unix socket of the host", "changing modes outside"),
        (
            "a hole in the kernel",
            "seeing that a path of the host exists, with its size, times and attributes (stat, readlink, getxattr)",
            f"disk and memory are looked at every {WATCH_INTERVAL_S:g} s (memory is bounded by a control group where "
            "there is one); a file deleted while open is not seen (it is bounded by file_bytes x open_files)",
            "tasks of an ordinary user are bounded by the watchdog, with RLIMIT_NPROC some hundred above it",
            "processor time of children whose parent ignores SIGCHLD is not counted (the wall time bounds it)",
            "reading any file below /usr and below the Python prefix",
        ),
    ),
    NONE: Description(
        NONE,
        _EVERYWHERE,
        (
            "reading and changing every file that the caller may, the gradebook and other submissions included",
            "the network",
            "killing the judge or any other process of the same user",
            "on macOS, where the kernel refuses a bound on memory: what is taken between two looks of the watchdog, "
            f"every {WATCH_INTERVAL_S:g} s",
            "on macOS, where orphans leave the tree: a daemon that forgot its home folder or is a program of the "
            "system, every daemon when the judge itself is killed, a fork bomb that makes daemons",
            "on macOS, where the time of children that have ended is not known: their processor time (the wall time "
            "bounds it)",
            "for certain, before Linux 6.12 or as root: a fork bomb whose every process is gone before it is looked at",
        ),
    ),
}


def describe(name: str) -> Description:
    """What the backend called `name` stops and cannot stop."""
    return DESCRIPTIONS[name]


# Which backends work here


@dataclass(frozen=True)
class Probe:
    """Whether a backend works, why not, and which limits the system refused when it was tried (`limits_refused`)."""

    works: bool
    why: str = ""
    limits_refused: tuple[str, ...] = ()


@functools.cache
def probe(name: str) -> Probe:
    """Whether the backend works on this machine for this user: found out by starting a Python in it."""
    missing = _missing(name)
    if missing:
        return Probe(False, missing)
    found = _try(name)
    for pause_s in (0.5, 2.0):
        # What fails on a busy machine, for want of time or of a free task, may work a moment later. The answer is kept.
        if found.works or watch.patience() < 1.5:
            break
        time.sleep(pause_s)
        found = _try(name)
    return found


def _try(name: str) -> Probe:
    try:
        with Sandbox(name) as box, box.start([str(box.python), "-I", "-S", "-c", "print('{}')"]) as process:
            answer = process.receive(LAUNCH_TIMEOUT_S * watch.patience())
            why = "" if answer == {} else "Python didn't respond inside the sandbox"
            return Probe(not why, why, process.limits_refused)
    except (ProcessEnded, OSError, seccomp.NoSeccomp, ModuleNotFoundError) as error:
        return Probe(False, " ".join(str(error).split())[:300])


def _missing(name: str) -> str:
    """The plain reason why a backend cannot work here, or "" if it may."""
    if name == NONE:
        return ""
    if sys.platform != "linux":
        return "needs Linux"
    if name == BUBBLEWRAP:
        return _missing_bubblewrap()
    if launch.landlock_abi() < 1:
        return "needs Linux 5.13 or newer with the Landlock security module enabled"
    try:
        seccomp.program(True, True)
    except seccomp.NoSeccomp as error:
        return str(error)
    return ""


def _missing_bubblewrap() -> str:
    program = shutil.which("bwrap")
    if program is None:
        return "bwrap is not installed (Debian, Ubuntu: apt install bubblewrap)"
    text = subprocess.run([program, "--help"], capture_output=True, text=True, timeout=10).stdout
    return "" if "--size" in text and "--perms" in text else "bubblewrap 0.7 or newer is needed"


def available() -> list[str]:
    """The backends that work here, best first; each was started once to find out."""
    return [name for name in (BUBBLEWRAP, LANDLOCK) if probe(name).works]


def explain(name: str, configured: bool = False) -> str:
    """One line on the sandbox that is used, and why it is that one."""
    if configured:
        return _("Using the {name} sandbox, as set in the configuration.", name=name)
    if name == BUBBLEWRAP:
        return _("Running submitted code in the bubblewrap sandbox.")
    why = probe(BUBBLEWRAP).why.rstrip(".")
    with contextlib.suppress(OSError):
        if os.geteuid() != 0 and APPARMOR.read_text().strip() == "1" and not _missing(BUBBLEWRAP):
            why = _("AppArmor blocks unprivileged user namespaces, which is the default on Ubuntu 24.04")
    if name == LANDLOCK:
        return _("Using the Landlock sandbox because bubblewrap isn't available: {why}.", why=why)
    why = f"bubblewrap: {why}; landlock: {probe(LANDLOCK).why}"
    return _("Warning: no sandbox is available, so submitted code runs with your permissions ({why}).", why=why)


def caution(name: str) -> str:
    """One line on the limits that this system refuses in the sandbox called `name`; "" where it keeps all of them."""
    refused = ", ".join(probe(name).limits_refused)
    if not refused:
        return ""
    return _(
        "Warning: this system can't enforce these limits on submitted code: {limits}. The grader still checks memory, "
        "CPU time, processes, and files every {seconds} s.",
        limits=refused,
        seconds=number(WATCH_INTERVAL_S, 3),
    )


def choose(
    name: str | None = None,
    unsafe: bool = False,
    *,
    hidden: Iterable[Path] = (),
    unsafe_option: str = "--unsafe-no-sandbox",
    course: bool = False,
) -> Sandbox:
    """The sandbox called `name`, else the best one that works here. NoSandbox if there is none.

    `unsafe=True` permits "none" (it is taken only if named, or if nothing better works). `hidden` are further paths
    that must not be seen. `unsafe_option` is what the caller's option is called, for the message; `course`: see
    `Sandbox`.
    """
    wanted = [name] if name else [BUBBLEWRAP, LANDLOCK, *([NONE] if unsafe else [])]
    if NONE in wanted and not unsafe:
        raise NoSandbox(
            _('The "none" sandbox provides no isolation. To use it anyway, pass {option}.', option=unsafe_option)
        )
    unknown = [n for n in wanted if n not in DESCRIPTIONS]
    if unknown:
        raise NoSandbox(
            _("Unknown sandbox {name!r}. Choose one of: {known}.", name=unknown[0], known=", ".join(DESCRIPTIONS))
        )
    for candidate in wanted:
        if probe(candidate).works:
            return Sandbox(candidate, hidden=hidden, course=course)
    reasons = "; ".join(f"{n}: {probe(n).why}" for n in wanted)
    if sys.platform == "linux":
        problem = _("No sandbox is available ({why}). Install bubblewrap and try again.", why=reasons)
    else:
        problem = _("No sandbox is available ({why}). Grade in a Linux virtual machine instead.", why=reasons)
    override = _(
        "To grade without a sandbox, pass {option}. Submitted code can then use the network and read or modify your "
        "files, including the gradebook.",
        option=unsafe_option,
    )
    raise NoSandbox(f"{problem} {override}")
