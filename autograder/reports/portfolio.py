"""`faultlab report`: builds a shareable HTML page and PDF of a learner's work.

1. The notebook runs as it does for `faultlab check`. An assignment with a panel (`EXHIBITS`) runs again with the whole
   course available, to record that panel with the learner's objects. One with plans also runs again, to get their
   values. The payment drill is never rerun.
2. A cell that fails doesn't stop the report. The page shows the error.
3. The page is a single file that needs neither Python nor a network. An installed browser prints the PDF.
4. A report that has been edited since it was generated is moved to `work/kept/` rather than overwritten.
"""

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
from autograder.sandbox import Limits as SandboxLimits
from autograder.submissions import sanitize
from autograder.submissions.files import _read_json_object, digest, notebook_named
from autograder.submissions.notebook_cells import without_snippets
from autograder.workflow import learner
from autograder.workflow.check import Checked, cells_of, original_of, run_notebook
from autograder.workflow.course import Course, CourseError
from faultlab.atomic import atomic_write
from faultlab.authoring import badge
from faultlab.checks.judging.results.card import GRADER_ERROR, NOT_HERE
from faultlab.i18n import N_, _, language, ngettext, speaking
from faultlab.widgets.kit.page import Recording, page
from faultlab.workspace import kept

WRITTEN = ".written.json"  # has the digest of each generated file, to detect edits (rule 4)
# The combined report has its own file name, so that a report on one half doesn't replace it.
BOTH_HALVES = "capstone"
# Generous limits, because a recording runs all of a panel's scenarios and is printed as one line.
RECORDING = SandboxLimits(output_bytes=16 << 20, line_bytes=64 << 20)
RECORDING_S = 60.0


@dataclass(frozen=True)
class Exhibit:
    """How to present an assignment that has a panel.

    `recordings` is a Python expression that records the panel `topic` twice: with the learner's objects, and with the
    naive design. In it, `own("name")` is the learner's variable of that name, or None.

    `documents` lists the cells to render instead of showing their code. It maps a cell's ID to the learner's variable
    and the function in `faultlab.checks.documents` that draws it."""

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
# Runs after the learner's cells, and prints an expression's value as one line of JSON.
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
    """Write the page and the PDF, and yield their paths and any warnings.

    `notebook` is a path or an assignment's name. The default is each half of the capstone that the learner has."""
    paths = _notebooks(course, notebook)
    runs = {assignment: run_notebook(course, path, limits) for assignment, path in paths.items()}
    for assignment, checked in runs.items():
        verdicts = checked.judgement.verdicts.values()
        if unchecked := sum(1 for verdict in verdicts if verdict.status in (GRADER_ERROR, NOT_HERE)):
            yield ngettext(
                "{n} check couldn't run. For details, run `faultlab check {path}`.",
                "{n} checks couldn't run. For details, run `faultlab check {path}`.",
                unchecked,
                path=shlex.quote(course.shown(paths[assignment])),
            )
    first_assignment = next(iter(runs))  # with both halves, this is the design notebook
    page_language = sanitize.language_of(runs[first_assignment].notebook)
    with speaking(page_language):
        works = {assignment: _work(course, assignment, run, limits or Limits()) for assignment, run in runs.items()}
    if LEDGER in works and works[LEDGER].started:
        try:
            drill = saved_drill(sanitize.read(paths[LEDGER].read_bytes()), runs[LEDGER].notebook["cells"])
            works[LEDGER] = replace(works[LEDGER], drill=drill)
        except NoResult as problem:
            text = N_("{path}: {problem} To include the drill in the report, run its cell and save the notebook.")
            yield _(text, path=course.shown(paths[LEDGER]), problem=problem)
    with speaking(page_language):
        html = _page(works, name)
    stem = first_assignment if len(runs) == 1 else BOTH_HALVES
    target = course.work / "reports" / f"{stem}.html"
    yield from put(course, target, html.encode())
    if pdf_bytes := pdf.printed(target):
        yield from put(course, target.with_suffix(".pdf"), pdf_bytes)
    else:
        yield _(
            "Couldn't create the PDF because no working Chromium, Chrome, or Edge was found. Install one, or "
            "open the HTML report and print it to PDF."
        )


def _notebooks(course: Course, notebook: str | None) -> dict[str, Path]:
    if notebook and (notebook not in course.assignments() or Path(notebook).exists()):
        path = learner.find_notebook(course, notebook)
        return {original_of(course, path).stem: path}
    names = [notebook] if notebook else [CAPSTONE, LEDGER]
    if paths := {name: copy for name in names if (copy := notebook_named(course.work / name, name))}:
        return paths
    if course.role == "student":
        course.released(names[0])
    text = N_("{path} doesn't exist. Run `faultlab fetch {name}` to get the assignment.")
    raise CourseError(_(text, path=course.shown(course.work / names[0] / f"{names[0]}.ipynb"), name=names[0]))


