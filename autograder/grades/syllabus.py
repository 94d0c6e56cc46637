"""The course as `course.toml` defines it: assignments, dates, the late policy, weights, and the pass mark.

The file is optional, and so is each key. It's validated as a whole, so a mistake can't affect a grade.
"""

import datetime
import difflib
import math
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path

from autograder.grades import calendar, final_grade
from autograder.grades.final_grade import CAPSTONE, Scheme, Weight
from autograder.grades.syllabus_file import Table, read, suggestion
from faultlab.i18n import N_, _, number

FILE = "course.toml"
EXAMPLE = """\
# Your syllabus. Every setting is optional: remove the # in front of the ones you need.

# The assignments you teach, including your own. Their weights are scaled to add up to 100.
# use = [
#     "3.1-cap", "3.2-resilience", "3.3-backup", "3.4-disaster-recovery", "3.5-consensus",
#     "3.6-consistency", "3.7-controller-responder", "capstone-banking", "capstone-ledger",
# ]

# timezone = "America/New_York"  # for dates and late days
# pass_mark = 80                 # out of 100 course points
# full_credit = 80               # a chapter exercise earns its whole weight with this percentage
# max_bonus = 10                 # the limit on extra credit
# drop_lowest = 0                # how many of each student's lowest scores don't count

# [late]
# policy = "per_day"             # or "none" or "zero"
# percent_per_day = 10
# max_percent = 50
# grace_minutes = 15
# free_days = 0                  # late days without a penalty, for the whole course

# [assignments."3.2-resilience"]
# release = "2030-02-04 09:00"
# due = "2030-02-17 23:59"
# weight = 8

# [assignments."capstone-ledger"]
# extra_credit = true            # false makes it a regular assignment
# teams = false                  # true allows team submissions
"""
_DAY_S = 86_400


@dataclass(frozen=True)
class Late:
    """A late policy. "none" and "zero" are 0 and 100 percent per day."""

    percent_per_day: float
    max_percent: float = 100
    grace_minutes: float = 0

    def penalty(self, score: float, seconds_late: float, days: int | None = None) -> float:
        """Return the points to deduct from `score`. A day counts as soon as it starts.

        `days` is the number of late days on the course's calendar. Without it, every day has 24 hours."""
        if days is None:
            days = math.ceil(seconds_late / _DAY_S)
        percent = self._percent(seconds_late, days)
        if percent == 100:
            return max(0.0, score)  # unrounded, so that exactly zero is left
        return max(0.0, round(score * percent / 100, 6))

    def _percent(self, seconds_late: float, days: int) -> float:
        if seconds_late <= self.grace_minutes * 60:
            return 0.0
        return min(self.max_percent, self.percent_per_day * days)

    def __str__(self) -> str:
        if not (self.percent_per_day and self.max_percent):
            return _("There's no penalty for late work.")
        text = _(
            "Late work loses {percent}% of its score for each day or part of a day, up to {most}%.",
            percent=number(self.percent_per_day, 2),
            most=number(self.max_percent, 2),
        )
        if min(self.percent_per_day, self.max_percent) == 100:
            text = _("Late work gets a score of zero.")
        if grace := datetime.timedelta(minutes=self.grace_minutes):
            text += " " + _("Grace period: {time}.", time=str(calendar.Span(0, grace)))
        return text


