"""The HTTP API, at `<base URL>/faultlab/learner/<action>`. Every action is a POST with a JSON body.

A request can't name a student. The server acts as its own account, and only a solo learner's server ever grades.
"""

import asyncio
from pathlib import Path
from typing import Any

from jupyter_server.auth.decorator import authorized
from jupyter_server.base.handlers import APIHandler
from jupyter_server.utils import url_path_join
from tornado import web
from traitlets.config import Config

from autograder import errors
from autograder.grades.enrollment import EnrollmentError
from autograder.grades.syllabus_file import SyllabusError
from autograder.lab import Json, actions, markers, opening, saving
from autograder.lab.jobs import Jobs
from autograder.nbgrader_ext import activation, settings
from autograder.workflow import learner
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import LANGUAGES, language, speaking

JOB_ACTIONS = ("prepare", "start", "status", "cancel")


def install(server: Any) -> None:
    """Add the API and switch the front end on. Does nothing unless the server's folder contains a course."""
    server_root = Path(server.root_dir).resolve()
    # A broken configuration file is reported by the first request, where the learner sees it.
    config = activation.for_command(Path(server.root_dir), Config(), problems=[])
    if config is None:
        return
    course_root = Path(config.CourseDirectory.root)
    if not course_root.resolve().is_relative_to(server_root):
        return
    prefix = "".join(f"{part}/" for part in course_root.resolve().relative_to(server_root).parts)
    server.web_app.settings.setdefault("page_config_data", {})["faultlabLearner"] = {
        "prefix": prefix,
        "folder": str(course_root),
        "role": settings.role(config),
        "language": language(),
    }
    any_action = "|".join([*actions.ACTIONS, *JOB_ACTIONS])
    route = url_path_join(server.base_url, f"faultlab/learner/({any_action})")
    state = {"root": course_root, "jobs": Jobs(course_root), "stress_jobs": Jobs(course_root)}
    server.web_app.add_handlers(".*$", [(route, LearnerHandler, state)])
    saving.install(server, course_root)
    opening.install(server, course_root, prefix)


class LearnerHandler(APIHandler):
    """Serves the learner's actions. Jupyter's base class checks the XSRF token of every POST."""

    auth_resource = "contents"

    def initialize(self, root: Path, jobs: Jobs, stress_jobs: Jobs) -> None:
        self.course, self.jobs, self.stress_jobs = Course(root), jobs, stress_jobs

    @web.authenticated
    @authorized
    async def post(self, action: str) -> None:
        body = self.get_json_body() or {}
        if not isinstance(body, dict):
            raise web.HTTPError(400, "The body must be a JSON object.")
        with speaking(body["language"] if body.get("language") in LANGUAGES else None):
            try:
                result = await self._respond(action, str(body.get("name", "")), body)
            except (CourseError, EnrollmentError, SyllabusError, settings.ConfigError) as error:
                self.set_status(400)
                result = {"message": str(error)}
            except web.HTTPError:
                raise
            except Exception as error:
                errors.keep(error, self.course.log)
                self.set_status(500)
                result = {"message": errors.of(error, self.course.gradebook)}
        self.finish(result)

    async def _respond(self, action: str, name: str, body: Json) -> Json:
        # Stress tests have their own queue, so that one can't delay a submission or be mistaken for a grade.
        jobs = self.stress_jobs if "stress" in body else self.jobs
        if action == "cancel":
            jobs.cancel(name)
        if action == "status":
            await jobs.wait_for_event(name, body.get("job"), body.get("seen"))
        if action in ("status", "cancel"):
            return jobs.status(name, body.get("job"), body.get("seen"))
        if action != "labels":
            # Letting `Course` load its config would set FAULTLAB_ROOT for a server that may serve other courses.
            self.course.config = await asyncio.to_thread(settings.load, self.course.root)
        if action in actions.ACTIONS:
            return await asyncio.to_thread(actions.ACTIONS[action], self.course, name, body)
        await self._run_job(action, name, body)
        return jobs.status(name)

    # Grading runs the notebook's code, so it takes the same permission as a kernel.
    @authorized("execute", "kernels")
    async def _run_job(self, action: str, name: str, body: Json) -> None:
        self.course.released(name)  # raises CourseError if it isn't released
        is_solo = self.course.role == "solo"
        markers.touch(self.course, markers.opened("exercise", name))
        if action == "start":
            self.stress_jobs.cancel(name)
        if action == "start" and "stress" in body:
            self.stress_jobs.start("stress", name, checks=body["stress"] if isinstance(body["stress"], list) else [])
        elif action == "start" and is_solo:
            first = body.get("first")  # the grade IDs of the step that the learner is on
            as_clicked = learner.notebook_texts(self.course, name)
            self.jobs.start("grade", name, as_clicked=as_clicked, first=first if isinstance(first, list) else [])
        elif action == "start":
            self.jobs.start("submit", name, as_clicked=learner.notebook_texts(self.course, name))
        elif is_solo:
            self.jobs.prepare(name)
