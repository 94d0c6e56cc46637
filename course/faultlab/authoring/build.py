"""Builds the notebooks from their MyST Markdown sources, each of which holds both languages.

    course/src/NAME.md -> course/LANGUAGE/NAME.ipynb               a chapter
    solutions/NAME.md  -> build/source/LANGUAGE/NAME/NAME.ipynb    an assignment with its answers (not in Git)
                       -> exercises/LANGUAGE/NAME/NAME.ipynb       the same after nbgrader removes them

1. A cell with a language tag appears only in that language. Other cells, such as code, appear in both.
2. Builds are reproducible: notebooks have no outputs or timestamps, and cell IDs are derived from the content.
3. nbgrader's cells differ between languages only in the wording of answers (`markers.py`), so one gradebook fits both.
4. An invalid source fails the build with a one-line error that names the file and, where possible, the line or cell.
5. An instructor's hand-edited notebook takes precedence over its source (`assignments.py`).

We don't pair notebooks with their sources through Jupytext, because a learner's edits don't belong in the sources.
"""

from __future__ import annotations

import argparse
import json
import sys
from dataclasses import dataclass, field
from itertools import product
from pathlib import Path
from typing import TYPE_CHECKING, Any

from faultlab.authoring import assignments, copies, lint, markdown, thumbnails
from faultlab.authoring.markdown import (
    CHAPTERS,
    LANGUAGES,
    ROOT,
    BuildError,
    Source,
    read_source,
    relative,
)
from faultlab.authoring.markers import with_edition
from faultlab.authoring.notebooks import (
    as_text,
    cell_id,
    generate_config,
    in_language,
    with_summary,
)
from faultlab.console import escape_controls, show_everything
from faultlab.i18n import _
from faultlab.workspace import builds, layout

if TYPE_CHECKING:
    from nbformat import NotebookNode

GLOSSARY = "course/glossary.yml"


@dataclass
class Report:
    """What a build changed, or would change with `check`. Paths are relative to the project root."""

    written: list[str] = field(default_factory=list)
    stale: list[str] = field(default_factory=list)
    unchanged: int = 0
    notes: list[str] = field(default_factory=list)

    @property
    def fresh(self) -> bool:
        return not self.written and not self.stale


def sources(root: Path, folder: str) -> list[Source]:
    return [read_source(path, root) for path in sorted((root / folder).glob("*.md"))]


def everything(root: Path = ROOT) -> dict[str, str]:
    """Return the text of the notebooks that a build would write, by relative path."""
    files = _chapters(root)
    for plan in _plans(root):
        files |= {name: data.decode() for name, data in plan.files.items() if name.endswith(".ipynb")}
    return files


def _plans(root: Path, config: Any = None) -> list[assignments.Plan]:
    names = assignments.names(root)
    if names and config is None:
        config = generate_config(root)
    for name in names:
        lint.check_source(root, name, config)
    return [assignments.plan(root, name, config) for name in names]


def _chapters(root: Path) -> dict[str, str]:
    chapters = {
        source.name: {language: with_edition(in_language(source, language)) for language in LANGUAGES}
        for source in sources(root, CHAPTERS)
    }
    if "glossary" in chapters:
        _fill_glossary(root, chapters)
    return {
        f"course/{language}/{name}.ipynb": as_text(notebook)
        for name, notebooks in chapters.items()
        for language, notebook in notebooks.items()
    }


def _fill_glossary(root: Path, chapters: dict[str, dict[str, NotebookNode]]) -> None:
    """Append the entries to the glossary notebook, whose source has only the introduction."""
    from nbformat.v4 import new_markdown_cell

    from faultlab.authoring import glossary

    sections = {
        name: {
            language: glossary.sections([cell.source for cell in notebook.cells if cell.cell_type == "markdown"])
            for language, notebook in notebooks.items()
        }
        for name, notebooks in chapters.items()
    }
    try:
        entries = glossary.load(root / GLOSSARY)
        for language, notebook in chapters["glossary"].items():
            for cell in map(new_markdown_cell, glossary.cells(entries, sections, language)):
                cell.id = cell_id("glossary", cell, {})
                notebook.cells.append(cell)
    except glossary.GlossaryError as error:
        raise BuildError(f"{GLOSSARY}: {error}") from error


