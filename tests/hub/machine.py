"""A throwaway Linux server, made of private mount, network, and PID namespaces. It needs root.

It shares this machine's programs read-only, but has its own accounts, /etc, home folders, and loopback interface. The
Python environment is a copy-on-write view of this one. Closing the server kills its processes and discards its files.

Its first process is a real systemd, with none of this machine's units and a read-only view of the kernel's settings.
"""

from __future__ import annotations

import ctypes
import fcntl
import os
import shutil
import socket
import stat
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import psutil

ROOT = Path(__file__).resolve().parents[2]
BIN = Path(sys.executable).parent
CLONE = Path("/opt/private/faultlab")
EMPTIED = ("/home", "/opt", "/root", "/srv", "/var/lib", "/var/log", "/tmp", "/var/tmp", "/dev/shm")
NAMESPACES = ("--mount", "--net", "--pid", "--ipc", "--uts", "--cgroup")
UNSHARE = ("unshare", *NAMESPACES, "--fork", "--kill-child", "--mount-proc")
SYSTEMD = Path("/lib/systemd/systemd")
LOG = Path("/var/log/services.log")
# The targets that every service depends on, and a file in place of the journal.
UNITS = {
    **dict.fromkeys(("default.target", "sysinit.target", "basic.target", "shutdown.target"), "[Unit]\n"),
    "service.d/log.conf": f"[Service]\nStandardOutput=append:{LOG}\n",
}
SIOCSIFFLAGS, IFF_UP = 0x8914, 1
TIMEOUT_S = 600


def eventually(condition: Callable[[], Any], what: str) -> Any:
    deadline = time.monotonic() + TIMEOUT_S
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.2)
    return result


def missing() -> str:
    """Why this account can't start a server, or "" if it can."""
    if sys.platform != "linux" or os.geteuid() != 0:
        return "The JupyterHub tests need root on Linux, to create accounts in a private namespace."
    if not shutil.which("unshare") or subprocess.run([*UNSHARE, "true"], capture_output=True).returncode:
        return "The JupyterHub tests need `unshare` and the right to create namespaces (in Docker, --privileged)."
    if not SYSTEMD.exists() or not shutil.which("nft"):
        return "The JupyterHub tests need systemd and nftables."
    return ""


class Machine:
    def __init__(self, pid: int, environment: dict[str, str]) -> None:
        self.pid, self.environment = pid, environment
        self.started: list[subprocess.Popen] = []

    def path(self, path: str | Path) -> Path:
        """Where the test process finds one of the server's files."""
        return Path(f"/proc/{self.pid}/root{path}")

    def start(self, *command: str | Path, folder: str | Path = CLONE, **options) -> subprocess.Popen:
        enter = ["nsenter", f"--target={self.pid}", *NAMESPACES, "env", f"--chdir={folder}"]
        process = subprocess.Popen([*enter, *command], env=self.environment, stdin=subprocess.DEVNULL, **options)
        self.started.append(process)
        return process

    def run(self, *command: str | Path, folder: str | Path = CLONE, status: int = 0) -> str:
        """Run a command as root, assert its exit status, and return its output."""
        process = self.start(*command, folder=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        output = process.communicate(timeout=900)[0]
        assert process.returncode == status, f"{command}\n{output[-3000:]}"
        return output

    @contextmanager
    def network(self) -> Iterator[None]:
        """Use the server's network for the sockets and processes that this thread creates."""
        with open("/proc/thread-self/ns/net") as ours, open(f"/proc/{self.pid}/ns/net") as theirs:
            _enter(theirs.fileno())
            try:
                yield
            finally:
                _enter(ours.fileno())


def _enter(namespace: int) -> None:
    if ctypes.CDLL(None, use_errno=True).setns(namespace, 0):
        raise OSError(ctypes.get_errno(), "setns failed")


@contextmanager
def _control_group() -> Iterator[Path]:
    """A cgroup under this process's own, which is all of the hierarchy that the server's systemd will see."""
    mount = next(part.mountpoint for part in psutil.disk_partitions(all=True) if part.fstype == "cgroup2")
    own = Path("/proc/self/cgroup").read_text().rpartition("0::/")[2].strip()
    group = Path(tempfile.mkdtemp(prefix="hub-test-", dir=Path(mount, own)))
    group.chmod(0o755)
    try:
        yield group
    finally:
        for folder, _folders, _files in group.walk(top_down=False):
            folder.rmdir()


@contextmanager
def booted(programs: Path, *shared: Path) -> Iterator[Machine]:
    """Start a server that also sees `programs`, the cache of downloaded servers, and the folders `shared`."""
    environment = {
        "PATH": f"{BIN}:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        "HOME": "/root",
        "LANG": "C.UTF-8",
        "FAULTLAB_PROGRAMS": str(programs),
        "FAULTLAB_DOWNLOADS": "0",
    }
    with _control_group() as group:
        join = ("sh", "-c", 'echo $$ > "$0" && exec "$@"', group / "cgroup.procs")
        command = [*join, "setpriv", "--pdeathsig=KILL", *UNSHARE, sys.executable, "-I", __file__, programs, *shared]
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, umask=0o022) as unshare:
            assert unshare.stdout.readline() == b"ready\n", "the server didn't boot"
            (init,) = psutil.Process(unshare.pid).children()
            machine = Machine(init.pid, environment)
            try:
                eventually(machine.path("/run/systemd/private").exists, "systemd")
                yield machine
            finally:
                init.kill()  # the kernel then kills everything else in the namespace
                for process in machine.started:
                    process.wait()


