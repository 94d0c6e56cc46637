"""An exercise that was fetched from an earlier release, and solved correctly, still earns full marks.

Most answers are the same from one release to the next. The default runs a check on each distinct answer once, with its
examples and one hidden seed, and leaves today's answers to `tests/grading`. Only an exercise's oldest copy, which
states the fewest rules, also gets the batches of long cases. `make thorough` runs every check of every copy in full.
"""

import ast
import json
import symtable
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

from autograder.judge.private import Private
from autograder.judge.runner import Cell
from autograder.nbgrader_ext import pipeline
from autograder.workflow.check import cells_of
from autograder.workflow.course import trusted_in
from faultlab.authoring import build
from faultlab.checks.judging import _revisions
from faultlab.checks.judging.cell import parse_test
from faultlab.checks.judging.registry import CHECKS, find
from tests.compatibility.releases import RELEASES, REPOSITORY, read_json
from tests.sampling import THOROUGH

SOLVED = {release.name: read_json(release / "solved.json") for release in RELEASES}
COPIES = [(release, name) for release, exercises in SOLVED.items() for name in exercises]
each_copy = pytest.mark.parametrize(("commit", "name"), COPIES)


def published(name: str):
    return read_json(REPOSITORY / "exercises" / "en" / name / f"{name}.ipynb")


def without_docstrings(tree: ast.AST) -> str:
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef | ast.ClassDef) and ast.get_docstring(node):
            del node.body[0]
    return ast.dump(tree)


@cache
def analyze(source: str) -> tuple[set[str], set[str], str]:
    """The global names that a cell defines, the names that it mentions, and its code."""
    tree = ast.parse(source)
    symbols = symtable.symtable(source, "cell", "exec").get_symbols()
    defined = {symbol.get_name() for symbol in symbols if symbol.is_assigned() or symbol.is_imported()}
    mentioned = {node.id for node in ast.walk(tree) if isinstance(node, ast.Name)}
    return defined, mentioned, without_docstrings(tree)


def answers(cells: list[Cell]) -> dict[str, tuple]:
    """What each test cell judges: its check, its contract's revision, and the cells that its objects are built from."""
    revisions = _revisions.declared_in(cell.source for cell in cells)
    above, found = [], {}
    for cell in cells:
        if cell.grade_id is None:
            above.append(analyze(cell.source))
            continue
        check, objects = parse_test(cell.source)
        needed, size = set(objects), 0
        while len(needed) > size:
            size = len(needed)
            needed = needed.union(*(mentioned for defined, mentioned, _code in above if defined & needed))
        code = [code for defined, _mentioned, code in above if defined & needed]
        found[cell.grade_id] = (check, revisions.get(check.partition(".")[0], 1), *code)
    return found


@cache
def todays_answers(name: str) -> set[tuple]:
    solution = build.in_language(build.read_source(REPOSITORY / "solutions" / f"{name}.md", REPOSITORY), "en")
    return set(answers(cells_of(solution)).values())


def graded_elsewhere(commit: str, name: str) -> set[tuple]:
    """The answers in today's solution and in the releases after `commit`."""
    found = set(todays_answers(name))
    commits = list(SOLVED)
    for later in commits[commits.index(commit) + 1 :]:
        found.update(answers(cells_of({"cells": SOLVED[later].get(name, [])})).values())
    return found


def submit(commit: str, name: str, folder: Path):
    """The old copy, as the grader reads it against today's assignment."""
    cells = SOLVED[commit][name]
    cells = [c if c["cell_type"] != "code" else {**c, "outputs": [], "execution_count": None} for c in cells]
    about = {"faultlab": {"language": "en"}, "kernelspec": {"name": "python3", "display_name": "Python 3"}}
    path = folder / f"{name}.ipynb"
    path.write_text(json.dumps({"cells": cells, "metadata": about, "nbformat": 4, "nbformat_minor": 5}), "utf-8")
    today = published(name)
    notebook, _files = pipeline.read_submitted(path, trusted_in(today), [name], [today])
    return notebook


@each_copy
def test_no_published_exercise_has_lost_or_changed_a_graded_cell(commit, name):
    """nbgrader can't grade a copy if a cell was added or removed, and different points would change grades."""
    then = {c["metadata"]["nbgrader"]["grade_id"]: c for c in SOLVED[commit][name] if "nbgrader" in c["metadata"]}
    now = {c.grade_id: c for c in trusted_in(published(name))}
    assert now.keys() == then.keys()
    for grade_id, cell in then.items():
        about = cell["metadata"]["nbgrader"]
        assert now[grade_id].points == about.get("points"), grade_id
        assert about["solution"] or now[grade_id].source == cell["source"], grade_id


@each_copy
def test_an_old_copy_runs_in_its_own_order(commit, name, tmp_path):
    """Otherwise, a later answer could redefine a helper before the checks that need it have run."""

    def order(cells):
        return [cell["metadata"]["nbgrader"]["grade_id"] for cell in cells if "nbgrader" in cell["metadata"]]

    assert order(submit(commit, name, tmp_path).cells) == order(SOLVED[commit][name])


@pytest.mark.slow
@pytest.mark.sandbox
@each_copy
def test_every_exercise_of_that_time_still_has_full_marks(commit, name, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    notebook = submit(commit, name, tmp_path)
    assert not notebook.metadata.faultlab.doctor.ungradable
    job = pipeline.job_of(notebook, {}, pipeline.JudgeExecute().settings())
    wanted = answers(job.cells)
    assert wanted.keys() == {cell.grade_id for cell in cells_of(published(name))} - {None}
    if not THOROUGH:
        monkeypatch.setattr(Private, "seeds_for", lambda self, check: [0])
        known = graded_elsewhere(commit, name)
        wanted = {grade_id: answer for grade_id, answer in wanted.items() if answer not in known}
        if commit != next(release for release in SOLVED if name in SOLVED[release]):
            for check, *_details in wanted.values():
                monkeypatch.setitem(CHECKS, check, replace(find(check), _batch_cases=None))
    cells = [cell for cell in job.cells if cell.grade_id is None or cell.grade_id in wanted]
    judgement = replace(job, cells=cells).run().judgement
    # An ungraded experiment may fail, because the sandbox has neither the models nor the panels.
    graded_code = {cell["source"] for cell in notebook.cells if "nbgrader" in cell["metadata"]}
    errors = {index: error for index, error in judgement.errors.items() if cells[index].source in graded_code}
    assert (errors, judgement.skipped) == ({}, {})
    assert judgement.verdicts.keys() == wanted.keys()
    assert {grade_id: v.message for grade_id, v in judgement.verdicts.items() if v.fraction != 1} == {}


@pytest.mark.parametrize(
    ("old", "new", "is_same"),
    [
        ("Counts.", "Counts calls.", True),
        ("OTHER = 1", "OTHER = 2", True),
        ("LIMIT = 1", "LIMIT = 2", False),
        ("return LIMIT", "return -LIMIT", False),
        ("(Base)", "", False),
        ('"paxos": 2', '"raft": 2', False),
    ],
)
def test_an_answer_is_graded_again_if_anything_that_it_uses_differs(old, new, is_same):
    sources = [
        '_CONTRACT_REVISIONS = {"paxos": 2}',
        "OTHER = 1",
        "LIMIT = 1",
        "class Base:\n    def limit(self): return LIMIT",
        'class Raft(Base):\n    "Counts."\n    term = 0',
    ]
    test = Cell('check("raft.votes", Raft)', "votes")
    before = answers([*map(Cell, sources), test])
    after = answers([*(Cell(source.replace(old, new)) for source in sources), test])
    assert (before == after) is is_same
