"""A course's own weights, dates, and grading rules, as the progress page shows them."""

from __future__ import annotations

import datetime
from collections.abc import Mapping

from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Cells
from faultlab.i18n import _, number


def syllabus_summary(syllabus: Syllabus, dues: Mapping[str, datetime.datetime | None]) -> tuple[list[Cells], list[str]]:
    """Return a table of the assignments and the rules that go with it. `dues` includes the learner's extensions."""
    scheme = syllabus.scheme
    columns = [
        [_("Assignment"), *scheme.cores],
        [_("Weight"), *("+" * scheme.is_extra(name) + number(scheme.worth(name), 1) for name in scheme.cores)],
        [_("Full credit at"), *(f"{number(100 * core, 1)}%" for core in scheme.cores.values())],
    ]
    for title, time_of in ((_("Release date"), syllabus.release_time), (_("Due date"), dues.get)):
        if any(times := [time_of(name) for name in scheme.cores]):
            columns.append([title, *(syllabus.local(time) if time else "–" for time in times)])
    rules = [_("Pass mark: {points} of 100.", points=number(scheme.pass_mark, 2))]
    if scheme.bonus:
        rules.append(_("Extra credit: up to {points}.", points=number(scheme.bonus, 1)))
    return list(zip(*columns, strict=True)), [" ".join(rules), *([str(syllabus.late)] if syllabus.late else [])]
