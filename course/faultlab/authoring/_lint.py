"""Rejects an assignment that would release an answer, or whose rubric doesn't add up.

These checks run before a build writes anything, and again before a release. Reading a source doesn't run them, so an
assignment that an earlier version of Faultlab built can still be graded.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from faultlab.authoring import _headers, _regions, _rubric, assignments, edits, markdown, supporting
from faultlab.authoring.markdown import LANGUAGES, BuildError, relative
from faultlab.i18n import _
from faultlab.workspace import builds

Config = Mapping[str, Any]
# Data files can be large, so only code is searched for mistyped markers.
CODE_SUFFIXES = (".py", ".sql", ".sh")


class _Mistake(NamedTuple):
    """`row` is the line's index in the cell's text, or None for the cell's metadata."""

    cell: int
    row: int | None
    message: str


def check_source(root: Path, name: str, config: Config) -> None:
    """Raise BuildError for the first mistake in the material that an assignment is built from."""
    path = assignments.markdown_of(root, name)
    folders = [root / edits.source_folder(name, language) for language in LANGUAGES]
    generated = assignments._generate(path) if any(folder.is_dir() for folder in folders) else {}
    edited = edits.find(root, name, builds.read(root).get(name, builds.Entry()), generated)
    for language in edited:
        check_notebooks(root, root / edits.source_folder(name, language), config)
    # An edited notebook can replace the Markdown in both languages.
    chosen = assignments._choose(name, generated, edited) if edited else {}
    if path and (not edited or any(chosen[language] is generated[language] for language in LANGUAGES)):
        _check_markdown(path, config)
    for folder in folders:
        _check_supporting_files(root, folder, config)


def check_notebooks(root: Path, folder: Path, config: Config) -> None:
    """Raise BuildError for the first mistake in a folder of instructor's notebooks."""
    for file, notebook in edits.read(folder, ".").items():
        mistakes = [*_cell_mistakes(notebook.cells, config, False), *_rubric_mistakes(dict(enumerate(notebook.cells)))]
        for index, cell in enumerate(notebook.cells):
            rows = [row for row, line in enumerate(cell.source.split("\n")) if _headers.looks_like_header(line)]
            mistakes += [_Mistake(index, row, _(_headers.IN_TEXT)) for row in rows]
        if mistakes:
            raise _notebook_error(root, folder / file, min(mistakes, key=lambda mistake: mistake.cell))


def check_release(root: Path, folder: Path, config: Config) -> None:
    """Raise BuildError if the students' version has a marker in it, for example after it was edited by hand."""
    regions = _regions.configured(config)
    for path in sorted(folder.glob("[!.]*.ipynb")):
        for index, cell in enumerate(json.loads(path.read_bytes())["cells"]):
            for row, message in _regions.leftovers("".join(cell["source"]).split("\n"), regions):
                raise _notebook_error(root, path, _Mistake(index, row, message))
    _check_supporting_files(root, folder, config)


def _notebook_error(root: Path, path: Path, mistake: _Mistake) -> BuildError:
    place = _("cell {cell}, line {line}", cell=mistake.cell + 1, line=(mistake.row or 0) + 1)
    return BuildError(f"{relative(path, root)}: {place}: {mistake.message}")


def _check_markdown(path: Path, config: Config) -> None:
    source = markdown.read_source(path, path.parents[1])
    text = markdown._text_of(path)
    lines = text.split("\n")
    # Unlike the source's cells, these still have their translations, so their lines match the file's.
    cells = markdown._parse(text).cells
    headers = [
        _headers.header_lines(lines, first, cell.cell_type != "markdown")
        for first, cell in zip(source.lines, cells, strict=True)
    ]
    mistakes = list(_cell_mistakes(cells, config, True))
    for language in LANGUAGES:
        shown = (i for i, cell in enumerate(source.notebook.cells) if markdown.language_of(cell) in (None, language))
        mistakes += _rubric_mistakes({index: cells[index] for index in shown})
    found = [(_line_of(one, cells[one.cell].source, headers[one.cell], lines), one.message) for one in mistakes]
    in_use = {n for cell, header in zip(cells, headers, strict=True) if "nbgrader" in cell.metadata for n in header}
    for number, line in enumerate(lines, start=1):
        if number not in in_use and _headers.looks_like_header(line):
            found.append((number, _headers.misplaced()))
    if found:
        number, message = min(found, key=lambda mistake: mistake[0])
        raise BuildError(f"{source.label}:{number}: {message}")


def _line_of(mistake: _Mistake, text: str, header: range, lines: list[str]) -> int:
    if mistake.row is None:
        return next((number for number in header if _headers.looks_like_header(lines[number - 1])), header.start)
    # The parser drops some of the blank lines between a header and the text.
    first = next(number for number in range(header.stop, len(lines) + 1) if lines[number - 1].strip())
    blank_rows = next(row for row, line in enumerate(text.split("\n")) if line.strip())
    return first - blank_rows + mistake.row


def _cell_mistakes(cells: Sequence[Any], config: Config, is_handwritten: bool) -> Iterator[_Mistake]:
    regions = _regions.configured(config)
    for index, cell in enumerate(cells):
        for message in _headers.problems(cell, is_handwritten):
            yield _Mistake(index, None, message)
        for row, message in _regions.problems(cell.source.split("\n"), cell.metadata.get("nbgrader", {}), regions):
            yield _Mistake(index, row, message)


def _rubric_mistakes(cells: dict[int, Any]) -> Iterator[_Mistake]:
    """Check each manually graded cell's question, which is where the grading view looks for its rubric."""
    above = None
    for index, cell in cells.items():
        about = cell.metadata.get("nbgrader", {})
        question = index if about.get("task") else above
        is_manual = about.get("task") or (about.get("grade") and about.get("solution"))
        # A question that was dropped by setting its points to 0 keeps its table.
        if is_manual and question is not None and isinstance(about.get("points"), int | float) and about["points"]:
            for row, total in _rubric.mismatches(cells[question].source, about["points"]):
                message = _(
                    "This rubric adds up to {total}, but {name} is worth {points}. Change one to match the other.",
                    total=f"{total:g}",
                    name=about.get("grade_id"),
                    points=f"{about['points']:g}",
                )
                yield _Mistake(question, row, message)
        is_graded = any(about.get(kind) for kind in ("grade", "solution", "task"))
        above = index if cell.cell_type == "markdown" and not is_graded else None


def _check_supporting_files(root: Path, folder: Path, config: Config) -> None:
    """nbgrader removes regions only from notebooks, so a module with a solution in it would go out whole."""
    regions = _regions.configured(config)
    marker = re.compile(b"|".join(re.escape(region.begin.encode()) for region in regions.values()))
    for path in supporting._released_from(folder, config.get("CourseDirectory", {}).get("ignore", ())):
        data = path.read_bytes()
        if path.suffix in CODE_SUFFIXES or marker.search(data):
            for row, message in _regions.leftovers(data.decode(errors="replace").split("\n"), regions):
                raise BuildError(f"{relative(path, root)}:{row + 1}: {message}")
