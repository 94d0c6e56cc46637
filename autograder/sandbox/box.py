"""A sandbox: a backend, what can be seen in it, and the command that starts a program there.

Under bubblewrap the file system is put together from binds; under Landlock the host's is there, and rules say what may
be opened. `launch.py` runs first in both and gives up what is left.
"""

from __future__ import annotations

import contextlib
import json
import os
import platform
import random
import shutil
import sys
import weakref
from collections.abc import Iterable, Sequence
from pathlib import Path

from autograder.sandbox import cgroup, folders, launch, seccomp, watch
from autograder.sandbox.process import LAUNCH_TIMEOUT_S, Limits, ProcessEnded, SandboxedProcess
from autograder.sandbox.spares import Spares
from autograder.sandbox.view import View, below, build_course_kit, build_kit, compile_kit, landlock_rules

BUBBLEWRAP, LANDLOCK, NONE = "bubblewrap", "landlock", "none"
# User ids that nothing else on a machine has (systemd hands them out for the same purpose).
UIDS = range(61184, 65520)
# Tasks that the user's other programs may start meanwhile: an ordinary user's are counted together with the sandbox's.
OTHER_TASKS = 256
# The hash seed of every worker, unless another one is asked for.
HASH_SEED = "0"


class Sandbox:
    """A way to start learner code: a backend and a view of the file system. Use as a context manager, or call
    `close`.
    """

    INSIDE = "/opt/faultlab"

    def __init__(
        self,
        name: str,
        view: View | None = None,
        *,
        hidden: Iterable[Path] = (),
        landlock_abi_max: int = 99,
        course: bool = False,
    ) -> None:
        """`course`: the code finds all of the course, not what graded code may see of it."""
        self.name = name
        self.view = view or View(hidden=tuple(Path(p) for p in hidden))
        self._landlock_abi_max = landlock_abi_max
        self._kit = build_course_kit() if course else build_kit()
        self._workers = 0
        self._close = weakref.finalize(self, shutil.rmtree, self._kit, ignore_errors=True)
        self._spares = Spares()
        weakref.finalize(self, self._spares.close)

    def __enter__(self) -> Sandbox:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._spares.close()
        self._close()

    @property
    def python(self) -> Path:
        """The interpreter as seen from inside."""
        return self.view.python.executable

    @property
    def _bound(self) -> bool:
        return self.name == BUBBLEWRAP

    @property
    def _has_own_uid(self) -> bool:
        return os.geteuid() == 0 and self.name != NONE

    @property
    def _has_own_task_count(self) -> bool:
        kernel = tuple(int(n) for n in platform.release().split(".")[:2] if n.isdigit())
        # Before 5.14 the kernel counted all tasks of a user, in whatever namespace.
        return self._bound and kernel >= (5, 14)

    def _kit_inside(self) -> str:
        return f"{self.INSIDE}/kit" if self._bound else str(self._kit)

    def _sites_inside(self) -> list[str]:
        sites = self.view.python.site_dirs
        return [f"{self.INSIDE}/site{i}" for i in range(len(sites))] if self._bound else [str(s) for s in sites]

    def start_worker(self, limits: Limits | None = None, hash_seed: str = HASH_SEED) -> SandboxedProcess:
        """Start `worker.py` and wait until it is ready for messages."""
        limits = limits or Limits()
        spare = self._spares.take(limits) if hash_seed == HASH_SEED else None
        return spare or self._new_worker(limits, hash_seed)

    def _start_spares(self, count: int, limits: Limits) -> bool:
        """Have this many workers ready for `start_worker`, which is also what reports any failure to start one.

        Returns whether this kind of sandbox can be started ahead of time."""
        # A limit that includes the user's other tasks would be stale by the time a spare is used.
        if not (self._has_own_uid or self._has_own_task_count):
            return False
        with contextlib.suppress(ProcessEnded, OSError, RuntimeError):
            self._spares.fill(count, limits, self._new_worker)
        return True

    def _new_worker(self, limits: Limits, hash_seed: str = HASH_SEED) -> SandboxedProcess:
        self._workers += 1
        if self._workers == 2:
            compile_kit(self._kit)
        options = {"sites": self._sites_inside(), "output_bytes": limits.output_bytes, "line_bytes": limits.line_bytes}
        argv = [
            str(self.python),
            "-P",
            "-s",
            "-S",
            "-B",
            "-X",
            "utf8",
            f"{self._kit_inside()}/worker.py",
            json.dumps(options),
        ]
        process = self.start(argv, limits, hash_seed)
        try:
            if process.receive(LAUNCH_TIMEOUT_S * watch.patience()) != {"ev": "ready"}:
                raise ProcessEnded("protocol", "the worker did not say that it is ready")
        except BaseException:
            process.kill()
            raise
        return process

    def start(self, argv: Sequence[str], limits: Limits | None = None, hash_seed: str = HASH_SEED) -> SandboxedProcess:
        """Start a program whose standard input and output carry the messages. ProcessEnded if it cannot be started."""
        limits = limits or Limits()
        private = None if self._bound else folders.make("box")
        uid = _free_uid() if self._has_own_uid else None
        group = (
            cgroup.create(limits.memory_bytes + limits.disk_bytes, limits.processes + 8)
            if sys.platform == "linux"
            else None
        )
        try:
            return self._start(list(argv), limits, private, uid, group, hash_seed)
        except BaseException:
            if group is not None:
                group.remove()
            if private is not None:
                shutil.rmtree(private, ignore_errors=True)
            raise

    def _start(
        self,
        argv: list[str],
        limits: Limits,
        private: Path | None,
        uid: int | None,
        group: cgroup.Group | None,
        hash_seed: str,
    ) -> SandboxedProcess:
        home = "/tmp"
        if private is not None:
            home = str(private)
            if uid is not None:
                os.chown(private, uid, uid)
        config = {
            "supervise": not self._bound,
            "argv": argv,
            "env": _environment(home, str(self.python.parent), hash_seed),
            "cwd": f"{home}/cwd",
            "make_dirs": [f"{home}/{name}" for name in ("cwd", "home", "tmp")],
            "rlimits": self._rlimits(limits, uid),
            "uid": uid,
            "landlock_abi_max": self._landlock_abi_max,
            "read_all": uid is not None and self.name == LANDLOCK and not self.view.python.readable_by_others(),
            "seccomp": self._system_calls(),
        }
        if self.name == LANDLOCK:
            config |= {"landlock": self._landlock(home)}
        launcher = [str(self.python), "-I", "-S", "-B", f"{self._kit_inside()}/launch.py"]
        command = [*self._bubblewrap(limits, uid), *launcher] if self._bound else launcher
        return SandboxedProcess(command, config, limits, group, private)

    def _rlimits(self, limits: Limits, uid: int | None) -> dict[str, int]:
        tasks = limits.processes + 2
        if uid is None and not self._has_own_task_count:
            tasks += watch.tasks_of_user(os.geteuid()) + OTHER_TASKS
        bounds = {
            "RLIMIT_CPU": limits.cpu_s + 1,
            "RLIMIT_DATA": limits.memory_bytes,
            "RLIMIT_NPROC": tasks,
            "RLIMIT_FSIZE": limits.file_bytes,
            "RLIMIT_NOFILE": limits.open_files,
            "RLIMIT_CORE": 0,
            "RLIMIT_MEMLOCK": 0,
        }
        # Other systems have no message queues to bound.
        return bounds | ({"RLIMIT_MSGQUEUE": 0} if sys.platform == "linux" else {})

    def _system_calls(self) -> str:
        if self.name == NONE:
            return ""
        old = min(launch.landlock_abi(), self._landlock_abi_max) < 6
        try:
            return seccomp.program(self.name == LANDLOCK, self.name == LANDLOCK and old).hex()
        except seccomp.NoSeccomp:
            # Under bubblewrap the filter is a second wall; Landlock does not hold without it.
            if self.name == LANDLOCK:
                raise
            return ""

    def _landlock(self, home: str) -> list[tuple[str, str]]:
        hidden = self.view.all_hidden()
        roots = [Path(p) for p in ("/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64") if os.path.exists(p)]
        roots = list(dict.fromkeys(r.resolve() for r in (*roots, *self.view.python.prefixes)))
        rules = [rule for root in roots for rule in landlock_rules(root, hidden)]
        # A library folder inside the repository is shown although the repository is hidden.
        for site in self.view.python.site_dirs:
            rules += landlock_rules(site, hidden)
        single = ["/etc/ld.so.cache", "/etc/localtime", "/etc/alternatives", "/dev/urandom", "/dev/random", "/dev/zero"]
        rules += [(path, "read") for path in (*single, str(self._kit), str(self.python))]
        return [*rules, ("/dev/null", "write"), (home, "write")]

    def _bubblewrap(self, limits: Limits, uid: int | None) -> list[str]:
        hidden = self.view.all_hidden()
        binds: list[tuple[Path, str]] = [(Path("/usr"), "/usr")]
        links: list[str] = []
        for name in ("/bin", "/sbin", "/lib", "/lib32", "/lib64"):
            if os.path.islink(name):
                links += ["--symlink", os.readlink(name), name]
            elif os.path.isdir(name):
                binds.append((Path(name), name))
        binds += [(p, str(p)) for p in self.view.python.prefixes if not below(p, Path("/usr"))]
        binds += list(zip(self.view.python.site_dirs, self._sites_inside(), strict=True))
        command = [shutil.which("bwrap") or "bwrap"]
        if uid is None:
            command += ["--unshare-all"]
        else:
            # Root needs no user namespace; without one the learner's code gets a user id of its own, which the
            # limit on tasks needs.
            command += ["--unshare-ipc", "--unshare-pid", "--unshare-net", "--unshare-uts", "--unshare-cgroup-try"]
        command += ["--die-with-parent", "--new-session", "--clearenv", "--cap-drop", "ALL"]
        if uid is not None:
            for capability in ("CAP_SETUID", "CAP_SETGID", "CAP_SETPCAP"):
                command += ["--cap-add", capability]
        # Folders on the way to a bind take the mode of the host's, and /root is closed to the user that this will be.
        targets = [*(t for _, t in binds), self._kit_inside(), "/dev/null"]
        for folder in dict.fromkeys(str(f) for t in targets for f in reversed(Path(t).parents[:-1])):
            command += ["--perms", "0755", "--dir", folder]
        for source, target in binds:
            command += ["--ro-bind", str(source), target]
        command += links
        for path in ("/etc/ld.so.cache", "/etc/localtime", "/etc/alternatives"):
            command += ["--ro-bind-try", path, path]
        for source, target in binds:
            for path in hidden:
                if below(path, source):
                    command += _cover(path, f"{target}/{path.relative_to(source)}".removesuffix("/."))
        command += ["--ro-bind", str(self._kit), self._kit_inside(), "--proc", "/proc"]
        for device in ("null", "zero", "full", "random", "urandom"):
            command += ["--dev-bind", f"/dev/{device}", f"/dev/{device}"]
        command += ["--symlink", "/tmp", "/dev/shm", "--symlink", "/proc/self/fd", "/dev/fd"]
        # The root itself is a tmpfs without a bound: read-only once everything is in place.
        return [
            *command,
            "--perms",
            "1777",
            "--size",
            str(limits.disk_bytes),
            "--tmpfs",
            "/tmp",
            "--remount-ro",
            "/",
            "--chdir",
            "/",
        ]