@dataclass(frozen=True)
class Syllabus:
    """A validated `course.toml`. Times are naive UTC. `late` is None if the file leaves the policy to nbgrader."""

    scheme: Scheme = final_grade.DEFAULT
    late: Late | None = None
    timezone: datetime.tzinfo = datetime.UTC
    _used: frozenset[str] | None = None  # the `use` list and the exams, or None if the file has no `use`
    _releases: Mapping[str, datetime.datetime] = field(default_factory=dict)
    _dues: Mapping[str, datetime.datetime] = field(default_factory=dict)
    _teams: frozenset[str] = frozenset()
    _timezone_name: str = field(default="", compare=False)  # the `timezone` setting as written, or "" if there's none
    _exams: Mapping[str, float] = field(default_factory=dict)  # the maximum score of each assignment with no notebook
    _free_days: int = 0  # each student's late days without a penalty
    _free_days_limits: Mapping[str, int] = field(default_factory=dict)  # how many of them each notebook can take

    @property
    def is_default(self) -> bool:
        return self == Syllabus()

    def uses(self, name: str) -> bool:
        if name in final_grade._OPTIONAL:
            return name in self.scheme.cores
        return self._used is None or name in self._used

    def _offers(self, name: str, is_shared: bool) -> bool:
        """Whether an assignment can be opened. Without a `use` list or a shared exchange, optional ones can too."""
        is_for_self_study = name in final_grade._OPTIONAL and self._used is None and not is_shared
        return is_for_self_study or self.uses(name)

    def has_teams(self, name: str) -> bool:
        return name in self._teams

    def release_time(self, name: str) -> datetime.datetime | None:
        return self._releases.get(name)

    def due(self, name: str) -> datetime.datetime | None:
        return self._dues.get(name)

    def _late_rules(self) -> list[str]:
        rules = [str(self.late)] if self.late else []
        if self._free_days:
            rules.append(_("Free late days for the whole course: {days}.", days=self._free_days))
        if limits := [f"{name} ({days})" for name, days in self._free_days_limits.items() if days < self._free_days]:
            rules[-1] += " " + _("Limits by assignment: {limits}.", limits=", ".join(limits))
        return rules

    def local(self, time: datetime.datetime) -> str:
        return calendar.format_time(time, self.timezone)


def load(path: Path) -> Syllabus:
    """Read a `course.toml`, or return the default syllabus if there is none. Raises SyllabusError."""
    root = read(path)
    if root is None:
        return Syllabus()
    root.allow("use", "timezone", "pass_mark", "full_credit", "max_bonus", "drop_lowest", "late", "assignments")
    used = root.names("use")
    zone = root.timezone("timezone")
    available = _available(path.parent)
    exams = _exams(root.table("assignments"), available)
    if used is not None:
        used = [*used, *(name for name in exams if name not in used)]
    if available is not None:
        available.update(exams)
    tables = _assignment_tables(root, used, available)
    releases, dues = {}, {}
    for name, table in tables.items():
        table.allow(
            "release", "due", "weight", "full_credit", "extra_credit", "teams", "points", "droppable", "max_free_days"
        )
        if release := table.time("release", zone, default=datetime.time.min):
            releases[name] = release
        if due := table.time("due", zone, default=datetime.time(23, 59, 59)):
            dues[name] = due
        if release and due and due <= release:
            raise table.error("due", _("The due date must be after the release date."))
    late = _late_policy(root.table("late")) if "late" in root.values else None
    teams = frozenset(name for name, table in tables.items() if table.flag("teams", default=False))
    scheme = _with_drops(_scheme(root, tables, used), root, tables)
    free_days = root.table("late")._count("free_days", 0)
    return Syllabus(
        scheme=scheme,
        late=late,
        timezone=zone or datetime.UTC,
        _used=None if used is None else frozenset(used),
        _releases=releases,
        _dues=dues,
        _teams=teams,
        _timezone_name=root.values.get("timezone", ""),
        _exams=exams,
        _free_days=free_days,
        _free_days_limits=_free_days_limits(free_days, scheme, tables),
    )


def _available(folder: Path) -> set[str] | None:
    """Return the names of a course folder's assignments, or None for the exchange, which lacks unreleased ones."""
    if not (folder / "exercises").is_dir():
        return None
    notebooks = [*folder.glob("exercises/*/*/*.ipynb"), *folder.glob("build/source/*/*/*.ipynb")]
    source_names = {path.stem for path in folder.glob("solutions/*.md")}
    return {*final_grade._BUILT_IN, *source_names, *(path.parent.name for path in notebooks)}


