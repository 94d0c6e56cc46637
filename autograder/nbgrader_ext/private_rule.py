"""When private checks and seeds run: only once no one can submit without a penalty, since feedback reveals them.

Without a due date, a shared exchange never gets to that point. On a private one they run at once, because no page
reaches a student until the instructor sends it.
"""

import contextlib
import datetime
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

from traitlets.config import Config

from autograder.grades import calendar, syllabus
from autograder.grades.private_tests import PrivateTests
from autograder.judge.job import Settings
from autograder.nbgrader_ext import grades, publishing
from faultlab.checks.judging import custom, registry
from faultlab.checks.judging.test_cells import NotATest, parse_test


def tests_for(stored: PrivateTests, settings: Settings, test_sources: Iterable[str]) -> PrivateTests:
    """Return `stored` with the loaded private checks and seeds that extend the checks in these test cells."""
    called = set()
    for source in test_sources:
        with contextlib.suppress(NotATest):
            called.add(parse_test(source)[0])
    extensions = {check.name for name in called for check in registry.below(name)}
    checks = extensions - called - custom.origins().keys() if settings.private_dir else set()
    seeded = {"*", *called, *extensions} if called else set()
    seeds = {name: numbers for name, numbers in settings.seeds.items() if name in seeded and numbers}
    return replace(stored, checks=sorted(checks), seeds=seeds)


def withheld_until(config: Config, assignment: str) -> datetime.datetime | None:
    """Return when private tests may run, or None if they may now. That's `datetime.max` if a due date is missing."""
    rules = syllabus.load(Path(config.CourseDirectory.root, syllabus.FILE))
    rows = [grade.notebook.row for grade in grades.of_class(config, config.CourseDirectory.db_url, assignment).grades]
    deadlines = [row["duedate"] + (row["extension"] or datetime.timedelta()) for row in rows if row["duedate"]]
    if not deadlines:
        return datetime.datetime.max if config.Faultlab.get("shared") else None
    last = max(deadlines)
    grace = datetime.timedelta(minutes=rules.late.grace_minutes if rules.late else 0)
    closes = max(last + grace, calendar.add_days(last, rules._free_days_limits.get(assignment, 0), rules.timezone))
    return closes if publishing.now() <= closes else None
