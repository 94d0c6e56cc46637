"""`faultlab report`: a page of a learner's work that can be shown to others, and a PDF of it.

1. The notebook runs as `faultlab check` runs it. For an assignment with a panel (`EXHIBITS`) it runs once more, with
   all of the course at hand: the panel is made of the learner's objects, and what it shows is recorded.
   For one with plans it also runs once more, to get their values. The payment drill is never rerun.
2. What does not run stops nothing. The page says what it was.
3. The page is one file that needs neither Python nor a network. A browser that is there already prints it.
4. A file that is not as this command left it is somebody's work: it is moved to `work/kept/` before another takes its
   place.
"""

from __future__ import annotations

import json
import secrets
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from autograder.grades.final_grade import CAPSTONE, LEDGER
from autograder.judge import confined
from autograder.judge.runner import Cell, Limits, judge_cells
from autograder.reports import pdf, portfolio_capstone, portfolio_page
from autograder.reports.portfolio_capstone import Work
from autograder.reports.portfolio_drill import NoResult, saved_drill
from autograder.reports.portfolio_plans import PLANS
from autograder.reports.portfolio_texts import PROBLEMS
from autograder.sandbox import Limits as Bounds
from autograder.submissions import sanitize
from autograder.submissions.files import digest, notebook_named
from autograder.submissions.notebook_cells import without_snippets
from autograder.workflow import learner
from autograder.workflow.check import Checked, cells_of, original_of, run_notebook
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
from faultlab.authoring import badge
from faultlab.checks.judging.card import GRADER_ERROR, NOT_HERE
from faultlab.i18n import N_, _, language, ngettext, speaking
from faultlab.widgets.kit.page import Recording, page

# What was written here, by name: digests of the files.
WRITTEN = ".written.json"
# The combined report has its own file name, so that a report on one half doesn't replace it.
BOTH_HALVES = "capstone"
# A recording is one message, and takes as long as all scenarios of its panel.
RECORDING = Bounds(output_bytes=16 << 20, line_bytes=64 << 20)
RECORDING_S = 60.0


@dataclass(frozen=True)
class Exhibit:
    """How the work on an assignment is shown.

    `recordings` is an expression for recordings of a panel of this topic: as it is with the learner's objects, and, for
    comparison, as it was before. `own("name")` is what the learner calls so, or None. `documents` are drawn in the
    place of their data: by the id of their cell the learner's name for them, and the function of
    `faultlab.checks.exercises.bank.documents` that draws them.
    """

    topic: str
    recordings: str
    documents: Mapping[str, tuple[str, str]] = field(default_factory=dict)
    title: str = ""
    about: str = ""


PARTS = ("PaymentBreaker", "database_retry", "BULKHEADS", "RECOVERY", "CAP", "CONSISTENCY")
EXHIBITS = {
    CAPSTONE: Exhibit(
        "bank",
        f"bank.recorded(resilience.my_bank(*map(own, {PARTS})))",
        documents={
            "documents-parts": ("ARCHITECTURE", "draw_architecture"),
            "documents-steps": ("RUNBOOK", "show_runbook"),
            "documents-plan": ("TESTS", "show_tests"),
        },
        title=N_("An online bank for 500,000 customers"),
        about=N_(
            "The simulator ran each failure twice: with the naive design, and with the author's. Each run is a "
            "15-minute stress test at 10,000 requests per second that moves about $80 million, eight times the bank's "
            "normal daily volume, so the dollar amounts are far larger than they would be under everyday load."
        ),
    )
}

EXERCISE = N_("This report shows the author's solution to a course exercise.")
# Runs after the learner's cells, and prints one line.
ASK = """
def _faultlab_asked(own):
    from faultlab import i18n, widgets
    from faultlab.checks import resilience
    from faultlab.widgets.bank import recorded as bank
    from faultlab.widgets.kit.page import record
    i18n.use_language({language!r})
    return {expression}
print({mark!r} + __import__("json").dumps(_faultlab_asked(globals().get), default=repr, skipkeys=True))
"""
# The same for plain data, which needs nothing from the course.
ASK_FOR_DATA = """
def _faultlab_asked(own):
    import json
    plain = lambda value: sorted(value, key=str) if isinstance(value, (set, frozenset)) else str(value)
    return json.dumps({expression}, default=plain, skipkeys=True)
print({mark!r} + _faultlab_asked(globals().get))
"""


