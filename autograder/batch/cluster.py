"""Run grading jobs on a Dask cluster. Its workers need this version of the course and a sandbox, but no shared folder.

Each worker thread gets its own judge process, as on a single machine. If a worker dies, Dask reschedules its jobs.

Whoever can connect to a scheduler or a worker can read the private checks and run code on every machine, including this
one. So each of them must use TLS, with which Dask verifies both sides, or else listen only on loopback.
"""

import asyncio
import ipaddress
import logging
import shutil
import threading
import time
import uuid
from concurrent.futures import Future
from dataclasses import replace
from functools import partial
from pathlib import Path

from dask import distributed

from autograder.batch.local import Judges, Processes
from autograder.batch.process import NotJudged
from autograder.judge import postgres
from autograder.judge.job import Job, Judged, Settings, versions
from autograder.sandbox import backends, folders
from autograder.submissions import files as submission_files
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _, language, speaking

CONNECT_S = 10.0
WITHOUT_WORKERS_S = 60.0  # how long to wait for a worker to come back when there are none
IDLE_S = 30.0  # A worker stops a command's judges after this long without a task, in case the command was killed.

# A worker's state: the resources of each grading run, by ID.
_runs: "dict[str, _WorkerRun]" = {}
_lock = threading.Lock()


class Cluster(Judges):
    """Raises CourseError if the scheduler is unreachable, or if its workers can't grade the way this machine does."""

    def __init__(self, address: str, settings: Settings, needs_postgres: bool = False) -> None:
        self._address = address
        self._run_id = uuid.uuid4().hex
        self._private_files = _read_private_files(settings)
        # Dask would log full tracebacks for the errors that we report in one line.
        logging.getLogger("distributed").setLevel(logging.CRITICAL)
        try:
            _require_private(address)
            _require_key(address)
            self._client = distributed.Client(address, timeout=CONNECT_S, set_as_default=False)
        except Exception as error:
            raise self._unusable_error(error) from error
        try:
            self._client.wait_for_workers(1, timeout=CONNECT_S)
            for listen_address in self._listen_addresses():
                _require_private(listen_address)
            sandboxes = self._client.run(_inspect_sandbox, settings, versions()["checks"], language())
            self.sandboxes = sorted(set(sandboxes.values()))  # lines to print about how the workers confine code
            if needs_postgres:
                warnings = self._client.run(_inspect_postgres, language())
                self.sandboxes += sorted(set(warnings.values()) - {""})
            self.threads = sum(self._client.nthreads().values())
        except Exception as error:
            self._client.close()
            raise self._unusable_error(error) from error
        self._executor = self._client.get_executor(pure=False)
        self._last_had_workers_s = time.monotonic()

    def _listen_addresses(self) -> list[str]:
        """By default, Dask listens on every interface, even if it's reached on loopback and reports that address."""
        scheduler = self._client.run_on_scheduler(lambda dask_scheduler: dask_scheduler.listen_address)
        workers = self._client.run(lambda dask_worker: dask_worker.listen_address)
        return [scheduler, *workers.values()]

    def _unusable_error(self, why: object) -> CourseError:
        if isinstance(why, NotJudged | CourseError):  # it already says what to do
            return CourseError(str(why))
        text = N_(
            "Can't use the cluster at {address} ({why}). Check the scheduler and its workers, or grade "
            "without --cluster."
        )
        return CourseError(_(text, address=self._address, why=" ".join(str(why).split())))

    @property
    def room(self) -> int:
        return 2 * max(1, self.threads)  # one running and one queued per thread, as in `Processes`

    def submit(self, jobs: list[Job]) -> Future[list[Judged]]:
        # Dask would unpack list and dataclass arguments, but it doesn't look inside a partial.
        return self._executor.submit(partial(_run_jobs, self._run_id, jobs, self._private_files, versions()["checks"]))

    def check(self) -> None:
        if self._client.status != "running":
            text = N_(
                "Lost the connection to the scheduler at {address}. Restart it, then run the same command to resume "
                "grading."
            )
            raise CourseError(_(text, address=self._address))
        self.threads = sum(self._client.nthreads().values())  # `room` follows as workers come and go
        if self.threads:
            self._last_had_workers_s = time.monotonic()
        elif time.monotonic() - self._last_had_workers_s > WITHOUT_WORKERS_S:
            text = N_(
                "The cluster at {address} has no workers left. Start a worker, then run the same command to resume "
                "grading."
            )
            raise CourseError(_(text, address=self._address))

    def close(self) -> None:
        self._client.close()


