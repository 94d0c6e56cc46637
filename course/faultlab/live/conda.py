"""Install programs from conda-forge into a cache folder, once per user and without root.

    install("etcd", ["etcd >=3.4,<4"]) / "etcdctl"

Each environment is built in a staging folder and then renamed into place, so it's either complete or absent. A file
lock makes concurrent installs take turns. The download itself runs in a child process, `conda_worker.py`.

    FAULTLAB_PROGRAMS        the cache folder
    FAULTLAB_CONDA_MIRROR    the URL or folder of a conda-forge mirror
    FAULTLAB_DOWNLOADS=0     never download
"""

import hashlib
import json
import os
import platform
import shutil
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import IO, Any

from faultlab.i18n import N_, _
from faultlab.live.progress import ProgressLine

CHANNEL = "conda-forge"
WORKER = Path(__file__).with_name("conda_worker.py")
# Root runs PostgreSQL as `nobody`, who can't read root's home folder.
ROOT_CACHE = Path("/var/cache/faultlab")
CONNECT_TIMEOUT_S = 8.0
STALL_TIMEOUT_S = 120.0  # how long a download may go without progress

ERRORS = {  # `conda_worker.classify` chooses the key
    "unreachable": N_("{name} isn't installed, and {source} is unreachable. Check your internet connection"),
    "no_build": N_("{name} isn't installed, and {source} has no build for this platform. Install it yourself"),
    "pin": N_(
        "{name} wasn't installed because {source} has no {detail} with the expected checksum. Try another mirror, or "
        "install it yourself"
    ),
    "failed": N_("{name} couldn't be installed in {folder} ({detail}). Fix that and try again"),
}


class _NoBuild(FileNotFoundError):
    """The channel has no build for this platform, so trying again won't help."""


def cache_folder() -> Path:
    if configured := os.environ.get("FAULTLAB_PROGRAMS"):
        return Path(configured).expanduser().resolve()
    if os.name == "posix" and os.geteuid() == 0:
        return ROOT_CACHE.resolve()
    import platformdirs

    return Path(platformdirs.user_cache_dir("faultlab")).resolve()


def channel() -> str:
    return os.environ.get("FAULTLAB_CONDA_MIRROR") or CHANNEL


def platform_name() -> str:
    """The OS and CPU, such as "linux-x86_64"."""
    return f"{sys.platform}-{platform.machine()}"


def bin_folder(name: str, specs: Sequence[str], pins: Mapping[str, str] | None = None) -> Path:
    """The folder that `install` returns for these arguments. It exists only after a complete install."""
    cache = cache_folder()
    # Packages have their absolute path built in, so a cache that was moved must not be reused.
    key = json.dumps([str(cache), platform_name(), sorted(specs), pins or {}], sort_keys=True)
    return cache / f"{name.lower()}-{hashlib.sha256(key.encode()).hexdigest()[:8]}" / "bin"


def install(name: str, specs: Sequence[str], pins: Mapping[str, str] | None = None) -> Path:
    """Return the bin folder of an environment that satisfies `specs`, and download it first if necessary.

    `pins` maps package file names to SHA-256 digests. If there are any, exactly those builds are installed.
    Raises OSError with a one-line message."""
    folder = bin_folder(name, specs, pins)
    if os.path.isdir(folder):
        return folder
    if os.name != "posix":
        raise OSError(_("{name} isn't installed, and downloading it requires Linux or macOS", name=name))
    if os.environ.get("FAULTLAB_DOWNLOADS", "").lower() in ("0", "no", "off", "false"):
        raise OSError(_("{name} isn't installed, and downloads are off. Unset FAULTLAB_DOWNLOADS to get it", name=name))
    prefix = folder.parent
    try:
        with ProgressLine(_("Installing {name} (first use only)", name=name)) as progress, _lock(prefix) as lock:
            error = None if os.path.isdir(folder) else _build(prefix, specs, pins or {}, lock, progress)
            if error is None:
                progress.finish(_("Installed {name} in {folder}.", name=name, folder=prefix))
                return folder
    except OSError as os_error:
        error = {"error": "failed", "detail": os_error.strerror or str(os_error)}
    # A mirror's URL may contain a password, so name the variable instead.
    source = CHANNEL if channel() == CHANNEL else "FAULTLAB_CONDA_MIRROR"
    message = _(ERRORS[error["error"]], name=name, source=source, folder=prefix.parent, detail=error["detail"])
    raise _NoBuild(message) if error["error"] == "no_build" else OSError(message)


@contextmanager
def _lock(prefix: Path) -> Iterator[IO[str]]:
    """Wait for other installs of this environment. The OS releases the lock even if its holder is killed."""
    import fcntl

    if not prefix.parent.is_dir():
        prefix.parent.mkdir(parents=True, exist_ok=True)
        prefix.parent.chmod(0o755)  # whatever root's umask is, `nobody` needs access
    with prefix.with_name(f".{prefix.name}.lock").open("a", encoding="utf-8") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield file


def _build(
    prefix: Path, specs: Sequence[str], pins: Mapping[str, str], lock: IO[str], progress: ProgressLine
) -> dict[str, str] | None:
    """Create the environment at `prefix`. Return None, or on failure, {"error": a key of ERRORS, "detail": why}."""
    staging = prefix.with_name(f".{prefix.name}.partial")
    shutil.rmtree(staging, ignore_errors=True)  # left behind by an install that was killed
    request = {
        "channel": channel(),
        "specs": list(specs),
        "pins": dict(pins),
        "staging": str(staging),
        "prefix": str(prefix),
        "connect_timeout_s": CONNECT_TIMEOUT_S,
        "stall_timeout_s": STALL_TIMEOUT_S,
    }
    try:
        staging.mkdir()
        error = _run_worker(request, lock, progress)
        if error is None:
            shutil.rmtree(prefix, ignore_errors=True)  # a cache cleaner may have deleted only part of it
            (staging / "env").rename(prefix)
        return error
    finally:
        shutil.rmtree(staging, ignore_errors=True)


def _run_worker(request: dict[str, Any], lock: IO[str], progress: ProgressLine) -> dict[str, str] | None:
    with subprocess.Popen(
        [sys.executable, "-P", WORKER],
        stdin=subprocess.PIPE,  # the worker exits when this closes, so it can't outlive us
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
        pass_fds=[lock.fileno()],  # if we're killed, the lock stays held until the worker has stopped writing
        start_new_session=True,
        umask=0o022,
    ) as worker:
        assert worker.stdin is not None and worker.stdout is not None
        try:
            print(json.dumps(request), file=worker.stdin, flush=True)
            for line in worker.stdout:
                report = json.loads(line)
                if "error" in report:
                    return report
                if "installed" in report:
                    return None
                progress.update(report["bytes"], report["total"])
            return {"error": "failed", "detail": _("the installer exited with code {code}", code=worker.wait())}
        finally:
            worker.kill()
            worker.wait()
