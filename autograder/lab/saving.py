"""The server's side of saving, at `<base URL>/faultlab/documents/<path>`. The browser's is `saving/autosave.js`.

Jupyter's own API writes a file in place, whatever it holds by then. The grader could read half of it, and another
writer's work could be lost. These writes replace the file atomically, and only if it's the version the browser expects.

    GET ?known=VERSION         the file's version, and its content if that isn't the known one
    PUT {content, replaces}    the new version, or none if the file has changed
    POST {content}             the path of a new copy in `work/kept/`
"""

import asyncio
import contextlib
import errno
import hashlib
import os
from collections import defaultdict
from collections.abc import Iterator
from contextvars import ContextVar
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from jupyter_core.utils import ensure_async
from jupyter_server.auth.decorator import authorized
from jupyter_server.base.handlers import APIHandler, path_regex
from jupyter_server.services.contents.fileio import FileManagerMixin
from jupyter_server.utils import url_path_join
from tornado import web

from autograder.lab import Json
from autograder.lab.save_history import STAMP, History
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import output_path
from faultlab.i18n import LANGUAGES
from faultlab.workspace import kept


@dataclass
class ConditionalWrite:
    """What a request expects of the file named `name`, and what came of it."""

    name: str
    expected_digest: str | None
    written_digest: str = ""
    is_stale: bool = False


# A contents manager passes nothing from its `save` down to the write, and extensions such as Jupytext come in between.
CURRENT_WRITE: ContextVar[ConditionalWrite | None] = ContextVar("current_write", default=None)
write_in_place = FileManagerMixin.atomic_writing


def digest_of(path: Path) -> str | None:
    try:
        return hashlib.sha256(path.read_bytes()).hexdigest()
    except FileNotFoundError:
        return None


def is_blank_copy(course: Course, path: Path, digest: str) -> bool:
    """Whether the file is an exercise exactly as it was released, as it is when the learner has started over."""
    try:
        return any(digest_of(course.released(path.parent.name, code) / path.name) == digest for code in LANGUAGES)
    except CourseError:
        return False


@contextlib.contextmanager
def write_conditionally(manager: Any, os_path: str, *arguments: Any, **options: Any) -> Iterator[IO[Any]]:
    path, write = Path(os_path), CURRENT_WRITE.get()
    if write is None or write.name != path.name:
        with write_in_place(manager, os_path, *arguments, **options) as file:
            yield file
        return
    # Renaming would replace a read-only file too.
    if path.exists() and not os.access(path, os.W_OK):
        raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), os_path)
    with output_path(path) as temporary:
        with write_in_place(manager, str(temporary), *arguments, **options) as file:
            yield file
        write.written_digest = digest_of(temporary) or ""
        # This is last, because other editors take no lock.
        write.is_stale = digest_of(path) != write.expected_digest
        if write.is_stale:
            raise InterruptedError(f"{path.name} changed during the save")


def install(server: Any, course_root: Path) -> None:
    FileManagerMixin.atomic_writing = write_conditionally
    route = url_path_join(server.base_url, f"faultlab/documents{path_regex}")
    state = {"course": Course(course_root.resolve()), "lock": asyncio.Lock(), "histories": defaultdict(History)}
    server.web_app.add_handlers(".*$", [(route, DocumentHandler, state)])


class DocumentHandler(APIHandler):
    auth_resource = "contents"

    def initialize(self, course: Course, lock: asyncio.Lock, histories: dict[str, History]) -> None:
        self.course, self.lock, self.histories = course, lock, histories

    @property
    def is_notebook(self) -> bool:
        return bool(self.get_argument("type") == "notebook")

    def describe(self, content: object = None) -> Json:
        """Return a model of the file for the contents manager."""
        kind = {"type": "notebook", "format": "json"} if self.is_notebook else {"type": "file", "format": "text"}
        return {**kind, "content": content}

    async def version_of(self, path: str) -> str | None:
        """A digest and a time, which for a notebook that Jupytext has paired with a script covers both."""
        manager = self.contents_manager
        if not manager.allow_hidden and await ensure_async(manager.is_hidden(path)):
            raise web.HTTPError(400, f"{path} is hidden")
        digest = await asyncio.to_thread(digest_of, Path(manager._get_os_path(path)))
        if digest is None:
            return None
        model = await ensure_async(manager.get(path, content=False))
        return f"{digest} {model['last_modified']}"

    @web.authenticated
    @authorized
    async def get(self, path: str) -> None:
        path = path.strip("/")
        async with self.lock:
            # The version is read first, so a write in between makes it look outdated rather than current.
            version, known = await self.version_of(path), self.get_argument("known", "")
            reply: Json = {"version": version}
            if version and version != known:
                model = await ensure_async(self.contents_manager.get(path, **self.describe(content=True)))
                reply["content"] = model["content"]
                history, digest = self.histories[path], version.split()[0]
                if self.is_notebook:
                    is_new = not known or is_blank_copy(self.course, Path(path), digest)
                    reply |= history.record_read(model["content"], digest, was_open=not is_new)
                else:
                    reply |= history.text_lineage(digest)
        self.set_header("Cache-Control", "no-store")
        self.finish(reply)

    @web.authenticated
    @authorized
    async def put(self, path: str) -> None:
        path, body = path.strip("/"), self.get_json_body()
        async with self.lock:
            is_current = await self.version_of(path) == body["replaces"]
            reply = await self.replace(path, body["replaces"], body["content"]) if is_current else {}
        self.finish(reply)

    async def replace(self, path: str, version: str | None, content: Any) -> Json:
        history = self.histories[path]
        stamp = history.next_stamp()
        if self.is_notebook:
            content["metadata"][STAMP] = stamp
        write = ConditionalWrite(Path(path).name, version and version.split()[0])
        token = CURRENT_WRITE.set(write)
        try:
            model = await ensure_async(self.contents_manager.save(self.describe(content), path))
        except web.HTTPError:
            if write.is_stale:
                return {}
            raise
        finally:
            CURRENT_WRITE.reset(token)
        history.record_file(write.written_digest, stamp, write.expected_digest)
        if self.is_notebook:
            history.record_write(content)
        return {"version": f"{write.written_digest} {model['last_modified']}", "savedAt": stamp}

    @web.authenticated
    @authorized
    async def post(self, path: str) -> None:
        async with self.lock:
            copy = kept.new_path(self.course.work, Path(path).name, Path(path).suffix)
            relative = copy.relative_to(Path(self.contents_manager.root_dir).resolve()).as_posix()
            await ensure_async(self.contents_manager.save(self.describe(self.get_json_body()["content"]), relative))
        self.finish({"path": relative})
