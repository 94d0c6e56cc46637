"""Record a release's notebooks and sample data. `record_release.py` runs this under the release's own code.

solved.json     the exercises with their answers: the cells that nbgrader knows, and all code
scenarios.json  a scenario of each panel, as "Share this scenario" writes it, and the numbers that it showed
traces.json     a run with faults and clients, and the shortest run that breaks a promise
course/         a course with one small assignment: handed in, graded, a point given by hand
imported/       an archive and a roster, and the gradebook and lms.json after importing them
copies/         a reader's copies of two notebooks, one of them edited, and the record of both
"""

from __future__ import annotations

import contextlib
import inspect
import json
import os
import shutil
import sqlite3
import subprocess
import sys
from functools import partial
from pathlib import Path
from typing import Any

import faultlab
from faultlab import widgets
from faultlab.authoring.markdown import LANGUAGES, read_source
from faultlab.authoring.notebooks import generate_config, in_language
from faultlab.authoring.notebooks import released as released_copy
from faultlab.sim import Node

ROOT = Path(faultlab.__file__).resolve().parents[2]
SMALL = "likes"
UNTOUCHED, EDITED = "course/en/untouched.ipynb", "course/en/edited.ipynb"


def notebooks(folder: str) -> dict[str, Any]:
    """The notebooks of text sources, in English, with the answers."""
    return {path.stem: in_language(read_source(path, ROOT), "en") for path in sorted((ROOT / folder).glob("*.md"))}


def solved(notebook: Any) -> list[dict[str, Any]]:
    """An exercise with its answers, as a learner has it who has deleted the text."""
    kept = [cell for cell in notebook.cells if cell.cell_type == "code" or "nbgrader" in cell.metadata]
    return [{key: cell[key] for key in ("cell_type", "id", "metadata", "source")} for cell in kept]


def scenarios() -> list[dict[str, Any]]:
    """Of each panel that needs no argument the last scenario, with a seed of its own."""
    found = []
    for name in widgets.__all__:
        open_panel = getattr(widgets, name)
        if any(p.default is p.empty and p.kind < 2 for p in inspect.signature(open_panel).parameters.values()):
            continue
        panel = open_panel()
        if not hasattr(panel, "params") or not panel.spec["presets"]:  # a table, or a drill (see record_drills.py)
            continue
        params = {k: v for k, v in panel.params.items() if k not in ("seq", "have")}
        params |= panel.spec["presets"][-1]["params"] | {"seed": 7}
        rows = numbers_shown(panel, params)
        found.append({"open": name, "shared": {"panel": panel.topic, "params": params}, "numbers": rows})
    return found


def numbers_shown(panel: Any, params: dict[str, Any]) -> list[list[Any]]:
    """The rows of a panel's table for these parameters."""
    if panel.topic == "elections":
        # This panel simulates for a fixed time per answer. Stop it after exactly one run, on a machine of any speed.
        sys.modules[type(panel).__module__]._TIMES.clear()
        panel._slice_s = 0
    panel.params = {**panel.params, **params, "seq": 1}
    assert "error" not in panel.view, f"{panel.topic}: {panel.view['error']}"
    while panel.topic == "elections" and panel.view["runs"][0] == 0:
        panel.params = {**panel.params, "seq": panel.params["seq"] + 1}
    return [row["values"] for row in panel.view.get("numbers") or ()]


class Keeper(Node):
    """A register that answers at once and tells the others later: two readers may see two values."""

    def on_start(self, ctx: Any) -> None:
        self.kept = ctx.disk.get("kept")

    def on_request(self, ctx: Any, request: Any, call: Any) -> None:
        if call[0] == "write":
            self.keep(ctx, call[2])
            ctx.broadcast(("keep", self.kept))
        ctx.reply(request, self.kept if call[0] == "read" else None)

    def on_message(self, ctx: Any, sender: str, message: Any) -> None:
        self.keep(ctx, message[1])

    def keep(self, ctx: Any, value: int) -> None:
        self.kept = ctx.disk["kept"] = value


def traces() -> dict[str, Any]:
    """A run with faults and clients, and the shortest run in which two clients see two copies."""
    from faultlab.sim import Client, always, crash, explore, partition, restart, simulate
    from faultlab.sim.history import linearizable

    write, read = ("write", "x", 1), ("read", "x")
    faults = [partition("A B | C", at_s=0.2, until_s=1.4), crash("B", at_s=0.3), restart("B", at_s=0.9)]
    calls = [("write", "x", 2), read, ("write", "x", 3), read]
    clients = [Client("ann", calls, to="A"), Client("bob", [read] * 6, to="C B", pause_s=0.2)]
    run = simulate(dict.fromkeys("ABC", Keeper), until_s=2, faults=faults, clients=clients)
    promise = always("one copy", lambda state: linearizable(state.history()).status != "violated")
    clients = [Client("ann", [write], to="A"), Client("bob", [read], to="B")]
    found = explore(dict.fromkeys("AB", Keeper), [promise], clients=clients, history=True)
    return {"run": run.to_json(), "counterexample": found.trace("one copy").to_json()}


def small_assignment() -> Any:
    """The instructor's notebook of one task, and one question that a person grades."""
    from nbformat.v4 import new_markdown_cell

    notebook = notebooks("solutions")["3.6-consistency"]
    about = {"grade": True, "solution": True, "locked": False, "task": False, "schema_version": 3, "points": 2}
    why = new_markdown_cell("Why are two numbers kept?", id="why", metadata={"nbgrader": {**about, "grade_id": "why"}})
    wanted = ("pn_counter", "from faultlab.checks import check")
    own = [c for c in notebook.cells if c.cell_type == "code"]
    own = [c for c in own if c.metadata.get("nbgrader", {}).get("grade_id", c.source).startswith(wanted)]
    notebook.cells = [*own, why]
    return notebook


