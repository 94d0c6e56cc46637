"""The server's side of grading and submitting: the latest job for each exercise, and the worker that runs them.

A job belongs to the server, so it finishes without the browser or the kernel, and any tab can follow it.
"""

import asyncio
import contextlib
import json
import os
import sys
import uuid
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from autograder.lab import Json
from faultlab.i18n import _, language

IDLE_S = 30 * 60  # An idle worker exits to free its memory. The sidebar asks for a new one when the learner is back.
EVENT_BYTES_MAX = 128 * 2**20  # An event is one line, and asyncio's default limit for a line is 64 KiB.
LONG_POLL_S = 0.3  # The sidebar sends Cancel between two polls, so this can't be much longer.
WORKER_COMMAND = (sys.executable, "-P", "-m", "autograder.lab.worker")


@dataclass
class Job:
    """One request to the worker, and its `events` so far. The last has an `end` key; `worker.py` lists them."""

    action: str
    name: str
    language: str
    options: Json = field(default_factory=dict)  # the action's keyword arguments
    id: str = field(default_factory=lambda: uuid.uuid4().hex)
    events: list[Json] = field(default_factory=list)
    is_canceled: bool = False
    has_news: asyncio.Event = field(default_factory=asyncio.Event)

    @property
    def has_ended(self) -> bool:
        return bool(self.events) and "end" in self.events[-1]


class Jobs:
    """A course's job queue. One worker process runs the jobs, one at a time."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._latest: dict[str, Job] = {}  # by exercise
        self._running: Job | None = None
        self._worker_lock = asyncio.Lock()
        self._tasks: set[asyncio.Task[None]] = set()
        self._worker: Any = None  # an asyncio process with both pipes, or None
        self._prepared: set[str] = set()  # the exercises that the current worker was asked to prepare
        self._idle_timer: asyncio.TimerHandle | None = None

    def prepare(self, name: str) -> None:
        """Get a worker ready for this exercise, so that a click doesn't have to wait for its imports."""
        if name not in self._prepared:
            self._prepared.add(name)
            self._enqueue(Job("prepare", name, language()))

    def start(self, action: str, name: str, **options: Any) -> None:
        """Grade or submit. This supersedes a running job, which may have read an older version of the notebook."""
        self.cancel(name)
        self._latest[name] = Job(action, name, language(), options)
        self._enqueue(self._latest[name])

    def cancel(self, name: str) -> None:
        """Stop the exercise's job, unless it's already writing its result."""
        job = self._latest.get(name)
        if job is None or job.has_ended:
            return
        job.is_canceled = True
        if job is self._running:
            self._dismiss_worker()
        else:
            job.events.append({"end": "canceled"})

    def status(self, name: str, job_id: object = None, seen: object = 0) -> Json:
        """Return the state of the exercise's latest job, and if that's `job_id`, its events after the first `seen`."""
        job = self._latest.get(name)
        if job is None:
            return {"job": None, "running": False, "events": []}
        events = job.events[seen:] if job_id == job.id and isinstance(seen, int) else []
        return {"job": job.id, "running": not job.has_ended, "events": events}

    async def wait_for_event(self, name: str, job_id: object, seen: object) -> None:
        """Briefly hold a poll that would return nothing, because frequent polling takes CPU from the judges."""
        job = self._latest.get(name)
        if job and job.id == job_id and seen == len(job.events) and not job.has_ended:
            job.has_news.clear()
            with contextlib.suppress(TimeoutError):
                await asyncio.wait_for(job.has_news.wait(), LONG_POLL_S)

    def _enqueue(self, job: Job) -> None:
        task = asyncio.create_task(self._run(job))
        self._tasks.add(task)  # asyncio holds only a weak reference
        task.add_done_callback(self._tasks.discard)

    async def _run(self, job: Job) -> None:
        async with self._worker_lock:
            if job.is_canceled:
                return
            if self._idle_timer:
                self._idle_timer.cancel()
            # NotImplementedError comes from Jupyter's event loop on Windows, which can't start processes.
            with contextlib.suppress(OSError, ValueError, NotImplementedError):
                await self._run_in_worker(job)
            self._running = None
            # These are rare, so don't keep a worker for each student on a hub. An unended job leaves it unusable.
            if job.action in ("submit", "stress") or not job.has_ended:
                self._dismiss_worker()
            if not job.has_ended:
                message = _("The grader stopped unexpectedly. Your notebook is saved, so you can try again.")
                if sys.platform == "win32":
                    message = _("Grading needs Linux or macOS. Your notebook is saved; on Windows, grade it in WSL.")
                job.events.append({"end": "canceled"} if job.is_canceled else {"end": "failed", "message": message})
            self._idle_timer = asyncio.get_running_loop().call_later(IDLE_S, self._dismiss_worker)

    async def _run_in_worker(self, job: Job) -> None:
        if self._worker is None or self._worker.returncode is not None:
            self._worker = await asyncio.create_subprocess_exec(
                *WORKER_COMMAND,
                cwd=self._root,
                env={**os.environ, "FAULTLAB_ROOT": str(self._root)},
                stdin=asyncio.subprocess.PIPE,
                stdout=asyncio.subprocess.PIPE,
                limit=EVENT_BYTES_MAX,
                start_new_session=True,  # so that Ctrl+C in the server's terminal can't interrupt a write
            )
        if job.is_canceled:
            return
        self._running = job
        worker = self._worker  # canceling resets the attribute
        request = {"action": job.action, "name": job.name, "language": job.language, "options": job.options}
        worker.stdin.write(json.dumps(request).encode() + b"\n")
        while not job.has_ended and (line := await worker.stdout.readline()):
            job.events.append(json.loads(line))
            job.has_news.set()

    def _dismiss_worker(self) -> None:
        if self._worker is not None:
            self._worker.stdin.close()  # the worker's signal to exit
        self._worker = None
        self._prepared.clear()