def build_instructors_version(text: Path, root: Path) -> None:
    """Build the instructor's notebooks for the source file `text` into `root`, which may be another course folder."""
    source = read_source(text, text.parents[1])
    for language in LANGUAGES:
        folder = root / assignments.SOURCES / language / source.name
        copies.write(folder / f"{source.name}.ipynb", as_text(with_summary(source, language)))


def build_all(root: Path | str = ROOT, check: bool = False, config: Any = None) -> Report:
    """Build every notebook, and remove those whose source is gone. Raises BuildError, before writing, for a bad source.

    With `check`, only report what would change. That skips `build/`, which a fresh clone doesn't have."""
    root = Path(root)
    with builds.lock(root):
        if not check:
            assignments.restore_edits(root)
        chapters = {name: text.encode() for name, text in _chapters(root).items()} | thumbnails.files(root)
        plans = _plans(root, config)
        files = chapters | {name: data for plan in plans for name, data in plan.files.items()}
        edited = {name for plan in plans for name in plan.edited}
        report = Report(stale=_stale(root, files.keys() | edited))
        compared = [name for name in files if not (check and name.startswith("build/"))]
        report.written = [name for name in compared if not assignments.is_current(root / name, files[name])]
        report.unchanged = len(compared) - len(report.written)
        if check:
            return report
        for name in chapters.keys() & report.written:
            copies.write(root / name, chapters[name])
        for plan in plans:
            report.notes += assignments.apply(root, plan, with_solutions=True, reset=True)
        for name in report.stale:
            (root / name).unlink()
    return report


def _stale(root: Path, current: set[str]) -> list[str]:
    """Return the notebooks that an earlier build wrote but that aren't `current`. A user's own notebooks never are."""
    if (root / layout.RECORD).exists():
        return []  # an installed course, whose notebooks were built elsewhere
    stale = []
    for folder, language in product(("course", "exercises", assignments.SOURCES), LANGUAGES):
        for path in sorted((root / folder / language).rglob("*.ipynb")):
            name = relative(path, root)
            if ".ipynb_checkpoints" not in path.parts and name not in current and _was_built(path):
                stale.append(name)
    return stale


def _was_built(path: Path) -> bool:
    try:
        return "source" in json.loads(path.read_text(encoding="utf-8"))["metadata"]["faultlab"]
    except ValueError, KeyError, TypeError:
        return False


def main(arguments: list[str] | None = None) -> int:
    """Run the command line. Returns 1 if a source is invalid, or if `--check` finds an outdated notebook."""
    description = "Build the notebooks from course/src and solutions."
    parser = argparse.ArgumentParser(prog="python -m faultlab.authoring.build", description=description)
    parser.add_argument("--check", action="store_true", help="don't write files; fail if a notebook is out of date")
    parser.add_argument("--root", type=Path, default=ROOT, help="project folder (default: this checkout)")
    options = parser.parse_args(arguments)
    show_everything()
    try:
        lint.check_totals(options.root)
        report = build_all(options.root, options.check)
    except BuildError as error:
        print(error, file=sys.stderr)
        return 1
    return show(report, options.check)


def show(report: Report, check: bool) -> int:
    """Print the report, and return the exit status."""
    # A fresh clone has no `build/`, so its first build writes the solved notebooks of every built-in assignment.
    built_in = [name for name in report.written if markdown.BUILT_IN_NAME.fullmatch(Path(name).parent.name)]
    solved = [name for name in built_in if name.startswith(assignments.SOURCES)]
    for name in report.written:
        if name not in solved:
            print(_("out of date: {path}", path=name) if check else _("built: {path}", path=name))
    if solved:
        print(_("built: solved notebooks of built-in assignments, in build/source/ ({n})", n=len(solved)))
    for name in report.stale:
        print(_("no source: {path}", path=name) if check else _("removed, no source: {path}", path=name))
    print(_("{n} up to date", n=report.unchanged))
    for note in report.notes:
        print(escape_controls(note), file=sys.stderr)
    return 1 if check and not report.fresh else 0


if __name__ == "__main__":
    sys.exit(main())
