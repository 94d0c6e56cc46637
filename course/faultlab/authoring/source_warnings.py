"""Finds what's probably a mistake in an instructor's assignment, but could be intended. `lint` has the errors."""

import math
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from typing import Any

from faultlab.authoring import assignments, edits, lint, markdown, origin, rubric, supporting
from faultlab.authoring.lint import _Mistake
from faultlab.authoring.markdown import LANGUAGES, relative
from faultlab.i18n import N_, _

HEADING = re.compile(r" {0,3}(#{1,6})\s")
FENCE = re.compile(r"\s*(```|~~~)")
# The punctuation tells "Task 1 (6 points)" from "Fit a line to 6 points".
STATED_POINTS = re.compile(rf"[(\[,:.–—-] ?(?<!\d[.,–-])({rubric.NUMBER.pattern}) ?(?:point|pt|mark|балл)(?!er)", re.I)
EXTRA_POINTS = re.compile(rf"(?:plus|\+|\bи|ещ[её]) ({rubric.NUMBER.pattern})")
PER_ITEM = re.compile(r"\b(?:each|per|кажд\w+)\b")


@dataclass
class _Section:
    cell: int
    row: int
    level: int
    stated: list[float]  # the points that the heading claims, from `_stated_points`
    points: float = 0  # the actual points of the cells below it
    nested_points: float = 0  # the points in subsections that state their own


def in_source(root: Path, name: str, own_folder: Path | None = None) -> list[str]:
    """Return warnings with their file and line. `own_folder` is a source folder that the build doesn't manage."""
    folders, path = ([own_folder], None) if own_folder else lint.sources_in_use(root, name)
    # Some built-in answers are followed by text for the student. Its first line identifies it, so it isn't reported.
    built_in_openings = {_first_line(cell) for cell in markdown._parse(origin.built_in_text(root, name)).cells}
    warnings = []
    for folder in folders:
        for file, notebook in edits.read(folder, ".").items():
            cells = dict(enumerate(notebook.cells))
            for mistake in (*_continued_answers(cells, built_in_openings), *_wrong_points(cells)):
                warnings.append(lint.in_notebook(root, folder / file, mistake))
    if path:
        parsed = lint.Markdown(path)
        for cells in parsed.by_language():
            for mistake in (*_continued_answers(cells, built_in_openings), *_wrong_points(cells)):
                warnings.append(f"{parsed.source.label}:{parsed.line_of(mistake)}: {mistake.message}")
    return list(dict.fromkeys(warnings))


def ignored_files(root: Path, name: str, ignore: Collection[str]) -> Iterator[str]:
    """Yield a warning for each data file that's ignored because both languages get the other language's copy."""
    for language, other_language in (LANGUAGES, LANGUAGES[::-1]):
        folder = root / edits.source_folder(name, language)
        for path in supporting._released_from(folder, ignore):
            used = root / edits.source_folder(name, other_language) / path.relative_to(folder)
            released = root / "exercises" / language / name / path.relative_to(folder)
            is_other_released = released.is_file() and assignments.is_current(used, released.read_bytes())
            if is_other_released and path.read_bytes() != used.read_bytes():
                text = N_("{path} isn't used, because both languages get {used}, which differs. Remove or rename one.")
                yield _(text, path=relative(path, root), used=relative(used, root))


def _first_line(cell: Any) -> str:
    return str(cell.source.strip().partition("\n")[0])


def _is_answer(cell: Any) -> bool:
    return bool(cell.metadata.get("nbgrader", {}).get("solution"))


def _headings(cell: Any) -> Iterator[tuple[int, int, str]]:
    """Yield each heading's row, level, and line. Headings in a model answer don't count."""
    if cell.cell_type != "markdown" or _is_answer(cell):
        return
    is_code = False
    for row, line in enumerate(cell.source.split("\n")):
        if FENCE.match(line):
            is_code = not is_code
        elif not is_code and (heading := HEADING.match(line)):
            yield row, len(heading[1]), line


def _continued_answers(cells: dict[int, Any], built_in_openings: set[str]) -> Iterator[_Mistake]:
    """A +++ line or a code cell ends a written answer, so whatever comes next goes to students."""
    from faultlab.checks.judging.results.summary import is_summary_cell

    text = N_(
        "Students will see this cell. If it continues the model answer {name}, merge it into that cell (use ```python "
        "for code). Otherwise, put a heading above it."
    )
    nonempty = [index for index, cell in cells.items() if cell.source.strip() or edits.role_of(cell)]
    for position, (previous, index) in enumerate(pairwise(nonempty)):
        answer, cell = cells[previous], cells[index]
        if answer.cell_type == "code" or not _is_answer(answer) or edits.role_of(cell):
            continue
        if _first_line(cell) in built_in_openings or is_summary_cell(cell.source):
            continue
        following = (cells[nonempty[later]] for later in range(position + 2, len(nonempty)))
        if cell.cell_type != "markdown" or not _starts_question(cell, following):
            row = next(row for row, line in enumerate(cell.source.split("\n")) if line.strip())
            yield _Mistake(index, row, _(text, name=answer.metadata.nbgrader.get("grade_id")))


def _starts_question(cell: Any, following: Iterator[Any]) -> bool:
    if HEADING.match(_first_line(cell)):
        return True
    # A task's heading (level 1 or 2) comes further down, so the cell's opening text isn't part of that task.
    if any(level <= 2 for _row, level, _line in _headings(cell)):
        return False
    for later in following:
        if _is_answer(later):
            return True
        if later.cell_type == "markdown":
            break
    return bool(rubric.TABLE.search(cell.source) and rubric.POINTS_WORD.search(cell.source))


def _wrong_points(cells: dict[int, Any]) -> Iterator[_Mistake]:
    sections: list[_Section] = []
    enclosing: list[_Section] = []
    for index, cell in cells.items():
        for row, level, line in _headings(cell):
            sections.append(_Section(index, row, level, _stated_points(line)))
            enclosing = [*(section for section in enclosing if section.level < level), sections[-1]]
        metadata = cell.metadata.get("nbgrader", {})
        points = float(metadata.get("points") or 0) if metadata.get("grade") or metadata.get("task") else 0
        for depth, section in enumerate(enclosing):
            section.points += points
            if any(inner.stated for inner in enclosing[depth + 1 :]):
                section.nested_points += points
    text = N_("This heading's points ({stated}) don't match the cells below it ({total}).")
    for section in sections:
        if not (section.stated and section.points):
            continue
        # A heading may or may not count the optional parts.
        claims = (section.stated[0], sum(section.stated))
        totals = (section.points, section.points - section.nested_points)
        if not any(math.isclose(claim, total) for claim in claims for total in totals):
            yield _Mistake(section.cell, section.row, _(text, stated=f"{claims[0]:g}", total=f"{section.points:g}"))


def _stated_points(heading: str) -> list[float]:
    """Return the points in a heading, followed by any extra ones, as in "(15 points, plus 10 optional)"."""
    stated = STATED_POINTS.search(heading)
    if not stated or PER_ITEM.search(heading, stated.end()):
        return []
    return [float(number.replace(",", ".")) for number in (stated[1], *EXTRA_POINTS.findall(heading, stated.end()))]
