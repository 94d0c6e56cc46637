"""Splits a cell into its top-level statements, so the judge can keep the others when one of them hangs."""

import ast
import re

# Cell magics that run their body in the notebook's namespace.
WRAPPERS = re.compile(r"\A(?:\s*%%(?:capture|debug|prun|time)\b.*\n)+")
# IPython tokenizes the whole cell once, and again for each magic. This runs outside the sandbox, so we bound the work.
# The pattern matches once per possible pass: at each escape character, and at the end (`\Z`) for the initial pass.
MAYBE_MAGIC = re.compile(r"[%!?]|^[ \t]*[,;/]|\Z", re.MULTILINE)
TRANSFORM_CHARS_MAX = 5_000_000  # the cell's length times its passes


def statements(source: str) -> list[str]:
    """Return a cell's top-level statements as plain Python, or [] if parsing fails or would take too long."""
    return [code for _lines, code in _numbered(source)]


def around(source: str, line: int) -> tuple[list[str], list[str]] | None:
    """Return the statements before and after the one on this line, or None if it's unclear which one that is."""
    # IPython drops leading blank lines, and numbers a cell magic's body separately.
    numbered = [] if source.lstrip(" \t").startswith(("%%", "\n")) else _numbered(source)
    before = [code for lines, code in numbered if lines.stop <= line]
    after = [code for lines, code in numbered if lines.start > line]
    return (before, after) if len(before) + len(after) == len(numbered) - 1 else None


def _numbered(source: str) -> list[tuple[range, str]]:
    try:
        try:
            tree = ast.parse(source)
        except SyntaxError:
            tree = ast.parse(_without_magics(WRAPPERS.sub("", source)))
        return [(range(node.lineno, (node.end_lineno or 0) + 1), ast.unparse(node)) for node in tree.body]
    except Exception:  # IPython's transformer raises all kinds of errors on malformed input.
        return []


def _without_magics(source: str) -> str:
    from IPython.core.inputtransformer2 import TransformerManager

    if len(source) * len(MAYBE_MAGIC.findall(source)) > TRANSFORM_CHARS_MAX:
        return ""
    return TransformerManager().transform_cell(source)
