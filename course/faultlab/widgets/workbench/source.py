"""Read a plan from an answer cell's text, and edit it in place, keeping the learner's layout and comments.

The text is never executed, so this works only for a plan that's written as a literal.
"""

import ast
import json
import re
from collections.abc import Sequence
from typing import Any

from faultlab.i18n import _

LINE_CHARS_MAX = 76
SOURCE_CHARS_MAX = 50_000
# Each patch changes one item. The limit only guards against a layout that patching can't fix.
PATCHES_MAX = 500


class ComputedPlan(ValueError):
    """The cell builds the plan with code."""


def read(source: str, variable: str) -> Any:
    try:
        return ast.literal_eval(_assigned_value(source, variable))
    except SyntaxError as error:
        text = _("Line {line} of your answer has a syntax error: {reason}", line=error.lineno or 1, reason=error.msg)
        raise ValueError(text) from error
    except (ValueError, TypeError, RecursionError, MemoryError) as error:
        raise ComputedPlan(_("{name} must contain only dicts, lists, and plain values.", name=variable)) from error


def _assigned_value(source: str, variable: str) -> ast.expr:
    """Return the value last assigned to `variable`. Raises ComputedPlan if later code might change it."""
    statements = ast.parse(source).body if len(source) <= SOURCE_CHARS_MAX else []
    for statement in reversed(statements):
        match statement:
            case ast.Assign([ast.Name(name)], value) if name == variable:
                return value
            case ast.Expr(ast.Name() | ast.Call(ast.Name("print"))):
                continue
        if any(isinstance(node, ast.Name) and node.id == variable for node in ast.walk(statement)):
            break
    raise ComputedPlan


def value_at(plan: Any, path: Sequence[Any]) -> Any:
    try:
        for key in path:
            plan = plan[key]
    except LookupError, TypeError:
        return None
    return plan


def changed(plan: Any, path: Sequence[Any], value: Any) -> Any:
    """Return a copy of `plan` with `value` at `path`. None removes the item."""
    if not path:
        return value
    key = path[0]
    item = changed(value_at(plan, [key]), path[1:], value)
    if isinstance(key, int):
        items = list(plan or [])
        items[key : key + 1] = [] if item is None else [item]
        return items
    entries = {**(plan or {}), key: item}
    if item is None:
        del entries[key]
    return entries


def literal(value: Any, indent: str | None = None) -> str:
    """Format `value` as Python source, in the notebooks' style. With an `indent`, a long value takes several lines."""
    if isinstance(value, str):
        return json.dumps(value, ensure_ascii=False)
    if not isinstance(value, dict | list | tuple):
        return repr(value)
    is_long = indent is not None and len(indent + literal(value)) > LINE_CHARS_MAX
    item_indent = f"{indent}    " if is_long else None
    if isinstance(value, dict):
        items = [f"{literal(key)}: {literal(item, item_indent)}" for key, item in value.items()]
    else:
        items = [literal(item, item_indent) for item in value]
    opening, closing = "{}" if isinstance(value, dict) else "[]"
    if is_long:
        return opening + "".join(f"\n{item_indent}{item}," for item in items) + f"\n{indent}{closing}"
    return opening + ", ".join(items) + closing


def write(source: str, variable: str, plan: Any) -> str:
    """Make `variable` equal `plan`, touching only the items that differ."""
    for _patch in range(PATCHES_MAX):
        try:
            patched = _SourceEditor(source).patch(_assigned_value(source, variable), plan)
        except SyntaxError, ValueError:
            break
        if patched is None:
            return source
        source = patched
    raise ValueError(_("Couldn't write this change without rearranging your code. Type it in the answer cell."))


class _SourceEditor:
    """Source code, with edits addressed by syntax node. Each edit returns new source, which must be parsed again."""

    def __init__(self, source: str) -> None:
        self.source = source
        self.lines = source.encode().splitlines(keepends=True)

    def patch(self, node: ast.expr, desired: Any) -> str | None:
        """Return the source with the first difference fixed, or None if there isn't one."""
        current = ast.literal_eval(node)
        if literal(current) == literal(desired):
            return None
        if isinstance(node, ast.Dict) and isinstance(desired, dict) and current:
            return self._patch_dict(node, desired)
        if isinstance(node, ast.List) and isinstance(desired, list) and current:
            return self._patch_list(node.elts, desired)
        start, end = self._span(node)
        text = literal(desired, self._indent(start))
        # Keep any comments inside an empty dict or list.
        inside = self.source[start + 1 : end - 1]
        if current in ({}, []) and "#" in inside and isinstance(desired, dict | list):
            text = text[0] + inside + text[1:]
        return self.source[:start] + text + self.source[end:]

    def _patch_dict(self, node: ast.Dict, desired: dict[Any, Any]) -> str | None:
        pairs = list(zip(filter(None, node.keys), node.values, strict=True))
        entries = {ast.literal_eval(key): (key, value) for key, value in pairs}
        for name, (key, value) in entries.items():
            if name not in desired:
                return self._remove(key, value)
            if patched := self.patch(value, desired[name]):
                return patched
        for name, item in desired.items():
            if name not in entries:
                return self._append(*pairs[-1], f"{literal(name)}: {literal(item)}")
        return None

    def _patch_list(self, items: list[ast.expr], desired: list[Any]) -> str | None:
        for item, value in zip(items, desired, strict=False):
            if patched := self.patch(item, value):
                # If the list has to shrink, assume that the first item to differ is the one that was removed.
                return self._remove(item, item) if len(items) > len(desired) else patched
        if len(items) < len(desired):
            return self._append(items[-1], items[-1], literal(desired[len(items)]))
        return self._remove(items[-1], items[-1]) if len(items) > len(desired) else None

    def _remove(self, first: ast.expr, last: ast.expr) -> str:
        before = self.source[: self._span(first)[0]]
        # Drop the comma after the item. If it has none, drop the one before it instead.
        after, commas_removed = re.subn(r"\A\s*, *", "", self.source[self._span(last)[1] :])
        if not commas_removed:
            before = before.removesuffix(", ")
        if after.startswith("\n"):
            before = before.rstrip(" ").removesuffix("\n")
        return before + after

    def _append(self, first: ast.expr, last: ast.expr, text: str) -> str:
        """Add an item after the one that runs from `first` to `last`, on a new line if that one ends its line."""
        start, end = self._span(first)[0], self._span(last)[1]
        before, after = self.source[:end], self.source[end:]
        if line_end := re.match(r",?( *(?:#.*)?\n)", after):  # such as ",  # a comment\n"
            return f"{before},{line_end[1]}{self._indent(start)}{text},\n{after[line_end.end() :]}"
        return f"{before}, {text}{after}"

    def _indent(self, offset: int) -> str:
        line = self.source[:offset].rpartition("\n")[2]
        return line.removesuffix(line.lstrip())

    def _span(self, node: ast.expr) -> tuple[int, int]:
        return self._offset(node.lineno, node.col_offset), self._offset(node.end_lineno or 1, node.end_col_offset or 0)

    def _offset(self, line: int, column: int) -> int:
        # ast counts columns in bytes.
        return len((b"".join(self.lines[: line - 1]) + self.lines[line - 1][:column]).decode())
