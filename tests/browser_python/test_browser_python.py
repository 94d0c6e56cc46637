"""The site's own Python, without threads, processes and sockets: every chapter runs through, and checks judge there.

Node.js runs it here, as a browser does: with the packages of the built site, and no other.
"""

from __future__ import annotations

import json
import re
import subprocess
from itertools import cycle, islice
from pathlib import Path
from typing import Any

import pytest

from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from tests.notebooks.cells import required
from tests.sampling import THOROUGH
from tests.site import shared_site
from web import tools
from web.chapters import is_figure
from web.python import ON_DEMAND

REMOVE_JSPI = "delete WebAssembly.Suspending; delete WebAssembly.promising;"
HERE = Path(__file__).parent
CHAPTERS = sorted(path.stem for path in (build.ROOT / build.CHAPTERS).glob("*.md"))
# Takes ten seconds there, and its chapter has four others like it.
SEARCH = 'search_from(figure_8, Raft, "ABCDE"'
VALUE_CHECKS = [
    "for name in SUPPORTED: check_supported(name)",
    "for name in UNSUPPORTED: check_unsupported(name)",
    "check_names_and_identity()",
]
LOAD_CHECKS = """
import threading
import faultlab.checks.judging.cell
assert threading.Lock is faultlab.sim.lanes._StackLock
"""
DRILL = "from faultlab.live import kill_leaders\nprint(kill_leaders(dict))"
NO_POSTGRESQL = "from importlib.util import find_spec\nassert not find_spec('psycopg') and not find_spec('psutil')"
LOCKED = """
class Locked(CircuitBreaker):
    def __init__(self, *given, **named):
        super().__init__(*given, **named)
        self.mine = threading.Lock()

    def call(self, request):
        with self.mine:
            return super().call(request)
"""
ENDLESS = """
class Endless(CircuitBreaker):
    def call(self, request):
        while True:
            pass
"""
OVERLAPPING_CHECKS = [
    'check("breaker.unlocked", CircuitBreaker)',
    'check("breaker.races", CircuitBreaker)',
    'check("retry.s3_server", Retry, s3_retryable, POLICIES)',
    'check("breaker.unlocked", Locked)',
    'check("breaker.answers", Endless)',
]

pytestmark = pytest.mark.slow

Cell = dict[str, Any]


