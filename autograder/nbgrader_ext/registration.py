"""Records an assignment's cells in the gradebook, as `nbgrader generate_assignment` does, but writes no notebooks."""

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
from autograder.nbgrader_ext import score_audit
from autograder.nbgrader_ext.points import points_by_cell
from autograder.submissions.files import read_notebook
from faultlab.authoring.plain_tests import visible


def is_registered(gradebook: Gradebook, assignment: str, released: Path) -> bool:
    """Return whether the gradebook matches the notebooks in `released`, apart from hidden tests, which they lack."""
    paths = released.glob("*.ipynb")
    return all(has_cells(gradebook, assignment, path.stem, read_notebook(path), is_release=True) for path in paths)


def has_cells(gradebook: Gradebook, assignment: str, name: str, notebook: Any, is_release: bool = False) -> bool:
    try:
        stored_notebook = gradebook.find_notebook(name, assignment)
    except MissingEntry:
        return False
    points = points_by_cell(gradebook, stored_notebook)
    cells = _recorded_cells(notebook)
    if cells.keys() != {stored_cell.name for stored_cell in stored_notebook.source_cells}:
        return False
    for stored_cell in stored_notebook.source_cells:
        metadata = cells[stored_cell.name]["metadata"]["nbgrader"]
        source = "".join(cells[stored_cell.name]["source"])
        lacks_hidden_tests = is_release and source != stored_cell.source and source == visible(stored_cell.source or "")
        has_same_source = metadata.get("checksum") == stored_cell.checksum or lacks_hidden_tests
        if not has_same_source or metadata.get("points") != points.get(stored_cell.name):
            return False
    return True


def _recorded_cells(notebook: Any) -> dict[str, Any]:
    cells = {}
    for cell in notebook["cells"]:
        metadata = cell["metadata"].get("nbgrader", {})
        if any(metadata.get(kind) for kind in ("grade", "solution", "locked", "task")):
            cells[metadata["grade_id"]] = cell
    return cells


def without_solutions(api: Any, assignment: str, name: str, notebook: Any) -> Any:
    """Return an instructor's notebook as the gradebook stores it: with hidden tests, but no solutions."""
    config = Config(api.config)
    config.Exporter.default_preprocessors = []
    exporter = NotebookExporter(config=config)
    for step in GenerateAssignment(config=api.config).preprocessors:  # only the steps before SaveCells
        step_class = import_item(step) if isinstance(step, str) else step
        if issubclass(step_class, SaveCells):
            break
        exporter.register_preprocessor(step, enabled=True)
    text, _output_resources = exporter.from_notebook_node(copy.deepcopy(notebook), _resources(api, assignment, name))
    return nbformat.reads(text, as_version=4)


def apply_points(gradebook: Gradebook, assignment: str, name: str, notebook: Any, backup: Path) -> list[str]:
    """Change the points of cells that already have grades, and return those cells' IDs.

    Manual scores are scaled, or cleared if the old or new points are 0. Their old values are appended to the CSV file
    `backup` before the commit. Automatic scores don't change until the next regrade."""
    try:
        stored = gradebook.find_notebook(name, assignment)
    except MissingEntry:
        return []
    new_points = {key: cell["metadata"]["nbgrader"].get("points") for key, cell in _recorded_cells(notebook).items()}
    cells = [*stored.grade_cells, *stored.task_cells] if stored.submissions else []
    changed = [cell for cell in cells if new_points.get(cell.name) not in (None, cell.max_score)]
    backup_rows, rescaled = [], []
    for cell in changed:
        old_max, new_max = cell.max_score, float(new_points[cell.name])
        for grade in gradebook.db.query(Grade).filter_by(cell_id=cell.id).all():
            if grade.manual_score is not None:
                backup_rows.append([assignment, cell.name, as_text(grade.student.id), grade.manual_score, old_max])
                rescaled.append((grade, grade.manual_score, old_max))
                can_scale = old_max != 0 and new_max != 0
                grade.manual_score = round(grade.manual_score * new_max / old_max, 2) if can_scale else None
            if grade.manual_score is None and cell.cell_type == "code":
                grade.needs_manual_grade = True
        cell.max_score = new_max
    if backup_rows:
        if not backup.exists():
            backup_rows.insert(0, ["assignment", "cell", "student_id", "score", "max_score"])
        with backup.open("a", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows(backup_rows)
    score_audit.record_rescaling(backup.parent, rescaled)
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
            stored = self.gradebook.find_notebook(self.notebook_id, self.assignment_id)
        except MissingEntry:
            stored = None
        if stored is not None and stored.submissions:
            self._add_cells(stored)
        # nbgrader commits after every cell, which is slow. Inside our transaction, its commits only flush.
        session = self.gradebook.db
        session.remove()
        with self.gradebook.engine.begin() as connection:
            session.configure(bind=connection)
            super()._create_notebook(nb)
            session.remove()

    def _add_cells(self, stored: Any) -> None:
        # Each kind of cell, with the rows that every submission needs for it. Source cells come last, so that the next
        # run finishes the job if this one is interrupted.
        kinds = {"grade": [Grade], "solution": [Comment], "task": [Grade, Comment], "source": []}
        new_cells = {kind: getattr(self, f"new_{kind}_cells") for kind in kinds}
        old_names = {kind: {cell.name for cell in getattr(stored, f"{kind}_cells")} for kind in kinds}
        differing = {name for kind in kinds for name in old_names[kind].symmetric_difference(new_cells[kind])}
        if changed := differing & old_names["source"]:  # existing cells that were removed or changed their kind
            raise RuntimeError(", ".join(sorted(changed)))
        self.added = [name for name in new_cells["source"] if name not in old_names["source"]]
        session = self.gradebook.db
        for kind, models in kinds.items():
            create_cell = getattr(self.gradebook, f"update_or_create_{kind}_cell")
            for name in self.added:
                if name not in new_cells[kind]:
                    continue
                cell = create_cell(name, self.notebook_id, self.assignment_id, **new_cells[kind][name])
                for model in models:
                    notebook_ids = {row.notebook_id for row in session.query(model).filter_by(cell_id=cell.id)}
                    missing = [submission for submission in stored.submissions if submission.id not in notebook_ids]
                    session.add_all(model(cell_id=cell.id, notebook_id=submission.id) for submission in missing)
                session.commit()