def _cover(path: Path, target: str) -> list[str]:
    if path.is_dir():
        return ["--perms", "0555", "--size", "4096", "--tmpfs", target, "--remount-ro", target]
    return ["--ro-bind", "/dev/null", target]


def _free_uid() -> int:
    """A user id that no process has."""
    taken = set()
    for name in filter(str.isdigit, os.listdir("/proc")):
        # Processes end while one looks.
        with contextlib.suppress(OSError):
            taken.add(os.stat(f"/proc/{name}").st_uid)
    return random.SystemRandom().choice([uid for uid in UIDS if uid not in taken])


def _environment(home: str, python_dir: str, hash_seed: str) -> dict[str, str]:
    return {
        "PATH": f"{python_dir}:/usr/local/bin:/usr/bin:/bin",
        "HOME": f"{home}/home",
        "TMPDIR": f"{home}/tmp",
        "IPYTHONDIR": f"{home}/home/.ipython",
        "MPLCONFIGDIR": f"{home}/home/.matplotlib",
        "MPLBACKEND": "agg",
        "LANG": "C.UTF-8",
        "USER": "learner",
        "LOGNAME": "learner",
        "TERM": "dumb",
        "NO_COLOR": "1",
        # `faultlab report` runs the real labs here, and there's no network to download their servers from.
        "FAULTLAB_DOWNLOADS": "0",
        # The same submission gets the same grade: sets of strings keep one order.
        "PYTHONHASHSEED": hash_seed,
        "PYTHONDONTWRITEBYTECODE": "1",
        # Threads and arenas that nobody asked for count against the limits.
        "OPENBLAS_NUM_THREADS": "1",
        "OMP_NUM_THREADS": "1",
        "MALLOC_ARENA_MAX": "2",
    }