def _exams(assignments: Table, available: set[str] | None) -> dict[str, float]:
    """Return each exam's maximum score. An exam is an assignment with a `points` setting instead of a notebook."""
    exams = {}
    for name, value in assignments.values.items():
        if not isinstance(value, dict) or "points" not in value:
            continue
        table = assignments.table(name)
        if name in (available or ()):
            raise table.error("points", _("This assignment's points come from its notebook. Remove this line."))
        if notebook := _misspelled_notebook(name, available or set()):
            problem = _("Unknown assignment {name!r}.", name=name) + " " + _("Did you mean {name}?", name=notebook)
            raise assignments.error(name, problem)
        if not re.fullmatch(r"\w[\w .-]{0,59}", name):
            raise assignments.error(name, _("Use up to 60 letters, digits, spaces, dots, and hyphens in the name."))
        for key in ("release", "teams", "max_free_days"):
            if key in value:
                raise table.error(key, _("This setting needs a notebook, so it can't be used with `points`."))
        exams[name] = table.number("points", 0, least=1)
    return exams


def _misspelled_notebook(name: str, available: set[str]) -> str | None:
    for notebook in difflib.get_close_matches(name.lower(), available, cutoff=0.9):
        # "quiz-2" isn't a misspelling of "quiz-1", but "3.3-resilience" is one of "3.2-resilience".
        differs_only_in_digits = re.sub(r"\d", "", notebook) == re.sub(r"\d", "", name)
        is_next_in_series = differs_only_in_digits and notebook not in final_grade._BUILT_IN
        has_extra_word = len(name) > len(notebook) + 2  # a typo adds at most two characters
        if not (is_next_in_series or has_extra_word):
            return notebook
    return None


def _assignment_tables(root: Table, used: list[str] | None, available: set[str] | None) -> dict[str, Table]:
    """Validate the assignments' names, and return a table, possibly empty, for each assignment in the course."""
    assignments = root.table("assignments")
    for name, value in assignments.values.items():
        # TOML reads [assignments.3.2-resilience] as a table "2-resilience" inside a table "3".
        subkey = next(iter(value), "") if isinstance(value, dict) else ""
        if name.isdigit() and subkey[:1].isdigit():
            text = N_('A name with a dot needs quotes: [assignments."{name}"].')
            raise assignments.table(name).error(subkey, _(text, name=f"{name}.{subkey}"))
    for name in [*(used or ()), *assignments.values]:
        if available is not None and name not in available:
            text = _("Unknown assignment {name!r}.", name=name) + " " + suggestion(name, available)
            if name in assignments.values:
                text += " " + _("If it's an exam without a notebook, add its maximum score, as in points = 10.")
            if used and name in used:
                raise root.error("use", text, item=name)
            raise assignments.error(name, text)
        if used is not None and name not in used:
            text = _("This assignment isn't listed in `use`. Add it there, or remove this table.")
            raise assignments.error(name, text)
    names = final_grade.EXERCISES if used is None else used
    return {name: assignments.table(name) for name in [*names, *assignments.values]}


