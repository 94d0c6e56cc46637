"""Reads a notebook's points from the gradebook."""

from nbgrader.api import Gradebook, GradeCell, Notebook, TaskCell


def points_by_cell(gradebook: Gradebook, notebook: Notebook) -> dict[str, float]:
    """Return each graded cell's points, by grade ID. Going through `notebook.grade_cells` takes a query per cell."""
    points: dict[str, float] = {}
    for kind in (GradeCell, TaskCell):
        cells = gradebook.db.query(kind).filter(kind.notebook_id == notebook.id)
        points |= {cell.name: cell.max_score for cell in cells}
    return points
