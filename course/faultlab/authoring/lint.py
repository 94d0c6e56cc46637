"""Rejects an assignment that would release an answer, whose rubric doesn't add up, or whose imports don't work.

These checks run before a build writes output, and again before a release. Reading a source doesn't run them, so an
assignment that an earlier version of Faultlab built can still be graded.
"""

import json
import math
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from faultlab.authoring import assignments, edits, imports, markdown, notebooks, rubric, supporting
from faultlab.authoring import headers as authoring_headers
from faultlab.authoring import regions as authoring_regions
from faultlab.authoring.markdown import LANGUAGES, BuildError, relative
from faultlab.i18n import N_, _

Config = Mapping[str, Any]
# Data files can be large, so only code is searched for mistyped markers.
CODE_SUFFIXES = (".py", ".sql", ".sh")
TOTAL_POINTS = 100
BONUS_PREFIX = "bonus-"  # a `grade_id` that starts with this earns extra credit, on top of the total
RUBRIC_SUM = N_("This rubric adds up to {total}, but {name} is worth {points}. Change one to match the other.")


class _Mistake(NamedTuple):
    """`row` is the line's index in the cell's text, or None for the cell's metadata."""

    cell: int  # its index in the notebook
    row: int | None
    message: str


def check_source(root: Path, name: str, config: Config) -> None:
    """Raise BuildError for the first mistake in the material that an assignment is built from."""
    folders, path = sources_in_use(root, name)
    for folder in folders:
        check_notebooks(root, folder, config)
    if path:
        _check_markdown(path, config)
    for language in LANGUAGES:
        _check_supporting_files(root, root / edits.source_folder(name, language), config)


def check_totals(root: Path) -> None:
    """Raise BuildError if a built-in exercise isn't worth 100 points.

    Only `make build` checks this. An instructor may add or reweight tasks for a class, and run `faultlab build`."""
    for path in sorted((root / markdown.ASSIGNMENTS).glob("*.md")):
        if not markdown.BUILT_IN_NAME.fullmatch(path.stem):
            continue
        source = markdown.read_source(path, root)
        entries = [cell.metadata.get("nbgrader", {}) for cell in notebooks.in_language(source, LANGUAGES[0]).cells]
        graded = [entry for entry in entries if entry.get("grade") or entry.get("task")]
        total = sum(entry["points"] for entry in graded if not entry["grade_id"].startswith(BONUS_PREFIX))
        if source.is_custom or math.isclose(total, TOTAL_POINTS):
            continue
        # A mistyped header can hide a cell's points, and its error names the line.
        _check_markdown(path, notebooks.generate_config(root))
        raise BuildError(
            f"{source.label}: the points add up to {total:g}, but a built-in exercise must have {TOTAL_POINTS}. "
            "To change them only for your class, run `faultlab build` instead."
        )


def sources_in_use(root: Path, name: str) -> tuple[list[Path], Path | None]:
    """Return the folders of edited notebooks, and the Markdown unless they replace it in both languages."""
    path = assignments.markdown_of(root, name)
    is_built = any((root / edits.source_folder(name, language)).is_dir() for language in LANGUAGES)
    generated = assignments._generate(path) if is_built else {}
    edited = edits.find(root, name, assignments._entry(root, name), generated)
    chosen = assignments._choose(name, generated, edited)
    if path and edited and not any(chosen[language] is generated[language] for language in LANGUAGES):
        path = None
    return [root / edits.source_folder(name, language) for language in edited], path


def check_notebooks(root: Path, folder: Path, config: Config) -> None:
    for file, notebook in edits.read(folder, ".").items():
        cells = dict(enumerate(notebook.cells))
        mistakes = [*_cell_mistakes(notebook.cells, config, is_handwritten=False), *_rubric_mistakes(cells)]
        for index, cell in cells.items():
            rows = [
                row for row, line in enumerate(cell.source.split("\n")) if authoring_headers.looks_like_header(line)
            ]
            mistakes += [_Mistake(index, row, _(authoring_headers.IN_TEXT)) for row in rows]
        if mistakes:
            raise BuildError(in_notebook(root, folder / file, min(mistakes, key=lambda mistake: mistake.cell)))


def check_release(root: Path, folder: Path, config: Config) -> None:
    """Raise BuildError if the students' version has a marker in it, for example after it was edited by hand."""
    regions = authoring_regions.configured(config)
    for path in sorted(folder.glob("[!.]*.ipynb")):
        for index, cell in enumerate(json.loads(path.read_bytes())["cells"]):
            for row, message in authoring_regions.leftovers("".join(cell["source"]).split("\n"), regions):
                raise BuildError(in_notebook(root, path, _Mistake(index, row, message)))
    _check_supporting_files(root, folder, config)


