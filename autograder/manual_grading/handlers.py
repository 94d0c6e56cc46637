"""The HTTP API, at `<base URL>/faultlab/grading/<action>`. Every action is a POST with a JSON body."""

import asyncio
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from jupyter_server.auth.decorator import authorized
from jupyter_server.base.handlers import APIHandler
from jupyter_server.utils import url_path_join
from tornado import web
from traitlets.config import Config

from autograder import errors
from autograder.grades import score_log
from autograder.grades.enrollment import EnrollmentError
from autograder.manual_grading import labels
from autograder.nbgrader_ext import activation, settings
from autograder.workflow.course import Course, CourseError
from faultlab.i18n import _, language

ACTIONS = "overview|question|open|save|comments|leave|autograde|feedback"
OUTPUT_LINES_MAX = 20


def install(server: Any) -> None:
    """Add the API and tell the front end to show the view. Does nothing for students or outside a course."""
    try:
        config = activation.for_command(Path(server.root_dir), Config())
        if config is None or settings.role(config) == "student":
            return
    except settings.ConfigError as error:
        server.log.warning("%s", error)
        return
    route = url_path_join(server.base_url, f"faultlab/grading/({ACTIONS})")
    server.web_app.add_handlers(".*$", [(route, GradingHandler, {"root": Path(config.CourseDirectory.root)})])
    page_config = server.web_app.settings.setdefault("page_config_data", {})
    page_config["faultlabGrading"] = {"language": language(), "labels": labels.translated()}


class GradingHandler(APIHandler):
    """Serves the grading view's actions. Jupyter's base class checks the XSRF token of every POST."""

    # Whoever may edit the course's files may edit its grades.
    auth_resource = "contents"

    def initialize(self, root: Path) -> None:
        self.root = root

    @web.authenticated
    @authorized
    async def post(self, action: str) -> None:
        body = self.get_json_body() or {}
        if not isinstance(body, dict):
            raise web.HTTPError(400, "The body must be a JSON object.")
        grader = score_log.grader_name(self.current_user)
        status, result = await asyncio.to_thread(respond, self.root, action, body, grader)
        self.set_status(status)
        await self.finish(result)


def respond(root: Path, action: str, body: dict[str, Any], grader: str) -> tuple[int, dict[str, Any]]:
    course = Course(root)
    try:
        # Loading it through `Course` would set FAULTLAB_ROOT for the whole server, which may serve other courses.
        course.config = settings.load(root)
        course.require_staff()
        result = _dispatch(course, action, body, grader)
    except (CourseError, EnrollmentError, settings.ConfigError) as error:
        return 400, {"message": str(error)}
    except Exception as error:
        errors.keep(error, course.log)
        return 500, {"message": errors.of(error, course.database)}
    return (409 if "conflict" in result else 200), result


def _dispatch(course: Course, action: str, body: dict[str, Any], grader: str) -> dict[str, Any]:
    from autograder.manual_grading import actions, questions  # too slow for the server's startup

    def field(key: str) -> str:
        return str(body.get(key) or "")

    if action == "overview":
        return actions.overview(course)
    if action in ("autograde", "feedback"):
        return _run_command(course, "grade" if action == "autograde" else action, field("assignment"))
    question = questions.find_question(course, field("assignment"), field("notebook"), field("name"))
    if action == "question":
        return actions.describe(course, question)
    if action == "open":
        return actions.open_answer(course, question, field("view"), grader, field("student"), bool(body.get("advance")))
    if action == "comments":
        return actions.edit_comments(course, question, field("add"), field("remove"))
    if action == "leave":
        return actions.leave(course, question, field("view"))
    if not isinstance(grade := body.get("grade"), dict):
        raise CourseError(_("The request has no grade to save."))
    return actions.save(course, question, field("student"), field("version"), grade, grader)


def _run_command(course: Course, command: str, assignment: str) -> dict[str, Any]:
    """Run `faultlab` in its own process, because nbgrader's steps change the working directory and the logging."""
    course.released(assignment)
    process = subprocess.run(
        [sys.executable, "-P", "-m", "autograder.cli", command, assignment],
        cwd=course.root,
        env={**os.environ, "FAULTLAB_ROOT": str(course.root), "FAULTLAB_LANGUAGE": language()},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
    )
    lines = process.stdout.splitlines()
    if command == "feedback" and not process.returncode:
        # The command lists every page, which would bury its warnings.
        lines = [line for line in lines if not line.endswith(".html")]
        lines.append(_("Released the feedback for {name}.", name=assignment))
    output = "\n".join(lines[-OUTPUT_LINES_MAX:])
    if process.returncode:
        raise CourseError(output)
    return {"output": output}
