"""A throwaway Linux server, made of private mount, network, and PID namespaces. It needs root.

It shares this machine's programs read-only, but has its own accounts, /etc, home folders, and loopback interface. The
Python environment is a copy-on-write view of this one. Closing the server kills its processes and discards its files.
"""

from __future__ import annotations

import ctypes
import fcntl
import os
import shutil
import signal
import socket
import stat
import struct
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import psutil

ROOT = Path(__file__).resolve().parents[2]
BIN = Path(sys.executable).parent
CLONE = Path("/opt/private/faultlab")
EMPTIED = ("/home", "/opt", "/root", "/srv", "/var/lib", "/var/log", "/tmp", "/var/tmp", "/dev/shm")
UNSHARE = ("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc")
SIOCSIFFLAGS, IFF_UP = 0x8914, 1


def missing() -> str:
    """Why this account can't start a server, or "" if it can."""
    if sys.platform != "linux" or os.geteuid() != 0:
        return "The JupyterHub tests need root on Linux, to create accounts in a private namespace."
    if not shutil.which("unshare") or subprocess.run([*UNSHARE, "true"], capture_output=True).returncode:
        return "The JupyterHub tests need `unshare` and the right to create namespaces (in Docker, --privileged)."
    return ""


class Machine:
    def __init__(self, pid: int, environment: dict[str, str]) -> None:
        self.pid, self.environment = pid, environment
        self.started: list[subprocess.Popen] = []

    def path(self, path: str | Path) -> Path:
        """Where the test process finds one of the server's files."""
        return Path(f"/proc/{self.pid}/root{path}")

    def start(self, *command: str | Path, folder: str | Path = CLONE, **options) -> subprocess.Popen:
        enter = ["nsenter", f"--target={self.pid}", "--mount", "--net", "--pid", "env", f"--chdir={folder}"]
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
def booted(programs: Path, *shared: Path) -> Iterator[Machine]:
    """Start a server that also sees `programs`, the cache of downloaded servers, and the folders `shared`."""
    environment = {
        "PATH": f"{BIN}:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        "HOME": "/root",
        "LANG": "C.UTF-8",
        "FAULTLAB_PROGRAMS": str(programs),
        "FAULTLAB_DOWNLOADS": "0",
    }
    command = [*UNSHARE, sys.executable, "-I", __file__, programs, *shared]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, umask=0o022) as unshare:
        assert unshare.stdout.readline() == b"ready\n", "the server didn't boot"
        (init,) = psutil.Process(unshare.pid).children()
        machine = Machine(init.pid, environment)
        yield machine
    # Closing the pipe ends PID 1, and the kernel then kills everything else in the namespace.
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


if __name__ == "__main__":
    _boot([Path(folder) for folder in sys.argv[1:]])
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # as PID 1, reap orphans
    print("ready", flush=True)
    sys.stdin.read()