def in_notebook(root: Path, path: Path, mistake: _Mistake) -> str:
    location = _("cell {cell}, line {line}", cell=mistake.cell + 1, line=(mistake.row or 0) + 1)
    return f"{relative(path, root)}: {location}: {mistake.message}"


class Markdown:
    """A source whose cells still have their translations, so that their lines match the file's."""

    def __init__(self, path: Path) -> None:
        self.source = markdown.read_source(path, path.parents[1])
        text = markdown._text_of(path)
        self.lines = text.split("\n")
        self.cells = markdown._parse(text).cells
        self.headers = [
            authoring_headers.header_lines(self.lines, opener, is_fenced=cell.cell_type != "markdown")
            for opener, cell in zip(self.source.lines, self.cells, strict=True)
        ]

    def by_language(self) -> Iterator[dict[int, Any]]:
        tags = [markdown.language_of(cell) for cell in self.source.notebook.cells]
        for language in LANGUAGES:
            yield {index: cell for index, cell in enumerate(self.cells) if tags[index] in (None, language)}

    def line_of(self, mistake: _Mistake) -> int:
        """Return the 1-based number of the line in the file that has the mistake."""
        header, lines = self.headers[mistake.cell], self.lines
        if mistake.row is None:
            return next(
                (number for number in header if authoring_headers.looks_like_header(lines[number - 1])), header.start
            )
        text = self.cells[mistake.cell].source
        # The parser drops some of the blank lines between a header and the text.
        first_text_line = next(number for number in range(header.stop, len(lines) + 1) if lines[number - 1].strip())
        leading_blanks = next(row for row, line in enumerate(text.split("\n")) if line.strip())
        return first_text_line - leading_blanks + mistake.row


def _check_markdown(path: Path, config: Config) -> None:
    parsed = Markdown(path)
    mistakes = list(_cell_mistakes(parsed.cells, config, is_handwritten=True))
    for cells in parsed.by_language():
        mistakes += _rubric_mistakes(cells)
    errors = [(parsed.line_of(mistake), mistake.message) for mistake in mistakes]
    headers = [parsed.headers[index] for index, cell in enumerate(parsed.cells) if "nbgrader" in cell.metadata]
    header_lines = set().union(*headers)
    for number, line in enumerate(parsed.lines, start=1):
        if number not in header_lines and authoring_headers.looks_like_header(line):
            errors.append((number, authoring_headers.misplaced()))
    if errors:
        number, message = min(errors, key=lambda error: error[0])
        raise BuildError(f"{parsed.source.label}:{number}: {message}")


def _cell_mistakes(cells: Sequence[Any], config: Config, is_handwritten: bool) -> Iterator[_Mistake]:
    regions = authoring_regions.configured(config)
    for index, cell in enumerate(cells):
        for message in authoring_headers.problems(cell, is_handwritten):
            yield _Mistake(index, None, message)
        for row, message in authoring_regions.problems(
            cell.source.split("\n"), cell.metadata.get("nbgrader", {}), regions
        ):
            yield _Mistake(index, row, message)
        if cell.cell_type == "code":
            yield from (_Mistake(index, row, message) for row, message in imports.problems(cell.source))


def _rubric_mistakes(cells: dict[int, Any]) -> Iterator[_Mistake]:
    """Check each manually graded cell's question, which is where the grading view looks for its rubric."""
    preceding_text = None  # the previous cell's index, if it's ordinary Markdown, and so could be a question
    for index, cell in cells.items():
        metadata = cell.metadata.get("nbgrader", {})
        question = index if metadata.get("task") else preceding_text
        is_manual = metadata.get("task") or (metadata.get("grade") and metadata.get("solution"))
        # A question that was dropped by setting its points to 0 keeps its table.
        points = metadata.get("points")
        if is_manual and question is not None and isinstance(points, int | float) and points:
            for row, total in rubric.mismatches(cells[question].source, points):
                message = _(RUBRIC_SUM, total=f"{total:g}", name=metadata.get("grade_id"), points=f"{points:g}")
                yield _Mistake(question, row, message)
        is_gradable = any(metadata.get(kind) for kind in ("grade", "solution", "task"))
        preceding_text = index if cell.cell_type == "markdown" and not is_gradable else None


def _check_supporting_files(root: Path, folder: Path, config: Config) -> None:
    """nbgrader removes regions only from notebooks, so a module with a solution in it would go out whole."""
    regions = authoring_regions.configured(config)
    marker = re.compile(b"|".join(re.escape(region.begin.encode()) for region in regions.values()))
    for path in supporting._released_from(folder, config.get("CourseDirectory", {}).get("ignore", ())):
        data = path.read_bytes()
        if path.suffix in CODE_SUFFIXES or marker.search(data):
            for row, message in authoring_regions.in_module(data.decode(errors="replace").split("\n"), regions):
                raise BuildError(f"{relative(path, root)}:{row + 1}: {message}")