def run_faultlab(root: Path, *arguments: str) -> str:
    environment = {**os.environ, "FAULTLAB_ROOT": str(root), "FAULTLAB_LANGUAGE": "en"}
    command = [sys.executable, "-m", "autograder.cli", *arguments]
    return subprocess.run(command, env=environment, cwd=root, check=True, stdout=subprocess.PIPE, text=True).stdout


def course(root: Path) -> None:
    """Ada is right and has written an answer, Bob counts twice what he hears twice; a person has given points."""
    import nbformat

    instructor = small_assignment()
    released = released_copy(instructor, generate_config(ROOT), SMALL)
    for language in LANGUAGES:
        place = root / "exercises" / language / SMALL / f"{SMALL}.ipynb"
        place.parent.mkdir(parents=True)
        released.metadata["faultlab"]["language"] = language
        place.write_text(nbformat.writes(released) + "\n", encoding="utf-8")
    run = partial(run_faultlab, root)
    work = root / "work" / SMALL / f"{SMALL}.ipynb"
    run("fetch", SMALL)
    answers = {c.metadata.nbgrader.grade_id: c.source for c in instructor.cells if "nbgrader" in c.metadata}
    fetched = nbformat.read(work, 4)
    for student, right, his in (("ada", "", ""), ("bob", "max(count, counts.get(replica, 0))", "count")):
        for cell in fetched.cells:
            if cell.metadata.get("nbgrader", {}).get("solution"):
                cell.source = answers[cell.metadata.nbgrader.grade_id].replace(right, his)
        fetched.cells[-1].source = f"{student}: because what is taken away would look like an old state."
        nbformat.write(fetched, work)
        run("submit", SMALL, "--student", student)
    run("grade", SMALL)
    database = root / "grading" / "gradebook.db"
    with sqlite3.connect(database) as connection:
        connection.execute("UPDATE grade SET manual_score = 1.5, needs_manual_grade = 0 WHERE auto_score IS NULL")
    (root / "progress.txt").write_text(run("progress"), encoding="utf-8")
    run("export", str(root / "grades.csv"))
    keep_only_data(root)


def keep_only_data(root: Path) -> None:
    """Dump the gradebook as text, and delete the files that the tests don't read."""
    dump_database(root / "grading" / "gradebook.db")
    for path in [root / "work", *(root / "grading").iterdir()]:
        if path.name not in ("submitted", "autograded", "gradebook.sql", "lms.json"):
            shutil.rmtree(path) if path.is_dir() else path.unlink(missing_ok=True)
    strip_cards(root / "grading")


def dump_database(path: Path) -> None:
    """Replace a SQLite file with its SQL text."""
    with contextlib.closing(sqlite3.connect(path)) as connection:
        lines = "\n".join(connection.iterdump())
    path.with_suffix(".sql").write_text(lines + "\n", encoding="utf-8")
    path.unlink()


def strip_cards(grading: Path) -> None:
    """Each failure card embeds the trace player, which would add most of a megabyte to the fixture."""
    for path in grading.glob("autograded/*/*/*.ipynb"):
        notebook = json.loads(path.read_text("utf-8"))
        for output in (output for cell in notebook["cells"] for output in cell.get("outputs", ())):
            output.get("data", {}).pop("text/html", None)
        path.write_text(json.dumps(notebook, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")


def imported(root: Path, graded: Path) -> None:
    """Import Ada's notebook from a folder laid out like a Moodle download."""
    shutil.copytree(graded / "exercises", root / "exercises")
    download = root / "download" / "Ada Lovelace_101_assignsubmission_file"
    download.mkdir(parents=True)
    shutil.copy(graded / "grading" / "submitted" / "ada" / SMALL / f"{SMALL}.ipynb", download)
    (root / "class.csv").write_text("id,first_name,last_name,email\nada,Ada,Lovelace,ada@example.org\n", "utf-8")
    run_faultlab(root, "import", "download", "--roster", "class.csv")
    keep_only_data(root)
    shutil.rmtree(root / "exercises")


def copies(root: Path) -> None:
    """Copy two notebooks for a reader, who then edits one."""
    import nbformat

    from faultlab.workspace.copies import Copies

    root.mkdir()
    original = root / "original.ipynb"
    nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("first version", id="a")]), original)
    Copies(root, root / ".faultlab.json", dict.fromkeys((UNTOUCHED, EDITED), original)).update()
    (root / EDITED).write_text(original.read_text("utf-8").replace("first version", "my work"), "utf-8")
    original.unlink()


def write(path: Path, data: Any) -> None:
    """JSON with one line for each entry, so that a difference can be read."""
    if isinstance(data, dict):
        lines = [f"{json.dumps(k)}: {json.dumps(v, ensure_ascii=False)}" for k, v in data.items()]
        path.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")
    else:
        path.write_text("[\n" + ",\n".join(json.dumps(v, ensure_ascii=False) for v in data) + "\n]\n", encoding="utf-8")


def solutions(target: Path) -> None:
    write(target / "solved.json", {name: solved(notebook) for name, notebook in notebooks("solutions").items()})


def samples(target: Path) -> None:
    write(target / "scenarios.json", scenarios())
    write(target / "traces.json", traces())
    course(target / "course")
    imported(target / "imported", target / "course")
    copies(target / "copies")