def write_report(course: Course, notebook: str | None, name: str = "", limits: Limits | None = None) -> Iterator[str]:
    """Make the page and the PDF; yields a line for each, and for what the reader should know.

    `notebook` is a path or an assignment's name. The default is each half of the capstone that the learner has.
    """
    paths = _notebooks(course, notebook)
    runs = {assignment: run_notebook(course, path, limits) for assignment, path in paths.items()}
    for assignment, checked in runs.items():
        verdicts = checked.judgement.verdicts.values()
        if unchecked := sum(verdict.status in (GRADER_ERROR, NOT_HERE) for verdict in verdicts):
            yield ngettext(
                "{n} check couldn't run. For details, run `faultlab check {path}`.",
                "{n} checks couldn't run. For details, run `faultlab check {path}`.",
                unchecked,
                path=shlex.quote(course.shown(paths[assignment])),
            )
    # With both halves, the design gives the report its language.
    first = next(iter(runs))
    page_language = sanitize.language_of(runs[first].notebook)
    with speaking(page_language):
        works = {one: _work(course, one, checked, limits or Limits()) for one, checked in runs.items()}
    if LEDGER in works and works[LEDGER].started:
        try:
            drill = saved_drill(sanitize.read(paths[LEDGER].read_bytes()), runs[LEDGER].notebook["cells"])
            works[LEDGER] = replace(works[LEDGER], drill=drill)
        except NoResult as problem:
            yield _(
                "{path}: {problem} To include the drill in the report, run its cell and save the notebook.",
                path=course.shown(paths[LEDGER]),
                problem=problem,
            )
    with speaking(page_language):
        text = _page(works, name)
    target = course.work / "reports" / f"{first if len(runs) == 1 else BOTH_HALVES}.html"
    yield from put(course, target, text.encode())
    if printed := pdf.printed(target):
        yield from put(course, target.with_suffix(".pdf"), printed)
    else:
        yield _(
            "Couldn't create the PDF because no working Chromium, Chrome, or Edge was found. Install one, or "
            "open the HTML report and print it to PDF."
        )


def _notebooks(course: Course, notebook: str | None) -> dict[str, Path]:
    """The notebooks to report on, by assignment."""
    if notebook and (notebook not in course.assignments() or Path(notebook).exists()):
        path = learner.find_notebook(course, notebook)
        return {original_of(course, path).stem: path}
    names = [notebook] if notebook else [CAPSTONE, LEDGER]
    if found := {name: own for name in names if (own := notebook_named(course.work / name, name))}:
        return found
    if course.role == "student":
        course.released(names[0])
    text = N_("{path} doesn't exist. Run `faultlab fetch {name}` to get the assignment.")
    raise CourseError(_(text, path=course.shown(course.work / names[0] / f"{names[0]}.ipynb"), name=names[0]))


def made(course: Course, assignment: str, checked: Checked, name: str, limits: Limits) -> str:
    """The page of one assignment, in the language in use."""
    return _page({assignment: _work(course, assignment, checked, limits)}, name)