def _mount(*arguments: str | Path) -> None:
    Path(arguments[-1]).mkdir(parents=True, exist_ok=True)
    subprocess.run(["mount", "--no-mtab", *arguments], check=True)


def _empty(folder: str | Path) -> None:
    mode = "1777" if str(folder).endswith(("tmp", "shm")) else "755"
    _mount("-t", "tmpfs", "-o", f"mode={mode}", "tmpfs", folder)


def _boot(shared: list[Path]) -> None:
    _empty("/run")
    staging = Path("/run/staging")
    staging.mkdir(mode=0o700)
    # Each folder's place on the server. Stage them first, because the empty folders will cover some of them.
    places = {Path(sys.base_prefix): None, Path(sys.base_prefix).resolve(): None, ROOT: CLONE, **dict.fromkeys(shared)}
    overlays = [Path("/etc"), Path(sys.prefix)]
    for number, folder in enumerate([*places, *overlays]):
        if folder in overlays:
            upper, work = staging / f"upper{number}", staging / f"work{number}"
            upper.mkdir()
            work.mkdir()
            options = f"lowerdir={folder},upperdir={upper},workdir={work}"
            _mount("-t", "overlay", "-o", options, "overlay", staging / str(number))
        else:
            _mount("--bind", "-o", "ro", folder, staging / str(number))
    os.chdir("/")
    # Students must be able to reach Python, even if it's installed in someone's private folder.
    private = {parent for folder in places for parent in folder.parents if not parent.stat().st_mode & stat.S_IXOTH}
    for folder in (ROOT, *sorted(private, reverse=True), *EMPTIED):
        _empty(folder)
    CLONE.parent.mkdir(mode=0o700)
    for number, folder in enumerate([*places, *overlays]):
        _mount("--bind", staging / str(number), places.get(folder) or folder)
    _mount("-o", "remount,bind,ro", "/")
    for folder in ("/etc/jupyter", "/etc/faultlab"):
        shutil.rmtree(folder, ignore_errors=True)
    Path("/etc/hosts").write_text("127.0.0.1 localhost\n")
    with open("/etc/login.defs", "a") as settings:
        settings.write("UID_MIN 50000\nGID_MIN 50000\n")  # clear of this machine's users
    with socket.socket() as loopback:
        fcntl.ioctl(loopback, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def _confine_systemd() -> None:
    """Keep systemd from starting this machine's services, changing its kernel's settings, or using its console."""
    for folder in ("/etc/systemd", SYSTEMD.with_name("system"), SYSTEMD.with_name("system-generators")):
        _empty(folder)
    for name, text in UNITS.items():
        path = SYSTEMD.with_name("system") / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
    _mount("--bind", "-o", "ro", "/proc/sys", "/proc/sys")
    _mount("-t", "sysfs", "-o", "ro", "sysfs", "/sys")
    _mount("-t", "cgroup2", "cgroup2", "/sys/fs/cgroup")
    LOG.touch()
    if os.path.exists("/dev/console"):
        subprocess.run(["mount", "--no-mtab", "--bind", "/dev/null", "/dev/console"], check=True)


if __name__ == "__main__":
    _boot([Path(folder) for folder in sys.argv[1:]])
    _confine_systemd()
    print("ready", flush=True)
    os.execve(SYSTEMD, [SYSTEMD, "--log-target=console"], {"container": "faultlab"})
