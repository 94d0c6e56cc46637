"""Tells what a formatter, such as ruff or black, did to the released code from what the learner wrote."""

import ast
import re
from collections import defaultdict
from collections.abc import Sequence
from functools import lru_cache

from autograder.submissions.notebook_cells import Data, SubmittedCell

WORD = re.compile(r"[^\W\d_]+")
# A formatter adds or removes these when it splits or joins strings.
STRING_PREFIX = re.compile(r"""\b[rbfu]{1,2}(?=["'])""", re.IGNORECASE)
# Formatting can't make a cell this many times longer, so the parser never gets a huge input.
GROWTH_MAX = 4


def undo(cells: list[SubmittedCell], released: Sequence[Data]) -> None:
    """Give each code cell that was only reformatted its released text back, so that it counts as unedited."""
    sources = ["".join(cell["source"]) for book in released for cell in book["cells"] if cell["cell_type"] == "code"]
    originals = _by_words(tuple(sources))
    for cell in cells:
        if cell.type == "code" and cell.source not in sources:
            # The syntax tree has no comments, but the words do.
            candidates = originals.get(words_of(cell.source), [])
            cell.source = next((source for source in candidates if _is_same_code(cell.source, source)), cell.source)


@lru_cache(maxsize=16)
def _by_words(sources: tuple[str, ...]) -> dict[str, list[str]]:
    originals: defaultdict[str, list[str]] = defaultdict(list)
    for source in sources:
        originals[words_of(source)].append(source)
    return originals


def words_of(source: str) -> str:
    """Return the words of some code, which formatting doesn't change. Each one has a space on both sides."""
    words = WORD.findall(STRING_PREFIX.sub("", source).casefold())
    return f" {' '.join(words)} "


def _is_same_code(source: str, original: str) -> bool:
    if len(source) > GROWTH_MAX * len(original):
        return False
    try:
        return _syntax_of(source) == _syntax_of(original)
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return False


def _syntax_of(source: str) -> str:
    tree = ast.parse(source)
    for node in ast.walk(tree):
        # Formatters indent docstrings.
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str):
            node.value.value = " ".join(node.value.value.split())
    return ast.dump(tree)
