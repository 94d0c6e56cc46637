"""Finds a chapter's predictions, so that the site can count them and avoid giving their answers away."""

from collections.abc import Iterator

from faultlab.authoring import chapter_cells
from faultlab.widgets.kit.page import Recording
from faultlab.widgets.kit.parts import defaults_of
from web.chapters import Cell

ANY_SEED = {"seed": 0}  # merged into both sides of a comparison, so that the seed is ignored


def asks_for_prediction(cell: Cell) -> bool:
    if cell.kind == "markdown":
        return chapter_cells.asks_for_prediction(cell.source)
    return any(in_cells([cell]))


def in_cells(cells: list[Cell]) -> Iterator[str]:
    """Yield "CELL_ID.PANEL/SCENARIO" for each prediction that a panel asks for. predictions.js builds the same IDs."""
    for cell in cells:
        panels = [output for output in cell.outputs if isinstance(output, Recording)]
        for number, panel in enumerate(panels):
            spec = panel.spec
            if spec.get("reveal") or not spec.get("question"):
                continue
            scenarios = {preset["name"]: defaults_of(spec) | preset["params"] | ANY_SEED for preset in spec["presets"]}
            # A panel may open with settings that aren't one of its scenarios. That prediction has an empty name.
            if panel.runs[0]["params"] | ANY_SEED not in scenarios.values():
                yield f"{cell.id}.{number}/"
            yield from (f"{cell.id}.{number}/{name}" for name in scenarios)
