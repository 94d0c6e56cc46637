"""Releasing assignments."""

import re
from collections import Counter

import click

from autograder.cli.common import command, echo
from autograder.grades.text import aligned
from autograder.nbgrader_ext import publishing
from autograder.submissions.released_files import listed
from autograder.workflow import releasing, terms
from autograder.workflow.course import Course
from faultlab.i18n import N_, _

_FILES_SHOWN_MAX = 12


@command(
    N_(
        "Release assignments to students.\n\nPass an assignment name to release it now, or to update it after an "
        "edit. Without a name, this publishes course.toml, releases the assignments whose release dates have come, "
        "and shows the status of each one."
    )
)
@click.argument("assignment", required=False)
def release(assignment: str | None) -> None:
    course = Course()
    terms.require_finished(course)
    if course.role == "solo" and (shared_exchange := course.config.Faultlab.get("unclaimed")):
        text = N_(
            "This folder still uses its private exchange. To release to {path} instead, add c.Faultlab.role = 'staff' "
            "to nbgrader_config.py."
        )
        echo(_(text, path=shared_exchange), err=True)
    if assignment is None:
        for name in releasing.release_due(course):
            _announce(course, name)
        if states := list(releasing.states(course)):
            echo(aligned(states, "<<"))
        return
    is_update = (course.exchange / "outbound" / assignment).is_dir()
    for warning in releasing.release_now(course, assignment):
        echo(_("Warning: {what}", what=warning), err=True)
    _announce(course, assignment)
    if is_update:
        text = N_(
            "A student's copy is updated the next time they open it. For changed data files, they need to run "
            "`faultlab fetch {name} --again`."
        )
        echo(_(text, name=assignment))


def _announce(course: Course, assignment: str) -> None:
    echo(_("Released {name}.", name=assignment))
    names = list(publishing._supporting_files(course.exchange, assignment))
    if len(names) > _FILES_SHOWN_MAX:
        # Collapse each folder to one entry, such as "data/ (40)".
        counts = Counter(re.sub(r"/.*", "/", name, flags=re.DOTALL) for name in names)
        names = [f"{name} ({count})" if name.endswith("/") else name for name, count in counts.items()]
    if names:
        echo(_("Students also get: {names}", names=listed(names, _FILES_SHOWN_MAX)))