@pytest.fixture(scope="session")
def python(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder of the site with its Python."""
    (folder,) = shared_site(tmp_path_factory).glob("python-*")
    return folder


def ran(
    python: Path,
    folder: Path,
    notebooks: list[list[str]],
    jspi: bool = True,
    purpose: str = "notebook",
    start: str = "resume",
) -> list[Cell]:
    """The result of each cell. The notebooks run one after another in the same Python."""
    paths = []
    for number, sources in enumerate(notebooks):
        (folder / f"{number}.json").write_text(json.dumps(sources), encoding="utf-8")
        paths.append(f"/repository/{number}.json")
    node = tools.node_program()
    flags = [] if jspi else ["--import", f"data:text/javascript,{REMOVE_JSPI}"]
    script = HERE / ("page.py" if purpose == "page" else "cells.py")
    command = [node, *flags, "--no-warnings", HERE / "run.mjs", python, purpose, start, folder, script]
    done = subprocess.run([*map(str, command), *paths], capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, (done.stdout + done.stderr)[-3000:]
    return [json.loads(line) for line in done.stdout.splitlines()]


def is_run(cell: Any) -> bool:
    if cell.cell_type != "code" or "installed-only" in cell.metadata.get("tags", ()):
        return False
    # Figures need matplotlib, which isn't among the site's own files.
    return SEARCH not in cell.source and not is_figure(cell.source)


def ran_together(python: Path, folder: Path, groups: dict[str, list[list[str]]]) -> dict[str, list[Cell]]:
    """The results of each group of notebooks. They share one Python, because starting it takes several seconds."""
    cells = ran(python, folder, [notebook for group in groups.values() for notebook in group])
    counts = {name: sum(map(len, group)) for name, group in groups.items()}
    assert len(cells) == sum(counts.values())
    remaining = iter(cells)
    return {name: list(islice(remaining, count)) for name, count in counts.items()}


def solution(name: str) -> list[str]:
    """The code cells of an exercise's reference solution."""
    notebook = build.in_language(build.read_source(build.ROOT / ASSIGNMENTS / f"{name}.md"), "en")
    return [cell.source for cell in notebook.cells if cell.cell_type == "code"]


@pytest.fixture(scope="module")
def reading(python: Path, tmp_path_factory: pytest.TempPathFactory) -> dict[str, list[Cell]]:
    """What runs in a Python in which no check has run."""
    chapters = [
        [cell.source for cell in required(name, language) if is_run(cell)]
        for name, language in zip(CHAPTERS, cycle(["en", "ru"]), strict=False)
    ]
    values = [(HERE.parent / "values.py").read_text(encoding="utf-8"), *VALUE_CHECKS]
    return ran_together(python, tmp_path_factory.mktemp("reading"), {"values": [values], "chapters": chapters})


@pytest.fixture(scope="module")
def checking(python: Path, tmp_path_factory: pytest.TempPathFactory) -> dict[str, list[Cell]]:
    """What runs once a check has replaced the locks. The drill is first, so that it's imported only after that."""
    answers = [one for one in solution("3.2-resilience") if not one.startswith("check(") and "_panel(" not in one]
    groups = {
        "drill": [[LOAD_CHECKS, DRILL]],
        "ledger": [[NO_POSTGRESQL, *solution("capstone-ledger")]],
        "operations": [solution("3.8-operations")],
        "exercise": [[*answers, LOCKED, ENDLESS, *OVERLAPPING_CHECKS]],
    }
    return ran_together(python, tmp_path_factory.mktemp("checking"), groups)


def test_every_chapter_runs_through(reading: dict[str, list[Cell]]) -> None:
    cells = reading["chapters"]
    assert not [(cell["source"], cell["error"], cell["warned"]) for cell in cells if cell["error"] or cell["warned"]]
    assert any("from a recorded run" in cell["said"] or "показан сохранённый прогон" in cell["said"] for cell in cells)


def page_cells(name: str, language: str) -> list[str]:
    """A chapter's cells up to its first panel, or all of them in a thorough run, except those that download a wheel."""
    sources = [cell.source for cell in required(name, language) if is_run(cell)]
    sources = [source for source in sources if not any(f"import {package}" in source for package in ON_DEMAND)]
    first = next((number for number, source in enumerate(sources) if re.search(r"_(panel|drill)\(", source)), 0)
    return sources if THOROUGH else sources[: first + 1]


def test_the_snapshot_runs_chapters_without_downloading_the_standard_library(python: Path, tmp_path: Path) -> None:
    chapters = [page_cells(name, language) for name, language in zip(CHAPTERS, cycle(["ru", "en"]), strict=False)]
    cells = ran(python, tmp_path, chapters, purpose="page")
    views = [cell["view"] for cell in cells if cell["view"]]
    assert len(views) >= 10 and not [view["error"] for view in views if view.get("error")]
    assert not [cell for cell in cells if cell["error"]]


@pytest.mark.thorough
def test_the_snapshot_gives_the_same_answers_as_a_normal_start(python: Path, tmp_path: Path) -> None:
    """The normal start also simulates each panel's first view, which a page otherwise skips."""
    chapters = [page_cells(name, "ru") for name in CHAPTERS]
    resumed = ran(python, tmp_path, chapters, purpose="page")
    loud = [[f"# loud\n{source}" for source in sources] for sources in chapters]
    booted = ran(python, tmp_path, loud, purpose="page", start="boot")
    # The player gives each message a random ID.
    texts = [[re.sub(r'"id": "\w{12}"', "", json.dumps(cell["view"])) for cell in run] for run in (resumed, booted)]
    assert [cell["source"] for cell, one, other in zip(resumed, *texts, strict=True) if one != other] == []


def test_nodes_can_use_the_same_values_as_in_jupyter(reading: dict[str, list[Cell]]) -> None:
    assert [cell["error"] or None for cell in reading["values"]] == [None] * 4


def test_the_drill_shows_its_recording_after_a_check_has_replaced_the_locks(checking: dict[str, list[Cell]]) -> None:
    cells = checking["drill"]
    assert [cell["error"] for cell in cells] == ["", ""]
    assert "Your code didn't run" in cells[1]["said"]


def test_an_exercise_is_checked_with_calls_that_overlap(checking: dict[str, list[Cell]]) -> None:
    """A lock that is held during a request, an endless loop, and a server that a browser cannot start."""
    cells = checking["exercise"][-len(OVERLAPPING_CHECKS) :]
    assert [cell["shown"][0][0] for cell in cells] == ["✓", "✓", "–", "✗", "✗"], cells


def test_without_jspi_only_checks_with_overlapping_calls_are_skipped(python: Path, tmp_path: Path) -> None:
    """Safari lacks JavaScript Promise Integration."""
    sources = [source for source in solution("3.2-resilience") if "_panel(" not in source]
    cells = [cell for cell in ran(python, tmp_path, [sources], jspi=False) if cell["source"].startswith("check(")]
    signs = {cell["source"].split('"')[1]: cell["shown"][0][0] for cell in cells}
    assert set(signs.values()) == {"✓", "–"}
    skipped = {name for name, sign in signs.items() if sign == "–" and not name.endswith("_server")}
    assert skipped == {f"breaker.{rule}" for rule in ("probes", "unlocked", "races", "probe_race", "late")}


def test_each_cell_of_the_ledger_that_needs_postgresql_says_where_to_run_it(checking: dict[str, list[Cell]]) -> None:
    calls = ("scratch_database(", "demo(", "check(", "payment_drill(")
    cells = checking["ledger"]
    assert all(any(call in cell["source"] for cell in cells) for call in calls)
    for cell in cells:
        lines = "\n".join([cell["said"], cell["warned"], *cell["shown"]]).strip().splitlines()
        if any(call in cell["source"] for call in calls):
            # A card has its title above that line.
            assert len(lines) <= max(1, 2 * len(cell["shown"])) and "Binder" in lines[-1], cell
        # This one has to raise, because the rest of its cell uses the connection.
        assert bool(cell["error"]) == ("scratch_database(" in cell["source"]), cell


def test_the_alert_and_the_canary_judge_pass_their_checks(checking: dict[str, list[Cell]]) -> None:
    """Their simulations reach the learner's code as source text, so the site's package has to keep its sources."""
    cells = [cell for cell in checking["operations"] if cell["source"].startswith(('check("alert.', 'check("canary.'))]
    assert len(cells) == 8
    for cell in cells:
        assert not cell["error"] and "✓" in "".join([cell["said"], *cell["shown"]]), cell


def test_the_exercises_demos_and_workbenches_run(python: Path, tmp_path: Path) -> None:
    names = sorted(path.stem for path in build.ROOT.glob("solutions/*.md") if path.stem != "capstone-ledger")
    notebooks = [[one for one in solution(name) if not one.startswith("check(")] for name in names]
    cells = ran(python, tmp_path, notebooks)
    # An ungraded problem has no reference solution in its cell.
    failed = [cell for cell in cells if cell["error"] and "NotImplementedError" not in cell["error"]]
    assert [(cell["source"][:80], cell["error"][-200:]) for cell in failed] == []