def _work(course: Course, assignment: str, checked: Checked, limits: Limits) -> Work:
    exhibit = EXHIBITS.get(assignment)
    # The checks run without the course's panels and servers, so an experiment can fail here yet work in the notebook.
    code = [cell for cell in checked.notebook["cells"] if cell["cell_type"] == "code"]
    errors = {at: why for at, why in checked.judgement.errors.items() if "nbgrader" in code[at]["metadata"]}
    shown = Shown(troubles=errors | checked.judgement.skipped)
    if exhibit:
        shown = exhibited(exhibit, checked, limits)
    starters = _starters(course, assignment)
    drawn = {**shown.drawn, **_plans(checked, starters, limits)}
    title, found = portfolio_page.sections(checked, shown.troubles, drawn, released(course, assignment), starters)
    if not exhibit:
        return Work(title or assignment, _(PROBLEMS.get(assignment, EXERCISE)), found)
    replay = [without_quiz(recording) for recording in shown.recordings[:1]]
    controls = [control for recording in replay for control in recording.spec["controls"]]
    components = {control["label"]: control["value"] for control in controls if control["kind"] == "toggle"}
    return Work(
        _(exhibit.title), _(exhibit.about), found, replay, shown.missing, withstands(*shown.recordings), components
    )


def _page(works: Mapping[str, Work], name: str) -> str:
    first, bank, ledger = next(iter(works.values())), works.get(CAPSTONE), works.get(LEDGER)
    title = portfolio_capstone.title_of(bank, ledger) if bank or ledger else first.title

    def body(panels: list[str]) -> str:
        values: dict[str, Any] = {"title": title, "name": name, "address": badge.public_address()}
        values |= {"panel": "".join(panels), "demanded": demanded(first.comparison)}
        if bank or ledger:
            return portfolio_capstone.body(bank, ledger, **values)
        values |= {"about": first.about, "sections": first.sections, "missing": first.missing}
        return portfolio_page.body(withstands=first.comparison, **values)

    replay = first.replay if first.started else ()
    return page(f"{title} · {name}" if name else title, replay, body, portfolio_page.style())


def _starters(course: Course, assignment: str) -> dict[str, set[str]]:
    """The lines that each cell came with, in either language."""
    lines: dict[str, set[str]] = {}
    for notebook in course.released_versions(assignment, assignment):
        for cell in notebook["cells"]:
            source = "".join(cell["source"])
            lines.setdefault(portfolio_page.cell_name(cell), set()).update(map(str.strip, source.split("\n")))
    return lines


def _plans(checked: Checked, starters: Mapping[str, set[str]], limits: Limits) -> dict[str, str]:
    """The tables of each cell that defines a plan."""
    cells = {name: cell for cell in checked.notebook["cells"] if (name := portfolio_page.cell_name(cell)) in PLANS}
    if not cells:
        return {}
    asked = [f"list(map(own, {[plan.name for plan in PLANS[name]]}))" for name in cells]
    *values, _troubles = answers(asked, checked, limits, course=False)
    return {
        name: portfolio_page.tabulated(cell, value, starters.get(name, ()))
        for (name, cell), (value, _why) in zip(cells.items(), values, strict=True)
    }


def released(course: Course, assignment: str) -> set[str]:
    """The texts of the assignment's cells, as they come in either language."""
    cells = [cell for notebook in course.released_versions(assignment, assignment) for cell in notebook["cells"]]
    return {"".join(cell["source"]).strip() for cell in cells}


@dataclass(frozen=True)
class Shown:
    """What the learner's objects gave: recordings of the panel (as it is, as it was before), or why there are none; by
    the id of a cell what was drawn of it, by the position of a cell why it did not run to its end."""

    recordings: Sequence[Recording] = ()
    missing: str = ""
    drawn: Mapping[str, str] = field(default_factory=dict)
    troubles: Mapping[int, str] = field(default_factory=dict)


def exhibited(exhibit: Exhibit, checked: Checked, limits: Limits) -> Shown:
    """Run the notebook once more, and ask for the panel and the documents."""
    recordings = f"[one.to_json() for one in {exhibit.recordings}]"
    asked = [recordings, *(f"own({name!r})" for name, _draw in exhibit.documents.values())]
    (recorded, why), *data, troubles = answers(asked, checked, limits)
    try:
        found = [Recording.from_json(text, exhibit.topic) for text in recorded or ()]
    except (ValueError, TypeError):
        found, why = [], _("the code returned no result")
    drawn = {
        cell: portfolio_page.drawn(draw, value)
        for (cell, (_name, draw)), (value, _why) in zip(exhibit.documents.items(), data, strict=True)
    }
    return Shown(found, _("Couldn't run the simulation: {what}", what=why) if why else "", drawn, troubles)