def made(course: Course, assignment: str, checked: Checked, name: str, limits: Limits) -> str:
    """Return one assignment's page as HTML, in the current language."""
    return _page({assignment: _work(course, assignment, checked, limits)}, name)


def _work(course: Course, assignment: str, checked: Checked, limits: Limits) -> Work:
    exhibit = EXHIBITS.get(assignment)
    # Show errors only for the assignment's cells. Others may need panels or servers, which the checks run without.
    code_cells = [cell for cell in checked.notebook["cells"] if cell["cell_type"] == "code"]
    errors = {i: error for i, error in checked.judgement.errors.items() if "nbgrader" in code_cells[i]["metadata"]}
    rerun = exhibited(exhibit, checked, limits) if exhibit else Shown(troubles=errors | checked.judgement.skipped)
    starters = _starters(course, assignment)
    drawn = {**rerun.drawn, **_render_plans(checked, starters, limits)}
    title, sections = portfolio_page.sections(checked, rerun.troubles, drawn, released(course, assignment), starters)
    if not exhibit:
        return Work(title or assignment, _(PROBLEMS.get(assignment, EXERCISE)), sections)
    replay = [without_quiz(recording) for recording in rerun.recordings[:1]]
    controls = [control for recording in replay for control in recording.spec["controls"]]
    components = {control["label"]: control["value"] for control in controls if control["kind"] == "toggle"}
    work = Work(_(exhibit.title), _(exhibit.about), sections, replay=replay, missing=rerun.missing)
    return replace(work, comparison=withstands(*rerun.recordings), components=components)


def _page(works: Mapping[str, Work], name: str) -> str:
    first_work = next(iter(works.values()))
    bank, ledger = works.get(CAPSTONE), works.get(LEDGER)
    title = portfolio_capstone.title_of(bank, ledger) if bank or ledger else first_work.title

    def body(panels: list[str]) -> str:
        values: dict[str, Any] = {"title": title, "name": name, "address": badge.public_address()}
        values |= {"panel": "".join(panels), "demanded": demanded(first_work.comparison)}
        if bank or ledger:
            return portfolio_capstone.body(bank, ledger, **values)
        values |= {"about": first_work.about, "sections": first_work.sections, "missing": first_work.missing}
        return portfolio_page.body(withstands=first_work.comparison, **values)

    replay = first_work.replay if first_work.started else ()
    return page(f"{title} · {name}" if name else title, replay, body, portfolio_page.style())


def _starters(course: Course, assignment: str) -> dict[str, set[str]]:
    """Return the starter code's lines, in any language, by cell ID."""
    lines: dict[str, set[str]] = {}
    for notebook in course.released_versions(assignment, assignment):
        for cell in notebook["cells"]:
            source = "".join(cell["source"])
            lines.setdefault(portfolio_page.cell_name(cell), set()).update(map(str.strip, source.split("\n")))
    return lines


def _render_plans(checked: Checked, starters: Mapping[str, set[str]], limits: Limits) -> dict[str, str]:
    """Render the tables of each cell that defines a plan, by cell ID."""
    cells = {name: cell for cell in checked.notebook["cells"] if (name := portfolio_page.cell_name(cell)) in PLANS}
    if not cells:
        return {}
    expressions = [f"list(map(own, {[plan.name for plan in PLANS[name]]}))" for name in cells]
    *results, _cell_errors = answers(expressions, checked, limits, course=False)
    return {
        name: portfolio_page.tabulated(cell, value, starters.get(name, ()))
        for (name, cell), (value, _error) in zip(cells.items(), results, strict=True)
    }


def released(course: Course, assignment: str) -> set[str]:
    """Return the source of every cell in the released assignment, in any language."""
    cells = [cell for notebook in course.released_versions(assignment, assignment) for cell in notebook["cells"]]
    return {"".join(cell["source"]).strip() for cell in cells}


@dataclass(frozen=True)
class Shown:
    """The results of rerunning the notebook for an exhibit."""

    recordings: Sequence[Recording] = ()  # the learner's design, then the naive one
    missing: str = ""  # why there are no recordings
    drawn: Mapping[str, str] = field(default_factory=dict)  # rendered documents, by cell ID
    troubles: Mapping[int, str] = field(default_factory=dict)  # error messages, by the code cell's index


