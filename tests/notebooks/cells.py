"""A chapter's text, and what its cells define, for tests of what the chapter says."""

from __future__ import annotations

import ast
from functools import cache
from typing import Any

from faultlab.authoring import build, dollars, explanations

FOLDED = "jp-MarkdownHeadingCollapsed"
LITERATURE = "## Further reading", "## Что почитать"


@cache
def prose(chapter: str, language: str = "en") -> str:
    texts = [dollars.restore(cell.source) for cell in _cells(chapter, language) if cell.cell_type == "markdown"]
    return " ".join(" ".join(explanations.unfold(text).split()) for text in texts)


def defined(chapter: str, *variables: str) -> dict[str, Any]:
    """Imports, classes and functions of the code cells, and the assignments of these variables. Nothing is shown."""
    names: dict[str, Any] = {"__name__": "__main__"}
    for cell in _cells(chapter, "en"):
        if cell.cell_type == "code":
            kept = [part for part in ast.parse(cell.source).body if _is_kept(part, variables)]
            exec(compile(ast.Module(kept, []), f"<{chapter}>", "exec"), names)
    return names


def required(chapter: str, language: str) -> list[Any]:
    """The cells that a learner works through: all before what is folded for the curious, and before the literature."""
    cells = _cells(chapter, language)
    ends = (i for i, cell in enumerate(cells) if FOLDED in cell.metadata or cell.source.startswith(LITERATURE))
    return cells[: next(ends, len(cells))]


@cache
def _cells(chapter: str, language: str) -> list[Any]:
    return build.in_language(build.read_source(build.ROOT / build.CHAPTERS / f"{chapter}.md"), language).cells


def _is_kept(part: ast.stmt, variables: tuple[str, ...]) -> bool:
    if isinstance(part, ast.Assign):
        return any(isinstance(target, ast.Name) and target.id in variables for target in part.targets)
    return isinstance(part, ast.Import | ast.ImportFrom | ast.ClassDef | ast.FunctionDef)
