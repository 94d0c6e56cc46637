"""Mutations that leave one thing out, as a learner does who overlooks one instruction."""

import ast
from collections.abc import Iterator
from copy import copy

from autograder.calibration.loading import SOLUTION_BLOCK
from autograder.calibration.operators import DELETABLE, Mutation


def omissions(code: str) -> Iterator[Mutation]:
    """Yield the code without one statement, assigned field, keyword argument, or condition of its solution blocks.

    Each `diff` names the function and what's missing. It has no line number, so it survives edits to other lines."""
    lines = code.encode().splitlines(keepends=True)  # AST columns count bytes
    solution_lines: set[int] = set()
    for block in SOLUTION_BLOCK.finditer(code):
        first_line = code.count("\n", 0, block.start()) + 1
        solution_lines.update(range(first_line, first_line + block[0].count("\n")))
    for function, node in _nodes(ast.parse(code)):
        if node.lineno not in solution_lines:
            continue
        before = b"".join(lines[: node.lineno - 1]) + lines[node.lineno - 1][: node.col_offset]
        last_line = node.end_lineno or node.lineno
        after = lines[last_line - 1][node.end_col_offset :] + b"".join(lines[last_line:])
        for missing, rest in _parts(node):
            yield Mutation(before.decode() + rest + after.decode(), f"{function} without `{missing}`")


def _nodes(parent: ast.AST, function: str = "") -> Iterator[tuple[str, ast.stmt | ast.expr]]:
    """Yield each statement and expression that's inside a function, with the function's name."""
    for node in ast.iter_child_nodes(parent):
        if isinstance(node, ast.FunctionDef):
            if not node.name.startswith("test_"):
                yield from _nodes(node, node.name)
        elif not isinstance(node, ast.JoinedStr):
            if function and isinstance(node, ast.stmt | ast.expr):
                yield function, node
            yield from _nodes(node, function)


def _parts(node: ast.stmt | ast.expr) -> Iterator[tuple[str, str]]:
    """Yield the source of each part that can be left out, and the source of what remains."""
    match node:
        case ast.Expr(value=ast.Constant()):  # a docstring
            pass
        case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)) if len(targets) > 1:
            for index, (target, value) in enumerate(zip(targets, values, strict=False)):
                rest = f"{_others(targets, index, ', ')} = {_others(values, index, ', ')}"
                yield f"{ast.unparse(target)} = {ast.unparse(value)}", rest
        case ast.BoolOp(op=op, values=values):
            separator = " and " if isinstance(op, ast.And) else " or "
            for index, value in enumerate(values):
                yield ast.unparse(value), f"({_others(values, index, separator)})"
        case ast.Call(keywords=keywords):
            for keyword in keywords:
                call = copy(node)
                call.keywords = [other for other in keywords if other is not keyword]
                yield ast.unparse(keyword), ast.unparse(call)
        case _ if isinstance(node, DELETABLE):
            yield ast.unparse(node), "pass"


def _others(nodes: list[ast.expr], index: int, separator: str) -> str:
    return separator.join(f"({ast.unparse(node)})" for node in nodes[:index] + nodes[index + 1 :])