def _require_private(address: str) -> None:
    protocol, _location = distributed.comm.parse_address(address)
    if protocol == "tls" or (protocol == "tcp" and _is_loopback(distributed.comm.get_address_host(address))):
        return
    text = N_(
        "Can't use the cluster, because anyone who can reach {address} could run code on this machine. Start it "
        "with TLS, as in docs/large-classes.md, and use its tls:// address."
    )
    raise CourseError(_(text, address=address))


def _require_key(address: str) -> None:
    """Dask would notice too, but it leaves a half-built client that prints a traceback on exit."""
    if address.startswith("tls://") and not distributed.Security().get_connection_args("client")["ssl_context"]:
        raise CourseError(_("Dask has no TLS key on this machine. Set one up, as in docs/large-classes.md."))


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def _read_private_files(settings: Settings) -> dict[str, bytes]:
    if not settings.private_dir:
        return {}
    private = submission_files.beside(Path(settings.private_dir), links=True)
    if private.left:  # the files that were left out
        text = N_(
            "Can't send these private files to the cluster: {names}. Make sure they're readable "
            "and not too large, or grade without --cluster."
        )
        raise CourseError(_(text, names=", ".join(private.left)))
    return private.files


# The rest of this module runs on the workers.


def _inspect_sandbox(settings: Settings, checks_digest: str, locale: str) -> str:
    with _lock, speaking(locale):
        _require_version(checks_digest)
        return backends.explain(settings.starter().box_name, bool(settings.sandbox))


async def _inspect_postgres(locale: str, dask_worker: distributed.Worker) -> str:
    """Return the worker's warning about PostgreSQL, if any. Raises NotJudged if it can't run PostgreSQL."""

    def inspect() -> str:
        with _lock, speaking(locale):
            if why := postgres.problem():
                raise NotJudged(_("On the worker {address}: {why}", address=dask_worker.address, why=why))
            return postgres.caution()

    # A download on the event loop would make the worker miss its heartbeats.
    return await asyncio.to_thread(inspect)


def _require_version(checks_digest: str) -> None:
    if versions()["checks"] != checks_digest:
        text = N_(
            "A worker is running a different version of the course. Install the same version on every "
            "worker and restart them."
        )
        raise NotJudged(_(text))


def _run_jobs(run_id: str, jobs: list[Job], private_files: dict[str, bytes], checks_digest: str) -> list[Judged]:
    _require_version(checks_digest)  # The worker may have joined after the initial check.
    with _lock:
        if run_id not in _runs:
            _runs[run_id] = _WorkerRun(run_id, private_files)
        run = _runs[run_id]
        run.acquire()
    try:
        jobs = [replace(job, settings=replace(job.settings, private_dir=str(run.folder))) for job in jobs]
        return run.judges.run(jobs)
    finally:
        with _lock:
            run.release()


class _WorkerRun:
    """One grading run's judges and private files. Runs can't share judges, because private checks stay loaded."""

    def __init__(self, run_id: str, private_files: dict[str, bytes]) -> None:
        self._run_id = run_id
        self._active_tasks = 0
        self._idle_timer: threading.Timer | None = None
        self.judges = Processes(distributed.get_worker().state.nthreads)
        self.folder = folders.make("stage")
        for name, data in private_files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_bytes(data)

    def acquire(self) -> None:
        self._active_tasks += 1
        if self._idle_timer is not None:
            self._idle_timer.cancel()

    def release(self) -> None:
        self._active_tasks -= 1
        if not self._active_tasks:
            self._idle_timer = threading.Timer(IDLE_S, self._close_if_idle)
            self._idle_timer.daemon = True
            self._idle_timer.start()

    def _close_if_idle(self) -> None:
        with _lock:
            if self._active_tasks or _runs.get(self._run_id) is not self:
                return
            del _runs[self._run_id]
        self.judges.close()
        shutil.rmtree(self.folder, ignore_errors=True)
