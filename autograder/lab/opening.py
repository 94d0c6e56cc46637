"""Updates an outdated exercise as JupyterLab loads it, so the learner never starts typing in the old version."""

import asyncio
import re
from pathlib import Path
from typing import Any

from jupyter_server.auth.decorator import authorized
from jupyter_server.services.contents.handlers import ContentsHandler
from jupyter_server.utils import url_escape, url_path_join
from tornado import web

from autograder import errors
from autograder.nbgrader_ext import settings
from autograder.workflow import updating
from autograder.workflow.course import Course


def install(server: Any, course_root: Path, prefix: str) -> None:
    """`prefix` is the course folder's path on the server. This route takes precedence over Jupyter's own."""
    notebook = rf"(?P<path>/{re.escape(url_escape(prefix))}work/(?!kept/)[^/]+/[^/]+\.ipynb)"
    route = url_path_join(server.base_url, "api/contents") + notebook
    server.web_app.add_handlers(".*$", [(route, ExerciseHandler, {"root": course_root})])


class ExerciseHandler(ContentsHandler):
    def initialize(self, root: Path) -> None:
        self.course = Course(root)

    @web.authenticated
    @authorized
    async def get(self, path: str = "") -> None:
        if self.get_query_argument("content", "1") == "1":
            await asyncio.to_thread(self.update, Path(path).parent.name)
        await super().get(path)

    def update(self, assignment: str) -> None:
        try:
            self.course.config = settings.load(self.course.root)
            if assignment in self.course.assignments():
                updating.update(self.course, assignment)
        except Exception as error:
            # The notebook must still open, and the grader migrates an outdated one anyway.
            errors.keep(error, self.course.log)
