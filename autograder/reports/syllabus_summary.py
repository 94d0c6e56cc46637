"""A course's own weights, dates, and grading rules for the progress page. The index describes only the defaults."""

import datetime
from collections.abc import Mapping

from autograder.grades.syllabus import Syllabus
from autograder.grades.text import Cells, aligned
from faultlab.i18n import _, number

# Due dates by assignment. These take precedence over the file's dates, because they may include an extension.
Dues = Mapping[str, datetime.datetime | None]


def lines(syllabus: Syllabus, dues: Dues) -> list[str]:
    return [] if syllabus.is_default else [aligned(*table(syllabus, dues)), *rules(syllabus), ""]


def table(syllabus: Syllabus, dues: Dues) -> tuple[list[Cells], str]:
    """Return a header row and one row per assignment, and each column's alignment ("<" or ">")."""
    scheme = syllabus.scheme
    prefixes = {name: "+" if scheme.is_extra(name) else "" for name in scheme.cores}
    weights = [prefix + number(scheme.worth(name), 1) for name, prefix in prefixes.items()]
    columns = [
        [_("Assignment"), *scheme.cores],
        [_("Weight"), *weights],
        [_("Full credit at"), *(f"{number(100 * fraction, 1)}%" for fraction in scheme.cores.values())],
    ]
    for title, times in (
        (_("Release date"), [syllabus.release_time(name) for name in scheme.cores]),
        (_("Due date"), [dues.get(name) or syllabus.due(name) for name in scheme.cores]),
    ):
        if any(times):
            columns.append([title, *(syllabus.local(time) if time else "–" for time in times)])
    return list(zip(*columns, strict=True)), "<>><<"[: len(columns)]


def rules(syllabus: Syllabus) -> list[str]:
    scheme = syllabus.scheme
    scoring = _("Passing score: {points} of 100.", points=number(scheme.pass_mark, 2))
    if scheme.bonus:
        scoring += " " + _("Extra credit: up to {points}.", points=number(scheme.bonus, 1))
    sentences = [scoring]
    if scheme._drop_lowest:
        names = ", ".join(name for name in scheme.cores if name in scheme._droppable)
        sentences.append(
            _("Lowest scores dropped: {count}, from among {names}.", count=scheme._drop_lowest, names=names)
        )
    return [*sentences, *syllabus._late_rules()]
