"""On Binder nobody says in which language to open the course: the page that a README's badge opens does.

`postBuild` links this file to where Jupyter looks for its user's settings. When a page of the course is opened, the
assignment list offers the exercises in that page's language, and so do programs that are started from then on.
JupyterLab's menus follow it too.
"""

from __future__ import annotations

import os
import re
import shutil
from functools import wraps
from pathlib import Path

from jupyterlab_server.handlers import LabHandler

from autograder.workflow.course import Course
from faultlab.i18n import LANGUAGES, default_language
from faultlab.workspace.interface_language import follow_course_language

PAGE = re.compile(rf"/tree/course/({'|'.join(LANGUAGES)})/")


def offer_in(language: str) -> None:
    """Put the exercises in `language` where `postBuild` released them. nbgrader itself would take seconds to do it."""
    os.environ["FAULTLAB_LANGUAGE"] = language
    course = Course()
    released = Path(course.config.Exchange.root, course.config.CourseDirectory.course_id, "outbound")
    for name in course.assignments():
        # The files have the same names in both languages.
        shutil.copytree(course.released(name, language), released / name, dirs_exist_ok=True)


def follow_the_reader(handler: type[LabHandler]) -> None:
    """Let the pages that `handler` shows decide on the language."""
    show = handler.get

    @wraps(show)
    def get(self: LabHandler, mode: str | None = None, workspace: str | None = None, tree: str | None = None) -> None:
        show(self, mode, workspace, tree)
        page = PAGE.match(tree or "")
        if page and page[1] != default_language():
            offer_in(page[1])
            follow_course_language()

    handler.get = get


follow_the_reader(LabHandler)