def exhibited(exhibit: Exhibit, checked: Checked, limits: Limits) -> Shown:
    """Rerun the notebook to record its panel and render its documents."""
    record_expression = f"[one.to_json() for one in {exhibit.recordings}]"
    expressions = [record_expression, *(f"own({name!r})" for name, _draw in exhibit.documents.values())]
    (recorded, error), *documents, cell_errors = answers(expressions, checked, limits)
    try:
        recordings = [Recording.from_json(text, exhibit.topic) for text in recorded or ()]
    except ValueError, TypeError:
        recordings, error = [], _("the code returned no result")
    drawn = {}
    for (cell_id, (_name, draw)), (value, _error) in zip(exhibit.documents.items(), documents, strict=True):
        drawn[cell_id] = portfolio_page._render_document(draw, value)
    missing = _("Couldn't run the simulation: {what}", what=error) if error else ""
    return Shown(recordings, missing=missing, drawn=drawn, troubles=cell_errors)


def answers(asked: Sequence[str], checked: Checked, limits: Limits, course: bool = True) -> list[Any]:
    """Rerun the notebook and evaluate the expressions in `asked`.

    Returns a (JSON value, error message) pair for each expression, followed by a dict of the cells' errors by index.
    Without `course`, the notebook runs as it does for the checks, so its panels and real servers don't start."""
    skipped = checked.judgement.skipped
    # Blank out the tests, and the cells that hung or crashed in the first run.
    cells = [
        Cell("" if index in skipped or cell.grade_id else without_snippets(cell.source))
        for index, cell in enumerate(cells_of(checked.notebook))
    ]
    marker = secrets.token_hex(8)  # tells a result apart from whatever the learner's code prints
    template = ASK if course else ASK_FOR_DATA
    queries = [Cell(template.format(language=language(), expression=expression, mark=marker)) for expression in asked]
    start_process = confined.starter(RECORDING, unsafe=True, files=checked.files, course=course)
    run = judge_cells([*cells, *queries], start_process, hidden=False, limits=replace(limits, cell_s=RECORDING_S))
    errors = run.errors | run.skipped
    results: list[Any] = []
    for position in range(len(cells), len(cells) + len(asked)):
        printed = "".join(output.get("text", "") for output in run.outputs.get(position, []))
        _before, _marker, after_marker = printed.partition(marker)
        try:
            results.append((json.loads(after_marker.partition("\n")[0]), ""))
        except ValueError:
            results.append((None, errors.get(position) or _("the code returned no result")))
    return [*results, {index: error for index, error in (errors | skipped).items() if index < len(cells)}]


def without_quiz(recording: Recording) -> Recording:
    """Remove a panel's predictions and hints, and pause it at the end of each run."""
    presets = [preset | {"question": None, "watch": ""} for preset in recording.spec["presets"]]
    runs = [run | {"view": run["view"] | {"answers": {}, "rest_s": None}} for run in recording.runs]
    return replace(recording, spec=recording.spec | {"question": None, "presets": presets}, runs=runs)


def withstands(now: Recording | None = None, before: Recording | None = None) -> list[dict[str, Any]]:
    """Return a row for each scenario with requirements, comparing the learner's design (`now`) with the naive one."""
    if now is None:
        return []
    baseline = {preset["name"]: view.get("requirements") for preset, view in before.scenarios()} if before else {}
    rows = []
    for preset, view in now.scenarios():
        requirements = view.get("requirements") or []
        naive_results = baseline.get(preset["name"]) or [None] * len(requirements)
        cells = [result | {"before": naive} for result, naive in zip(requirements, naive_results, strict=True)]
        row = {"name": preset["name"], "label": preset["label"], "notice": view.get("notice")}
        rows.append(row | {"requirements": cells})
    return [row for row in rows if row["requirements"]]


def demanded(rows: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return a requirement to head each column. Prefer one that was met: a missed one may not state its target."""
    columns = zip(*(row["requirements"] for row in rows), strict=True)
    return [next((cell for cell in column if cell["kept"]), column[0]) for column in columns]


def put(course: Course, path: Path, data: bytes) -> Iterator[str]:
    """Write a report file and yield its path. If the existing one was edited, move it aside first and say so."""
    path.parent.mkdir(parents=True, exist_ok=True)
    digests_path = path.with_name(WRITTEN)
    digests = _read_json_object(digests_path)
    if path.exists() and digests.get(path.name) != digest(path.read_bytes()):
        previous = kept.move(course.work, path, path.suffix)
        yield _("Moved your previous copy to {path}.", path=course.shown(previous))
    # After a crash between these writes, the next run takes the old file for an edited one, and keeps it.
    atomic_write(digests_path, json.dumps(digests | {path.name: digest(data)}))
    atomic_write(path, data)
    yield course.shown(path)