def _scheme(root: Table, tables: Mapping[str, Table], used: list[str] | None) -> Scheme:
    max_bonus = root.number("max_bonus", final_grade.BONUS.points, most=100)
    full_credit = root.number("full_credit", 100 * final_grade.CORE, least=1, most=100)
    weights = {}
    for name, table in tables.items():
        is_built_in = name in final_grade.EXERCISES
        has_weight = "weight" in table.values
        is_chapter = name in final_grade._OPTIONAL or any(name in area.exercises for area in final_grade.AREAS)
        is_extra = table.flag("extra_credit", default=name == final_grade.LEDGER)
        weight = table.number("weight", final_grade.worth(name))
        if not (is_built_in or has_weight):
            text = _('Add a weight under [assignments."{name}"]. Use 0 if it shouldn\'t count.', name=name)
            if table.values or used is None:
                raise table.error("weight", text)
            raise root.error("use", text, item=name)
        if is_extra and name == CAPSTONE:
            raise table.error("extra_credit", _("{name} can't be extra credit.", name=name))
        if is_extra and has_weight and weight > max_bonus:
            raise table.error("weight", _("Extra credit can't exceed max_bonus, which is {most}.", most=max_bonus))
        if used is None and is_built_in and has_weight and name != final_grade.LEDGER and not is_extra:
            text = N_("Weights are relative, so list every assignment that counts in `use` at the top of the file.")
            raise table.error("weight", _(text))
        default_percent = full_credit if is_chapter else 100
        full_credit_fraction = table.number("full_credit", default_percent, least=1, most=100) / 100
        weights[name] = Weight(weight, full_credit_fraction, is_extra)
    if not any(weight.points for weight in weights.values() if not weight.is_extra):
        text = N_("The weights add up to 0. At least one assignment needs a weight above 0 and extra_credit = false.")
        for table in tables.values():
            if "weight" in table.values:
                raise table.error("weight", _(text))
        raise root.error("use", _(text))
    pass_mark = root.number("pass_mark", final_grade.PASSED_AT, least=1, most=final_grade.POINTS)
    return final_grade.scheme_of(weights, pass_mark, max_bonus)


def _with_drops(scheme: Scheme, root: Table, tables: Mapping[str, Table]) -> Scheme:
    droppable = set()
    for name, table in tables.items():
        can_drop = name != CAPSTONE and not scheme.is_extra(name) and scheme.worth(name) > 0
        is_homework = name != final_grade.LEDGER and "points" not in table.values
        if table.flag("droppable", default=can_drop and is_homework):
            if not can_drop:
                text = N_("Extra credit, assignments with a weight of 0, and {name} can't be dropped.")
                raise table.error("droppable", _(text, name=CAPSTONE))
            droppable.add(name)
    count = root._count("drop_lowest", 0)
    if not count:
        return scheme
    if count >= len(droppable):
        text = N_(
            "This must be less than the number of assignments that can be dropped, which is {count}. To include an "
            "exam, set its `droppable = true`."
        )
        raise root.error("drop_lowest", _(text, count=len(droppable)))
    return replace(scheme, _drop_lowest=count, _droppable=frozenset(droppable))


def _free_days_limits(free_days: int, scheme: Scheme, tables: Mapping[str, Table]) -> dict[str, int]:
    limits = {}
    for name, table in tables.items():
        # By default, optional work doesn't use up the days that a required assignment may need.
        is_required = scheme.worth(name) > 0 and not scheme.is_extra(name)
        limit = table._count("max_free_days", free_days if is_required else 0)
        if limit and not free_days:
            raise table.error("max_free_days", _("This setting requires free_days in the [late] table."))
        if free_days and "points" not in table.values:
            limits[name] = min(limit, free_days)
    return limits


def _late_policy(table: Table) -> Late:
    table.allow("policy", "percent_per_day", "max_percent", "grace_minutes", "free_days")
    policy = table.choice("policy", "per_day", "none", "zero")
    grace = table.number("grace_minutes", 0)
    if policy == "none" and table._count("free_days", 0):
        raise table.error("free_days", _('With policy = "none", every late day is already free. Remove this line.'))
    if policy != "per_day":
        for key in ("percent_per_day", "max_percent"):
            if key in table.values:
                raise table.error(key, _('This setting requires policy = "per_day".'))
        return Late(percent_per_day=100 if policy == "zero" else 0, grace_minutes=grace)
    if "percent_per_day" not in table.values:
        raise table.error("percent_per_day", _('Set percent_per_day, or set policy to "none" or "zero".'))
    percent_per_day = table.number("percent_per_day", 0, most=100)
    return Late(percent_per_day, max_percent=table.number("max_percent", 100, most=100), grace_minutes=grace)
