"""Records an assignment's cells in the gradebook, as `nbgrader generate_assignment` does, but writes no notebooks."""

from __future__ import annotations

import copy
import csv
from pathlib import Path
from typing import Any

import nbformat
from nbconvert.exporters import NotebookExporter
from nbgrader.api import Comment, Grade, Gradebook, MissingEntry
from nbgrader.converters import GenerateAssignment
from nbgrader.preprocessors import SaveCells
from traitlets.config import Config
from traitlets.utils.importstring import import_item

from autograder.grades.status import as_text
from autograder.nbgrader_ext import _score_audit
from autograder.submissions.files import read_notebook
from faultlab.authoring.plain_tests import visible


def is_registered(gradebook: Gradebook, assignment: str, released: Path) -> bool:
    """Return whether the gradebook matches the notebooks in `released`, apart from hidden tests, which they lack."""
    notebooks = released.glob("*.ipynb")
    return all(has_cells(gradebook, assignment, p.stem, read_notebook(p), is_release=True) for p in notebooks)


def has_cells(gradebook: Gradebook, assignment: str, name: str, notebook: Any, is_release: bool = False) -> bool:
    """Return whether the gradebook has the same cells and points as a notebook."""
    try:
        entry = gradebook.find_notebook(name, assignment)
    except MissingEntry:
        return False
    points = {c.name: c.max_score for c in [*entry.grade_cells, *entry.task_cells]}
    cells = _recorded_cells(notebook)
    if cells.keys() != {known.name for known in entry.source_cells}:
        return False
    for known in entry.source_cells:
        about, source = cells[known.name]["metadata"]["nbgrader"], "".join(cells[known.name]["source"])
        lacks_hidden_tests = is_release and source != known.source and source == visible(known.source or "")
        if about.get("points") != points.get(known.name):
            return False
        if about.get("checksum") != known.checksum and not lacks_hidden_tests:
            return False
    return True


def _recorded_cells(notebook: Any) -> dict[str, Any]:
    cells = ((cell["metadata"].get("nbgrader", {}), cell) for cell in notebook["cells"])
    kinds = ("grade", "solution", "locked", "task")
    return {about["grade_id"]: cell for about, cell in cells if any(map(about.get, kinds))}


def without_solutions(api: Any, assignment: str, name: str, notebook: Any) -> Any:
    """Return an instructor's notebook as the gradebook stores it: with hidden tests, but no solutions."""
    config = Config(api.config)
    config.Exporter.default_preprocessors = []
    exporter = NotebookExporter(config=config)
    for step in GenerateAssignment(config=api.config).preprocessors:
        if issubclass(import_item(step) if isinstance(step, str) else step, SaveCells):
            break
        exporter.register_preprocessor(step, enabled=True)
    text, _unused = exporter.from_notebook_node(copy.deepcopy(notebook), _resources(api, assignment, name))
    return nbformat.reads(text, as_version=4)


def apply_points(gradebook: Gradebook, assignment: str, name: str, notebook: Any, backup: Path) -> list[str]:
    """Change the points of cells that already have grades, and return those cells' IDs.

    Manual scores are scaled, after the old ones are appended to the CSV file `backup`. Tests wait for a regrade."""
    try:
        entry = gradebook.find_notebook(name, assignment)
    except MissingEntry:
        return []
    new = {key: cell["metadata"]["nbgrader"].get("points") for key, cell in _recorded_cells(notebook).items()}
    cells = [*entry.grade_cells, *entry.task_cells] if entry.submissions else []
    changed = [cell for cell in cells if new.get(cell.name) not in (None, cell.max_score)]
    old_scores, rescaled = [], []
    for cell in changed:
        before, after = cell.max_score, float(new[cell.name])
        for grade in gradebook.db.query(Grade).filter_by(cell_id=cell.id).all():
            if grade.manual_score is not None:
                old_scores.append([assignment, cell.name, as_text(grade.student.id), grade.manual_score, before])
                rescaled.append((grade, grade.manual_score, before))
                grade.manual_score = round(grade.manual_score * after / before, 2) if before and after else None
            if grade.manual_score is None and cell.cell_type == "code":
                grade.needs_manual_grade = True
        cell.max_score = after
    if old_scores:
        header = [] if backup.exists() else [["assignment", "cell", "student_id", "score", "max_score"]]
        with backup.open("a", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows([*header, *old_scores])
    _score_audit.record_rescaling(backup.parent, rescaled)
    gradebook.db.commit()
    return [cell.name for cell in changed]


def save(api: Any, assignment: str, name: str, notebook: Any) -> list[str]:
    """Record a notebook's cells, and return the IDs of those added after grading began.

    Raises RuntimeError if a cell was removed or changed its kind since then, because that would discard grades."""
    saver = _SaveAddedCells(config=api.config)
    saver.preprocess(notebook, _resources(api, assignment, name))
    return saver.added


def _resources(api: Any, assignment: str, name: str) -> dict[str, Any]:
    target = {"assignment": assignment, "notebook": name, "student": ".", "db_url": api.coursedir.db_url}
    return {"unique_key": name, "nbgrader": target}


class _SaveAddedCells(SaveCells):
    """nbgrader rejects new cells once a notebook has submissions. We add them, with an empty grade for everyone."""

    def _create_notebook(self, nb: Any) -> None:
        self.added: list[str] = []
        try:
            entry = self.gradebook.find_notebook(self.notebook_id, self.assignment_id)
        except MissingEntry:
            entry = None
        if entry is not None and entry.submissions:
            self._add_cells(entry)
        # nbgrader commits after every cell, which is slow. Inside our transaction, its commits only flush.
        session = self.gradebook.db
        session.remove()
        with self.gradebook.engine.begin() as connection:
            session.configure(bind=connection)
            super()._create_notebook(nb)
            session.remove()

    def _add_cells(self, entry: Any) -> None:
        kinds = ("grade", "solution", "task", "source")
        new = {kind: getattr(self, f"new_{kind}_cells") for kind in kinds}
        old = {kind: {cell.name for cell in getattr(entry, f"{kind}_cells")} for kind in kinds}
        changed = [n for n in old["source"] if any((n in old[kind]) != (n in new[kind]) for kind in kinds)]
        if changed:
            raise RuntimeError(", ".join(sorted(changed)))
        self.added = [name for name in new["source"] if name not in old["source"]]
        # Source cells come last, so that the next run finishes the job if this one is interrupted.
        for kind, rows in zip(kinds, ([Grade], [Comment], [Grade, Comment], []), strict=True):
            for name in (name for name in self.added if name in new[kind]):
                create = getattr(self.gradebook, f"update_or_create_{kind}_cell")
                cell = create(name, self.notebook_id, self.assignment_id, **new[kind][name])
                for row in rows:
                    done = {one.notebook_id for one in self.gradebook.db.query(row).filter_by(cell_id=cell.id)}
                    missing = [one.id for one in entry.submissions if one.id not in done]
                    self.gradebook.db.add_all(row(cell_id=cell.id, notebook_id=one) for one in missing)
                self.gradebook.db.commit()