def answers(asked: Sequence[str], checked: Checked, limits: Limits, course: bool = True) -> list[Any]:
    """For each expression its value as plain data, and why there is none; last, why cells did not run to their end.

    Without `course`, the notebook runs as it does for the checks, so its panels and real servers don't start.
    """
    lost = checked.judgement.skipped
    # What never ended once is not waited for again; tests are not run here.
    cells = [
        Cell("" if i in lost or cell.grade_id else without_snippets(cell.source))
        for i, cell in enumerate(cells_of(checked.notebook))
    ]
    mark = secrets.token_hex(8)
    ask = ASK if course else ASK_FOR_DATA
    questions = [Cell(ask.format(language=language(), expression=one, mark=mark)) for one in asked]
    start = confined.starter(RECORDING, unsafe=True, files=checked.files, course=course)
    run = judge_cells([*cells, *questions], start, hidden=False, limits=replace(limits, cell_s=RECORDING_S))
    troubles = run.errors | run.skipped
    found: list[Any] = []
    for position in range(len(cells), len(cells) + len(asked)):
        printed = "".join(one.get("text", "") for one in run.outputs.get(position, []))
        try:
            found.append((json.loads(printed.partition(mark)[2].partition("\n")[0]), ""))
        except ValueError:
            found.append((None, troubles.get(position) or _("the code returned no result")))
    return [*found, {i: why for i, why in (troubles | lost).items() if i < len(cells)}]


def without_quiz(recording: Recording) -> Recording:
    """A panel without its predictions and its hints for the learner, paused at the end of each run."""
    presets = [preset | {"question": None, "watch": ""} for preset in recording.spec["presets"]]
    runs = [run | {"view": run["view"] | {"answers": {}, "rest_s": None}} for run in recording.runs]
    return replace(recording, spec=recording.spec | {"question": None, "presets": presets}, runs=runs)


def withstands(now: Recording | None = None, before: Recording | None = None) -> list[dict[str, Any]]:
    """For each scenario of a panel that has requirements, which of them are kept, and how it was before."""
    if now is None:
        return []
    was = {preset["name"]: view.get("requirements") for preset, view in before.scenarios()} if before else {}
    rows = []
    for preset, view in now.scenarios():
        told = view.get("requirements") or []
        earlier = was.get(preset["name"]) or [None] * len(told)
        cells = [one | {"before": old} for one, old in zip(told, earlier, strict=True)]
        row = {"name": preset["name"], "label": preset["label"], "notice": view.get("notice")}
        rows.append(row | {"requirements": cells})
    return [row for row in rows if row["requirements"]]


def demanded(rows: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """The requirements for the head of the table. One that is broken may say how, in the place of what is demanded."""
    columns = zip(*(row["requirements"] for row in rows), strict=True)
    return [next((one for one in column if one["kept"]), column[0]) for column in columns]


# ---------------------------------------------------------------- files


def put(course: Course, path: Path, data: bytes) -> Iterator[str]:
    """Write a file; yields where the one before it is kept, if that was somebody's work, and the path."""
    path.parent.mkdir(parents=True, exist_ok=True)
    written = path.with_name(WRITTEN)
    try:
        known = dict(json.loads(written.read_text(encoding="utf-8")))
    except (OSError, ValueError, TypeError):
        known = {}
    if path.exists() and known.get(path.name) != digest(path.read_bytes()):
        kept = learner.move_to_kept(course, path, path.suffix)
        yield _("Moved your previous copy to {path}.", path=course.shown(kept))
    # In the record before it is in its place: interrupted in between, the next run finds a file that it does not know.
    atomic_write(written, json.dumps(known | {path.name: digest(data)}))
    atomic_write(path, data)
    yield course.shown(path)
