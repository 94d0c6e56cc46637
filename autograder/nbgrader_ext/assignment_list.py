"""A server extension that lets the Assignment List show other nbgrader courses next to a Faultlab course.

nbgrader uses one configuration for every course in the list. Ours would hide the others, or fetch them into `work/`.
"""

import os
from collections.abc import Callable
from functools import cache, wraps
from pathlib import Path
from typing import Any

from traitlets.config import Config

from autograder.context import override
from autograder.nbgrader_ext import activation


def _for_one_course(method: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(method)
    def run(self: Any, course_id: str | None = None, *args: Any, **kwargs: Any) -> Any:
        with override(activation.requested_course, course_id or activation.requested_course.get()):
            return method(self, course_id, *args, **kwargs)

    return run


def _with_other_courses(list_courses: Callable[[Any], Any]) -> Callable[[Any], Any]:
    @wraps(list_courses)
    def list_all(self: Any) -> Any:
        from nbgrader.exchange.default import Exchange

        ours = list_courses(self)
        with override(activation.requested_course, ""):  # any course but ours
            if not os.path.isdir(Exchange(config=self.load_config()).root):
                return ours
            others = list_courses(self)
        if not (ours["success"] and others["success"]):
            return ours
        return ours | {"value": list(dict.fromkeys([*ours["value"], *others["value"]]))}

    return list_all


@cache
def _patch() -> None:
    from nbgrader.server_extensions.assignment_list.handlers import AssignmentList

    from autograder.nbgrader_ext.patches import apply, replace

    apply()  # if nbgrader never loads our configuration, this is what keeps Formgrader from grading without it
    for name in ("list_assignments", "fetch_assignment", "fetch_feedback", "submit_assignment"):
        replace(AssignmentList, name, _for_one_course(getattr(AssignmentList, name)))
    replace(AssignmentList, "list_courses", _with_other_courses(AssignmentList.list_courses))


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]


def _load_jupyter_server_extension(server: Any) -> None:
    if activation.for_command(Path(server.root_dir), Config(), problems=[]) is not None:
        _patch()
