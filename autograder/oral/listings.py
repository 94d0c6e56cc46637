"""Formats code for a printed page."""

import ast
import io
import re
import tokenize
from contextlib import suppress

from autograder.oral.mutants import MAGIC, UNPARSABLE

WIDTH = 88
INDENT = "    "


def code_lines(source: str) -> list[str]:
    """Split a cell into lines, with its comments and docstrings blanked, because they'd answer for the student."""
    lines = re.split(r"\r\n|\r|\n", source)
    text = MAGIC.sub("", "\n".join(lines))
    with suppress(tokenize.TokenError, *UNPARSABLE):
        for token in tokenize.generate_tokens(io.StringIO(text).readline):
            if token.type == tokenize.COMMENT:
                number, column = token.start
                lines[number - 1] = lines[number - 1][:column]
        for node in ast.walk(ast.parse(text)):
            match node:
                case ast.Expr(value=ast.Constant(value=str()), lineno=first, end_lineno=int(last)):
                    before = lines[first - 1].encode()[: node.col_offset]  # AST columns count bytes
                    after = lines[last - 1].encode()[node.end_col_offset :]
                    if not (before + after).strip():
                        lines[first - 1 : last] = [""] * (last - first + 1)
    return [line.rstrip() for line in lines]


def laid_out(line: str) -> str:
    """Break a long call into lines, so that each record in its arguments has a line of its own."""
    if len(line) > WIDTH and "  # " not in line:
        with suppress(*UNPARSABLE):
            match ast.parse(line).body:
                case [ast.Expr(value=call) | ast.Assign(value=call)]:
                    return "\n".join(_broken(line.encode()[: call.col_offset].decode(), call, WIDTH))
    return line


def _broken(prefix: str, node: ast.expr, width: int) -> list[str]:
    flat = prefix + ast.unparse(node)
    if len(flat) <= width:
        return [flat]
    match node:
        case ast.Call(func=function, args=[only], keywords=[]):
            *lines, last = _broken(f"{prefix}{ast.unparse(function)}(", only, width)
            return [*lines, f"{last})"]
        case ast.Call(func=function, args=arguments, keywords=keywords):
            opening, closing = f"{ast.unparse(function)}(", ")"
            items = [("", argument) for argument in arguments]
            items += [(f"{keyword.arg}=" if keyword.arg else "**", keyword.value) for keyword in keywords]
        case ast.Dict(keys=keys, values=values):
            opening, closing = "{", "}"
            items = [(f"{ast.unparse(key)}: " if key else "**", value) for key, value in zip(keys, values, strict=True)]
        case ast.List(elts=elements):
            opening, closing = "[", "]"
            items = [("", element) for element in elements]
        case _:
            return [flat]
    return [prefix + opening, *(INDENT + row for row in _rows(items, width - len(INDENT))), closing]


def _rows(items: list[tuple[str, ast.expr]], width: int) -> list[str]:
    """Give each container its own rows, or fill the rows if there are only simple values."""
    has_containers = any(isinstance(value, ast.Dict | ast.List) for _label, value in items)
    rows: list[str] = []
    for label, value in items:
        *lines, last = _broken(label, value, width)
        if rows and not lines and not has_containers and len(rows[-1]) + len(last) + 2 <= width:
            rows[-1] += f" {last},"
        else:
            rows += [*lines, f"{last},"]
    return rows
